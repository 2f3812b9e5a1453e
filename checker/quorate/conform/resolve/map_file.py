"""Map files: translation of the names in a trace to those of the spec; see `docs/trace-format.md`.

This module translates names and values without their types. Only `ValueReader` knows which values are nodes, so it
translates the names of nodes within values.
"""

import math
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import field, replace
from functools import cached_property

from quorate.conform.read.events import (
    VERSION,
    Event,
    EventSource,
    Header,
    Json,
    TraceFiles,
    TraceLine,
    is_node_name,
    parse_header,
)
from quorate.conform.read.line_nodes import NodePatterns
from quorate.conform.read.line_patterns import compile_pattern, parse_line_pattern
from quorate.conform.read.text_logs import TextFormat
from quorate.conform.stepping.trace_values import InvalidValue, split_place
from quorate.files import read_toml
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.frozen import frozen
from quorate.verdict import Hexadecimal

_TABLES = {
    "actions": dict,
    "fields": dict,
    "messages": dict,
    "nodes": dict,
    "values": dict,
    "none": dict,
    "constants": dict,
    "node_of": dict,
    "ignore": list,
    "unlogged": list,
    "hidden": list,
    "most_hidden": int,
    "lost_steps": bool,
    "node_sorts": list,
    "undecided": dict,
    "lines": list,
    "header": dict,
    "checks": dict,
    "file": str,
    "prefix": str,
    "identity": str,
}
_OF_TEXT = ("lines", "header", "checks", "file", "prefix", "identity")
_TRANSLATING = ("actions", "fields", "messages", "nodes", "none", "node_of", "ignore", "unlogged")


