"""A symmetry of any size has exact counts, whether it is declared or found, and also under a view."""

from collections import Counter
from dataclasses import replace
from itertools import permutations
from math import factorial
from random import Random

import pytest
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.tla.direct.evaluator import permutations as groups
from quorate.tla.direct.search import orbits

from tests.catalogue import THOROUGH
from tests.tla.direct.symmetric_modules import LARGE_CONSTANTS, VIEWS, random_symmetric_module, summary
from tests.tla.direct.test_orbits import compared, note_of
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = pytest.mark.compiler

_ALL = Options(threads=2, stop_at_first=False, ends_early=False)
_SEEDS = range(300 if THOROUGH else 15)


@pytest.fixture(autouse=True)
def _from_the_first_level(monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 0)


def names(count, prefix="n"):
    return "{" + ", ".join(f"{prefix}{number}" for number in range(count)) + "}"


def module(directory, start, step, size, section="", symmetry="Permutations(S)"):
    text = f"CONSTANTS S, T\nVARIABLE x\nInit == x = {start}\nNext == \\E a, b \\in S : {step}\nSwaps == {symmetry}\n"
    return written(directory, f"{text}-- CONSTANTS S = {names(size)} T = {names(size, 't')} {section}")


def test_a_group_has_the_permutations_of_a_list():
    chance, atoms = Random(0), (*"abcdef",)
    moves = [x for x in permutations(atoms) if sum(map(str.__ne__, x, atoms)) in (2, 4)]
    swaps = [groups.swap_atoms(atoms, pair) for pair in permutations(atoms, 2)]
    with_blocks = 0
    for _ in range(20):
        generators = [*chance.sample(swaps, chance.randrange(3)), *chance.sample(moves, chance.randrange(3))]
        group, _ = groups.generate_group(atoms, generators, 720)
        listed, _ = groups.generate_group(atoms, generators, 720, listed=True)
        assert (group.size, group.moved_sets) == (len(listed.rows), listed.moved_sets)
        assert {*group.list_all().rows} == {*listed.rows}
        with_blocks += not group.is_listed
    assert with_blocks


STRUCTURES = {  # the numbers of all, and of those up to isomorphism
    "graphs": ("{}", r"a # b /\ x' = x \cup {{a, b}}", 6, 2**15, 156),
    "graphs as functions": (
        r"[e \in {{a, b} : a, b \in S} |-> FALSE]",
        "a # b /\\ x' = [x EXCEPT ![{a, b}] = TRUE]",
        5,
        2**10,
        34,
    ),
    "mappings": (r"[a \in S |-> a]", "x' = [x EXCEPT ![a] = b]", 6, 6**6, 130),
    "permutations": (r"[a \in S |-> a]", "x' = [x EXCEPT ![a] = x[b], ![b] = x[a]]", 9, factorial(9), 30),
    "matchings": ("{}", r"a # b /\ {a, b} \cap UNION x = {} /\ x' = x \cup {{a, b}}", 12, 140_152, 7),
    "partitions": (
        r"{{a} : a \in S}",
        r"LET m == {p \in x : a \in p \/ b \in p} IN x' = (x \ m) \cup {UNION m}",
        10,
        115_975,
        42,
    ),
    "queues": ("<<>>", r"a = b /\ a \notin {x[i] : i \in DOMAIN x} /\ x' = Append(x, a)", 14, 236_975_164_805, 15),
    "dials": (r"[a \in S |-> 0]", "a = b /\\ x' = [x EXCEPT ![a] = (@ + 1) % 3]", 20, 3**20, 231),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", STRUCTURES)
def test_structures_have_their_known_numbers(name, tmp_path):
    start, step, size, labelled, unlabelled = STRUCTURES[name]
    found = direct_verdict_of(module(tmp_path, start, step, size))
    assert result_of(found) == str(labelled) and f"so only {unlabelled} states" in note_of(found)
    assert result_of(direct_verdict_of(module(tmp_path, start, step, size, "SYMMETRY Swaps"))) == str(unlabelled)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("symmetry", "states"),
    [
        (r"Permutations(S) \cup Permutations(T)", 11),
        ("UNION {Permutations(S), Permutations(T)}", 11),
        (r"LET Of(U) == Permutations(U) IN Of(S \cup T)", 11),
        (r"LET Both(F(_)) == F(S) \cup F(T) IN Both(Permutations)", 11),
        (r"LET Both(F(_)) == F(S) \cup F(T) IN Both(LAMBDA U : Permutations(U))", 11),
    ],
)
def test_a_declared_union_is_not_listed(symmetry, states, tmp_path):
    step = r"a = b /\ \E t \in T : {a, t} \cap UNION x = {} /\ x' = x \cup {{a, t}}"
    assert result_of(direct_verdict_of(module(tmp_path, "{}", step, 10, "SYMMETRY Swaps", symmetry))) == str(states)


