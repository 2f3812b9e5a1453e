"""Each member of an event is compared with the spec, or is an error. None is ignored."""

import json

import pytest
from quorate.conform.conformance import conform
from quorate.conform.match.coverage import FIRST_RESTART, LINES_WHILE_DOWN
from quorate.conform.resolve.map_file import NameMap
from quorate.record import Recorder
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.conform.checking import check, spec_of

YES, NO = Conforms.YES, Conforms.NO

PINGS = """spec Pings
sort Node
message Ping(n: 1..2) from Node to Node
message Done(n: 1..2) from Node
network {}
role Node
    durable count: 0..2 = 0
    action ping(other in Node)
        require count < 2
        count := count + 1
        send Ping(count) to other
    on Ping(m)
        send Done(m.n)
"""
HEAD = {"trace": 1, "nodes": {"Node": ["a", "b"]}}
ALL = {**HEAD, "messages": True}
M1 = {"id": "m1", "type": "Ping", "to": "b", "fields": {"n": 1}}
PING = {"node": "a", "action": "ping", "sent": [M1]}
CRASH, RESTART = ({"node": "a", "action": name} for name in ("crash", "restart"))


def done(n):
    return [{"id": "d1", "type": "Done", "fields": {"n": n}}]


def receipt(received, **members):
    return {"node": "b", "received": received, **members}


def unchecked(found):
    assert found.answer is YES
    return "; ".join(each.text for each in found.not_done)


TRACES = {
    "a receipt of an unknown id": (NO, ALL, receipt("m9")),
    "a receipt of an unsent message": (NO, HEAD, receipt({"type": "Ping"})),
    "a receipt without a header": (NO, receipt({"type": "Ping"})),
    "one receipt": (YES, HEAD, PING, receipt("m1")),
    "two receipts": (NO, HEAD, PING, receipt("m1"), receipt("m1")),
    "an id with its fields": (YES, ALL, PING, receipt(M1, sent=done(1))),
    "an id with other fields": (NO, HEAD, PING, receipt({**M1, "fields": {"n": 2}})),
    "fields with an unknown id": (NO, ALL, PING, receipt({**M1, "id": "m9"}, sent=done(1))),
    "arguments of a disabled step": (NO, HEAD, *[{"node": "a", "args": {"other": "b"}}] * 3),
    "values that the fields have": (YES, HEAD, {"node": "a", "set": {"count": 0}}),
    "values that they no longer have": (NO, HEAD, PING, {"node": "a", "set": {"count": 0}}),
    "a wrong message without a handler": (NO, HEAD, PING, receipt("m1", sent=done(2))),
    "a missing message without a handler": (NO, ALL, PING, receipt("m1", action="on Ping")),
    "an extra message without a handler": (NO, HEAD, {**PING, "sent": [M1, *done(1)]}),
    "a message of a restart": (NO, HEAD, CRASH, {**RESTART, "sent": [M1]}),
    "a restart without a header": (NO, {**RESTART, "set": {"count": 2}}, PING),
    "a restart of a client": (YES, HEAD, {"node": "client", "action": "restart"}),
}


@pytest.mark.parametrize("network", ["fifo", "reordering"])
@pytest.mark.parametrize("name", TRACES)
def test_each_member_is_compared(name, network, tmp_path):
    expected, *lines = TRACES[name]
    assert check(tmp_path, spec_of(PINGS.format(network)), lines).answer is expected


@pytest.mark.parametrize("network", ["fifo", "reordering", "fifo, breaking"])
@pytest.mark.parametrize("before", [[], [CRASH]])
def test_the_messages_of_a_restart_without_sent_are_named_as_not_checked(before, network, tmp_path):
    spec = spec_of(PINGS.format(network) + "    on restart\n        send Done(1)\n")
    assert "messages of `on restart`" in unchecked(check(tmp_path, spec, [ALL, *before, RESTART]))
    assert not unchecked(check(tmp_path, spec, [HEAD, *before, RESTART]))
    assert not unchecked(check(tmp_path, spec, [ALL, *before, {**RESTART, "sent": done(1)}]))
    assert check(tmp_path, spec, [ALL, *before, {**RESTART, "sent": []}]).answer is NO


