"""Deadlocks, constraints and removed history mean the same in each engine."""

from dataclasses import replace

import pytest
import quorate
from quorate.check.engines import engine
from quorate.check.steering.route import Route, follow_route
from quorate.check.steering.saved_runs import run_from_trace
from quorate.debugger.session import Session
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.language.load import load_source
from quorate.native.walks import sampling
from quorate.prove.instance import bounded_check
from quorate.prove.instance.induction import prove_instance
from quorate.search.capabilities import Preserves
from quorate.search.check import check
from quorate.search.interpreted.simulate import simulate, walk_with_interpreter
from quorate.search.interpreted.state_graph import state_graph
from quorate.search.options import Options
from quorate.search.walks import Walks
from quorate.source import Source, SpecError
from quorate.verdict import Assurance, Status

from tests.edits import replaced

ALL = Options(stop_at_first=False, threads=1)


def loaded(text):
    spec = load_source(Source("test.spec", text)).spec
    return spec, spec.instances[0]


def explored(name):
    return lambda spec, decl: check(spec, decl, ALL, engine=engine(name))


ENGINES = {
    "interpreter": explored("interpreter"),
    "walks": lambda spec, decl: simulate(spec, decl, Walks(60, 12), ALL, sampler=walk_with_interpreter),
    "bounded": lambda spec, decl: check(spec, decl, Options(5, stop_at_first=False), engine=bounded_check.ENGINE),
    "plain": explored("plain"),
    "reduced": explored("reduced"),
    "hunt": lambda spec, decl: hunt(spec, decl, Hunt(rounds=3, steps=2000), ALL),
    "compiled walks": lambda spec, decl: simulate(spec, decl, Walks(60, 12), ALL, sampler=sampling.sample),
}
COMPILED = [pytest.mark.slow, pytest.mark.compiler]


def engines(*but):
    fast = ("interpreter", "walks", "bounded")
    names = [pytest.param(name, marks=() if name in fast else COMPILED) for name in ENGINES if name not in but]
    return pytest.mark.parametrize("name", names)


def steps(verdict):
    """The length of the run to each violation."""
    return {p.name: len(p.trace.steps) for p in verdict.violations if p.status is Status.VIOLATED}


def found(text, name="interpreter"):
    return steps(ENGINES[name](*loaded(text)))


# --- deadlocks --------------------------------------------------------------------------------------

CLERKS = """
spec Clerks
sort Clerk
role Clerk
    volatile queued: Bool = false
    action queue
        require not queued
        queued := true
instance two
    Clerk = 2
"""


@engines("bounded", "reduced")
def test_a_crash_is_no_way_out_of_a_deadlock(name):
    verdict = ENGINES[name](*loaded(CLERKS))
    (deadlock,) = verdict.violations
    assert deadlock.name == "Deadlock" and "`Clerk.crash`" in deadlock.message
    assert len(deadlock.trace.steps) == 2 or name.endswith("walks")


def test_the_debugger_and_the_graph_show_a_deadlock_with_faults():
    spec, decl = loaded(CLERKS)
    assert sorted(state_graph(spec, decl, 10).violated) == [(), (), (), ("Deadlock",)]
    session = Session(spec, decl)
    for _ in range(2):
        assert not session.properties()
        session.take(session.steps_named("queue")[0])
    assert [(p.name, p.status) for p in session.properties()] == [("Deadlock", Status.VIOLATED)] and session.steps()


PEERS = """
spec Peers
sort Peer
constant liars: Set[Peer]
message Note from Peer to Peer
network {network}
role Peer
    durable told: Bool = false
    {member}
    action tell
        require not told
        {body}
    on Note
        require false
instance two
    Peer = 2
    liars = {{p0}}
"""
ONCE = "told := true\n        send Note to self"
SETS = "lossy, duplicating, reordering"


@pytest.mark.parametrize(
    ("network", "member", "length"),
    [
        ("lossy, reordering", "", 2),
        (SETS, "fault stop", 2),
        (SETS, "fault partition", 2),
        (SETS, "fault link", 2),
        (SETS, "fault byzantine where self in liars", 1),
    ],
)
def test_no_fault_is_a_way_out(network, member, length):
    assert found(PEERS.format(network=network, member=member, body=ONCE)) == {"Deadlock": length}


