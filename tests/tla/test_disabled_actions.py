"""An action that certainly changes a variable and leaves it `UNCHANGED` is an error. Other conflicts are warnings."""

from pathlib import Path

import pytest
from quorate.source import Severity

from tests.tla.diagnosing import diagnostics_of

HEAD = r"""CONSTANTS Node, Limit
VARIABLES x, y, on, pc, msgs, log
vars == <<x, y, on, pc, msgs, log>>
rest == <<on, pc, <<msgs, log>>>>
Init == x = 0 /\ y = 0 /\ on = FALSE /\ pc = [n \in Node |-> [at |-> "a", k |-> 0]] /\ msgs = {} /\ log = <<>>
Count == x' = x + 1 /\ UNCHANGED <<y, rest>>
Flip == y' = 1 - y /\ UNCHANGED <<x, rest>>
Ask == msgs' = msgs \cup {[type |-> "ask"]} /\ UNCHANGED <<x, y, on, pc, log>>
Keep(v) == UNCHANGED v
-- CONSTANTS Node = {a, b} Limit = 2
"""
NEXT = "\nNext == Count \\/ Flip \\/ Ask \\/ \\E n \\in Node : Act(n)\n"
PART = "++ Part\nEXTENDS Integers\nVARIABLE v\nUp == v' = v + 1\nStay == UNCHANGED v\n"
DISABLED = [
    "x < 3 /\\ x' = x + 1 /\\ UNCHANGED <<x, y>>",
    "UNCHANGED vars /\\ x' = x - Limit",
    "x' = (x + 1) % 3 /\\ Keep(vars)",
    "x' = 1 + x /\\ x' = x",
    "y' = 1 - y /\\ UNCHANGED y",
    "Count /\\ UNCHANGED x",
    "(Count \\/ Flip) /\\ UNCHANGED <<x, y>>",
    "LET up == x + 1 IN x' = up /\\ UNCHANGED vars",
    "\\E d \\in 1..Limit : x' = x + d /\\ UNCHANGED vars",
    "x' \\in {x - 1, x + 1} /\\ UNCHANGED vars",
    "(IF on THEN x' = x + 1 ELSE x' = x - 1) /\\ UNCHANGED vars",
    "x' = (IF on THEN x + 1 ELSE x - 1) /\\ UNCHANGED vars",
    "IF y = 0 THEN x' = x + 1 /\\ UNCHANGED vars ELSE Flip",
    "x = 0 /\\ x' = 1 /\\ UNCHANGED vars",
    "x < y /\\ x' = y /\\ UNCHANGED vars",
    "x # y /\\ x' = y /\\ UNCHANGED vars",
    "on' = ~on /\\ UNCHANGED rest",
    "~on /\\ on' = TRUE /\\ UNCHANGED rest",
    "log' = Append(log, n) /\\ UNCHANGED rest",
    "log' = log \\o <<n>> /\\ UNCHANGED rest",
    "\\E m \\in msgs : msgs' = msgs \\ {m} /\\ UNCHANGED rest",
    '[type |-> "ask"] \\notin msgs /\\ msgs\' = msgs \\cup {[type |-> "ask"]} /\\ UNCHANGED rest',
    'pc\' = [pc EXCEPT ![n].k = @ + 1, ![n].at = "a"] /\\ UNCHANGED rest',
    "pc[n].k \\in {1, 2} /\\ pc' = [pc EXCEPT ![n].k = 0] /\\ UNCHANGED rest",
    # no other step gives the variable this value
    "on' = TRUE /\\ UNCHANGED rest",
    'pc\' = [pc EXCEPT ![n].at = "b"] /\\ UNCHANGED rest',
    'msgs\' = msgs \\cup {[type |-> "grant"]} /\\ UNCHANGED rest',
    "LET I == INSTANCE Part WITH v <- x IN I!Up /\\ UNCHANGED vars",
    "LET I == INSTANCE Part WITH v <- x IN x' = x + 1 /\\ I!Stay",
]
UNCERTAIN = [
    "x' = y /\\ UNCHANGED vars",
    "x' = 2 /\\ UNCHANGED vars",
    "x' = x + y /\\ UNCHANGED vars",
    "x' = 2 - x /\\ UNCHANGED vars",
    "x' = (x + 2) % 2 /\\ UNCHANGED vars",
    "x' \\in 1..2 /\\ UNCHANGED vars",
    "x <= y /\\ x' = y /\\ UNCHANGED vars",
    "\\E d \\in 0..1 : x' = x + d /\\ UNCHANGED vars",
    "x' = (IF on THEN x + 1 ELSE x) /\\ UNCHANGED vars",
    "on' = FALSE /\\ UNCHANGED rest",
    "on' = (Limit > 2) /\\ UNCHANGED rest",
    'msgs\' = msgs \\cup {[type |-> "ask"]} /\\ UNCHANGED rest',
    "\\E m \\in Node : pc' = [pc EXCEPT ![n].k = @ + 1, ![m].k = 0] /\\ UNCHANGED rest",
    "pc' = [pc EXCEPT ![n].k = @ + 1, ![n].k = @ - 1] /\\ UNCHANGED rest",
    "LET On == on' = TRUE IN (On /\\ UNCHANGED vars) \\/ (On /\\ UNCHANGED <<x, y, pc, msgs, log>>)",
    "(on' = TRUE /\\ UNCHANGED vars) \\/ ((\\A m \\in {n} : on' = TRUE) /\\ UNCHANGED <<x, y, pc, msgs, log>>)",
    "x' = x + 1 /\\ \\A m \\in Node : UNCHANGED vars",
    # a filter
    "(Count \\/ Flip) /\\ UNCHANGED x",
    "Count /\\ (y = 1 => UNCHANGED x)",
    "[Count]_vars /\\ UNCHANGED x",
]
WITHOUT_CONFLICT = [
    "x' = x /\\ UNCHANGED vars",
    "x' = x + 1 \\/ UNCHANGED x",
    "IF on THEN x' = x + 1 ELSE UNCHANGED x",
    "~ENABLED (Count /\\ UNCHANGED x) /\\ UNCHANGED vars",
    "ENABLED Count /\\ UNCHANGED vars",
    "Count /\\ ~UNCHANGED x",
    "Count /\\ UNCHANGED (x < 0)",
    "Count \\cdot UNCHANGED vars",
    "UNCHANGED vars /\\ IF x' = x + 1 THEN FALSE ELSE TRUE",
]


