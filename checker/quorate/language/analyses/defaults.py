"""The default value of a type, which a map has outside of its `keys`."""

from collections.abc import Iterable
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.source import Span


def has_default(type_: t.Type, orders: Iterable[ir.OrderDecl]) -> bool:
    """Whether the type has a default in every instance in which it has a value."""
    match type_:
        case t.Bool() | t.Int() | t.Option() | t.Set() | t.Seq():
            return True
        case t.Range(low, ir.Read(origin=ir.Origin.BOUND) as high):
            return is_default(low) or _is_negative_literal(low) or (isinstance(low, ir.Binary) and low.right == high)
        case t.Range(low, high):
            return (
                not _is_negative_literal(high)
                if is_default(low)
                else _is_negative_literal(low) and isinstance(high, ir.Const)
            )
        case t.Order(name):
            return any(order.name == name and order.from_zero for order in orders)
        case t.Map(_, value):
            return has_default(value, orders)
        case t.Sort() | t.Quorum() | t.Enum() | t.Record() | t.Message() | t.Bag() | t.Queue():
            return False
        case _:
            assert_never(type_)


def _is_negative_literal(bound: ir.Expr) -> bool:
    match bound:
        case ir.Binary("-", ir.Const(0), ir.Const()):
            return True
        case _:
            return False


def default_value(type_: t.Type, span: Span) -> ir.Expr:
    """`false`, 0, `zero`, `none` or an empty collection, for a type that has a default."""
    type_ = t.erase_ranges(type_)
    match type_:
        case t.Option():
            return ir.NoneValue(type=type_, span=span)
        case t.Set():
            return ir.SetLiteral((), type=type_, span=span)
        case t.Seq():
            return ir.SeqLiteral((), type=type_, span=span)
        case t.Map(key, value):
            binder = ir.Binder("key", key, None, span)
            return ir.MapOf(binder, default_value(value, span), type=type_, span=span)
        case t.Bool() | t.Int() | t.Range() | t.Order():
            return ir.Const(False if type_ == t.Bool() else 0, type=type_, span=span)
        case t.Sort() | t.Quorum() | t.Enum() | t.Record() | t.Message() | t.Bag() | t.Queue():
            raise TypeError(f"{t.show(type_)} has no default")
        case _:
            assert_never(type_)


def is_default(expr: ir.Expr) -> bool:
    """Whether the expression is a literal for the default of its type, which must have one."""
    match expr:
        case ir.Const(0) | ir.NoneValue() | ir.SetLiteral(()) | ir.SeqLiteral(()):
            return True
        case ir.MapOf(_, body):
            return is_default(body)
        case _:
            return False
