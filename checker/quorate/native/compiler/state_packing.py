"""The layout of packed states, and conversion between packed states and the values of the interpreter.

Here a packed state is one little-endian number. No variable crosses a word boundary, unless this makes states smaller.
"""

import dataclasses
from collections.abc import Iterable
from collections.abc import Mapping as Dictionary
from functools import cached_property
from typing import assert_never

from quorate.interpret.domains import Value
from quorate.language import types as ty
from quorate.native.compiler import shapes as sh
from quorate.support.frozen import frozen

_RECENT = 256


class TooLong(ValueError):
    """A value has more items than its list can hold."""


@frozen
class Field:
    """A variable, or the index of the valuation: its shape, and its first bit in the state."""

    name: str
    shape: sh.Shape
    at: int

    def value(self, state: int) -> Value:
        """The value of the field in a packed state. Recent values are cached, since most steps change few fields."""
        code = state >> self.at & self._ones
        value = self._recent.get(code)
        if value is None:
            if len(self._recent) >= _RECENT:
                self._recent.clear()
            value = self._recent[code] = decode(self.shape, code)
        return value

    @property
    def mask(self) -> int:
        """The bits of the field in a packed state."""
        return self._ones << self.at

    @cached_property
    def _ones(self) -> int:
        return (1 << sh.bits(self.shape)) - 1

    @cached_property
    def _recent(self) -> dict[int, Value]:
        return {}


