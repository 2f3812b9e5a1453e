"""Time and memory limits for the whole process, which also cover work such as expanding definitions and compiling.

Engines check their own limits and return partial results. The limits here apply to everything else.
"""

import errno
import signal
import threading
import traceback
from collections.abc import Callable
from types import FrameType, TracebackType
from typing import Any, Self

from quorate.support.budget import UNLIMITED, Budget, Limit, Stopped

GRACE_SECONDS = 10.0
"""Extra seconds, besides half of the time limit, in which an engine that is out of time can replay its findings."""

_CHECK_SECONDS = 0.25  # seconds between two checks


_RESOURCES = {
    errno.ENOMEM: "memory",
    errno.EAGAIN: "processes",
    errno.EMFILE: "open files",
    errno.ENFILE: "open files",
    errno.ENOSPC: "disk space",
    errno.EDQUOT: "disk space",
}


def lacking_resource(error: BaseException | None) -> str:
    """Return the name of what the system has run out of; empty if the error has another cause."""
    match error:
        case MemoryError():
            return "memory"
        case OSError():
            return _RESOURCES.get(error.errno or 0, "")
        case RuntimeError() if str(error) == "can't start new thread":
            return "memory or threads"
        case _:
            return ""


class ResourceGuard:
    """Raises Stopped in the body of a `with` statement, wherever it is, if it far exceeds a limit.

    An engine answers this with a partial result. A shortage of the system also leaves the statement as Stopped. Only
    the main thread gets signals, so the limits do not apply in other threads.

    The limits are `strict` for work that needs no extra time or memory to end with a result. `tick` is called at each
    check of the limits, so it can show the progress of work that does not report any.
    """

    def __init__(
        self,
        seconds: float | None = None,
        memory: int | None = None,
        *,
        strict: bool = False,
        tick: Callable[[], None] | None = None,
    ) -> None:
        if seconds is not None:
            seconds = seconds + _CHECK_SECONDS if strict else 1.5 * seconds + GRACE_SECONDS
        if memory is not None and not strict:  # engines can slightly exceed their own limits
            memory = memory * 5 // 4 + (256 << 20)
        self.budget, self.tick = Budget(seconds, memory), tick
        self.limit: Limit | None = None
        self.before: Any = None
        self.timer = (0.0, 0.0)

    def __enter__(self) -> Self:
        has_work = self.budget != UNLIMITED or self.tick is not None
        if has_work and hasattr(signal, "setitimer") and threading.current_thread() is threading.main_thread():
            self.before = signal.signal(signal.SIGALRM, self._check_limits)
            self.timer = signal.setitimer(signal.ITIMER_REAL, _CHECK_SECONDS, _CHECK_SECONDS)
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None) -> None:
        if self.before is not None:
            signal.setitimer(signal.ITIMER_REAL, 0)
            signal.signal(signal.SIGALRM, self.before)
            signal.setitimer(signal.ITIMER_REAL, *self.timer)
        if lacking_resource(error) not in ("", "disk space"):  # smaller sizes do not help with a full disk
            raise Stopped("memory") from None

    def renew(self) -> None:
        """Start the time limit again. It then limits the time without progress."""
        if self.limit is None:
            self.budget = Budget(self.budget.seconds, self.budget.memory)

    def _check_limits(self, number: int, frame: FrameType | None) -> None:
        """Stop the work if it exceeds a limit, and again after each `GRACE_SECONDS` in which it has not ended."""
        if any(each.f_code in _SETTING_TIMERS for each, _ in traceback.walk_stack(frame)):
            return
        if self.tick is not None:
            self.tick()
        if self.budget == UNLIMITED and callable(self.before):  # an outer guard keeps its limits
            self.before(number, frame)
        try:
            self.budget.check()
        except Stopped as stop:
            self.limit, self.budget = self.limit or stop.limit, Budget(GRACE_SECONDS)
            raise Stopped(self.limit) from None


def strict_guard(budget: Budget) -> ResourceGuard:
    """The guard for work that does not check the budget itself, and has no partial result."""
    return ResourceGuard(budget.seconds_left, budget.memory, strict=True)


_SETTING_TIMERS = (ResourceGuard.__enter__.__code__, ResourceGuard.__exit__.__code__)
"""An exception in these would leave a timer running, and it would stop whatever the process does later."""
