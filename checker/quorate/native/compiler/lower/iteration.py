"""Folds, transitive closure and recursion.

Their values can grow with each repetition, so the body is lowered repeatedly to find a shape for all of them.
"""

from __future__ import annotations

import itertools
import math
from dataclasses import replace

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import Opening, choices, items, nested
from quorate.native.compiler.lower.context import Lowering, RecursionLevel
from quorate.native.compiler.lower.integers import limits, signed
from quorate.native.compiler.lower.membership import has_item
from quorate.native.compiler.lower.values import (
    Lowered,
    add_item,
    after,
    all_named,
    assigned,
    convert,
    each_item,
    named,
    variable,
    zero,
)

MOST_GROWTH = 1_000
"""How often a shape may grow."""

MOST_LEVELS, MOST_CALLS = 16, 256
"""Limits of a recursion that is unrolled: its depth, and the copies of its body."""


def _declared(name: c.Name, value: Lowered) -> c.Declare:
    """A variable that starts as a copy of the value."""
    return c.Declare(name, value.term, max(1, sh.bits(value.shape)) if value.is_wide else 0)


# --- folds ------------------------------------------------------------------------------------------


def fold(lower: Lowering, expr: ir.Fold, *, skipping: bool = False) -> Lowered:
    """The last value of the accumulator. `skipping`: a `Leave` in the body ends only the round of this element."""
    openings, rounds = _counted(lower, expr.binders[0])
    initial = lower.value(expr.initial)
    result, step = (_sum if expr.kind == "sum" else _accumulation)(lower, expr, initial.shape, rounds)
    assert isinstance(result.term, c.Name)
    lets = [*itertools.takewhile(lambda opening: isinstance(opening, c.Let), openings)]  # the domain comes first
    start = _declared(result.term, convert(initial, result.shape))
    return after([*lets, start, *nested(openings[len(lets) :], (c.Attempt(step),) if skipping else step)], result)


def _selected(lower: Lowering, expr: ir.Fold, statement: c.Statement) -> c.Statement:
    return statement if expr.where is None else c.When(lower.condition(expr.where), (statement,))


def _sum(lower: Lowering, expr: ir.Fold, initial: sh.Shape, rounds: int) -> tuple[Lowered, c.Body]:
    """The variable of a sum, and one round. The term is lowered only once, because it can be a recursive call."""
    assert isinstance(expr.body, ir.Binary) and isinstance(initial, sh.Integer)
    term, total = lower.value(expr.body.right), c.Name("sum", c.SIGNED)
    each = limits(term)
    shape = sh.Integer(initial.low + rounds * min(0, each.low), initial.high + rounds * max(0, each.high))
    return Lowered(shape, total), (_selected(lower, expr, c.Assign(total, total + term.term)),)


def _accumulation(lower: Lowering, expr: ir.Fold, initial: sh.Shape, rounds: int) -> tuple[Lowered, c.Body]:
    """The variable of any fold, and one round.

    The body reads a copy that is declared in the loop, so that no value that depends on it is moved out of the loop.
    """
    accumulator, shape = expr.binders[1], sh.join(initial, lower.encoding.least_shape(expr.type))
    for done in itertools.count():
        before = variable(accumulator.name, shape)
        lower.names[accumulator.uid] = Lowered(shape, before)
        body = lower.value(expr.body)
        if done == rounds or sh.join(shape, body.shape) == shape:
            break
        if done == MOST_GROWTH:
            raise sh.Unsupported(f"the value of a `{expr.kind}` grows more than {MOST_GROWTH:,} times")
        shape = sh.join(shape, body.shape)
    result = variable(expr.kind, shape)
    step = _selected(lower, expr, assigned(result, convert(body, shape)))
    return Lowered(shape, result), (_declared(before, Lowered(shape, result)), step)


def _counted(lower: Lowering, binder: ir.Binder) -> tuple[list[Opening], int]:
    """Loops over the choices for a binder, and their greatest number."""
    if binder.domain is None or isinstance(binder.domain, ir.Interval | ir.Subsets):
        openings = choices(lower, binder)
        shape = lower.names[binder.uid].shape
        if isinstance(binder.domain, ir.Subsets):
            return openings, 1 << min(ir.MAX_SUBSETS_OPERAND_SIZE, _capacity(shape))
        return openings, sh.size(shape)
    whole = lower.set_value(binder.domain)  # a list limits the number of elements only if it is really built
    openings, lower.names[binder.uid] = items(whole, binder.name, lower.encoding.least_shape(binder.type))
    return openings, _capacity(whole.shape)


