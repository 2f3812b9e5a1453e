"""A replay finds the step between two states without trying all choices of large actions."""

from quorate.interpret import connecting
from quorate.interpret.connecting import MANY_CHOICES, steps_between
from quorate.interpret.replay import trace_from_states

from tests.search.exploring import interpreter_of

WIDE = """
state seen: Set[0..39] = {}
state height: 0..9 = 0
action report(a in 0..39, b in 0..39, c in 0..39)
    require a < b and b < c
    seen := seen union {a, b, c}
action hide(a in 0..29, b in 0..29)
    require a == 29 and b == 28
    height := 9
action grow
    height := height + 1
"""
START = (frozenset(), 0, 0)


def test_the_work_of_a_replay_does_not_follow_the_number_of_choices(monkeypatch):
    bodies, ends = [], connecting.run_body
    monkeypatch.setattr(connecting, "run_body", lambda *arguments: (bodies.append(1), ends(*arguments))[1])
    run = [START, (frozenset(), 1, 0), (frozenset({37, 38, 39}), 1, 0)]
    assert [step.action for step in trace_from_states(interpreter_of(WIDE), run).steps] == ["grow", "report"]
    assert len(bodies) < 5 * MANY_CHOICES


def test_a_step_is_found_whose_parameters_leave_no_mark_in_the_state():
    step = next(steps_between(interpreter_of(WIDE), START, (frozenset(), 9, 0)))
    assert [value for _, value in step.choices] == [29, 28]


def test_the_steps_are_those_of_the_interpreter():
    interpreter = interpreter_of("""
        state x: 0..3 = 0
        action set(a in 0..3)
            pick b in 0..3 where b != a
            x := b
        action past
            x := x + 4
        action up
            x := x + 1
    """)
    for after in range(4):
        expected = [step for step in interpreter.enabled_steps((0, 0)) if step.state == (after, 0)]
        assert expected and list(steps_between(interpreter, (0, 0), (after, 0))) == expected
