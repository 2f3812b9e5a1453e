"""Conversion of JSON values in a trace to values of the spec's types, and the elements and sizes that a trace mentions.

A trace is read twice: first to find the elements of each sort (`ElementNames` grows), then to convert the values.
"""

import json
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, assert_never

from quorate.conform.read.events import Json
from quorate.conform.stepping.folding import FoldedOrder
from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import MAX_ELEMENTS
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.language.traverse import walk_with_callees
from quorate.source import did_you_mean
from quorate.verdict import Hexadecimal

_LARGEST = 1 << 64
_INTEGER = re.compile(r"-?[0-9]{1,20}")


class InvalidValue(Exception):
    """A value does not fit its type or its place. The message is a sentence, and `hint` describes a fix."""

    def __init__(self, message: str, hint: str | None = None) -> None:
        super().__init__(message)
        self.hint = hint


class OutsideOfType(InvalidValue):
    """A value is written correctly, but its type does not have it at any size. So no step of the spec has it."""


@dataclass
class ElementNames:
    """The elements of each sort by their name in the trace, and the greatest element of each order.

    `nodes` maps names of nodes in the trace to names in the spec, as given in a map file. It applies only to the sorts
    in `of_nodes`. `numbers` has the mentioned elements of each order, and `axes` the orders that are folded. `rigid`
    returns the reason why an order cannot be folded, or None.
    """

    elements: dict[str, dict[str | int, int]] = field(default_factory=dict)
    greatest: dict[str, int] = field(default_factory=dict)
    closed: frozenset[str] = frozenset()  # sorts and orders whose elements the header lists
    skipped: dict[str, set[int]] = field(default_factory=dict)  # by order of nodes, the numbers that the header skips
    nodes: Callable[[Json], Json] | None = None
    of_nodes: frozenset[str] = frozenset()
    keys: dict[str, set[str]] = field(default_factory=dict)  # by sort, the keys of maps, which are always text
    numbers: dict[str, set[int]] = field(default_factory=dict)
    axes: Mapping[str, FoldedOrder] = field(default_factory=dict)
    rigid: Callable[[str], str | None] = lambda order: "the header lists them"
    single: frozenset[str] = frozenset()  # the roles with one node, which can have any name
    hexadecimal: set[str] = field(default_factory=set)  # the orders whose numbers a text log writes in base 16

    def name_in_spec(self, sort: str, name: Json) -> Json:
        """The name of an element after the translation by the map file."""
        return self.nodes(name) if self.nodes and sort in self.of_nodes else name

    def name_of_key(self, sort: str, text: str) -> str | int:
        """The name of an element that is written as the key of a map: `"1"` can be the element 1."""
        known, number = self.elements.get(sort, {}), as_integer(text)
        return text if text in known or number is None or number not in known else number

    def is_listed(self, order: str, number: int | None) -> bool:
        """Whether this number is one of the nodes that the header lists for an order."""
        return number in range(self.greatest.get(order, 0) + 1) and number not in self.skipped.get(order, ())

    def add_key_elements(self) -> None:
        """Add the elements that appear only as keys of maps."""
        for sort, texts in self.keys.items():
            for text in sorted(texts):
                self.element_number(sort, self.name_of_key(sort, text))

    def element_number(self, sort: str, name: str | int) -> int:
        known = self.elements.setdefault(sort, {})
        if name not in known and sort in self.of_nodes:  # 1 and "1" are the same node
            name = self.name_of_key(sort, name) if isinstance(name, str) else str(name) if str(name) in known else name
        if name not in known and sort in self.closed:
            hint = did_you_mean(str(name), map(str, known)) or f"the header lists {', '.join(map(str, known))}"
            raise InvalidValue(f"`{name}` is not an element of {sort}", hint)
        if name not in known and known and sort in self.single:
            hint = f"use one name for it: the trace also calls it `{next(iter(known))}`"
            raise InvalidValue(f"`{name}` would be a second node of the single role {sort}", hint)
        return known.setdefault(name, len(known))

    def record_number(self, order: str, number: int) -> int:
        """Record a number of the trace, and return its element."""
        if order in self.axes:
            return self.axes[order].elements[number]
        self.numbers.setdefault(order, set()).add(number)
        last = self.greatest.get(order, 0)
        if number <= last:
            return number
        if order in self.closed:
            raise InvalidValue(f"`{number}` is not an element of {order}", f"the header lists 0 to {last}")
        if number >= _LARGEST:
            raise InvalidValue(f"`{number}` is too large for {order}", "an element of an order has at most 64 bits")
        if number >= MAX_ELEMENTS and (reason := self.rigid(order)):
            hint = f"it can have at most {MAX_ELEMENTS:,} elements, because {reason}"
            raise InvalidValue(f"`{number}` is too large for {order}", hint)
        self.greatest[order] = number
        return number


