"""The `Stepper` of a spec, which takes its steps with the interpreter."""

from collections.abc import Container, Iterator

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.expansion import Expansion
from quorate.interpret.interpreter import State
from quorate.interpret.replay import TraceWriter
from quorate.language.analyses.expressions import Analysis
from quorate.search.answer import DEADLOCK, ERROR
from quorate.search.problem import Problem
from quorate.verdict import ShownValue, Step, Variable


class SpecStepper:
    """Takes single steps of an instance. Its findings are the subjects of a problem."""

    def __init__(self, problem: Problem) -> None:
        self._problem, self._interpreter = problem, problem.interpreter
        self.goal_names = [goal.name for goal in problem.goals]
        self.action_count = len(self._interpreter.spec.actions)
        analysis = Analysis(self._interpreter.spec)
        self._partial = {i for i, goal in enumerate(problem.goals) if goal.is_partial(analysis)}
        self._of_states = [i for i, goal in enumerate(problem.goals) if goal.kind != "step"]
        self._of_steps = [i for i, goal in enumerate(problem.goals) if goal.kind == "step"]
        self._findings: dict[State, tuple[int, ...]] = {}
        self._writers: dict[int, TraceWriter] = {}

    def initial_states(self) -> Iterator[State]:
        return self._interpreter.initial()

    def is_within_constraints(self, state: State) -> bool:
        return self._interpreter.is_within_constraints(state)

    def successors(self, state: State) -> Expansion:
        return self._interpreter.expand(state)

    # --- findings -----------------------------------------------------------------------------------

    def state_findings(self, state: State, known: Container[int] = (), *, is_initial: bool) -> tuple[int, ...]:
        findings = self._findings.get(state)
        if findings is None:
            goals = self._open_goals(self._of_states, known)
            findings = self._findings[state] = tuple(self._problem.findings((state,), goals))
        return findings

    def step_findings(self, before: State, after: State, known: Container[int] = ()) -> Iterator[int]:
        return self._problem.findings((before, after), self._open_goals(self._of_steps, known))

    def cut_findings(self, before: State, after: State) -> Iterator[int]:
        return self._problem.cut_findings(before, after)

    def stuck_findings(self, state: State) -> list[int]:
        try:
            return [] if self._interpreter.may_stop(state) else [DEADLOCK]
        except EvaluationError:
            return [ERROR]

    def _open_goals(self, goals: list[int], known: Container[int]) -> list[int]:
        """Return the goals that can still give a new finding. One that is found may yet be undefined."""
        return [goal for goal in goals if goal not in known or goal in self._partial]

    # --- display ------------------------------------------------------------------------------------

    def show_variables(self, state: State) -> tuple[Variable, ...]:
        return self._writer(state).variables

    def show_state(self, state: State) -> tuple[ShownValue, ...]:
        return self._writer(state).show_state(state)

    def show_steps(self, state: State) -> Iterator[tuple[Step, State, list[int]]]:
        writer = self._writer(state)
        steps = ((writer.show_step(state, taken), taken.state) for taken in self._interpreter.enabled_steps(state))
        return ((step, after, [*self.step_findings(state, after)]) for step, after in dict.fromkeys(steps))

    def _writer(self, state: State) -> TraceWriter:
        valuation = self._interpreter.valuation_index(state)
        if valuation not in self._writers:
            self._writers[valuation] = TraceWriter(self._interpreter, state)
        return self._writers[valuation]
