"""The work of slicing is linear in the length of a run, and ends with the budget."""

import pytest
from quorate.interpret.runs import Run
from quorate.reduction import runs
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.support.budget import UNLIMITED, Budget

from tests.search.exploring import interpreter_of

COUNTERS = """
sort Node
role Node
    durable count: 0..200 = 0
    action tick
        require count < 200
        count := count + 1
invariant Small
    forall n in Node: n.count < 200
instance i
    Node = 2
"""


@pytest.mark.parametrize(("budget", "most"), [(UNLIMITED, 14_000), (Budget(0), 1_500)])
def test_a_long_run_loses_the_steps_of_another_node_with_little_work(budget, most, monkeypatch):
    tried, after = [], runs._replay_step
    monkeypatch.setattr(runs, "MIN_SLICING", 1_000)
    monkeypatch.setattr(runs, "_replay_step", lambda *arguments: (tried.append(1), after(*arguments))[1])
    question = problem(interpreter_of(COUNTERS), Options())
    run = Run.from_states(question.interpreter, [(((n + 1) // 2, n // 2), 0) for n in range(400)])
    assert len(runs.slice_run(question, 0, run, budget).steps) == 200
    assert len(tried) < most