def reported(directory: Path, action: str, rest: str = "") -> set[tuple[str, Severity]]:
    return {(x.code, x.severity) for x in diagnostics_of(directory, f"{HEAD}Act(n) == {action}{NEXT}{rest}{PART}")}


@pytest.mark.parametrize("action", DISABLED)
def test_an_action_that_is_always_disabled_is_an_error(action: str, tmp_path: Path) -> None:
    assert reported(tmp_path, action) == {("Q1152", Severity.ERROR)}


@pytest.mark.parametrize("action", UNCERTAIN)
def test_an_action_that_may_be_enabled_gets_a_warning(action: str, tmp_path: Path) -> None:
    assert reported(tmp_path, action) == {("Q1153", Severity.WARNING)}


@pytest.mark.parametrize("action", WITHOUT_CONFLICT)
def test_only_conjuncts_of_one_step_conflict(action: str, tmp_path: Path) -> None:
    assert reported(tmp_path, action) == set()


def test_a_property_may_have_a_disabled_action(tmp_path: Path) -> None:
    assert reported(tmp_path, "FALSE", "P == [][~(Count /\\ UNCHANGED x)]_vars\n-- PROPERTY P\n") == set()


@pytest.mark.parametrize(
    ("unchanged", "hint"),
    [
        ("UNCHANGED log", "delete this conjunct"),
        ("UNCHANGED <<x, log>>", "take `log` out of this tuple"),
        ("UNCHANGED rest", "list the variables without `log`: `UNCHANGED <<on, pc, msgs>>`"),
    ],
)
def test_the_error_has_both_places_and_a_repair(unchanged: str, hint: str, tmp_path: Path) -> None:
    (error,) = diagnostics_of(tmp_path, f"{HEAD}Act(n) == log' = Tail(log) /\\ {unchanged}{NEXT}")
    assert (error.span.text, error.notes[0][1].text, error.hint) == (unchanged, "log' = Tail(log)", hint)


def test_an_operator_that_also_gives_an_initial_value_may_be_a_guard(tmp_path: Path) -> None:
    text = "VARIABLE x\nIs(a, b) == a = b\nInit == Is(x, 1) \\/ x = 0\nNext == Is(x', 1) /\\ UNCHANGED x\n"
    assert [each.code for each in diagnostics_of(tmp_path, text)] == ["Q1153"]
