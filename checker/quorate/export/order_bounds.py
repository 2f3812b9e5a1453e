"""The limits of an instance in exported expressions."""

LIMIT = "limit "
"""`Read(LIMIT + name)` is the limit `name` of the instance."""
