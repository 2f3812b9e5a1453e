"""The warnings of TLC and SANY about parts of a model that check nothing."""

from pathlib import Path

import pytest
from quorate.tla.request import ForCheck, ForProof

from tests.tla.diagnosing import diagnostics_of

HEAD = r"""CONSTANTS One, Two
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Safe == Init /\ [][Next]_x
Live == []<>(x = 1)
-- CONSTANTS One = {a} Two = {b, c}
"""
CASES = {
    "Inv == One # Two\n-- INVARIANT Inv": ("Q1154", "Inv"),
    "Inv == x < 2 /\\ One # Two\n-- INVARIANT Inv": None,
    'Inv == TLCGet("level") < 9\n-- INVARIANT Inv': None,
    "Spec == Safe /\\ Live\n-- SPECIFICATION Spec PROPERTY Live": ("Q1155", "Live"),
    "Spec == Safe /\\ WF_x(Next)\nP == WF_x(Next)\n-- SPECIFICATION Spec PROPERTY P": ("Q1155", "P"),
    "Spec == Safe /\\ WF_x(Next)\nP == SF_x(Next)\n-- SPECIFICATION Spec PROPERTY P Live Spec": None,
    "-- PROPERTY Live": ("Q1156", "Live"),
    "P == \\A n \\in 0..1 : x = n ~> x # n\n-- SPECIFICATION Safe PROPERTY P": ("Q1156", "P"),
    "P == WF_x(Next) => Live\n-- SPECIFICATION Safe PROPERTY P Safe": None,
    "Sym == Permutations(One) \\cup Permutations(Two)\n-- SYMMETRY Sym": ("Q1157", "One"),
    "Sym == Permutations(Two)\n-- SYMMETRY Sym": None,
    "key == 23\nR == [key |-> 42]": ("Q1158", "key"),
    "key == 23\nR == [key |-> key]": None,
    "key == 23\nR == [key |-> 42]\nType == [key : Nat]": None,
    "R == [One |-> 1]": ("Q1158", "One"),
    "State == [x |-> 1, step |-> 2]": None,
    "F(key) == [key |-> 42]": None,
    "INSTANCE A\nINSTANCE B\n++ A\nSize == 1\n++ B\nSize == 2": ("Q1159", "Size == 2"),
    "INSTANCE A\nINSTANCE B\n++ A\nSize == 1\n++ B\nSize == 1": None,
    "INSTANCE A\nINSTANCE B\n++ A\nSize == 1\n++ B\nLOCAL Size == 2": None,
}


@pytest.mark.parametrize("for_proof", [False, True])
@pytest.mark.parametrize("text", CASES)
def test_a_part_that_checks_nothing_gets_a_warning(text: str, for_proof: bool, tmp_path: Path) -> None:
    found = diagnostics_of(tmp_path, HEAD + text + "\n", purpose=ForProof() if for_proof else ForCheck())
    assert [(each.code, each.span.text) for each in found] == [*filter(None, [CASES[text]])]
