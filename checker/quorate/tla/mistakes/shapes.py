"""Shapes: finite descriptions of sets of values. A shape may describe more values than can occur, but never fewer."""

from collections.abc import Iterable, Mapping
from enum import Enum, auto
from functools import cache, reduce
from typing import NamedTuple

from quorate.tla.values.forms import Function, ModelValue, Value

MAX_DEPTH = 8
"""A variable or a recursion can have any value below this depth, so that its shape stops growing."""


class Part(Enum):
    """The elements of a set, and the keys and entries of a function other than its fields."""

    ELEMENTS, KEYS, ENTRIES = auto(), auto(), auto()
    __hash__ = object.__hash__


class Number(NamedTuple):
    """An integer, or any integer for None. A plain `1` would be equal to `TRUE`."""

    value: int | None


class Origin(NamedTuple):
    """The expression is a `variable` itself, of the new state if it `is_new`. Without a variable, it is a literal."""

    variable: str | None = None
    is_new: bool = False


type Atom = bool | str | ModelValue | Number


class Shape:
    """Some `atoms`, and the sets and functions with these `parts`. All of the values have the `required` fields.

    Equal shapes are one object, so only `make_shape` makes them.
    """

    __slots__ = ("atoms", "origin", "parts", "required")

    def __init__(
        self, atoms: frozenset[Atom], parts: Mapping[str | Part, Shape], required: frozenset[str], origin: Origin | None
    ) -> None:
        self.atoms, self.parts, self.required, self.origin = atoms, parts, required, origin

    @property
    def fields(self) -> list[str]:
        return sorted(name for name in self.parts if isinstance(name, str))

    @property
    def is_any(self) -> bool:
        return _UNKNOWN in self.atoms

    @property
    def is_nothing(self) -> bool:
        return not (self.atoms or self.parts)

    @property
    def has_strings(self) -> bool:
        return any(isinstance(atom, str) for atom in self.atoms)

    @property
    def only_atom(self) -> Atom | None:
        """Its value, if it has one and that is an atom."""
        is_single = len(self.atoms) == 1 and not (self.parts or self.is_any or _ANY_NUMBER in self.atoms)
        return next(iter(self.atoms)) if is_single else None

    @property
    def only_value(self) -> Value | None:
        """Its value, if it has one and that is an atom or the empty set."""
        if not self.atoms and self.parts == {Part.ELEMENTS: NOTHING}:
            return frozenset()
        return atom.value if isinstance(atom := self.only_atom, Number) else atom

    def may_be(self, truth: bool) -> bool:
        return truth in self.atoms or self.is_any

    def part(self, name: str | Part) -> Shape:
        return ANY if self.is_any else self.parts.get(name, NOTHING)


@cache
def _intern(
    atoms: frozenset[Atom], parts: frozenset[tuple[str | Part, Shape]], required: frozenset[str], origin: Origin | None
) -> Shape:
    return Shape(atoms, dict(parts), required, origin)


def make_shape(
    atoms: Iterable[Atom] = (), parts: Mapping[str | Part, Shape] | None = None, required: Iterable[str] = ()
) -> Shape:
    items = ((name, with_origin(part, None) if part.origin else part) for name, part in (parts or {}).items())
    return _intern(frozenset(atoms), frozenset(items), frozenset(required), None)


@cache
def with_origin(shape: Shape, origin: Origin | None) -> Shape:
    return _intern(shape.atoms, frozenset(shape.parts.items()), shape.required, origin)


_UNKNOWN, _ANY_NUMBER = ModelValue("<any value>"), Number(None)
NOTHING, ANY, NUMBER = make_shape(), make_shape([_UNKNOWN]), make_shape([_ANY_NUMBER])
TRUE, FALSE, BOOLEAN = make_shape([True]), make_shape([False]), make_shape([True, False])


