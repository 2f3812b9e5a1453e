"""What an engine reports while it searches."""

from collections.abc import Callable
from dataclasses import replace

from quorate.support.budget import Budget, Stopwatch
from quorate.support.frozen import frozen
from quorate.support.work import Meter, TooCostly
from quorate.verdict import Status


@frozen
class DiskProgress:
    """The `bytes` of a search on disk, the states that it has `inherited` from a checkpoint, and two estimates.

    `total`: the number of all states. `left`: the seconds until the end or, without `total`, until the next level.
    """

    bytes: int
    inherited: int
    total: int | None
    left: float | None


GROWTH_LEVELS = 5
"""The most levels in a `Growth`."""


@frozen
class Growth:
    """The sizes of the last complete `levels` of a search in memory, and the `seconds` and `bytes` that all of its
    states have taken, without preparations such as compiling."""

    levels: tuple[int, ...]
    seconds: float
    bytes: int


@frozen
class Decision:
    """The status of a property, and the engine that has decided it."""

    name: str
    status: Status
    engine: str


@frozen
class Progress:
    """The progress of a running search. `stage` names it, unless it is the first. `warning` is to be shown once.

    `found`: the positions in `Problem.subjects` of the findings so far, if the engine reports them. When several
    engines take turns, `decided` has their results so far, and `open` the names of the other properties.
    """

    states: int
    transitions: int
    depth: int
    frontier: int
    seconds: float
    disk: DiskProgress | None = None
    stage: str = ""
    growth: Growth | None = None
    warning: str = ""
    found: tuple[int, ...] = ()
    decided: tuple[Decision, ...] = ()
    open: tuple[str, ...] = ()
    results: tuple[Decision, ...] = ()
    """The results of this one check that are known before its verdict."""
    is_brief: bool = False
    """The search has a low limit of its own, so it will soon end or hand over, however fast it grows."""
    is_confirming: bool = False
    """Whether the interpreter is testing a run that will probably end the search."""
    witnessed: frozenset[str] = frozenset()
    """The `reachable` properties for which a hunt has a run, which it reports when it ends."""


@frozen
class WorkProgress(Progress):
    """The progress of a `stage` that is not a search of the instance. It has `used` this fraction of its budget."""

    used: float = 0.0


type OnProgress = Callable[[Progress], None] | None


def stage_progress(progress: OnProgress, stage: str, *, is_brief: bool = False) -> OnProgress:
    """Return a callback that adds the name of a stage to each report."""
    if progress is None:
        return None
    return lambda now: progress(replace(now, stage=stage, is_brief=is_brief or now.is_brief))


BETWEEN_REPORTS = 20_000  # units of work


class StageMeter(Meter):
    """The limit on the work of a stage. It also checks the user's budget, and reports progress."""

    def __init__(self, stage: str, limit: int, budget: Budget, progress: OnProgress) -> None:
        super().__init__(limit)
        self._stage, self._whole, self._budget, self._progress = stage, limit, budget, progress
        self._clock, self._due = Stopwatch(), 0

    def spend(self, units: int) -> None:
        self.spent += units
        if self.spent > self.limit:
            raise TooCostly
        if self.spent >= self._due:
            self._due = self.spent + BETWEEN_REPORTS
            self._budget.check()
            if self._progress:
                seconds = self._clock.seconds
                used = min(1, self.spent / self._whole)
                self._progress(WorkProgress(0, 0, 0, 0, seconds, stage=self._stage, is_brief=True, used=used))


@frozen
class ReducedProgress(Progress):
    """The progress of a search in which one state stands for many. It has no depth."""
