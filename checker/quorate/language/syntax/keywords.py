"""The words of expressions. Except as names of fields, they cannot be names. All other keywords are in the grammar."""


def word_set(text: str) -> frozenset[str]:
    """The set of the words and symbols in a text."""
    return frozenset(text.split())


BINARY = word_set("and or in subset union intersect minus")
"""Operators between two operands."""

PREFIX = word_set("not the forall exists")
"""Operators before their operand."""

CONDITIONAL = word_set("if then else")

VALUES = word_set("none zero true false self")
"""Predefined values."""

TYPES = word_set("Bool Int Map Set Seq")
"""Predefined types."""
