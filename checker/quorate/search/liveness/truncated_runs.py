"""Truncated runs in a graph of numbers: where fair walks that avoid the goal meet a bound.

See also `native/runtime/liveness/leads.h`.
"""

from collections.abc import Collection, Container, Iterator
from heapq import nlargest

from quorate.search.liveness.fair_graph import FairGraph
from quorate.search.liveness.fair_runs import RunPattern, shortest_path

_MAX_RUNS = 16


def truncated_runs(
    graph: FairGraph, initial: Collection[int], states: Collection[int], wanted: RunPattern, bounded: Container[int]
) -> Iterator[tuple[int, tuple[int, ...]]]:
    """Yield the number of passes of each of the longest walks that a bound stops, with a shortest path to its end."""
    region = graph.reachable_states(filter(wanted.begin, states), wanted.during)
    lasting = set(filter(wanted.finally_, region))
    ends = dict[int, int]()
    rest = graph.without_actions(wanted.excluded)
    for start in sorted(lasting):
        passes, end = _fair_walk(rest, start, lasting)
        if passes and end in bounded:
            ends[end] = max(passes, ends.get(end, 0))
    for end in nlargest(_MAX_RUNS, ends, key=ends.__getitem__):
        yield ends[end], shortest_path(graph, initial, wanted, {end})


def _fair_walk(graph: FairGraph, state: int, inside: Container[int]) -> tuple[int, int]:
    """Walk fairly from a state, and return the number of passes and the last state.

    In each pass, all groups that are enabled are taken or disabled.
    """
    passes, seen, due = 0, {state}, frozenset[int]()
    while True:
        if not (due := due & graph.enabled[state]):
            passes, due = passes + 1, graph.enabled[state]
        steps = (step for step in graph.steps[state] if step.target in inside and step.target not in seen)
        if (step := next((step for step in steps if step.group in due), None)) is None:
            return passes, state
        state, due = step.target, due - {step.group}
        seen.add(state)
