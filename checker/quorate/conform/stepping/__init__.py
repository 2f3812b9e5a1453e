"""Single steps of a spec, and why a step is disabled. The entry point is `single_step`."""
