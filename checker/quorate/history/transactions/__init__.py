"""Isolation levels, by cycles of dependencies. The entry point is `isolation`."""
