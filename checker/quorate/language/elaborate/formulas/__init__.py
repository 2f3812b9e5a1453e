"""Expressions with their types. The entry point is `typing_rules`, which has one case for each kind."""
