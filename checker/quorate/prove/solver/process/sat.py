"""The SAT solvers for finite scopes: that of Z3, and CryptoMiniSat where it is installed."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from contextlib import suppress

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.process.requests import SolverAnswer
from quorate.prove.solver.process.z3_answers import answer_of

_SIMPLIFICATIONS = ("elim_vars", "probing", "asymm_branch", "subsumption", "scc")
"""These passes over all clauses take longer than they save, because each SAT query uses only a few of the clauses."""

_STEPS_PER_CONFLICT = 250


class SatSolver(ABC):
    """An incremental SAT solver: clauses are added in batches and solved under assumptions."""

    @abstractmethod
    def add(self, clauses: Sequence[Sequence[int]]) -> SolverAnswer: ...

    @abstractmethod
    def check(self, assumptions: list[int], steps: int) -> SolverAnswer:
        """Whether the assumptions can be true together, with the `steps` of all queries so far."""

    @abstractmethod
    def core(self, assumptions: list[int]) -> list[int]:
        """The assumptions that are in the unsat core of the last query."""

    @abstractmethod
    def model(self, variables: list[int]) -> list[int]:
        """The variables that are true in the model of the last query."""

    def solve(
        self, assumptions: list[int], steps: int, smallest: bool, kept: list[int], model: list[int]
    ) -> SolverAnswer:
        """Whether the assumptions can be true together: an unsat core, or the values of the variables `model`.

        With `smallest`, the answer also has a core that is minimized with limited work. It always contains `kept`.
        """
        answer = self.check(assumptions, steps)
        if answer["answer"] == "unsat":
            core = self.core(assumptions)
            answer |= {"core": core, "smallest": self.minimized(core, steps, kept) if smallest else core}
        elif answer["answer"] == "sat":
            answer["model"] = self.model(model)
        return answer

    def minimized(self, core: list[int], steps: int, kept: list[int]) -> list[int]:
        """A smaller core: drops assumptions one by one, starting with the last, while the rest is contradictory."""
        others = [x for x in core if x not in kept]
        for x in reversed(others):
            rest = [y for y in others if y != x]
            if x in others and self.check([*kept, *rest], steps // 20)["answer"] == "unsat":
                others = self.core(rest)
        return [*kept, *others]

    def shrink(self, assumptions: list[int], facts: list[int], steps: int, model: list[int]) -> SolverAnswer:
        """A model of the assumptions in which few facts are true. Facts are made false one by one where possible."""
        answer = self.check(assumptions, steps)
        if answer["answer"] != "sat":
            return {"answer": "unknown", "reason": "no model"}
        true = self.model(model)
        fixed = list(assumptions)
        last = answer["steps"] + steps
        for fact in facts:
            if fact in true and answer["steps"] < last:
                answer = self.check([*fixed, -fact], steps)
                if answer["answer"] == "sat":
                    true = self.model(model)
                else:
                    continue
            fixed.append(-fact)
        return {"answer": "sat", "model": true, "steps": answer["steps"]}


class Z3Sat(SatSolver):
    def __init__(self, context: z3.Context) -> None:
        for name in _SIMPLIFICATIONS:
            z3.set_param(f"sat.{name}", False)
        self.context = context.ref()
        logic = z3.to_symbol("QF_FD", context)  # `z3.SolverFor` would create another context for this name
        self.solver = z3.Solver(z3.Z3_mk_solver_for_logic(self.context, logic), context)
        self.literals: dict[int, z3.BoolRef] = {}

    def literal(self, number: int) -> z3.BoolRef:
        if number not in self.literals:
            variable = z3.Bool(f"b{abs(number)}", self.solver.ctx)
            self.literals[number] = variable if number > 0 else z3.Not(variable)
        return self.literals[number]

    def add(self, clauses: Sequence[Sequence[int]]) -> SolverAnswer:
        names = sorted({abs(x) for clause in clauses for x in clause})
        declarations = [f"(declare-const b{name} Bool)" for name in names]
        texts = [" ".join(f"b{x}" if x > 0 else f"(not b{-x})" for x in clause) for clause in clauses]
        conjunction = " ".join(f"(or {text})" for text in texts)
        text = "\n".join([*declarations, f"(assert (and true {conjunction}))"])
        self.solver.add(z3.parse_smt2_string(text, ctx=self.solver.ctx))
        return {"answer": "added"}

    def check(self, assumptions: list[int], steps: int) -> SolverAnswer:
        """It uses the C interface, because Python's checks of sorts take longer than solving."""
        self.solver.set("rlimit", steps)
        array = (z3.Ast * len(assumptions))(*(self.literal(x).ast for x in assumptions))
        result = z3.Z3_solver_check_assumptions(self.context, self.solver.solver, len(array), array)
        return answer_of(self.solver, z3.CheckSatResult(result))

    def core(self, assumptions: list[int]) -> list[int]:
        core = self.solver.unsat_core()
        found = {z3.Z3_ast_vector_get(self.context, core.vector, i).value for i in range(len(core))}
        return [x for x in assumptions if self.literal(x).ast.value in found]

    def model(self, variables: list[int]) -> list[int]:
        if not variables:
            return []
        model, true = self.solver.model(), z3.BoolVal(True, self.solver.ctx)

        def is_true(x: int) -> bool:
            symbol = z3.Z3_get_app_decl(self.context, self.literal(x).ast)
            return bool(z3.Z3_model_get_const_interp(self.context, model.model, symbol).value == true.ast.value)

        return list(filter(is_true, variables))


class CryptoMiniSat(SatSolver):
    """Its limit is a number of conflicts. It does not report them, so only undecided queries count as steps."""

    def __init__(self) -> None:
        """Raises ImportError."""
        from pycryptosat import Solver  # type: ignore[import-not-found]

        self.solver = Solver()
        self.values: Sequence[bool | None] = ()
        self.taken = 0

    def add(self, clauses: Sequence[Sequence[int]]) -> SolverAnswer:
        self.solver.add_clauses(clauses)
        return {"answer": "added"}

    def check(self, assumptions: list[int], steps: int) -> SolverAnswer:
        if (last := max(map(abs, assumptions), default=0)) > self.solver.nb_vars():
            self.solver.add_clause([last, -last])  # only a clause declares variables
        result, self.values = self.solver.solve(assumptions, confl_limit=1 + steps // _STEPS_PER_CONFLICT)
        if result is None:
            self.taken += steps
            return {"answer": "unknown", "reason": "too many conflicts", "steps": self.taken}
        return {"answer": "sat" if result else "unsat", "steps": self.taken}

    def core(self, assumptions: list[int]) -> list[int]:
        conflict = set(self.solver.get_conflict())
        return [x for x in assumptions if -x in conflict]

    def model(self, variables: list[int]) -> list[int]:
        return [x for x in variables if x < len(self.values) and self.values[x]]


def sat_solver(fastest: bool) -> SatSolver:
    """The `fastest` solver that is installed, or else the one that all installations have."""
    if fastest:
        with suppress(ImportError):
            return CryptoMiniSat()
    return Z3Sat(z3.Context())  # Z3 counts steps for each context, so workers in one process must not share one
