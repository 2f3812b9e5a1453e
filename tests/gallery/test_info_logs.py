"""The specs in `specs/logs` accept good logs of ZooKeeper and etcd, and reject planted faults."""

import os
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import permutations
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.resolve.map_file import read_map
from quorate.source import SpecError
from quorate.verdict import Conformance, Conforms

from tests.catalogue import ROOT, loaded
from tests.edits import replaced

NODES = "abcde"


def check(system: str, logs: Iterable[Path], gaps: bool = True) -> Conformance:
    path = ROOT / "specs" / "logs" / f"{system}_info.spec"
    renaming, options = read_map(str(path.with_suffix(".toml"))), ConformanceOptions(all_deviations=True)
    if not gaps:
        renaming = replace(renaming, undecided={k: v for k, v in renaming.undecided.items() if "gap" not in v})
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
    yield f"New election. My id = {NODES.index(node) + 1}, proposed zxid=0x{epoch - 1:x}00000009"
    if node == NODES[epoch % 5]:
        yield f"starting up and setting last processed zxid: 0x{epoch:x}00000000"
        yield from (f"Synchronizing with Learner sid: 2 maxCommittedLog=0x{epoch:x}0000000{i}" for i in range(1, 5))
    else:
        yield f"Getting a diff from the leader 0x{epoch - 1:x}00000009"
        yield "Learner received NEWLEADER message"


FAULTS = [
    ("etcd", "a became follower at term 7", "a became candidate at term 7", "shows_vote_kept"),
    ("etcd", "a became follower at term 8", "a became leader at term 7", "leader[t] == none"),
    ("etcd", "for c [logterm: 6", "for d [logterm: 6", "shows_result"),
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


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize(("system", "old", "new", "guard"), FAULTS)
def test_a_fault_among_five_nodes_is_rejected(tmp_path: Path, system: str, old: str, new: str, guard: str) -> None:
    found = check(system, five_logs(tmp_path, system, (old, new)), gaps=False)
    assert found.answer is Conforms.NO and guard in found.deviations[0].cause


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("system", "name", "events", "lines"),
    [
        ("etcd", "etcd1", 151, []),
        ("etcd", "etcd35_added", 214, []),
        ("zookeeper", "zk1", 126, []),
        ("zookeeper", "zk2", 200, [2842, 15215]),
        ("zookeeper", "zk393_trunc", 105, [431, 493, 555]),
    ],
)
def test_recorded_logs_have_their_known_deviations(system: str, name: str, events: int, lines: list[int]) -> None:
    directory = Path(os.environ.get("QUORATE_DATA", os.devnull)) / "logs" / name
    if not directory.exists():
        pytest.skip("QUORATE_DATA does not have the files")
    found = check(system, directory.glob("*.log.xz"))
    assert (found.answer, found.events) == (Conforms.NO if lines else Conforms.YES, events)
    assert [line for each in found.deviations for _, line in each.lines] == lines


# --- single situations. Each has the logs by name, and a part of the answer with its cause.


def answer(directory: Path, system: str, logs: Mapping[str, Iterable[str]]) -> str:
    for name, lines in logs.items():
        (directory / f"{name}.log").write_text("".join(f"{line}\n" for line in lines))
    found = check(system, directory.glob("*.log"))
    assert not found.warnings
    if found.answer is Conforms.NO:
        return f"rejected: {next(each.cause for each in found.deviations if not each.doubt)}"
    return f"{found.answer.value}: {found.reason}"


def vote(zxid: str, myid: int = 1) -> str:
    return f"New election. My id = {myid}, proposed zxid=0x{zxid}"


def establish(epoch: int) -> str:
    return f"starting up and setting last processed zxid: 0x{epoch:x}00000000"


def report(commit: str, peer: str = "0", who: str = "Learner") -> str:
    return f"Synchronizing with {who} sid: 2 maxCommittedLog=0x{commit} minCommittedLog=0x0 peerLastZxid=0x{peer}"


