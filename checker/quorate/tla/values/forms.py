"""The values of TLA+ as values of Python.

Each value has one representation, so `==` is the equality of TLA+. The exception is that Python takes 1 for TRUE and 0
for FALSE: `is_same` distinguishes them.
"""

from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from itertools import pairwise
from math import inf
from typing import Any, ClassVar


class ModelValue:
    """A model value: a name from the configuration that differs from all other values.

    There is one object for each name, so they are compared by identity.
    """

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

    @property
    def type_letter(self) -> str | None:
        """In TLC, a name such as `n_1` has the type `n`. It can be compared only with model values of no other type."""
        return self.name[0] if len(self.name) > 2 and self.name[1] == "_" else None


@dataclass(frozen=True)
class InexactNumber:
    """A number of JSON that is not an integer of 32 bits. It can be passed on, but an operation on it is undefined.

    Equal numbers have one `key`. `text` is the number as it is written at its `place`.
    """

    key: str
    text: str = field(compare=False)
    place: str = field(compare=False)


class Function(dict["Value", "Value"]):
    """A record, or another function that is not a sequence. Make it with `make_function`, and do not change it."""

    __slots__ = ("_hash",)
    _hash: int

    def __hash__(self) -> int:  # type: ignore[override]
        try:
            return self._hash
        except AttributeError:
            self._hash = hash(frozenset(self.items()))
            return self._hash


type Atom = str | ModelValue
type Value = bool | int | InexactNumber | Atom | frozenset[Value] | tuple[Value, ...] | Function
"""A tuple is a function on `1..n`. The empty function is the empty tuple."""

type State = Mapping[str, Value]
"""The value of each variable."""


LEVEL = 'TLCGet("level")'
"""The name under which a state can have its level in a search. An initial state has level 1."""


PRINTING = ("Print", "PrintT")
"""The operators of the library whose first argument TLC evaluates only to show it."""


FOLDS = ("Fold", "SortedFold")
"""The built-in folds. TLC sorts the set of a `SortedFold`, but may take that of a `Fold` in another order."""
ONLY_IN_LIBRARY = (*FOLDS, "IsFunction")
"""The built-in operators that only the library can use."""


def make_function(table: Mapping[Any, Value]) -> Value:
    """Return the function with these entries, which is a tuple if its keys are `1..n`."""
    size = len(table)
    if all(type(key) is int and 1 <= key <= size for key in table):
        return tuple(table[position] for position in range(1, size + 1))
    return Function(table)


def entries(value: tuple[Value, ...] | Function) -> Mapping[Value, Value]:
    return dict(enumerate(value, 1)) if isinstance(value, tuple) else value


def is_same(first: Any, second: Any) -> bool:
    """Whether two values are equal in TLA+. Unlike Python, it tells 1 from TRUE, also within a value."""
    if first is second:
        return True
    if first != second or type(first) is not type(second):
        return False
    if isinstance(first, frozenset | Function) and mixes_kinds([*first, *second]):
        return False
    if isinstance(first, Function):
        return all(map(is_same, first.values(), map(second.get, first)))
    return not isinstance(first, tuple) or all(map(is_same, first, second))


class ExactKey:
    """Stands for a value as a key or in a lookup, so that `is_same` decides whether another key matches."""

    __slots__ = ("_value",)

    def __init__(self, value: Value) -> None:
        self._value = value

    def __hash__(self) -> int:
        return hash(self._value)

    def __eq__(self, key: object) -> bool:
        return is_same(self._value, key._value if isinstance(key, ExactKey) else key)


def has_key(keys: Container[Any], value: Value) -> bool:
    """Whether a set or a dictionary has a value. Unlike `in`, it tells 1 from TRUE, also within the value."""
    return value in keys and (type(value) is str or type(value) is ModelValue or ExactKey(value) in keys)


def mixes_kinds(values: Iterable[Value]) -> bool:
    """Whether a set of Python would merge two different values, such as 1 and TRUE."""
    seen: dict[Value, Value] = {}
    return any((first := seen.setdefault(value, value)) is not value and not is_same(first, value) for value in values)


def atom_text(atom: Atom) -> str:
    return atom if isinstance(atom, str) else atom.name


