"""Formulas about steps, together with the shortcuts of a search and with fairness."""

from __future__ import annotations

import pytest
from quorate.verdict import Status

from tests.edits import replaced
from tests.explore.exploring import result, verdict_of

LIES = """
sort A
message M from A to D
role A
    fault byzantine where true
single role D
    durable closed: Bool = false
    durable got: 0..2 = 0
    action close
        closed := true
    on M
        require closed and got < 2
        got := got + 1
instance i
    A = 1
    messages <= 2
    allow deadlock
"""
ONLY_ARRIVALS = "old(D.closed) => D.got > old(D.got)"


@pytest.mark.parametrize("network", ["fifo", "reordering"])
def test_lies_come_before_a_constraint_forbids_them(network: str) -> None:
    text = f"{LIES}    constraint {ONLY_ARRIVALS}\nnetwork {network}\ninvariant Few\n    D.got < 2\n"
    assert result(verdict_of(text), "Few").status is Status.VIOLATED


def test_lies_of_a_round_come_before_the_first_arrives() -> None:
    text = f"{LIES}    constraint old(D.got) == 1 => D.got == 2\nnetwork synchronous\ninvariant Few\n    D.got < 2\n"
    text = replaced(text, ("message M", "message M(v: Bool)"))
    assert result(verdict_of(text), "Few").status is Status.VIOLATED


def test_lies_come_before_they_would_satisfy_a_liveness_property() -> None:
    text = f"{LIES}network fifo\nliveness L\n    assuming always eventually D.got == 2\n"
    assert result(verdict_of(f"{text}    eventually not ({ONLY_ARRIVALS})\n"), "L").status is Status.VIOLATED


WAITING = """
message M from C to D
message Last from C to D
network fifo, breaking
single role C
    durable asked: Bool = false
    action ask
        require not asked
        asked := true
        send M to D
    action finish
        require asked
        send Last to D
single role D
    fault crash
    durable begun: Bool = false
    durable got: Bool = false
    durable missed: Bool = false
    durable saved: Bool = false
    buffered saved
    action begin
        begun := true
        saved := true
        sync
    on M
        got := true
    on Last
        missed := not got
invariant NoGap
    not (D.missed and D.begun and not D.saved)
instance i
    crashes <= 1
    messages <= 2
    allow deadlock
    constraint old(C.asked) => D.begun == old(D.begun)
"""


def test_a_node_waits_in_a_sync_whose_step_cannot_start_later() -> None:
    assert result(verdict_of(WAITING), "NoGap").status is Status.VIOLATED


PINGS = """
message M from D
network reordering
state x: 0..1 = 0
ghost g: 0..2 = 0
single role D
    action ping
        send M
after D.ping
    g := min(g + 1, 2)
invariant Few
    g < 2
invariant Other
    sent M or x == 0
instance i
    constraint x > old(x)
"""


@pytest.mark.parametrize("selection", ["", "    check Few\n"])
def test_a_send_is_cut_whether_or_not_a_property_reads_it(selection: str) -> None:
    assert result(verdict_of(PINGS + selection), "Few").status is Status.HOLDS


@pytest.mark.parametrize(("constraint", "states"), [("old(e.next) == e", 3), ("(taken bump) and e.next > e", 2)])
def test_a_constraint_with_old_is_false_past_the_end(constraint: str, states: int) -> None:
    text = "order E from zero\nstate e: E = zero\nstate b: Bool = false\naction bump\n    e := e.next\n"
    text += (
        f"action flip\n    b := not b\ninvariant T\n    e >= zero\ninstance i\n    E = 3\n    constraint {constraint}\n"
    )
    verdict = verdict_of(text)
    assert (result(verdict, "T").status, verdict.census.states) == (Status.HOLDS, states)


@pytest.mark.parametrize("bound", ["constraint n >= old(n)", "constraint n >= 1", "timeouts <= 0"])
@pytest.mark.parametrize(("part", "status"), [("n > old(n)", Status.VIOLATED), ("n < old(n)", Status.HOLDS)])
def test_a_cut_step_enables_only_its_own_part(bound: str, part: str, status: Status) -> None:
    text = "state n: 0..2 = 1\ntimeout a\n    require n == 1\n    n := 0\naction win\n    require n == 1\n    n := 2\n"
    text += (
        f"fair any (a where {part})\nliveness L\n    eventually n == 2\ninstance i\n    allow deadlock\n    {bound}\n"
    )
    assert result(verdict_of(text), "L").status is status
