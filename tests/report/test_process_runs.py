"""A run with processes reads like the log of a service, and each tool takes its steps as reports print them."""

import json
import random
import re
from collections import Counter
from functools import cache
from pathlib import Path

import jsonschema
import pytest
import quorate
from quorate.check.scenarios.running import run_scenarios
from quorate.check.steering.saved_runs import run_from_trace
from quorate.check.steps.thread_patterns import split_joined_steps
from quorate.cli import run
from quorate.debugger.session import Session
from quorate.language.scenarios import written_scenarios
from quorate.report.formats.json import trace_from_json, trace_to_json
from quorate.report.formats.ordered_nodes import with_node_places
from quorate.report.html.diagram import build_diagram
from quorate.report.html.page import trace_page
from quorate.report.results import PLAIN
from quorate.report.text.trace import View, event_text, render_trace
from quorate.scenarios.documents import to_json
from quorate.scenarios.generation import generate_all
from quorate.source import SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import Status

from tests.edits import replaced

ROOT = Path(__file__).parents[2]
SCHEMA = json.loads((ROOT / "docs" / "verdict.schema.json").read_text())
TRACES = jsonschema.Draft202012Validator({"$defs": SCHEMA["$defs"], "$ref": "#/$defs/trace"})

PAY = """spec Pay
sort Node
state charged: 0..2 = 0

procedure paid(): Bool
    return charged > 0

procedure charge(amount in 1..2)
    charged := min(charged + amount, 2)

role Node
    process pay
        let known = call paid()
        if not known
            call charge(1)
        resting: wait

invariant Once
    charged <= 1

reachable Paid
    charged == 1

instance two
    Node = 2
    messages <= 1
"""

MANY_FORMS = """spec ManyForms
order Node
sort Thread
sort Db
state notes: Map[Seq[0..2, Bool], Bool] = []

procedure note(all in Bool): Map[Seq[0..2, Bool], Bool]
    pick value in Bool
    notes[[all]] := value
    return notes

procedure store(given in Map[Seq[0..2, Bool], Bool])
    notes := given

role Db
    durable value: 0..1 = 0

    procedure swap(new in 0..1): 0..1
        let before = value
        value := new
        return before

role Node
    durable seen: 0..1 = 0
    buffered seen

    process work(t in Thread)
        volatile rounds: 0..1 = 0
        pick d in Db
        let before = call d.swap(1) on timeout crash
        rounds := 1
        seen := before
        sync
        wait until seen == 0 on timeout skip
        let all = call note(true) on timeout retry
        call store(all)

invariant Small
    forall d in Db: d.value <= 1

instance small
    Node = 2
    Thread = 2
    Db = 2
    messages <= 2
"""

LATE_CHARGE = """
n0 pay:12 starts
n0 pay:13 paid() → false; continues
n0 pay:15 charge(1) times out, and can still run
n1 pay
n1 paid
late charge(1)
n1 pay paid returns false
n1 crashes and restarts; charge(1) can still run
charge
"""


@cache
def spec_of(text):
    return quorate.loads(text).typed


def session_after(steps, text=PAY):
    spec = spec_of(text)
    session = Session(spec, spec.instances[0])
    for name in (name for line in steps.strip().splitlines() for name in split_joined_steps(line)):
        (step,) = session.steps_named(name)
        session.take(step)
    return session


def scenario_result(lines, text=PAY):
    spec = spec_of(text + "    scenario Steps\n" + "".join(f"        {line}\n" for line in lines))
    decl = spec.instances[0]
    return run_scenarios(spec, decl, written_scenarios(spec, decl.name), UNLIMITED)[0]


def output(capsys, tmp_path, text, command, *options):
    (file := tmp_path / "pay.spec").write_text(text)
    run([command, str(file), *options])
    return capsys.readouterr().out


