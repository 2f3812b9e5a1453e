"""The steps that are generated for networks and faults mean what the manual says, also in combination."""

from __future__ import annotations

import pytest
from quorate.engines import engine
from quorate.verdict import Status

from tests.edits import replaced
from tests.explore.exploring import result, verdict_of
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees

ENGINES = ["interpreter", pytest.param("native", marks=pytest.mark.slow)]


def status(text, name, using="interpreter"):
    return result(verdict_of(text, engine(using), stop_at_first=False, deadlock=False), name).status


# --- a `send` evaluates its messages once ---------------------------------------------------------------

ROUNDS = """
sort Node
message Wake(late: Bool) to Node
network synchronous
state done: Bool = false
role Node
    durable late: Bool = false
    action idle
        skip
    on Wake(m)
        late := m.late
define quiet(n in Node) = not flying Wake to n
action client
    require not done
    done := true
    {send}
invariant Recorded
    flying Wake subset sent Wake
invariant NoneIsLate
    forall n in Node: not n.late and not sent Wake(true)
reachable Sent
    sent Wake(false)
instance two
    Node = 2
"""


@pytest.mark.parametrize("using", ENGINES)
@pytest.mark.parametrize(
    "send",
    [
        "send Wake(false) to each n in Node where not flying Wake to n",
        "send Wake(not quiet(n)) to each n in Node where not sent Wake to n",
        "forall n in Node where quiet(n): send Wake(false) to n",
        "forall n in Node: send Wake(size(flying Wake) > 0) to n",
    ],
)
def test_a_send_reads_the_messages_that_were_in_transit_before_it(send, using):
    verdict = verdict_of(ROUNDS.format(send=send), engine(using), stop_at_first=False, deadlock=False)
    assert [p.status for p in verdict.properties] == [Status.HOLDS, Status.HOLDS, Status.REACHED]


def test_an_initial_send_reads_the_messages_that_were_in_transit_before_it():
    start = "initially\n    send Wake(false) to each n in Node where not flying Wake to n\ninstance two"
    text = replaced(ROUNDS.format(send="skip"), ("instance two", start))
    assert [status(text, name) for name in ("Recorded", "Sent")] == [Status.HOLDS, Status.REACHED]


# --- lies -----------------------------------------------------------------------------------------------

LIES = """
sort Bad
sort Good
message Vote(value: Bool) from Bad to Good
message Other from Bad to Good
network {network}
role Bad
    fault byzantine where true
role Good
    durable open: Bool = false
    action idle
        skip
    on Vote
        require open
    on Other
        require open
ghost told: Set[Bool] = {{}}
{after}
invariant NotBoth
    not ({both})
instance one
    Bad = 1
    Good = 1
"""


@pytest.mark.parametrize("network", ["fifo", "reordering", "synchronous"])
@pytest.mark.parametrize(
    ("after", "both"),
    [
        ("", "sent Vote(true) and sent Vote(false)"),
        ("", "flying Vote(true) and flying Vote(false)"),
        ("", "sent Vote(true) and sent Other"),
        ("after Bad.lie Vote(b, v, g)\n    told := told union {v}", "size(told) == 2"),
    ],
)
def test_a_lie_does_not_wait_for_another_one(network, after, both):
    text = LIES.format(network=network, after=after, both=both)
    if network == "synchronous":  # the end of a round would remove the first lie
        text = replaced(text, ("    action idle\n        skip\n", ""))
    assert status(text, "NotBoth") is Status.VIOLATED


@pytest.mark.slow
def test_the_native_engine_has_the_same_lies_in_a_queue():
    text = LIES.format(network="fifo", after="", both="copies(flying Vote(true)) == 2")
    found = [verdict_of(text, engine(name), deadlock=False, symmetry=False) for name in ("interpreter", "native")]
    assert [each.census.states for each in found] == [1 + 3 + 6 + 6] * 2, "each sequence of different messages"


@pytest.mark.slow
def test_the_export_has_the_same_lies_sends_and_links():
    lies = LIES.format(network="fifo", after="", both="copies(flying Vote(true)) == 2")
    sends = ROUNDS.format(send="forall n in Node where quiet(n): send Wake(false) to n")
    for text in (lies, sends, BOTH.format(rest="")):
        assert export_agrees(Case(f"spec T\n{text}")) is None


def test_a_lie_that_is_lost_can_be_told_again():
    text = """
    sort Bad
    sort Near
    sort Far
    message Word from Bad
    network fair lossy, duplicating, reordering
    role Bad
        fault byzantine where true
    role Near
        durable busy: Bool = false
        on Word
            busy := true
        action finish
            fair
            busy := false
    role Far
        durable open: Bool = false
        durable heard: Bool = false
        action flip
            fair
            open := not open
        on Word
            require open
            heard := true
    liveness Settles
        forall a in Near, b in Far: eventually always (b.heard or not a.busy)
    instance one
        Bad = 1
        Near = 1
        Far = 1
    """
    assert status(text, "Settles") is Status.VIOLATED


# --- links ----------------------------------------------------------------------------------------------

