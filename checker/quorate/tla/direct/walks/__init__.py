"""Single steps and walks, for `explore`, state graphs, simulations, and hunts for safety and liveness."""
