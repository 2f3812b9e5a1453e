"""Planted faults in the induction on one instance. The kernel or the validation must refuse each false proof."""

from dataclasses import replace

import pytest
from quorate.language.control_paths import control_paths_of
from quorate.prove.instance import induction, unrolling
from quorate.prove.instance.bounded_check import ENGINE
from quorate.prove.instance.induction import _Induction, prove_instance
from quorate.prove.instance.queries import Statement, StatementKind
from quorate.prove.instance.unrolling import Unrolling
from quorate.prove.kernel import InvalidProof
from quorate.prove.logic import terms as t
from quorate.prove.planning.transitions import translate_transition
from quorate.prove.validation.cross_check import FalseProof
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec

COUNTER = """
spec Counter
state x: 0..3 = 0
action go(up in Bool)
    if not up
        x := 0
    else
        require x < 3
        x := x + 1
invariant P
    x < 2
invariant Q
    x <= 1
instance i
"""
TRUE = replaced(COUNTER, ("require x < 3", "require x < 1"))
UNDEFINED = replaced(TRUE, ("x := 0", "x := x - 1"))
FALSE_AT_FIRST = replaced(TRUE, ("= 0\naction", "= 3\naction"))
CUT_OFF = COUNTER + "    constraint x < 2\n"
PICKED = replaced(TRUE, ("x := 0", "pick k in {0, 50}\n        x := if k == 50 then 3 else 0"))


def proof(text, k=1):
    read = spec(text)
    with solving_here():
        return prove_instance(read, read.instances[0], k, 5.0)


def assuming(extra):
    query = _Induction.build_query

    def changed(*arguments):
        found = query(*arguments)
        return replace(found, facts=(*found.facts, extra(found.goal)))

    return _Induction, "build_query", changed


def circular(read, items=induction._induction_claims):
    other = {"P": (("Q", 0),), "Q": (("P", 0),)}
    return [replace(item, premises=other.get(item.property, ())) for item in items(read)]


def without_update(*arguments):
    found = translate_transition(*arguments)
    return replace(found, after=replace(found.after, state=found.inside.state))


def first_path(self, number):
    return t.or_(
        *(
            self.transition_formula(way, number)
            for way in self.taken[number - 1]
            if way.path.label == self.paths[0].label
        )
    )


PLANS = {
    "a path is missing": (
        COUNTER,
        (unrolling, "control_paths_of", lambda *arguments: control_paths_of(*arguments)[:1]),
    ),
    "circular": (COUNTER, (induction, "_induction_claims", circular)),
    "a goal is missing": (FALSE_AT_FIRST, (_Induction, "check_base_case", lambda *_: None)),
    "may not assume": (UNDEFINED, assuming(lambda goal: Statement(StatementKind.ENTERED, goal.state))),
}

FORMULAS = {
    "wrong update": (COUNTER, (unrolling, "translate_transition", without_update)),
    "dropped path": (COUNTER, (Unrolling, "step_formula", first_path)),
    "no initial state": (FALSE_AT_FIRST, (Unrolling, "initial_formula", lambda _: t.FALSE)),
    "no undefined step": (UNDEFINED, (Unrolling, "step_error_formula", lambda *_: t.FALSE)),
    "nothing is cut off": (CUT_OFF, (Unrolling, "cut_off_formula", lambda *_: t.FALSE)),
    "true clauses": (COUNTER, (Unrolling, "holds_formula", lambda *_: t.TRUE)),
    "empty ranges": (COUNTER, (Unrolling, "ranges_formula", lambda *_: t.FALSE)),
    "missing integer": (PICKED, (unrolling, "needed_integers", lambda *_: (0, 1, 2, 3))),
}


@pytest.mark.parametrize("k", [1, 3])
def test_true_proof_is_accepted_and_validated_on_all_paths(k):
    found = proof(TRUE, k)
    assert found.assurance is Assurance.INDUCTIVE
    assert (found.validation.paths, found.validation.untested, found.validation.refuted) == (2, (), 2)


@pytest.mark.parametrize("fault", PLANS)
def test_kernel_refuses_a_planted_fault(fault, monkeypatch):
    text, change = PLANS[fault]
    assert proof(text).assurance is not Assurance.INDUCTIVE
    monkeypatch.setattr(*change)
    monkeypatch.setattr(induction, "validate_run", lambda _: None)
    with pytest.raises(InvalidProof, match=fault):
        proof(text)


@pytest.mark.parametrize("fault", FORMULAS)
def test_validation_refuses_a_planted_fault(fault, monkeypatch):
    text, change = FORMULAS[fault]
    assert proof(text).assurance is not Assurance.INDUCTIVE
    monkeypatch.setattr(*change)
    with pytest.raises(FalseProof):
        proof(text)


@pytest.mark.parametrize("fault", ["wrong update", "dropped path", "true clauses"])
def test_bounded_check_refuses_a_planted_fault(fault, monkeypatch):
    read = spec(FORMULAS[fault][0])
    monkeypatch.setattr(*FORMULAS[fault][1])
    with solving_here(), pytest.raises(FalseProof):
        check(read, read.instances[0], Options(depth=3, deadlock=False), engine=ENGINE)


def test_solver_supplies_a_state_for_a_narrow_path():
    narrow = (
        "state y: 0..40 = 0\nstate z: 0..40 = 0\naction rare\n    require y * z == 23 * 23\n    x := 1\ninvariant P"
    )
    assert proof(replaced(TRUE, ("invariant P", narrow))).validation.untested == ()