def diff(zxid: str) -> list[str]:
    return [f"Getting a diff from the leader 0x{zxid}", "Learner received NEWLEADER message"]


def truncate(history: str, target: str, myid: int = 1) -> list[str]:
    return [vote(history, myid), f"Truncating log to get in sync with the leader 0x{target}", diff("")[1]]


LEADS, JOINS = [vote("0"), establish(1)], [vote("0"), *diff("0")]
COMMITS, HAS_COMMITS = [*LEADS, report("100000009")], [vote("0"), *diff("100000009")]
RESENDS = [*LEADS, report("100000003", peer="100000005"), report("100000009")]
SHORTENS = truncate("100000005", "100000003", 2)
START, SERVES = "Starting quorum peer", "Learner received UPTODATE message"
PROPOSAL = "WARN  [QuorumPeer[myid=4]/0.0.0.0:2181:Follower@119] - Got zxid 0x10000000a expected 0x1"
INHERITS, SNAP = [vote("100000009"), report("100000009"), establish(2)], "Getting a snapshot from leader"
OPENS, FORGETS = ([vote(zxid), report("0"), establish(2)] for zxid in ("100000009", "100000003"))
OBSERVES, LATE = vote("8000000000000000"), "inconclusive: a leader's log begins after"
SERVED = [*HAS_COMMITS, SERVES]

