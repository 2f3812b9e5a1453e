"""Reads trace files and checks their syntax; see `docs/trace-format.md`.

This module does not depend on the spec to which the trace belongs.
"""

import json
import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import field, replace
from functools import partial, reduce
from typing import Any, Protocol

from quorate.conform.read.log_files import LogFile
from quorate.conform.read.unchecked_lines import REPEATED_KEY, WRAPPED_EVENT, UncheckedLines
from quorate.files import strip_escapes
from quorate.source import Diagnostic, Source, Span, SpecError, did_you_mean
from quorate.support.frozen import frozen
from quorate.support.nesting import stack_limit

Json = Any

VERSION = 1

PAUSE_SECONDS = 0.2
"""The seconds between two attempts to read from a followed log."""

MEMBERS = ("node", "action", "args", "received", "heard", "set", "is", "sent", "time", "seq", "note", "base", "code")
CALL_MEMBERS = ("result", "timed_out")
"""The members for the end of a call. Unlike the others, they can be ignored, as a logger may use these names."""
CALL_RESULT = "(result)"
"""The name under which `Event.args` has the result of a call."""

_LOGGER_MEMBERS = frozenset(
    """@timestamp @version caller file filename func function host hostname level levelname line lineno logger
    logger_name message module msg name pid service severity source span_id target thread thread_name timestamp trace_id
    ts v""".split()  # noqa: SIM905
)
"""Members that logging libraries add to each line. They are ignored."""

_WRAPPED = re.compile(r"""["'](?:action|node|received|sent|set|trace)\\*["']\s*:""")

_START = ("start", "base", "in_transit")
_HEADER = ("trace", "spec", "nodes", "complete", "messages", "inputs", "ordered", "features", "constants", *_START)
_MESSAGE = ("id", "type", "from", "to", "fields")


@frozen
class TraceLine:
    """A line of a trace."""

    file: str
    line: int
    text: str

    def span(self, column: int = 1) -> Span:
        source = Source(self.file, "\n" * (self.line - 1) + self.text)
        return Span(source, self.line, column, self.line, max(column, len(self.text)) + 1)

    def error(self, code: str, message: str, hint: str | None = None, column: int = 1) -> SpecError:
        return SpecError([Diagnostic(code, message, self.span(column), hint)])


JsonLine = tuple[TraceLine, dict[str, Json]]


class Translation(Protocol):
    """Turns the lines of logs in another format into those of a trace. It never compares the `limits`."""

    limits: str

    def translate(self, lines: Iterable[JsonLine]) -> Iterator[JsonLine]: ...


@frozen
class Adapter:
    """Another format. `read` consumes the lines of all logs, of which only those that contain `event` are events."""

    read: Callable[[Iterable[JsonLine], UncheckedLines], Translation]
    event: re.Pattern[bytes]


EventSource = str | tuple[str]
"""The source of events that are in order: a node by name, or a file (in a tuple) for events without a node."""

EventIndex = tuple[EventSource, int]
"""The position of an event: its source (lane), and the number of earlier events of this source."""


@frozen
class Event:
    """One line: one step of one node. `sent` is None if the line does not mention sent messages.

    `missing`: the number of events of the node between this one and the previous one that are not in the trace.
    """

    where: TraceLine
    node: str | int | None = None
    action: str | None = None
    args: Mapping[str, Json] = field(default_factory=dict)
    received: str | Mapping[str, Json] | None = None
    heard: tuple[str, ...] = ()
    set: Mapping[str, Json] = field(default_factory=dict)
    present: Mapping[str, Json] = field(default_factory=dict)
    sent: tuple[Mapping[str, Json], ...] | None = None
    seq: int | None = None
    missing: int = 0
    base: Mapping[str, Json] | None = None
    code: str | None = None
    timed_out: bool = False

    @property
    def sent_ids(self) -> list[str]:
        """The ids of the messages that the event sends."""
        return [message["id"] for message in self.sent or () if message.get("id") is not None]

    @property
    def received_id(self) -> str | None:
        """The id of the message that the event receives."""
        return self.received.get("id") if isinstance(self.received, Mapping) else self.received

    @property
    def needed_ids(self) -> tuple[str, ...]:
        """The ids of messages that were sent before the event."""
        return self.heard if self.received_id is None else (*self.heard, self.received_id)

    @property
    def lane(self) -> EventSource:
        return (self.where.file,) if self.node is None else str(self.node)

    def is_among(self, events: Iterable[Event]) -> bool:
        """Whether one of the events is equal to this one, except for its line."""
        return any(replace(self, where=each.where) == each for each in events)