def _capacity(shape: sh.Shape) -> int:
    assert isinstance(shape, sh.Collection)
    return sh.bits(shape) if shape.capacity is None else shape.capacity


# --- transitive closure -----------------------------------------------------------------------------


def closure(lower: Lowering, expr: ir.Closure, *, skipping: bool = False) -> Lowered:
    """The elements that can be reached, by breadth-first search. Each level has at least one new element.

    For `skipping`, see `fold`.
    """
    assert expr.binder.domain is not None
    start = lower.value(expr.binder.domain)
    shape = _reached(lower, expr, sh.join(start.shape, lower.encoding.least_shape(expr.type)))
    let, start = named(convert(start, shape), "start")
    found, new, level = (variable(name_hint, shape) for name_hint in ("reached", "new", "level"))
    openings, lower.names[expr.binder.uid] = items(Lowered(shape, level), expr.binder.name)

    def visit(item: Lowered) -> c.Body:
        let, item = named(convert(item, shape.item), "successor")
        added = (add_item(found, 0, shape, item), add_item(new, 0, shape, item))
        return *let, c.When(c.negated(has_item(Lowered(shape, found), item)), added)

    step = each_item(lower.value(expr.successors), visit)
    search = nested(openings, (c.Attempt(step),) if skipping else step)
    body = (_declared(level, Lowered(shape, new)), assigned(new, zero(shape)), *search)
    loop = c.Loop(c.Name("depth", c.WORD), c.Range(c.ZERO, c.Constant(_capacity(shape))), body)
    return after([*let, _declared(found, start), _declared(new, start), loop], Lowered(shape, found))


def _reached(lower: Lowering, expr: ir.Closure, shape: sh.Shape) -> sh.Collection:
    """A shape of sets that also has the successors of their elements."""
    for _ in range(MOST_GROWTH):
        assert isinstance(shape, sh.Collection)
        lower.names[expr.binder.uid] = Lowered(shape.item, variable("item", shape.item))
        larger = sh.join(shape, lower.value(expr.successors).shape)
        if larger == shape:
            return shape
        shape = larger
    raise sh.Unsupported("the integers in a `reach` have no known bounds")


# --- recursion --------------------------------------------------------------------------------------


def unrolled(lower: Lowering, expr: ir.Recursive | ir.Recur) -> Lowered:
    """A copy of the body for this call. The greatest value of the measure limits the depth."""
    lets, arguments = all_named([lower.value(each) for each in expr.arguments], "argument")
    if isinstance(expr, ir.Recursive):
        level = RecursionLevel(expr, math.inf, 0, itertools.count(1))
        return after(lets, _at(lower, level, arguments).value(expr.body))
    outer = lower.unrolling
    assert outer is not None
    let_limit, limit = named(lower.value(expr.limit), "limit")
    level = replace(outer, most=min(outer.most, limits(limit).high) - 1, depth=outer.depth + 1)
    if level.depth + level.most > MOST_LEVELS or next(level.calls) > MOST_CALLS:
        raise sh.Unsupported(f"`{expr.span.text}` needs more than {MOST_LEVELS} levels or {MOST_CALLS} calls")
    inner = _at(lower, level, arguments)
    let_measure, measure = named(inner.value(level.of.measure), "measure")
    if level.most < 0:
        return after([*lets, *let_limit, *let_measure], lower.checked(c.FALSE, lower.unreachable(expr.type)))
    less = c.both(c.operation("<=", 0, signed(measure)), c.operation("<", signed(measure), signed(limit)))
    return after([*lets, *let_limit, *let_measure], lower.checked(less, inner.value(level.of.body)))


def _at(lower: Lowering, level: RecursionLevel, arguments: list[Lowered]) -> Lowering:
    """The context of one copy of the body."""
    names = {binder.uid: value for binder, value in zip(level.of.binders, arguments, strict=True)}
    return replace(lower, names={**lower.names, **names}, kept={}, unrolling=level)
