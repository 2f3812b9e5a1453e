"""Functions for canonical states: one renames the elements of permuted sorts, the others compute keys of elements.

The key of an element is the same for all renamings of a state, see "Symmetry" in model.h.
"""

from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, reduce
from operator import add

from quorate.language import types as ty
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.interchangeable_sorts import PermutedSort, contains_sorts
from quorate.native.compiler.lower.choices import loop_over_values, nest_body
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.functions.actions import fairness_group_number, parameter_shapes
from quorate.native.compiler.lower.values import (
    LoweredValue,
    bind_name,
    bind_names,
    build_value,
    for_each_item,
    item_at,
    map_parts,
    put,
    value_of_code,
)
from quorate.native.compiler.state_packing import Field
from quorate.support.frozen import frozen

STATE_READ, RENAMING, RENAMED = c.Name("s", c.STATE), c.Name("to", "const Renaming *"), c.Name("out", c.IMAGE)
COLOURS, ELEMENT, SORT = c.Name("colours", "const Colours *"), c.Name("e", "uint32_t"), c.Name("sort", "uint32_t")
"""Parameters; see "Symmetry" in model.h."""

PART, SUM = c.Name("part", "uint32_t"), c.Name("sum", c.WORD)
"""Further parameters; see parts.h."""

_PART_BITS = 64  # small variables share a part up to this size
_MAX_ELEMENTS, _MAX_WORDS = 15, 256  # for the memo of parts

Part = tuple[Field, ...]


def functions(encoding: Encoding, sorts: tuple[PermutedSort, ...]) -> Iterator[c.Function]:
    """The functions `permute` and `element_key`, and those for the parts of a state that they call."""
    numbers, parts = _sort_numbers(sorts), _field_groups(encoding, sorts)
    renaming = _RenamingCode(encoding, numbers)
    renamings = [c.IfStatement(_equals(PART, k), renaming.rename_fields(part)) for k, part in enumerate(parts)]
    yield c.Function("permute_part", "void", (STATE_READ, RENAMING, RENAMED, PART), tuple(renamings))
    out = c.Name("out", "State *restrict")  # an IMAGE would be passed on as a row
    calls = (c.CallStatement(c.operation("permute_part", STATE_READ, RENAMING, out, k)) for k in range(len(parts)))
    copy = c.CallStatement(c.operation("memcpy", out, STATE_READ, 8 * encoding.layout.state_words))
    yield c.Function("permute", "void", (STATE_READ, RENAMING, out), (copy, *calls))

    read = (STATE_READ, COLOURS, SORT, ELEMENT)
    keys = [
        c.IfStatement(
            c.conjunction(_equals(SORT, i), _equals(PART, k)),
            (c.Return(_ElementKeyCode(encoding, numbers, sort).key_of_part(part)),),
        )
        for i, sort in enumerate(sorts)
        for k, part in enumerate(parts)
    ]
    yield c.Function("part_key", c.WORD, (*read, PART), (*keys, c.Return(c.ZERO)))
    first = [  # canonical states order the elements by their keys
        c.IfStatement(
            _equals(SORT, i), (c.Return(c.Select(c.operation("<", ELEMENT, sort.fixed), ELEMENT, SUM | 1 << 63)),)
        )
        for i, sort in enumerate(sorts)
        if sort.fixed
    ]
    yield c.Function("whole_key", c.WORD, (SORT, ELEMENT, SUM), (*first, c.Return(SUM)))
    total = reduce(add, (c.operation("part_key", *read, k) for k in range(len(parts))), c.term(0))
    yield c.Function("element_key", c.WORD, read, (c.Return(c.operation("whole_key", SORT, ELEMENT, total)),))


def memoised_parts(encoding: Encoding, sorts: tuple[PermutedSort, ...]) -> list[int]:
    """The bits of each part, or none if a memo would not help or cannot hold them."""
    parts = _field_groups(encoding, sorts)
    if len(parts) < 2 or sum(sort.size for sort in sorts) > _MAX_ELEMENTS or encoding.layout.state_words > _MAX_WORDS:
        return []
    return [sum(field.mask for field in part) for part in parts]


def _field_groups(encoding: Encoding, sorts: tuple[PermutedSort, ...]) -> list[Part]:
    """The fields that contain elements of the sorts, in groups. A set of messages has a part of its own."""
    messages = {variable.name for variable in encoding.analysis.spec.variables if variable.holds_messages}
    parts: list[Part] = []
    capacity = 0
    for field in encoding.layout.fields:
        if contains_sorts(encoding, field.shape, set(_sort_numbers(sorts))):
            needed = _PART_BITS if field.name in messages else sh.bits(field.shape)
            if needed > capacity or not parts:
                parts.append(())
                capacity = _PART_BITS
            parts[-1] += (field,)
            capacity -= needed
    return parts


def _sort_numbers(sorts: tuple[PermutedSort, ...]) -> dict[str, int]:
    return {sort.name: number for number, sort in enumerate(sorts)}


def _equals(parameter: c.Name, number: int) -> c.Term:
    return c.operation("==", parameter, number)


