"""Proofs of the properties when only the declared ranges of some variables are not proved.

The properties are proved again by a plan that neither assumes nor demands the failed ends of these ranges. Its steps
include those of the spec, so what the kernel accepts of it holds in each state that the spec reaches. This says
nothing about a spec with wider types, because parameters, quantifiers and `any` keep their declared ranges.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from quorate.interpret.replay import span_text
from quorate.language import types as ty
from quorate.prove.kernel import Accepted
from quorate.prove.logic.values import RangeEnds
from quorate.prove.missing_assumptions import missing_assumptions, ranges_in, with_advice
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import DEFINEDNESS, range_of
from quorate.prove.solver.results import Discharged
from quorate.verdict import PropertyResult, Status, Verdict
from quorate.verdict.notes import Note, NoteKind, note_text

Attempt = Callable[[Mapping[str, RangeEnds]], tuple[Sequence[Discharged], Accepted]]
"""Proves the spec with only these ends of the ranges of some variables."""


def with_open_ranges(found: Verdict, plan: ProofPlan, results: Sequence[Discharged], attempt: Attempt) -> Verdict:
    """The verdict with the properties that hold without the failed ends, and with advice about ranges and constants."""
    if missing := missing_assumptions(plan, _failed(plan, results)):
        found = with_advice(found, plan, _failed(plan, results), missing)
    if found.violations:
        return found
    kept, accepted = dict[str, RangeEnds](), Accepted()
    while (names := _open_variables(plan, results)) and any(kept.get(name) is not RangeEnds.NONE for name in names):
        kept |= {name: RangeEnds.NONE if name in kept else RangeEnds.LOW for name in names}
        results, accepted = attempt(kept)
    failed, listed = _failed(plan, results), ", ".join(f"`{name}`" for name in kept)
    notes = [_advice(plan, name, ends) for name, ends in kept.items() if not missing and not failed]
    if kept and failed:
        notes.append(f"if it does not assume the range of {listed}, the proof fails at `{failed[0].name}`")

    def row(p: PropertyResult) -> PropertyResult:
        if p.status is not Status.UNKNOWN or p.name not in accepted.proved or p.kind == "liveness":
            return p
        within = ["only for runs within the constraint"] * (p.name in plan.constraints.dependent)
        return replace(p, status=Status.HOLDS, message=", and ".join([*within, f"the range of {listed} is open"]))

    advice = (note_text(Note(NoteKind.BOUNDS, "", each)) for each in notes)
    rows = tuple(map(row, found.properties))
    is_safe = accepted.safe and not failed and all(p.status is Status.HOLDS or p.kind == "liveness" for p in rows)
    found = replace(found, properties=rows, notes=(*found.notes, *advice), is_safe_without_ranges=is_safe)
    if is_safe and all(p.status is Status.HOLDS for p in rows):
        return replace(found, reason=f"the range of {listed} is open; the properties hold until a value leaves it")
    return found


def _failed(plan: ProofPlan, results: Sequence[Discharged]) -> list[Obligation]:
    liveness = {p.name for p in plan.spec.liveness}
    return [r.obligation for r in results if r.status != "proved" and r.obligation.about not in liveness]


def _open_variables(plan: ProofPlan, results: Sequence[Discharged]) -> list[str]:
    """The variables with a failed range, if nothing else fails. A sequence that is too long is also undefined."""
    failed = _failed(plan, results)
    ranges = [o for o in failed if o.kind == "range"]
    lines = {(o.action, o.place.line) for o in ranges}
    if all(o.kind == "range" or (o.about == DEFINEDNESS and (o.action, o.place.line) in lines) for o in failed):
        return [v.name for v in plan.spec.variables if any(o.about == range_of(v.name) for o in ranges)]
    return []


def _advice(plan: ProofPlan, name: str, ends: RangeEnds) -> str:
    ranges = [*dict.fromkeys(ranges_in(plan, next(v.type for v in plan.spec.variables if v.name == name)))]
    declared = " or ".join(f"`{ty.show(x)}`" for x in ranges)
    wider = " or ".join(
        dict.fromkeys(f"`type Count = {span_text(x.low.span) * (ends is RangeEnds.LOW)}..`" for x in ranges)
    )
    return f"`{name}` is not proved to fit {declared}. Add a lemma, or try an unbounded type such as {wider}"
