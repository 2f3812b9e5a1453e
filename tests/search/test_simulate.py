"""Random simulation: reproducible walks, valid runs, and verdicts that do not claim more than a sample shows."""

from itertools import pairwise
from typing import Any

import pytest
from quorate.native.walks.sampling import sample
from quorate.search.interpreted.simulate import simulate as simulate_by
from quorate.search.interpreted.simulate import walk_with_interpreter
from quorate.search.options import Options
from quorate.search.walks import Walks
from quorate.support.budget import Budget
from quorate.support.machine import memory_used
from quorate.verdict import Assurance, Status, Verdict

from tests.edits import replaced
from tests.search.exploring import first, result, spec_of

DICE = """
state sum: 0..60 = 0
action roll(eyes in 1..6)
    require sum < 50
    sum := sum + eyes
action wait
    skip
invariant Below
    sum < {limit}
reachable High
    sum >= 50
terminal
    sum >= 50
instance i
    {line}
"""


SAMPLER = [walk_with_interpreter]


@pytest.fixture(autouse=True, params=[walk_with_interpreter, sample], ids=["interpreter", "native"])
def sampler(request: pytest.FixtureRequest) -> None:
    SAMPLER[0] = request.param


def simulate(*arguments: Any) -> Verdict:
    return simulate_by(*arguments, sampler=SAMPLER[0])


def walk(limit: int = 60, line: str = "check Below, High, Deadlock", seed: int = 1, **options: Any) -> Verdict:
    spec = spec_of(replaced(DICE, ("{limit}", str(limit)), ("{line}", line)))
    number, length = options.pop("number", 20), options.pop("length", 60)
    return simulate(spec, first(spec), Walks(number, length, seed), Options(**options))


def test_simulation_without_violation_leaves_properties_unknown() -> None:
    verdict = walk()
    assert (verdict.assurance, verdict.seed, verdict.engine) == (Assurance.SAMPLED, 1, "simulation")
    assert result(verdict, "Below").status is Status.UNKNOWN
    assert "20" in result(verdict, "Below").message
    assert result(verdict, "High").status is Status.REACHED
    assert result(verdict, "Deadlock").status is Status.UNKNOWN
    assert verdict.census.vacuous == ()


def test_violation_found_by_simulation_has_a_valid_run() -> None:
    verdict = walk(limit=52)
    broken = result(verdict, "Below")
    assert (verdict.assurance, broken.status) == (Assurance.VIOLATED, Status.VIOLATED)
    assert broken.trace is not None
    sums = [state[0] for state in broken.trace.states]
    assert sums[-1] in range(52, 61) and all(0 < b - a < 7 for a, b in pairwise(sums))
    assert broken.clauses


@pytest.mark.parametrize("limit", [60, 52])
def test_same_seed_gives_the_same_walks(limit: int) -> None:
    def results(seed: int) -> Any:
        verdict = walk(limit=limit, seed=seed)
        return verdict.census, [p.trace for p in verdict.properties]

    assert results(7) == results(7)
    assert results(7) != results(8)


def test_walk_ends_at_its_length_or_when_the_state_cannot_change() -> None:
    verdict = walk(number=5, length=3)
    assert (verdict.census.transitions, verdict.census.depth) == (15, 3)
    long = walk(number=5, length=1000)
    assert long.census.depth < 50
    assert {a.name: a.taken for a in long.census.actions}["wait"] == 0


def test_simulation_reports_only_decided_expectations() -> None:
    assert walk(line="expect states 70").expectations == ()
    assert [e.met for e in walk(limit=50, line="expect violated Below after 9 steps").expectations] == [True]
    assert walk(line="expect violated Below").expectations == ()
    assert [e.met for e in walk(line="expect unreachable High").expectations] == [False]


def test_simulation_finds_deadlocks_and_undefined_operations() -> None:
    stuck = spec_of("state x: 0..2 = 0\naction up\n    require x < 2\n    x := x + 1\n")
    verdict = simulate(stuck, first(stuck), Walks(1, 10, 0))
    assert result(verdict, "Deadlock").status is Status.VIOLATED
    broken = spec_of("state x: 0..2 = 0\naction up\n    x := x + 1\n")
    verdict = simulate(broken, first(broken), Walks(1, 10, 0))
    assert result(verdict, "Range").code == "Q0609"


def test_interrupted_simulation_is_inconclusive() -> None:
    out_of_time = walk(number=10**12, budget=Budget(0.2))
    assert (out_of_time.assurance, out_of_time.seed) == (Assurance.INCONCLUSIVE, 1)
    assert "out of time" in out_of_time.reason
    assert "memory" in walk(number=10**6, budget=Budget(memory=memory_used() // 2)).reason


def test_simulation_can_continue_after_a_violation() -> None:
    stopped, going_on = walk(limit=52), walk(limit=52, stop_at_first=False)
    assert going_on.census.transitions > stopped.census.transitions
    assert result(going_on, "Below").status is Status.VIOLATED
