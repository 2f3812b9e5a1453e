"""Sets: comprehensions, operations, comparison and size."""

from collections.abc import Sequence
from dataclasses import replace
from functools import reduce
from itertools import chain, takewhile

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.order_bounds import passed_orders
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import Opening, all_choice_loops, exists, nest_body
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.membership import has_item
from quorate.native.compiler.lower.values import (
    LoweredValue,
    add_item,
    bind_name,
    bind_names,
    build_value,
    convert,
    count_of,
    equal,
    every_item,
    for_each_item,
    with_statements,
)


def set_of(lower: LoweringContext, expr: ir.SetOf) -> LoweredValue:
    """The value of a set comprehension."""
    match expr:
        case ir.SetOf((ir.Binder(type=ty.Entry(), domain=ir.SetOf((_,), None) as entries),)) if not (
            lower.unrolling or passed_orders(lower.encoding.analysis.spec, expr)
        ):
            return _set_over_new_entries(lower, expr, entries)
    openings = all_choice_loops(lower, expr.binders, expr.where)
    item = lower.value(expr.item)
    shape = lower.encoding.shapes.set_of(item.shape)
    lets = [*takewhile(lambda opening: isinstance(opening, c.Let), openings)]
    match openings[len(lets) :]:
        case [c.Loop(name, source), *tests] if item.code is name and not sh.is_wide(shape):
            return with_statements(
                lets, LoweredValue(shape, c.Filter(name, source, exists(tests, c.TRUE), not lower.is_total(expr)))
            )
    return build_value(shape, "set", lambda row: nest_body(openings, (add_item(row, 0, shape, item),)))


def _set_over_new_entries(lower: LoweringContext, expr: ir.SetOf, entries: ir.SetOf) -> LoweredValue:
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
        loops = all_choice_loops(lower, [each], None)
        let, lower.names[entry.uid] = bind_name(lower.value(entries.item), "entry")
        parts.append(([*loops, *let, *all_choice_loops(lower, (), expr.where)], lower.value(expr.item)))
    return _collect_into_set(lower, parts)


def _collect_into_set(lower: LoweringContext, parts: Sequence[tuple[Sequence[Opening], LoweredValue]]) -> LoweredValue:
    """The set of the items that several loops give."""
    shape = lower.encoding.shapes.set_of(reduce(sh.join, (item.shape for _, item in parts)))

    def fill(row: c.Name) -> c.Body:
        loops = (nest_body(openings, (add_item(row, 0, shape, convert(item, shape.item)),)) for openings, item in parts)
        return tuple(chain(*loops))

    return build_value(shape, "map", fill)


def materialize_set(lower: LoweringContext, expr: ir.BagItems | ir.Heads | ir.Interval | ir.Subsets) -> LoweredValue:
    """A set for which `choices.loop_over_elements` has a loop."""
    assert isinstance(expr.type, ty.Set)
    binder = ir.Binder("item", expr.type.item, expr, expr.span)
    item = ir.Local(type=binder.type, span=expr.span, name="item", uid=binder.uid)
    return set_of(lower, ir.SetOf((binder,), None, item, type=expr.type, span=expr.span))


def set_literal(lower: LoweringContext, items: list[LoweredValue]) -> LoweredValue:
    """The set of these values."""
    item: sh.Shape = sh.EmptyShape()
    for value in items:
        item = sh.join(item, value.shape)
    shape = lower.encoding.shapes.set_of(item)
    items = [convert(value, item) for value in items]
    if sh.is_wide(shape):
        return build_value(shape, "set", lambda row: [add_item(row, 0, shape, value) for value in items])
    mask: c.Term = c.ZERO
    for value in items:
        mask = mask | c.TRUE << value.code
    return LoweredValue(shape, mask)