def test_a_run_has_the_thread_the_line_and_the_call():
    lines = [
        re.sub(r"\s+", " ", line).strip() for line in render_trace(session_after(LATE_CHARGE).trace, PLAIN).split("\n")
    ]
    assert lines == [
        "0 start",
        "1 n0 pay:12 starts",
        "2, 3 n0 pay:13 paid() → false; continues",
        "4 n0 pay:15 charge(1) times out, and can still run ends",
        "5 n1 pay:12 starts",
        "6 n1 pay:13 paid() → false",
        "7 late charge(1) charged: 0 → 1",
        "! n0 pay gave up in step 4",
        "8 n1 pay:13 paid returns false",
        "9 n1 crashes and restarts; charge(1) can still run",
        "10 late charge(1) charged: 1 → 2",
        "! n1 pay gave up in step 9, when n1 crashed",
    ]


def test_a_call_is_also_shown_where_it_begins_if_other_steps_come_before_it_runs():
    text = render_trace(session_after("n0 pay\npaid\nn0 pay\nn1 pay\ncharge").trace, PLAIN)
    assert re.search(r"2, 3 .* continues +calls charge\(1\)\n", text)


def test_a_late_request_in_a_state_has_no_generated_receiver():
    trace = session_after(LATE_CHARGE).trace
    assert re.search(r"flying charge +\[charge\(1\) -> 1\]", render_trace(trace, PLAIN, View(full=True)))
    assert not re.search(r"\bStore\b", trace_page(trace))


def test_the_diagram_has_a_lane_for_each_thread():
    diagram = build_diagram(session_after(LATE_CHARGE).trace)
    assert [lane.name for lane in diagram.lanes] == ["n0 pay", "n1 pay", "late"]
    assert diagram.slices[7].strands[-1].title == "charge(1): given up in step 4, run in step 7"
    assert diagram.slices[9].broken == {diagram.lanes[1].x}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(2))
def test_a_random_run_can_be_typed_saved_and_repeated(seed):
    session, rng = session_after("", MANY_FORMS), random.Random(seed)
    counts = Counter()
    for _ in range(60):
        steps = session.steps()
        # The rarest action comes next. Crashes weigh more, or no thread would get far.
        step = min(steps, key=lambda x: (counts[x.taken.action] + rng.random()) * (1 + 9 * (x.shown.kind != "action")))
        counts[step.taken.action] += 1
        assert step in session.steps_named(step.name)
        session.take(step)
    trace = session.trace
    kinds = {step.process.kind for step in trace.steps if step.process}
    assert kinds >= {"start", "procedure", "reply", "resume", "timeout"}
    text = render_trace(trace, PLAIN)
    assert not re.search(r"_done|Store|is late|\.result|self", text)
    TRACES.validate(saved := json.loads(json.dumps(with_node_places(trace_to_json(trace)))))
    read = trace_from_json(saved)
    assert render_trace(read, PLAIN, View(full=True)) == render_trace(trace, PLAIN, View(full=True))
    assert "store([[true] -&gt; " in trace_page(read) or "store([])" in trace_page(read)
    assert session.repeat_saved_run(run_from_trace(read)) == 60
    assert session.trace.states == trace.states
    for detail in ("report", "scenario"):
        assert scenario_result([event_text(step, detail) for step in trace.steps], MANY_FORMS).status is Status.HOLDS


def test_a_saved_run_is_repeated_after_its_lines_and_arguments_have_changed():
    run = run_from_trace(session_after("n0 pay\npaid\nn0 pay\ncharge").trace)
    session = session_after("", replaced(PAY, ("call charge(1)", "call charge(2)"), ("role Node", "\nrole Node")))
    assert session.repeat_saved_run(run) == 4
    assert event_text(session.trace.steps[-1]) == "n0 pay:16 charge(2)"


