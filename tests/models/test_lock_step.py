"""Under `quorate test`, the models pass and their planted bugs fail."""

import sys
from pathlib import Path

import pytest
from quorate import as_text, load

ROOT = Path(__file__).parents[2]
SERVERS = {"nodes": {"Server": ["s0", "s1", "s2"]}, "workload": "lin-kv", "map": "models/lock_step.toml"}
SETTINGS = {
    "paxos": ("paxos", {"nodes": {"Acceptor": ["a0", "a1", "a2"], "other": ["p0", "p1", "l0", "l1"]}}),
    "raft": ("raft", SERVERS),
    "zab": ("zab_election", {**SERVERS, "sizes": {"Id": 3, "id": "[s0 -> 0, s1 -> 1, s2 -> 2]"}}),
}
WITH_BUG = """
import sys
from models.lock_step import serve
from tests.models.bugs import BUGS

serve(next(bug.protocol for bug in BUGS if bug.name == sys.argv[1]))
"""

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def in_checkout(monkeypatch):
    monkeypatch.chdir(ROOT)


def run(protocol, bug=None, **options):
    spec, settings = SETTINGS[protocol]
    command = [sys.executable, *(["-c", WITH_BUG, bug] if bug else ["-m", "models.lock_step", protocol])]
    defaults = {"seconds": 1, "seeds": 1, "shrink": 0, "jobs": 1}
    return load(f"specs/{spec}.spec").test(command, **settings | defaults | options)


@pytest.mark.costly
@pytest.mark.parametrize("protocol", SETTINGS)
def test_a_model_passes(protocol):
    verdict = run(protocol, operations=40)
    assert verdict.passed, as_text(verdict)
    assert verdict.events > 5 and not verdict.warnings


@pytest.mark.costly
@pytest.mark.parametrize(
    ("protocol", "bug", "step"),
    [
        ("paxos", "loses its promise", "restart"),
        ("raft", "commits without majority", "advance_commit"),
        ("zab", "skips synchronisation", "establish"),
    ],
)
def test_a_planted_bug_fails_at_its_step(protocol, bug, step):
    verdict = run(protocol, bug, seconds=0.5, seeds=20)
    assert not verdict.passed
    assert verdict.run.judgement.trace.fault.action == step, as_text(verdict)


@pytest.mark.costly
def test_a_commit_of_an_older_term_fails():
    """It needs a fault while an entry is under way."""
    verdict = run("raft", "commits entry of older term", seconds=2, seed=1, seeds=20, operations=40)
    assert verdict.run.judgement.fault == "deviation of advance_commit: `has(n, term)` is false", as_text(verdict)
