"""Ends the attempt to prove a property beyond the bounds if a search finds a run that violates it."""

from collections.abc import Callable

from quorate.search.progress import OnProgress, Progress, WorkProgress

HEAD_START = 0.1
"""The fraction of its work that the attempt does first. If it succeeds with that, the verdict waits for no search."""


class Refutation(Exception):
    """A run beyond the bounds violates the property."""


def until_refuted(name: str, progress: OnProgress, is_refuted: Callable[[str, OnProgress], bool] | None) -> OnProgress:
    """Return the callback for the attempt. After the `HEAD_START`, it raises Refutation if `is_refuted`."""
    if is_refuted is None:
        return progress

    def report(now: Progress) -> None:
        if progress is not None:
            progress(now)
        if isinstance(now, WorkProgress) and now.used >= HEAD_START and is_refuted(name, progress):
            raise Refutation

    return report
