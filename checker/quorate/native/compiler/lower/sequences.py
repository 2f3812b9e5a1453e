"""Maps, sequences, bags and queues: access to their items, and modified copies."""

from dataclasses import replace
from typing import assert_never

from quorate.bounds import EndOf
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.choices import choice_loops, loop_over_elements, nest_body
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import (
    LoweredValue,
    add_item,
    always_fits,
    bind_name,
    bind_names,
    build_value,
    convert,
    fits,
    for_each_item,
    item_at,
    list_call,
    put,
    put_length,
    with_statements,
)

_MAX_BITS = 1 << 19
"""The greatest size of a sequence that grows, since it is on the stack."""

# --- items of maps and sequences --------------------------------------------------------------------


def has_key(whole: LoweredValue, key: LoweredValue) -> c.Term:
    """Whether a map or sequence has an item with this key."""
    if isinstance(whole.shape, sh.Mapping):
        return fits(key, whole.shape.key)
    position = _position(key)
    return c.conjunction(c.operation("<=", 1, position), c.operation("<=", position, whole.length.term))


def item_offset(shape: sh.Shape, key: LoweredValue) -> c.Term:
    """The first bit of the item with this key, which must exist."""
    assert isinstance(shape, sh.Mapping | sh.Sequence)
    return item_at(shape, convert(key, shape.key).code if isinstance(shape, sh.Mapping) else _position(key))


def _position(key: LoweredValue) -> c.Term:
    """A position in a sequence as an integer. For an order, it is the position of the element."""
    return key.term if isinstance(key.shape, sh.Integer) else c.operation(c.SIGNED, key.term)


def item_shape(shape: sh.Shape) -> sh.Shape:
    """The shape of the items of a map or sequence."""
    assert isinstance(shape, sh.Mapping | sh.Sequence)
    return shape.value if isinstance(shape, sh.Mapping) else shape.item


def item(lower: LoweringContext, whole: LoweredValue, key: LoweredValue) -> LoweredValue:
    """The item of a map at a key, or of a sequence at a position."""
    if isinstance(whole.shape, sh.Mapping) and always_fits(key.shape, whole.shape.key):
        return whole.part(item_offset(whole.shape, key), whole.shape.value)
    let_whole, whole = bind_name(whole, "row")
    let_key, key = bind_name(key, "key")
    found = whole.part(item_offset(whole.shape, key), item_shape(whole.shape))
    return with_statements([*let_whole, *let_key], lower.defined_if(has_key(whole, key), found))


def with_item(lower: LoweringContext, whole: LoweredValue, key: LoweredValue, new: LoweredValue) -> LoweredValue:
    """A map or sequence with one item replaced. The new value is computed after the check that the item exists."""
    let_whole, whole = bind_name(whole, "row")
    let_key, key = bind_name(key, "key")
    part = sh.join(item_shape(whole.shape), new.shape)
    if isinstance(whole.shape, sh.Mapping):
        shape: sh.Mapping | sh.Sequence = sh.Mapping(whole.shape.key, part)
    else:
        assert isinstance(whole.shape, sh.Sequence)
        shape = sh.Sequence(whole.shape.index, part, whole.shape.longest)
    changed = build_value(
        shape,
        "changed",
        lambda row: [put(row, item_offset(shape, key), convert(new, part), blank=False)],
        start=convert(whole, shape),
    )
    return with_statements([*let_whole, *let_key], lower.defined_if(has_key(whole, key), changed))


# --- whole maps and sequences -----------------------------------------------------------------------


def map_of(lower: LoweringContext, binder: ir.Binder, body: ir.Expr) -> LoweredValue:
    """The map from each key to the value of the body."""
    openings = choice_loops(lower, binder)
    key, value = lower.names[binder.uid], lower.value(body)
    shape = sh.Mapping(key.shape, value.shape)
    if binder.uid not in free_uids(body) and sh.size(key.shape) > 0 and not sh.is_wide(shape):
        return constant_map(shape, value)
    return build_value(shape, "map", lambda row: nest_body(openings, (put(row, item_at(shape, key.code), value),)))


def constant_map(shape: sh.Mapping, value: LoweredValue) -> LoweredValue:
    """The map with this value for all keys. It must fit into a word."""
    ones = sum(1 << sh.bits(shape.value) * key for key in range(sh.size(shape.key)))
    return LoweredValue(shape, c.operation(c.WORD, value.code) * ones)


