"""A limit on work. Work is counted and not timed, so a test does the same on every machine."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager

PER_SECOND = 1_000_000
"""The units that count as one second of work."""


class TooCostly(Exception):
    """A computation needs more work than it may take."""


class Meter:
    """Counts work, up to a limit. `abandoned` is the number of tests that have not come to an end."""

    def __init__(self, limit: int) -> None:
        self.spent, self.limit, self.abandoned = 0, limit, 0

    @property
    def left(self) -> int:
        return self.limit - self.spent

    def spend(self, units: int) -> None:
        """Count work that is about to be done. Raises TooCostly instead, if there is not enough left."""
        if self.spent + units > self.limit:
            raise TooCostly
        self.spent += units

    def record_spent(self, units: int) -> None:
        """Count work that has been done."""
        self.spent += units

    @contextmanager
    def limit_work(self, units: int, *, is_test: bool = True) -> Iterator[None]:
        """A block with a limit of its own, at which it ends without an exception.

        The limit may be beyond the outer one, so that work is not lost. Raises TooCostly if no work is left to begin.
        """
        self.spend(2)
        outer, self.limit = self.limit, self.spent + units
        try:
            yield
        except TooCostly:
            self.abandoned += is_test
        finally:
            self.limit = outer

    @contextmanager
    def ignore_limit(self) -> Iterator[None]:
        """A short block that must not be left half done. Its work is counted, but may exceed the limit."""
        outer, self.limit = self.limit, sys.maxsize
        try:
            yield
        finally:
            self.limit = outer

    @contextmanager
    def pause_counting(self) -> Iterator[None]:
        """A block whose work neither counts nor has a limit."""
        spent = self.spent
        try:
            with self.ignore_limit():
                yield
        finally:
            self.spent = spent
