"""Guesses the ranges of numbers, keys and lengths from sampled states. A search reports a value outside as an error."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator
from enum import Enum, auto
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
        self._visited: set[Hashable] = set()
        self._tight: set[Hashable] = set()
        for state in states:
            self.cover(state)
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

    def cover(self, state: State) -> None:
        for name, value in state.items():
            for slot, number in self._numbers(value, self._ty.variable(name), name, self._visited):
                self._note(slot, number)

    def tighten(self, states: Iterable[State]) -> None:
        """Removes the margins of the slots in these parts of initial states."""
        done: set[Hashable] = set()
        for name, value in (pair for state in states for pair in state.items()):
            self._tight.update(slot for slot, _ in self._numbers(value, self._ty.variable(name), name, done))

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
        for slot, number in self._numbers(value, self._ty.variable(name), name, set()):
            if not self.of(slot)[0] <= number <= self.of(slot)[1]:
                yield slot, number

    def _note(self, slot: Hashable, number: int) -> None:
        low, high = self._seen.get(slot, (number, number))
        self._seen[slot] = min(low, number), max(high, number)

    def _numbers(self, value: Any, type_: Type, slot: Hashable, done: set[Hashable]) -> Iterator[tuple[Hashable, int]]:
        slot = union if len(type_) > 1 and len(union := without_sentinel(self._ty, type_)) > 1 else slot
        if isinstance(value, int) and find(type_, Integer):  # among samples, TRUE hides 1, which Python takes as equal
            yield slot, int(value)
        if not isinstance(value, frozenset | tuple | Function) or (key := (id(type_), slot, value)) in done:
            return
        done.add(key)
        if isinstance(value, frozenset):
            for item in value if (member := find(type_, SetOf)) else ():
                yield from self._numbers(item, member.item, slot, done)
            return
        table = entries(value)
        record = next((each for each in type_ if isinstance(each, Record) and table.keys() == {*each.fields}), None)
        member = record or find(type_, Indexed)
        if isinstance(member, Seq):
            yield (Part.LENGTH, member), len(table)
        for at, item in table.items():
            if isinstance(member, Record):
                yield from self._numbers(item, self._ty.field(member, str(at)), (member, at), done)
            elif isinstance(member, Tuple) and type(at) is int and 1 <= at <= len(member.items):
                yield from self._numbers(item, member.items[at - 1], (member, at), done)
            elif isinstance(member, Seq | Map):
                yield from self._numbers(item, self._ty.values(member), slot, done)
            if isinstance(member, Map) and not isinstance(member.domain, Interval):
                yield from self._numbers(at, member.key, keys_of(member), done)


def without_sentinel(ty: Types, type_: Type) -> Type:
    sentinel = ty.sentinel(type_)
    return tuple(member for member in type_ if member != sentinel) if sentinel else type_