BOTH = """
sort Node
constant weak: Node
message Hi from Node to Node
network lossy, duplicating, reordering
role Node
    fault partition
    fault link where self == weak
    on Hi
        skip
{rest}
instance two
    Node = 2
"""
COME_BACK = "liveness P\n    forall a, b in Node: not a.reaches(b) leads to a.reaches(b)"
DOWN = "define down = size({a in Node | exists b in Node: not a.reaches(b)})\n"


@pytest.mark.parametrize(
    ("rest", "expected"),
    [
        (f"fair heal\n{COME_BACK}\n    assuming no partition\n    assuming no Node.cut Node", Status.VIOLATED),
        (
            f"fair Node.mend Node\n{COME_BACK}\n    assuming no partition\n    assuming no Node.cut Node",
            Status.VIOLATED,
        ),
        (
            f"fair heal\nfair Node.mend Node\n{COME_BACK}\n    assuming no partition\n    assuming no Node.cut Node",
            Status.HOLDS,
        ),
        (DOWN + "step P\n    old(down) == 1 => down <= 1", Status.VIOLATED),
        (DOWN + "invariant P\n    down == 1 => forall b in Node: b.reaches(weak)", Status.HOLDS),
    ],
    ids=["heal mends no link", "mend ends no partition", "both end all", "partition after a cut", "no half partition"],
)
def test_partitions_and_single_links_are_independent(rest, expected):
    assert status(BOTH.format(rest=rest), "P") is expected


def test_a_partition_cuts_a_link_that_only_a_constraint_reads():
    text = """
    sort Node
    sort Client
    message Hi from Node to Node
    network lossy, duplicating, reordering
    role Node
        fault partition
        on Hi
            skip
    role Client
        durable tries: 0..2 = 0
        action retry
            require tries < 2
            tries := tries + 1
    reachable Twice
        exists c in Client: c.tries == 2
    instance two
        Node = 2
        Client = 1
        constraint forall c in Client: c.tries > 0 => exists n in Node: not c.reaches(n)
    """
    assert status(text, "Twice") is Status.REACHED


# --- senders --------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("sender", "noted"), [("", True), ("from Node", False)])
def test_the_verdict_says_that_a_message_without_a_sender_outlives_a_stop(sender, noted):
    text = f"""
    sort Node
    message Hi {sender} to Node
    network synchronous
    role Node
        fault stop
        action go
            send Hi to self
        on Hi
            skip
    instance one
        Node = 1
    """
    assert any("`Hi` has no sender" in note for note in verdict_of(text, deadlock=False).notes) is noted


def test_a_step_that_only_sends_an_unhandled_message_is_taken():
    text = """
    sort Node
    message Log from Node
    network reordering
    role Node
        action log
            fair
            send Log
    liveness Logs
        eventually taken Node.log
    instance one
        Node = 1
    """
    assert status(text, "Logs") is Status.HOLDS


FOOLED = """
sort Node
constant faulty: Set[Node]
message Val(v: 0..1) from Node to Node
network synchronous
role Node
    fault byzantine where self in faulty
    durable fooled: Bool = false
    action tick
        skip
    on Val(m)
        fooled := m.v == 1
initially
    forall n, m in Node: send Val(0) from n to m
invariant I
    forall n in Node: not n.fooled
instance two
    Node = 2
    faulty = {n1}
    allow deadlock
"""

OVERTAKEN = """
sort Src
sort Dst
constant faulty: Set[Src]
message M(v: 0..1) from Src to Dst
message Mark from Src to Dst
network fifo
role Src
    fault byzantine where self in faulty
role Dst
    durable open: Bool = false
    durable got: 0..2 = 0
    on M
        require open and got < 2
        got := got + 1
    on Mark
        open := false
state started: Bool = false
action start(s in Src, d in Dst)
    require not started
    started := true
    d.open := true
    send Mark from s to d
invariant I
    forall d in Dst: d.got < 2
instance one
    Src = 1
    Dst = 1
    faulty = {s0}
    messages <= 3
    allow deadlock
"""


@pytest.mark.parametrize(("text", "steps"), [(FOOLED, 3), (OVERTAKEN, 5)], ids=["rounds", "fifo"])
def test_a_lie_does_not_wait_for_a_message_from_outside_of_roles(text, steps):
    assert len(result(verdict_of(text), "I").trace.steps) == steps


def test_a_fair_run_does_not_stop_before_an_unhandled_message_is_sent():
    text = """
        sort Node
        message M to Node
        network reordering
        action tell(n in Node)
            fair
            send M to n
        liveness L
            eventually false
        instance one
            Node = 1
        """
    assert [step.action for step in result(verdict_of(text), "L").trace.steps] == ["tell"]


def test_a_lie_that_a_property_watches_does_not_wait_for_another_one():
    text = """
sort B
network fifo
sort C
message Up(v: 0..2) from B to C
role B
    fault byzantine where true
role C
    durable x: 0..4 = 0
    on Up
        require x < 3
        x := x + 1
action give_up(c in C)
    fair
    require c.x == 1 or c.x == 2
    c.x := 4
liveness L
    forall c in C: c.x == 1 leads to taken B.lie Up or give_up
instance i
    B = 1
    C = 1
"""
    assert status(text, "L") is Status.VIOLATED
