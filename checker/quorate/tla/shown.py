"""The values of TLA+ as reports show them."""

from __future__ import annotations

from quorate.tla.values import Function, ModelValue, Order, Value
from quorate.verdict import SetValue, ShownValue
from quorate.verdict.values import TlaFunction, TlaLiteral, TlaSequence


def value_of(shown_value: ShownValue) -> Value:
    """The inverse of `shown`. Raises ValueError for a value of a spec."""
    match shown_value:
        case TlaLiteral(literal):
            return literal
        case int():
            return shown_value
        case str():
            return ModelValue(shown_value)
        case SetValue(items):
            return frozenset(map(value_of, items))
        case TlaSequence(items):
            return tuple(map(value_of, items))
        case TlaFunction(entries):
            return Function({value_of(key): value_of(each) for key, each in entries})
    raise ValueError("this run is not one of a module")


def shown(value: Value, order: Order) -> ShownValue:
    """The value for a trace, a step or a clause. It carries its notation, so each report writes it as TLA+."""
    match value:
        case bool() | str():
            return TlaLiteral(value)
        case int():
            return value
        case ModelValue(name):
            return name
        case frozenset():
            return SetValue(tuple(shown(each, order) for each in order.sorted(value)))
        case tuple():
            return TlaSequence(tuple(shown(each, order) for each in value))
    return TlaFunction(tuple((shown(key, order), shown(value[key], order)) for key in order.sorted(value)))
