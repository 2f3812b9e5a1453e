"""The reference for fair runs: it evaluates all formulas with the interpreter, on the interpreter's state graph."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from math import inf

from quorate.interpret.closures import Env
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.search.liveness.fair_runs import Wanted, dead_end, fair_run, shortest
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.leads import leads
from quorate.search.liveness.questions import FoundRun, Lead, Question, Undefined
from quorate.search.liveness.state_space import state_space
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget


class ReferenceRuns:
    """The fair runs of an instance. Raises the same exceptions as `state_space`."""

    def __init__(self, fair_steps: FairSteps, budget: Budget, progress: OnProgress = None, most: float = inf) -> None:
        self._interpreter, self._budget = fair_steps.interpreter, budget
        self._space = state_space(fair_steps, budget, progress, most)
        self._within = self._space.graph.within_bounds()
        self.notes: tuple[str, ...] = ()
        self.states = len(self._space.states)
        self._evaluate_assumptions()

    def _evaluate_assumptions(self) -> None:
        """Raise Undefined if an assumption is undefined in some state, whichever states a question will look at."""
        spec = self._interpreter.spec
        for property_ in spec.liveness:
            if not all(map(Analysis(spec).is_total, property_.assumed)):
                holds = self._predicate(property_.assumed, {})
                for number in range(self.states):
                    holds(number)

    def find(self, question: Question) -> FoundRun | None:
        found, property_ = next(self._runs(question), None), question.property_
        if found is not None and question.clause is not None:
            analysis = Analysis(self._interpreter.spec)
            for clause in property_.clauses:  # a violation must not hide that another clause or choice is undefined
                if not analysis.is_total(clause.premise, clause.goal, *(b.domain for b in clause.binders)):
                    list(self._runs(replace(question, clause=clause)))
        return found

    def _runs(self, question: Question) -> Iterator[FoundRun]:
        """A run for each choice of names that has one."""
        graph = self._within if question.within_bounds else self._space.graph
        for names, world, wanted in self._wanted(question):
            run = fair_run(graph, self._space.initial.intersection(world), world, wanted)
            if run is not None:
                yield FoundRun(self._states(run.states), run.loop_from, names)

    def dead_end(self, question: Question) -> Sequence[State] | None:
        space = self._space
        for _, world, wanted in self._wanted(question):
            open_ = (state for state, actions in space.bounded.items() if actions - wanted.excluded)
            if path := dead_end(space.graph, space.initial.intersection(world), world, wanted, open_):
                return self._states(path)
        return None

    def leads(self, property_: ir.Liveness) -> Iterator[Lead]:
        space = self._space
        for clause in property_.clauses:
            for names, world, wanted in self._wanted(Question(property_, clause)):
                for passes, path in leads(space.graph, space.initial.intersection(world), world, wanted, space.bounded):
                    yield Lead(clause, names, passes, self._states(path))

    def _wanted(self, question: Question) -> Iterator[tuple[Env, Sequence[int], Wanted]]:
        """For each choice of names, the states of its world, and the runs to look for."""
        actions = enumerate(self._interpreter.spec.actions)
        excluded = frozenset(number for number, action in actions if action.qualified in question.property_.excluded)
        assumed = self._predicate(question.property_.assumed, {})
        for names, world in self._choices(question.clause):
            self._budget.check()
            wanted = Wanted(*self._violation(question.clause, names), assumed, excluded)
            if question.clause is not None and question.clause.form == "eventually always":
                wanted = replace(wanted, during=lambda _: True, again=wanted.during)
            yield names, world, wanted

    def _states(self, path: Sequence[int]) -> tuple[State, ...]:
        return tuple(self._space.states[number] for number in path)

    def begins(self, clause: ir.LeadsTo) -> bool:
        return any(any(map(self._violation(clause, names)[0], world)) for names, world in self._choices(clause))

    def limited(self) -> bool:
        return self._within.enabled != self._space.graph.enabled

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        for names, world in self._choices(clause):
            begin, during = self._violation(clause, names)
            if not self._space.bounded.keys().isdisjoint(self._space.graph.reached(filter(begin, world), during)):
                return True
        return False

    def close(self) -> None:
        pass

    def _choices(self, clause: ir.LeadsTo | None) -> Iterator[tuple[Env, Sequence[int]]]:
        """All values of the names that a clause binds, with the states of their world."""
        for world in self._space.worlds:
            if world:
                binders = () if clause is None else clause.binders
                try:
                    found = [*bindings(self._interpreter, binders, self._space.states[world[0]], {})]
                except EvaluationError as error:
                    raise Undefined(self._path_to(world[0]), error) from None
                yield from ((names, world) for names in found)

    def _violation(self, clause: ir.LeadsTo | None, names: Env) -> tuple[Callable[[int], bool], Callable[[int], bool]]:
        """The conditions for the first state of a violation, and for all states from there on."""
        if clause is None:
            return (lambda _: True), (lambda _: True)
        goal = self._predicate((clause.goal,), names)
        if clause.premise is None:
            return self._space.initial.__contains__, lambda number: not goal(number)
        return self._predicate((clause.premise,), names), lambda number: not goal(number)

    def _predicate(self, clauses: Sequence[ir.Expr], names: Env) -> Callable[[int], bool]:
        """The conjunction of the clauses as a predicate on the numbers of states."""
        holds = self._interpreter.predicate(clauses, names)

        def of_number(number: int) -> bool:
            try:
                return holds(self._space.states[number])
            except EvaluationError as error:
                raise Undefined(self._path_to(number), error) from None

        return of_number

    def _path_to(self, number: int) -> tuple[State, ...]:
        initial = self._space.initial
        path = shortest(self._space.graph, initial, Wanted(initial.__contains__, lambda _: True), {number})
        return self._states(path)
