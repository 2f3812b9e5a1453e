"""Solver processes and the strategies for them. The entry point is `discharge`."""
