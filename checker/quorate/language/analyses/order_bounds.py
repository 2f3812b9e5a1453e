"""The conditions under which a step stays within the orders of an instance.

The step is disabled after the last element of an order, see `ir.Next`. TLA+ has no such rule, so the exported action
has these conditions as guards.
"""

from collections.abc import Callable, Container
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.failures import definedness_test
from quorate.language.analyses.preconditions import Preconditions, assume_premise
from quorate.language.ir import build
from quorate.language.traverse import free_uids, rewrite_bottom_up, walk_with_callees, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Last(ir.Read):
    """The greatest element of the order `name`. A spec has no such constant, so only these conditions have it."""


class OrderBounds(Preconditions):
    """The conditions under which an expression does not reach the end of an order.

    `refusal` makes the error for an expression that has no such conditions, from its description and its position.
    """

    def __init__(self, analysis: Analysis, refusal: Callable[[str, Span], Exception]) -> None:
        super().__init__(analysis)
        self.refusal = refusal

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        return () if (condition := _order_bound_condition(operation)) is None else (condition,)

    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        repeats = "repeats an operation that " if isinstance(expr, ir.Closure | ir.Recursive) else ""
        raise self.refusal(f"`{expr.span.text}`, which {repeats}can reach the end of an order,", expr.span)


class _NoConditions(Exception):
    """The expression repeats an operation that can reach the end of an order."""


class _EvaluableOrderBounds(OrderBounds):
    """Conditions that an engine evaluates. In loops, they hide no undefined element, and never pass the end."""

    def __init__(self, analysis: Analysis, orders: Container[ty.Type] | None) -> None:
        super().__init__(analysis, _NoConditions)
        self._orders = orders

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        return (
            super().root_conditions(operation)
            if self._orders is None or passed_order(operation) in self._orders
            else ()
        )

    def _loop_conditions(
        self, binders: tuple[ir.Binder, ...], where: ir.Expr | None, body: ir.Expr
    ) -> tuple[ir.Expr, ...]:
        first, rest = binders[0], binders[1:]
        domain = () if first.domain is None else self.conditions(first.domain)
        if rest:
            inner = self._loop_conditions(rest, where, body)
        else:
            inner = (*self.conditions(body), definedness_test(self.analysis, body) or build.boolean(True, body.span))
            inner = inner if where is None else (*self.conditions(where), *assume_premise(where, [build.all_of(inner)]))
        return (*domain, build.quantified("forall", (first,), build.all_of(inner)))

    def _fold_conditions(self, expr: ir.Fold) -> tuple[ir.Expr, ...]:
        """The conditions of a fold. One that needs the accumulator stops at the first element for which it is false."""
        *first, last = super()._fold_conditions(expr)
        if expr.binders[1].uid not in free_uids(self._loop_conditions(expr.binders[:1], expr.where, expr.body)[-1]):
            return (*first, last)
        assert isinstance(last, ir.Quantified)
        inside = ir.Binder("inside", last.type, None, last.span)
        binders, both = (last.binders[0], inside), build.all_of([build.use(inside), last.body])
        start = build.boolean(True, last.span)
        return (*first, ir.Fold("fold", binders, start, None, both, True, type=last.type, span=last.span))


def guard_against_order_ends(formula: ir.Expr, analysis: Analysis, orders: Container[ty.Type] | None = None) -> ir.Expr:
    """The formula, but false where it needs an element past the end of an order, or of one of these `orders`.

    It is unchanged if a recursion or a closure can need one. There are no conditions for that; see `ir.Within`.
    """

    def with_last(expr: ir.Expr) -> ir.Expr:
        if not (isinstance(expr, ir.Binary) and isinstance(expr.right, Last)):
            return expr
        if expr.operator == "<=" and isinstance(expr.left, ir.Const):  # this position may not be an element
            return has_elements_after(replace(expr.left, value=0), int(expr.left.value))
        each = ir.Binder("element", expr.right.type, None, expr.span)
        return replace(expr, right=ir.Extreme("max", each, None, build.use(each), type=each.type, span=expr.span))

    if not analysis.spec.orders:
        return formula
    try:
        conditions = _EvaluableOrderBounds(analysis, orders).conditions(formula)
    except _NoConditions:
        return formula
    guards = [with_fresh_uids(rewrite_bottom_up(condition, with_last)) for condition in conditions]
    return ir.And((*guards, formula), type=ty.Bool(), span=formula.span) if guards else formula


