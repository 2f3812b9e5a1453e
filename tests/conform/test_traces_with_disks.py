"""Traces of a protocol with a disk: a restart may lose what was not synced, and nothing else."""

import random
from functools import cache
from pathlib import Path

import pytest
from quorate.conform.read.events import TraceFiles
from quorate.conform.resolve.map_file import NameMap
from quorate.language.ir import Spec
from quorate.language.load import load_source
from quorate.source import Source
from quorate.verdict import Conforms

from tests.conform import checking
from tests.conform.checking import JOURNAL, ROOT, Json, apart, check
from tests.conform.walks import EventWriter, walk
from tests.edits import replaced

SET = "lossy, duplicating, reordering"
NETWORKS = [SET, "reordering", "fifo", "fifo, breaking"]
HEAD = {"trace": 1, "nodes": {"Node": ["a", "b"]}, "ordered": True, "messages": True, "constants": {"writer": "a"}}
SYNC = {"node": "a", "action": "sync last"}
CRASH = {"node": "a", "action": "crash"}


@cache
def mirror(network: str = SET) -> Spec:
    text = (ROOT / "tests" / "language" / "mirror.spec").read_text()
    return load_source(Source("mirror.spec", replaced(text, (SET, network)))).spec


def write(i: int) -> Json:
    return {"node": "a", "action": "write", "set": {"last": i}}


def stored(i: int, name: str) -> list[Json]:
    return [{"id": name, "type": "Stored", "to": "b", "fields": {"index": i}}]


def send(i: int) -> Json:
    return {"node": "a", "action": "send Stored", "sent": stored(i, f"m{i}")}


def restart(last: int, name: str = "again") -> Json:
    return {
        "node": "a",
        "action": "restart",
        "set": {"last": last, "found": last},
        "sent": stored(last, name) if last else [],
    }


def receive(name: str, **fields: int) -> Json:
    return {"node": "b", "action": "on Stored", "received": name, "set": fields}


def mirror_restarts(known: int, sealed: int) -> Json:
    return {"node": "b", "action": "restart", "set": {"known": known, "sealed": sealed}}


GOOD = {
    "lost": [write(1), CRASH, restart(0)],
    "kept": [write(1), CRASH, restart(1), receive("again", known=1, sealed=1)],
    "synced in part": [write(1), SYNC, write(2), restart(1)],
    "sent after the sync": [write(1), send(1), write(2), receive("m1", known=1), CRASH, restart(1)],
    "within a handler": [write(1), send(1), {"node": "b", "action": "crash"}, mirror_restarts(1, 0)],
    "logged within a handler": [
        *(write(1), send(1)),
        *({"node": "b", "action": "crash in Stored", "received": "m1"}, mirror_restarts(1, 0)),
    ],
    "two restarts": [write(1), restart(1, "first"), restart(1), receive("again", known=1)],
}
BAD = {
    "a synced write is lost": [write(1), SYNC, CRASH, restart(0)],
    "an acknowledged write is lost": [write(1), send(1), restart(0)],
    "the message does not wait": [{**write(1), "sent": stored(1, "m1")}],
    "a waiting message survives": [write(1), CRASH, restart(1), send(1)],
    "writes in another order": [write(1), send(1), {"node": "b", "action": "crash"}, mirror_restarts(0, 1)],
    "another message on restart": [write(1), CRASH, {**restart(1), "sent": stored(2, "again")}],
}


@pytest.mark.costly(per_commit=10)
@pytest.mark.parametrize("network", [SET, "fifo, breaking"])
@pytest.mark.parametrize("name", [*GOOD, *BAD])
def test_a_restart_reads_back_what_the_disk_can_have(name: str, network: str, tmp_path: Path) -> None:
    answer = check(tmp_path, mirror(network), [HEAD, *(GOOD | BAD)[name]])
    assert answer.answer is (Conforms.YES if name in GOOD else Conforms.NO), answer.fault


