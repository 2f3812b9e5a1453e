"""Inference: what a search for lemmas reports agrees with the states of instances of several sizes."""

from quorate.infer.repair import repair
from quorate.infer.results import RepairOptions, RepairProgress
from quorate.verdict import Status

from tests.fuzz.case import CLAIMS, PROVING, Case, Finding
from tests.fuzz.checks.safety import without
from tests.fuzz.solvers import without_cross_check

COUNTEREXAMPLES, SECONDS = 12, 10.0
"""A search ends after so many counterexamples, or after this time if an instance is slow to explore."""


def repairs_hold(case: Case) -> Finding | None:
    """No explored state violates a new lemma, or a property that a repaired proof calls true.

    The search starts without the properties that the instance as written violates, since it would only show their runs.
    """
    claims = {p.name for p in case.spec.properties if p.kind in CLAIMS}
    if not case.is_small or case.written.faults or claims <= case.written.false:
        return case.skip("the instance violates each property, or an operation is undefined")
    case = case.variant(without(case.text, case.written.false))
    with without_cross_check():
        found = repair(case.spec, RepairOptions(PROVING, SECONDS), _interrupt)
    if found.patch is None:
        return case.skip("no lemmas are found")
    holding = {p.name for p in found.verdict.properties if p.status is Status.HOLDS and p.kind in CLAIMS}
    if unproved := set(found.patch.names) - holding:
        return Finding("repair", "an unproved lemma", ", ".join(sorted(unproved)))
    for explored in Case(found.patch.text).sizes:
        if false := holding & explored.false:
            return Finding("repair", "proved and violated", f"{', '.join(sorted(false))} {explored.changed}")
    return None


def _interrupt(now: RepairProgress) -> None:
    if now.counterexamples > COUNTEREXAMPLES:
        raise KeyboardInterrupt
