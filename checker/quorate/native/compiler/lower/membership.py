"""Membership in sets. If the parts of a set can be tested instead, the set is not built."""

from collections.abc import Mapping

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import (
    LoweredValue,
    bind_name,
    bind_names,
    construct,
    convert,
    equal,
    evaluate_for_errors,
    fits,
    list_call,
    some_item,
    stride,
)


def has_item(whole: LoweredValue, item: LoweredValue) -> c.Term:
    """Whether a set contains an item. The ranges of integers in their shapes can differ."""
    shape = whole.shape
    assert isinstance(shape, sh.Collection)
    if isinstance(shape.item, sh.EmptyShape):
        return c.Block(evaluate_for_errors(item.term, whole.term), c.FALSE)
    let_item, item = bind_name(item, "item")
    let_whole, whole = bind_name(whole, "set")
    value = convert(item, shape.item)
    if shape.capacity is None:
        found: c.Term = c.Bits(whole.term, value.code, 1)
    else:
        found = list_call("list_has", whole.term, shape, value.row)
    return c.Block((*let_item, *let_whole), c.conjunction(fits(item, shape.item), found))


def contains(lower: LoweringContext, item: LoweredValue, domain: ir.Expr) -> c.Term:
    """Whether an element is in the value of an expression."""
    match domain:
        case ir.SetLiteral(items=items):
            lets, others = bind_names([lower.value(other) for other in items], "other")
            return c.Block(lets, c.disjunction(*(equal(item, other) for other in others)))
        case ir.Binary(operator="union", left=left, right=right) if lower.is_total(left, right):
            return c.disjunction(contains(lower, item, left), contains(lower, item, right))
        case ir.Binary(operator="intersect", left=left, right=right) if lower.is_total(left, right):
            return c.conjunction(contains(lower, item, left), contains(lower, item, right))
        case ir.Binary(operator="minus", left=left, right=right) if lower.is_total(left, right):
            return c.conjunction(contains(lower, item, left), c.negation(contains(lower, item, right)))
        case ir.SetOf(binders=(binder,), where=where, item=ir.Local(uid=uid)) if (
            uid == binder.uid and lower.is_total(where) and lower.encoding.shape_of(binder.type) == item.shape
        ):
            lower.names[uid] = item
            inside = c.TRUE if binder.domain is None else contains(lower, item, binder.domain)
            return inside if where is None else c.conjunction(inside, lower.condition(where))
        case _:
            return has_item(lower.set_value(domain), item)


# --- messages ---------------------------------------------------------------------------------------


def sent_match(lower: LoweringContext, expr: ir.SentMatch) -> c.Term:
    """Whether a set of messages contains one with the given fields."""
    whole = lower.value(expr.messages)
    assert isinstance(whole.shape, sh.Collection) and isinstance(whole.shape.item, sh.Tuple)
    item = whole.shape.item
    places = [place for place, field in zip(item.fields, expr.fields, strict=True) if field is not None]
    lets, values = bind_names([lower.value(field) for field in expr.fields if field is not None], "field")
    given = {name: convert(value, part) for (name, part), value in zip(places, values, strict=True)}
    if whole.shape.capacity is None:
        found = _matching_bit(whole, item, given)
    elif len(given) == len(item.fields):
        found = has_item(whole, construct(item, [*given.values()]))
    else:
        found = some_item(whole, lambda each: c.conjunction(*(equal(each.field(n), v) for n, v in given.items())))
    fitting = (fits(value, part) for (_, part), value in zip(places, values, strict=True))
    return c.Block(lets, c.conjunction(*fitting, found))


def _matching_bit(whole: LoweredValue, item: sh.Tuple, given: Mapping[str, LoweredValue]) -> c.Term:
    """Whether a bit set contains a message with the given fields.

    The bits of these messages form a pattern, which depends only on which fields are given. Its offset depends on their
    values. A pattern has at most 64 bits. If a field would make it longer, a loop over the values of this field is
    used.
    """
    offset: c.Term = c.Constant(0)
    pattern, loops = 1, list[tuple[c.Name, int]]()
    for i, (name, part) in reversed([*enumerate(item.fields)]):
        step = stride(item, i)
        if name in given:
            offset = offset + given[name].code * step
        elif pattern.bit_length() + step * (sh.size(part) - 1) <= 64:
            pattern = sum(pattern << step * code for code in range(sh.size(part)))
        else:
            index = c.Name("i", c.WORD)
            loops.append((index, sh.size(part)))
            offset = offset + index * step
    found: c.Term = c.operation("!=", c.Bits(whole.term, offset, pattern.bit_length()) & pattern, 0)
    for index, count in loops:
        found = c.Exists(index, c.Range(c.Constant(0), c.Constant(count)), found)
    return found
