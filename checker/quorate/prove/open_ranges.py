"""Proofs of the properties when only the declared ranges of some variables are not proved.

The properties are proved again by a plan that neither assumes nor demands the failed ends of these ranges. Its steps
include those of the spec, so what the kernel accepts of it holds in each state that the spec reaches. This says
nothing about a spec with wider types, because parameters, quantifiers and `any` keep their declared ranges.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from quorate.interpret.spans import span_text
from quorate.language import types as ty
from quorate.prove.kernel import AcceptedProof
from quorate.prove.logic.values import RangeEnds
from quorate.prove.missing_assumptions import add_assumption_advice, find_missing_assumptions, ranges_in
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import DEFINEDNESS, range_subject
from quorate.prove.solver.results import DischargeResult
from quorate.verdict import PropertyResult, Status, Verdict
from quorate.verdict.notes import Note, note_text

RelaxedProver = Callable[[Mapping[str, RangeEnds]], tuple[Sequence[DischargeResult], AcceptedProof]]
"""Proves the spec with only these ends of the ranges of some variables."""


def retry_with_open_ranges(
    verdict: Verdict, plan: ProofPlan, results: Sequence[DischargeResult], attempt: RelaxedProver
) -> Verdict:
    """Prove the spec again without the failed ends of ranges, and return the verdict with what holds then.

    The verdict also gets advice about ranges and constants.
    """
    if missing := find_missing_assumptions(plan, _failed_safety_obligations(plan, results)):
        verdict = add_assumption_advice(verdict, plan, _failed_safety_obligations(plan, results), missing)
    if verdict.violations:
        return verdict
    kept_ends, accepted = dict[str, RangeEnds](), AcceptedProof()
    while (names := _variables_with_failed_range(plan, results)) and any(
        kept_ends.get(name) is not RangeEnds.NONE for name in names
    ):
        kept_ends |= {name: RangeEnds.NONE if name in kept_ends else RangeEnds.LOW for name in names}
        results, accepted = attempt(kept_ends)
    failed = _failed_safety_obligations(plan, results)
    listed = ", ".join(f"`{name}`" for name in kept_ends)
    notes = [_range_advice(plan, name, ends) for name, ends in kept_ends.items() if not missing and not failed]
    if kept_ends and failed:
        notes.append(f"if it does not assume the range of {listed}, the proof fails at `{failed[0].name}`")

    def update_result(p: PropertyResult) -> PropertyResult:
        if p.status is not Status.UNKNOWN or p.name not in accepted.proved or p.kind == "liveness":
            return p
        within = ["only for runs within the constraint"] * (p.name in plan.constraints.dependent)
        return replace(p, status=Status.HOLDS, message=", and ".join([*within, f"the range of {listed} is open"]))

    advice = (note_text(Note("", note)) for note in notes)
    properties = tuple(map(update_result, verdict.properties))
    is_safe = accepted.safe and not failed and all(p.status is Status.HOLDS or p.kind == "liveness" for p in properties)
    verdict = replace(verdict, properties=properties, notes=(*verdict.notes, *advice), is_safe_without_ranges=is_safe)
    if is_safe and all(p.status is Status.HOLDS for p in properties):
        return replace(verdict, reason=f"the range of {listed} is open; the properties hold until a value leaves it")
    return verdict


def _failed_safety_obligations(plan: ProofPlan, results: Sequence[DischargeResult]) -> list[Obligation]:
    liveness = {p.name for p in plan.spec.liveness}
    return [r.obligation for r in results if r.status != "proved" and r.obligation.about not in liveness]


def _variables_with_failed_range(plan: ProofPlan, results: Sequence[DischargeResult]) -> list[str]:
    """Return the variables with a failed range, if nothing else fails.

    A sequence that is too long is also undefined.
    """
    failed = _failed_safety_obligations(plan, results)
    ranges = [o for o in failed if o.kind == "range"]
    lines = {(o.action, o.place.line) for o in ranges}
    if all(o.kind == "range" or (o.about == DEFINEDNESS and (o.action, o.place.line) in lines) for o in failed):
        return [v.name for v in plan.spec.variables if any(o.about == range_subject(v.name) for o in ranges)]
    return []


def _range_advice(plan: ProofPlan, name: str, ends: RangeEnds) -> str:
    """Return the advice for a variable that is not proved to stay within its ranges."""
    ranges = [*dict.fromkeys(ranges_in(plan, next(v.type for v in plan.spec.variables if v.name == name)))]
    declared = " or ".join(f"`{ty.show(x)}`" for x in ranges)
    unbounded = " or ".join(
        dict.fromkeys(f"`type Count = {span_text(x.low.span) * (ends is RangeEnds.LOW)}..`" for x in ranges)
    )
    return f"`{name}` is not proved to fit {declared}. Add a lemma, or try an unbounded type such as {unbounded}"
