"""Guesses the ranges of numbers, keys and lengths from sampled states. A search reports a value outside as an error."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping
from enum import Enum, auto
from itertools import chain
from typing import Any

from quorate.tla.translate.types import Indexed, Integer, Interval, Map, Record, Seq, SetOf, Tuple, Type, Types, find
from quorate.tla.values import Function, State, Value, entries


class Part(Enum):
    """With a type of functions, it names a range that is part of that type."""

    KEYS = auto()
    LENGTH = auto()


def keys_of(member: Map) -> Hashable:
    return Part.KEYS, member.key, member.value


class Ranges:
    """A range belongs to a *slot*: a variable, a field, a union, or a `Part`. Each unit of `slack` doubles them all.

    A range has a margin, unless the initial states are found by trying its values.
    """

    def __init__(self, ty: Types, states: Iterable[State], constants: Iterable[int], slack: int) -> None:
        self._ty, self._slack, self._growth = ty, slack, dict[Hashable, int]()
        self._seen: dict[Hashable, tuple[int, int]] = {}
        self._tight: set[Hashable] = set()
        self._signed: set[Hashable] = set()
        self.cover(states)
        ends = [0, 1, *(end for pair in self._seen.values() for end in pair), *(n for n in constants if abs(n) < 20)]
        self._any = min(ends), max(ends)

    def of(self, slot: Hashable) -> tuple[int, int]:
        is_length = isinstance(slot, tuple) and slot[0] is Part.LENGTH
        low, high = self._seen.get(slot) or ((0, min(self._any[1], 4)) if is_length else self._any)
        if slot in self._tight and not self._slack and slot not in self._growth:
            return 0 if is_length else low, high
        factor, is_negative = 2**self._slack, low < 0 or (self._slack > 1 and not is_length)
        high = max(high, 0)
        return (min(low, 0) * 3 // 2 - 1) * factor if is_negative else 0, (high + 1 + high // 2) * factor

    def cover(self, states: Iterable[State]) -> None:
        """Widens the ranges for these states, or parts of states."""
        for slot, number in self._in_states(states):
            self._note(slot, number)

    def tighten(self, states: Iterable[State]) -> None:
        """Removes the margins of the slots in these parts of initial states."""
        self._tight.update(slot for slot, _ in self._in_states(states))

    def sign(self, variables: Iterable[str]) -> None:
        """Lets all numbers in these variables be negative, where they have no end."""
        for name in variables:
            self._signed.update([name], self._ty.parts(self._ty.variable(name)))

    def is_signed(self, slot: Hashable) -> bool:
        return slot in self._signed or (isinstance(slot, tuple) and slot[0] in self._signed)

    def misfits(self, state: State) -> list[str]:
        """The variables whose values are outside."""
        return [name for name in state if any(self._outside(name, state[name]))]

    def exceed(self, state: State) -> None:
        """Covers a state that a search has reached. A range that does so again and again grows ever faster."""
        for slot, number in [pair for name in state for pair in self._outside(name, state[name])]:
            if not self.of(slot)[0] <= number <= self.of(slot)[1]:
                self._growth[slot] = growth = self._growth.get(slot, 0) + 1
                self._note(slot, number * growth)

    def _outside(self, name: str, value: Value) -> Iterator[tuple[Hashable, int]]:
        for slot, number in self._in_states([{name: value}]):
            if not self.of(slot)[0] <= number <= self.of(slot)[1]:
                yield slot, number

    def _note(self, slot: Hashable, number: int) -> None:
        low, high = self._seen.get(slot, (number, number))
        self._seen[slot] = min(low, number), max(high, number)

    def _in_states(self, states: Iterable[State]) -> Iterator[tuple[Hashable, int]]:
        for name, values in _columns(states).items():
            yield from self._numbers(values, self._ty.variable(name), name)

    def _numbers(self, given: Iterable[Value], type_: Type, slot: Hashable) -> Iterator[tuple[Hashable, int]]:
        """The numbers in some values of a type. Many values share their parts, which are visited once."""
        if not self._ty.has_ranges(type_):
            return
        slot = union if len(type_) > 1 and len(union := without_sentinel(self._ty, type_)) > 1 else slot
        values = dict.fromkeys(given)
        if find(type_, Integer):  # among samples, TRUE hides 1, which Python takes as equal
            yield from ((slot, int(each)) for each in values if isinstance(each, int))
        if member := find(type_, SetOf):
            yield from self._numbers(chain(*(x for x in values if isinstance(x, frozenset))), member.item, slot)
        tables = [entries(each) for each in values if isinstance(each, tuple | Function)]
        for record in (each for each in type_ if isinstance(each, Record)):
            fields = {*record.fields}
            for name, items in _columns(each for each in tables if each.keys() == fields).items():
                yield from self._numbers(items, self._ty.field(record, name), (record, name))
            tables = [each for each in tables if each.keys() != fields]
        if isinstance(member := find(type_, Indexed), Tuple):
            for at, item in enumerate(member.items, 1):
                yield from self._numbers((each[at] for each in tables if at in each), item, (member, at))
        elif member:
            yield from self._numbers(chain(*(each.values() for each in tables)), self._ty.values(member), slot)
        if isinstance(member, Seq):
            yield from (((Part.LENGTH, member), length) for length in sorted({*map(len, tables)}))
        if isinstance(member, Map) and not isinstance(member.domain, Interval):
            yield from self._numbers(chain(*tables), member.key, keys_of(member))


def _columns(tables: Iterable[Mapping[Any, Value]]) -> dict[Any, list[Value]]:
    found = defaultdict(list)
    for table in tables:
        for key, value in table.items():
            found[key].append(value)
    return found


def without_sentinel(ty: Types, type_: Type) -> Type:
    sentinel = ty.sentinel(type_)
    return tuple(member for member in type_ if member != sentinel) if sentinel else type_
