"""Runs as programs make them: inputs, copies of broadcasts, wrong values, invariants, and many runs in memory."""

import pickle
import random
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from quorate.conform import replay
from quorate.conform.conformance import ConformanceOptions
from quorate.conform.read.events import TraceFiles
from quorate.conform.resolve.map_file import NameMap, read_map
from quorate.conform.runs import CheckedRun, RunChecker, RunCoverage
from quorate.language.load import load
from quorate.report.text.conform import answer_sentence
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.catalogue import seeds
from tests.conform.checking import Json, check, raft, spec_of
from tests.conform.random_runs import Run, random_burst, random_pings, random_run

YES, NO, UNKNOWN = Conforms.YES, Conforms.NO, Conforms.UNKNOWN

LOCK = """
spec Lock
sort Node
order Index from zero

message Ask(n: 0..3) from Node
message Grant(n: 0..3) from Node to Node
message Batch(first: Index, last: Index) from Node to Node
network lossy, duplicating, reordering
network {network} for Grant

role Node
    durable asked: 0..3 = 0
    durable last: Index = zero
    volatile granted: Bool = false
    volatile holds: Bool = false

    action ask(n in 1..2)
        require n > asked
        asked := n
        send Ask(n)

    on Ask(m)
        if m.n > 1
            send Grant(m.n) to m.from
        else
            send Grant(0) to m.from

    on Grant(m)
        granted := m.n > 1

    action take
        require granted
        granted := false
        holds := true

    action release
        require holds
        holds := false

    action append
        last := last.next

    action ship(a in Index, b in Index, n in Node)
        require holds and a <= b <= last
        send Batch(a, b) to n
"""
EXCLUSIVE = "invariant Exclusive\n    forall p, q in Node: p.holds and q.holds => p == q\n"
HEAD = {"trace": 1, "messages": True, "ordered": True, "nodes": {"Node": ["a", "b", "c"]}}
INPUTS = {**HEAD, "inputs": True}


def run(*lines: Json, more: str = "", network: str = "reordering", hidden: str = "", **options: Any) -> CheckedRun:
    renaming = NameMap(hidden=tuple(f"Node.{name}" for name in hidden.split()))
    return RunChecker(spec_of(LOCK.format(network=network) + more), renaming, ConformanceOptions(**options)).check(
        lines
    )


def message(name: str, kind: str, to: str, **fields: Any) -> Json:
    return {"id": name, "type": kind, "to": to, "fields": fields}


def ask(node: str = "a", to: str = "bc", n: int = 2) -> Json:
    return {"node": node, "sent": [message(f"{node}{each}", "Ask", each, n=n) for each in to]}


def grant(node: str = "b", to: str = "a", n: int = 2) -> Json:
    return {"node": node, "received": to + node, "sent": [message(f"g{to}", "Grant", to, n=n)]}


def ship(node: str = "a", last: int = 0, name: str = "s") -> Json:
    return {"node": node, "sent": [message(name + node, "Batch", "c", first=0, last=last)]}


GRANTED = ask(), grant(), {"node": "a", "received": "ga"}


# --- broadcasts, parameters and values --------------------------------------------------------------


@pytest.mark.parametrize(
    ("events", "expected", "is_whole"),
    [
        ([ask(), grant()], YES, True),
        ([ask(to="abc"), grant()], YES, True),
        ([ask(to="b"), grant()], YES, False),
        ([ask(to="bcx")], YES, False),
        ([ask(), {**grant(), "received": "ac"}], YES, False),
        ([{"node": "a", "sent": [*ask(to="b")["sent"], *ask(to="c", n=1)["sent"]]}], NO, True),
        ([{"node": "a", "sent": [*ask()["sent"], message("again", "Ask", "b", n=2)]}], NO, False),
    ],
)
def test_equal_copies_for_different_nodes_are_one_broadcast(events: list[Json], expected: Conforms, is_whole: bool):
    answer = run(HEAD, *events).answer
    assert answer.answer is expected and (expected is NO or is_whole is not bool(answer.not_done))


def test_a_sent_message_gives_the_parameters() -> None:
    holding = *GRANTED, {"node": "a", "action": "take"}
    (obstacle,) = run(HEAD, *holding, {**ship(last=300), "action": "ship"}).answer.fault.obstacles
    assert dict(obstacle.arguments)["b"] == 300 and not obstacle.others


PARTS = """
spec Parts
sort Node
order Number from zero
record Range(low: Number, high: Number)
record Outer(flag: Bool, range: Range?)
enum Part = nothing, some(low: Number, high: Number), other(end: Number)
message Missing(part: {type}) from Node
network lossy, duplicating, reordering
role Node
    action ask(a in Number, b in Number, is_short in Bool)
        require b < a
        let whole = Range(a, b)
        if is_short
            send Missing({short})
        else
            send Missing({long})
"""
RANGE = {"low": 7, "high": 300}