def test_a_scenario_takes_the_rows_of_a_report():
    lines = [*LATE_CHARGE.strip().splitlines(), "blocked late charge", "blocked n0 timeout", "assert charged == 2"]
    assert scenario_result(lines).status is Status.HOLDS


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        (["n0 pay", "n0 charge"], "n0 pay waits in line 13: let known = call paid()"),
        (["n0 pay", "n0 paid → true"], "`n0 pay:13 paid() → false` is enabled instead"),
        (["n0 pay", "blocked Node.timeout"], "must be blocked, but step 2 is `n0 pay:13 paid() times out`"),
        (["late charge"], "no such request is in transit"),
    ],
)
def test_a_failed_scenario_says_what_the_thread_can_do(lines, message):
    result = scenario_result(lines)
    assert result.status is Status.VIOLATED
    assert message in result.message


FORGETFUL = """spec Forgetful
sort Node
sort Thread
state saved: 0..2 = 0

procedure put(value in 1..2): 1..2
    saved := min(value, 1)
    return value

role Node
    process write(t in Thread)
        pick k in 1..2
        call put(k)

instance two
    Node = 1
    Thread = 2
    messages <= 2
"""
ONE, TWO = "n0 write(t0); picks k = 1", "n0 write(t1); picks k = 2"


@pytest.mark.parametrize(
    ("lines", "holds"),
    [
        ([ONE, "put", "put(1) returns 1"], True),
        ([ONE, "put", "put(2) returns"], False),
        ([ONE, "put", "put returns 2"], False),
        ([ONE, "put", "put(2) times out"], False),
        ([ONE, "put", "blocked put(2) times out", "put(1) times out after it has run"], True),
        (["n0 write(t0)", "put", "put(2) returns 2"], True),  # two runs have the same state
        (["n0 write(t0)", "put", "blocked put returns 2"], False),
        ([ONE, "put", "n0 write(t1); picks k = 1", "put(1); continues", "n0 write(t0) starts"], False),
        ([ONE, "put", TWO, "put(2); continues", "n0 write(t1) starts"], True),
        ([ONE, TWO, "n0 crashes; put can still run; put(1) can still run"], True),
        ([ONE, TWO, "n0 crashes; put can still run; put(2) can still run"], True),
    ],
)
def test_a_scenario_compares_the_parts_of_a_call_that_the_state_has_forgotten(lines, holds):
    assert scenario_result(lines, FORGETFUL).status is (Status.HOLDS if holds else Status.VIOLATED)


TWO_STORES = """spec TwoStores
single role Primary
    durable written: Bool = false
    procedure put()
        written := true

single role Backup
    durable copied: Bool = false
    procedure put()
        copied := true

single role Client
    durable strict: Bool = true
    process write
        call Primary.put() on timeout
            if strict
                crash
        call Backup.put()

instance small
    messages <= 1
"""


@pytest.mark.parametrize(
    ("line", "holds"),
    [
        ("Client crashes; Primary.put() can still run", True),
        ("Client crashes; Backup.put() can still run", False),
        ("blocked Client timeout", False),  # it ends in the written `crash`
        ("blocked put times out", False),
    ],
)
def test_a_scenario_tells_the_roles_of_requests_apart_and_sees_a_timeout_that_crashes(line, holds):
    assert scenario_result(["write starts", line], TWO_STORES).status is (Status.HOLDS if holds else Status.VIOLATED)


def test_a_late_request_needs_its_role_if_several_have_the_procedure():
    with pytest.raises(SpecError, match="`put` can mean"):
        scenario_result(["write starts", "Client crashes; put() can still run"], TWO_STORES)


def test_explore_compares_the_parts_of_a_call_that_the_state_has_forgotten():
    session = session_after(f"{ONE}\nput", FORGETFUL)
    assert session.steps_named("put(1) returns 1")
    assert not session.steps_named("put(2) returns")


def test_the_timeout_of_a_node_is_ambiguous_if_its_role_also_declares_one():
    text = replaced(PAY, ("role Node\n", "role Node\n    timeout tick\n        skip\n"))
    with pytest.raises(SpecError, match="`timeout` can mean `tick` or a step of a process"):
        scenario_result(["blocked n0 timeout"], text)