def has_elements_after(element: ir.Expr, count: int) -> ir.Expr:
    """The condition that an order has at least `count` elements after this one."""
    later = ir.Binder("later", element.type, None, element.span)
    is_later = build.compare(element, "<", build.use(later))
    more = [has_elements_after(build.use(later), count - 1)] if count > 1 else []
    return build.quantified("exists", (later,), build.all_of([is_later, *more]))


def can_pass_the_end(expr: ir.Expr) -> bool:
    """Whether the outermost operation can need an element after the last one of an order."""
    return _order_bound_condition(expr) is not None


def passed_order(expr: ir.Expr) -> ty.Order | None:
    """The order whose end the outermost operation can pass."""
    order = expr.type.index if isinstance(expr.type, ty.Seq) else expr.type
    return order if isinstance(order, ty.Order) and can_pass_the_end(expr) else None


def passed_orders(spec: ir.Spec, root: object) -> frozenset[ty.Order]:
    """The orders whose end a part of the spec can pass."""
    return frozenset(
        filter(None, (passed_order(part) for part in walk_with_callees(spec, root) if isinstance(part, ir.Expr)))
    )


def _order_bound_condition(expr: ir.Expr) -> ir.Expr | None:
    """The condition under which an operation itself does not pass the end of an order, or None if it cannot."""
    match expr := ir.as_expr_union(expr):
        case ir.Next(operand=operand, type=ty.Order(name)):
            return _compare_with_last(operand, "<", name, expr.span)
        case ir.Append(operand=operand, type=ty.Seq(ty.Order(name) as index)):
            return _compare_with_last(ir.Length(operand, type=index, span=expr.span), "<", name, expr.span)
        case ir.Concat(left=left, right=right, type=ty.Seq(ty.Order(name) as index)):
            first, second = (ir.Length(each, type=ty.Int(), span=expr.span) for each in (left, right))
            return _compare_with_last(ir.Binary("+", first, second, type=index, span=expr.span), "<=", name, expr.span)
        case ir.SeqLiteral(items=items, type=ty.Seq(ty.Order(name) as index)) if items:
            return _compare_with_last(ir.Const(len(items), type=index, span=expr.span), "<=", name, expr.span)
        case ir.Next() | ir.Append() | ir.Concat() | ir.SeqLiteral():
            return None  # no items, or positions in a range
        case (
            ir.Const() | ir.NoneValue() | ir.Local() | ir.Read() | ir.Old() | ir.Lift() | ir.Unwrap() | ir.FieldOf()
            | ir.Construct() | ir.WithField() | ir.At() | ir.WithAt() | ir.Call() | ir.Not() | ir.And() | ir.Or()
            | ir.Binary() | ir.If() | ir.Quantified() | ir.SetOf() | ir.MapOf() | ir.SetLiteral() | ir.Extreme()
            | ir.Previous() | ir.Size() | ir.SizeOf() | ir.Length() | ir.Prefix() | ir.Suffix() | ir.SentMatch()
            | ir.Divide() | ir.Interval() | ir.Subsets() | ir.Fold() | ir.Closure() | ir.Recursive() | ir.Recur()
            | ir.BagWith() | ir.BagWithAll() | ir.BagWithout() | ir.BagItems() | ir.InTransit() | ir.Heads()
            | ir.Enqueue() | ir.Dequeue() | ir.QueueLength() | ir.Empty() | ir.First() | ir.LetIn() | ir.Ahead()
            | ir.Positions()
        ):  # fmt: skip
            return None
        case _:
            assert_never(expr)


def _compare_with_last(left: ir.Expr, operator: ir.BinaryOperator, order: str, span: Span) -> ir.Expr:
    last = Last(order, type=ty.Order(order), span=span)
    return ir.Binary(operator, left, last, type=ty.Bool(), span=span)