@pytest.mark.parametrize(
    ("type_", "short", "long", "logged"),
    [
        ("Range", "Range(a, b)", "whole", RANGE),
        ("Range?", "none", "whole", RANGE),
        ("Outer", "Outer(false, Range(b, a))", "Outer(true, Range(a, b))", {"flag": True, "range": RANGE}),
        ("Part", "other(a)", "some(a, b)", {"case": "some", **RANGE}),
        ("Seq[0..2, Number]", "[a, b]", "[a, b]", [7, 300]),
    ],
)
def test_the_parts_of_a_field_give_the_parameters(type_: str, short: str, long: str, logged: Json) -> None:
    checker = RunChecker(spec_of(PARTS.format(type=type_, short=short, long=long)))
    event = {"node": "a", "action": "ask", "sent": [{"type": "Missing", "fields": {"part": logged}}]}
    (obstacle,) = checker.check([HEAD, event]).answer.fault.obstacles
    assert obstacle.arguments == (("a", 7), ("b", 300)) and not obstacle.others


@pytest.mark.parametrize(
    ("type_", "short", "long", "logged", "expected"),
    [
        ("Number?", "none", "a", None, YES),
        ("Number?", "b", "b", None, NO),
        ("Range", "Range(a, b)", "Range(b, a)", {"low": 1, "high": 2}, YES),
        ("Part", "other(b)", "some(a, b)", {"case": "other", "end": 1}, YES),
        ("Part", "other(b)", "some(a, b)", "nothing", NO),
        ("Seq[0..2, Number]", "[a, b]", "[a, b]", [1], NO),
    ],
)
def test_a_part_gives_no_parameter_that_may_be_wrong(
    type_: str, short: str, long: str, logged: Json, expected: Conforms
) -> None:
    spec = spec_of(PARTS.format(type=type_, short=short, long=long))
    event = {"node": "a", "action": "ask", "sent": [{"type": "Missing", "fields": {"part": logged}}]}
    checker = RunChecker(spec, options=ConformanceOptions(overrides={"Number": "3"}))
    assert checker.check([HEAD, event]).answer.answer is expected


def test_a_field_gives_no_parameter_outside_of_its_range() -> None:
    assert run(HEAD, {**ask(n=3), "action": "ask"}).answer.answer is NO


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize(
    "event",
    [
        ask(n=4),
        ship(last=-1),
        {"node": "a", "action": "ask", "args": {"n": 0}},
        {"node": "a", "action": "append", "set": {"last": -1}},
        {"node": "a", "action": "restart", "set": {"asked": 9}},
    ],
)
@pytest.mark.parametrize("head", [HEAD, INPUTS])
def test_a_number_outside_of_its_type_deviates(head: Json, event: Json) -> None:
    answer = run(head, ask("b", "ac"), event, ask("c", "ab"), hidden="append", all_deviations=True).answer
    assert answer.answer is NO and answer.fault.line == 3 and answer.fault.obstacles[0].kind == "value"


def test_a_number_beyond_a_bound_that_the_user_sets_does_not_deviate() -> None:
    more = "type Count = 0..\nstate count: Count = 0\naction tick\n    count := count + 1\n"
    with pytest.raises(SpecError, match="is outside"):
        run(HEAD, {"action": "tick", "set": {"count": 3}}, more=more, overrides={"Count": "2"})


@pytest.mark.parametrize(
    ("variable", "value"), [("0..N = 0", 3), ("0..N + 1 = 0", 4), ("Seq[0..N, Bool] = []", [True] * 3)]
)
def test_a_bound_is_fixed_only_if_its_constant_is_given(variable: str, value: Json) -> None:
    text = f"spec S\nsort Value\nconstant N: 0..9\nassume N == size(Value)\nstate x: {variable}\naction go\n    skip\n"
    checker, event = RunChecker(spec_of(text)), {"action": "go", "set": {"x": value}}
    with pytest.raises(SpecError) as error:
        checker.check([event])
    assert "set `N`" in error.value.diagnostics[0].hint
    assert checker.check([{"trace": 1, "constants": {"N": 1}}, event]).answer.answer is NO


