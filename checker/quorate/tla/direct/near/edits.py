"""Small changes of a state, with values that the same place has in reachable states. All values are words."""

from collections.abc import Container, Iterable, Sequence
from enum import Enum, auto
from functools import cache, cached_property
from random import Random
from typing import NamedTuple

from quorate.tla.direct.encoding.codec import Codec
from quorate.tla.direct.evaluator.interface import Words
from quorate.tla.values.forms import ModelValue, Value

_MAX_VALUES = 400  # of one place


class Change(Enum):
    PUT = auto()  # the value at the path, whose last key can be new
    DROP = auto()  # the last key of the path
    ADD = auto()  # an element of the set at the path
    REMOVE = auto()


class Edit(NamedTuple):
    """A change at a path, which has the number of a variable and then keys."""

    path: tuple[int, ...]
    change: Change
    value: int = 0


class _Reader:
    """Remembers the parts of values. A *label* is a string that is not among the `identifiers`, such as nodes."""

    def __init__(self, codec: Codec, identifiers: Container[Value]) -> None:
        self.members, self.entries = cache(codec.members), cache(codec.entries)
        self.kind = cache(lambda word: type(codec.value_of(word)))
        self.is_label = cache(lambda word: isinstance(text := codec.value_of(word), str) and text not in identifiers)
        self._value_of, self.atoms = codec.value_of, cache(self._find_atoms)

    def _find_atoms(self, word: int) -> frozenset[object]:
        """Return the strings and model values within a value, and the kinds of its other leaves."""
        if (table := self.entries(word)) is not None:
            return frozenset().union(*map(self.atoms, table.values()))
        if (members := self.members(word)) is not None:
            return frozenset().union(*map(self.atoms, members))
        return frozenset({value if isinstance(value := self._value_of(word), str | ModelValue) else type(value)})


