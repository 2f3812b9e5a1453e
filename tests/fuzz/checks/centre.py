"""Comparison of the problems with a smaller centre, which the reduced search solves, with the declared one."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.check.engines import engine
from quorate.reduction.counters import without_idle_counters
from quorate.reduction.links import with_working_links
from quorate.reduction.local_constraints import with_local_constraints
from quorate.reduction.over_approximation import describe_differences, over_approximate
from quorate.search.capabilities import Unavailable
from quorate.search.check import check
from quorate.search.problem import Problem
from quorate.verdict import Verdict

from tests.fuzz.case import INCOMPLETE, Case, Finding
from tests.fuzz.checks.reduction import OPTIONS, Seen, contradiction, interpreted, question

STATES = 150
"""The most states in which the interpreter compares two problems."""


def smaller_centres_agree(case: Case) -> Finding | None:
    """Each transformation keeps what its argument claims, and the verdict is that of the plain search."""
    declared = question(case.spec, case.decl)
    try:
        wider = over_approximate(declared)
    except Unavailable as reason:
        return case.skip(str(reason))
    for what in _changes(wider):
        return Finding("centre", what, f"the transformation {what}")
    plain = check(case.spec, case.decl, replace(OPTIONS, states=200_000), engine=engine("plain"))
    reduced = check(case.spec, case.decl, OPTIONS, engine=engine("reduced"))
    if plain.cut:
        case.skip(f"only violations are compared: {INCOMPLETE}")
    if not reduced.cut and _taken(plain) - _taken(reduced) and not _has_faults(reduced):
        return Finding("centre", "never taken", f"{_taken(plain) - _taken(reduced)} are reported as never taken")
    return contradiction(case, plain, reduced, may_doubt=bool(describe_differences(declared)))


def _changes(wider: Problem) -> Iterator[str]:
    before = interpreted(wider, STATES)
    for exact in (without_idle_counters, with_local_constraints):
        if (after := exact(wider)) is not wider and interpreted(after, STATES) != before:
            yield f"`{exact.__name__}` changes the search"
    if (after := with_working_links(wider)) is not wider and (seen := interpreted(after, STATES)).complete:
        if not _apart_from_links(wider, before) <= _apart_from_links(wider, seen):
            yield "`with_working_links` loses a state"
        if not (before.found <= seen.found and before.undefined <= seen.undefined and before.taken <= seen.taken):
            yield "`with_working_links` loses a finding or an action"


def _apart_from_links(problem: Problem, seen: Seen) -> set[tuple[object, ...]]:
    variables = problem.interpreter.spec.variables
    kept = [i for i, variable in enumerate(variables) if variable.kind != "cut" and variable.name != "partitions"]
    return {tuple(state[i] for i in kept) for state in seen.combinations}


def _taken(verdict: Verdict) -> set[str]:
    return {action.name for action in verdict.census.actions if action.taken}


def _has_faults(verdict: Verdict) -> bool:
    return any(p.kind in ("undefined", "range") for p in verdict.properties)
