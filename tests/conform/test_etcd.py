"""Traces of etcd-io/raft conform as they are, and a fault in one is reported at its line.

`etcd/faults.ndjson.xz` was recorded with `etcd/record.go 7 4000`. The library's own example is in $QUORATE_DATA.
"""

import json
import lzma
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.source import SpecError
from quorate.verdict import Conformance, Conforms

from tests.catalogue import ROOT, loaded

SPEC = ROOT / "specs" / "real" / "raft_etcd.spec"
RECORDED = Path(__file__).parent / "etcd" / "faults.ndjson.xz"

Events = list[dict[str, Any]]
Fault = Callable[[Events], tuple[int, str]]
"""Changes events, and returns the position and the action of the one that must be reported."""


@pytest.fixture
def example() -> Path:
    path = Path(os.environ.get("QUORATE_DATA", os.devnull)) / "traces" / "etcd-raft-example.ndjson"
    if not path.exists():
        pytest.skip("QUORATE_DATA does not have the files")
    return path


def recorded() -> Events:
    return [json.loads(line) for line in lzma.decompress(RECORDED.read_bytes()).splitlines()]


def check(*files: Path, spec: Path = SPEC, **options: Any) -> Conformance:
    return conform(loaded(spec).spec, list(map(str, files)), options=ConformanceOptions(format="etcd-raft", **options))


def saved(path: Path, events: Events) -> Path:
    """A file with the events. An empty one becomes an empty line, so that the others keep their numbers."""
    path.write_text("".join((json.dumps(event) if event else "") + "\n" for event in events))
    return path


def find(events: Events, name: str, start: int = 0, **message: object) -> int:
    """The position of the first such event, except for messages of a server to itself."""
    return next(
        i
        for i, event in enumerate(events[start:], start)
        if event.get("name") == name and message.items() <= (m := event.get("msg", {})).items()
        if not m or m["from"] != m["to"]
    )


def first_commit(events: Events) -> int:
    before = events[find(events, "BecomeLeader")]["state"]["commit"]
    return next(i for i, event in enumerate(events) if event["name"] == "Commit" and event["state"]["commit"] > before)


def first_ack(events: Events) -> int:
    return find(events, "SendAppendEntriesResponse", type="MsgAppResp", reject=False)


def remove(events: Events, name: str) -> None:
    for event in events:
        if event["name"] == name:
            event.clear()


def commits_one_more(events: Events) -> tuple[int, str]:
    events[i := first_commit(events)]["state"]["commit"] += 1
    return i, "advance_commit"


def loses_an_entry(events: Events) -> tuple[int, str]:
    events[i := first_ack(events)]["log"] -= 1
    return i, "on AppendEntries"


def acknowledges_too_much(events: Events) -> tuple[int, str]:
    events[i := first_ack(events)]["msg"]["index"] += 1
    return i, "on AppendEntries"


def rejects_matching_entries(events: Events) -> tuple[int, str]:
    events[i := first_ack(events)]["msg"]["reject"] = True
    return i, "on AppendEntries"


def leads_without_votes(events: Events) -> tuple[int, str]:
    remove(events[: (i := find(events, "BecomeLeader"))], "ReceiveRequestVoteResponse")
    return i, "become_leader"


def commits_without_replies(events: Events) -> tuple[int, str]:
    remove(events[: (i := first_commit(events))], "ReceiveAppendEntriesResponse")
    return i, "advance_commit"


def receives_what_was_not_sent(events: Events) -> tuple[int, str]:
    events[i := find(events, "ReceiveAppendEntriesResponse", type="MsgAppResp", reject=False)]["msg"]["index"] = 200
    return i, "on AppendReply"


def has_a_second_leader(events: Events) -> tuple[int, str]:
    i = first_ack(events)
    events.insert(i + 1, {**events[i], "name": "BecomeLeader", "role": "StateLeader"})
    return i + 1, "become_leader"


def changes_members_twice(events: Events) -> tuple[int, str]:
    i = find(events, "ChangeConf")
    events[i + 1 :] = [events[i]]  # without later lines, in which a crash could undo both
    return i + 1, "change_membership"


def forgets_its_vote_in_a_restart(events: Events) -> tuple[int, str]:
    i = find(events, "InitState", first_commit(events)) + 2
    while events[i]["state"]["vote"] == "0":
        i = find(events, "InitState", i) + 2
    events[i]["state"]["vote"] = "0"
    return i, "crash"


def changes_its_log_between_steps(events: Events) -> tuple[int, str]:
    events[i := find(events, "Ready", first_commit(events))]["log"] += 1
    return i, "step_down"


