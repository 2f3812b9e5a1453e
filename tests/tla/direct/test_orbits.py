"""A search that finds a symmetry has the results and the counts of a plain one."""

from collections import Counter
from dataclasses import replace
from itertools import pairwise, permutations

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import CompileMode
from quorate.tla.direct.search import orbits
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.tla.direct.symmetric_modules import random_symmetric_module, summary
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = pytest.mark.compiler

_ALL = Options(threads=2, stop_at_first=False, ends_early=False)


@pytest.fixture(autouse=True)
def _from_the_first_level(monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 0)


@pytest.fixture(
    params=[CompileMode.NEVER, pytest.param(CompileMode.AT_ONCE, marks=pytest.mark.slow)],
    ids=["evaluated", "generated"],
)
def _with_and_without_generated_code(request, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", request.param)


def note_of(verdict):
    return next((each for each in verdict.notes if "is symmetric in" in each), "")


def compared(path, options=_ALL):
    check, plain_check = DirectCheck(Request(path)), DirectCheck(Request(path))
    verdict, plain = check.check(options), plain_check.check(replace(options, symmetry=False))
    assert [each.code for each in check.warnings] == [each.code for each in plain_check.warnings]
    assert summary(verdict) == summary(plain) and not note_of(plain) and not verdict.assumes_view
    return verdict


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 30, 30))
def test_random_modules_have_the_results_of_a_plain_search(first, tmp_path, monkeypatch):
    kinds = Counter()
    for seed in range(first, first + 30):
        monkeypatch.setattr(orbits, "MIN_STATES", [0, 3, 20][seed % 3])
        verdict = compared(written(tmp_path, random_symmetric_module(seed)), replace(_ALL, depth=[None, 5][seed % 2]))
        kinds[bool(note_of(verdict)), bool(verdict.violations)] += 1
    assert kinds[True, True] and kinds[True, False] and kinds[False, False] + kinds[False, True]


COUNTERS = r"""EXTENDS Integers, Sequences, FiniteSets, FiniteSetsExt, TLC
CONSTANTS S, Rows
VARIABLE f
Init == f = [s \in S |-> 0]
Next == \E s \in S : f[s] < 2 /\ f' = [f EXCEPT ![s] = @ + 1] /\ ({guard})
Inv == {invariant}
-- INVARIANT Inv CONSTANTS {constants}"""


def counters(directory, invariant="TRUE", guard="TRUE", constants="S = {a, b, c} Rows = {}"):
    return written(directory, COUNTERS.format(invariant=invariant, guard=guard, constants=constants))


@pytest.mark.parametrize(
    ("constants", "invariant", "found"),
    [
        ("S = {a, b, c} Rows = {}", "TRUE", "{a, b, c}, so only 10 states"),
        ('S = {"a", "b", "c"} Rows = {}', "TRUE", '{"a", "b", "c"}, so only 10 states'),
        ('S = {"a", "b", "c"} Rows = {}', 'f["a"] < 3', '{"b", "c"}, so only 18 states'),
        ('S = {"a", "b", "c"} Rows = {}', r"[a |-> f, b |-> 1][CHOOSE s \in S : TRUE] = f", ""),
        ("S = {a, b, c} Rows = {}", r"f[CHOOSE s \in S : TRUE] < 3", ""),
        ("S = {a, b, c, d} Rows = {{a, b}, {c, d}}", r"\A r \in Rows : \A s \in r : f[s] < 3", "{a, b, c, d}"),
        ("S = {a, b, c} Rows = {}", r"FoldSet(LAMBDA s, n : n + f[s], 0, S) < 7", "{a, b, c}"),
        (
            "S = {a, b, c} Rows = {}",
            r"(CHOOSE r \in {[id |-> s, n |-> f[s] \div 9] : s \in S} : TRUE).n = 0",
            "{a, b, c}",
        ),
    ],
)
def test_the_note_names_the_values_that_no_constant_tells_apart(constants, invariant, found, tmp_path):
    note = note_of(compared(counters(tmp_path, invariant, constants=constants)))
    assert f"is symmetric in {found}" in note if found else "b, c}" in note or not note


_LATE = r"Cardinality({s \in S : f[s] > 0}) < 2 \/ "
"""So a search has begun to merge orbits when it meets the rest of an invariant."""


@pytest.mark.parametrize("value", ["0", "2"])
@pytest.mark.parametrize("letter", ["1", "2", "3"])
@pytest.mark.parametrize(
    "invariant",
    [
        r"f[CHOOSE s \in S : f[s] < 3] # VALUE",
        r"(CHOOSE r \in {[id |-> s, n |-> f[s]] : s \in S} : TRUE).n # VALUE",
        r"FoldSet(LAMBDA s, n : f[s], 0, S) # VALUE",
        r"\A s \in S : Len(s) = LETTER => f[s] # VALUE",
        r"\A s \in S : Len(ToString(s)) = LETTER + 2 => f[s] # VALUE",
    ],
)
def test_a_late_operation_that_tells_values_apart_ends_the_reduction(invariant, letter, value, tmp_path):
    text = invariant.replace("VALUE", value).replace("LETTER", letter)
    verdict = compared(counters(tmp_path, _LATE + text, constants='S = {"a", "bb", "ccc"} Rows = {}'))
    assert result_of(verdict) == "violated" and not note_of(verdict)


