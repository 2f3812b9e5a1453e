"""Ordinary text logs as a trace. Each file is searched once, and only its events are kept."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from itertools import islice

from quorate.conform.read.events import Event, Header, TraceFiles, TraceLine, parse_event
from quorate.conform.read.line_nodes import LineNodes, NodePatterns
from quorate.conform.read.line_patterns import LinePattern
from quorate.conform.read.log_files import LogFile
from quorate.conform.read.unchecked_lines import UncheckedLines
from quorate.files import encoding_error, is_text, read_error, strip_escapes
from quorate.source import SpecError
from quorate.support.budget import Stopped
from quorate.support.frozen import frozen
from quorate.verdict import CheckNotDone, TextLogCounts, UnreadLines

_BREAK = re.compile(r"[\r\x00\ufeff]+|(?<=[0-9a-f])(?=\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d)")
"""Also the hole after a crash, the start of a joined file, and a timestamp whose year would extend a number."""
_BROKEN = "\ufffd"
_LETTER = "\u01c2"
"""Stands for a broken byte that is a letter of another encoding, which `\\w` would match."""

_MAX_LINE_LENGTH = 1 << 20
"""The characters of a line. A match handles signals only after some thousand operations, which can each scan a line."""


@frozen
class TextFormat:
    """The part of a map file that describes text. `checks` has the actions that each check needs, if it lists them."""

    patterns: tuple[LinePattern, ...]
    header: Header
    nodes: NodePatterns
    checks: Mapping[str, Sequence[str]] | None

    def checks_not_done(self, logs: Sequence[TextLogCounts]) -> Iterator[CheckNotDone]:
        """The checks that need an action without a line. If the map file lists none, each action is a check."""
        kinds = [each.kind for each in self.patterns]
        seen = {kind for log in logs for kind, (_, lines) in zip(kinds, log.matches, strict=True) if lines}
        checks = {f"the guards and values of `{kind}`": [kind] for kind in kinds}
        for check, needed in (checks if self.checks is None else self.checks).items():
            if missing := tuple(kind for kind in needed if kind not in seen):
                yield CheckNotDone(check, missing)


class _TextLog:
    """The events of one file."""

    def __init__(self, log: LogFile, format_: TextFormat, writers: LineNodes, unchecked: UncheckedLines) -> None:
        self._log = log
        self._writers = writers
        self._patterns = format_.patterns
        self._split = format_.nodes.split_prefix
        self._lines, self._matches, self._nodes = 0, Counter[int](), set[str]()
        self._unread: dict[int, UnreadLines] = {}
        self._unchecked = unchecked
        self._held: list[Event] = []
        self._rest = self._read()

    def events(self, hold: bool) -> Iterator[Event | None]:
        """Like `LogFile.lines`."""
        yield from self._held
        for event in self._rest:
            if hold and event is not None:
                self._held.append(event)
            yield event

    def counts(self) -> TextLogCounts:
        matches = tuple((each.regex.pattern, self._matches[i]) for i, each in enumerate(self._patterns))
        unread = tuple(self._unread.values())
        return TextLogCounts(self._log.name, tuple(sorted(self._nodes)), self._lines, matches, unread)

    def _read(self) -> Iterator[Event | None]:
        for line in self._log.lines(hold=False):
            if line is None:
                yield None
                continue
            self._lines += 1
            self._unchecked.check_text(shown := strip_escapes(line), self._log.name, self._lines)
            if _BROKEN in shown and self._may_hide_words(line, shown):
                raise encoding_error(self._log.name, f"line {self._lines} is not UTF-8", "LATIN1")
            for text in _BREAK.split(shown):
                if len(text) > _MAX_LINE_LENGTH:
                    reason = f"line {self._lines} is longer than 1 MiB"
                    raise read_error("Q1020", self._log.name, reason, "shorten it, as with `cut -c -10000`")
                if text := text.rstrip():
                    yield from self._line_events(text)

    def _may_hide_words(self, line: bytes, shown: str) -> bool:
        """Whether the broken bytes of a whole line of text can be the letters of a pattern, in another encoding."""
        is_ascii = all(each.regex.pattern.isascii() for each in self._patterns)
        return (
            not is_ascii
            and line.endswith(b"\n")
            and is_text(shown)
            and shown.count(_BROKEN) > line.count(_BROKEN.encode())
        )

    def _line_events(self, text: str) -> Iterator[Event]:
        _, rest = self._split(text)
        found = self._match_damaged_line(rest) if _BROKEN in rest else self._find_matches(rest)
        self._count_unread(found[0][1].string if found else rest.replace(_BROKEN, ""), found)
        for i, match in found:
            where, groups = TraceLine(self._log.name, self._lines, text), match.groupdict()
            if not groups.get("node") and self._patterns[i].uses_node:
                groups["node"] = self._writers.node_of_line(where)
            try:
                data = self._patterns[i].fill_event(groups)
            except ValueError as error:
                raise self._pattern_error(text, i, str(error)) from None
            self._matches[i] += 1
            self._nodes.add(str(data["node"]))
            yield parse_event(where, data)

    def _count_unread(self, text: str, found: Sequence[tuple[int, re.Match[str]]]) -> None:
        text = text.replace("\xa0", " ")  # as in lines that were copied from a web page
        for i, pattern in enumerate(self._patterns):
            if not found and not (pattern.like and pattern.like in text):
                continue
            if pattern.is_near_miss(text, [match for j, match in found if self._patterns[j].explains_like(pattern)]):
                first = UnreadLines(pattern.regex.pattern, self._lines, 0, pattern.is_strict)
                known = self._unread.get(i, first)
                self._unread[i] = replace(known, count=known.count + 1)

    def _find_matches(self, text: str) -> list[tuple[int, re.Match[str]]]:
        """The matches from left to right, each with the number of its pattern."""
        found: list[tuple[int, re.Match[str]]] = []
        for i, pattern in enumerate(self._patterns):
            try:
                for match in pattern.matches(text):
                    found.append((i, match))
            except Stopped as stop:
                stop.args = (f"{stop}, in pattern {i + 1} of the map file at {self._log.name}:{self._lines}",)
                raise
        return sorted(found, key=lambda each: each[1].start())

    def _match_damaged_line(self, text: str) -> list[tuple[int, re.Match[str]]]:
        """The matches in a line with broken bytes. Raises SpecError (Q1001) if their values depend on these bytes."""
        readings = [self._find_matches(text.replace(_BROKEN, each).rstrip()) for each in (_BROKEN, "", " ", _LETTER)]
        fullest = max(readings, key=len)
        for reading in readings:
            rest = ((i, match.groupdict()) for i, match in fullest)
            for i, match in reading:
                if (i, match.groupdict()) not in rest or {_BROKEN, _LETTER} & {*str(match.groupdict())}:
                    raise self._pattern_error(text, i, "a value in it is not UTF-8")
        return fullest

    def _pattern_error(self, text: str, pattern: int, reason: str) -> SpecError:
        message = f"pattern {pattern + 1} of the map file matches this line, but {reason}"
        return TraceLine(self._log.name, self._lines, text).error("Q1001", message)


@frozen
class TextTrace(TraceFiles):
    """A trace whose length is the number of its events, and not of its lines."""

    texts: Mapping[str, _TextLog] = field(default_factory=dict)

    def stream(self, file: str, hold: bool = False) -> Iterator[Event | None]:
        return self.texts[file].events(hold)

    def is_longer(self, lines: int) -> bool:
        return any(islice((event for file in self.files for event in self.events(file)), lines, None))

    def counts(self) -> tuple[TextLogCounts, ...]:
        """The counts of the lines read so far."""
        return tuple(text.counts() for text in self.texts.values())


def open_text(files: Iterable[str], format_: TextFormat, follow: bool) -> TextTrace:
    """Open the logs. Raises SpecError (Q0701, Q0705, Q1004)."""
    logs = {file: LogFile(file, follow) for file in files}
    if format_.header.ordered and len(logs) > 1:
        raise format_.header.where.error("Q1004", "`ordered` needs a single log", "merge the logs, or remove `ordered`")
    nodes = [format_.nodes.node_in_path(file) for file in logs]
    owners: dict[str, str] = {}
    unchecked, headers = UncheckedLines(), dict.fromkeys(logs, format_.header)
    texts = {
        file: _TextLog(log, format_, LineNodes(format_.nodes, file, nodes, owners), unchecked)
        for file, log in logs.items()
    }
    return TextTrace(tuple(logs), format_.header, headers, logs, follow, unchecked=unchecked, texts=texts)
