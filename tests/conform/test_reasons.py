"""A rejection has a true reason, which is neither a limit of the search nor an ignored part of the map file."""

import textwrap
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.match.conflicts import RECENT_STEPS, Trail, shorten_trail
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.runs import RunChecker, RunCoverage
from quorate.report.text.conform import obstacle_lines, report
from quorate.report.text.style import Style
from quorate.report.text.trace import View
from quorate.verdict import Clause, Conforms, Obstacle

from tests.conform.checking import HEAD, Json, check, journal, share, spec_of, step, store, write
from tests.edits import replaced

SLOTS = """spec Slots
sort Slot
state used: Set[Slot] = {}
state busy: Map[Slot, Bool] = [s in Slot -> false]
action take(s in Slot)
    require s not in used
    used := used union {s}
    busy[s] := true
"""


@pytest.mark.parametrize(
    ("guard", "answer"),
    [
        ("{s in Slot | s not in used} != {}", Conforms.UNKNOWN),
        ("busy != [s in Slot -> true]", Conforms.UNKNOWN),
        ("size(used) < size(Slot)", Conforms.UNKNOWN),
        ("(sum s in Slot: 1) > 2", Conforms.UNKNOWN),
        ("size({s in Slot | not busy[s]}) > 12", Conforms.UNKNOWN),
        ("size({s in Slot | not busy[s]}) == 3", Conforms.UNKNOWN),
        ("size(Slot) < 99 and used == {}", Conforms.NO),
        ("size(Slot) == 20", Conforms.UNKNOWN),
        ("size({s in Slot | busy[s]}) == 0", Conforms.NO),
    ],
)
def test_elements_that_the_trace_does_not_name(tmp_path: Path, guard: str, answer: Conforms) -> None:
    spec, events = spec_of(f"{SLOTS}action offer\n    require {guard}\n"), [step("take", s="a"), step("offer")]
    assert check(tmp_path, spec, events).answer is answer
    found = check(tmp_path, spec, events, overrides={"Slot": "1"})
    assert found.answer is Conforms.NO and "a in Slot" not in report(found, Style())


def test_each_event_can_need_another_unnamed_element(tmp_path: Path) -> None:
    assert check(tmp_path, spec_of(SLOTS), [step("take")] * 12).answer is Conforms.UNKNOWN


@pytest.mark.parametrize(("sorts", "answer"), [(None, Conforms.UNKNOWN), (("Slot",), Conforms.NO)])
def test_only_declared_nodes_are_not_added_for_a_count(tmp_path: Path, sorts: tuple[str], answer: Conforms) -> None:
    spec = spec_of(f"{SLOTS}action offer\n    require size(used) < size(Slot)\n")
    events = [step("take", "a", s="a"), step("offer", "a")]
    assert check(tmp_path, spec, events, renaming=NameMap(node_sorts=sorts)).answer is answer


def test_a_trace_can_need_an_exact_size(tmp_path: Path) -> None:
    spec = spec_of(f"{SLOTS}action full\n    require forall s in Slot: s in used\n")
    events = [*[step("take")] * 3, step("full")]
    assert "--set Slot=N" in check(tmp_path, spec, events).reason
    assert check(tmp_path, spec, events, overrides={"Slot": "3"}).answer is Conforms.YES


def test_a_sort_does_not_grow_with_another_one(tmp_path: Path) -> None:
    guard = "(exists d in Disk: d != old_one) and {s in Slot | s not in used} == {}"
    spec = spec_of(f"{SLOTS}sort Disk\naction move(old_one in Disk)\n    require {guard}\n")
    assert check(tmp_path, spec, [step("take", s="a"), step("move", old_one="d")]).answer is Conforms.YES


def test_a_count_in_a_true_guard_leaves_a_rejection(tmp_path: Path) -> None:
    begin = "action begin(b in Set[Slot])\n    require size(b) >= 1\n    require used == {}\n"
    assert check(tmp_path, spec_of(SLOTS + begin), [step("take", s="a"), step("begin")]).answer is Conforms.NO


