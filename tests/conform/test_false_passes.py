"""Faulty traces that differ from a correct one in a name, a number or an order. Each has its correct neighbour."""

import json
import re
from itertools import permutations

import pytest
from quorate.conform.resolve.map_file import NameMap
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.conform.checking import check, spec_of
from tests.edits import replaced

ACKS = """spec Acks
order Node
message Ok(about: Node) from Node to Node
network lossy, duplicating, reordering
role Node
    durable acked: Map[Node, Bool] = [n in Node -> false]
    action ack(n in Node)
        send Ok(n) to n
    on Ok(m)
        acked[m.from] := true
"""
COUNTER = """spec Counter
sort Node
constant first: Node
enum Fruit = apple, pear
enum Why = busy, stale
message A(x: 0..9) from Node to Node
message B from Node to Node
network fifo
role Node
    durable c: 0..9 = 0
    durable holds: Bool = self == first
    volatile v: Bool = false
    on B
        skip
    action inc
        c := c + 1
    action take
        require not holds
        holds := true
    action select
        if c == 0
            pick r in Fruit
        else
            pick r in Why
    action go(n in Node)
        c := c + 1
        send A(c) to n
        send B to n
        send A(0) to n
    action spread(n in Node)
        send A(0) to n
        send A(1) to each p in Node
    on A(m)
        skip
state g: 0..9 = 0
action tick
    g := g + 1
"""
HEAD = {"trace": 1, "nodes": {"Node": ["a", "b"]}}


def verdict(directory, text, *files, **options):
    found = check(directory, spec_of(text), *files, **options)
    return {Conforms.YES: "in part" if found.not_done else "yes", Conforms.NO: "no"}[found.answer]


RECEIPTS = [
    '"received": "m", "set": {"acked[N9]": true}',
    '"received": "m", "set": {"acked": {"N9": true}}',
    '"received": "m", "is": {"N2.acked[N9]": true}',
    '"received": {"id": "m", "type": "Ok", "from": N9, "to": N2}',
    '"received": {"id": "m", "type": "Ok", "fields": {"from": N9, "to": N2, "about": N2}}',
    '"received": {"type": "Ok", "fields": {"src": "N9"}}',
]


@pytest.mark.parametrize("kind", ["order", "sort"])
@pytest.mark.parametrize("receipt", RECEIPTS)
def test_a_renaming_that_permutes_the_nodes_keeps_the_verdict(tmp_path, kind, receipt):
    spec = spec_of(replaced(ACKS, ("order Node", f"{kind} Node")))
    text = f"""[{{"trace": 1, "nodes": {{"Node": [N0, N1, N2]}}}},
        {{"node": N0, "action": "ack", "args": {{"n": N2}}, "sent": [{{"id": "m", "type": "Ok", "to": N2}}]}},
        {{"node": N2, "action": "on Ok", {receipt}}}]"""
    for names in permutations("012"):
        renaming = NameMap(nodes={name: i for i, name in enumerate(names)}, fields={"src": "from"})
        for sender, answer in (("N0", Conforms.YES), ("N1", Conforms.NO)):
            lines = json.loads(re.sub(r"N(\d)", lambda m, n=names: n[int(m[1])], text.replace("N9", sender)))
            assert check(tmp_path, spec, lines, renaming=renaming).answer is answer


def test_two_names_of_a_node_cannot_have_two_values_in_a_map(tmp_path):
    with pytest.raises(SpecError, match="two values for one key"):
        lines = [{"node": 0, "is": {"acked": {"x": True, "0": False}}}]
        verdict(tmp_path, ACKS, lines, renaming=NameMap(nodes={"x": 0}))


def inc(node, seq, c):
    return {"node": node, "seq": seq, "action": "inc", "set": {"c": c}}


