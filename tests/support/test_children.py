"""The protocol with a child process is the same however the child is started."""

import os
import signal
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from quorate.support.children import Child, Crash, Finished, ModuleChild, Pipe, connect_to_parent, run_task, send_answer
from quorate.support.forks import ForkedChild

MODULE = "tests.support.test_children"
TASKS: dict[str, Callable[[], object]] = {
    "answers": lambda: 42,
    "raises": lambda: int("x"),
    "has no picklable answer": lambda: (each for each in ()),
    "exits": lambda: os._exit(7),
    "dies": lambda: signal.raise_signal(signal.SIGKILL),
    "waits": lambda: time.sleep(60),
}


def main(pipe: Pipe, name: str) -> None:
    def task() -> object:
        pipe.send("begun")
        return TASKS[name]()

    send_answer(pipe, run_task(task, "interrupted"))


@pytest.fixture(params=["module", "fork"])
def start(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[str], Child]]:
    monkeypatch.chdir(Path(__file__).parent)
    monkeypatch.setenv("PYTHONPATH", str(Path(__file__).parents[2]))
    children = []

    def start_child(name: str) -> Child:
        children.append(ModuleChild(MODULE, name) if request.param == "module" else ForkedChild(main, name))
        assert children[-1].receive() == "begun"
        return children[-1]

    yield start_child
    for child in children:
        child.kill()
        child.pipe.close()


@pytest.mark.costly(per_commit=4)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "answer"),
    [
        ("answers", 42),
        ("raises", Crash("ValueError: invalid literal for int() with base 10: 'x'")),
        ("has no picklable answer", Crash("TypeError: cannot pickle 'generator' object")),
        ("exits", Crash("the process exited with code 7 without an answer")),
        ("dies", Crash("the process was killed by SIGKILL, probably because memory ran out")),
    ],
)
def test_the_last_message_is_the_answer_or_a_crash(start: Callable[[str], Child], name: str, answer: object) -> None:
    assert start(name).receive() == Finished(answer)


def test_an_interrupted_child_answers(start: Callable[[str], Child]) -> None:
    child = start("waits")
    child.interrupt()
    assert child.receive() == Finished("interrupted")


def test_a_child_does_not_run_the_signal_handlers_of_its_parent(start: Callable[[str], Child]) -> None:
    before = signal.signal(signal.SIGTERM, lambda *_: None)
    try:
        child = start("waits")
    finally:
        signal.signal(signal.SIGTERM, before)
    child.signal_group(signal.SIGTERM)
    assert child.receive() == Finished(Crash("the process was killed by SIGTERM"))


if __name__ == "__main__":
    main(connect_to_parent(), sys.argv[1])
