"""What TLC cannot evaluate is not folded away. Each model fails only beyond the states that the import compares."""

from pathlib import Path

import pytest
from quorate.source import SpecError
from quorate.tla.errors import Undefined
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForImport, Request

from tests.tla.importing import result_of, verdict_of, written

LATE = r"""VARIABLES x, st, q, r, s, table
Init == /\ x = 0 /\ st = [n \in {"p", "q"} |-> "a"] /\ q = <<TRUE>> /\ r = [a |-> 1] /\ s = {1}
        /\ table = [i \in 0..139 |-> [n \in {"p"} |-> 0]]
Move == /\ x < 150 /\ x' = x + 1 /\ UNCHANGED table
        /\ IF x < 139 THEN UNCHANGED <<st, q, r, s>>
           ELSE st' = [n \in {"p"} |-> "b"] /\ q' = <<>> /\ r' = [b |-> 1] /\ s' = {}
IsNumber(v) == v \in Int
Near == Assert(x < 140, "far")
Known == IF x < 140 THEN 0 ELSE Assert(FALSE, "far")
Either(a, b) == a \/ b
Skip(i) == x' = i /\ UNCHANGED <<st, q, r, s, table>>
f[n \in 0..200] == x >= 0 \/ Near
RECURSIVE Down(_)
Down(n) == n = 0 \/ (Near /\ Down(n - 1))
RECURSIVE Fits(_, _)
Fits(v, n) == v \in Int \/ Fits(v, n - 1)
Late == IF x < 140 THEN 0 ELSE 1
fact[n \in 0..3] == IF n = 0 THEN 1 ELSE n * fact[n - 1]
next[n \in Nat] == n + 1
rows[n \in 0..3] == [i \in 0..1 |-> IF n = 0 THEN x ELSE rows[n - 1][i]]
sum[S \in SUBSET (1..2)] == IF S = {} THEN 0 ELSE LET e == CHOOSE e \in S : TRUE IN e + sum[S \ {e}]
none == [i \in 0..139 |-> {}]
"""


SKIPPABLE = {
    r"Late = 0 \/ <<1, 2, x>> \in {<<a, b>> \in Seq(Nat) : a < b}",
    r"ENABLED (x' = r.a /\ x' \in Int /\ UNCHANGED <<st, q, r, s, table>>)",
}
"""The cases whose error is in a filter or in `ENABLED`."""


def error_of(formula: str) -> str:
    return "perhaps an error" if formula in SKIPPABLE else "error"


def outcome(directory: Path, more: str, config: str = "") -> str:
    return result_of(verdict_of(written(directory, f"{LATE}{more}\n-- CHECK_DEADLOCK FALSE {config}")))


