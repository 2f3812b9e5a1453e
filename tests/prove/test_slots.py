"""Slots make finite scopes smaller. They find counterexamples and premises, but never clear an obligation."""

from contextlib import closing

import pytest
from quorate.prove.failures.counterexample import confirm_counterexample
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.prove import spec_with_proof_network
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope
from quorate.prove.solver.slots import with_slots
from quorate.verdict import Assurance, Status

from tests.prove.proving import spec, verdict

NOTES = """
spec Notes
sort Node
order Time from zero
enum Kind = a, b, c, d
message Note(kind: Kind, first: Time, last: Time, urgent: Bool) from Node to Node
network lossy, duplicating, reordering
role Node
    durable now: Time = zero
    durable heard: Time = zero
    action tick
        now := now.next
    action tell(k in Kind, t in Time, n in Node)
        require t <= now
        send Note(k, t, now, false) to n
    on Note(m)
        heard := m.first
"""
HEARD = """
invariant Heard
    forall n in Node: exists m in Node: n.heard <= m.now
lemma Ordered
    forall m in sent Note: m.first <= m.last
"""
PAST = """
lemma Past
    forall m in sent Note: m.last <= m.from.now
"""
ALARM = """
state alarmed: Bool = false
action alarm
    require forall k in Kind: sent Note(k, _, _, _)
    alarmed := true
"""


@pytest.mark.parametrize(("lemmas", "failures"), [(HEARD, 1), (HEARD + PAST, 0)])
def test_slots_give_the_same_answers_with_fewer_clauses(lemmas: str, failures: int) -> None:
    of = plan_obligations(spec_with_proof_network(spec(NOTES + lemmas)))
    exact, found = uniform_scope(of, 2), 0
    with closing(FiniteCheck(exact, 10)) as whole, closing(FiniteCheck(with_slots(exact, of.spec), 10)) as few:
        for o in (o for o in of.obligations if not o.decided):
            outcome = few.decide(o.facts, o.goal, smallest=False)
            assert type(outcome) is type(whole.decide(o.facts, o.goal, smallest=False))
            if isinstance(outcome, FiniteModel):
                found += confirm_counterexample(of, o, outcome, few.grounder) is not None
        assert found == failures
        assert whole.is_exact and not few.is_exact
        assert 2 * len(few.grounder.circuit.clauses) < len(whole.grounder.circuit.clauses)


@pytest.mark.slow
def test_a_counterexample_with_more_messages_than_slots_is_found() -> None:
    found = verdict(NOTES + ALARM + "invariant Calm\n    not alarmed\n")
    (broken,) = [o for o in found.obligations if o.status is not Status.HOLDS]
    assert broken.status is Status.VIOLATED and broken.action == "alarm"


@pytest.mark.slow
def test_a_step_that_needs_more_messages_than_slots_is_not_called_idle() -> None:
    found = verdict(NOTES + ALARM + HEARD + PAST)
    assert found.assurance is Assurance.PROVED
    assert not any("alarm" in note for note in found.notes)


CROWDED = """
spec Slot
sort N
assume forall a, b, c, d in N: a == b or a == c or a == d or b == c or b == d or c == d
message M(a: N, b: N, c: N, d: N, e: N, f: N) from N to N
network lossy, duplicating, reordering
role N
    durable x: Bool = any
    on M(m)
        x := true
initially
    exists n in N: n.x
    forall n, k in N where n.x or k.x: send M(n, n, n, n, n, n) from n to k
invariant P
    exists n in N: n.x
instance i
    N = 2
"""


@pytest.mark.slow
def test_more_initial_messages_than_slots_do_not_limit_the_sizes():
    found = verdict(CROWDED)
    assert found.assurance is Assurance.PROVED and "single element" not in repr(found)
