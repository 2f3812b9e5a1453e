"""The answer of a solver of Z3, and the work that it took."""

from collections.abc import Mapping, Sequence

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.process.requests import SolverAnswer


def check_assuming(solver: z3.Solver, assumptions: Sequence[z3.AstRef], steps: int) -> z3.CheckSatResult:
    """The solver's result. It uses the C interface, because Python's checks of sorts take longer than solving."""
    solver.set("rlimit", steps)
    array = (z3.Ast * len(assumptions))(*(x.ast for x in assumptions))
    return z3.CheckSatResult(z3.Z3_solver_check_assumptions(solver.ctx.ref(), solver.solver, len(array), array))


def keys_in_core[T](solver: z3.Solver, assumptions: Mapping[T, z3.AstRef]) -> list[T]:
    """The keys of the assumptions that are in the unsat core."""
    context, core = solver.ctx.ref(), solver.unsat_core()
    found = {z3.Z3_ast_vector_get(context, core.vector, i).value for i in range(len(core))}
    return [key for key, x in assumptions.items() if x.ast.value in found]


def answer_of(solver: z3.Solver, result: z3.CheckSatResult) -> SolverAnswer:
    reason = solver.reason_unknown() if result == z3.unknown else ""
    return {"answer": str(result), "reason": reason, "steps": total_steps(solver)}


def model_integers(model: z3.ModelRef) -> list[int]:
    """The numerals in the values of all constants and functions."""
    todo, seen, found = [model[symbol] for symbol in model.decls()], set[int](), set[int]()
    for part in todo:
        if isinstance(part, z3.FuncInterp):
            *entries, default = part.as_list()
            todo += [default, *(x for entry in entries for x in entry)]
        elif z3.is_int_value(part):
            found.add(part.as_long())
        elif z3.is_app(part) and part.get_id() not in seen:
            seen.add(part.get_id())
            todo += part.children()
    return sorted(found)


def total_steps(solver: z3.Solver) -> int:
    """The total number of steps in the solver's context."""
    statistics = solver.statistics()
    entries = (statistics[i] for i in reversed(range(len(statistics))))  # it is among the last
    return next((int(value) for key, value in entries if key == "rlimit count"), 0)
