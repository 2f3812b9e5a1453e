"""The abstraction of a reader, on fair-lossy links and with other fairness. Each failing case is false or undefined."""

from collections import Counter

import pytest

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.search.counter_specs import reader_text
from tests.search.exploring import spec_of
from tests.search.test_abstraction import CHASE, MERGED, compared, holds_abstractly
from tests.search.test_wider_systems import ALL, answer

CLAIM = "forall v in Count: written >= v leads to read >= v"
READER = f"""
type Count = 0..
state written: Count = 0
state read: Count = 0
action write
    written := written + 1
action follow
    fair
    require read < written
    read := read + 1
liveness Ends
    {CLAIM}
instance i
    Count <= 3
    allow deadlock
"""
CATCHES_UP = CLAIM, "assuming no write\n    eventually always read == written"
MOVES = CLAIM, "read < written leads to read > old(read)"
LAGS = "require read <", "require read + 1 <"
JUMPS = "read := read + 1", "read := written"
EXACT = CLAIM, "forall v in Count: written == v leads to read == v"
IN_TURN = "action write", "action write\n    require read == written"
GATE = (
    ("action write", "state up: Bool = false\naction flap\n    fair\n    up := not up\naction write"),
    ("require read", "require up and read"),
)
STRONG = "follow\n    fair", "follow\n    strongly fair"
OPEN = "state written", "constant eager: Bool\nstate written"
WHERE = "    fair\n", "    fair where eager\n"

LINK = """
type Count = 0..
message Row(n: Count) from Writer to Reader
network fair lossy, duplicating, reordering
single role Writer
    durable n: Count = 0
    action write
        n := n + 1
    timeout push
        fair
        send Row(n) to Reader
single role Reader
    durable n: Count = 0
    on Row(m)
        n := max(n, m.n)
liveness Ends
    forall v in Count: Writer.n >= v leads to Reader.n >= v
instance i
    Count <= 3
    allow deadlock
"""
RESTS = "liveness Ends", "liveness Ends\n    assuming no Writer.write"
SPLITS = "single role Writer", "fair heal\nsingle role Writer\n    fault partition"


def stride(amount):
    return ("state ahead", f"define Stride = {amount}\nstate ahead"), ("last := ahead", "last := ahead + Stride")


HOLDING = {
    "goal_about_a_step": (READER, MOVES),
    "strict_premise_and_goal": (READER, (">= v", "> v")),
    "exact_goal": (READER, EXACT, IN_TURN),
    "writer_ends": (READER, CATCHES_UP),
    "strong_fairness": (READER, *GATE, STRONG),
    "open_constant": (READER, OPEN, WHERE, ("leads to", "and eager leads to")),
    "recurrence": (READER, ("    fair\n", ""), (CLAIM, f"assuming always eventually read >= written\n    {CLAIM}")),
    "initial_values": (READER, ("written: Count = 0", "written: Count = 1")),
    "repeated_message": (LINK, RESTS),
    "partitions_end": (LINK, RESTS, SPLITS, ("    forall", "    assuming no partition\n    forall")),
    "losses_end": (MERGED, ("reordering", "lossy, reordering"), ("Ends", "Ends\n    assuming no lose Job")),
    "named_stride": (CHASE, *stride("1")),
}
FAILING = {
    "last_row_is_left": (READER, LAGS),
    "last_step_is_left": (READER, MOVES, LAGS),
    "strict_goal": (READER, ("read >= v", "read > v")),
    "skipped_position": (READER, EXACT, JUMPS),
    "earlier_position": (READER, IN_TURN, ("read >= v", "read == v")),
    "goal_is_false_for_zero": (READER, ("read >= v", "read >= v and false")),
    "one_of_the_names": (READER, ("forall v", "forall b in Bool, v"), ("read >= v", "read >= v and not b")),
    "reader_is_not_bounded": (READER, CATCHES_UP, ("    require read < written\n", "")),
    "map_without_keys": (
        READER,
        ("action write", "constant N: 0..1\nstate marks: Map[1..N, Count] = []\naction write"),
        ("action follow", "action put(k in 1..N)\n    marks[k] := 1\naction follow"),
        (CLAIM, "assuming no put\n    eventually always read < 1"),
        ("Count <= 3", "Count <= 3\n    N = 0"),
        ("write\n", "write\n    fair\n"),
    ),
    "undefined_premise": (READER, ("leads to", "and 10 / (7 - v) > 0 leads to")),
    "undefined_goal": (
        READER,
        ("action write", "state s: 0..1 = 1\naction drop\n    require written > read + 1\n    s := 0\naction write"),
        ("read := read + 1", "read := written\n    s := 1"),
        ("read >= v", "read >= v and 1 / s == 1"),
    ),
    "weak_fairness": (READER, *GATE),
    "open_constant": (READER, OPEN, WHERE),
    "old_recurrence": (
        CHASE,
        ("require behind == last", "require not done"),
        ("eventually done", "assuming always eventually behind < last\n    eventually false"),
    ),
    "each_message_is_new": (LINK,),
    "each_named_message_is_new": (LINK, ("send Row(n)", "let k = n\n        send Row(k)")),
    "partitions_recur": (LINK, RESTS, SPLITS),
    "negative_stride": (CHASE, *stride("-1")),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", HOLDING)
def test_a_correct_design_holds(name):
    assert holds_abstractly(spec_of(replaced(*HOLDING[name])))


@pytest.mark.slow
@pytest.mark.parametrize("name", FAILING)
def test_a_broken_twin_does_not_hold(name):
    assert not holds_abstractly(spec_of(replaced(*FAILING[name])))


COMPILED = pytest.param("plain", marks=[pytest.mark.compiler, pytest.mark.slow])


@pytest.mark.parametrize("engine", ["interpreter", "evaluator", COMPILED])
def test_each_engine_follows_a_reader_on_fair_links(engine):
    assert answer(replaced(LINK, RESTS), engine) == ALL


@pytest.mark.costly
@pytest.mark.slow
def test_random_readers_that_hold_abstractly_are_not_violated():
    answers = Counter(compared(seed, reader_text) for seed in range(200 if THOROUGH else 5))
    assert answers[True] and answers[False]
