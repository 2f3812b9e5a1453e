"""With default settings, a spec with a real run or a doubt fails in each way in which users check it."""

import pytest

from tests.cli.test_beyond_instances import BOOTS, GIVES_UP
from tests.edits import replaced
from tests.entry_points import WAYS, exit_code, run_through, write_project
from tests.search.test_suspected_runs import backoff

pytestmark = pytest.mark.slow

RING = """spec Ring
order Node
role Node
    durable prev: Node? = none
    action follow
        prev := self
invariant NeverItself
    forall n, m in Node: m < n => n.prev != n
instance small
    Node = 2
"""
GATE = """spec Gate
state is_shut: Bool = any
initially is_shut
    true
action wait
    skip
invariant Anything
    is_shut or not is_shut
"""
ACKS = """spec Acks
sort Disk
message Ack from Disk to Disk
network fifo
role Disk
    durable is_written: Bool = false
    buffered is_written
    action write
        require not is_written
        is_written := true
        send Ack to self after sync
        send Ack to self after sync
ghost acks: 0..2 = 0
after Disk.send Ack(n, m)
    acks := acks + 1
invariant OneAck
    acks < 2
instance small
    Disk = 1
    crashes <= 0
    allow deadlock
"""
LAMP = """spec Lamp
state is_on: Bool = false
action switch_on
    fair
    is_on := true
action switch_off
    is_on := false
liveness Shines
    assuming no switch_off
    eventually always is_on
"""
DARK = """spec Dark
state glows: Bool = false
action wait
    skip
refinement IsLamp of lamp
    is_on = glows
"""
NO_RUN = (
    replaced(LAMP, ("assuming no switch_off", "assuming not is_on\n    assuming no switch_off")) + "instance only\n"
)
JITTER = "spec Jitter" + backoff("pick jitter in 0..delay", "delay := 2 * delay + jitter")

CASES = {
    "a run of the look": (BOOTS, 1, "FewBoots is violated after 3 steps"),
    "a fair run with more crashes": (GIVES_UP, 1, "Up is violated"),
    "an open run": (JITTER, 4, "L may be violated"),
    "no fair run": (NO_RUN, 4, "no fair run satisfies the assumptions"),
    "an abstract liveness property": (DARK, 2, "Q0815"),
    "a field with the name of a neighbour": (RING, 2, "Q0816"),
    "a block with the name of a variable": (GATE, 2, "Q0817"),
    "equal messages": (ACKS, 2, "Q0818"),
}


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("case", CASES)
def test_the_build_fails(tmp_path, case, way):
    text, code, words = CASES[case]
    write_project(tmp_path, {"a.spec": text} | ({"lamp.spec": LAMP} if text is DARK else {}))
    ran = run_through(way, tmp_path, "check", "a.spec")
    assert words in " ".join((ran.out + ran.err).split())
    assert ran.code == (code if code == 2 else exit_code(way, code))  # pytest has 2 for an error of collection


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (DARK + "liveness Shines\n    eventually always glows\n", 1),
        (RING.replace("prev", "leader"), 1),
        (replaced(RING, ("m < n => n.prev != n", "m <= n or n <= m")), 0),
        (replaced(ACKS, ("ghost acks", "    on Ack\n        skip\nghost acks")), 1),
        (replaced(BOOTS, ("    durable epoch", "    fault crash where boots < 2\n    durable epoch")), 0),
    ],
    ids=["stated again", "renamed", "no neighbour", "a handler", "fewer crashes"],
)
def test_each_hint_gives_the_verdict_about_the_design(tmp_path, text, code):
    write_project(tmp_path, {"a.spec": text, "lamp.spec": LAMP})
    assert run_through("command", tmp_path, "check", "a.spec").code == code