def sequence(lower: LoweringContext, expr: ir.SeqLiteral, items: list[LoweredValue]) -> LoweredValue:
    """The sequence of these items."""
    assert isinstance(expr.type, ty.Seq)
    part: sh.Shape = sh.EmptyShape()
    for value in items:
        part = sh.join(part, value.shape)
    shape = sh.Sequence(
        lower.encoding.shapes.shape_of(expr.type.index), part, lower.encoding.domains.max_length(expr.type)
    )
    shape = _shape_for_length(expr, shape, len(items))
    kept = items[: shape.longest]

    def fill(row: c.Name) -> c.Body:
        places = [item_at(shape, c.Constant(i)) for i in range(1, len(kept) + 1)]
        filled = [put(row, at, convert(value, part)) for at, value in zip(places, kept, strict=True)]
        return (*filled, put_length(row, shape, c.Constant(len(kept))))

    whole = build_value(shape, "sequence", fill)
    if len(items) <= shape.longest:
        return whole
    lets, _ = bind_names(items, "item")
    return with_statements([*lets, _require_length(lower, shape, c.Constant(0))], whole)


def _shape_for_length(expr: ir.Expr, shape: sh.Sequence, needed: int) -> sh.Sequence:
    """The shape of a new sequence with at most this length. Only one over an unbounded type grows."""
    if needed <= shape.longest or not ty.is_unbounded_sequence(expr.type):
        return shape
    if needed * max(1, sh.bits(shape.item)) > _MAX_BITS:
        raise UnsupportedError(f"`{expr.span.text}` may have {needed:,} items")
    return replace(shape, longest=needed)


def _require_length(lower: LoweringContext, shape: sh.Sequence, short: c.Term) -> c.IfStatement:
    """End the evaluation unless the condition `short` holds."""
    if isinstance(shape.index, sh.FiniteShape) and isinstance(shape.index.type, ty.Order):
        return lower.cut_unless(short, EndOf(shape.index.type.name))
    return lower.fail_unless(short)


def lower_append(lower: LoweringContext, expr: ir.Append, whole: LoweredValue, new: LoweredValue) -> LoweredValue:
    """A sequence with one more item."""
    assert isinstance(whole.shape, sh.Sequence)
    shape = sh.Sequence(whole.shape.index, sh.join(whole.shape.item, new.shape), whole.shape.longest)
    shape = _shape_for_length(expr, shape, shape.longest + 1)
    let_whole, whole = bind_name(convert(whole, shape), "row")
    let_new, new = bind_name(convert(new, shape.item), "item")
    let_length, length = bind_name(whole.length, "length")
    longer = length.term + 1
    fits_in = _require_length(lower, shape, c.operation("<", length.term, shape.longest))
    result = build_value(
        shape,
        "longer",
        lambda row: (put(row, item_at(shape, longer), new), put_length(row, shape, longer)),
        start=whole,
    )
    return with_statements([*let_whole, *let_new, *let_length, fits_in], result)


def prefix(lower: LoweringContext, whole: LoweredValue, end: LoweredValue) -> LoweredValue:
    """The first items of a sequence."""
    shape = whole.shape
    assert isinstance(shape, sh.Sequence)
    let_whole, whole = bind_name(whole, "row")
    let_end, end = bind_name(end, "end")
    last, index = _position(end), c.Name("i", c.WORD)
    at = item_at(shape, index)
    short = c.conjunction(c.operation("<=", 0, last), c.operation("<=", last, whole.length.term))

    def fill(row: c.Name) -> c.Body:
        copy = put(row, at, whole.part(at, shape.item))
        return c.Loop(index, c.Range(c.Constant(1), last + 1), (copy,)), put_length(row, shape, last)

    return with_statements([*let_whole, *let_end], lower.defined_if(short, build_value(shape, "prefix", fill)))


def suffix(lower: LoweringContext, whole: LoweredValue, start: LoweredValue) -> LoweredValue:
    """The last items of a sequence."""
    shape = whole.shape
    assert isinstance(shape, sh.Sequence)
    lets, (whole, start) = bind_names([whole, start], "operand")
    dropped, length = _position(start) - 1, whole.length.term
    inside = c.conjunction(c.operation("<=", 0, dropped), c.operation("<=", dropped, length))

    def fill(row: c.Name) -> c.Body:
        return _copy_items(row, shape, c.ZERO, whole, dropped, length - dropped), put_length(
            row, shape, length - dropped
        )

    return with_statements(lets, lower.defined_if(inside, build_value(shape, "suffix", fill)))


def lower_concat(lower: LoweringContext, expr: ir.Concat, left: LoweredValue, right: LoweredValue) -> LoweredValue:
    """The items of one sequence, then those of another."""
    assert isinstance(left.shape, sh.Sequence) and isinstance(right.shape, sh.Sequence)
    shape = replace(left.shape, item=sh.join(left.shape.item, right.shape.item))
    shape = _shape_for_length(expr, shape, shape.longest + right.shape.longest)
    operands = [convert(left, shape), convert(right, replace(right.shape, item=shape.item))]
    lets, (left, right) = bind_names(operands, "operand")
    first, second = left.length.term, right.length.term

    def fill(row: c.Name) -> c.Body:
        return _copy_items(row, shape, first, right, c.ZERO, second), put_length(row, shape, first + second)

    fits_in = _require_length(lower, shape, c.operation("<=", first + second, shape.longest))
    return with_statements([*lets, fits_in], build_value(shape, "joined", fill, start=left))


