"""Partial operations: their values, and the errors (Q0601 to Q0610) that they raise where they are undefined."""

import math
from collections.abc import Callable

from quorate.bounds import EndOf
from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import CutOff, EvaluationError, evaluate_remaining
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import Diagnostic, SpecError
from quorate.verdict.check import FAILED_ASSERTION

# A function from the tuple of a map or sequence, and a key, to the position of the key in the tuple.
type PositionOf = Callable[[tuple[Value, ...], Value], int]

_MAX_BITS = 10_000
_MAX_ITEMS = 10_000_000


def _too_large_error(expr: ir.Expr, limit: str) -> SpecError:
    message = f"the value of `{expr.span.text}` is too large: the limit is {limit}"
    return SpecError([Diagnostic("Q0508", message, expr.span, "add a guard that keeps its operands small")])


def unwrap(option: Eval, expr: ir.Unwrap, spec: ir.Spec) -> Eval:
    """The value in an option, or a field of an enum."""
    field = expr.operand
    what = f"`{field.span.text}` is none, so it has no value"
    if isinstance(field, ir.FieldOf) and (union := ty.union_decl(spec, field.operand.type)):
        what = f"the case of `{field.operand.span.text}` has no field `{field.field}`"
        if union.untagged:
            what = f"`{field.operand.span.text}` is not a value of `{ty.show(union.members[field.field])}`"
    code, what = (FAILED_ASSERTION, f"the assertion `{expr.assertion}` is false") if expr.assertion else ("Q0601", what)
    if expr.origin is ir.Origin.HAS_CHOICE:
        what = f"`{expr.assertion}` has no choice after a pause: test for one first, with `if` or `wait until`"
    if isinstance(expr.type, ty.Entry):
        code, what = "Q0602", f"a key in `{expr.span.text}` is outside of `{ty.show(expr.type.key)}`"

    def the(s: StateValues, e: Env) -> Value:
        value = option(s, e)
        if value is None:
            raise EvaluationError(code, what, expr.span)
        return value

    return the


# --- maps and sequences -----------------------------------------------------------------------------


def map_place(position: Callable[[Value], int | None], expr: ir.At | ir.WithAt) -> PositionOf:
    def place(whole: tuple[Value, ...], key: Value) -> int:
        at = position(key)
        if at is None:
            assert isinstance(expr.operand.type, ty.Map)
            keys = ty.show(expr.operand.type.key)
            number = f" is {key}, which" if isinstance(key, int) else ""
            raise EvaluationError(
                "Q0602", f"`{expr.key.span.text}`{number} is not a key: the keys are {keys}", expr.span
            )
        return at

    return place


def sequence_place(expr: ir.At | ir.WithAt) -> PositionOf:
    def place(whole: tuple[Value, ...], position: Value) -> int:
        if not 1 <= position <= len(whole):
            what = f"`{expr.operand.span.text}` has no position {position}: its length is {len(whole)}"
            raise EvaluationError("Q0602", what, expr.span)
        at: int = position - 1
        return at

    return place


def item_at(whole: Eval, place: PositionOf | None, key: Eval) -> Eval:
    """The value of a map at a key, or of a sequence at a position. Without `place` the key is the tuple index."""
    if place is None:
        return lambda s, e: whole(s, e)[key(s, e)]

    def item(s: StateValues, e: Env) -> Value:
        items = whole(s, e)
        return items[place(items, key(s, e))]

    return item


def replace_item(whole: Eval, place: PositionOf | None, key: Eval, value: Eval) -> Eval:
    """The map or sequence with one value replaced."""

    def changed(s: StateValues, e: Env) -> tuple[Value, ...]:
        items, i = whole(s, e), key(s, e)
        if place is not None:
            i = place(items, i)
        return (*items[:i], value(s, e), *items[i + 1 :])

    return changed


def _too_long_error(
    longest: int, index: ty.Type, expr: ir.Append | ir.Concat | ir.SeqLiteral
) -> EvaluationError | CutOff:
    if isinstance(index, ty.Order):
        return CutOff(EndOf(index.name), expr.span)
    message = f"`{expr.span.text}` is longer than {longest}, the greatest length that {ty.show(expr.type)} allows"
    return EvaluationError("Q0608", message, expr.span, "range")


def sequence(items: list[Eval], longest: tuple[int, ty.Type], expr: ir.SeqLiteral) -> Eval:
    """The sequence of these items."""

    def literal(s: StateValues, e: Env) -> tuple[Value, ...]:
        values = tuple([item(s, e) for item in items])
        if len(values) > longest[0]:
            raise _too_long_error(*longest, expr)
        return values

    return literal


def append(whole: Eval, item: Eval, longest: tuple[int, ty.Type], expr: ir.Append) -> Eval:
    """The sequence with one more item at its end."""

    def appended(s: StateValues, e: Env) -> tuple[Value, ...]:
        items, last = whole(s, e), item(s, e)
        if len(items) >= longest[0]:
            raise _too_long_error(*longest, expr)
        return (*items, last)

    return appended


