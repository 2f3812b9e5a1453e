"""The scenarios of an instance: what passes, what fails, what stays unknown, and what is an error."""

import re
from textwrap import indent

import pytest
import quorate
from quorate.check.scenarios.running import run_scenarios
from quorate.formatting.formatter import format_source
from quorate.language.load import load_source
from quorate.language.scenarios import written_scenarios
from quorate.source import Source, SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import Status

SPEC = """spec Votes

sort Node
order Term from zero
type Count = 0..
message Ask(term: Term) from Node to Node
network reordering

state coin: Bool = false
state count: Count = 0

role Node
    fault crash
    durable term: Term = zero
    durable peer: Node? = none
    volatile asked: Bool = false

    timeout ask(other in Node)
        require not asked
        asked := true
        send Ask(term) to other

    action advance
        term := term.next

    action jump(t in Term)
        require t > term
        term := t

    on Ask(m)
        require m.term >= term
        pick chosen in Node
        peer := chosen

action toss
    pick side in Bool
    coin := side

action win
    require coin

action raise(by in Count)
    require by > count
    count := by

action fail(n in Node)
    require (the n.peer).asked

instance two
    Node = 2
    Term = 2
    Count <= 1
    timeouts <= 1

    scenario Story
"""


CLASHES = """spec Clashes

sort Node
order Token from zero
type Count = 0..
message M(x: 0..2) to S
network reordering

state a: 0..2 = 0
state c: Count = 0
state t: Token = zero
state few: Set[0..2] = {}
state later: Set[Token] = {}

procedure one()
    pick v in 0..2 where v == 1
    a := v

procedure two()
    pick v in 0..2 where v == 2
    a := v

procedure move()
    pick u in Token where u > t
    t := u

action both
    one()
    two()

action put(k in 0..2)
    a := k

action go(loud in Bool)
    send M(0) to S
    if loud
        send M(1) to S

action divide
    pick d in 0..2
    a := 2 / d

action add
    pick big in Bool
    c := c + (if big then 5 else 1)

action wide(n in few union {4})
    skip

action alarm
    require c >= 3

action bump
    require exists u in Token: u > t
    t := t.next

action same(u in Token)
    move()

action collect
    later := {u in Token | u > t}

action use(u in later)
    t := u

action reset
    require false

action table(f in Map[Node, 0..1], s in Set[Node])
    require forall n in s: f[n] == 0

role Node
    fault crash
    action reset
        skip
    action tick
        skip

single role S
    durable got: 0..2 = 0
    action tick
        got := 2
    on M(m)
        pick x in 0..2
        got := x

instance small
    Node = 3
    Token = 2
    Count <= 3
    messages <= 1

    scenario Story
"""


def source_with(lines, spec=SPEC):
    return Source("votes.spec", spec + indent(lines.replace("; ", "\n"), " " * 8) + "\n")


def result_of(lines, text=SPEC):
    spec = load_source(source_with(lines, text)).spec
    return run_scenarios(spec, spec.instances[0], written_scenarios(spec, spec.instances[0].name), UNLIMITED)[0]


@pytest.mark.parametrize(
    "lines",
    [
        "n0 timeout ask(other: n1); blocked n0 ask; n1 on Ask(term: 0) from n0 with chosen = n0; assert n1.peer == n0",
        "n0 ask(n1); n1 advance; blocked n1 on Ask; assert sent Ask(0) from n0",
        "n0 ask(n1); blocked n0 on Ask; blocked on Ask(1); blocked on Ask from n1",
        "n0 ask(n1); n1 on Ask with chosen = n1; assert n1.peer == n1",
        "n0 ask; n0 crashes and restarts; assert not n0.asked",
        "toss; win; assert coin",
        "toss(side: false); blocked win",
        "n0 advance; blocked n0 jump(t: 1); blocked n0 jump(0)",
    ],
)
def test_a_true_scenario_holds(lines):
    assert result_of(lines).status is Status.HOLDS


@pytest.mark.parametrize(
    ("lines", "reasons"),
    [
        ("blocked win", ["`coin` is false"]),
        ("blocked n1 on Ask", ["there is no Ask to receive"]),
        ("n0 ask(n1); blocked n1 on Ask(term: 1)", ["no such message is in transit"]),
        ("n0 ask(n1); blocked on Ask from n1", ["no such message is in transit"]),
        ("n0 ask(n1); blocked n0 on Ask", ["the message is for another node"]),
        ("n0 ask(n1); n1 advance; blocked n1 on Ask(term: 0)", ["`m.term >= term` is false"]),
        ("n0 ask(n1); n1 advance; blocked n1 on Ask(0) from n0 with chosen = n0", ["`m.term >= term` is false"]),
        ("n0 ask; n1 advance; blocked n1 on Ask", ["the message is for another node, or `m.term >= term` is false"]),
        ("n0 ask; blocked n0 ask; n0 advance; blocked n0 jump(0)", ["`not asked` is false", "`t > term` is false"]),
        ("toss; win", []),
    ],
)
def test_each_blocked_line_says_what_blocks_its_step(lines, reasons):
    result = result_of(lines)
    assert result.status is Status.HOLDS
    assert re.findall(r"line \d+: `[^`]+` is blocked because ([^;]+)", result.message) == reasons


