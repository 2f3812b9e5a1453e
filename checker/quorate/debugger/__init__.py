"""A run that a person extends step by step, for `quorate explore`. The entry point is `session`."""
