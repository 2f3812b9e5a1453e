"""A configuration that checks less than it seems to says so: claims about initial states, and missing invariants."""

from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run

from tests.tla.importing import remove_compiler, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

ACCOUNT = r"""VARIABLE balance
Init == balance = 2
Next == balance' = IF balance < 0 THEN 2 ELSE balance - 1
Spec == Init /\ [][Next]_balance /\ WF_balance(Next)
Solvent == balance >= 0
"""
MAIL = r"""VARIABLES sent, got, mode
vars == <<sent, got, mode>>
Init == sent = {} /\ got = {} /\ mode \in {1, 2}
Next == \E n \in 1..2 : sent' = sent \cup {n} /\ UNCHANGED <<got, mode>>
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Answer(n) == n \in sent => <>(n \in got)
Then(p, q) == p => q
Typed == got = {}
"""
VACUOUS = "vacuous: the premise at Main.tla:"


@pytest.fixture
def quorate(capsys, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("quorate.toml").write_text('[[module]]\npath = "Main.tla"\n')

    def command(line, text):
        written(tmp_path, text)
        code, output = run(line.split()), capsys.readouterr()
        return code, " ".join((output.out + output.err).split())

    return command


def with_property(module, formula):
    return f"{module}P == {formula}\n-- SPECIFICATION Spec PROPERTY P"


# --- state formulas ---------------------------------------------------------------------------------


@pytest.mark.parametrize("command", ["check Main.tla", "lint Main.tla", "prove Main.tla", "ci --no-cache", "tlc Main"])
def test_each_command_warns_about_a_state_formula_under_property(command, quorate):
    code, output = quorate(command, with_property(ACCOUNT, "Solvent"))
    assert code == 0 and "Q1140" in output and "`INVARIANT P`" in output


@pytest.mark.parametrize("lacks_compiler", [False, True])
def test_the_row_and_the_answer_of_a_check_name_the_initial_states(lacks_compiler, quorate, monkeypatch):
    if lacks_compiler:
        remove_compiler(monkeypatch)
    _, output = quorate("check Main.tla", with_property(ACCOUNT, "Solvent"))
    assert "P initial holds, but only for the initial states" in output
    assert "exhaustive for this instance; P: only for the initial states" in output


def test_the_row_and_the_answer_of_a_proof_name_the_initial_states(quorate):
    _, output = quorate("prove Main.tla", with_property(ACCOUNT, "Solvent"))
    assert "P_initially (only for the initial states)" in output
    assert "proved for every size; P_initially: only for the initial states" in output


@pytest.mark.parametrize(
    ("formula", "is_suspect"),
    [
        (r"\A n \in 1..2 : balance # -n", True),
        ("ENABLED Next", True),
        (r"Solvent /\ <>(balance = 0)", True),
        (r"\A n \in 0..1 : balance >= -n /\ [](balance < 5)", True),
        ("[](balance < 5)", False),
        ("Spec", False),
        (r"Init /\ [][Next]_balance", False),
        (r"\A n \in 1..2 : balance >= n /\ [][balance' # balance + n]_balance", False),
        ("1 < 2", False),
    ],
)
def test_a_state_formula_is_suspect_unless_it_begins_a_specification(formula, is_suspect, quorate):
    code, output = quorate("check Main.tla", with_property(ACCOUNT, formula))
    assert (code, "Q1140" in output, "only for the initial states" in output) == (0, is_suspect, is_suspect)


@pytest.mark.parametrize(("premise", "is_suspect"), [("TRUE", True), ("balance = 1", False)])
def test_a_state_formula_behind_a_constant_premise_is_suspect(premise, is_suspect, quorate):
    code, output = quorate("lint Main.tla", with_property(ACCOUNT, rf"{premise} => (Solvent /\ <>(balance = 0))"))
    assert (code, "Q1140" in output) == (0, is_suspect)


def test_the_initial_predicate_of_a_refinement_has_its_own_row(quorate):
    assert (
        "P_initially initial holds in the initial states"
        in quorate("check Main.tla", with_property(ACCOUNT, "Spec"))[1]
    )


def test_a_state_formula_that_is_false_initially_is_violated(quorate):
    text = with_property(ACCOUNT, "balance = 0")
    assert [quorate(command, text)[0] for command in ("check Main.tla", "prove Main.tla", "tlc Main")] == [1, 1, 13]


# --- premises ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "formula",
    [
        "sent # {} => <>(got # {})",
        "sent # {} => [](got # {})",
        "sent # {} => <>[](got # {})",
        "sent # {} => (TRUE ~> got # {})",
        "mode = 1 => (sent # {} => <>(got # {}))",
        r"\A n \in 1..2 : Answer(n)",
        r"\E n \in 1..2 : Answer(n)",
        r"Answer(1) /\ Answer(2)",
        "Then(sent # {}, <>(got # {}))",
        r"sent = {} \/ <>(got # {})",
        "IF sent # {} THEN <>(got # {}) ELSE TRUE",
        "WF_vars(Next) => Answer(1)",
        r"[]Typed /\ Answer(1)",
        "got # {} => <>(mode = 3)",
    ],
)
def test_a_premise_that_is_false_in_each_initial_state_is_vacuous(formula, quorate):
    code, output = quorate("check Main.tla", with_property(MAIL, formula))
    assert code == 0 and f"instance; P: {VACUOUS}" in output and "`P ~> Q`" in output
    assert api.load("Main.tla").check().properties[-1].vacuous


