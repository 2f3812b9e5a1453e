"""Compiler processes end with the search that started them, and a search can switch to optimised code."""

import os
import shlex
import signal
import time
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from threading import Event, Timer

import pytest
import quorate
from quorate.cli.output import progress
from quorate.cli.output.console import Console
from quorate.native import build, engine, monitoring
from quorate.native.build import Compilation, CompileJob, Compiler
from quorate.native.library import Search
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.support.budget import Budget, Stopped

from tests.native.agreeing import question_of, summarise
from tests.processes import ends, interruptible, runs
from tests.search.exploring import first, spec_of

WORK = CompileJob("int x;\n", (), "-O1")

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
    monkeypatch.setattr(build, "_compile_search", lambda _: b"")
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


def test_the_time_limit_ends_a_slow_compiler(driver, monkeypatch):
    monkeypatch.setattr(build, "MIN_SECONDS", 0.0)
    with pytest.raises(Stopped):
        build.build(WORK, Budget(0.0))


def test_a_slow_compiler_shows_progress(driver, monkeypatch, capsys):
    monkeypatch.setattr(build, "MIN_SECONDS", 0.0)
    monkeypatch.setattr(progress, "FIRST_PLAIN_SECONDS", 0.0)
    monkeypatch.setattr(progress, "FIRST_WAIT_SECONDS", 0.0)
    with pytest.raises(Stopped), progress.SearchProgress(Console(), "Paxos small"):
        build.build(WORK, Budget(0.0))
    assert "Paxos small: compiling the model" in capsys.readouterr().err


def test_an_interrupted_compiler_leaves_no_process(driver: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    is_awaited, ends_within = Event(), build._ends_within
    monkeypatch.setattr(build, "_ends_within", lambda *arguments: is_awaited.set() or ends_within(*arguments))

    def interrupt() -> None:
        started(driver)
        is_awaited.wait(300)  # on a busy machine, the driver can run before `Popen` has returned
        os.kill(os.getpid(), signal.SIGINT)  # only to this process: job managers do not signal its children

    with interruptible(), pytest.raises(KeyboardInterrupt):
        Timer(0, interrupt).start()
        build.build(WORK)
    assert ends(started(driver))


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.slow
def test_switching_to_optimised_code_does_not_change_the_result(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    spec, options = spec_of(COUNTERS), Options(threads=1)
    question = question_of(spec, first(spec), options)
    unoptimised = engine.explore(question, options)
    assert (unoptimised.end, unoptimised.states) == (End.COMPLETE, 8**6)

    adopted: list[bool] = []
    adopt, poll = Search.switch_library, monitoring.SearchMonitor.poll

    def record_adoption(search: Search, library: object) -> bool:
        adopted.append(adopt(search, library))  # type: ignore[arg-type]
        return adopted[-1]

    def wait_for_compiler(watch: monitoring.SearchMonitor, search: Search) -> None:
        poll(watch, search)
        if watch.optimiser._compilation is not None:
            watch.optimiser._compilation._process.wait()
            poll(watch, search)

    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path))
    monkeypatch.setattr(monitoring, "SECONDS_PER_CHARACTER", 0.0)
    monkeypatch.setattr(monitoring, "POLL_SECONDS", 0.001)
    monkeypatch.setattr(Search, "switch_library", record_adoption)
    monkeypatch.setattr(monitoring.SearchMonitor, "poll", wait_for_compiler)
    optimised = engine.explore(question, options)
    assert adopted == [True]
    assert summarise(question, replace(optimised, seconds=0.0)) == summarise(
        question, replace(unoptimised, seconds=0.0)
    )


@pytest.fixture
def wrapper(tmp_path, monkeypatch):
    """Sets CC to a script with this name, which runs some commands before the real compiler."""
    real = build.find_compiler()

    def use(name, commands):
        (tmp_path / name).write_text(f'#!/bin/sh\n{commands}\nexec {shlex.join(real.command)} "$@"\n')
        (tmp_path / name).chmod(0o755)
        monkeypatch.setenv("CC", str(tmp_path / name))
        build.find_compiler.cache_clear()

    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path / "cache"))
    yield use
    build.find_compiler.cache_clear()


ANSWER = CompileJob("int answer(void) { return 42; }\n", (), "-O1", kernel=None)


@pytest.mark.compiler
def test_background_compilation_falls_back_to_untuned_code(wrapper):
    wrapper("cc", 'case "$*" in *-march=native*) echo "error: unknown processor" >&2; exit 1;; esac')
    with closing(Compilation(ANSWER)) as compilation:
        while not compilation.done:
            time.sleep(0.01)
        assert compilation.result().answer() == 42
    assert build.load_cached(ANSWER).answer() == 42 and build.compiler_notes() == ()


@pytest.mark.costly(per_commit=1)
@pytest.mark.compiler
@pytest.mark.parametrize("rejected", ["-march=native", "nothing"])
def test_the_search_is_compiled_once_and_at_the_same_time_as_the_first_program(wrapper, tmp_path, rejected):
    began, log = tmp_path / "began", tmp_path / "log"
    wrapper(
        "cc",
        f'case "$*" in *model.c*) touch {began};; *runtime.c*) echo >> {log}\n'
        f"for i in $(seq 600); do [ -e {began} ] || sleep 0.1; done; [ -e {began} ] || exit 1;; esac\n"
        f'case "$*" in *{rejected}*) exit 1;; esac',
    )
    for most in (1, 2):
        spec = quorate.loads(
            f"spec Up\nstate n: 0..{most} = 0\naction up\n    n := {most}\ninstance i\n    check Deadlock"
        )
        assert spec.check(engine="plain").census.states == 2
    assert log.read_text() == "\n"


@pytest.mark.compiler
def test_the_files_that_a_compiler_leaves_are_deleted(wrapper, tmp_path):
    wrapper("cc", f'case "$*" in *model.c*) mktemp > {tmp_path / "name"};; esac')
    build.build(ANSWER)
    assert not Path((tmp_path / "name").read_text().strip()).exists()


@pytest.mark.compiler
def test_rejected_program_shows_the_first_error(wrapper):
    wrapper("cc", "")
    with pytest.raises(build.BuildError, match=r"rejected the generated program: .*not C"):
        build.build(replace(ANSWER, source="#error not C\n"))


@pytest.mark.compiler
def test_zig_does_not_build_its_sanitizer(wrapper):
    wrapper("zig-cc", 'case "$*" in *-fno-sanitize=undefined*) ;; *) exit 1;; esac')
    assert build.find_compiler().is_from_cc and build.build(ANSWER).answer() == 42


@pytest.mark.parametrize("named", ["no-such-compiler", "false", "'gcc"])
@pytest.mark.compiler
def test_compiler_that_does_not_work_is_noted(wrapper, monkeypatch, named):
    wrapper("cc", "")
    monkeypatch.setenv("CC", named)
    (note,) = build.compiler_notes()
    assert note.startswith(f"`CC` is `{named}`, which is not a working compiler, so `")
