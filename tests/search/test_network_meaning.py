"""The steps that are generated for networks and faults mean what the manual says, also in combination."""

import pytest
from quorate.check.engines import engine
from quorate.verdict import Status

from tests.edits import replaced
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees
from tests.search.exploring import result, verdict_of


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
    found = [verdict_of(text, engine(name), deadlock=False, symmetry=False) for name in ("interpreter", "plain")]
    assert [each.census.states for each in found] == [1 + 3 + 6 + 6] * 2, "each sequence of different messages"


@pytest.mark.slow
def test_the_export_has_the_same_lies_sends_and_links():
    lies = LIES.format(network="fifo", after="", both="copies(flying Vote(true)) == 2")
    sends = ROUNDS.format(send="forall n in Node where quiet(n): send Wake(false) to n")
    for text in (lies, sends, BOTH.format(rest="")):
        assert export_agrees(Case(f"spec T\n{text}")) is None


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
