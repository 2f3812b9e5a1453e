"""Compares the compiled graph of fair runs with the interpreter, in states of all levels and on random runs from these.

Each such state must have the same steps in the same fairness groups, the same bounds, and the same true formulas.
"""

from collections.abc import Iterator

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.expansion import Expansion
from quorate.interpret.interpreter import State
from quorate.native.comparison import StatePacker, interleave_runs
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL
from quorate.native.library import FairNode, LevelSample, Library, NativeFairGraph, Search
from quorate.native.models import NativeModel
from quorate.search.interpreted.sample import EnginesDiffer, SampledSteps, sample_work
from quorate.search.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.search.problem import Problem

_ACTION_BITS = 12  # the lowest of a key; see fair_graph.h
_STEP = 20  # the work to read and compare a step


def compare_graph(
    problem: Problem, model: NativeModel, library: Library, search: Search, graph: NativeFairGraph
) -> None:
    """Test the graph of a complete search, whose goals are the formulas. Raises EnginesDiffer."""
    counts = search.counts()
    sample = SampledSteps(problem, range(len(problem.goals)), sample_work(counts.transitions))
    with sample.explore_then_check():
        interleave_runs(_Comparison(sample, model, library, graph).compare_run, search.samples(), counts.depth)


class _Comparison:
    def __init__(self, sample: SampledSteps, model: NativeModel, library: Library, graph: NativeFairGraph) -> None:
        self._sample, self._packing, self._graph = sample, StatePacker(sample, model, library), graph
        self._steps, self._actions = FairSteps(sample.interpreter), sample.interpreter.spec.actions
        self._model = model

    def compare_run(self, start: LevelSample | None) -> Iterator[bool]:
        """Compare the states of a random run from a stored or an initial state. Pauses after each."""
        sample, packing = self._sample, self._packing
        state, depth = (sample.initial(), 0) if start is None else (packing.unpack(start.packed), start.depth)
        while True:
            if (stored := packing.canonical_form(packed := packing.pack(state))) != packed:
                state = packing.unpack(stored)
            if not sample.add_reached(state):
                return
            node = self._graph.node(stored)
            if node is None or (depth == 0 and not node.initial):
                raise EnginesDiffer(sample.problem, f"its fair runs miss a state that {depth} steps lead to")
            try:
                enabled = self._steps.enabled(state)
                difference = self._step_difference(node, enabled) or self._formula_difference(node, state)
            except EvaluationError as error:
                difference = f"the undefined operation `{error.span.text}`"
            if difference:
                raise EnginesDiffer(sample.problem, f"its fair runs are wrong about {difference} after {depth} steps")
            steps = [(step.taken.action, step.taken.state) for step in enabled.steps]
            if (after := sample.new_successor(Expansion(steps))) is None:
                return
            state, depth = after, depth + 1
            yield True

    def _step_difference(self, node: FairNode, enabled: Enabled) -> str | None:
        self._sample.meter.spend(_STEP * (1 + len(enabled.steps) + len(enabled.cut)))
        steps = {
            (taken.action, self._group_key(group), self._packing.pack(taken.state)) for taken, group in enabled.steps
        }
        if other := steps ^ node.steps:
            return f"a step of `{self._actions[min(other)[0]].qualified}` or its fairness"
        if {*map(self._group_key, enabled.cut)} != node.cut or enabled.bounded != node.bounded:
            return "a step that a bound disables"
        return None

    def _formula_difference(self, node: FairNode, state: State) -> str | None:
        for number, goal in enumerate(self._sample.problem.goals, FIRST_GOAL):
            if self._sample.interpreter.holds(goal.clauses, state) != bool(node.goals >> number & 1):
                return f"the formula in line {goal.span.line}"
        return None

    def _group_key(self, group: Group | None) -> int:
        """The key of a fairness group in the graph."""
        return 0 if group is None else self._model.group_number(*group) << _ACTION_BITS | group[0]
