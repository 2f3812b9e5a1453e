"""Model-guided instantiation refutes only contradictions, and keeps its limit."""

import pytest
import z3
from quorate.prove.solver.instantiation.ground import GroundSolver
from quorate.prove.solver.instantiation.search import refute_by_instantiation

DECLARATIONS = """
(declare-sort |order T| 0) (declare-fun |le order T| (|order T| |order T|) Bool)
(declare-fun |f| (|order T|) |order T|) (declare-fun |p| (|order T|) Bool) (declare-const |c| |order T|)
"""


def every(body):
    return f"(forall ((|x| |order T|)) {body})"


CHAIN = {
    "start": "(|p| |c|)",
    "step": every("(or (not (|p| |x|)) (|p| (|f| |x|)))"),
    "grows": every("(not (|le order T| (|f| |x|) |x|))"),
}
GOAL = "(not (|p| (|f| (|f| (|f| |c|)))))"


def answer(steps=200_000, unlikely=(), **assertions):
    request = {"declarations": DECLARATIONS, "assertions": [*assertions.items()], "seed": 0}
    return refute_by_instantiation(request | {"steps": steps, "unlikely": unlikely}, z3.main_ctx())


@pytest.mark.parametrize("unlikely", [(), ("step",)])
def test_a_chain_of_instances_is_found_with_its_premises(unlikely):
    assert answer(**CHAIN, goal=GOAL, unlikely=unlikely)["used"] == ["goal", "start", "step"]


def test_an_endless_chain_ends_at_the_limit():
    found = answer(**CHAIN)
    assert found["answer"] == "unknown" and 200_000 <= found["steps"] < 210_000


def test_a_limit_can_end_the_search_at_any_point():
    found = [answer(steps, **CHAIN, goal=GOAL)["answer"] for steps in (*range(1, 8_000, 101), 200_000)]
    assert (found[0], found[-1]) == ("unknown", "unsat")


@pytest.mark.parametrize(
    "formula",
    [
        every("(|le order T| |x| |c|)"),
        every("(= |x| |c|)"),
        f"(|p| (ite {every('(= |x| |c|)')} |c| (|f| |c|)))",
        f"(not (not {every('(= |x| |c|)')}))",
    ],
)
def test_an_order_may_be_finite_although_the_solver_uses_integers(formula):
    found = answer(fact=formula, other="(not (|p| (|f| |c|)))")
    assert found["answer"] == "unknown" and found["steps"] < 50_000


def test_a_sort_without_terms_has_an_element():
    assert answer(yes=every("(|p| |x|)"), no=every("(not (|p| |x|))"))["answer"] == "unsat"


def test_an_integer_is_not_accepted_as_an_element_of_an_order():
    ground = GroundSolver(DECLARATIONS, [("last", every("(|le order T| |x| |c|)"))], z3.Context(), 0)
    ground.add_instance(0, ["(+ |c| 1)"])
    ground.check(10_000)
    with pytest.raises(z3.Z3Exception):
        ground.build_answer()
