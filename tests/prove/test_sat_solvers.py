"""Both SAT solvers give right models and cores, and keep their limits."""

import sys
from itertools import combinations, product
from random import Random

import pytest
from quorate.prove.solver.process.sat import Z3Sat, sat_solver

both = pytest.mark.parametrize("fastest", [False, True])


@both
def test_models_and_minimal_cores_agree_with_the_truth_table(fastest):
    random, solver, variables = Random(0), sat_solver(fastest), [*range(1, 8)]
    literals = [*variables, *(-x for x in variables)]
    rows = [set(row) for row in product(*((x, -x) for x in variables))]
    while rows:
        clause, assumed = random.sample(literals, 3), random.sample(literals, 3)
        solver.add([clause])
        rows = [row for row in rows if row.intersection(clause)]
        answer = solver.solve(assumed, 10**7, True, [], variables)
        if answer["answer"] == "sat":
            model = {x if x in answer["model"] else -x for x in variables}
            assert model in rows and model.issuperset(assumed)
        else:
            core = set(answer["smallest"])
            assert core <= set(answer["core"]) <= set(assumed) and not any(core <= row for row in rows)
            assert all(any(core - {x} <= row for row in rows) for x in core)


@both
def test_a_limit_applies_to_one_query(fastest):
    solver, pigeons = sat_solver(fastest), [range(2 + 6 * i, 8 + 6 * i) for i in range(7)]
    solver.add([[-1, *holes] for holes in pigeons])
    solver.add([[-a, -b] for hole in zip(*pigeons, strict=True) for a, b in combinations(hole, 2)])
    queries = [(1, 2_000)] * 3 + [(-1, 5_000), (1, 10**8)]
    assert [solver.check([x], steps)["answer"] for x, steps in queries] == [*["unknown"] * 3, "sat", "unsat"]


def test_z3_replaces_a_solver_that_is_not_installed(monkeypatch):
    monkeypatch.setitem(sys.modules, "pycryptosat", None)
    assert isinstance(sat_solver(fastest=True), Z3Sat)
