"""The story of a run: the values that its clause reads, and for a long run its key steps, its nodes and its order."""

from dataclasses import replace

import pytest
from quorate.interpret import reads
from quorate.language.load import load_source
from quorate.report.explanation import explain_run
from quorate.report.formats.json import verdict_from_json, verdict_to_json
from quorate.report.html.page import page
from quorate.report.text.exploration import report
from quorate.report.text.style import Style
from quorate.report.text.trace import View, effect_texts, event_text
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source
from quorate.verdict import Clause, MapValue, RecordValue, Step, Trace, Variable
from quorate.verdict.trace import MOST_KEY_STEPS, ReadPart

from tests.edits import replaced
from tests.report.page_reading import Reading

SHOP = """spec Shop
order Line from zero
message Sold(item: 0..2)
network lossy, duplicating, reordering
state shelf: Map[0..2, 0..2] = [i in 0..2 -> 2 - i]
state stock: Map[0..2, 0..1] = [i in 0..2 -> 1]
state bill: Seq[Line, 0..2] = []
state offers: Map[Set[0..20], Bool] = []
define left(i in 0..2) = stock[i]
define all_stock = stock
action sell(i in 1..2)
    require stock[i] == 1 and (i == 2 or stock[2] == 0)
    stock[i] := 0
    bill := append(bill, i)
    offers[{i}] := true
    send Sold(i)
instance one
    Line = 4
    allow deadlock
"""

# The two workers are independent, and the search finds the one with the higher ballot first.
WORK = """spec Work
sort Node
order Ballot from zero
message Go(ballot: Ballot) to Node
network lossy, duplicating, reordering
role Node
    durable ballot: Ballot = zero
    durable work: 0..6 = 0
    durable done: Bool = false
    on Go(m)
        require ballot == zero
        ballot := m.ballot
    action advance
        require ballot > zero and work < 6
        work := work + 1
    action finish
        require work == 6
        done := true
constant own: Map[Node, Ballot]
state closed: Bool = false
action start(n in Node)
    send Go(own[n]) to n
action close
    require forall n in Node: n.done
    closed := true
invariant OneBallot
    forall a, b in Node: closed and a.done and b.done => a.ballot == b.ballot
instance two
    Node = 2
    Ballot = 3
    own = [n0 -> 2, n1 -> 1]
    allow deadlock
"""


def verdict_of(text):
    spec = load_source(Source("story.spec", text)).spec
    return check(spec, spec.instances[0], Options(stop_at_first=False))


def values(formula):
    (result,) = verdict_of(
        f"{SHOP}{'step' if 'old' in formula.split('(') else 'invariant'} P\n    {formula}"
    ).violations
    return {each.text: each.since for each in explain_run(result.trace, result.clauses).values}


@pytest.mark.costly(per_commit=6)
@pytest.mark.parametrize(
    ("formula", "expected"),
    [
        ("forall i in 0..2: stock[shelf[i]] > 0", {"shelf[0] = 2": 0, "stock[2] = 0": 1}),
        ("forall i in 1..2: stock[i] == 0 => stock[i - 1] == 0", {"stock[2] = 0": 1, "stock[1] = 1": 0}),
        ("left(0) == 1 and left(1) == 1", {"stock[1] = 0": 2}),
        ("all_stock[1] == 1", {"stock[1] = 0": 2}),
        ("exists i in 1..2: stock[i] == 1", {"stock[1] = 0": 2, "stock[2] = 0": 1}),
        ("size({i in 1..2 | stock[i] == 1}) > 0", {"stock[1] = 0": 2, "stock[2] = 0": 1}),
        ("if shelf[0] == 2 then stock[2] == 1 else stock[0] == 1", {"shelf[0] = 2": 0, "stock[2] = 0": 1}),
        ("old(stock[2]) == stock[2]", {"old(stock[2]) = 1": 0, "stock[2] = 0": 1}),
        ("stock[1] == 0 => bill[zero.next] == 1", {"stock[1] = 0": 2, "bill[1] = 2": 1}),
        ("offers[{1}] => not offers[{2}]", {"offers[{1}] = true": 2, "offers[{2}] = true": 1}),
        ("sent Sold(1) => not sent Sold(2)", {"sent Sold(item: 1)": 2, "sent Sold(item: 2)": 1}),
        ("forall m in sent Sold: m.item == 2", {"sent Sold(item: 1)": 2}),
    ],
)
def test_the_values_are_those_that_decide_the_clause(formula, expected):
    assert values(formula) == expected


def test_a_clause_that_takes_too_much_work_reads_whole_variables(monkeypatch):
    monkeypatch.setattr(reads, "MAX_VISITS", 3)
    assert values("exists i in 1..2: stock[i] == 1") == {"stock = [0 -> 1, 1 -> 0, 2 -> 0]": 2}


@pytest.fixture(scope="module")
def work():
    return verdict_of(WORK)


def test_ballots_rise_and_each_delivery_follows_its_send(work):
    steps = work.violations[0].trace.steps
    assert [step.node for step in steps] == [None, *["n1"] * 8, None, *["n0"] * 8, None]
    assert [steps[n].sent for n in (0, 9)] == [(steps[n].received,) for n in (1, 10)]


