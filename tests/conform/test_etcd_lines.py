"""Each line of etcd's trace is checked, or the verdict names it."""

from pathlib import Path
from typing import Any

import pytest
from quorate.conform.read.etcd.log import EtcdLog
from quorate.conform.read.events import TraceLine
from quorate.conform.read.unchecked_lines import UncheckedLines
from quorate.report.text.conform import answer_sentence
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.conform.test_etcd import Events, check, recorded, saved


def line(name: str, state: str, node: str = "1", conf: str = "1", **more: Any) -> dict[str, Any]:
    """An event, whose `state` has the role, term, vote, commit index and last index."""
    role, term, vote, commit, last = state.split()
    hard = {"term": int(term), "vote": vote, "commit": int(commit)}
    event = {"name": name, "nid": node, "state": hard, "role": f"State{role}", "log": int(last)}
    return {**event, "conf": [list(conf), []], **more}


def message(kind: str, sender: str, receiver: str, term: int, **fields: int) -> dict[str, Any]:
    unused = {"index": 0, "logTerm": 0, "commit": 0, "entries": 0, "reject": False}
    return {"type": kind, "from": sender, "to": receiver, "term": term, **unused, **fields}


def elected(node: str = "1") -> Events:
    """Four lines, in which the only member becomes the leader."""
    states = {"InitState": "Follower 1 0 1 1", "BecomeCandidate": f"Candidate 2 {node} 1 1"}
    states |= dict.fromkeys(("BecomeLeader", "Ready"), f"Leader 2 {node} 1 1")
    return [line(name, state, node, node) for name, state in states.items()]


def voted(vote: str) -> Events:
    request = message("MsgVote", "1", "2", 2, index=2, logTerm=1)
    return [
        *(line("InitState", "Follower 1 0 2 2", node, "12") for node in "12"),
        line("BecomeCandidate", "Candidate 2 1 2 2", "1", "12"),
        line("SendRequestVoteRequest", "Candidate 2 1 2 2", "1", "12", msg=request),
        line("ReceiveRequestVoteRequest", "Follower 1 0 2 2", "2", "12", msg=request),
        line("BecomeFollower", "Follower 2 0 2 2", "2", "12"),
        line("SendRequestVoteResponse", f"Follower 2 {vote} 2 2", "2", "12", msg=message("MsgVoteResp", "2", "1", 2)),
    ]


LEADS = "Leader 2 1 1 1"
STALE = line("ReceiveAppendEntriesRequest", LEADS, msg=message("MsgApp", "2", "1", 1))
FALLS_BACK = line("BecomeFollower", "Follower 1 0 0 1")
RESTART = [line(name, "Follower 2 1 1 1") for name in ("InitState", "BecomeFollower")]


@pytest.mark.parametrize(
    ("events", "number"),
    [
        ([*elected(), FALLS_BACK], 5),
        ([*elected(), STALE, FALLS_BACK], 6),
        ([*elected(), STALE, FALLS_BACK, line("Ready", LEADS), line("Replicate", LEADS)], 6),
        ([*elected(), line("InitState", "Follower 0 0 0 0")], 5),
        ([*elected(), line("BecomeFollower", LEADS)], 5),
        (voted("2"), 7),
    ],
)
def test_a_line_with_an_impossible_state_is_rejected(events: Events, number: int, tmp_path: Path) -> None:
    found = check(saved(tmp_path / "trace", events))
    assert found.answer is Conforms.NO and found.fault is not None and found.fault.line == number


@pytest.mark.parametrize("events", [voted("0"), voted("1"), [*elected(), *RESTART]])
def test_complete_steps_leave_nothing_unchecked(events: Events, tmp_path: Path) -> None:
    assert answer_sentence(check(saved(tmp_path / "trace", events))).startswith("conforms: ")


@pytest.mark.parametrize(
    "events",
    [
        [line("Commit", "Leader 2 1 99 1"), *RESTART],
        [STALE],
        [line("InitState", "Follower 0 0 0 0", conf="")],
        [line("InitState", "Follower 0 0 0 0", conf=""), line("BecomeFollower", "Follower 2 1 1 1")],
        [line("SendAppendEntriesResponse", LEADS, msg=message("MsgAppResp", "1", "1", 2, index=9))],
        [line("ReceiveAppendEntriesResponse", LEADS, msg=message("MsgHeartbeatResp", "2", "1", 2))],
    ],
)
def test_the_verdict_names_a_line_that_is_not_checked(events: Events, tmp_path: Path) -> None:
    path = saved(tmp_path / "trace", [*elected(), *events])
    verdict = answer_sentence(check(path))
    assert verdict.startswith("conforms in part: ") and verdict.endswith(f"(line 5 of {path})")


@pytest.mark.parametrize(
    ("files", "fault"),
    [
        ([[*elected("1"), *elected("2")]], "different members"),
        ([elected("1"), elected("2")], "different members"),
        ([elected(), elected()[:1]], "several files"),
    ],
)
def test_logs_of_different_runs_are_refused(files: list[Events], fault: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError, match=fault):
        check(*(saved(tmp_path / str(i), events) for i, events in enumerate(files)))


def test_a_field_with_two_values_is_named(tmp_path: Path) -> None:
    path = saved(tmp_path / "trace", elected())
    path.write_text(path.read_text().replace('"log"', '"log": 9, "log"', 1))
    assert "a key with two values" in answer_sentence(check(path))


def translated(events: Events) -> object:
    """All that the check gets from these lines."""
    lines = [(TraceLine("trace", number, ""), event) for number, event in enumerate(events, start=1)]
    try:
        log = EtcdLog(lines, unchecked := UncheckedLines())
    except SpecError:
        return None
    return [data for _, data in log.translate(lines)], list(unchecked.checks_not_done())


@pytest.mark.slow
def test_a_change_to_the_state_in_any_kind_of_line_reaches_the_check() -> None:
    events = recorded()[:120]
    kinds = {(e["name"], e["state"]["term"] == 0, e.get("msg", {}).get("to") == e["nid"]): e for e in events[::-1]}
    for event in kinds.values():
        before, hard = events[: events.index(event)], event["state"]
        changes = [{"state": hard | change} for change in ({"term": 77}, {"vote": "4"}, {"commit": 77})]
        for change in (*changes, {"log": 77}, {"conf": [["4"], []]}):
            after = events[len(before) + 1 :]
            assert translated([*before, event | change, *after]) != translated(events), (event, change)


def test_binary_data_between_the_events_is_named(tmp_path: Path) -> None:
    saved(path := tmp_path / "trace", elected())
    path.write_bytes(path.read_bytes() + bytes(99) + b'"log":1}\n')
    assert f"data that is not text can hide a deviation (line 5 of {path})" in check(str(path)).reason


def test_an_idle_server_can_have_a_file_of_its_own(tmp_path: Path) -> None:
    first, idle = (line("InitState", "Follower 1 0 2 2", node, "12") for node in "12")
    campaign = [first, line("BecomeCandidate", "Candidate 2 1 2 2", "1", "12")]
    other = saved(tmp_path / "idle", [idle])
    assert answer_sentence(check(saved(tmp_path / "good", campaign), other)).startswith("conforms: ")
    wrong = saved(tmp_path / "bad", [*campaign, line("BecomeLeader", "Leader 2 1 2 2", "1", "12")])
    assert check(wrong, other).answer is Conforms.NO
