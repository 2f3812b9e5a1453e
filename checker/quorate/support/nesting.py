"""The limit of nesting that Python's stack sets: how to raise it, and how error messages name it."""

import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

_USUAL_STACK_CALLS, _LARGE_STACK_CALLS = 8_192, 65_536
_LARGE_STACK_BYTES = 64 << 20


def stack_limit() -> str:
    """The reason for a RecursionError. One level of a user's text can take several calls."""
    return f"the limit is {sys.getrecursionlimit():,} nested calls of Python"


def allow_deep_values() -> None:
    """Raise Python's limit to what a usual stack holds. It stays, because reports walk nested values much later."""
    sys.setrecursionlimit(max(sys.getrecursionlimit(), _USUAL_STACK_CALLS))


@contextmanager
def large_stack() -> Iterator[None]:
    """Allow more nested calls during the `with` block. Only the stack of the main thread can be enlarged.

    Calls from Python to Python take no stack of C. For the others, Python raises a RecursionError when it is full.
    """
    allow_deep_values()
    with ExitStack() as restore:
        if sys.platform in ("linux", "darwin") and threading.current_thread() is threading.main_thread():
            _enlarge_stack(restore)
            restore.callback(sys.setrecursionlimit, calls := sys.getrecursionlimit())
            sys.setrecursionlimit(max(calls, _LARGE_STACK_CALLS))
        yield


def _enlarge_stack(restore: ExitStack) -> None:
    """Enlarge the stack of C until `restore` ends. macOS can refuse that."""
    import resource

    soft, hard = resource.getrlimit(resource.RLIMIT_STACK)
    size = _LARGE_STACK_BYTES if hard == resource.RLIM_INFINITY else min(hard, _LARGE_STACK_BYTES)
    if soft == resource.RLIM_INFINITY or size < 2 * soft:
        return
    with suppress(OSError, ValueError):
        resource.setrlimit(resource.RLIMIT_STACK, (size, hard))
        restore.callback(resource.setrlimit, resource.RLIMIT_STACK, (soft, hard))
        _let_python_use(size - max(soft // 4, 256 << 10), restore)  # without the arguments and the environment


def _let_python_use(size: int, restore: ExitStack) -> None:
    """Python measures its stack only when it starts. It keeps that size without glibc, and in version 3.14.0."""
    from ctypes import PYFUNCTYPE, c_size_t, c_void_p, pythonapi

    with suppress(AttributeError, ValueError):
        top = c_size_t.in_dll(pythonapi, "__libc_stack_end").value
        thread = c_void_p(PYFUNCTYPE(c_void_p)(("PyThreadState_Get", pythonapi))())
        pythonapi.PyUnstable_ThreadState_SetStackProtection(thread, c_void_p(top - size), c_size_t(size))
        restore.callback(pythonapi.PyUnstable_ThreadState_ResetStackProtection, thread)
