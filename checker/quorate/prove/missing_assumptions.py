"""The `assume` about constants, such as `N >= 0`, that proves a failed obligation. A lemma may do so too."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TypeGuard

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import range_subject
from quorate.prove.reporting.size_limits import is_quickly_provable
from quorate.support.frozen import frozen
from quorate.verdict import Verdict
from quorate.verdict.notes import Note, note_text


@frozen
class Inequality:
    """A claim about constants, as a formula and as users write it, and what can happen without it."""

    formula: t.Term
    text: str
    risk: str


def find_missing_assumptions(plan: ProofPlan, failed: Sequence[Obligation]) -> list[Inequality]:
    """Return inequalities that prove failed obligations: those about the start, and the first other one."""
    missing = list[Inequality]()
    for o in (*(o for o in failed if o.initial), *[o for o in failed if not o.initial][:1]):
        candidates = [
            x
            for x in _candidate_inequalities(plan, o)
            if x not in missing and not is_quickly_provable(plan, plan.axioms, x.formula)
        ]
        if candidates and _is_proved_with(plan, o, [*missing, *candidates]):
            for candidate in [*candidates]:
                if _is_proved_with(plan, o, [*missing, *(x for x in candidates if x is not candidate)]):
                    candidates.remove(candidate)
            missing += candidates if candidates and _are_claims_consistent(plan, o, [*missing, *candidates]) else []
    return missing


def add_assumption_advice(
    verdict: Verdict, plan: ProofPlan, failed: Sequence[Obligation], missing: Sequence[Inequality]
) -> Verdict:
    """Return the verdict with a note about the `assume`, and with it as advice for each obligation it proves."""
    line = "assume " + " and ".join(dict.fromkeys(x.text for x in missing))
    advice = f"`{line}`, because {', and '.join(dict.fromkeys(x.risk for x in missing))}"
    undecided = {o.name for o in verdict.obligations if o.diagnosis}
    helped = {o.name for o in failed if o.name in undecided and _is_proved_with(plan, o, missing)}
    obligations = (
        replace(o, diagnosis=replace(o.diagnosis, advice=advice)) if o.diagnosis and o.name in helped else o
        for o in verdict.obligations
    )
    note = assumption_note(line.removeprefix("assume "), advice)
    return replace(verdict, obligations=tuple(obligations), notes=(*verdict.notes, note))


def assumption_note(formula: str, advice: str) -> str:
    """Return the note that advises the user to assume the formula."""
    return note_text(Note("", f"if the real system guarantees it, add {advice}", formula))


def ranges_in(plan: ProofPlan, type_: ty.Type) -> Iterator[ty.Range]:
    """Yield the ranges that a value of this type can leave."""
    if isinstance(type_, ty.Range):
        yield type_
    for part in (type_.value,) if isinstance(type_, ty.Map) else ty.component_types(type_, plan.spec):
        yield from ranges_in(plan, part)


def _is_proved_with(plan: ProofPlan, o: Obligation, claims: Sequence[Inequality]) -> bool:
    return is_quickly_provable(plan, [*o.facts, *_as_assumptions(claims)], o.goal)


def _are_claims_consistent(plan: ProofPlan, o: Obligation, claims: Sequence[Inequality]) -> bool:
    """Return False if the claims evidently exclude the obligation's start or step, or a declared instance."""
    obligation_facts = [*o.facts, *(plan.initial if o.initial else ())]
    cases = (obligation_facts, *([*plan.axioms, *_instance_constant_facts(plan, decl)] for decl in plan.spec.instances))
    return not any(is_quickly_provable(plan, [*facts, *_as_assumptions(claims)], t.FALSE) for facts in cases)


def _instance_constant_facts(plan: ProofPlan, decl: ir.InstanceDecl) -> Iterator[Assumption]:
    """Yield an equation for each number that an instance gives to a constant."""
    for name, value in decl.constants:
        constant = plan.evaluator.constants.get(name)
        if isinstance(constant, t.Term) and constant.sort == t.INT and _is_arithmetic(value, plan):
            yield Assumption(name, t.eq(constant, plan.evaluator.signature.bound(value)))


def _as_assumptions(claims: Sequence[Inequality]) -> Iterator[Assumption]:
    return (Assumption("missing assumption", claim.formula) for claim in claims)


def _candidate_inequalities(plan: ProofPlan, o: Obligation) -> Iterator[Inequality]:
    """Yield the claims that may prove an obligation. Of equivalent ones, the last has the best reason."""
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
    for v in (v for v in plan.spec.variables if o.initial and o.about == range_subject(v.name)):
        for range_, start in _arithmetic_initial_values(plan, v.type, v.initial):
            risk = f"`{v.name}` can start outside `{ty.show(range_)}`"
            yield from (*at_least(start, range_.low, risk), *at_least(range_.high, start, risk))
        for range_ in ranges_in(plan, v.type):
            yield from at_least(range_.high, range_.low, f"`{ty.show(range_)}` can be empty")


def _arithmetic_initial_values(
    plan: ProofPlan, type_: ty.Type, initial: ir.Expr | None
) -> Iterator[tuple[ty.Range, ir.Expr]]:
    """Yield the parts of an initial value that are arithmetic over constants, each with its range."""
    match type_, initial:
        case ty.Map(value=inner), ir.MapOf(body=body):
            yield from _arithmetic_initial_values(plan, inner, body)
        case ty.Option(inner), ir.Lift(operand=operand):
            yield from _arithmetic_initial_values(plan, inner, operand)
        case ty.Record(), ir.Construct(fields=fields):
            for inner, field in zip(ty.component_types(type_, plan.spec), fields, strict=True):
                yield from _arithmetic_initial_values(plan, inner, field)
        case ty.Range() as range_, start if _is_arithmetic(start, plan):
            yield range_, start


def _is_arithmetic(value: object, plan: ProofPlan) -> TypeGuard[ir.Expr]:
    """Whether the value is a sum, difference or product of literals, sizes and constants."""
    match value:
        case ir.Const() | ir.SizeOf():
            return True
        case ir.Binary("+" | "-" | "*", left, right):
            return _is_arithmetic(left, plan) and _is_arithmetic(right, plan)
        case ir.Read(name):
            return name in plan.evaluator.constants
        case _:
            return False
