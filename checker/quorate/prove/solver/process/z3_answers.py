"""The answer of a solver of Z3, and the work that it took."""

from __future__ import annotations

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.process.requests import SolverAnswer


def answer_of(solver: z3.Solver, result: z3.CheckSatResult) -> SolverAnswer:
    reason = solver.reason_unknown() if result == z3.unknown else ""
    return {"answer": str(result), "reason": reason, "steps": taken(solver)}


def taken(solver: z3.Solver) -> int:
    """The total number of steps in the solver's context."""
    statistics = solver.statistics()
    entries = (statistics[i] for i in reversed(range(len(statistics))))  # it is among the last
    return next((int(value) for key, value in entries if key == "rlimit count"), 0)
