"""Liveness together with the level, random values and random walks. A sample never holds."""

import pytest
from quorate.search.options import Options
from quorate.search.walks import Walks
from quorate.tla.direct.check import DirectCheck
from quorate.tla.errors import TooLarge, Unsupported
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.direct.random_modules import random_temporal_module
from tests.tla.importing import direct_verdict_of, written

pytestmark = pytest.mark.compiler

RING = r"""VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 4
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Live == []<>(x = 3)
Inv == x < 4
-- SPECIFICATION Spec PROPERTY Live INVARIANT Inv"""
_UNFAIR = r" /\ WF_x(Next)", ""
_LOOP = "[]<>(x = 3)", "<>[](x = 3)"
_DRAW = "(x + 1) % 4", "IF x = 0 THEN RandomElement({1, 2}) ELSE (x + 1) % 4"
_LEVEL = "x < 4", 'TLCGet("level") > x'


def simulated(path, walks=3, length=20):
    check = DirectCheck(Request(path, replaces_tlc=True, simulates=True))
    return check.simulate(Walks(walks, length), Options(threads=1))


def statuses(verdict):
    return {each.name: each.status for each in verdict.properties}


@pytest.mark.parametrize(
    ("edits", "status"), [([], Status.HOLDS), ([_UNFAIR], Status.VIOLATED), ([_LOOP], Status.VIOLATED)]
)
def test_an_invariant_about_the_level_leaves_liveness_exact(edits, status, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, replaced(RING, _LEVEL, *edits)))
    assert statuses(verdict) == {"Inv": Status.UNKNOWN, "Live": status}


@pytest.mark.parametrize(
    "edits",
    [
        [_LEVEL, ("INVARIANT", "CONSTRAINT")],
        [("x = 3", 'TLCGet("level") = 3')],
        [("Next == ", r'Next == TLCGet("level") < 9 /\ ')],
        [("WF_x(Next)", r'WF_x(TLCGet("level") < 9 /\ Next)')],
        [("x = 3", "x = RandomElement({2, 3})")],
        [("x < 4", 'TLCGet("duration") < 9')],
        [("x < 4", "x < RandomElement({4})")],
        [("Next == x' = (x + 1) % 4", "Pick(S) == RandomElement(S)\nNext == x' = Pick(0..3)")],
        [("Next == x' = (x + 1) % 4", "Next == LET Pick(S) == RandomElement(S) IN x' = Pick(0..3)")],
        [("Next == x' = (x + 1) % 4", "Set(v) == v' = RandomElement(0..3)\nNext == Set(x)")],
        [("(x + 1) % 4", "RandomElement([1..40 -> 0..3])[1]")],
        [("WF_x(Next)", "WF_x(Copy)"), ("Next == ", "Copy == x' = RandomElement(0..3)\nNext == ")],
    ],
)
def test_a_loop_that_cannot_be_repeated_is_refused(edits, tmp_path):
    with pytest.raises(Unsupported, match="with liveness"):
        direct_verdict_of(written(tmp_path, replaced(RING, *edits)))


@pytest.mark.parametrize(
    ("verdict_of", "draws"),
    [
        (direct_verdict_of, [_DRAW]),
        (simulated, [("(x + 1) % 4", "(x + RandomElement({0, 1})) % 4")]),
        (direct_verdict_of, [("(x + 1) % 4", "IF x = 9 THEN RandomElement({1, 2}) ELSE (x + 1) % 4")]),
        (direct_verdict_of, [("Init == x = 0", "Init == x = RandomElement(0..3)")]),
        (simulated, [_DRAW]),
        (simulated, []),
    ],
    ids=["step", "stuttering", "never drawn", "initial state", "drawing walks", "walks"],
)
def test_a_sample_finds_stops_and_loops_but_never_holds(verdict_of, draws, tmp_path):
    verdict = verdict_of(written(tmp_path, replaced(RING, *draws)))
    assert (verdict.assurance, {*statuses(verdict).values()}) == (Assurance.SAMPLED, {Status.UNKNOWN})
    for bug in (_UNFAIR, _LOOP):
        (violation,) = verdict_of(written(tmp_path, replaced(RING, *draws, bug))).violations
        assert (violation.name, violation.trace.loop_from < len(violation.trace.steps)) == ("Live", bug is _LOOP)


