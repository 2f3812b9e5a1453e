"""The reduced search reports the undefined operations and values out of range that a plain search reports."""

import pytest
from quorate.check.engines import engine
from quorate.verdict import Outcome

from tests.search.exploring import verdict_of

UNREAD_GHOST = """
sort Node
message Ping from Node to Node
network reordering
role Node
    durable steps: 0..3 = 0
    action go
        require steps < 3
        steps := steps + 1
        send Ping to self
    on Ping
        skip
ghost count: 0..2 = 0
after Node.go
    count := count + 1
invariant Small
    forall n in Node: n.steps <= 3
instance one
    Node = 1
"""
BEHIND_A_WITNESS = """
sort Node
message Hi from Node
network lossy, duplicating, reordering
state answer: Bool? = none
role Node
    action go
        send Hi
reachable Greeted
    sent Hi or the answer
instance one
    Node = 1
"""


@pytest.mark.slow
@pytest.mark.parametrize("text", [UNREAD_GHOST, BEHIND_A_WITNESS], ids=["unread ghost", "behind a witness"])
def test_an_error_is_not_reduced_away(text):
    found = [verdict_of(text, engine(name), deadlock=False) for name in ("interpreter", "reduced")]
    assert [each.outcome for each in found] == [Outcome.VIOLATED] * 2
