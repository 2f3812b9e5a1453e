"""Turns the findings and the counts of a search or of walks into the parts of a verdict."""

import sys
from collections.abc import Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace

from quorate.interpret.spans import span_place
from quorate.search.answer import Answer
from quorate.source import Span
from quorate.tla.direct.evaluator.interface import Row, Runtime
from quorate.tla.direct.model.system import System
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, Replay
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.search.safety import DEADLOCK, ERROR, FIRST_GOAL
from quorate.tla.reference import Evaluator
from quorate.verdict import ActionCount, Census, Clause, PropertyResult, Verdict

_WORK_AT_LIMIT = 100_000  # for the reference, which lists huge sets lazily


def confirm_runs(
    system: System, reference: Evaluator, runtime: Runtime, runs: Mapping[int, Sequence[Row]], verdict: Verdict
) -> list[PropertyResult]:
    """Replay the run to each finding with the reference, and return the results. `runs` is keyed by the finding."""
    replay = Replay(system, reference, TraceBuilder(system, runtime))
    claims = enumerate(system.safety_claims, FIRST_GOAL)
    conditions = enumerate(system.possible, FIRST_GOAL + len(system.safety_claims))
    results = [replay.confirm_violation(claim, runs[n]) for n, claim in claims if n in runs]
    results += (replay.confirm_witness(condition, runs[n]) for n, condition in conditions if n in runs)
    if DEADLOCK in runs and DEADLOCK_RESULT in verdict.properties:
        results.append(replay.confirm_deadlock(runs[DEADLOCK]))
    if ERROR in runs:
        with limited_reference(reference, runtime):
            results.append(replay.confirm_error(runs[ERROR]))
    return results


def limited_reference(reference: Evaluator, runtime: Runtime) -> AbstractContextManager[None]:
    """Return the context in which the reference looks for an error. It gives up soon after a too large set."""
    return reference.work_limit(_WORK_AT_LIMIT if runtime.met_too_large_set else sys.maxsize)


def census_of(system: System, answer: Answer, vacuous: Iterable[Span] = ()) -> Census:
    """Return the counts of an answer by action and by constraint. `vacuous`: the implications that never applied."""
    actions = dict[tuple[str, Span | None], ActionCount]()
    for (name, span, _), number in system.actions.labels.items():
        old = actions.get((name, span), ActionCount(name, 0, 0, span_place(span) if span else None))
        actions[name, span] = replace(
            old, taken=old.taken + answer.taken[number], discovered=old.discovered + answer.discovered[number]
        )
    bounds = ((str(bound), count) for bound, count in answer.bounds.items() if count)
    clauses = (Clause(system.model.modules.one_line_text(span), (), span_place(span)) for span in vacuous)
    sizes = answer.states, answer.transitions, answer.depth, answer.frontier
    return Census(*sizes, (*actions.values(),), (*bounds,), (*clauses,))
