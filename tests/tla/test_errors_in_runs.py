"""A run with an undefined operation is one of the module, and ends where TLC would stop."""

import json
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.tla.errors import Undefined
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForImport, Request

from tests.tla.importing import direct_verdict_of, result_of, verdict_of, written

START = "VARIABLE x\nInit == x = 0\n"
EAGER = "Ok(d) == x >= 2 \\/ d > 0\nInv == Ok(8 \\div ((2 - x) * (2 - x)))\n-- INVARIANT Inv\n"
ONE = "<<1, 1>>[x + 1]"


@pytest.mark.parametrize(
    ("step", "more", "states"),
    [
        (f"x' = x + {ONE}", "Cut == x < 2\n-- CONSTRAINT Cut", "2"),
        (f"x' = x + {ONE}", "Cut == x' < 2\n-- ACTION_CONSTRAINT Cut", "2"),
        ('x\' = x + 1 /\\ Assert(x < 2, "full")', "Cut == x < 2\n-- CONSTRAINT Cut", "2"),
        ("x' = x + 1", "Cut == x < 2\nV == <<4, 5>>[x + 1]\n-- CONSTRAINT Cut VIEW V", "2"),
        ("x' = x + 1", "Cut == x < 3\nV == <<4, 5, 6>>[x + 1]\n-- CONSTRAINT Cut VIEW V", "3"),
        ("x' = x + 1", f"Cut == x < 2\nP == [][x' = x + {ONE}]_x\n-- CONSTRAINT Cut PROPERTY P", "2"),
    ],
)
def test_what_follows_a_cut_is_not_evaluated(step: str, more: str, states: str, tmp_path: Path) -> None:
    assert result_of(verdict_of(written(tmp_path, f"{START}{EAGER}Next == {step}\n{more}"))) == states


LATE = f"{START}f[i \\in 0..70] == i\nT == [i \\in 0..70 |-> i]\n"
COUNT = "Next == x < 100 /\\ x' = x + 1\n"


@pytest.mark.parametrize(
    "text",
    [
        "Next == x < 100 /\\ x' = f[x] + 1",
        "Next == x < 100 /\\ x' = T[x] + 1",
        "Next == x < 100 /\\ x' = x + 1 + (1 \\div (200 - 2 * f[x])) \\div 2",
        f"{COUNT}Inv == T[x] >= 0\n-- INVARIANT Inv",
        f"{COUNT}Inv == f[x] >= 0\n-- INVARIANT Inv",
        f"{COUNT}V == T[x]\n-- VIEW V",
        f"{COUNT}P == [][T[x'] > x]_x\n-- PROPERTY P",
        f"{COUNT}P == [][f[x'] > x]_x\n-- PROPERTY P",
    ],
)
def test_a_run_ends_where_the_module_is_undefined(text: str, tmp_path: Path) -> None:
    (found,) = verdict_of(written(tmp_path, LATE + text)).violations
    assert (found.name, found.kind, found.code) == ("Undefined", "undefined", "Q1105")
    assert found.trace and (len(found.trace.steps), len(found.trace.states)) == (71, 72)


@pytest.mark.parametrize("cut", ["T[x] >= 0\n-- CONSTRAINT", "T[x'] >= 0\n-- ACTION_CONSTRAINT"])
def test_a_run_ends_before_a_step_whose_constraint_is_undefined(cut: str, tmp_path: Path) -> None:
    (found,) = verdict_of(written(tmp_path, f"{LATE}{COUNT}Cut == {cut} Cut")).violations
    assert found.trace and (found.kind, len(found.trace.steps)) == ("undefined", 70)


