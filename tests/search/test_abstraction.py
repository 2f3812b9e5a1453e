"""The abstraction of counters and messages. A check tries it only without a violation, so these tests ask it."""

from collections import Counter
from dataclasses import replace

import pytest
from quorate.language.load import load
from quorate.language.passes.pipelines import prepare_for_liveness
from quorate.search.liveness.proving.abstraction.check import WORK, Failure, try_abstractions
from quorate.support.budget import UNLIMITED

from tests.catalogue import ROOT, THOROUGH
from tests.edits import replaced
from tests.search.counter_specs import counter_text
from tests.search.exploring import first, spec_of
from tests.search.test_wider_systems import ALL, VIOLATED, WITHOUT_WIDER, answer


def holds_abstractly(spec, work=1_000_000):
    """Whether an abstraction satisfies each liveness property."""
    decls = (replace(first(spec), only=(each.name,), limits=()) for each in spec.liveness)
    return not any(try_abstractions(prepare_for_liveness(spec, decl), decl, UNLIMITED, work=work) for decl in decls)


def compared(seed, text_of=counter_text):
    """Whether a random spec holds abstractly. Then no run may violate it, within its bounds or beyond them."""
    text = text_of(seed)
    holds = holds_abstractly(spec_of(text))
    assert holds_abstractly(spec_of(text_of(seed, as_order=True))) == holds, f"as an order:\n{text}"
    if holds:
        with WITHOUT_WIDER:
            assert answer(text) != VIOLATED, text
    return holds


@pytest.mark.slow
def test_random_specs_that_hold_abstractly_are_not_violated():
    answers = Counter(map(compared, range(600 if THOROUGH else 8)))
    assert answers[True] and answers[False]


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(
    "design",
    [
        "outbox_offline_sync",
        "queue_batch_linger",
        "election_terms",
        "lease_clock",
        "election_witness_pair",
        "lease_cache_recall",
        "outbox_cumulative_ack",
        "queue_tenant_rotation",
        "upload_resume",
        "lease_service_registry",
        "outbox_coalesced_index",
        "outbox_ordered_relay",
        "outbox_stream",
        "queue_credit_flow",
        "queue_delayed_jobs",
        "retry_circuit_breaker",
        "retry_idempotent_payment",
        "retry_wound_wait",
    ],
)
def test_a_design_holds_abstractly_and_its_mutant_does_not(design):
    specs = (load(ROOT / "bench" / "live_designs" / "seen" / f"{design}{end}.spec").spec for end in ("", "_broken"))
    assert [holds_abstractly(each, WORK) for each in specs] == [True, False]


SWITCHES = """
sort Switch
type Count = 0..
state flips: Count = 0
state up: Map[Switch, Bool] = [s in Switch -> false]
state done: Bool = false
action flip(s in Switch)
    up[s] := true
    flips := flips + 1
action finish
    fair
    done := true
liveness Finishes
    eventually done
instance many
    Switch = 30
    Count <= 2
"""


@pytest.mark.costly
@pytest.mark.slow
def test_an_attempt_that_still_grows_after_half_of_its_work_ends():
    spec, reports = spec_of(SWITCHES), []
    decl = replace(first(spec), only=("Finishes",))
    assert (
        try_abstractions(prepare_for_liveness(spec, decl), decl, UNLIMITED, reports.append, 200_000) is Failure.COSTLY
    )
    assert 0.2 < reports[-1].used < 0.4
    assert holds_abstractly(spec_of(replaced(SWITCHES, ("= 30", "= 7"))), 200_000)


BACKLOG = """
type Count = 0..
state backlog: Count = 9
action submit
    backlog := backlog + 1
action take
    fair
    require backlog > 0
    backlog := backlog - 1
liveness Ends
    assuming no submit
    always eventually backlog == 0
instance i
    Count <= 10
"""

LANES = """
sort Lane
type Count = 0..
state backlog: Map[Lane, Count] = [l in Lane -> 0]
action submit(l in Lane)
    backlog[l] := backlog[l] + 1
action take(l in Lane)
    fair
    require backlog[l] > 0
    backlog[l] := backlog[l] - 1
liveness Ends
    assuming no submit
    always eventually forall l in Lane: backlog[l] == 0
instance i
    Lane = 2
    Count <= 2
"""

WAVES = """
type Count = 0..
state backlog: Count = 0
state phase: 0..5 = 0
action submit
    backlog := backlog + 1
action wave
    fair
    phase := (phase + 1) % 6
    if phase >= 3
        backlog := backlog + 1
    elif backlog > 0
        backlog := backlog - 1
liveness Ends
    assuming no submit
    always eventually backlog == 0
instance i
    Count <= 4
"""

