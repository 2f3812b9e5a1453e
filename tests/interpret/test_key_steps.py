"""The key steps of a run are its dynamic slice, for specs and for modules."""

import pytest
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import trace_from_states
from quorate.interpret.slicing import key_steps, results
from quorate.interpret.slicing.writes import Writes
from quorate.interpret.witness import explain_false
from quorate.language.load import load_source
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source
from quorate.tla.loading import LoadedModule
from quorate.tla.reporting.shown import to_shown
from quorate.tla.reporting.slicing import add_slice
from quorate.tla.request import Request
from quorate.verdict import MapValue, PropertyResult, SetValue, Status, Step, Trace, Variable
from quorate.verdict.trace import ReadPart

from tests.edits import replaced
from tests.tla.importing import direct_verdict_of, verdict_of, written

RELAY = """spec Relay
message Note(n: 0..1)
network lossy, duplicating, reordering
state cell: Map[0..1, 0..1] = []
state open: Bool = false
state out: 0..1 = 0
action fill(i in 0..1)
    cell[i] := 1
action unlock
    open := true
action tell(i in 0..1)
    send Note(i)
action finish
    BODY
invariant Empty
    out == 0
instance one
    allow deadlock
"""


def first_violation(text):
    spec = load_source(Source("slice.spec", text)).spec
    return check(spec, spec.instances[0], Options()).violations[0]


def named(trace):
    steps = (trace.steps[n - 1] for n in trace.key_steps)
    return {step.action + "".join(str(value) for _, value in step.arguments) for step in steps}


@pytest.fixture
def any_length(monkeypatch):
    """Short runs get key steps too."""
    monkeypatch.setattr(key_steps, "LONG_RUN", 1)
    monkeypatch.setattr(key_steps, "_MAX_KEY_SHARE", 1)


def slice_of_relay(body):
    """The slice for `Empty` of a run that takes each other step before `finish`, whether that needs it or not."""
    spec = load_source(Source("slice.spec", replaced(RELAY, ("BODY", body)))).spec
    interpreter = Interpreter(instantiate(prepare_for_instance(spec, spec.instances[0]), spec.instances[0]))
    states = [next(interpreter.initial())]
    while following := [each.state for each in interpreter.enabled_steps(states[-1]) if each.state != states[-1]]:
        states.append(following[0])
    clauses = explain_false(interpreter, interpreter.spec.properties[0].clauses, states[-1])
    return named(results.add_key_steps_to_trace(trace_from_states(interpreter, states), clauses, interpreter, states))


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("out := 1", set()),
        ("out := cell[1]", {"fill1"}),
        ("require open\n    out := 1", {"unlock"}),
        ("if open or cell[0] == 1\n        out := 1", {"unlock"}),
        ("let value = cell[0]\n    out := value", {"fill0"}),
        ("cell[0] := 1\n    out := 1", set()),
        ("require cell == [i in 0..1 -> 1]\n    out := 1", {"fill0", "fill1"}),
        ("require sent Note(1)\n    out := 1", {"tell1"}),
        ("pick m in sent Note where m.n == 1\n    out := m.n", {"tell1"}),
        ("send Note(0)\n    out := 1", set()),
    ],
)
def test_the_slice_has_the_steps_whose_writes_and_messages_reach_the_clause(any_length, body, expected):
    assert {name for name in slice_of_relay(body) if not name.startswith("finish")} == expected


LEAK = """spec Leak
state up: Bool = true
state used: 0..200 = 0
state done: Bool = false
action outage
    require used == 0
    up := false
action dial
    fair
    require not done and used < 200
    if up
        done := true
    else
        used := used + 1
liveness Ends
    eventually done
instance one
    allow deadlock
"""


@pytest.mark.parametrize(
    ("edits", "kind"),
    [
        ([], "liveness"),
        ([("    allow deadlock\n", ""), ("liveness Ends\n    eventually done", "terminal\n    done")], "deadlock"),
        ([(" and used < 200", ""), ("liveness Ends\n    eventually done\n", "")], "range"),
        ([("liveness Ends\n    eventually done", "step Low\n    old(used) < 199")], "step"),
    ],
)
def test_the_slice_of_many_rounds_reads_only_the_first_and_the_last(monkeypatch, edits, kind):
    read, read_step = [], results.SpecRunReader.read_step
    monkeypatch.setattr(results.SpecRunReader, "read_step", lambda self, n: read.append(n) or read_step(self, n))
    result = first_violation(replaced(LEAK, *edits))
    assert (result.kind, sorted(result.trace.key_steps), set(read)) == (kind, [1, 2, 201], {1, 2, 201})


