"""An undefined operation is reported only in a formula or a step that a search evaluates."""

import pytest
import quorate
from quorate.search.options import Options

from tests.native.agreeing import question_of
from tests.search.exploring import first, spec_of

COUNTER = """
state x: 0..3 = 0
state y: 0..3 = 0
action tick
    require x < 3
    x := x + 1
{}
instance small
    {}
"""
TERMINAL = "terminal\n    6 / (x - 5) == 2\n"
REACHABLE = "reachable Never\n    7 / (3 - x) == 99\n"
INVARIANT = "invariant Positive\n    6 / (3 - x) > 0\n"
ACTION = "action divide\n    y := 1 / (3 - x)\n"
CUT = "constraint x <= 2"


@pytest.mark.parametrize(
    ("declarations", "line", "steps", "blamed"),
    [
        (TERMINAL, "", 3, "6 / (x - 5)"),
        (TERMINAL, "", 2, None),
        (TERMINAL, "allow deadlock", 3, None),
        (TERMINAL, CUT, 2, None),
        (TERMINAL, CUT, 3, None),
        (REACHABLE, "", 3, "7 / (3 - x)"),
        (REACHABLE, CUT, 3, None),
        (REACHABLE + INVARIANT, CUT, 3, "6 / (3 - x)"),
        (ACTION, "", 3, "1 / (3 - x)"),
        (ACTION, CUT, 3, None),
    ],
)
def test_the_fault_at_the_end_of_a_run(declarations, line, steps, blamed):
    spec = spec_of(COUNTER.format(declarations, line))
    fault = question_of(spec, first(spec), Options()).error_after([(x, 0, 0) for x in range(steps + 1)])
    assert (fault and fault.span.text) == blamed


@pytest.mark.slow
def test_a_hunt_reports_the_step_that_leaves_a_constraint():
    spec = quorate.loads("spec Counter" + COUNTER.format(TERMINAL + REACHABLE + INVARIANT, CUT))
    assert [len(each.trace.steps) for each in spec.hunt("small", threads=1).violations] == [3]


ONCE = """spec Once
sort Node
message Ping from Node to Node
network reordering
role Node
    durable peer: Node? = none
    durable pings: 0..1 = 0
    action ping
        require peer == none
        peer := self
        send Ping to self
    on Ping(m)
        pings := pings + 1
terminal
    forall n in Node: (the n.peer).pings == 1
invariant AtMostOnce
    forall n in Node: n.pings <= 1
instance small
    Node = 2
"""
OUTSIDE = "spec Counter" + COUNTER.format(TERMINAL + ACTION + "invariant Low\n    y <= 1", CUT)


@pytest.mark.slow
@pytest.mark.parametrize("text", [ONCE, OUTSIDE], ids=["duplicated message", "outside of a constraint"])
def test_terminal_does_not_confirm_a_fault_of_a_wider_problem(text):
    verdict = quorate.loads(text).check("small", engine="reduced", threads=1)
    assert not verdict.violations
    assert [p.status for p in verdict.properties if p.kind == "invariant"] == [quorate.Status.HOLDS]
