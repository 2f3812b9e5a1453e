"""A recursion or a fold that loses its recursion is undefined in an imported spec only where the module is."""

import re

import pytest
from quorate.check.instance import check_instance
from quorate.language.load import reload
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.search.options import Options
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForImport, Request
from quorate.verdict import Assurance

from tests.tla.importing import result_of, written

# The samples of an import do not reach the short sequence, so they cannot correct the translation.
LATE = r"""EXTENDS Integers, Sequences, FiniteSetsExt
VARIABLES c, s
DEFINITION
Init == c = 0 /\ s = <<1, 1, 0>>
Next == c < 3000 /\ c' = c + 1 /\ s' = IF c = 2500 THEN <<0>> ELSE s
Inv == CLAIM
-- INVARIANT Inv"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "claim"),
    [
        ("IF i > 3 THEN FALSE ELSE IF s[i] = 0 THEN TRUE ELSE F(i + 1)", "F(1)"),
        (r"i > 3 \/ (s[i] # 0 /\ F(i + 1))", "~F(1)"),
        (r"IF i > 2 THEN s[3] = 0 ELSE c > 2500 \/ F(i + 1)", "F(1)"),
        (r"IF i = Len(s) THEN TRUE ELSE c > 2500 \/ F(i + 1)", "F(2)"),
        ("", r"FoldSet(LAMBDA i, found : found \/ s[i] = 0, FALSE, 1..3)"),
        ("IF i > 3 THEN 0 ELSE IF i > Len(s) THEN F(i + 1) ELSE s[i] + F(i + 1)", "F(1) < 3"),
        ("IF i > 3 THEN 0 ELSE IF s[i] = 0 THEN 0 ELSE s[i] + F(i + 1)", "F(1) < 3"),
        (r"IF i > 3 THEN 0 ELSE IF i <= Len(s) /\ s[i] > F(i + 1) THEN s[i] ELSE F(i + 1)", "F(1) < 3"),
        (r"IF i > 3 THEN {} ELSE IF i > Len(s) THEN F(i + 1) ELSE {s[i]} \cup F(i + 1)", r"0 \in F(1)"),
        (r"IF i > 3 THEN {} ELSE IF s[i] = 0 THEN {} ELSE {s[i]} \cup F(i + 1)", r"0 \notin F(1)"),
    ],
)
def test_an_imported_spec_does_not_evaluate_what_the_module_skips(body, claim, tmp_path):
    text = LATE.replace("DEFINITION", body and f"RECURSIVE F(_)\nF(i) == {body}").replace("CLAIM", claim)
    spec = Import(Request(written(tmp_path, text), purpose=ForImport())).loaded.spec
    spec = reload(spec, "declared", re.sub(r"state c: \S+", "state c: 0..3000", spec.source.text))
    assert result_of(check_instance(spec, spec.instances[0], Options(threads=1), None, engine="interpreter")) == "3001"


SEARCH = r"""CONSTANT N
ASSUME N >= 1
VARIABLE s
RECURSIVE Has(_)
Has(i) == BODY
Init == s = [i \in 1..N |-> 1]
Next == UNCHANGED s
Inv == Has(1)
-- CONSTANT N = 3 INVARIANT Inv"""


@pytest.mark.parametrize(
    ("body", "is_proved"),
    [
        (r"IF i > 3 THEN TRUE ELSE s[i] = 0 \/ Has(i + 1)", False),
        (r"IF i > 3 THEN N > 0 ELSE s[i] = 0 \/ Has(i + 1)", False),
        (r"IF i > 3 THEN TRUE ELSE (i \in DOMAIN s /\ s[i] = 0) \/ Has(i + 1)", True),
        (r"IF i > Len(s) THEN FALSE ELSE s[i] = 1 \/ Has(i + 1)", True),
    ],
)
def test_a_proof_needs_defined_items_even_if_the_base_decides(body, is_proved, tmp_path):
    proof = ModuleTranslation(Request(written(tmp_path, SEARCH.replace("BODY", body))))
    assert (prove_with_algorithm(proof, ProofOptions(jobs=1, explore=0.0)).assurance is Assurance.PROVED) is is_proved


EMPTIED = r"""EXTENDS Integers, Sequences
VARIABLES c, s, t
DEFINITION
Init == c = 0 /\ s = <<2>> /\ t = <<0, FALSE>>
Next == c < 3000 /\ c' = c + 1 /\ s' = (IF c = 2500 THEN LAST ELSE s) /\ UNCHANGED t
Inv == CLAIM
Later == LAST = <<>> \/ s # <<>>
-- INVARIANTS Inv Later"""


@pytest.mark.parametrize("last", ["<<>>", "<<1>>"])
@pytest.mark.parametrize(
    ("body", "claim"),
    [
        (r"IF i > s[1] THEN TRUE ELSE i \in Int /\ F(i + 1)", "F(1)"),
        (r"IF i > s[1] THEN {1} ELSE F(i + 1)", r"1 \in F(1)"),
        (r"i <= s[1] /\ (i \notin Int \/ F(i + 1))", "~F(1)"),
        ("", r"\A m \in {s[1]} : m \in Int /\ m = m"),
        ("", r"s[1] > 0 => c \in Int /\ c = c"),
        ("", r"\A m \in {s[1]} : m > 0 => \A k \in {m} : k \in Int /\ k = k"),
        ("", "[t EXCEPT ![1] = s[1], ![2] = TRUE, ![1] = 0][1] = 0"),
    ],
)
def test_a_proof_needs_an_operand_that_the_result_does_not_depend_on(body, claim, last, tmp_path):
    text = EMPTIED.replace("DEFINITION", body and f"RECURSIVE F(_)\nF(i) == {body}").replace("CLAIM", claim)
    verdict = prove_with_algorithm(
        ModuleTranslation(Request(written(tmp_path, text.replace("LAST", last)))), ProofOptions(jobs=1, explore=0)
    )
    assert (verdict.assurance is Assurance.PROVED) is (last != "<<>>")
