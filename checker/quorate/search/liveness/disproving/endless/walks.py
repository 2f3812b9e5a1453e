"""Walks that explore a graph. They try to be fair and to avoid the goal."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import cycle
from random import Random

from quorate.search.liveness.disproving.endless.graph import Node, OutlineGraph, ShiftEdge
from quorate.search.liveness.fair_steps import Group
from quorate.support.frozen import frozen

_WALK, _LONG_WALK = 80, 240  # steps from an initial state, and after a stem
_VISITS = 4  # of one node after a stem


def random_walks(graph: OutlineGraph) -> Iterator[Node]:
    """Explores along random runs from the initial nodes. Yields after each state.

    Each second run is wary. The others find the loops in which a fair step to the goal is enabled now and then.
    """
    chance = Random(0)
    for is_wary in cycle((False, True)) if graph.initial else ():
        yield from _Scheduler(graph, chance, 0.7, is_wary).walk(chance.choice(graph.initial), _WALK)


def onwards(graph: OutlineGraph, start: Node) -> Iterator[Node]:
    """Explores along one run, until it meets the goal or goes in circles.

    It always takes the step that has waited longest, so it soon repeats itself.
    """
    visits = Counter[Node]()
    for node in _Scheduler(graph, Random(0), 1).walk(start, _LONG_WALK) if start.key.assumed else ():
        visits[node] += 1
        if not node.key.assumed or visits[node] > _VISITS:
            return
        yield node


@frozen
class _Scheduler:
    """With the probability `strictness`, it takes the step that has waited longest, of those that avoid the goal.

    A strongly fair group does not lose its turn while it is disabled. If it `is_wary`, it takes another
    action than one that enables a fair step to the goal, or ends: a lease is renewed before the tick that would end it.
    """

    graph: OutlineGraph
    chance: Random
    strictness: float
    is_wary: bool = False

    def walk(self, node: Node, steps: int) -> Iterator[Node]:
        """The nodes of a run."""
        waiting: list[Group] = []
        for _ in range(steps):
            edges = self.graph.expand(node)
            groups = dict.fromkeys(edge.step.group for edge in edges if edge.step.group is not None)
            yield node
            if not edges:
                return
            kept = (group for group in waiting if group in groups or self.graph.system.strong(group))
            waiting = [*dict.fromkeys([*kept, *groups])]
            edge = self._choice(node, edges, waiting)
            while self.is_wary and self._gives_up(node, edge.target):
                if not (edges := [each for each in edges if each.step.taken.action != edge.step.taken.action]):
                    return
                edge = self._choice(node, edges, waiting)
            node, waiting = edge.target, [group for group in waiting if group != edge.step.group]

    def _gives_up(self, node: Node, target: Node) -> bool:
        """Whether a step reaches the goal, or leads to where a fair step does."""
        if not target.key.assumed:
            return node.key.assumed
        return any(edge.step.group and not edge.target.key.pending for edge in self.graph.expand(target))

    def _choice(self, node: Node, edges: Sequence[ShiftEdge], waiting: Sequence[Group]) -> ShiftEdge:
        excluded = self.graph.view.violation.excluded
        good = [edge for edge in edges if edge.target.key.assumed and edge.step.taken.action not in excluded]
        if node.key.assumed and self.chance.random() < self.strictness:
            oldest = next((edge for group in waiting for edge in good if edge.step.group == group), None)
            if oldest is not None:
                return oldest
        among = good if good and (node.key.assumed or self.chance.random() < 0.5) else edges
        action = self.chance.choice([*dict.fromkeys(edge.step.taken.action for edge in among)])
        of_action = [edge for edge in among if edge.step.taken.action == action]
        return min(self.chance.choices(of_action, k=3), key=lambda edge: sum(edge.target.extent))