FAULTS = [
    *(commits_one_more, loses_an_entry, acknowledges_too_much, rejects_matching_entries, leads_without_votes),
    *(commits_without_replies, receives_what_was_not_sent, has_a_second_leader, changes_members_twice),
]


def assert_reported(fault: Fault, events: Events, directory: Path) -> None:
    position, action = fault(events)
    found = check(saved(directory / "trace", events[: position + 20]))
    assert found.answer is Conforms.NO and found.fault is not None
    assert (found.fault.line, found.fault.action) == (position + 1, action)


@pytest.mark.costly
@pytest.mark.slow
def test_the_published_example_conforms(example: Path) -> None:
    found = check(example)
    assert (found.answer, found.steps, found.not_done) == (Conforms.YES, 2402, ())


@pytest.mark.slow
@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_in_the_published_example_is_reported(fault: Fault, example: Path, tmp_path: Path) -> None:
    assert_reported(fault, [json.loads(line)["event"] for line in example.read_text().splitlines()], tmp_path)


@pytest.mark.parametrize("fault", [*FAULTS, forgets_its_vote_in_a_restart, changes_its_log_between_steps])
@pytest.mark.slow
def test_a_fault_in_the_recorded_trace_is_reported(fault: Fault, tmp_path: Path) -> None:
    assert_reported(fault, recorded(), tmp_path)


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("window", [20_000, 400])
def test_each_server_can_have_its_own_file(window: int, tmp_path: Path) -> None:
    events = recorded()
    found = check(*(saved(tmp_path / n, [e for e in events if e["nid"] == n]) for n in "1234"), window=window)
    assert (found.answer, found.steps) == (Conforms.YES, 686)
    assert all(each.text.startswith("steps that a crash has undone") for each in found.not_done)


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"name": "Tick"}, "Q1030"),
        ({"event": []}, "Q1030"),
        ({"log": -1}, "Q1030"),
        ({"conf": [[1], []]}, "Q1030"),
        ({"name": "SendRequestVoteRequest"}, "Q1030"),
        ({"name": "ChangeConf", "prop": {"cc": {"changes": []}}}, "Q1030"),
        ({"conf": [["1"], ["2"]]}, "Q1031"),
        ({"log": 7}, "Q1031"),
    ],
)
def test_a_line_that_cannot_be_translated_is_refused(change: dict[str, Any], code: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError) as error:
        check(saved(tmp_path / "trace", [recorded()[0] | change]))
    assert [d.code for d in error.value.diagnostics] == [code]


def test_a_restart_can_restore_only_a_committed_configuration(tmp_path: Path) -> None:
    events = recorded()
    i = find(events, "InitState", first_commit(events)) + 2
    for members, expected in (("123", Conforms.YES), ("14", Conforms.NO)):
        events[i]["conf"][0] = list(members)
        assert check(saved(tmp_path / "trace", events[: i + 1])).answer is expected


def test_a_snapshot_is_refused(tmp_path: Path) -> None:
    events = recorded()
    events[find(events, "SendAppendEntriesRequest")]["msg"]["type"] = "MsgSnap"
    with pytest.raises(SpecError, match="snapshots"):
        check(saved(tmp_path / "trace", events))


@pytest.mark.parametrize("options", [{"follow": True}, {"spec": ROOT / "specs" / "paxos.spec"}])
def test_options_that_do_not_fit_the_format_are_refused(options: dict[str, Any]) -> None:
    with pytest.raises(SpecError) as error:
        check(RECORDED, **options)
    assert [d.code for d in error.value.diagnostics] == ["Q1032"]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("version", "events"), [("11c1991", 1000), ("1dbfdc5", 1900)])
def test_a_public_log_that_begins_after_the_bootstrap_conforms(version, events, example) -> None:
    answer = check(example.with_name(f"etcd-raft-{version}.ndjson.xz"))
    assert answer.answer is Conforms.YES and answer.events > events and not answer.not_done


def test_other_lines_of_the_program_are_skipped(tmp_path: Path) -> None:
    events, path = recorded()[:300], tmp_path / "mixed.log"
    other = b'raft2026/01/02 INFO: caf\xe9 {x}\n{"level":"info","msg":"ready","name":"infra1"}\n'
    path.write_bytes(b"".join(other + b"12:00 DEBUG " + json.dumps({"event": e}).encode() + b"\n" for e in events))
    mixed, clean = check(path), check(saved(tmp_path / "trace", events))
    assert (mixed.answer, mixed.actions) == (Conforms.YES, clean.actions)
    for content, code in ((other, "Q1030"), (json.dumps(events[0])[:25].encode(), "Q1001")):
        path.write_bytes(content)
        with pytest.raises(SpecError) as error:
            check(path)
        assert error.value.diagnostics[0].code == code
