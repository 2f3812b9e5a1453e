"""Livelocks far from the initial states: compiled searches and hunts hand over the runs that may lead to them."""

import pytest
from quorate.check.engines import EVALUATOR, engine
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.search.liveness.disproving.unbounded import find
from quorate.search.options import Options
from quorate.verdict import Outcome, Status

from tests.edits import replaced
from tests.search.exploring import first, result, spec_of, verdict_of
from tests.search.test_endless_runs import BY_PICK, BY_TIMEOUTS, DUEL

pytestmark = pytest.mark.compiler

DISKS = """
sort Worker
order Term from zero
state term: Term = zero
state led: Bool = true
state used: Map[Worker, 0..4] = []
action write(w in Worker)
    require led and used[w] < 4
    used[w] := used[w] + 1
action resign
    led := false
timeout elect
    fair
    require not led
    term := term.next
    led := exists w in Worker: used[w] < 4
liveness L
    not led leads to led
instance small
    Worker = 4
    Term = 4
"""

NEXT, WON = "term := term.next", "led := exists w in Worker: used[w] < 4"
TURN = "state turn: 0..8 = 0\n"

LIVELOCKS = {
    "a rare state": DISKS,
    "a choice of the term": replaced(DISKS, (NEXT, "pick t in Term where t > term\n    term := t"), ("r = 4", "r = 2")),
    "a limit": replaced(DISKS, (NEXT, "turn := (turn + 1) % 2")) + "    timeouts <= 3\n" + TURN,
    "a period beyond the order": replaced(DISKS, (NEXT, f"{NEXT}\n    turn := (turn + 1) % 9")) + TURN,
    "a name": replaced(DISKS, ("not led leads", "forall w in Worker: used[w] == 4 and not led leads")),
    "eventually always": replaced(DISKS, ("not led leads to", "assuming no resign\n    eventually always")),
    "a duel": DUEL,
    "a duel with a choice": BY_PICK,
    "a duel of timeouts": BY_TIMEOUTS,
    "a duel that need not go on": replaced(
        DUEL,
        (
            "    fair\n    require not chosen and owner !=",
            "    fair where owner == none\n    require not chosen and owner !=",
        ),
        ("t = 4", "t = 6"),
    ),
}

REPAIRS = {
    "a late election": replaced(DISKS, (WON, f"turn := min(turn + 1, 8)\n    {WON} or turn == 8")) + TURN,
    "a fair step": DISKS + "action free(w in Worker)\n    fair\n    used[w] := 0\n",
    "an assumption": replaced(
        DISKS, ("    not led leads", "    assuming exists w in Worker: used[w] < 4\n    not led leads")
    ),
    "strong fairness": replaced(
        DUEL, ("fair\n    require not chosen and owner ==", "strongly fair\n    require not chosen and owner ==")
    ),
}


@pytest.fixture(autouse=True)
def only_leads(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(find, "search_near_start", lambda *_: [])


@pytest.mark.parametrize("text", LIVELOCKS.values(), ids=LIVELOCKS)
def test_a_lead_is_continued_to_a_livelock(text: str) -> None:
    found = result(verdict_of(text, EVALUATOR, deadlock=False), "L")
    assert found.status is Status.VIOLATED and "only the bounds of the instance end this run" in found.message


@pytest.mark.parametrize("text", REPAIRS.values(), ids=REPAIRS)
def test_a_lead_that_must_reach_the_goal_is_not_reported(text: str) -> None:
    found = result(verdict_of(text, EVALUATOR), "L")
    assert found.status is not Status.VIOLATED and found.trace is None


@pytest.mark.costly
@pytest.mark.slow
def test_the_run_does_not_depend_on_the_threads() -> None:
    text = replaced(DISKS, ("Term = 4", "Term = 20"))
    one, three = (result(verdict_of(text, engine("plain"), threads=n, symmetry=False), "L") for n in (1, 3))
    assert one == three and one.status is Status.VIOLATED


@pytest.mark.costly
@pytest.mark.slow
def test_a_hunt_ends_with_a_run_that_may_repeat_forever() -> None:
    spec = spec_of(replaced(DISKS, (WON, f"{WON} or size({{t in Term | t < term}}) < 0")))
    verdict = hunt(spec, first(spec), Hunt(rounds=40, steps=5_000), Options(threads=1))
    assert (verdict.outcome, [p.name for p in verdict.doubts]) == (Outcome.UNKNOWN, ["L"])
    assert verdict.reason == "the search ended with a run that may violate L (`--continue` searches on)"


@pytest.mark.slow
def test_a_hunt_finds_a_livelock_that_needs_a_longer_order() -> None:
    text = replaced(DISKS, ("led and used[w] < 4", "led and used[w] < 4 and (used[w] < 3 or term > zero.next.next)"))
    spec = spec_of(replaced(text, ("Term = 4", "Term = 3"), ("Worker = 4", "Worker = 8"), ("exists", "forall")))
    assert hunt(spec, first(spec), Hunt(rounds=8, steps=10_000), Options(threads=1, deadlock=False)).violations
