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
from quorate.search.liveness.fair_runs import Wanted, fair_run, shortest
from quorate.search.liveness.fair_steps import FairSteps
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
            if not all(map(Analysis(spec).total, property_.assumed)):
                holds = self._predicate(property_.assumed, {})
                for number in range(self.states):
                    holds(number)

    def find(self, question: Question) -> FoundRun | None:
        found, property_ = next(self._runs(question), None), question.property_
        if found is not None and question.clause is not None:
            analysis = Analysis(self._interpreter.spec)
            for clause in property_.clauses:  # a violation must not hide that another clause or choice is undefined
                if not analysis.total(clause.premise, clause.goal, *(b.domain for b in clause.binders)):
                    list(self._runs(replace(question, clause=clause)))
        return found

    def _runs(self, question: Question) -> Iterator[FoundRun]:
        """A run for each choice of names that has one."""
        graph = self._within if question.within_bounds else self._space.graph
        excluded = {
            n for n, a in enumerate(self._interpreter.spec.actions) if a.qualified in question.property_.excluded
        }
        assumed = self._predicate(question.property_.assumed, {})
        for names, world in self._choices(question.clause):
            self._budget.check()
            wanted = Wanted(*self._violation(question.clause, names), assumed, frozenset(excluded))
            if question.clause is not None and question.clause.form == "eventually always":
                wanted = replace(wanted, during=lambda _: True, again=wanted.during)
            run = fair_run(graph, self._space.initial.intersection(world), world, wanted)
            if run is not None:
                yield FoundRun(tuple(self._space.states[number] for number in run.states), run.loop_from, names)

    def leads(self, property_: ir.Liveness) -> Iterator[Lead]:
        return iter(())

    def begins(self, clause: ir.LeadsTo) -> bool:
        return any(any(map(self._violation(clause, names)[0], world)) for names, world in self._choices(clause))

    def limited(self) -> bool:
        return self._within.enabled != self._space.graph.enabled

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        for names, world in self._choices(clause):
            begin, during = self._violation(clause, names)
            if not self._space.bounded.isdisjoint(self._space.graph.reached(filter(begin, world), during)):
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
        return tuple(self._space.states[each] for each in path)