@pytest.mark.parametrize(
    ("lines", "answer"),
    [
        ([inc("a", 1, 1), inc("x", 2, 3)], "no"),
        ([inc("a", 1, 1), inc("x", 2, 2), inc("a", 3, 4)], "no"),
        ([inc("a", 1, 1), inc("x", 3, 3)], "yes"),
        ([inc("a", 1, 1), inc("x", 1, 2)], "yes"),
        ([inc("x", 2, 2), inc("a", 1, 3)], "in part"),
        ([inc("a", 1, 1), inc("a", None, 2), inc("a", 3, 4)], "no"),
        ([inc("a", None, 1), inc("a", 2, 3)], "no"),
        ([inc("a", 1, 1), inc("a", None, 2), inc("a", 4, 4)], "yes"),
        ([inc("a", None, 1), inc("a", 1, 2), inc("a", None, 3), inc("a", 3, 5)], "in part"),
        ([inc("a", 1, 1), {"node": "a", "action": "noise"}, inc("a", 3, 3)], "in part"),
    ],
)
def test_a_line_of_the_trace_is_not_missing(tmp_path, lines, answer):
    assert verdict(tmp_path, COUNTER, lines, renaming=NameMap(nodes={"x": "a"}, ignore={"noise"})) == answer


@pytest.mark.parametrize(("seq", "g", "answer"), [(2, 3, "in part"), (1, 2, "yes"), (1, 3, "no")])
@pytest.mark.parametrize("order", [1, -1])
def test_a_gap_without_a_node_can_be_in_another_file(tmp_path, seq, g, answer, order):
    files = [[{"seq": n, "action": "tick", "set": {"g": value}}] for n, value in ((1, 1), (seq, g))]
    assert verdict(tmp_path, COUNTER, *files[::order]) == answer


@pytest.mark.parametrize(
    ("other", "count", "value", "answer"),
    [
        ("Why", 0, "stale", "no"),
        ("Why", 0, "pear", "yes"),
        ("Why", 1, "pear", "no"),
        ("Why", 1, "stale", "yes"),
        ("0..3", 0, 1, "no"),
        ("Bool", 0, True, "no"),
        ("Node", 0, "a", "no"),
        ("Node", 1, "a", "yes"),
        ("Node", 1, "pear", "no"),
    ],
)
def test_a_picked_value_has_the_type_of_its_own_pick(tmp_path, other, count, value, answer):
    lines = [*[inc("a", None, 1)] * count, {"node": "a", "action": "select", "args": {"r": value}}]
    assert verdict(tmp_path, replaced(COUNTER, ("r in Why", f"r in {other}")), lines) == answer


@pytest.mark.parametrize("nodes", ["ab", "ba"])
@pytest.mark.parametrize(
    ("initial", "read", "answer"),
    [
        ("self == first", {}, "no"),
        ("self == first", {"holds": True}, "yes"),
        ("self != first", {}, "no"),
        ("any", {}, "in part"),
        ("any", {"holds": True}, "yes"),
        ("any", {"holds": False}, "no"),
    ],
)
def test_a_restart_omits_only_the_initial_value_of_its_own_run(tmp_path, nodes, initial, read, answer):
    head = {"trace": 1, "nodes": {"Node": [*nodes]}, "complete": ["holds"]}
    steps = [("take", {"holds": True}), ("crash", {}), ("restart", read)]
    lines = [head, *({"node": "a", "action": name, "set": values} for name, values in steps)]
    assert verdict(tmp_path, replaced(COUNTER, ("self == first", initial)), lines) == answer


def go(*sent, action="go"):
    return {"node": "a", "action": action, "args": {"n": "b"}, "sent": [{"to": "b", **each} for each in sent]}


A, B = {"type": "A"}, {"type": "B"}
NAMED, ZERO = {**A, "id": "m"}, {**A, "id": "m", "fields": {"x": 0}}


@pytest.mark.parametrize("window", [1, 100])
@pytest.mark.parametrize(
    ("events", "answer"),
    [([go(NAMED, B, A)] * 2, "in part"), ([go(NAMED, B, NAMED)], "in part"), ([go(A, B, ZERO)] * 2, "yes")],
)
def test_a_repeated_id_needs_all_fields(tmp_path, events, answer, window):
    assert verdict(tmp_path, COUNTER, [{**HEAD, "constants": {"first": "a"}}, *events], window=window) == answer


@pytest.mark.parametrize(
    ("event", "answer"),
    [
        (go(A, B, A), "yes"),
        (go(B, A, A), "no"),
        (go(A, A, B), "no"),
        (go(ZERO, {**A, "to": None}, action="spread"), "yes"),
        (go({**A, "to": None, "fields": {"x": 1}}, ZERO, action="spread"), "no"),
    ],
)
def test_all_messages_to_a_receiver_are_in_order(tmp_path, event, answer):
    assert verdict(tmp_path, COUNTER, [HEAD, event]) == answer