def test_a_shortened_trail_has_the_last_change_of_each_cell() -> None:
    trail = Trail(None, None, [(0,)])
    for _ in range(2 * RECENT_STEPS):
        trail = Trail(trail, None, [(1,)])
    changes, rest = [], shorten_trail(trail)
    while rest is not None:
        changes += rest.changed
        rest = rest.before
    assert changes == [(1,)] * RECENT_STEPS + [(0,)]


def test_data_can_have_the_names_of_a_node_with_a_role(tmp_path: Path) -> None:
    spec = spec_of(
        f"{SLOTS}sort Node\nrole Node\n    durable v: Slot? = none\n    action put(s in Slot)\n        v := s\n"
    )
    events = [step("put", "1", s=0), step("put", "2", s=1)]
    assert check(tmp_path, spec, events, renaming=NameMap(nodes={"1": 0, "2": 1})).answer is Conforms.YES


@pytest.mark.parametrize(
    ("events", "reason", "line"),
    [
        ([store(2)], "m2 waits in its queue behind Copy(index: 1, value: v1) to b", 5),
        ([store(1) | {"node": "a"}], "m1 is for another node", 4),
        ([store(1), store(1)], "m1 was already received", 6),
        ([step("tick", "a") | {"is": {"log[1]": "v2"}}], "log[1] would be v1", 2),
    ],
)
def test_the_reason_names_the_earlier_line(tmp_path: Path, events: list[Json], reason: str, line: int) -> None:
    found = check(tmp_path, journal(network="fifo"), [HEAD, write(1), write(2), share(1), share(2), *events])
    assert found.fault is not None and reason in found.fault.obstacles[0].differences[0]
    assert [each.line for each in found.fault.obstacles[0].earlier] == [line]


def test_the_reason_is_first_and_many_changes_need_full(tmp_path: Path) -> None:
    table = "state t: Map[1..99, 0..99] = [i in 1..99 -> 0]"
    spec = spec_of(f"spec Fill\n{table}\naction fill\n    require t[1] == 0\n    t := [i in 1..99 -> i]\n")
    found = check(tmp_path, spec, [step("fill")] * 2)
    text = report(found, Style())
    assert text.index("fails:") < text.index("earlier:") < text.index("and 93 more")
    assert "t[99]" not in text and "t[99]" in report(found, Style(), View(full=True))


@pytest.mark.parametrize(
    ("more", "sorts", "answer"),
    [
        ("", None, Conforms.UNKNOWN),
        ("", (), Conforms.YES),
        ("sort Value\nquorum Most of Slot\n", None, Conforms.NO),
        ("sort Value\n", ("Slot",), Conforms.NO),
        ("sort Value\n", ("Value",), Conforms.YES),
        ("sort Value\n", None, Conforms.UNKNOWN),
        ("sort Client\nrole Client\n    durable x: Bool = false\n", None, Conforms.UNKNOWN),
    ],
)
def test_two_names_of_a_node_without_a_role(tmp_path: Path, more: str, sorts: tuple[str], answer: Conforms) -> None:
    events, renaming = [step("take", s="a"), step("take", s="7f")], NameMap(nodes={"7f": "a"}, node_sorts=sorts)
    assert check(tmp_path, spec_of(SLOTS + more), events, renaming=renaming).answer is answer


def test_each_unused_entry_of_a_map_file_is_a_warning(tmp_path: Path) -> None:
    tables = {name: {"x": "y"} for name in ("fields", "messages", "nodes", "none", "node_of")}
    tables |= {"actions": {"x": "y", "get": "take"}, "values": {"s": {"x": "y", "a": "b"}}}
    renaming = NameMap(**tables, ignore=frozenset("x"), unlogged=frozenset("x"), most_hidden=2)
    *unused, last = check(tmp_path, spec_of(SLOTS), [step("get", s="a")], renaming=renaming).warnings
    assert ["match for `x` in" in each for each in unused] == [True] * 9 and "most_hidden" in last


