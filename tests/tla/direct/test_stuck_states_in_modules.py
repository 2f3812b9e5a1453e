"""A run that stops is found during the search for safety, and a constraint on the level bounds the fair runs."""

import pytest
from quorate.search.options import Options
from quorate.tla.direct.results import stuck, unfinished
from quorate.tla.errors import Unsupported
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.tla.importing import direct_verdict_of, written

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

COUNTER = r"""VARIABLES n, jammed
vars == <<n, jammed>>
Step == ~jammed /\ n < 300 /\ n' = n + 1 /\ UNCHANGED jammed
Jam == n = 20 /\ jammed' = TRUE /\ n' = n
Spec == n = 0 /\ jammed = FALSE /\ [][Step \/ Jam]_vars /\ WF_vars(Step)
Live == <>(n = 300)
Small == n < 40
Calm == ~jammed'
-- SPECIFICATION Spec PROPERTY Live CHECK_DEADLOCK FALSE"""
_LIVE = "<>(n = 300)"


def statuses(verdict):
    return {each.name: each.status for each in verdict.properties}


@pytest.fixture
def verdict_with(tmp_path, monkeypatch):
    monkeypatch.setattr(stuck, "FIRST_LOOK_STATES", 1)
    monkeypatch.setattr(unfinished, "SHARE", 1 << 40)
    return lambda *edits: direct_verdict_of(written(tmp_path, replaced(COUNTER, *edits)), Options(threads=1))


@pytest.mark.parametrize(
    "claim", [_LIVE, "[]<>(n = 300)", "<>[](n > 25)", "n = 3 ~> n = 300", r"\A k \in 1..30 : n >= k ~> n > k"]
)
def test_a_stuck_state_ends_the_search(verdict_with, claim):
    verdict = verdict_with((_LIVE, claim))
    (violation,) = verdict.violations
    assert (verdict.assurance, violation.name, violation.trace.loop_from) == (Assurance.VIOLATED, "Live", 21)
    assert verdict.census.states < 30


@pytest.mark.parametrize(
    ("edits", "status"),
    [
        ([(_LIVE, "<>(n = 3)")], Status.HOLDS),
        ([(_LIVE, "n = 25 ~> n = 300")], Status.HOLDS),
        ([(r" \/ Jam]", "]"), ("PROPERTY", "CONSTRAINT Small PROPERTY")], Status.UNKNOWN),
        ([("PROPERTY", "ACTION_CONSTRAINT Calm PROPERTY")], Status.HOLDS),
    ],
    ids=["reached before", "no premise", "cut steps", "cut state"],
)
def test_a_state_that_shows_no_violation_ends_no_search(verdict_with, edits, status):
    verdict = verdict_with(*edits)
    assert (statuses(verdict), verdict.census.frontier) == ({"Live": status}, 0)


def test_a_deadlock_comes_first(verdict_with):
    verdict = verdict_with(("DEADLOCK FALSE", "DEADLOCK TRUE"), ("Jam == ", r"Jam == ~jammed /\ "))
    assert [each.name for each in verdict.violations] == ["Deadlock"]


RING = r"""VARIABLE x
Next == x' = IF x = 3 THEN 1 ELSE x + 1
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Live == <>(x = 9)
Short == TLCGet("level") < 5
-- SPECIFICATION Spec PROPERTY Live CONSTRAINT Short CHECK_DEADLOCK FALSE"""
_STOPS = "Next == ", r"Next == x < 3 /\ "
_OF_STEPS = "CONSTRAINT", "ACTION_CONSTRAINT"


@pytest.mark.parametrize(
    ("edits", "is_violated"),
    [
        ([], False),
        ([("< 5", "< 6")], True),
        ([("< 5", r"< 6 /\ x < 3")], False),
        ([_STOPS], True),
        ([_STOPS, ("< 5", "< 4")], False),
        ([_OF_STEPS], True),
        ([_OF_STEPS, ("< 5", "< 4")], False),
    ],
)
def test_a_constraint_on_the_level_has_the_violations_of_tlc(edits, is_violated, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, replaced(RING, *edits)))
    assert statuses(verdict) == {"Live": Status.VIOLATED if is_violated else Status.UNKNOWN}


def test_a_property_holds_only_within_the_levels(tmp_path):
    edits = ("x = 9", "x > 0"), ("IF x = 3 THEN 1", "IF x = 1 THEN 0"), ("x' = ", r"x' = x + 2 \/ x' = ")
    (result,) = direct_verdict_of(written(tmp_path, replaced(RING, *edits))).properties
    assert (result.status, result.only_within_bounds) == (Status.HOLDS, True)


def test_a_property_that_needs_an_automaton_is_refused(tmp_path):
    with pytest.raises(Unsupported, match="with liveness of this form"):
        direct_verdict_of(written(tmp_path, replaced(RING, ("<>(x = 9)", r"<>(x = 1 /\ <>(x = 9))"))))


FLIP = r"""VARIABLES x, n
Flip == x < 2 /\ x' = 1 - x /\ n' = (n + 1) % 40
Quit == x = 0 /\ x' = 2 /\ n' = n
Spec == x = 0 /\ n = 0 /\ [][Flip \/ Quit]_<<x, n>> /\ WF_<<x, n>>(Flip \/ Quit)
Live == <>(x = 2)
Shown == x
Short == LIMIT
-- SPECIFICATION Spec PROPERTY Live VIEW Shown CONSTRAINT Short CHECK_DEADLOCK FALSE"""


@pytest.mark.parametrize("limit", ['TLCGet("level") < 20', "n < 20"])
def test_a_constraint_that_a_view_hides_from_the_search_for_safety_limits_liveness(tmp_path, limit):
    verdict = direct_verdict_of(written(tmp_path, FLIP.replace("LIMIT", limit)), Options(threads=1))
    (live,) = (each for each in verdict.properties if each.name == "Live")
    assert (live.status, live.only_within_bounds) == (Status.HOLDS, True)