@pytest.mark.parametrize(
    "symmetry",
    [
        r"UNION {Permutations(U) : U \in {S, T}}",
        r"IF S = {} THEN {} ELSE Permutations(S)",
        r"LET RECURSIVE Of(_) Of(n) == Permutations(S) \cup (IF n = 0 THEN {} ELSE Of(n - 1)) IN Of(2)",
        r"LET of[U \in {S, T}] == Permutations(U) IN of[S]",
        r"Permutations({}) \cup Permutations(S)",
    ],
)
def test_any_other_formula_for_a_symmetry_is_evaluated(symmetry, tmp_path):
    assert (
        result_of(direct_verdict_of(module(tmp_path, "{}", r"x' = x \cup {a}", 5, "SYMMETRY Swaps", symmetry))) == "6"
    )


@pytest.mark.parametrize("symmetry", ["Permutations(1..3)", r"Permutations(S) \cup {1}", r"Permutations(S \cup {{}})"])
def test_a_symmetry_of_other_values_is_refused(symmetry, tmp_path):
    with pytest.raises(SpecError, match="not a set of permutations"):
        direct_verdict_of(module(tmp_path, "{}", "x' = {a}", 2, "SYMMETRY Swaps", symmetry))


def test_an_own_definition_of_permutations_is_evaluated(tmp_path):
    text = r"""EXTENDS Integers
CONSTANT S
VARIABLE x
Init == x \in S
Next == x' = x
Permutations(U) == {[u \in U |-> u]}
Swaps == Permutations(S)
-- CONSTANT S = {a, b, c} SYMMETRY Swaps"""
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "3"


@pytest.mark.parametrize("size", [6, 12])
def test_a_constant_leaves_the_rest_of_a_large_declared_group(size, tmp_path):
    step = r"a # (CHOOSE s \in S : TRUE) /\ x' = x \cup {a}"
    verdict = direct_verdict_of(module(tmp_path, "{}", step, size, "SYMMETRY Swaps"))
    assert result_of(verdict) == str(size) and any("a constant distinguishes" in each for each in verdict.notes)


@pytest.mark.slow
def test_states_that_are_too_many_to_count_are_counted_up_to_symmetry(tmp_path):
    start, step, *_ = STRUCTURES["queues"]
    verdict = direct_verdict_of(module(tmp_path, start, step, 22))
    assert result_of(verdict) == "23" and verdict.census.symmetry and "too many states to count" in note_of(verdict)
    assert verdict.census.upper_bound


@pytest.mark.costly
@pytest.mark.slow
def test_random_modules_with_a_large_group_have_the_results_of_a_plain_search(tmp_path, monkeypatch):
    monkeypatch.setattr(groups, "MAX_LISTED", 1)
    kinds = Counter()
    for seed in _SEEDS:
        monkeypatch.setattr(orbits, "MIN_STATES", [0, 3, 20][seed % 3])
        verdict = compared(written(tmp_path, random_symmetric_module(seed, LARGE_CONSTANTS)), replace(_ALL, depth=4))
        kinds[bool(note_of(verdict)), bool(verdict.violations)] += 1
    assert kinds[True, True] and kinds[True, False]