CHASE = """
type Count = 0..
state ahead: Count = 0
state behind: Count = 0
state last: Count = 0
state done: Bool = false
action run
    fair
    ahead := ahead + 1
action mark
    require behind == last
    last := ahead
action finish
    fair
    let gap = ahead - behind
    require gap >= 2
    done := true
liveness Ends
    eventually done
instance i
    Count <= 4
"""

STAMPS = """
type Count = 0..
message Ping(n: Count) from Node to Node
network reordering
single role Node
    durable n: Count = 0
    durable done: Bool = false
    timeout ping
        fair
        require not done
        n := n + 1
        send Ping(n) to Node
    on Ping(m)
        fair
        done := done or m.n == n
liveness Ends
    assuming slow timeouts
    eventually Node.done
instance i
    Count <= 3
    messages <= 2
    allow deadlock
"""
EARLY = "    assuming slow timeouts\n", ""
ANY_STAMP = "m.n == n", "m.n <= n"
NO_LIMIT = "    messages <= 2\n", ""

QUEUE = """
message Beat from Node to Peer
message Stop from Node to Peer
network fifo
single role Node
    durable stopping: Bool = false
    action beat
        send Beat to Peer
    action finish
        fair
        require not stopping
        stopping := true
        send Stop to Peer
single role Peer
    fault crash
    durable done: Bool = false
    on Beat
        fair
        done := done
    on Stop
        fair
        done := true
liveness Ends
    eventually Peer.done
instance i
    messages <= 2
"""

PICKS = """
type Count = 0..
message Note(t: Count) from A to A
network lossy, duplicating, reordering
single role A
    durable now: Count = 0
    durable flip: Bool = false
    durable done: Bool = false
    action tick
        now := now + 1
        if now == 1
            send Note(0) to A
    action finish
        done := true
    on Note(m)
        pick age in 500..501
        require now > m.t + age
        flip := not flip
liveness Ends
    eventually A.done
instance i
    Count <= 3
    allow deadlock
"""
AUDIT = (
    ("done := true", "pick m in sent Note\n        pick age in 500..501\n        done := now > m.t + age"),
    ("eventually A.done", "eventually always not A.done"),
)
FAIR_CHOICE = "liveness Ends", "fair any A.on Note or A.finish\nliveness Ends"
RECURRING = "liveness Ends", "liveness Ends\n    assuming always eventually taken A.on Note or A.finish"

RESTARTS = (
    ("fifo", "fifo, breaking"),
    ("    fault crash\n", ""),
    ("single role Node\n", "single role Node\n    fault crash\n"),
    ("single role Peer", "    on restart\n        send Beat to Peer\n        send Stop to Peer\nsingle role Peer"),
)

EARLIER = (
    ("action take", "state other: Count = 0\naction add\n    other := other + 1\naction take"),
    ("action submit", "action reset\n    backlog := 0\n    other := 0\naction submit"),
    ("Count = 9", "Count = 0"),
    ("    assuming no submit\n", ""),
    (
        "always eventually backlog == 0",
        "initially true: always not (backlog == 0 and other == 0 and old(backlog > other and other > 5))",
    ),
)

VECTOR = (
    EARLY,
    ("Ping(n: Count)", "Ping(n: Map[Bool, Count])"),
    ("Ping(n) to", "Ping([b in Bool -> if b then n else 0]) to"),
    ("m.n == n", "m.n[true] == n"),
)

MERGED = """
type Count = 0..
message Job(n: Count) from Node to Node
network reordering
single role Node
    durable n: Count = 0
    durable done: Bool = false
    action submit
        fair
        n := n + 1
        send Job(n) to Node
    action cancel
        require n > 0
        n := n - 1
    on Job(m)
        fair
        done := done or m.n > 0
liveness Ends
    eventually Node.done
instance i
    Count <= 3
    allow deadlock
"""

