"""What an engine reports while it searches."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeAlias

from quorate.support.frozen import frozen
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


LEVELS = 5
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
    """The progress of a running search. `stage` says where a steered search is. `warning` is to be shown once.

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


OnProgress: TypeAlias = Callable[[Progress], None] | None
