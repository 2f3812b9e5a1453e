"""Conversions between sequences whose positions are different ranges."""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.formulas.coercions import strip_option, types_match
from quorate.language.ir import build


def convert_sequence_bound(expr: ir.Expr, wanted: t.Type) -> ir.Expr:
    """A sequence with the positions of the wanted type, undefined if it is too long. Other values stay as they are."""
    match expr.type, strip_option(wanted):
        case t.Seq(t.Range() as own, item), t.Seq(t.Range() as index, other) if own != index and types_match(
            item, other
        ):
            type_ = t.Seq(index, item)
            return ir.Concat(ir.SeqLiteral((), type=type_, span=expr.span), expr, type=type_, span=expr.span)
        case _:
            return expr


def widen_sequence_bound(expr: ir.Expr, other: t.Type | None) -> ir.Expr:
    """A sequence with enough positions for the values of the other type, too. Other values stay as they are."""
    match expr.type, strip_option(other):
        case own, _ if t.is_unbounded_sequence(own):
            return expr
        case _, t.Seq() as wide if t.is_unbounded_sequence(wide):
            return convert_sequence_bound(expr, wide)
        case t.Seq(t.Range() as own), t.Seq(t.Range() as index, item):
            return convert_sequence_bound(expr, t.Seq(replace(own, high=_max_expression(own.high, index.high)), item))
        case _:
            return expr


def unify_sequence_bounds(first: ir.Expr, second: ir.Expr) -> tuple[ir.Expr, ir.Expr]:
    """Two sequences with the same positions, which are enough for both. Other values stay as they are."""
    if not isinstance(first.type, t.Seq):
        return first, widen_sequence_bound(second, first.type)
    first = widen_sequence_bound(first, second.type)
    return first, convert_sequence_bound(second, first.type)


def _max_expression(a: ir.Expr, b: ir.Expr) -> ir.Expr:
    if isinstance(a, ir.Const) and isinstance(b, ir.Const):
        return a if a.value >= b.value else b
    return a if a == b else ir.If(build.compare(a, ">=", b), a, b, type=t.Int(), span=a.span)
