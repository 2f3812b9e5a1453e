"""The `assume` about constants, such as `N >= 0`, that proves a failed obligation. A lemma may do so too."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TypeGuard

from quorate.interpret.replay import span_text
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded import type_bounds_read
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import range_of
from quorate.prove.reporting.size_limits import follows
from quorate.support.frozen import frozen
from quorate.verdict import Verdict
from quorate.verdict.notes import Note, NoteKind, note_text


@frozen
class Inequality:
    """A claim about constants, as a formula and as users write it, and what can happen without it."""

    formula: t.Term
    text: str
    risk: str


def missing_assumptions(plan: ProofPlan, failed: Sequence[Obligation]) -> list[Inequality]:
    """Inequalities that prove failed obligations: those about the start, and the first other one."""
    found = list[Inequality]()
    for o in (*(o for o in failed if o.initial), *[o for o in failed if not o.initial][:1]):
        more = [x for x in _candidates(plan, o) if x not in found and not follows(plan, plan.axioms, x.formula)]
        if more and _proves(plan, o, [*found, *more]):
            for each in [*more]:
                if _proves(plan, o, [*found, *(x for x in more if x is not each)]):
                    more.remove(each)
            found += more if more and _are_possible(plan, o, [*found, *more]) else []
    return found


def with_advice(
    found: Verdict, plan: ProofPlan, failed: Sequence[Obligation], missing: Sequence[Inequality]
) -> Verdict:
    """The verdict with a note about the `assume`, which is also the advice for each obligation that it proves."""
    line = "assume " + " and ".join(dict.fromkeys(x.text for x in missing))
    advice = f"`{line}`, because {', and '.join(dict.fromkeys(x.risk for x in missing))}"
    undecided = {o.name for o in found.obligations if o.diagnosis}
    helped = {o.name for o in failed if o.name in undecided and _proves(plan, o, missing)}
    obligations = (
        replace(o, diagnosis=replace(o.diagnosis, advice=advice)) if o.diagnosis and o.name in helped else o
        for o in found.obligations
    )
    note = advice_to_assume(line.removeprefix("assume "), advice)
    return replace(found, obligations=tuple(obligations), notes=(*found.notes, note))


def advice_to_assume(formula: str, advice: str) -> str:
    return note_text(Note(NoteKind.OTHER, "", f"if the real system guarantees it, add {advice}", formula))


def ranges_in(plan: ProofPlan, type_: ty.Type) -> Iterator[ty.Range]:
    """The ranges that a value can leave."""
    if isinstance(type_, ty.Range):
        yield type_
    for part in (type_.value,) if isinstance(type_, ty.Map) else ty.component_types(type_, plan.spec):
        yield from ranges_in(plan, part)


def _proves(plan: ProofPlan, o: Obligation, claims: Sequence[Inequality]) -> bool:
    return follows(plan, [*o.facts, *_assumed(claims)], o.goal)


def _are_possible(plan: ProofPlan, o: Obligation, claims: Sequence[Inequality]) -> bool:
    """False if the claims evidently exclude the start or the step of the obligation, or a declared instance."""
    own = [*o.facts, *(plan.initial if o.initial else ())]
    cases = (own, *([*plan.axioms, *_settings(plan, decl)] for decl in plan.spec.instances))
    return not any(follows(plan, [*facts, *_assumed(claims)], t.FALSE) for facts in cases)


def _settings(plan: ProofPlan, decl: ir.InstanceDecl) -> Iterator[Assumption]:
    """The numbers that an instance gives to constants."""
    for name, value in decl.constants:
        own = plan.evaluator.constants.get(name)
        if isinstance(own, t.Term) and own.sort == t.INT and _is_arithmetic(value, plan):
            yield Assumption(name, t.eq(own, plan.evaluator.signature.bound(value)))


def _assumed(claims: Sequence[Inequality]) -> Iterator[Assumption]:
    return (Assumption("missing assumption", each.formula) for each in claims)


def _candidates(plan: ProofPlan, o: Obligation) -> Iterator[Inequality]:
    """The claims that may prove an obligation. Of equivalent ones, the last has the best reason."""
    bound = plan.evaluator.signature.bound

    def at_least(high: ir.Expr, low: ir.Expr, risk: str) -> Iterator[Inequality]:
        if not type_bounds_read(high) and not type_bounds_read(low):
            large, small = span_text(high.span), span_text(low.span)
            line = f"{small} <= {large}" if isinstance(high, ir.Const) else f"{large} >= {small}"
            yield Inequality(t.le(bound(low), bound(high)), line, risk)

    for c in plan.spec.constants:
        value = plan.evaluator.constants[c.name]
        if isinstance(c.type, ty.Int) and c.origin is not ir.Origin.BOUND and isinstance(value, t.Term):
            yield Inequality(t.le(t.integer(0), value), f"{c.name} >= 0", f"`{c.name}` can be negative")
    for v in (v for v in plan.spec.variables if o.initial and o.about == range_of(v.name)):
        for range_, start in _starts(plan, v.type, v.initial):
            risk = f"`{v.name}` can start outside `{ty.show(range_)}`"
            yield from (*at_least(start, range_.low, risk), *at_least(range_.high, start, risk))
        for range_ in ranges_in(plan, v.type):
            yield from at_least(range_.high, range_.low, f"`{ty.show(range_)}` can be empty")


def _starts(plan: ProofPlan, type_: ty.Type, initial: ir.Expr | None) -> Iterator[tuple[ty.Range, ir.Expr]]:
    """The parts of an initial value that are arithmetic over constants, each with its range."""
    match type_, initial:
        case ty.Map(value=inner), ir.MapOf(body=body):
            yield from _starts(plan, inner, body)
        case ty.Option(inner), ir.Lift(operand=operand):
            yield from _starts(plan, inner, operand)
        case ty.Record(), ir.Construct(fields=fields):
            for inner, field in zip(ty.component_types(type_, plan.spec), fields, strict=True):
                yield from _starts(plan, inner, field)
        case ty.Range() as range_, start if _is_arithmetic(start, plan):
            yield range_, start


def _is_arithmetic(value: object, plan: ProofPlan) -> TypeGuard[ir.Expr]:
    match value:
        case ir.Const() | ir.SizeOf():
            return True
        case ir.Binary("+" | "-" | "*", left, right):
            return _is_arithmetic(left, plan) and _is_arithmetic(right, plan)
        case ir.Read(name):
            return name in plan.evaluator.constants
        case _:
            return False
