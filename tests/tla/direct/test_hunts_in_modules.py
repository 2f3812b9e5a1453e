"""A hunt in a module finds the violations of safety that a check finds, and never says that a property holds."""

import pytest
from quorate.hunt.rounds import Hunt
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator.interface import Runtime
from quorate.tla.direct.walks import hunting
from quorate.tla.errors import TooLarge
from quorate.tla.request import Request
from quorate.verdict import Status

from tests.tla.direct.random_modules import random_module
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_TREES = r"""CONSTANT Node
VARIABLES node, noise
Init == node = [n \in Node |-> [term |-> 0, tree |-> <<>>]] /\ noise = <<>>
Grow(n) == node' = [node EXCEPT ![n].term = @ + 1, ![n].tree = <<@>>] /\ UNCHANGED noise
Chatter(k) == noise' = SubSeq(<<k>> \o noise, 1, IF Len(noise) < 6 THEN Len(noise) + 1 ELSE 6) /\ UNCHANGED node
Next == (\E n \in Node : Grow(n)) \/ \E k \in 1..9 : Chatter(k)
Inv == \A n \in Node : node[n].term < 25
-- CONSTANT Node = {a, b, c} INVARIANT Inv
"""
_COUNTER = "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\n"
_FORK = "VARIABLE x\nInit == x = 0\nNext == x' = 1 \\/ x' = 2\nLow == x < 1\n-- CONSTRAINT Low\n"
_NO_SWEEP = Hunt(1, 4, 3000, Hunt().portfolio[1:])


def hunted(path, plan=_NO_SWEEP, **options):
    return DirectCheck(Request(path)).hunt(plan, Options(**{"threads": 1} | options))


def test_a_deep_violation_is_found_and_shortened(tmp_path):
    (found,) = hunted(written(tmp_path, _TREES), Hunt(1, 30, 3000)).violations
    assert [step.action for step in found.trace.steps] == ["Grow"] * 25


def test_a_seed_repeats_a_hunt_on_any_threads_and_with_an_emptied_heap(tmp_path, monkeypatch):
    path, plan = written(tmp_path, _TREES.replace("< 25", "< 10000")), Hunt(3, 6, 3000)
    first, reopen, calls = hunted(path, plan), Runtime.reset, []
    monkeypatch.setattr(hunting, "HEAP_BYTES", 0)
    monkeypatch.setattr(Runtime, "reset", lambda self: calls.append(reopen(self)))
    assert hunted(path, plan, threads=3).census == first.census and calls
    assert first.cut == "states" and {each.status for each in first.properties} == {Status.UNKNOWN}


@pytest.mark.parametrize(
    ("text", "result", "steps"),
    [
        (_COUNTER + "Low == x < 5\nInv == x < 5\n-- INVARIANT Inv CONSTRAINT Low", "violated", 5),
        (_COUNTER + "Low == x < 5\nP == [][x < 4]_x\n-- PROPERTY P CONSTRAINT Low", "violated", 5),
        (_FORK + "Inv == 1 \\div ((1 - x) * (1 - x)) > x\n-- INVARIANT Inv", "violated", 1),
        (_FORK + "Inv == x = 0 \\/ Head(<<>>)\n-- INVARIANT Inv", "error", 1),
        (
            _COUNTER.replace("x + 1", "x + 1 /\\ (x' > 0 \\/ Head(<<>>) = x')") + "I == x < 4\n-- INVARIANT I",
            "violated",
            4,
        ),
        (_COUNTER + "P == [][x # 6]_x\n-- PROPERTY P", "violated", 7),
        (_COUNTER + "P == x = 1\n-- PROPERTY P", "violated", 0),
        (_COUNTER + "Inv == 1 \\div (7 - x) < 9\n-- INVARIANT Inv", "error", 7),
        (_COUNTER + 'Inv == TLCGet("level") < 5\n-- INVARIANT Inv', "violated", 4),
        (_COUNTER.replace("x + 1", "x + 1 + 0 \\div (7 - x)"), "error", 7),
        (_COUNTER.replace("x + 1", "x + 1 /\\ x < 7") + "-- CHECK_DEADLOCK TRUE", "deadlock", 7),
        (
            "VARIABLE x\nInit == x \\in 1..30000\nNext == x > 0 /\\ x' = -x\nInv == x > 0\n-- INVARIANT Inv",
            "violated",
            1,
        ),
    ],
)
@pytest.mark.parametrize("plan", [_NO_SWEEP, Hunt(1, 1)])
def test_each_kind_of_finding_has_its_run(text, result, steps, plan, tmp_path):
    verdict = hunted(written(tmp_path, text), plan)
    assert (result_of(verdict), len(verdict.violations[0].trace.steps)) == (result, steps)


def test_each_part_of_a_property_has_its_own_cut_step(tmp_path):
    path = written(tmp_path, _FORK + "P == [](x # 1) /\\ [][x' # 2]_x\n-- PROPERTY P")
    found = {each.name: each.trace.states[-1] for each in hunted(path, stop_at_first=False).violations}
    assert found == {"P_invariant": (1,), "P_step": (2,)}


def test_a_run_is_kept_if_the_heap_has_no_room_to_shorten_it(tmp_path, monkeypatch):
    monkeypatch.setattr(hunting, "HEAP_BYTES", 0)
    assert hunted(written(tmp_path, _TREES), Hunt(1, 30, 3000)).violations


def test_a_value_with_too_many_parts_is_refused(tmp_path):
    text = "VARIABLES x, n\nInit == x = 0 /\\ n = 0\nNext == x' = <<x, x>> /\\ n' = n + 1\nI == n < 40\n-- INVARIANT I"
    with pytest.raises(TooLarge, match="parts"):
        hunted(written(tmp_path, text))


@pytest.mark.costly
def test_it_agrees_with_the_check_of_random_modules(tmp_path):
    violated = set()
    for seed in range(25):
        path = written(tmp_path, random_module(seed))
        checked, found = direct_verdict_of(path), hunted(path, Hunt(seed, 1))
        assert bool(found.violations) == bool(checked.violations), seed
        assert checked.violations or (found.census.states, found.properties[0].status) == (
            checked.census.states,
            Status.UNKNOWN,
        ), seed
        assert checked.violations or not hunted(path, Hunt(seed, 2, 300, Hunt().portfolio[1:])).violations, seed
        violated.add(bool(found.violations))
    assert violated == {True, False}
