"""Evaluation with folded orders and unknown values: the result is exact, or `UndecidedStep` is raised.

`UnknownValue` itself refuses comparisons and arithmetic. This module guards the operations that do not call its
methods: tests for `none` by identity, and lookups by hash.
"""

from collections.abc import Iterable, Mapping

from quorate.conform.stepping.folding import FoldedOrder, UnknownValue, require_known
from quorate.conform.stepping.monitoring_evaluation import MonitoringEvaluator
from quorate.interpret.closures import Eval
from quorate.interpret.domains import Domains, Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import children


class FoldedEvaluator(MonitoringEvaluator):
    """An evaluator for states in which the orders of `axes` are folded."""

    def __init__(
        self, domains: Domains, reads: Mapping[str, Eval], named: Mapping[str, int], axes: Mapping[str, FoldedOrder]
    ) -> None:
        super().__init__(
            domains, reads, {**named, **{name: axis.element_from(axis.greatest + 1) for name, axis in axes.items()}}
        )
        self._axes = axes
        self._inspected: dict[int, ir.Expr] = {}

    def _compile(self, expr: ir.Expr) -> Eval:
        self._inspected |= {id(part): part for part in _inspected_operands(expr)}
        value = self._compile_guarded(expr)
        return (lambda s, e: require_known(value(s, e))) if id(expr) in self._inspected else value

    def _compile_guarded(self, expr: ir.Expr) -> Eval:
        axis = self._axes.get(expr.type.name) if isinstance(expr.type, ty.Order) else None
        if axis is not None and isinstance(expr, ir.Next):
            operand = self._compile(expr.operand)
            return lambda s, e: axis.require_single(axis.require_single(operand(s, e)) + 1)
        value = super()._compile(expr)
        match expr:
            case ir.Previous() if axis is not None:
                return lambda s, e: axis.require_single(axis.require_single(value(s, e) + 1) - 1)
            case ir.Extreme() if axis is not None:
                return lambda s, e: axis.require_single(value(s, e))
            case ir.Unwrap():
                return lambda s, e: _require_some(value(s, e))
            case _:
                return value


def _require_some(value: Value) -> Value:
    if isinstance(value, UnknownValue) and not value.some:
        value.raise_undecided()
    return value


def _inspected_operands(expr: ir.Expr) -> Iterable[ir.Expr]:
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
