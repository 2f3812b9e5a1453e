"""A module on disk has the verdicts and the counts that it has in memory, also after a kill."""

import json
import signal
import subprocess
import sys
import time
from contextlib import nullcontext

import pytest
from quorate.native.disk.local import shard
from quorate.native.disk.storage import Storage
from quorate.search.answer import End
from quorate.search.problem import Options
from quorate.source import SpecError
from quorate.tla.direct import disk, flat
from quorate.tla.direct.check import DirectCheck
from quorate.tla.request import Request
from quorate.verdict import Assurance

from tests.tla.direct.random_modules import random_module
from tests.tla.importing import direct_verdict_of, models, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow, pytest.mark.every_commit]

ROOM = 128
LOGS = r"""CONSTANT Node, Most
VARIABLES log, seen, tag, count
Init == log = [n \in Node |-> <<>>] /\ seen = {} /\ tag = "" /\ count = -20000000
Next == \E n \in Node, v \in {-1, 2} :
    /\ Len(log[n]) < Most /\ log' = [log EXCEPT ![n] = Append(@, v)]
    /\ seen' = {[by |-> m, size |-> Len(log'[m]), name |-> "n" \o ToString(Len(log'[m]))] : m \in Node}
    /\ tag' = "t" \o ToString(count + 1) /\ count' = count + 1
Symmetry == Permutations(Node)
Sizes == [n \in Node |-> Len(log[n])]
Short == \E n \in Node : Len(log[n]) < 2 \/ log[n][2] = 2
-- CONSTANT Node = {a, b, c} Most = 3
"""


@pytest.fixture
def on_disk(monkeypatch, tmp_path):
    """Checks a module without the brief search in memory."""
    monkeypatch.setattr(disk, "searched", lambda *_: nullcontext((None, End.STATES)))
    monkeypatch.setattr(disk.DiskSearch, "_room_for", lambda *_: ROOM)

    def check(text, options=None, directory="states", **storage):
        path = written(tmp_path, text)
        options = options or Options(threads=2)
        return DirectCheck(Request(path)).verdict(options, storage=Storage(tmp_path / directory, **storage))

    return check


def test_each_construct_has_its_result(on_disk):
    for model in models("direct/constructs.txt"):
        assert result_of(on_disk(model.text, directory=model.name)) == model.result, model.name


def test_random_modules_have_the_counts_and_the_lengths_of_memory(on_disk, tmp_path):
    def facts(verdict):
        lengths = [(each.status, each.trace and len(each.trace.steps)) for each in verdict.properties]
        return lengths, verdict.violations or (verdict.census.states, verdict.census.transitions)

    for seed in range(20):
        theirs = facts(direct_verdict_of(written(tmp_path, random_module(seed))))
        ours = facts(on_disk(random_module(seed), directory=str(seed)))
        assert ours[0] == theirs[0] and (ours[0][0][1] is not None or ours == theirs), seed


@pytest.mark.parametrize(
    ("section", "states"), [("", 15**3), ("SYMMETRY Symmetry", 15 * 16 * 17 // 6), ("VIEW Sizes", 4**3)]
)
def test_a_resumed_search_has_the_count_in_a_new_heap(section, states, on_disk):
    text = f"{LOGS}-- {section}\n"
    assert on_disk(text, Options(depth=4, threads=1)).assurance is Assurance.BOUNDED
    verdict = on_disk(f"(* a comment *)\n{text}", resume=True)
    assert result_of(verdict) == str(states) and verdict.notes[0].startswith("resumed from a checkpoint")


@pytest.mark.parametrize("section", ["", "SYMMETRY Symmetry"])
def test_a_run_is_a_shortest_one(section, on_disk):
    (result,) = on_disk(f"{LOGS}-- {section} INVARIANT Short").violations
    assert len(result.trace.steps) == 6


def test_a_tie_before_a_checkpoint_keeps_the_symmetry_an_assumption(on_disk):
    text = r"""CONSTANT Node
VARIABLE n
Init == n = 0
Next == n < 9 /\ n' = n + 1
Symmetry == Permutations(Node)
Once == n # 5 \/ (CHOOSE each \in Node : n > 0) \in Node
-- CONSTANT Node = {a, b} SYMMETRY Symmetry INVARIANT Once"""
    assert not on_disk(text, Options(depth=4), directory="early").assumes_view
    assert on_disk(text, Options(depth=7)).assumes_view
    assert on_disk(text, resume=True).assumes_view


@pytest.mark.parametrize(
    ("old", "new"), [("Most = 3", "Most = 2"), ("{-1, 2}", "{-1, 3}"), ("= 3\n", "= 3 VIEW Sizes\n")]
)
def test_another_model_is_not_resumed(old, new, on_disk):
    on_disk(LOGS, Options(depth=2))
    with pytest.raises(SpecError, match="cannot be resumed"):
        on_disk(LOGS.replace(old, new), resume=True)


def test_another_added_invariant_is_not_resumed(on_disk, tmp_path):
    def check(invariant):
        request = Request(written(tmp_path, LOGS), invariants=[invariant])
        return DirectCheck(request).verdict(Options(depth=2), storage=Storage(tmp_path / "states", resume=True))

    assert check("count < 0").assurance is check("count < 0").assurance is Assurance.BOUNDED
    with pytest.raises(SpecError, match="cannot be resumed"):
        check("count < -19999999")


def test_a_full_disk_loses_no_checkpoint(on_disk):
    stopped = on_disk(LOGS, space=40_000, interval=0.0)
    assert (stopped.assurance, stopped.cut) == (Assurance.INCONCLUSIVE, "disk")
    verdict = on_disk(LOGS, resume=True)
    assert result_of(verdict) == str(15**3) and verdict.notes[0].startswith("resumed from a checkpoint")


def test_a_state_without_room_starts_the_search_again(on_disk, monkeypatch):
    monkeypatch.setattr(disk.DiskSearch, "_room_for", lambda *_: ROOM // 2)
    assert result_of(on_disk("VARIABLE s\nInit == s = <<>>\nNext == Len(s) < 90 /\\ s' = Append(s, 1)")) == "91"


def test_the_heap_is_emptied_when_it_is_full(on_disk, monkeypatch):
    loads, load = [], flat.FlatEvaluator._load
    monkeypatch.setattr(flat.FlatEvaluator, "_load", lambda self: loads.append(load(self)))
    opened = flat.FlatModel.opened
    monkeypatch.setattr(flat.FlatModel, "opened", lambda self, _: opened(self, shard.SMALLEST_HEAP // 8))
    assert result_of(on_disk(LOGS.replace("Most = 3", "Most = 5"))) == str(63**3)
    assert len(loads) > 2


def command(tmp_path, *options):
    path = written(tmp_path, LOGS.replace("Most = 3", "Most = 5"))
    return [sys.executable, "-m", "quorate", "check", path, "--disk", str(tmp_path / "states"), "--json", *options]


def test_a_killed_command_is_resumed(tmp_path):
    with subprocess.Popen(command(tmp_path, "--checkpoint", "0.1"), stdout=subprocess.DEVNULL) as process:
        while process.poll() is None and len([*tmp_path.glob("states/*.index")]) < 12:
            time.sleep(0.01)
        process.kill()
    assert process.returncode == -signal.SIGKILL
    (verdict,) = json.loads(subprocess.run(command(tmp_path, "--resume"), capture_output=True).stdout)["verdicts"]
    assert (verdict["assurance"], verdict["census"]["states"]) == ("exhaustive", 63**3)