@pytest.mark.parametrize(
    "event",
    [{"node": 1}, {"node": 0}, {"node": 2, "sent": [{"type": "Ok", "to": 1}]}],
)
def test_an_unlisted_node_of_an_order_cannot_act(tmp_path, event):
    with pytest.raises(SpecError, match="is not a listed node of Node"):
        verdict(tmp_path, ACKS, [{"trace": 1, "nodes": {"Node": [2, 3]}}, {"action": "ack", **event}])


@pytest.mark.parametrize(("nodes", "answer"), [([2, 0, 1], "yes"), ([1, 2], "in part"), ([0, 2], "in part")])
def test_the_verdict_names_nodes_that_the_header_skips(tmp_path, nodes, answer):
    assert verdict(tmp_path, ACKS, [{"trace": 1, "nodes": {"Node": nodes}}, {"node": 2, "action": "ack"}]) == answer


JOBS = """spec Jobs
sort Node
message Job to Node
network reordering
role Node
    durable n: 0..9 = 0
    action start(k in Node)
        send Job to k
    on Job
        n := n + 1
        if n < 2
            send Job to self
"""


@pytest.mark.parametrize(("name", "answer"), [("first", "no"), ("second", "yes")])
def test_an_equal_message_does_not_replace_one_that_was_handled(tmp_path, name, answer):
    events = [
        {"node": "a", "action": "start", "sent": [{"id": "first", "type": "Job", "to": "b"}]},
        {"node": "b", "action": "on Job", "sent": [{"id": "second", "type": "Job", "to": "b"}]},
        {"node": "b", "action": "on Job", "received": name},
    ]
    assert verdict(tmp_path, JOBS, [{**HEAD, "messages": True}, *events]) == answer


INSTALL = """spec Install
sort Node
role Node
    fault crash
    fault stop
    durable begun: Bool = false
    durable ended: Bool = false
    action install
        require not begun
        begun := true
        sync
        ended := true
"""


@pytest.mark.parametrize(("fault", "answer"), [("stop in install", "no"), ("crash in install", "yes"), ("stop", "no")])
@pytest.mark.parametrize("values", [{}, {"ended": False}])
def test_a_node_that_has_stopped_cannot_restart(tmp_path, fault, answer, values):
    events = [{"node": "a", "action": fault}, {"node": "a", "action": "restart", "set": values}]
    assert verdict(tmp_path, INSTALL, [HEAD, *events]) == answer


PARTS = """spec Parts
sort Node
message Part(n: 1..3) from Node to Node
network fifo
role Node
    durable n: 0..9 = 0
    action stream(peer in Node)
        forall i in 1..3: send Part(i) to peer
    action count(batch in Seq[0..2, Bool])
        n := length(batch)
"""


@pytest.mark.parametrize("order", [(1, 2, 3), (1, 3, 2)])
def test_the_verdict_names_the_order_of_messages_that_are_in_no_queue(tmp_path, order):
    sent = [{"type": "Part", "to": "b", "fields": {"n": n}} for n in order]
    assert verdict(tmp_path, PARTS, [HEAD, {"node": "a", "action": "stream", "sent": sent}]) == "in part"


def test_a_sequence_cannot_be_longer_than_its_type(tmp_path):
    def counted(length):
        return verdict(tmp_path, PARTS, [HEAD, {"node": "a", "action": "count", "args": {"batch": [True] * length}}])

    assert counted(2) == "yes"
    assert counted(3) == "no"


CLOCK = """spec Clock
type Nanos = 0..9 * 1000000000 * 1000000000
state last: Nanos = 0
action boot(now in Nanos)
    last := now
action tick(now in Nanos)
    require not exists t in Nanos: last < t and t < now
    last := now
"""


@pytest.mark.parametrize(("later", "answer"), [(1, "yes"), (5, "no")])
def test_a_quantifier_sees_very_large_numbers(tmp_path, later, answer):
    events = [{"action": name, "args": {"now": 17 * 10**17 + n}} for name, n in (("boot", 0), ("tick", later))]
    assert verdict(tmp_path, CLOCK, [{"trace": 1}, *events]) == answer


