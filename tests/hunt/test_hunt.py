"""Hunts: what they find, that a seed repeats them, and that they claim nothing else."""

import subprocess
from dataclasses import replace

import pytest
import quorate
from quorate.hunt import rounds, shortening
from quorate.hunt.hunt import hunt, instance_problem
from quorate.hunt.rounds import PORTFOLIO, Hunt, run_rounds
from quorate.native import build
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped
from quorate.support.machine import memory_used
from quorate.verdict import Assurance, Outcome, Status

from tests.edits import replaced
from tests.search.exploring import first, result, spec_of

pytestmark = pytest.mark.compiler

# One of eight keys leads on, and the others back to the start.
LOCK = """
state depth: 0..30 = 0
state noise: Map[0..2, Bool] = [k in 0..2 -> false]
action press(key in 0..7)
    require depth < 30
    depth := if key == 3 then depth + 1 else 0
action flip(k in 0..2)
    noise[k] := not noise[k]
invariant Closed
    depth < 30
invariant Bounded
    depth <= 30
reachable Halfway
    depth == 15
instance i
    {line}
"""
ALL = "check Closed, Bounded, Halfway"
WALKS = Hunt(seed=1, rounds=8, steps=20_000, portfolio=PORTFOLIO[1:])
BRIEF = replace(WALKS, rounds=3, steps=50)


def hunted(text=LOCK, line=ALL, plan=WALKS, witnesses=(), progress=None, **options):
    spec = spec_of(text.replace("{line}", line))
    return hunt(spec, first(spec), plan, Options(**options), progress, witnesses)


def steps(verdict, name):
    return len(result(verdict, name).trace.steps)


def test_a_deep_violation_is_found_and_shrunk():
    verdict = hunted()
    assert (verdict.assurance, verdict.outcome, verdict.seed) == (Assurance.VIOLATED, Outcome.VIOLATED, 1)
    assert (steps(verdict, "Closed"), steps(verdict, "Halfway")) == (30, 15)
    assert result(verdict, "Bounded").status is Status.UNKNOWN


DETOUR = """
sort Node
role Node
    durable place: 0..3 = 0
    action walk
        require place < 3
        place := place + 1
    timeout jump
        require place == 0
        place := 3
invariant Away
    forall n in Node: n.place < 3
instance i
    Node = 1
    timeouts <= 1
"""


def test_shortening_ends_if_the_shortest_run_is_not_the_cheapest(monkeypatch):
    shrunk, attempts = shortening._shrink_run, iter(range(10))
    monkeypatch.setattr(shortening, "SHRINK_STEPS", 10_000)
    monkeypatch.setattr(shortening, "_shrink_run", lambda *arguments: (next(attempts), shrunk(*arguments))[1])
    assert steps(hunted(DETOUR, threads=1), "Away") == 1


@pytest.mark.parametrize(("stop", "cut"), [(KeyboardInterrupt(), "interrupted"), (Stopped("time"), "")])
def test_shortening_shows_progress_and_gives_what_it_has_when_it_is_stopped(stop, cut):
    stages = []

    def watch(progress):
        if progress.stage:
            stages.append(progress.stage)
            raise stop

    verdict = hunted(progress=watch)
    assert len(stages) == 1 and stages[0].startswith("shortening a run of ")
    assert (result(verdict, "Closed").status, verdict.cut) == (Status.VIOLATED, cut)
    assert steps(verdict, "Closed") > 30
    assert ("the time ran out while the run was made shorter" in verdict.notes) == (not cut)


def test_the_work_of_shortening_has_a_limit(monkeypatch):
    monkeypatch.setattr(shortening, "MAX_OFFERS", 4)
    assert steps(hunted(), "Closed") > 30


@pytest.mark.costly
@pytest.mark.slow
def test_a_seed_repeats_a_hunt_on_any_number_of_threads():
    def timeless(seed, threads):
        return replace(hunted(plan=replace(WALKS, seed=seed, rounds=60, steps=1_500), threads=threads), seconds=0)

    assert timeless(5, 1) == timeless(5, 3)
    assert timeless(5, 1).census != timeless(6, 1).census


@pytest.mark.slow
def test_a_seed_takes_the_same_steps_with_optimised_code(monkeypatch):
    plan, models = replace(WALKS, seed=5, rounds=6, steps=1_500), []
    before, poll = hunted(plan=plan), rounds._ProblemHunter.maintain_walker

    def at_once(self):
        models.append(self.walker.model._name)
        poll(self)
        while self.optimiser._compilation is not None:
            poll(self)

    monkeypatch.setattr(rounds._ProblemHunter, "maintain_walker", at_once)
    monkeypatch.setattr(rounds, "MIN_OPTIMISER_DELAY", 0)
    monkeypatch.setattr(rounds, "OPTIMISER_DELAY_FACTOR", 0)
    assert replace(hunted(plan=plan, threads=1), seconds=0) == replace(before, seconds=0)
    assert len(set(models)) == 2