# --- inputs -----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ([ask(), grant(), {**ship(last=2), "received": "ga"}], YES),
        ([*GRANTED, {"node": "a"}, ship()], YES),
        ([ask(), {"node": "b", "received": "ab"}], YES),
        ([ask(), {"node": "b", "received": "ab", "action": "on Ask"}], NO),
        ([ask(), grant(n=1)], NO),
        ([ask(), {"node": "b", "sent": grant()["sent"]}], NO),
        ([ask(), {**grant(), "sent": [*grant()["sent"], message("x", "Grant", "a", n=2)]}], NO),
        ([ask(), grant(), ship()], NO),
        ([ask(), grant(), {"node": "c", "received": "ga"}], NO),
        ([{"node": "a", "received": "unknown"}], NO),
        ([*GRANTED, GRANTED[-1]], NO),
        ([*GRANTED, {"node": "a", "action": "restart"}, ship()], NO),
        ([{"node": "a", "action": "restart", "set": {"last": 2}}], YES),
        ([ask(), grant(), {**GRANTED[-1], "is": {"holds": True}}], YES),
        ([{"node": "a", "is": {"holds": True}}], NO),
    ],
)
def test_an_input_is_any_steps_that_send_its_messages(events: list[Json], expected: Conforms) -> None:
    hidden = "take release" + " append" * (expected is YES)
    assert run(INPUTS, *events, hidden=hidden).answer.answer is expected


def test_a_mismatch_that_more_silent_steps_explain_is_unknown() -> None:
    assert run(INPUTS, *GRANTED, ship(last=3)).answer.answer is YES
    answer = run(INPUTS, *GRANTED, ship(last=20), overrides={"Index": "21"}).answer
    assert answer.answer is UNKNOWN and "most_hidden" in answer.reason


def test_a_mismatch_after_a_lost_input_is_unknown() -> None:
    answer = run(INPUTS, {"node": "a", "seq": 2, "is": {"last": 2}}, hidden="take", overrides={"Index": "3"}).answer
    assert answer.answer is UNKNOWN and "missing line" in answer.reason


def test_the_report_of_an_input_has_the_message_that_no_step_sends() -> None:
    both = {"node": "a", "sent": [*ship()["sent"], message("x", "Grant", "b", n=1)]}
    (obstacle,) = run(INPUTS, *GRANTED, both, hidden="take").answer.fault.obstacles
    assert obstacle.differences == ("none sends Grant(n: 1) to b",)
    obstacle = run(INPUTS, ask(), grant(n=1), hidden="take").answer.fault.obstacles[0]
    assert obstacle.differences == ("Grant.n would be 2; the trace has 1",)


def test_one_node_is_refuted_without_the_choices_of_others() -> None:
    """Each input of `a` has several runs, and `b` never gets a grant."""
    busy = [ship(name=f"s{i}") | {"received": "ga"} for i in range(40)]
    options = {"network": "lossy, duplicating, reordering", "hidden": "take release", "most_states": 20}
    assert run(INPUTS, ask(), grant(), *busy, ship("b"), **options).answer.answer is NO


@pytest.mark.parametrize(
    ("lines", "text"),
    [
        ([INPUTS, {"node": "a", "received": {"type": "Ask"}}], "needs the `id`"),
        ([INPUTS, {"node": "x"}], "role of `x` is unknown"),
        ([{**INPUTS, "messages": False}], "needs all messages"),
        ([INPUTS, {"node": "a", "set": {"last": {1, 2}}}], "not JSON"),
    ],
)
def test_an_invalid_run_is_an_error(lines: list[Json], text: str) -> None:
    with pytest.raises(SpecError, match=text):
        run(*lines)


def test_all_files_need_inputs(tmp_path: Path) -> None:
    with pytest.raises(SpecError, match="only some of the files"):
        check(tmp_path, spec_of(LOCK.format(network="fifo")), [INPUTS], [HEAD, ask()])


BEATS = """
spec Beats
sort Node
message Beat(n: 0..1) from Node to Node
network {network}
role Node
    durable n: 0..1 = 0
    durable heard: 0..1 = 0
    action raise_n
        n := 1
    action beat(p in Node)
        send Beat(n) to p
    on Beat(m)
        heard := m.n
{more}
"""


def beats(*events: Json, network: str, more: str = "") -> Conforms:
    checker = RunChecker(spec_of(BEATS.format(network=network, more=more)), NameMap(hidden=("Node.raise_n",)))
    return checker.check([INPUTS, *events]).answer.answer


def receipt(name: str, **more: Json) -> Json:
    return {"node": name[0], "action": "on Beat", "received": name, **more}


@pytest.mark.parametrize(
    ("network", "received"),
    [("lossy, duplicating, reordering", "b19 c3 b0 b19"), ("reordering", "b19 c3 b0"), ("lossy, fifo", "b0 c3 b19")],
)
def test_an_input_can_send_many_equal_messages(network: str, received: str) -> None:
    sent = [message(f"{to}{i}", "Beat", to, n=0) for i in range(20) for to in "bc"]
    assert beats({"node": "a", "sent": sent}, *map(receipt, received.split()), network=network) is YES


@pytest.mark.parametrize(("network", "received"), [("reordering", "b2 b0 b2"), ("lossy, fifo", "b2 b1")])
def test_each_of_several_equal_messages_arrives_as_its_network_allows(network: str, received: str) -> None:
    sent = [message(f"b{i}", "Beat", "b", n=0) for i in range(12)]
    assert beats({"node": "a", "sent": sent}, *map(receipt, received.split()), network=network) is NO


