"""The atoms and variable lists from which clauses are made, and their prices. All follow from the spec."""