@pytest.mark.parametrize(
    ("lines", "reason"),
    [
        ("n0 ask(n1); n0 crashes; n0 advance; n0 ask(n1); blocked n1 on Ask(term: 1)", "no such message"),
        ("n0 ping(n1); n0 ask(n1); blocked n1 on Ask(term: 0)", "no Ask"),
        ("n0 ping(n1); n0 ask(n1); n1 ask(n0); blocked n1 on Ask", "no such message"),
    ],
)
def test_a_message_behind_another_is_not_called_absent(lines, reason):
    ping = "    action ping(other in Node)\n        send Ping to other\n    on Ping\n        skip\n    on Ask(m)"
    text = SPEC.replace("network reordering", "message Ping from Node to Node\nnetwork fifo")
    text = text.replace("timeout ask", "action ask")
    result = result_of(lines, text.replace("    on Ask(m)", ping))
    assert result.status is Status.HOLDS and result.message.endswith(f"because {reason} is first in its queue")


@pytest.mark.parametrize(
    ("lines", "steps", "says", "clause"),
    [
        ("n0 ask; n0 ask", 1, "`n0 ask` is not possible", "not asked"),
        ("n0 ask(n1); n1 advance; n1 on Ask", 2, "is not possible", "m.term >= term"),
        ("n1 on Ask", 0, "no Ask to receive", None),
        ("toss; blocked win", 2, "must be blocked, but step 2 is `win`", None),
        ("n0 advance; blocked n0 jump; win", 1, "`win` is not possible", "coin"),
        ("toss; assert not coin", 1, "the assertion is false", "not coin"),
        ("n0 ask(n1); n1 on Ask(term: 0) from n0; assert n1.peer == n1", 2, "is false", "n1.peer == n1"),
        ("n0 ask(n1); blocked n1 on Ask with chosen = n1", 2, "must be blocked", None),
        ("blocked fail(n0)", 0, "has an error", "(the n.peer)"),
        ("assert (the n0.peer).asked", 0, "the assertion is undefined", None),
    ],
)
def test_a_failure_has_the_run_so_far_and_the_false_guard(lines, steps, says, clause):
    result = result_of(lines)
    assert (result.status, len(result.trace.steps)) == (Status.VIOLATED, steps)
    assert says in result.message
    assert result.place.text.strip() == lines.split("; ")[-1]
    assert [each.text for each in result.clauses] == [clause] * bool(clause)


@pytest.mark.parametrize(
    ("lines", "says"),
    [
        ("n0 ask; blocked n1 ask", "timeouts <= 1"),
        ("n0 ask; n1 ask", "timeouts <= 1"),
        ("n0 advance; blocked n0 advance", "end of Term"),
        ("n0 advance; blocked n0 jump", "--set Term=5"),
        ("n0 advance; blocked n0 jump; toss; win", "--set Term=5"),
        ("raise(1); blocked raise", "Count <= 1"),
    ],
)
def test_a_bound_of_the_instance_decides_nothing(lines, says):
    result = result_of(lines)
    assert result.status is Status.UNKNOWN
    assert says in result.message


@pytest.mark.costly(per_commit=10)
@pytest.mark.parametrize(
    "line",
    [
        *("blocked wim", "blokced win", "wim", "coin == true", "blocked n0 win", "blocked n2 advance", "n2 advance"),
        *("blocked n0 n1 advance", "blocked n0 jump(term: 0)", "blocked n0 jump(t: 2)", "blocked n0 jump(0, 0)"),
        *("blocked n0 jump(t: zero)", "blocked n0 on Ask from n2", "blocked n0 on Ask to n0", "blocked n0 on Aks"),
        *("blocked on Ask with chosen = n2", "blocked n0 timeout advance", "blocked n0 crashes", "n0 jump(t: 2)"),
        *("blocked jump(t: 0, t: 1)", "blocked jump(0, t: 1)", "blocked jump(t:)"),
    ],
)
def test_a_misspelt_step_is_an_error_at_its_line(line):
    with pytest.raises(SpecError) as raised:
        result_of(line)
    (error,) = raised.value.diagnostics
    assert (error.code, error.span.text, bool(error.hint)) == ("Q0514", line, True)


