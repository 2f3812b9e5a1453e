"""A proof does little work before its first obligation, and still compares the translation with the module."""

from itertools import islice
from random import Random

import pytest
from quorate.tla.errors import Difference
from quorate.tla.importing import samples
from quorate.tla.importing.comparison import Comparison
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForProof, Request

from tests.tla.evaluating import evaluator
from tests.tla.importing import written

RELATION = r"""CONSTANT Node
VARIABLE count
Init == count = [n \in Node |-> 0]
Next == \E n \in Node : /\ count' \in [Node -> 0..LAST]
                        /\ count'[n] > count[n]
                        /\ \A m \in Node \ {n} : count'[m] = count[m]
Inv == \A n \in Node : count[n] >= 0
-- CONSTANT Node = {a, b, c} INVARIANT Inv"""


def with_start(directory, start):
    return evaluator(directory, f"EXTENDS Integers\nVARIABLE x\nInit == {start}\nNext == x' = x", "INIT Init NEXT Next")


@pytest.mark.parametrize(
    "values", ["[1..3 -> SUBSET (1..40)]", r"(SUBSET (1..40)) \X (1..9999999)", "[a : [1..40 -> BOOLEAN], b : 1..2]"]
)
def test_states_come_from_a_huge_set_without_listing_it(values, tmp_path):
    reference = with_start(tmp_path, rf"x \in {values}")
    drawn = reference.random_initial_states(10, 100, Random(0))
    for states in ([*islice(reference.initial_states(), 10)], reference.last_initial_states(10, 100), drawn):
        assert len({state["x"] for state in states}) == 10 and all(map(reference.is_initial, states))


@pytest.mark.parametrize("factor", ["SUBSET (1..7)", "-3..70", "[1..4 -> 1..3]", "[a : 1..9, b : SUBSET {1, 2, 3}]"])
def test_a_large_factor_gives_its_elements_in_the_order_of_a_listed_one(factor, tmp_path):
    lazy, listed = (
        [*with_start(tmp_path, rf"x \in {{1, 2}} \X ({each}) \X BOOLEAN").initial_states()]
        for each in (factor, rf"{{y : y \in {factor}}}")
    )
    assert lazy == listed and len(lazy) > 4 * 64


@pytest.fixture
def little_work(monkeypatch):
    monkeypatch.setattr(samples, "_MAX_BRIEF_WORK", 500)


@pytest.mark.usefixtures("little_work")
@pytest.mark.parametrize(
    "text",
    [
        RELATION.replace("LAST", "99"),
        RELATION.replace("LAST", "1").replace("Inv ==", r"Inv == (\A i, j \in 1..999 : i + j > 0) /\ "),
        RELATION.replace("LAST", "1").replace(
            r"count = [n \in Node |-> 0]", r"count \in [Node -> 0..99] /\ \A n \in Node : count[n] = 50"
        ),
    ],
    ids=["step", "invariant", "start"],
)
@pytest.mark.slow
def test_a_costly_state_is_not_evaluated_before_the_proof(text, tmp_path):
    imported = Import(Request(written(tmp_path, text), purpose=ForProof()))
    assert not imported.is_compared and imported.module.reference.work < 250_000


@pytest.mark.usefixtures("little_work")
@pytest.mark.every_commit
@pytest.mark.slow
def test_a_costly_state_is_compared_in_the_end(tmp_path, monkeypatch):
    imported = Import(Request(written(tmp_path, RELATION.replace("LAST", "7")), purpose=ForProof()))
    assert not imported.is_compared
    successors = Comparison._spec_successors
    monkeypatch.setattr(Comparison, "_spec_successors", lambda *given: {*islice(successors(*given), 1, None)})
    with pytest.raises(Difference, match="only the module has a step"):
        imported.finish_comparison()
