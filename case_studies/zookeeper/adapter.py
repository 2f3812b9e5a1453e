"""Translate the TRACE logs and the disks of a recording to events of `zab_concurrent.spec`."""

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

from case_studies.zookeeper.follower import Follower
from case_studies.zookeeper.leader import Leader
from case_studies.zookeeper.recording import SERVERS, Disk, Kind, Line, Unsupported, read_disks, read_log
from case_studies.zookeeper.trace import Indices, Json, Origin, Term, counter, epoch

HEADER = {"trace": 1, "nodes": {"Server": SERVERS}, "messages": True}


@dataclass(frozen=True)
class Translation:
    """`unused` counts the lines without an event, by reason. `disk_faults` are those that a trace cannot express."""

    events: list[Json]
    unused: Counter[str]
    disk_faults: list[str]

    def save(self, path: Path) -> None:
        path.write_text("".join(json.dumps(each) + "\n" for each in [HEADER, *self.events]), encoding="utf-8")


@dataclass(frozen=True)
class _Process:
    start: Line
    terms: list[Term]
    disk: Disk


def translate(directory: Path, excused: bool = False) -> Translation:
    """Raises Unsupported. See `Follower` for `excused`."""
    index, unused = Indices(), Counter[str]()
    servers = [list(_processes(directory, server, index, unused)) for server in SERVERS]
    terms = [term for processes in servers for process in processes for term in process.terms]
    leaders = sorted((term for term in terms if term.leader == term.server), key=lambda term: term.vote.time)
    for term in leaders:
        if line := term.first(Kind.SENT_NEWLEADER):
            index.starts.setdefault(epoch(line.zxid), index(term.vote.zxid))
    for term in terms:
        _elect(term)
    for term in leaders:
        Leader(term, terms).translate()
    for processes in servers:
        _follow_and_end(processes, excused)
    return Translation(
        [event for term in terms for event in term.events],
        sum((term.unused for term in terms), unused),
        list(_disk_faults([process.disk for processes in servers for process in processes])),
    )


def _processes(directory: Path, server: str, index: Indices, unused: Counter[str]) -> Iterator[_Process]:
    log = list(read_log(directory, server))
    lines = [line for line in log if line]
    unused["matches no pattern"] += len(log) - len(lines)
    if not any(line.kind in (Kind.NEWLEADER, Kind.SENT_NEWLEADER) for line in lines):
        raise Unsupported(f"{server}.log shows no synchronisation: it needs the level TRACE and the layout of `record`")
    lives, disks = _split(lines, Kind.START), list(read_disks(directory, server))
    if len(lives) != len(disks):
        raise Unsupported(f"there are {len(disks)} disks of {server}, but the number of its starts is {len(lives)}")
    if lives[0][0].zxid != 0:
        raise Unsupported(f"{lives[0][0].place}: the recording must begin with an empty disk")
    for (start, *life), disk in zip(lives, disks, strict=True):
        if not life:
            raise Unsupported(f"{start.place}: the process ends before its first vote")
        stored = {each.zxid: each.request for each in disk.transactions}
        terms = [Term(server, vote, rest, stored, index) for vote, *rest in _split(life, Kind.VOTE)]
        unused["first vote of a process, which `elect` checks"] += 1
        yield _Process(start, terms, disk)
    unused["first start of a server"] += 1


def _split(lines: list[Line], kind: Kind) -> list[list[Line]]:
    """The parts that begin with a line of this kind."""
    if lines[0].kind is not kind:
        raise Unsupported(f"{lines[0].place}: the server's {kind.name.lower()} is missing before this line")
    starts = [position for position, line in enumerate(lines) if line.kind is kind]
    return [lines[start:end] for start, end in pairwise([*starts, len(lines)])]


def _last(term: Term) -> Json:
    """The end of the history, according to the vote."""
    zxid = term.vote.zxid
    return term.written(zxid) if counter(zxid) else {"last": term.index(zxid)}


def _elect(term: Term) -> None:
    for line in term.lines:
        if line.kind is Kind.ELECTED:
            term.step(
                Origin.LOGGED, line, "elect", [term.to_leader("CEpoch")], args={"s": line.server}, set=_last(term)
            )


def _follow_and_end(processes: list[_Process], excused: bool) -> None:
    """Translate the terms in which a server follows, and the end of each term."""
    follower = Follower(0, 0, excused)
    for process, successor in zip(processes, [*processes[1:], None], strict=True):
        for term in process.terms:
            if term.leader != term.server:
                follower.translate(term)
        for term, following in pairwise(process.terms):
            term.step(Origin.LOGGED, following.vote, "give_up", set=_last(following))
        _restart(process.terms[-1], process.disk, successor.start if successor else None)
        follower = Follower(process.disk.accepted, process.disk.current, excused)


def _restart(term: Term, disk: Disk, start: Line | None) -> None:
    """The last process also gets a restart, which compares its disk. The crash keeps `conform` from adding steps."""
    end = [term.vote, *term.lines][-1]
    history = {
        position: {"epoch": epoch(zxid), "value": request}
        for position, (zxid, request) in enumerate(term.stored.items(), 1)
    }
    last = term.index(start.zxid) if start else len(history)
    state = {"accepted": disk.accepted, "current": disk.current, "history": history, "last": last}
    term.step(Origin.INFERRED, end, "crash")
    term.step(Origin.LOGGED if start else Origin.INFERRED, start or end, "restart", set=state)


def _disk_faults(disks: Sequence[Disk]) -> Iterator[str]:
    """A history in the trace has each zxid once, and only the id of its request."""
    contents: dict[int, bytes] = {}
    for disk in disks:
        repeated = [zxid for zxid, count in Counter(each.zxid for each in disk.transactions).items() if count > 1]
        changed = [
            each.zxid for each in disk.transactions if contents.setdefault(each.zxid, each.content) != each.content
        ]
        order = pairwise([0, *dict.fromkeys(each.zxid for each in disk.transactions)])
        stray = [new for last, new in order if new != last + 1 and (epoch(new) <= epoch(last) or counter(new) != 1)]
        faults = {"stored more than once": repeated, "different in another copy": changed, "out of sequence": stray}
        for fault, zxids in faults.items():
            if zxids:
                yield f"{disk.name}: transactions that are {fault}: {len(zxids)}, from {zxids[0]:#x}"
