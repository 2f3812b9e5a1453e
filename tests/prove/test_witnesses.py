"""A proof needs a witness: an initial state, and for liveness a run. Correct proofs find theirs."""

import pytest
from quorate.prove.liveness.order_ends import OrderEndAnalysis
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.prove.reporting.scope import describe_proof_scope
from quorate.prove.solver.cache import Hint, HintCache
from quorate.prove.witness import start
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

OPTIONS = ProofOptions(explore=0.0, cache=False, jobs=1)
FLAG = "spec Flag\nstate done: Bool = false\naction finish\n    fair\n    done := true\n"
SAFE = FLAG + "step Stays\n    old(done) => done\n"
RANKING = "proof Done\n    decreases {b in Bool | not done}\n"


@pytest.fixture(autouse=True)
def _here():
    with solving_here():
        yield


def is_proved(text):
    found = verdict(text)
    assert found.assurance is Assurance.PROVED or any(p.vacuous for p in found.properties)
    return found.assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "possible"),
    [
        ("constant w: Map[0..2000000, 0..3]\nassume forall i in 0..2000000: w[i] > 2", True),
        ("constant w: Map[0..2000000, 0..3]\nassume forall i in 0..2000000: i == 77777 => w[i] > 3", False),
        ("constant N: Int\nassume N > 5000000\nstate m: Map[1..N, Bool] = any\ninitially m[N]", True),
        ("sort Node\nquorum Quorum of Node\nassume size(Node) > 50000", True),
        ("sort Node\nassume size(Node) > 50000 and (forall a, b in Node: a == b)", False),
        ("sort Node\nconstant k: size(Node)..0", False),
    ],
)
def test_a_large_witness_needs_a_proof_that_it_exists(lines, possible):
    assert is_proved(f"{SAFE}{lines}\n") is possible


ZONES = f"{SAFE}enum Zone = east, west, north\nconstant each: 1..20\nassume (sum z in Zone: each) >= 50\n"


def test_the_cache_has_a_witness_that_is_confirmed_again(monkeypatch):
    monkeypatch.setattr(start, "small_proposals", lambda *_: [])
    cache = HintCache(None)
    assert prove(spec(ZONES), OPTIONS, hints=cache).assurance is Assurance.PROVED
    (key,) = (key for key, hint in cache.hints.items() if hint.witness)
    monkeypatch.setattr(start, "proposals_from_scopes", lambda *_: [])
    assert prove(spec(ZONES), OPTIONS, hints=cache).assurance is Assurance.PROVED
    monkeypatch.setattr(start, "proof_digest", lambda *_: key)
    assert prove(spec(replaced(ZONES, (", north", ""))), OPTIONS, hints=cache).assurance is Assurance.INCONCLUSIVE
    cache.put(key, Hint())
    assert prove(spec(ZONES), OPTIONS, hints=cache).assurance is Assurance.INCONCLUSIVE


def test_an_undefined_assumption_has_no_witness():
    found = verdict(f"{SAFE}order T from zero\nconstant c: T\nassume c.next <= c\n")
    assert [p.vacuous for p in found.properties] == [True]


def test_the_length_of_a_longer_sequence_observes_the_end():
    lines = "order Slot from zero\nstate log: Seq[Slot, Bool] = []\n"
    premise = "(exists s in Slot: s > length(log)) and (forall s in Slot: s <= length(append(log, true)))"
    assert set(
        OrderEndAnalysis(spec(f"{FLAG}{lines}liveness Done\n    {premise} leads to done\n{RANKING}")).observed_orders
    ) == {"Slot"}


def test_the_scope_has_only_the_assumptions_of_the_user():
    text = f"{SAFE}type Count = 0..\nconstant first: Count\nstate c: Count = first + 1\n"
    assert verdict(f"{text}state log: Seq[Count, Count] = [first]\n").scope.assumptions == ()
    assert verdict(f"{text}assume first > 0\n").scope.assumptions == ("first > 0",)