def _copy_items(
    row: c.Name, place: sh.Sequence, to: c.Term, whole: LoweredValue, start: c.Term, count: c.Term
) -> c.Loop:
    """Copy the `count` items after position `start` of a sequence to the blank positions after `to` of a row."""
    shape, index = whole.shape, c.Name("i", c.SIGNED)
    assert isinstance(shape, sh.Sequence)
    copy = put(row, item_at(place, index + to), whole.part(item_at(shape, index + start), shape.item))
    return c.Loop(index, c.Range(c.Constant(1), count + 1), (copy,))


# --- bags and queues --------------------------------------------------------------------------------

type NetworkChange = ir.BagWith | ir.BagWithAll | ir.BagWithout | ir.Enqueue | ir.Dequeue


def changed_container(expr: NetworkChange) -> ir.Expr:
    """The bag or queue that is changed."""
    return expr.queue if isinstance(expr, ir.Enqueue | ir.Dequeue) else expr.bag


def lower_network_change(lower: LoweringContext, expr: NetworkChange) -> LoweredValue:
    """A bag or queue with messages added or removed."""
    whole = lower.value(changed_container(expr))
    return build_value(
        whole.shape, "messages", lambda row: change_in_place(lower, row, c.Constant(0), whole.shape, expr), start=whole
    )


def change_in_place(lower: LoweringContext, to: c.Term, at: c.Term, shape: sh.Shape, expr: NetworkChange) -> c.Body:
    """Add or remove messages in place."""
    assert isinstance(shape, sh.Multiset | sh.Queue)
    match expr:
        case ir.BagWith(message=message):
            return (add_item(to, at, shape, lower.fit_to_shape(lower.value(message), shape.item)),)
        case ir.BagWithAll(messages=messages):
            assert isinstance(messages.type, ty.Set)
            binder = ir.Binder("m", messages.type.item, messages, messages.span)
            openings, new = loop_over_elements(lower, messages, binder)
            return nest_body(openings, (add_item(to, at, shape, lower.fit_to_shape(new, shape.item)),))
        case ir.BagWithout(message=message):
            old = convert(lower.value(message), shape.item)
            return (c.CallStatement(list_call("list_drop", c.Part(to, at), shape, old.row)),)
        case ir.Enqueue(message=message):
            assert isinstance(shape, sh.Queue)
            return (add_item(to, at, shape, _tag_message(lower, shape, lower.value(message))),)
        case ir.Dequeue():
            return (c.CallStatement(list_call("list_remove", c.Part(to, at), shape, 0)),)
        case _:
            assert_never(expr)


def _tag_message(lower: LoweringContext, shape: sh.Queue, message: LoweredValue) -> LoweredValue:
    """A message as an item of a queue."""
    assert isinstance(message.shape, sh.Tuple)
    kind = next(i for i, k in enumerate(shape.kinds) if k.type == message.shape.type)
    value = lower.fit_to_shape(message, shape.kinds[kind])
    tag = LoweredValue(sh.Integer(0, len(shape.kinds) - 1), c.Constant(kind, c.SIGNED))
    return build_value(shape.item, "message", lambda row: (put(row, 0, value), put(row, shape.item.payload, tag)))


def queue_length(lower: LoweringContext, operand: ir.Expr) -> LoweredValue:
    """The number of messages in a queue, a bag, or a map of queues."""
    match operand:
        case ir.BagWith(bag=inner) | ir.Enqueue(queue=inner):
            return _add_to_count(queue_length(lower, inner), 1)
        case ir.Dequeue(queue=inner):
            return _add_to_count(queue_length(lower, inner), -1)
        case _:
            return _count_messages(lower.value(operand))


def _add_to_count(count: LoweredValue, by: int) -> LoweredValue:
    assert isinstance(count.shape, sh.Integer)
    return LoweredValue(sh.Integer(max(0, count.shape.low + by), count.shape.high + by), count.term + by)


def _count_messages(whole: LoweredValue) -> LoweredValue:
    if isinstance(whole.shape, sh.Multiset | sh.Queue):
        return whole.length
    total = c.Name("messages", c.SIGNED)
    loop = for_each_item(whole, lambda part: [c.Assign(total, total + _count_messages(part).term)])
    return LoweredValue(sh.Integer(0, 1 << 40), c.Block((c.Declare(total, c.Constant(0)), *loop), total))