@frozen
class Header:
    """The header of a file or of a whole trace. `where` is its line, in the last file that has a header.

    For several files, `messages` is true if it is true for each of them, and `complete` has the fields that are
    complete in at least one of them.

    `start` has the first state, in the form of events: one for each node that has one, and one without a node for the
    other variables and the messages in transit.
    """

    spec: str | None = None
    nodes: Mapping[str, tuple[str | int, ...]] = field(default_factory=dict)
    complete: frozenset[str] = frozenset()
    messages: bool = False
    ordered: bool = False
    constants: Mapping[str, Json] = field(default_factory=dict)
    where: TraceLine = TraceLine("the trace", 1, "")
    start: tuple[Event, ...] = ()
    inputs: bool = False

    def merge(self, other: Header) -> Header:
        """The combined header of several files. Their events are not in a total order.

        Raises SpecError (Q1001) if the headers contradict each other.
        """
        if self.spec is not None and other.spec is not None and self.spec != other.spec:
            raise other.where.error(
                "Q1001", f"this is a trace of `{other.spec}`, but an earlier file is a trace of `{self.spec}`"
            )
        for name in self.constants.keys() & other.constants.keys():
            if self.constants[name] != other.constants[name]:
                raise other.where.error("Q1001", f"the constant `{name}` has another value in an earlier file")
        if self.inputs != other.inputs:
            where = self.where if self.inputs else other.where
            raise where.error("Q1001", "only some of the files have `inputs`", "put it into the header of each file")
        nodes = {**self.nodes}
        for sort, names in other.nodes.items():
            nodes[sort] = tuple(dict.fromkeys((*nodes.get(sort, ()), *names)))
        new = [part for part in other.start if not part.is_among(self.start)]
        continues = any(a.node is not None and a.node == b.node for a in self.start for b in other.start)
        return Header(
            spec=self.spec or other.spec,
            nodes=nodes,
            complete=self.complete | other.complete,
            messages=self.messages and other.messages,
            ordered=False,
            constants={**self.constants, **other.constants},
            where=other.where,
            start=self.start if continues else (*self.start, *new),
            inputs=self.inputs,
        )


@frozen
class TraceFiles:
    """The logs of a trace, with their headers. `follow`: they are still being written.

    These grow while the lines are read: `unchecked` has what was left out, `lanes` the first line of each source of
    events in each file, and `starts` the first state in each header, as it is written.
    """

    files: tuple[str, ...]
    header: Header
    headers: Mapping[str, Header]  # by file
    logs: Mapping[str, LogFile]
    follow: bool = False
    translation: Translation | None = None
    adapter: Adapter | None = None
    ignored: frozenset[str] = _LOGGER_MEMBERS
    unchecked: UncheckedLines = field(default_factory=UncheckedLines)
    lanes: dict[str, dict[EventSource, int]] = field(default_factory=dict)
    starts: dict[TraceLine, tuple[Event, ...]] = field(default_factory=dict)

    def events(self, file: str) -> Iterator[Event]:
        """The events of one file, in the order of its lines. Raises SpecError (Q0705, Q1001, Q1020)."""
        return filter(None, self.stream(file, hold=True))

    def stream(self, file: str, hold: bool = False) -> Iterator[Event | None]:
        """Like `events`, for the last pass. None means that a followed log has no new line yet."""
        first: dict[str, Json] | None = None
        lanes, header = self.lanes.setdefault(file, {}), self.headers[file]
        loses_order = header.ordered and not self.header.ordered
        lines = _json_lines(self.logs[file], hold, self.adapter, self.ignored, self.unchecked)
        for line in _translate_lines(lines, self.translation):
            if line is None:
                yield None
                continue
            where, data = line
            if first is None:
                first = _without_start(data)
            if "trace" not in data:
                event = parse_event(where, data)
                lanes.setdefault(event.lane, where.line)
                if loses_order and len(lanes) > 1:
                    self.unchecked.add("`ordered`, which needs a single file", file, header.where.line)
                yield event
            elif _without_start(data) != first:
                hint = "remove this line: the header must be the first line of the file"
                raise where.error("Q1001", "this header differs from the first line of the file", hint)
            elif self.translation is None and (start := parse_header(where, data).start):
                self.starts[where] = start

    def is_longer(self, lines: int) -> bool:
        """Whether the files together have more than this number of lines."""
        for log in self.logs.values():
            lines -= log.count_lines(lines + 1)
            if lines < 0:
                return True
        return False

    def check_unchanged(self) -> None:
        """Raise SpecError (Q0705) if a file has changed since the trace was opened."""
        for log in self.logs.values():
            log.check_unchanged()