@pytest.mark.parametrize(
    ("lines", "assumed"),
    [
        ("constant N: Int\nstate y: 5..N = any", ("y has a possible value in 5..N",)),
        ("type Count = 0..\nstate y: Map[Bool, Count] = any\nstate z: 1..3 = any", ()),
        (
            "constant N: Int\nsingle role S\n    fault crash\n    on restart\n        pick x in 1..N",
            ("S crashes only if each `pick` of its restart has a choice",),
        ),
    ],
)
def test_the_scope_has_the_ranges_that_must_not_be_empty(lines, assumed):
    assert describe_proof_scope(spec(f"{SAFE}{lines}\n")).assumptions == assumed


COUNTER = "state n: 0..{0} = 0\naction count\n    require n < {0}\n    n := n + 1\n"


@pytest.mark.parametrize(
    ("lines", "clause", "possible"),
    [
        ("state ok: Bool = false\n", "assuming ok\n    eventually done", False),
        ("state ok: Bool = false\n", "ok leads to done", False),
        ("constant c: Bool\n", "assuming c\n    not c leads to done", False),
        ("", "assuming not done\n    eventually done", False),
        ("", "forall i in 1..0: eventually done", False),
        ("", "initially done: eventually done", False),
        ("state w: Map[1..30, 0..3] = any\n", "initially w[7] == 2: eventually done", True),
        (COUNTER.format(3), "assuming n > 0\n    n == 0 leads to done", True),
        ("constant N: Int\nassume N > 0\n" + COUNTER.format("N"), "n == 9 leads to done", True),
        ("sort Node\ninstance one\n    Node = 1\n", "forall m, n in Node: m != n leads to done", True),
        pytest.param(COUNTER.format(10**6), "n == 999999 leads to done", True, marks=pytest.mark.slow),
    ],
)
def test_liveness_needs_a_run_with_its_premise_and_assumptions(lines, clause, possible):
    assert is_proved(f"{FLAG}{lines}liveness Done\n    {clause}\n{RANKING}    while true\n") is possible


CLOCK = f"""spec Clock
order T from zero
constant last: T
constant wait: Map[T, 0..3]
constant f: Map[T, T]
state x: T = zero
state seen: Set[T] = {{}}
state marked: Map[T, Bool] = [t in T -> false]
state done: Bool = false
action finish
    fair
    x := x.next
    seen := seen union {{x}}
    marked[x] := true
    done := true
liveness Done
    eventually done
{RANKING}"""

BOUNDED = [
    *("forall t in T: t <= x => marked[t]", "forall t in T where t > x: not marked[t]", "exists t in T: t > x"),
    *("seen != {}", "size({t in T | t < x}) > 1", "forall t in T where zero < t and t <= x: marked[t.prev]"),
]
OBSERVING = [
    *("forall t in T: t <= x", "not exists t in T: t > x", "{t in T | t > x} == {}", "forall t in T: marked[t]"),
    *("forall t in T: t in seen", "seen == {t in T | true}", "marked == [t in T -> true]"),
    *("forall t in T where t != zero: t.prev != x", "(exists t in T: t > x) == done"),
    "not exists t in T: exists u in T: u == t and u != zero and u.prev == x",
]


@pytest.mark.parametrize("guard", BOUNDED + OBSERVING)
def test_the_form_of_a_guard_shows_whether_it_observes_the_end(guard):
    ends = OrderEndAnalysis(spec(f"{CLOCK}action look\n    require {guard}\n    done := true\n"))
    assert set(ends.observed_orders) == ({"T"} if guard in OBSERVING else set())


@pytest.mark.parametrize(
    ("lines", "observes"),
    [
        ("state m: Map[T, T] = any\ninitially forall t in T: m[t] == zero", False),
        ("state m: Map[T, T] = any\ninitially m == [t in T -> zero]", False),
        ("state m: Map[T, T] = any\ninitially forall t in T where t < last: m[t] == zero", True),
        ("state m: Map[T, T] = any\ninitially forall t in T: m[t] == t", True),
        ("state m: Map[T, T] = any\ninitially m == m", True),
        ("state m: Map[T, T] = any", True),
    ],
)
def test_initially_can_fix_the_entries_that_no_step_has_written(lines, observes):
    look = "action look\n    require forall t in T: m[t] != zero => t < x\n    done := true\n"
    assert bool(OrderEndAnalysis(spec(f"{CLOCK}{lines}\n{look}")).observed_orders) is observes


