"""A control path ends as the interpreter's step does: in the same state, disabled, past a bound, or undefined."""

from itertools import permutations, product

import pytest
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, Interpreter
from quorate.language import control_paths as cp
from quorate.language.load import load_source
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.source import Source

HEAD = """spec Paths
order Term from zero
state term: Term = zero
state lease: Bool? = none
state done: Bool = false
state count: 0..1 = 0
state log: Seq[0..1, Term] = []
state noted: Term = zero
define unless_done(b in Bool) = done or b
define noted_unless_done(t in Term) = if done then noted else t
"""
STATEMENTS = [
    "term := term.next",
    "done := the lease",
    "done := true",
    "count := count + 1",
    "log[1] := term.next",
    "noted := term",
    "noted := noted_unless_done(term.next)",
    "lease := length(log) == count",
    "if unless_done(the lease)\n        count := 0",
    "if not done\n        log := append(log, term)",
]
STATES = [(*values, 0, 0) for values in product((0, 1), (None, True), (False,), (0, 1), ((), (0,)))]


def interpreter_of(bodies, constraint=""):
    actions = "".join(f"action a{i}\n" + "".join(f"    {line}\n" for line in body) for i, body in enumerate(bodies))
    spec = load_source(Source("paths.spec", f"{HEAD}{actions}instance i\n    Term = 2\n    {constraint}\n")).spec
    return Interpreter(instantiate(prepare_for_instance(spec, spec.instances[0]), spec.instances[0]))


def end_of(interpreter, path, state):
    """The outcome of evaluating the items, the updates and the limits in their order; None if a guard is false."""
    names, after = {}, list(state)
    places = {v.name: i for i, v in enumerate(interpreter.spec.variables)}
    try:
        for part in (*path.items, *path.updates):
            expr = part.condition if isinstance(part, cp.Guard | cp.Bound) else part.value
            value = interpreter.evaluate(expr, state, names)
            match part:
                case cp.Guard() | cp.Bound() if not value:
                    return None if isinstance(part, cp.Guard) else "cut"
                case cp.Define():
                    names[part.binder.uid] = value
                case cp.Check("count") | cp.Update("count") if value > 1:
                    return "undefined"
                case cp.Update():
                    after[places[part.variable]] = value
    except EvaluationError as fault:
        return "cut" if fault.code == "Q0607" else "undefined"
    return tuple(after) if interpreter.holds([limit.condition for limit in path.limits], tuple(after)) else "cut"


def assert_same_ends(bodies, constraint=""):
    interpreter = interpreter_of(bodies, constraint)
    paths = [cp.control_paths_of(interpreter.spec, action) for action in interpreter.spec.actions]
    seen = set()
    for state in STATES:
        steps = {
            step.action: step.state
            if isinstance(step, EnabledStep)
            else "cut"
            if isinstance(step, CutStep)
            else "undefined"
            for step in interpreter.steps(state)
        }
        seen |= {end if isinstance(end, str) else "taken" for end in steps.values()}
        for i, body in enumerate(bodies):
            ends = {end_of(interpreter, path, state) for path in paths[i]}
            assert ends - {None} == {steps.get(i)} - {None}, (body, state)
    return seen


def test_two_statements_end_as_in_the_interpreter():
    assert assert_same_ends(list(product(STATEMENTS, repeat=2))) == {"taken", "cut", "undefined"}


@pytest.mark.slow
def test_three_statements_end_as_in_the_interpreter():
    assert assert_same_ends(list(permutations(STATEMENTS, 3))) == {"taken", "cut", "undefined"}


def test_an_assignment_that_is_read_comes_after_the_earlier_ones():
    assert "undefined" in assert_same_ends([("done := the lease", "term := term.next", "noted := term")])


def test_a_constraint_that_may_be_undefined_is_evaluated_on_the_path():
    bodies = [("done := true",), ("term := term.next", "done := true")]
    assert assert_same_ends(bodies, "constraint not done or the lease") == {"taken", "cut", "undefined"}