@pytest.mark.costly
@pytest.mark.slow
def test_random_modules_have_the_declared_orbits_of_a_listed_group(tmp_path, monkeypatch):
    constants, reduced = [each for each in LARGE_CONSTANTS if '"' not in each and "g" not in each], 0
    for seed in _SEEDS:
        path, summaries = written(tmp_path, random_symmetric_module(seed, constants, section="SYMMETRY Swaps")), []
        for most in (1, 720):
            monkeypatch.setattr(groups, "MAX_LISTED", most)
            summaries.append(summary(verdict := direct_verdict_of(path, replace(_ALL, threads=1, depth=4))))
        assert summaries[0] == summaries[1]
        reduced += bool(verdict.census.symmetry)
    assert reduced


def compared_with_view(path, options):
    verdict, plain = direct_verdict_of(path, options), direct_verdict_of(path, replace(options, symmetry=False))
    assert (summary(verdict), verdict.assumes_view) == (summary(plain), plain.assumes_view)
    return verdict


@pytest.mark.costly
@pytest.mark.slow
def test_random_modules_with_a_view_have_the_results_of_a_plain_search(tmp_path, monkeypatch):
    kinds = Counter()
    for seed in range(2 * len(_SEEDS)):
        monkeypatch.setattr(orbits, "MIN_STATES", [0, 3, 20][seed % 3])
        settings = {"view": VIEWS[seed % len(VIEWS)], "section": "VIEW View"}
        text = random_symmetric_module(seed, *[LARGE_CONSTANTS] * (seed % 4 == 0), **settings)
        verdict = compared_with_view(written(tmp_path, text), replace(_ALL, threads=1, depth=3 if seed % 4 == 0 else 5))
        kinds[bool(note_of(verdict)), bool(verdict.violations)] += 1
    assert kinds[True, True] and kinds[True, False] and kinds[False, False] + kinds[False, True]


@pytest.mark.parametrize("first", [0, 30])
@pytest.mark.parametrize("size", [3, 5])
@pytest.mark.parametrize(
    ("update", "guard", "is_merged"),
    [
        ("hidden + 1", "TRUE", True),
        ("hidden + 1", "hidden < 5", True),  # it hides behaviour, but in each order the same
        ("{t \\in S : f'[t] = 1}", "TRUE", True),
        ("IF Late THEN s ELSE 0", "TRUE", False),  # the rivals are images of each other
        ("IF Late THEN f[s] ELSE 0", "TRUE", False),
        ("IF Late /\\ f[s] = 0 THEN 1 ELSE hidden", "hidden = 0", False),
    ],
    ids=range(6),
)
@pytest.mark.slow
def test_a_view_keeps_a_symmetry_unless_the_order_decides_a_state(
    update, guard, is_merged, size, first, tmp_path, monkeypatch
):
    monkeypatch.setattr(orbits, "MIN_STATES", first)
    text = rf"""CONSTANT S
VARIABLES f, hidden
Late == Cardinality({{t \in S : f[t] > 1}}) > 1
Init == f = [s \in S |-> 0] /\ hidden = 0
Next == \E s \in S : {guard} /\ f' = [f EXCEPT ![s] = (@ + 1) % 4] /\ hidden' = {update}
Low == Cardinality({{s \in S : f[s] = 2}}) < 2 \/ \A s \in S : f[s] # 1
-- CONSTANT S = {names(size)} VIEW f INVARIANT Low"""
    verdict = compared_with_view(written(tmp_path, text), replace(_ALL, threads=1, depth=7))
    assert bool(note_of(verdict)) is is_merged and verdict.violations
