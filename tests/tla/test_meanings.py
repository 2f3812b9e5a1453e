"""Forms whose plain translation would mean something else. Each has its meaning in TLA+, or is refused at its place."""

from __future__ import annotations

from pathlib import Path

import pytest
from quorate.source import SpecError

from tests.tla.importing import result_of, verdict_of, written

COUNTER = "VARIABLE x\nInit == x = 0\nNext == x < 2 /\\ x' = x + 1\n"


def outcome(directory: Path, text: str) -> str:
    """The result, or the text of the module at which it is refused."""
    try:
        return result_of(verdict_of(written(directory, text)))
    except SpecError as error:
        (found,) = error.diagnostics
        assert found.code in ("Q1103", "Q1104") and found.span, found
        return f"refused: {found.span.text}"


# --- views, constraints and steps in temporal formulas ----------------------------------------------


@pytest.mark.parametrize("view", ["<<>>", "<< <<>>, <<>> >>"])
def test_an_empty_view_leaves_one_state(view: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"{COUNTER}V == {view}\n-- VIEW V") == "1"


@pytest.mark.parametrize(("formula", "states"), [("On", "1"), ("~On", "3"), ("FALSE", "1"), ('x\' = "a"', "1")])
def test_a_constant_action_constraint_cuts_only_steps(formula: str, states: str, tmp_path: Path) -> None:
    text = f"CONSTANT On\n{COUNTER}Cut == {formula}\n-- CONSTANT On = FALSE ACTION_CONSTRAINT Cut"
    assert outcome(tmp_path, text) == states


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        ("[](<<x' = 1>>_x => <>(x = 0))", "3"),
        ("<<Next>>_x ~> x = 0", "violated"),
        (r"\A i \in 0..1 : []([x # i]_x \/ <>(x = i))", "3"),
        ("<<Next>>_x ~> <<x' = 2>>_x", "3"),
    ],
)
def test_the_state_before_a_step_can_answer_it(formula: str, result: str, tmp_path: Path) -> None:
    text = f"{COUNTER}Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\nP == {formula}\n-- SPECIFICATION Spec PROPERTY P"
    assert outcome(tmp_path, text) == result


# --- ENABLED ----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        (r"~ENABLED <<\A i \in {1} : y' = y>>_y", "1"),
        (r"~ENABLED <<\A i \in {x} : Keep(y)>>_y", "1"),
        (r"ENABLED (<<x' = x>>_<<x, y>> /\ x = 0)", "1"),
        (r"~ENABLED (UNCHANGED y /\ <<x' = x>>_<<x, y>>)", "1"),
        (r"ENABLED (<<x' = x>>_<<x, y>> /\ UNCHANGED y)", "refused: <<x' = x>>_<<x, y>>"),
        (r"ENABLED ((<<TRUE>>_x \/ x = 1) /\ Next)", "refused: <<TRUE>>_x"),
        (r"ENABLED (~UNCHANGED x /\ Next)", "refused: ~UNCHANGED x"),
        ("ENABLED ~Keep(y)", "refused: ~Keep(y)"),
        ('ENABLED (IF (y = "a")\' THEN FALSE ELSE TRUE)', 'refused: (y = "a")\''),
    ],
)
def test_enabled_assumes_nothing_about_an_open_variable(formula: str, result: str, tmp_path: Path) -> None:
    text = 'VARIABLES x, y\nInit == x = 0 /\\ y = "a"\nNext == UNCHANGED <<x, y>>\nKeep(v) == v\' = v\n'
    assert outcome(tmp_path, f"{text}Inv == {formula}\n-- INVARIANT Inv") == result


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        (r"ENABLED (b' = b + 1 /\ b < 1)", "1"),
        ("ENABLED <<b' = b>>_<<a, b>>", "1"),
        (r"Can(b' = 1 /\ b > 0)", "violated"),
        ("Can(a' = a)", "refused: A"),
    ],
)
def test_enabled_in_an_instance_with_a_parameter(formula: str, result: str, tmp_path: Path) -> None:
    text = "VARIABLES f, z\nInit == f = <<0, 0>> /\\ z = 0\nNext == UNCHANGED <<f, z>>\n"
    text += "I(i) == INSTANCE Part WITH a <- f[i], b <- z\nInv == \\A i \\in 1..2 : I(i)!It\n-- INVARIANT Inv\n"
    text += f"++ Part\nEXTENDS Integers\nVARIABLES a, b\nCan(A) == ENABLED A\nIt == {formula}"
    assert outcome(tmp_path, text) == result


# --- CHOOSE -----------------------------------------------------------------------------------------

LISTED = r"""CONSTANTS Early, Z, A, Late
VARIABLE x
Init == x = 0
Next == UNCHANGED x
RECURSIVE Listed(_)
Listed(S) == IF S = {} THEN <<>> ELSE LET e == CHOOSE e \in S : TRUE IN <<e>> \o Listed(S \ {e})
Inv == Listed(IF x = 0 THEN All ELSE {}) = Listed(All)
-- INVARIANT Inv CONSTANTS Early = Early Z = {z1, z2} A = {a1} Late = Late
"""


@pytest.mark.parametrize(
    ("values", "result"),
    [
        ("{<<2>>, <<1, 1>>, 0 :> 1, 3 :> 0}", "1"),
        (r"A \cup Z \cup {Early}", "1"),
        (r"[by : Z \cup {Late}]", "1"),
        ("{[p |-> 1, q |-> 2], [r |-> 2], <<1>>, {1}, 3}", "1"),
        (r"[IF x = 0 THEN Z \cup {Early, Late} ELSE {} -> {1}]", "1"),
        ("{<<0 :> 1>>, <<2 :> 0>>}", r"refused: e == CHOOSE e \in S : TRUE"),
        (r"Z \cup {Early, Late}", r"refused: e == CHOOSE e \in S : TRUE"),
    ],
)
def test_choose_has_one_order_for_constants_and_states(values: str, result: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, LISTED.replace("Inv ==", f"All == {values}\nInv ==")) == result


def test_a_fold_without_an_order_is_refused_at_its_set(tmp_path: Path) -> None:
    text = f"EXTENDS Integers, TLC, FiniteSetsExt\n{COUNTER}All == {{<<0 :> 1>>, <<2 :> x>>}}\n"
    text += "Inv == FoldSet(LAMBDA e, s : s \\cup {e}, {}, All) # {}\n-- INVARIANT Inv"
    assert outcome(tmp_path, text) == "refused: All"
