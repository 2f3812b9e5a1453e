"""The closures for groups of operations, from which `evaluate` builds those of expressions."""
