"""Folds, transitive closure and recursion.

Their values can grow with each repetition, so the body is lowered repeatedly to find a shape for all of them.
"""

import itertools
import math
from dataclasses import replace

from quorate.language import ir
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.choices import Opening, choice_loops, loop_over_items, nest_body
from quorate.native.compiler.lower.context import LoweringContext, RecursionLevel
from quorate.native.compiler.lower.integers import integer_range, signed_term
from quorate.native.compiler.lower.membership import has_item
from quorate.native.compiler.lower.values import (
    LoweredValue,
    add_item,
    assignment,
    bind_name,
    bind_names,
    convert,
    for_each_item,
    variable,
    with_statements,
    zero,
)

MAX_GROWTH = 1_000
"""How often a shape may grow."""

MAX_LEVELS, MAX_CALLS = 16, 256
"""Limits of a recursion that is unrolled: its depth, and the copies of its body."""


def _declare_copy(name: c.Name, value: LoweredValue) -> c.Declare:
    """A variable that starts as a copy of the value."""
    return c.Declare(name, value.term, max(1, sh.bits(value.shape)) if value.is_wide else 0)


# --- folds ------------------------------------------------------------------------------------------


def fold(lower: LoweringContext, expr: ir.Fold, *, skipping: bool = False) -> LoweredValue:
    """The last value of the accumulator. `skipping`: a `Leave` in the body ends only the round of this element."""
    openings, rounds = _loops_and_count(lower, expr.binders[0])
    initial = lower.value(expr.initial)
    result, step = (_sum if expr.kind == "sum" else _accumulation)(lower, expr, initial.shape, rounds)
    assert isinstance(result.term, c.Name)
    lets = [*itertools.takewhile(lambda opening: isinstance(opening, c.Let), openings)]  # the domain comes first
    start = _declare_copy(result.term, convert(initial, result.shape))
    return with_statements(
        [*lets, start, *nest_body(openings[len(lets) :], (c.Attempt(step),) if skipping else step)], result
    )


def _guard_by_where(lower: LoweringContext, expr: ir.Fold, statement: c.Statement) -> c.Statement:
    return statement if expr.where is None else c.IfStatement(lower.condition(expr.where), (statement,))


def _sum(lower: LoweringContext, expr: ir.Fold, initial: sh.Shape, rounds: int) -> tuple[LoweredValue, c.Body]:
    """The variable of a sum, and one round. The term is lowered only once, because it can be a recursive call."""
    assert isinstance(expr.body, ir.Binary) and isinstance(initial, sh.Integer)
    term, total = lower.value(expr.body.right), c.Name("sum", c.SIGNED)
    each = integer_range(term)
    shape = sh.Integer(initial.low + rounds * min(0, each.low), initial.high + rounds * max(0, each.high))
    return LoweredValue(shape, total), (_guard_by_where(lower, expr, c.Assign(total, total + term.term)),)


def _accumulation(lower: LoweringContext, expr: ir.Fold, initial: sh.Shape, rounds: int) -> tuple[LoweredValue, c.Body]:
    """The variable of any fold, and one round.

    The body reads a copy that is declared in the loop, so that no value that depends on it is moved out of the loop.
    """
    accumulator, shape = expr.binders[1], sh.join(initial, lower.encoding.least_shape(expr.type))
    for done in itertools.count():
        before = variable(accumulator.name, shape)
        lower.names[accumulator.uid] = LoweredValue(shape, before)
        body = lower.value(expr.body)
        if done == rounds or sh.join(shape, body.shape) == shape:
            break
        if done == MAX_GROWTH:
            raise UnsupportedError(f"the value of a `{expr.kind}` grows more than {MAX_GROWTH:,} times")
        shape = sh.join(shape, body.shape)
    result = variable(expr.kind, shape)
    step = _guard_by_where(lower, expr, assignment(result, convert(body, shape)))
    return LoweredValue(shape, result), (_declare_copy(before, LoweredValue(shape, result)), step)


def _loops_and_count(lower: LoweringContext, binder: ir.Binder) -> tuple[list[Opening], int]:
    """Loops over the choices for a binder, and their greatest number."""
    if binder.domain is None or isinstance(binder.domain, ir.Interval | ir.Subsets):
        openings = choice_loops(lower, binder)
        shape = lower.names[binder.uid].shape
        if isinstance(binder.domain, ir.Subsets):
            return openings, 1 << min(ir.MAX_SUBSETS_OPERAND_SIZE, _capacity(shape))
        return openings, sh.size(shape)
    whole = lower.set_value(binder.domain)  # a list limits the number of elements only if it is really built
    openings, lower.names[binder.uid] = loop_over_items(whole, binder.name, lower.encoding.least_shape(binder.type))
    return openings, _capacity(whole.shape)


