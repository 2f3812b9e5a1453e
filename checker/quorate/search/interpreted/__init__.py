"""Searches by the interpreter: the `reference` engine, single steps, and its checks beside the other engines."""
