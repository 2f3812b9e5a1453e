"""Constructors for the formulas in a ranking."""

from collections.abc import Iterator
from typing import Literal

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids, subterms
from quorate.source import Span


def integer(value: int, span: Span) -> ir.Expr:
    return ir.Const(value, type=ty.Int(), span=span)


def enum_values(spec: ir.Spec, type_: ty.Enum, span: Span) -> list[ir.Expr]:
    count = next(len(enum.values) for enum in spec.enums if enum.name == type_.name)
    return [ir.Const(number, type=type_, span=span) for number in range(count)]


def compare(left: ir.Expr, operator: Literal["==", "<", "<="], right: ir.Expr) -> ir.Expr:
    """The comparison of two values, of which one may be an option."""
    if isinstance(left.type, ty.Option) and not isinstance(right.type, ty.Option):
        right = ir.Lift(right, type=left.type, span=right.span)
    elif isinstance(right.type, ty.Option) and not isinstance(left.type, ty.Option):
        left = ir.Lift(left, type=right.type, span=left.span)
    return build.compare(left, operator, right)


def negate(formula: ir.Expr) -> ir.Expr:
    """The negation, with the opposite operator for a comparison."""
    if isinstance(formula, ir.Binary) and formula.operator in ir.OPPOSITES:
        return build.compare(formula.left, ir.OPPOSITES[formula.operator], formula.right)
    return build.negate(formula)


def difference(left: ir.Expr, right: ir.Expr) -> ir.Expr:
    is_zero = isinstance(right, ir.Const) and right.value == 0
    return left if is_zero else ir.Binary("-", left, right, type=ty.Int(), span=left.span)


def integer_name(low: ir.Expr, high: ir.Expr) -> ir.Binder:
    """A new name for the integers between two values."""
    return ir.Binder("i", ty.Int(), ir.Interval(low, high, type=ty.Set(ty.Int()), span=high.span), high.span)


def length(sequence: ir.Expr) -> ir.Expr:
    assert isinstance(sequence.type, ty.Seq)
    return ir.Length(sequence, type=ty.erase_ranges(sequence.type.index), span=sequence.span)


def item_at(sequence: ir.Expr, position: ir.Expr) -> ir.Expr:
    assert isinstance(sequence.type, ty.Seq)
    return ir.At(sequence, position, type=sequence.type.item, span=sequence.span)


def conditions_in(expr: ir.Expr) -> Iterator[ir.Expr]:
    """The outermost formulas in an expression."""
    if expr.type == ty.Bool():
        yield expr
    else:
        for part in children(expr):
            yield from conditions_in(part)


def definedness_conditions(formula: ir.Expr) -> list[ir.Expr]:
    """The conditions under which the options in a formula have values, and its sequences have the positions.

    A conjunction is taken to have its own.
    """
    found: list[ir.Expr] = []
    for part in () if isinstance(formula, ir.And | ir.Or) else reversed(list(subterms(formula))):
        if not free_uids(part) <= free_uids(formula):
            continue
        match part:
            case ir.Unwrap(option):
                found.append(build.compare(option, "!=", ir.NoneValue(type=option.type, span=option.span)))
            case ir.At(ir.Node(type=ty.Seq(ty.Range())) as sequence, position):
                if not isinstance(position, ir.Const):
                    found.append(build.compare(integer(1, part.span), "<=", position))
                found.append(build.compare(position, "<=", length(sequence)))
            case _:
                pass
    return list(dict.fromkeys(found))