ZOOKEEPER = {
    "early report lost": (INHERITS, [*JOINS, vote("100000004"), establish(3)], "rejected: `forall"),
    "early report truncated": ([*INHERITS, *truncate("100000009", "100000004")], JOINS, "rejected: `forall d in"),
    "report of a failed leader": (
        [*INHERITS[:2], *truncate("100000009", "100000004"), vote("100000004"), establish(3)],
        [*JOINS, vote("100000004"), establish(2)],
        "conforms",
    ),
    "inherited commit truncated": (
        INHERITS,
        [*JOINS, *truncate("100000009", "100000003")],
        "inconclusive: the logs do",
    ),
    "part of it truncated": (INHERITS, [*JOINS, *truncate("100000005", "100000003")], "inconclusive: the logs do"),
    "proposals truncated two epochs later": (
        [vote("100000003"), establish(2), vote("200000009"), report("200000009"), establish(3)],
        [*JOINS, *truncate("100000005", "100000003")],
        "conforms",
    ),
    "an observer gets a snapshot": (
        COMMITS,
        [*JOINS, OBSERVES, f"{SNAP} 0x100000003", JOINS[2], SERVES, OBSERVES, *diff("100000009")],
        "conforms",
    ),
    "late log of a leader": ([report("100000009")], [*HAS_COMMITS, vote("100000009"), establish(2)], "conforms"),
    "its report is lost": ([report("100000009")], [*JOINS, vote("100000004"), establish(2)], LATE),
    "its report is lost before": ([*JOINS, vote("100000004"), establish(2)], [report("100000009")], LATE),
    "its report is truncated": ([report("100000009")], [*JOINS, *LEADS, *truncate("100000009", "100000003")], LATE),
    "large epoch": (COMMITS, [*HAS_COMMITS, establish(70_000)], "conforms"),
    "snapshot lost": (COMMITS, [f"{SNAP} 0x100000009", JOINS[2], SERVES, vote("100000004")], "rejected: `accepted <="),
    "snapshot of an empty epoch": (COMMITS, [*JOINS, f"{SNAP} 0x200000000", JOINS[2], vote("100000009")], "conforms"),
    "no history is named": (COMMITS, [SNAP, *diff("200000000"), vote("0")], "(no line for `synchronise`)"),
    "own commits truncated": ([*COMMITS, *truncate("100000009", "100000003")], JOINS, "rejected: `forall d in Epoch"),
    "commits truncated": (COMMITS, truncate("100000009", "100000003"), "loses"),
    "commits truncated by a slow follower": (COMMITS, truncate("100000005", "100000003"), "loses"),
    "commits truncated in a later epoch": (COMMITS, truncate("200000001", "100000003"), "loses"),
    "proposals truncated": (COMMITS, [*JOINS, *truncate("10000000b", "100000009")], "conforms"),
    "proposals truncated and sent again": (RESENDS, [*diff("0"), *SHORTENS], "conforms"),
    "sent again with an empty cache": (
        [*OPENS, report("0", "200000001").replace("peerL", "lastProcessedZxid=0x200000000 peerL"), report("200000005")],
        [*diff("100000009"), *truncate("200000001", "200000000", 2)],
        "conforms",
    ),
    "sent again twice": ([*RESENDS[:3], *RESENDS[2:]], [*diff("0"), *SHORTENS, *SHORTENS], "conforms"),
    "sent again once, truncated twice": (RESENDS, [*SHORTENS, *SHORTENS], "rejected: `forall"),
    "sent again to another server": (RESENDS, truncate("100000005", "100000003", 3), "rejected: `forall"),
    "later proposals sent again": (RESENDS, truncate("100000005", "100000002", 2), "rejected: `forall"),
    "sent again after another history": (RESENDS, truncate("100000004", "100000003", 2), "inconclusive: the logs do"),
    "sent again to an unknown server": (RESENDS, [*diff("100000005"), *SHORTENS[1:]], "inconclusive: the logs do"),
    "proposals of an old epoch truncated": (
        [vote("100000003"), establish(2), report("200000009")],
        [*JOINS, *truncate("100000005", "100000003")],
        "conforms",
    ),
    "successor": (COMMITS, [*HAS_COMMITS, establish(2)], "conforms"),
    "successor shows its history": (COMMITS, [*JOINS, report("100000009"), establish(2)], "conforms"),
    "successor hides its history": (COMMITS, [*JOINS, establish(2)], "inconclusive: the log shows no election"),
    "rotated log": ([*JOINS, *COMMITS], [establish(2)], "inconclusive: the log shows no election"),
    "successor reuses the epoch": (COMMITS, [*HAS_COMMITS, establish(1)], "rejected: `leader[e] == none"),
    "commit lost in 3.5": (
        [*LEADS, report("100000009", who="Follower")],
        [*JOINS, vote("100000004"), establish(2)],
        "rejected: `forall",
    ),
    "history lost in 3.4": (COMMITS, [*HAS_COMMITS[:2], PROPOSAL, vote("100000004")], "rejected: `accepted <= last"),
    "history lost": (COMMITS, [*HAS_COMMITS, SERVES, START, vote("0")], "rejected: `accepted <= last"),
    "killed while joining": (COMMITS, [*HAS_COMMITS, START, START, vote("0")], "inconclusive: the server may have"),
    "inherited commit lost": (OPENS, [*JOINS, vote("100000003"), establish(3)], "rejected: `forall"),
    "inherited commit lost without an election": (OPENS, [*JOINS, establish(3)], "inconclusive: the log shows no"),
    "inherited commit lost in a restart": ([*OPENS, START, vote("100000003")], JOINS, "rejected: `stored <="),
    "inherited commit replaced": ([*OPENS, f"{SNAP} 0x100000003"], JOINS, "rejected: `forall d in"),
    "start of an epoch is not a commit": (
        [*OPENS, vote("200000000"), establish(3), START, vote("100000009")],
        [*HAS_COMMITS, vote("200000000"), *diff("100000009"), vote("100000009"), establish(4)],
        "conforms",
    ),
    "own commits lost": ([*COMMITS, vote("100000003")], JOINS, "rejected: `has_own_commits"),
    "own commits lost in a snapshot": ([*COMMITS, SNAP, JOINS[2], vote("100000003")], JOINS, "`has_own_commits"),
    "own commits replaced": ([*COMMITS, vote("100000009"), f"{SNAP} 0x100000003"], JOINS, "rejected: `forall d in"),
    "leader killed before it stored": ([*COMMITS, START, *[vote("100000003")] * 2], JOINS, "inconclusive: the server"),
    "commits replaced": (COMMITS, [*HAS_COMMITS, vote("100000009"), f"{SNAP} 0x100000003"], "loses"),
    "commits missing in a diff": (
        COMMITS,
        [*HAS_COMMITS, vote("100000009"), *diff("100000003")],
        "inconclusive: this DIFF",
    ),
    "own commits missing in a diff": ([*COMMITS, *diff("100000003")], JOINS, "rejected: `max(stored"),
    "proposals replaced": (COMMITS, [*JOINS, vote("10000000b"), f"{SNAP} 0x100000009"], "conforms"),
    "snapshot and proposals": (RESENDS, [vote("100000005", 2), f"{SNAP} 0x100000004"], "inconclusive: the logs do"),
    "vote shrinks": (COMMITS, [*JOINS, vote("100000009"), vote("100000003")], "rejected: `has_own_history"),
    "vote shrinks after a restart": (
        COMMITS,
        [*JOINS, vote("100000009"), START, vote("0")],
        "inconclusive: the server",
    ),
    "vote below a report": (
        [*COMMITS, vote("100000009"), report("10000000b"), vote("100000009")],
        JOINS,
        "own_history",
    ),
    "less than TRUNC left": (COMMITS, [*truncate("10000000b", "100000009"), vote("0")], "rejected: `accepted <="),
    "history lost in an empty epoch": (COMMITS, [*HAS_COMMITS, *diff("200000000"), vote("0")], "`accepted <="),
    "epoch decreases": ([*COMMITS, vote("100000009"), establish(3), establish(2)], JOINS, "rejected: `forall l in"),
    "history of a later epoch": ([*COMMITS, vote("300000001"), establish(2)], JOINS, "rejected: `inherited[e] < zxid"),
    "served history lost": (FORGETS, SERVED, "skips"),
    "served history lost without an election": ([report("0"), establish(2)], SERVED, "inconclusive: the log shows no"),
    "served history truncated": (OPENS, [*SERVED, *truncate("100000009", "100000003")], "rejected: `forall z in"),
    "history that another has served truncated": (
        [*LEADS, report("0"), *truncate("100000009", "100000003")],
        SERVED,
        "inconclusive: the logs do",
    ),
    "history of a failed leader lost": (FORGETS, HAS_COMMITS, "conforms"),
    "no commits": (LEADS, JOINS, "inconclusive: not checked: leaders have all commits (no line for `report`)"),
    "unknown wording of a vote": ([*COMMITS, vote("1").replace("zxid=", "zxid ")], JOINS, "s1.log was not understood"),
    "unknown wording of TRUNC": ([*COMMITS, SHORTENS[1].replace("0x", "")], JOINS, "s1.log was not understood"),
    "joined without a line end": (
        [*COMMITS, vote("100000009") + "2024-01-31 INFO"],
        JOINS,
        "s1.log was not understood",
    ),
    "unknown wording": ([*COMMITS, report("1", who="Peer")], JOINS, "s1.log was not understood"),
}


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("name", ZOOKEEPER)
def test_a_situation_of_zookeeper_has_its_answer(tmp_path: Path, name: str) -> None:
    one, other, expected = ZOOKEEPER[name]
    other = [line.replace("My id = 1,", "My id = 4,") for line in other]
    assert expected in answer(tmp_path, "zookeeper", {"s1": one, "s2": other})
    assert expected.replace("s1", "s2") in answer(tmp_path, "zookeeper", {"s1": other, "s2": one})


