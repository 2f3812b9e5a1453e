"""`quorate rerun` repeats a command after a save, and leaves nothing behind."""

import os
import queue
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

import pytest
from quorate.support.machine import descendants, resident_memory

pytestmark = pytest.mark.slow

BASE = "spec Base\nstate n: 0..5 = 0\naction up\n    require n < {}\n    n := n + 1\n"
MAIN = "spec Main extends base\ninvariant Low\n    n < 3\nreachable Up\n    n > 0\ninstance one\n    allow deadlock\n"
ENDLESS = """spec Main
state a: Map[1..60, 0..9] = [i in 1..60 -> 0]
action set(i in 1..60, v in 0..9)
    a[i] := v
invariant Low
    a[1] < 10
instance one
    engine plain
"""
MODULE = """---- MODULE M ----
EXTENDS Naturals, Lib
CONSTANT N
VARIABLE x
Init == x = N
Next == x' = x
Low == x < Top
===="""


class Session:
    def __init__(self, arguments):
        Path("tmp").mkdir()
        command, variables = [sys.executable, "-m", "quorate", "rerun", *arguments], {"TMPDIR": os.path.abspath("tmp")}
        self.process = subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=os.environ | variables
        )
        self.lines = queue.Queue()
        threading.Thread(target=lambda: [*map(self.lines.put, self.process.stdout)], daemon=True).start()

    def until(self, start):
        while not (line := self.lines.get(timeout=200)).startswith(start):
            assert "Traceback" not in line
        return line

    def code(self):
        return int(self.until("exit code ").split()[2].rstrip(";"))

    def after(self, name, text):
        save(name, text)
        self.until(f"--- {name} has changed")
        return self.code()


def save(name, text):
    """As an editor that moves the old file away."""
    Path("draft").write_text(text)
    if Path(name).exists():
        os.rename(name, "backup")
        time.sleep(0.02)
    os.rename("draft", name)


@pytest.fixture
def rerun(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    sessions = []

    def start(line, files):
        for name, text in files.items():
            Path(name).parent.mkdir(exist_ok=True)
            Path(name).write_text(text)
        sessions.append(Session(line.split()))
        return sessions[0]

    yield start
    for each in (each.process for each in sessions):
        running = descendants(each.pid)
        each.send_signal(signal.SIGTERM)
        assert each.wait(60) in (2, 130)
        assert not any(map(resident_memory, running)) and not os.listdir("tmp")


def test_it_follows_a_base_and_survives_errors(rerun):
    session = rerun("check main.spec", {"main.spec": MAIN})
    assert session.code() == 2
    Path("base.spec").write_text(BASE.format(2))
    assert session.code() == 0
    assert session.after("base.spec", BASE.format(3)) == 1
    assert session.after("main.spec", "spec (") == 2
    assert session.after("main.spec", MAIN.replace("n < 3", "n < 4")) == 0
    assert not descendants(session.process.pid) and len(os.listdir("tmp")) == 1


@pytest.mark.compiler
def test_it_follows_a_library_and_a_configuration(rerun):
    library, config = "---- MODULE Lib ----\nTop == {}\n====", "INIT Init NEXT Next INVARIANT Low CONSTANT N = {}"
    files = {"M.tla": MODULE, "lib/Lib.tla": library.format(2), "M.cfg": config.format(1)}
    session = rerun("check M.tla --library lib", files)
    assert session.code() == 0
    assert session.after("lib/Lib.tla", library.format(1)) == 1
    assert session.after("M.cfg", config.format(0)) == 0


@pytest.mark.costly
def test_it_follows_what_the_jobs_of_ci_read(rerun):
    files = {"main.spec": MAIN, "parts/base.spec": BASE.format(2), "quorate.toml": 'paths = ["main.spec"]'}
    files["main.spec"] = MAIN.replace("extends base", "extends parts/base")
    session = rerun("ci", files)
    assert session.code() == 0
    assert session.after("parts/base.spec", BASE.format(3)) == 1


@pytest.mark.compiler
def test_a_save_cancels_a_search_and_its_compiler(rerun):
    session = rerun("check main.spec", {"main.spec": ENDLESS, "base.spec": BASE.format(2)})
    for _ in range(3000):
        if len(running := descendants(session.process.pid)) > 1:
            break
        time.sleep(0.01)
    assert running and session.after("main.spec", MAIN) == 0
    assert not any(map(resident_memory, running)) and len(os.listdir("tmp")) == 1


def test_a_command_that_reads_nothing_ends(rerun):
    session = rerun("chekc main.spec", {})
    session.until("this command has read no file")
    assert session.process.wait(60) == 2
