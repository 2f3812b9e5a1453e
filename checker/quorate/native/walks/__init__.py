"""Walks through a compiled model, for `simulate`, `hunt` and `infer`. See `walker` and `sampling`.

`runtime/walks/` has the searches in C. It does not depend on the model, and is compiled once.
"""
