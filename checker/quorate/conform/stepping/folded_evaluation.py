"""Evaluation with folded orders and unknown values: the result is exact, or `Undecided` is raised.

`Unknown` itself refuses comparisons and arithmetic. This module guards the operations that do not call its methods:
tests for `none` by identity, and lookups by hash.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import assert_never

from quorate.conform.stepping.folding import Axis, Unknown, known
from quorate.conform.stepping.sparse_evaluation import NarrowEvaluator
from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import binders, children


class FoldedEvaluator(NarrowEvaluator):
    """An evaluator for states in which the orders of `axes` are folded.

    A folded order has no end, but the order of an instance has one. `past_end` has the orders for which a result would
    have been different if they ended with the greatest number of their axis.
    """

    def __init__(self, domains: Domains, reads: Mapping[str, Eval], axes: Mapping[str, Axis]) -> None:
        super().__init__(domains, reads)
        self._axes = axes
        self._inspected: dict[int, ir.Expr] = {}
        self._ended: str | None = None  # the order that has this end during a second evaluation

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        values, axis = super().choices(binder), self._open_axis(binder)
        if axis is None:
            return values
        end = axis.at(axis.greatest + 1)
        return lambda s, e: [v for v in values(s, e) if v < end] if self._ended == axis.order else values(s, e)

    def _open_axis(self, binder: ir.Binder) -> Axis | None:
        """The axis of a folded order over which the binder ranges without an upper bound."""
        is_open = isinstance(binder.type, ty.Order) and self._is_open(binder)
        return self._axes.get(ty.show(binder.type)) if is_open else None

    def _watching_end(self, order: str, value: Eval) -> Eval:
        def watched(s: StateValues, e: Env) -> Value:
            result = value(s, e)
            if self._ended is None and order not in self.past_end:
                self._ended = order
                try:
                    if value(s, e) != result:
                        self.past_end.add(order)
                except (CutOff, EvaluationError):
                    pass  # an order that ends there does not allow this step
                finally:
                    self._ended = None
            return result

        return watched

    def _compile(self, expr: ir.Expr) -> Eval:
        self._inspected |= {id(part): part for part in _inspected(expr)}
        value = self._guarded(expr)
        return (lambda s, e: known(value(s, e))) if id(expr) in self._inspected else value

    def _guarded(self, expr: ir.Expr) -> Eval:
        axis = self._axes.get(expr.type.name) if isinstance(expr.type, ty.Order) else None
        if axis is not None and isinstance(expr, ir.Next):
            operand = self._compile(expr.operand)
            return lambda s, e: axis.single(axis.single(operand(s, e)) + 1)
        value = super()._compile(expr)
        if isinstance(expr, ir.Quantified | ir.SetOf | ir.Extreme):
            for each in map(self._open_axis, binders(expr)):
                value = value if each is None else self._watching_end(each.order, value)
        match expr:
            case ir.Previous() if axis is not None:
                return lambda s, e: axis.single(axis.single(value(s, e) + 1) - 1)
            case ir.Extreme() if axis is not None:
                return lambda s, e: axis.single(value(s, e))
            case ir.Unwrap():
                return lambda s, e: _some(value(s, e))
            case _:
                return value


def check_single(domains: Domains, axes: Mapping[str, Axis], type_: ty.Type, value: Value) -> None:
    """Raise Undecided if the value contains an element that represents several numbers."""
    match type_:
        case ty.Order(name) if name in axes:
            axes[name].single(value)
        case ty.Option(item):
            if value is not None:
                check_single(domains, axes, item, value)
        case ty.Record():
            for (_, item), part in zip(domains.fields(type_), value, strict=True):
                check_single(domains, axes, item, part)
        case ty.Set(item) | ty.Map(_, item) | ty.Seq(_, item):
            for part in value:
                check_single(domains, axes, item, part)
        case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
            pass
        case ty.Message() | ty.Bag() | ty.Queue():
            pass  # a step does not choose the content of a message
        case _:
            assert_never(type_)


def _some(value: Value) -> Value:
    if isinstance(value, Unknown) and not value.some:
        value.needed()
    return value


def _inspected(expr: ir.Expr) -> Iterable[ir.Expr]:
    """The operands that must be known completely."""
    match expr:
        case ir.SetLiteral(type=ty.Set(ty.Message())) | ir.SetOf(type=ty.Set(ty.Message())):
            return ()  # to send an entry is to copy it
        case ir.SetLiteral() | ir.SentMatch() | ir.Size() | ir.Binary(operator="in", left=ir.Node(type=ty.Message())):
            return children(expr)
        case ir.SetOf(item=part) | ir.Extreme(key=part) | ir.Binary(operator="in", left=part):
            return (part,)
        case ir.Binary(operator="<" | "<=" | ">" | ">=", left=ir.Node(type=ty.Option())):
            return children(expr)
        case ir.Binary(operator=operator, left=ir.Node(type=ty.Set(ty.Message()))) if operator != "union":
            return children(expr)
        case ir.At(key=key) | ir.WithAt(key=key) if not isinstance(key.type, ty.Sort | ty.Order):
            return (key,)
        case _:
            return ()
