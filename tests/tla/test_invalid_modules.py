"""Modules that TLC rejects, and for which a guessed meaning could hide a violation."""

from pathlib import Path

import pytest
from quorate.tla.errors import BadModule, TooLarge, Unsupported
from quorate.tla.importing.importer import Import
from quorate.tla.read.modules import Modules
from quorate.tla.request import Request

from tests.tla.importing import written


@pytest.mark.parametrize(
    "formula",
    [
        r"a /\ b \/ c /\ d",
        "a => b => c",
        "a + 1 % b",
        r"a \cup b \ c",
        r"c \X SUBSET a \X b",
        "a = b = c",
        "<>a = b",
        "SUBSET 1..a",
        r"a \cup SUBSET (b)..c",
    ],
)
def test_a_precedence_conflict_is_refused(formula: str, tmp_path: Path) -> None:
    with pytest.raises(BadModule, match="precedence conflict"):
        Modules(written(tmp_path, f"F(a, b, c, d) == {formula}"))


@pytest.mark.parametrize(
    "formula",
    [
        r"~(a) \in b",
        "~(a)' = b",
        "DOMAIN (a)[1]",
        "SUBSET (a).f",
        "UNCHANGED (a)[1]",
        "a :> ~(b) = a",
        r"a @@ b :> ~(b) \in a",
    ],
)
def test_a_prefix_operator_that_looks_like_a_call_is_refused(formula: str, tmp_path: Path) -> None:
    with pytest.raises(Unsupported, match="applies to more than the parentheses"):
        Modules(written(tmp_path, f"F(a, b) == {formula}"))
    assert Modules(written(tmp_path, r"F(a, b) == ~(a)' /\ ~((a) = b) /\ DOMAIN (a) = b")).root.name == "Main"


@pytest.mark.parametrize("formula", [r"a /\ (b \/ c) /\ ~[]<>d", "a - b - c + d' = ~a", r"SUBSET a \ b \X c \X d"])
def test_operators_with_an_order_need_no_parentheses(formula: str, tmp_path: Path) -> None:
    assert Modules(written(tmp_path, f"F(a, b, c, d) == {formula}")).root.name == "Main"


@pytest.mark.parametrize(("given", "message"), [("xx <- 5", "not a constant"), ("x <- 5, x <- 6", "twice")])
def test_no_substitution_is_ignored(given: str, message: str, tmp_path: Path) -> None:
    text = f"VARIABLE x\nInit == x = 0\nNext == x' = x\nI == INSTANCE A WITH {given}\nInv == I!P\n-- INVARIANT Inv\n"
    with pytest.raises(BadModule, match=message):
        Import(Request(written(tmp_path, f"{text}++ A\nVARIABLE x\nP == x # 5")))


def with_definitions(directory: Path, text: str) -> Import:
    own = "EXTENDS Sequences, A\nVARIABLE x\nInit == x = 0\nNext == x' = x\n" + text
    others = "++ A\nLOCAL INSTANCE B WITH c <- 1\nLOCAL private == 1\npublic == 1\n++ B\nCONSTANT c\ninner(x) == 1"
    return Import(Request(written(directory, f"{own}\n{others}")))


@pytest.mark.parametrize(
    "text",
    [
        r"F == \E x \in {} : TRUE", "F(public) == 1", "F(Len) == 1", "F(a, a) == 1", "F == LET Init == 1 IN Init",
        r"F(a) == {1 : <<b, a>> \in {}}", "F(a) == SelectSeq(a, LAMBDA a : TRUE)", "F(F) == 1",
        r"f[a \in {}] == CHOOSE f \in {} : TRUE", "RECURSIVE F(_) G(F) == 1 F(a) == 1",
        "INSTANCE B WITH c <- 1 F(inner) == 1",
    ],
)  # fmt: skip
def test_a_name_that_hides_another_is_refused(text: str, tmp_path: Path) -> None:
    with pytest.raises(BadModule, match="is already declared"):
        with_definitions(tmp_path, text)


@pytest.mark.parametrize(
    "text",
    [
        "F(later) == 1 later == 1", r"F == \E F \in {} : TRUE", "F(private, inner, Int) == [x |-> 1]",
        r"F == CHOOSE a \in {a \in {} : TRUE} : TRUE", "F == LET RECURSIVE G(_) G(b) == 1 b == 2 IN b",
        "INSTANCE B WITH c <- 1 F(c) == 1", "I == INSTANCE B WITH c <- 1 F(inner) == 1",
    ],
)  # fmt: skip
def test_a_name_that_is_not_visible_can_be_declared_again(text: str, tmp_path: Path) -> None:
    assert not with_definitions(tmp_path, text).warnings


@pytest.mark.parametrize("part", ["/\\ ", "\\/ IF a THEN ", "/\\ \\A x \\in S : ", "(", "<<", "\n<+> TRUE"])
def test_deep_nesting_does_not_reach_the_parser(part: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("quorate.tla.read.modules.parse_code")
    with pytest.raises(TooLarge, match="levels deep"):
        Modules(written(tmp_path, f"THEOREM {part * 600} TRUE"))


@pytest.mark.parametrize("part", ["a' /\\ ", "(/\\ a) /\\ ", '"((" /\\ ', "\n /\\ a \n /\\ \\/ b"])
def test_a_long_formula_is_not_taken_for_a_deep_one(part: str, tmp_path: Path) -> None:
    assert Modules(written(tmp_path, f"F == {part * 300}c")).root.name == "Main"
