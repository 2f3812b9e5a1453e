"""The events of a history, read from JSON, Jepsen's EDN or Jepsen's text logs, in one file or several.

See `docs/histories.md`.
"""

from __future__ import annotations

import heapq
import json
import re
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from quorate.files import unreadable
from quorate.history import edn
from quorate.source import Diagnostic, Source, Span, SpecError

ClientEvent = tuple[dict[str, Any], int, Source]
"""The members of an event of a client, its line and its file. `process` and `type` are valid."""


class Log(NamedTuple):
    """Events in the order in which they happened. `notes` say what was skipped or assumed."""

    events: list[ClientEvent]
    notes: tuple[str, ...]


def read_log(paths: Sequence[str], merge: bool = False) -> Log:
    """The events of files, one file after the other, or merged by their times. Raises SpecError."""
    notes: list[str] = []
    files = [_read(_source(path), notes) for path in paths]
    if merge:
        return Log(_merged(files, notes), tuple(notes))
    for earlier, later in pairwise(filter(None, files)):
        _check_continuation(earlier, later)
    return Log([event for file in files for event in file], tuple(notes))


def error_at(event: ClientEvent, message: str, hint: str | None = None, code: str = "Q1001") -> SpecError:
    """An error that shows the line of an event."""
    _, line, source = event
    return _error(source, line, message, hint, code)


def _error(source: Source, line: int, message: str, hint: str | None = None, code: str = "Q1001") -> SpecError:
    return SpecError([Diagnostic(code, message, Span(source, line, 1, line, len(source.line(line)) + 1), hint)])


# --- one file -------------------------------------------------------------------------------------

_EDN = re.compile(r"\s*+(?:\[\s*+)?(?:[;(]|#[\w_]|\{\s*:)")
_JSON = re.compile(r"\s*+(?:\[\s*+)?(?:[{\]]|\Z)")
_FORMATS = "a history has a JSON object or an EDN map for each event, or lines such as `0 :invoke :read nil`"
_SORT = "events must be in the order in which they happened; give each client's log as its own file, with `--merge`"
_NUMBERS = (int, float)


def _source(path: str) -> Source:
    try:
        with open(path, encoding="utf-8-sig") as stream:
            return Source(path, stream.read())
    except OSError as error:
        raise unreadable(path, error) from None
    except UnicodeDecodeError:
        raise SpecError([Diagnostic("Q0705", f"`{path}` cannot be read: it is not UTF-8")]) from None


def _read(source: Source, notes: list[str]) -> list[ClientEvent]:
    if source.name.endswith(".edn") or _EDN.match(source.text):
        values = _edn(source)
        if values and all(type(value) is dict and "process" not in value for value, _ in values):
            values = [({**value, "process": 0}, line) for value, line in values]
            notes.append(f"no event of {source.name} has a `process`; all count as process 0")
        events = _of_clients(values, source)
        # Jepsen's threads read the clock before they append to the history.
        if lines := [line for (_, line, _), _ in _steps_back(events)]:
            more = f" and {len(lines) - 1:,} more" if len(lines) > 1 else ""
            notes.append(f"`time` decreases in line {lines[0]}{more} of {source.name}; the order of lines was used")
        return events
    if source.name.endswith(("json", ".jsonl")) or _JSON.match(source.text):
        events = _of_clients(_json(source), source)
        for event, before in _steps_back(events):
            raise error_at(event, f"`time` {event[0]['time']} comes after {before}", _SORT)
        return events
    return _of_clients(_text(source, notes), source)


def _of_clients(values: Iterable[tuple[Any, int]], source: Source) -> list[ClientEvent]:
    events: list[ClientEvent] = []
    for value, line in values:
        if type(value) is not dict:
            raise _error(source, line, "an event must be an object")
        kind, process = value.get("type"), value.get("process")
        if kind not in ("invoke", "ok", "fail", "info"):
            raise _error(source, line, f"the `type` of an event must be invoke, ok, fail or info, got {kind!r}")
        if type(process) is int:
            events.append((value, line, source))
        elif process != "nemesis":
            message = f"the `process` of an event must be an integer or nemesis, got {process!r}"
            raise _error(source, line, message, "number the clients; events of `nemesis` are skipped")
    return events


def _steps_back(events: Sequence[ClientEvent]) -> Iterator[tuple[ClientEvent, float]]:
    """The events without `index` whose `time` decreases, with the time before. Raises SpecError if `index` does."""
    for earlier, later in pairwise([e for e in events if "time" in e[0] or "index" in e[0]]):
        if indices := _numbers("index", earlier, later):
            if indices[1] <= indices[0]:
                raise error_at(later, f"`index` {indices[1]} comes after {indices[0]}", _SORT)
        elif (times := _numbers("time", earlier, later)) and times[1] < times[0]:
            yield later, times[0]


def _numbers(member: str, first: ClientEvent, second: ClientEvent) -> tuple[Any, Any] | None:
    a, b = first[0].get(member), second[0].get(member)
    return (a, b) if type(a) in _NUMBERS and type(b) in _NUMBERS else None


