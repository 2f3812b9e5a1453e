"""Proofs of liveness with declared networks, retries, unbounded types, several clauses, and needless fairness.

Each proved design has broken twins, which `check` refutes, and which the same ranking must not prove.
"""

from dataclasses import replace

import pytest
from quorate.language import ir
from quorate.language.load import reload
from quorate.prove.kernel import InvalidProof, accept_proof
from quorate.prove.liveness.conditions import find_proof_obstacle
from quorate.prove.liveness.plan import add_liveness_obligations
from quorate.prove.options import Effort
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.prove import build_full_plan
from quorate.prove.validation.validate import validate_plan
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import failed, spec, verdict

RETRY = """spec Retry
message Ask(tag: Bool) from Client to Server
message Answer from Server to Client
network fair lossy, duplicating, reordering
single role Client
    durable done: Bool = false
    durable busy: Bool = false
    action flip
        busy := not busy
    action ask
        fair
        require not done
        send Ask(true) to Server
    on Answer
        done := true
single role Server
    on Ask(m)
        pick delay in Bool
        send Answer to Client
liveness Goal
    eventually Client.done
proof Goal
    decreases {b in Bool | not Client.done}
instance i
    allow deadlock
"""
RETRY_IN_BAG = replaced(RETRY, ("duplicating, ", "")) + "    messages <= 2\n"

QUEUE = """spec Queue
message Data from Client to Server
message Open from Client to Server
network fifo
fair handlers
single role Client
    durable asked: Bool = false
    action ask
        fair
        require not asked
        asked := true
        send Open to Server
        send Data to Server
single role Server
    durable open: Bool = false
    durable done: Bool = false
    on Open
        open := true
    on Data
        require open
        done := true
lemma OnItsWay
    not Client.asked => not flying Data
    Client.asked and not Server.done => flying Data
    Client.asked and not Server.open => flying Open and not ahead(flying Data, flying Open)
liveness Goal
    eventually Server.done
proof Goal
    decreases {b in Bool | not Server.done}, {b in Bool | not Client.asked}, (1..copies(flying Open))
instance i
    allow deadlock
"""
BAG = replaced(QUEUE, ("network fifo", "network reordering"), (" and not ahead(flying Data, flying Open)", ""))

COUNTER = """spec Counter
type Count = 0..
state n: Count = 0
procedure add()
    n := n + 1
action up
    fair
    add()
liveness Goal
    forall k in Count: eventually n >= k
proof Goal
    decreases {i in 0..k | i > n}
instance i
    Count <= 3
"""

DEADLINES = """spec Deadlines
sort Node
type Time = 0..
state now: Time = 0
state ends: Map[Node, Time] = [n in Node -> 2]
state done: Bool = false
action tick
    fair
    now := now + 1
action finish
    fair
    require forall n in Node: ends[n] <= now
    done := true
liveness Goal
    eventually done
proof Goal
    decreases {b in Bool | not done}, {n in Node, i in 0..ends[n] - now | true}
instance i
    Node = 1
    Time <= 3
"""

CLAUSES = """spec Clauses
sort Node
state on: Set[Node] = {}
state done: Bool = false
action start(n in Node)
    fair
    on := on union {n}
action finish
    fair
    done := true
liveness Goal
    forall x in Node: eventually x in on
    forall x in Bool: on != {} leads to done or x
proof Goal
    decreases {b in Bool | x not in on}
proof Goal
    decreases {b in Bool | not done}
instance i
    Node = 2
    allow deadlock
"""

NEEDLESS = """spec Needless
order Tick from zero
state ticks: Tick = zero
state open: Bool = false
state done: Bool = false
action shortcut
    fair
    require open
    done := true
action count
    fair
    require open
    ticks := ticks.next
action toggle
    open := not open
action finish
    fair
    done := true
liveness Goal
    eventually done
proof Goal
    decreases {b in Bool | not done}
instance i
    Tick = 3
"""

PROVED = {
    "retries": RETRY,
    "retries without duplicates": RETRY_IN_BAG,
    "queue": QUEUE,
    "bag": BAG,
    "counter": COUNTER,
    "deadlines": DEADLINES,
    "clauses": CLAUSES,
    "needless fairness": NEEDLESS,
}

