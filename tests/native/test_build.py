"""Compiler processes end with the search that started them, and a search can switch to optimised code."""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from threading import Timer

import pytest
from processes import ends, interruptible, runs
from quorate.explore.problem import Options
from quorate.explore.search import End
from quorate.native import build, engine
from quorate.native.build import Compilation, Compiler, Work
from quorate.native.library import Search

from tests.explore.exploring import first, spec_of
from tests.native.agreeing import question_of, summarise

WORK = Work("int x;\n", (), "-O1")

COUNTERS = """
state m: Map[0..5, 0..7] = [k in 0..5 -> 0]
action count(k in 0..5)
    require m[k] < 7
    m[k] := m[k] + 1
reachable AllAreThree
    forall k in 0..5: m[k] == 3
instance i
    allow deadlock
"""


@pytest.fixture
def driver(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """A compiler that starts another process and waits for it, as most do. Returns the file with the process id."""
    script, number = tmp_path / "cc", tmp_path / "number"
    script.write_text(f"#!/bin/sh\nsleep 600 &\necho $! > {number}.new\nmv {number}.new {number}\nwait\n")
    script.chmod(0o755)
    monkeypatch.setattr(build, "find_compiler", lambda: Compiler((str(script),), "a driver"))
    monkeypatch.setattr(build, "_runtime_object", lambda *_: tmp_path / "runtime.o")
    yield number
    if number.exists() and runs(int(number.read_text())):
        os.kill(int(number.read_text()), signal.SIGKILL)


def started(number: Path) -> int:
    end = time.monotonic() + 300
    while not number.exists() and time.monotonic() < end:
        time.sleep(0.01)
    return int(number.read_text())


def test_a_cancelled_compilation_leaves_no_process(driver: Path) -> None:
    compilation = Compilation(WORK)
    process = started(driver)
    assert runs(process) and not compilation.done
    compilation.close()
    assert ends(process)


def test_an_interrupted_compiler_leaves_no_process(driver: Path) -> None:
    def interrupt() -> None:
        started(driver)
        os.kill(os.getpid(), signal.SIGINT)  # only to this process: job managers do not signal its children

    with interruptible(), pytest.raises(KeyboardInterrupt):
        Timer(0, interrupt).start()
        build.build(WORK)
    assert ends(started(driver))


@pytest.mark.skipif(build.find_compiler() is None, reason="no C compiler")
def test_switching_to_optimised_code_does_not_change_the_result(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    spec, options = spec_of(COUNTERS), Options(threads=1)
    question = question_of(spec, first(spec), options)
    unoptimised = engine.explore(question, options)
    assert (unoptimised.end, unoptimised.states) == (End.COMPLETE, 8**6)

    adopted: list[bool] = []
    adopt, look = Search.adopt, engine.SearchWatch.look

    def record_adoption(search: Search, library: object) -> bool:
        adopted.append(adopt(search, library))  # type: ignore[arg-type]
        return adopted[-1]

    def wait_for_compiler(watch: engine.SearchWatch, search: Search) -> None:
        look(watch, search)
        if watch.compilation is not None:
            watch.compilation._process.wait()
            look(watch, search)

    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path))
    monkeypatch.setattr(engine, "PATIENCE", 0.0)
    monkeypatch.setattr(engine, "EVERY", 0.001)
    monkeypatch.setattr(Search, "adopt", record_adoption)
    monkeypatch.setattr(engine.SearchWatch, "look", wait_for_compiler)
    optimised = engine.explore(question, options)
    assert adopted == [True]
    assert summarise(question, replace(optimised, seconds=0.0)) == summarise(
        question, replace(unoptimised, seconds=0.0)
    )
