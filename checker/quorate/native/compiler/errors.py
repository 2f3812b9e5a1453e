"""The error for a construct that the compiler cannot translate."""


class UnsupportedError(Exception):
    """The native engine does not support something that the interpreter supports. The message is one clause."""