REPLIES = """spec Replies
order Node
message Ack from Node to Node
message Out(n: 1..2)
network fifo
role Node
    durable waiting: Seq[0..3, Node] = []
    action take(c in Node)
        waiting := append(waiting, c)
    action flush
        forall c in waiting: send Ack to c
    action show
        send Out(1)
        send Out(2)
"""


@pytest.mark.parametrize(("receivers", "answer"), [([1], "in part"), ([1, 1], "in part"), ([1, 0], "no"), ([], "no")])
def test_the_verdict_names_repetitions_that_the_spec_does_not_count(tmp_path, receivers, answer):
    take = {"node": 0, "action": "take", "args": {"c": 1}}
    flush = {"node": 0, "action": "flush", "sent": [{"type": "Ack", "to": each} for each in receivers]}
    assert verdict(tmp_path, REPLIES, [{"trace": 1}, take, take, flush]) == answer


def test_the_verdict_names_the_order_of_messages_without_a_receiver(tmp_path):
    show = {"node": 0, "action": "show", "sent": [{"type": "Out", "fields": {"n": n}} for n in (2, 1)]}
    assert verdict(tmp_path, REPLIES, [{"trace": 1}, show]) == "in part"


def test_no_node_has_a_negative_number(tmp_path):
    with pytest.raises(SpecError, match="no field `-1`"):
        verdict(tmp_path, REPLIES, [{"trace": 1}, {"node": 0, "action": "show", "set": {"-1.waiting": []}}])


@pytest.mark.parametrize("network", ["reordering", "fifo"])
@pytest.mark.parametrize(("order", "answer"), [("ssrr", "yes"), ("srsr", "yes"), ("ssr", "yes"), ("ssrrr", "no")])
@pytest.mark.parametrize("window", [2, 100])
def test_an_id_can_be_received_as_often_as_it_was_sent(tmp_path, network, order, answer, window):
    text = replaced(
        JOBS, ("reordering", network), ("message Job to", "message Job from Node to"), ("if n < 2", "if false")
    )
    events = {
        "s": {"node": "a", "action": "start", "sent": [{"id": "m", "type": "Job", "from": "a", "to": "b"}]},
        "r": {"node": "b", "action": "on Job", "received": "m"},
    }
    header = {**HEAD, "messages": True, "ordered": True}
    found = check(tmp_path, spec_of(text), [header, *map(events.get, order)], window=window)
    assert (found.answer is Conforms.YES) == (answer == "yes")


PINGS = """spec Pings
sort Node
message Ping from Node to Node
network lossy, duplicating, reordering
role Node
    action once(n in Node)
        send Ping to n
    action twice(n in Node)
        forall i in 1..2: send Ping to n
    on Ping
        skip
"""


@pytest.mark.parametrize(
    ("action", "receivers", "answer"),
    [
        ("twice", ["b"], "yes"),
        ("twice", ["b", "b"], "in part"),
        ("twice", ["b", None], "no"),
        ("once", ["b", "b"], "no"),
    ],
)
def test_only_a_forall_can_repeat_a_message_that_a_set_has_once(tmp_path, action, receivers, answer):
    event = {"node": "a", "action": action, "sent": [{"type": "Ping", "to": each} for each in receivers]}
    assert verdict(tmp_path, PINGS, [{"trace": 1, "nodes": {"Node": ["a", "b", "c"]}}, event]) == answer


def test_a_rejection_is_inconclusive_if_a_receipt_may_belong_to_a_later_sending(tmp_path):
    sent = {"node": "a", "action": "start", "sent": [{"id": "m", "type": "Job", "to": "b"}]}
    received = {"node": "b", "action": "on Job", "received": "m"}
    spec = spec_of(replaced(JOBS, ("if n < 2", "if false")))
    found = check(tmp_path, spec, [HEAD, sent, {"node": "a", "action": "start"}, sent], [HEAD, received, received])
    assert found.answer is not Conforms.NO


@pytest.mark.parametrize(("receivers", "answer"), [("p != self", "yes"), ("p != k", "no")])
def test_a_broadcast_without_a_sender_can_skip_only_its_own_node(tmp_path, receivers, answer):
    text = replaced(JOBS, ("send Job to k", f"send Job to each p in Node where {receivers}"))
    event = {"node": "a", "action": "start", "args": {"k": "b"}, "sent": [{"type": "Job"}]}
    assert verdict(tmp_path, text, [HEAD, event]) == answer
