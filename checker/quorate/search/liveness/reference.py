"""The reference for fair runs: it evaluates all formulas with the interpreter, on the interpreter's state graph."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from math import inf

from quorate.interpret.closures import Env
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.search.liveness.fair_runs import RunPattern, find_fair_run, path_to_dead_end, shortest_path
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.queries import FoundRun, RunQuery, TruncatedRun, UndefinedFormula
from quorate.search.liveness.state_space import build_state_space
from quorate.search.liveness.truncated_runs import truncated_runs
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget


class ReferenceRuns:
    """The fair runs of an instance. Raises the same exceptions as `build_state_space`."""

    def __init__(self, fair_steps: FairSteps, budget: Budget, progress: OnProgress = None, most: float = inf) -> None:
        self._interpreter = fair_steps.interpreter
        self._budget = budget
        self._space = build_state_space(fair_steps, budget, progress, most)
        self._within = self._space.graph.without_cut_groups()
        self.notes: tuple[str, ...] = ()
        self.states = len(self._space.states)
        self._evaluate_assumptions()

    def _evaluate_assumptions(self) -> None:
        """Raise UndefinedFormula if an assumption is undefined in some state, whichever states a query will look at."""
        spec = self._interpreter.spec
        for property_ in spec.liveness:
            if not all(map(Analysis(spec).is_total, property_.assumed)):
                holds = self._predicate(property_.assumed, {})
                for number in range(self.states):
                    holds(number)

    def find(self, query: RunQuery) -> FoundRun | None:
        run = next(self._matching_runs(query), None)
        property_ = query.property_
        if run is not None and query.clause is not None:
            analysis = Analysis(self._interpreter.spec)
            for clause in property_.clauses:  # a violation must not hide that another clause or choice is undefined
                if not analysis.is_total(clause.premise, clause.goal, *(b.domain for b in clause.binders)):
                    list(self._matching_runs(replace(query, clause=clause)))
        return run

    def _matching_runs(self, query: RunQuery) -> Iterator[FoundRun]:
        """Yield a run that the query describes, for each choice of names that has one."""
        graph = self._within if query.within_bounds else self._space.graph
        for names, valuation_states, wanted in self._run_patterns(query):
            run = find_fair_run(graph, self._space.initial.intersection(valuation_states), valuation_states, wanted)
            if run is not None:
                yield FoundRun(self._states_on_path(run.states), run.loop_from, names)

    def dead_end(self, query: RunQuery) -> Sequence[State] | None:
        space = self._space
        needed = {n for n, action in enumerate(self._interpreter.spec.actions) if action.qualified in query.needed}

        def is_candidate(state: int) -> bool:
            enabled = {step.action for step in space.graph.steps[state]}.union(space.bounded.get(state, ()))
            return not needed or not needed.isdisjoint(enabled)

        is_assumed = self._predicate(query.property_.assumed, {})
        ways_out = space.graph.without_unfair_steps(is_assumed) if needed else space.graph
        for _, valuation_states, wanted in self._run_patterns(query):
            open_ = (state for state, actions in space.bounded.items() if actions - wanted.excluded and not needed)
            initial = space.initial.intersection(valuation_states)
            if path := path_to_dead_end(space.graph, initial, valuation_states, wanted, open_, is_candidate, ways_out):
                return self._states_on_path(path)
        return None

    def truncated_runs(self, property_: ir.Liveness) -> Iterator[TruncatedRun]:
        space = self._space
        for clause in property_.clauses:
            for names, valuation_states, wanted in self._run_patterns(RunQuery(property_, clause)):
                for passes, path in truncated_runs(
                    space.graph, space.initial.intersection(valuation_states), valuation_states, wanted, space.bounded
                ):
                    yield TruncatedRun(clause, names, passes, self._states_on_path(path))

    def _run_patterns(self, query: RunQuery) -> Iterator[tuple[Env, Sequence[int], RunPattern]]:
        """Yield each choice of names, with the states of its valuation and the pattern of the runs to look for."""
        actions = enumerate(self._interpreter.spec.actions)
        excluded = frozenset(number for number, action in actions if action.qualified in query.property_.excluded)
        assumed = self._predicate(query.property_.assumed, {})
        for names, valuation_states in self._name_choices(query.clause):
            self._budget.check()
            wanted = RunPattern(*self._violation_conditions(query.clause, names), assumed, excluded)
            if query.clause is not None and query.clause.form == "eventually always":
                wanted = replace(wanted, during=lambda _: True, again=wanted.during)
            yield names, valuation_states, wanted

    def _states_on_path(self, path: Sequence[int]) -> tuple[State, ...]:
        return tuple(self._space.states[number] for number in path)

    def has_true_premise(self, clause: ir.LeadsTo) -> bool:
        return any(
            any(map(self._violation_conditions(clause, names)[0], valuation_states))
            for names, valuation_states in self._name_choices(clause)
        )

    def bound_disables_fair_step(self) -> bool:
        return self._within.enabled != self._space.graph.enabled

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        for names, valuation_states in self._name_choices(clause):
            begin, during = self._violation_conditions(clause, names)
            if not self._space.bounded.keys().isdisjoint(
                self._space.graph.reachable_states(filter(begin, valuation_states), during)
            ):
                return True
        return False

    def close(self) -> None:
        pass

    def _name_choices(self, clause: ir.LeadsTo | None) -> Iterator[tuple[Env, Sequence[int]]]:
        """Yield all values of the names that a clause binds, with the states of their valuation."""
        for valuation_states in self._space.states_by_valuation:
            if valuation_states:
                binders = () if clause is None else clause.binders
                try:
                    choices = [*bindings(self._interpreter, binders, self._space.states[valuation_states[0]], {})]
                except EvaluationError as error:
                    raise UndefinedFormula(self._path_to(valuation_states[0]), error) from None
                yield from ((names, valuation_states) for names in choices)

    def _violation_conditions(
        self, clause: ir.LeadsTo | None, names: Env
    ) -> tuple[Callable[[int], bool], Callable[[int], bool]]:
        """Return the conditions for the first state of a violation, and for all states from there on."""
        if clause is None:
            return (lambda _: True), (lambda _: True)
        goal = self._predicate((clause.goal,), names)
        if clause.premise is None:
            return self._space.initial.__contains__, lambda number: not goal(number)
        return self._predicate((clause.premise,), names), lambda number: not goal(number)

    def _predicate(self, clauses: Sequence[ir.Expr], names: Env) -> Callable[[int], bool]:
        """Return the conjunction of the clauses as a predicate on the numbers of states."""
        holds = self._interpreter.predicate(clauses, names)

        def of_number(number: int) -> bool:
            try:
                return holds(self._space.states[number])
            except EvaluationError as error:
                raise UndefinedFormula(self._path_to(number), error) from None

        return of_number

    def _path_to(self, number: int) -> tuple[State, ...]:
        initial = self._space.initial
        path = shortest_path(self._space.graph, initial, RunPattern(initial.__contains__, lambda _: True), {number})
        return self._states_on_path(path)
