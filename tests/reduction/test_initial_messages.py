"""The reduced search begins with the messages of `initially`."""

from __future__ import annotations

import pytest
import quorate
from quorate.native.build import find_compiler
from quorate.verdict import Status

pytestmark = pytest.mark.skipif(find_compiler() is None, reason="no C compiler")

BATON = """spec Baton
sort Node
{first}
message Baton to Node
message Unread to Node
network {network}
role Node
    durable runs: Bool = false
    durable waves: Bool = false
    on Baton
        require not runs
        runs := true
    action hand_over(n in Node)
        require runs and n != self
        runs := false
        send Baton to n
    action wave
        waves := true
initially
    send Baton to first
    send Unread to first
invariant OneRunner
    forall a, b in Node: a.runs and b.runs => a == b
reachable Waving
    exists n in Node: n.waves
{more}
instance three
    Node = 3
    allow deadlock
    {value}
"""
SET = "lossy, duplicating, reordering"
FIXED = {"first": "constant first: Node", "value": "first = n0", "network": SET, "more": ""}
CHOSEN = {**FIXED, "first": "state first: Node = any", "value": ""}
OBSERVED = "reachable Early\n    exists n in Node: sent Baton to n and not sent Baton to first or n.waves and n.runs"


@pytest.mark.parametrize(
    ("parts", "status"),
    [
        pytest.param(FIXED, Status.VIOLATED, id="to a constant"),
        pytest.param(CHOSEN, Status.VIOLATED, id="to any node"),
        pytest.param({**CHOSEN, "more": OBSERVED}, Status.VIOLATED, id="exact", marks=pytest.mark.slow),
        pytest.param({**CHOSEN, "network": "reordering"}, Status.HOLDS, id="in a bag", marks=pytest.mark.slow),
    ],
)
def test_the_verdict_is_that_of_the_interpreter(parts: dict[str, str], status: Status) -> None:
    spec = quorate.loads(BATON.format(**parts))
    plain, reduced = (
        {p.name: p.status for p in spec.check(engine=engine, stop_at_first=False).properties}
        for engine in ("interpreter", "reduced")
    )
    assert plain == reduced
    assert (reduced["OneRunner"], reduced["Waving"]) == (status, Status.REACHED)
