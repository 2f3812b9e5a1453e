"""Quantifiers over subsets that the greatest candidate decides, as in "some majority of the members has voted".

In `exists q in subsets(s): q subset t and 2 * size(q) > size(s)`, the first condition limits the elements of `q`, and
the second stays true when `q` grows. So the formula is equivalent to the second condition for `q = s intersect t`.
A solver does not find that set by itself. A `forall` is the negation of such a formula.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from enum import Flag, auto
from functools import reduce
from operator import and_

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import free_uids, substitute

type _Test = Callable[[ir.Expr], ir.Expr]


class _Monotonicity(Flag):
    """The change of a value when the subset grows. Sets are ordered by inclusion, and `false` is below `true`."""

    UNKNOWN = 0
    NEVER_FALLS = auto()
    NEVER_RISES = auto()
    CONSTANT = NEVER_FALLS | NEVER_RISES

    @property
    def opposite(self) -> _Monotonicity:
        return self if self in (_Monotonicity.UNKNOWN, _Monotonicity.CONSTANT) else ~self


def eliminate_subset(formula: ir.Quantified, analysis: Analysis) -> ir.Expr | None:
    """Returns an equivalent formula without one of its bound subsets, or None if no subset has this form."""
    for position, binder in enumerate(formula.binders):
        others = (*formula.binders[:position], *formula.binders[position + 1 :])
        is_in_domains = any(each.domain and binder.uid in free_uids(each.domain) for each in others)
        if not isinstance(binder.type, ty.Set) or binder.domain is None or is_in_domains:
            continue
        is_exists = formula.kind == "exists"
        conditions = [*filter(None, [formula.where]), formula.body if is_exists else build.not_(formula.body)]
        if has_witness := _SubsetEliminator(binder, analysis).formula_for_greatest_subset(binder.domain, conditions):
            body = has_witness if is_exists else build.not_(has_witness)
            return replace(formula, binders=others, where=None, body=body) if others else body
    return None


def split_conjuncts(formula: ir.Expr, binder: ir.Binder, analysis: Analysis) -> Iterator[ir.Expr]:
    """Yields formulas whose conjunction is the formula. Only those that mention the binder are split."""
    parts: list[ir.Expr]
    match formula:
        case _ if binder.uid not in free_uids(formula):
            parts = []
        case ir.And(items):
            parts = [*items]
        case ir.Call():
            parts = [analysis.unfold_call(formula)]
        case ir.Not(ir.Call() as call):
            parts = [build.not_(analysis.unfold_call(call))]
        case ir.Not(ir.Not(operand)):
            parts = [operand]
        case ir.Not(ir.Or(items)):
            parts = [*map(build.not_, items)]
        case ir.Not(ir.Binary("=>", premise, conclusion)):
            parts = [premise, build.not_(conclusion)]
        case ir.Not(ir.Binary("!=") as unequal):
            parts = [replace(unequal, operator="==")]
        case ir.Not(ir.Quantified("exists") as some):
            parts = [replace(some, kind="forall", body=build.not_(some.body))]
        case _:
            parts = []
    yield from (each for part in parts for each in split_conjuncts(part, binder, analysis)) if parts else [formula]


class _SubsetEliminator:
    def __init__(self, binder: ir.Binder, analysis: Analysis) -> None:
        self._binder, self._analysis = binder, analysis

    def formula_for_greatest_subset(self, domain: ir.Expr, conditions: list[ir.Expr]) -> ir.Expr | None:
        """The formula stating that a set in the domain satisfies the conditions, without a quantifier over sets."""
        match domain:
            case ir.Call():
                return self.formula_for_greatest_subset(self._analysis.unfold_call(domain), conditions)
            case ir.SetOf((name,), where, ir.Local(uid=uid)) if uid == name.uid and name.domain is not None:
                own = [substitute(where, {uid: build.use(self._binder)})] if where else []
                return self.formula_for_greatest_subset(name.domain, [*own, *conditions])
            case ir.Subsets(ir.Node(type=ty.Set(item)) as whole):
                element = ir.Binder("x", ty.erase_ranges(item), whole, domain.span)
            case _:
                return None
        limits, others = list[ir.Expr](), list[ir.Expr]()
        for conjunct in (part for each in conditions for part in split_conjuncts(each, self._binder, self._analysis)):
            if test := self._as_element_test(conjunct):
                limits.append(test(build.use(element)))
            elif _Monotonicity.NEVER_FALLS in self._monotonicity(conjunct):
                others.append(conjunct)
            else:
                return None
        greatest = (
            ir.SetOf((element,), build.all_of(limits), build.use(element), type=whole.type, span=domain.span)
            if limits
            else whole
        )
        claim = build.all_of(others) if others else build.boolean(True, domain.span)
        return ir.LetIn(replace(self._binder, domain=None), greatest, claim, type=ty.Bool(), span=domain.span)

    def _is_bound_subset(self, expr: ir.Expr) -> bool:
        return isinstance(expr, ir.Local) and expr.uid == self._binder.uid

    def _is_independent_of_subset(self, expr: ir.Expr) -> bool:
        return self._binder.uid not in free_uids(expr)

    def _as_element_test(self, formula: ir.Expr) -> _Test | None:
        """The test, if the formula says that each element of the subset passes one that does not mention the subset."""
        match formula:
            case ir.Binary("subset", part, whole) if self._is_bound_subset(part) and self._is_independent_of_subset(
                whole
            ):
                return lambda element: build.compare(element, "in", whole)
            case ir.Binary("==", ir.Binary("intersect", left, right), ir.SetLiteral(())):
                part, other = (left, right) if self._is_bound_subset(left) else (right, left)
                if self._is_bound_subset(part) and self._is_independent_of_subset(other):
                    return lambda element: build.not_(build.compare(element, "in", other))
            case ir.Quantified("forall", (name, *names), where, body) if name.domain and self._is_bound_subset(
                name.domain
            ):
                claim = build.compare(where, "=>", body) if where else body
                claim = build.quantified("forall", names, claim) if names else claim
                if self._is_independent_of_subset(claim):
                    return lambda element: substitute(claim, {name.uid: element})
        return None

    def _monotonicity(self, expr: ir.Expr) -> _Monotonicity:
        trend = self._monotonicity
        match expr:
            case _ if self._is_independent_of_subset(expr):
                return _Monotonicity.CONSTANT
            case ir.Local():
                return _Monotonicity.NEVER_FALLS
            case ir.Call():
                return trend(self._analysis.unfold_call(expr))
            case ir.Not(operand):
                return trend(operand).opposite
            case ir.And(items) | ir.Or(items):
                return reduce(and_, map(trend, items))
            case ir.Size(operand):
                return trend(operand)
            case ir.Binary("+" | "union" | "intersect", left, right):
                return trend(left) & trend(right)
            case ir.Binary("-" | "minus" | ">" | ">=", high, low) | ir.Binary("<" | "<=" | "subset" | "=>", low, high):
                return trend(high) & trend(low).opposite
            case ir.Binary("*", ir.Const(factor), other) | ir.Binary("*", other, ir.Const(factor)) if factor > 0:
                return trend(other)
            case ir.Binary("in", item, among) if self._is_independent_of_subset(item):
                return trend(among)
            case ir.Binary("!=", among, ir.SetLiteral(())):
                return trend(among)
            case ir.Binary("==", among, ir.SetLiteral(())):
                return trend(among).opposite
            case ir.Quantified(kind, names, where, body):
                ranges = (trend(each) for each in (*(name.domain for name in names), where) if each)
                of_range = reduce(and_, ranges, _Monotonicity.CONSTANT)
                return trend(body) & (of_range if kind == "exists" else of_range.opposite)
            case _:
                return _Monotonicity.UNKNOWN
