"""The limit of nesting that Python's stack sets: how to raise it, and how error messages name it."""

from __future__ import annotations

import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager

_BYTES_PER_CALL = 1024
"""More than a call of Python takes on the stack of C."""
_USUAL_STACK_BYTES, _LARGE_STACK_BYTES = 8 << 20, 64 << 20


def stack_limit() -> str:
    """The reason for a RecursionError. One level of a user's text can take several calls."""
    return f"the limit is {sys.getrecursionlimit():,} nested calls of Python"


def allow_deep_values() -> None:
    """Raise Python's limit to what a usual stack holds. It stays, because reports walk nested values much later."""
    sys.setrecursionlimit(max(sys.getrecursionlimit(), _USUAL_STACK_BYTES // _BYTES_PER_CALL))


@contextmanager
def large_stack() -> Iterator[None]:
    """Allow more nested calls during the `with` block. Only Linux can enlarge a stack, and only the main thread's."""
    allow_deep_values()
    if sys.platform != "linux" or threading.current_thread() is not threading.main_thread():
        yield
        return
    import resource

    calls, (soft, hard) = sys.getrecursionlimit(), resource.getrlimit(resource.RLIMIT_STACK)
    size = _LARGE_STACK_BYTES if hard == resource.RLIM_INFINITY else min(hard, _LARGE_STACK_BYTES)
    if soft != resource.RLIM_INFINITY:
        resource.setrlimit(resource.RLIMIT_STACK, (max(soft, size), hard))
    sys.setrecursionlimit(max(calls, size // _BYTES_PER_CALL))
    try:
        yield
    finally:
        sys.setrecursionlimit(calls)
        resource.setrlimit(resource.RLIMIT_STACK, (soft, hard))
