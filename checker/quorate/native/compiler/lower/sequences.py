"""Maps, sequences, bags and queues: access to their items, and modified copies."""

from __future__ import annotations

from dataclasses import replace
from typing import TypeAlias, assert_never

from quorate.bounds import EndOf
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import choices, elements, nested
from quorate.native.compiler.lower.context import Lowering
from quorate.native.compiler.lower.values import (
    Lowered,
    add_item,
    after,
    all_named,
    always_fits,
    built,
    convert,
    each_item,
    fits,
    item_at,
    named,
    on_list,
    put,
    put_length,
)

_MOST_BITS = 1 << 19
"""The greatest size of a sequence that grows, since it is on the stack."""

# --- items of maps and sequences --------------------------------------------------------------------


def has_place(whole: Lowered, key: Lowered) -> c.Term:
    """Whether a map or sequence has an item with this key."""
    if isinstance(whole.shape, sh.Mapping):
        return fits(key, whole.shape.key)
    position = _position(key)
    return c.both(c.operation("<=", 1, position), c.operation("<=", position, whole.length.term))


def place_of(shape: sh.Shape, key: Lowered) -> c.Term:
    """The first bit of the item with this key, which must exist."""
    assert isinstance(shape, sh.Mapping | sh.Sequence)
    return item_at(shape, convert(key, shape.key).code if isinstance(shape, sh.Mapping) else _position(key))


def _position(key: Lowered) -> c.Term:
    """A position in a sequence as an integer. For an order, it is the position of the element."""
    return key.term if isinstance(key.shape, sh.Integer) else c.operation(c.SIGNED, key.term)


def item_shape(shape: sh.Shape) -> sh.Shape:
    """The shape of the items of a map or sequence."""
    assert isinstance(shape, sh.Mapping | sh.Sequence)
    return shape.value if isinstance(shape, sh.Mapping) else shape.item


def item(lower: Lowering, whole: Lowered, key: Lowered) -> Lowered:
    """The item of a map at a key, or of a sequence at a position."""
    if isinstance(whole.shape, sh.Mapping) and always_fits(key.shape, whole.shape.key):
        return whole.part(place_of(whole.shape, key), whole.shape.value)
    let_whole, whole = named(whole, "row")
    let_key, key = named(key, "key")
    found = whole.part(place_of(whole.shape, key), item_shape(whole.shape))
    return after([*let_whole, *let_key], lower.checked(has_place(whole, key), found))


def with_item(lower: Lowering, whole: Lowered, key: Lowered, new: Lowered) -> Lowered:
    """A map or sequence with one item replaced. The new value is computed after the check that the item exists."""
    let_whole, whole = named(whole, "row")
    let_key, key = named(key, "key")
    part = sh.join(item_shape(whole.shape), new.shape)
    if isinstance(whole.shape, sh.Mapping):
        shape: sh.Mapping | sh.Sequence = sh.Mapping(whole.shape.key, part)
    else:
        assert isinstance(whole.shape, sh.Sequence)
        shape = sh.Sequence(whole.shape.index, part, whole.shape.longest)
    changed = built(
        shape,
        "changed",
        lambda row: [put(row, place_of(shape, key), convert(new, part), blank=False)],
        start=convert(whole, shape),
    )
    return after([*let_whole, *let_key], lower.checked(has_place(whole, key), changed))


# --- whole maps and sequences -----------------------------------------------------------------------


def map_of(lower: Lowering, binder: ir.Binder, body: ir.Expr) -> Lowered:
    """The map from each key to the value of the body."""
    openings = choices(lower, binder)
    key, value = lower.names[binder.uid], lower.value(body)
    shape = sh.Mapping(key.shape, value.shape)
    if binder.uid not in free_uids(body) and sh.size(key.shape) > 0 and not sh.is_wide(shape):
        return same_everywhere(shape, value)
    return built(shape, "map", lambda row: nested(openings, (put(row, item_at(shape, key.code), value),)))


def same_everywhere(shape: sh.Mapping, value: Lowered) -> Lowered:
    """The map with this value for all keys. It must fit into a word."""
    ones = sum(1 << sh.bits(shape.value) * key for key in range(sh.size(shape.key)))
    return Lowered(shape, c.operation(c.WORD, value.code) * ones)