@pytest.mark.parametrize("network", ["lossy, duplicating, reordering", "reordering", "lossy, fifo"])
def test_a_rejection_does_not_try_each_subset_of_the_messages_of_an_input(network: str) -> None:
    nodes = [f"p{i}" for i in range(20)]
    sent = [message(f"{to}.{i}", "Beat", to, n=0) for i in range(2) for to in nodes]
    lines = [{**INPUTS, "nodes": {"Node": nodes}}, {"node": "p0", "sent": sent, "is": {"heard": 1}}]
    spec, options = spec_of(BEATS.format(network=network, more="")), ConformanceOptions(most_states=100)
    assert RunChecker(spec, options=options).check(lines).answer.answer is NO


@pytest.mark.parametrize(
    ("more", "after"),
    [
        ("    action beat_and_note(p in Node)\n        heard := 1\n        send Beat(0) to p\n", {"heard": 1}),
        ("action note(p in Node)\n    require not sent Beat\n    p.heard := 1\n", None),
    ],
)
def test_a_message_is_not_sent_at_once_if_a_step_can_tell(more: str, after: Json) -> None:
    event = {"node": "a", "sent": [message("b0", "Beat", "b", n=0)], **({"is": after} if after else {"action": "note"})}
    assert beats(event, network="lossy, duplicating, reordering", more=more) is YES


@pytest.mark.parametrize(("most", "last", "expected"), [(None, 8, YES), (2, 4, YES), (2, 5, NO)])
def test_silent_steps_can_come_before_and_after_a_message(most: int | None, last: int, expected: Conforms) -> None:
    more = "    durable count: 0..9 = 0\n    action tick\n        require count < 9\n        count := count + 1\n"
    spec = spec_of(BEATS.format(network="reordering", more=more))
    event = {"node": "a", "sent": [message("b0", "Beat", "b", n=0)], "is": {"count": last}}
    checker = RunChecker(spec, NameMap(hidden=("Node.tick",), most_hidden=most))
    assert checker.check([INPUTS, event]).answer.answer is expected


def test_the_silent_steps_of_many_inputs_can_show_only_in_a_later_one() -> None:
    more = """\
    durable count: 0..9 = 0
    action tick
        require count < 9
        count := count + 1
    action tell(p in Node)
        send Age(count) to p
message Age(count: 0..9) from Node to Node
"""
    spec = spec_of(BEATS.format(network="lossy, duplicating, reordering", more=more))
    ticks = [{"node": "a", "sent": [message(f"b{i}", "Beat", "b", n=0)]} for i in range(7)]
    last = {"node": "a", "sent": [message("age", "Age", "b", count=7)]}
    assert RunChecker(spec).check([INPUTS, *ticks, last]).answer.answer is YES


def test_messages_that_omit_a_field_are_not_interchangeable() -> None:
    sent = {"node": "a", "sent": [message(name, "Beat", "b") for name in ("b0", "b1")]}
    later = receipt("b0", **{"is": {"heard": 1}}), receipt("b1", **{"is": {"heard": 0}})
    assert beats(sent, *later, network="reordering") is YES


@pytest.mark.parametrize("kept", ["b0", "b1"])
def test_equal_messages_are_not_interchangeable_if_one_is_lost_within_the_input(kept: str) -> None:
    more = """
    action probe(p in Node)
        require n == 0
        n := 1
        send Probe to p
    on Probe
        skip
message Probe from Node to Node
action give_up(p in Node, q in Node)
    require p.n == 1 and not flying Probe
    send Probe from p to q
"""
    sent = {"node": "a", "action": "give_up", "sent": [message(name, "Probe", "b") for name in ("b0", "b1")]}
    checker = RunChecker(spec_of(BEATS.format(network="lossy, reordering", more=more)), NameMap(hidden=("Node.beat",)))
    assert checker.check([INPUTS, sent, {**receipt(kept), "action": "on Probe"}]).answer.answer is YES


REPLIES = """
spec Replies
message Request from Client to Server
message Reply from Server to Client
message Busy from Server to Client
network {network}
single role Server
    on Request
        send Reply to Client
single role Client
    action ask
        send Request to Server
"""