def has_one_text(value: Value) -> bool:
    """Whether TLC's `ToString` of a value is known to equal `Order.text`.

    For a set or a function, TLC's text depends on how it has computed the value.
    """
    if isinstance(value, str):
        return value.isprintable() and not {*value} & {*'"\\'}
    return all(map(has_one_text, value)) if isinstance(value, tuple) else isinstance(value, int | ModelValue)


class WordOrder(Enum):
    """Words rank as in today's TLC, as with its earlier library, or by their first place in the text."""

    TLC = auto()
    EARLIER_TLC = auto()
    TEXT = auto()


class Order:
    """The order in which `CHOOSE` tries values, and for which values it is known to be TLC's order.

    `words`: the strings and the names of model values, the smallest first.
    `other_ranks`: the three ranks, from 1, that a word has in other setups of TLC: without `-noGenerateSpecTE`, and
    with another version of its library, with and without that option. It has only the words of which all are known.
    If it is None, only numbers are known to have TLC's order.
    `has_lazy_unions`: TLC may fold a set of words without sorting it.
    `has_k_subsets`: a set of sets may come from `kSubset`, which older versions of TLC list in an order of their own.
    """

    def __init__(
        self,
        words: Iterable[str],
        other_ranks: Mapping[str, tuple[int, ...]] | None = None,
        *,
        has_lazy_unions: bool = True,
        has_k_subsets: bool = False,
        kind: WordOrder = WordOrder.TEXT,
    ) -> None:
        self._positions = {text: position for position, text in enumerate(dict.fromkeys(words))}
        self.other_ranks, self.has_lazy_unions = other_ranks, has_lazy_unions
        self.has_k_subsets, self.kind = has_k_subsets, kind

    @property
    def words(self) -> list[str]:
        """The strings that come before all others, in their order."""
        return [*self._positions]

    def sort_key(self, value: Value) -> tuple[Any, ...]:
        match value:
            case ModelValue() | str():
                text = atom_text(value)
                return int(isinstance(value, str)), self._positions.get(text, len(self._positions)), text
            case int():
                return 2, value
            case InexactNumber():
                return 2, inf, value.key
            case frozenset():
                return 3, len(value), sorted(map(self.sort_key, value))
            case _:
                table = entries(value)
                keys = self.sorted(table)
                return 4, len(keys), [self.sort_key(key) for key in keys], [self.sort_key(table[key]) for key in keys]

    def sorted(self, values: Iterable[Any]) -> list[Any]:
        return sorted(values, key=self.sort_key)

    def is_known_less(self, lesser: Value, greater: Value) -> bool:
        """Whether TLC is known to put two values in the order that they have here."""
        if type(lesser) is type(greater) is int:
            return True
        if self.other_ranks is None:
            return False
        match lesser, greater:
            case (ModelValue(), _) | (bool(), bool()):
                return True
            case str(), str():
                low, high = self.other_ranks.get(lesser), self.other_ranks.get(greater)
                return bool(low and high and all(a < b for a, b in zip(low, high, strict=True)))
            case frozenset(), frozenset():
                if len(lesser) != len(greater):
                    return True
                if self.has_k_subsets:
                    return False
                least = min(lesser - greater, key=self.sort_key, default=None)
                return least is not None and all(self.is_known_less(least, item) for item in greater - lesser)
            case tuple() | Function(), tuple() | Function():
                return self._is_known_less_function(entries(lesser), entries(greater))
        return False

    def _is_known_less_function(self, lesser: Mapping[Value, Value], greater: Mapping[Value, Value]) -> bool:
        if lesser.keys() != greater.keys():
            return self.is_known_less(frozenset(lesser), frozenset(greater))
        keys = self.sorted(key for key in lesser if lesser[key] != greater[key])
        if not keys or not self.is_known_less(lesser[keys[0]], greater[keys[0]]):
            return False
        return all(self.is_known_less(keys[0], key) for key in keys[1:])

    def is_known_ascending(self, values: Iterable[Value]) -> bool:
        """Whether TLC is known to sort some values as they are sorted here."""
        return all(self.is_known_less(*pair) for pair in pairwise(values))

    def text(self, value: Value) -> str:
        """Return the value in the notation of TLA+."""
        match value:
            case bool():
                return str(value).upper()
            case int():
                return str(value)
            case InexactNumber():
                return value.text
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
