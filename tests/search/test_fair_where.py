"""`fair where` takes no fairness from rounds, and no duplicates from a crash within a handler."""

from quorate.export.tla import export
from quorate.language.passes.links import has_state_dependent_fairness

from tests.prove.proving import spec

FLIPS = """
spec Flips
sort Node
constant always_fair: Bool
message Ping to Node
network fair lossy, duplicating, reordering
role Node
    durable ready: Bool = false
    durable torn: Bool = false
    durable done: Bool = false
    action flip
        fair
        require ready or torn
        ready := not ready
        torn := false
    on Ping
        fair where {}
        if ready
            done := true
        else
            torn := true
            sync
            torn := false
initially
    forall n in Node: send Ping to n
liveness Rests
    forall n in Node: eventually always n.done or not n.ready
instance one
    Node = 1
    always_fair = true
    allow deadlock
"""


def test_a_constant_is_not_state():
    of = spec(FLIPS.format("always_fair"))
    assert not any(has_state_dependent_fairness(of, action) for action in of.actions)
    varying = spec(FLIPS.format("always_fair and ready"))
    assert [a.qualified for a in varying.actions if has_state_dependent_fairness(varying, a)] == [
        "Node.on Ping",
        "Node.crash in Ping",
    ]


COUNTS = """
spec Counts
sort Node
message Tick to Node
network synchronous
role Node
    durable count: 0..2 = 0
    action step
        {}
        require count < 2
        count := count + 1
        send Tick to self
    on Tick
        {}
        skip
liveness Ends
    forall n in Node: eventually n.count == 2
instance two
    Node = 2
    allow deadlock
"""
STRONG = "strongly fair where count == 1"


def test_the_export_has_both_kinds_of_fairness():
    def counts(line):
        of = spec(COUNTS.format(line, ""))
        text = str(export(of, of.instances))
        return text.count("WF_"), text.count("SF_")

    weak, strong = counts("")
    assert counts(STRONG) == (weak, strong + 1)
