"""Tries finer and finer abstractions of a system, within one limit on their work.

One that is too coarse can have more states than a finer one. So each gets a brief try, even if the first ones have
used up the work that they share.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from enum import Enum
from itertools import product
from typing import NamedTuple

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.language import ir
from quorate.search.liveness.proving.abstraction.cycles import may_be_violated
from quorate.search.liveness.proving.abstraction.graph import Graph
from quorate.search.liveness.proving.abstraction.layouts import Layouts, Lines, Precision
from quorate.search.liveness.proving.abstraction.network import Network
from quorate.search.liveness.proving.abstraction.shapes import Growth
from quorate.search.liveness.proving.abstraction.system import System, systems
from quorate.search.liveness.proving.abstraction.zones import Refined, Unsupported
from quorate.search.progress import OnProgress, StageMeter
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.support.work import Meter, TooCostly

WORK = 5_000_000  # for one clause
_SHARED, _BRIEF = 0.7, 0.07  # parts of it
_GAPS = 1, 2


class Failure(Enum):
    """Why no abstraction shows a property. The values continue the words "the abstraction of counters"."""

    UNSUPPORTED = "does not handle a construct of this spec"
    COSTLY = "has used up its budget; fewer nodes may help"
    COARSE = "cannot exclude a violation"
    REFUTED = "was given up, because a larger instance violates the property"


def failure_of(
    spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget, progress: OnProgress = None, work: int = WORK
) -> Failure | None:
    """None if the only property of a result of `for_liveness` is shown to hold without bounds. Raises Stopped."""
    stage = f"proving {spec.liveness[0].name} beyond the bounds"
    try:
        for system in systems(spec, decl):
            attempts = _Attempts(system, meter := StageMeter(stage, work, budget, progress))
            if not attempts.succeed():
                return Failure.COSTLY if meter.abandoned else attempts.failure
    except (Unsupported, SpecError, OverflowError):  # a zone adds numbers to an infinite float
        return Failure.UNSUPPORTED
    except TooCostly:
        return Failure.COSTLY
    return None


class _Keeping(NamedTuple):
    """The `most` messages of one shape that a state tracks, and whether it tracks the `latest` of more."""

    most: int
    latest: bool

    @property
    def items(self) -> int:
        """The most items of a collection that can grow."""
        return self.most + 2


_FEW, _LATEST, _MANY = _Keeping(1, latest=False), _Keeping(1, latest=True), _Keeping(4, latest=True)


class _Attempts:
    def __init__(self, system: System, meter: Meter) -> None:
        self._system, self._meter, self._lines = system, meter, Lines()
        self._keepings = {_LATEST if system.slow else _FEW}  # those that can help; slow steps wait for the latest
        self._forgot_gaps = self._forgot_stale = False
        self.failure = Failure.COARSE

    def succeed(self) -> bool:
        meter, costs = self._meter, dict[tuple[frozenset[int], _Keeping], int]()
        shared, brief = int(_SHARED * meter.limit), int(_BRIEF * meter.limit)
        for precision, keeping in self._useful():
            if costs.get(key := (precision.clocks, keeping), 0) < brief // 2:  # a greater gap at least doubles it
                before = meter.spent
                with meter.at_most(min(meter.left, brief if key in costs else max(brief, shared - before))):
                    if self._holds(precision, keeping):
                        return True
                costs[key] = meter.spent - before
        return False

    def _useful(self) -> Iterator[tuple[Precision, _Keeping]]:
        """The abstractions that keep something which the earlier ones have forgotten."""
        clocks = self._system.clocks
        for gap, keeping in product(_GAPS, (_FEW, _LATEST, _MANY)):
            if keeping in self._keepings and (gap == 1 or self._forgot_gaps):
                self._forgot_stale = False
                yield Precision(gap, clocks), keeping
                if self._forgot_stale:
                    yield Precision(gap), keeping

    def _holds(self, precision: Precision, keeping: _Keeping) -> bool:
        network, growth = Network(self._system.spec, keeping.most, latest=keeping.latest), Growth(keeping.items)
        worlds = range(len(self._system.instance.valuations))
        try:
            return not any(may_be_violated(self._graph(each, precision, network, growth)) for each in worlds)
        except Unsupported:
            self.failure = Failure.UNSUPPORTED
            return False
        except EvaluationError:
            return False
        finally:
            self._keepings.update([_LATEST] * network.could_track_latest)
            self._keepings.update([_MANY] * (network.is_flooded or bool(growth.forgotten)))

    def _graph(self, world: int, precision: Precision, network: Network, growth: Growth) -> Graph:
        while True:
            layouts = Layouts(self._lines, precision, self._meter)
            graph = Graph(self._system, world, layouts, network, growth)
            try:
                with suppress(Refined):
                    graph.explore()
                    return graph
            finally:
                self._forgot_gaps |= layouts.forgot_gaps or layouts.forgot_stale
                self._forgot_stale |= layouts.forgot_stale
