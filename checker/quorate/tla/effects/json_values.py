"""Converts between JSON and the values of TLA+ like TLC's module `Json`, but without cutting numbers."""

import json
from dataclasses import replace
from decimal import Context, Decimal
from typing import Any

from quorate.tla.effects.operators import Effect
from quorate.tla.errors import Undefined, Unsupported
from quorate.tla.values.forms import Function, InexactNumber, ModelValue, Order, Value, has_one_text, make_function
from quorate.tla.values.inexact import inexact_number_error, refuse_inexact_numbers

_MAX_DIGITS = 100
_EXACT = Context(prec=_MAX_DIGITS)


def parse_json(text: str, origin: str) -> Value:
    """Return the value of the JSON text at `origin`. Raises ValueError with a reason that quotes none of it."""
    try:
        return _to_value(json.loads(text, parse_int=_to_number, parse_float=_to_number), origin, "")
    except json.JSONDecodeError as error:
        line = f"line {error.lineno}, " * (error.lineno > 1)
        raise ValueError(f"is not valid JSON at {line}column {error.colno}") from None
    except RecursionError:
        raise ValueError("is nested too deeply") from None


def _to_number(text: str) -> int | InexactNumber:
    """Return a number, and never cut it as TLC does. Logs often have inexact ones in fields that are not read."""
    if len(text) > _MAX_DIGITS or len(text.lower().partition("e")[2].lstrip("+-0")) > 3:
        raise ValueError("has a number that is too long")
    if -(1 << 31) <= (number := Decimal(text)) < 1 << 31 and number == int(number):
        return int(number)
    return InexactNumber(str(number.normalize(_EXACT)), text, "")


def _to_value(data: Any, origin: str, path: str) -> Value:
    match data:
        case dict():
            return make_function({key: _to_value(item, origin, f"{path}.{key}") for key, item in data.items()})
        case list():
            return tuple(_to_value(item, origin, f"{path}[{index}]") for index, item in enumerate(data, 1))
        case InexactNumber():
            return replace(data, place=f"at `{path}` in {origin}" if path else f"in {origin}")
        case int() | str():
            return data
    raise ValueError(f"has `{json.dumps(data)}`, which is no value of TLA+")


def write_json(value: Value, order: Order, form: Effect = Effect.TO_JSON) -> str:
    """Return the result of `ToJson`, or of its variant `form`. Raises Undefined and Unsupported."""
    allowed = {Effect.TO_JSON_ARRAY: (tuple, Function, frozenset), Effect.TO_JSON_OBJECT: (tuple, Function)}
    if not isinstance(value, allowed.get(form, object)):
        raise Undefined(f"`{form.value}` cannot convert this kind of value", None, "use `ToJson`")
    if form is Effect.TO_JSON_OBJECT and isinstance(value, tuple):
        value = Function(enumerate(value))
    return _write(value, order)


def _write(value: Value, order: Order) -> str:
    match value:
        case bool() | int():
            return json.dumps(value)
        case str():
            return json.dumps(value, ensure_ascii=False).replace("\u2028", "\\u2028").replace("\u2029", "\\u2029")
        case InexactNumber():
            raise inexact_number_error(value)
        case ModelValue(name):
            return _write(name, order)
        case tuple() | frozenset():
            items = value if isinstance(value, tuple) else order.sorted(value)
            return "[" + ",".join(_write(item, order) for item in items) + "]"
    members = (f"{_write(_key_text(key, order), order)}:{_write(value[key], order)}" for key in order.sorted(value))
    return "{" + ",".join(members) + "}"


def _key_text(key: Value, order: Order) -> str:
    if isinstance(key, str):
        return key
    refuse_inexact_numbers(key)
    if not has_one_text(key):
        raise Unsupported("a set or a function as a key of JSON is not supported", None, "convert it to a sequence")
    return order.text(key)