@dataclass
class ValueReader:
    """Converts JSON values. Without `domains`, it only records names and sizes, and the results must not be used.

    `given` has the constants whose values the user states.
    """

    spec: ir.Spec
    names: ElementNames
    domains: Domains | None = None
    given: Collection[str] = ()

    def __post_init__(self) -> None:
        self._fields: dict[ty.Type, tuple[tuple[str, ty.Type], ...]] = {}
        for record in self.spec.records:
            self._fields[ty.Record(record.name)] = record.fields
        for message in self.spec.messages:
            self._fields[ty.Message(message.name)] = message.layout
        self._enums = {e.name: {value: i for i, value in enumerate(e.values)} for e in self.spec.enums}
        self._unions = {r.name: r for r in self.spec.records if isinstance(r, ir.UnionDecl)}
        self._quorums = {q.name: q.of for q in self.spec.quorums}
        self._blank: dict[ty.Type, Value] = {}
        self.padded: set[str] = set()  # the types of the keys that maps have omitted

    def fields(self, type_: ty.Type) -> tuple[tuple[str, ty.Type], ...]:
        """The names and types of the fields of a record or message."""
        return self._fields[type_]

    def read_value(self, type_: ty.Type, raw: Json) -> Value:
        """Convert a value of this type. Raises InvalidValue."""
        match type_:  # the most frequent types first
            case ty.Order(name):
                position = raw if type(raw) is int and not self.names.nodes else self._read_position(type_, raw)
                if position < 0:
                    raise OutsideOfType(f"{position} is not an element of {name}", "the elements are 0, 1, 2, ...")
                return self.names.record_number(name, position)
            case ty.Sort(name):
                if isinstance(raw, bool) or not isinstance(raw, str | int):
                    raise InvalidValue(f"an element of {name} must be a string or an integer, got {_show_json(raw)}")
                return self.names.element_number(name, self.names.name_in_spec(name, raw) if self.names.nodes else raw)
            case ty.Option(item):
                return None if raw is None else self.read_value(item, raw)
            case ty.Record(name):
                return (
                    self._read_case(self._unions[name], raw) if name in self._unions else self._read_record(type_, raw)
                )
            case ty.Map(key, item):
                return self._read_map(key, item, _expect_json(raw, dict, type_))
            case ty.Bool():
                return _expect_json(raw, bool, type_)
            case ty.Int():
                return _expect_integer(raw, type_)
            case ty.Range():
                return self._check_range(type_, _expect_integer(raw, type_))
            case ty.Enum(name):
                return self._read_enum(name, raw)
            case ty.Set(ty.Entry() as entry):
                return self._read_sparse_map(entry, [] if raw == {} else _expect_json(raw, list, type_))
            case ty.Set(item):
                return frozenset([self.read_value(item, each) for each in _expect_json(raw, list, type_)])
            case ty.Quorum(name):
                return self._read_quorum(name, raw)
            case ty.Seq(_, item):
                return self._check_sequence(
                    type_, [self.read_value(item, each) for each in _expect_json(raw, list, type_)]
                )
            case ty.Message() | ty.Bag() | ty.Queue():
                raise InvalidValue(f"a trace cannot contain values of type {ty.show(type_)}")
            case _:
                assert_never(type_)

    def read_in_each_type(self, types: Sequence[ty.Type], raw: Json) -> dict[ty.Type, Value]:
        """The value in each type that it fits. Only the first of them can add nodes. Raises InvalidValue if none."""
        found: dict[ty.Type, Value] = {}
        for type_ in types:
            reader = (
                replace(self, names=replace(self.names, closed=self.names.closed | self.names.of_nodes))
                if found
                else self
            )
            try:
                found[type_] = reader.read_value(type_, raw)
            except InvalidValue:
                if not found and type_ is types[-1]:
                    raise
        return found

    def read_key(self, type_: ty.Type, text: str) -> Value:
        """Convert the key of a map, which is written as text."""
        match type_:
            case ty.Order() | ty.Range() | ty.Int():
                if isinstance(type_, ty.Order) and type_.name in self.names.of_nodes:
                    return self.read_value(type_, text)
                if (number := as_integer(text)) is None:
                    raise InvalidValue(f"`{text}` is not a valid key of type {ty.show(type_)}")
                return self.read_value(type_, number)
            case ty.Bool():
                return self.read_value(type_, {"true": True, "false": False}.get(text))
            case ty.Sort(name):
                text = self.names.name_in_spec(name, text)
                if self.domains is None and name not in self.names.closed | self.names.of_nodes:
                    self.names.keys.setdefault(name, set()).add(text)
                    return 0
                return self.names.element_number(
                    name, self.names.name_of_key(name, text) if isinstance(text, str) else text
                )
            case ty.Enum():
                return self.read_value(type_, text)
            case _:
                raise InvalidValue(f"keys of type {ty.show(type_)} cannot be written in a trace")

    def key_position(self, type_: ty.Type, key: Value) -> int:
        """The position of a key's value in a map."""
        low = self.domains.bounds(type_)[0] if isinstance(type_, ty.Range) and self.domains else 0
        place: int = key - low
        return place

    # --- parts --------------------------------------------------------------------------------------

    def _read_position(self, order: ty.Order, raw: Json) -> int:
        """An element of an order. If the elements are nodes, it can be written as text. Raises InvalidValue."""
        if isinstance(raw := self.names.name_in_spec(order.name, raw), Hexadecimal):
            self.names.hexadecimal.add(order.name)
            return int(raw)
        number = as_integer(raw) if order.name in self.names.of_nodes and isinstance(raw, str) else None
        return _expect_integer(raw, order) if number is None else number

    def _check_range(self, type_: ty.Range, value: int) -> int:
        if self.domains is not None:
            low, high = self.domains.bounds(type_)
            if not low <= value <= high:
                raise self._range_error(type_, value, f"{value} is outside {low}..{high}")
        return value

    def _range_error(self, type_: ty.Range, value: int, message: str) -> InvalidValue:
        """A bound that depends on a size or a constant may only be too small in the instance for the trace."""
        assert self.domains is not None
        bound = type_.low if value < self.domains.bounds(type_)[0] else type_.high
        parts = list(walk_with_callees(self.spec, bound))
        if type_bounds_read(bound) or any(isinstance(part, ir.SizeOf | ir.Binder) for part in parts):
            return InvalidValue(message)
        if open_ := {part.name for part in parts if isinstance(part, ir.Read)}.difference(self.given):
            return InvalidValue(message, f"set `{min(open_)}` with `--set`, or in `constants` of the trace's header")
        return OutsideOfType(message)

    def _read_enum(self, name: str, raw: Json) -> int:
        known = self._enums[name]
        if not isinstance(raw, str) or raw not in known:
            hint = did_you_mean(str(raw), known) or f"the values are {', '.join(known)}"
            raise InvalidValue(f"{_show_json(raw)} is not a value of {name}", hint)
        return known[raw]

    def _read_case(self, union: ir.UnionDecl, raw: Json) -> Value:
        """A value of an enum with fields: an object with `case` and the fields, or only the name if it has none."""
        if union.untagged and not (isinstance(raw, dict) and str(raw.get(ty.CASE)) in union.members):
            member = self._union_member(union, raw)
            raw = {ty.CASE: member, member: raw}
        given = {ty.CASE: raw} if isinstance(raw, str) else dict(_expect_json(raw, dict, ty.Record(union.name)))
        name = given.pop(ty.CASE, None)
        case = self.read_value(union.fields[0][1], name)
        types = dict(union.cases[case])
        if given.keys() != types.keys():
            hint = f"write {json.dumps({ty.CASE: name, **dict.fromkeys(types, '...')})}"
            raise InvalidValue(f"{_show_json(raw)} does not have exactly the fields of {name}", hint)
        return (case, *(self.read_value(types[f], given[f]) if f in types else None for f, _ in union.fields[1:]))

    def _union_member(self, union: ir.UnionDecl, raw: Json) -> str:
        """The member of a union of types that has values of this form. A sort takes the names that no other has."""
        found = [case for case, member in union.members.items() if self._has_form(member, raw)]
        if not found and isinstance(raw, str | int):
            found = [case for case, member in union.members.items() if isinstance(member, ty.Sort)]
        if len(found) != 1:
            case = next(iter(found or union.members))
            hint = f"name the member, as in {json.dumps({ty.CASE: case, case: '...'})}"
            raise InvalidValue(f"{_show_json(raw)} is not a value of exactly one member of {union.name}", hint)
        return found[0]

    def _has_form(self, type_: ty.Type, raw: Json) -> bool:
        match type_, raw:
            case _, bool():
                return isinstance(type_, ty.Bool)
            case ty.Sort(name), str() | int():
                return self.names.name_of_key(name, str(self.names.name_in_spec(name, raw))) in self.names.elements.get(
                    name, ()
                )
            case ty.Set(ty.Entry()), dict():
                return not raw
            case ty.Enum(name), str():
                return raw in self._enums[name]
            case ty.Record(name), _ if name in self._unions:
                return self._has_form(
                    self._unions[name].fields[0][1], raw.get(ty.CASE) if isinstance(raw, dict) else raw
                )
            case ty.Record() as record, dict():
                fields = dict(self._fields[record])
                return {f for f in fields if not isinstance(fields[f], ty.Option)} <= set(raw) <= set(fields)
            case (ty.Range() | ty.Order(), int()) | (ty.Set() | ty.Seq() | ty.Quorum(), list()) | (ty.Map(), dict()):
                return True
            case _:
                return False

    def _read_record(self, type_: ty.Record, raw: Json) -> Value:
        given = dict(_expect_json(raw, dict, type_))
        values = []
        for name, field_type in self._fields[type_]:
            if name not in given and not isinstance(field_type, ty.Option):
                raise InvalidValue(f"the field `{name}` of {type_.name} is missing")
            values.append(self.read_value(field_type, given.pop(name, None)))
        if given:
            name = next(iter(given))
            raise InvalidValue(
                f"{type_.name} has no field `{name}`", did_you_mean(name, (f for f, _ in self._fields[type_]))
            )
        return tuple(values)

    def _read_quorum(self, name: str, raw: Json) -> Value:
        members = frozenset(
            self.read_value(self._quorums[name], each) for each in _expect_json(raw, list, ty.Quorum(name))
        )
        if self.domains is None:
            return 0
        family = self.domains.families[name]
        if members not in family:
            raise InvalidValue(
                f"{_show_json(raw)} is not an element of {name}", "list the members of one of the quorums"
            )
        return family.index(members)

    def _check_sequence(self, type_: ty.Seq, items: list[Value]) -> Value:
        if isinstance(type_.index, ty.Order):
            self.names.record_number(type_.index.name, len(items))
        elif self.domains is not None and len(items) > (longest := self.domains.max_length(type_)):
            message = f"the sequence has {len(items)} items, but its type allows at most {longest}"
            if isinstance(type_.index, ty.Range):
                raise self._range_error(type_.index, len(items), message)
            raise InvalidValue(message)
        return tuple(items)

    def _read_map(self, key: ty.Type, item: ty.Type, raw: Mapping[str, Json]) -> Value:
        given = [(self.read_key(key, name), self.read_value(item, value)) for name, value in raw.items()]
        if self.domains is None:
            return ()
        size = self.domains.size(key)
        if len(given) < size:
            self.padded.add(ty.show(key))
        values = [None] * size if len(given) >= size else [self.default_value(item)] * size
        seen: dict[Value, Json] = {}
        for (place, value), written in zip(given, raw.values(), strict=True):
            values[self.key_position(key, place)] = value
            if seen.setdefault(place, written) != written and ty.show(key) not in self.names.axes:
                raise InvalidValue(f"{_show_json(raw)} has two values for one key")
        return tuple(values)

    def _read_sparse_map(self, entry: ty.Entry, raw: list[Json]) -> Value:
        """A sparse map, from objects with a `key` and a `value`."""
        self._fields.setdefault(entry, entry.fields)
        given = dict(self._read_record(entry, each) for each in raw)
        if self.domains is None:
            return frozenset()
        if len(given) < len(raw):
            raise InvalidValue(f"{_show_json(raw)} has two values for one key")
        if not entry.complete:
            return frozenset(each for each in given.items() if each[1] != self.default_value(entry.value))
        keys = self.domains.values(entry.key, self.spec.span)
        return frozenset((key, given[key] if key in given else self.default_value(entry.value)) for key in keys)

    def default_value(self, type_: ty.Type) -> Value:
        """The same as the function `default_value`, with the domains of the trace."""
        if type_ not in self._blank:
            assert self.domains is not None
            self._blank[type_] = default_value(self.domains, type_)
        return self._blank[type_]