ASK, ANSWER = "        send Ask(true) to Server\n", "        send Answer to Client\n"
ONCE = (
    ("    action flip\n        busy := not busy\n", ""),
    (ASK, f"        require not busy\n        busy := true\n{ASK}"),
)
BROKEN = {
    "the request is sent once": replaced(RETRY, *ONCE),
    "the request is sent once into a bag": replaced(RETRY_IN_BAG, *ONCE),
    "the retry is not fair": replaced(RETRY, ("        fair\n", "")),
    "the retry is enabled at times": replaced(RETRY, (ASK, f"        require busy\n{ASK}")),
    "the retry is fair at times": replaced(RETRY, ("        fair\n", "        fair where busy\n")),
    "the enabled retry keeps changing": replaced(RETRY, ("action ask", "action ask(b in {busy})")),
    "only one outcome replies": replaced(RETRY, (ANSWER, f"        if delay\n    {ANSWER}")),
    "the handler refuses the request": replaced(RETRY, (ANSWER, f"        require not m.tag\n{ANSWER}")),
    "the handler is fair for other requests": replaced(RETRY, ("Ask(m)\n", "Ask(m)\n        fair where not m.tag\n")),
    "the reply is taken at times": replaced(RETRY, ("        done :=", "        require busy\n        done :=")),
    "the server can stop": replaced(RETRY, ("role Server\n", "role Server\n    fault stop\n")),
    "a partition can last": replaced(RETRY, ("role Server\n", "role Server\n    fault partition\n")),
    "the queue loses messages": replaced(QUEUE, ("network fifo", "network lossy, fifo")),
    "the head of the queue blocks it": replaced(
        QUEUE, ("Open to Server\n        send Data", "Data to Server\n        send Open")
    ),
    "an early message is dropped": replaced(BAG, ("require open\n        done := true", "done := open")),
    "the counter can start again": replaced(COUNTER, ("liveness", "action reset\n    n := 0\nliveness")),
    "the clock can go back": replaced(DEADLINES, ("liveness", "action reset\n    now := 0\nliveness")),
    "the second clause is false": replaced(CLAUSES, ("finish\n    fair\n", "finish\n")),
    "the first clause is false": replaced(CLAUSES, ("Node)\n    fair\n", "Node)\n")),
    "only the needless steps are fair": replaced(NEEDLESS, ("finish\n    fair\n", "finish\n")),
}


def goal_of(found):
    (result,) = [p for p in found.properties if p.name == "Goal"]
    return result


def checked(text: str) -> Status:
    loaded = spec(text)
    return goal_of(check(loaded, loaded.instances[0], Options(stop_at_first=False))).status


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize("text", PROVED.values(), ids=PROVED)
def test_one_file_is_checked_and_proved(text: str) -> None:
    assert checked(text) is Status.HOLDS
    assert verdict(text).assurance is Assurance.PROVED


@pytest.mark.costly(per_commit=5)
@pytest.mark.slow
@pytest.mark.parametrize("text", BROKEN.values(), ids=BROKEN)
def test_a_broken_twin_is_not_proved(text: str) -> None:
    assert checked(text) is Status.VIOLATED
    assert goal_of(verdict(text, timeout=0.5, effort=Effort(portfolio=False))).status is Status.UNKNOWN


REFUSED = {
    "`i` cannot range over all of it": replaced(COUNTER, ("i in 0..k", "i in Count")),
    "this formula cannot range over all of it": replaced(COUNTER, ("i > n", "(exists j in Count: j > n + i)")),
    "has no proof; write one `proof Goal` for each clause": replaced(
        CLAUSES, ("proof Goal\n    decreases {b in Bool | not done}\n", "")
    ),
    "the premise of one of its clauses": replaced(CLAUSES, ("on != {} leads", "done and not done leads")),
    "proofs do not use retries on `fair lossy, fifo` links": replaced(RETRY, ("duplicating, reordering", "fifo")),
}


@pytest.mark.slow
@pytest.mark.parametrize("reason", REFUSED)
def test_the_result_names_what_a_proof_lacks(reason: str) -> None:
    result = goal_of(verdict(REFUSED[reason], timeout=0.5))
    assert result.status is Status.UNKNOWN
    assert reason in result.message


def test_strong_fairness_of_a_handler_needs_its_message_in_transit() -> None:
    plan = plan_obligations(spec(replaced(RETRY, ("eventually", "always eventually"))))
    (ranking,) = plan.spec.rankings
    strong = replace(ranking, strong=ir.StrongStep("Client.on Answer", (), "Goal", ranking.span))
    plan = replace(plan, spec=replace(plan.spec, rankings=(strong,)))
    assert "`by strong` cannot use `Client.on Answer`" in find_proof_obstacle(plan, plan.spec.liveness[0])


@pytest.mark.costly
def test_a_failed_proof_shows_only_the_unstable_steps_that_it_needs() -> None:
    text = replaced(NEEDLESS, ("finish\n    fair\n", "finish\n    fair\n    require not open\n"))
    assert failed(verdict(text)) == [f"Goal: {step} stays helpful after toggle" for step in ("shortcut", "finish")]


def test_the_kernel_rejects_a_proof_of_liveness_on_the_monotonic_message_set() -> None:
    plan = add_liveness_obligations(plan_obligations(reload(spec(RETRY_IN_BAG), "set")))
    with pytest.raises(InvalidProof, match="other fair runs"):
        accept_proof(plan, (), {}, None)


@pytest.mark.slow
def test_two_steps_on_one_queue_agree_with_the_interpreter() -> None:
    """Whether a handler stays helpful depends on the head of a queue that another step has changed."""
    text = replaced(QUEUE, ("(1..copies(flying Open))", "positions(flying Open), (1..copies(flying Data))"))
    assert validate_plan(build_full_plan(spec(text)), work=400_000).steps > 50
