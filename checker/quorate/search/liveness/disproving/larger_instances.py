"""The ordinary search for a violation, in instances with more timeouts and greater numbers.

A client that gives up after twenty attempts needs this if no wider system is finite, because its retries do not form a
fair loop. These instances have the real steps, so their runs are judged like those of the user's instance.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import closing
from dataclasses import replace

from quorate.bounds import Limit
from quorate.language import ir
from quorate.search.liveness.disproving.confirmation import Confirmation
from quorate.search.liveness.disproving.endless.find import EndlessRuns
from quorate.search.liveness.disproving.judgement import BEYOND_INSTANCE, Confirmed, Judgement, Open, Refuted, Suspicion
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.graphs import smallest_graphs
from quorate.search.liveness.proving.wider import WiderSystem
from quorate.search.liveness.questions import FairRuns, Question
from quorate.search.problem import Options
from quorate.support.frozen import frozen
from quorate.verdict.notes import note_text

_FACTOR, _MOST_TIMEOUTS = 3, 100  # for the limit on timeouts; the limit that greater numbers can get


@frozen
class LargerInstances:
    """Those of the instance of `wider`, which has so many `states`.

    A run is confirmed only if no part of the spec can see the end of an order.
    A run that longer orders refute stays open, because it may hide a real one, or the order may really end. The
    exception is a spec that `stops_at_ends`: its own instance has had such runs, so each larger one has them too.
    """

    wider: WiderSystem
    endless: EndlessRuns
    options: Options
    states: int
    stops_at_ends: bool

    def violation(self, property_: ir.Liveness) -> Confirmed | Open | None:
        """Return a confirmed run, and leave any open one with `endless`. Raises Stopped."""
        wider, spans = self.wider, {clause.span for clause in property_.clauses}
        for larger in _larger_bounds(wider, self.endless.bounds):
            decl = wider.with_bounds(property_.name, larger)
            with wider.optional_search(self.states, decl) as runs_of:
                graphs = smallest_graphs(wider.spec, decl)[1]
                for graph in (each for each in graphs if each.spec.liveness[0].clauses[0].span in spans):
                    confirmation = Confirmation.of(graph.spec, wider.spec, decl, self.options, wider.progress)
                    with closing(graph.fair_runs(confirmation.steps, runs_of)) as runs:
                        for judgement in self._judgements(confirmation, runs):
                            if found := self.endless.attempt_for(property_).record(_with_origin(judgement, larger)):
                                return found
        return None

    def _judgements(self, confirmation: Confirmation, runs: FairRuns) -> Iterator[Judgement]:
        """Judge a violating run of each clause, also if another clause is undefined."""
        (property_,), bounds = confirmation.steps.interpreter.spec.liveness, confirmation.bounds
        for clause in property_.clauses:
            run = None
            with self.wider.optional_search(self.states, confirmation.steps.interpreter.instance.decl):
                run = runs.find(Question(replace(property_, clauses=(clause,)), clause))
            if run is None:
                continue
            match confirmation.judge(property_, clause, run):
                case Refuted() if not self.stops_at_ends:
                    yield confirmation.doubt(property_, clause, run)
                case Confirmed(violation) if bounds.whole_orders:
                    reason = "a run violates it with larger bounds, but perhaps only because an order ends"
                    yield Open(violation, reason, bounds.doubled_orders)
                case judgement:
                    yield judgement


def _larger_bounds(wider: WiderSystem, bounds: Bounds) -> Iterator[Mapping[str, int]]:
    timeouts = bounds.limits.get("timeouts", 0)
    for larger in () if bounds.obstacle else bounds.past_constants():
        if timeouts and (larger or Limit("timeouts", timeouts) in wider.met):
            for_numbers = min(max(larger.values(), default=0), _MOST_TIMEOUTS)
            yield larger | {"timeouts": max(_FACTOR * timeouts + 2, for_numbers)}
        elif larger:
            yield larger


def _with_origin(judgement: Judgement, larger: Mapping[str, int]) -> Judgement:
    """The judgement as a result of the user's instance. A correct spec can have an open run there."""
    match judgement:
        case Confirmed(violation):
            return Confirmed(replace(violation, message=note_text(violation.message, BEYOND_INSTANCE)))
        case Open():
            suspicion = min(judgement.suspicion, Suspicion.POSSIBLE)
            return replace(judgement, larger={**larger, **judgement.larger}, suspicion=suspicion)
        case _:
            return judgement
