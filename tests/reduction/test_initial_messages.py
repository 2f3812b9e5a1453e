"""The reduced search steps aside if the initial states depend on the messages in transit."""

import pytest
from quorate.reduction.over_approximation import over_approximate
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.search.problem import problem

from tests.edits import replaced
from tests.search.exploring import interpreter_of

SPEC = """
sort Node
message M(v: 0..2) to Node
network reordering
state k: 0..2 = any
role Node
    durable x: 0..2 = 0
    on M(m)
        x := m.v
invariant I
    forall n in Node: n.x <= k
instance one
    Node = 1
initially
    forall n in Node: send M(0) to n
"""


@pytest.mark.parametrize("line", ["k == copies(flying M)", "forall n in Node: send M(copies(flying M)) to n"])
def test_initially_cannot_read_the_messages_in_transit(line):
    with pytest.raises(Unavailable, match="messages in transit"):
        over_approximate(problem(interpreter_of(f"{SPEC}    {line}\n"), Options()))


def test_initial_messages_can_depend_on_the_state():
    text = replaced(SPEC, ("M(0)", "M(k)"))
    assert over_approximate(problem(interpreter_of(text), Options())).interpreter.spec.network.kind == "set"