@pytest.mark.costly(per_commit=11)
@pytest.mark.parametrize(
    ("lines", "status"),
    [
        ("go(false); S on M(x: 2)", Status.VIOLATED),
        ("go(false); S on M(x: 0) with x = 2; assert S.got == 2", Status.HOLDS),
        ("both(v: 1, v: 2)", Status.HOLDS),
        ("both(v: 2, v: 1)", Status.VIOLATED),
        ("both(v: 2)", Status.VIOLATED),
        ("both(v: 1, v: 1)", Status.VIOLATED),
        ("reset", Status.VIOLATED),
        ("blocked reset; n0 reset; S tick; assert S.got == 2", Status.HOLDS),
        ("divide(d: 1); assert a == 2", Status.HOLDS),
        ("wide(4); blocked wide(1)", Status.HOLDS),
        ("divide(d: 0)", Status.VIOLATED),
        ("divide", Status.VIOLATED),
        ("table(f: [_ -> 0], s: {n1, n0}); blocked table([n1 -> 1, _ -> 0], {n1})", Status.HOLDS),
        ("go; blocked S on M(1)", Status.UNKNOWN),
        ("go; S on M(1)", Status.UNKNOWN),
        ("add; blocked alarm", Status.UNKNOWN),
        ("add; put(1); assert c == 1", Status.UNKNOWN),
        ("add; assert c == 1; assert c == 2", Status.VIOLATED),
        ("add(big: false); blocked alarm; assert c == 1", Status.HOLDS),
        ("bump; blocked bump", Status.UNKNOWN),
        ("bump; blocked same(u: 0)", Status.UNKNOWN),
        ("bump; collect; blocked use", Status.UNKNOWN),
        ("bump; assert forall u in Token: u <= t", Status.UNKNOWN),
    ],
)
def test_each_argument_means_one_choice_and_no_bound_decides(lines, status):
    assert result_of(lines, CLASHES).status is status


@pytest.mark.parametrize(
    ("lines", "says"),
    [
        ("put(1, 1)", "here it has `k`"),
        ("reset; put(1, 1)", "here it has `k`"),
        ("both(v: 1, v: 2, v: 2)", "here it has `v`"),
        ("tick", "`n0 tick`, `S tick`"),
        ("blocked table([n0 -> 0])", "as reports print it"),
        ("blocked table([n0 -> 0, n0 -> 1, _ -> 0])", "as reports print it"),
        ("crashes n0", "as reports print it"),
    ],
)
def test_a_line_is_resolved_before_anything_runs(lines, says):
    with pytest.raises(SpecError) as raised:
        result_of(lines, CLASHES)
    assert says in raised.value.diagnostics[0].hint


def test_a_partition_names_one_side():
    text = SPEC.replace("fault crash", "fault partition").replace("Node = 2", "Node = 3")
    lines = "partition: n1, n0 | all others; assert n0.reaches(n1) and not n0.reaches(n2); the partition heals"
    assert result_of(lines, text).status is Status.HOLDS
    for line, says in [("partition: n0 | n1", "does not name"), ("partition: n3 | all others", "cannot separate")]:
        with pytest.raises(SpecError, match=says):
            result_of(line, text)


def test_a_constraint_that_excludes_an_initial_state_decides_nothing():
    text = "spec Any\nstate x: 0..2 = any\ninstance low\n    constraint x <= 1\n    scenario Story\n"
    assert result_of("assert x <= 1", text).status is Status.UNKNOWN


def test_a_time_limit_leaves_a_scenario_unknown(tmp_path):
    (path := tmp_path / "votes.spec").write_text(source_with("toss").text)
    assert quorate.load(path).check("two", timeout=1e-9).outcome is quorate.Outcome.BUDGET


@pytest.mark.parametrize(("line", "code"), [("assert n2.asked", "Q0212"), ("assert con", "Q0201")])
def test_an_error_in_an_assertion_is_found_by_loading(line, code):
    with pytest.raises(SpecError) as raised:
        load_source(source_with(line))
    assert [(each.code, each.span.line) for each in raised.value.diagnostics] == [(code, SPEC.count("\n") + 1)]


def test_a_scenario_cannot_have_the_name_of_another_result():
    text = source_with("toss").text
    for changed in (text + "    scenario Story\n        win\n", text.replace("Story", "Deadlock")):
        with pytest.raises(SpecError, match="already the name"):
            load_source(Source("votes.spec", changed))


def test_the_new_keywords_remain_names():
    text = (
        "spec Names\nconstant scenario: Bool\naction blocked\n    require scenario\n"
        "instance one\n    scenario = true\n    scenario Story\n        blocked\n        blocked blocked\n"
    )
    spec = load_source(Source("names.spec", text)).spec
    assert (
        "step 2 is `blocked`"
        in run_scenarios(spec, spec.instances[0], written_scenarios(spec, spec.instances[0].name), UNLIMITED)[0].message
    )


def test_the_formatter_normalises_steps():
    written = source_with("n0 ask( other:n1)  # first; blocked  n1 on Ask(term:1); assert  n0.term==0")
    expected = source_with("n0 ask(other: n1)  # first; blocked n1 on Ask(term: 1); assert n0.term == 0")
    assert format_source(written) == expected.text
