"""A run that a person extends step by step, for `quorate explore`.

The entry points are `session` and `module_session`.
"""