@frozen
class NameMap:
    """The content of a map file. The keys are names in the trace.

    `fields`, `values` and `none` are searched for the name with its scope first, such as `Vote.granted`, and then for
    `granted`. The scope is the action or the message. For a record within a field, it is this field. `node_of` has, by
    action, the argument that contains the node. `used` collects the entries that have applied, by table and key.
    `undecided` has definitions of the spec, each with the reason why a guard that calls it rejects nothing for sure.
    """

    actions: Mapping[str, str] = field(default_factory=dict)
    fields: Mapping[str, str] = field(default_factory=dict)
    messages: Mapping[str, str] = field(default_factory=dict)
    nodes: Mapping[str, str | int] = field(default_factory=dict)
    values: Mapping[str, Mapping[str, Json]] = field(default_factory=dict)
    none: Mapping[str, Json] = field(default_factory=dict)
    constants: Mapping[str, Json] = field(default_factory=dict)
    node_of: Mapping[str, str] = field(default_factory=dict)
    ignore: frozenset[str] = frozenset()
    unlogged: frozenset[str] = frozenset()
    hidden: tuple[str, ...] = ()
    most_hidden: int | None = None
    lost_steps: bool = True
    requested: frozenset[str] = frozenset()  # actions that are never silent in an input; no file sets this
    node_sorts: tuple[str, ...] | None = None
    undecided: Mapping[str, str] = field(default_factory=dict, compare=False)
    text: TextFormat | None = field(default=None, compare=False)
    used: set[tuple[str, str]] = field(default_factory=set, compare=False)

    def unused_warnings(self, *, has_inputs: bool = False) -> Iterator[str]:
        """A warning for each table with entries that have not applied."""
        tables = {name: getattr(self, name) for name in _TRANSLATING}
        tables |= {f"values.{name}": table for name, table in self.values.items()}
        for name, table in tables.items():
            if keys := sorted(f"`{key}`" for key in table if (name, key) not in self.used):
                yield f"the trace has no match for {', '.join(keys)} in `{name}` of the map file"
        if self.most_hidden and not (self.hidden or has_inputs):
            yield "`most_hidden` in the map file has no effect without `hidden`"

    def _use_entry(self, table: str, key: str) -> bool:
        if found := key in getattr(self, table):
            self.used.add((table, key))
        return found

    def rename_trace(self, trace: TraceFiles) -> TraceFiles:
        """The trace, with headers that use the names of the spec."""
        headers = {file: self.rename_header(header) for file, header in trace.headers.items()}
        for file, header in trace.headers.items():
            for name, value in header.constants.items():
                if headers[file].constants[name] != self._translate_value("", name, value):
                    trace.unchecked.add(f"the constant `{name}`, which the map file replaces", file, header.where.line)
        return replace(trace, header=self.rename_header(trace.header), headers=headers)

    def rename_header(self, header: Header) -> Header:
        """The header with the names of the spec, except for the names of nodes."""
        names = (self._rename_field("", name) for name in header.complete)
        complete = frozenset(
            name for name in names if not any(self._use_entry("unlogged", n) for n in (name, name.rpartition(".")[2]))
        )
        constants = {name: self._translate_value("", name, value) for name, value in header.constants.items()}
        start = tuple(self.rename_event(each) or each for each in header.start)
        return replace(header, complete=complete, constants={**constants, **self.constants}, start=start)

    def rename_event(self, event: Event) -> Event | None:
        """The event with the names of the spec, except for nodes in values; None if the map file ignores the event.

        Raises SpecError (Q1001) if two names become the same name, but have different values.
        """
        if self._changes_nothing:
            return event
        if event.action is not None and self._use_entry("ignore", event.action):
            return None
        try:
            return self._rename_event(event)
        except InvalidValue as error:
            raise event.where.error("Q1001", str(error), error.hint) from None

    def _rename_event(self, event: Event) -> Event:
        action = event.action or ""
        args = self._rename_fields(action, event.args)
        node = None if event.node is None else self.rename_node(event.node)
        if self.node_of.get(action) in args and self._use_entry("node_of", action):
            node = args.pop(self.node_of[action])
            if not is_node_name(node):
                raise InvalidValue(f"`{self.node_of[action]}` must be the name of a node")
            node = self.rename_node(node)
        received = event.received
        return replace(
            event,
            node=node,
            action=(self.actions[action] if self._use_entry("actions", action) else action) or None,
            args=args,
            received=self._rename_message(received) if isinstance(received, Mapping) else received,
            set=self._rename_places(event.set),
            present=self._rename_places(event.present),
            sent=None if event.sent is None else tuple(self._rename_message(m) for m in event.sent),
        )

    @cached_property
    def _changes_nothing(self) -> bool:
        """Whether the map has only entries about the search, which do not apply to single events."""
        return not any(getattr(self, table) for table in (*_TRANSLATING, "values"))

    def rename_node(self, name: str | int) -> str | int:
        """The name of a node in the spec."""
        return self.nodes[str(name)] if self._use_entry("nodes", str(name)) else name

    def rename_lane(self, lane: EventSource) -> EventSource:
        return str(self.rename_node(lane)) if isinstance(lane, str) else lane

    def _rename_message(self, message: Mapping[str, Json]) -> dict[str, Json]:
        kind = message["type"]
        return dict(
            self._rename_ends(message),
            type=self.messages[kind] if self._use_entry("messages", kind) else kind,
            fields=self._rename_ends(self._rename_fields(kind, message.get("fields") or {})),
        )

    def _rename_ends(self, given: Mapping[str, Json]) -> dict[str, Json]:
        return {
            name: self.rename_node(raw) if name in ("from", "to") and is_node_name(raw) else raw
            for name, raw in given.items()
        }

    def _rename_fields(self, scope: str, given: Mapping[str, Json]) -> dict[str, Json]:
        return _merge_renamed(
            (n, self._rename_field(scope, n), self._translate_value(scope, n, value)) for n, value in given.items()
        )

    def _rename_places(self, given: Mapping[str, Json]) -> dict[str, Json]:
        found = []
        for place, value in given.items():
            owner = max((name for name in self.nodes if place.startswith(f"{name}.")), key=len, default="")
            name, rest = _split_place(place[len(owner) + 1 :] if owner else place)
            new = self._rename_field("", name)
            if not self._use_entry("unlogged", new):
                front = f"{self.rename_node(owner)}." if owner else ""
                changed = front + new + "".join(self._rename_part(name, part) for part in rest)
                found.append((place, changed, self._translate_value("", name, value)))
        return _merge_renamed(found)

    def _rename_part(self, field: str, part: str) -> str:
        return part if part.startswith("[") else f".{self._rename_field(field, part[1:])}"

    def _rename_field(self, scope: str, name: str) -> str:
        key = scoped if self.fields.get(scoped := f"{scope}.{name}") else name
        return self.fields[key] if self._use_entry("fields", key) else name

    def _translate_value(self, scope: str, name: str, value: Json) -> Json:
        kind = int if isinstance(value, Hexadecimal) else type(value)
        for key in (f"{scope}.{name}", name):
            if key in self.none and kind is type(self.none[key]) and value == self.none[key]:
                self.used.add(("none", key))
                return None
            if key in self.values and isinstance(value, str | int):
                table = self.values[key]
                text = str(value).lower() if isinstance(value, bool) else str(value)
                if text in table:
                    self.used.add((f"values.{key}", text))
                    return table[text]
        match value:
            case list():
                return [self._translate_value(scope, name, item) for item in value]
            case dict():
                return _merge_renamed(
                    (k, self._rename_field(name, k), self._translate_value(name, k, v)) for k, v in value.items()
                )
            case _:
                return value


def _merge_renamed(words: Iterable[tuple[str, str, Json]]) -> dict[str, Json]:
    """The values by their names in the spec. Raises InvalidValue if one name has two different values.

    Each item of `words` is a name in the trace, the name in the spec, and the value.
    """
    found: dict[str, Json] = {}
    names: dict[str, str] = {}
    for old, new, value in words:
        if new in found and found[new] != value:
            hint = "rename one of them to another name"
            raise InvalidValue(
                f"the map file renames both `{names[new]}` and `{old}` to `{new}`, but their values differ", hint
            )
        found[new], names[new] = value, old
    return found


