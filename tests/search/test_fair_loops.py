"""The steps that a counterexample shows are a fair run, also if other steps have the same effect."""

import pytest
from quorate.check.engines import engine
from quorate.interpret.replay import NotARun
from quorate.search.liveness import labelling

from tests.search.exploring import result, verdict_of

ENGINES = pytest.mark.parametrize(
    ("name", "symmetry"),
    [
        ("interpreter", False),
        pytest.param("plain", False, marks=pytest.mark.slow),
        pytest.param("plain", True, marks=pytest.mark.slow),
    ],
)

BELL = """
sort Person
state up: Bool = false
state seen: Set[Person] = {}
action wind
    up := not up
action pull(p in Person)
    fair
    up := not up
action look(p in Person)
    seen := seen union {p}
liveness L
    eventually seen != {}
instance five
    Person = 5
"""


def shown(steps):
    return {(step.action, *(str(value) for _, value in step.arguments)) for step in steps}


@ENGINES
def test_a_loop_is_repeated_until_it_has_taken_each_fair_step(name: str, symmetry: bool) -> None:
    trace = result(verdict_of(BELL, engine(name), symmetry=symmetry), "L").trace
    assert len({step for step in shown(trace.steps[trace.loop_from :]) if step[0] == "pull"}) == 5


def test_a_run_beyond_the_bounds_shows_its_fair_steps() -> None:
    text = """
        order Time from zero
        state clock: Time = zero
        state done: Bool = false
        action drift
            clock := clock.next
        action tick
            fair
            clock := clock.next
        action tock
            fair
            clock := clock.next
        action finish
            fair
            require clock == zero
            done := true
        liveness L
            eventually done
        instance short
            Time = 2
            allow deadlock
        """
    trace = result(verdict_of(text), "L").trace
    assert trace.repeats.forever and {("tick",), ("tock",)} <= shown(trace.steps[trace.repeats.start :])


def test_the_replay_checks_the_fairness_of_the_shown_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(labelling, "due_groups", lambda *_: set())
    with pytest.raises(NotARun, match="not fair"):
        verdict_of(BELL)