@pytest.mark.slow
@pytest.mark.parametrize("network", ["lossy, duplicating, reordering", "reordering", "lossy, fifo"])
@pytest.mark.parametrize("handler", ["", "    on Busy\n        skip\n"])
@pytest.mark.parametrize("window", [100, 8])
def test_an_input_can_receive_a_message_without_a_handler(network: str, handler: str, window: int) -> None:
    checker = RunChecker(spec_of(REPLIES.format(network=network) + handler), options=ConformanceOptions(window=window))
    lines = [{**INPUTS, "nodes": {"Client": ["c"], "Server": ["s"]}}]
    for i in range(4):
        lines.append({"node": "c", "received": f"r{i - 1}" if i else None, "sent": [message(f"q{i}", "Request", "s")]})
        lines.append({"node": "s", "received": f"q{i}", "sent": [message(f"r{i}", "Reply", "c")]})
    assert checker.check([*lines, {"node": "c", "received": "r3"}]).answer.answer is YES
    assert checker.check([*lines, {"node": "s", "received": "r3"}]).answer.answer is NO


def test_inputs_in_rounds_are_refused() -> None:
    with pytest.raises(SpecError, match="synchronous network"):
        RunChecker(spec_of(REPLIES.format(network="synchronous"))).check([{"trace": 1, "inputs": True}, {}])


COUNTER = """
spec Counter
sort Node
constant faulty: Set[Node]
message Ping from Node to Node
message Pong from Node to Node
network lossy, duplicating, reordering
role Node
    fault {fault}
    durable x: 0..3 = 0
    action up
        require x < 3
        x := x + 1
    on Ping(m)
        send Pong to m.from
"""


@pytest.mark.parametrize(
    ("fault", "event", "expected"),
    [
        ("link", {"action": "cut Node"}, NO),
        ("link", {"action": "cut Node", "is": {"x": 2}}, NO),
        ("link", {"action": "cut Node", "set": {"x": 2}}, YES),
        ("stop", {"action": "stop"}, NO),
        ("crash", {"action": "crash"}, YES),
        ("byzantine where self in faulty", {"action": "lie Pong"}, NO),
    ],
)
def test_only_a_crash_hides_a_change_of_a_complete_field(fault: str, event: Json, expected: Conforms) -> None:
    head = {**INPUTS, "complete": ["x"], "constants": {"faulty": ["a"]}}
    lines = head, {"node": "a", **event}, {"is": {"a.x": 2}}
    assert RunChecker(spec_of(COUNTER.format(fault=fault))).check(lines).answer.answer is expected


LEASE = """
spec Lease
sort Node
role Node
    durable holds: Bool = false
    action take
        holds := true
    timeout expire
        require holds
        holds := false
action grant(n in Node)
    require forall p in Node: not p.holds
    n.holds := true
"""


@pytest.mark.parametrize(
    "events",
    [
        [{"action": "grant", "args": {"n": "a"}}] * 2,
        [{"action": "grant", "args": {"n": "a"}}, {"is": {"a.holds": False}}],
        [{"node": "a", "action": "take", "is": {"holds": True}}, {"action": "grant", "args": {"n": "b"}}],
    ],
)
def test_a_hidden_step_that_others_see_needs_no_input(events: list[Json]) -> None:
    for hidden, expected in (("Node.expire", YES), ("Node.take", NO)):
        checker = RunChecker(spec_of(LEASE), NameMap(hidden=(hidden,), most_hidden=1))
        assert checker.check([INPUTS, *events]).answer.answer is expected


@pytest.mark.parametrize(
    ("fault", "constants", "action", "expected"),
    [
        ("byzantine where self in faulty", {"faulty": ["a"]}, None, UNKNOWN),
        ("byzantine where self in faulty", {}, None, UNKNOWN),
        ("byzantine where self in faulty", {"faulty": ["b"]}, None, NO),
        ("byzantine where self in faulty", {"faulty": ["a"]}, "lie Pong", YES),
        ("crash", {}, None, NO),
    ],
)
def test_an_input_may_be_a_lie(fault: str, constants: Json, action: str | None, expected: Conforms) -> None:
    lines = {**INPUTS, "constants": constants}, {"node": "a", "action": action, "sent": [message("1", "Pong", "b")]}
    assert RunChecker(spec_of(COUNTER.format(fault=fault))).check(lines).answer.answer is expected


# --- invariants -------------------------------------------------------------------------------------

BOTH_GRANTED = *GRANTED, ask("c", "ab"), grant("b", "c"), {"node": "c", "received": "gc"}
A_TAKES, A_RELEASES, C_TAKES = ({"node": n, "action": a} for n, a in (("a", "take"), ("a", "release"), ("c", "take")))


def test_a_violated_invariant_is_named_with_its_line() -> None:
    lines = HEAD, *BOTH_GRANTED, A_TAKES, C_TAKES, A_RELEASES
    answer = run(*lines, more=EXCLUSIVE).answer
    assert answer.answer is NO and "such as `Exclusive` at line 9 of run" in answer_sentence(answer)
    assert run(*lines, more=EXCLUSIVE, invariants=False).answer.answer is YES


