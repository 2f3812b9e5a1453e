"""The exceptions that end a check without an answer."""

from __future__ import annotations

import time

from quorate.verdict import Cut


class OutOfTime(Exception):
    """The deadline passed before the search ended."""


class NotDecidable(Exception):
    """The history does not contain enough information; the message says why."""


CUTS = (OutOfTime, MemoryError, KeyboardInterrupt)
"""The exceptions that cut a check short."""


def cut_of(error: BaseException) -> Cut:
    """The reason for one of `CUTS`."""
    return "time" if isinstance(error, OutOfTime) else "memory" if isinstance(error, MemoryError) else "interrupted"


def check_time(deadline: float | None) -> None:
    """Raise OutOfTime if the deadline has passed."""
    if deadline is not None and time.monotonic() > deadline:
        raise OutOfTime
