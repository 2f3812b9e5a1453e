"""The built-in operators that evaluate all their operands."""

import operator
from collections.abc import Callable
from typing import Any

from quorate.tla.errors import Refusal, TooLarge, Undefined
from quorate.tla.reference.lazy_sets import check_size, incomparable_error, refuse_mixed_kinds, wrong_kind_error
from quorate.tla.reference.machine import Machine, Rule, with_arity, with_place
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values.forms import Function, entries, make_function
from quorate.tla.values.incomparable import has_incomparable_elements, incomparable_kinds
from quorate.tla.values.inexact import refuse_inexact_numbers

_MAX_BITS = 63
_SEQUENCES, _FUNCTIONS = (tuple, str), (tuple, Function)


def _strict_rule(compute: Callable[..., Any], wanted: str, *kinds: tuple[type, ...] | None) -> Rule:
    """Return the rule for an operator that evaluates all operands. `kinds` has the types of each, or None for all."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        codes = [m.compile(each) for each in t.parts]
        first, last, first_kinds, last_kinds = codes[0], codes[-1], kinds[0], kinds[-1]

        def run(frame: Frame) -> Any:
            values = [code(frame) for code in codes]
            try:
                for value, allowed in zip(values, kinds, strict=True):
                    if allowed and type(value) not in allowed:
                        raise wrong_kind_error(wanted, *values)
                return compute(*values)
            except Refusal as error:
                raise with_place(error, t) from None

        def binary(frame: Frame) -> Any:
            a, b = first(frame), last(frame)
            try:
                if (first_kinds and type(a) not in first_kinds) or (last_kinds and type(b) not in last_kinds):
                    raise wrong_kind_error(wanted, a, b)
                return compute(a, b)
            except Refusal as error:
                raise with_place(error, t) from None

        return binary if len(kinds) == 2 else run

    return with_arity(len(kinds), rule)


def _numeric_rule(compute: Callable[[int, int], Any]) -> Rule:
    return _strict_rule(compute, "two numbers", (int,), (int,))


def _with_overflow_check(rule: Rule) -> Rule:
    """Return a rule whose result must fit into 32 bits, if the machine is exact.

    The library may use larger numbers, because TLC has Java code in its place.
    """

    def checked(m: Machine, t: Term, loose: bool) -> Code:
        code = rule(m, t, loose)

        def run(frame: Frame) -> Any:
            if -(1 << 31) <= (number := code(frame)) < 1 << 31:
                return number
            raise with_place(Undefined(f"the result {number} needs more than 32 bits", None, "use smaller numbers"), t)

        return run if m.is_exact else code

    return checked


def _require(condition: object, message: str) -> None:
    if not condition:
        raise Undefined(message, None, "exclude this case with a guard")


def _check_bit_length(number: int) -> int:
    if number.bit_length() > _MAX_BITS:
        raise TooLarge(f"this number has more than {_MAX_BITS} bits", None, "use smaller numbers")
    return number


def _quotient(a: int, b: int) -> int:
    _require(b, "this divides by zero")
    _require(b > 0, "the divisor of `\\div` is negative")
    return a // b


def _remainder(a: int, b: int) -> int:
    _require(b > 0, "the divisor of `%` is not positive")
    return a % b


def _power(a: int, b: int) -> int:
    _require(b > 0 or (b == 0 and a), f"`{a} ^ {b}` has no value")
    return _check_bit_length(a ** (b if abs(a) < 2 else min(b, _MAX_BITS + 1)))


def _head(items: Any) -> Any:
    _require(items, "the empty sequence has no head")
    return items[0]


def _tail(items: Any) -> Any:
    _require(items, "the empty sequence has no tail")
    return items[1:]


def _subsequence(items: Any, first: int, last: int) -> Any:
    if first > last:
        return items[:0]
    _require(first >= 1 and last <= len(items), f"a sequence of length {len(items)} has no part {first}..{last}")
    return items[first - 1 : last]


def _concatenate(a: Any, b: Any) -> Any:
    if type(a) is not type(b):
        raise wrong_kind_error("two sequences or two strings", a, b)
    check_size(len(a) + len(b))
    return a + b


def _compile_merge(m: Machine, t: Term, loose: bool) -> Code:
    def merge(a: Any, b: Any) -> Any:
        refuse_mixed_kinds(keys := [*entries(a), *entries(b)])
        if m.is_deciding and has_incomparable_elements(frozenset(keys), m.order):
            m.flag_incomparable(t)
        return make_function({**entries(b), **entries(a)})

    return _strict_rule(merge, "two functions", _FUNCTIONS, _FUNCTIONS)(m, t, loose)


def _equality_rule(wanted: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        left, right = map(m.compile, t.parts)

        def run(frame: Frame) -> bool:
            if kinds := incomparable_kinds(a := left(frame), b := right(frame)):
                raise with_place(incomparable_error(kinds), t)
            return m.are_equal(t, a, b) is wanted

        return run

    return with_arity(2, rule)


def _compile_to_string(m: Machine, t: Term, loose: bool) -> Code:
    def to_string(value: Any) -> str:
        refuse_inexact_numbers(value)
        return m.order.text(value)

    return _strict_rule(to_string, "a value", None)(m, t, loose)


RULES: dict[str, Rule] = {
    "\\eq": _equality_rule(True),
    "\\neq": _equality_rule(False),
    "\\iff": _strict_rule(operator.eq, "two Booleans", (bool,), (bool,)),
    "\\equiv": _strict_rule(operator.eq, "two Booleans", (bool,), (bool,)),
    "\\plus": _with_overflow_check(_numeric_rule(operator.add)),
    "\\minus": _with_overflow_check(_numeric_rule(operator.sub)),
    "\\mul": _with_overflow_check(_numeric_rule(lambda a, b: _check_bit_length(a * b))),
    "\\div": _with_overflow_check(_numeric_rule(_quotient)),
    "\\mod": _numeric_rule(_remainder),
    "\\pow": _with_overflow_check(_numeric_rule(_power)),
    "\\lt": _numeric_rule(operator.lt),
    "\\leq": _numeric_rule(operator.le),
    "\\gt": _numeric_rule(operator.gt),
    "\\geq": _numeric_rule(operator.ge),
    "\\negative": _with_overflow_check(_strict_rule(operator.neg, "a number", (int,))),
    "\\circ": _strict_rule(_concatenate, "two sequences", _SEQUENCES, _SEQUENCES),
    "\\map_to": _strict_rule(lambda key, value: make_function({key: value}), "two values", None, None),
    "\\compose": _compile_merge,
    "Len": _strict_rule(len, "a sequence", _SEQUENCES),
    "Head": _strict_rule(_head, "a sequence", (tuple,)),
    "Tail": _strict_rule(_tail, "a sequence", _SEQUENCES),
    "Append": _strict_rule(lambda items, item: (*items, item), "a sequence and a value", (tuple,), None),
    "SubSeq": _strict_rule(_subsequence, "a sequence and two numbers", _SEQUENCES, (int,), (int,)),
    "Cardinality": _strict_rule(len, "a set", (frozenset,)),
    "ToString": _compile_to_string,
}