def prefix(whole: Eval, end: Eval, expr: ir.Prefix) -> Eval:
    """The first items of a sequence."""

    def shortened(s: StateValues, e: Env) -> tuple[Value, ...]:
        items, last = whole(s, e), end(s, e)
        if not 0 <= last <= len(items):
            what = f"`{expr.operand.span.text}` has no prefix up to {last}: its length is {len(items)}"
            raise EvaluationError("Q0606", what, expr.span)
        kept: tuple[Value, ...] = items[:last]
        return kept

    return shortened


def suffix(whole: Eval, start: Eval, expr: ir.Suffix) -> Eval:
    """The last items of a sequence."""

    def shortened(s: StateValues, e: Env) -> tuple[Value, ...]:
        items, first = whole(s, e), start(s, e)
        if not 1 <= first <= len(items) + 1:
            what = f"`{expr.span.text}` cannot start at position {first}: the length of the sequence is {len(items)}"
            raise EvaluationError("Q0606", what, expr.span)
        kept: tuple[Value, ...] = items[first - 1 :]
        return kept

    return shortened


def concat(left: Eval, right: Eval, longest: tuple[int, ty.Type], expr: ir.Concat) -> Eval:
    """The items of one sequence, then those of another."""

    def joined(s: StateValues, e: Env) -> tuple[Value, ...]:
        items: tuple[Value, ...] = left(s, e) + right(s, e)
        if len(items) > longest[0]:
            raise _too_long_error(*longest, expr)
        if len(items) > _MAX_ITEMS:
            raise _too_large_error(expr, f"{_MAX_ITEMS:,} items")
        return items

    return joined


# --- integers ---------------------------------------------------------------------------------------


def product(left: Eval, right: Eval, expr: ir.Binary) -> Eval:
    """The product. Raises SpecError if it is huge: each further square would double the time and the memory."""

    def multiplied(s: StateValues, e: Env) -> int:
        result: int = left(s, e) * right(s, e)
        if result.bit_length() > _MAX_BITS:
            raise _too_large_error(expr, f"{_MAX_BITS:,} bits")
        return result

    return multiplied


def divide(left: Eval, right: Eval, expr: ir.Divide) -> Eval:
    """The quotient or the remainder."""
    part = 0 if expr.operator == "/" else 1

    def divided(s: StateValues, e: Env) -> int:
        dividend, divisor = left(s, e), right(s, e)
        if divisor <= 0:
            raise EvaluationError(
                "Q0610", f"`{expr.right.span.text}` is {divisor}, but a divisor must be positive", expr.span
            )
        result: int = divmod(dividend, divisor)[part]
        return result

    return divided


# --- orders -----------------------------------------------------------------------------------------


def next_element(operand: Eval, size: int, expr: ir.Next) -> Eval:
    """The next element of an order. Past the last one, the step is disabled by the bound."""
    assert isinstance(expr.type, ty.Order)
    bound = EndOf(expr.type.name)

    def after(s: StateValues, e: Env) -> int:
        value: int = operand(s, e) + 1
        if value >= size:
            raise CutOff(bound, expr.span)
        return value

    return after


def previous_element(operand: Eval, expr: ir.Previous) -> Eval:
    """The previous element of an order."""

    def before(s: StateValues, e: Env) -> int:
        value: int = operand(s, e) - 1
        if value < 0:
            raise EvaluationError(
                "Q0605", f"`{expr.operand.span.text}` is zero, which has no previous element", expr.span
            )
        return value

    return before


def extreme(expr: ir.Extreme, choices: Eval, where: Eval | None, key: Eval) -> Eval:
    """The element with the greatest or least key. It must be unique."""
    uid, greatest = expr.binder.uid, expr.kind == "max"

    def best(s: StateValues, e: Env) -> Value:
        found: list[tuple[Value, Value]] = []
        rest = iter(choices(s, e))
        try:
            for value in rest:
                e[uid] = value
                if where is None or where(s, e):
                    measure = key(s, e)
                    found.append((-math.inf if measure is None else measure, value))
        except CutOff:
            evaluate_remaining(rest, uid, e, lambda: (where is None or where(s, e)) and key(s, e))
            raise
        if not found:
            raise EvaluationError(
                "Q0603", f"`{expr.span.text}` is undefined, since there are no elements to compare", expr.span
            )
        most = (max if greatest else min)(measure for measure, _ in found)
        winners = [value for measure, value in found if measure == most]
        if len(winners) > 1:
            what = f"{len(winners)} elements have the same {expr.kind} of `{expr.key.span.text}`; it must be unique"
            raise EvaluationError("Q0604", what, expr.span)
        return winners[0]

    return best
