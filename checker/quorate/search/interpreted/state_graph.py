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
from quorate.search.interpreted.history_errors import interpreter_of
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
    """The states in breadth-first order, with all steps between them.

    The options `depth` and `deadlock` apply. Raises TooManyStates if there are more than `most` states, and SpecError
    if the instance cannot be explored.
    """
    options = options or Options()
    with guard_recursion(spec):
        question = problem(interpreter_of(without_liveness(spec), decl, options)[0], options)
        goals = tuple(goal for goal in question.goals if goal.is_violation)
        return _Walk(question.interpreter, goals, question.deadlock, most, options.depth, progress).graph()


@dataclass
class _Walk:
    """Builds the graph. `numbers` has the number of each state, `violated` the properties violated in each state."""

    interpreter: Interpreter
    goals: tuple[Goal, ...]
    deadlock: bool
    most: int
    depth: int | None
    progress: OnProgress
    numbers: dict[State, int] = field(default_factory=dict)
    states: list[State] = field(default_factory=list)
    depths: list[int] = field(default_factory=list)
    violated: list[set[str]] = field(default_factory=list)
    edges: dict[Edge, None] = field(default_factory=dict)
    unexplored: set[int] = field(default_factory=set)

    def graph(self) -> StateGraph:
        for state in self.interpreter.initial():
            self.add(state, 0)
        initial = len(self.numbers)
        writers: dict[int, TraceWriter] = {}
        for state in self.states:  # grows during the loop
            world = self.interpreter.valuation_index(state)
            if world not in writers:
                writers[world] = TraceWriter(self.interpreter, state)
            at = self.numbers[state]
            if self.depth is not None and self.depths[at] >= self.depth:
                self.unexplored.add(at)
                continue
            self.expand(state, at, writers[world])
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

    def add(self, state: State, depth: int) -> int:
        """The number of a state; a new state gets the next number."""
        known = self.numbers.get(state)
        if known is None:
            if len(self.numbers) >= self.most:
                raise TooManyStates(len(self.numbers))
            known = self.numbers[state] = len(self.numbers)
            self.states.append(state)
            self.depths.append(depth)
            self.violated.append(self.broken(state))
            if self.progress is not None and known % 64 == 0:
                self.progress(Progress(known, len(self.edges), depth, 0, 0.0))
        return known

    def expand(self, state: State, at: int, writer: TraceWriter) -> None:
        for taken in self.interpreter.steps(state):
            if isinstance(taken, EnabledStep):
                to = self.add(taken.state, self.depths[at] + 1)
                broken = self.broken_by(state, taken.state)
                self.edges.setdefault(Edge(at, to, writer.show_step(state, taken), broken))
            elif isinstance(taken, FailedStep):
                self.violated[at].add("undefined operation")
        if self.deadlock and self.interpreter.is_stuck(state) and not self.may_stop(state):
            self.violated[at].add("Deadlock")

    def may_stop(self, state: State) -> bool:
        try:
            return self.interpreter.may_stop(state)
        except EvaluationError:
            return False

    def broken(self, state: State) -> set[str]:
        return {goal.name for goal in self.goals if goal.kind != "step" and not self.holds(goal, state)}

    def broken_by(self, before: State, after: State) -> tuple[str, ...]:
        return tuple(goal.name for goal in self.goals if goal.kind == "step" and not self.holds(goal, after, before))

    def holds(self, goal: Goal, state: State, old: State | None = None) -> bool:
        """Whether a property holds. A property that is undefined in a state does not hold there."""
        try:
            return self.interpreter.holds(goal.clauses, state, old)
        except EvaluationError:
            return False