def test_a_crash_within_a_step_is_a_fault():
    spec, _ = loaded(PEERS.format(network=SETS, member="buffered told", body="told := true\n        sync"))
    assert [action.prevents_deadlock for action in spec.actions if action.interrupts] == [False]


# --- constraints ------------------------------------------------------------------------------------

TANKS = """
spec Tanks
sort Tank
ghost fillings: 0..{fillings} = 0
role Tank
    durable level: 0..3 = 0
    action fill
        level := level + 1
after Tank.fill
    fillings := fillings + 1
invariant Dry
    forall t in Tank: t.level < 3
step Gentle
    forall t in Tank: t.level == old(t.level) or t.level < 3
lemma Counted
    fillings < 5
invariant Never
    forall t in Tank: t.level >= 0
reachable Overflows
    exists t in Tank: t.level == 3
instance two
    Tank = 2
    constraint forall t in Tank: t.level <= 2
"""


@engines()
def test_a_cut_step_and_its_state_are_checked_but_are_no_witness(name):
    verdict = ENGINES[name](*loaded(TANKS.format(fillings=5)))
    lengths = steps(verdict)
    assert lengths.keys() == {"Dry", "Gentle", "Counted"}
    assert lengths == {"Dry": 3, "Gentle": 3, "Counted": 5} or name.endswith("walks")
    assert all(p.status is not Status.REACHED for p in verdict.properties)
    if name in ("interpreter", "plain"):
        assert verdict.census.states == (9 if name == "interpreter" else 6)


@engines()
def test_a_property_that_is_undefined_in_a_cut_state_is_an_error(name):
    text = "spec Ratio\nstate n: 0..2 = 0\naction up\n    n := n + 1\ninvariant Whole\n    6 / (2 - n) > 0\n"
    assert found(text + "instance i\n    constraint n <= 1\n", name) == {"Undefined": 2}


@engines("reduced", "compiled walks")
def test_the_ghost_updates_of_a_cut_step_run(name):
    assert found(TANKS.format(fillings=4), name)["Range"] == 4


@engines("hunt", "compiled walks")
def test_a_step_that_a_limit_also_cuts_is_not_checked(name):
    text = "spec Late\nsort Node\nrole Node\n    durable n: 0..2 = 0\n    timeout tick\n        n := n + 1\n"
    text += "invariant Early\n    forall a in Node: a.n < 2\n"
    assert (
        found(text + "instance i\n    Node = 1\n    timeouts <= 1\n    constraint forall a in Node: a.n < 2\n", name)
        == {}
    )


@pytest.mark.parametrize("name", ENGINES)
@pytest.mark.slow
def test_a_step_is_checked_if_the_constraint_passes_the_end_of_an_order(name):
    text = "spec Last\norder Term from zero\nstate t: Term = zero\naction up\n    t := t.next\n"
    text += "invariant First\n    t == zero\ninstance i\n    Term = 2\n    constraint t.next != zero\n"
    assert found(text, name) == {"First": 1}


CLIMB = """
spec Climb
order Term from zero
state t: Term = zero
state known: Bool? = none
define later(x in Term, k in 0..2): Term = if k == 0 then x else later(x.next, k - 1)
    decreases k
action up
    require t == zero
    t := t.next
instance i
    Term = 3
    allow deadlock
    constraint """


@engines("bounded", "compiled walks")
@pytest.mark.parametrize("formula", ["later(t, 2) != zero", "t == zero or size(reach x in {t} by x.next) > 0"])
def test_the_end_of_an_order_inside_a_repetition_of_a_constraint_is_an_error(name, formula):
    (fault,) = ENGINES[name](*loaded(CLIMB + formula)).violations
    assert (fault.code, len(fault.trace.steps)) == ("Q0607", 0)
    assert "in a constraint with a recursion or a `reach`" in fault.message


@engines("bounded", "hunt", "compiled walks")
def test_a_step_is_checked_if_a_fold_of_the_constraint_passes_the_end_of_an_order(name):
    text = CLIMB + "t == zero or (fold i in 0..3 from x = t: x.next) != zero\ninvariant First\n    t == zero\n"
    assert found(text, name) == {"First": 1}


