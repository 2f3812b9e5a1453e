"""The places of the state that an event names, such as `log[3].term`, and their values."""

from collections.abc import Iterator, Mapping
from typing import Final, Literal, NamedTuple

from quorate.conform.read.events import Event, Json
from quorate.conform.stepping.trace_values import InvalidValue, ValueReader, as_integer, split_place
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import did_you_mean
from quorate.support.frozen import frozen

END: Final = "the end"
"""Stands for the value at a position past the end of a sequence."""


@frozen
class Selector:
    """A part of a value: a key of a map or a field of a record (`place`), or a position in a sequence."""

    kind: Literal["place", "position"]
    number: int


_Place = tuple[int, tuple[Selector, ...], ty.Type]


class KnownValue(NamedTuple):
    """A part of the state, by variable and path, and its value after the step. `text` is its name in the trace."""

    text: str
    variable: int
    path: tuple[Selector, ...]
    type: ty.Type
    value: Value


def replace_at(value: Value, path: tuple[Selector, ...], new: Value) -> Value:
    """The value with one part replaced. Raises LookupError if it has no such part."""
    if not path:
        return new
    at, rest = path[0], path[1:]
    if value is None:
        raise LookupError
    if at.kind == "place":
        items = list(value)
        items[at.number] = replace_at(items[at.number], rest, new)
        return tuple(items)
    i = at.number - 1
    if new is END and not rest:
        return value[:i]
    if i == len(value) and not rest:
        return (*value, new)
    if not 0 <= i < len(value):
        raise LookupError
    return (*value[:i], replace_at(value[i], rest, new), *value[i + 1 :])


def value_at(value: Value, path: tuple[Selector, ...]) -> Value:
    """A part of a value; None if there is no such part, and END past the end of a sequence."""
    for at in path:
        i = at.number - (at.kind == "position")
        if value is None or not 0 <= i < len(value):
            return END if value is not None and at is path[-1] else None
        value = value[i]
    return value


def _last_key(change: KnownValue) -> int:
    return change.path[-1].number if change.path else 0


class PlaceResolver:
    """Translates the names of places. A name without a node refers to the node of the event."""

    def __init__(self, spec: ir.Spec, reader: ValueReader) -> None:
        self.spec, self.reader = spec, reader
        self.variables = {v.name: i for i, v in enumerate(spec.variables)}
        self.roles = {role.name: role.type for role in spec.roles}
        self._places: dict[tuple[tuple[str, int] | None, str], _Place] = {}

    def resolve_changes(self, event: Event, node: tuple[str, int] | None) -> tuple[KnownValue, ...]:
        """The values in `set`. Raises InvalidValue if two of them contradict each other."""
        changes = self.resolve_values(event, node, event.set)
        if self.reader.domains is not None and len({c.variable for c in changes}) < len(changes):
            known: dict[tuple[int, tuple[Selector, ...]], KnownValue] = {}
            ends = {
                (c.variable, c.path[:-1]): c for c in sorted(changes, key=_last_key, reverse=True) if c.value is END
            }
            for change in sorted(changes, key=lambda c: len(c.path)):
                for i in range(len(change.path) + 1):
                    end = ends.get((change.variable, change.path[:i])) if i < len(change.path) else None
                    if end is not None and change.value is not END and change.path[i].number >= _last_key(end):
                        raise InvalidValue(f"`{end.text}` ends the sequence before `{change.text}`", "remove one")
                    other = known.get((change.variable, change.path[:i]))
                    if other is not None and value_at(other.value, change.path[i:]) != change.value:
                        message = f"`{other.text}` and `{change.text}` give different values for the same place"
                        raise InvalidValue(message, "remove one of them")
                known[change.variable, change.path] = change
        return changes

    def resolve_values(
        self, event: Event, node: tuple[str, int] | None, places: Mapping[str, Json]
    ) -> tuple[KnownValue, ...]:
        return tuple([self._resolve_value(event, node, place, raw) for place, raw in places.items()])

    def _resolve_value(self, event: Event, node: tuple[str, int] | None, place: str, raw: Json) -> KnownValue:
        found = self._places.get((node, place))
        if found is None:
            found = self._places[node, place] = self._resolve_place(event, node, place)
        variable, path, type_ = found
        behind = bool(path) and path[-1].kind == "position" and raw is None and not isinstance(type_, ty.Option)
        if behind and path[-1].number < 1:
            raise InvalidValue(f"`{place}` is not a position", "the first item of a sequence has the position 1")
        value = END if behind else self.reader.read_value(type_, raw)
        return KnownValue(place, variable, path, type_, value)

    def _resolve_place(self, event: Event, node: tuple[str, int] | None, place: str) -> _Place:
        variable, path, type_, names = self._resolve_root(event, node, place)
        for name in names:
            type_ = type_.item if isinstance(type_, ty.Option) else type_
            at, type_ = self._resolve_selector(place, type_, name)
            path = (*path, at)
        return variable, path, type_

    def _resolve_root(
        self, event: Event, node: tuple[str, int] | None, place: str
    ) -> tuple[int, tuple[Selector, ...], ty.Type, list[str]]:
        """The field or variable with which a place begins, and the remaining parts."""
        first, *rest = split_place(place)
        if node is not None and (found := self._node_field(node, first)):
            return *found, rest
        if first in self.variables and "." not in first:
            i = self.variables[first]
            return i, (), self.spec.variables[i].type, rest
        for owner, field_ in self._node_prefix_readings(place):
            first, *rest = split_place(field_)
            if found := self._node_field(owner, first):
                return *found, rest
        own = [v.short_name for v in self.spec.variables if node is not None and v.role == node[0]]
        hint = did_you_mean(first, own) or "rename it in a map file, or list it there under `unlogged`"
        raise event.where.error("Q1002", f"the spec has no field `{first}` for this node", hint)

    def _node_prefix_readings(self, place: str) -> Iterator[tuple[tuple[str, int], str]]:
        """The ways to read a place such as `s1.term` as a field of a node, whose name can also contain dots."""
        dots = [i for i, character in enumerate(place) if character == "."]
        for i in dots:
            name, field_ = place[:i], place[i + 1 :]
            for role, type_ in self.roles.items():
                known, key = self.reader.names.elements.get(role, {}), self.reader.names.name_of_key(role, name)
                number = as_integer(name) if isinstance(type_, ty.Order) else known.get(key)
                if number is not None and number >= 0:
                    yield (role, number), field_

    def _node_field(self, node: tuple[str, int], name: str) -> _Place | None:
        i = self.variables.get(f"{node[0]}.{name}")
        if i is None:
            return None
        type_ = self.spec.variables[i].type
        assert isinstance(type_, ty.Map)
        return i, (Selector("place", node[1]),), type_.value

    def _resolve_selector(self, place: str, type_: ty.Type, name: str) -> tuple[Selector, ty.Type]:
        key = name[1:-1] if name.startswith("[") else None
        match type_:
            case ty.Map(key_type, item) if key is not None:
                return Selector("place", self.reader.key_position(key_type, self.reader.read_key(key_type, key))), item
            case ty.Seq(index, item) if key is not None and (position := as_integer(key)) is not None:
                if isinstance(index, ty.Order):
                    self.reader.names.record_number(index.name, position)
                return Selector("position", position), item
            case ty.Record() if key is None:
                fields = self.reader.fields(type_)
                for i, (field_, item) in enumerate(fields):
                    if field_ == name.removeprefix("."):
                        return Selector("place", i), item
        raise InvalidValue(f"`{place}` is not a valid field path: {ty.show(type_)} has no part `{name}`")
