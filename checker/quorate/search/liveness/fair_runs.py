"""Short fair runs of a graph: a path from an initial state, and a loop that it repeats forever."""

from collections import deque
from collections.abc import Callable, Collection, Iterable

from quorate.search.liveness.fair_graph import FairGraph, GraphStep, fair_components
from quorate.support.frozen import frozen


@frozen
class RunPattern:
    """The runs to look for: from some state on that satisfies `begin`, `during` is always true. From some point on,
    `finally_` is true too, and no action in `excluded` is taken. `again` is true infinitely often."""

    begin: Callable[[int], bool]
    during: Callable[[int], bool]
    finally_: Callable[[int], bool] = lambda _: True
    excluded: frozenset[int] = frozenset()
    again: Callable[[int], bool] = lambda _: True


@frozen
class Lasso:
    """A run. Its last state is equal to `states[loop_from]`, and the states from there on repeat forever.

    If this is the last state itself, the run stops there.
    """

    states: tuple[int, ...]
    loop_from: int


def find_fair_run(
    graph: FairGraph, initial: Collection[int], states: Iterable[int], wanted: RunPattern
) -> Lasso | None:
    """Return a fair run that matches `wanted`, or None. `states` are all states that a run can reach.

    The run stops if possible, and then it is a shortest one. Otherwise its path to the loop is a shortest one.
    """
    region = graph.reachable_states(filter(wanted.begin, states), wanted.during)
    lasting = {state for state in region if wanted.finally_(state)}
    rest = graph.without_actions(wanted.excluded)
    components = list(fair_components(rest, lasting))
    # This comes first, so that a run that stops does not hide a loop on which `again` is undefined.
    starts = {state for component in components for state in component if wanted.again(state)}
    if stops := {state for state in lasting if not graph.enabled[state] and wanted.again(state)}:
        path = shortest_path(graph, initial, wanted, stops)
        return Lasso(path, len(path) - 1)
    if not starts:
        return None
    path = shortest_path(graph, initial, wanted, starts)
    loop = fair_loop(rest, path[-1], next(component for component in components if path[-1] in component))
    return Lasso((*path, *loop), len(path) - 1)


def path_to_dead_end(
    graph: FairGraph,
    initial: Collection[int],
    states: Collection[int],
    wanted: RunPattern,
    open_: Iterable[int],
    is_candidate: Callable[[int], bool],
    ways_out: FairGraph,
) -> tuple[int, ...] | None:
    """Return a shortest path that matches `wanted` and leads to a dead end that `is_candidate`, or None.

    From a dead end, no fair run satisfies `finally_` and `excluded`, and no path leads to one of the states `open_`.
    These runs and paths have only the steps of `ways_out`, which is a part of the graph.
    """
    lasting = filter(wanted.finally_, states)
    ends = set(open_).union(*fair_components(ways_out.without_actions(wanted.excluded), lasting))
    sources: dict[int, list[int]] = {state: [] for state in states}
    for state in states:
        for step in ways_out.steps[state]:
            sources[step.target].append(state)
    todo = [state for state in ends if state in sources]
    while todo:
        new = set(sources[todo.pop()]) - ends
        ends |= new
        todo += new
    pending = graph.reachable_states(filter(wanted.begin, states), wanted.during)
    dead = {state for state in pending - ends if wanted.again(state) and is_candidate(state)}
    return shortest_path(graph, initial, wanted, dead) if dead else None


def shortest_path(
    graph: FairGraph, initial: Collection[int], wanted: RunPattern, goals: Collection[int]
) -> tuple[int, ...]:
    """Return a shortest path from an initial state to one of the goals.

    On it, `during` is true from some state on that satisfies `begin`.
    """
    before: dict[tuple[int, bool], tuple[int, bool] | None] = {}  # the flag: the path has passed such a state
    todo: deque[tuple[int, bool]] = deque()

    def visit(state: int, begun: bool, parent: tuple[int, bool] | None) -> None:
        node = (state, (begun or wanted.begin(state)) and wanted.during(state))
        if node not in before:
            before[node] = parent
            todo.append(node)

    for state in initial:
        visit(state, False, None)
    while todo:
        node = todo.popleft()
        if node[1] and node[0] in goals:
            path = [node]
            while (parent := before[path[-1]]) is not None:
                path.append(parent)
            return tuple(state for state, _ in reversed(path))
        for step in graph.steps[node[0]]:
            visit(step.target, node[1], node)
    raise AssertionError("no path leads to the fair run")


def fair_loop(graph: FairGraph, start: int, component: set[int]) -> list[int]:
    """Return the states after `start` on a short fair path through the component and back to `start`."""
    loop = [start]
    taken: set[int] = set()
    while True:
        unserved = graph.unserved_groups(loop, taken)
        weak = unserved - graph.strong

        def serves(step: GraphStep, unserved: frozenset[int] = unserved, weak: frozenset[int] = weak) -> bool:
            if not unserved:
                return step.target == start
            return step.group in unserved or not weak <= graph.enabled[step.target]

        if not unserved and loop[-1] == start:
            return loop[1:]
        for state in _path_in_component(graph, loop[-1], component, serves):
            taken.update(s.group for s in graph.steps[loop[-1]] if s.target == state and s.group is not None)
            loop.append(state)


def _path_in_component(
    graph: FairGraph, start: int, component: set[int], last: Callable[[GraphStep], bool]
) -> list[int]:
    """Return the states after `start` on a shortest path within the component whose last step satisfies `last`."""
    before: dict[int, int] = {}
    todo = deque([start])
    while todo:
        state = todo.popleft()
        for step in graph.steps[state]:
            if step.target not in component:
                continue
            if last(step):
                path = [step.target, state]
                while path[-1] != start:
                    path.append(before[path[-1]])
                return path[-2::-1]
            if step.target != start and step.target not in before:
                before[step.target] = state
                todo.append(step.target)
    raise AssertionError("the component is not strongly connected")
