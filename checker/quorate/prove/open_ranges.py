"""Proofs of the properties when only the declared ranges of some variables are not proved.

The properties are proved again by a plan that neither assumes nor demands the failed ends of these ranges. Its steps
include those of the spec, so what the kernel accepts of it holds in each state that the spec reaches.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.interpret.replay import text
from quorate.language import types as ty
from quorate.language.analyses.unbounded import bounds_in
from quorate.prove.kernel import Accepted
from quorate.prove.logic import terms as t
from quorate.prove.logic.values import RangeEnds
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import DEFINEDNESS, range_of
from quorate.prove.reporting.size_limits import follows
from quorate.prove.solver.results import Discharged
from quorate.verdict import PropertyResult, Status, Verdict

Attempt = Callable[[Mapping[str, RangeEnds]], tuple[Sequence[Discharged], Accepted]]
"""Proves the spec with only these ends of the ranges of some variables."""


def with_open_ranges(found: Verdict, plan: ProofPlan, results: Sequence[Discharged], attempt: Attempt) -> Verdict:
    """The verdict with the properties that hold without the failed ends, and with advice about each range."""
    empty = [*dict.fromkeys(_empty_ranges(plan, _failed(plan, results)))]
    if empty:
        found = _with_assumptions(found, plan, _failed(plan, results), empty)
    kept, accepted = dict[str, RangeEnds](), Accepted()
    while (names := _open_variables(plan, results)) and any(kept.get(name) is not RangeEnds.NONE for name in names):
        kept |= {name: RangeEnds.NONE if name in kept else RangeEnds.LOW for name in names}
        results, accepted = attempt(kept)
    failed, listed = _failed(plan, results), ", ".join(f"`{name}`" for name in kept)
    notes = [_advice(plan, name, ends) for name, ends in kept.items() if not empty and not failed]
    if kept and failed:
        notes.append(f"without the range of {listed}, the proof fails at `{failed[0].name}`")

    def row(p: PropertyResult) -> PropertyResult:
        if p.status is not Status.UNKNOWN or p.name not in accepted.proved or p.kind == "liveness":
            return p
        within = ["only for runs within the constraint"] * (p.name in plan.constraints.dependent)
        return replace(p, status=Status.HOLDS, message=", and ".join([*within, f"the range of {listed} is open"]))

    rows = tuple(map(row, found.properties))
    is_safe = accepted.safe and not failed and all(p.status is Status.HOLDS or p.kind == "liveness" for p in rows)
    found = replace(found, properties=rows, notes=(*found.notes, *notes), is_safe_without_ranges=is_safe)
    if is_safe and all(p.status is Status.HOLDS for p in rows):
        return replace(found, reason=f"the properties hold without the range of {listed}, which is open")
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


def _ranges(plan: ProofPlan, type_: ty.Type) -> Iterator[ty.Range]:
    """The ranges that a value can leave."""
    if isinstance(type_, ty.Range):
        yield type_
    for part in (type_.value,) if isinstance(type_, ty.Map) else ty.component_types(type_, plan.spec):
        yield from _ranges(plan, part)


def _empty_ranges(plan: ProofPlan, failed: Sequence[Obligation]) -> Iterator[ty.Range]:
    """The ranges that keep an initial value out only by being empty."""
    bound = plan.evaluator.signature.bound
    for v in plan.spec.variables:
        for o in (o for o in failed if o.initial and o.about == range_of(v.name)):
            claims = {x: t.le(bound(x.low), bound(x.high)) for x in _ranges(plan, v.type) if not bounds_in(x.high)}
            doubtful = {x: claim for x, claim in claims.items() if not follows(plan, o.facts, claim)}
            more = [Assumption("range with a value", claim) for claim in doubtful.values()]
            if more and follows(plan, [*o.facts, *more], o.goal):
                yield from doubtful


def _with_assumptions(
    found: Verdict, plan: ProofPlan, failed: Sequence[Obligation], empty: Sequence[ty.Range]
) -> Verdict:
    """The verdict with the `assume` that these ranges lack, also as the advice for each obligation that it proves."""
    bound = plan.evaluator.signature.bound
    line = "assume " + " and ".join(f"{text(x.high.span)} >= {text(x.low.span)}" for x in empty)
    advice = f"`{line}`, because {' and '.join(f'`{ty.show(x)}`' for x in empty)} can be empty"
    more = [Assumption("range with a value", t.le(bound(x.low), bound(x.high))) for x in empty]
    helped = {o.name for o in failed if o.initial and follows(plan, [*o.facts, *more], o.goal)}
    obligations = (
        replace(o, diagnosis=replace(o.diagnosis, advice=advice)) if o.diagnosis and o.name in helped else o
        for o in found.obligations
    )
    return replace(found, obligations=tuple(obligations), notes=(*found.notes, f"the spec needs {advice}"))


def _advice(plan: ProofPlan, name: str, ends: RangeEnds) -> str:
    ranges = [*dict.fromkeys(_ranges(plan, next(v.type for v in plan.spec.variables if v.name == name)))]
    declared = " or ".join(f"`{ty.show(x)}`" for x in ranges)
    wider = " or ".join(dict.fromkeys(f"`type Count = {text(x.low.span) * (ends is RangeEnds.LOW)}..`" for x in ranges))
    return f"`{name}` is not proved to fit {declared}. It needs a lemma, or else an unbounded type: {wider} would fit"
