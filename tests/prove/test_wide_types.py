"""Types with many Booleans and options cost little, and the work of grounding is limited."""

from contextlib import closing

import pytest
from quorate.prove.logic import terms as t
from quorate.prove.logic import values
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteUnknown, UnsatCore, uniform_scope
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


def notes(fields):
    declared = ", ".join(f"b{i}: Bool, o{i}: Node?" for i in range(fields // 2))
    return f"""
spec Notes
sort Node
message Note({declared}) from Node
network lossy, duplicating, reordering
role Node
    durable told: Bool = false
    action tell(b in Bool, o in Node?)
        require not told
        told := true
        send Note({", ".join(["b, o"] * (fields // 2))})
invariant One
    forall x, y in sent Note: x.from == y.from => x == y
lemma Told
    forall n in Node where sent Note({", ".join("_" * fields)}) from n: n.told
"""


def test_formulas_and_their_grounding_grow_linearly():
    def costs(fields):
        plan = build_full_plan(spec(notes(fields)))
        with closing(FiniteCheck(uniform_scope(plan, 3), 10)) as check:
            assert all(isinstance(check.decide(o.facts, o.goal, smallest=False), UnsatCore) for o in plan.obligations)
            return sum(len([*t.subterms(o.goal)]) for o in plan.obligations), check.grounder.meter.spent

    assert all(large < 2.2 * small for small, large in zip(costs(8), costs(16), strict=True))


@pytest.mark.slow
@pytest.mark.parametrize("fields", [4, 8, 16])
def test_a_wide_message_has_a_proof_and_its_mistake_a_counterexample(fields):
    found = verdict(notes(fields))
    assert found.assurance is Assurance.PROVED and found.validation.steps
    found = verdict(replaced(notes(fields), ("        require not told\n", "")))
    (failure,) = (o.failure for o in found.obligations if o.failure)
    assert failure.reachable
    assert fields == 4 or any(fact.startswith("sent Note(false, none, ") for fact in failure.relevant)


BOARD = """
spec Board
sort Node
enum Mark = plain, signed(who: Node)
record Link(next_to: Node?, strong: Bool)
record Card(urgent: Bool, link: Link?, mark: Mark, points: (1..2)?)
constant most: Int
assume most >= 0
state cards: Set[Card] = {}
state count: 0..most = 0
action add(card in Card)
    require card not in cards and count < most
    cards := cards union {card}
    count := count + 1
invariant Count
    count == size(cards)
"""


@pytest.mark.slow
def test_a_member_with_absent_options_counts_once():
    assert verdict(BOARD).assurance is Assurance.PROVED
    wrong = verdict(replaced(BOARD, ("card not in cards and ", "")))
    assert [o.name for o in wrong.obligations if o.failure] == ["Count by add"]


@pytest.mark.slow
def test_a_state_with_all_values_of_a_wide_type_is_not_called_contradictory():
    found = verdict("""
spec Seats
record Seat(a: Bool, b: Bool, c: Bool, d: Bool, row: (1..2)?, near: (1..2)?)
state free: Map[Seat, Bool] = [s in Seat -> true]
state sold: Set[Seat] = {}
action sell(s in Seat)
    free[s] := false
    sold := sold union {s}
invariant Either
    forall s in Seat: free[s] or s in sold
""")
    assert found.assurance is Assurance.PROVED


def test_the_validation_finds_an_absent_option_with_another_row(monkeypatch):
    blank = values._blank_value
    monkeypatch.setattr(values, "_blank_value", lambda sort: t.TRUE if sort == t.BOOL else blank(sort))
    with pytest.raises(FalseProof):
        validate_plan(build_full_plan(spec(BOARD)), work=500_000)


def test_a_formula_that_exceeds_the_limit_of_grounding_is_tried_once():
    plan = build_full_plan(spec(notes(8)))
    with closing(FiniteCheck(uniform_scope(plan, 3), 10, grounding=0.001)) as check:
        for _ in range(3):
            assert isinstance(check.decide(plan.invariants, t.FALSE), FiniteUnknown)
            assert 0 < check.grounder.meter.spent <= 1000
        assert isinstance(check.decide((), t.TRUE), UnsatCore)
