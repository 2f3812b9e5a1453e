"""The limit of nesting that Python's stack sets, in words for error messages."""

from __future__ import annotations

import sys


def stack_limit() -> str:
    """The reason for a RecursionError. One level of a user's text can take several calls."""
    return f"the limit is {sys.getrecursionlimit():,} nested calls of Python"
