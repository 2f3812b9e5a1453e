"""Which violation a check reports if engines can find different ones: the one that takes the least counted work.

The plain search, the hunt, and the reduced search with one thread each take the same steps in every run. Their work
gives them a *position*. A violation wins when all other engines have ended or have passed its position. So the clock
decides how soon the winner is known, but not which one it is.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from math import inf

from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status, Verdict


@frozen
class Handicap:
    """The position at which an engine starts, and the `factor` of its work. For the unit, see `Options.count_work`."""

    start: float
    factor: float

    def position(self, work: int) -> float:
        return self.start + self.factor * work


@dataclass
class Race:
    """The `names` of the unexpected violations with the least `position` so far.

    A run that only may be a violation also ends the check, which cannot pass any more. While it leads, the race
    `is_doubtful`, and each violation beats it.
    """

    position: float = inf
    names: tuple[str, ...] = ()
    is_doubtful: bool = False

    def enter(self, position: float, failures: tuple[PropertyResult, ...]) -> None:
        """Note the unexpected results of one search. Without a run, they come after all others."""
        entry = position, tuple(p.name for p in failures)
        if any(p.status is Status.VIOLATED for p in failures):
            self.position, self.names = min(entry, (self.position, self.names)) if self.has_violation else entry
            self.is_doubtful = False

    def enter_doubts(self, position: float, doubts: tuple[PropertyResult, ...]) -> None:
        if doubts and not self.names:
            self.position, self.names, self.is_doubtful = position, tuple(p.name for p in doubts), True

    @property
    def has_violation(self) -> bool:
        return bool(self.names) and not self.is_doubtful

    def without_losers(self, verdict: Verdict, failures: tuple[PropertyResult, ...]) -> Verdict:
        """The verdict without those of its `failures` that another run might not have found."""
        losers = [p for p in failures if self.has_violation and p.name not in self.names]
        results = (
            PropertyResult(p.name, p.kind, Status.UNKNOWN, p.place) if p in losers else p
            for p in verdict.properties
            if not (p.is_error and p in losers)
        )
        return replace(verdict, properties=tuple(results))
