"""The values of TLA+ as reports show them."""

from __future__ import annotations

from quorate.tla.values import Function, InexactNumber, ModelValue, Order, Value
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
            return SetValue(tuple(to_shown(item, order) for item in order.sorted(value)))
        case tuple():
            return TlaSequence(tuple(to_shown(item, order) for item in value))
    return TlaFunction(tuple((to_shown(key, order), to_shown(value[key], order)) for key in order.sorted(value)))
