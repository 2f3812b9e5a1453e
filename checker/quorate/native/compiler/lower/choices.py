"""Loops over the values of a type, or over the elements of a set.

They are lists of loops, tests and declarations without a body. `exists` and `nest_body` insert the body. If a loop over
the parts of a set has the same effect, the set itself is not built.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.integers import integer_range, signed_term
from quorate.native.compiler.lower.membership import contains
from quorate.native.compiler.lower.sparse_maps import remember_entry
from quorate.native.compiler.lower.values import (
    LoweredValue,
    add_item,
    bind_name,
    build_value,
    convert,
    count_of,
    equal,
    for_each_item,
    is_valid,
    item_at,
    item_loop_parts,
    number,
    zero,
)

MAX_CHOICES = 1 << 32
"""The maximum number of codes in a loop."""

type Opening = c.Loop | c.IfStatement | c.Let


def nest_body(openings: Sequence[Opening], body: c.Body) -> c.Body:
    """The body inside the loops and tests."""
    for opening in reversed(openings):
        match opening:
            case c.Loop():
                body = (replace(opening, body=body),)
            case c.IfStatement():
                body = (replace(opening, then=body),)
            case c.Let():
                body = (opening, *body)
    return body


def exists(openings: Sequence[Opening], condition: c.Term, *, partial: bool = False, every: bool = False) -> c.Term:
    """Whether the condition holds for one of the choices. For `partial` and `every`, see `c.Exists`."""
    for opening in reversed(openings):
        match opening:
            case c.Loop(name, source):
                condition = c.Exists(name, source, condition, partial, every)
            case c.IfStatement(test):
                condition = c.Select(test, condition, c.FALSE)
            case c.Let():
                condition = c.Block((opening,), condition)
    return condition


def choice_loops(lower: LoweringContext, binder: ir.Binder) -> list[Opening]:
    """Loops over all choices for a binder. Its name is then defined."""
    if binder.domain is None:
        openings, value = loop_over_values(lower.encoding.shapes.shape_of(binder.type), binder.name)
    else:
        openings, value = loop_over_elements(lower, binder.domain, binder)
    lower.names[binder.uid] = value
    return openings


def all_choice_loops(lower: LoweringContext, binders: Iterable[ir.Binder], where: ir.Expr | None) -> list[Opening]:
    """Loops over all choices for several binders that satisfy a condition."""
    openings = [opening for binder in binders for opening in choice_loops(lower, binder)]
    return openings if where is None else [*openings, c.IfStatement(lower.condition(where), ())]


def loop_over_values(shape: sh.Shape, name_hint: str) -> tuple[list[Opening], LoweredValue]:
    """A loop over all values of a shape, and the current value."""
    count = sh.codes(shape)
    if count is None or count > MAX_CHOICES:
        raise UnsupportedError(f"`{name_hint}` ranges over more than {MAX_CHOICES:,} values")
    if isinstance(shape, sh.Integer):
        name = c.Name(name_hint, c.SIGNED)
        return [
            c.Loop(name, c.Range(c.Constant(shape.low, c.SIGNED), c.Constant(shape.high + 1, c.SIGNED)), ())
        ], LoweredValue(shape, name)
    name = c.Name(name_hint, c.WORD)
    loop, value = c.Loop(name, c.Range(c.ZERO, c.Constant(count)), ()), LoweredValue(shape, name)
    return [loop] if sh.is_dense(shape) else [loop, c.IfStatement(is_valid(value), ())], value


def loop_over_elements(
    lower: LoweringContext, domain: ir.Expr, binder: ir.Binder
) -> tuple[list[Opening], LoweredValue]:
    """A loop over the elements of a set or quorum in order, and the current element."""
    match domain:
        case ir.SetOf(binders=(inner,), where=where, item=ir.Local(uid=uid)) if uid == inner.uid and lower.is_total(
            where
        ):
            return all_choice_loops(lower, [inner], where), lower.names[uid]
        case ir.SetOf(
            (ir.Binder(type=ty.Entry(), domain=ir.Node() as entries) as entry,), None, ir.FieldOf(_, "key") as key
        ):
            openings = choice_loops(lower, entry)  # no two entries have the same key
            let, value = bind_name(lower.value(key), binder.name)
            if value.is_wide == lower.names[entry.uid].is_wide:  # or the codes of the keys would not be in order
                remember_entry(lower, entries, value, lower.names[entry.uid])
                return [*openings, *let], value
            return loop_over_items(lower.set_value(domain), binder.name)
        case ir.Binary(operator="minus" | "intersect" as operator, left=left, right=right) if lower.is_total(right):
            openings, value = loop_over_elements(lower, left, binder)
            test = contains(lower, value, right)
            return [*openings, c.IfStatement(test if operator == "intersect" else c.negation(test), ())], value
        case ir.SetLiteral(items=(only,)):
            let, value = bind_name(lower.value(only), binder.name)
            return [*let], value
        case ir.Interval(low=low, high=high):
            return _loop_over_interval(lower.value(low), lower.value(high), binder.name)
        case ir.Subsets(operand=operand):
            whole = lower.value(operand)
            shape = sh.join(whole.shape, lower.encoding.least_shape(operand.type))  # `{}` has no shape for its items
            return _loop_over_subsets(lower, convert(whole, shape), binder.name)
        case ir.BagItems(bag=bag):
            return _loop_over_messages(lower.value(bag), binder.name)
        case ir.Heads():
            return _loop_over_heads(lower, domain, binder.name)
        case _:
            return loop_over_items(lower.set_value(domain), binder.name, lower.encoding.shape_of(binder.type))


def loop_over_items(
    whole: LoweredValue, name_hint: str, expected: sh.Shape | None = None
) -> tuple[list[Opening], LoweredValue]:
    """A loop over the items of a set, bag or queue, and the current item.

    `expected`: the shape of the items if the set is always empty.
    """
    let_whole, whole = bind_name(whole, "items")
    if isinstance(whole.shape, sh.Collection) and isinstance(whole.shape.item, sh.EmptyShape) and expected is not None:
        whole = zero(sh.Collection(expected, 1))
    source, name, item = item_loop_parts(whole, name_hint)
    let, value = bind_name(item, name_hint)
    return [*let_whole, c.Loop(name, source, ()), *let], value


def _loop_over_interval(low: LoweredValue, high: LoweredValue, name_hint: str) -> tuple[list[Opening], LoweredValue]:
    """A loop over the integers between two values."""
    (let_low, low), (let_high, high) = bind_name(low, "low"), bind_name(high, "high")
    name, least = c.Name(name_hint, c.SIGNED), integer_range(low).low
    loop = c.Loop(name, c.Range(signed_term(low), signed_term(high) + 1), ())
    return [*let_low, *let_high, loop], LoweredValue(sh.Integer(least, max(least, integer_range(high).high)), name)


def _loop_over_subsets(
    lower: LoweringContext, whole: LoweredValue, name_hint: str
) -> tuple[list[Opening], LoweredValue]:
    """A loop over the subsets of a set. Bit i of the counter says whether the subset has element i of the set."""
    shape = whole.shape
    assert isinstance(shape, sh.Collection)
    let_whole, whole = bind_name(whole, "items")
    let_count, count = bind_name(count_of(whole), "size")
    few = lower.defined_if(c.operation("<=", count.term, ir.MAX_SUBSETS_OPERAND_SIZE), count)
    end, chosen, rest = (c.Name(name, c.WORD) for name in ("subsets", "chosen", "rest"))

    def fill(row: c.Name) -> c.Body:
        def take(item: LoweredValue) -> c.Body:
            return c.IfStatement(rest & 1, (add_item(row, 0, shape, item),)), c.Assign(rest, rest // 2)

        return c.Declare(rest, chosen), *for_each_item(whole, take)

    let, value = bind_name(build_value(shape, name_hint, fill), name_hint)
    loop = c.Loop(chosen, c.Range(c.ZERO, end), ())
    return [*let_whole, *let_count, c.Let(end, c.TRUE << few.term), loop, *let], value


def _loop_over_messages(bag: LoweredValue, name_hint: str) -> tuple[list[Opening], LoweredValue]:
    """A loop over the different messages of a bag. The items are sorted, so equal messages are adjacent."""
    let_bag, bag = bind_name(bag, "bag")
    source, index, item = item_loop_parts(bag, name_hint)
    before = bag.item(index - 1, item.shape)
    let, value = bind_name(item, name_hint)
    first = c.disjunction(c.operation("==", index, 0), c.negation(equal(item, before)))
    return [*let_bag, c.Loop(index, source, ()), c.IfStatement(first, ()), *let], value


def _loop_over_heads(lower: LoweringContext, heads: ir.Heads, name_hint: str) -> tuple[list[Opening], LoweredValue]:
    """A loop over the queues to the receiver whose first message has the right kind, and this message."""
    channels, receiver = lower.value(heads.channels), lower.value(heads.receiver).code
    rows = channels.shape
    assert (
        isinstance(rows, sh.Mapping) and isinstance(rows.value, sh.Mapping) and isinstance(rows.value.value, sh.Queue)
    )
    line, sender = rows.value.value, c.Name("sender", c.WORD)
    row = channels.part(item_at(rows, sender), rows.value)
    queue = row.part(item_at(rows.value, receiver), line)
    kind = [k.type.name for k in line.kinds].index(heads.kind)
    head = queue.item(c.ZERO, line.item)
    tag = head.part(c.Constant(line.item.payload), sh.Integer(0, len(line.kinds) - 1))
    here = c.conjunction(c.operation(">", queue.length.term, 0), equal(tag, number(kind)))
    let, value = bind_name(head.part(0, line.kinds[kind]), name_hint)
    return [c.Loop(sender, c.Range(c.ZERO, c.Constant(sh.size(rows.key))), ()), c.IfStatement(here, ()), *let], value
