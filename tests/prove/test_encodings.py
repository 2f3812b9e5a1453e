"""The clauses that solvers get have the same meaning as their formulas."""

from contextlib import closing
from itertools import product
from random import Random

import pytest
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import SpecVariable, Uninterpreted
from quorate.prove.solver.finite_scope import FiniteCheck, UnsatCore
from quorate.prove.solver.grounding import FiniteScope
from quorate.support import processes


@pytest.mark.slow
def test_each_literal_of_a_circuit_is_satisfiable_exactly_where_its_formula_is_true() -> None:
    random, rows = Random(1), set(product((1, -1), repeat=4))
    with closing(FiniteCheck(FiniteScope({}, ()), 10.0)) as check:
        circuit = check.grounder.circuit
        inputs = [circuit.new_variable() for _ in range(4)]
        true_in = {sign * x: {row for row in rows if row[i] == sign} for i, x in enumerate(inputs) for sign in (1, -1)}
        for _ in range(25):
            parts = random.sample([x for x, where in true_in.items() if len(where) >= 8], random.randint(2, 4))
            x = circuit.all_of(parts)
            true_in[x] = rows.intersection(*(true_in[part] for part in parts))
            true_in[-x] = rows - true_in[x]
        for x, row in product(reversed(true_in), sorted(rows)):
            values = [sign * y for sign, y in zip(row, inputs, strict=True)]
            assert (check.find_model([x, *values]) is not None) == (row in true_in[x])


@pytest.mark.slow
def test_clauses_are_sent_again_if_another_query_lost_the_process() -> None:
    p = t.app(Uninterpreted(SpecVariable("p")), (), t.BOOL)
    with closing(FiniteCheck(FiniteScope({}, ()), 10.0)) as check:
        check.grounder.require(p)
        assert isinstance(check.decide((), p), UnsatCore) and check.child.process is not None
        processes.end(check.child.process)
        assert check.child.ask({"op": "prove"}, 600)["answer"] == "unknown"
        assert isinstance(check.decide((), p), UnsatCore)
