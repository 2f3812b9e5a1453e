"""Evaluation over large domains, such as those of recorded runs: it skips values that cannot affect the result.

Results and errors are the same as in the interpreter, but fewer values are tried. If the condition of a quantifier
begins with bounds of its variable, only the values between the bounds are tried. If it requires a message with this
value, only the values in existing messages are tried. A map that consists of slices of other maps is built from them.
"""

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache, partial
from typing import cast

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import MAX_VALUES, Domains, Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.evaluation_errors import CutOff
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.traverse import free_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Interval:
    """The first and the last position at which a condition can be true.

    `bounded`: the condition gives a last position, so it does not depend on the size of the domain.
    """

    evaluate: Callable[[StateValues, Env], tuple[int, int]]
    bounded: bool


@frozen
class ValueList:
    """All values for which a condition can be true."""

    evaluate: Callable[[StateValues, Env], Iterable[Value]]


type Candidates = Interval | ValueList

type _MapSlice = Callable[[StateValues, Env, int, int], tuple[Value, ...]]
"""Computes the values of a map for the keys from the first to the last position, which are both included."""


class NarrowEvaluator(Evaluator):
    """An `Evaluator` that tries only the values that can affect the result."""

    def __init__(self, domains: Domains, reads: Mapping[str, Eval]) -> None:
        super().__init__(domains, reads)
        self._narrow: dict[int, Candidates | None] = {}

    def check_size(self, binders: Iterable[ir.Binder], span: Span) -> None:
        """Accept domains of any size, because most of their values are never tried."""

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        """The values of a binder, without those for which the condition is known to be false."""
        where = self._narrow.get(binder.uid)
        if binder.domain is not None or where is None:
            return self._all_choices(binder)
        if isinstance(where, ValueList):
            found, key = where.evaluate, self.domains.optional_sort_key(binder.type)
            if (outside := self.domains.range_checker(binder.type)) is not None:
                return lambda s, e: sorted({each for each in found(s, e) if outside(each) is None}, key=key)
            return lambda s, e: sorted(set(found(s, e)), key=key)
        bounds, (low, high) = where.evaluate, self._type_bounds(binder.type)

        def between(s: StateValues, e: Env) -> Sequence[Value]:
            first, last = bounds(s, e)
            return range(max(first, low), min(last, high) + 1)

        return between

    def _all_choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        if binder.domain is None and self.domains.size(binder.type) > MAX_VALUES:
            # Too many values are an error only if they are really enumerated.
            return lambda s, e: self.domains.values(binder.type, binder.span)
        return super().choices(binder)

    def _type_bounds(self, type_: ty.Type) -> tuple[int, int]:
        if isinstance(type_, ty.Range):
            return self.domains.bounds(type_)
        return 0, self.domains.size(type_) - 1

    # --- quantifiers and sets ------------------------------------------------------------------------

    def _compile_quantifier(self, expr: ir.Quantified) -> Eval:
        self._narrow_binders(expr.binders, _decisive_conditions(expr))
        return super()._compile_quantifier(expr)

    def _tries_last_value(self, binder: ir.Binder) -> bool:
        """Whether all values up to the last one are tried."""
        where = self._narrow.get(binder.uid)
        return binder.domain is None and not (isinstance(where, ValueList) or (where is not None and where.bounded))

    def _compile_set_of(self, binders: tuple[ir.Binder, ...], where: ir.Expr | None, item: ir.Expr) -> Eval:
        self._narrow_binders(binders, () if where is None else tuple(conjuncts(where)))
        return super()._compile_set_of(binders, where, item)

    def _compile_extreme(self, expr: ir.Extreme) -> Eval:
        self._narrow_binders([expr.binder], () if expr.where is None else tuple(conjuncts(expr.where)))
        return super()._compile_extreme(expr)

    def _narrow_binders(self, binders: Sequence[ir.Binder], decisive: Sequence[ir.Expr]) -> None:
        for i, binder in enumerate(binders):
            later = frozenset(b.uid for b in binders[i:])
            self._narrow[binder.uid] = self._narrow_conjunction(decisive, binder, later)

    def _narrow_conjunction(
        self, items: Sequence[ir.Expr], binder: ir.Binder, hidden: frozenset[int]
    ) -> Candidates | None:
        """Where all of the items can be true. `hidden` are the names that do not have a value yet."""
        found: list[Interval] = []
        for item in items:
            if not self._analysis.is_total(item):
                break  # it can raise an error, so it must be evaluated for all remaining values
            where = self._narrow_formula(item, binder, hidden)
            if isinstance(where, ValueList):
                return where
            if where is not None:
                found.append(where)
        return _intersect_intervals(found)

    def _narrow_formula(self, expr: ir.Expr, binder: ir.Binder, hidden: frozenset[int]) -> Candidates | None:
        """Where a total formula can be true; None if that is not known."""
        match expr:
            case ir.And(items=items):
                return self._narrow_conjunction(items, binder, hidden)
            case ir.Or(items=items):
                return _unite_candidates([self._narrow_formula(item, binder, hidden) for item in items])
            case ir.Quantified(kind="exists", binders=inner):
                return self._narrow_conjunction(_decisive_conditions(expr), binder, hidden | {b.uid for b in inner})
            case ir.Binary(operator="==", left=left, right=right):
                return self._narrow_equality(left, right, binder, hidden) or self._narrow_equality(
                    right, left, binder, hidden
                )
            case ir.Binary(operator="in", left=ir.Local(uid=uid), right=right) if uid == binder.uid:
                if free_uids(right) & hidden or isinstance(right.type, ty.Quorum):
                    return None
                return ValueList(self.compile_set(right))
            case ir.Binary(operator="<" | "<=" | ">" | ">="):
                return self._narrow_comparison(expr, binder, hidden)
            case ir.SentMatch(messages=messages, fields=fields):
                return self._narrow_sent(messages, fields, binder, hidden)
            case _:
                return None

    def _narrow_equality(
        self, side: ir.Expr, other: ir.Expr, binder: ir.Binder, hidden: frozenset[int]
    ) -> Candidates | None:
        if not (isinstance(side, ir.Local) and side.uid == binder.uid) or free_uids(other) & hidden:
            return None
        value = self.compile(other)
        return ValueList(lambda s, e: (value(s, e),))

    def _narrow_comparison(self, expr: ir.Binary, binder: ir.Binder, hidden: frozenset[int]) -> Candidates | None:
        left, right = expr.left, expr.right
        operator: str = expr.operator
        if isinstance(right, ir.Local) and right.uid == binder.uid:
            left, right, operator = right, left, _MIRRORED[operator]
        if not (isinstance(left, ir.Local) and left.uid == binder.uid) or free_uids(right) & hidden:
            return None
        if not isinstance(left.type, ty.Order | ty.Int | ty.Range):
            return None
        value = self.compile(right)
        match operator:
            case "<":
                return Interval(lambda s, e: (-_INFINITY, value(s, e) - 1), True)
            case "<=":
                return Interval(lambda s, e: (-_INFINITY, value(s, e)), True)
            case ">":
                return Interval(lambda s, e: (value(s, e) + 1, _INFINITY), False)
            case _:
                return Interval(lambda s, e: (value(s, e), _INFINITY), False)

    def _narrow_sent(
        self, messages: ir.Expr, fields: tuple[ir.Expr | None, ...], binder: ir.Binder, hidden: frozenset[int]
    ) -> Candidates | None:
        """The values of a field in the existing messages."""
        for i, field in enumerate(fields):
            lifted = isinstance(field, ir.Lift)
            inner = field.operand if isinstance(field, ir.Lift) else field
            if isinstance(inner, ir.Local) and inner.uid == binder.uid and not free_uids(messages) & hidden:
                return ValueList(_values_sent(self.compile(messages), i, lifted))
        return None

    # --- maps ---------------------------------------------------------------------------------------

    def _compile_map(self, expr: ir.MapOf) -> Eval:
        binder = expr.binder
        if not isinstance(binder.type, ty.Order | ty.Sort | ty.Enum):
            return super()._compile_map(expr)
        last = self.domains.size(binder.type) - 1
        piece = self._compile_map_slice(expr.body, binder)
        if self._analysis.is_total(expr):
            return lambda s, e: piece(s, e, 0, last)
        plain = cache(partial(super()._compile_map, expr))

        def mapped(s: StateValues, e: Env) -> Value:
            try:
                return piece(s, e, 0, last)
            except CutOff:  # another key may be undefined
                return plain()(s, e)

        return mapped

    def _compile_map_slice(self, body: ir.Expr, binder: ir.Binder) -> _MapSlice:
        uid = binder.uid
        if uid not in free_uids(body):
            value = self.compile(body)
            return lambda s, e, low, high: (value(s, e),) * (high - low + 1)
        match body:
            case ir.At(operand=operand, key=ir.Local(uid=key)) if (
                key == uid
                and uid not in free_uids(operand)
                and isinstance(operand.type, ty.Map)
                and operand.type.key == binder.type
            ):
                full = self.compile(operand)
                return lambda s, e, low, high: full(s, e)[low : high + 1]
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                bounds = self._exact_interval(condition, binder)
                if bounds is not None:
                    return _join_slices(
                        bounds, self._compile_map_slice(then, binder), self._compile_map_slice(otherwise, binder)
                    )
        each = self.compile(body)

        def values(s: StateValues, e: Env, low: int, high: int) -> tuple[Value, ...]:
            found = []
            for key in range(low, high + 1):
                e[uid] = key
                found.append(each(s, e))
            return tuple(found)

        return values

    def _exact_interval(self, condition: ir.Expr, binder: ir.Binder) -> Interval | None:
        """The interval in which the condition is true, if it is true exactly there."""
        parts = list(conjuncts(condition))
        if not self._analysis.is_total(condition):
            return None
        compared = [p for p in parts if isinstance(p, ir.Binary) and p.operator in _MIRRORED]
        bounds = [
            w
            for p in compared
            if isinstance(w := self._narrow_comparison(p, binder, frozenset({binder.uid})), Interval)
        ]
        return _intersect_intervals(bounds) if len(bounds) == len(parts) else None


