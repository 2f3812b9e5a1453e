"""Ordinary text logs as a trace. Each file is searched once, and only its events are kept."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import field
from itertools import islice
from pathlib import Path

from quorate.conform.read.events import Event, Header, TraceFiles, TraceLine, event_of
from quorate.conform.read.line_patterns import Groups, LinePattern
from quorate.conform.read.log_files import LogFile
from quorate.files import refused
from quorate.source import SpecError
from quorate.support.budget import Stopped
from quorate.support.frozen import frozen
from quorate.verdict import TextLogCounts

_NOISE = re.compile(r"\x1b\[[0-9;]{0,40}[mK]")  # colours
_BREAK = re.compile(r"[\r\x00\ufeff]+")  # also the hole after a crash, and the start of a joined file
_PLAIN_NAME = re.compile(r"[^\d.]*\d{0,5}|\d{1,3}(\.\d{1,3}){3}")  # without room for a date or a second number
_BROKEN = "\ufffd"
_SUFFIXES = re.compile(r"(\.(log|txt|out)([.-][\d_.-]*\d)?)?(\.(gz|bz2|xz))?$", re.IGNORECASE)

PATH_HINT = r"begin the map file with a pattern for the path, such as `file = '(?P<node>[^/]+)/[^/]+$'`"

_LONGEST = 1 << 20
"""The characters of a line. A match handles signals only after some thousand operations, which can each scan a line."""


@frozen
class TextFormat:
    """The part of a map file that describes text. `file` finds the node in the path of a log."""

    patterns: tuple[LinePattern, ...]
    header: Header
    file: re.Pattern[str] | None


class _TextLog:
    """The events of one file. `node` is that of the lines that do not name theirs, unless it is `unclear`."""

    def __init__(self, log: LogFile, node: str, unclear: bool, patterns: Sequence[LinePattern]) -> None:
        self._log, self._node, self._unclear, self._patterns = log, node, unclear, patterns
        self._lines, self._matches, self._nodes = 0, Counter[int](), set[str]()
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
        return TextLogCounts(self._log.name, tuple(sorted(self._nodes)), self._lines, matches)

    def _read(self) -> Iterator[Event | None]:
        for line in self._log.lines(hold=False):
            if line is None:
                yield None
                continue
            self._lines += 1
            for text in _BREAK.split(_NOISE.sub("", line.decode(errors="replace"))):
                if len(text) > _LONGEST:
                    reason = f"line {self._lines} is longer than 1 MiB"
                    raise refused("Q1020", self._log.name, reason, "shorten it, as with `cut -c -10000`")
                if text := text.rstrip():
                    yield from self._of_line(text)

    def _of_line(self, text: str) -> Iterator[Event]:
        for i, groups in self._despite_damage(text) if _BROKEN in text else self._found(text):
            try:
                data = self._patterns[i].filled({**groups, "node": groups.get("node") or self._own_node()})
            except ValueError as error:
                raise self._invalid(text, i, str(error)) from None
            self._matches[i] += 1
            self._nodes.add(str(data["node"]))
            yield event_of(TraceLine(self._log.name, self._lines, text), data)

    def _own_node(self) -> str:
        if self._unclear:
            hint = "begin the map file with a pattern for the node, such as `file = '(?P<node>[^/._-]+)[^/]*$'`"
            reason = f"`{self._node}` can be a node, or a rotated log of another one"
            raise refused("Q1004", self._log.name, reason, hint)
        return self._node

    def _found(self, text: str) -> list[tuple[int, Groups]]:
        """The matches from left to right, each with the number of its pattern."""
        found: list[tuple[int, re.Match[str]]] = []
        for i, pattern in enumerate(self._patterns):
            try:
                found += [(i, match) for match in pattern.matches(text)]
            except Stopped as stop:
                stop.args = (f"{stop}, in pattern {i + 1} of the map file at {self._log.name}:{self._lines}",)
                raise
        return [(i, match.groupdict()) for i, match in sorted(found, key=lambda each: each[1].start())]

    def _despite_damage(self, text: str) -> list[tuple[int, Groups]]:
        """The matches in a line with broken bytes. Raises SpecError (Q1001) if their values depend on these bytes."""
        readings = [self._found(text.replace(_BROKEN, each).rstrip()) for each in (_BROKEN, "", " ")]
        fullest = max(readings, key=len)
        for reading in readings:
            rest = iter(fullest)
            for i, groups in reading:
                if (i, groups) not in rest or _BROKEN in str(groups):
                    raise self._invalid(text, i, "a value in it is not UTF-8")
        return fullest

    def _invalid(self, text: str, pattern: int, reason: str) -> SpecError:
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
    nodes = {file: _node(file, format_.file) for file in logs}
    texts = {
        file: _TextLog(logs[file], node, not format_.file and _may_be_rotated(node, nodes.values()), format_.patterns)
        for file, node in nodes.items()
    }
    return TextTrace(tuple(logs), format_.header, dict.fromkeys(logs, format_.header), logs, follow, texts=texts)


def _node(file: str, pattern: re.Pattern[str] | None) -> str:
    """The node in the path of a log. Raises SpecError (Q1004)."""
    if pattern is None:
        return _SUFFIXES.sub("", Path(file).name)
    if not (found := pattern.search(file)) or not found["node"]:
        raise refused("Q1004", file, "`file` in the map file finds no node in this path", PATH_HINT)
    return found["node"]


def _may_be_rotated(name: str, names: Collection[str]) -> bool:
    return any(
        not _PLAIN_NAME.fullmatch(name) or re.search(rf"(^|[\W_]){re.escape(other)}($|[\W_]|(?<!\d)\d)", name)
        for other in names
        if other != name
    )