class _Place:
    """The different values that a part of the state has in reachable states, and the places within it.

    A place `is_fixed` if no set or collection is around it.
    """

    def __init__(self, reader: _Reader, values: Iterable[int], *, is_fixed: bool = False) -> None:
        self._reader, self._is_fixed, different = reader, is_fixed, [*dict.fromkeys(values)]
        self.values = different[:: 1 + len(different) // _MAX_VALUES]
        self._tables = [table for table in map(reader.entries, self.values) if table is not None]
        self._inner: dict[object, _Place] = {}

    @cached_property
    def members(self) -> _Place:
        return _Place(self._reader, (member for each in self.values for member in self._reader.members(each) or ()))

    @cached_property
    def keys(self) -> _Place:
        return _Place(self._reader, (key for table in self._tables for key in table))

    @cached_property
    def entries(self) -> _Place:
        values = (value for table in self._tables for value in table.values())
        return _Place(self._reader, values, is_fixed=self._is_fixed and self.has_one_domain)

    @cached_property
    def sizes(self) -> set[int]:
        return {*map(len, self._tables)}

    @cached_property
    def has_sequences(self) -> bool:
        return all(self._reader.kind(each) is tuple for each in self.values if self._reader.entries(each))

    @cached_property
    def has_one_domain(self) -> bool:
        return len(self._tables) == len(self.values) and len({(*table,) for table in self._tables}) == 1

    @cached_property
    def is_collection(self) -> bool:
        """Whether it has sequences or functions that gain and lose entries, and not records or pairs."""
        if len({(*table,) for table in self._tables}) < 2 or any(map(self._reader.is_label, self.keys.values)):
            return False
        return len({*map(self._reader.kind, self.entries.values)}) == 1

    @cached_property
    def _is_uniform(self) -> bool:
        """Whether it has functions of nodes or the like, so that an entry can take the values of any other."""
        if not self.has_one_domain or any(map(self._reader.is_label, self.keys.values)):
            return False
        if not self.has_sequences:
            return True
        is_long = len(self.keys.values) > 2 and any(len({*table.values()}) == 1 for table in self._tables)
        atoms = {frozenset().union(*(self._reader.atoms(x[key]) for x in self._tables)) for key in self.keys.values}
        return self._is_fixed and is_long and len(atoms) == 1  # else it may be a tuple whose items have different types

    @cached_property
    def _has_variants(self) -> bool:
        return not self.is_collection and len({(*table,) for table in self._tables}) > 1

    def is_tag(self, value: int) -> bool:
        """Whether the value of a field may decide which other fields a record has, like the type of a message."""
        return self._has_variants and self._reader.is_label(value)

    def entry(self, table: dict[int, int], key: int) -> _Place:
        """Return the place of an entry of one of its functions."""
        if self.is_collection or self._is_uniform:
            return self.entries
        if (name := (variant := self._variant_of(table), key)) not in self._inner:
            values = (each[key] for each in self._tables_by_variant.get(variant, ()))
            self._inner[name] = _Place(self._reader, values, is_fixed=self._is_fixed)
        return self._inner[name]

    def _variant_of(self, table: dict[int, int]) -> Words:
        return (*table, *filter(self.is_tag, table.values()))

    @cached_property
    def _tables_by_variant(self) -> dict[Words, list[dict[int, int]]]:
        tables: dict[Words, list[dict[int, int]]] = {}
        for table in self._tables:
            tables.setdefault(self._variant_of(table), []).append(table)
        return tables


class Editor:
    """Draws and applies the edits of the first `variables` of a state, with the values of some `reachable` states."""

    def __init__(
        self, codec: Codec, reachable: Sequence[Words], variables: int, identifiers: Container[Value], rng: Random
    ) -> None:
        self._codec, self._reader, self._rng = codec, _Reader(codec, identifiers), rng
        columns = ((state[number] for state in reachable) for number in range(variables))
        self._places = [_Place(self._reader, column, is_fixed=True) for column in columns]
        self._changing = [number for number, place in enumerate(self._places) if len(place.values) > 1]

    def draw(self, state: Words) -> Edit | None:
        if not self._changing:
            return None
        variable = self._rng.choice(self._changing)
        return self._draw_within(self._places[variable], state[variable], (variable,))

    def _draw_within(self, place: _Place, value: int, path: tuple[int, ...]) -> Edit | None:
        rng, chance = self._rng, self._rng.random()
        if len(place.values) < 2:
            return None
        if (members := self._reader.members(value)) is not None and place.members.values:
            if members and chance < 0.25:
                return Edit(path, Change.REMOVE, rng.choice(members))
            return Edit(path, Change.ADD, self._draw_value(place.members))
        if (table := self._reader.entries(value)) is not None:
            if place.is_collection and chance < 0.4:
                return self._draw_new_size(place, table, path, grows=chance < 0.28)
            if table and (place.has_one_domain or chance < 0.8):
                key = rng.choice([*table])
                is_fixed = place.is_tag(table[key])
                return None if is_fixed else self._draw_within(place.entry(table, key), table[key], (*path, key))
            if place.is_collection and not place.has_sequences:  # another bag as a whole is not a small edit
                return None
        return Edit(path, Change.PUT, rng.choice(place.values))

    def _draw_new_size(self, place: _Place, table: dict[int, int], path: Words, *, grows: bool) -> Edit | None:
        if len(table) + (1 if grows else -1) not in place.sizes:
            return None
        end = self._codec.word_of(len(table) + grows)
        if grows:
            key = end if place.has_sequences else self._draw_value(place.keys)
            return Edit((*path, key), Change.PUT, self._draw_value(place.entries))
        return Edit((*path, end if place.has_sequences else self._rng.choice([*table])), Change.DROP)

    def _draw_value(self, place: _Place) -> int:
        """Return a value of a place, often with some parts of others."""
        value = self._rng.choice(place.values)
        while self._rng.random() < 0.4:
            if edit := self._draw_within(place, value, ()):
                value = self._change(value, edit.path, edit) or value
        return value

    def apply(self, state: Words, edits: Iterable[Edit]) -> Words | None:
        """Return the state after some edits, or None if it lacks the place of one."""
        words = [*state]
        for edit in edits:
            variable, *keys = edit.path
            if not (changed := self._change_at(self._places[variable], words[variable], keys, edit)):
                return None
            words[variable] = changed
        return (*words,)

    def _change_at(self, place: _Place, value: int, keys: Sequence[int], edit: Edit) -> int | None:
        """Like `_change`, if the edit fits the value. It may have been drawn for another state."""
        inner = value
        for left, key in zip(range(len(keys), 0, -1), keys, strict=True):
            if (table := self._reader.entries(inner)) is None:
                return None
            if left == 1 and (edit.change is Change.DROP or key not in table):
                return self._change(value, keys, edit) if self._may_resize(place, table, key, edit) else None
            if key not in table or place.is_tag(table[key]):
                return None
            place, inner = place.entry(table, key), table[key]
        return self._change(value, keys, edit) if edit.change is not Change.PUT or edit.value in place.values else None

    def _may_resize(self, place: _Place, table: dict[int, int], key: int, edit: Edit) -> bool:
        grows = edit.change is Change.PUT
        if not place.is_collection or (key in table) == grows or edit.change in (Change.ADD, Change.REMOVE):
            return False
        is_at_end = not place.has_sequences or key == self._codec.word_of(len(table) + grows)
        return is_at_end and len(table) + (1 if grows else -1) in place.sizes

    def _change(self, value: int, keys: Sequence[int], edit: Edit) -> int | None:
        """Return a value after an edit at these keys, which it has except perhaps for the last one."""
        if not keys:
            if edit.change is Change.PUT:
                return edit.value
            if (members := self._reader.members(value)) is None:
                return None
            others = [member for member in members if member != edit.value]
            return self._codec.word_of_set([*others, edit.value] if edit.change is Change.ADD else others)
        table = {**(self._reader.entries(value) or {})}
        if edit.change is Change.DROP and len(keys) == 1:
            del table[keys[0]]
        elif inner := self._change(table.get(keys[0], 0), keys[1:], edit):
            table[keys[0]] = inner
        else:
            return None
        return self._codec.word_of_function(table)
