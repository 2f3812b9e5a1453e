"""The state graph of a small instance, for drawing: all states, all labelled steps, and the violations in each state.

Unlike a search, it keeps every step, so it is only for small state spaces. It uses no view and no symmetry.
"""

from collections.abc import Collection, Hashable

from quorate.search.answer import DEADLOCK, ERROR, TooManyStates
from quorate.search.progress import OnProgress, Progress
from quorate.search.stepper import Stepper
from quorate.support.breadth_first import BreadthFirst
from quorate.verdict import Edge, StateGraph

_STATES_PER_REPORT = 64


def build_state_graph[State: Hashable](
    stepper: Stepper[State],
    spec: str,
    instance: str,
    max_states: int,
    max_depth: int | None,
    progress: OnProgress,
    *,
    has_deadlock: bool,
) -> StateGraph:
    """Return the states up to a depth with their steps. Raises TooManyStates if they exceed `max_states`."""
    names = {DEADLOCK: "Deadlock", ERROR: "undefined operation", **dict(enumerate(stepper.goal_names))}
    states = BreadthFirst[State]()
    findings: list[set[int]] = []
    edges: list[Edge] = []

    def sorted_names(subjects: Collection[int]) -> tuple[str, ...]:
        return tuple(sorted({names[subject] for subject in subjects})) if subjects else ()

    def add_state(state: State, parent: State | None) -> int:
        """Add a new state, and return its number."""
        states.add(state, parent)
        if len(states) > max_states:
            raise TooManyStates(max_states)
        findings.append(set(stepper.state_findings(state, is_initial=parent is None)))
        if progress is not None and len(states) % _STATES_PER_REPORT == 1:
            progress(Progress(len(states), len(edges), states.depths[-1], 0, 0.0))
        return len(findings) - 1

    for state in stepper.initial_states():
        if state not in states:
            add_state(state, None)
    for source, (state, depth) in enumerate(states):
        if depth == max_depth:
            break
        expansion = stepper.successors(state)
        if expansion.has_error:
            findings[source].add(ERROR)
        if has_deadlock and expansion.stuck:
            findings[source].update(stepper.stuck_findings(state))
        for step, after, violated in stepper.show_steps(state):
            if (target := states.numbers.get(after)) is None:
                target = add_state(after, state)
            edges.append(Edge(source, target, step, sorted_names(violated)))
    return StateGraph(
        spec=spec,
        instance=instance,
        variables=stepper.show_variables(states.nodes[0]),
        states=tuple(map(stepper.show_state, states.nodes)),
        depths=tuple(states.depths),
        initial=states.depths.count(0),
        edges=tuple(edges),
        violated=tuple(map(sorted_names, findings)),
        unexplored=frozenset(number for number, depth in enumerate(states.depths) if depth == max_depth),
    )