@engines("hunt", "compiled walks")
def test_the_end_of_an_order_does_not_hide_an_undefined_element_in_a_constraint(name):
    text = replaced(CLIMB, ("define later", "# "), ("decreases", "# "))
    text += "t == zero or forall b in Bool: if b then the known else t.next.next > t"
    assert found(text, name) == {"Undefined": 0}


STARTS = """
spec Starts
state n: 0..{most} = any
action stay
    n := n
invariant Low
    n < 2
instance i
    constraint n == 1
"""


@pytest.mark.parametrize("name", ENGINES)
def test_an_initial_state_outside_of_a_constraint_is_checked(name, monkeypatch):
    monkeypatch.setattr(f"{__name__}.ALL", Options())
    assert found(STARTS.format(most=2), name) == {"Low": 0}


def test_too_many_initial_states_outside_of_a_constraint_are_an_error(monkeypatch):
    monkeypatch.setattr("quorate.interpret.initial.solutions.MAX_VALUES", 5)
    monkeypatch.setattr("quorate.interpret.initial.solutions.FEW_TRIES", 5)
    with pytest.raises(SpecError, match="leave out too many"):
        found(STARTS.format(most=9))


@pytest.mark.parametrize("text", [STARTS.format(most=2), TANKS.format(fillings=5)], ids=["start", "step"])
def test_induction_on_an_instance_covers_what_is_cut_off(text):
    assert (
        prove_instance(
            *loaded(text + "    check Low\n" * ("Low" in text) + "    check Dry\n" * ("Dry" in text)), 1, 20
        ).assurance
        is not Assurance.INDUCTIVE
    )


def test_a_counterexample_that_leaves_a_constraint_can_be_repeated():
    spec, decl = loaded(TANKS.format(fillings=5) + "    check Dry\n")
    (violation,) = check(spec, decl).violations
    session, run = Session(spec, decl), run_from_trace(violation.trace)
    assert session.repeat_saved_run(run) == 3 and not session.steps()
    assert [p.name for p in session.properties() if p.status is Status.VIOLATED] == ["Dry", "Gentle"]
    assert steps(follow_route(spec, decl, Route(run), [engine("interpreter").answer], Options())) == {"Dry": 3}


# --- removed history --------------------------------------------------------------------------------

AUDIT = """
spec Audit
sort Node
order Round from zero
message Entry(round: Round, size: 0..1) from Node
message Nudge from Node to Node
network {network}
role Node
    durable round: Round = zero
    durable filed: 0..2 = 0
    action proceed
        round := round.next
    action file
        require round != zero and filed < 2
        filed := filed + 1
        {send}
    on Nudge
        skip
invariant Unfiled
    forall n in Node: n.filed == 0
{reader}
instance one
    Node = 1
    Round = 2
    allow deadlock
    check Unfiled
"""


@pytest.mark.parametrize("reader", ["", "lemma Reads\n    sent Entry or true"], ids=["unread", "unchecked"])
@pytest.mark.parametrize("network", ["fifo", "reordering", SETS])
@pytest.mark.parametrize(
    ("send", "expected"),
    [
        ("send Entry(round.next, 0)", {}),
        ("if filed > 0\n            send Entry(round.next, 0)", {}),
        ("forall n in Node: send Entry(round.next, 0)", {}),
        ("send Entry(round, 0 / (1 - filed))", {"Undefined": 1}),
        ("send Entry(round, filed + 1)", {"Range": 1}),
    ],
)
def test_a_message_that_nothing_reads_is_evaluated(send, expected, network, reader):
    assert found(AUDIT.format(send=send, network=network, reader=reader)) == expected


@engines("walks", "bounded", "hunt", "compiled walks", "interpreter")
def test_a_message_that_nothing_reads_disables_its_step_in_compiled_code(name):
    assert found(AUDIT.format(send="send Entry(round.next, 0)", network="fifo", reader=""), name) == {}


DIARY = """
spec Diary
state day: 0..{days} = 0
ghost pages: 0..{pages} = 0
action pass
    require day < {days}
    day := day + 1
after pass
    {update}
instance i
    allow deadlock
"""


