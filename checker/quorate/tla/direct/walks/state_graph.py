"""All states of a small model with their steps, for `--dot` and `--graph`. It uses no view and no symmetry."""

from __future__ import annotations

from quorate.search.answer import TooManyStates
from quorate.search.progress import OnProgress, Progress
from quorate.tla.direct.evaluator.interface import Row
from quorate.tla.direct.model.system import ClaimLevel
from quorate.tla.direct.search.safety import ERROR, FIRST_GOAL
from quorate.tla.direct.walks.stepping import Stepper
from quorate.verdict import Edge, StateGraph

_UNDEFINED = "undefined operation"


def state_graph(
    stepper: Stepper, instance: str, max_states: int, depth: int | None, progress: OnProgress, *, has_deadlock: bool
) -> StateGraph:
    """Return all states up to a depth with their steps. Raises TooManyStates if they exceed `max_states`."""
    system, traces = stepper.system, stepper.replay.traces
    numbers, states, depths, violated = dict[Row, int](), list[Row](), list[int](), list[set[str]]()
    claims, edges = dict(enumerate(system.safety_claims, FIRST_GOAL)), list[Edge]()
    step_claims = {each.name for each in system.safety_claims if each.level is ClaimLevel.IN_STEPS}

    def arrive(*run: Row) -> set[str]:
        """Adds the last state if it is new. Returns the names of the violated properties."""
        names = {_UNDEFINED if each == ERROR else claims[each].name for each in stepper.findings(run)}
        if run[-1] not in numbers:
            if len(states) >= max_states:
                raise TooManyStates(len(states))
            numbers[run[-1]] = len(states)
            states.append(run[-1])
            depths.append(depths[numbers[run[0]]] + 1 if run[1:] else 0)
            violated.append(names - step_claims)
        return names

    for row in stepper.initial_states():
        arrive(row)
    initial = len(states)
    for at, row in enumerate(states):  # the list grows
        if depths[at] == depth:
            break
        steps, has_error = stepper.expand(row)
        violated[at] |= {_UNDEFINED} if has_error else {"Deadlock"} if has_deadlock and not steps else set()
        for step in (each for each in steps if not stepper.cutting_constraint(row, each.values)):
            broken = arrive(row, step.values) & step_claims
            edges.append(Edge(at, numbers[step.values], traces.step(step), (*sorted(broken),)))
        if progress is not None:
            progress(Progress(len(states), len(edges), depths[at], 0, 0.0))
    shown = traces.trace_with_steps(states, ())
    unexplored = frozenset(at for at, state_depth in enumerate(depths) if state_depth == depth)
    parts = shown.variables, shown.states, (*depths,), initial, (*edges,), (*((*sorted(each),) for each in violated),)
    return StateGraph(system.model.modules.root.name, instance, *parts, unexplored)
