"""The values of TLA+ as reports show them."""

from collections.abc import Callable
from functools import partial

from quorate.support.identity_cache import cache_by_identity
from quorate.tla.values.forms import Function, InexactNumber, ModelValue, Order, Value
from quorate.verdict import SetValue, ShownValue
from quorate.verdict.values import TlaFunction, TlaLiteral, TlaSequence


def from_shown(shown_value: ShownValue) -> Value:
    """Return the TLA+ value that a report shows. Raises ValueError for a value of a spec."""
    match shown_value:
        case TlaLiteral(literal):
            return literal
        case int():
            return shown_value
        case str():
            return ModelValue(shown_value)
        case SetValue(items):
            return frozenset(map(from_shown, items))
        case TlaSequence(items):
            return tuple(map(from_shown, items))
        case TlaFunction(entries):
            return Function({from_shown(key): from_shown(item) for key, item in entries})
    raise ValueError("this run is not one of a module")


def to_shown(value: Value, order: Order) -> ShownValue:
    """Return the value for a trace, a step or a clause. It carries its notation, so reports write it as TLA+."""
    return shown_converter(order)(value)


def shown_converter(order: Order) -> Callable[[Value], ShownValue]:
    """Return `to_shown` for many values. A part that they share is converted once, and the results share it too."""
    return cache_by_identity(partial(_convert, order))


def _convert(order: Order, value: Value, convert_part: Callable[[Value], ShownValue]) -> ShownValue:
    match value:
        case bool() | str():
            return TlaLiteral(value)
        case int():
            return value
        case InexactNumber():
            return value.text
        case ModelValue(name):
            return name
        case frozenset():
            return SetValue(tuple(map(convert_part, order.sorted(value))))
        case tuple():
            return TlaSequence(tuple(map(convert_part, value)))
    return TlaFunction(tuple((convert_part(key), convert_part(value[key])) for key in order.sorted(value)))
