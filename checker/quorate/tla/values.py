"""The values of TLA+. Each has one form, so Python's equality is that of TLA+, but see `is_same`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, ClassVar, TypeAlias


class ModelValue:
    """A value that a configuration introduces. It differs from all others. Each name has one, so comparing is quick."""

    __slots__ = __match_args__ = ("name",)
    _all: ClassVar[dict[str, ModelValue]] = {}
    name: str

    def __new__(cls, name: str) -> ModelValue:
        if name not in cls._all:
            cls._all[name] = super().__new__(cls)
            cls._all[name].name = name
        return cls._all[name]

    def __repr__(self) -> str:
        return self.name


class Function(dict["Value", "Value"]):
    """A record, or another function that is not a sequence. Make it with `function`, and do not change it."""

    __slots__ = ("_hash",)
    _hash: int

    def __hash__(self) -> int:  # type: ignore[override]
        try:
            return self._hash
        except AttributeError:
            self._hash = hash(frozenset(self.items()))
            return self._hash


Atom: TypeAlias = str | ModelValue
Value: TypeAlias = "bool | int | Atom | frozenset[Value] | tuple[Value, ...] | Function"
"""A tuple is a function on `1..n`. The empty function is the empty tuple."""

State: TypeAlias = "Mapping[str, Value]"
"""The value of each variable."""


LEVEL = 'TLCGet("level")'
"""The name under which a state can have its level in a search. An initial state has level 1."""


PRINTING = ("Print", "PrintT")
"""The operators of the library whose first argument TLC evaluates only to show it."""


def function(table: Mapping[Any, Value]) -> Value:
    """The function with these entries."""
    size = len(table)
    if all(type(key) is int and 1 <= key <= size for key in table):
        return tuple(table[position] for position in range(1, size + 1))
    return Function(table)


def entries(value: tuple[Value, ...] | Function) -> Mapping[Value, Value]:
    return dict(enumerate(value, 1)) if isinstance(value, tuple) else value


def is_same(first: Any, second: Any) -> bool:
    """Equality that tells 1 from TRUE, and 0 from FALSE, also within a value. That of Python does not."""
    if first != second or type(first) is not type(second):
        return False
    if isinstance(first, frozenset | Function) and mixes_kinds([*first, *second]):
        return False
    return not isinstance(first, tuple | Function) or all(
        is_same(item, entries(second)[key]) for key, item in entries(first).items()
    )


def mixes_kinds(values: Iterable[Value]) -> bool:
    """Whether a set of Python would merge two different ones."""
    seen: dict[Value, Value] = {}
    return any((first := seen.setdefault(each, each)) is not each and not is_same(first, each) for each in values)


def word(atom: Atom) -> str:
    return atom if isinstance(atom, str) else atom.name


def has_one_text(value: Value) -> bool:
    """Whether `ToString` of TLC is `Order.text`. For a set or a function, it depends on how TLC has computed that."""
    if isinstance(value, str):
        return value.isprintable() and not {*value} & {*'"\\'}
    return all(map(has_one_text, value)) if isinstance(value, tuple) else isinstance(value, int | ModelValue)


class Order:
    """The order in which `CHOOSE` tries values. As in TLC, a word that occurs earlier in the texts is smaller."""

    def __init__(self, texts: Iterable[str]) -> None:
        found = (each.strip('"') for text in texts for each in re.findall(r'"(?:[^"\\\n]|\\.)*"|\w+', text))
        self._positions = {each: position for position, each in enumerate(dict.fromkeys(found))}

    @property
    def words(self) -> list[str]:
        """The strings that come before all others, in their order."""
        return [*self._positions]

    def key(self, value: Value) -> tuple[Any, ...]:
        match value:
            case ModelValue() | str():
                text = word(value)
                return int(isinstance(value, str)), self._positions.get(text, len(self._positions)), text
            case int():
                return 2, value
            case frozenset():
                return 3, len(value), sorted(map(self.key, value))
            case _:
                table = entries(value)
                keys = self.sorted(table)
                return 4, len(keys), [self.key(each) for each in keys], [self.key(table[each]) for each in keys]

    def sorted(self, values: Iterable[Any]) -> list[Any]:
        return sorted(values, key=self.key)

    def text(self, value: Value) -> str:
        """The value in the notation of TLA+."""
        match value:
            case bool():
                return str(value).upper()
            case int():
                return str(value)
            case str():
                return f'"{value}"'
            case ModelValue(name):
                return name
            case frozenset():
                return "{" + ", ".join(map(self.text, self.sorted(value))) + "}"
            case tuple():
                return "<<" + ", ".join(map(self.text, value)) + ">>"
            case _ if all(isinstance(key, str) for key in value):
                return "[" + ", ".join(f"{key} |-> {self.text(value[key])}" for key in self.sorted(value)) + "]"
            case _:
                pairs = (f"{self.text(key)} :> {self.text(value[key])}" for key in self.sorted(value))
                return "(" + " @@ ".join(pairs) + ")"
