"""An interrupt ends the command and its programs, also if it comes while a program or a timer is being started."""

import os
import subprocess
import sys
from pathlib import Path

import psutil
import pytest

from tests.entry_points import write_project

FILES = {
    "lamp.spec": """spec Lamp
sort Node
state lit: Set[Node] = {}
action press(n in Node)
    lit := {n}
invariant AtMostOne
    forall a in lit, b in lit: a == b
instance two
    Node = 2
""",
    "Flip.tla": "---- MODULE Flip ----\nVARIABLE x\nInit == x = TRUE\nNext == x' = ~x\n====\n",
    "Flip.cfg": "INIT Init NEXT Next\n",
    "cc": '#!/bin/sh\n[ "$1" = --version ] || { sleep 100; exit 1; }\n',
}

INTERRUPT_AFTER = """
import signal, subprocess, threading
from quorate.cli import main

def interrupt_after(owner, name, is_wanted):
    original = getattr(owner, name)
    def call(self, *arguments, **options):
        original(self, *arguments, **options)
        if threading.current_thread() is threading.main_thread() and is_wanted(self):
            setattr(owner, name, original)
            print("program", getattr(self, "pid", 0), flush=True)
            signal.raise_signal(signal.SIGTERM)
    setattr(owner, name, call)

{}
main()
"""

pytestmark = pytest.mark.slow


def run_interrupted(root: Path, moment: str, line: str) -> subprocess.CompletedProcess[str]:
    (write_project(root / "project", FILES) / "cc").chmod(0o755)
    environment = {**os.environ, "CC": str(root / "project/cc"), "QUORATE_CACHE": str(root / "cache")}
    command = [sys.executable, "-c", INTERRUPT_AFTER.format(moment), *line.split()]
    return subprocess.run(command, cwd=root / "project", env=environment, capture_output=True, text=True, timeout=30)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("line", ["check lamp.spec --engine plain", "check Flip.tla", "tlc Flip.tla"])
def test_a_compiler_that_has_just_started_is_ended(line: str, tmp_path: Path) -> None:
    ran = run_interrupted(tmp_path, 'interrupt_after(subprocess.Popen, "__init__", lambda p: "-o" in p.args)', line)
    compiler = int(ran.stdout.partition("program ")[2].split()[0])
    assert ran.returncode and not psutil.pid_exists(compiler)


def test_the_timer_of_a_solver_does_not_delay_the_end(tmp_path: Path) -> None:
    ran = run_interrupted(tmp_path, 'interrupt_after(threading.Timer, "start", bool)', "prove lamp.spec")
    assert ran.returncode == 130