@pytest.mark.parametrize("prefix", ["zoo{}  | ", "\x1b[36mzk-{}_1 |\x1b[0m ", "[pod/zk-{}/zookeeper] "])
def test_servers_in_one_file_are_told_apart(tmp_path: Path, prefix: str) -> None:
    lines = [*((1, line) for line in COMMITS), (2, vote("100000004", 2)), (3, vote("100000009", 3)), (2, establish(2))]
    assert "rejected" in answer(tmp_path, "zookeeper", {"all": [prefix.format(n) + line for n, line in lines]})
    with pytest.raises(SpecError, match="`all` has the id 2 here, but 1 in line 1"):
        answer(tmp_path, "zookeeper", {"all": [line for _, line in lines]})


def test_a_server_with_two_names_is_refused(tmp_path: Path) -> None:
    for logs in ({"all": [f"zk.1.aa | {vote('1')}", f"zk.1.bb | {vote('0')}"]}, {"all": COMMITS, "new": JOINS}):
        with pytest.raises(SpecError, match="both have the id 1"):
            answer(tmp_path, "zookeeper", logs)


def start(node: str, members: str, term: int = 1) -> list[str]:
    return [
        f"restarting member {node} in cluster 1 at commit index 0",
        f"{node} switched to configuration voters=({' '.join(str(int(each, 16)) for each in members.split())})",
        f"{node} became follower at term {term}",
        f"newRaft {node} [peers: [], term: {term}, commit: 0, applied: 0]",
    ]