@pytest.mark.parametrize(
    "formula",
    [
        "mode = 2 => <>(sent # {})",
        r"\A n \in 1..5 : mode = n => <>(sent # {})",
        r"[](sent # {} => <>(1 \in sent))",
        r"sent # {} ~> 1 \in sent",
        r"IF sent # {} THEN <>FALSE ELSE <>(1 \in sent)",
        r"(1 > 2 => <>(mode = 3)) /\ <>(sent # {})",
    ],
)
def test_a_premise_that_is_true_where_it_is_read_is_not_vacuous(formula, quorate):
    code, output = quorate("check Main.tla", with_property(MAIL, formula))
    assert code == 0 and "vacuous" not in output


def test_one_vacuous_conjunct_is_named(quorate):
    _, output = quorate("check Main.tla", with_property(MAIL, r"Answer(1) /\ <>(sent # {})"))
    assert f"P: partly {VACUOUS}8:14 " in output and not api.load("Main.tla").check().properties[-1].vacuous


@pytest.mark.parametrize(("formula", "expected"), [("Answer(1)", 4), ("mode = 3 => [](got # {})", 0)])
def test_a_proof_names_a_premise_that_is_false_initially(formula, expected, quorate):
    code, output = quorate("prove Main.tla --invariant Typed --lemma mode<3", with_property(MAIL, formula))
    assert code == expected and VACUOUS in output


# --- nothing listed ---------------------------------------------------------------------------------


def test_a_check_of_only_deadlocks_names_the_likely_invariants(quorate):
    text = f"{ACCOUNT}TypeInvariant == balance \\in 0..2\nEmpty == balance = 0\nEnds == <>Empty\nTwice == 2 * balance\n"
    text += "-- SPECIFICATION Spec CHECK_DEADLOCK TRUE"
    code, output = quorate("check Main.tla", text)
    assert code == 0 and "only deadlocks were checked" in output and "add `INVARIANT TypeInvariant Solvent`" in output
    assert "only deadlocks" not in quorate("check Main.tla --invariant balance<5", text)[1]
    assert "only deadlocks" not in quorate("check Main.tla", f"{text} PROPERTY Ends")[1]


def test_an_algorithm_has_the_note_with_its_assertions(quorate):
    text = "(* --algorithm count { variables n = 0; define { TypeOK == n < 3 }\n"
    text += "{ Loop: while (n < 5) { n := n + 1; assert n < 9 } } } *)\n-- SPECIFICATION Spec CHECK_DEADLOCK TRUE"
    _, output = quorate("check Main.tla", text)
    assert "only deadlocks and assertions were checked" in output and "`TypeOK` is defined but not listed" in output


# --- what a search merges ---------------------------------------------------------------------------


def test_a_register_for_a_maximum_needs_no_assumption(quorate):
    text = f"{ACCOUNT}ASSUME TLCSet(1, 0)\nTrack == IF balance > TLCGet(1) THEN TLCSet(1, balance) ELSE TRUE\n"
    text += "Small == balance < 3\nPost == TLCGet(1) = 2\n-- CONSTRAINT Track INVARIANT Small POSTCONDITION Post"
    code, output = quorate("check Main.tla", text)
    assert code == 0 and "holds: all 4 reachable states, depth 3" in output and "VIEW" not in output


def test_a_register_that_can_affect_a_step_is_named(quorate):
    text = "VARIABLE x\nASSUME TLCSet(7, 0)\nInit == x = 0\nNext == x' = TLCGet(7) /\\ TLCSet(7, 1)\nInv == x < 1\n"
    code, output = quorate("check Main.tla", f"{text}-- INVARIANT Inv")
    assert code == 2 and "its register 7" in output


@pytest.mark.parametrize(
    ("step", "view", "expected"),
    [("x < 1500 /\\ x' = x + 1", "", 0), ("x' = 1 - x", "", 4), ("x' = 1 - x", "VIEW View", 0)],
)
def test_merged_levels_are_searched_or_unknown_unless_a_view_is_declared(step, view, expected, quorate):
    text = f'VARIABLE x\nInit == x = 0\nNext == {step}\nView == x\nInv == x < TLCGet("level")\n-- INVARIANT Inv {view}'
    code, output = quorate("check Main.tla", text)
    assert (code, "assuming" in output) == (expected, bool(view))
    assert quorate("tlc Main", text)[0] == 0
