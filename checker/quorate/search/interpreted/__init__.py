"""Searches by the interpreter: the `reference` engine, random walks, and its checks beside the other engines."""