@pytest.mark.parametrize(
    "claim",
    [
        r'\A n \in {"p", "q"} : st[n] \in {"a", "b"}',
        r"Head(q) \in BOOLEAN",
        r"r.a \in Int",
        r"(CHOOSE v \in s : TRUE) \in Int",
        r"IsNumber(r.a)",
        r'table[x] \notin [{n \in {"p"} : x < 0} -> Int]',
        r'r \notin [b : {st["q"], "c"}]',
        r'st["q"] # "c"',
        r'{st["q"]} \subseteq {"a", "b"}',
        r'DOMAIN table[x] = {"p"}',
        r'table[x] \in [{"p"} -> Int]',
        r"[a |-> r.a, b |-> 1].b = 1",
        r"Len(<<r.a>>) = 1",
        r"fact[3 + Late] > 0",
        r"next[-Late] >= 0",
        r"rows[3 + Late][0] >= 0",
        r"rows[3][1 + Late] >= 0",
        r"sum[{1, 2 + Late}] > 0",
        r"[i \in 0..139 |-> i][x] >= 0",
        r"Fits(r.a, 1)",
        r"s \cup none[x] = s",
        r'[b |-> "a"] \in [b : {st["q"]}]',
        r"(1 - Late) ^ (1 - Late) = 1",
        r"SubSeq(<<>>, 1, Late) = <<>>",
        r"ENABLED (x' = r.a /\ x' \in Int /\ UNCHANGED <<st, q, r, s, table>>)",
        r"Late = 0 \/ fact[Len({1, 2})] = 2",
        r"Late = 0 \/ fact[TRUE + 1] = 2",
        r"Late = 0 \/ fact[IF 1 THEN 2 ELSE 3] = 2",
        r"Late = 0 \/ fact[Cardinality(<<1, 2>>)] = 2",
        r"Late = 0 \/ <<1, 2, x>> \in {<<a, b>> \in Seq(Nat) : a < b}",
        r"Late = 0 \/ [<<a, b>> \in {<<1, 2, 3>>}, c \in {x} |-> a][<<1, 2, 3>>, x] = 1",
        r"Late = 0 \/ LET g[<<a, b>> \in Seq(Nat)] == a IN g[<<1, 2, x>>] = 1",
        r"Late = 0 \/ Tail([i \in {2, 3} |-> x]) = <<x>>",
        r"Append([i \in {1, 2 + Late} |-> 1], 7)[3] = 7",
        r"Len(SelectSeq([i \in {k \in 1..3 : k # 3 - Late} |-> 1], LAMBDA e : TRUE)) = 2",
        r"[g \in [1..2 -> BOOLEAN] |-> x][[i \in 1..2 + Late |-> TRUE]] = x",
        r"[g \in [1..2 -> BOOLEAN] |-> x][[i \in 1 - Late..2 |-> TRUE]] = x",
        r"[g \in [1..2 -> BOOLEAN] |-> x][IF Late = 0 THEN <<TRUE, TRUE>> ELSE <<TRUE, TRUE, TRUE>>] = x",
        r"[e \in {{[i \in 1..2 |-> 0]}} |-> x][{[i \in 1..2 + Late |-> 0]}] = x",
        r"Known \in Int",
        r"Near \/ TRUE",
        r"Near => TRUE",
        r"IF Near THEN TRUE ELSE TRUE",
    ],
)
def test_an_invariant_with_an_undefined_operand_does_not_hold(claim: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"Next == Move\nInv == {claim}", "INVARIANT Inv") == error_of(claim)


@pytest.mark.parametrize(
    "claim",
    [
        r'<<x, <<"only">>[Cardinality(s)]>> # [i \in 1..2 |-> i]',
        r'(IF x > 5 THEN "none" ELSE 0) \notin {r.a, 3}',
    ],
)
def test_an_invariant_that_compares_different_kinds_is_not_imported(claim: str, tmp_path: Path) -> None:
    with pytest.raises(Undefined, match="compares a string with a number"):
        outcome(tmp_path, f"Next == Move\nInv == {claim}", "INVARIANT Inv")


CHANGING = r"""CONSTANTS None, P
VARIABLES x, v
Init == x = 0 /\ v = {}
Next == x < 150 /\ x' = x + 1 /\ v' = IF x < 140 THEN v ELSE {}
Inv == {}
-- CONSTANTS None = None P = {{p, q}} INVARIANT Inv CHECK_DEADLOCK FALSE"""


@pytest.mark.parametrize(
    ("first", "later", "claim"),
    [
        ("[a |-> 1]", "None", r'"a" \in DOMAIN v'),
        (r"[e \in P |-> 1]", "None", "DOMAIN v = P"),
        ("<<1, 2>>", "None", "Len(v) = 2"),
        ("P", "None", r"v \subseteq P"),
        ('{"a"}', "None", r'\A e \in v : e = "a"'),
        ("<<1>>", "None", "[v EXCEPT ![1] = 2] = <<2>>"),
        ("FALSE", "None", "~(v <=> TRUE)"),
        ("<<1, 2>>", r"[i \in 2..3 |-> i]", "Len(v) = 2"),
        ("<<1>>", r"[i \in 0..1 |-> i]", "Head(v) = 1"),
        (r"[e \in P |-> 1]", r"[e \in P \cup {None} |-> 1]", r"[g \in [P -> {1}] |-> TRUE][v]"),
        ("{<<1, 2>>}", "{<<1, 2, 3>>}", r"\A <<a, b>> \in v : a + b = 3"),
    ],
)
def test_an_operand_of_another_kind_is_an_error(first: str, later: str, claim: str, tmp_path: Path) -> None:
    assert result_of(verdict_of(written(tmp_path, CHANGING.format(first, first, claim)))) == "151"
    assert result_of(verdict_of(written(tmp_path, CHANGING.format(first, later, claim)))) == error_of(claim)


