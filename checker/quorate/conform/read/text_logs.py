"""Ordinary text logs as a trace. Each file is searched once, and only its events are kept."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import field
from itertools import islice
from pathlib import Path

from quorate.conform.read.events import Event, Header, TraceFiles, TraceLine, event_of
from quorate.conform.read.line_patterns import Groups, LinePattern
from quorate.conform.read.log_files import LogFile
from quorate.files import refused
from quorate.support.budget import Stopped
from quorate.support.frozen import frozen
from quorate.verdict import TextLogCounts

_NOISE = re.compile(r"\x1b\[[0-9;]{0,40}[mK]|\x00+|\ufeff")  # colours, the hole after a crash, and joined files
_BROKEN = "\ufffd"
_SUFFIXES = re.compile(r"(\.(log|txt|out)\b.*|\.(gz|bz2|xz))$", re.IGNORECASE)

_LONGEST = 1 << 20
"""The characters of a line. A match handles signals only after some thousand operations, which can each scan a line."""


@frozen
class TextFormat:
    """The part of a map file that describes text. `file` finds the node in the path of a log."""

    patterns: tuple[LinePattern, ...]
    header: Header
    file: re.Pattern[str] | None


class _TextLog:
    """The events of one file. `node` is that of the lines that do not name theirs."""

    def __init__(self, log: LogFile, node: str, patterns: Sequence[LinePattern]) -> None:
        self._log, self._node, self._patterns = log, node, patterns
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
            for text in _NOISE.sub("", line.decode(errors="replace")).split("\r"):
                if len(text) > _LONGEST:
                    reason = f"line {self._lines} is longer than 1 MiB"
                    raise refused("Q1020", self._log.name, reason, "shorten it, as with `cut -c -10000`")
                if text := text.rstrip():
                    yield from self._of_line(text)

    def _of_line(self, text: str) -> Iterator[Event]:
        for i, pattern in enumerate(self._patterns):
            try:
                groups = _despite_damage(pattern, text) if _BROKEN in text else pattern.groups(text)
                if groups is None:
                    continue
                data = pattern.filled({**groups, "node": groups.get("node") or self._node})
            except ValueError as error:
                message = f"pattern {i + 1} of the map file matches this line, but {error}"
                raise TraceLine(self._log.name, self._lines, text).error("Q1001", message) from None
            except Stopped as stop:
                stop.args = (f"{stop}, in pattern {i + 1} of the map file at {self._log.name}:{self._lines}",)
                raise
            self._matches[i] += 1
            self._nodes.add(str(data["node"]))
            yield event_of(TraceLine(self._log.name, self._lines, text), data)


def _despite_damage(pattern: LinePattern, text: str) -> Groups | None:
    """The groups of a line with broken bytes. Raises ValueError if their values depend on these bytes."""
    tried = (pattern.groups(text.replace(_BROKEN, each).rstrip()) for each in (_BROKEN, "", " "))
    found = [groups for groups in tried if groups is not None]
    if any(groups != found[0] or _BROKEN in str(groups) for groups in found):
        raise ValueError("a value in it is not UTF-8")
    return found[0] if found else None


@frozen
class TextTrace(TraceFiles):
    """A trace whose length is the number of its events, and not of its lines."""

    texts: Mapping[str, _TextLog] = field(default_factory=dict)

    def stream(self, file: str, hold: bool = False) -> Iterator[Event | None]:
        return self.texts[file].events(hold)

    def is_longer(self, lines: int) -> bool:
        return any(islice((event for file in self.files for event in self.events(file)), lines, None))

    def counts(self) -> tuple[TextLogCounts, ...]:
        """What was read so far."""
        return tuple(text.counts() for text in self.texts.values())


def open_text(files: Iterable[str], format_: TextFormat, follow: bool) -> TextTrace:
    """Open the logs. Raises SpecError (Q0701, Q0705, Q1004)."""
    logs = {file: LogFile(file, follow) for file in files}
    if format_.header.ordered and len(logs) > 1:
        raise format_.header.where.error("Q1004", "`ordered` needs a single log", "merge the logs, or remove `ordered`")
    texts = {file: _TextLog(logs[file], node, format_.patterns) for file, node in _nodes(logs, format_)}
    return TextTrace(tuple(logs), format_.header, dict.fromkeys(logs, format_.header), logs, follow, texts=texts)


def _nodes(files: Iterable[str], format_: TextFormat) -> Iterator[tuple[str, str]]:
    """Each file with its node. Raises SpecError (Q1004) if the path does not determine it."""
    hint = r"begin the map file with a pattern for the path, such as `file = '(?P<node>[^/]+)/[^/]+$'`"
    needed = any("node" not in each.regex.groupindex for each in format_.patterns)
    first: dict[str, Path] = {}
    for file in files:
        if format_.file is None:
            node = _SUFFIXES.sub("", (path := Path(file)).name)
            if needed and first.setdefault(node, path).parent != path.parent:
                raise refused("Q1004", file, f"its node would be `{node}`, like that of `{first[node]}`", hint)
        elif not (found := format_.file.search(file)) or not (node := found["node"]):
            raise refused("Q1004", file, "`file` in the map file finds no node in this path", hint)
        yield file, node