def truth_shape(*, may_be_true: bool, may_be_false: bool) -> Shape:
    return (BOOLEAN if may_be_false else TRUE) if may_be_true else FALSE


@cache
def set_shape(elements: Shape) -> Shape:
    return make_shape(parts={Part.ELEMENTS: elements})


@cache
def function_shape(keys: Shape, entries: Shape) -> Shape:
    return make_shape(parts={Part.KEYS: keys, Part.ENTRIES: entries})


def record_shape(fields: Iterable[str], values: Iterable[Shape]) -> Shape:
    names = [*fields]
    return make_shape(parts=dict(zip(names, values, strict=True)), required=names)


def shape_of_value(value: Value) -> Shape:
    if isinstance(value, frozenset):
        return set_shape(join_all(map(shape_of_value, value)))
    if isinstance(value, tuple | Function) or not isinstance(value, int | str | ModelValue):
        return ANY
    return make_shape([Number(value) if type(value) is int else value])  # type: ignore[list-item]


@cache
def join(first: Shape, second: Shape) -> Shape:
    """Return the shape of the values of both."""
    if first.is_any or second.is_any:
        return ANY
    if first.is_nothing or second.is_nothing:
        return with_origin(second if first.is_nothing else first, None)
    parts = {**first.parts, **{name: join(first.part(name), part) for name, part in second.parts.items()}}
    atoms = first.atoms | second.atoms
    if _ANY_NUMBER in atoms:
        atoms = frozenset(atom for atom in atoms if not isinstance(atom, Number)) | {_ANY_NUMBER}
    return make_shape(atoms, parts, first.required & second.required)


def join_all(shapes: Iterable[Shape]) -> Shape:
    """Join by halves. One by one, the items of a long literal would need quadratic time and memory."""
    items = [*shapes]
    if len(items) <= 2:
        return reduce(join, items, NOTHING)
    middle = len(items) // 2
    return join(join_all(items[:middle]), join_all(items[middle:]))


@cache
def limit_depth(shape: Shape, depth: int = MAX_DEPTH) -> Shape:
    if shape.parts and not depth:
        return ANY
    parts = {name: limit_depth(part, depth - 1) for name, part in shape.parts.items()}
    return make_shape(shape.atoms, parts, shape.required)


@cache
def domain_elements(function: Shape) -> Shape:
    return join(function.part(Part.KEYS), make_shape(function.fields))


@cache
def all_entries(function: Shape) -> Shape:
    return join(function.part(Part.ENTRIES), join_all(map(function.part, function.fields)))


@cache
def select_entry(function: Shape, key: Shape) -> Shape:
    """Return the shape of `function[key]`."""
    return join_all(map(function.part, _parts_at(function, key)))


@cache
def replace_entry(function: Shape, key: Shape, new: Shape) -> Shape:
    """Return a shape for both `function` and `[function EXCEPT ![key] = new]`."""
    if function.is_any:
        return ANY
    changed = {name: join(function.part(name), new) for name in _parts_at(function, key)}
    return make_shape(function.atoms, {**function.parts, **changed}, function.required)


def _parts_at(function: Shape, key: Shape) -> list[str | Part]:
    parts: list[str | Part] = [name for name in function.fields if key.is_any or name in key.atoms]
    return [*parts, Part.ENTRIES] if may_be_equal(function.part(Part.KEYS), key) else parts


@cache
def may_be_equal(first: Shape, second: Shape) -> bool:
    if first.is_nothing or second.is_nothing:
        return False
    if first.is_any or second.is_any or not first.atoms.isdisjoint(second.atoms):
        return True
    pairs = (first, second), (second, first)
    if any(_ANY_NUMBER in one.atoms and any(isinstance(x, Number) for x in other.atoms) for one, other in pairs):
        return True
    return bool(first.parts and second.parts) and all(
        may_be_equal(one.parts[name], select_entry(other, make_shape([name])))
        for one, other in pairs
        for name in one.required
    )