def sequence(lower: Lowering, expr: ir.SeqLiteral, items: list[Lowered]) -> Lowered:
    """The sequence of these items."""
    assert isinstance(expr.type, ty.Seq)
    part: sh.Shape = sh.Nothing()
    for value in items:
        part = sh.join(part, value.shape)
    shape = sh.Sequence(lower.encoding.shapes.of(expr.type.index), part, lower.encoding.domains.max_length(expr.type))
    shape = _with_room(expr, shape, len(items))
    kept = items[: shape.longest]

    def fill(row: c.Name) -> c.Body:
        places = [item_at(shape, c.Constant(i)) for i in range(1, len(kept) + 1)]
        filled = [put(row, at, convert(value, part)) for at, value in zip(places, kept, strict=True)]
        return (*filled, put_length(row, shape, c.Constant(len(kept))))

    whole = built(shape, "sequence", fill)
    if len(items) <= shape.longest:
        return whole
    lets, _ = all_named(items, "item")
    return after([*lets, _too_long(lower, shape, c.Constant(0))], whole)


def _with_room(expr: ir.Expr, shape: sh.Sequence, needed: int) -> sh.Sequence:
    """The shape of a new sequence with at most this length. Only one over an unbounded type grows."""
    if needed <= shape.longest or not ty.is_unbounded_sequence(expr.type):
        return shape
    if needed * max(1, sh.bits(shape.item)) > _MOST_BITS:
        raise sh.Unsupported(f"`{expr.span.text}` may have {needed:,} items")
    return replace(shape, longest=needed)


def _too_long(lower: Lowering, shape: sh.Sequence, short: c.Term) -> c.When:
    """End the evaluation unless the condition `short` holds."""
    if isinstance(shape.index, sh.Finite) and isinstance(shape.index.type, ty.Order):
        return lower.cut_unless(short, EndOf(shape.index.type.name))
    return lower.fail_unless(short)


def appended(lower: Lowering, expr: ir.Append, whole: Lowered, new: Lowered) -> Lowered:
    """A sequence with one more item."""
    assert isinstance(whole.shape, sh.Sequence)
    shape = sh.Sequence(whole.shape.index, sh.join(whole.shape.item, new.shape), whole.shape.longest)
    shape = _with_room(expr, shape, shape.longest + 1)
    let_whole, whole = named(convert(whole, shape), "row")
    let_new, new = named(convert(new, shape.item), "item")
    let_length, length = named(whole.length, "length")
    longer = length.term + 1
    fits_in = _too_long(lower, shape, c.operation("<", length.term, shape.longest))
    result = built(
        shape,
        "longer",
        lambda row: (put(row, item_at(shape, longer), new), put_length(row, shape, longer)),
        start=whole,
    )
    return after([*let_whole, *let_new, *let_length, fits_in], result)


def prefix(lower: Lowering, whole: Lowered, end: Lowered) -> Lowered:
    """The first items of a sequence."""
    shape = whole.shape
    assert isinstance(shape, sh.Sequence)
    let_whole, whole = named(whole, "row")
    let_end, end = named(end, "end")
    last, index = _position(end), c.Name("i", c.WORD)
    at = item_at(shape, index)
    short = c.both(c.operation("<=", 0, last), c.operation("<=", last, whole.length.term))

    def fill(row: c.Name) -> c.Body:
        copy = put(row, at, whole.part(at, shape.item))
        return c.Loop(index, c.Range(c.Constant(1), last + 1), (copy,)), put_length(row, shape, last)

    return after([*let_whole, *let_end], lower.checked(short, built(shape, "prefix", fill)))


def suffix(lower: Lowering, whole: Lowered, start: Lowered) -> Lowered:
    """The last items of a sequence."""
    shape = whole.shape
    assert isinstance(shape, sh.Sequence)
    lets, (whole, start) = all_named([whole, start], "operand")
    dropped, length = _position(start) - 1, whole.length.term
    inside = c.both(c.operation("<=", 0, dropped), c.operation("<=", dropped, length))

    def fill(row: c.Name) -> c.Body:
        return _copied(row, shape, c.ZERO, whole, dropped, length - dropped), put_length(row, shape, length - dropped)

    return after(lets, lower.checked(inside, built(shape, "suffix", fill)))


def concatenated(lower: Lowering, expr: ir.Concat, left: Lowered, right: Lowered) -> Lowered:
    """The items of one sequence, then those of another."""
    assert isinstance(left.shape, sh.Sequence) and isinstance(right.shape, sh.Sequence)
    shape = replace(left.shape, item=sh.join(left.shape.item, right.shape.item))
    shape = _with_room(expr, shape, shape.longest + right.shape.longest)
    operands = [convert(left, shape), convert(right, replace(right.shape, item=shape.item))]
    lets, (left, right) = all_named(operands, "operand")
    first, second = left.length.term, right.length.term

    def fill(row: c.Name) -> c.Body:
        return _copied(row, shape, first, right, c.ZERO, second), put_length(row, shape, first + second)

    fits_in = _too_long(lower, shape, c.operation("<=", first + second, shape.longest))
    return after([*lets, fits_in], built(shape, "joined", fill, start=left))