@pytest.mark.parametrize(
    ("lines", "hidden", "expected"),
    [
        ([{**HEAD, "ordered": False}, *BOTH_GRANTED, A_TAKES, C_TAKES, A_RELEASES], "", YES),
        ([{**HEAD, "ordered": False}, *BOTH_GRANTED, A_TAKES, C_TAKES], "", NO),
        ([HEAD, *BOTH_GRANTED, A_TAKES, C_TAKES], "release", YES),
        ([INPUTS, *BOTH_GRANTED, ship("a"), ship("c")], "take release", YES),
        ([INPUTS, *BOTH_GRANTED, ship("a"), ship("c"), ship("a", name="t")], "take release", NO),
    ],
)
def test_a_trace_fails_only_if_each_fitting_run_does(lines: list[Json], hidden: str, expected: Conforms) -> None:
    assert run(*lines, more=EXCLUSIVE, hidden=hidden).answer.answer is expected


def test_a_violation_is_unknown_if_other_runs_were_not_tried() -> None:
    lines = {**HEAD, "ordered": False}, *BOTH_GRANTED, A_TAKES, C_TAKES
    answer = run(*lines, more=EXCLUSIVE, most_states=1).answer
    assert answer.answer is UNKNOWN and "one run that fits violates `Exclusive`" in answer.reason


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ("invariant I\n    forall p, q in Node: sent Grant(2) from p to q => q.asked == 1\n", NO),
        ("state free: Bool = any\ninvariant I\n    free\n", YES),
        ("invariant I\n    exists p in Node: p.asked > 0\n", NO),
        ("invariant I\n    exists i in Index: i > zero\n", YES),
    ],
)
def test_invariants_see_past_messages_first_states_and_other_sizes(more: str, expected: Conforms) -> None:
    assert run(HEAD, *GRANTED, more=more).answer.answer is expected


@pytest.mark.slow
def test_invariants_that_are_not_tested_are_named(monkeypatch: pytest.MonkeyPatch) -> None:
    checker = RunChecker(raft())
    lines = [{"trace": 1, "nodes": {"Server": ["a"]}}, {"node": "a", "action": "start_election"}]
    found = checker.check(lines)
    assert found.untested["LeaderCompleteness"] == "ghost state" and "ElectionSafety" not in found.untested
    assert any("ghost state" in note and "LeaderCompleteness" in note for note in found.answer.notes)
    assert "middle" in checker.check([{**lines[0], "start": {}}, lines[1]]).untested["ElectionSafety"]
    monkeypatch.setattr(replay, "MAX_VALUES", -1000)
    assert "too many" in checker.check(lines).untested["ElectionSafety"]


@pytest.mark.parametrize("claim", ["sent Grant", "not sent Grant", "not old(sent Grant)"])
def test_an_invariant_brings_back_no_assertion(claim: str) -> None:
    more = f"after Node.on Grant\n    assert {claim}\ninvariant I\n    sent Grant => sent Ask\n"
    answer = run(HEAD, *GRANTED, more=more).answer
    assert answer.answer is YES and any("was not checked" in note for note in answer.notes)


@pytest.mark.parametrize(
    "more",
    [
        "invariant I\n    forall p in Node: p.asked <= (choose n in Node where true).asked\n",
        "define leader = choose n in Node where true\ninvariant I\n    forall p in Node: p.asked <= leader.asked\n",
    ],
)
def test_choose_in_an_invariant_needs_the_order_of_the_header(more: str) -> None:
    events = [{"node": node, "action": "ask", "args": {"n": n}} for node, n in (("a", 1), ("b", 2))]
    found = run({"trace": 1}, *events, more=more)
    assert found.answer.answer is YES and "`choose`" in found.untested["I"]
    for nodes, expected in (("ab", NO), ("ba", YES)):
        found = run({"trace": 1, "nodes": {"Node": [*nodes]}}, *events, more=more)
        assert found.answer.answer is expected and not found.untested


# --- coverage ---------------------------------------------------------------------------------------


def test_runs_add_to_the_coverage() -> None:
    checker = RunChecker(spec_of(LOCK.format(network="lossy, fifo")))
    runs = [checker.check([HEAD, ask(n=n), grant(n=granted)]) for n, granted in ((2, 2), (1, 0), (1, 1))]
    assert runs[2].coverage == RunCoverage()
    assert [(b.kind, b.taken) for b in checker.branch_coverage(runs[0].coverage)] == [("if", True), ("else", False)]
    both = runs[0].coverage | runs[1].coverage
    assert all(each.taken for each in checker.branch_coverage(both))
    missed = {name.removeprefix("Node.") for name in checker.missed_steps(both)}
    assert missed == {"on Grant", "take", "release", "append", "ship", "crash"}


