"""Traces as text: complete golden texts, and single features on small traces."""

from collections.abc import Callable

import pytest
import quorate
from quorate.report.text.style import Style
from quorate.report.text.trace import DEFAULT_VIEW, View, event_text, render_trace
from quorate.report.text.verdicts import report
from quorate.verdict import MapValue, RecordValue, SetValue, ShownValue, Step, Trace, Variable

from tests.report.report_examples import disagreement, holding, violated, violated_as_expected

Golden = Callable[[str, str], None]


@pytest.mark.parametrize("width", [60, 100, 140])
def test_paxos_violated(golden: Golden, width: int) -> None:
    text = report(violated(), Style(width))
    assert max(map(len, text.split("\n"))) <= width
    golden(f"paxos_violated_{width}", text)


def test_paxos_violated_in_full(golden: Golden) -> None:
    golden("paxos_violated_full", report(violated(), Style(100), View(full=True)))


def test_paxos_violated_as_expected(golden: Golden) -> None:
    golden("paxos_expected", report(violated_as_expected(), Style(100)))


def test_paxos_holding(golden: Golden) -> None:
    golden("paxos_holding", report(holding(), Style(100)))
    golden("paxos_witness", report(holding(), Style(100), witness=frozenset({"SomethingIsChosen"})))


def test_colour_does_not_change_the_text() -> None:
    import re

    plain, colored = report(violated(), Style(100)), report(violated(), Style(100, color=True))
    assert colored != plain
    assert re.sub(r"\x1b\[[0-9;]*m", "", colored) == plain


def test_output_without_unicode_is_ascii() -> None:
    text = report(violated(), Style(100, unicode=False))
    assert text.isascii()
    assert "promised: none -> 0" in text


# --- single features --------------------------------------------------------------------------------


def tiny(*states: tuple[ShownValue, ...], variables: tuple[Variable, ...], steps: tuple[Step, ...]) -> Trace:
    return Trace(variables, states, steps)


def rows(trace: Trace, view: View = DEFAULT_VIEW, mentioned: str = "") -> list[str]:
    return [" ".join(line.split()) for line in render_trace(trace, Style(120), view, mentioned).split("\n")]


def nodes(*values: ShownValue) -> MapValue:
    return MapValue(tuple((f"n{i}", v) for i, v in enumerate(values)))


def test_fields_of_other_nodes_have_the_nodes_name() -> None:
    trace = tiny(
        (nodes(0, 0, 0),), (nodes(1, 0, 0),), (nodes(1, 5, 5),), (nodes(1, 5, 6),),
        variables=(Variable("Node.term", "Node"),),
        steps=(Step("tick", "action", node="n0"), Step("reset", "action"), Step("fix", "action", node="n0")),
    )  # fmt: skip
    assert rows(trace) == [
        "0 start",
        "1 n0 tick term: 0 → 1",
        "2 reset term of n1, n2: 0 → 5",
        "3 n0 fix n2.term: 5 → 6",
    ]


def test_chosen_initial_values_and_constants_are_shown_first() -> None:
    trace = Trace((Variable("turn", arbitrary=True), Variable("done")), (("p1", False),), (), (("N", 3),))
    assert rows(trace) == ["0 start N = 3; turn = p1"]


def test_ghosts_are_hidden_unless_the_property_reads_them() -> None:
    trace = tiny((0,), (1,), variables=(Variable("history", ghost=True),), steps=(Step("go", "action"),))
    assert rows(trace) == ["0 start", "1 go"]
    assert rows(trace, mentioned="size(history) < 1") == ["0 start", "1 go history: 0 → 1"]
    assert rows(trace, mentioned="prehistory") == ["0 start", "1 go"]


def test_only_and_hide() -> None:
    trace = disagreement()
    only = render_trace(trace, Style(120), View(only=frozenset({"voted"})))
    assert "voted:" in only and "promised:" not in only
    hidden = render_trace(trace, Style(120), View(hide=frozenset({"Acceptor.voted"})))
    assert "voted:" not in hidden and "promised:" in hidden


def test_copies_of_a_message_are_combined() -> None:
    def request(to: str) -> RecordValue:
        return RecordValue("RequestVote", (("term", 1), ("from", "n0"), ("to", to)))

    trace = tiny(
        (), (), variables=(),
        steps=(Step("start_election", "timeout", node="n0", sent=(request("n1"), request("n2"))),),
    )  # fmt: skip
    assert rows(trace)[1] == "1 n0 timeout start_election sends RequestVote(term: 1) to n1, n2"


def test_events() -> None:
    vote = RecordValue("Vote", (("term", 2), ("from", "n1"), ("to", "n0")))
    assert event_text(Step("Server.on Vote", "on", node="n0", received=vote)) == "n0 on Vote(term: 2) from n1"
    picked = Step("Server.on Vote", "on", (("v", "x1"),), node="n0", received=vote)
    assert event_text(picked) == "n0 on Vote(term: 2) from n1 with v = x1"
    assert event_text(Step("Server.crash", "crash", node="n2")) == "n2 crashes and restarts"
    assert event_text(Step("lose Vote", "lose", received=vote)) == "Vote(term: 2) from n1 to n0 is lost"
    assert (
        event_text(Step("partition", "partition", (("side", SetValue(("n0", "n1"))),)))
        == "partition: n0, n1 | all others"
    )
    assert event_text(Step("heal", "heal")) == "the partition heals"
    assert event_text(Step("Server.cut Disk", "partition", (("to", "d0"),), node="n2")) == "n2 no longer reaches d0"
    assert event_text(Step("Server.mend Disk", "heal", (("to", "d0"),), node="n2")) == "n2 reaches d0 again"
    lead = Step("lead", "action", (("q", SetValue(("n0", "n1"))),), node="n0")
    assert event_text(lead) == "n0 lead(q: {n0, n1})"


def test_repeated_steps_without_effect_are_one_line() -> None:
    steps = (*(Step("spin", "action"),) * 4, Step("go", "action"), Step("spin", "action"))
    states: tuple[tuple[ShownValue, ...], ...] = (*((0,),) * 5, (1,), (1,))
    trace = Trace((Variable("x"),), states, steps)
    assert rows(trace) == [
        "0 start",
        "1..4 4 steps without visible effect: spin x4",
        "5 go x: 0 → 1",
        "6 spin",
    ]
    assert len([r for r in rows(trace, View(full=True)) if r.endswith("spin")]) == 5


def test_a_long_argument_is_printed_once_in_its_step() -> None:
    spec = quorate.loads("""spec Wire
record Ask(source: 0..1, target: 0..1, term: 0..1)
state wire: Map[Ask, 0..1] = [a in {Ask(0, 1, 0)} -> 1]
state handled: Set[Ask] = {}
action handle(m in keys(wire))
    wire[m] := 0
    handled := {m, Ask(1, 1, 1)}
invariant Idle
    handled == {}
instance only
""")
    text = render_trace(spec.check(engine="interpreter").violations[0].trace, Style(200))
    assert "handle(m: Ask(source: 0, target: 1, term: 0))" in text
    assert "wire[m]: - 1; handled: + m, + Ask(source: 1, target: 1, term: 1)" in text
