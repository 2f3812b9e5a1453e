"""Guesses the ranges of numbers, keys and lengths from sampled states. A search reports a value outside as an error."""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping
from enum import Enum, auto
from itertools import chain
from typing import Any

from quorate.tla.translate.typed.types import (
    Indexed,
    Integer,
    Interval,
    Map,
    Record,
    Seq,
    SetOf,
    Tuple,
    Type,
    Types,
    find_member,
)
from quorate.tla.values.forms import Function, State, Value, entries


class Part(Enum):
    """With a type of functions, it names a range that is part of that type."""

    KEYS = auto()
    LENGTH = auto()


PICKED_SLOT = object()
"""The slot of the numbers that an abstraction picks."""


def key_slot(member: Map) -> Hashable:
    return Part.KEYS, member.key, member.value


class Ranges:
    """The guessed range of each *slot*: a variable, a field, a union, or a `Part`.

    Each unit of `slack` doubles them all. A range has a margin, unless the initial states are found by trying its
    values.
    """

    def __init__(self, ty: Types, states: Iterable[State], constants: Iterable[int], slack: int) -> None:
        self._ty = ty
        self._slack = slack
        self._growth = dict[Hashable, int]()
        self._seen: dict[Hashable, tuple[int, int]] = {}
        self._tight: set[Hashable] = set()
        self._signed: set[Hashable] = set()
        self.cover(states)
        ends = [0, 1, *(end for pair in self._seen.values() for end in pair), *(n for n in constants if abs(n) < 20)]
        self._default_range = min(ends), max(ends)

    def range_of(self, slot: Hashable) -> tuple[int, int]:
        """Return the least and the greatest number of a slot, with its margin."""
        is_length = isinstance(slot, tuple) and slot[0] is Part.LENGTH
        low, high = self._seen.get(slot) or ((0, min(self._default_range[1], 4)) if is_length else self._default_range)
        if slot in self._tight and not self._slack and slot not in self._growth:
            return 0 if is_length else low, high
        factor = 2**self._slack
        is_negative = low < 0 or (self._slack > 1 and not is_length)
        high = max(high, 0)
        return (min(low, 0) * 3 // 2 - 1) * factor if is_negative else 0, (high + 1 + high // 2) * factor

    def cover(self, states: Iterable[State]) -> None:
        """Widen the ranges for these states, or parts of states."""
        for slot, number in self._numbers_in_states(states):
            self._record_number(slot, number)

    def cover_constant(self, slot: Hashable, value: Value, type_: Type) -> None:
        """Widen the ranges for the value of a constant. Its numbers can be negative, or a proof would cover fewer."""
        self._signed.add(slot)
        for part, number in self._numbers_in_values([value], type_, slot):
            self._record_number(part, number)

    def tighten(self, states: Iterable[State]) -> None:
        """Remove the margins of the slots in these parts of initial states."""
        self._tight.update(slot for slot, _ in self._numbers_in_states(states))

    def allow_negative(self, variables: Iterable[str]) -> None:
        """Let all numbers in these variables be negative, where they have no end."""
        for name in variables:
            self._signed.update([name], self._ty.all_members(self._ty.variable_type(name)))

    def allow_any_value(self, types: Iterable[Type]) -> None:
        """Let all numbers in a picked value of these types be negative. No obligation would notice a wrong guess."""
        self._signed.update([PICKED_SLOT], *map(self._ty.all_members, types))
        self._tight.add(PICKED_SLOT)  # a search tries all these values

    def is_signed(self, slot: Hashable) -> bool:
        return slot in self._signed or (isinstance(slot, tuple) and slot[0] in self._signed)

    def variables_out_of_range(self, state: State) -> list[str]:
        return [name for name in state if any(self._numbers_out_of_range(name, state[name]))]

    def grow_to_cover(self, state: State) -> None:
        """Cover a state that a search has reached. A range that is exceeded again and again grows ever faster."""
        for slot, number in [pair for name in state for pair in self._numbers_out_of_range(name, state[name])]:
            if not self.range_of(slot)[0] <= number <= self.range_of(slot)[1]:
                self._growth[slot] = growth = self._growth.get(slot, 0) + 1
                self._record_number(slot, number * growth)

    def _numbers_out_of_range(self, name: str, value: Value) -> Iterator[tuple[Hashable, int]]:
        for slot, number in self._numbers_in_states([{name: value}]):
            if not self.range_of(slot)[0] <= number <= self.range_of(slot)[1]:
                yield slot, number

    def _record_number(self, slot: Hashable, number: int) -> None:
        low, high = self._seen.get(slot, (number, number))
        self._seen[slot] = min(low, number), max(high, number)

    def _numbers_in_states(self, states: Iterable[State]) -> Iterator[tuple[Hashable, int]]:
        for name, values in _values_by_key(states).items():
            yield from self._numbers_in_values(values, self._ty.variable_type(name), name)

    def _numbers_in_values(self, given: Iterable[Value], type_: Type, slot: Hashable) -> Iterator[tuple[Hashable, int]]:
        """Yield the numbers in some values of a type, each with its slot. Shared parts are visited once."""
        if not self._ty.has_ranges(type_):
            return
        slot = union if len(type_) > 1 and len(union := without_sentinel(self._ty, type_)) > 1 else slot
        values = dict.fromkeys(given)
        if find_member(type_, Integer):  # among samples, TRUE hides 1, which Python takes as equal
            yield from ((slot, int(value)) for value in values if isinstance(value, int))
        if member := find_member(type_, SetOf):
            yield from self._numbers_in_values(
                chain(*(x for x in values if isinstance(x, frozenset))), member.item, slot
            )
        tables = [entries(value) for value in values if isinstance(value, tuple | Function)]
        for record in (candidate for candidate in type_ if isinstance(candidate, Record)):
            fields = {*record.fields}
            for name, items in _values_by_key(table for table in tables if table.keys() == fields).items():
                yield from self._numbers_in_values(items, self._ty.field_type(record, name), (record, name))
            tables = [table for table in tables if table.keys() != fields]
        if isinstance(member := find_member(type_, Indexed), Tuple):
            for at, item in enumerate(member.items, 1):
                yield from self._numbers_in_values((table[at] for table in tables if at in table), item, (member, at))
        elif member:
            yield from self._numbers_in_values(
                chain(*(table.values() for table in tables)), self._ty.value_type(member), slot
            )
        if isinstance(member, Seq):
            yield from (((Part.LENGTH, member), length) for length in sorted({*map(len, tables)}))
        if isinstance(member, Map) and not isinstance(member.domain, Interval):
            yield from self._numbers_in_values(chain(*tables), member.key, key_slot(member))


def _values_by_key(tables: Iterable[Mapping[Any, Value]]) -> dict[Any, list[Value]]:
    columns = defaultdict(list)
    for table in tables:
        for key, value in table.items():
            columns[key].append(value)
    return columns


def without_sentinel(ty: Types, type_: Type) -> Type:
    sentinel = ty.sentinel(type_)
    return tuple(member for member in type_ if member != sentinel) if sentinel else type_
