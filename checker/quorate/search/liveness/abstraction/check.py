"""Tries finer and finer abstractions of a system, within one limit on their work."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from itertools import product

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.language import ir
from quorate.search.liveness.abstraction.cycles import may_be_violated
from quorate.search.liveness.abstraction.graph import Graph
from quorate.search.liveness.abstraction.layouts import Layouts, Lines, Precision, Refined
from quorate.search.liveness.abstraction.network import Network
from quorate.search.liveness.abstraction.system import System, systems
from quorate.search.liveness.abstraction.zones import Unsupported
from quorate.search.progress import OnProgress, Progress
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopwatch
from quorate.support.work import Meter, TooCostly

WORK = 8_000_000  # for one clause
_SHARE = 0.75  # of the work that is left, for one abstraction
_GAPS = 1, 2, 3, 5
_COPIES = 1, 4  # of one shape, which are tracked
_BETWEEN_CHECKS = 20_000  # units of work


def satisfies(
    spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget, progress: OnProgress = None, work: int = WORK
) -> bool:
    """Whether the only property of a result of `for_liveness` is shown to hold without bounds. Raises Stopped."""
    try:
        return all(_Attempts(each, Meter(work), budget, progress).succeed() for each in systems(spec, decl))
    except (Unsupported, SpecError):
        return False


class _Attempts:
    def __init__(self, system: System, meter: Meter, budget: Budget, progress: OnProgress) -> None:
        self._system, self._meter, self._budget, self._progress = system, meter, budget, progress
        self._lines, self._clock, self._checked = Lines(), Stopwatch(), -_BETWEEN_CHECKS
        self._networks = {most: Network(system.spec, most) for most in _COPIES}
        self._forgot_gaps = self._forgot_stale = False

    def succeed(self) -> bool:
        too_fine: list[tuple[Precision, int]] = []
        for precision, most in self._useful():
            if not any(most >= copies and precision.refines(other) for other, copies in too_fine):
                too_fine.append((precision, most))
                with suppress(TooCostly), self._meter.at_most(int(_SHARE * self._meter.left)):
                    if self._holds(precision, self._networks[most]):
                        return True
                    too_fine.pop()
        return False

    def _useful(self) -> Iterator[tuple[Precision, int]]:
        """The abstractions that keep something which the earlier ones have forgotten."""
        clocks, first = self._system.clocks, self._networks[_COPIES[0]]
        for gap, most in product(_GAPS, _COPIES):
            if (gap == _GAPS[0] or self._forgot_gaps) and (most == _COPIES[0] or first.is_flooded):
                self._forgot_stale = False
                yield Precision(gap, clocks), most
                if self._forgot_stale:
                    yield Precision(gap), most

    def _holds(self, precision: Precision, network: Network) -> bool:
        try:
            worlds = range(len(self._system.instance.worlds))
            return not any(may_be_violated(self._graph(each, precision, network), self._check) for each in worlds)
        except (Unsupported, EvaluationError):
            return False

    def _graph(self, world: int, precision: Precision, network: Network) -> Graph:
        while True:
            layouts = Layouts(self._lines, precision, self._meter)
            try:
                return Graph(self._system, world, layouts, network, self._check)
            except Refined:
                pass
            finally:
                self._forgot_gaps |= layouts.forgot_gaps
                self._forgot_stale |= layouts.forgot_stale

    def _check(self, states: int) -> None:
        if self._meter.spent >= self._checked + _BETWEEN_CHECKS:
            self._checked = self._meter.spent
            self._budget.check()
            if self._progress:
                self._progress(Progress(states, 0, 0, 0, self._clock.seconds, is_brief=True))
