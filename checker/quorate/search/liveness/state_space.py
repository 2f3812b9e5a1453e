"""All states of an instance, with their fair steps as a graph of numbers."""

from collections.abc import Mapping, Sequence
from math import inf

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.search.answer import TooManyStates
from quorate.search.liveness.fair_graph import FairGraph, GraphStep
from quorate.search.liveness.fair_steps import FairSteps, Group
from quorate.search.liveness.queries import UndefinedFormula, counting_states_on_stop
from quorate.search.progress import OnProgress, Progress
from quorate.support.breadth_first import BreadthFirst
from quorate.support.budget import Budget, Stopwatch
from quorate.support.frozen import frozen

_STATES_PER_CHECK = 256  # states between two checks of the limits


@frozen
class StateSpace:
    """All reachable states, in breadth-first order.

    `initial` has the indices of the initial states. `states_by_valuation` groups the indices of all states by the
    values of the constants. `bounded` has those of the states in which a bound disables a step, each with the actions
    of the fairness groups among these steps.
    """

    states: Sequence[State]
    graph: FairGraph
    initial: frozenset[int]
    states_by_valuation: Sequence[Sequence[int]]
    bounded: Mapping[int, frozenset[int]]


def build_state_space(
    fair_steps: FairSteps, budget: Budget, progress: OnProgress = None, most: float = inf
) -> StateSpace:
    """Explore all states, or raise TooManyStates if there are more than `most`.

    Raises Stopped, and UndefinedFormula if a step or its fairness is undefined.
    """
    interpreter = fair_steps.interpreter
    states = BreadthFirst(interpreter.initial())
    initial = frozenset(range(len(states)))
    groups: dict[Group, int] = {}
    sets: dict[frozenset[Group], frozenset[Group]] = {}  # equal sets are stored once
    steps: list[list[GraphStep]] = []
    enabled: list[frozenset[Group]] = []
    bounded: dict[int, frozenset[int]] = {}
    clock = Stopwatch()
    for at, (state, _) in enumerate(states):
        if len(states) > most:
            raise TooManyStates(len(states))
        if at % _STATES_PER_CHECK == 0:
            with counting_states_on_stop(lambda: len(states)):
                budget.check()
            if progress is not None:
                progress(Progress(len(states), 0, 0, len(states) - at, clock.seconds))
        try:
            enabled_here = fair_steps.enabled(state)
        except EvaluationError as error:
            raise UndefinedFormula(states.path_to(state), error) from None
        out: dict[GraphStep, None] = {}
        for taken, group in enabled_here.steps:
            states.add(taken.state, state)
            number = None if group is None else groups.setdefault(group, len(groups))
            out[GraphStep(states.numbers[taken.state], taken.action, number)] = None
        steps.append(list(out))
        if enabled_here.bounded:
            bounded[at] = frozenset(action for action, _ in enabled_here.cut)
        enabled.append(sets.setdefault(enabled_here.groups, enabled_here.groups))
    graph = _number_groups(fair_steps, steps, enabled, groups)
    by_valuation: list[list[int]] = [[] for _ in interpreter.instance.valuations]
    for number, state in enumerate(states.nodes):
        by_valuation[interpreter.valuation_index(state)].append(number)
    return StateSpace(states.nodes, graph, initial, by_valuation, bounded)


def _number_groups(
    fair_steps: FairSteps, steps: list[list[GraphStep]], enabled: list[frozenset[Group]], groups: dict[Group, int]
) -> FairGraph:
    """Return the graph with numbers for the enabled groups."""
    numbered: dict[frozenset[Group], frozenset[int]] = {}
    for enabled_groups in (complete := fair_steps.with_all_groups(enabled)):
        if enabled_groups not in numbered:
            numbered[enabled_groups] = frozenset(groups.setdefault(group, len(groups)) for group in enabled_groups)
    strong = frozenset(number for group, number in groups.items() if fair_steps.is_strong(group))
    return FairGraph(steps, [numbered[enabled_groups] for enabled_groups in complete], strong)