def test_a_recorder_can_restart_a_node_that_sends_on_restart(tmp_path):
    for _ in range(2):
        Recorder(tmp_path / "log", "a", lambda: {"count": 0}, header=HEAD).close()
    spec = spec_of(PINGS.format("fifo") + "    on restart\n        send Done(1)\n")
    assert "messages of `on restart`" in unchecked(conform(spec, [str(tmp_path / "log")]))


@pytest.mark.parametrize("window", [2, 100])
def test_a_node_without_a_role_does_not_fail_unnoticed(window, tmp_path):
    spec = spec_of(PINGS.format("fifo").replace("role Node\n", "role Node\n    fault stop\n"))
    crash, restart = ({**event, "node": "c"} for event in (CRASH, RESTART))
    found = check(tmp_path, spec, [crash, restart, PING], window=window)
    assert found.answer is Conforms.UNKNOWN and "`c` restarts" in found.reason
    for lines in ([HEAD, crash, restart, PING], [crash, PING], [HEAD, {"action": "restart"}]):
        assert "no role" in unchecked(check(tmp_path, spec, lines, window=window))
    assert not unchecked(check(tmp_path, spec, [{**CRASH, "node": "b"}, PING]))


def test_a_receiver_that_the_spec_does_not_have_is_named_as_not_checked(tmp_path):
    def found(**ends):
        lines = [HEAD, PING, receipt("m1", sent=[{**done(1)[0], **ends}])]
        return unchecked(check(tmp_path, spec_of(PINGS.format("fifo")), lines))

    assert "`to` of `Done`" in found(to="client") and "`to` of `Done`" in found(fields={"to": "b"})
    assert not found(to=None)


@pytest.mark.parametrize(
    ("event", "message"),
    [
        ({**CRASH, "sent": [M1]}, "`crash` cannot have `sent`"),
        ({**CRASH, "received": "m1"}, "`crash` cannot have `received`"),
        ({**PING, "sent": [{**M1, "fields": {"to": "a"}}]}, "`to` occurs twice"),
        ({**RESTART, "args": {"n": 1}}, "`restart` cannot have `args`"),
        ({**RESTART, "node": "c", "set": {"count": 1}}, "`c` is not an element of Node"),
        ({"action": "restart", "is": {"count": 1}}, "no field `count`"),
        ({"node": "a", "args": {"otter": "b"}}, "no action of the spec can be this event with these `args`"),
        ({"received": "m1"}, "no action of the spec can be this event with `received`"),
    ],
)
def test_a_member_that_cannot_be_compared_is_an_error(event, message, tmp_path):
    with pytest.raises(SpecError, match=message):
        check(tmp_path, spec_of(PINGS.format("fifo")), [HEAD, event])


def test_only_members_without_a_meaning_can_be_repeated(tmp_path):
    def answer(members):
        (tmp_path / "log").write_text(f'{{"node": "a", "action": "ping", {members}}}')
        return conform(spec_of(PINGS.format("fifo")), [str(tmp_path / "log")]).answer

    assert answer('"node": "a", "time": 1, "time": 2, "msg": "x", "msg": "y"') is YES
    twice = '{"x-k": 1, "x-k": 2}'
    assert answer(f'"x-a": [{twice}], "msg": {twice}, "note": {twice}') is YES
    assert answer(f'"sent": [{{"type": "Ping", "to": "a", "x-a": 1, "x-a": {twice}}}]') is YES
    in_values = (f'"set": {twice}', f'"sent": [{{"type": "Ping", "fields": {twice}}}]')
    for members in ('"set": {"count": 2}, "set": {}', '"set": {"count": 2, "count": 1}', *in_values):
        with pytest.raises(SpecError, match="occurs twice"):
            answer(members)