@pytest.mark.parametrize(
    ("update", "expected"),
    [
        ("pages := pages + 1", {"Range": 2}),
        ("pages := 0 / (2 - day)", {"Undefined": 1}),
        ("let unused = 0 / (2 - day)\n    pages := 0", {"Undefined": 1}),
        ("if 0 / (2 - day) == 0\n        pages := 0", {"Undefined": 1}),
        ("if pages == 1\n        pages := 0 / (2 - day)\n    else\n        pages := 1", {"Undefined": 1}),
    ],
)
def test_an_error_in_ghost_state_that_nothing_reads_is_found(update, expected):
    assert found(DIARY.format(days=3, pages=2, update=update)) == expected


def test_a_verdict_says_if_errors_in_removed_ghost_state_are_not_covered():
    def notes(days, update):
        verdict = check(*loaded(DIARY.format(days=days, pages=600, update=update)))
        assert verdict.assurance is Assurance.EXHAUSTIVE
        return " ".join(verdict.notes)

    assert "no checked property reads `pages`" in notes(600, "pages := pages + 1")
    assert not notes(3, "pages := pages + 1") and not notes(600, "pages := day")
    assert found(DIARY.format(days=600, pages=1, update="pages := 0 / (600 - day)")) == {"Undefined": 599}


@pytest.mark.parametrize(("lines", "decided"), [("", True), ("    check Deadlock\n", False)])
def test_only_an_instance_that_names_deadlock_needs_an_engine_that_finds_it(lines, decided):
    spec, decl = loaded(CLERKS + "    check without lemmas\n" + lines)
    verdict = check(spec, decl, engine=replace(engine("interpreter"), preserves=Preserves.NOTHING))
    assert (verdict.assurance is Assurance.EXHAUSTIVE) is decided


@engines("interpreter", "bounded", "plain", "reduced")
def test_a_random_search_says_that_it_does_not_look_for_errors_in_removed_ghost_state(name):
    def notes(update):
        return " ".join(ENGINES[name](*loaded(DIARY.format(days=3, pages=2, update=update))).notes)

    assert "depend on it were not looked for" in notes("pages := pages + 1")
    assert "pages" not in notes("pages := 1")


def test_a_steered_search_says_that_it_does_not_look_for_errors_in_removed_ghost_state():
    spec, decl = loaded(DIARY.format(days=3, pages=2, update="pages := pages + 1"))
    route = Route(waypoints=(Source("waypoint", "day == 1"),))
    assert "no checked property reads `pages`" in " ".join(
        follow_route(spec, decl, route, [engine("interpreter").answer], ALL).notes
    )


def test_a_bound_of_an_empty_range_is_no_value_of_a_ghost_that_nothing_reads():
    text = "spec S\nconstant K: Int\nstate x: Bool = false\nghost g: K..1? = none\naction a\n    x := not x\n"
    spec = quorate.loads(text + "after a\n    g := K\ninstance i\n    K = 1\n")
    assert not spec.check().violations
    assert [each.name for each in spec.check(sizes={"K": 2}).violations] == ["Range"]


def test_a_ghost_that_nothing_reads_is_no_witness_for_its_own_range():
    text = "spec S\nconstant K: Int\nstate x: Bool = false\nghost g: 1..K = 1\naction a\n    x := not x\n"
    spec = quorate.loads(text + "after a\n    g := K\ninstance i\n    K = 0\n")
    with pytest.raises(quorate.SpecError, match="outside"):
        spec.check()


@pytest.mark.parametrize(
    ("ghost", "message"),
    [
        ("Set[0..8 / K] = {}", "divisor"),
        ("Map[0..8 / K, Bool] = any", "divisor"),
        ("Seq[0..K - 1, Bool] = []", "longer"),
    ],
)
def test_the_type_of_a_ghost_that_nothing_reads_is_evaluated(ghost, message):
    text = f"spec S\nconstant K: Int\nstate x: Bool = false\nghost g: {ghost}\naction a\n    x := not x\n"
    spec = quorate.loads(text + "instance i\n    K = 1\n")
    assert not spec.check().violations
    with pytest.raises(quorate.SpecError, match=message):
        spec.check(sizes={"K": 0})
