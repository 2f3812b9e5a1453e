"""The SAT solver of the search for lemmas.

A search asks thousands of easy queries. Glucose answers them in this process, about five times as fast as a worker with
Z3. Its answers only select candidates, so no proof depends on it.
"""

from collections.abc import Sequence

from pysat.solvers import Glucose4  # type: ignore[import-untyped]

from quorate.prove.solver.grounding import Circuit

_PROPAGATIONS = 10_000_000  # for one query, about two seconds; the prover decides the goals that need more
_SECONDS_PER_PROPAGATION = 2e-7
_WHILE_MINIMIZING = _PROPAGATIONS // 20


class SatSolver:
    """An incremental solver for the literals of a growing circuit."""

    def __init__(self, circuit: Circuit) -> None:
        self._circuit, self._solver, self._given = circuit, Glucose4(), 0

    def close(self) -> None:
        self._solver.delete()

    @property
    def work_seconds(self) -> float:
        """The work of all queries so far, as an estimate of their time."""
        return float(self._solver.accum_stats()["propagations"] * _SECONDS_PER_PROPAGATION)

    def is_satisfiable(self, assumptions: Sequence[int], limit: int = _PROPAGATIONS) -> bool | None:
        """Whether the literals can be true together; None if that is not decided within the limit."""
        self._circuit.add_defining_clauses(assumptions)
        self._solver.append_formula(self._circuit.clauses[self._given :])
        self._given = len(self._circuit.clauses)
        self._solver.prop_budget(limit)
        answer: bool | None = self._solver.solve_limited(assumptions, expect_interrupt=True)  # or it handles SIGINT
        return answer

    def true_variables(self) -> frozenset[int]:
        """The model of the last query, which was satisfiable."""
        return frozenset(x for x in self._solver.get_model() if x > 0)

    def core(self) -> set[int]:
        """Some assumptions of the last query that contradict each other."""
        return set(self._solver.get_core() or ())

    def minimize_core(self, kept: Sequence[int], others: Sequence[int], core: set[int]) -> set[int]:
        """A core with fewer of the `others`, which are dropped one by one from the last. It may use all `kept` ones."""
        for x in reversed(others):
            rest = [y for y in others if y in core and y != x]
            if x in core and self.is_satisfiable([*kept, *rest], _WHILE_MINIMIZING) is False:
                core = self.core()
        return core
