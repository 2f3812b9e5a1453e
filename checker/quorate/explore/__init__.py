"""The search through the states of an instance, and its verdict. The entry point is `check.check`."""
