"""Proved liveness properties whose assumptions no fair run satisfies. The interpreter looks for such a run."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from itertools import islice

from quorate.explore.answer import TooManyStates
from quorate.explore.liveness.check import vacuity
from quorate.explore.liveness.fair_steps import FairSteps
from quorate.explore.liveness.questions import Undefined
from quorate.explore.liveness.reference import ReferenceRuns
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.passes.claims import without_safety
from quorate.language.passes.fair_copies import with_fair_copies, without_outcomes
from quorate.language.passes.pipelines import for_instance
from quorate.prove.validation.cross_check import small_instance
from quorate.source import SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import PropertyResult, Status, Verdict

_STATES, _INSTANCES = 300, 3


def with_vacuity(spec: ir.Spec, found: Verdict) -> Verdict:
    """The verdict with a message for each proved property that is vacuous in all instances. Nothing is known if one of
    them has more than a few hundred states."""
    proved = {p.name for p in found.properties if p.status is Status.HOLDS}
    wanted = [p for p in spec.liveness if p.name in proved]
    reasons: dict[str, list[str]] = {}
    with suppress(SpecError, TooManyStates, Undefined):
        reasons = _reasons(without_safety(spec), wanted)

    def marked(result: PropertyResult) -> PropertyResult:
        each = reasons.get(result.name, [""])
        return replace(result, message=f"{each[0]} in the instances tried", vacuous=True) if all(each) else result

    return replace(found, properties=tuple(map(marked, found.properties)))


def _reasons(spec: ir.Spec, wanted: list[ir.Liveness]) -> dict[str, list[str]]:
    """For each property and instance, why it is vacuous there, or an empty text."""
    if not wanted:
        return {}
    spec = without_outcomes(with_fair_copies(spec))
    decls = [replace(decl, only=None) for decl in islice(spec.instances, _INSTANCES)]
    instances = [instantiate(for_instance(spec, decl), decl) for decl in decls] or [small_instance(spec)]
    runs = [ReferenceRuns(FairSteps(Interpreter(each)), UNLIMITED, most=_STATES) for each in instances]
    return {p.name: [vacuity(each, p) for each in runs] for p in wanted}