def permute_function(encoding: Encoding, sorts: tuple[PermutedSort, ...]) -> c.Function:
    """The function `permute` by itself, which renames the elements in a state."""
    copy = c.Put(RENAMED, c.ZERO, 64 * encoding.layout.state_words, c.Part(STATE_READ, c.ZERO))
    changes = _RenamingCode(encoding, _sort_numbers(sorts)).rename_fields(encoding.layout.fields)
    return c.Function("permute", "void", (STATE_READ, RENAMING, RENAMED), (copy, *changes))


def group_function(encoding: Encoding, sorts: tuple[PermutedSort, ...]) -> c.Function:
    """The function `permute_group`, which renames the parameters in the number of a fairness group."""
    renaming = _RenamingCode(encoding, _sort_numbers(sorts))
    action, group = c.Name("action", "uint32_t"), c.Name("group", c.WORD)
    each = [
        c.IfStatement(c.operation("==", action, number), renaming.rename_group(group, shapes))
        for number, decl in enumerate(encoding.analysis.spec.actions)
        if decl.fairness is not None and all(map(sh.codes, shapes := parameter_shapes(encoding, decl)))
    ]
    return c.Function("permute_group", c.WORD, (action, group, RENAMING), (*each, c.Return(group)))


@frozen
class _SymmetryCode:
    """Common parts of these functions. `numbers`: the index of each permuted sort."""

    encoding: Encoding
    numbers: dict[str, int]

    def contains_permuted(self, shape: sh.Shape) -> bool:
        """Whether values of the shape contain elements of a permuted sort."""
        return contains_sorts(self.encoding, shape, set(self.numbers))

    def image_of_element(self, renaming: c.Name, sort: str, element: c.Term) -> c.Term:
        """The new name of an element, or its colour."""
        return c.operation("renamed", renaming, self.numbers[sort], element)


@frozen
class _RenamingCode(_SymmetryCode):
    def rename_fields(self, fields: Iterable[Field]) -> tuple[c.Put, ...]:
        """The statements that rename the elements in some fields."""
        return tuple(
            put(RENAMED, field.at, self.rename_value(self.encoding.read(field.name, STATE_READ)), blank=False)
            for field in fields
            if self.contains_permuted(field.shape)
        )

    def rename_value(self, value: LoweredValue) -> LoweredValue:
        """The value with all elements renamed."""
        shape = value.shape
        if not self.contains_permuted(shape):
            return value
        match shape:
            case sh.FiniteShape(ty.Sort(name)):
                return LoweredValue(shape, self.image_of_element(RENAMING, name, value.term))
            case sh.FiniteShape(ty.Quorum(name)):
                members = self.rename_value(self.encoding.members(value))
                return LoweredValue(shape, self.encoding.quorum_of(name, members.term))
            case sh.Mapping():
                return self.rename_map(value, shape)
            case sh.TaggedMessage(kinds):
                return build_value(shape, "message", lambda row: self.rename_tagged(row, value, kinds), start=value)
            case _:
                return map_parts(value, shape, lambda part, _: self.rename_value(part), full=())

    def rename_group(self, group: c.Name, shapes: Iterable[sh.Shape]) -> c.Body:
        """Return a fairness group after renaming its parameters, which have these shapes."""
        values, rest = [], group - 1
        for shape in shapes:
            values.append(value_of_code(shape, rest % sh.size(shape)))
            rest = rest // sh.size(shape)
        lets, values = bind_names(values, "parameter")
        return (*lets, c.Return(fairness_group_number(map(self.rename_value, values))))

    def rename_map(self, value: LoweredValue, shape: sh.Mapping) -> LoweredValue:
        openings, key = loop_over_values(shape.key, "key")
        item = self.rename_value(value.part(item_at(shape, key.code), shape.value))
        new = item_at(shape, self.rename_value(key).code)
        return build_value(shape, "map", lambda row: nest_body(openings, (put(row, new, item),)))

    def rename_tagged(self, row: c.Name, value: LoweredValue, kinds: tuple[sh.Tuple, ...]) -> c.Body:
        """Rename the elements in a message of one of several kinds."""
        return tuple(
            c.IfStatement(is_kind, (put(row, 0, self.rename_value(message), blank=False),))
            for is_kind, message in _cases_by_kind(value, kinds)
            if self.contains_permuted(message.shape)
        )


def _cases_by_kind(value: LoweredValue, kinds: tuple[sh.Tuple, ...]) -> Iterator[tuple[c.Term, LoweredValue]]:
    """For each kind, the condition that the message has this kind, and the message read as this kind."""
    for number, kind in enumerate(kinds):
        yield c.operation("==", _kind_of(value, kinds), number), value.part(0, kind)


def _kind_of(value: LoweredValue, kinds: tuple[sh.Tuple, ...]) -> c.Term:
    assert isinstance(value.shape, sh.TaggedMessage)
    return value.part(c.Constant(value.shape.payload), sh.Integer(0, len(kinds) - 1)).code


