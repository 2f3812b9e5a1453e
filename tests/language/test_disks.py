"""Disks and restarts: their states, crashes within steps, proofs about them, and their errors."""

from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest
from quorate.check.engines import engine
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.report.text.trace import event_text
from quorate.search.check import check
from quorate.source import SpecError
from quorate.verdict import Assurance, Status, Verdict

from tests.edits import replaced
from tests.language.typed import action, diagnostics, loaded, problems, spec

SET = "lossy, duplicating, reordering"
MIRROR = (Path(__file__).parent / "mirror.spec").read_text()


def mirror(network: str = SET) -> str:
    return replaced(MIRROR, (SET, network))


def explored(text: str, name: str = "interpreter") -> Verdict:
    of = spec(text)
    return check(of, of.instances[0], engine=engine(name))


def run(text: str) -> list[str]:
    """The events of the run that violates a property."""
    (violation,) = explored(text).violations
    return [event_text(step) for step in violation.trace.steps]


# --- an independent model of `mirror.spec` ----------------------------------------------------------


class Both(NamedTuple):
    """The state of the writer, then of the mirror. Messages are their indices."""

    last: int = 0
    last_on_disk: int = 0
    found: int = 0
    waiting: tuple[int, ...] = ()
    known: int = 0
    known_on_disk: int = 0
    sealed: int = 0
    transit: tuple[int, ...] = ()
    sent: frozenset[int] = frozenset()
    crashes: int = 0
    old_connections: bool = False


def successors(s: Both, network: str) -> Iterator[Both]:
    def added(messages: tuple[int, ...], new: int) -> tuple[int, ...]:
        more = (*messages, new)
        return more if "fifo" in network else tuple(sorted(set(more) if network == SET else more))

    def taken(messages: tuple[int, ...]) -> Iterator[tuple[int, tuple[int, ...]]]:
        for i, index in enumerate(messages[:1] if "fifo" in network else messages):
            yield index, messages[:i] + messages[i + 1 :]

    def send(s: Both, index: int) -> Both:
        return s._replace(transit=added(s.transit, index), sent=s.sent | {index})

    def crashed(s: Both) -> Both:
        return s._replace(crashes=s.crashes + 1, transit=() if "breaking" in network else s.transit)

    def mirror_crashes(s: Both) -> Iterator[Both]:
        for known in (s.known, s.known_on_disk) if s.crashes < 2 and not s.old_connections else ():
            yield crashed(s)._replace(known=known, known_on_disk=known)

    if s.last < 2:
        yield s._replace(last=s.last + 1, waiting=added(s.waiting, s.last + 1))
    yield s._replace(last_on_disk=s.last)
    yield s._replace(old_connections=False, transit=()) if s.old_connections else s._replace(known_on_disk=s.known)
    for index, rest in taken(s.waiting):
        yield send(s._replace(waiting=rest, last_on_disk=s.last), index)
    for index, rest in taken(() if s.old_connections else s.transit):
        received = s._replace(transit=s.transit if network == SET else rest, known=max(s.known, index))
        if s.sealed < index:
            yield from mirror_crashes(received)
            if "breaking" in network:
                yield from (each._replace(old_connections=True) for each in mirror_crashes(received))
            received = received._replace(known_on_disk=received.known, sealed=index)
        yield received
    yield from mirror_crashes(s)
    for last in (s.last, s.last_on_disk) if s.crashes < 2 else ():
        back = crashed(s)._replace(last=last, last_on_disk=last, found=last, waiting=())
        yield send(back, last) if last else back


def states(network: str) -> int:
    seen, todo = {Both()}, [Both()]
    while todo:
        new = set(successors(todo.pop(), network)) - seen
        seen |= new
        todo += new
    return len(seen)