@frozen
class Layout:
    """The fields of a state in order of declaration. `min_bytes` can leave space for a view."""

    fields: tuple[Field, ...]
    min_bytes: int = dataclasses.field(default=1, compare=False)  # not part of the identity of a search on disk

    @cached_property
    def field_by_name(self) -> Dictionary[str, Field]:
        return {field.name: field for field in self.fields}

    @property
    def state_bytes(self) -> int:
        """The size of a packed state, at least 1."""
        end = max((field.at + sh.bits(field.shape) for field in self.fields), default=0)
        return max(self.min_bytes, (end + 7) // 8)

    @property
    def state_words(self) -> int:
        """The number of 64-bit words of a state."""
        return (self.state_bytes + 7) // 8

    def words_of(self, names: Iterable[str]) -> list[int]:
        """The indices of the 64-bit words that contain these fields, in order."""
        fields = [self.field_by_name[name] for name in names]
        ends = [(field.at, field.at + sh.bits(field.shape)) for field in fields]
        return sorted({word for first, end in ends for word in range(first // 64, (end + 63) // 64)})

    def decode(self, packed: bytes) -> tuple[Value, ...]:
        """The values of all fields, in order."""
        number = int.from_bytes(packed, "little")
        return tuple(field.value(number) for field in self.fields)

    def encode(self, values: Iterable[Value]) -> bytes:
        """The inverse of `decode`. Raises TooLong if a list is too short for a value."""
        number = 0
        for field, value in zip(self.fields, values, strict=True):
            number |= encode(field.shape, value) << field.at
        return number.to_bytes(self.state_bytes, "little")


def lay_out(shapes: Iterable[tuple[str, sh.Shape]]) -> Layout:
    """A layout in which no field crosses a word boundary, or one without gaps if that makes states smaller.

    Sizes are compared in units of four bytes, because the runtime stores states in these units.
    """
    named = list(shapes)
    assert len(dict(named)) == len(named), "two fields of a state have one name"
    tight, loose = _gapless_layout(named), _word_aligned_layout(named)
    return loose if _size_in_units(loose) <= _size_in_units(tight) else tight


def _size_in_units(layout: Layout) -> int:
    return (layout.state_bytes + 3) // 4


def _gapless_layout(named: list[tuple[str, sh.Shape]]) -> Layout:
    fields, at = [], 0
    for name, shape in named:
        fields.append(Field(name, shape, at))
        at += sh.bits(shape)
    return Layout(tuple(fields))


def _word_aligned_layout(named: list[tuple[str, sh.Shape]]) -> Layout:
    """Place the largest fields first, each in the word with the least space that is sufficient (best fit).

    Fields of more than 64 bits start at a word boundary.
    """
    ends: list[int] = []  # the first free bit in each word
    places: dict[str, int] = {}
    for name, shape in sorted(named, key=lambda pair: -sh.bits(pair[1])):
        width = sh.bits(shape)
        fitting = [i for i, end in enumerate(ends) if end + width <= 64]
        if width > 64 or not fitting:
            places[name] = 64 * len(ends)
            ends.extend([64] * (width // 64) + [width % 64] * (width % 64 > 0))
            continue
        best = max(fitting, key=lambda i: ends[i])
        places[name] = 64 * best + ends[best]
        ends[best] += width
    return Layout(tuple(Field(name, shape, places[name]) for name, shape in named))


# --- values and numbers -----------------------------------------------------------------------------


def _extract_bits(number: int, at: int, width: int) -> int:
    return number >> at & ((1 << width) - 1)


def decode(shape: sh.Shape, number: int) -> Value:
    """The value of a code, or of a row of bits read as a number."""
    match shape:
        case sh.FiniteShape(type_, _):
            return bool(number) if isinstance(type_, ty.Bool) else number
        case sh.Integer(low, _):
            return low + number
        case sh.Optional(item):
            if sh.codes(shape) is None:
                return decode(item, number >> 1) if number & 1 else None
            return decode(item, number - 1) if number else None
        case sh.Tuple():
            return _decode_tuple(shape, number)
        case sh.Mapping(key, value):
            width = sh.bits(value)
            return tuple(decode(value, _extract_bits(number, k * width, width)) for k in range(sh.size(key)))
        case sh.Collection(item, None):
            return frozenset(decode(item, i) for i in range(sh.size(item)) if number >> i & 1)
        case sh.Sequence(_, item, longest):
            width = sh.bits(item)
            count = number >> longest * width
            return tuple(decode(item, _extract_bits(number, (longest - 1 - i) * width, width)) for i in range(count))
        case sh.Collection(item, _):
            return frozenset(decode(item, code) for code in _item_codes(shape, item, number))
        case sh.Multiset(item, _):
            listed = _item_codes(shape, item, number)
            return tuple((decode(item, code), listed.count(code)) for code in dict.fromkeys(listed))
        case sh.Queue():
            return tuple(decode(shape.item, code) for code in _item_codes(shape, shape.item, number))
        case sh.TaggedMessage(kinds):
            kind = kinds[number >> shape.payload]
            return kind.type.name, decode(kind, _extract_bits(number, 0, shape.payload))
        case sh.EmptyShape():
            raise AssertionError("there are no such values")
        case _:
            assert_never(shape)


def _item_codes(shape: sh.Collection | sh.Multiset | sh.Queue, item: sh.Shape, number: int) -> list[int]:
    """The codes of the items of a list."""
    head, width = sh.length_bits(shape), sh.bits(item)
    return [_extract_bits(number, head + i * width, width) for i in range(_extract_bits(number, 0, head))]


def _decode_tuple(shape: sh.Tuple, number: int) -> tuple[Value, ...]:
    values: list[Value] = []
    if sh.codes(shape) is None:
        for _, part in shape.fields:
            width = sh.bits(part)
            values.append(decode(part, _extract_bits(number, 0, width)))
            number >>= width
        return tuple(values)
    for _, part in reversed(shape.fields):
        number, code = divmod(number, sh.size(part))
        values.append(decode(part, code))
    return tuple(reversed(values))


def encode(shape: sh.Shape, value: Value) -> int:
    """The code of a value, or its row of bits as a number. Raises TooLong if a list is too short."""
    match shape:
        case sh.FiniteShape():
            return int(value)
        case sh.Integer(low, _):
            return int(value) - low
        case sh.Optional(item):
            if value is None:
                return 0
            inside = encode(item, value)
            return inside << 1 | 1 if sh.codes(shape) is None else inside + 1
        case sh.Tuple():
            return _encode_tuple(shape, value)
        case sh.Mapping(_, part):
            return sum(encode(part, v) << k * sh.bits(part) for k, v in enumerate(value))
        case sh.Collection(item, None):
            return sum(1 << encode(item, v) for v in value)
        case sh.Sequence(_, item, longest):
            width = sh.bits(item)
            filled = sum(encode(item, v) << (longest - 1 - i) * width for i, v in enumerate(value))
            return len(value) << longest * width | filled
        case sh.Collection(item, _):
            return _encode_items(shape, item, sorted(encode(item, v) for v in value))
        case sh.Multiset(item, _):
            return _encode_items(shape, item, sorted(encode(item, v) for v, n in value for _ in range(n)))
        case sh.Queue():
            return _encode_items(shape, shape.item, [encode(shape.item, v) for v in value])
        case sh.TaggedMessage(kinds):
            kind = next(i for i, k in enumerate(kinds) if k.type.name == value[0])
            return kind << shape.payload | encode(kinds[kind], value[1])
        case sh.EmptyShape():
            raise AssertionError("there are no such values")
        case _:
            assert_never(shape)


def _encode_items(shape: sh.Collection | sh.Multiset | sh.Queue, item: sh.Shape, listed: list[int]) -> int:
    if shape.capacity is not None and len(listed) > shape.capacity:
        raise TooLong(f"{len(listed)} items in a list with room for {shape.capacity}")
    head, width = sh.length_bits(shape), sh.bits(item)
    return len(listed) | sum(code << head + i * width for i, code in enumerate(listed))


def _encode_tuple(shape: sh.Tuple, value: Value) -> int:
    number = 0
    if sh.codes(shape) is None:
        for (_, part), v in zip(reversed(shape.fields), reversed(value), strict=True):
            number = number << sh.bits(part) | encode(part, v)
        return number
    for (_, part), v in zip(shape.fields, value, strict=True):
        number = number * sh.size(part) + encode(part, v)
    return number