ORDER = """spec Order
message Log from Client to Server
message Buy from Client to Server
network lossy, reordering
single role Client
    durable next: 0..2 = 0
    action tell
        fair
        require next < 2
        if next == 0
            send Buy to Server
        else
            send Log to Server
        next := next + 1
single role Server
    durable sold: Bool = false
    durable logged: Bool = false
    on Log
        logged := true
    on Buy
        sold := true
fair handlers
liveness Sells
    eventually Server.sold
instance one
    allow deadlock
"""
AS_DEADLOCK = [("    allow deadlock\n", ""), ("liveness Sells\n    eventually", "terminal\n   ")]
UNREAD_LOG = [
    ("logged := true", "require false"),
    ("eventually Server.sold", "always eventually Server.sold or flying Log"),
]


@pytest.mark.parametrize(
    ("edits", "faults"),
    [
        ([], {"lose Buy": True}),
        ([("lossy, reordering", "fair lossy, duplicating, reordering"), ("fair handlers\n", "")], {"lose Buy": True}),
        ([("lossy, reordering", "lossy, fifo")], {"lose Buy": True}),
        (
            [("lossy, reordering", "fifo, breaking"), ("role Client\n", "role Client\n    fault crash\n")],
            {"Client.crash": True},
        ),
        (AS_DEADLOCK, {"lose Buy": True}),
        (UNREAD_LOG, {"lose Buy": True, "lose Log": False}),
    ],
    ids=["bag", "fair-lossy", "queue", "crash", "deadlock", "another message"],
)
def test_a_loss_is_a_key_step_if_its_message_would_have_helped(any_length, monkeypatch, edits, faults):
    """The last step of a run is always a key step, so this also looks at the losses that were found."""
    losses, find = [], results.find_harmful_losses
    monkeypatch.setattr(results, "find_harmful_losses", lambda *arguments: losses.extend(find(*arguments)) or losses)
    trace = first_violation(replaced(ORDER, *edits)).trace
    steps = enumerate(trace.steps, start=1)
    assert {step.action: n in losses for n, step in steps if step.kind in ("lose", "crash")} == faults
    assert set(losses) <= set(trace.key_steps)


@pytest.mark.parametrize("failure", ["no work", "a fault"])
def test_a_slice_that_fails_leaves_the_violation(monkeypatch, failure):
    if failure == "no work":
        monkeypatch.setattr(results, "_WORK", 0)
    else:
        monkeypatch.setattr(results.SpecRunReader, "read_step", None)
    trace = first_violation(LEAK).trace
    assert (len(trace.steps), trace.key_steps) == (201, (201,) if failure == "no work" else ())


def test_the_writers_of_a_part_are_those_whose_changes_remain():
    sets = [None, (), (1,), (1, 2), (2,), None, (3,)]
    states = tuple((MapValue((("a", None if each is None else SetValue(each)), ("b", 0))),) for each in sets)
    writes = Writes(Trace((Variable("x"),), states, (Step("step", "action"),) * 6))
    assert [writes.writers(ReadPart("x"), n) for n in (0, 3, 4)] == [set(), {1, 2, 3}, {1, 3, 4}]
    assert [writes.writers(ReadPart("x", ("a", 2)), n) for n in (2, 4, 6)] == [{1}, {3}, {6}]
    assert writes.writers(ReadPart("x", ("b",)), 6) == set()