@pytest.mark.parametrize(
    ("network", "name"),
    [
        *((network, "interpreter") for network in (SET, "reordering", "fifo", "fifo, breaking")),
        *(pytest.param(network, "plain", marks=pytest.mark.slow) for network in (SET, "fifo, breaking")),
    ],
)
def test_the_states_are_those_of_an_independent_model(network: str, name: str) -> None:
    verdict = explored(mirror(network), name)
    assert verdict.assurance is Assurance.EXHAUSTIVE and not verdict.violations
    assert verdict.census.states == states(network)


def test_the_example_has_no_warnings() -> None:
    assert [loaded(mirror(network)).warnings for network in (SET, "fifo")] == [(), ()]


# --- proofs -----------------------------------------------------------------------------------------


def unproved(text: str) -> set[str]:
    verdict = prove(spec(text), ProofOptions(timeout=60, explore=0.0, cache=False))
    return {p.name for p in verdict.properties if p.kind != "reachable" and p.status is not Status.HOLDS}


@pytest.mark.slow
def test_a_protocol_with_a_disk_is_proved() -> None:
    assert not unproved(mirror("fifo"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "false"),
    [
        (
            " after sync",
            "\n    action idle\n        require false\n        send Stored(0) to self after sync",
            "SentIsStored",
        ),
        ("sync known\n            sealed := i", "sealed := i\n            sync known", "SealedIsKnown"),
    ],
    ids=["the message does not wait", "only a crash within the step violates it"],
)
def test_a_false_property_is_found_and_not_proved(old: str, new: str, false: str) -> None:
    text = replaced(MIRROR, (old, new))
    assert false in unproved(text)
    assert explored(text + f"    check {false}\n").violations


# --- crashes within steps ---------------------------------------------------------------------------

STEPS = """
spec Steps
sort Node
message Done from Node
network lossy, duplicating, reordering
role Node
    durable a: Bool = false
    durable b: Bool = false
    {members}
    timeout go
        require not a
{body}
invariant Claim
    forall n in Node: {claim}
instance one
    Node = 1
    allow deadlock
"""


def steps(body: str, claim: str = "true", members: str = "", limits: str = "") -> str:
    lines = "\n".join(f"        {line}" for line in body.split("; "))
    return STEPS.format(body=lines, claim=claim, members=members.replace("; ", "\n    ")) + f"    {limits}\n"


def test_a_crash_separates_durable_writes_only_at_a_sync() -> None:
    assert not explored(steps("a := true; b := true", "n.a == n.b", "volatile c: Bool = false")).violations
    assert run(steps("a := true; sync; b := true", "n.a == n.b")) == ["n0 crashes in go and restarts"]
    assert run(steps("a := true; sync; b := true", "n.a == n.b", "fault stop")) == ["n0 stops in go"]


@pytest.mark.parametrize("limit", ["crashes <= 0", "timeouts <= 0"])
def test_a_crash_within_a_timeout_counts_as_both(limit: str) -> None:
    assert explored(steps("a := true; sync; b := true", "n.a == n.b", limits=limit)).violations == ()


def test_the_condition_of_a_fault_applies_at_the_sync() -> None:
    assert not explored(steps("a := true; sync; b := true", "n.a == n.b", "fault crash where not a")).violations


def test_a_message_before_a_sync_is_sent_even_if_the_writes_are_lost() -> None:
    claim = "sent Done() from n => n.a"
    assert run(steps("a := true; send Done; sync", claim, "buffered a")) == ["n0 crashes in go and restarts"]
    assert not explored(steps("a := true; sync; send Done", claim, "buffered a")).violations


@pytest.mark.parametrize(("members", "torn"), [("buffered a, b", False), ("buffered a; buffered b", True)])
@pytest.mark.parametrize("claim", ["n.a => n.b", "n.b => n.a"])
def test_only_the_fields_of_one_line_reach_the_disk_together(members: str, torn: bool, claim: str) -> None:
    assert bool(explored(steps("a := true; b := true; sync", claim, members)).violations) is torn