def open_trace(
    files: Iterable[str | LogFile], follow: bool = False, adapter: Adapter | None = None, ignored: Iterable[str] = ()
) -> TraceFiles:
    """Open the files of a trace and read their headers. Raises SpecError (Q0701, Q0705, Q1001, Q1020)."""
    logs = {log.name: log for log in (LogFile(file, follow) if isinstance(file, str) else file for file in files)}
    skipped, unchecked = (_LOGGER_MEMBERS | set(ignored)) - {*MEMBERS, *_HEADER}, UncheckedLines()

    def lines(file: str, checks_text: bool = False) -> Iterator[JsonLine | None]:
        return _json_lines(logs[file], True, adapter, skipped, unchecked, checks_text)

    every = (line for file in logs for line in lines(file, checks_text=True) if line is not None)
    translation = adapter.read(every, unchecked) if adapter else None
    firsts = {file: _first_header(_translate_lines(lines(file), translation)) for file in logs}
    header = reduce(Header.merge, [*filter(None, firsts.values())] or [Header()])
    headers = {file: first or Header() for file, first in firsts.items()}
    return TraceFiles(tuple(logs), header, headers, logs, follow, translation, adapter, skipped, unchecked)


def _first_header(lines: Iterable[JsonLine | None]) -> Header | None:
    """None for an empty file, which must not weaken the claims of the others."""
    for line in lines:
        if line is not None:
            return parse_header(*line) if "trace" in line[1] else Header()
        time.sleep(PAUSE_SECONDS)
    return None


def _without_start(header: dict[str, Json]) -> dict[str, Json]:
    return {name: value for name, value in header.items() if name not in _START}


def _translate_lines(lines: Iterator[JsonLine | None], translation: Translation | None) -> Iterator[JsonLine | None]:
    return lines if translation is None else translation.translate(filter(None, lines))


def _json_lines(
    log: LogFile,
    hold: bool,
    adapter: Adapter | None,
    ignored: frozenset[str],
    unchecked: UncheckedLines,
    checks_text: bool = False,
) -> Iterator[JsonLine | None]:
    number = events = 0
    for line in log.lines(hold):
        if line is None:
            yield None
            continue
        number += 1
        if checks_text:
            unchecked.check_text(strip_escapes(line), log.name, number)
        if line.isspace() or (adapter is not None and not adapter.event.search(line)):
            continue
        events += 1
        text = line.decode(errors="replace").rstrip("\r\n")
        where = TraceLine(log.name, number, text if adapter is None else text[max(0, text.find("{")) :])
        data, repeated = _parse_object(where, line.endswith(b"\n"))
        if adapter is None and any(_wraps_event(data[name]) for name in ignored.intersection(data)):
            unchecked.add(WRAPPED_EVENT, log.name, number)
        if adapter is not None:
            if repeated:
                unchecked.add(REPEATED_KEY, log.name, number)
            yield where, data
        elif (own := _without_logger(where, data, ignored)) is not None:
            if "\ufffd" in text and text.encode() not in line:
                _check_stray_bytes(where, own)
            for owner, name in repeated:
                if _is_meaningful_member(own, own if owner is data else owner, name):
                    raise where.error("Q1001", f"`{name}` occurs twice, with different values", "remove one of them")
            if "msg" in data and set(filter(_has_meaning, own)) == {"node", "seq"}:
                unchecked.add("a numbered line of a logger, which can stand for any step", log.name, number)
            yield where, own
    if adapter is not None and number and not events:
        hint = "etcd writes this trace only if it is built with `-tags with_tla`; for its ordinary log, "
        hint += "see `quorate examples etcd_info`"
        raise SpecError([Diagnostic("Q1030", f"no line of `{log.name}` is an event of this format", hint=hint)])


def _wraps_event(value: Json) -> bool:
    return isinstance(value, str | dict | list) and bool(
        _WRAPPED.search(value if isinstance(value, str) else json.dumps(value))
    )


def _without_logger(where: TraceLine, data: dict[str, Json], ignored: frozenset[str]) -> dict[str, Json] | None:
    """The line without the members of a logger, or None if only a time remains, or the `node` beside a `msg`."""
    if ignored.isdisjoint(data):
        return data
    if isinstance(data.get("message"), dict) and "type" in data["message"]:
        raise where.error("Q1001", "an event has no member `message`", "use `received` or `sent`")
    own = {name: value for name, value in data.items() if name not in ignored}
    if any(isinstance(data.get(name), str) for name in ignored & {"msg", "message", "event"}):
        return own if set(filter(_has_meaning, own)) - {"node"} else None  # a logger can add the node to each line
    return own if own.keys() - {"time"} else None


