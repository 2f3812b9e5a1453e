"""Interrupts that arrive in `__del__`, or in a callback of `weakref` or `ctypes`, where Python discards exceptions."""

import sys
from types import FrameType


def repeat_lost_interrupts() -> None:
    """From now on, raise each discarded KeyboardInterrupt again at the next call.

    A profile function raises it, and Python then removes that function. A new signal would be lost in the hook itself.
    """
    report_error = sys.unraisablehook

    def handle_error(lost: sys.UnraisableHookArgs) -> None:
        if issubclass(lost.exc_type, KeyboardInterrupt):
            sys.setprofile(raise_interrupt)
        elif issubclass(lost.exc_type, Exception):  # `Stopped` is none, and the timer of its limit raises it again
            report_error(lost)

    def raise_interrupt(frame: FrameType, event: str, _: object) -> None:
        if event in ("call", "c_return") and frame.f_code is not handle_error.__code__:
            raise KeyboardInterrupt

    sys.unraisablehook = handle_error
