"""The limit of nesting that Python's stack sets: how to raise it, and how error messages name it."""

from __future__ import annotations

import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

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
    """Allow more nested calls during the `with` block. Only the stack of the main thread can be enlarged.

    macOS can refuse that. Python guards the stack of C by itself since 3.12, so only 3.11 then keeps its limit.
    """
    allow_deep_values()
    with ExitStack() as restore:
        if sys.platform in ("linux", "darwin") and threading.current_thread() is threading.main_thread():
            size = _enlarge_stack(restore)
            restore.callback(sys.setrecursionlimit, calls := sys.getrecursionlimit())
            usable = _LARGE_STACK_BYTES if sys.version_info >= (3, 12) else size
            sys.setrecursionlimit(max(calls, usable // _BYTES_PER_CALL))
        yield


def _enlarge_stack(restore: ExitStack) -> int:
    """Return the bytes that the stack can have until `restore` ends."""
    import resource

    soft, hard = resource.getrlimit(resource.RLIMIT_STACK)
    size = _LARGE_STACK_BYTES if hard == resource.RLIM_INFINITY else min(hard, _LARGE_STACK_BYTES)
    if soft == resource.RLIM_INFINITY or soft >= size:
        return size
    with suppress(OSError, ValueError):
        resource.setrlimit(resource.RLIMIT_STACK, (size, hard))
        restore.callback(resource.setrlimit, resource.RLIMIT_STACK, (soft, hard))
        return size
    return soft
