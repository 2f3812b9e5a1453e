"""The output of `Print` and `PrintT`, for a command that wants to show it, and the lines of `CSVWrite`."""

import re
from collections.abc import Callable, Iterable, Sequence
from contextvars import ContextVar
from itertools import count

from quorate.source import Span
from quorate.tla.errors import Undefined, Unsupported
from quorate.tla.values.forms import Function, Order, Value

type Printer = Callable[[Span | None, str], bool]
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


def fill_template(template: str, values: Sequence[Value], order: Order) -> str:
    """Return a format string of Java with these values. Raises Undefined and Unsupported."""
    positions = count(1)

    def fill(field: re.Match[str]) -> str:
        if field[0] in ("%%", "%n"):
            return "%" if field[0] == "%%" else "\n"
        if field[0] == "%":
            raise Unsupported(f"the template `{template}` is not supported", None, "use only `%s`, `%1$s` and `%%`")
        if (position := int(field[1] or next(positions))) > len(values):
            raise Undefined(f"the template `{template}` needs {position} values", None, "add one to the sequence")
        return format_value(values[position - 1], order)

    return re.sub(r"%(?:[%n]|(?:([1-9][0-9]{0,8})\$)?s)?", fill, template)


def describe_unprinted(reason: str) -> str:
    """Return the text that is printed in place of a value."""
    return f"this value is not printed: {reason}"
