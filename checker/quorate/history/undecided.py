"""The exception for a history that no check can decide."""


class UndecidableHistory(Exception):
    """The history does not contain enough information; the message says why."""