def test_rising_ballots_violate_nothing_earlier():
    verdict = verdict_of(WORK + "invariant HighFirst\n    forall a, b in Node: a.done and own[a] < own[b] => b.done")
    assert [step.node for step in verdict.properties[0].trace.steps if step.action == "Node.finish"] == ["n0", "n1"]


def test_a_long_run_has_its_story_in_text_and_html(work):
    text = report(work, Style(100))
    for top in (text, Reading(page([work])).text):
        words = " ".join(top.split())
        for part in ("a.ballot == b.ballot", "n1 finish done: false → true", "11 n0 on Go(ballot: 2) ballot: 0 → 2"):
            assert part in words
        assert "Node ballot done work n0 2 true 6 n1 1 true 6" in words
    assert report(verdict_from_json(verdict_to_json(work)), Style(100)) == text


def test_the_story_follows_the_options_and_the_terminal(work):
    text = report(work, Style(60, unicode=False), View(hide=frozenset({"done", "work"})))
    told = text[text.index("0  start") : text.rindex("violated:")]
    assert told.isascii() and "done" not in told and "work" not in told
    assert max(map(len, told.splitlines())) <= 60


def test_the_story_of_a_huge_run_is_short_and_stays_text(work):
    name = "<img src=x>\x1b[2J"
    states = tuple((MapValue(tuple((f"n{k}", f"{name}{n}" * 30) for k in range(20))),) for n in range(121))
    steps = tuple(Step(f"{name}{n}", "action", (), "n0") for n in range(120))
    trace = Trace((Variable(name, name),), states, steps, key_steps=tuple(range(1, 120, 8)))
    clauses = (Clause(name, (("n", "n0"),), reads=tuple(ReadPart(name, (f"n{k}",)) for k in range(20))),)
    verdict = replace(work, properties=(replace(work.violations[0], trace=trace, clauses=clauses),))
    text = report(verdict, Style(200))
    end = text.partition("At the end")[2]
    assert len(explain_run(trace, clauses).steps) == MOST_KEY_STEPS
    assert len(end.splitlines()) < 40 and "\x1b" not in text and "(7 of 20)" in end
    assert text.count("7 other steps (--full)") == MOST_KEY_STEPS
    assert "<img" not in page([verdict])


# Seven round trips make the run long. The last one locks the door, which then drops the request to open.
DOOR = """spec Door
message Ping(n: 1..7) from Guest to Door
message Pong(n: 1..7) from Door to Guest
message Open from Guest to Door
message Opened from Door to Guest
network fifo
single role Guest
    durable here: Bool = false
    durable inside: Bool = false
    action arrive
        fair
        require not here
        here := true
        send Ping(1) to Door
    on Pong(m)
        fair
        if m.n < 7
            send Ping(m.n + 1) to Door
        else
            send Open to Door
    on Opened
        fair
        inside := true
single role Door
    durable locked: Bool = false
    durable ajar: Bool = false
    durable asked: Bool = false
    action rest
        fair
        require locked and not asked
        asked := true
    on Ping(m)
        fair
        locked := m.n == 7
        send Pong(m.n) to Guest
    on Open
        fair
        if not locked
            ajar := true
        send Opened to Guest
liveness Opens
    eventually Door.ajar
instance one
    allow deadlock
"""
SILENT = ("        send Opened", "            send Opened")


def key_steps(*edits):
    (result,) = verdict_of(replaced(DOOR, *edits)).violations
    trace = result.trace
    return {event_text(trace.steps[n - 1]): effect_texts(trace, n, Style(100)) for n in trace.key_steps}


@pytest.mark.parametrize(
    "edits",
    [
        [],
        [SILENT],
        [SILENT, ("eventually Door.ajar", "eventually Guest.inside")],
        [("liveness Opens\n    eventually", "invariant Opens\n    Guest.inside =>")],
    ],
    ids=["confirmed", "silent", "at another node", "safety"],
)
def test_an_ignored_message_is_a_key_step_and_so_is_its_cause(edits):
    steps = key_steps(*edits)
    assert "Door on Open from Guest" in steps
    assert steps["Door on Ping(n: 7) from Guest"][0] == "locked: false → true"


def test_the_key_steps_leave_out_routine_messages():
    steps = key_steps(("require locked and not asked", "require sent Opened and not asked"))
    assert not [event for event in steps if "Ping" in event and event[16] in "2345"]


def test_a_message_that_is_only_noted_is_a_key_step():
    assert "Door on Open from Guest" in key_steps(
        ("        if not locked", "        asked := true\n        if not locked")
    )


def test_a_message_that_is_never_taken_is_sent_in_a_key_step():
    steps = key_steps(("if not locked\n            ajar", "require not locked\n        ajar"))
    assert "sends Open to Door" in steps["Guest on Pong(n: 7) from Door"]


def test_the_page_has_whole_key_steps(work):
    long = RecordValue("Append", tuple((f"field_number_{n}", n) for n in range(12)))
    trace = Trace((), ((),) * 17, (Step("tell", "action", sent=(long,)),) * 16, key_steps=(16, 1))
    html = page([replace(work, properties=(replace(work.violations[0], trace=trace, clauses=()),))])
    assert html.partition('class="key-steps"')[2].partition("</ol>")[0].count("field_number_11: 11)") == 2
