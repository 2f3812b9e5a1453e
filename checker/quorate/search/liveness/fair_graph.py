"""Graphs of states whose steps can be fair, and the sets of states in which a fair run can stay forever.

States, actions and fairness groups are numbers here. A run can also stop: then it repeats its last state forever.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from quorate.support.frozen import frozen
from quorate.support.graphs import strong_components


class GraphStep(NamedTuple):
    """A step to another state. `group` is its fairness group, or None if it need not be taken."""

    target: int
    action: int
    group: int | None


@frozen
class FairGraph:
    """For each state, its steps to other states, and the groups enabled in it. `strong` has the strongly fair groups.

    A group that is enabled in a state may have no step from it: then a bound of the instance disables the step.
    """

    steps: Sequence[Sequence[GraphStep]]
    enabled: Sequence[frozenset[int]]
    strong: frozenset[int]

    def without_actions(self, actions: Collection[int]) -> FairGraph:
        """Return the graph without the steps of these actions. They remain enabled."""
        if not actions:
            return self
        return replace(self, steps=[[step for step in out if step.action not in actions] for out in self.steps])

    def without_unfair_steps(self, inside: Callable[[int], bool]) -> FairGraph:
        """Return the graph in which only fair steps leave the states that are `inside`."""
        steps = [
            [step for step in out if step.group is not None or not inside(state)]
            for state, out in enumerate(self.steps)
        ]
        return replace(self, steps=steps)

    def without_cut_groups(self) -> FairGraph:
        """Return the graph in which a step that a bound disables does not count as enabled."""
        taken = [frozenset(step.group for step in out if step.group is not None) for out in self.steps]
        return replace(self, enabled=taken)

    def reachable_states(self, start: Iterable[int], inside: Callable[[int], bool]) -> set[int]:
        """Return the states on paths that begin in one of the states `start`, and on which `inside` is always true."""
        seen = set(filter(inside, start))
        todo = list(seen)
        while todo:
            for step in self.steps[todo.pop()]:
                if step.target not in seen and inside(step.target):
                    seen.add(step.target)
                    todo.append(step.target)
        return seen

    def unserved_groups(self, states: Collection[int], taken: Collection[int]) -> frozenset[int]:
        """Return the groups to which a run is unfair.

        The run visits exactly these states infinitely often, and takes exactly the groups `taken` infinitely often.
        """
        always = frozenset.intersection(*(self.enabled[state] for state in states))
        sometimes = frozenset().union(*(self.enabled[state] for state in states))
        return (always | (sometimes & self.strong)).difference(taken)


def fair_components(graph: FairGraph, inside: Iterable[int]) -> Iterator[set[int]]:
    """Yield disjoint sets of states within `inside`.

    In each, some fair run visits all states infinitely often. Every fair run that stays within `inside` ends up in one
    of them.
    """
    todo = [set(inside)]
    while todo:
        part = todo.pop()
        targets = {state: [step.target for step in graph.steps[state] if step.target in part] for state in part}
        for component in map(set, strong_components(targets)):
            steps = (step for state in component for step in graph.steps[state] if step.target in component)
            unserved = graph.unserved_groups(component, {step.group for step in steps if step.group is not None})
            if not unserved:
                yield component
            elif unserved <= graph.strong:
                todo.append({state for state in component if not graph.enabled[state] & unserved})
            # Otherwise a weak group is enabled in all states but never taken. The same is true in each part of them.
