"""Ctrl-C, and the SIGTERM that `timeout` and CI systems send. Both become a KeyboardInterrupt."""

import signal
import sys
import time
from collections.abc import Callable
from math import inf

from quorate.support.lost_interrupts import repeat_lost_interrupts

_SWITCH_INTERVAL = 1e-5  # seconds
_REPEAT_SECONDS = 1.0  # seconds


def debounce_sigterm(handle: Callable[[], None]) -> Callable[[int, object], None]:
    """A signal handler that ignores a quick repeat of SIGTERM, which would discard the partial results.

    `timeout` sends the signal twice: to the command, and then to its process group.
    """
    last = -inf

    def handler(number: int, _: object) -> None:
        nonlocal last
        if number == signal.SIGTERM:
            if time.monotonic() - last < _REPEAT_SECONDS:
                return
            last = time.monotonic()
        handle()

    return handler


class Interrupts:
    """Handles both signals. They are held back at first, because nothing could report them during the imports."""

    def __init__(self) -> None:
        self.is_allowed = self.is_waiting = False
        repeat_lost_interrupts()
        signal.signal(signal.SIGTERM, debounce_sigterm(self._handle))
        if signal.getsignal(signal.SIGINT) is signal.default_int_handler:  # shells disable it for background jobs
            signal.signal(signal.SIGINT, self._handle)

    def allow(self) -> None:
        """Raises KeyboardInterrupt if a signal was held back."""
        self.is_allowed = True
        if self.is_waiting:
            raise KeyboardInterrupt

    def hold(self) -> None:
        self.is_allowed = False

    def _handle(self, *_: object) -> None:
        self.is_waiting = True
        if self.is_allowed:
            # Threads of a proof may compute for some more seconds, and each system call of this one waits for them.
            sys.setswitchinterval(_SWITCH_INTERVAL)
            raise KeyboardInterrupt
