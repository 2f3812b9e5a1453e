"""Scenarios with random runs find the bugs that are planted in programs, and correct programs pass."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from quorate.cli import run

from tests.catalogue import ROOT
from tests.tla.importing import written

pytestmark = pytest.mark.slow

CACHE = r"""CONSTANTS Key, Room
VARIABLES order, cached, dirty, disk
Without(k) == SelectSeq(order, LAMBDA x : x # k)
Victims(k) == IF k \notin DOMAIN cached /\ Len(order) = Room THEN {Head(order)} ELSE {}
Admit(k, v) == /\ order' = Append(IF Victims(k) = {} THEN Without(k) ELSE Tail(order), k)
               /\ cached' = [x \in (DOMAIN cached \cup {k}) \ Victims(k) |-> IF x = k THEN v ELSE cached[x]]
               /\ disk' = [x \in Key |-> IF x \in Victims(k) \cap dirty THEN cached[x] ELSE disk[x]]
Init == order = <<>> /\ cached = <<>> /\ dirty = {} /\ disk = [k \in Key |-> 0]
Put(k, v) == Admit(k, v) /\ dirty' = (dirty \ Victims(k)) \cup {k}
Get(k) == Admit(k, IF k \in DOMAIN cached THEN cached[k] ELSE disk[k]) /\ dirty' = dirty \ Victims(k)
Flush(k) == k \in dirty /\ disk' = [disk EXCEPT ![k] = cached[k]] /\ dirty' = dirty \ {k} /\ UNCHANGED <<order, cached>>
Crash == order' = <<>> /\ cached' = <<>> /\ dirty' = {} /\ UNCHANGED disk
Next == Crash \/ \E k \in Key : Get(k) \/ Flush(k) \/ \E v \in 0..2 : Put(k, v)
-- CONSTANTS Key = {a, b, c, d} Room = 3"""
CACHE_BUGS = [
    "hit_keeps_place", "put_keeps_place", "victim_not_written", "victim_stays_dirty", "newest_evicted",
    "hit_evicts", "flush_cleans_all", "dirty_after_crash", "equal_put_is_clean", "zero_is_a_miss",
]  # fmt: skip


class Cache:
    """A write-back cache that evicts the key that was used least recently."""

    def __init__(self, constants, bug):
        self.room, self.bug, self.disk = constants["Room"], bug, dict.fromkeys(constants["Key"], 0)
        self.cached, self.dirty = {}, set()

    def admit(self, key, value, keeps_place):
        if len(self.cached) == self.room and (key not in self.cached or self.bug == "hit_evicts"):
            old = self.cached.pop(victim := [*self.cached][-(self.bug == "newest_evicted")])
            if victim in self.dirty and self.bug != "victim_not_written":
                self.disk[victim] = old
            self.dirty -= set() if self.bug == "victim_stays_dirty" else {victim}
        if not keeps_place:
            self.cached.pop(key, None)
        self.cached[key] = value

    def put(self, k, v):
        is_clean = self.bug == "equal_put_is_clean" and self.cached.get(k) == v
        self.admit(k, v, self.bug == "put_keeps_place")
        self.dirty |= set() if is_clean else {k}

    def get(self, k):
        is_hit = self.cached.get(k) if self.bug == "zero_is_a_miss" else k in self.cached
        self.admit(k, self.cached[k] if is_hit else self.disk[k], self.bug == "hit_keeps_place")

    def flush(self, k):
        self.disk[k] = self.cached[k]
        self.dirty = set() if self.bug == "flush_cleans_all" else self.dirty - {k}

    def crash(self):
        self.cached, self.dirty = {}, self.dirty if self.bug == "dirty_after_crash" else set()

    def passes(self, steps):
        for step in steps:
            getattr(self, step["action"].lower())(**step["args"])
            own = {"order": [*self.cached], "cached": self.cached or [], "dirty": sorted(self.dirty), "disk": self.disk}
            if own != step["after"]:
                return False
        return True


def generated(tmp_path, path, *options, code=0):
    out = tmp_path / "scenarios.json"
    assert run(["generate", str(path), "-o", str(out), *options]) == code
    return json.loads(out.read_text()) if code != 2 else None


@pytest.mark.costly
@pytest.mark.compiler
def test_the_scenarios_of_a_module_find_each_bug_of_a_cache(tmp_path):
    (instance,) = generated(tmp_path, written(tmp_path, CACHE), "--walks", "30")["instances"]
    scenarios = instance["scenarios"]
    passing = [x for x in (None, *CACHE_BUGS) if all(Cache(s["constants"], x).passes(s["steps"]) for s in scenarios)]
    assert passing == [None]
    assert instance["nodes"] == {"Key": [*"abcd"]} and len(scenarios) == 33


@pytest.mark.costly
@pytest.mark.skipif(not shutil.which("node"), reason="needs Node.js")
def test_the_scenarios_of_paxos_find_each_bug_but_a_missing_guard(tmp_path):
    options = "-i", "five_acceptors", "--walks", "50"
    generated(tmp_path, ROOT / "specs/paxos_proposers.spec", *options)
    command = ["node", Path(__file__).with_name("paxos.js"), tmp_path / "scenarios.json"]
    passes = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)
    assert [name for name in passes if passes[name]] == ["correct", "old_prepare_answered"]


@pytest.mark.costly
@pytest.mark.parametrize("is_module", [False, pytest.param(True, marks=pytest.mark.compiler)])
def test_the_options_choose_the_runs(is_module, tmp_path):
    path = written(tmp_path, CACHE) if is_module else ROOT / "specs/lease.spec"

    def walks(*options):
        scenarios = generated(tmp_path, path, "--walks", "3", "--length", "7", *options)["instances"][0]["scenarios"]
        return [each["steps"] for each in scenarios if each["covers"][0].startswith("walk")]

    assert [*map(len, walks())] == [7, 7, 7]
    assert walks() == walks() != walks("--seed", "1")


@pytest.mark.compiler
def test_what_a_module_lacks_is_reported(tmp_path, capfd):
    text = "VARIABLE x\nInit == x = 0\nUp == x < 50 /\\ x' = x + 1\nRare == x = {} /\\ x' = {}\nNext == Up \\/ Rare"
    assert generated(tmp_path, written(tmp_path, text.format(99, 0)))["missed"] == ["action Rare"]
    assert generated(tmp_path, written(tmp_path, text.format(40, 0)), "--max-states", "9", code=4)["missed"]
    generated(tmp_path, written(tmp_path, text.format(4, r"1 \div (x - 4)")), code=2)
    assert "is undefined" in capfd.readouterr().err
    generated(tmp_path, written(tmp_path, text.format(4, 0)), "--walks", "10000000", "--time-limit", "1", code=4)
    assert "some scenarios are missing" in capfd.readouterr().err