_INFINITY = cast(int, math.inf)  # each use limits it to the ends of a type
_MIRRORED = {"<": ">", "<=": ">=", ">": "<", ">=": "<="}


def _decisive_conditions(expr: ir.Quantified) -> tuple[ir.Expr, ...]:
    """The conditions that a value must satisfy to affect the result, in the order of evaluation."""
    where = () if expr.where is None else tuple(conjuncts(expr.where))
    match expr.kind, expr.body:
        case "exists", body:
            return (*where, *conjuncts(body))
        case "forall", ir.Binary(operator="=>", left=left):
            return (*where, *conjuncts(left))
        case _:
            return where


def _intersect_intervals(found: Sequence[Interval]) -> Interval | None:
    if not found:
        return None
    if len(found) == 1:
        return found[0]

    def bounds(s: StateValues, e: Env) -> tuple[int, int]:
        bounded = [each.evaluate(s, e) for each in found]
        return max(low for low, _ in bounded), min(high for _, high in bounded)

    return Interval(bounds, any(each.bounded for each in found))


def _unite_candidates(found: Sequence[Candidates | None]) -> Candidates | None:
    """The values for which one of several conditions can be true; None unless all of them are lists of values."""
    lists = [each.evaluate for each in found if isinstance(each, ValueList)]
    if len(lists) < len(found):
        return None
    return ValueList(lambda s, e: {value for values in lists for value in values(s, e)})


def _values_sent(messages: Eval, i: int, some: bool) -> Callable[[StateValues, Env], set[Value]]:
    if some:
        return lambda s, e: {m[i] for m in messages(s, e) if m[i] is not None}
    return lambda s, e: {m[i] for m in messages(s, e)}


def _join_slices(bounds: Interval, inside: _MapSlice, outside: _MapSlice) -> _MapSlice:
    def joined(s: StateValues, e: Env, low: int, high: int) -> tuple[Value, ...]:
        first, last = bounds.evaluate(s, e)
        first, last = max(first, low), min(last, high)
        if first > last:
            return outside(s, e, low, high)
        before = outside(s, e, low, first - 1) if low < first else ()
        after = outside(s, e, last + 1, high) if last < high else ()
        return before + inside(s, e, first, last) + after

    return joined
