"""The values of TLA+ as reports show them."""

from __future__ import annotations

from quorate.tla.values import ModelValue, Order, Value
from quorate.verdict import SetValue, ShownValue
from quorate.verdict.values import TlaFunction, TlaLiteral, TlaSequence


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
