"""The logs of a cluster. A first pass finds the servers, their first states, and the lines that a crash undid."""

from bisect import bisect
from collections import deque
from collections.abc import Iterable, Iterator

from quorate.conform.read.etcd.records import EtcdState, Record, read_record, unsupported_error
from quorate.conform.read.etcd.steps import EtcdSteps
from quorate.conform.read.events import VERSION, Json, JsonLine, TraceLine
from quorate.conform.read.unchecked_lines import UncheckedLines

_ONE_FILE = "record from the first start of each server, with all of its lines in one file"


class EtcdLog:
    """The translation of all files. Each has all lines of its servers. Raises SpecError (Q1030, Q1031)."""

    limits = (
        "outside the spec, and not compared: the content of entries, PreVote, learners, indices in rejections, `match` "
        "and `next`, and the timing of replies to heartbeats or to oneself"
    )

    def __init__(self, lines: Iterable[JsonLine], unchecked: UncheckedLines) -> None:
        self._servers: dict[str, _Server] = {}
        self._names: set[str] = set()
        self._posted: set[tuple[str, str | None]] = set()
        self._unchecked = unchecked
        for line in lines:
            record = read_record(*line)
            if record.node in self._servers:
                self._servers[record.node].add_record(record)
            else:
                self._servers[record.node] = _Server(record)
            self._names.update(_server_names(record))
            if record.is_send and record.message and record.message.type in ("RequestVote", "HeartbeatReply"):
                self._posted.add((record.message.id, record.to))
        self._compare_bootstraps()

    def translate(self, lines: Iterable[JsonLine]) -> Iterator[JsonLine]:
        """The header and the events of one file, each with the line that it comes from."""
        steps = {name: EtcdSteps(name, s.start, s.repeats, self._posted) for name, s in self._servers.items()}
        for number, line in enumerate(lines):
            record = read_record(*line)
            if number == 0:
                yield record.where, self._header(record.where.file)
            server = self._servers.get(record.node)
            if server is not None and server.keeps_line(record.where.line):
                yield from steps[record.node].translate_record(record)
            elif server is None or record.where.line > server.started.line:
                self._note_unchecked("steps that a crash has undone", record.where)
        for each in steps.values():
            yield from each.flush()
            for record in each.unchecked.values():
                self._note_unchecked(f"`{record.name}` that is not part of a complete step", record.where)

    def _note_unchecked(self, what: str, where: TraceLine) -> None:
        self._unchecked.add(what, where.file, where.line)

    def _compare_bootstraps(self) -> None:
        """The check starts after `Bootstrap`, so no step would notice that the servers have different entries."""
        first: tuple[str, _Server] | None = None
        for name, server in self._servers.items():
            if len(server.bootstrap) < server.size:
                self._note_unchecked("an incomplete `Bootstrap`", server.started)
            elif server.bootstrap:
                other, model = first = first or (name, server)
                if server.start != model.start:
                    theirs, own = (", ".join(each.start.members) for each in (model, server))
                    what = f"servers that start with different members: `{other}` has {theirs}, and `{name}` has {own}"
                    hint = "give `Bootstrap` the same peers on each server, and start a later server without peers"
                    raise unsupported_error(server.started, what, hint)
                if server.bootstrap != model.bootstrap:
                    self._note_unchecked("a `Bootstrap` that adds the members in another order", server.started)

    def _header(self, file: str) -> dict[str, Json]:
        return {
            "trace": VERSION,
            "nodes": {"Server": sorted(self._names, key=lambda name: (len(name), name))},
            "messages": True,
            "constants": {"first": []},
            "start": {name: s.first_fields() for name, s in self._servers.items() if s.started.file == file},
            "in_transit": [],
        }


def _server_names(record: Record) -> Iterator[str]:
    yield from (record.node, *record.members, *record.state.members, record.state.voted_for or record.node)
    if record.change is not None:
        yield record.change[0]
    if record.message is not None:
        yield from (record.message.sender, record.message.receiver or record.node)


class _Server:
    """The results of the first pass for a server. `start` is its state after `Bootstrap`, or an empty one."""

    def __init__(self, first: Record) -> None:
        members = first.state.members
        bootstrapped = EtcdState(term=1, commit=len(members), last=len(members), members=members)
        if first.name != "InitState" or first.state not in (EtcdState(), bootstrapped):
            raise unsupported_error(
                first.where, f"a trace in which `{first.node}` starts with an unknown log", _ONE_FILE
            )
        self.start, self.started = first.state, first.where  # with the last line that is part of `start`
        # A log can begin after `Bootstrap`, which has added the members in the order of their ids.
        self.bootstrap = [members[: i + 1] for i in range(len(members))]  # the configuration in each of its entries
        self.size = len(members)  # the number of these entries that the lines announce
        self.repeats = not members  # the log shows that the application applies the entries of `Bootstrap` again
        self._bounds: list[int] = []  # the lines are alternately left out and kept, up to each of these
        self._saved: deque[Record] = deque(maxlen=2)  # the last lines up to which its steps can be on disk
        self._restart: int | None = None

    def add_record(self, record: Record) -> None:
        if record.where.file != self.started.file:
            raise unsupported_error(record.where, f"lines of `{record.node}` in several files", _ONE_FILE)
        if not self._bounds and self._is_bootstrap(record):
            self.bootstrap += [record.members] if record.state.last else []
            self.size, self.started, size = record.state.last, record.where, len(self.bootstrap)
            self.start = EtcdState(term=record.state.term, commit=size, last=size, members=record.members)
        else:
            self._bounds = self._bounds or [record.where.line]
            self.repeats |= record.name == "ApplyConfChange" and record.state.commit == self.start.last
            self._track_disk(record)

    def keeps_line(self, line: int) -> bool:
        return bisect(self._bounds, line) % 2 == 1

    def first_fields(self) -> dict[str, Json]:
        log = {str(i): {"term": 1, "members": list(members)} for i, members in enumerate(self.bootstrap, start=1)}
        return {**self.start.as_json(), "log": log, "applied": self.start.last}

    def _is_bootstrap(self, record: Record) -> bool:
        """Whether a line is part of `Bootstrap`, which moves to term 1 and applies one entry for each member."""
        state, before = record.state, self.start.members
        if record.name == "BecomeFollower":
            return not self.bootstrap and state in (self.start, EtcdState(term=1))
        size = self.size or state.last
        is_first = state == self.start == EtcdState() and not record.members
        is_entry = state == EtcdState(term=1, commit=size, last=size, members=before) and len(self.bootstrap) < size
        adds_one = set(before) <= set(record.members) and 0 < len(record.members) <= len(before) + 1
        return record.name == "ApplyConfChange" and (is_first or (is_entry and adds_one))

    def _track_disk(self, record: Record) -> None:
        """Note which steps are on disk: those before a `Ready`. A crash can also interrupt the last `Ready`."""
        if record.name == "InitState":
            self._restart = self._restart or record.where.line
        if self._restart is None:
            self._saved.extend([record] * (record.name == "Ready"))
        elif not record.is_loading(restarting=True):
            saved = [(each.where.line + 1, each.state) for each in self._saved]
            saved = [(self._bounds[0], self.start), *saved][-2:]
            found = [end for end, state in saved if state.on_disk == record.state.on_disk]
            self._bounds += [max(found, default=self._restart), self._restart]
            self._restart = None
            self._saved.extend((record, record))