@pytest.mark.parametrize(
    ("step", "message"),
    [
        ("n2 pay", "`n2` is not a node of `Node`"),
        ("charge(3)", "`3` is not a value of the argument `amount`"),
        ("charge(1, 1)", "`charge` has no argument `1`"),
        ("n0 pay:14 charge", "line 14 has no such step"),
        ("charge -> true", "the procedure has no result"),
        ("n0 pay; picks x = 1", "this step does not pick `x`"),
        ("n0 pay paid times out, and can still run", "would have no effect"),
        ("n0 pay chrage", "does not name a step"),
        ("n0 pay after paid", "does not name a step"),
    ],
)
def test_a_misspelt_step_is_an_error_and_does_not_look_blocked(step, message):
    with pytest.raises(SpecError) as error:
        scenario_result([f"blocked {step}"])
    assert message in error.value.diagnostics[0].message


@pytest.mark.slow
def test_a_deadlock_shows_where_each_thread_waits(capsys, tmp_path):
    text = replaced(PAY, ("resting: wait", "wait until known and not known"), ("charged <= 1", "true"))
    report = output(capsys, tmp_path, text, "check", "--engine", "interpreter")
    assert re.search(
        r"n1\.pay +waits in line 16: wait until known and not known\n +n1\.pay\.known +(true|false)", report
    )


@pytest.mark.slow
def test_the_counts_of_actions_name_the_lines_of_a_process(capsys, tmp_path):
    text = replaced(PAY, ("if not known", "if known"), ("charged == 1", "charged == 0"))
    report = output(capsys, tmp_path, text, "check", "--engine", "interpreter")
    rows = re.findall(r"^  (Node\.\S+(?: [a-z]+)?) +\d+ +\d+ *(never taken)?$", report, re.MULTILINE)
    assert [name for name, is_dead in rows if is_dead] == ["Node.pay:15 charge"]
    assert {name for name, _ in rows} >= {"Node.pay", "Node.timeout", "Node.pay:13 paid", "Node.pay:16 wait"}
    assert "late requests" not in report


@pytest.mark.slow
def test_a_counterexample_to_induction_has_the_threads_in_the_words_of_a_lemma(capsys, tmp_path):
    text = replaced(
        PAY,
        ("resting: wait", "resting: wait until known"),
        ("call charge(1)", "call charge(1) without faults"),
        ("charged <= 1", "forall n in Node: n.pay is resting => charged > 0"),
    )
    report = output(capsys, tmp_path, text, "prove", "--jobs", "1")
    assert re.search(r"n0\.pay is (paid|charge) and n0\.pay\.\1\.done \(line \d+\), n0\.pay\.\S+ == ", report)
    assert re.search(r"After this step\n +n0\.pay is resting \(line 16\), n0\.pay\.known == ", report)
    assert re.search(r"is not preserved by `Node\.pay:\d+ (paid|charge) returns`", report)
    assert "_done" not in report and "pay after" not in report


@pytest.mark.slow
def test_a_generated_scenario_has_the_call_of_each_step():
    spec = spec_of(PAY)
    document = to_json(generate_all(spec, spec.instances, 1000))
    steps = [step for scenario in document["instances"][0]["scenarios"] for step in scenario["steps"]]
    assert {step["action"] for step in steps} == {"pay", "paid", "charge", "timeout", "crash", "lose charge"}
    assert {
        "node": "n0",
        "action": "paid",
        "event": "procedure",
        "thread": {"process": "pay", "args": {}, "line": 13},
        "call": {"procedure": "paid", "args": {}, "result": False},
        "sent": [],
        "after": {},
    } in steps
    assert not re.search(r"_done|Store|is late| for Node", json.dumps(document))
    assert document["missed"] == []