@pytest.mark.parametrize(("last", "expected"), [(2, YES), (1, NO)])
def test_messages_without_a_handler_are_compared_in_pieces(last, expected, tmp_path):
    second = {**PING, "sent": [{**M1, "id": "m2", "fields": {"n": 2}}]}
    answers = [receipt("m1", sent=done(1)), receipt("m2", sent=[{**done(last)[0], "id": "d2"}])]
    lines = [{**ALL, "ordered": True}, PING, answers[0], second, answers[1]]
    assert check(tmp_path, spec_of(PINGS.format("fifo")), lines, window=3).answer is expected


def starting(**counts):
    return {**HEAD, "start": {node: {"count": count} for node, count in counts.items()}}


BY_A, BY_B = ({"node": node, "action": "ping"} for node in "ab")
UNCLEAR = "whether a `start` fits"
ORDERED = {**HEAD, "ordered": True}
SEVERAL_HEADERS = {
    "ordered files": ("`ordered`", [ORDERED, BY_A, BY_B], [ORDERED]),
    "ordered files of one node": ("", [ORDERED, BY_A], [ORDERED, BY_B]),
    "a start in each file": ("", [starting(a=1), BY_A], [starting(b=1), BY_B]),
    "the same start twice": ("", [starting(a=1), BY_A], [starting(a=1), BY_B]),
    "the same start in a new file": (UNCLEAR, [starting(a=0), BY_A], [starting(a=0)]),
    "an unknown id that is heard": (
        "the origin of received ids",
        [ALL, {**PING, "sent": [{"type": "Ping"}]}, {"node": "b", "heard": ["forged"]}],
    ),
    "the same start after a step": (UNCLEAR, [starting(a=0), BY_A, starting(a=0), BY_A]),
    "the same start in a rotated file": (UNCLEAR, [starting(a=0), BY_A], [starting(a=0), BY_A]),
    "an event as a dictionary of Python": ("an event inside", [BY_A, {"msg": repr(BY_B)}]),
    "a wrapped header": ("an event inside", [{"msg": json.dumps({"trace": 1})}, BY_A]),
    "a start after the events": (UNCLEAR, [HEAD, BY_A], [starting(a=1)]),
    "a start in a joined file": (UNCLEAR, [starting(a=1), BY_A, starting(b=2), BY_B]),
    "a start that adds a node": (UNCLEAR, [starting(a=1), BY_A], [starting(a=1, b=1), BY_B]),
    "a rotation with messages": (
        UNCLEAR,
        [starting(a=0), PING],
        [{**starting(a=0), "in_transit": [M1]}, receipt("m1")],
    ),
    "a start that differs": (UNCLEAR, [starting(a=1), BY_A], [starting(a=2, b=2), BY_B]),
    "a start between events": (UNCLEAR, [HEAD, BY_A], [starting(a=0), BY_A]),
    "two spellings": ("whether the parts of `start`", [starting(a=1)], [{**HEAD, "start": {"a.count": 0}}, BY_A]),
    "an event beside a node": ("an event inside", [BY_A, {"node": "a", "msg": json.dumps(BY_A)}]),
    "a new file without events": (UNCLEAR, [starting(a=1), BY_A], [starting(b=1)]),
    "a start after events without a node": (UNCLEAR, [HEAD, {"is": {"a.count": 1}}], [starting(a=1), BY_A]),
    "a place of another node": (
        "whether the parts",
        [{**HEAD, "start": {"a": {"b.count": 0}, "b": {"count": 1}}}, BY_A],
    ),
    "a wrapped event": ("an event inside", [BY_A], [{"level": "info", "message": BY_B}]),
    "an event as text": ("an event inside", [BY_A, {"msg": json.dumps(BY_B)}]),
}


