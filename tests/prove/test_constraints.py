"""A proof assumes a constraint only if that hides no run."""

from dataclasses import replace
from random import Random

import pytest
from quorate.prove.options import Effort, ProofOptions
from quorate.prove.planning.constraints import classify_constraints
from quorate.prove.prove import prove
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Assurance, Status

from tests.catalogue import seeds
from tests.edits import replaced
from tests.fuzz.solvers import solving_here, without_cross_check
from tests.prove.proving import SPECS, failed, spec, verdict

DOOR = """\
spec Door
order Day from zero
constant most: Int
assume most > 0
type Count = 0..most+1
state day: Day = zero
state entered: Count = 0
state gone: Count = 0
action enter
    entered := entered + 1
action leave
    require gone < entered
    gone := gone + 1
invariant NoGhosts
    gone <= entered
instance small
    Day = 2
    most = 2
    constraint entered <= most
"""


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


def test_only_a_property_that_depends_on_the_bound_is_qualified():
    found = verdict(DOOR + "invariant Few\n    exists k in Count: k == entered\n")
    assert found.assurance is Assurance.PROVED
    assert [(p.name, p.message) for p in found.qualified] == [("Few", "only for runs within the constraint")]
    assert any("for every value of `most`" in note for note in found.notes)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "obligation"),
    [
        ("gone < entered", "gone < entered or entered == 5", "NoGhosts by leave"),
        ("entered + 1", "entered + 2", "enter: line 10 is in range"),
    ],
)
def test_a_mistake_is_not_proved(old, new, obligation):
    assert failed(verdict(replaced(DOOR, (old, new)))) == [obligation]


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("entered <= most", "entered <= 2", "not of the form"),
        ("entered <= most", "entered + most <= most", "not of the form"),
        ("entered <= most", "forall k in Count: entered + k <= most", "not of the form"),
        ("entered <= most", "entered <= most and entered <= old(entered) + 1", "not of the form"),
        ("entered <= most", "(max k in {entered, gone}) <= most", "not a plain counter"),
        ("entered <= most", "size({{entered}}) <= most", "not a plain counter"),
        ("entered <= most", "(if day.next > day then entered else 0) <= most", "`day.next` is not"),
        ("instance small", "instance other\n    Day = 1\n    most = 1\ninstance small", "another instance"),
        ("most > 0", "most > 0 and most < 3", "line 4 depends"),
        ("most > 0", "most > 0\nconstant step: Count", "line 5 depends"),
        ("gone < entered", "gone < most", "line 12 depends"),
        ("gone < entered", "forall k in Count: k <= entered", "line 12 depends"),
        ("gone < entered", "entered + 1 not in Count", "line 12 depends"),
        ("gone: Count = 0", "gone: Count = most", "line 8 depends"),
        ("action enter", "state seen: Map[Count, Bool] = any\naction enter", "keys of a map"),
        ("action enter", "action enter(k in most..2)", "may lose values"),
        ("action enter", "state left: 0..3-most = any\naction enter", "may lose values"),
        ("0..most+1", "0..3", "no variable"),
    ],
)
def test_a_constraint_that_may_hide_a_run_is_ignored(old, new, reason):
    found = classify_constraints(spec(replaced(DOOR, (old, new))))
    assert not found.assumed and reason in found.ignored[0]


@pytest.mark.parametrize("bounded", ["forall i in 1..2: load[i]", "(sum i in 1..2: load[i])"])
def test_counters_can_have_a_range_of_keys(bounded):
    edits = (
        ("action enter", "state load: Map[1..2, Count] = []\naction enter"),
        ("entered <= most", f"{bounded} <= most"),
    )
    assert classify_constraints(spec(replaced(DOOR, *edits))).constants == {"most"}


