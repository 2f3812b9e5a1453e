"""The messages in a bag or in queues that match a pattern, and their order."""

from __future__ import annotations

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import Lowering
from quorate.native.compiler.lower.values import (
    Lowered,
    add_item,
    after,
    all_named,
    built,
    each_item,
    equal,
    items_of,
    named,
    number,
    of_code,
    some_item,
    truth,
)


class _Pattern:
    """Tests for the items of a bag or a queue. They must follow the statements `lets`, which evaluate the fields."""

    def __init__(self, lower: Lowering, expr: ir.InTransit) -> None:
        bag = lower.encoding.shapes.of(expr.type)
        assert isinstance(bag, sh.Multiset) and isinstance(bag.item, sh.Tuple)
        self.bag, self._kind = bag, bag.item
        names = [name for (name, _), field in zip(bag.item.fields, expr.fields, strict=True) if field is not None]
        self.lets, values = all_named([lower.value(field) for field in expr.fields if field is not None], "field")
        self._fields = [*zip(names, values, strict=True)]

    def message(self, item: Lowered) -> Lowered:
        return item.part(0, self._kind) if isinstance(item.shape, sh.Tagged) else item

    def has_kind(self, item: Lowered) -> c.Term:
        if not isinstance(tagged := item.shape, sh.Tagged):
            return c.TRUE
        tag = item.part(c.Constant(tagged.payload), sh.Integer(0, len(tagged.kinds) - 1))
        return equal(tag, number(tagged.kinds.index(self._kind)))

    def matches(self, item: Lowered) -> c.Term:
        tests = (equal(self.message(item).field(name), value) for name, value in self._fields)
        return c.Select(self.has_kind(item), c.both(*tests), c.FALSE)


def matching(lower: Lowering, expr: ir.InTransit) -> Lowered:
    """The bag of these messages."""
    store, pattern = lower.value(expr.store), _Pattern(lower, expr)
    if not any(expr.fields) and isinstance(store.shape, sh.Multiset):
        return store

    def collect(row: c.Name, part: Lowered) -> c.Body:
        if isinstance(part.shape, sh.Tagged | sh.Tuple):
            return (c.When(pattern.matches(part), (add_item(row, 0, pattern.bag, pattern.message(part)),)),)
        return each_item(part, lambda item: collect(row, item))

    return after(pattern.lets, built(pattern.bag, "messages", lambda row: collect(row, store)))


def ahead(lower: Lowering, expr: ir.Ahead) -> Lowered:
    """Whether some queue has one of the first messages before one of the second."""
    channels, first, second = lower.value(expr.first.store), _Pattern(lower, expr.first), _Pattern(lower, expr.second)

    def has_pair(queue: Lowered) -> c.Term:
        let, queue = named(queue, "queue")
        (indexes, i, late), j = items_of(queue, "item"), c.Name("j", c.WORD)
        follows = c.Exists(j, c.Range(c.ZERO, i), first.matches(queue.item(j, late.shape)))
        return c.Block(let, c.Exists(i, indexes, c.both(second.matches(late), follows)))

    return after((*first.lets, *second.lets), truth(some_item(channels, lambda row: some_item(row, has_pair))))


def positions(lower: Lowering, expr: ir.Positions) -> Lowered:
    """The set of the positions. None is above the capacity, because a longer queue restarts the search."""
    channels, pattern = lower.value(expr.messages.store), _Pattern(lower, expr.messages)
    shape = lower.encoding.shapes.set_of(sh.Integer(1, lower.encoding.shapes.capacity))

    def collect(found: c.Name, queue: Lowered) -> c.Body:
        earlier = c.Name("earlier", c.WORD)
        add, count = add_item(found, 0, shape, of_code(shape.item, earlier)), c.Assign(earlier, earlier + 1)
        loop = each_item(queue, lambda m: (c.When(pattern.matches(m), (add,)), c.When(pattern.has_kind(m), (count,))))
        return c.Declare(earlier, c.ZERO), *loop

    def fill(found: c.Name) -> c.Body:
        return each_item(channels, lambda row: each_item(row, lambda queue: collect(found, queue)))

    return after(pattern.lets, built(shape, "positions", fill))