# --- notations ------------------------------------------------------------------------------------


def _reject_constant(name: str) -> None:
    raise ValueError(f"{name} is not valid JSON")


_DECODER = json.JSONDecoder(parse_constant=_reject_constant)
_SEPARATOR = re.compile(r"\s*[\[,]\s*")


def _json(source: Source) -> Iterator[tuple[Any, int]]:
    if source.text.lstrip().startswith("["):
        yield from _json_array(source)
        return
    for number, line in enumerate(source.lines, start=1):
        if line.strip():
            try:
                yield _DECODER.decode(line), number
            except (ValueError, RecursionError):
                raise _error(source, number, "this line is not valid JSON", _FORMATS) from None


def _json_array(source: Source) -> Iterator[tuple[Any, int]]:
    try:
        items = _DECODER.decode(source.text)
    except ValueError as error:
        raise _error(source, getattr(error, "lineno", 1), "this is not valid JSON", _FORMATS) from None
    except RecursionError:
        raise _error(source, 1, "this is nested too deeply") from None
    line, start, end = 1, 0, 0
    for item in items:
        separator = _SEPARATOR.match(source.text, end)
        assert separator is not None
        line += source.text.count("\n", start, start := separator.end())
        _, end = _DECODER.raw_decode(source.text, start)
        yield item, line


def _edn(source: Source) -> list[tuple[Any, int]]:
    try:
        return list(edn.values(source.text))
    except edn.EdnError as error:
        raise _error(source, error.line, f"this is not valid EDN: {error}") from None
    except (ValueError, RecursionError) as error:  # a number of thousands of digits
        raise SpecError([Diagnostic("Q1001", f"`{source.name}` is not valid EDN: {error}")]) from None


_LOGGED = re.compile(r"(?:^\s*+|\bjepsen\.\w++(?::| -)?\s++)(-?\w++|:nemesis)\s++:(invoke|ok|fail|info)(?:\s++|$)(.*)")


def _text(source: Source, notes: list[str]) -> list[tuple[Any, int]]:
    """The operations of `jepsen.log` or `history.txt`."""
    found, skipped = [], 0
    for number, line in enumerate(source.lines, start=1):
        try:
            members = _logged(line)
        except ValueError as error:
            raise _error(source, number, f"this operation cannot be read: {error}") from None
        if members is not None:
            found.append((members, number))
        elif line.strip():
            skipped += 1
    if not found:
        raise _error(source, 1, f"`{source.name}` is not a history in a known format", _FORMATS)
    if skipped:
        notes.append(f"skipped {skipped:,} line{'s' * (skipped != 1)} of {source.name} without an operation")
    return found


@lru_cache(maxsize=4096)
def _logged(line: str) -> dict[str, Any] | None:
    """The event in a line: process, type, operation and value. Any text can follow. Raises ValueError."""
    found = _LOGGED.search(line)
    if found is None:
        return None
    process, kind, rest = found.groups()
    if process == ":nemesis":
        return {"process": "nemesis", "type": kind}
    f, value = edn.first_pair(rest)
    return {"process": int(process) if process.lstrip("-").isdigit() else process, "type": kind, "f": f, "value": value}


# --- several files --------------------------------------------------------------------------------


def _check_continuation(earlier: Sequence[ClientEvent], later: Sequence[ClientEvent]) -> None:
    """Raise SpecError if a file begins before the previous one ends."""
    for member in ("index", "time"):
        if numbers := _numbers(member, earlier[-1], later[0]):
            if numbers[1] < numbers[0]:
                message = f"`{member}` {numbers[1]} comes after {numbers[0]} at the end of `{earlier[-1][2].name}`"
                raise error_at(later[0], message, "give the oldest file first, or use `--merge`", "Q1040")
            return


def _merged(files: Sequence[Sequence[ClientEvent]], notes: list[str]) -> list[ClientEvent]:
    """The events by `time`. Each file keeps its order. At equal times, invocations come first."""
    owners: dict[int, Source] = {}
    hint = "if each file continues the one before it, use `--concatenate`"
    for event in (event for file in files for event in file):
        members, _, source = event
        if type(members.get("time")) not in _NUMBERS:
            raise error_at(event, "`--merge` needs a number as the `time` of each event", hint, "Q1040")
        if (owner := owners.setdefault(members["process"], source)) is not source:
            message = f"process {members['process']} also occurs in `{owner.name}`"
            raise error_at(event, message, f"give each client its own number; {hint}", "Q1040")
    events = list(heapq.merge(*files, key=lambda event: (event[0]["time"], event[0]["type"] != "invoke")))
    notes.append("the files were merged by `time`, which must come from one clock")
    if any(len({e[2].name for e in same}) > 1 for _, same in groupby(events, lambda event: event[0]["time"])):
        notes.append("events of different files have the same `time`; their real order can give another answer")
    return events
