"""`quorate.record` writes traces that conform, also with threads and after crashes."""

import json
import signal
import subprocess
import sys
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor
from dataclasses import make_dataclass
from enum import Enum
from pathlib import Path
from time import sleep
from typing import Any

import pytest
from quorate.conform.conformance import conform
from quorate.record import Recorder, recorded
from quorate.source import Source
from quorate.verdict import Conforms

from tests.catalogue import spec_of

SPEC = """spec Counter
sort Node
message Total(count: 0..999) from Node to Node
network lossy, duplicating, reordering
role Node
    durable count: 0..999 = 0
    volatile heard: 0..999 = 0
    action add(amount in 1..2)
        count := count + amount
        send Total(count) to self
    on Total(m)
        heard := m.count
"""


class Counter:
    def __init__(self, path: Path, count: int = 0) -> None:
        self.count, self.heard = count, 0
        self.recorder = Recorder(path, "n", lambda: {"count": self.count, "heard": self.heard}, volatile=["heard"])

    @recorded(args=["amount"])
    def add(self, amount: int = 1) -> tuple[str, int]:
        count = self.count
        sleep(0)  # lets other threads run
        self.count = count + amount
        return self.recorder.current.send("Total", "n", count=self.count), self.count

    @recorded("on Total", received="message")
    def hear(self, message: str, count: int) -> None:
        self.heard = count


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "n.ndjson"


def answer(path: Path) -> Conforms:
    return conform(spec_of(Source("counter.spec", SPEC)), [str(path)]).answer


def events(path: Path) -> list[Any]:
    return [json.loads(line) for line in path.read_text().splitlines()[1:]]


def test_steps_of_several_threads_conform(path: Path) -> None:
    node = Counter(path)
    with node.recorder, ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda _: node.hear(*node.add(2)), range(60)))
    assert (answer(path), len(events(path)), node.count) == (Conforms.YES, 120, 120)


def test_a_change_outside_of_steps_does_not_conform(path: Path) -> None:
    node = Counter(path)
    with node.recorder:
        message = node.add()
        node.count += 1
        node.hear(*message)
    assert answer(path) is Conforms.NO


def test_a_step_is_in_the_file_before_its_message_leaves(path: Path) -> None:
    node, seen = Counter(path), []
    with node.recorder:
        node.hear(*node.add())
        assert len(events(path)) == 1, "a volatile change stays in the buffer"
        with node.recorder.step("add") as step:
            step.defer(lambda: seen.append(len(events(path))))
    assert seen == [3]


@pytest.mark.parametrize(("on_disk", "expected"), [(1, Conforms.YES), (0, Conforms.NO)])
def test_a_restart_removes_an_incomplete_line_and_reports_the_disk(
    path: Path, on_disk: int, expected: Conforms
) -> None:
    node = Counter(path)
    with node.recorder:
        first, _ = node.add()
    path.write_text(path.read_text() + '{"node": "' + "n" * 70_000)
    node = Counter(path, on_disk)
    with node.recorder:
        assert node.add()[0] != first
    assert answer(path) is expected


@pytest.mark.parametrize(
    ("ending", "code", "written"),
    [("os.kill(os.getpid(), 9)", -signal.SIGKILL, "ab"), ("1 / 0", 1, "abc"), ("os.fork() and os.wait()", 0, "abc")],
)
def test_only_a_kill_loses_steps_and_only_volatile_ones(path: Path, ending: str, code: int, written: str) -> None:
    program = f"""
import os
from quorate.record import Recorder
state = dict(a=0, b=0, c=0)
recorder = Recorder({str(path)!r}, "n", state.copy, volatile=["c"], sync=True)
for name in "abc":
    with recorder.step(name):
        state[name] = 1
{ending}
"""
    assert subprocess.run([sys.executable, "-c", program], capture_output=True, timeout=300).returncode == code
    assert "".join(event["action"] for event in events(path)) == written


def test_a_step_that_raises_is_recorded_if_it_had_an_effect(path: Path) -> None:
    node = Counter(path)
    with node.recorder:
        for amount in (0, 1):
            with pytest.raises(KeyError), node.recorder.step("add"):
                node.count += amount
                raise KeyError
    assert [(event["set"]["count"], event["note"]) for event in events(path)] == [(1, "ended by KeyError")]


def test_values_are_converted_and_only_changed_keys_are_written(path: Path) -> None:
    log = {1: namedtuple("Entry", "votes")({"b", "a"})}
    with Recorder(path, "n", lambda: {"log": log}) as recorder:
        recorder.event("first")
        log[2] = make_dataclass("Entry", ["modes"])((Enum("Mode", "leader").leader, None))
        recorder.event("append")
        del log[2]
        recorder.event("truncate")
    first = {"log": {"1": {"votes": ["a", "b"]}}}
    assert [event["set"] for event in events(path)] == [first, {"log[2]": {"modes": ["leader", None]}}, first]


def test_misuse_raises_an_error(path: Path) -> None:
    async def handler(self: object) -> None: ...

    with pytest.raises(TypeError, match="can be suspended"):
        recorded()(handler)
    with pytest.raises(TypeError, match="no parameter `x`"):
        recorded(args=["x"])(Counter.add)
    with Recorder(path, "n", dict) as recorder:
        with pytest.raises(RuntimeError, match="another recorder"):
            Recorder(path, "m", dict)
        with pytest.raises(RuntimeError, match="inside another step"), recorder.step("outer"):
            recorder.event("inner")
        with pytest.raises(TypeError, match="`float`"):
            recorder.event("add", amount=0.5)
    with pytest.raises(RuntimeError, match="closed"):
        recorder.event("add")


def test_a_file_that_is_not_a_trace_is_left_unchanged(path: Path) -> None:
    path.write_text("notes")
    with pytest.raises(FileExistsError):
        Recorder(path, "n", dict)
    assert path.read_text() == "notes"


def test_the_annotations_of_a_recorded_method_are_not_evaluated():
    program = "class Node:\n    @recorded()\n    def greet(self, other: Node) -> Unknown: ...\n"
    exec(compile(program, "program.py", "exec", dont_inherit=True), names := {"recorded": recorded})
    assert names["Node"].greet.__name__ == "greet"