def test_a_spec_from_another_process_has_the_branches_of_its_base(tmp_path: Path) -> None:
    (tmp_path / "lock.spec").write_text(LOCK.format(network="fifo"))
    (tmp_path / "more.spec").write_text("spec More extends lock\n")
    checker = RunChecker(pickle.loads(pickle.dumps(load(str(tmp_path / "more.spec")).spec)))
    coverage = checker.check([HEAD, ask(), grant()]).coverage
    assert [each.taken for each in checker.branch_coverage(coverage)] == [True, False]


# --- the comparison with all behaviours -------------------------------------------------------------


def compared(chosen: range, draw: Callable[[random.Random], Run] = random_run, **options: Any) -> Counter[Conforms]:
    answers = Counter[Conforms]()
    for seed in chosen:
        trace = draw(random.Random(seed))
        if (expected := trace.expected(options.get("invariants", True))) is not None:
            found = trace.found(**options).answer
            assert found in (UNKNOWN, YES if expected else NO), seed
            answers[found] += 1
            if expected and any(m["type"] == "B" for line in trace.lines for m in line.get("sent", ())):
                assert trace.found(random.Random(seed), **options).answer is not NO, seed
    return answers


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", seeds(range(0, 3000, 100), 1))
def test_random_runs_have_the_answer_of_the_oracle(first: int) -> None:
    answers = compared(range(first, first + 100))
    assert answers[YES] >= 50 and answers[NO] >= 15


@pytest.mark.slow
@pytest.mark.parametrize("first", seeds(range(0, 900, 20), 1))
@pytest.mark.parametrize("draw", [random_burst, random_pings])
def test_random_inputs_with_many_messages_have_the_answer_of_the_oracle(
    first: int, draw: Callable[[random.Random], Run]
) -> None:
    answers = compared(range(first, first + 20), draw)
    assert answers[YES] and answers[NO]


@pytest.mark.costly
@pytest.mark.slow
def test_random_runs_with_several_networks_in_pieces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(TraceFiles, "is_longer", lambda *_: True)
    answers = compared(range(40), window=40, invariants=False)
    assert answers[YES] >= 15 and answers[NO] >= 2


def test_a_spec_with_several_networks_is_checked_in_pieces() -> None:
    again = {"node": "b", "received": "ab", "sent": [message("other", "Grant", "a", n=2)]}
    answer = run(HEAD, *GRANTED, again, network="fifo", window=4).answer
    assert answer.answer is YES and not answer.notes
    assert run(HEAD, *GRANTED, GRANTED[-1], network="fifo", window=4).answer.answer is NO


def test_each_input_has_its_own_number_of_silent_steps() -> None:
    text = """
spec Tick
sort Node
message Ping from Node to Node
network lossy, duplicating, reordering
role Node
    durable n: 0..2 = 0
    timeout tick
        require n < 2
        n := n + 1
    action fire(p in Node)
        require n == 2
        send Ping to p
    on Ping
        skip
"""
    checker = RunChecker(spec_of(text), NameMap(hidden=("Node.tick",), most_hidden=1))
    head = {"trace": 1, "inputs": True, "nodes": {"Node": ["a", "b"]}}
    fired = {"node": "a", "sent": [{"id": "1", "type": "Ping", "to": "b"}]}
    assert checker.check([head, {"node": "a", "sent": []}, fired]).answer.answer is YES
    assert checker.check([head, fired]).answer.answer is NO


def test_an_invariant_that_is_undefined_in_another_run_is_not_certainly_violated() -> None:
    text = """
spec Partial
state s: Set[0..3] = {1}
state bad: Bool = false
action go(b in Bool)
    if b
        s := {}
    else
        bad := true
invariant Good
    not bad and (max x in s) < 3
"""
    checker = RunChecker(spec_of(text))
    assert checker.check([{"action": "go"}]).answer.answer is not NO
    assert checker.check([{"action": "go", "args": {"b": False}}]).answer.answer is NO


TELLER = """
spec Teller
sort Node
message Count(n: 0..3) from Node to Node
network lossy, duplicating, reordering
role Node
    durable n: 0..3 = 0
    action bump
        require n < 3
        n := n + 1
    timeout tell
        send Count(n) to self
    on Count
        skip
"""
TELLER_HEAD = {"trace": 1, "inputs": True, "nodes": {"Node": ["a"]}}


def test_an_empty_list_of_hidden_steps_allows_no_silent_step(tmp_path: Path) -> None:
    (path := tmp_path / "map.toml").write_text("hidden = []")
    lines = [TELLER_HEAD, {"node": "a", "sent": [message("1", "Count", "a", n=1)]}]
    assert RunChecker(spec_of(TELLER)).check(lines).answer.answer is YES
    assert RunChecker(spec_of(TELLER), read_map(str(path))).check(lines).answer.answer is NO


