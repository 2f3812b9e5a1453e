"""Converts between JSON and the values of TLA+, as TLC's module `Json` does."""

from __future__ import annotations

import json
from decimal import Decimal
from typing import Any

from quorate.tla.effects.operators import Effect
from quorate.tla.errors import Undefined, Unsupported
from quorate.tla.values import Function, ModelValue, Order, Value, has_one_text, make_function

_MAX_DIGITS = 100


def parse_json(text: str) -> Value:
    """Return the value of a JSON text. Raises ValueError with a reason that quotes nothing of the text."""
    try:
        return _to_value(json.loads(text, parse_int=_to_integer, parse_float=_to_integer))
    except json.JSONDecodeError as error:
        line = f"line {error.lineno}, " * (error.lineno > 1)
        raise ValueError(f"is not valid JSON at {line}column {error.colno}") from None
    except RecursionError:
        raise ValueError("is nested too deeply") from None


def _to_integer(text: str) -> int:
    """Return a number as TLC reads it: 32 bits, without a fraction. Logs often have others, in unread fields."""
    if len(text) > _MAX_DIGITS or len(text.lower().partition("e")[2].lstrip("+-0")) > 3:
        raise ValueError("has a number that is too long")
    return (int(Decimal(text)) + (1 << 31)) % (1 << 32) - (1 << 31)


def _to_value(data: Any) -> Value:
    match data:
        case dict():
            return make_function({key: _to_value(item) for key, item in data.items()})
        case list():
            return tuple(map(_to_value, data))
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
    if not has_one_text(key):
        raise Unsupported("a set or a function as a key of JSON is not supported", None, "convert it to a sequence")
    return order.text(key)
