"""Iteration over a sequence. The typed form has none: a name ranges over the positions, and the item is looked up."""

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.formulas.copies import copy_expression
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build


def position_binder_and_item(ex: Expressions, sequence: ir.Expr) -> tuple[ir.Binder, ir.Expr]:
    """A name that ranges over the positions of a sequence, and the item there."""
    assert isinstance(sequence.type, t.Seq)
    index, span = read_type(sequence.type.index), sequence.span
    length = ir.Length(sequence, type=index, span=span)
    if isinstance(index, t.Int):
        domain: ir.Expr = ir.Interval(ir.Const(1, type=index, span=span), length, type=t.Set(index), span=span)
    else:
        domain = order_interval(ex, ir.Const(0, type=index, span=span), "<", length)
    binder = ir.Binder("position", index, domain, span)
    return binder, ir.At(
        copy_expression(ex, sequence), build.use(binder), type=read_type(sequence.type.item), span=span
    )


def order_interval(ex: Expressions, low: ir.Expr, operator: ir.BinaryOperator, high: ir.Expr) -> ir.Expr:
    """The set of the elements `x` of an order with `low operator x <= high`."""
    span = low.span.to(high.span)
    binder = ir.Binder("element", high.type, None, span)
    above = ir.Binary(operator, low, build.use(binder), type=t.Bool(), span=span)
    below = ir.Binary("<=", build.use(binder), high, type=t.Bool(), span=span)
    may_skip_high = operator == "<" and not ex.symbols.is_total(high)  # if no element is above `low`
    return build.set_where(binder, build.all_of([below, above] if may_skip_high else [above, below]))


def item_set(ex: Expressions, sequence: ir.Expr) -> ir.Expr:
    """The set of the items of a sequence."""
    assert isinstance(sequence.type, t.Seq)
    binder, item = position_binder_and_item(ex, sequence)
    return ir.SetOf((binder,), None, item, type=t.Set(sequence.type.item), span=sequence.span)