@pytest.mark.parametrize(
    "draws",
    [[("x' = 99", "x' = RandomElement({99})")], [("x = 0", "x = RandomElement({0})"), ("Inv\n", "Inv VIEW Inv\n")]],
    ids=["step", "initial state with a view"],
)
def test_a_search_finds_the_one_bad_run_that_walks_miss(draws, tmp_path):
    chain = "Next == x' = (x + 1) % 4", r"Next == x < 30 /\ (x' = x + 1 \/ x' = 99)"
    text = replaced(RING + "\n", chain, ("[]<>(x = 3)", "<>(x = 99)"), ("x < 4", "x < 100"), *draws)
    (violation,) = direct_verdict_of(written(tmp_path, text)).violations
    assert (violation.name, len(violation.trace.steps)) == ("Live", 30)


def test_a_walk_does_not_stop_where_another_draw_gives_a_fair_step(tmp_path):
    rare = "(x + 1) % 4", "IF x = 3 \\/ RandomElement(1..1000) = 1 THEN 3 ELSE 0"
    assert statuses(simulated(written(tmp_path, replaced(RING, rare))))["Live"] is Status.UNKNOWN


def test_a_walk_draws_again_at_each_visit(tmp_path):
    text = replaced(RING, ("(x + 1) % 4", "IF x = 0 THEN RandomElement(1..30) ELSE 0"), ("x < 4", "x # 17"))
    verdict = simulated(written(tmp_path, replaced(text, (" PROPERTY Live", ""))), walks=1, length=1000)
    assert statuses(verdict) == {"Inv": Status.VIOLATED}


def test_a_walk_finds_a_stop_beyond_the_first_levels(tmp_path):
    wide = "Next == x' = (x + 1) % 4", r"Next == x < 10^8 /\ x' \in {2 * x + 1, 2 * x + 2}"
    path = written(tmp_path, replaced(RING, wide, ("x < 4", "TRUE"), ("[]<>(x = 3)", "<>(x < 0)")))
    assert statuses(simulated(path, length=40))["Live"] is Status.VIOLATED
    assert statuses(simulated(path, length=8))["Live"] is Status.UNKNOWN


@pytest.mark.parametrize("verdict_of", [direct_verdict_of, simulated])
@pytest.mark.parametrize("constraint", ['TLCGet("duration") < 0 \\/ x = 0', 'TLCSet("exit", TLCGet("duration") >= 0)'])
def test_a_search_that_reads_the_clock_is_a_sample(verdict_of, constraint, tmp_path):
    text = replaced(RING, ("[]<>(x = 3)", constraint), ("PROPERTY", "CONSTRAINT"))
    verdict = verdict_of(written(tmp_path, text))
    assert (verdict.assurance, statuses(verdict)) == (Assurance.SAMPLED, {"Inv": Status.UNKNOWN})


def test_a_printed_time_makes_no_sample(tmp_path):
    path = written(tmp_path, replaced(RING, ("x < 4", 'PrintT(TLCGet("duration"))')))
    assert direct_verdict_of(path).assurance is Assurance.EXHAUSTIVE


@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 20, 20))
def test_a_simulation_of_a_small_module_has_the_violations_of_a_check(first, tmp_path):
    found = set()
    for seed in range(first, first + 20):
        path = written(tmp_path, random_temporal_module(seed))
        try:
            is_violated = bool(direct_verdict_of(path).violations)
        except TooLarge:  # the automaton of a deeply nested formula
            continue
        assert simulated(path).assurance is (Assurance.VIOLATED if is_violated else Assurance.SAMPLED), seed
        found.add(is_violated)
    assert found == {True, False}
