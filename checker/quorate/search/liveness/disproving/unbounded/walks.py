"""Walks that explore a graph. They try to be fair and to avoid the goal."""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import cycle
from random import Random

from quorate.search.liveness.disproving.unbounded.graph import AbstractGraph, Node, ShiftEdge
from quorate.search.liveness.fair_steps import Group
from quorate.support.frozen import frozen

_WALK_STEPS, _LONG_WALK_STEPS = 80, 240  # steps from an initial state, and after a stem
_MAX_VISITS = 4  # of one node after a stem


def random_walks(graph: AbstractGraph) -> Iterator[Node]:
    """Explore along random runs from the initial nodes. Yields after each state.

    Every other run is wary. The rest find the loops in which a fair step to the goal is enabled now and then.
    """
    rng = Random(0)
    for is_wary in cycle((False, True)) if graph.initial else ():
        yield from _FairWalker(graph, rng, 0.7, is_wary).walk(rng.choice(graph.initial), _WALK_STEPS)


def walk_onwards(graph: AbstractGraph, start: Node) -> Iterator[Node]:
    """Explore along one run, until it meets the goal or goes in circles.

    It always takes the step that has waited longest, so it soon repeats itself.
    """
    visits = Counter[Node]()
    for node in _FairWalker(graph, Random(0), 1).walk(start, _LONG_WALK_STEPS) if start.key.assumed else ():
        visits[node] += 1
        if not node.key.assumed or visits[node] > _MAX_VISITS:
            return
        yield node


@frozen
class _FairWalker:
    """Walks through a graph, and tries to be fair and to avoid the goal.

    With the probability `strictness`, it takes the step that has waited longest, of those that avoid the goal. A
    strongly fair group does not lose its turn while it is disabled. If it `is_wary`, it takes another action than one
    that enables a fair step to the goal, or ends: a lease is renewed before the tick that would end it.
    """

    graph: AbstractGraph
    rng: Random
    strictness: float
    is_wary: bool = False

    def walk(self, node: Node, steps: int) -> Iterator[Node]:
        """Walk at most so many `steps` from a node, and yield each node on the way."""
        waiting: list[Group] = []
        for _ in range(steps):
            edges = self.graph.expand(node)
            groups = dict.fromkeys(edge.step.group for edge in edges if edge.step.group is not None)
            yield node
            if not edges:
                return
            still_waiting = (group for group in waiting if group in groups or self.graph.system.is_strong(group))
            waiting = [*dict.fromkeys([*still_waiting, *groups])]
            edge = self._choose_edge(node, edges, waiting)
            while self.is_wary and self._approaches_goal(node, edge.target):
                if not (
                    edges := [
                        alternative for alternative in edges if alternative.step.taken.action != edge.step.taken.action
                    ]
                ):
                    return
                edge = self._choose_edge(node, edges, waiting)
            node = edge.target
            waiting = [group for group in waiting if group != edge.step.group]

    def _approaches_goal(self, node: Node, target: Node) -> bool:
        """Return whether a step reaches the goal, or leads to where a fair step does."""
        if not target.key.assumed:
            return node.key.assumed
        return any(edge.step.group and not edge.target.key.pending for edge in self.graph.expand(target))

    def _choose_edge(self, node: Node, edges: Sequence[ShiftEdge], waiting: Sequence[Group]) -> ShiftEdge:
        excluded = self.graph.view.violation.excluded
        good = [edge for edge in edges if edge.target.key.assumed and edge.step.taken.action not in excluded]
        if node.key.assumed and self.rng.random() < self.strictness:
            oldest = next((edge for group in waiting for edge in good if edge.step.group == group), None)
            if oldest is not None:
                return oldest
        among = good if good and (node.key.assumed or self.rng.random() < 0.5) else edges
        action = self.rng.choice([*dict.fromkeys(edge.step.taken.action for edge in among)])
        of_action = [edge for edge in among if edge.step.taken.action == action]
        return min(self.rng.choices(of_action, k=3), key=lambda edge: sum(edge.target.extent))
