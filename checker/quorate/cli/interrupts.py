"""Ctrl-C, and the SIGTERM that `timeout` and CI systems send. Both become a KeyboardInterrupt."""

from __future__ import annotations

import signal
import sys

_SWITCH_INTERVAL = 1e-5  # seconds


class Interrupts:
    """Handles both signals. They are held back at first, because nothing could report them during the imports."""

    def __init__(self) -> None:
        self.is_allowed = self.is_waiting = False
        signal.signal(signal.SIGTERM, self._handle)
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