def default_value(domains: Domains, type_: ty.Type) -> Value:
    """The value of an omitted key: `none`, `false`, zero or an empty collection.

    Raises InvalidValue if the type does not have this value.
    """
    match type_:
        case ty.Bool():
            return False
        case ty.Int() | ty.Order():
            return 0
        case ty.Range():
            low, high = domains.bounds(type_)
            if not low <= 0 <= high:
                raise InvalidValue(f"an omitted key has the value 0, which is outside {low}..{high}", "write all keys")
            return 0
        case ty.Option():
            return None
        case ty.Set(ty.Entry(key=key, value=item, complete=True)):
            return frozenset((each, default_value(domains, item)) for each in domains.values(key, domains.spec.span))
        case ty.Set():
            return frozenset()
        case ty.Seq():
            return ()
        case ty.Map(key, item):
            return (default_value(domains, item),) * domains.size(key)
        case _:
            raise InvalidValue(f"a key is omitted, but {ty.show(type_)} has no default value", "write all keys")


def _expect_json(raw: Json, kind: type, type_: ty.Type) -> Any:
    if not isinstance(raw, kind):
        raise InvalidValue(f"a value of type {ty.show(type_)} must be {_JSON[kind]}, got {_show_json(raw)}")
    return raw


_JSON = {bool: "true or false", list: "an array", dict: "an object"}


