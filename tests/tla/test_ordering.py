"""A `CHOOSE` takes the values of a set in the order of the reference evaluator, whatever their type is."""

from random import Random

import pytest
from quorate.tla.importing.importer import Import
from quorate.tla.request import Request

from tests.tla.importing import result_of, verdict_of, written

DRAIN = """CONSTANTS Early, N, Late, n1, n2
VARIABLE s
Init == s = {{{}}}
Next == s # {{}} /\\ s' = {{e \\in s: Cardinality({{e, CHOOSE x \\in s: TRUE}}) = 2}}  \\* it compares no kinds
-- CONSTANTS Early = Early N = {{n1, n2}} Late = Late n1 = n1 n2 = n2
"""


@pytest.mark.parametrize(
    "values",
    [
        ["[v |-> <<>>]", "[v |-> [a |-> 1]]", "[v |-> [a |-> 0]]"],
        ["<<1>>", "<<1, 0>>", "[a |-> 1]", "[a |-> 1, b |-> 0]", "<<>>"],
        ["[log |-> 2 :> 1]", "[log |-> 3 :> 0]", "[log |-> 2 :> 0 @@ 3 :> 1]", "[log |-> 2 :> 0]"],
        ["n1 :> 1", "[a |-> 1]", "n1 :> 0 @@ n2 :> 0", "3 :> 0"],
        ["{n1, Late}", "{n2, Late}", "{n1, n2}", "{Late}"],
        ["Early", "n1", "n2", "Late"],
    ],
)
def test_kinds_that_a_spec_orders_otherwise(values, tmp_path):
    assert result_of(verdict_of(written(tmp_path, DRAIN.format(", ".join(values))))) == str(len(values) + 1)


def random_value(chance, depth):
    if not depth:
        return chance.choice(["0", "2", "n1", "n2", "Late", "<<>>", "{}"])
    forms = ["{a}", "{{{a}}}", "{{{a}, {b}}}", "<<{a}>>", "<<{a}, {b}>>", "[f{d} |-> {a}]", "({a} :> {b})"]
    forms += ["[f{d} |-> {a}, g |-> {b}]", "(2 :> {a} @@ 3 :> {b})"]
    return chance.choice(forms).format(a=random_value(chance, depth - 1), b=random_value(chance, 0), d=depth)


@pytest.mark.costly(per_commit=4)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(12))
def test_random_values(seed, tmp_path):
    """The import compares each step with the reference evaluator."""
    chance = Random(seed)
    values = ", ".join(random_value(chance, 1 + seed % 2) for _ in range(7))
    assert 2 < int(result_of(verdict_of(written(tmp_path, DRAIN.format(values)), "interpreter"))) <= 8


def test_the_reason_of_a_violation_has_the_names_of_the_model_values(tmp_path):
    text = r"""-- CONSTANT Shop = {north, south} INVARIANT Stocked
CONSTANT Shop
VARIABLE chain
Init == chain = [shops |-> [s \in Shop |-> [stock |-> 1]], open |-> TRUE]
Next == \E s \in Shop : chain.shops[s].stock > 0 /\ chain' = [chain EXCEPT !.shops[s].stock = 0]
Stocked == \A s \in Shop : chain.shops[s].stock > 0
"""
    (violation,) = verdict_of(written(tmp_path, text)).violations
    assert "chain.shops[north].stock" in repr(violation.clauses)


def test_a_unique_choice_from_a_large_set_gets_no_warning(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.tla.resolve.constants._MAX_WORK", 3000)
    monkeypatch.setattr("quorate.tla.resolve.constants._WORK_OF_A_CHOICE", 3000)
    text = r"""VARIABLE x
Sorted == CHOOSE s \in [1..4 -> 1..4] : \A i, j \in 1..4 : i < j => s[i] < s[j]
Init == x = 1
Next == x' = Sorted[x]"""
    assert not Import(Request(written(tmp_path, text))).warnings