def wins(node: str, term: int, asked: str, voters: str) -> list[str]:
    return [
        f"{node} became candidate at term {term}",
        *(f"{node} [logterm: 1, index: 3] sent MsgVote request to {each} at term {term}" for each in asked.split()),
        *(f"{node} received MsgVoteResp from {each} at term {term}" for each in voters.split()),
        f"{node} became leader at term {term}",
    ]


def casts(node: str, candidate: str, term: int) -> str:
    return f"{node} [logterm: 1, index: 3, vote: 0] cast MsgVote for {candidate} [logterm: 1, index: 3] at term {term}"


def loads(node: str, term: int, commit: int, last: int, logterm: int = 1) -> str:
    state = f"term: {term}, commit: {commit}, applied: 0, lastindex: {last}, lastterm: {logterm}"
    return f"newRaft {node} [peers: [], {state}]"


ALL = "a1 b2 33"
A, B, WINS = start("a1", ALL), start("b2", ALL), wins("a1", 2, "b2 33", "b2")

NO_MAJORITY = "inconclusive: the logs show no majority"
RIVAL = [*start("33", ALL), *wins("33", 2, "a1 b2", "b2")[:-1]]
ALONE = [*start("a1", "a1"), *wins("a1", 2, "", "")]

ETCD = {
    "grown": (
        [*start("a1", "a1"), *wins("a1", 2, "", ""), *start("a1", ALL, 2), *wins("a1", 3, "b2", "b2")],
        "conforms",
    ),
    "shrunk": ([*A, *WINS, *B, *start("a1", "a1", 2), *wins("a1", 3, "", "")], "conforms"),
    "missing logs": ([*A, *wins("a1", 2, "b2 33", "33")], "conforms"),
    "voter's log begins later": ([*A, *WINS, *start("b2", ALL, 5)], "conforms"),
    "no configuration": ([*WINS, *B, *start("d4", ALL), *start("e5", ALL)], "conforms"),
    "gap hides the votes": ([*A, *wins("a1", 2, "b2 33", "")], NO_MAJORITY),
    "gap hides a request and the votes": ([*A, *wins("a1", 2, "b2", ""), *RIVAL], NO_MAJORITY),
    "votes went to a rival": ([*A, *wins("a1", 2, "b2 33", ""), *RIVAL], "rejected: `has_majority"),
    "no votes and no configuration": ([*wins("a1", 2, "b2 33", ""), *B], NO_MAJORITY),
    "half of the votes": ([*start("a1", f"{ALL} d4"), *wins("a1", 2, "b2 33 d4", "b2")], NO_MAJORITY),
    "vote of a stranger": ([*A, *wins("a1", 2, "b2 33", "d4")], NO_MAJORITY),
    "two leaders": ([*A, *WINS, *start("33", "33"), *wins("33", 2, "", "")], "rejected: `leader[t] == none"),
    "vote for another": ([*A, *WINS, *B, casts("b2", "33", 2)], "inconclusive: the voter's log has another"),
    "gap hides a candidate": ([*A, *WINS[1:]], "or has a gap there"),
    "gap hides a removal": ([*start("a1", f"{ALL} d4 e5"), *WINS], "inconclusive: the leader lacks a majority"),
    "gap hides a request": ([*A, *wins("a1", 2, "b2", "b2")], "conforms"),
    "unknown wording of a request": ([*A, *WINS, WINS[1].partition(" at term")[0]], "was not understood"),
    "gap hides the last removal": ([*A, *wins("a1", 2, "", ""), *B], "inconclusive: the leader's log does not show"),
    "gap hides an addition": ([*start("a1", "a1"), *wins("a1", 2, "b2 33", "")], NO_MAJORITY),
    "log begins in the election": ([*WINS[2:], *B], "inconclusive: the leader's log begins"),
    "nothing about members": ([*wins("a1", 2, "", ""), *B], "inconclusive: the leader's log does not show"),
    "killed candidate": ([*A, WINS[0], *A], "inconclusive: the member may have been killed"),
    "killed candidate wins": ([*A, WINS[0], *A, *WINS, *B, casts("b2", "a1", 2)], "inconclusive: the member may"),
    "killed only member": ([*ALONE, *ALONE], "inconclusive: the member may have been killed"),
    "gap hides a restart": ([*A, WINS[0], *A[2:]], "inconclusive: a gap in the log may hide a restart"),
    "gap hides a start": ([*A, *wins("a1", 3, "", "")[:1], *WINS], "inconclusive: a gap in the log may hide"),
    "killed candidate and two leaders": (
        [*B, "b2 became candidate at term 5", *B, *ALONE, *start("33", "33"), *wins("33", 2, "", "")],
        "rejected: `leader[t] == none",
    ),
    "term of a leader lost": ([*A, *WINS, *A], "rejected: `t >= term[n]"),
    "killed voter": (
        [*B, casts("b2", "33", 2), *start("b2", ALL, 2), casts("b2", "a1", 2)],
        "inconclusive: the member",
    ),
    "lost term": ([*A, *WINS, *B, casts("b2", "a1", 2), *B], "rejected: `t >= term[n]"),
    "lost vote": ([*A, *WINS, casts("b2", "a1", 2), *start("b2", ALL, 2), casts("b2", "33", 2)], "rejected: `voted"),
    "only member loses commits": ([*ALONE, loads("a1", 2, 9, 9, 2), loads("a1", 2, 2, 2)], "rejected: `known <="),
    "only member loses entries": ([*ALONE, loads("a1", 2, 8, 9, 2), loads("a1", 2, 8, 8, 2)], "log ends earlier"),
    "only member restarts": ([*A, *WINS, loads("a1", 2, 8, 9, 2), ALONE[1], *wins("a1", 3, "", "")], "conforms"),
    "last member may lack commits": ([*ALONE, *start("b2", ALL), loads("b2", 1, 9, 9)], "shows no request"),
    "last member may lack inherited commits": ([*ALONE, loads("b2", 2, 9, 9)], "shows no request"),
    "commit beyond the log": ([*A, *WINS, loads("a1", 2, 9, 3, 2)], "rejected: `known <="),
    "commit index not stored": ([*A, *WINS, loads("a1", 2, 9, 9, 2), loads("a1", 2, 5, 9, 2)], "conforms"),
    "entries replaced": ([*A, *WINS, loads("b2", 2, 2, 9), loads("b2", 2, 4, 4, 2)], "conforms"),
    "candidate loses commits": ([*A, loads("a1", 1, 9, 9), *WINS[:-1]], "rejected: `known <="),
    "start in an old term": ([*A, *WINS, loads("a1", 1, 3, 3)], "rejected: `t >= term[n]"),
    "leader lacks inherited commits": ([*A, *WINS, loads("33", 2, 9, 9)], "lacks"),
    "leader commits its own entries": ([*A, *WINS, loads("33", 2, 9, 9, 2)], "conforms"),
    "leader has other entries": ([*A, *wins("a1", 3, "b2 33", "b2"), loads("33", 2, 3, 3, 2)], "is_stale"),
    "vote for a shorter log": ([*A, *WINS, casts("b2", "a1", 2).replace("3, vote", "4, vote")], "is_up_to_date"),
    "vote for an older log": ([*A, *WINS, casts("b2", "a1", 2).replace("m: 1", "m: 2", 1)], "is_up_to_date"),
    "joint configuration": ([*A, *WINS, f"{A[1]}&&(161)"], "was not understood"),
}


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("name", ETCD)
def test_a_situation_of_etcd_has_its_answer(tmp_path: Path, name: str) -> None:
    lines, expected = ETCD[name]
    assert expected in answer(tmp_path, "etcd", {"all": lines})