CASES = [
    (PICKS, AUDIT, False),  # the message is forgotten by then
    (PICKS, (FAIR_CHOICE,), False),  # receipts of a forgotten message count
    (PICKS, (RECURRING,), False),
    (QUEUE, RESTARTS, False),  # `Stop` is always in transit, but never at the head for long
    (BACKLOG, EARLIER, False),
    (STAMPS, VECTOR, False),  # one entry is old, and the other one moves
    (MERGED, (), True),
    (MERGED, (("reordering", "lossy, reordering"),), False),  # each one is lost, while others are in transit
    (BACKLOG, (), True),
    (BACKLOG, (("    assuming no submit\n", ""),), False),
    (BACKLOG, (("backlog := backlog - 1", "backlog := backlog - 1\n    backlog := backlog + 1"),), False),
    (BACKLOG, (("backlog == 0", "backlog > 0"),), False),
    (LANES, (), True),
    (WAVES, (), False),
    (CHASE, (), True),
    (CHASE, (("gap >= 2", "gap == 2"),), False),  # the step can miss its time
    (CHASE, (("gap >= 2", "gap >= 2 and behind < last"),), False),  # two old numbers can be equal
    (CHASE, (("gap >= 2", "gap >= 2 and behind == last"),), False),  # or differ
    (CHASE, (("eventually done", "eventually always behind == last"),), False),
    (CHASE, (("eventually done", "eventually always behind != last"),), False),
    (CHASE, (("eventually done", "ahead > last + 1 and behind < last leads to behind == last"),), False),
    (CHASE, (("gap >= 2", "gap % 2 == 0"),), False),
    (STAMPS, (), True),
    (STAMPS, (NO_LIMIT,), True),
    (STAMPS, (EARLY,), False),  # there is always a newest message, but none arrives as the newest
    (STAMPS, (ANY_STAMP,), True),
    (STAMPS, (EARLY, ANY_STAMP, ("reordering", "lossy, reordering")), False),
    (STAMPS, (EARLY, ("fair\n        done", "strongly fair\n        done")), False),
    (STAMPS, (("done or m.n == n", "m.n == n"), ("eventually", "eventually always")), True),
    (STAMPS, (("m.n == n", "m.n < n"), ("eventually Node", "eventually always not Node")), False),
    (QUEUE, (), True),
    (QUEUE, (("fifo", "fifo, breaking"),), False),
    (QUEUE, (("done := done", "require done"),), False),  # the head of the queue blocks it
    (QUEUE, (("fair\n        done := done", "done := done"),), False),
]


@pytest.mark.parametrize(("text", "edits", "holds"), CASES, ids=map(str, range(len(CASES))))
def test_an_abstraction_has_each_real_violation(text, edits, holds):
    assert holds_abstractly(spec_of(replaced(text, *edits))) == holds


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("engine", ["interpreter", "evaluator", pytest.param("plain", marks=pytest.mark.compiler)])
@pytest.mark.parametrize("text", [BACKLOG, CHASE, STAMPS, QUEUE], ids=["backlog", "chase", "stamps", "queue"])
def test_each_engine_tries_the_abstraction(text, engine):
    assert answer(text, engine) == ALL


LATE = """
type Count = 0..
state x: Count = 0
state y: Count = 0
state z: Count = 0
state late: Bool = false
state ok: Bool = false
action climb
    x := x + 1
action notice
    require x > y + 3
    late := true
action finish
    fair
    if late
        z := y - 1
    ok := true
liveness Ends
    eventually ok
instance i
    Count <= 3
    allow deadlock
"""
AS_ORDER = [("type Count = 0..", "order Count from zero"), ("x + 1", "x.next"), ("y + 3", "y.next.next.next")]


def late(use, *, as_order=False):
    text = replaced(LATE, ("z := y - 1", use))
    ordered = text.replace("Count = 0\n", "Count = zero\n").replace("Count <= 3", "Count = 4")
    return spec_of(replaced(ordered, *AS_ORDER) if as_order else text)


@pytest.mark.slow
def test_a_number_that_may_be_negative_beyond_the_bounds_prevents_the_claim():
    assert holds_abstractly(late("z := y")) and holds_abstractly(late("z := y", as_order=True))
    assert not any(holds_abstractly(late(use)) for use in ("z := y - 1", "z := y - x", "z := y + -1"))
    assert not any(holds_abstractly(late(use, as_order=True)) for use in ("z := y.prev", "late := y.prev < x"))


@pytest.mark.slow
def test_a_guess_does_not_read_the_name_that_it_helps_to_pick():
    assert holds_abstractly(late("pick k in 0..1 where (x >= y + k) in {true}"))
    assert not holds_abstractly(late("pick k in 0..1 where (x < y + k) in {true}"))


DOUBLING = """\
type Count = 0..
state made: Count = 0
state used: Count = 0
action make
    made := made + 1
action use
    fair
    require 2 * (made - used) > 1
    used := used + 1
liveness CatchesUp
    made > 0 leads to used > 0
instance small
    Count <= 3
"""
SEEING = """\
order Id from zero
state last: Id = zero
state seen: Set[Id] = {}
action make
    fair
    require forall k in Id: k not in seen
    last := last.next
liveness Starts
    eventually last > zero
instance small
    Id = 3
"""


@pytest.mark.parametrize(
    ("text", "construct", "line"),
    [(DOUBLING, "`2 * (made - used)`", 9), (SEEING, "`k`, which ranges over all values of `Id`", 7)],
    ids=["operation", "name"],
)
def test_an_unsupported_construct_is_named_with_its_line(text, construct, line):
    spec = spec_of(text)
    decl = replace(first(spec), limits=())
    reason = try_abstractions(prepare_for_liveness(spec, decl), decl, UNLIMITED).value
    assert reason == f"does not handle {construct} ({spec.source.name}:{line})"
