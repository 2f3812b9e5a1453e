"""A whole log of etcd. A first pass finds the servers, their first states, and the lines that a crash has undone."""

from __future__ import annotations

from bisect import bisect
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator

from quorate.conform.read.etcd.records import EtcdState, Record, read_record, unsupported
from quorate.conform.read.etcd.steps import EtcdSteps
from quorate.conform.read.events import VERSION, Json, JsonLine


class EtcdLog:
    """The translation of one file, which has all lines of its servers. Raises SpecError (Q1030, Q1031)."""

    def __init__(self, lines: Iterable[JsonLine]) -> None:
        self._servers: dict[str, _Server] = defaultdict(_Server)
        self._names: set[str] = set()
        for line in lines:
            record = read_record(*line)
            self._servers[record.node].add(record)
            self._names.update(_names(record))

    def translate(self, lines: Iterable[JsonLine]) -> Iterator[JsonLine]:
        """The header and the events, each with the line that it comes from."""
        steps = {name: EtcdSteps(name, server.start, server.repeats) for name, server in self._servers.items()}
        for number, line in enumerate(lines):
            record = read_record(*line)
            if number == 0:
                yield record.where, self._header()
            if record.node in steps and self._servers[record.node].keeps(record.where.line):
                yield from steps[record.node].of(record)
        for each in steps.values():
            yield from each.end()

    def notes(self) -> Iterator[str]:
        if names := [name for name, server in self._servers.items() if server.has_lost_lines]:
            yield f"steps that a crash has undone are not checked (servers: {', '.join(names)})"

    def _header(self) -> dict[str, Json]:
        return {
            "trace": VERSION,
            "nodes": {"Server": sorted(self._names, key=lambda name: (len(name), name))},
            "messages": True,
            "constants": {"first": []},
            "start": {name: server.first_fields() for name, server in self._servers.items()},
            "in_transit": [],
        }


def _names(record: Record) -> Iterator[str]:
    yield from (record.node, *record.members, *record.state.members, record.state.voted_for or record.node)
    if record.change is not None:
        yield record.change[0]
    if record.message is not None:
        yield from (record.message.sender, record.message.receiver or record.node)


class _Server:
    """The results of the first pass for a server. `start` is its state after `Bootstrap`, or an empty one."""

    def __init__(self) -> None:
        self.start = EtcdState()
        self._bootstrap: list[tuple[str, ...]] = []  # the configuration in each of its first entries
        self.has_lost_lines = False
        self.repeats = True  # the log shows that the application applies the entries of `Bootstrap` again
        self._started = False
        self._last = 0  # its last line that is not part of a restart
        self._bounds: list[int] = []  # the lines are alternately left out and kept, up to each of these
        self._saved: deque[Record] = deque(maxlen=2)  # the last lines up to which its steps can be on disk
        self._restart: int | None = None

    def add(self, record: Record) -> None:
        if not self._started:
            self._begin(record)
        elif not self._bounds and self._is_bootstrap(record):
            self._bootstrap += [record.members] if record.state.last else []
            size = len(self._bootstrap)
            self.start = EtcdState(term=record.state.term, commit=size, last=size, members=record.members)
        else:
            self._bounds = self._bounds or [record.where.line]
            self.repeats |= record.name == "ApplyConfChange" and record.state.commit == self.start.last
            self._track_disk(record)

    def keeps(self, line: int) -> bool:
        return bisect(self._bounds, line) % 2 == 1

    def first_fields(self) -> dict[str, Json]:
        log = {str(i): {"term": 1, "members": list(members)} for i, members in enumerate(self._bootstrap, start=1)}
        return {**self.start.as_json(), "log": log, "applied": self.start.last}

    def _begin(self, record: Record) -> None:
        members = record.state.members
        bootstrapped = EtcdState(term=1, commit=len(members), last=len(members), members=members)
        if record.name != "InitState" or record.state not in (EtcdState(), bootstrapped):
            hint = "record from the first start of each server, with all of its lines in one file"
            raise unsupported(record.where, f"a trace in which `{record.node}` starts with an unknown log", hint)
        self._started, self.start = True, record.state
        if members:  # the log begins after `Bootstrap`, which has added them in the order of their ids
            self._bootstrap = [members[:size] for size in range(1, len(members) + 1)]
            self._bounds, self.repeats = [record.where.line + 1], False

    def _is_bootstrap(self, record: Record) -> bool:
        """Whether a line is part of `Bootstrap`, which moves to term 1 and applies one entry for each member."""
        state = record.state
        if record.name == "BecomeFollower":
            return not self._bootstrap and state in (EtcdState(), EtcdState(term=1))
        is_first = state == self.start == EtcdState() and not record.members
        is_entry = state.term == 1 and state.commit == state.last > len(self._bootstrap)
        return record.name == "ApplyConfChange" and (is_first or is_entry)

    def _track_disk(self, record: Record) -> None:
        """Note which steps are on disk: those before a `Ready`. A crash can also interrupt the last `Ready`."""
        if record.name == "Ready":
            self._saved.append(record)
        elif record.name == "InitState":
            self._restart = self._restart or record.where.line
        elif record.name == "BecomeFollower" and self._restart is not None:
            saved = [(each.where.line + 1, each.state) for each in self._saved]
            saved = [(self._bounds[0], self.start), *saved][-2:]
            found = [end for end, state in saved if state.on_disk == record.state.on_disk]
            first_lost = max(found, default=self._restart)
            self._bounds += [first_lost, self._restart]
            self.has_lost_lines |= first_lost <= self._last
            self._restart = None
            self._saved.extend((record, record))
        if self._restart is None:
            self._last = record.where.line