@pytest.mark.parametrize("odd", ["1", "2"])
@pytest.mark.parametrize(
    ("guard", "invariant"),
    [
        ("TRUE", r"\E s \in S : <<TRUE>>[Key(s)]"),
        ("TRUE", r"~\A s \in S : <<FALSE>>[Key(s)]"),
        ("TRUE", r"ENABLED (\E s \in S : <<TRUE>>[Key(s)] /\ f' = f)"),
        ("TRUE", r"FoldSet(LAMBDA s, r : r \/ <<TRUE>>[Key(s)], FALSE, S)"),
        (r"\E s2 \in S : <<TRUE>>[Key(s2)] /\ f' # f", "TRUE"),
    ],
)
@pytest.mark.usefixtures("_with_and_without_generated_code")
def test_a_loop_that_ends_early_hides_no_error(guard, invariant, odd, tmp_path):
    key = rf"LET Key(k) == IF f[k] = {odd} /\ {{f[o] : o \in S}} = 0..2 THEN 2 ELSE 1 IN "
    assert result_of(compared(counters(tmp_path, key + invariant, key + guard))).endswith("error")


@pytest.mark.parametrize("odd", ["1", "2"])
@pytest.mark.usefixtures("_with_and_without_generated_code")
def test_a_test_of_membership_that_ends_early_hides_no_warning(odd, tmp_path):
    entry = rf"IF f[s] = {odd} /\ {{f[o] : o \in S}} = 0..2 THEN TRUE ELSE -1"
    verdict = compared(counters(tmp_path, rf"[s \in S |-> {entry}] \notin [S -> Nat]"))
    assert result_of(verdict) == "27" and not note_of(verdict)


def test_a_limit_counts_the_states_that_are_not_stored(tmp_path):
    path = counters(tmp_path, constants="S = {a, b, c, d, e, f1, g, h, i, j} Rows = {}")
    verdict = direct_verdict_of(path, Options(threads=1, states=5000))
    assert note_of(verdict) and 5000 < verdict.census.states < 3**10 and verdict.census.frontier


def test_all_states_are_stored_for_a_dump(tmp_path):
    kept = []
    verdict = DirectCheck(Request(counters(tmp_path))).check(Options(threads=1), keep=kept.append)
    assert not note_of(verdict) and len({*kept[0].rows}) == 27


@pytest.mark.parametrize(("field", "is_assumed"), [("n", False), ("id", True)])
def test_a_tie_matters_only_if_the_entry_that_is_read_differs(field, is_assumed, tmp_path):
    invariant = rf"(CHOOSE r \in {{[id |-> s, n |-> f[s] \div 9] : s \in S}} : TRUE).{field} # Rows"
    path = counters(tmp_path, invariant + "\nSwaps == Permutations(S)", constants="S = {a, b} Rows = x SYMMETRY Swaps")
    assert direct_verdict_of(path, replaces_tlc=True).assumes_view is is_assumed


@pytest.mark.parametrize("order", ["-2000000000, 2000000000, 2000000001", "2000000000, 2000000001, -2000000000"])
@pytest.mark.parametrize("fold", ["n + W[f[s] + 1], 0", "n * <<0, 70000, 70000>>[f[s] + 1], 1"])
def test_a_fold_that_overflows_in_some_order_is_an_error(fold, order, tmp_path):
    invariant = rf"LET W == <<{order}>> IN {{f[s] : s \in S}} = 0..2 => FoldSet(LAMBDA s, n : {fold}, S) # 1"
    assert result_of(compared(counters(tmp_path, invariant))) != "27"


@pytest.mark.parametrize("invariant", ["TRUE", r"\E s \in S : f[s] < 2"])
def test_a_loop_may_end_early_in_the_levels_before_the_orbits(invariant, tmp_path, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 3)
    guard = r"ENABLED (\E m \in {<<0, s>>, <<1, s>>} : m[1] = 0 \/ 6 \div Cardinality({o \in S : f[o] > 0}) > 1)"
    assert note_of(compared(counters(tmp_path, invariant, guard)))


@pytest.mark.parametrize("odd", ["0", "1", "2"])
@pytest.mark.parametrize(
    "other",
    [
        r'[s \in S |-> IF f[s] = ODD THEN "x" ELSE 7] # f',
        r'f # f \/ f \notin {[s \in S |-> IF f[s] = ODD THEN "x" ELSE 7]}',
    ],
)
def test_a_comparison_that_ends_early_hides_no_warning(other, odd, tmp_path):
    verdict = compared(counters(tmp_path, r"{f[s] : s \in S} = 0..2 => (" + other.replace("ODD", odd) + ")"))
    assert not note_of(verdict)


def test_a_constant_that_is_never_used_gets_no_warning(tmp_path):
    assert note_of(compared(counters(tmp_path, r'\A s \in S : f[s] > 5 => f[s] \in {1, "x"}')))