def lower_set_operation(lower: LoweringContext, operator: str, left: ir.Expr, right: ir.Expr) -> LoweredValue:
    """Union, intersection or difference."""
    match operator, left, right:
        case "union", ir.SetOf(type=ty.Set(ty.Entry())), ir.If(stored, ir.SetLiteral((entry,)), ir.SetLiteral(())):
            return _with_entry(lower, left, stored, entry)
    a, b = lower.set_value(left), lower.set_value(right)
    shape = sh.join(a.shape, b.shape)
    assert isinstance(shape, sh.Collection)
    a, b = convert(a, shape), convert(b, shape)
    if not sh.is_wide(shape):
        return LoweredValue(
            shape, c.operation({"union": "|", "intersect": "&", "minus": "&~"}[operator], a.term, b.term)
        )
    if shape.capacity is not None:
        return _combine_lists(operator, shape, a, b)
    function = {"union": "join_row", "intersect": "meet_row", "minus": "less_row"}[operator]
    return build_value(
        shape, "set", lambda row: [c.CallStatement(c.operation(function, row, b.term, sh.bits(shape)))], start=a
    )


def _with_entry(lower: LoweringContext, others: ir.SetOf, stored: ir.Expr, entry: ir.Expr) -> LoweredValue:
    """The update of a sparse map in one pass: the other entries, and the new one if it is `stored`."""
    openings = all_choice_loops(lower, others.binders, others.where)
    old, test, new = lower.value(others.item), lower.condition(stored), lower.value(entry)
    return _collect_into_set(lower, [(openings, old), ([c.IfStatement(test, ())], new)])


def _combine_lists(operator: str, shape: sh.Collection, a: LoweredValue, b: LoweredValue) -> LoweredValue:
    if operator == "union":
        return build_value(
            shape, "set", lambda row: for_each_item(b, lambda item: [add_item(row, 0, shape, item)]), start=a
        )
    lets, (a, b) = bind_names([a, b], "set")

    def keep(row: c.Name, item: LoweredValue) -> c.Body:
        test = has_item(b, item)
        return (c.IfStatement(test if operator == "intersect" else c.negation(test), (add_item(row, 0, shape, item),)),)

    return with_statements(lets, build_value(shape, "set", lambda row: for_each_item(a, lambda item: keep(row, item))))


# --- comparison and size ----------------------------------------------------------------------------


def subset(lower: LoweringContext, left: ir.Expr, right: ir.Expr) -> c.Term:
    """Whether all elements of one set or quorum are in another."""
    a, b = lower.set_value(left), lower.set_value(right)
    shape = sh.join(a.shape, b.shape)
    assert isinstance(shape, sh.Collection)
    if shape.capacity is not None:
        lets, (a, b) = bind_names([a, b], "set")
        return c.Block(lets, every_item(a, lambda item: has_item(b, item)))
    a, b = convert(a, shape), convert(b, shape)
    if sh.is_wide(shape):
        return c.operation("inside_row", a.term, b.term, sh.bits(shape))
    return c.operation("==", c.operation("&~", a.term, b.term), 0)


def equality(lower: LoweringContext, left: ir.Expr, right: ir.Expr) -> c.Term:
    """Whether two expressions have the same value."""
    a = lower.value(left)
    if isinstance(a.shape, sh.Collection) and right == ir.SetLiteral(items=(), type=right.type, span=right.span):
        return _is_empty(a)
    return equal(a, lower.value(right))


def _is_empty(whole: LoweredValue) -> c.Term:
    shape = whole.shape
    assert isinstance(shape, sh.Collection)
    if shape.capacity is not None:
        return c.operation("==", whole.length.term, 0)
    return (
        c.negation(c.operation("any_bit", whole.term, sh.bits(shape)))
        if sh.is_wide(shape)
        else c.operation("==", whole.term, 0)
    )


def size_of(lower: LoweringContext, operand: ir.Expr) -> LoweredValue:
    """The number of elements of a set or quorum."""
    match operand:
        case ir.Binary(operator="union", left=left, right=ir.SetLiteral(items=(item,))):
            let, whole = bind_name(lower.set_value(left), "set")
            count, old = count_of(whole), has_item(whole, lower.value(item))
            assert isinstance(count.shape, sh.Integer)
            more = count.term + c.Select(old, c.ZERO, c.TRUE)
            return with_statements(let, LoweredValue(sh.Integer(0, count.shape.high + 1), more))
        case _:
            return count_of(lower.set_value(operand))
