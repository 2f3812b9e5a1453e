"""Queries that share a solver do not share their premises."""

from random import Random

import pytest
from quorate.prove.solver.process.worker import Prover
from quorate.prove.solver.smtlib import Script
from quorate.prove.solver.strategies import ENCODINGS

SYMBOLS = "\n".join(
    ["(declare-sort |s| 0)", "(declare-const |a| |s|)", *(f"(declare-fun |{p}| (|s|) Bool)" for p in "pqr")]
)
FACTS = {
    **{p: f"(|{p}| |a|)" for p in "pqr"},
    **{f"not {p}": f"(not (|{p}| |a|))" for p in "pqr"},
    **{p + q: f"(forall ((|x| |s|)) (=> (|{p}| |x|) (|{q}| |x|)))" for p, q in ("pq", "qr", "rp")},
}


def ask(prover, facts, declarations=SYMBOLS, steps=100_000, incremental=True):
    request = ENCODINGS["marks"].make_request(Script(declarations, tuple(facts.items())), steps)
    return prover.prove(request | {"incremental": incremental})


def chosen(*names):
    return {name: FACTS[name] for name in names}


def test_a_new_solver_gives_the_same_answers_and_confirms_each_core():
    prover, chance, answers = Prover(), Random(0), set()
    for i in range(60):
        facts = chosen(*chance.sample([*FACTS], 4))
        if i % 10 == 9:
            ask(prover, facts, steps=1)
        found = ask(prover, facts)
        answers.add(refuted := found["answer"] == "unsat")
        again = ask(prover, {name: facts[name] for name in found.get("used", facts)}, incremental=False)
        assert refuted == (again["answer"] == "unsat")
    assert answers == {False, True}


def test_a_query_with_an_earlier_core_takes_no_steps_and_gets_its_own_labels():
    prover = Prover()
    assert ask(prover, chosen("p", "pq", "not q"))["steps"] > 0
    found = ask(prover, {"guard": FACTS["p"], **chosen("r", "pq", "not q")})
    assert (found["answer"], found["steps"], found["used"]) == ("unsat", 0, ["guard", "not q", "pq"])
    assert ask(prover, chosen("p", "not q"))["answer"] != "unsat"


def _constants(sort):
    return "".join(f"\n(declare-const |{x}| {sort})" for x in "abc")


@pytest.mark.parametrize(
    "two", [_constants("Bool"), "(declare-datatypes ((|s| 0)) (((|on|) (|off|))))" + _constants("|s|")]
)
def test_the_same_text_with_other_sorts_is_another_formula(two):
    prover, facts = Prover(), {"goal": "(distinct |a| |b| |c|)"}
    assert ask(prover, facts, two)["answer"] == "unsat"
    assert ask(prover, facts, "(declare-sort |s| 0)" + _constants("|s|"))["answer"] == "sat"