def test_a_search_that_becomes_far_slower_gives_up_the_symmetry(tmp_path, monkeypatch):
    monkeypatch.setattr(orbits, "_SPARE_WORK", 1_000_000)
    plan = r"Plan(<<f>>, S \X (1..4))"
    text = COUNTERS.format(invariant=plan, guard="TRUE", constants="S = {a, b, c} Rows = {}")
    definition = (
        "RECURSIVE Plan(_, _)\nPlan(done, left) == left = {} \\/ \\E j \\in left : Plan(Append(done, j), left \\ {j})\n"
    )
    verdict = compared(written(tmp_path, text.replace("Init ==", definition + "Init ==")))
    assert result_of(verdict) == "27" and not note_of(verdict)


_EACH_VALUE = r"{f[s] : s \in S} = 0..2 => "


@pytest.mark.parametrize("sets", ["{}, 7, {1}", "7, {}, {1}", "{1}, {}, 7", "{}, {1}, 7", "{1}, 7, {}", "7, {1}, {}"])
def test_an_empty_intersection_hides_no_error(sets, tmp_path):
    fold = rf"FoldSet(LAMBDA s, common : common \cap <<{sets}>>[f[s] + 1], {{1}}, S) = {{}}"
    assert not note_of(compared(counters(tmp_path, _EACH_VALUE + fold)))


@pytest.mark.parametrize("odd", [('"y"', "1"), ("[y |-> 1]", "<<1>>"), ("{1}", '{"y"}')])
@pytest.mark.parametrize("order", [*permutations(range(3))])
def test_kinds_that_are_no_neighbours_in_a_set_end_the_reduction(order, odd, tmp_path):
    def row(second, last):
        return rf"[s \in S |-> IF f[s] = {order[0]} THEN 0 ELSE IF f[s] = {order[1]} THEN {second} ELSE {last}]"

    rows = ", ".join([row(odd[0], 1), row("Rows", 2), row(odd[1], 3)])
    path = counters(tmp_path, _EACH_VALUE + f"Cardinality({{{rows}}}) = 3", constants="S = {a, b, c} Rows = nil")
    assert not note_of(compared(path))


def test_a_run_to_a_stored_state_keeps_the_constraints(tmp_path):
    text = r"""CONSTANT S
VARIABLES x, n
Init == x = {} /\ n = 0
Next == n < 2 /\ n' = n + 1 /\ \E s \in S : x' = {s}
Moves == x' # x
-- CONSTANT S = {a, b, c} ACTION_CONSTRAINT Moves CHECK_DEADLOCK TRUE"""
    (deadlock,) = compared(written(tmp_path, text)).violations
    assert all(before != after for before, after in pairwise(state[0] for state in deadlock.trace.states))


def test_values_with_one_hash_keep_their_count(tmp_path):
    """The sets of the words 139 and 152, and of 112 and 179, have the same hash."""
    words = ", ".join(f"v{i:03}" for i in range(1, 180))
    text = rf"""CONSTANTS All, Pairs
VARIABLES x, n
Init == x = {{}} /\ n = 0
Next == n < 2 /\ n' = n + 1 /\ \E pair \in Pairs : x \subseteq pair /\ \E v \in pair \ x : x' = x \cup {{v}}
-- CONSTANTS All = {{{words}}} Pairs = {{{{v139, v152}}, {{v112, v179}}}}"""
    verdict = compared(written(tmp_path, text))
    assert verdict.census.states == 7 and not note_of(verdict)


@pytest.mark.parametrize(
    ("invariant", "constants"),
    [
        ('x = B \\/ {<<B, 1>>, <<B, 2>>} # {<<B, "s">>, <<x, 1>>}', "A = a B = b C = c S = {a, c}"),
        ('x = B \\/ {<<B, "s">>, <<x, 1>>} # {<<B, 1>>, <<B, 2>>}', "A = a B = b C = c S = {a, c}"),
        ("x = B \\/ Cardinality({A, x, B}) = 3", "A = p_1 C = a B = q_1 S = {a, c}"),
    ],
)
def test_a_fixed_value_between_two_moved_ones_hides_no_warning(invariant, constants, tmp_path):
    text = f"CONSTANTS A, B, C, S\nVARIABLE x\nInit == x = B\nNext == x' \\in S\nInv == {invariant}\n"
    assert not note_of(compared(written(tmp_path, f"{text}-- INVARIANT Inv CONSTANTS {constants}")))


def test_nodes_are_swapped_together_with_their_processes(tmp_path):
    text = r"""CONSTANTS Node, Reader, Writer, Hosts
VARIABLE busy
Init == busy = {}
Next == \E p \in Reader : \E q \in Writer : \E n \in Node : {n, p, q} \in Hosts /\ busy' = busy \cup {n, p, q}
-- CONSTANTS Node = {n1, n2, n3} Reader = {r1, r2, r3} Writer = {w1, w2, w3}
-- Hosts = {{n1, r1, w1}, {n2, r2, w2}, {n3, r3, w3}}"""
    assert "{n1, n2, n3} and {r1, r2, r3} and {w1, w2, w3}, so only 4 " in note_of(compared(written(tmp_path, text)))