def _copied(row: c.Name, place: sh.Sequence, to: c.Term, whole: Lowered, start: c.Term, count: c.Term) -> c.Loop:
    """Copy the `count` items after position `start` of a sequence to the blank positions after `to` of a row."""
    shape, index = whole.shape, c.Name("i", c.SIGNED)
    assert isinstance(shape, sh.Sequence)
    copy = put(row, item_at(place, index + to), whole.part(item_at(shape, index + start), shape.item))
    return c.Loop(index, c.Range(c.Constant(1), count + 1), (copy,))


# --- bags and queues --------------------------------------------------------------------------------

NetworkChange: TypeAlias = ir.BagWith | ir.BagWithAll | ir.BagWithout | ir.Enqueue | ir.Dequeue


def before(expr: NetworkChange) -> ir.Expr:
    """The bag or queue that is changed."""
    return expr.queue if isinstance(expr, ir.Enqueue | ir.Dequeue) else expr.bag


def changed(lower: Lowering, expr: NetworkChange) -> Lowered:
    """A bag or queue with messages added or removed."""
    whole = lower.value(before(expr))
    return built(whole.shape, "messages", lambda row: change(lower, row, c.Constant(0), whole.shape, expr), start=whole)


def change(lower: Lowering, to: c.Term, at: c.Term, shape: sh.Shape, expr: NetworkChange) -> c.Body:
    """Add or remove messages in place."""
    assert isinstance(shape, sh.Multiset | sh.Line)
    match expr:
        case ir.BagWith(message=message):
            return (add_item(to, at, shape, lower.fitted(lower.value(message), shape.item)),)
        case ir.BagWithAll(messages=messages):
            assert isinstance(messages.type, ty.Set)
            binder = ir.Binder("m", messages.type.item, messages, messages.span)
            openings, new = elements(lower, messages, binder)
            return nested(openings, (add_item(to, at, shape, lower.fitted(new, shape.item)),))
        case ir.BagWithout(message=message):
            old = convert(lower.value(message), shape.item)
            return (c.Do(on_list("list_drop", c.Part(to, at), shape, old.row)),)
        case ir.Enqueue(message=message):
            assert isinstance(shape, sh.Line)
            return (add_item(to, at, shape, _tagged(lower, shape, lower.value(message))),)
        case ir.Dequeue():
            return (c.Do(on_list("list_remove", c.Part(to, at), shape, 0)),)
        case _:
            assert_never(expr)


def _tagged(lower: Lowering, shape: sh.Line, message: Lowered) -> Lowered:
    """A message as an item of a queue."""
    assert isinstance(message.shape, sh.Tuple)
    kind = next(i for i, k in enumerate(shape.kinds) if k.type == message.shape.type)
    value = lower.fitted(message, shape.kinds[kind])
    tag = Lowered(sh.Integer(0, len(shape.kinds) - 1), c.Constant(kind, c.SIGNED))
    return built(shape.item, "message", lambda row: (put(row, 0, value), put(row, shape.item.payload, tag)))


def queue_length(lower: Lowering, operand: ir.Expr) -> Lowered:
    """The number of messages in a queue, a bag, or a map of queues."""
    match operand:
        case ir.BagWith(bag=inner) | ir.Enqueue(queue=inner):
            return _more(queue_length(lower, inner), 1)
        case ir.Dequeue(queue=inner):
            return _more(queue_length(lower, inner), -1)
        case _:
            return _count(lower.value(operand))


def _more(count: Lowered, by: int) -> Lowered:
    assert isinstance(count.shape, sh.Integer)
    return Lowered(sh.Integer(max(0, count.shape.low + by), count.shape.high + by), count.term + by)


def _count(whole: Lowered) -> Lowered:
    if isinstance(whole.shape, sh.Multiset | sh.Line):
        return whole.length
    total = c.Name("messages", c.SIGNED)
    loop = each_item(whole, lambda part: [c.Assign(total, total + _count(part).term)])
    return Lowered(sh.Integer(0, 1 << 40), c.Block((c.Declare(total, c.Constant(0)), *loop), total))
