"""The solver process: reads one request per line from standard input, and writes one answer per line.

The parent can kill it at any time and send its data again to a new process. Run as `python -m`.
"""

import json
import os
import re
import sys
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import cached_property
from tempfile import TemporaryFile
from typing import assert_never

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.process.incremental import IncrementalSolver
from quorate.prove.solver.process.requests import Prove, Recheck, Request, SolverAnswer
from quorate.prove.solver.process.z3_answers import answer_of, check_assuming, keys_in_core, model_integers, total_steps
from quorate.support.host import thread_time
from quorate.support.processes import READY, collect_garbage_rarely

_SHALLOW, _DEEP = (2.0, 7.0), (10.0, 20.0)
"""The lengths of chains of quantifier instances after which Z3 postpones an instance, and after which it drops one.

Lemmas about logs produce new terms without end. With `_DEEP`, its default, Z3 builds thousands before a conflict.
"""

_MORE_TRIGGERS = 4
"""The number of triggers with several terms that a thorough query adds to those that Z3 chooses by default."""

_SIMPLIFICATIONS = ("elim_vars", "probing", "asymm_branch", "subsumption", "scc")
"""These passes over all clauses take longer than they save, because each SAT query uses only a few of the clauses."""

_CVC5_STEP = 20
"""The steps of Z3 that take about as long as one of cvc5."""

_INSTANCES = re.compile(r"\[quantifier_instances\] +k!(\d+) : +(\d+)")
"""A row of Z3's statistics: the line of a quantifier in the input, and the number of its instances."""


class Prover:
    """Solver queries for every size. Each query has a solver of its own, unless it is `incremental`.

    Queries of the same batch share a context, which only saves the time to create one and to build equal terms.
    """

    def __init__(self) -> None:
        self.context: z3.Context | None = None
        self.shared: IncrementalSolver | None = None
        self.steps_taken = 0
        """The total number of solver steps in this context."""

    def prove(self, request: Prove) -> SolverAnswer:
        """Check whether the assertions contradict each other. If so, `used` names those that do."""
        if not request.get("statistics"):
            return self.check(request)
        with _capture_quantifier_statistics() as printed:
            answer = self.check(request)
        first = request["declarations"].count("\n") + 3
        instances = [0] * len(request["assertions"])
        for line, count in (map(int, row) for row in _INSTANCES.findall("".join(printed))):
            if 0 <= (i := line - first) < len(instances):
                instances[i] += count
        return answer | {"instances": instances}

    def check(self, request: Prove) -> SolverAnswer:
        if request["fresh"] or self.context is None:
            self.context, self.shared, self.steps_taken = z3.Context(), None, 0
        eager, lazy = _SHALLOW if request.get("shallow") else _DEEP
        z3.set_param("smt.qi.eager_threshold", eager, "smt.qi.lazy_threshold", lazy)  # no effect as solver options
        more = _MORE_TRIGGERS if request.get("thorough") else 0
        z3.set_param("pi.max_multi_patterns", more, "smt.qi.max_multi_patterns", more)
        answer = (
            self._check_in_shared_solver(request) if request.get("incremental") else self._check_in_new_solver(request)
        )
        before, self.steps_taken = self.steps_taken, answer["steps"]
        answer["steps"] -= before
        return answer

    def _check_in_shared_solver(self, request: Prove) -> SolverAnswer:
        if self.shared is None or self.shared.options != request["options"]:
            self.shared = IncrementalSolver(self.context, request["options"])
        return self.shared.check(request)

    def _check_in_new_solver(self, request: Prove) -> SolverAnswer:
        solver = z3.SimpleSolver(ctx=self.context) if request["simple"] else z3.Solver(ctx=self.context)
        solver.set(rlimit=request["steps"], **request["options"])
        assertions = request["assertions"]
        named = [f"(assert (! {formula} :named |core {i}|))" for i, (_, formula) in enumerate(assertions)]
        solver.from_string("\n".join(["(set-option :produce-unsat-cores true)", request["declarations"], *named]))
        result = solver.check()
        answer = answer_of(solver, result)
        if result == z3.unsat:
            used = (int(name.removeprefix("core ")) for name in _names_in_core(solver))
            answer["used"] = sorted({assertions[i][0] for i in used})
        elif result == z3.sat and request.get("integers"):
            answer["integers"] = model_integers(solver.model())
        return answer


