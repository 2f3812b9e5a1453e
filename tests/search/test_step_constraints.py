"""Constraints with `old` and `taken`, and `taken` in step properties."""

import random

import pytest
from quorate.check.steering.saved_runs import SavedRun
from quorate.debugger.session import Session
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.source import SpecError
from quorate.verdict import Status

from tests.search.exploring import interpreter_of, result, spec_of, verdict_of

COUNTER = """
state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
"""


@pytest.mark.parametrize("seed", range(25))
def test_random_graphs_agree_with_sets_of_edges(seed: int) -> None:
    chance, pairs = random.Random(seed), [(x, y) for x in range(4) for y in range(4)]
    edges = {name: set(chance.sample(pairs, 5)) for name in "abc"}
    text = "state n: 0..3 = 0\n"
    for name, own in edges.items():
        guard = " or ".join(f"(n == {x} and k == {y})" for x, y in sorted(own))
        text += f"action {name}(k in 0..3)\n    require {guard}\n    n := k\n"
    text += "".join(f"step To{k}\n    not taken b({k}) or (c(j) where j == {k} and n > 0)\n" for k in range(4))
    verdict = verdict_of(text + "instance i\n    allow deadlock\n    constraint taken a => n > old(n) + 1\n")
    kept = {(x, y) for own in edges.values() for x, y in own if (x, y) not in edges["a"] or y > x + 1}
    reached = {0}
    for _ in range(3):
        reached |= {y for x, y in kept if x in reached}
    named = edges["b"] | {(x, y) for x, y in edges["c"] if x > 0}
    expected = {y for x, y in named if x in reached and x != y}
    found = {k for k in range(4) if result(verdict, f"To{k}").status is Status.VIOLATED}
    assert found <= expected
    assert bool(found) == bool(expected)


JUMPS = f"{COUNTER}action jump\n    n := 2\ninstance i\n    constraint n <= old(n) + 1\n"


def test_an_error_after_a_state_counts_only_if_the_step_to_it_is_not_cut() -> None:
    model = interpreter_of(f"{JUMPS}action fail\n    assert n < 2\n")
    question, (start,) = problem(model, Options()), model.initial()
    one = next(model.enabled_steps(start)).state
    two = next(model.enabled_steps(one)).state
    assert question.error_after((start, one, two)) is not None
    assert question.error_after((start, two)) is None


def test_the_debugger_goes_on_from_a_state_to_which_another_step_is_cut() -> None:
    spec = spec_of(JUMPS)
    session = Session(spec, spec.instances[0])
    assert session.repeat_saved_run(SavedRun(("jump",), ({}, {}))) == 1
    assert not session.steps()
    with pytest.raises(SpecError, match="outside of a constraint"):
        session.explain_steps()
    session.go_to(0)
    for _ in range(2):
        session.take(*session.steps_named("up"))
    assert session.steps_named("reset")


@pytest.mark.parametrize(
    ("claim", "reason"), [("not taken up", "taken up"), ("n == 0 or taken reset", "not taken reset")]
)
def test_a_report_does_not_look_into_taken(claim: str, reason: str) -> None:
    (clause,) = result(verdict_of(f"{COUNTER}step S\n    {claim}\ninstance i\n"), "S").clauses
    assert {each.text for each in clause.because} - {"n != 0"} == {reason}
