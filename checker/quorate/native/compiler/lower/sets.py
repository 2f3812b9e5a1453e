"""Sets: comprehensions, operations, comparison and size."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import reduce
from itertools import chain, takewhile

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.order_bounds import passed_orders
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import Opening, all_choices, exists, nested
from quorate.native.compiler.lower.context import Lowering
from quorate.native.compiler.lower.membership import has_item
from quorate.native.compiler.lower.values import (
    Lowered,
    add_item,
    after,
    all_named,
    built,
    convert,
    count_of,
    each_item,
    equal,
    every_item,
    named,
)


def set_of(lower: Lowering, expr: ir.SetOf) -> Lowered:
    """The value of a set comprehension."""
    match expr:
        case ir.SetOf((ir.Binder(type=ty.Entry(), domain=ir.SetOf((_,), None) as entries),)) if not (
            lower.unrolling or passed_orders(lower.encoding.analysis.spec, expr)
        ):
            return _of_new_entries(lower, expr, entries)
    openings = all_choices(lower, expr.binders, expr.where)
    item = lower.value(expr.item)
    shape = lower.encoding.shapes.set_of(item.shape)
    lets = [*takewhile(lambda opening: isinstance(opening, c.Let), openings)]
    match openings[len(lets) :]:
        case [c.Loop(name, source), *tests] if item.code is name and not sh.is_wide(shape):
            return after(lets, Lowered(shape, c.Filter(name, source, exists(tests, c.TRUE), not lower.total(expr))))
    return built(shape, "set", lambda row: nested(openings, (add_item(row, 0, shape, item),)))


def _of_new_entries(lower: Lowering, expr: ir.SetOf, entries: ir.SetOf) -> Lowered:
    """A comprehension over the entries of a new sparse map. Neither these nor the union of their keys are built.

    The order of the keys does not matter, because all failures are alike: none is the end of an order.
    """
    (key,), (entry,) = entries.binders, expr.binders
    match key.domain:
        case ir.Binary("union", changed, old):
            keys = [replace(key, domain=old), replace(key, domain=changed)]
        case _:
            keys = [key]
    parts = []
    for each in keys:
        loops = all_choices(lower, [each], None)
        let, lower.names[entry.uid] = named(lower.value(entries.item), "entry")
        parts.append(([*loops, *let, *all_choices(lower, (), expr.where)], lower.value(expr.item)))
    return _collected(lower, parts)


def _collected(lower: Lowering, parts: Sequence[tuple[Sequence[Opening], Lowered]]) -> Lowered:
    """The set of the items that several loops give."""
    shape = lower.encoding.shapes.set_of(reduce(sh.join, (item.shape for _, item in parts)))

    def fill(row: c.Name) -> c.Body:
        loops = (nested(openings, (add_item(row, 0, shape, convert(item, shape.item)),)) for openings, item in parts)
        return tuple(chain(*loops))

    return built(shape, "map", fill)


def materialized(lower: Lowering, expr: ir.BagItems | ir.Heads | ir.Interval | ir.Subsets) -> Lowered:
    """A set for which `choices.elements` has a loop."""
    assert isinstance(expr.type, ty.Set)
    binder = ir.Binder("item", expr.type.item, expr, expr.span)
    item = ir.Local(type=binder.type, span=expr.span, name="item", uid=binder.uid)
    return set_of(lower, ir.SetOf((binder,), None, item, type=expr.type, span=expr.span))


def set_literal(lower: Lowering, items: list[Lowered]) -> Lowered:
    """The set of these values."""
    item: sh.Shape = sh.Nothing()
    for value in items:
        item = sh.join(item, value.shape)
    shape = lower.encoding.shapes.set_of(item)
    items = [convert(value, item) for value in items]
    if sh.is_wide(shape):
        return built(shape, "set", lambda row: [add_item(row, 0, shape, value) for value in items])
    mask: c.Term = c.ZERO
    for value in items:
        mask = mask | c.TRUE << value.code
    return Lowered(shape, mask)


def combined(lower: Lowering, operator: str, left: ir.Expr, right: ir.Expr) -> Lowered:
    """Union, intersection or difference."""
    match operator, left, right:
        case "union", ir.SetOf(type=ty.Set(ty.Entry())), ir.If(stored, ir.SetLiteral((entry,)), ir.SetLiteral(())):
            return _with_entry(lower, left, stored, entry)
    a, b = lower.set_value(left), lower.set_value(right)
    shape = sh.join(a.shape, b.shape)
    assert isinstance(shape, sh.Collection)
    a, b = convert(a, shape), convert(b, shape)
    if not sh.is_wide(shape):
        return Lowered(shape, c.operation({"union": "|", "intersect": "&", "minus": "&~"}[operator], a.term, b.term))
    if shape.capacity is not None:
        return _combined_lists(operator, shape, a, b)
    function = {"union": "join_row", "intersect": "meet_row", "minus": "less_row"}[operator]
    return built(shape, "set", lambda row: [c.Do(c.operation(function, row, b.term, sh.bits(shape)))], start=a)


def _with_entry(lower: Lowering, others: ir.SetOf, stored: ir.Expr, entry: ir.Expr) -> Lowered:
    """The update of a sparse map in one pass: the other entries, and the new one if it is `stored`."""
    openings = all_choices(lower, others.binders, others.where)
    old, test, new = lower.value(others.item), lower.condition(stored), lower.value(entry)
    return _collected(lower, [(openings, old), ([c.When(test, ())], new)])


def _combined_lists(operator: str, shape: sh.Collection, a: Lowered, b: Lowered) -> Lowered:
    if operator == "union":
        return built(shape, "set", lambda row: each_item(b, lambda item: [add_item(row, 0, shape, item)]), start=a)
    lets, (a, b) = all_named([a, b], "set")

    def keep(row: c.Name, item: Lowered) -> c.Body:
        test = has_item(b, item)
        return (c.When(test if operator == "intersect" else c.negated(test), (add_item(row, 0, shape, item),)),)

    return after(lets, built(shape, "set", lambda row: each_item(a, lambda item: keep(row, item))))


# --- comparison and size ----------------------------------------------------------------------------


def subset(lower: Lowering, left: ir.Expr, right: ir.Expr) -> c.Term:
    """Whether all elements of one set or quorum are in another."""
    a, b = lower.set_value(left), lower.set_value(right)
    shape = sh.join(a.shape, b.shape)
    assert isinstance(shape, sh.Collection)
    if shape.capacity is not None:
        lets, (a, b) = all_named([a, b], "set")
        return c.Block(lets, every_item(a, lambda item: has_item(b, item)))
    a, b = convert(a, shape), convert(b, shape)
    if sh.is_wide(shape):
        return c.operation("inside_row", a.term, b.term, sh.bits(shape))
    return c.operation("==", c.operation("&~", a.term, b.term), 0)


def equality(lower: Lowering, left: ir.Expr, right: ir.Expr) -> c.Term:
    """Whether two expressions have the same value."""
    a = lower.value(left)
    if isinstance(a.shape, sh.Collection) and right == ir.SetLiteral(items=(), type=right.type, span=right.span):
        return _is_empty(a)
    return equal(a, lower.value(right))


def _is_empty(whole: Lowered) -> c.Term:
    shape = whole.shape
    assert isinstance(shape, sh.Collection)
    if shape.capacity is not None:
        return c.operation("==", whole.length.term, 0)
    return (
        c.negated(c.operation("any_bit", whole.term, sh.bits(shape)))
        if sh.is_wide(shape)
        else c.operation("==", whole.term, 0)
    )


def size_of(lower: Lowering, operand: ir.Expr) -> Lowered:
    """The number of elements of a set or quorum."""
    match operand:
        case ir.Binary(operator="union", left=left, right=ir.SetLiteral(items=(item,))):
            let, whole = named(lower.set_value(left), "set")
            count, old = count_of(whole), has_item(whole, lower.value(item))
            assert isinstance(count.shape, sh.Integer)
            more = count.term + c.Select(old, c.ZERO, c.TRUE)
            return after(let, Lowered(sh.Integer(0, count.shape.high + 1), more))
        case _:
            return count_of(lower.set_value(operand))
