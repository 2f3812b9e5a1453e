"""In a `breaking` network, what a node sends before a `sync` can arrive before it crashes there."""

from typing import NamedTuple

import pytest
from quorate.check.engines import engine
from quorate.language.load import reload
from quorate.prove.validation.simulation import validate_network
from quorate.report.text.trace import event_text
from quorate.search.check import check
from quorate.verdict import Status

from tests.edits import replaced
from tests.language.typed import spec

EARLY = """
spec Early
sort Store
sort Client
message Ack from Store to Client
network fifo, breaking
role Store
    {fault}
    durable saved: Bool = false
    buffered saved
    procedure answer(c in Client)
        send Ack to c
    action write(c in Client)
        require not saved
        saved := true
        {first}
        {second}
role Client
    durable got: Bool = false
    on Ack
        got := true
invariant Saved
    forall s in Store, c in Client: c.got => s.saved
instance one
    Store = 1
    Client = 1
    crashes <= 1
    allow deadlock
"""


def explored(text, name="interpreter"):
    of = spec(text)
    return check(of, of.instances[0], engine=engine(name))


@pytest.mark.parametrize("send", ["send Ack to c", "send Ack to each d in Client", "answer(c)"])
@pytest.mark.parametrize("fault", ["fault crash", "fault stop"])
def test_an_answer_before_the_sync_is_found(fault, send):
    (violation,) = explored(EARLY.format(fault=fault, first=send, second="sync")).violations
    crash, receipt = violation.trace.steps
    assert event_text(crash).endswith("keeps old connections = true") and len(crash.sent) == 1
    assert event_text(receipt) == "c0 on Ack from s0"


@pytest.mark.parametrize("lines", [("sync", "send Ack to c"), ("send Ack to c after sync", "sync")])
def test_an_answer_after_the_sync_is_safe(lines):
    assert not explored(EARLY.format(fault="", first=lines[0], second=lines[1])).violations


# --- a model in which the node really waits in the sync ---------------------------------------------

TALK = """
spec Talk
sort Store
sort Client
message Say(n: 1..4) from Store to Client
message Echo(n: 1..4) from Client to Store
network fifo, breaking
role Store
    durable done: 0..2 = 0
    durable echoes: Set[1..4] = {}
    action greet(c in Client)
        require done == 0
        done := 1
        send Say(1) to c
    action write(c in Client)
        require done == 1
        done := 2
        send Say(2) to c
        send Say(3) to c
        sync
    on Echo(m)
        echoes := echoes union {m.n}
    on restart
        send Say(4) to each c in Client
role Client
    durable heard: Set[1..4] = {}
    on Say(m)
        heard := heard union {m.n}
        send Echo(m.n) to m.from
instance one
    Store = 1
    Client = 1
    crashes <= 1
    allow deadlock
"""


class Talk(NamedTuple):
    done: int = 0
    waits: bool = False
    crashed: bool = False
    said: tuple[int, ...] = ()
    echoed: tuple[int, ...] = ()
    heard: frozenset[int] = frozenset()
    echoes: frozenset[int] = frozenset()


def successors(s):
    if not s.crashed:
        yield s._replace(crashed=True, waits=False, said=(4,), echoed=())
    if s.said:
        yield s._replace(said=s.said[1:], heard=s.heard | {s.said[0]}, echoed=(*s.echoed, s.said[0]))
    if s.waits:
        yield s._replace(waits=False)
        return
    if s.done < 2:
        yield s._replace(done=s.done + 1, said=s.said + ((1,), (2, 3))[s.done], waits=s.done == 1)
    if s.echoed:
        yield s._replace(echoed=s.echoed[1:], echoes=s.echoes | {s.echoed[0]})


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_the_nodes_receive_the_same_as_if_one_waited_in_the_sync(name):
    seen, todo = {Talk()}, [Talk()]
    while todo:
        new = set(successors(todo.pop())) - seen
        seen |= new
        todo += new
    views = {(s.done, s.heard, s.echoes) for s in seen}
    assert (2, frozenset({1, 2, 4}), frozenset({4})) in views  # the break loses `Say(3)` and `Echo(2)`
    cases = [
        f"(s.done == {done} and c.heard == {set(heard) or '{}'} and s.echoes == {set(echoes) or '{}'})"
        for done, heard, echoes in views
    ]
    claims = f"invariant Only\n    forall s in Store, c in Client: {' or '.join(cases)}\n"
    claims += "".join(f"reachable R{i}\n    exists s in Store, c in Client: {case}\n" for i, case in enumerate(cases))
    verdict = explored(TALK + claims, name)
    assert not verdict.violations
    assert sum(p.status is Status.REACHED for p in verdict.properties) == len(views)


def test_a_run_shows_the_messages_of_the_restart_at_the_break():
    text = replaced(TALK, ("        sync\n", "        sync\n        done := 0\n    fault crash where done == 2\n"))
    claim = "invariant Gap\n    forall c in Client: c.heard != {1, 2, 4}\n"
    (violation,) = explored(text + "    messages <= 4\n" + claim).violations
    sent = {step.action: len(step.sent) for step in violation.trace.steps if step.node == "s0"}
    assert sent == {"Store.greet": 1, "Store.crash in write": 2, "Store.break connections": 1}


def test_the_network_of_proofs_has_these_runs():
    declared = spec(TALK)
    assert validate_network(declared, reload(declared, "set")) > 0


# --- a handler that waits, and has sent nothing ------------------------------------------------------

