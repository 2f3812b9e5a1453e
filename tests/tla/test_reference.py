"""The reference evaluator of TLA+: names, steps, temporal formulas and errors."""

from pathlib import Path

import pytest
from quorate.tla.errors import Refusal, TooLarge, Undefined, Unsupported
from quorate.tla.values.forms import ModelValue, State

from tests.tla.evaluating import evaluator, write_module

HEAD = "EXTENDS Integers, Sequences, FiniteSetsExt, TLC\n"
COUNTER = r"""EXTENDS Integers
VARIABLE x
Up == x < 2 /\ x' = x + 1
Down == x = 1 /\ x' = 0
Finish == x = 1 /\ x' = 2
Spec == x = 0 /\ [][Up \/ Down]_x /\ \A i \in {1} : WF_x(Up)
"""


def run(*numbers: int) -> list[State]:
    return [{"x": each} for each in numbers]


@pytest.mark.parametrize(
    "formula",
    [
        r"LET f[n \in Nat] == IF n < 2 THEN n ELSE f[n - 1] + f[n - 2] IN f[40] = 102334155",
        r"LET Twice(Op(_, _), a) == Op(a, a) IN Twice(+, 3) = 6 /\ Twice(LAMBDA a, b : a * b, 3) = 9",
        r'"a" \notin {n \in 1..100000 : n < 0}',
        r"LET First(a, b) == a IN First(TRUE, 1 \div 0)",
        r"LET in == 1  a ++ b == a - b IN in ++ 1 \in {0}",
        r"{a + b : <<a, b>> \in {1, 2} \X {10}} = {11, 12} /\ <<1, 2, 3>> \in Nat \X Nat \X Nat",
        r"[<<1, 2>> EXCEPT ![1] = @ + 5, ![1] = @ * 2, ![3] = 0] = <<12, 2>>",
        r"[a |-> <<{1}>>] \in [a : Seq(SUBSET {n \in Nat : n > 0})] \cup [b : STRING]",
        r"<<7, 7>> \in UNION {[1..n -> Int \ {0}] : n \in 0..3}",
        r"[n \in Nat |-> 0] [3] = 0 /\ <<3>> \notin [Nat -> Nat]",
        r"(CASE 1 > 2 -> 1 [] 2 > 1 -> 2 [] 3 > 1 -> 3) = 2",
        r"\E n \in {0, 1} : n = 0 \/ 1 \div 0 = 1",
    ],
)
def test_a_formula_is_true(formula: str, tmp_path: Path) -> None:
    assert evaluator(tmp_path, f"{HEAD}It == {formula}").value("It", {}) is True


@pytest.mark.parametrize(
    ("text", "error", "culprit"),
    [
        ("1 + <<1>>[2]", Undefined, "<<1>>[2]"),
        ("1 + Max({})", Undefined, "Max({})"),
        ("{1} - {1}", Undefined, "{1} - {1}"),
        (r"TRUE /\ 3", Undefined, "3"),
        ("CASE FALSE -> 1", Undefined, "CASE FALSE -> 1"),
        ('TRUE /\\ Assert(FALSE, "no")', Undefined, 'Assert(FALSE, "no")'),
        (r"\A n \in Nat : n > 0", Unsupported, "Nat"),
        ("1 + CHOOSE n : n > 0", Unsupported, "CHOOSE n : n > 0"),
        ("1 + TLCGet(1)", Unsupported, "TLCGet(1)"),
        ("1 + Len(1, 2)", Unsupported, "Len(1, 2)"),
        ("1 + Max", Unsupported, "Max"),
        ("Fold(+, 0, {})", Unsupported, "Fold(+, 0, {})"),
        ("Cardinality(SUBSET (1..30))", TooLarge, "SUBSET (1..30)"),
        ("LET RECURSIVE F(_)  F(n) == F(n) IN F(0) + 1", TooLarge, "F(n)"),
    ],
)
def test_an_error_has_its_place(text: str, error: type[Refusal], culprit: str, tmp_path: Path) -> None:
    with pytest.raises(error) as raised:
        evaluator(tmp_path, HEAD + (line := f"It == {text}")).value("It", {})
    assert (span := raised.value.span) and raised.value.hint
    assert (span.line, line[span.column - 1 : span.end_column - 1]) == (3, culprit)


@pytest.mark.parametrize(
    ("action", "expected"),
    [
        (r"Set(x, 1) /\ Is(y', x' + 1)", [(1, 2)]),
        (r"x' \in 1..2 /\ LET new == x' IN y' = new", [(1, 1), (2, 2)]),
        (r"\A n \in 1..2 : IF n = 1 THEN x' = 5 ELSE y' = 6", [(5, 6)]),
        (r"UNCHANGED <<x, <<y>>>> \/ (x' = 1 /\ UNCHANGED <<x, y>>)", [(0, 0)]),
        (r"(x' = x + 1 /\ y' = y) \cdot (x' = x + 1 /\ y' = x)", [(2, 1)]),
        (r"ENABLED (x' = 1) /\ ~ENABLED <<x' = 0>>_x /\ x' = 2 /\ y' = 2", [(2, 2)]),
        (r"~ENABLED (UNCHANGED y /\ <<x' = x>>_<<x, y>>) /\ x' = 2 /\ y' = 2", [(2, 2)]),
        (r"ENABLED (y' = 1 /\ <<x' = x>>_<<x, y>>) /\ x' = 2 /\ y' = 2", [(2, 2)]),
        (r"Inner(3)!Add /\ Inner(4)!Moves /\ y' = y", [(3, 0)]),
    ],
)
def test_successors(action: str, expected: list[tuple[int, int]], tmp_path: Path) -> None:
    write_module(tmp_path, "Adder", HEAD + "CONSTANT N\nVARIABLE v\nAdd == v' = v + N\nMoves == ENABLED <<Add>>_v")
    body = "VARIABLES x, y\nSet(v, e) == v' = e\nIs(a, b) == a = b\nInner(N) == INSTANCE Adder WITH v <- x\n"
    reference = evaluator(tmp_path, f"{HEAD}{body}Init == x = 0 /\\ y = x\nNext == {action}", "INIT Init NEXT Next")
    (start,) = reference.initial_states()
    assert reference.is_initial(start) and not reference.is_initial({"x": 0, "y": 1})
    assert [(each["x"], each["y"]) for each in reference.successors(start)] == expected


