"""Functions for canonical states: one renames the elements of permuted sorts, the others compute keys of elements.

The key of an element is the same for all renamings of a state, see "Symmetry" in model.h.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, reduce
from operator import add
from typing import TypeAlias

from quorate.language import types as ty
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.interchangeable_sorts import Permuted, mentions
from quorate.native.compiler.lower.choices import all_values, nested
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.functions.actions import group_of, parameter_shapes
from quorate.native.compiler.lower.values import (
    Lowered,
    all_named,
    built,
    each_item,
    item_at,
    mapped,
    named,
    of_code,
    put,
)
from quorate.native.compiler.state_packing import Field
from quorate.support.frozen import frozen

STATE_READ, RENAMING, RENAMED = c.Name("s", c.STATE), c.Name("to", "const Renaming *"), c.Name("out", c.IMAGE)
COLOURS, ELEMENT, SORT = c.Name("colours", "const Colours *"), c.Name("e", "uint32_t"), c.Name("sort", "uint32_t")
"""Parameters; see "Symmetry" in model.h."""

PART, SUM = c.Name("part", "uint32_t"), c.Name("sum", c.WORD)
"""Further parameters; see parts.h."""

_PART_BITS = 64  # small variables share a part up to this size
_MOST_ELEMENTS, _MOST_WORDS = 15, 256  # for the memo of parts

Part: TypeAlias = tuple[Field, ...]


def functions(encoding: Encoding, sorts: tuple[Permuted, ...]) -> Iterator[c.Function]:
    """The functions `permute` and `element_key`, and those for the parts of a state that they call."""
    numbers, parts = _numbers(sorts), _parts(encoding, sorts)
    renaming = _Renaming(encoding, numbers)
    renamings = [c.When(_is(PART, k), renaming.of(part)) for k, part in enumerate(parts)]
    yield c.Function("permute_part", "void", (STATE_READ, RENAMING, RENAMED, PART), tuple(renamings))
    out = c.Name("out", "State *restrict")  # an IMAGE would be passed on as a row
    calls = (c.Do(c.operation("permute_part", STATE_READ, RENAMING, out, k)) for k in range(len(parts)))
    copy = c.Do(c.operation("memcpy", out, STATE_READ, 8 * encoding.layout.state_words))
    yield c.Function("permute", "void", (STATE_READ, RENAMING, out), (copy, *calls))

    read = (STATE_READ, COLOURS, SORT, ELEMENT)
    keys = [
        c.When(c.both(_is(SORT, i), _is(PART, k)), (c.Return(_Key(encoding, numbers, sort).of(part)),))
        for i, sort in enumerate(sorts)
        for k, part in enumerate(parts)
    ]
    yield c.Function("part_key", c.WORD, (*read, PART), (*keys, c.Return(c.ZERO)))
    first = [  # canonical states order the elements by their keys
        c.When(_is(SORT, i), (c.Return(c.Select(c.operation("<", ELEMENT, sort.fixed), ELEMENT, SUM | 1 << 63)),))
        for i, sort in enumerate(sorts)
        if sort.fixed
    ]
    yield c.Function("whole_key", c.WORD, (SORT, ELEMENT, SUM), (*first, c.Return(SUM)))
    total = reduce(add, (c.operation("part_key", *read, k) for k in range(len(parts))), c.term(0))
    yield c.Function("element_key", c.WORD, read, (c.Return(c.operation("whole_key", SORT, ELEMENT, total)),))


def memoised_parts(encoding: Encoding, sorts: tuple[Permuted, ...]) -> list[int]:
    """The bits of each part, or none if a memo would not help or has no room for them."""
    parts = _parts(encoding, sorts)
    if len(parts) < 2 or sum(sort.size for sort in sorts) > _MOST_ELEMENTS or encoding.layout.state_words > _MOST_WORDS:
        return []
    return [sum(field.mask for field in part) for part in parts]


def _parts(encoding: Encoding, sorts: tuple[Permuted, ...]) -> list[Part]:
    """The fields that contain elements of the sorts, in groups. A set of messages has a part of its own."""
    messages = {variable.name for variable in encoding.analysis.spec.variables if variable.holds_messages}
    parts: list[Part] = []
    capacity = 0
    for field in encoding.layout.fields:
        if mentions(encoding, field.shape, set(_numbers(sorts))):
            needed = _PART_BITS if field.name in messages else sh.bits(field.shape)
            if needed > capacity or not parts:
                parts.append(())
                capacity = _PART_BITS
            parts[-1] += (field,)
            capacity -= needed
    return parts


def _numbers(sorts: tuple[Permuted, ...]) -> dict[str, int]:
    return {sort.name: number for number, sort in enumerate(sorts)}


def _is(parameter: c.Name, number: int) -> c.Term:
    return c.operation("==", parameter, number)


def permute_function(encoding: Encoding, sorts: tuple[Permuted, ...]) -> c.Function:
    """The function `permute` by itself, which renames the elements in a state."""
    copy = c.Put(RENAMED, c.ZERO, 64 * encoding.layout.state_words, c.Part(STATE_READ, c.ZERO))
    changes = _Renaming(encoding, _numbers(sorts)).of(encoding.layout.fields)
    return c.Function("permute", "void", (STATE_READ, RENAMING, RENAMED), (copy, *changes))


def group_function(encoding: Encoding, sorts: tuple[Permuted, ...]) -> c.Function:
    """The function `permute_group`, which renames the parameters in the number of a fairness group."""
    renaming = _Renaming(encoding, _numbers(sorts))
    action, group = c.Name("action", "uint32_t"), c.Name("group", c.WORD)
    each = [
        c.When(c.operation("==", action, number), renaming.renamed_group(group, shapes))
        for number, decl in enumerate(encoding.analysis.spec.actions)
        if decl.fairness is not None and all(map(sh.codes, shapes := parameter_shapes(encoding, decl)))
    ]
    return c.Function("permute_group", c.WORD, (action, group, RENAMING), (*each, c.Return(group)))


@frozen
class _Walk:
    """Common parts of these functions. `numbers`: the index of each permuted sort."""

    encoding: Encoding
    numbers: dict[str, int]

    def holds(self, shape: sh.Shape) -> bool:
        """Whether values of the shape contain elements of a permuted sort."""
        return mentions(self.encoding, shape, set(self.numbers))

    def named_as(self, renaming: c.Name, sort: str, element: c.Term) -> c.Term:
        """The new name of an element, or its colour."""
        return c.operation("renamed", renaming, self.numbers[sort], element)


@frozen
class _Renaming(_Walk):
    def of(self, fields: Iterable[Field]) -> tuple[c.Put, ...]:
        """The statements that rename the elements in some fields."""
        return tuple(
            put(RENAMED, field.at, self.renamed(self.encoding.read(field.name, STATE_READ)), blank=False)
            for field in fields
            if self.holds(field.shape)
        )

    def renamed(self, value: Lowered) -> Lowered:
        """The value with all elements renamed."""
        shape = value.shape
        if not self.holds(shape):
            return value
        match shape:
            case sh.Finite(ty.Sort(name)):
                return Lowered(shape, self.named_as(RENAMING, name, value.term))
            case sh.Finite(ty.Quorum(name)):
                members = self.renamed(self.encoding.members(value))
                return Lowered(shape, self.encoding.quorum_of(name, members.term))
            case sh.Mapping():
                return self.renamed_map(value, shape)
            case sh.Tagged(kinds):
                return built(shape, "message", lambda row: self.renamed_kinds(row, value, kinds), start=value)
            case _:
                return mapped(value, shape, lambda part, _: self.renamed(part), full=())

    def renamed_group(self, group: c.Name, shapes: Iterable[sh.Shape]) -> c.Body:
        """Return a fairness group after renaming its parameters, which have these shapes."""
        values, rest = [], group - 1
        for shape in shapes:
            values.append(of_code(shape, rest % sh.size(shape)))
            rest = rest // sh.size(shape)
        lets, values = all_named(values, "parameter")
        return (*lets, c.Return(group_of(map(self.renamed, values))))

    def renamed_map(self, value: Lowered, shape: sh.Mapping) -> Lowered:
        openings, key = all_values(shape.key, "key")
        item = self.renamed(value.part(item_at(shape, key.code), shape.value))
        new = item_at(shape, self.renamed(key).code)
        return built(shape, "map", lambda row: nested(openings, (put(row, new, item),)))

    def renamed_kinds(self, row: c.Name, value: Lowered, kinds: tuple[sh.Tuple, ...]) -> c.Body:
        """Rename the elements in a message of one of several kinds."""
        return tuple(
            c.When(is_kind, (put(row, 0, self.renamed(message), blank=False),))
            for is_kind, message in _messages(value, kinds)
            if self.holds(message.shape)
        )


def _messages(value: Lowered, kinds: tuple[sh.Tuple, ...]) -> Iterator[tuple[c.Term, Lowered]]:
    """For each kind, the condition that the message has this kind, and the message read as this kind."""
    for number, kind in enumerate(kinds):
        yield c.operation("==", _kind_of(value, kinds), number), value.part(0, kind)


def _kind_of(value: Lowered, kinds: tuple[sh.Tuple, ...]) -> c.Term:
    assert isinstance(value.shape, sh.Tagged)
    return value.part(c.Constant(value.shape.payload), sh.Integer(0, len(kinds) - 1)).code


@frozen
class _Key(_Walk):
    """The key of an element of one sort. All renamings of a state have the same keys."""

    sort: Permuted

    @cached_property
    def element(self) -> sh.Finite:
        return sh.Finite(ty.Sort(self.sort.name), self.sort.size)

    def of(self, part: Part) -> c.Term:
        """The share of some fields in the key."""
        key: c.Term = c.ZERO
        for salt, field in enumerate(self.encoding.layout.fields, 1):
            if field in part and self.sees(field.shape):
                key = key + mix(self.view(self.encoding.read(field.name, STATE_READ)), salt)
        return key

    def sees(self, shape: sh.Shape) -> bool:
        """Whether values of the shape contain elements of the sort, and so can distinguish its elements."""
        return mentions(self.encoding, shape, {self.sort.name})

    def view(self, value: Lowered) -> c.Term:
        """A hash of a value in which the element is marked, and all others are represented by their colours."""
        let, value = named(value, "value")
        return c.Block(let, self.view_named(value))

    def view_named(self, value: Lowered) -> c.Term:
        shape = value.shape
        if not self.holds(shape):
            return _plain(value)
        match shape:
            case sh.Finite(ty.Sort(name)):
                colour = self.named_as(COLOURS, name, value.term)
                same = c.operation("==", value.term, ELEMENT)
                return c.Select(same, c.Constant(0xE1E), colour) if name == self.sort.name else colour
            case sh.Finite(ty.Quorum()):
                return self.view(self.encoding.members(value))
            case sh.Optional():
                return c.Select(value.is_some, mix(self.view(value.content), 1), c.ZERO)
            case sh.Tuple(_, fields):
                return _chain(self.view(value.field(name)) for name, _ in fields)
            case sh.Mapping():
                return self.view_map(value, shape)
            case sh.Collection() | sh.Multiset():
                return _summed(c.ZERO, lambda total: each_item(value, lambda item: self.add_item(total, item)))
            case sh.Line() | sh.Sequence():
                length = value.length.code
                return _summed(
                    length, lambda total: each_item(value, lambda item: [c.Assign(total, mix(total, self.view(item)))])
                )
            case sh.Tagged(kinds):
                view = kind = _kind_of(value, kinds)
                for is_kind, message in _messages(value, kinds):
                    view = c.Select(is_kind, mix(kind, self.view(message)), view)
                return view
            case sh.Integer() | sh.Nothing() | sh.Finite():
                raise AssertionError("holds no elements")

    def view_map(self, value: Lowered, shape: sh.Mapping) -> c.Term:
        """The hash of a map. If only its keys are elements of the sort, only the value for the element matters."""
        if shape.key == self.element and not self.sees(shape.value):
            return self.view(value.part(item_at(shape, ELEMENT), shape.value))
        openings, key = all_values(shape.key, "key")
        item = self.view(value.part(item_at(shape, key.code), shape.value))
        entry = mix(self.view(key), mix(item, 2))
        return _summed(c.ZERO, lambda total: nested(openings, (c.Assign(total, total + entry),)))

    def add_item(self, total: c.Name, item: Lowered) -> c.Body:
        """Add the hash of an item, unless its fields show that it does not contain the element."""
        let, item = named(item, "item")
        add = c.Assign(total, total + mix(self.view(item), 3))
        mentioned = self.mentioned(item)
        return (*let, add if mentioned is None else c.When(mentioned, (add,)))

    def mentioned(self, item: Lowered) -> c.Term | None:
        """The condition that an item contains the element, or None if its fields alone do not show this."""
        fields = [item.field(name) for name, _ in item.shape.fields] if isinstance(item.shape, sh.Tuple) else [item]
        seen = [field for field in fields if self.sees(field.shape)]
        if not seen or any(field.shape != self.element for field in seen):
            return None
        return c.either(*(c.operation("==", field.term, ELEMENT) for field in seen))


def mix(a: c.Term | int, b: c.Term | int) -> c.Term:
    """A hash of two words."""
    return c.operation("mix", a, b)


def _chain(views: Iterable[c.Term]) -> c.Term:
    """A hash of several hashes, which depends on their order."""
    whole: c.Term = c.ZERO
    for view in views:
        whole = mix(whole, view)
    return whole


def _summed(start: c.Term, fill: Callable[[c.Name], c.Body]) -> c.Term:
    """A word with the initial value `start`, after the statements that `fill` returns."""
    total = c.Name("view", c.WORD)
    return c.Block((c.Declare(total, start), *fill(total)), total)


def _plain(value: Lowered) -> c.Term:
    """The hash of a value that no renaming changes."""
    if not c.is_row(value.term):
        return value.code
    width = sh.bits(value.shape)
    return _chain(c.Bits(value.term, c.Constant(i), min(64, width - i)) for i in range(0, width, 64))
