"""Solvers in the same process and thread, because communication dominates the time of small problems.

The work of each question is limited by the solver's own count of steps, as ever.
"""

from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from typing import Any
from unittest.mock import patch

import z3
from quorate.prove import prove
from quorate.prove.solver import discharge
from quorate.prove.solver.instantiation.search import refute_by_instantiation
from quorate.prove.solver.process import worker
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.process.z3_answers import total_steps
from quorate.prove.solver.threads import DaemonThreadPool

prover = worker.Prover()
"""One context for all proofs: to make one takes longer than most proofs."""

MOST_CLAUSES = 200_000
"""Z3 does not count the steps in which it reads clauses. A solver process would be ended by its limit of time."""


def ask(child: Any, request: Mapping[str, Any], seconds: float) -> dict[str, Any]:
    """The answer that a solver process would give."""
    if not hasattr(child, "sat_solver"):
        child.sat_solver = worker.SatSolver(z3.main_ctx())
        child.earlier_steps = total_steps(child.sat_solver.solver)  # the context has those of other tests
        prover.shared = None  # or it would collect the formulas of all specs
    finite: worker.SatSolver = child.sat_solver
    arguments = {name: value for name, value in request.items() if name != "op"}
    match request["op"]:
        case "prove":
            answer = prover.prove({**request, "fresh": False})
        case "instantiate":
            answer = refute_by_instantiation(request, z3.Context())
        case "clauses" if len(request["clauses"]) > MOST_CLAUSES:
            answer = {"answer": "unknown", "reason": "too many clauses"}
        case "clauses":
            answer = finite.add_clauses(**arguments)
        case "solve":
            answer = finite.solve(**arguments)
        case "shrink":
            answer = finite.find_small_model(**arguments)
        case other:
            raise ValueError(other)
    if request["op"] in ("solve", "shrink") and "steps" in answer:
        answer["steps"] -= child.earlier_steps
    return {**answer, "seconds": 0.0}


@contextmanager
def solving_here() -> Iterator[None]:
    """Use solvers of this process for the duration of a `with` statement."""
    with (
        patch.object(SolverProcess, "ask", ask),
        patch.object(discharge, "DaemonThreadPool", lambda _: DaemonThreadPool(0)),
    ):
        yield


def without_cross_check() -> AbstractContextManager[object]:
    """Let `prove` give its verdict without the interpreter's tests, for the duration of a `with` statement."""
    return patch.multiple(
        prove, _cross_check_proof=lambda _, found, _constraints: found, _validate_proof=lambda _, found, *__: found
    )