def test_watched_values_end_with_the_run(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = written(tmp_path, f"{LATE}Next == x < 100 /\\ x' = f[x] + 1")
    assert run(["check", path, "--watch", "x + 1000", "--json"]) == 1
    text = json.dumps(json.loads(capsys.readouterr().out))
    assert "1071" in text and "1072" not in text


QUEUE = "VARIABLES q, n\nInit == q = <<1, 2>> /\\ n = 0\nPop == q # <<>> /\\ q' = Tail(q) /\\ n' = n\n"
TICK = "Next == Pop \\/ (n < 3 /\\ n' = n + 1 /\\ q' = q)\n"


@pytest.mark.parametrize("step", ["Next == Pop\n", TICK])
@pytest.mark.parametrize(
    ("formula", "holds"),
    [
        ("[][q' = Tail(q)]_q", True),
        ("[][Head(q) = 1]_q", False),
        ("[][Head(q) > 0]_<<q>>", True),
        ("[](~<<Head(q) = 3>>_q)", True),
        ("<>[][q' = Tail(q)]_q", True),
        ("[]<><<q' = Tail(q)>>_q", False),
    ],
)
def test_an_action_can_be_undefined_if_its_subscript_stays(
    step: str, formula: str, holds: bool, tmp_path: Path
) -> None:
    result = result_of(verdict_of(written(tmp_path, f"{QUEUE}{step}P == {formula}\n-- PROPERTY P")))
    assert result == (("12" if step == TICK else "3") if holds else "violated")


@pytest.mark.parametrize(("last", "section"), [(2, ""), (70, "CONSTRAINT Cut")])
@pytest.mark.parametrize(
    "formula",
    [
        "[](T[x] >= 0) /\\ <>(x = 200)",
        "<>(x = 200) /\\ [](T[x] >= 0)",
        "[]<>(x = 200) /\\ [][T[x'] > x]_x",
        "\\A i \\in {0, 1}: <>(x = 200 + i) /\\ [](T[x] + i >= 0)",
    ],
)
def test_safety_beside_liveness_can_be_undefined(formula: str, section: str, last: int, tmp_path: Path) -> None:
    text = f"{START}{COUNT}T == [i \\in 0..{last} |-> i]\nCut == x <= {last}\nP == {formula}\n-- PROPERTY P {section}"
    (found,) = verdict_of(written(tmp_path, text)).violations
    assert found.trace and (found.kind, len(found.trace.steps)) == ("undefined", last + 1)


def test_liveness_is_not_evaluated_after_a_cut(tmp_path: Path) -> None:
    more = f"Cut == x < 2\nP == [](x >= 0) /\\ []<>({ONE} = 1)\n-- CONSTRAINT Cut PROPERTY P"
    assert result_of(verdict_of(written(tmp_path, f"{START}{EAGER}{COUNT}{more}"))) == "2"


COMPARING = r"""CONSTANT Nil
VARIABLES x, r, mixed
Init == x = 0 /\ r = [t |-> "a", v |-> 0] /\ (mixed = "z" \/ mixed = 1)
Next == x < LAST /\ x' = x + 1 /\ r' = r /\ mixed' = IF x = 0 THEN Nil ELSE "a"
Inv == x = LAST => IF FORMULA THEN x > 0 ELSE x > 1
-- INVARIANT Inv CONSTANT Nil = Nil
"""


def comparing(directory: Path, formula: str, last: int) -> str:
    return written(directory, COMPARING.replace("FORMULA", formula).replace("LAST", str(last)))


@pytest.mark.parametrize(
    "formula",
    [
        'r = "a"', "mixed # 1", r'r \in {"a", "b"}', r"r \notin Nat \cup {Nil}", r"x - x \in {FALSE}", '{r} = {"a"}',
        r'{r} \subseteq {"a"}', r'{r} \ {"a"} = {}', r"{r} \cap Nat = {}", '<<x, r>> = <<x, "a">>', "<<x, x>> = r",
        r'r \in {[t |-> "a", v |-> "b"], [t |-> "c", v |-> "b"]}',
    ],
)  # fmt: skip
def test_a_comparison_of_different_kinds_is_an_error_also_beyond_the_samples(formula: str, tmp_path: Path) -> None:
    path = comparing(tmp_path, formula, 70)
    assert ("Q1113", 7) in [(each.code, each.span.line) for each in Import(Request(path, purpose=ForImport())).warnings]
    [error] = direct_verdict_of(path).violations
    assert (error.code, error.place.line, len(error.trace.steps)) == ("Q1105", 7, 70)
    assert error.message.startswith("this compares a")


@pytest.mark.parametrize(
    "formula",
    [
        "mixed = 1", r"mixed \in Nat", "r = Nil", r"r \in 2..x", "r = <<>>", r'x > 1 /\ r = "a"',
        'r = [t |-> "b", v |-> "b"]', '{r} = {"a", "b"}', r'{Nil, x} \subseteq {"a"}',
    ],
)  # fmt: skip
def test_a_comparison_that_tlc_decides_or_skips_is_not_an_error(formula: str, tmp_path: Path) -> None:
    assert result_of(verdict_of(comparing(tmp_path, f"~({formula})", 1))) == "3"


def test_a_comparison_that_only_tlc_skips_gets_a_warning(tmp_path: Path) -> None:
    module = Import(Request(comparing(tmp_path, r'\E k \in DOMAIN r : r[k] = "a"', 1)))
    assert [each.code for each in module.warnings] == ["Q1113"]


@pytest.mark.parametrize("first", [0, 60])
def test_a_comparison_that_only_tlc_skips_does_not_hide_another(first: int, tmp_path: Path) -> None:
    text = rf"""VARIABLES x, f
Init == x = 0 /\ f = <<1, "a">>
Next == x < 70 /\ x' = x + 1 /\ f' = f
Inv == x >= {first} => (CHOOSE k \in 1..2 : f[k] = 1) = 1 /\ f[1 + x \div 70] # 5
-- INVARIANT Inv"""
    [error] = direct_verdict_of(written(tmp_path, text)).violations
    assert (error.code, len(error.trace.steps)) == ("Q1105", 70)


def test_import_reports_a_comparison_of_different_kinds(tmp_path: Path) -> None:
    with pytest.raises(Undefined, match="compares a record or a function with a string"):
        Import(Request(comparing(tmp_path, 'r = "a"', 2), purpose=ForImport()))
    [warning] = Import(Request(comparing(tmp_path, 'r = "a"', 70), purpose=ForImport())).warnings
    assert (warning.code, warning.span.text) == ("Q1113", 'r = "a"')