@contextmanager
def _capture_quantifier_statistics() -> Iterator[list[str]]:
    """Gets the statistics of quantifiers, which Z3 offers only by printing them to stderr when a solver is deleted."""
    printed: list[str] = []
    with TemporaryFile() as file:
        stderr = os.dup(2)
        os.dup2(file.fileno(), 2)
        z3.set_param("smt.qi.profile", True)
        try:
            yield printed
        finally:
            z3.set_param("smt.qi.profile", False)
            os.dup2(stderr, 2)
            os.close(stderr)
        file.seek(0)
        printed.append(file.read().decode(errors="replace"))


def _names_in_core(solver: z3.Solver) -> Iterator[str]:
    """The names in the unsat core, through the C interface: Python's objects take as long as an easy query."""
    context, core = solver.ctx.ref(), solver.unsat_core()
    for i in range(len(core)):
        symbol = z3.Z3_get_app_decl(context, z3.Z3_ast_vector_get(context, core.vector, i))
        yield z3.Z3_get_symbol_string(context, z3.Z3_get_decl_name(context, symbol))


def run_cvc5(request: Recheck) -> SolverAnswer:
    """The answer of cvc5. It is `unsat` only if cvc5 prints nothing else, such as an error."""
    import cvc5  # type: ignore[import-untyped]

    solver = cvc5.Solver(cvc5.TermManager())
    solver.setOption("rlimit-per", str(max(1, request["steps"] // _CVC5_STEP)))
    solver.setOption("enum-inst", str(request["enumerate"]).lower())
    parser = cvc5.InputParser(solver)
    parser.setStringInput(cvc5.InputLanguage.SMT_LIB_2_6, request["text"], "obligation")
    symbols = parser.getSymbolManager()
    output = ""
    while not (command := parser.nextCommand()).isNull():
        output += command.invoke(solver, symbols)
    return {"answer": output.strip()}


class SatSolver:
    """An incremental SAT solver: clauses are added in batches and solved under assumptions."""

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

    def add_clauses(self, clauses: Sequence[Sequence[int]]) -> SolverAnswer:
        names = sorted({abs(x) for clause in clauses for x in clause})
        declarations = [f"(declare-const b{name} Bool)" for name in names]
        texts = [" ".join(f"b{x}" if x > 0 else f"(not b{-x})" for x in clause) for clause in clauses]
        conjunction = " ".join(f"(or {text})" for text in texts)
        text = "\n".join([*declarations, f"(assert (and true {conjunction}))"])
        self.solver.add(z3.parse_smt2_string(text, ctx=self.solver.ctx))
        return {"answer": "added"}

    def solve(self, assumptions: list[int], steps: int, smallest: bool, model: list[int]) -> SolverAnswer:
        """Whether the assumptions can be true together: an unsat core, or the values of the listed variables.

        With `smallest`, the answer also has a core that is minimized with limited work.
        """
        result = self.check(assumptions, steps)
        answer = answer_of(self.solver, result)
        if result == z3.unsat:
            core = self.unsat_core(assumptions)
            answer |= {"core": core, "smallest": self.minimize_core(core, steps) if smallest else core}
        elif result == z3.sat:
            answer["model"] = self.true_variables(model)
        return answer

    def check(self, assumptions: list[int], steps: int) -> z3.CheckSatResult:
        return check_assuming(self.solver, [self.literal(x) for x in assumptions], steps)

    def unsat_core(self, assumptions: list[int]) -> list[int]:
        return keys_in_core(self.solver, {x: self.literal(x) for x in assumptions})

    def true_variables(self, variables: list[int]) -> list[int]:
        """The variables that are true in the model."""
        if not variables:
            return []
        model, true = self.solver.model(), z3.BoolVal(True, self.solver.ctx)

        def is_true(x: int) -> bool:
            symbol = z3.Z3_get_app_decl(self.context, self.literal(x).ast)
            return bool(z3.Z3_model_get_const_interp(self.context, model.model, symbol).value == true.ast.value)

        return list(filter(is_true, variables))

    def minimize_core(self, core: list[int], steps: int) -> list[int]:
        """A smaller core: drops assumptions one by one, starting with the last, while the rest is contradictory."""
        for x in reversed(core):
            rest = [y for y in core if y != x]
            if x in core and self.check(rest, steps // 20) == z3.unsat:
                core = self.unsat_core(rest)
        return core

    def find_small_model(self, assumptions: list[int], facts: list[int], steps: int, model: list[int]) -> SolverAnswer:
        """A model of the assumptions in which few facts are true. Facts are made false one by one where possible."""
        if self.check(assumptions, steps) != z3.sat:
            return {"answer": "unknown", "reason": "no model"}
        true = self.true_variables(model)
        fixed = list(assumptions)
        last = total_steps(self.solver) + steps
        for fact in facts:
            if fact in true and total_steps(self.solver) < last:
                if self.check([*fixed, -fact], steps) == z3.sat:
                    true = self.true_variables(model)
                else:
                    continue
            fixed.append(-fact)
        return {"answer": "sat", "model": true, "steps": total_steps(self.solver)}


class Solvers:
    """The solvers of one worker."""

    def __init__(self) -> None:
        self.prover = Prover()

    @cached_property
    def sat_solver(self) -> SatSolver:
        """The SAT solver. Z3 counts steps for each context, so workers in the same process must not share one."""
        return SatSolver(z3.Context())

    def handle_request(self, request: Request) -> SolverAnswer:
        """The answer to a request, with the CPU `seconds` that it took."""
        begin = thread_time()
        try:
            match request["op"]:
                case "prove":
                    answer = self.prover.prove(request)
                case "instantiate":
                    from quorate.prove.solver.instantiation.search import (
                        refute_by_instantiation,  # most proofs do not need it
                    )

                    answer = refute_by_instantiation(request, z3.Context())
                case "recheck":
                    answer = run_cvc5(request)
                case "clauses":
                    answer = self.sat_solver.add_clauses(request["clauses"])
                case "solve":
                    answer = self.sat_solver.solve(
                        request["assumptions"], request["steps"], request["smallest"], request["model"]
                    )
                case "shrink":
                    answer = self.sat_solver.find_small_model(
                        request["assumptions"], request["facts"], request["steps"], request["model"]
                    )
                case _:
                    assert_never(request)
        except z3.Z3Exception as error:
            answer = {"answer": "error", "reason": str(error)}
        return answer | {"seconds": thread_time() - begin}


def exit_when_parent_ends(parent: int) -> None:
    """End this process when its parent has ended. Otherwise a search would continue after the parent is killed."""
    while os.getppid() == parent:
        time.sleep(0.5)
    os._exit(1)


def main() -> None:
    collect_garbage_rarely()
    threading.Thread(target=exit_when_parent_ends, args=(os.getppid(),), daemon=True).start()
    z3.set_param("memory_max_size", 4000)
    solvers = Solvers()
    sys.stdout.write(READY)
    sys.stdout.flush()
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stderr.fileno())  # discard Z3's warnings, which are not read
    started: SolverAnswer = {"started": time.process_time()}  # the first answer contains it
    for line in sys.stdin:
        request = json.loads(line)
        if request["reset"]:
            solvers = Solvers()
        answer = solvers.handle_request(request) | started
        started = {}
        sys.stdout.write(json.dumps(answer) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