def test_initially_does_not_make_a_constant_finite():
    lines = "constant jobs: Set[T]\ninitially jobs == jobs minus {zero}\naction look\n    require jobs != {}\n"
    assert OrderEndAnalysis(spec(f"{CLOCK}{lines}    done := true\n")).observed_orders


@pytest.mark.costly
@pytest.mark.slow
def test_a_deep_premise_has_a_witness_under_a_uniform_assumption():
    lines = f"assume forall s, t in T: s <= t => wait[s] <= wait[t]\n{COUNTER.format(10**5)}"
    assert is_proved(replaced(CLOCK, ("eventually done", "n == 100000 leads to done")) + lines)


@pytest.mark.parametrize(
    ("assumed", "is_endless"),
    [
        ("forall t in T: wait[t] > 0", True),
        ("forall t in T where t > last: wait[t] == 3", True),
        ("forall t in T: f[t] <= t", True),
        ("forall s, t in T: s <= t => wait[s] <= wait[t]", True),
        ("forall s in T: exists t in T: t >= s and wait[t] == 0", True),
        ("exists t in T: forall s in T: t >= s", False),
        ("forall s, t in T: s < t => wait[s] < wait[t]", False),
        ("forall t in T: t <= last", False),
        ("exists s in T: forall t in T: t <= s", False),
    ],
)
def test_a_step_that_needs_ever_more_elements_helps_only_in_an_endless_order(assumed, is_endless):
    found = verdict(f"{CLOCK}assume {assumed}\n")
    assert (found.assurance is Assurance.PROVED) is is_endless
    assert ("liveness is proved for T without an end" in found.notes) is is_endless


TICKS = f"""{FLAG}order T from zero
constant top: T
state x: T = zero
state late: Bool = false
state up: Bool = true
action fail
    up := false
action tick
    fair
    x := x.next
"""
JUMP = "state y: T = zero\naction jump"
NOTICE = "action notice\n    fair\n    require x > top\n    late := true\n"


@pytest.mark.parametrize(
    ("lines", "assumed", "possible"),
    [
        ("", "up", True),
        ("", "no fail", True),
        ("", "x >= top", True),
        (f"{JUMP}\n    fair\n    pick t in T where t > y\n    y := t\n", "y >= top", True),
        (
            "single role C\n    durable t: T = zero\n    action go\n        fair\n        t := t.next\n",
            "C.t >= top",
            True,
        ),
        (replaced(NOTICE, ("x > top", "x > top and not late")), "no notice", True),
        (NOTICE, "up", True),
        (NOTICE, "late", True),
        (NOTICE, "not late", False),
        (replaced(NOTICE, ("true", "not late")), "no notice", False),
        ("    late := x > top\n", "not late", False),
        (f"{JUMP}(t in T)\n    fair\n    require t > y\n    y := t\n", "y <= top", False),
        (f"{JUMP}\n    fair\n    pick t in T where t > y\n    y := t\n", "y <= top", False),
        (f"{JUMP}\n    fair\n    require exists t in T: t > y\n    y := y.next\n", "y <= top", False),
        (f"{JUMP}(t in T)\n    fair\n    require t > y and t <= top\n    y := t\n", "y <= top", True),
        (f"{JUMP}(t in T)\n    fair\n    require t > y and up\n    y := t\n", "y <= top", True),
    ],
)
def test_a_fair_run_stops_at_the_end_only_if_it_begins_with_room(lines, assumed, possible):
    assert is_proved(f"{TICKS}{lines}liveness Done\n    assuming {assumed}\n    eventually done\n{RANKING}") is possible


def test_an_instance_without_room_is_no_evidence_against_a_fair_run():
    instance = f"assume top > zero\n{COUNTER.format(30)}instance tight\n    T = 2\n    top = 1\n"
    assert is_proved(f"{TICKS}liveness Done\n    assuming up\n    eventually done\n{RANKING}{instance}")