def test_syncs_can_be_hidden(tmp_path: Path) -> None:
    events = [HEAD, write(1), write(2), CRASH, restart(1)]
    assert check(tmp_path, mirror(), events).answer is Conforms.NO
    assert check(tmp_path, mirror(), events, renaming=NameMap(hidden=("Node.sync last",))).answer is Conforms.YES


def test_the_first_state_is_on_the_disk(tmp_path: Path) -> None:
    head = {**HEAD, "start": {"a": {"last": 1}}}
    answers = [check(tmp_path, mirror(), [head, CRASH, restart(last)]).answer for last in (1, 0)]
    assert answers == [Conforms.YES, Conforms.NO]


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("network", NETWORKS)
def test_random_runs_conform(network: str, tmp_path: Path) -> None:
    writer = EventWriter(mirror(network), mirror(network).instances[0])
    for seed in range(4):
        events = walk(writer, random.Random(seed), 15).events()
        for files in ([events], apart(events)):
            answer = check(tmp_path, mirror(network), *files)
            assert answer.answer is Conforms.YES, answer.fault


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("last", "expected"), [(30, Conforms.YES), (29, Conforms.NO)])
def test_a_long_trace_is_checked_in_pieces(
    last: int, expected: Conforms, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(TraceFiles, "is_longer", lambda *_: True)
    text = replaced(JOURNAL, ("role Node", "role Node\n    buffered log, last\n    send Copy after sync"))
    events = []
    for i in range(1, 31):
        shared = checking.share(i)
        leaves = {"node": "a", "action": "send Copy", "sent": shared.pop("sent")}
        events += [checking.write(i), shared, leaves, checking.store(i)]
    disk = {"last": last, **{f"log[{i}]": f"v{i}" for i in range(29, last + 1)}}
    back = {"node": "a", "action": "restart", "base": {"Index": 28}, "set": disk}
    events += [checking.write(31), checking.write(32), CRASH, back]
    answer = check(tmp_path, load_source(Source("journal.spec", text)).spec, [checking.HEAD, *events], window=10)
    assert answer.answer is expected, answer.cut


EARLY = """
spec Early
sort Node
message Ack(n: 1..3) from Node to Node
network fifo, breaking
role Node
    durable heard: 0..3 = 0
    action write(n in Node)
        send Ack(1) to n
        send Ack(2) to n
        sync
    action greet(n in Node)
        send Ack(3) to n
    on Ack(m)
        heard := m.n
"""


MIXED = replaced(
    EARLY, ("network fifo, breaking", "message Other to Node\nnetwork reordering\nnetwork fifo, breaking for Ack")
)


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("text", [EARLY, MIXED], ids=["one network", "two networks"])
@pytest.mark.parametrize("ordered", [True, False])
@pytest.mark.parametrize(("heard", "answer"), [("13", Conforms.YES), ("123", Conforms.YES), ("132", Conforms.NO)])
def test_a_message_before_a_sync_can_arrive_before_the_crash(heard, answer, ordered, text, tmp_path):
    def acks(*numbers):
        return [{"id": f"m{n}", "type": "Ack", "to": "b", "fields": {"n": n}} for n in numbers]

    early, late = heard.split("3")
    events = [
        {"trace": 1, "nodes": {"Node": ["a", "b"]}, "ordered": ordered, "messages": True},
        {"node": "a", "action": "crash in write", "sent": acks(1, 2)},
        {"node": "a", "action": "restart"},
        *({"node": "b", "action": "on Ack", "received": f"m{n}"} for n in early),
        {"node": "a", "action": "break connections"},
        {"node": "a", "action": "greet", "sent": acks(3)},
        *({"node": "b", "action": "on Ack", "received": f"m{n}"} for n in "3" + late),
    ]
    if not ordered:
        events[1:] = sorted(events[1:], key=lambda event: event["node"])
    of = load_source(Source("early.spec", text)).spec
    assert check(tmp_path, of, events).answer is answer
