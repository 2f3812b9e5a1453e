"""Translation validation: the formulas of a proof are compared with the interpreter on arbitrary finite states."""
