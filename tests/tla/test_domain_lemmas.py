"""A proof gets the lemma that a function keeps its domain, but only if no step can change that domain."""

import pytest
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.tla.request import Request

from tests.tla.importing import written

MODULE = r"""CONSTANT Client
VARIABLES pc, old
All == Client \cup {0}
Init == pc = [p \in All |-> 1] /\ old = [p \in Client \cup {5} |-> 1]
Next == \E c \in Client : UNCHANGED old /\ pc' = NEW
Inv == TRUE
-- CONSTANT Client = {a, b} INVARIANT Inv
"""


@pytest.mark.parametrize(
    ("new", "is_kept"),
    [
        ("[pc EXCEPT ![c] = 2]", True),
        ("[pc EXCEPT ![7] = 2, ![0] = 3]", True),
        (r"IF pc[c] = 1 THEN [p \in All |-> 2] ELSE [p \in DOMAIN pc |-> 1]", True),
        ("(7 :> 2) @@ pc", False),
        ("IF pc[c] = 1 THEN (7 :> 2) @@ pc ELSE pc", False),
        (r"[p \in DOMAIN pc \ {c} |-> 1]", False),
        (r"[p \in Client \cup {1} |-> 1]", False),
        ("old", False),
    ],
)
def test_a_variable_gets_the_lemma_if_each_step_keeps_its_domain(new, is_kept, tmp_path):
    spec = ModuleTranslation(Request(written(tmp_path, MODULE.replace("NEW", new)))).spec
    lemmas = {each.name for each in spec.properties if each.kind == "lemma"}
    assert lemmas - {"old_keeps_its_domain"} == ({"pc_keeps_its_domain"} if is_kept else set())


def test_only_a_lemma_of_the_user_is_reported_as_unused(tmp_path):
    text = MODULE.replace("NEW", "[p \\in All |-> 2]").replace("Inv ==", "Spare == pc = pc\nInv ==")
    proof = ModuleTranslation(Request(written(tmp_path, text), lemmas=["Spare"]))
    assert "pc_keeps_its_domain" in proof.spec.source.text
    assert prove_with_algorithm(proof, ProofOptions(jobs=1)).graph.unused == ("Spare",)
