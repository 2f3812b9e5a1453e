"""A proof gets the lemma that a place has only elements of a constant set, but only if no step can put others there."""

import pytest
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.tla.request import Request
from quorate.tla.translate import translation
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import Form, Term, number
from quorate.tla.translate.typed.types import INT
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.tla.importing import written

pytestmark = pytest.mark.slow

OPTIONS = ProofOptions(jobs=1, explore=0.0, cache=False)
FLOW = r"""CONSTANTS N, Nil
ASSUME N >= 1
VARIABLES x, y
Node == 1..N
Least(S) == CHOOSE a \in S : \A b \in S : a <= b
Init == START /\ y = 0
Next == \E n \in Node : (STEP) /\ y' = 1 - y
Inv == y \in {0, 1}
-- CONSTANTS N = 2 Nil = Nil INVARIANT Inv"""
ACKS = r"""CONSTANT N
ASSUME N >= 1
VARIABLES round, acks, alive
Node == 1..N
Init == round = [n \in Node |-> 0] /\ acks = {} /\ alive = Node
Raise(n) == round' = [round EXCEPT ![n] = @ + 1] /\ UNCHANGED <<acks, alive>>
Ack(n) == acks' = acks \cup {[from |-> n, round |-> round[n]]} /\ UNCHANGED <<round, alive>>
Fail(n) == alive' = alive \ {n} /\ UNCHANGED <<round, acks>>
Next == \E n \in alive : Raise(n) \/ Ack(n) \/ Fail(n)
Inv == \A m \in acks : round[m.from] >= m.round
-- CONSTANT N = 2 INVARIANT Inv"""


def prove(directory, text, options=OPTIONS):
    return prove_with_algorithm(ModuleTranslation(Request(written(directory, text))), options)


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(
    ("start", "step", "has_lemma"),
    [
        ("x = 0", "x' = n", True),
        ("x = Nil", r"x' \in {n, Nil}", True),
        (r"x \in Node", r"x' = Least({n, x})", True),
        (r"x \in [Node -> Node]", "x' = [x EXCEPT ![n] = x[@]]", True),
        (r"x \in SUBSET Node", r"x' = {k \in x : k # n} \cap {y + 1}", True),
        ("x = <<>>", "x' = IF x = <<>> THEN <<n, n>> ELSE Tail(x)", True),
        ("x = {}", r"x' = {<<n, y + 1>>}", True),
        ("x = {}", r"x' = {[a |-> n], [b |-> y + 1]}", True),
        ("x = [a |-> 1, b |-> 0]", "x' = [x EXCEPT !.a = n, !.b = x.a]", True),
        ("x = 0", "x' = n + 1", False),
        ("x = 0", r"x' \in {n, y}", False),
        ("x = 0", r"x' \in {0, 1}", False),
        (r"x \in 0..(N * N) /\ x # 1", "x' = 0", True),
        (r"x \in {k + 1 : k \in Node}", "x' = n", False),
        ("x = {}", r"x' = {n} \cup DOMAIN <<y, y, y>>", True),
        ("x = {}", r"x' = {n} \cup DOMAIN [k \in 1..y |-> k]", False),
    ],
)
def test_a_variable_gets_an_inductive_lemma_if_its_numbers_come_from_a_constant_set(start, step, has_lemma, tmp_path):
    verdict = prove(tmp_path, replaced(FLOW, ("START", start), ("STEP", step)))
    assert verdict.assurance is Assurance.PROVED
    assert ("x_stays_in_its_sets" in {result.name for result in verdict.properties}) == has_lemma


def test_no_lemma_needs_to_say_that_a_sender_is_a_node(tmp_path):
    assert prove(tmp_path, ACKS).assurance is Assurance.PROVED
    stranger = replaced(ACKS, ("from |-> n,", "from |-> IF N > 2 THEN n + 1 ELSE n,"))
    assert prove(tmp_path, stranger).assurance is not Assurance.PROVED


@pytest.mark.compiler
@pytest.mark.parametrize("explore", [0.0, 1.0])
@pytest.mark.parametrize("claim", ["y \\in {0, 1}", "x < 2"])
def test_a_wrong_guess_neither_loses_nor_gives_a_proof(claim, explore, tmp_path, monkeypatch):
    wrong = logic.comparison("<", Term(Form.VARIABLE, INT, data="x"), number(2))
    monkeypatch.setattr(translation, "find_membership_lemmas", lambda *_: {"x": [wrong]})
    text = replaced(FLOW, ("START", "x = 0"), ("STEP", "x' = n"), ("y \\in {0, 1}", claim))
    verdict = prove(tmp_path, text, ProofOptions(jobs=1, explore=explore, cache=False))
    assert (verdict.assurance is Assurance.PROVED) == (claim != "x < 2")
    assert {result.name for result in verdict.violations} <= {"Inv"}
