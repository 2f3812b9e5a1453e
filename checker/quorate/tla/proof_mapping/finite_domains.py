"""Gives quantifiers over all numbers a finite set that their conditions imply, so that TLC can evaluate them.

For example, `forall i in Length: 0 < i and i <= length(s) => P` becomes `forall i in 1..length(s): P`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import permutations
from typing import Literal, NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.unbounded_types import type_bounds_read, unbounded_types_in
from quorate.language.formula_printer import strip_lift
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids, rewrite_bottom_up, substitute
from quorate.tla.proof_mapping.module_terms import keys_of

_Kind = Literal["forall", "exists"]


class _Restriction(NamedTuple):
    """A set with all values of a name that satisfy the conditions. It can replace those at the `implied` positions."""

    domain: ir.Expr
    last_used: int
    implied: tuple[int, ...] = ()


class FiniteDomains:
    """Rewrites quantifiers over infinite types to range over finite sets."""

    def __init__(self, analysis: Analysis) -> None:
        self._analysis, self._spec = analysis, analysis.spec

    def restrict(self, formula: ir.Expr) -> ir.Expr:
        """Return an equivalent formula. A quantifier stays as it is if no condition limits its values."""
        return rewrite_bottom_up(formula, self._restrict_quantifier)

    def _restrict_quantifier(self, part: ir.Expr) -> ir.Expr:
        if not isinstance(part, ir.Quantified) or not any(map(self._is_infinite, part.binders)):
            return part
        conditions = [*conjuncts(part.where)] if part.where else []
        used = frozenset[int]().union(*map(free_uids, children(part)))
        part = replace(part, binders=tuple(x for x in part.binders if x.uid in used or not self._is_infinite(x)))
        if part.kind == "exists":
            true = build.boolean(True, part.span)  # it remains if the sets replace all other conditions
            return self._quantify("exists", part.binders, [*conditions, *conjuncts(part.body), true], None)
        premises, conclusion = _as_implication(part.body)
        return self._quantify("forall", part.binders, [*conditions, *premises], conclusion)

    def _is_infinite(self, binder: ir.Binder) -> bool:
        return binder.domain is None and bool(unbounded_types_in(binder.type, self._spec))

    def _quantify(
        self, kind: _Kind, pending: Sequence[ir.Binder], conditions: Sequence[ir.Expr], conclusion: ir.Expr | None
    ) -> ir.Expr:
        """Bind the pending names, each after the names and the conditions that its set needs."""
        if not pending:
            return _with_premises(conditions, conclusion)
        uids = {binder.uid for binder in pending}
        ready = [binder for binder in pending if binder.domain is None or uids.isdisjoint(free_uids(binder.domain))]
        binder = next((each for each in ready if not self._is_infinite(each)), ready[0])
        before: list[ir.Expr] = []
        if self._is_infinite(binder):
            for each in ready if len(ready) == len(pending) else ():  # no other set depends on these names
                if solved := self._solve_equation(each, conditions):
                    values, tests = {each.uid: solved[0]}, solved[1]
                    others = [other for other in pending if other.uid != each.uid]
                    return self._quantify(kind, others, tests, conclusion and substitute(conclusion, values))
            options = ((each, candidate) for each in ready for candidate in self._restrictions(each, conditions, uids))
            binder, restriction = next(options, (binder, None))
            if restriction is not None:
                if not self._analysis.is_total(restriction.domain):
                    before = [each for each in conditions[: restriction.last_used] if uids.isdisjoint(free_uids(each))]
                rest = [x for i, x in enumerate(conditions) if i not in restriction.implied and x not in before]
                conditions = [*_lower_bound_condition(binder, restriction.domain), *rest]
                binder = replace(binder, domain=restriction.domain)
        inner = self._quantify(kind, [each for each in pending if each.uid != binder.uid], conditions, conclusion)
        if isinstance(inner, ir.Quantified) and inner.kind == kind:
            whole: ir.Expr = replace(inner, binders=(binder, *inner.binders))
        else:
            whole = build.quantified(kind, [binder], inner)
        return _with_premises(before, whole) if kind == "forall" else build.all_of([*before, whole])

    def _solve_equation(self, binder: ir.Binder, conditions: Sequence[ir.Expr]) -> tuple[ir.Expr, list[ir.Expr]] | None:
        """Return the value that an equation gives a name, and the conditions with that value in place of the name."""
        for position, condition in enumerate(conditions):
            sides = children(condition) if isinstance(condition, ir.Binary) and condition.operator == "==" else ()
            for pattern, other_side in permutations(sides, 2):
                for tests, value in (
                    () if binder.uid in free_uids(other_side) else self._extract_name(binder, pattern, other_side)
                ):
                    earlier, later = (
                        conditions[:position],
                        conditions[position + _is_name(strip_lift(pattern), binder) :],
                    )
                    guards = [test for test in earlier if binder.uid not in free_uids(test)]
                    uses = [
                        *_lower_bound_condition(binder, value),
                        *(test for test in earlier if test not in guards),
                        *later,
                    ]
                    return value, [*guards, *tests, *(substitute(test, {binder.uid: value}) for test in uses)]
        return None

    def _restrictions(
        self, binder: ir.Binder, conditions: Sequence[ir.Expr], pending: set[int]
    ) -> Iterator[_Restriction]:
        """Yield the finite sets for a name that do not depend on the pending names."""
        for position, condition in enumerate(conditions):
            for pattern, among in _implied_memberships(condition):
                if pending.isdisjoint(free_uids(among)) and (values := self._matching_values(binder, pattern, among)):
                    is_implied = values is among and isinstance(condition, ir.Binary) and condition.operator == "in"
                    yield _Restriction(values, position, (position,) if is_implied else ())
        if isinstance(binder.type, ty.Range):
            ends = [(i, end) for i, test in enumerate(conditions) for end in _limits_of_name(binder, test)]
            ends = [(i, end) for i, end in ends if pending.isdisjoint(free_uids(end.value))]
            lows = [(i, end.value) for i, end in ends if not end.is_upper]
            if not type_bounds_read(least := binder.type.low):
                lows = [(i, x) for i, x in lows if _is_at_least(x, least)] or [(-1, least)]
            for (i, low), (j, high) in zip(lows, ((j, end.value) for j, end in ends if end.is_upper), strict=False):
                yield _Restriction(ir.Interval(low, high, type=ty.Set(ty.Int()), span=binder.span), max(i, j), (i, j))

    def _matching_values(self, binder: ir.Binder, pattern: ir.Expr, among: ir.Expr) -> ir.Expr | None:
        """Return the values of the name for which a pattern, such as a record with the name in it, is in a set."""
        if _is_name(pattern, binder):
            return among
        element = ir.Binder(binder.name, pattern.type, among, binder.span)
        for tests, value in self._extract_name(binder, pattern, build.use(element)):
            where = build.all_of(tests) if tests else None
            return ir.SetOf((element,), where, value, type=ty.Set(value.type), span=binder.span)
        return None

    def _extract_name(
        self, binder: ir.Binder, pattern: ir.Expr, value: ir.Expr
    ) -> Iterator[tuple[list[ir.Expr], ir.Expr]]:
        """Yield each part of the value at which the pattern has the name, after the tests that it exists."""
        if _is_name(pattern, binder):
            yield [], value
        elif isinstance(pattern, ir.Lift):
            exists = build.compare(value, "!=", ir.NoneValue(type=value.type, span=value.span))
            for tests, part in self._extract_name(binder, pattern.operand, build.unwrap(value)):
                yield [exists, *tests], part
        elif isinstance(pattern, ir.Construct) and isinstance(pattern.type, ty.Record):
            for (name, _), field in zip(ty.fields(self._spec, pattern.type), pattern.fields, strict=True):
                yield from self._extract_name(binder, field, ir.FieldOf(value, name, type=field.type, span=value.span))


class _Limit(NamedTuple):
    value: ir.Expr
    is_upper: bool


def _limits_of_name(binder: ir.Binder, condition: ir.Expr) -> Iterator[_Limit]:
    """Yield the least or greatest value that a comparison allows the name."""
    if isinstance(condition, ir.Binary) and condition.operator in ("<", "<=", ">", ">="):
        sides = condition.left, condition.right
        low, high = sides if condition.operator in ("<", "<=") else reversed(sides)
        gap = int(condition.operator in ("<", ">"))
        if _is_name(low, binder):
            yield _Limit(_plus(high, -gap), is_upper=True)
        if _is_name(high, binder):
            yield _Limit(_plus(low, gap), is_upper=False)


def _implied_memberships(condition: ir.Expr) -> Iterator[tuple[ir.Expr, ir.Expr]]:
    """Yield pairs of an element and a set, such that the condition is only true if the set has the element."""
    match condition:
        case ir.Binary("in", element, among):
            yield element, among
        case ir.Binary("!=", ir.At(ir.Node(type=ty.Map()) as whole, key), ir.NoneValue()):
            yield key, keys_of(whole)
        case ir.Binary("==", left, right):
            for one, other in ((left, right), (right, left)):
                if isinstance(one, ir.At) and isinstance(one.operand.type, ty.Map) and isinstance(other, ir.Lift):
                    yield one.key, keys_of(one.operand)
                yield one, build.set_of(ty.Set(other.type), [other], other.span)
        case ir.Quantified("exists", names, None, body) if all(name.domain is not None for name in names):
            tests = [*conjuncts(body)]
            inner_uids = {name.uid for name in names}
            for position, test in enumerate(tests):
                for element, among in _implied_memberships(test):
                    if (
                        isinstance(among, ir.SetLiteral)
                        and len(among.items) == 1
                        and inner_uids.isdisjoint(free_uids(element))
                    ):
                        guards = [earlier for earlier in tests[:position] if free_uids(earlier) <= inner_uids]
                        where = build.all_of(guards) if guards else None
                        yield element, ir.SetOf(names, where, among.items[0], type=among.type, span=among.span)


def _as_implication(formula: ir.Expr) -> tuple[list[ir.Expr], ir.Expr]:
    """Return the premises and the conclusion of a formula."""
    match formula:
        case ir.Binary("=>", left, right):
            premises, conclusion = _as_implication(right)
            return [*conjuncts(left), *premises], conclusion
        case ir.Or((*others, last)):
            return [part for disjunct in others for part in conjuncts(_negate(disjunct))], last
        case ir.Not() | ir.Binary("!="):
            return [*conjuncts(_negate(formula))], build.boolean(False, formula.span)
    return [], formula


def _negate(formula: ir.Expr) -> ir.Expr:
    if isinstance(formula, ir.Binary) and formula.operator in ir.OPPOSITES:
        return replace(formula, operator=ir.OPPOSITES[formula.operator])
    return build.negate(formula)


def _with_premises(conditions: Sequence[ir.Expr], conclusion: ir.Expr | None) -> ir.Expr:
    """Return the implication, or without a conclusion the conjunction."""
    if conclusion is None:
        return build.all_of(conditions)
    return build.compare(build.all_of(conditions), "=>", conclusion) if conditions else conclusion


def _lower_bound_condition(binder: ir.Binder, domain: ir.Expr) -> list[ir.Expr]:
    """Return the condition that a natural number no longer gets from its type."""
    if not isinstance(binder.type, ty.Range) or type_bounds_read(binder.type.low):
        return []
    if isinstance(domain, ir.Interval) and _is_at_least(domain.low, binder.type.low):
        return []
    return [build.compare(binder.type.low, "<=", build.use(binder))]


def _is_at_least(number: ir.Expr, least: ir.Expr) -> bool:
    return isinstance(number, ir.Const) and isinstance(least, ir.Const) and number.value >= least.value


def _is_name(expr: ir.Expr, binder: ir.Binder) -> bool:
    return isinstance(expr, ir.Local) and expr.uid == binder.uid


def _plus(number: ir.Expr, amount: int) -> ir.Expr:
    if isinstance(number, ir.Const):
        return replace(number, value=number.value + amount)
    size = ir.Const(abs(amount), type=ty.Int(), span=number.span)
    return ir.Binary("+" if amount > 0 else "-", number, size, type=ty.Int(), span=number.span) if amount else number
