"""A module for whose levels SANY refuses it gets a warning, and a module that SANY accepts gets none."""

from pathlib import Path

import pytest
from quorate.tla.loading import check_syntax
from quorate.tla.request import Request

from tests.tla.importing import written
from tests.tla.oracle import Oracle

OTHERS = """
++ Plain
CONSTANT c, Op(_)
ASSUME c = c
Get == c
++ Stateful
CONSTANT c
VARIABLE v
Step == v' = c
Keep(a) == UNCHANGED a
"""
ACTION, AS_TEMPORAL = "an action is not allowed here", "this action is used as a temporal formula"
CASES = {
    "F == (x' + 1)'": ACTION,
    "F == UNCHANGED Next": ACTION,
    "F == [Next]_(x')": ACTION,
    "P(a) == a'\nQ(b) == P(b + 1)\nF == Q(x')": ACTION,
    "P(a, b) == a' = b\nF == P(x, x')": "",
    "First(a, b) == a\nF == First(x, x')'": "",
    "F == (ENABLED Next)' /\\ PrintT(x')'": "",
    "F == ENABLED [](x = 0)": "a temporal formula is not allowed here",
    "F == ([](x = 0)) = TRUE": "a temporal formula is not allowed here",
    "F == WF_x([](x = 0))": "a temporal formula is not allowed here",
    "F == []Next": AS_TEMPORAL,
    "F == <>[Next]_x": AS_TEMPORAL,
    "Box == [Next]_x\nF == []Box": AS_TEMPORAL,
    "F == Next ~> Init": AS_TEMPORAL,
    "F == Init /\\ [Next]_x /\\ WF_x(Next)": AS_TEMPORAL,
    "THEOREM [][Next]_x => Next": AS_TEMPORAL,
    "F == Init /\\ []([Next]_x) /\\ []<><<Next>>_x /\\ <>ENABLED Next /\\ \\A n \\in {1} : SF_x(Next)": "",
    "Always(a) == []a\nF == Always(x = 0) /\\ \\EE y : [][y' = x]_y": "",
    "ASSUME x = 0": "this assumption reads a variable",
    "ASSUME \\A n \\in {[x |-> 1]} : n.x = 1 /\\ [n EXCEPT !.x = 2] # n": "",
    "I == INSTANCE Stateful WITH c <- x, v <- x": "`c` of `Stateful` cannot be replaced by an expression about one",
    "VARIABLES c, v\nINSTANCE Stateful": "`c` of `Stateful` cannot be replaced",
    "I == INSTANCE Stateful WITH c <- 1, v <- x'": "`v` of `Stateful` cannot be replaced by an action",
    "I(a) == INSTANCE Stateful WITH c <- a, v <- x\nF == I(1)!Step'": ACTION,
    "I(a) == INSTANCE Stateful WITH c <- a, v <- x\nF == I(1)!Keep(x')": ACTION,
    "I(a) == INSTANCE Stateful WITH c <- a, v <- x + 1\nF == I(1)!Keep(x) /\\ I(1)!Step": "",
    "I == INSTANCE Plain WITH c <- x', Op <- LAMBDA a : a + x'": "",
    "I == INSTANCE Plain WITH c <- x', Op <- Len\nF == I!Get'": ACTION,
    "I == INSTANCE Plain WITH c <- [](x = 0), Op <- Len": "cannot be replaced by a temporal formula",
    "I == INSTANCE Plain WITH c <- 1, Op <- LAMBDA a : a'": "is replaced by an operator that primes a parameter",
    "F == [a |-> 1, b |-> 2, a |-> 1]": "the field `a` is given twice",
    "F == [a : {1}, a : {2}]": "the field `a` is given twice",
    "---- MODULE Inner ----\nF == x + later\n====\nlater == 1": "`later` is used before its declaration",
    "---- MODULE Inner ----\nG == x\n====\nI == INSTANCE Inner\nF == I!Init": "the instance has no definition `Init`",
    "---- MODULE Inner ----\nCONSTANT c\nG == x + c\n====\nI == INSTANCE Inner WITH c <- 1\nF == I!G": "",
}


def module_with(text: str, directory: Path) -> str:
    return written(directory, f"VARIABLE x\nInit == x = 0\nNext == x' = x\n{text}\n{OTHERS}")


@pytest.mark.parametrize("text", CASES)
def test_a_mistake_gets_one_warning(text: str, tmp_path: Path) -> None:
    warnings = check_syntax(Request(module_with(text, tmp_path)))
    assert [(each.code, CASES[text] in each.message) for each in warnings] == ([("Q1120", True)] if CASES[text] else [])


@pytest.mark.parametrize("text", CASES)
def test_sany_refuses_exactly_the_mistakes(text: str, oracle: Oracle, tmp_path: Path) -> None:
    assert oracle.is_refused_by_sany(module_with(text, tmp_path)) == bool(CASES[text])