def _expect_integer(raw: Json, type_: ty.Type) -> int:
    if isinstance(raw, bool) or not isinstance(raw, int):
        raise InvalidValue(f"a value of type {ty.show(type_)} must be an integer, got {_show_json(raw)}")
    return int(raw)


def _show_json(raw: Json) -> str:
    text = json.dumps(raw)
    return f"`{text if len(text) <= 60 else text[:57] + '...'}`"


def as_integer(text: Json) -> int | None:
    """The integer that this is, or that this text contains; None for anything else, and for more than 20 digits."""
    return int(text) if _INTEGER.fullmatch(str(text)) else None


def sorts_in(type_: ty.Type, spec: ir.Spec) -> frozenset[str]:
    """The sorts and orders whose elements occur in values of the type."""
    return frozenset(part.name for part in ty.types_in(type_, spec) if isinstance(part, ty.Sort | ty.Order))


def elements_in(domains: Domains, type_: ty.Type, value: Value) -> Iterator[tuple[str, int]]:
    """The elements in a value that a step has chosen, each with its sort or order."""
    match type_:
        case ty.Sort(name) | ty.Order(name):
            yield name, value
        case ty.Option(item):
            if value is not None:
                yield from elements_in(domains, item, value)
        case ty.Record():
            for (_, item), part in zip(domains.fields(type_), value, strict=True):
                yield from elements_in(domains, item, part)
        case ty.Set(item) | ty.Map(_, item) | ty.Seq(_, item):
            for part in value:
                yield from elements_in(domains, item, part)
        case ty.Bool() | ty.Int() | ty.Range() | ty.Quorum() | ty.Enum():
            pass
        case ty.Message() | ty.Bag() | ty.Queue():
            pass  # a step does not choose the content of a message
        case _:
            assert_never(type_)


def split_place(place: str) -> Iterator[str]:
    """The parts of a place: `log`, `[3]` and `.term` for `log[3].term`. Raises InvalidValue."""
    found = re.findall(r"\[[^\[\]]*\]|\.?[^.\[\]]+", place)
    if "".join(found) != place or not found or found[0].startswith(("[", ".")):
        raise InvalidValue(f"`{place}` is not a valid field path", "write `field`, `field[key]` or `field.part`")
    yield from found
