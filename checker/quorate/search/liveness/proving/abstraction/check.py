"""Tries finer and finer abstractions of a system, within one limit on their work.

One that is too coarse can have more states than a finer one. So each gets a brief try, even if the first ones have
used up the work that they share.
"""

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
from quorate.search.liveness.proving.abstraction.system import ClauseSystem, clause_systems
from quorate.search.liveness.proving.abstraction.zones import AbstractionChanged, Unsupported
from quorate.search.progress import OnProgress, StageMeter
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.support.work import Meter, TooCostly

WORK = 5_000_000  # for one clause
_SHARED, _BRIEF = 0.7, 0.07  # parts of it
_GAPS = 1, 2
_SMALL_FRONTIER, _NARROW_FRONTIER = 100, 1 / 3  # in states, and per visited state; such a frontier can end at any time


class Failure(Enum):
    """Why no abstraction shows a property. The values continue the words "the abstraction of counters"."""

    COSTLY = "needs more work than its budget allows; fewer nodes may help"
    COARSE = "cannot exclude a violation"
    REFUTED = "was given up, because a larger instance violates the property"


@frozen
class UnsupportedConstruct:
    """The failure because of a construct, which comes with its place."""

    construct: str

    @staticmethod
    def from_error(error: Unsupported, spec: ir.Spec) -> UnsupportedConstruct:
        property_ = spec.liveness[0]
        return UnsupportedConstruct(
            error.with_default(f"the values that {property_.name} needs", property_.span).construct
        )

    @property
    def value(self) -> str:
        return f"does not handle {self.construct}"


type Reason = Failure | UnsupportedConstruct


def try_abstractions(
    spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget, progress: OnProgress = None, work: int = WORK
) -> Reason | None:
    """Try to show that a property holds without bounds. Return None on success, and otherwise the failure.

    The spec is a result of `prepare_for_liveness` with one property. Raises Stopped.
    """
    stage = f"proving {spec.liveness[0].name} beyond the bounds"
    try:
        for system in clause_systems(spec, decl):
            attempts = _AbstractionAttempts(system, meter := StageMeter(stage, work, budget, progress))
            if not attempts.try_all():
                return Failure.COSTLY if meter.abandoned else attempts.failure
    except Unsupported as error:
        return UnsupportedConstruct.from_error(error, spec)
    except SpecError as error:
        first = error.diagnostics[0]
        return UnsupportedConstruct.from_error(Unsupported(f"this instance: {first.message}", first.span), spec)
    except OverflowError:  # a zone adds numbers to an infinite float
        return UnsupportedConstruct("numbers as large as those of this spec")
    except TooCostly:
        return Failure.COSTLY
    return None


class _TrackingLimit(NamedTuple):
    """How many messages of one shape a state tracks, and whether it tracks the `latest` if there are more."""

    max_messages: int
    latest: bool

    @property
    def items(self) -> int:
        """The most items of a collection that can grow."""
        return self.max_messages + 2


_FEW, _LATEST, _MANY = _TrackingLimit(1, latest=False), _TrackingLimit(1, latest=True), _TrackingLimit(4, latest=True)


class _GrowthLimit:
    """Ends a try whose frontier still grows after half of its work. A wide one takes longer to shrink than to grow."""

    def __init__(self, meter: Meter) -> None:
        self._meter = meter
        self._half = meter.left // 2
        self._largest = _SMALL_FRONTIER

    def check(self, visited: int, frontier: int) -> None:
        """Raise TooCostly if the try is hopeless. Its whole share is then spent, or the next try would take it."""
        if frontier > self._largest:
            self._largest = frontier
            if self._meter.left < self._half and frontier > _NARROW_FRONTIER * visited:
                self._meter.record_spent(self._meter.left)
                raise TooCostly


class _AbstractionAttempts:
    """Tries the abstractions of the system for one clause."""

    def __init__(self, system: ClauseSystem, meter: Meter) -> None:
        self._system = system
        self._meter = meter
        self._lines = Lines()
        self._tracking_limits = {
            _LATEST if system.slow else _FEW
        }  # those that can help; slow steps wait for the latest
        self._forgot_gaps = self._forgot_stale = False
        self.failure: Reason = Failure.COARSE

    def try_all(self) -> bool:
        """Try each useful abstraction within its share of the work, and return whether one proves the clause."""
        meter = self._meter
        costs = dict[tuple[frozenset[int], _TrackingLimit], int]()
        shared, brief = int(_SHARED * meter.limit), int(_BRIEF * meter.limit)
        for precision, tracking in self._useful_abstractions():
            if costs.get(key := (precision.clocks, tracking), 0) < brief // 2:  # a greater gap at least doubles it
                before = meter.spent
                with meter.limit_work(min(meter.left, brief if key in costs else max(brief, shared - before))):
                    if self._proves_clause(precision, tracking):
                        return True
                costs[key] = meter.spent - before
        return False

    def _useful_abstractions(self) -> Iterator[tuple[Precision, _TrackingLimit]]:
        """Yield the abstractions that keep something which the earlier ones have forgotten."""
        clocks = self._system.clocks
        for gap, tracking in product(_GAPS, (_FEW, _LATEST, _MANY)):
            if tracking in self._tracking_limits and (gap == 1 or self._forgot_gaps):
                self._forgot_stale = False
                yield Precision(gap, clocks), tracking
                if self._forgot_stale:
                    yield Precision(gap), tracking

    def _proves_clause(self, precision: Precision, tracking: _TrackingLimit) -> bool:
        network = Network(self._system.spec, tracking.max_messages, latest=tracking.latest)
        growth = Growth(tracking.items)
        limit = _GrowthLimit(self._meter)
        valuations = range(len(self._system.instance.valuations))
        try:
            graphs = (self._build_graph(valuation, precision, network, growth, limit) for valuation in valuations)
            return not any(may_be_violated(graph) for graph in graphs)
        except Unsupported as error:
            self.failure = UnsupportedConstruct.from_error(error, self._system.spec)
            return False
        except EvaluationError:
            return False
        finally:
            self._tracking_limits.update([_LATEST] * network.could_track_latest)
            self._tracking_limits.update([_MANY] * (network.is_flooded or bool(growth.forgotten)))

    def _build_graph(
        self, valuation: int, precision: Precision, network: Network, growth: Growth, limit: _GrowthLimit
    ) -> Graph:
        """Explore the abstract graph of a valuation, and start again whenever the abstraction changes."""
        while True:
            layouts = Layouts(self._lines, precision, self._meter)
            graph = Graph(self._system, valuation, layouts, network, growth)
            try:
                with suppress(AbstractionChanged):
                    graph.explore(limit.check)
                    return graph
            finally:
                self._forgot_gaps |= layouts.forgot_gaps or layouts.forgot_stale
                self._forgot_stale |= layouts.forgot_stale