@pytest.mark.parametrize("name", SEVERAL_HEADERS)
def test_what_a_reader_leaves_out_is_named(name, tmp_path):
    named, *logs = SEVERAL_HEADERS[name]
    answer = check(tmp_path, spec_of(PINGS.format("lossy, reordering")), *logs)
    found = answer.reason if named == "an event inside" else unchecked(answer)
    assert (answer.answer is YES) == (named != "an event inside")
    assert found.startswith(named) and bool(found) == bool(named)


@pytest.mark.parametrize("overlaps", [False, True])
def test_a_start_that_comes_too_late_causes_no_rejection(overlaps, tmp_path):
    by_b = {**BY_B, "set": {"count": 2}}
    logs = [[starting(a=1), BY_A], [starting(a=2, b=1), by_b]] if overlaps else [[starting(a=1), starting(b=1), by_b]]
    found = check(tmp_path, spec_of(PINGS.format("lossy, reordering")), *logs)
    assert found.answer is Conforms.UNKNOWN and "`start`" in found.reason


def test_a_later_state_hides_no_fault(tmp_path):
    assert check(tmp_path, spec_of(PINGS.format("fifo")), [starting(a=1), BY_A, starting(a=0), BY_A]).answer is NO


def test_two_names_of_a_node_cannot_both_give_its_state(tmp_path):
    logs = [{"trace": 1, "nodes": {"Node": [name]}, "start": {name: {"count": n}}} for n, name in enumerate("xy")]
    found = check(
        tmp_path,
        spec_of(PINGS.format("fifo")),
        logs[:1],
        [logs[1], BY_A],
        renaming=NameMap(nodes={"x": "a", "y": "a"}),
    )
    assert unchecked(found).startswith(UNCLEAR)


COUNTER = """spec Counter
constant limit: 1..5
state count: 0..5 = 0
action up
    require count < limit
    count := count + 1
"""


def counting(start, end, **header):
    return [{"trace": 1, "start": {"count": start}, **header}, {"action": "up", "set": {"count": end}}]


def test_variables_need_one_start_before_all_events(tmp_path):
    spec = spec_of(COUNTER)
    assert unchecked(check(tmp_path, spec, counting(1, 5), counting(4, 5)[:1])).startswith(UNCLEAR)
    assert check(tmp_path, spec, counting(1, 2), counting(4, 5)[:1]).answer is Conforms.UNKNOWN
    assert unchecked(check(tmp_path, spec, counting(0, 4)[1:], counting(3, 5))).startswith(UNCLEAR)
    assert unchecked(check(tmp_path, spec, counting(1, 2))) == ""


@pytest.mark.parametrize(("limit", "named"), [(1, True), (5, False)])
def test_a_constant_that_the_map_file_replaces_is_named(limit, named, tmp_path):
    lines, renaming = counting(1, 2, constants={"limit": limit}), NameMap(constants={"limit": 5})
    assert ("`limit`" in unchecked(check(tmp_path, spec_of(COUNTER), lines, renaming=renaming))) == named


def in_transit(node, *messages):
    return {**starting(**{node: 1}), "in_transit": [{**each, "from": "a"} for each in messages]}


M2 = {**M1, "id": "m2", "fields": {"n": 2}}
ANY_PING = receipt({"type": "Ping"})
FIRST_MESSAGES = {
    "repeated in each file": (NO, [in_transit("a", M1)], [in_transit("b", M1), ANY_PING, ANY_PING]),
    "repeated, and received once": (
        YES,
        [in_transit("a", M1, M2)],
        [in_transit("b", M1, M2), receipt("m1"), receipt("m2")],
    ),
    "only in the second file": (YES, [in_transit("a")], [in_transit("b", M1), receipt("m1")]),
}


@pytest.mark.parametrize("name", FIRST_MESSAGES)
def test_the_first_messages_of_all_files_count_once(name, tmp_path):
    expected, *logs = FIRST_MESSAGES[name]
    found = check(tmp_path, spec_of(PINGS.format("fifo")), *logs)
    assert (found.answer, found.not_done) == (expected, ())


