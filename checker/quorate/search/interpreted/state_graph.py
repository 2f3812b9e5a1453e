"""The state graph of a small instance, for drawing: all states, all labelled steps, and the violations in each state.

Unlike a search, it keeps every step, so it is only for small state spaces.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from quorate.interpret.evaluation_errors import EvaluationError, guard_recursion
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.replay import TraceWriter
from quorate.language import ir
from quorate.language.passes.claims import without_liveness
from quorate.search.answer import TooManyStates
from quorate.search.interpreted.history_errors import search_interpreter
from quorate.search.problem import Goal, Options, problem
from quorate.search.progress import OnProgress, Progress
from quorate.verdict import Edge, StateGraph


def state_graph(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    most: int,
    options: Options | None = None,
    progress: OnProgress = None,
) -> StateGraph:
    """Return the states in breadth-first order, with all steps between them.

    The options `depth` and `deadlock` apply. Raises TooManyStates if there are more than `most` states, and SpecError
    if the instance cannot be explored.
    """
    options = options or Options()
    with guard_recursion(spec):
        search_problem = problem(search_interpreter(without_liveness(spec), decl, options)[0], options)
        goals = tuple(goal for goal in search_problem.goals if goal.is_violation)
        return _GraphBuilder(
            search_problem.interpreter, goals, search_problem.deadlock, most, options.depth, progress
        ).build()


@dataclass
class _GraphBuilder:
    """Builds the graph. `numbers` has the number of each state, `violated` the properties violated in each state."""

    interpreter: Interpreter
    goals: tuple[Goal, ...]
    deadlock: bool
    max_states: int
    depth: int | None
    progress: OnProgress
    numbers: dict[State, int] = field(default_factory=dict)
    states: list[State] = field(default_factory=list)
    depths: list[int] = field(default_factory=list)
    violated: list[set[str]] = field(default_factory=list)
    edges: dict[Edge, None] = field(default_factory=dict)
    unexplored: set[int] = field(default_factory=set)

    def build(self) -> StateGraph:
        for state in self.interpreter.initial():
            self.add_state(state, 0)
        initial = len(self.numbers)
        writers: dict[int, TraceWriter] = {}
        for state in self.states:  # grows during the loop
            valuation = self.interpreter.valuation_index(state)
            if valuation not in writers:
                writers[valuation] = TraceWriter(self.interpreter, state)
            number = self.numbers[state]
            if self.depth is not None and self.depths[number] >= self.depth:
                self.unexplored.add(number)
                continue
            self.expand(state, number, writers[valuation])
        shown = tuple(writers[self.interpreter.valuation_index(s)].show_state(s) for s in self.states)
        variables = next(iter(writers.values())).variables
        return StateGraph(
            spec=self.interpreter.spec.name,
            instance=self.interpreter.instance.decl.name,
            variables=variables,
            states=shown,
            depths=tuple(self.depths),
            initial=initial,
            edges=tuple(self.edges),
            violated=tuple(tuple(sorted(names)) for names in self.violated),
            unexplored=frozenset(self.unexplored),
        )

    def add_state(self, state: State, depth: int) -> int:
        """Return the number of a state; a new state gets the next number."""
        number = self.numbers.get(state)
        if number is None:
            if len(self.numbers) >= self.max_states:
                raise TooManyStates(len(self.numbers))
            number = self.numbers[state] = len(self.numbers)
            self.states.append(state)
            self.depths.append(depth)
            self.violated.append(self.violated_in_state(state))
            if self.progress is not None and number % 64 == 0:
                self.progress(Progress(number, len(self.edges), depth, 0, 0.0))
        return number

    def expand(self, state: State, source: int, writer: TraceWriter) -> None:
        for taken in self.interpreter.steps(state):
            if isinstance(taken, EnabledStep):
                target = self.add_state(taken.state, self.depths[source] + 1)
                violated = self.violated_by_step(state, taken.state)
                self.edges.setdefault(Edge(source, target, writer.show_step(state, taken), violated))
            elif isinstance(taken, FailedStep):
                self.violated[source].add("undefined operation")
        if self.deadlock and self.interpreter.is_stuck(state) and not self.may_stop(state):
            self.violated[source].add("Deadlock")

    def may_stop(self, state: State) -> bool:
        try:
            return self.interpreter.may_stop(state)
        except EvaluationError:
            return False

    def violated_in_state(self, state: State) -> set[str]:
        return {goal.name for goal in self.goals if goal.kind != "step" and not self.holds(goal, state)}

    def violated_by_step(self, before: State, after: State) -> tuple[str, ...]:
        return tuple(goal.name for goal in self.goals if goal.kind == "step" and not self.holds(goal, after, before))

    def holds(self, goal: Goal, state: State, old: State | None = None) -> bool:
        """Return whether a property holds. A property that is undefined in a state does not hold there."""
        try:
            return self.interpreter.holds(goal.clauses, state, old)
        except EvaluationError:
            return False