@pytest.mark.parametrize(("one", "other"), [("svc", "SVC"), ("svc", "svc "), (1, "1")])
def test_similar_names_are_a_doubt(tmp_path: Path, one: object, other: object) -> None:
    found = check(tmp_path, spec_of(SLOTS), [step("take", s=one), step("take", s=other)])
    assert found.answer is Conforms.UNKNOWN and f"{one!r} and {other!r} count as two" in report(found, Style())


def test_similar_names_that_the_header_lists_are_different(tmp_path: Path) -> None:
    spec = spec_of(SLOTS)
    events = [{"trace": 1, "nodes": {spec.sorts[0].name: ["a", "A"]}}, step("take", s="a"), step("take", s="A")]
    assert check(tmp_path, spec, events).answer is Conforms.YES


def test_a_restart_is_checked_if_the_header_has_the_node_in_quotes(tmp_path: Path) -> None:
    events = [HEAD | {"nodes": {"Node": ["1"]}}, write(1) | {"node": 1}, step("restart") | {"node": 1}]
    assert check(tmp_path, journal(), events).answer is Conforms.NO


@pytest.mark.parametrize(
    ("more", "sizes"),
    [
        ("action go(b in Set[Slot])\n    require size(b) > 9", {"Slot": "10"}),
        ("state n: 0..99 = size(Slot)\naction go\n    require n == 20", {"Slot": "20"}),
        ("action go(k in 0..size(Slot))\n    require k == 20", {"Slot": "20"}),
        ("order I\naction go(i in I)\n    require size({j in I | j < i}) == 20", {"I": "21"}),
        ("sort B\naction go\n    require used != Slot and size(B) > 1", {"Slot": "2", "B": "2"}),
        ("sort B\naction go(a, b in B)\n    require a != b and forall s in Slot: busy[s]", {"Slot": "1"}),
    ],
)
def test_a_run_of_some_size_is_not_rejected(tmp_path: Path, more: str, sizes: dict[str, str]) -> None:
    spec, events = spec_of(f"{SLOTS}{more}\n"), [step("take", s="a"), step("go")]
    assert check(tmp_path, spec, events).answer is Conforms.UNKNOWN
    assert check(tmp_path, spec, events, overrides=sizes).answer is Conforms.YES
    assert check(tmp_path, spec, [events[0], *events]).answer is Conforms.NO


COUNTER = """spec Counter
state n: 0..9 = 0
state done: Bool = false
action up
    require n < 3
    n := n + 1
action see(k in 0..9)
    require not done and n == k
    done := true
"""


@pytest.mark.parametrize(
    ("seen", "most", "answer"),
    [([2], None, Conforms.UNKNOWN), ([2], 1, Conforms.NO), ([2], 2, Conforms.YES), ([0, 0], None, Conforms.NO)],
)
def test_only_the_user_limits_hidden_steps(tmp_path: Path, seen: list[int], most: int | None, answer: Conforms) -> None:
    renaming = NameMap(hidden=("up",), most_hidden=most)
    found = check(tmp_path, spec_of(COUNTER), [step("see", k=k) for k in seen], renaming=renaming)
    assert found.answer is answer and any("most_hidden" in note for note in found.notes) == (most == 1)


def test_the_limit_of_hidden_steps_affects_later_pieces(tmp_path: Path) -> None:
    spec = spec_of(replaced(COUNTER, ("n < 3", "n < 3 and not done"), ("not done and n == k", "n != 1 and n >= k")))
    events = [{"trace": 1, "ordered": True}, *(step("see", k=k) for k in (0, 0, 0, 0, 2))]
    assert "most_hidden" in check(tmp_path, spec, events, renaming=NameMap(hidden=("up",)), window=2).reason


