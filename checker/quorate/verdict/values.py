"""Values of the language and of TLA+ as reports show them, and their form in JSON."""

import json
import re
from collections.abc import Callable, Iterable
from typing import Any, assert_never

from quorate.support.frozen import frozen


@frozen
class RecordValue:
    """A record or message: the name of its type, and its fields in order of declaration."""

    name: str
    fields: tuple[tuple[str, ShownValue], ...]


@frozen
class SetValue:
    """A set, its elements in the order of their type."""

    items: tuple[ShownValue, ...]


@frozen
class BagValue:
    """A multiset: each distinct element with its number of copies."""

    items: tuple[tuple[ShownValue, int], ...]


@frozen
class SeqValue:
    """A sequence; `first` is the index shown for its first element."""

    items: tuple[ShownValue, ...]
    first: int = 1


@frozen
class MapValue:
    """A map, its entries in the order of the key type. If it is `sparse`, those with the default value are left out."""

    entries: tuple[tuple[ShownValue, ShownValue], ...]
    sparse: bool = False


class Hexadecimal(int):
    """A number that a log writes in base 16. `show` does the same, and JSON has the number."""


class OrderedNode(int):
    """A node whose role is an order. `show` writes its name, such as `n0`, and formats for programs have the number."""

    prefix: str

    def __new__(cls, number: int, prefix: str = "") -> OrderedNode:
        node = super().__new__(cls, number)
        node.prefix = prefix
        return node


class NodeName(str):
    """The name of an ordered node that takes a step."""

    node: OrderedNode

    def __new__(cls, node: OrderedNode) -> NodeName:
        name = super().__new__(cls, show(node))
        name.node = node
        return name

    def __reduce__(self) -> tuple[type[NodeName], tuple[OrderedNode]]:
        return NodeName, (self.node,)


def stored_node(name: str | None) -> str | None:
    """The node of a step in formats for programs."""
    return str(name.node) if isinstance(name, NodeName) else name


@frozen
class TlaLiteral:
    """A Boolean or a string of TLA+. It differs from each number and each model value."""

    value: bool | str


class TlaSequence(SeqValue):
    """A tuple or a sequence of TLA+."""


class TlaFunction(MapValue):
    """A record of TLA+, or another function that is not a sequence."""

    @property
    def fields(self) -> dict[str, ShownValue]:
        """The entries by name if it is a record, and otherwise none."""
        named = {}
        for key, value in self.entries:
            if (name := field_name(key)) is None:
                return {}
            named[name] = value
        return named


# Elements of sorts, enumerators and model values are their names; elements of orders are plain integers; none is None.
ShownValue = bool | int | str | RecordValue | SetValue | BagValue | SeqValue | MapValue | TlaLiteral | None


def field_name(key: ShownValue) -> str | None:
    """The text of a key, if it is a string of TLA+ that can name the field of a record."""
    text = key.value if isinstance(key, TlaLiteral) else None
    return text if isinstance(text, str) and re.fullmatch(r"[0-9_]*[A-Za-z]\w*", text, re.ASCII) else None


def show(value: ShownValue) -> str:
    """A value on one line, in the notation of the language or of TLA+. A bag is a map to the numbers of copies."""
    return show_with(value, show)


def show_with(value: ShownValue, show_part: Callable[[ShownValue], str]) -> str:
    """Like `show`, with another function for the parts of the value, such as one with a cache."""
    match value:
        case None:
            return "none"
        case bool():
            return "true" if value else "false"
        case Hexadecimal():
            return hex(value)
        case OrderedNode():
            return f"{value.prefix}{value}"
        case int() | str():
            return str(value)
        case TlaLiteral(literal):
            return json.dumps(literal, ensure_ascii=False) if isinstance(literal, str) else str(literal).upper()
        case TlaSequence(items):
            return "<<" + ", ".join(map(show_part, items)) + ">>"
        case TlaFunction() if named := value.fields:
            return "[" + ", ".join(f"{name} |-> {show_part(v)}" for name, v in named.items()) + "]"
        case TlaFunction(entries):
            return "(" + " @@ ".join(f"{show_part(k)} :> {show_part(v)}" for k, v in entries) + ")"
        case RecordValue(name, fields):
            return f"{name}({', '.join(show_part(v) for _, v in fields)})" if fields else name
        case SetValue(items):
            return "{" + ", ".join(map(show_part, items)) + "}"
        case BagValue(items):
            return show_part(MapValue(items))
        case SeqValue(items):
            return "[" + ", ".join(map(show_part, items)) + "]"
        case MapValue(entries):
            return "[" + ", ".join(f"{show_part(k)} -> {show_part(v)}" for k, v in entries) + "]"
        case _:
            assert_never(value)


def stored_text(value: ShownValue) -> str:
    """A value as text in formats for programs, which write a map as `[a0: 1]`, and number ordered nodes."""
    return _show_with_numbers(value).replace(" -> ", ": ")


def _show_with_numbers(value: ShownValue) -> str:
    return str(value) if isinstance(value, OrderedNode) else show_with(value, _show_with_numbers)


def readable_sizes(sizes: Iterable[tuple[str, str]]) -> list[tuple[str, str]]:
    """The sizes of an instance, with the `stored_text` of each constant in the notation of the language."""
    return [(name, text if name == "constraint" else text.replace(": ", " -> ")) for name, text in sizes]


def sizes_text(sizes: Iterable[tuple[str, str]]) -> str:
    """The `readable_sizes` on one line: `Acceptor 3, Ballot 2`."""
    return ", ".join(f"{name} {size}" for name, size in readable_sizes(sizes))


def value_to_json(value: ShownValue) -> Any:
    """A value as JSON. Scalars are unchanged; other values become objects with a member that names their type."""
    match value:
        case None | bool() | int() | str():
            return value
        case TlaLiteral(literal):
            is_word = isinstance(literal, bool) or (literal.isidentifier() and literal.isascii())
            return literal if is_word else json.dumps(literal)
        case RecordValue(name, fields):
            return {"record": name, "fields": {k: value_to_json(v) for k, v in fields}}
        case SetValue(items):
            return {"set": [value_to_json(v) for v in items]}
        case BagValue(items):
            return {"bag": [[value_to_json(v), n] for v, n in items]}
        case SeqValue(items, first):
            return {"seq": [value_to_json(v) for v in items], "first": first}
        case MapValue(entries, sparse):
            pairs = [[value_to_json(k), value_to_json(v)] for k, v in entries]
            return {"map": pairs, "sparse": True} if sparse else {"map": pairs}
        case _:
            assert_never(value)


def value_from_json(data: Any) -> ShownValue:
    """The inverse of `value_to_json`. It drops the notation of TLA+. Raises ValueError for other JSON."""
    match data:
        case None | bool() | int() | str():
            return data
        case {"record": str(name), "fields": dict(fields)}:
            return RecordValue(name, tuple((str(k), value_from_json(v)) for k, v in fields.items()))
        case {"set": list(items)}:
            return SetValue(tuple(map(value_from_json, items)))
        case {"bag": list(items)}:
            return BagValue(tuple((value_from_json(v), int(n)) for v, n in items))
        case {"seq": list(items), "first": int(first)}:
            return SeqValue(tuple(map(value_from_json, items)), first)
        case {"map": list(entries)}:
            return MapValue(tuple((value_from_json(k), value_from_json(v)) for k, v in entries), "sparse" in data)
        case _:
            raise ValueError(f"not a value: {data!r}")