@pytest.mark.parametrize(
    ("limits", "cut"),
    [
        ({"plan": BRIEF}, "states"),
        ({"budget": Budget(0)}, "time"),
        ({"budget": Budget(memory=memory_used() // 2)}, "memory"),
    ],
)
def test_finding_nothing_is_inconclusive(limits, cut):
    verdict = hunted(**limits)
    assert (verdict.assurance, verdict.outcome, verdict.cut) == (Assurance.INCONCLUSIVE, Outcome.BUDGET, cut)
    assert {p.status for p in verdict.properties} == {Status.UNKNOWN}


def test_an_interrupt_keeps_what_was_reached():
    def interrupt(progress):
        if progress.depth >= 30:
            raise KeyboardInterrupt

    verdict = hunted(plan=replace(WALKS, rounds=60), stop_at_first=False, progress=interrupt)
    assert verdict.cut == "interrupted"
    assert result(verdict, "Halfway").status is Status.REACHED


def test_an_expected_violation_ends_the_hunt():
    verdict = hunted(line=f"{ALL}\n    expect violated Closed by hunt", plan=replace(WALKS, rounds=60))
    assert (verdict.assurance, verdict.outcome) == (Assurance.SAMPLED, Outcome.PASSED)
    assert result(verdict, "Bounded").status is Status.UNKNOWN
    missed = hunted(line=f"{ALL}\n    expect violated Closed by hunt", plan=BRIEF)
    assert ([e.met for e in missed.expectations], missed.outcome) == ([None], Outcome.BUDGET)


def test_a_witness_that_was_asked_for_ends_the_hunt():
    verdict = hunted(witnesses=["Halfway"])
    assert (steps(verdict, "Halfway"), verdict.violations, verdict.outcome) == (15, (), Outcome.UNKNOWN)


@pytest.mark.slow
def test_witnesses_alone_pass_unless_liveness_is_left_open():
    text = replaced(LOCK, ("instance i", "liveness Opens\n    eventually depth == 0\ninstance i"))
    assert hunted(text, "check Halfway").outcome is Outcome.PASSED
    assert hunted(text, "check Halfway, Opens", replace(WALKS, rounds=1)).outcome is Outcome.BUDGET


def test_a_hunt_begins_in_the_start_states_of_its_problem():
    spec = spec_of(replaced(LOCK, ("{line}", ALL)))
    question, start = instance_problem(spec, first(spec), Options()), (28, (True,) * 3, 0)
    answer = run_rounds(replace(question, starts=(start,)), WALKS, Options())
    assert answer.end is End.FOUND
    assert [state[0] for state in answer.found[0].run] == [28, 29, 30]


KINDS = """
state x: 0..9 = 0
action up
    require x < 8
    x := x + 1
action jump
    require x == 6
    x := x + 4
action wait
    require x == 4
action never
    require x == 9
    x := 0
step Slow
    x != 7 or old(x) == 7
step Moves
    x != old(x)
"""


@pytest.mark.parametrize("portfolio", [PORTFOLIO[:1], PORTFOLIO[1:]], ids=["sweep", "walks"])
def test_steps_deadlocks_and_undefined_operations_are_found(portfolio):
    verdict = hunted(KINDS, plan=replace(WALKS, portfolio=portfolio, rounds=1), stop_at_first=False)
    lengths = {p.name: len(p.trace.steps) for p in verdict.violations}
    assert lengths == {
        "Slow": 7,
        "Moves": 5,
        "Deadlock": 8,
        "Range": 6,
    }
    assert "never" in {action.name for action in verdict.census.actions if not action.taken}


def test_a_small_instance_ends_the_hunt_without_a_claim():
    text = "state on: Bool = false\naction flip\n    on := not on\ninvariant Fine\n    on or not on\n"
    verdict = hunted(text, plan=Hunt())
    assert (verdict.outcome, verdict.census.states) == (Outcome.UNKNOWN, 2)
    assert "quorate check" in verdict.reason


def test_finer_features_follow_when_the_coarse_ones_run_out():
    """The progress is in a ghost variable, which the first views leave out."""
    text = """
    state on: Bool = false
    ghost depth: 0..20 = 0
    action press(key in 0..7)
        on := not on
    after press(key)
        depth := if key == 3 and depth < 20 then depth + 1 else 0
    invariant Closed
        depth < 20
    """
    assert steps(hunted(text, plan=Hunt(rounds=1, portfolio=PORTFOLIO[1:2])), "Closed") == 20


def test_lists_grow_if_a_bug_needs_many_items():
    text = """
    state items: Set[0..99999] = {}
    action add
        require size(items) < 50
        items := items union {size(items)}
    invariant Few
        size(items) < 40
    """
    assert steps(hunted(text, plan=Hunt(rounds=3)), "Few") == 40


def test_rounds_start_from_samples_of_many_initial_states():
    text = "state a: 0..99 = any\nstate b: 0..99 = any\naction wait\n    skip\ninvariant Low\n    a < 95 or b < 95\n"
    assert steps(hunted(text, plan=Hunt(rounds=30, steps=1_000)), "Low") == 0


def test_without_a_compiler_a_hunt_says_so_and_a_simulation_is_interpreted(monkeypatch):
    monkeypatch.setattr(build, "find_compiler", lambda: None)
    with pytest.raises(SpecError, match="a hunt needs compiled code, but there is no C compiler"):
        hunted()
    verdict = quorate.loads("spec T\n" + replaced(LOCK, ("{line}", ALL))).simulate(walks=2)
    assert verdict.census.transitions == 200
    assert "by the interpreter" in verdict.notes[0]


def test_the_searches_compile_without_warnings():
    command = [*build.find_compiler().command, "-Wall", "-Wextra", "-Werror", "-fsyntax-only", f"-I{build.SOURCES}"]
    subprocess.run([*command, build.SOURCES.parents[1] / "hunt" / "runtime" / "hunt.c"], check=True)