MODULE = r"""VARIABLES cell, notes, open, out
Init == cell = [i \in 0..1 |-> 0] /\ notes = {} /\ open = FALSE /\ out = 0
Fill(i) == cell' = [cell EXCEPT ![i] = 1] /\ UNCHANGED <<notes, open, out>>
Send(n) == notes' = notes \cup {n}
Tell(i) == Send(i) /\ UNCHANGED <<cell, open, out>>
Unlock == open' = TRUE /\ UNCHANGED <<cell, notes, out>>
Finish == (BODY) /\ UNCHANGED <<cell, notes, open>>
Next == (\E i \in 0..1 : Fill(i)) \/ (\E i \in 0..1 : Tell(i)) \/ Unlock \/ Finish
Empty == out = 0
-- INVARIANT Empty
"""
FILL_0, FILL_1, TELL_0, TELL_1, UNLOCK, FINISH = range(1, 7)


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("out' = 1", set()),
        ("out' = cell[1]", {FILL_1}),
        (r"(open \/ cell[0] = 1) /\ out' = 1", {UNLOCK}),
        ("out' = IF open THEN cell[0] ELSE cell[1]", {UNLOCK, FILL_0}),
        ("LET At(f, k) == f[k] IN out' = At(cell, 1)", {FILL_1}),
        ("out' = [cell EXCEPT ![1] = @ + 1][1]", {FILL_1}),
        (r"1 \in notes /\ out' = 1", {TELL_1}),
        (r"\E n \in {each \in notes : each > 0} : out' = n", {TELL_1}),
        ("out' = Cardinality(notes)", {TELL_0, TELL_1}),
        (r"(\A i \in 0..1 : cell[i] = 1) /\ out' = 1", {FILL_0, FILL_1}),
    ],
)
def test_the_slice_of_a_module_has_the_same_steps(any_length, tmp_path, body, expected):
    module = LoadedModule(Request(written(tmp_path, replaced(MODULE, ("BODY", body)))), is_exact=True)
    run = [next(module.reference.initial_states())]
    for _ in range(FINISH):
        run.append(next(each for each in module.reference.successors(run[-1]) if each != run[-1]))
    states = tuple(tuple(to_shown(value, module.model.order) for value in state.values()) for state in run)
    trace = Trace(tuple(map(Variable, run[0])), states, (Step("Next", "action"),) * FINISH)
    result = add_slice(PropertyResult("Empty", "invariant", Status.VIOLATED, trace=trace), "Empty", module.model, run)
    assert set(result.trace.key_steps) == {*expected, FINISH}


LEAKING_MODULE = r"""VARIABLES up, used, done
Init == up = TRUE /\ used = 0 /\ done = FALSE
Outage == up /\ ~done /\ up' = FALSE /\ UNCHANGED <<used, done>>
Dial == ~done /\ used < 30 /\ done' = up /\ used' = used + 1 /\ UNCHANGED up
Next == Outage \/ Dial \/ (done /\ UNCHANGED <<up, used, done>>)
Spec == Init /\ [][Next]_<<up, used, done>> /\ WF_used(Dial)
Low == used < 30
Ends == <>done
-- SPECIFICATION Spec """


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("setting", ["INVARIANT Low", "PROPERTY Ends", "CHECK_DEADLOCK TRUE"])
@pytest.mark.parametrize("checked", [direct_verdict_of, verdict_of])
def test_a_long_run_of_a_module_has_key_steps(tmp_path, checked, setting):
    (result,) = checked(written(tmp_path, LEAKING_MODULE + setting)).violations
    assert sorted(result.trace.key_steps) == [1, 2, 31]


PLAN = """spec Plan
sort Node
enum Stage = idle, planned, done
state leader: Node? = none
state stage: Map[Node, Stage] = [n in Node -> idle]
state is_deposed: Map[Node, Bool] = []
action elect(n in Node)
    require leader == none and not is_deposed[n]
    leader := n
action plan(n in Node)
    require leader == n
    stage[n] := planned
timeout expire(n in Node)
    require leader == n
    leader := none
    is_deposed[n] := true
action carry_out(n in Node)
    require stage[n] == planned and leader != none and leader != n
    stage[n] := done
invariant NoneIsStale
    forall n in Node: stage[n] != done
instance two
    Node = 2
    allow deadlock
"""


@pytest.mark.slow
def test_a_run_in_which_most_steps_matter_has_marks_at_its_disruptions(monkeypatch):
    monkeypatch.setattr(key_steps, "LONG_RUN", 1)
    trace = first_violation(PLAN).trace
    assert [step.action for step in trace.steps] == ["elect", "plan", "expire", "elect", "carry_out"]
    assert sorted(trace.key_steps) == [3, 5]
