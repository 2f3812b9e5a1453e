"""From the expressions of a module to terms and statements, with the constants and types of one pass."""