def test_each_sync_of_a_step_is_a_place_for_a_crash() -> None:
    text = steps(
        "a := true; if b;     sync; else;     sync;     b := true;     sync;     a := false", "not (n.a and n.b)"
    )
    assert run(text) == ["n0 crashes in go at sync 3 and restarts"]


def test_the_name_of_a_crash_includes_those_within_steps() -> None:
    more = """
ghost crashed: Bool = false
after Node.crash
    crashed := true
liveness Ends
    assuming no Node.crash
    eventually true
proof Claim by Node.crash from Claim
"""
    text = steps("a := true; sync; b := true", "n.a == n.b or crashed") + more
    of = spec(text)
    assert of.liveness[0].excluded == tuple(p.action for p in of.step_proofs) == ("Node.crash", "Node.crash in go")
    assert not explored(text).violations


# --- messages that wait -----------------------------------------------------------------------------


@pytest.mark.parametrize(("where", "safe"), [("", True), (" where a", True), (" where b", False)])
def test_a_line_of_the_role_makes_its_messages_wait(where: str, safe: bool) -> None:
    text = steps("a := true; send Done", "sent Done() from n => n.a", f"buffered a; send Done after sync{where}")
    assert bool(explored(text).violations) is not safe


def test_a_run_shows_the_message_that_leaves_and_the_writes_that_are_kept() -> None:
    text = replaced(mirror(), ("instance", "invariant Sealed\n    forall n in Node: n.sealed == n.known\ninstance"))
    assert run(text) == [
        "n0 write",
        "n0 send Stored(index: 1) to n1",
        "n1 crashes in Stored(index: 1) from n0 and restarts with keeps_known = true",
    ]


@pytest.mark.parametrize("network", ["reordering", "fifo"])
def test_messages_that_wait_count_toward_the_limit(network: str) -> None:
    text = replaced(mirror(network), ("crashes <= 2", "crashes <= 0\n    check One\n    messages <= {}"))
    text = replaced(text, ("instance", "invariant One\n    size(writer.queued(Stored)) < 2\ninstance"))
    assert [bool(explored(replaced(text, ("<= {}", f"<= {most}"))).violations) for most in (1, 2)] == [False, True]


REPLIES = """
spec Replies
sort Node
message Ack from Node to Node
message Done from Node to Node
network {network}
role Node
    durable writes: 0..3 = 0
    buffered writes
    action write
        require writes < 2
        writes := writes + 1
        send Ack to self after sync
    action close
        require writes == 2
        writes := 3
        send Done to self after sync
    on Done
        skip
    {handler}
ghost late: 0..3 = 0
after Node.send Ack(n, m)
    if n.writes >= 2
        late := late + 1
invariant Claim
    {claim}
instance one
    Node = 1
    crashes <= 0
    allow deadlock
"""
HANDLER = "on Ack\n        skip"


@pytest.mark.parametrize("network", ["reordering", "fifo"])
def test_a_ghost_update_counts_equal_messages_only_if_a_role_handles_them(network: str) -> None:
    assert explored(REPLIES.format(network=network, handler=HANDLER, claim="late <= 1")).violations
    with pytest.raises(SpecError, match="no role handles `Ack`"):
        loaded(REPLIES.format(network=network, handler="", claim="late <= 1"))


@pytest.mark.parametrize("handler", ["", HANDLER])
def test_messages_that_wait_keep_their_order_if_a_role_handles_them(handler: str) -> None:
    text = REPLIES.format(network="fifo", handler=handler, claim="sent Done => sent Ack")
    text = replaced(text, ("after Node.send Ack(n, m)\n    if n.writes >= 2\n        late := late + 1\n", ""))
    assert bool(explored(text).violations) is not bool(handler)


# --- names and errors -------------------------------------------------------------------------------


