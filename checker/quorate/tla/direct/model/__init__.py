"""A module as a graph of operations: its expressions, statements, actions and properties."""