def test_two_lists_for_one_link_have_no_known_order(tmp_path):
    logs = [in_transit("a", M2)], [in_transit("b", M1, M2), receipt("m2")]
    assert check(tmp_path, spec_of(PINGS.format("fifo")), *logs).answer is Conforms.UNKNOWN


@pytest.mark.parametrize("network", ["fifo", "reordering"])
def test_in_transit_replaces_the_initial_messages(network, tmp_path):
    spec = spec_of(PINGS.format(network) + "initially forall m, n in Node: send Ping(2) from m to n\n")
    assert check(tmp_path, spec, [starting(a=1), ANY_PING]).answer is YES
    assert check(tmp_path, spec, [in_transit("a"), ANY_PING]).answer is NO
    assert check(tmp_path, spec, [in_transit("a", M1), receipt("m1")]).answer is YES


def test_a_start_can_have_the_names_of_the_trace(tmp_path):
    header = {"trace": 1, "nodes": {"Node": ["x", "b"]}, "start": {"x": {"n": 1}}}
    spec, renaming = spec_of(PINGS.format("fifo")), NameMap(fields={"n": "count"}, nodes={"x": "a"})
    for count, answer in ((2, YES), (1, NO)):
        found = check(tmp_path, spec, [header, {**BY_A, "node": "x", "set": {"n": count}}], renaming=renaming)
        assert (found.answer, found.not_done) == (answer, ())


VOTES = """spec Votes
sort Node
record Vote(value: Bool?)
role Node
    durable voted: Vote = Vote(true)
    action clear
        voted := Vote(none)
"""


def test_a_map_file_applies_to_qualified_names(tmp_path):
    clear = {"node": "a", "action": "clear"}
    renaming = NameMap(unlogged=frozenset({"voted"}))
    assert (
        check(tmp_path, spec_of(VOTES), [{**HEAD, "complete": ["Node.voted"]}, clear], renaming=renaming).answer is YES
    )


@pytest.mark.parametrize(
    ("more", "header", "members"),
    [
        ("", HEAD, {"is": {"count": 1}}),
        ("", HEAD, {"sent": [M1]}),
        ("", HEAD, {"set": {"b.count": 1}}),
        ("", {**HEAD, "start": {"a.count": 1}}, {}),
        ("action look(n in Node)\n    require n.count == 0\n", HEAD, {}),
        ("    volatile leads: Bool = false\n", HEAD, {"set": {"leads": True}}),
        ("    volatile seen: 0..2 = count\n", HEAD, {"set": {"count": 1, "seen": 0}}),
        ("    on restart\n        send Done(1)\n", HEAD, {"sent": []}),
        ("    on restart\n        pick k in 0..2\n        count := k\n", HEAD, {"args": {"k": 2}}),
        ("action reset(n in Node)\n    n.count := 0\n", HEAD, {}),
    ],
)
def test_a_first_restart_gives_only_the_state_of_its_node(more, header, members, tmp_path):
    restart, text = {**RESTART, "base": {}, "set": {"count": 0}}, PINGS.format("fifo")
    assert unchecked(check(tmp_path, spec_of(text), [HEAD, restart])) == ""
    assert "a first `restart`" in unchecked(check(tmp_path, spec_of(text + more), [header, {**restart, **members}]))


@pytest.mark.parametrize(
    ("network", "others"), [("lossy, duplicating, reordering", []), ("fifo", [[starting(b=0), ANY_PING]])]
)
def test_initial_messages_that_may_be_gone_are_named(network, others, tmp_path):
    spec = spec_of(PINGS.format(network) + "initially forall m, n in Node: send Ping(2) from m to n\n")
    assert "`initially`" in unchecked(check(tmp_path, spec, [in_transit("a"), BY_A], *others))


