"""Liveness properties of an instance: whether a fair run violates them. The entry point is `check`."""