def test_the_new_words_are_still_names() -> None:
    text = """
spec Names
sort Node
enum Phase = queued, idle
message restart from Node to Node
network fifo
role Node
    durable sync: Bool = false
    durable buffered: Phase = idle
    durable after: Node = self
    define synced(x in Bool) = not x
    buffered sync, buffered
    on restart(m)
        if sync
            sync sync
        buffered := queued
        sync := synced(sync)
        send restart to after after sync
"""
    assert action(spec(text), "Node.on restart").kind == "on"


@pytest.mark.parametrize(
    ("members", "body", "expected"),
    [
        ("buffered c", "skip", "Q0201 unknown field `c`"),
        ("volatile c: Bool = false; buffered c", "skip", "Q0430 `c` is not a durable field"),
        ("durable c: Bool = any; buffered c", "skip", "Q0430 `c` starts with `any` value"),
        ("buffered a; buffered b, a", "skip", "Q0202 `a` is buffered twice"),
        ("buffered a", "sync b", "Q0430 `b` is not buffered"),
        ("buffered a", "a := synced(b)", "Q0430 `synced(b)` does not read a buffered field"),
        ("buffered a", "sync; require b", "Q0403 `require` must come before `sync`"),
        ("", "; ".join(["sync"] * 33), "Q0430 `Node.go` has more than 32 syncs"),
        ("", "send Done after sync", "Q0431 `Done` waits for a sync, but `Node` has no buffered fields"),
        ("buffered a; send Done after sync", "skip", "Q0431 `Node` does not send `Done`"),
        ("buffered a; send Don after sync", "skip", "Q0208 unknown message `Don`"),
        ("buffered a", "a := queued(Done) == {}", "Q0431 `Done` never waits for a sync"),
        ("on restart;     require a", "skip", "Q0432 `require` is not allowed in `on restart`"),
        ("procedure p;     sync; on restart;     p()", "skip", "Q0432 `sync` is not allowed in `on restart`"),
        ("on restart(m);     skip", "skip", "Q0432 `on restart` has no parameter"),
        ("fault stop; on restart;     skip", "skip", "Q0432 a `Node` never restarts"),
        ("on restart;     skip; on restart;     skip", "skip", "Q0202 `on restart` is declared twice"),
        ("volatile c: Bool = a; volatile d: Bool = c", "skip", "Q0409 an initial value cannot depend on `c`"),
        ("durable c: Bool = any; volatile d: Bool = c", "skip", "Q0409 an initial value cannot depend on `c`"),
        ("buffered a; volatile c: Bool = synced(a)", "skip", "Q0409 an initial value cannot depend on the state"),
        ("buffered a; define d = synced(a); volatile c: Bool = d", "skip", "Q0409 an initial value cannot depend on"),
        ("on crash;     skip", "skip", "or write `on restart`"),
        ("", "sync()", "write `sync` or `sync field`, without parentheses"),
        ("durable c: Bool = a", "skip", "Q0409 an initial value cannot depend on the state"),
    ],
    ids=lambda value: value[:40],
)
def test_errors(members: str, body: str, expected: str) -> None:
    (found,) = problems(steps(body, members=members))
    assert expected in found


@pytest.mark.parametrize(("statement", "code"), [("sync", "Q0430"), ("send Done from n after sync", "Q0431")])
def test_only_nodes_have_a_disk(statement: str, code: str) -> None:
    text = steps("skip", members="buffered a") + f"action outside(n in Node)\n    {statement}\n"
    assert [d.code for d in diagnostics(text)] == [code]


@pytest.mark.parametrize(("last", "codes"), [("a", ["Q0430"]), ("false", []), ("synced(a)", [])])
def test_synced_around_a_recursive_call_must_not_change_it(last: str, codes: list[str]) -> None:
    text = f"""spec S
sort Node
role Node
    durable a: Bool = false
    buffered a
    define f(k in Int): Bool = if k == 0 then {last} else synced(f(k - 1) or a)
        decreases k
"""
    assert [d.code for d in diagnostics(text)] == codes