def test_an_error_keeps_model_values_that_look_like_the_elements_of_the_spec(tmp_path: Path) -> None:
    text = CHANGING.format("{}", "P", "[e \\in {{}} |-> TRUE][v]").replace("{p, q}", "{p1, p2}")
    assert "`{p1, p2}` is not in the domain" in verdict_of(written(tmp_path, text)).violations[0].message


def test_an_empty_function_has_a_length(tmp_path: Path) -> None:
    text = CHANGING.format(r"[e \in P |-> 1]", "<<>>", "x > 140 => Len(v) = 0")
    assert result_of(verdict_of(written(tmp_path, text))) == "151"


def test_an_argument_is_evaluated_in_a_property_of_steps(tmp_path: Path) -> None:
    more = "Next == Move\nOk(v) == v \\in Int /\\ (x > 200 => v > 0)\nP == [][Ok(r.a) /\\ x' > x]_x"
    assert outcome(tmp_path, more, "PROPERTY P") == "error"


@pytest.mark.parametrize(
    "step",
    [
        r"Either(TRUE, Near) /\ Move",
        r"IF Late = 0 THEN Move ELSE \A <<a, b>> \in {<<1, 2, 3>>} : Skip(a)",
        r"(\A i \in 1..2 : TRUE \/ Near) /\ Move",
        r"Move \/ \E i \in {Known} : \E k \in {} : Skip(i + k)",
        r"(x >= 0 \/ \A i \in 1..2 : Near) /\ Move",
        r"(x >= 0 \/ Known = 0) /\ Move",
        r"Move /\ (FALSE \/ [Near]_x)",
        r"Move \/ (Near /\ \E i \in {} : Skip(i))",
        r"Move \/ (x' = Known /\ x > 200 /\ UNCHANGED <<st, q, r, s, table>>)",
        r"x >= 0 /\ (Move \/ (Known = 0 /\ 1 = 2 /\ Skip(0)))",
    ],
)
def test_a_step_meets_each_error_that_tlc_does(step: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"Next == {step}") == error_of(step)


@pytest.mark.parametrize("guard", [r"[n \in Nat |-> TRUE \/ Near][x]", "Down(x % 2)"])
def test_a_guard_that_could_skip_an_assertion_is_refused(guard: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError, match="could skip an `Assert`"):
        outcome(tmp_path, f"Next == x % 2 = 0 /\\ ({guard}) /\\ Move")
    assert outcome(tmp_path, f"Next == x < 139 /\\ ({guard}) = TRUE /\\ Move") == "140"


@pytest.mark.parametrize("guard", [r"\A i \in 1..2 : i = 1 \/ Known = 0", r"ENABLED (Either(Near, TRUE) /\ Move)"])
def test_a_guard_with_branches_and_an_assertion_that_is_true_is_accepted(guard: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"Next == x < 139 /\\ ({guard}) /\\ Move") == "140"


def test_an_assertion_in_a_branch_of_a_function_is_not_skipped(tmp_path: Path) -> None:
    with pytest.raises(SpecError):
        outcome(tmp_path, r"Next == f[x] /\ Move")


def test_an_entry_that_evidently_exists_is_not_evaluated(tmp_path: Path) -> None:
    text = r"""CONSTANTS N, S
VARIABLES a, b, c
Init == a = [i \in 1..N |-> TRUE] /\ b = [e \in S |-> 0] /\ c = 1 :> 0
Next == UNCHANGED <<a, b>> /\ c' = (1 :> c[1]) @@ c
Inv == (\A i \in 1..N : a[i] \in BOOLEAN) /\ (\A e \in S : b[e] \in Int)
-- CONSTANTS N = 2 S = {p, q} INVARIANT Inv"""
    assert "isDefined" not in Import(Request(written(tmp_path, text), purpose=ForImport())).loaded.spec.source.text


QUEUES = r"""EXTENDS Integers, Sequences, Functions
VARIABLES q, seen
Front == [n \in 1..2 |-> Head(q[n])]
View == [front |-> [n \in 1..2 |-> Head(q[n])]]
Init == q = [n \in 1..2 |-> IF n = 1 THEN <<7>> ELSE <<>>] /\ seen = 0
"""