def test_initial_states_are_lazy_and_a_step_must_be_complete(tmp_path: Path) -> None:
    body = HEAD + "VARIABLES x, y\nInit == x \\in [1..50 -> BOOLEAN] /\\ y \\in SUBSET (1..50)\nNext == x' = x"
    reference = evaluator(tmp_path, body, "INIT Init NEXT Next")
    with pytest.raises(Undefined, match="`y`"):
        next(reference.successors(next(reference.initial_states())))


def test_settings_replace_constants_definitions_and_built_in_sets(tmp_path: Path) -> None:
    body = "CONSTANTS N, Op(_)\nNil == CHOOSE n : TRUE\nFew == 0..N\nDouble(n) == 2 * n\n"
    body += "It == <<Nil, {Op(n) : n \\in Nat}>>\nASSUME N > 1"
    reference = evaluator(tmp_path, HEAD + body, "CONSTANTS N = 1 Nil = Nil Nat <- Few Op <- Double")
    assert reference.value("It", {}) == (ModelValue("Nil"), frozenset({0, 2}))
    with pytest.raises(Undefined, match="assumption"):
        reference.check_assumptions()


def test_a_setting_without_a_module_does_not_reach_copies(tmp_path: Path) -> None:
    write_module(tmp_path, "Base", "CONSTANT K\nOne == 1\nUse == One")
    write_module(tmp_path, "Apart", "LOCAL INSTANCE Naturals\nHas == 7 \\in Nat")
    body = "EXTENDS Naturals, Base, Apart\nI == INSTANCE Base\nFew == 0..3\nIt == <<I!One, I!Use, 7 \\in Nat, Has>>"
    assert evaluator(tmp_path, body, "CONSTANTS One = 2 Nat <- Few").value("It", {}) == (1, 2, False, True)
    assert evaluator(tmp_path, body, "CONSTANTS Nat <- [Apart] Few").value("It", {}) == (1, 1, False, False)


@pytest.mark.parametrize(
    ("text", "places"),
    [
        (r'CHOOSE s \in {"a", "b"} : TRUE', 1),
        (r'CHOOSE s \in {"a", "b"} : s = "a" \/ 1 \div 0 = 1', 0),
        (r"CHOOSE n \in 1..3 : TRUE", 0),
        (r'{FoldSet(LAMBDA s, all : all \o s, t, {"a", "b"}) : t \in {"c", "d"}}', 1),
        (r'FoldSet(LAMBDA s, n : n + 1, 0, {"a", "b"})', 0),
    ],
)
def test_a_result_that_depends_on_the_order_is_noted(text: str, places: int, tmp_path: Path) -> None:
    reference = evaluator(tmp_path, f"{HEAD}It == {text}")
    reference.value("It", {})
    assert [each.line for each in reference.ties] == [3] * places and not reference.ambiguous


def test_work_is_limited(tmp_path: Path) -> None:
    reference = evaluator(tmp_path, HEAD + r"It == \A a, b, c \in 1..1000 : a > 0")
    reference.max_work = 100
    with pytest.raises(TooLarge):
        reference.value("It", {})


@pytest.mark.parametrize(
    ("formula", "on_cycle", "on_stuttering"),
    [
        ("x = 0", True, True),
        ("<>(x = 2)", False, True),
        ("[]<>(x = 0)", True, False),
        ("<>[](x = 2)", False, True),
        ("x = 1 ~> x = 0", True, False),
        ("[](x = 1 => <>(x = 2))", False, True),
        ("[][x' > x]_x", False, True),
        ("[]<><<Up>>_x", True, False),
        ("WF_x(Finish)", True, True),
        ("SF_x(Finish)", False, True),
        (r"\A n \in 0..1 : IF n = 0 THEN <>(x = n) ELSE ~<>[](x # n)", True, False),
        ("Half!Fair", False, True),
    ],
)
def test_temporal_formulas(formula: str, on_cycle: bool, on_stuttering: bool, tmp_path: Path) -> None:
    write_module(tmp_path, "Flag", "VARIABLE v\nFair == WF_v(v = 0 /\\ v' = 1)")
    reference = evaluator(tmp_path, f"{COUNTER}Half == INSTANCE Flag WITH v <- x \\div 2\nIt == {formula}")
    assert reference.satisfies("It", run(0, 1), 0) is on_cycle
    assert reference.satisfies("It", run(0, 1, 2), 2) is on_stuttering


def test_an_unfair_behaviour_has_the_place_of_its_condition(tmp_path: Path) -> None:
    reference = evaluator(tmp_path, COUNTER, "SPECIFICATION Spec")
    assert reference.violated_fairness(run(0, 1), 0) is None
    assert (span := reference.violated_fairness(run(0, 1), 1)) and span.line == 7


def test_sets_of_one_kind_are_not_searched_for_clashes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("quorate.tla.reference.sets.incomparable_with_element")
    assert evaluator(tmp_path, HEAD + r"It == ({1, 2, 3} \ {1}) \cap {2}").value("It", {}) == {2}