def test_the_report_says_why_a_constraint_is_ignored():
    live = "liveness Enters\n    eventually entered > 0\nproof Enters\n    decreases {b in Bool | entered == 0}\n"
    found = verdict(replaced(DOOR, ("action enter\n", "action enter\n    fair\n")) + live)
    assert "enter: line 11 is in range" in failed(found)
    assert any("line 20, because the spec has a proof of liveness" in note for note in found.notes)


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(range(40), 6))
def test_a_proved_property_holds_beyond_the_constraint(seed):
    random = Random(seed)
    tests = ("gone < entered", "gone <= 3", "entered <= most + 1", "entered > most", "entered != 5", "gone <= most")
    claims = "".join(f"invariant P{i}\n    {' or '.join(random.sample(tests, 2))}\n" for i in range(2))
    text = replaced(DOOR, ("require gone < entered", f"require gone < entered and {random.choice(tests)}")) + claims
    with without_cross_check():
        found = verdict(text, effort=Effort(portfolio=False))
    proved = {p.name for p in found.properties if p.status is Status.HOLDS and p not in found.qualified}
    wide = spec(replaced(text, ("0..most+1", "0..9"), ("constraint entered <= most", "constraint entered <= 8")))
    explored = check(wide, wide.instances[0], Options(stop_at_first=False))
    assert proved <= {p.name for p in explored.properties if p.status is Status.HOLDS}
    assert proved or classify_constraints(spec(text)).ignored


BITS = """
lemma Phases
    confirmed == bit => seen == bit
    seen == bit and confirmed != bit => received == offered
lemma OldFramesComeFirst
    forall f in frames: (f.bit == bit => f.value == offered) and (f.bit == seen => f.value == received)
    seen == bit => forall f in frames: f.bit == bit
    forall i, j in 1..length(frames): i < j and frames[j].bit != bit => frames[i].bit != bit
lemma OldAcksComeFirst
    confirmed == seen => forall a in acks: a == seen
    forall i, j in 1..length(acks): i < j and acks[j] != seen => acks[i] != seen
"""
TOTAL = """
lemma TotalIsInRange
    token.total <= sum n in visited: most + 1
    token.total >= sum n in visited: -span
"""
WAITERS = """
ghost waiting: Map[Access, Set[Process]] = []
after ask(p, access)
    waiting[access] := waiting[access] union {p}
after admit
    let first = old(head(queue))
    waiting[first.access] := waiting[first.access] minus {first.process}
lemma QueueHasTheWaiters
    forall a in Access, p in waiting[a]: Request(p, a) in queue
    length(queue) <= size(waiting[read]) + size(waiting[write])
"""
SEEN = "lemma ConfirmedIsSeen\n    confirmed == bit => seen == bit\n"
CLASSICS = {  # the lemmas, and a mistake with the obligation that it breaks
    "handshake": (SEEN, ("    require confirmed == bit\n", ""), "NothingIsSkipped by offer"),
    "memory": ("", ("    require phase[p] == ready\n", ""), "OneCallAtATime by call"),
    "readers_writers": (WAITERS, ("        require readers == {}\n", ""), "WriterIsAlone.2 by admit"),
    "termination": ("", ("    require active[n]\n", ""), "NoFalseAlarm by wake"),
    "ewd840": ("", ("    require n.active\n", ""), "NoFalseAlarm by wake"),
    "termination_async": ("", ("    require active[n]\n", ""), "NoFalseAlarm by post"),
    "alternating_bit": (BITS, ("append(acks, seen)", "[seen] + acks"), "OldAcksComeFirst.2 by acknowledge"),
    "ewd998": (TOTAL, ("    n.colour := black\n", ""), "TokenKnowsOrFails by receive"),
}


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("name", CLASSICS)
def test_a_classic_is_safe_but_its_mutant_is_not_proved(name):
    lemmas, mistake, label = CLASSICS[name]
    path, options = SPECS / "classic" / f"{name}.spec", ProofOptions(explore=0.0, cache=False, jobs=1)
    text = path.read_text(encoding="utf-8") + lemmas
    found = prove(spec(text, str(path)), options)
    assert not failed(found) and all(p.status is Status.HOLDS for p in found.properties if p.kind != "liveness")
    mutant = spec(replaced(text, mistake), str(path))
    broken = failed(prove(mutant, replace(options, only=(label,), timeout=1.0)))
    assert {name.partition(" [")[0] for name in broken} == {label}
