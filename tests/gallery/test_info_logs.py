"""The specs in `specs/logs` accept good logs of ZooKeeper and etcd, and reject planted faults."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.resolve.map_file import read_map
from quorate.verdict import Conformance, Conforms

from tests.catalogue import ROOT, loaded
from tests.edits import replaced

NODES = "abcde"


def check(system: str, logs: Iterable[Path]) -> Conformance:
    path = ROOT / "specs" / "logs" / f"{system}_info.spec"
    renaming, options = read_map(str(path.with_suffix(".toml"))), ConformanceOptions(all_deviations=True)
    return conform(loaded(path).spec, sorted(map(str, logs)), renaming, options)


def etcd(node: str, term: int) -> Iterator[str]:
    leader, log = NODES[term % 5], f"[logterm: {term - 1}, index: {10 * term}]"
    if node == leader:
        yield f"{node} became candidate at term {term}"
        yield f"{node} {log} sent MsgVote request to f at term {term}"
        yield f"{node} became leader at term {term}"
        yield f"newRaft {node} [peers: [], term: {term}, commit: {10 * term + 9}]"
    else:
        yield f"{node} became follower at term {term}"
        yield f"{node} {log} cast MsgVote for {leader} {log} at term {term}"


def zookeeper(node: str, epoch: int) -> Iterator[str]:
    yield f"New election. My id = 1, proposed zxid=0x{epoch - 1:x}00000009"
    if node == NODES[epoch % 5]:
        yield f"starting up and setting last processed zxid: 0x{epoch:x}00000000"
        yield from (f"Synchronizing with Learner sid: 2 maxCommittedLog=0x{epoch:x}0000000{i}" for i in range(1, 5))
    else:
        yield f"Getting a diff from the leader 0x{epoch - 1:x}00000009"
        yield "Learner received NEWLEADER message"


FAULTS = [
    ("etcd", "a became follower at term 7", "a became candidate at term 7", "voted[t][n]"),
    ("etcd", "a became follower at term 8", "a became leader at term 7", "leader[t] == none"),
    ("etcd", "for c [logterm: 6", "for d [logterm: 6", "has_majority"),
    ("etcd", "index: 70]", "index: 68]", "lacks"),
    ("zookeeper", "zxid: 0x8", "zxid: 0x7", "leader[e] == none"),
    ("zookeeper", "0x700000009", "0x700000003", "commit"),
]


def five_logs(directory: Path, system: str, *edits: tuple[str, str], terms: int = 10) -> Iterator[Path]:
    lines = {"etcd": etcd, "zookeeper": zookeeper}[system]
    text = "\f".join("".join(f"{line}\n" for t in range(1, terms + 1) for line in lines(node, t)) for node in NODES)
    for node, log in zip(NODES, replaced(text, *edits).split("\f"), strict=True):
        (directory / node).write_text(log)
        yield directory / node


@pytest.mark.parametrize("system", ["etcd", "zookeeper"])
def test_good_logs_of_five_nodes_conform(tmp_path: Path, system: str) -> None:
    assert check(system, five_logs(tmp_path, system)).answer is Conforms.YES


@pytest.mark.slow
@pytest.mark.parametrize(("system", "old", "new", "guard"), FAULTS)
def test_a_fault_among_five_nodes_is_rejected(tmp_path: Path, system: str, old: str, new: str, guard: str) -> None:
    found = check(system, five_logs(tmp_path, system, (old, new)))
    assert found.answer is Conforms.NO and guard in found.deviations[0].cause


@pytest.mark.slow
@pytest.mark.parametrize(
    ("system", "name", "events", "lines"),
    [("etcd", "etcd1", 53, []), ("zookeeper", "zk1", 40, []), ("zookeeper", "zk2", 68, [2842, 15215])],
)
def test_recorded_logs_have_their_known_deviations(system: str, name: str, events: int, lines: list[int]) -> None:
    directory = Path(os.environ.get("QUORATE_DATA", os.devnull)) / "logs" / name
    if not directory.exists():
        pytest.skip("QUORATE_DATA does not have the files")
    found = check(system, directory.glob("*.log.xz"))
    assert (found.answer, found.events) == (Conforms.NO if lines else Conforms.YES, events)
    assert [line for each in found.deviations for _, line in each.lines] == lines


def test_an_example_is_copied_with_its_map_file(tmp_path: Path) -> None:
    assert run(["examples", "etcd_info", "--out", str(tmp_path)]) == 0
    assert {path.name for path in tmp_path.glob("logs/*")} == {
        "etcd_info.spec",
        "etcd_info.toml",
        "raft_elections.spec",
    }
