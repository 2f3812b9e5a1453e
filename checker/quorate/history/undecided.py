"""The exception for a history that no check can decide."""

from __future__ import annotations


class UndecidableHistory(Exception):
    """The history does not contain enough information; the message says why."""