FIRST, SECOND, AGAIN = casts("b2", "33", 2), casts("b2", "a1", 2), start("b2", ALL, 2)
ASKS, COUNTS = wins("33", 2, "a1 b2", "33")[:-1], wins("33", 2, "a1 b2", "33 b2")[:-1]
KILLED = "inconclusive: the member may have been killed"

# The log of the voter b2, and that of the candidate 33. The candidate a1 counts b2 and wins.
VOTERS = {
    "vote not stored": ([FIRST, *AGAIN, SECOND], ASKS, KILLED),
    "term not stored": ([FIRST, *B, SECOND], ASKS, KILLED),
    "own vote not stored": ([*wins("b2", 2, "a1 33", "b2")[:-1], *B, SECOND], ASKS, KILLED),
    "both counted": ([FIRST, *AGAIN, SECOND], COUNTS, "rejected"),
    "both counted and term lost": ([FIRST, *B, SECOND], COUNTS, "rejected"),
    "gap hides the restart": ([FIRST, SECOND], ASKS, "inconclusive"),
    "both counted without a restart": ([FIRST, SECOND], COUNTS, "rejected"),
    "restart in a later term": ([FIRST, "b2 became follower at term 3", *start("b2", ALL, 3)], ASKS, "may hide a"),
    "gap hides the vote": (["b2 became follower at term 3"], ASKS, "may have a gap"),
    "gap hides the second vote": ([FIRST, *AGAIN, *start("b2", ALL, 3), *start("b2", ALL, 3)], ASKS, "may have a gap"),
}


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("order", ["".join(each) for each in permutations("xyz")])
@pytest.mark.parametrize("name", VOTERS)
def test_the_order_of_files_does_not_change_the_answer_about_a_vote(tmp_path: Path, name: str, order: str) -> None:
    voter, rival, expected = VOTERS[name]
    logs = [[*A, *WINS], [*B, *voter], [*start("33", ALL), *rival]]
    assert expected in answer(tmp_path, "etcd", dict(zip(order, logs, strict=True)))


def test_an_example_is_copied_with_its_map_file(tmp_path: Path) -> None:
    assert run(["examples", "etcd_info", "--out", str(tmp_path)]) == 0
    assert {path.name for path in tmp_path.glob("logs/*")} == {
        "etcd_info.spec",
        "etcd_info.toml",
        "raft_elections.spec",
    }


def test_a_timestamp_after_a_lost_line_break_is_not_part_of_a_number(tmp_path: Path) -> None:
    logs = list(five_logs(tmp_path, "zookeeper", terms=3))
    whole = check("zookeeper", logs)
    logs[0].write_text(logs[0].read_text().replace("\n", "2026-01-02 03:04:05,678 "))
    joined = check("zookeeper", logs)
    assert (joined.answer, joined.events) == (Conforms.YES, whole.events)
