"""Liveness when the first fair run of an instance is fair only because an order ends."""

from __future__ import annotations

import pytest
from quorate.explore.liveness.endless.counterparts import Counterparts
from quorate.verdict import Status

from tests.edits import replaced
from tests.explore.exploring import result, verdict_of

INSTANCE = "instance one\n    Term = 2\n    allow deadlock\n"

PHASES = f"""
order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = zero
state phase: 0..3 = 0
action bump(t in Term)
    fair
    require phase == 1 and t > cur and seen == seen
    cur := t
action go
    require phase < 3
    phase := phase + 1
action back
    fair
    require phase == 2
    phase := 0
liveness L
    phase > 0 leads to phase == 0
{INSTANCE}"""

SERVED = f"""
order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = zero
state waiting: Bool = false
action request
    require not waiting and seen == seen
    waiting := true
action serve(t in Term)
    fair
    require waiting and t > cur
    cur := t
    waiting := false
liveness L
    waiting leads to not waiting
{INSTANCE}"""

ABOUT_ALL = {
    "map to itself": "Map[Term, Term] = [t in Term -> t]",
    "set of records": "Set[Slot] = {Slot(true, t) for t in Term}",
    "any element": "Term = any",
    "any map": "Map[Term, Bool] = any",
    "any set": "Set[Term] = any",
    "map with initially": "Map[Term, Bool] = any\ninitially\n    forall t in Term: seen[t] == (t == zero)",
}


@pytest.mark.parametrize("seen", ABOUT_ALL.values(), ids=ABOUT_ALL)
def test_a_real_counterexample_is_found_after_a_spurious_one(seen: str) -> None:
    found = result(verdict_of(f"{PHASES}state seen: {seen}\n"), "L")
    assert found.status is Status.VIOLATED and [step.action for step in found.trace.steps] == ["go"] * 3


@pytest.mark.parametrize("seen", ABOUT_ALL.values(), ids=ABOUT_ALL)
def test_a_run_that_stops_at_the_end_of_an_order_is_no_counterexample(seen: str) -> None:
    found = result(verdict_of(f"{SERVED}state seen: {seen}\n"), "L")
    assert (found.status, found.message) == (Status.HOLDS, "only within the bounds of Term")


def test_no_counterexample_starts_outside_of_the_instance() -> None:
    text = replaced(SERVED, ("cur: Term = zero", "cur: Term = any"), ("waiting: Bool = false", "waiting: Bool = true"))
    text = replaced(text, ("waiting leads to not waiting", "eventually not waiting"))
    assert result(verdict_of(f"{text}state seen: Bool = false\n"), "L").only_within_bounds


def test_a_run_can_choose_a_map_over_the_order() -> None:
    text = replaced(PHASES, ("action go\n", "action go(m in Map[Term, Bool])\n")) + "state seen: Bool = false\n"
    assert result(verdict_of(text), "L").status is Status.VIOLATED


def test_a_loop_can_be_longer_with_longer_orders() -> None:
    text = """
order Term from zero
state cur: Term = zero
action turn
    fair
    if exists t in Term: t > cur
        cur := cur.next
    else
        cur := zero
liveness L
    eventually false
"""
    assert len(result(verdict_of(text + INSTANCE), "L").trace.loop) == 2


def test_a_run_without_a_counterpart_is_undecided(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Counterparts, "of_initial", lambda *_: [])
    found = result(verdict_of(f"{SERVED}state seen: Bool = false\n"), "L")
    assert found.status is Status.UNKNOWN and "because of the end of Term" in found.message


HIGH = " and ".join(f"top{'.prev' * back} != zero" for back in range(14))
FAR = """
order Level from zero
state done: Bool = false
action finish(top in Level)
    fair
    require {}
    done := true
liveness Done
    eventually done
instance three
    Level = 3
    allow deadlock
"""


@pytest.mark.parametrize(
    ("guard", "status"),
    [
        ("size({x in Level | x < top}) > 20", Status.UNKNOWN),
        (HIGH, Status.UNKNOWN),
        (f"{HIGH} and done", Status.VIOLATED),
    ],
    ids=["a count", "a high element", "never enabled"],
)
def test_a_run_must_be_fair_with_much_longer_orders(guard, status) -> None:
    assert result(verdict_of(FAR.format(guard)), "Done").status is status