def _has_meaning(member: str) -> bool:
    return member not in ("note", "time", "code") and not member.startswith("x-")


def _is_meaningful_member(line: dict[str, Json], owner: dict[str, Json], member: str) -> bool:
    """Whether this member of an object in the line has a meaning. In a value, even a key such as `x-1` has one."""
    pending: list[tuple[Json, bool]] = [(line, False)]
    while pending:
        part, is_value = pending.pop()
        if isinstance(part, list):
            pending += [(each, is_value) for each in part]
        elif isinstance(part, dict):
            names = [name for name in part if is_value or _has_meaning(name)]
            if part is owner:
                return member in names
            pending += [(part[name], is_value or name not in ("sent", "received", "in_transit")) for name in names]
    return False


def _check_stray_bytes(where: TraceLine, data: dict[str, Json]) -> None:
    """Raise SpecError (Q1001) if a byte that is not UTF-8 is in a member that has a meaning."""
    for name, value in data.items():
        if _has_meaning(name) and "\ufffd" in str(value):
            raise where.error("Q1001", f"`{name}` is not UTF-8", "save the trace with the encoding UTF-8")


def _reject_constant(name: str) -> Json:
    raise ValueError(f"{name} is not valid JSON")


_Repeated = list[tuple[dict[str, Json], str]]
"""Objects, each with a name for which it had different values. JSON keeps only the last one."""


def _collect_members(repeated: _Repeated, pairs: list[tuple[str, Json]]) -> dict[str, Json]:
    found = dict(pairs)
    if len(found) < len(pairs):
        repeated += [(found, name) for name, value in pairs if found[name] != value]
    return found


def _parse_object(where: TraceLine, complete: bool) -> tuple[dict[str, Json], _Repeated]:
    """The JSON object in a line; not `complete`: the line has no line break. Raises SpecError (Q1001)."""
    repeated: _Repeated = []
    hint = "a trace has one JSON object per line"
    if not where.text.lstrip().startswith("{"):
        hint += "; a text log needs `[[lines]]` in a map file: see `quorate explain trace-format`"
    elif not complete:
        hint = "this is the last line and has no line break; if it was not written completely, remove it"
    try:
        data = json.JSONDecoder(
            parse_constant=_reject_constant, object_pairs_hook=partial(_collect_members, repeated)
        ).decode(where.text)
        if "\\u" in where.text and "\\ud" in where.text.lower():
            json.dumps(data, ensure_ascii=False).encode()
    except json.JSONDecodeError as error:
        raise where.error("Q1001", f"this line is not valid JSON: {error.msg}", hint, error.colno) from None
    except UnicodeEncodeError:
        raise where.error("Q1001", "this line has a surrogate without its pair") from None
    except RecursionError:
        raise where.error("Q1001", f"this line is nested too deeply: {stack_limit()}") from None
    except ValueError as error:
        raise where.error("Q1001", f"this line cannot be read: {error}") from None
    if not isinstance(data, dict):
        raise where.error("Q1001", "this line is not a JSON object", hint)
    return data, repeated


def parse_header(where: TraceLine, data: dict[str, Json]) -> Header:
    _check_members(where, data, _HEADER, "the header")
    if data["trace"] != VERSION or isinstance(data["trace"], bool):
        raise where.error(
            "Q1001", f"version {data['trace']!r} of the trace format is not supported", f'use `"trace": {VERSION}`'
        )
    nodes = _typed_member(where, data, "nodes", dict, {})
    for sort, names in nodes.items():
        if not isinstance(names, list) or not all(is_node_name(name) for name in names):
            raise where.error("Q1001", f"the nodes of `{sort}` must be an array of names")
    complete = _typed_member(where, data, "complete", list, [])
    if not all(isinstance(name, str) for name in complete):
        raise where.error("Q1001", "`complete` must be an array of field names")
    inputs = _typed_member(where, data, "inputs", bool, False)
    if inputs and data.get("messages") is False:
        raise where.error("Q1001", "`inputs` needs all messages", "remove `messages`")
    return Header(
        spec=_typed_member(where, data, "spec", str, None),
        nodes={sort: tuple(names) for sort, names in nodes.items()},
        complete=frozenset(complete),
        messages=_typed_member(where, data, "messages", bool, inputs),
        ordered=_typed_member(where, data, "ordered", bool, False),
        constants=_typed_member(where, data, "constants", dict, {}),
        where=where,
        start=_start_events(where, data, [name for names in nodes.values() for name in names]),
        inputs=inputs,
    )


