"""From an instance to C: lowering, optimisation and printing. The entry point is `program`."""
