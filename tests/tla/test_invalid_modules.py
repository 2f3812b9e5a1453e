"""Modules that TLC rejects, and for which a guessed meaning could hide a violation."""

from __future__ import annotations

from pathlib import Path

import pytest
from quorate.tla.errors import BadModule, Unsupported
from quorate.tla.importer import Import, Request
from quorate.tla.modules import Modules

from tests.tla.importing import written


@pytest.mark.parametrize(
    "formula",
    [r"a /\ b \/ c /\ d", "a => b => c", "a + 1 % b", r"a \cup b \ c", r"c \X SUBSET a \X b", "a = b = c", "<>a = b"],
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