def _capacity(shape: sh.Shape) -> int:
    assert isinstance(shape, sh.Collection)
    return sh.bits(shape) if shape.capacity is None else shape.capacity


# --- transitive closure -----------------------------------------------------------------------------


def closure(lower: LoweringContext, expr: ir.Closure, *, skipping: bool = False) -> LoweredValue:
    """The elements that can be reached, by breadth-first search. Each level has at least one new element.

    For `skipping`, see `fold`.
    """
    assert expr.binder.domain is not None
    start = lower.value(expr.binder.domain)
    shape = _closure_shape(lower, expr, sh.join(start.shape, lower.encoding.least_shape(expr.type)))
    let, start = bind_name(convert(start, shape), "start")
    found, new, level = (variable(name_hint, shape) for name_hint in ("reached", "new", "level"))
    openings, lower.names[expr.binder.uid] = loop_over_items(LoweredValue(shape, level), expr.binder.name)

    def visit(item: LoweredValue) -> c.Body:
        let, item = bind_name(convert(item, shape.item), "successor")
        added = (add_item(found, 0, shape, item), add_item(new, 0, shape, item))
        return *let, c.IfStatement(c.negation(has_item(LoweredValue(shape, found), item)), added)

    step = for_each_item(lower.value(expr.successors), visit)
    search = nest_body(openings, (c.Attempt(step),) if skipping else step)
    body = (_declare_copy(level, LoweredValue(shape, new)), assignment(new, zero(shape)), *search)
    loop = c.Loop(c.Name("depth", c.WORD), c.Range(c.ZERO, c.Constant(_capacity(shape))), body)
    return with_statements(
        [*let, _declare_copy(found, start), _declare_copy(new, start), loop], LoweredValue(shape, found)
    )


def _closure_shape(lower: LoweringContext, expr: ir.Closure, shape: sh.Shape) -> sh.Collection:
    """A shape of sets that also has the successors of their elements."""
    for _ in range(MAX_GROWTH):
        assert isinstance(shape, sh.Collection)
        lower.names[expr.binder.uid] = LoweredValue(shape.item, variable("item", shape.item))
        larger = sh.join(shape, lower.value(expr.successors).shape)
        if larger == shape:
            return shape
        shape = larger
    raise UnsupportedError("the integers in a `reach` have no known bounds")


# --- recursion --------------------------------------------------------------------------------------


def unroll_recursion(lower: LoweringContext, expr: ir.Recursive | ir.Recur) -> LoweredValue:
    """A copy of the body for this call. The greatest value of the measure limits the depth."""
    lets, arguments = bind_names([lower.value(each) for each in expr.arguments], "argument")
    if isinstance(expr, ir.Recursive):
        level = RecursionLevel(expr, math.inf, 0, itertools.count(1))
        return with_statements(lets, _context_for_level(lower, level, arguments).value(expr.body))
    outer = lower.unrolling
    assert outer is not None
    let_limit, limit = bind_name(lower.value(expr.limit), "limit")
    level = replace(outer, most=min(outer.most, integer_range(limit).high) - 1, depth=outer.depth + 1)
    if level.depth + level.most > MAX_LEVELS or next(level.calls) > MAX_CALLS:
        raise UnsupportedError(f"`{expr.span.text}` needs more than {MAX_LEVELS} levels or {MAX_CALLS} calls")
    inner = _context_for_level(lower, level, arguments)
    let_measure, measure = bind_name(inner.value(level.of.measure), "measure")
    if level.most < 0:
        return with_statements(
            [*lets, *let_limit, *let_measure], lower.defined_if(c.FALSE, lower.dummy_value(expr.type))
        )
    less = c.conjunction(
        c.operation("<=", 0, signed_term(measure)), c.operation("<", signed_term(measure), signed_term(limit))
    )
    return with_statements([*lets, *let_limit, *let_measure], lower.defined_if(less, inner.value(level.of.body)))


def _context_for_level(lower: LoweringContext, level: RecursionLevel, arguments: list[LoweredValue]) -> LoweringContext:
    """The context of one copy of the body."""
    names = {binder.uid: value for binder, value in zip(level.of.binders, arguments, strict=True)}
    return replace(lower, names={**lower.names, **names}, cache={}, unrolling=level)