def _split_place(place: str) -> tuple[str, list[str]]:
    """The name with which a place begins, and its parts. An invalid place is returned as a name without parts."""
    try:
        name, *rest = split_place(place)
    except InvalidValue:
        return place, []
    return name, rest


def read_map(path: str) -> NameMap:
    """Read a map file. Raises SpecError (Q0701, Q0705, Q1004)."""
    try:
        content = read_toml(path)
    except ValueError as error:
        raise _map_file_error(path, f"it is not valid TOML: {error}") from None
    for name, value in content.items():
        if name not in _TABLES:
            hint = did_you_mean(name, _TABLES) or f"the keys are {', '.join(_TABLES)}"
            raise _map_file_error(path, f"it has an unknown key `{name}`", hint)
        if type(value) is not _TABLES[name]:
            raise _map_file_error(path, f"`{name}` must be {_KINDS[_TABLES[name]]}")
        if not _is_json(value):
            raise _map_file_error(path, f"`{name}` has a value that a trace cannot contain, such as a date")
    for name in ("actions", "fields", "messages", "nodes", "node_of"):
        for key, value in content.get(name, {}).items():
            if not isinstance(value, str) and not (name == "nodes" and type(value) is int):
                raise _map_file_error(path, f"`{key}` in `{name}` must be a name")
    for key, value in content.get("undecided", {}).items():
        if not isinstance(value, str) or not value:
            raise _map_file_error(path, f"`{key}` in `undecided` must be a reason, in quotes")
    if "constants" in content.get("header", {}):
        raise _map_file_error(path, "`header` has `constants`", "move them to the table `[constants]`")
    for key, value in content.get("values", {}).items():
        if not isinstance(value, dict):
            raise _map_file_error(path, f"`{key}` in `values` must be a table")
    for name in ("ignore", "unlogged", "hidden", "node_sorts"):
        if not all(isinstance(value, str) for value in content.get(name, ())):
            raise _map_file_error(path, f"`{name}` must be a list of names")
    if content.get("most_hidden", 0) < 0:
        raise _map_file_error(path, "`most_hidden` must be 0 or greater")
    if content.get("hidden") == []:
        content.setdefault("most_hidden", 0)
    for name in ("ignore", "unlogged"):
        content[name] = frozenset(content.get(name, ()))
    for name in content.keys() & {"hidden", "node_sorts"}:
        content[name] = tuple(content[name])
    text: dict[str, Json] = {name: content.pop(name) for name in _OF_TEXT if name in content}
    return NameMap(**content, text=_text_format(path, text) if text else None)


def _text_format(path: str, content: Mapping[str, Json]) -> TextFormat:
    if not content.get("lines"):
        raise _map_file_error(path, f"`{min(content)}` is for text logs, but there are no patterns", "add `[[lines]]`")
    patterns, nodes, part = [], {}, ""
    one_node = content.get("prefix") == ""
    try:
        for name in ("file", "identity", *("prefix",) * (not one_node)):
            part = f"`{name}`"
            nodes[name] = _node_pattern(content[name]) if name in content else None
        for number, entry in enumerate(content["lines"], 1):
            part = f"entry {number} of `lines`"
            patterns.append(parse_line_pattern(entry))
    except ValueError as error:
        raise _map_file_error(path, f"in {part}, {error}") from None
    if "file" in content and all("node" in each.regex.groupindex for each in patterns):
        raise _map_file_error(path, "`file` has no effect, because each pattern has a group `node`", "remove `file`")
    header = parse_header(TraceLine(path, 1, "[header]"), {"trace": VERSION, **content.get("header", {})})
    actions = [each.kind for each in patterns]
    for check, needed in content.get("checks", {}).items():
        if not isinstance(needed, list) or not needed:
            raise _map_file_error(path, f"`{check}` in `checks` must be a list of actions")
        for name in (each for each in needed if each not in actions):
            reason = f"`{check}` in `checks` needs `{name}`, but no entry of `lines` has this action"
            raise _map_file_error(path, reason, did_you_mean(str(name), actions))
    return TextFormat(tuple(patterns), header, NodePatterns(**nodes, one_node=one_node), content.get("checks"))


def _node_pattern(text: str) -> re.Pattern[str]:
    if set((pattern := compile_pattern(text)).groupindex) != {"node"}:
        raise ValueError("the pattern needs exactly one named group, `(?P<node>…)`")
    return pattern


_KINDS = {str: "a string", dict: "a table", list: "a list", int: "an integer", bool: "true or false"}


def _map_file_error(path: str, reason: str, hint: str | None = None) -> SpecError:
    return SpecError([Diagnostic("Q1004", f"the map file `{path}` is invalid: {reason}", hint=hint)])


def _is_json(value: Json) -> bool:
    match value:
        case dict():
            return all(map(_is_json, value.values()))
        case list():
            return all(map(_is_json, value))
        case float():
            return math.isfinite(value)
        case _:
            return isinstance(value, str | int)
