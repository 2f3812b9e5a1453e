"""A forked process behaves like a new one. Each test runs in its own Python, because pytest may have threads."""

import subprocess
import sys
from textwrap import dedent

import pytest

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="only Linux forks")


def printed(script: str) -> str:
    head = "import atexit, os, sys, threading\nfrom quorate.support import processes\n"
    head += "from quorate.support.forks import ForkedProcess\n"
    return subprocess.check_output([sys.executable, "-c", head + dedent(script)], text=True)


def test_a_fork_does_not_repeat_the_output_or_the_cleanup_of_its_parent() -> None:
    script = """
        atexit.register(print, "after")
        print("before")
        child = ForkedProcess(lambda: print(sys.stdin.read().upper(), flush=True))
        child.stdin.write("text")
        child.stdin.close()
        print(child.stdout.read().strip(), child.wait())
    """
    assert printed(script) == "before\nTEXT 0\nafter\n"


def test_an_error_ends_only_the_fork() -> None:
    script = """
        child = ForkedProcess(lambda: {}[7])
        print(child.wait(), child.stderr.readlines()[-1], end="")
    """
    assert printed(script) == "1 KeyError: 7\n"


def test_a_fork_can_be_ended_at_once() -> None:
    script = """
        child = ForkedProcess(input)
        print(child.poll())
        processes.end(child)
        print(child.poll())
    """
    assert printed(script) == "None\n-9\n"


def test_a_process_forks_only_with_permission_and_without_threads() -> None:
    script = """
        def start():
            child = processes.start_module("quorate.prove.solver.worker")
            print(type(child).__name__, child.stdout.readline(), end="")
            processes.end(child)

        start()
        processes.allow_forks()
        start()
        threading.Thread(target=threading.Event().wait, daemon=True).start()
        start()
    """
    assert printed(script) == "Popen ready\nForkedProcess ready\nPopen ready\n"
