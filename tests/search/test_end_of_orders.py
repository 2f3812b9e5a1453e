"""Liveness when the first fair run of an instance is fair only because an order ends."""

import pytest
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.verdict import Status

from tests.search.exploring import result, verdict_of

INSTANCE = "instance one\n    Term = 2\n    allow deadlock\n"


SERVED = f"""
order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = zero
state waiting: Bool = false
action request
    require not waiting and seen == seen
    waiting := true
action serve(t in Term)
    fair
    require waiting and t > cur
    cur := t
    waiting := false
liveness L
    waiting leads to not waiting
{INSTANCE}"""


def test_a_loop_can_be_longer_with_longer_orders() -> None:
    text = """
order Term from zero
state cur: Term = zero
action turn
    fair
    if exists t in Term: t > cur
        cur := cur.next
    else
        cur := zero
liveness L
    eventually false
"""
    assert len(result(verdict_of(text + INSTANCE), "L").trace.loop) == 2


def test_a_run_without_a_counterpart_is_undecided(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Counterparts, "initial_counterparts", lambda *_: [])
    found = result(verdict_of(f"{SERVED}state seen: Bool = false\n"), "L")
    assert found.status is Status.UNKNOWN and "because of the end of Term" in found.message
