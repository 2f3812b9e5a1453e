"""The ordinary search for a violation, in instances with more timeouts and greater numbers.

A client that gives up after twenty attempts needs this if no over-approximation is finite, because its retries do not
form a fair loop. These instances have the real steps, so their runs are classified like those of the user's instance.
"""

from collections.abc import Iterator, Mapping
from contextlib import closing
from dataclasses import replace

from quorate.bounds import Limit
from quorate.language import ir
from quorate.search.liveness.disproving.classification import (
    BEYOND_INSTANCE,
    Classification,
    ConfirmedRun,
    Evidence,
    OpenRun,
    RefutedRun,
)
from quorate.search.liveness.disproving.confirmation import RunClassifier
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.unbounded.find import UnboundedRunSearch
from quorate.search.liveness.graphs import smallest_graphs
from quorate.search.liveness.proving.over_approximation import OverApproximation
from quorate.search.liveness.queries import FairRuns, RunQuery
from quorate.search.options import Options
from quorate.support.frozen import frozen
from quorate.verdict.notes import note_text

_FACTOR, _MAX_TIMEOUTS = 3, 100  # for the limit on timeouts; the limit that greater numbers can get


@frozen
class LargerInstances:
    """Searches the larger variants of the instance of `over_approx`, which has so many `states`.

    A run is confirmed only if no part of the spec can see the end of an order.

    A run that longer orders refute stays open, because it may hide a real one, or the order may really end. The
    exception is a spec that `stops_at_ends`: its own instance has had such runs, so each larger one has them too.
    """

    over_approx: OverApproximation
    unbounded: UnboundedRunSearch
    options: Options
    states: int
    stops_at_ends: bool

    def find_violation(self, property_: ir.Liveness) -> ConfirmedRun | OpenRun | None:
        """Search the larger instances, and return a confirmed run. Raises Stopped.

        Any open run is left with the search in `unbounded`.
        """
        over_approx = self.over_approx
        spans = {clause.span for clause in property_.clauses}
        for larger in _larger_bounds(over_approx, self.unbounded.bounds):
            decl = over_approx.with_bounds(property_.name, larger)
            with over_approx.optional_search(self.states, decl) as runs_of:
                graphs = smallest_graphs(over_approx.spec, decl)[1]
                for graph in (candidate for candidate in graphs if candidate.spec.liveness[0].clauses[0].span in spans):
                    confirmation = RunClassifier.for_graph(
                        graph.spec, over_approx.spec, decl, self.options, over_approx.progress
                    )
                    with closing(graph.fair_runs(confirmation.steps, runs_of)) as runs:
                        for classification in self._classify_violations(confirmation, runs):
                            if decisive := self.unbounded.attempt_for(property_).record(
                                _for_user_instance(classification, larger)
                            ):
                                return decisive
        return None

    def _classify_violations(self, confirmation: RunClassifier, runs: FairRuns) -> Iterator[Classification]:
        """Classify a violating run of each clause, also if another clause is undefined."""
        (property_,), bounds = confirmation.steps.interpreter.spec.liveness, confirmation.bounds
        for clause in property_.clauses:
            run = None
            with self.over_approx.optional_search(self.states, confirmation.steps.interpreter.instance.decl):
                run = runs.find(RunQuery(replace(property_, clauses=(clause,)), clause))
            if run is None:
                continue
            match confirmation.classify(property_, clause, run):
                case RefutedRun() if not self.stops_at_ends:
                    yield confirmation.as_open_run(property_, clause, run)
                case ConfirmedRun(violation) if bounds.whole_orders:
                    reason = "a run violates it with larger bounds, but perhaps only because an order ends"
                    yield OpenRun(violation, reason, bounds.doubled_orders)
                case classification:
                    yield classification


def _larger_bounds(over_approx: OverApproximation, bounds: Bounds) -> Iterator[Mapping[str, int]]:
    """Yield the bounds of the larger instances: numbers past their constants, and more timeouts."""
    timeouts = bounds.limits.get("timeouts", 0)
    for larger in () if bounds.obstacle else bounds.bounds_past_constants():
        if timeouts and (larger or Limit("timeouts", timeouts) in over_approx.met):
            for_numbers = min(max(larger.values(), default=0), _MAX_TIMEOUTS)
            yield larger | {"timeouts": max(_FACTOR * timeouts + 2, for_numbers)}
        elif larger:
            yield larger


def _for_user_instance(classification: Classification, larger: Mapping[str, int]) -> Classification:
    """Return the classification as one for the user's instance.

    An open run is then at most possible, because a correct spec can have one in a larger instance.
    """
    match classification:
        case ConfirmedRun(violation):
            return ConfirmedRun(replace(violation, message=note_text(violation.message, BEYOND_INSTANCE)))
        case OpenRun():
            evidence = min(classification.evidence, Evidence.POSSIBLE)
            return replace(classification, larger_bounds={**larger, **classification.larger_bounds}, evidence=evidence)
        case _:
            return classification