def test_no_hidden_step_can_come_before_the_first_state(tmp_path):
    lines = [HEAD, {**RESTART, "base": {}, "set": {"count": 0}}]
    found = check(tmp_path, spec_of(PINGS.format("fifo")), lines, renaming=NameMap(hidden=("Node.ping",)))
    assert "a first `restart`" in unchecked(found)


def test_an_empty_file_does_not_weaken_the_other_headers(tmp_path):
    spec, logs = spec_of(PINGS.format("fifo")), [[ALL, PING], [ALL, receipt("forged", sent=done(1))]]
    assert check(tmp_path, spec, *logs, []).answer is NO
    assert check(tmp_path, spec, [ORDERED, receipt("m1"), PING], []).answer is NO


def test_a_gap_does_not_excuse_an_unknown_id_in_silence(tmp_path):
    lines = [ALL, {**PING, "seq": 2}, receipt("forged", sent=done(1))]
    assert "ids that no event sends" in unchecked(check(tmp_path, spec_of(PINGS.format("fifo")), lines))


@pytest.mark.parametrize(("action", "answer"), [("recover", Conforms.UNKNOWN), ("write", YES)])
def test_a_first_restart_with_on_restart_decides_nothing(action, answer, tmp_path):
    more = "    volatile busy: Bool = false\n    on restart\n        busy := true\n"
    more += "    action recover\n        require busy\n        busy := false\n"
    more += "    action write\n        require not busy\n        count := 2\n"
    lines = [HEAD, {**RESTART, "base": {}, "set": {"count": 1}}, {"node": "a", "action": action}]
    found = check(tmp_path, spec_of(PINGS.format("fifo") + more), lines)
    assert (found.answer, found.not_done) == (answer, (FIRST_RESTART,))


@pytest.mark.parametrize("window", [2, 100])
def test_an_ordered_trace_can_follow_an_empty_file(window, tmp_path):
    lines = [ORDERED, BY_A, BY_B, BY_A, BY_B, BY_A]
    assert check(tmp_path, spec_of(PINGS.format("fifo")), [], lines, window=window).fault.line == 6


STORE = """spec Store
sort Node
role Node
    durable last: 0..9 = 0
    buffered last
    durable queue: Seq[0..3, Bool] = []
    durable marks: Map[Node, Bool] = []
    action write
        last := 1
"""


@pytest.mark.parametrize(("last", "answer"), [(5, YES), (0, NO)])
@pytest.mark.parametrize("start", [{"a.last": 5}, {"a": {"last": 5}}])
def test_a_first_state_is_on_disk_in_each_spelling(start, last, answer, tmp_path):
    lines = [{**HEAD, "start": start}, CRASH, {**RESTART, "set": {"last": last}}]
    assert check(tmp_path, spec_of(STORE), lines).answer is answer


@pytest.mark.parametrize(
    ("values", "error"), [({"queue[0]": None}, "not a position"), ({"marks": {"x": True, "y": False}}, "two values")]
)
def test_a_value_that_would_be_dropped_is_an_error(values, error, tmp_path):
    lines, renaming = [HEAD, {"node": "a", "action": "write", "is": values}], NameMap(nodes={"x": "b", "y": "b"})
    with pytest.raises(SpecError, match=error):
        check(tmp_path, spec_of(STORE), lines, renaming=renaming)


def test_nodes_without_a_role_cannot_both_give_a_variable(tmp_path):
    logs = ([{**HEAD, "start": {node: {"count": n}}}, {"node": node, "action": "up"}] for n, node in enumerate("ab"))
    spec = spec_of(COUNTER + "sort Node\n")
    assert "parts of `start`" in unchecked(check(tmp_path, spec, *logs))


def test_an_action_named_restart_does_not_postpone_the_crash(tmp_path):
    more = "    volatile leads: Bool = false\n    action elect\n        leads := true\n"
    more += "    action restart\n        count := 2\n"
    lines = [HEAD, {"node": "a", "action": "elect"}, CRASH, RESTART, {**RESTART, "is": {"leads": True}}]
    assert check(tmp_path, spec_of(PINGS.format("fifo, breaking") + more), lines).answer is NO


