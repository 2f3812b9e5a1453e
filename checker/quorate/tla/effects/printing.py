"""The output of `Print` and `PrintT`, for a command that wants to show it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from typing import TypeAlias

from quorate.source import Span
from quorate.tla.values import Function, Order, Value

Printer: TypeAlias = Callable[[Span | None, str], bool]
"""Gets a place with its line, perhaps several times and in any thread. Returns whether it wants more lines."""

on_print: ContextVar[Printer | None] = ContextVar("on_print", default=None)

_ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n", "\t": "\\t", "\r": "\\r", "\f": "\\f"})


def format_line(values: Iterable[Value], order: Order) -> str:
    return "  ".join(format_value(value, order) for value in values)


def format_value(value: Value, order: Order) -> str:
    """Return a value as TLC prints it, but on one line. Unlike with `Order.text`, different values differ."""

    def join(items: Iterable[Value]) -> str:
        return ", ".join(format_value(item, order) for item in items)

    match value:
        case str():
            return f'"{value.translate(_ESCAPES)}"'
        case frozenset():
            return "{" + join(order.sorted(value)) + "}"
        case tuple():
            return f"<<{join(value)}>>"
        case Function() if all(isinstance(key, str) and re.fullmatch(r"\w*[A-Za-z]\w*", key) for key in value):
            return "[" + ", ".join(f"{key} |-> {join([value[key]])}" for key in order.sorted(value)) + "]"
        case Function():
            return "(" + " @@ ".join(f"{join([key])} :> {join([value[key]])}" for key in order.sorted(value)) + ")"
    return order.text(value)


def describe_unprinted(reason: str) -> str:
    """Return the text that is printed in place of a value."""
    return f"this value is not printed: {reason}"
