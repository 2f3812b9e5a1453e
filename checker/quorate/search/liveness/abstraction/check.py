"""Tries finer and finer abstractions of a system, within one limit on their work.

One that is too coarse can have more states than a finer one. So after the first that takes long, the others get a
short try before it goes on.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from itertools import product
from typing import NamedTuple

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.language import ir
from quorate.search.liveness.abstraction.cycles import may_be_violated
from quorate.search.liveness.abstraction.graph import Graph
from quorate.search.liveness.abstraction.layouts import Layouts, Lines, Precision
from quorate.search.liveness.abstraction.network import Network
from quorate.search.liveness.abstraction.shapes import Growth
from quorate.search.liveness.abstraction.system import System, systems
from quorate.search.liveness.abstraction.zones import Refined, Unsupported
from quorate.search.progress import OnProgress, Progress
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopwatch
from quorate.support.work import Meter, TooCostly

WORK = 7_000_000  # for one clause
_LONG, _SHORT = 0.3, 0.04  # parts of it
_GAPS = 1, 2, 3, 5
_TRACKING = (1, False), (1, True), (4, True)  # slow steps need the latest messages
_BETWEEN_CHECKS = 20_000  # units of work


def satisfies(
    spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget, progress: OnProgress = None, work: int = WORK
) -> bool:
    """Whether the only property of a result of `for_liveness` is shown to hold without bounds. Raises Stopped."""
    try:
        return all(_Attempts(each, work, budget, progress).succeed() for each in systems(spec, decl))
    except (Unsupported, SpecError, TooCostly):
        return False


class _Abstraction(NamedTuple):
    """It keeps `most` messages of one shape, and a few more items of a collection. Of more messages, it keeps the
    `latest`."""

    precision: Precision
    most: int
    latest: bool

    def only_widens(self, other: _Abstraction) -> bool:
        """Whether it differs only by a gap, where the other has already tried a wide one."""
        return (
            other.precision.gap > 1
            and other._replace(precision=other.precision._replace(gap=self.precision.gap)) == self
        )


class _Attempts:
    def __init__(self, system: System, work: int, budget: Budget, progress: OnProgress) -> None:
        self._system, self._work, self._meter, self._budget, self._progress = (
            system,
            work,
            Meter(work),
            budget,
            progress,
        )
        self._lines, self._clock, self._checked = Lines(), Stopwatch(), -_BETWEEN_CHECKS
        self._forgot_gaps = self._forgot_stale = self._forgot_many = self._forgot_latest = False

    def succeed(self) -> bool:
        unfinished: list[_Abstraction] = []
        for each in (x for x in self._useful() if not any(map(x.only_widens, unfinished))):
            is_long = not unfinished and each.precision.gap == 1
            if holds := self._within(each, int(self._work * (_LONG if is_long else _SHORT))):
                return True
            unfinished += [each] * (holds is None)
        return any(self._within(each, self._meter.left) for each in unfinished[:1] if each.precision.gap == 1)

    def _useful(self) -> Iterator[_Abstraction]:
        """The abstractions that keep something which the earlier ones have forgotten."""
        for gap, (most, latest) in product(_GAPS, _TRACKING):
            is_first = not latest if not self._system.slow else (most, latest) == _TRACKING[1]
            is_new = self._forgot_many if most > 1 else latest and self._forgot_latest
            if (gap == 1 or self._forgot_gaps) and (is_first or is_new):
                self._forgot_stale = False
                yield _Abstraction(Precision(gap, self._system.clocks), most, latest)
                if self._forgot_stale:
                    yield _Abstraction(Precision(gap), most, latest)

    def _within(self, abstraction: _Abstraction, work: int) -> bool | None:
        """Whether an abstraction satisfies the clause, or None if that takes more work."""
        holds = None
        with self._meter.at_most(min(work, self._meter.left)):
            holds = self._holds(abstraction)
        return holds

    def _holds(self, abstraction: _Abstraction) -> bool:
        system = self._system
        network, growth = (
            Network(system.spec, abstraction.most, latest=abstraction.latest),
            Growth(abstraction.most + 2),
        )
        try:
            for world in range(len(system.instance.worlds)):
                if may_be_violated(self._graph(world, abstraction.precision, network, growth), self._check):
                    return False
        except (Unsupported, EvaluationError):
            return False
        finally:
            self._forgot_many |= network.is_flooded or bool(growth.forgotten)
            self._forgot_latest |= network.could_track_latest
        return True

    def _graph(self, world: int, precision: Precision, network: Network, growth: Growth) -> Graph:
        while True:
            layouts = Layouts(self._lines, precision, self._meter)
            try:
                with suppress(Refined):
                    return Graph(self._system, world, layouts, network, growth, self._check)
            finally:
                self._forgot_gaps |= layouts.forgot_gaps or layouts.forgot_stale
                self._forgot_stale |= layouts.forgot_stale

    def _check(self, states: int) -> None:
        if self._meter.spent >= self._checked + _BETWEEN_CHECKS:
            self._checked = self._meter.spent
            self._budget.check()
            if self._progress:
                self._progress(Progress(states, 0, 0, 0, self._clock.seconds, is_brief=True))