@frozen
class _ElementKeyCode(_SymmetryCode):
    """The key of an element of one sort. All renamings of a state have the same keys."""

    sort: PermutedSort

    @cached_property
    def element(self) -> sh.FiniteShape:
        return sh.FiniteShape(ty.Sort(self.sort.name), self.sort.size)

    def key_of_part(self, part: Part) -> c.Term:
        """The share of some fields in the key."""
        key: c.Term = c.ZERO
        for salt, field in enumerate(self.encoding.layout.fields, 1):
            if field in part and self.contains_sort(field.shape):
                key = key + mix(self.hash_value(self.encoding.read(field.name, STATE_READ)), salt)
        return key

    def contains_sort(self, shape: sh.Shape) -> bool:
        """Whether values of the shape contain elements of the sort, and so can distinguish its elements."""
        return contains_sorts(self.encoding, shape, {self.sort.name})

    def hash_value(self, value: LoweredValue) -> c.Term:
        """A hash of a value in which the element is marked, and all others are represented by their colours."""
        let, value = bind_name(value, "value")
        return c.Block(let, self.hash_named_value(value))

    def hash_named_value(self, value: LoweredValue) -> c.Term:
        shape = value.shape
        if not self.contains_permuted(shape):
            return _plain_hash(value)
        match shape:
            case sh.FiniteShape(ty.Sort(name)):
                colour = self.image_of_element(COLOURS, name, value.term)
                same = c.operation("==", value.term, ELEMENT)
                return c.Select(same, c.Constant(0xE1E), colour) if name == self.sort.name else colour
            case sh.FiniteShape(ty.Quorum()):
                return self.hash_value(self.encoding.members(value))
            case sh.Optional():
                return c.Select(value.is_some, mix(self.hash_value(value.content), 1), c.ZERO)
            case sh.Tuple(_, fields):
                return _chain_hashes(self.hash_value(value.field(name)) for name, _ in fields)
            case sh.Mapping():
                return self.hash_map(value, shape)
            case sh.Collection() | sh.Multiset():
                return _accumulate_word(
                    c.ZERO, lambda total: for_each_item(value, lambda item: self.add_item_hash(total, item))
                )
            case sh.Queue() | sh.Sequence():
                length = value.length.code
                return _accumulate_word(
                    length,
                    lambda total: for_each_item(
                        value, lambda item: [c.Assign(total, mix(total, self.hash_value(item)))]
                    ),
                )
            case sh.TaggedMessage(kinds):
                view = kind = _kind_of(value, kinds)
                for is_kind, message in _cases_by_kind(value, kinds):
                    view = c.Select(is_kind, mix(kind, self.hash_value(message)), view)
                return view
            case sh.Integer() | sh.EmptyShape() | sh.FiniteShape():
                raise AssertionError("holds no elements")

    def hash_map(self, value: LoweredValue, shape: sh.Mapping) -> c.Term:
        """The hash of a map. If only its keys are elements of the sort, only the value for the element matters."""
        if shape.key == self.element and not self.contains_sort(shape.value):
            return self.hash_value(value.part(item_at(shape, ELEMENT), shape.value))
        openings, key = loop_over_values(shape.key, "key")
        item = self.hash_value(value.part(item_at(shape, key.code), shape.value))
        entry = mix(self.hash_value(key), mix(item, 2))
        return _accumulate_word(c.ZERO, lambda total: nest_body(openings, (c.Assign(total, total + entry),)))

    def add_item_hash(self, total: c.Name, item: LoweredValue) -> c.Body:
        """Add the hash of an item, unless its fields show that it does not contain the element."""
        let, item = bind_name(item, "item")
        add = c.Assign(total, total + mix(self.hash_value(item), 3))
        mentioned = self.contains_element(item)
        return (*let, add if mentioned is None else c.IfStatement(mentioned, (add,)))

    def contains_element(self, item: LoweredValue) -> c.Term | None:
        """The condition that an item contains the element, or None if its fields alone do not show this."""
        fields = [item.field(name) for name, _ in item.shape.fields] if isinstance(item.shape, sh.Tuple) else [item]
        seen = [field for field in fields if self.contains_sort(field.shape)]
        if not seen or any(field.shape != self.element for field in seen):
            return None
        return c.disjunction(*(c.operation("==", field.term, ELEMENT) for field in seen))


def mix(a: c.Term | int, b: c.Term | int) -> c.Term:
    """A hash of two words."""
    return c.operation("mix", a, b)


def _chain_hashes(views: Iterable[c.Term]) -> c.Term:
    """A hash of several hashes, which depends on their order."""
    whole: c.Term = c.ZERO
    for view in views:
        whole = mix(whole, view)
    return whole


def _accumulate_word(start: c.Term, fill: Callable[[c.Name], c.Body]) -> c.Term:
    """A word with the initial value `start`, after the statements that `fill` returns."""
    total = c.Name("view", c.WORD)
    return c.Block((c.Declare(total, start), *fill(total)), total)


def _plain_hash(value: LoweredValue) -> c.Term:
    """The hash of a value that no renaming changes."""
    if not c.is_row(value.term):
        return value.code
    width = sh.bits(value.shape)
    return _chain_hashes(c.Bits(value.term, c.Constant(i), min(64, width - i)) for i in range(0, width, 64))