@pytest.mark.parametrize(
    ("crash", "restart", "hidden", "named"),
    [
        ({}, {}, (), ""),
        ({"set": {"last": 0}}, {"set": {"last": 1}}, (), "values of its `crash`"),
        ({"is": {"last": 1}}, {"set": {"last": 0}}, (), "values of its `crash`"),
        ({"seq": 2}, {"seq": 4}, (), "no hidden or missing step"),
        ({}, {}, ("Node.write",), "no hidden or missing step"),
    ],
)
def test_what_a_postponed_crash_leaves_open_is_named(crash, restart, hidden, named, tmp_path):
    spec = spec_of(STORE.replace("role Node", "message Ping from Node to Node\nnetwork fifo, breaking\nrole Node"))
    lines = [HEAD, {"node": "a", "action": "write", "seq": 1}, {**CRASH, **crash}, {**RESTART, **restart}]
    found = unchecked(check(tmp_path, spec, lines, renaming=NameMap(hidden=hidden)))
    assert named in found and bool(found) == bool(named)


VOLATILE = PINGS.format("fifo") + "    volatile leads: Bool = false\n    on restart\n        count := count + 1\n"


@pytest.mark.parametrize("more", [{}, {"x-request": 7}, {"code": "main.go:9"}])
@pytest.mark.parametrize(("count", "answer"), [(1, YES), (2, NO)])
def test_a_line_of_a_logger_leaves_a_node_down(more, count, answer, tmp_path):
    lines = [HEAD, CRASH, {"node": "a", "msg": "opening the database", **more}, {**RESTART, "set": {"count": count}}]
    assert check(tmp_path, spec_of(VOLATILE), lines).answer is answer


@pytest.mark.parametrize(("count", "answer"), [(1, Conforms.UNKNOWN), (2, YES)])
def test_an_action_outside_of_roles_does_not_show_that_a_node_is_up(count, answer, tmp_path):
    spec = spec_of(VOLATILE + "state ticked: Bool = false\naction tick\n    ticked := true\n")
    found = check(tmp_path, spec, [HEAD, CRASH, {"node": "a", "action": "tick"}, {**RESTART, "set": {"count": count}}])
    assert (found.answer, found.not_done) == (answer, (LINES_WHILE_DOWN,))


def test_hidden_steps_of_a_node_that_is_down_are_named(tmp_path):
    lines, renaming = [HEAD, CRASH, {**RESTART, "set": {"count": 2}}], NameMap(hidden=("Node.ping",))
    assert "no hidden or missing step" in unchecked(check(tmp_path, spec_of(VOLATILE), lines, renaming=renaming))


def test_a_first_restart_in_an_ordered_trace_counts_unless_others_have_seen_the_node(tmp_path):
    spec, restart = spec_of(PINGS.format("fifo")), {**RESTART, "base": {}, "set": {"count": 1}}
    assert unchecked(check(tmp_path, spec, [ORDERED, BY_B, restart])) == ""
    assert "a first `restart`" in unchecked(check(tmp_path, spec, [ORDERED, {**BY_B, "is": {"a.count": 0}}, restart]))


def test_a_start_that_loses_an_unlogged_field_causes_no_rejection(tmp_path):
    lines = [starting(a=1), {**PING, "sent": [M2]}]
    spec = spec_of(PINGS.format("fifo"))
    assert check(tmp_path, spec, lines).answer is YES
    assert check(tmp_path, spec, lines, renaming=NameMap(unlogged=frozenset({"count"}))).answer is Conforms.UNKNOWN


def test_a_numbered_line_of_a_logger_is_named(tmp_path):
    lines = [HEAD, {"node": "a", "seq": 1, "msg": "listening"}]
    assert "any step" in unchecked(check(tmp_path, spec_of(PINGS.format("fifo")), lines))
