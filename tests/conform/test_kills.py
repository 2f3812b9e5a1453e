"""A kill between the write to the disk and the line of the trace is not a deviation, but a loss of data is."""

from pathlib import Path

import pytest
from quorate.conform.resolve.map_file import NameMap
from quorate.verdict import Conforms

from tests.conform.checking import HEAD, Json, apart, check, journal, raft, raft_log, share, write


def restart(node: str, *values: str) -> Json:
    log = {f"log[{i}]": value for i, value in enumerate(values, start=1)}
    return {"node": node, "action": "restart", "set": {**log, "last": len(values)}}


def test_several_steps_can_be_only_on_the_disk(tmp_path: Path) -> None:
    answer = check(tmp_path, journal(), [HEAD, write(1), restart("a", "v1", "v2", "v3"), write(4), share(2)])
    assert answer.answer is Conforms.YES and "added 2 steps that a killed node" in answer.notes[0]


@pytest.mark.parametrize(
    "events",
    [
        [write(1), write(2), restart("a", "v1")],
        [write(1), restart("a", "other", "v2")],
        [write(1), {"node": "a", "action": "crash"}, restart("a", "v1", "v2")],
    ],
    ids=["lost", "changed", "the log is complete"],
)
def test_other_differences_are_deviations(events: list[Json], tmp_path: Path) -> None:
    assert check(tmp_path, journal(), [HEAD, *events]).answer is Conforms.NO


def test_a_map_file_can_forbid_lost_steps(tmp_path: Path) -> None:
    strict = NameMap(lost_steps=False)
    assert check(tmp_path, journal(), [HEAD, restart("a", "v1")], renaming=strict).answer is Conforms.NO


def killed_follower(wait: int, value: str = "") -> list[Json]:
    """A Raft log in which a follower stores entries but does not log it, and restarts after `wait` other events."""
    lines = raft_log(20)
    at = next(i for i, line in enumerate(lines) if line.get("action") == "on AppendEntries")
    lost, leader = lines[at], lines[at - 1]["node"]
    disk = {**lost["set"], "term": lines[1]["set"]["term"], "voted_for": leader}
    if value:
        disk[f"log[{disk['last']}]"]["value"] = value
    back = {"node": lost["node"], "action": "restart", "base": lines[0]["base"], "set": disk}
    return [*lines[:at], *[{"node": leader, "action": "on Vote", "received": "m1"}] * wait, back]


@pytest.mark.parametrize(("value", "expected"), [("", Conforms.YES), ("never sent", Conforms.NO)])
def test_a_lost_step_can_handle_a_sent_message(value: str, expected: Conforms, tmp_path: Path) -> None:
    assert check(tmp_path, raft(), killed_follower(0, value)).answer is expected
    assert check(tmp_path, raft(), *apart(killed_follower(0, value))).answer is expected


@pytest.mark.slow
def test_a_node_can_be_down_for_longer_than_the_window(tmp_path: Path) -> None:
    assert check(tmp_path, raft(), killed_follower(130), window=100).answer is Conforms.YES
