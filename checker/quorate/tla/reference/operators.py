"""The built-in operators that evaluate all their operands."""

from __future__ import annotations

import operator
from collections.abc import Callable
from typing import Any

from quorate.tla.clashes import clash_of
from quorate.tla.errors import Refusal, TooLarge, Undefined
from quorate.tla.reference.machine import Machine, Rule, placed, taking
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.reference.unlisted import check_size, incomparable, mismatch
from quorate.tla.values import Function, entries, function

_MOST_BITS = 63
_SEQUENCES, _FUNCTIONS = (tuple, str), (tuple, Function)


def _strict(compute: Callable[..., Any], wanted: str, *kinds: tuple[type, ...] | None) -> Rule:
    """`kinds` has the types that each operand can have, or None for all."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        codes = [m.code(each) for each in t.parts]
        first, last, first_kinds, last_kinds = codes[0], codes[-1], kinds[0], kinds[-1]

        def run(frame: Frame) -> Any:
            values = [code(frame) for code in codes]
            try:
                for value, allowed in zip(values, kinds, strict=True):
                    if allowed and type(value) not in allowed:
                        raise mismatch(wanted, *values)
                return compute(*values)
            except Refusal as error:
                raise placed(error, t) from None

        def binary(frame: Frame) -> Any:
            a, b = first(frame), last(frame)
            try:
                if (first_kinds and type(a) not in first_kinds) or (last_kinds and type(b) not in last_kinds):
                    raise mismatch(wanted, a, b)
                return compute(a, b)
            except Refusal as error:
                raise placed(error, t) from None

        return binary if len(kinds) == 2 else run

    return taking(len(kinds), rule)


def _numeric(compute: Callable[[int, int], Any]) -> Rule:
    return _strict(compute, "two numbers", (int,), (int,))


def _arithmetic(rule: Rule) -> Rule:
    """The library may use larger numbers, because TLC has Java code in its place."""

    def checked(m: Machine, t: Term, loose: bool) -> Code:
        code = rule(m, t, loose)

        def run(frame: Frame) -> Any:
            if -(1 << 31) <= (number := code(frame)) < 1 << 31:
                return number
            raise placed(Undefined(f"the result {number} needs more than 32 bits", None, "use smaller numbers"), t)

        return run if m.is_exact else code

    return checked


def _require(condition: object, message: str) -> None:
    if not condition:
        raise Undefined(message, None, "exclude this case with a guard")


def _small(number: int) -> int:
    if number.bit_length() > _MOST_BITS:
        raise TooLarge(f"this number has more than {_MOST_BITS} bits", None, "use smaller numbers")
    return number


def _quotient(a: int, b: int) -> int:
    _require(b, "this divides by zero")
    return a // b


def _remainder(a: int, b: int) -> int:
    _require(b > 0, "the divisor of `%` is not positive")
    return a % b


def _power(a: int, b: int) -> int:
    _require(b > 0 or (b == 0 and a), f"`{a} ^ {b}` has no value")
    return _small(a ** (b if abs(a) < 2 else min(b, _MOST_BITS + 1)))


def _head(items: Any) -> Any:
    _require(items, "the empty sequence has no head")
    return items[0]


def _tail(items: Any) -> Any:
    _require(items, "the empty sequence has no tail")
    return items[1:]


def _part(items: Any, first: int, last: int) -> Any:
    if first > last:
        return items[:0]
    _require(first >= 1 and last <= len(items), f"a sequence of length {len(items)} has no part {first}..{last}")
    return items[first - 1 : last]


def _joined(a: Any, b: Any) -> Any:
    if type(a) is not type(b):
        raise mismatch("two sequences or two strings", a, b)
    check_size(len(a) + len(b))
    return a + b


def _equality(wanted: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        left, right = map(m.code, t.parts)

        def run(frame: Frame) -> bool:
            if clash := clash_of(a := left(frame), b := right(frame)):
                raise placed(incomparable(clash), t)
            return (a == b) is wanted

        return run

    return taking(2, rule)


def _to_string(m: Machine, t: Term, loose: bool) -> Code:
    return _strict(m.order.text, "a value", None)(m, t, loose)


RULES: dict[str, Rule] = {
    "\\eq": _equality(True),
    "\\neq": _equality(False),
    "\\iff": _strict(operator.eq, "two Booleans", (bool,), (bool,)),
    "\\equiv": _strict(operator.eq, "two Booleans", (bool,), (bool,)),
    "\\plus": _arithmetic(_numeric(operator.add)),
    "\\minus": _arithmetic(_numeric(operator.sub)),
    "\\mul": _arithmetic(_numeric(lambda a, b: _small(a * b))),
    "\\div": _arithmetic(_numeric(_quotient)),
    "\\mod": _numeric(_remainder),
    "\\pow": _arithmetic(_numeric(_power)),
    "\\lt": _numeric(operator.lt),
    "\\leq": _numeric(operator.le),
    "\\gt": _numeric(operator.gt),
    "\\geq": _numeric(operator.ge),
    "\\negative": _arithmetic(_strict(operator.neg, "a number", (int,))),
    "\\circ": _strict(_joined, "two sequences", _SEQUENCES, _SEQUENCES),
    "\\map_to": _strict(lambda key, value: function({key: value}), "two values", None, None),
    "\\compose": _strict(lambda a, b: function({**entries(b), **entries(a)}), "two functions", _FUNCTIONS, _FUNCTIONS),
    "Len": _strict(len, "a sequence", _SEQUENCES),
    "Head": _strict(_head, "a sequence", (tuple,)),
    "Tail": _strict(_tail, "a sequence", _SEQUENCES),
    "Append": _strict(lambda items, item: (*items, item), "a sequence and a value", (tuple,), None),
    "SubSeq": _strict(_part, "a sequence and two numbers", _SEQUENCES, (int,), (int,)),
    "Cardinality": _strict(len, "a set", (frozenset,)),
    "ToString": _to_string,
}
