"""The events of a history, from one file or several. See `docs/histories.md`.

Events are produced one at a time, because a long history has millions and only its operations need to be kept.
"""

import heapq
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from decimal import Decimal
from typing import Any, NamedTuple

from quorate.files import read_bytes, text_of
from quorate.history.read.notations import FORMATS, Notation, error_in, first_damaged_line, notation_of, read_records
from quorate.history.read.times import Instant, parse_instant
from quorate.history.values import has_edn_value, show_value, to_hashable, untag
from quorate.source import Source, SpecError
from quorate.support.budget import UNLIMITED, Budget

ClientName = int | str

Stage = Callable[[str], None]
"""Receives a few words about what the check is doing."""

NO_KEY = object()
"""The `key` of an event without that member."""

_NUMBERS = (int, float, Decimal)
_MEMBERS = ("process", "type", "f", "value")
_MIXED = "only some files are JSON; its strings are not equal to the keywords of EDN"
_SORT = "events must be in the order in which they happened; give each client's log as its own file, with `--merge`"


class ClientEvent(NamedTuple):
    """An event of a client. `type` is invoke, ok, fail or info. `time` and `number`, its `index`, may be None."""

    process: ClientName
    type: str
    f: Any
    value: Any
    key: Any
    time: Any
    number: Any
    line: int
    source: Source


def error_at(event: ClientEvent, message: str, hint: str | None = None, code: str = "Q1001") -> SpecError:
    """An error that shows the line of an event."""
    return error_in(event.source, event.line, message, hint, code)


class Log:
    """The events of files, one file after the other, or merged by their times. Raises SpecError and Stopped.

    After the events were read, `notes` say what was skipped or assumed, and `types` has the types that occurred.
    `input_warnings` are the reasons why the files may not have been read as they were meant.
    """

    def __init__(
        self,
        paths: Sequence[str | Source],
        merge: bool = False,
        budget: Budget = UNLIMITED,
        stage: Stage = lambda _: None,
    ) -> None:
        self.sources = [_read_source(path) if isinstance(path, str) else path for path in paths]
        self.notations = [notation_of(source) for source in self.sources]
        self.merge = merge
        self.budget = budget
        self.stage = stage
        self.notes: list[str] = []
        self.input_warnings: list[str] = []
        self.types: set[str] = set()
        self._is_mixed = Notation.JSON in self.notations and len(set(self.notations)) > 1
        if self._is_mixed:
            self.notes.append(_MIXED)

    def __iter__(self) -> Iterator[ClientEvent]:
        files = [
            self._check_order(self._file_events(*file), file[1])
            for file in zip(self.sources, self.notations, strict=True)
        ]
        return self._merge_by_time(files) if self.merge else _concatenate_files(files)

    def _file_events(self, source: Source, notation: Notation) -> Iterator[ClientEvent]:
        skipped, found, is_anonymous = 0, 0, False
        for members, line in read_records(source, notation):
            if (found + skipped) % 1024 == 1023:
                self.budget.check_time()
                self.stage(f"reading line {line:,} of {source.name}")
            if type(members) is not dict:
                raise error_in(source, line, "an event must be an object")
            get = members.get
            kind, process = untag(get("type")), get("process")
            if kind not in ("invoke", "ok", "fail", "info"):
                if members.keys().isdisjoint(_MEMBERS):
                    skipped += 1
                    continue
                raise error_in(source, line, f"the `type` of an event must be invoke, ok, fail or info, got {kind!r}")
            found += 1
            if type(process) is not int:
                if found == 1 and notation is Notation.EDN and "process" not in members:
                    is_anonymous = True
                    self.notes.append(f"no event of {source.name} has a `process`; all count as process 0")
                process = 0 if is_anonymous and process is None else _process_name(process, source, line)
            if is_anonymous and "process" in members:
                raise error_in(source, line, "this event has a `process`, but the first one has none")
            if process != "nemesis":
                self.types.add(kind)
                if self._is_mixed and not self.input_warnings and has_edn_value([get("key"), get("value")]):
                    self.input_warnings.append(f"{_MIXED}; convert the files to one notation")
                f, time = untag(get("f")), _parse_time(get("time"))
                yield ClientEvent(process, kind, f, get("value"), get("key", NO_KEY), time, get("index"), line, source)
        if not found and (skipped or notation is Notation.TEXT):
            raise error_in(source, 1, f"`{source.name}` is not a history in a known format", FORMATS)
        if notation is Notation.TEXT and (damaged := first_damaged_line(source)):
            self.input_warnings.append(
                f"line {damaged} of {source.name} is damaged and can hide an operation; repair the log"
            )
        if skipped:
            self.notes.append(f"skipped {skipped:,} line{'s' * (skipped != 1)} of {source.name} without an operation")

    def _check_order(self, events: Iterable[ClientEvent], notation: Notation) -> Iterator[ClientEvent]:
        """The events of a file, if their indices and times do not contradict the order of the lines.

        A time may decrease, because threads read the clock before they write. In JSON, it must not go back past a whole
        operation, as it does if the logs of the clients were appended to each other.
        """
        last: ClientEvent | None = None
        passed: ClientEvent | None = None  # the invocation of the last completed operation
        invocations: dict[ClientName, ClientEvent] = {}
        back: list[ClientEvent] = []
        for event in events:
            if type(event.number) is int and last is not None and type(last.number) is int:
                if event.number <= last.number:
                    raise error_at(event, f"`index` {event.number} comes after {last.number}", _SORT)
                last = event
            elif event.time is not None or event.number is not None:
                if last is not None and _is_earlier(event.time, last.time):
                    is_strict = notation is Notation.JSON and type(event.time) is not Instant
                    if is_strict and passed is not None and _is_earlier(event.time, passed.time):
                        hint = f"{_SORT}. If the lines are in that order, number them with `index`"
                        raise error_at(event, f"`time` {event.time} comes after {last.time}", hint)
                    back.append(event)
                if event.type == "invoke":
                    invocations[event.process] = event
                else:
                    passed = invocations.pop(event.process, passed)
                last = event
            yield event
        if back:
            lines = f"line {back[0].line}" + (f" and {len(back) - 1:,} more" if len(back) > 1 else "")
            self.notes.append(f"`time` decreases in {lines} of {back[0].source.name}; the order of lines was used")

    def _merge_by_time(self, files: Sequence[Iterator[ClientEvent]]) -> Iterator[ClientEvent]:
        """The events by `time`. Each file keeps its order. At equal times, invocations come first."""
        hint = "if each file continues the one before it, use `--concatenate`"
        owners: dict[ClientName, Source] = {}
        are_texts: set[bool] = set()

        def moment(event: ClientEvent) -> tuple[Any, bool]:
            if event.time is None:
                message = "`--merge` needs a number, or a date and time in ISO 8601, as the `time` of each event"
                raise error_at(event, message, hint, "Q1040")
            are_texts.add(type(event.time) is Instant)
            if len(are_texts) > 1:
                raise error_at(event, "some times are numbers and others are dates", "use one clock", "Q1040")
            if (owner := owners.setdefault(event.process, event.source)) is not event.source:
                message = f"process {event.process} also occurs in `{owner.name}`"
                raise error_at(event, message, f"give each client its own number or name; {hint}", "Q1040")
            return event.time, event.type != "invoke"

        last, has_ties = None, False
        for _, event in heapq.merge(*(((moment(e), e) for e in file) for file in files), key=lambda pair: pair[0]):
            has_ties = has_ties or (last is not None and last.time == event.time and last.source is not event.source)
            yield (last := event)
        self.notes.append("the files were merged by `time`, which must come from one clock")
        if has_ties:
            self.notes.append(
                "events of different files have the same `time`; their real order can give another answer"
            )


