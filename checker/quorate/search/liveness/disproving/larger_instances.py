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
from quorate.search.liveness.disproving.endless.ends import OpenTerms
from quorate.search.liveness.disproving.endless.find import EndlessRuns
from quorate.search.liveness.disproving.judgement import BEYOND_INSTANCE, Confirmed, Judgement, Open, Refuted
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.graphs import smallest_graphs
from quorate.search.liveness.proving.wider import WiderSystem
from quorate.search.liveness.questions import Question
from quorate.search.problem import Options

_FACTOR, _MOST_TIMEOUTS = 3, 100  # for the limit on timeouts; the limit that greater numbers can get


def violation_with_larger_bounds(
    wider: WiderSystem, endless: EndlessRuns, property_: ir.Liveness, states: int, options: Options
) -> Confirmed | Open | None:
    """Return a confirmed run, and leave any open one with `endless`. The instance has so many `states`."""
    bounds, attempt = endless.bounds, endless.attempt_for(property_)
    spans = {clause.span for clause in property_.clauses}
    for larger in _larger_bounds(wider, bounds):
        decl = wider.with_bounds(property_.name, larger)
        with wider.optional_search(states) as runs_of:
            graphs = smallest_graphs(wider.spec, decl)[1]
            for graph in (each for each in graphs if each.spec.liveness[0].clauses[0].span in spans):
                confirmation = Confirmation.of(graph.spec, wider.spec, decl, options, wider.progress)
                (own,) = confirmation.steps.interpreter.spec.liveness
                with closing(graph.fair_runs(confirmation.steps, runs_of)) as runs:
                    violations = [(each, run) for each in own.clauses if (run := runs.find(Question(own, each)))]
                for clause, run in violations:
                    judgement = confirmation.judge(own, clause, run)
                    if isinstance(judgement, Refuted) and attempt.has_observed_end:  # the longer order is not real
                        judgement = confirmation.doubt(own, clause, run)
                    elif isinstance(judgement, Confirmed) and _tests_an_end(wider.spec, own.name, bounds):
                        reason = "a run violates it with larger bounds, but perhaps only because an order ends"
                        judgement = Open(judgement.violation, reason, bounds.doubled_orders)
                    if found := attempt.record(_with_origin(judgement, larger)):
                        return found
    return None


def _tests_an_end(spec: ir.Spec, name: str, bounds: Bounds) -> bool:
    """Whether a property may be false just because an order has a last element."""
    stated = next(each for each in spec.liveness if each.name == name)
    formulas = [*stated.assumed, *(part for each in stated.clauses for part in (each.premise, each.goal) if part)]
    return any(map(OpenTerms(spec, formulas, [*bounds.orders, *bounds.counted]).are_in, formulas))


def _larger_bounds(wider: WiderSystem, bounds: Bounds) -> Iterator[Mapping[str, int]]:
    timeouts = bounds.limits.get("timeouts", 0)
    for larger in () if bounds.obstacle else bounds.past_constants():
        if timeouts and Limit("timeouts", timeouts) in wider.met:
            for_numbers = min(max(larger.values(), default=0), _MOST_TIMEOUTS)
            yield larger | {"timeouts": max(_FACTOR * timeouts + 2, for_numbers)}
        elif larger:
            yield larger


def _with_origin(judgement: Judgement, larger: Mapping[str, int]) -> Judgement:
    """The judgement as a result of the user's instance. A correct spec can have an open run there."""
    match judgement:
        case Confirmed(violation):
            message = "; ".join(filter(None, (violation.message, BEYOND_INSTANCE)))
            return Confirmed(replace(violation, message=message))
        case Open():
            return replace(judgement, larger={**larger, **judgement.larger}, is_likely=False)
        case _:
            return judgement
