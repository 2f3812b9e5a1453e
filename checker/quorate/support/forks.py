"""A child process that starts as a copy of this one, and so need not start Python and import its library again."""

from __future__ import annotations

import gc
import os
import signal
import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import IO, NoReturn


def can_fork() -> bool:
    """Whether a copy is safe: no other thread can hold a lock. False on systems other than Linux."""
    try:
        return sys.platform == "linux" and len(os.listdir("/proc/self/task")) == 1
    except OSError:
        return False


class ForkedProcess:
    """A process that runs `main` in its own process group. It is used like a `Popen` with three pipes."""

    def __init__(self, main: Callable[[], None]) -> None:
        (its_in, our_in), (our_out, its_out), (our_err, its_err) = os.pipe(), os.pipe(), os.pipe()
        self.stdin, self.stdout, self.stderr = _text(our_in, "w"), _text(our_out, "r"), _text(our_err, "r")
        self.returncode: int | None = None
        # An interrupt must not reach the copy while it could still return into the code of the parent.
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, _INTERRUPTS)
        try:
            self.pid = os.fork()
            if self.pid == 0:
                _run(main, (its_in, its_out, its_err))
            os.setpgid(self.pid, self.pid)
        finally:
            for number in (its_in, its_out, its_err):
                os.close(number)
            signal.pthread_sigmask(signal.SIG_SETMASK, blocked)

    def poll(self) -> int | None:
        return self._status(os.WNOHANG)

    def wait(self) -> int:
        return self._status(0) or 0

    def kill(self) -> None:
        if self.returncode is None:
            with suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGKILL)

    def _status(self, options: int) -> int | None:
        if self.returncode is None:
            try:
                ended, status = os.waitpid(self.pid, options)
            except ChildProcessError:  # another thread has waited for it, or SIGCHLD is ignored
                ended, status = self.pid, 0
            if ended:
                self.returncode = os.waitstatus_to_exitcode(status)
        return self.returncode


_INTERRUPTS = (signal.SIGINT, signal.SIGTERM)


def _run(main: Callable[[], None], streams: Sequence[int]) -> NoReturn:
    """Run `main` in the copy, with these standard streams and without the other files of the parent."""
    try:
        gc.freeze()  # objects of the parent must not be finalised here
        for number, stream in enumerate(streams):
            os.dup2(stream, number)
        for name in os.listdir("/proc/self/fd"):
            if int(name) >= len(streams):
                with suppress(OSError):
                    os.close(int(name))
        sys.stdin, sys.stdout, sys.stderr = _text(0, "r"), _text(1, "w"), _text(2, "w")
        for interrupt in _INTERRUPTS:
            signal.signal(interrupt, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, _INTERRUPTS)
        main()
        os._exit(0)
    except BaseException:
        sys.excepthook(*sys.exc_info())
        sys.stderr.flush()
    finally:
        os._exit(1)


def _text(number: int, mode: str) -> IO[str]:
    return open(number, mode, encoding="utf-8", errors="surrogateescape")