@pytest.mark.parametrize(("entry", "result"), [("Front[n]", "2"), ("Front[3 - n]", "error")])
def test_only_the_applied_entry_of_a_named_function_is_computed(entry: str, result: str, tmp_path: Path) -> None:
    text = rf"{QUEUES}Next == \E n \in 1..2 : q[n] # <<>> /\ seen' = {entry} /\ UNCHANGED q"
    assert result_of(verdict_of(written(tmp_path, text))) == result


@pytest.mark.parametrize(
    "entry", ["View.front[n]", "[Front EXCEPT ![2] = 0][n]", "Restrict(Front, {1, 2})[n]", "<<Front>>[1][n]"]
)
def test_an_error_in_an_entry_that_tlc_does_not_compute_is_no_violation(entry: str, tmp_path: Path) -> None:
    text = rf"{QUEUES}Next == \E n \in 1..2 : q[n] # <<>> /\ seen' = {entry} /\ UNCHANGED q"
    assert result_of(verdict_of(written(tmp_path, text))) == "perhaps an error"


SUMS = r"""VARIABLE x
Init == x = <<>>
Next == Len(x) < 2 /\ x' = Append(x, 1)
sum[n \in 0..2] == IF n = 0 THEN 0 ELSE x[n] + sum[n - 1]
-- INVARIANT Inv
"""


@pytest.mark.parametrize(
    "value",
    [
        "sum",
        "[sum EXCEPT ![0] = 1]",
        r"[s \in SUBSET {1, 2} |-> CHOOSE e \in s : e > Len(x)]",
        r"{p \in {1, 2} \X {1, 2} : x[p[1]] = 1}",
        r"{i \in UNION {1..n : n \in 1..2} : x[i] = 1}",
        r'\E e \in {"UNKNOWN", "+"} : ("+" :> Len(x))[e] >= 0',
    ],
)
def test_an_error_in_a_value_that_tlc_keeps_lazy_is_no_violation(value: str, tmp_path: Path) -> None:
    text = rf"{SUMS}Inv == \A r \in {{[lazy |-> {value}, n |-> 1]}} : r.n = 1"
    verdict = verdict_of(written(tmp_path, text))
    assert result_of(verdict) == "perhaps an error" and "TLC may skip" in verdict.reason


@pytest.mark.parametrize(
    ("formula", "result"),
    [(r"\A n \in 0..Len(x) : sum[n] = n", "3"), ("sum[2] = 2", "error")],
)
def test_a_function_is_computed_as_far_as_in_tlc(formula: str, result: str, tmp_path: Path) -> None:
    assert result_of(verdict_of(written(tmp_path, f"{SUMS}Inv == {formula}"))) == result


@pytest.mark.parametrize(
    ("guard", "result"),
    [
        (r'\A c \in {"a", "b"} : Head(q[c]) = 1', "error"),
        (r'\A c \in {"a", "+"} : Head(q[c]) = 1', "perhaps an error"),
        (r'(\E c \in {"a", "b"} : Head(q[c]) = 2) = TRUE', "error"),
        (r'(\E c \in {"a", "+"} : Head(q[c]) = 2) = TRUE', "perhaps an error"),
        (r"""ENABLED (\E c \in {"a", "b"} : Head(q[c]) = 2 /\ q' = q)""", "perhaps an error"),
        (r'(CHOOSE c \in {"a", "b"} : Head(q[c]) = 2) = "b"', "error"),
        (r'(CHOOSE c \in {"a", "+"} : Head(q[c]) = 2) = "b"', "perhaps an error"),
        ("SortSeq(<<1, 2, 3>>, LAMBDA a, b : CASE a = b + 1 -> FALSE [] b = a + 1 -> q # q) # q", "perhaps an error"),
        (r'\A i \in 1..2 : q["a"][i] = 1', "error"),
        (r'\E c \in {"a", "b"} : Head(q[c]) = 2', "error"),
    ],
)
def test_an_error_is_certain_only_if_no_other_order_can_avoid_it(guard, result, tmp_path: Path) -> None:
    text = f"VARIABLE q\nInit == q = [a |-> <<>>, b |-> <<2>>]\nNext == ({guard}) /\\ q' = q"
    assert result_of(verdict_of(written(tmp_path, text))) == result
