"""Reports of a wait, such as for another program, from code that has no progress callback."""

from collections.abc import Callable
from contextvars import ContextVar

REPORT_SECONDS = 0.25
"""Seconds between two reports."""

on_wait: ContextVar[Callable[[str], None]] = ContextVar("on_wait", default=lambda _: None)
"""Is called with the activity, such as `compiling the model`, while it lasts."""
