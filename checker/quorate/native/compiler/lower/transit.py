"""The messages in a bag or in queues that match a pattern."""

from __future__ import annotations

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import Lowering
from quorate.native.compiler.lower.values import Lowered, add_item, after, all_named, built, each_item, equal, number


def matching(lower: Lowering, expr: ir.InTransit) -> Lowered:
    """The bag of these messages."""
    shape = lower.encoding.shapes.of(expr.type)
    assert isinstance(shape, sh.Multiset) and isinstance(shape.item, sh.Tuple)
    bag, kind, store = shape, shape.item, lower.value(expr.store)
    names = [name for (name, _), field in zip(kind.fields, expr.fields, strict=True) if field is not None]
    if not names and isinstance(store.shape, sh.Multiset):
        return store
    lets, values = all_named([lower.value(field) for field in expr.fields if field is not None], "field")

    def collect(row: c.Name, part: Lowered) -> c.Body:
        match part.shape:
            case sh.Tagged(kinds) as tagged:
                tag = part.part(c.Constant(tagged.payload), sh.Integer(0, len(kinds) - 1))
                return (c.When(equal(tag, number(kinds.index(kind))), collect(row, part.part(0, kind))),)
            case sh.Tuple():
                tests = (equal(part.field(name), value) for name, value in zip(names, values, strict=True))
                return (c.When(c.both(*tests), (add_item(row, 0, bag, part),)),)
            case _:
                return each_item(part, lambda item: collect(row, item))

    return after(lets, built(bag, "messages", lambda row: collect(row, store)))