RELAY = """
spec Relay
sort A
sort B
sort C
message Ask(n: 1..2) from B to A
message Tell(n: 1..2) from A to C
message Hello from B to C
network fifo, breaking
role A
    durable got: Set[1..2] = {{}}
    durable half: Bool = false
    on Ask(m)
        require not half
        got := got union {{m.n}}
        half := true
        sync
        half := false
    on restart
        send Tell(2) to each c in C
role B
    {fault}
    on restart
        send Ask(2) to each a in A
        send Hello to each c in C
role C
    durable heard: 0..999 = 0
    on Tell(m)
        heard := 10 * heard + m.n
    on Hello
        heard := 10 * heard + 3
initially
    forall a in A, b in B: send Ask(1) from b to a
    forall a in A, c in C: send Tell(1) from a to c
instance one
    A = 1
    B = 1
    C = 1
    crashes <= {crashes}
    partitions <= 1
    allow deadlock
"""


class Relay(NamedTuple):
    crashes: int
    asks: tuple[int, ...] = (1,)
    tells: tuple[int, ...] = (1,)
    hello: bool = False
    got: frozenset[int] = frozenset()
    half: bool = False
    waits: bool = False
    heard: int = 0


def relay_successors(s):
    if s.crashes:
        yield s._replace(crashes=s.crashes - 1, waits=False, asks=(), tells=(2,))
        yield s._replace(crashes=s.crashes - 1, asks=(2,), hello=True)
    if s.waits:
        yield s._replace(waits=False, half=False)
    elif s.asks and not s.half:
        yield s._replace(asks=(), got=s.got | {*s.asks}, half=True, waits=True)
    if s.tells:
        yield s._replace(tells=(), heard=10 * s.heard + s.tells[0])
    if s.hello:
        yield s._replace(hello=False, heard=10 * s.heard + 3)


@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
@pytest.mark.parametrize("crashes", [1, 2])
@pytest.mark.slow
def test_the_sender_can_crash_while_a_handler_waits(crashes, name):
    seen, todo = {Relay(crashes)}, [Relay(crashes)]
    while todo:
        new = set(relay_successors(todo.pop())) - seen
        seen |= new
        todo += new
    views = {(s.got, s.half, s.heard) for s in seen if not s.waits}
    assert ((frozenset({1}), True, 312) in views) == (crashes == 2)
    cases = [
        f"(a.got == {set(got) or '{}'} and a.half == {str(half).lower()} and c.heard == {heard})"
        for got, half, heard in views
    ]
    claims = f"invariant Only\n    forall a in A, c in C: {' or '.join(cases)}\n"
    claims += "".join(f"reachable R{i}\n    exists a in A, c in C: {case}\n" for i, case in enumerate(cases))
    verdict = explored(RELAY.format(fault="", crashes=crashes) + claims, name)
    assert not verdict.violations
    assert sum(p.status is Status.REACHED for p in verdict.properties) == len(views)


@pytest.mark.parametrize("fault", ["fault link", "fault partition"])
def test_a_link_can_fail_while_a_handler_waits(fault):
    claim = (
        "ghost late: Bool = false\n"
        "after C.on Tell(c, m)\n    late := m.n == 1 and (exists a in A, b in B: not b.reaches(a))\n"
        "invariant Early\n    forall a in A: not (a.half and late and 1 in a.got)\n"
    )
    assert explored(RELAY.format(fault=fault, crashes=1) + claim).violations


def test_a_node_that_only_receives_loses_what_is_sent_while_it_waits():
    text = RELAY.format(fault="", crashes=2)
    text = replaced(text, ("    on restart\n        send Tell(2) to each c in C\n", "    fault crash where half\n"))
    text = replaced(text, ("    forall a in A, c in C: send Tell(1) from a to c\n", ""))
    text = replaced(text, ("    on Tell(m)\n        heard := 10 * heard + m.n\n", ""))
    claim = "invariant Kept\n    forall a in A: sent Ask(2) to a => 2 in a.got or flying Ask(2) to a\n"
    (violation,) = explored(text + claim).violations
    assert [step.action for step in violation.trace.steps] == ["A.crash in Ask", "B.crash", "A.break connections"]
    declared = spec(text)
    assert validate_network(declared, reload(declared, "set")) > 0


def test_an_action_outside_of_roles_can_disable_a_step_that_waits():
    text = replaced(RELAY.format(fault="", crashes=1), ("require not half", "require not half and open"))
    text = replaced(text, ("role A\n", "role A\n    durable open: Bool = true\n"))
    text += "action close(a in A, c in C)\n    require c.heard == 0\n    a.open := false\n"
    claim = "invariant Lost\n    forall a in A, c in C: not (a.half and 1 in a.got and not a.open and c.heard == 1)\n"
    assert explored(text + claim).violations


@pytest.mark.parametrize(
    ("member", "line", "stuck"),
    [("", "pick keeps_connections in Bool where false", True), ("durable connections: Bool = false", "skip", False)],
)
def test_the_names_of_a_spec_are_not_those_of_old_connections(member, line, stuck):
    text = f"""
spec Names
sort Node
message M from Node to Node
network fifo, breaking
role Node
    durable got: Bool = false
    {member}
    buffered {"connections" if member else "got"}
    action tell
        {line}
        send M to self
    on M
        got := true
        sync
instance one
    Node = 1
    crashes <= 1
    messages <= 1
"""
    assert [found.name for found in explored(text).violations] == ["Deadlock"] * stuck