def _read_source(path: str) -> Source:
    """The text of a file. It keeps bytes that are not UTF-8, because a text log can have damaged lines."""
    return Source(path, text_of(read_bytes(path), "surrogateescape"))


def _process_name(process: Any, source: Source, line: int) -> str:
    if not isinstance(name := untag(process), str):
        got = "an array or object" if isinstance(process, list | tuple | dict) else show_value(to_hashable(process))
        raise error_in(source, line, f"the `process` of an event must be an integer or a name, got {got}")
    return name


def _parse_time(value: Any) -> Any:
    """A number, an `Instant`, or None."""
    if value is None or type(value := untag(value)) in _NUMBERS:
        return value
    if not isinstance(value, str):
        return None
    return Decimal(value) if re.fullmatch(r"\d+(\.\d+)?", value) else parse_instant(value)


def _is_earlier(a: Any, b: Any) -> bool:
    """Whether two times or indices can be compared, and the first one is smaller."""
    return (type(a) is type(b) is Instant or (type(a) in _NUMBERS and type(b) in _NUMBERS)) and bool(a < b)


def _concatenate_files(files: Sequence[Iterator[ClientEvent]]) -> Iterator[ClientEvent]:
    last: ClientEvent | None = None
    for file in files:
        for event in file:
            if last is not None and last.source is not event.source:
                _check_continuation(last, event)
            yield (last := event)


def _check_continuation(last: ClientEvent, first: ClientEvent) -> None:
    """Raise SpecError if a file begins before the previous one ends."""
    has_indices = type(last.number) is type(first.number) is int
    member, end, begin = ("index", last.number, first.number) if has_indices else ("time", last.time, first.time)
    if _is_earlier(begin, end):
        message = f"`{member}` {begin} comes after {end} at the end of `{last.source.name}`"
        raise error_at(first, message, "give the oldest file first, or use `--merge`", "Q1040")
