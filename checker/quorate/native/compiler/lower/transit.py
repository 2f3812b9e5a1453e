"""The messages in a bag or in queues that match a pattern, and their order."""

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import (
    LoweredValue,
    add_item,
    bind_name,
    bind_names,
    build_value,
    equal,
    for_each_item,
    item_loop_parts,
    number,
    some_item,
    truth,
    value_of_code,
    with_statements,
)


class _Pattern:
    """Tests for the items of a bag or a queue. They must follow the statements `lets`, which evaluate the fields."""

    def __init__(self, lower: LoweringContext, expr: ir.InTransit) -> None:
        bag = lower.encoding.shapes.shape_of(expr.type)
        assert isinstance(bag, sh.Multiset) and isinstance(bag.item, sh.Tuple)
        self.bag, self._kind = bag, bag.item
        names = [name for (name, _), field in zip(bag.item.fields, expr.fields, strict=True) if field is not None]
        self.lets, values = bind_names([lower.value(field) for field in expr.fields if field is not None], "field")
        self._fields = [*zip(names, values, strict=True)]

    def message(self, item: LoweredValue) -> LoweredValue:
        return item.part(0, self._kind) if isinstance(item.shape, sh.TaggedMessage) else item

    def has_kind(self, item: LoweredValue) -> c.Term:
        if not isinstance(tagged := item.shape, sh.TaggedMessage):
            return c.TRUE
        tag = item.part(c.Constant(tagged.payload), sh.Integer(0, len(tagged.kinds) - 1))
        return equal(tag, number(tagged.kinds.index(self._kind)))

    def matches(self, item: LoweredValue) -> c.Term:
        tests = (equal(self.message(item).field(name), value) for name, value in self._fields)
        return c.Select(self.has_kind(item), c.conjunction(*tests), c.FALSE)


def matching_messages(lower: LoweringContext, expr: ir.InTransit) -> LoweredValue:
    """The bag of these messages."""
    store, pattern = lower.value(expr.store), _Pattern(lower, expr)
    if not any(expr.fields) and isinstance(store.shape, sh.Multiset):
        return store

    def collect(row: c.Name, part: LoweredValue) -> c.Body:
        if isinstance(part.shape, sh.TaggedMessage | sh.Tuple):
            return (c.IfStatement(pattern.matches(part), (add_item(row, 0, pattern.bag, pattern.message(part)),)),)
        return for_each_item(part, lambda item: collect(row, item))

    return with_statements(pattern.lets, build_value(pattern.bag, "messages", lambda row: collect(row, store)))


def lower_ahead(lower: LoweringContext, expr: ir.Ahead) -> LoweredValue:
    """Whether some queue has one of the first messages before one of the second."""
    channels, first, second = lower.value(expr.first.store), _Pattern(lower, expr.first), _Pattern(lower, expr.second)

    def has_pair(queue: LoweredValue) -> c.Term:
        let, queue = bind_name(queue, "queue")
        (indexes, i, late), j = item_loop_parts(queue, "item"), c.Name("j", c.WORD)
        follows = c.Exists(j, c.Range(c.ZERO, i), first.matches(queue.item(j, late.shape)))
        return c.Block(let, c.Exists(i, indexes, c.conjunction(second.matches(late), follows)))

    return with_statements(
        (*first.lets, *second.lets), truth(some_item(channels, lambda row: some_item(row, has_pair)))
    )


def lower_positions(lower: LoweringContext, expr: ir.Positions) -> LoweredValue:
    """The set of the positions. None is above the capacity, because a longer queue restarts the search."""
    channels, pattern = lower.value(expr.messages.store), _Pattern(lower, expr.messages)
    shape = lower.encoding.shapes.set_of(sh.Integer(1, lower.encoding.shapes.capacity))

    def collect(found: c.Name, queue: LoweredValue) -> c.Body:
        earlier = c.Name("earlier", c.WORD)
        add, count = add_item(found, 0, shape, value_of_code(shape.item, earlier)), c.Assign(earlier, earlier + 1)
        loop = for_each_item(
            queue, lambda m: (c.IfStatement(pattern.matches(m), (add,)), c.IfStatement(pattern.has_kind(m), (count,)))
        )
        return c.Declare(earlier, c.ZERO), *loop

    def fill(found: c.Name) -> c.Body:
        return for_each_item(channels, lambda row: for_each_item(row, lambda queue: collect(found, queue)))

    return with_statements(pattern.lets, build_value(shape, "positions", fill))