def test_a_step_that_the_map_forbids_is_not_tried_before_a_rejection() -> None:
    wide = "    action jump(items in Set[0..99])\n        skip\n"
    spec = spec_of(TELLER.replace("    action bump\n", wide + "    action bump\n"))
    lines = [TELLER_HEAD, {"node": "a", "sent": [message("1", "Count", "a", n=1)]}]
    assert RunChecker(spec, NameMap(most_hidden=0)).check(lines).answer.answer is NO


def test_an_action_that_a_line_names_can_still_be_silent() -> None:
    lines = [TELLER_HEAD, {"node": "a", "action": "bump"}, {"node": "a", "sent": [message("1", "Count", "a", n=2)]}]
    assert RunChecker(spec_of(TELLER)).check(lines).answer.answer is YES


PINGER = """
spec Pinger
sort Node
message Ping(n: 0..3) from Node
network lossy, duplicating, reordering
role Node
    durable count: 0..3 = 0
    action ping
        require count < 3
        count := count + 1
        send Ping(count)
    on Ping
        skip
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("receivers", "fields", "count", "expected", "is_whole"),
    [
        ("bcd", {}, 1, YES, True),
        ("bcd", {}, 2, YES, False),
        ("bcd", {}, 3, YES, False),
        ("bc", {}, 3, NO, False),
        ("bcd", {"n": 1}, 2, NO, True),
    ],
)
def test_copies_without_a_field_can_be_of_different_broadcasts(receivers, fields, count, expected, is_whole):
    head = {**INPUTS, "nodes": {"Node": [*"abcd"]}}
    event = {"node": "a", "set": {"count": count}, "sent": [message(to, "Ping", to, **fields) for to in receivers]}
    answer = RunChecker(spec_of(PINGER)).check([head, event]).answer
    assert answer.answer is expected
    assert any("`to` of `Ping`" in each.text for each in answer.not_done) is not is_whole


@pytest.mark.slow
@pytest.mark.parametrize("head", [HEAD, INPUTS], ids=["step", "input"])
def test_two_broadcasts_of_one_step_need_a_copy_for_each_node(head):
    text = PINGER.replace("        send Ping(count)\n", "        send Ping(count)\n        send Ping(0)\n")
    event = {"node": "a", "action": "ping", "sent": [message(to, "Ping", to) for to in "bc"]}
    answer = RunChecker(spec_of(text)).check([head, event]).answer
    assert answer.answer is YES and any("`to` of `Ping`" in each.text for each in answer.not_done)


@pytest.mark.costly(per_commit=6)
@pytest.mark.slow
@pytest.mark.parametrize("head", [HEAD, INPUTS], ids=["step", "input"])
@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ((1, None, None), YES),
        ((None, 1, None), YES),
        ((1, None, 1), YES),
        ((None, None, 2), NO),
        ((2, None, None), NO),
        ((1, None, 2), NO),
    ],
)
def test_only_some_copies_of_a_broadcast_need_to_give_a_field(head, values, expected):
    fields = [{} if n is None else {"n": n} for n in values]
    sent = [message(to, "Ping", to, **given) for to, given in zip("bcd", fields, strict=True)]
    event = {"node": "a", "action": "ping", "set": {"count": 1}, "sent": sent}
    lines = [{**head, "nodes": {"Node": [*"abcd"]}}, event]
    assert RunChecker(spec_of(PINGER)).check(lines).answer.answer is expected


@pytest.mark.slow
@pytest.mark.parametrize("head", [HEAD, INPUTS], ids=["step", "input"])
def test_the_first_copy_of_each_broadcast_can_give_its_fields(head):
    text = PINGER.replace("        send Ping(count)\n", "        send Ping(count)\n        send Ping(0)\n")
    sent = [message("1", "Ping", "b", n=1), message("2", "Ping", "c")]
    sent += [message("3", "Ping", "c", n=0), message("4", "Ping", "b")]
    event = {"node": "a", "action": "ping", "set": {"count": 1}, "sent": sent}
    assert RunChecker(spec_of(text)).check([head, event]).answer.answer is YES


@pytest.mark.slow
def test_three_copies_for_each_peer_are_not_four_whole_broadcasts():
    text = PINGER.replace("count: 0..3", "count: 0..4").replace("count < 3", "count < 4")
    text = text.replace("send Ping(count)", "send Ping(if count <= 2 then 1 else 2)")
    copies = [("b", {"n": 1}), ("c", {}), ("b", {}), ("c", {"n": 2}), ("c", {"n": 1}), ("b", {"n": 2})]
    sent = [message(str(i), "Ping", to, **fields) for i, (to, fields) in enumerate(copies)]
    answer = RunChecker(spec_of(text)).check([INPUTS, {"node": "a", "set": {"count": 4}, "sent": sent}]).answer
    assert answer.answer is YES and any("`to` of `Ping`" in each.text for each in answer.not_done)
