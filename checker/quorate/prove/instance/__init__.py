"""Solver checks of one instance. The entry points are `induction` and `bounded_check`."""
