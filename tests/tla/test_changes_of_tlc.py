"""Forms to which older versions of TLC gave another result have the result of the pinned version."""

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.errors import BadConfiguration
from quorate.tla.request import Request

from tests.export.tlc import outcome
from tests.tla.importing import result_of, verdict_of, written

COUNTER = r"""VARIABLE x
Init == x = 0
Next == x' = x + 1
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Wide == Init /\ [][x' \in Int]_x
Small == x < 4
"""
BOUNDED = "\n-- SPECIFICATION Spec CONSTRAINT Small "
"""No fair behaviour is within this constraint, so only a check on finite runs finds a violation."""
LISTED = f"{BOUNDED}PROPERTY It"
OTHER = r"""
++ Other
EXTENDS Integers
VARIABLE y
Spec == y = 0 /\ [][y' = y + 1]_y
THEOREM Safe == Spec => [](y < 2)
"""

THEOREMS = {
    "true": (f"THEOREM It == Spec => [](x < 9){LISTED}", "4"),
    "false": (f"THEOREM It == Spec => [](x < 2){LISTED}", "violated"),
    "false_for_a_step": (f"LEMMA It == Spec => [][x' < 2]_x{LISTED}", "violated"),
    "definition": (f"It == Spec => [](x < 2){LISTED}", "violated"),
    "conjunct": (f"THEOREM Safe == Spec => [](x < 2)\nIt == [](x >= 0) /\\ Safe{LISTED}", "violated"),
    "quantified": (f"Below(n) == Spec => [](x < n)\nIt == \\A n \\in {{2, 9}} : Below(n){LISTED}", "violated"),
    "other_specification": (f"THEOREM It == Wide => [](x < 9){LISTED}", "refused"),
    "other_in_a_conjunct": (f"THEOREM Safe == Wide => [](x < 9)\nIt == [](x >= 0) /\\ Safe{LISTED}", "refused"),
    "no_premise": (f"THEOREM It == [](x < 9){LISTED}", "refused"),
    "assume_prove": (f"THEOREM It == ASSUME NEW n \\in Nat PROVE n >= 0{LISTED}", "refused"),
    "no_specification": ("THEOREM It == Spec => [](x < 9)\n-- CONSTRAINT Small PROPERTY It", "refused"),
    "invariant": (f"THEOREM It == x < 9{BOUNDED}INVARIANT It", "refused"),
    "of_an_instance": (f"O == INSTANCE Other WITH y <- x - x\nIt == O!Safe{LISTED}{OTHER}", "refused"),
}
OPERATORS = {
    "count_of_zero": ('EXTENDS Bags, Integers, TLC\n{}It == BagIn("a", "a" :> 1 - x) => x # 1', "violated"),
    "negative_divisor": ("{}It == 6 \\div (1 - 2 * x) < 9", "error"),
    "negative_constant_divisor": ("{}It == x < 2 \\/ x # 6 \\div (-1)", "error"),
    "negative_dividend": ("{}It == (-x - 1) \\div 5 = -1", "4"),
    "own_trace": ("EXTENDS Integers, TLCExt\n{}Trace == <<x>>\nIt == Trace[1] < 9", "4"),
    "graph_theorems": ("EXTENDS Integers, GraphTheorems\n{}It == Roots(EmptyGraph) = {{}}", "4"),
    "equal_subsets": ("EXTENDS Integers, FiniteSetsExt\n{}It == kSubset(3, {{x}}) = kSubset(2, {{x}})", "4"),
    "empty_function": ("{}It == [i \\in x + 5..x |-> i] = <<>> /\\ [{{}} -> {{x}}] = [{{}} -> {{9}}]", "4"),
}
MODELS = {
    **{name: (COUNTER + text, result) for name, (text, result) in THEOREMS.items()},
    **{name: (f"{text.format(COUNTER)}{BOUNDED}INVARIANT It", result) for name, (text, result) in OPERATORS.items()},
    "escape": (f'CONSTANT C\n{COUNTER}It == C # "a\\"b"{BOUNDED}INVARIANT It CONSTANT C = "a\\"b"', "refused"),
}
LIBRARY_TIE = """EXTENDS Integers, IOUtils
VARIABLE x
Init == x = CHOOSE word \\in {{{}}} : TRUE
Next == UNCHANGED x
"""


def read_result(output):
    is_refused = "is a theorem that TLC cannot check" in output or "escape sequences are not supported" in output
    return "refused" if is_refused else outcome(output)


def check_directly(path):
    return DirectCheck(Request(path)).check(Options(threads=1))


@pytest.mark.compiler
@pytest.mark.parametrize("name", MODELS)
def test_a_changed_form_has_the_result_of_tlc(name, oracle, tmp_path):
    text, wanted = MODELS[name]
    assert oracle.tlc(path := written(tmp_path, text), read_result) == wanted
    try:
        assert result_of(check_directly(path)) == wanted
    except BadConfiguration as error:
        assert wanted == "refused", error


@pytest.mark.slow
@pytest.mark.parametrize("name", ["true", "false", "conjunct", "quantified"])
def test_a_translation_checks_the_conclusion_of_a_theorem(name, tmp_path):
    text, wanted = MODELS[name]
    assert result_of(verdict_of(written(tmp_path, text))) == wanted


@pytest.mark.compiler
@pytest.mark.parametrize(("words", "warns"), [('"new", "old"', True), ('"new", "LOCAL"', False), ('"p1", "p2"', False)])
def test_a_choice_warns_only_if_the_recorded_libraries_rank_its_words_differently(words, warns, tmp_path):
    check = DirectCheck(Request(written(tmp_path, LIBRARY_TIE.format(words))))
    check.check(Options(threads=1))
    assert any(warning.code == "Q1108" for warning in check.warnings) == warns