@pytest.mark.parametrize("nodes", ["quorum Most of N", "role N\n    durable x: Bool = false"])
def test_an_order_of_nodes_does_not_grow(tmp_path: Path, nodes: str) -> None:
    spec = spec_of(f"{SLOTS}order N\n{nodes}\naction ask(a, b in N)\n    require a < b\n")
    assert check(tmp_path, spec, [step("ask", a=2)]).answer is Conforms.NO


def test_the_events_of_a_node_keep_their_order_with_and_without_quotes(tmp_path: Path) -> None:
    events = [step("see", "1", k=1), step("up") | {"node": 1}]
    assert check(tmp_path, spec_of(COUNTER), events).answer is Conforms.NO


DECISIONS = """
spec Decisions
sort Node
message Ask(n: 0..3) from Node to Node
message Vote(granted: Bool, weight: 0..3) from Node to Node
network lossy, duplicating, reordering
role Node
    durable seen: 0..3 = 2
    durable busy: Bool = false
    procedure answer(to_whom in Node, ok in Bool)
        send Vote(ok, 0) to to_whom
    action ask(p in Node)
        send Ask(1) to p
    on Ask(m)
        let fresh = m.n >= seen
        seen := 0
        if busy
            busy := false
{body}
"""


def rejected_vote(body: str, **event: Any) -> Obstacle:
    spec = spec_of(DECISIONS.format(body=textwrap.indent(body, " " * 8)))
    ask = {"node": "a", "action": "ask", "sent": [{"id": "1", "type": "Ask", "to": "b"}]}
    vote = {"type": "Vote", "to": "a", "fields": {"granted": True, "weight": 0}}
    lines = [ask, {"node": "b", "action": "on Ask", "received": "1", "sent": [vote], **event}]
    return RunChecker(spec).check(lines).answer.fault.obstacles[0]


def reason_lines(clauses: Iterable[Clause]) -> list[str]:
    return [line for each in clauses for line in (each.text, *(f"  {x}" for x in reason_lines(each.because)))]


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        (
            "if not busy and fresh\n    send Vote(true, 0) to m.from\nelse\n    send Vote(false, 0) to m.from",
            ["not (not busy and fresh)", "  not fresh", "    m.n < seen"],
        ),
        ("send Vote(fresh, 0) to m.from", ["not fresh", "  m.n < seen"]),
        ("answer(m.from, fresh or busy)", ["not ok", "  not fresh", "    m.n < seen", "  not busy"]),
        ("let w = if fresh then 0 else 1\nsend Vote(true, w) to m.from", ["not fresh", "  m.n < seen"]),
        (
            "if busy\n    skip\nelif not fresh\n    skip\nelse\n    answer(m.from, true)",
            ["not busy", "not fresh", "  m.n < seen"],
        ),
        ("pick w in 1..2 where w > 1\nsend Vote(true, if w == 2 then 1 else 0) to m.from", ["w == 2"]),
        ("send Vote(false, 0) to m.from", []),
    ],
)
def test_a_wrong_message_names_the_condition_that_decided_it(body: str, expected: list[str]) -> None:
    assert reason_lines(rejected_vote(body).conditions) == expected


def test_a_wrong_field_names_the_condition_with_the_values_that_it_saw() -> None:
    obstacle = rejected_vote("if fresh\n    seen := 3\nanswer(m.from, true)", set={"seen": 3})
    lines = [" ".join(line.split()) for line in obstacle_lines(obstacle, Style())]
    assert lines[2].startswith("because: not fresh") and lines[3] == "m.n < seen: m.n = 1, seen = 2"


def test_runs_do_not_list_the_branches_of_ghost_code() -> None:
    more = "ghost top: 0..3 = 0\nafter Node.ask(n, p)\n    top := if top == 0 then 1 else 2\n"
    checker = RunChecker(spec_of(DECISIONS.format(body=more)))
    assert [(b.condition, b.taken) for b in checker.branch_coverage(RunCoverage())] == [("busy", False)] * 2