def _start_events(where: TraceLine, data: dict[str, Json], nodes: Iterable[str | int]) -> tuple[Event, ...]:
    """The first state that a header gives. A key of `start` that is not a node is a variable."""
    if all(data.get(name) is None for name in _START):
        return ()
    if data.get("start") is None:
        raise where.error("Q1001", "`base` and `in_transit` require `start`", "give the first state in `start`")
    start, base = _typed_member(where, data, "start", dict, {}), _typed_member(where, data, "base", dict, {})
    sent = _typed_member(where, data, "in_transit", list, None)
    for message in sent or ():
        _check_message(where, message)
    named = {str(node): node for node in nodes}
    others = {name: value for name, value in start.items() if name not in named}
    return (
        *(Event(where, named[n], set=_typed_member(where, start, n, dict, {}), base=base) for n in start if n in named),
        Event(where, set=others, sent=None if sent is None else tuple(sent), base=base),
    )


def parse_event(where: TraceLine, data: dict[str, Json]) -> Event:
    _check_members(where, data, (*MEMBERS, *CALL_MEMBERS), "an event")
    node = data.get("node")
    if node is not None and not is_node_name(node):
        raise where.error("Q1001", "`node` must be a string or an integer")
    received = data.get("received")
    if isinstance(received, dict):
        _check_message(where, received)
    elif received is not None and not isinstance(received, str):
        raise where.error("Q1001", "`received` must be a message or the id of a message")
    heard = _typed_member(where, data, "heard", list, [])
    if not all(isinstance(name, str) for name in heard):
        raise where.error("Q1001", "`heard` must be an array of message ids")
    sent = _typed_member(where, data, "sent", list, None)
    for message in sent or ():
        _check_message(where, message)
    if not isinstance(data.get("time"), int | float | str | None):
        raise where.error("Q1001", "`time` must be a number or a string")
    return Event(
        where,
        node=node,
        action=_typed_member(where, data, "action", str, None),
        args=_typed_member(where, data, "args", dict, {}) | ({CALL_RESULT: data["result"]} if "result" in data else {}),
        timed_out=_typed_member(where, data, "timed_out", bool, False),
        received=received,
        heard=tuple(heard),
        set=_typed_member(where, data, "set", dict, {}),
        present=_typed_member(where, data, "is", dict, {}),
        sent=None if sent is None else tuple(sent),
        seq=_typed_member(where, data, "seq", int, None),
        base=_typed_member(where, data, "base", dict, None),
        code=_typed_member(where, data, "code", str, None),
    )


def _check_message(where: TraceLine, message: Json) -> None:
    if not isinstance(message, dict) or not isinstance(message.get("type"), str):
        raise where.error("Q1001", "a message must be an object with a `type`")
    _check_members(where, message, _MESSAGE, "a message")
    _typed_member(where, message, "fields", dict, {})
    _typed_member(where, message, "id", str, None)
    for end in ("from", "to"):
        if message.get(end) is not None and not is_node_name(message[end]):
            raise where.error("Q1001", f"`{end}` must be a string or an integer")


def _check_members(where: TraceLine, data: Mapping[str, Json], members: tuple[str, ...], what: str) -> None:
    for name in data:
        if name not in members and not name.startswith("x-"):
            own = "begin the name with `x-`" if members is _MESSAGE else f"pass `--ignore {name}` if a logger adds it"
            hint = f"{did_you_mean(name, members) or 'the members are ' + ', '.join(members) + ';'} otherwise, {own}"
            raise where.error("Q1001", f"{what} has no member `{name}`", hint)


def _typed_member(where: TraceLine, data: Mapping[str, Json], name: str, kind: type, default: Json) -> Json:
    value = data.get(name)
    if value is None:
        return default
    if not isinstance(value, kind) or (kind is int and isinstance(value, bool)):
        raise where.error("Q1001", f"`{name}` must be {_KINDS[kind]}")
    return value


_KINDS: Mapping[type, str] = {
    dict: "an object",
    list: "an array",
    str: "a string",
    bool: "true or false",
    int: "an integer",
}


def is_node_name(name: Json) -> bool:
    """Whether this value can be the name of a node."""
    return isinstance(name, str | int) and not isinstance(name, bool)
