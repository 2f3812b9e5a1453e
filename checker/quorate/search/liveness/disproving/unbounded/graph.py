"""The graph of states up to a shift of orders.

A state is merged into a known one that has the same abstract state and has used up no more than it. So a run that uses
ever higher ballots becomes a loop, while one that counts down to some element does not. As in the coverability graph of
Karp and Miller (1969), the graph is finite.
"""

from collections import deque
from collections.abc import Hashable, Iterator
from dataclasses import dataclass, field
from operator import ge
from typing import NamedTuple

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.runs import Run
from quorate.search.liveness.disproving.longer.resizing import initial_states
from quorate.search.liveness.disproving.unbounded.abstract_states import AbstractState
from quorate.search.liveness.disproving.unbounded.view import ClauseView, MergeKey
from quorate.search.liveness.fair_steps import FairStep, Group

SPARE = 2
"""The number of elements of each order that the search never uses, so that no step sees the end."""


class ShiftEdge(NamedTuple):
    """A step. It `grows` if its state has used up more than the one into which it is merged."""

    step: FairStep
    target: Node
    grows: bool


@dataclass(eq=False)
class Node:
    """A reachable state, with the steps that each limit has counted. `inside`: it is within the bounds.

    It is `reached` by a step from another node, unless it is initial. `edges` is None until its steps are known.
    `failed`: one of them is undefined.
    """

    state: State
    key: MergeKey
    extent: tuple[int, ...]
    used: tuple[int, ...]
    inside: bool
    reached: tuple[Node, FairStep] | None
    edges: list[ShiftEdge] | None = field(default=None, repr=False)
    failed: bool = False

    def stem(self) -> tuple[Node, list[ShiftEdge]]:
        """Return the run by which the search first came here: its initial node, and its steps."""
        node, edges = self, []
        while node.reached is not None:
            edges.append(ShiftEdge(node.reached[1], node, False))
            node = node.reached[0]
        return node, edges[::-1]


class AbstractGraph:
    """The graph for one target, as far as it is explored. Timeouts and messages can exceed their limits."""

    def __init__(self, view: ClauseView) -> None:
        self.view = view
        self.system = view.system
        self.bounds = view.system.bounds
        self.nodes: list[Node] = []
        self._alike: dict[MergeKey, list[Node]] = {}
        self._inside: deque[Node] = deque()
        self._outside: deque[Node] = deque()
        self._is_spare: dict[Hashable, bool] = {}
        self.limits = [self.bounds.limits_of(action) for action in range(len(self.bounds.spec.actions))]
        self.initial: list[Node] = []
        self._begun = False

    @property
    def is_complete_in_bounds(self) -> bool:
        """Whether all states within the bounds are explored."""
        return self._begun and all(node.edges is not None for node in self._inside)

    @property
    def is_complete(self) -> bool:
        return self.is_complete_in_bounds and all(node.edges is not None for node in self._outside)

    def adds_messages(self, edge: ShiftEdge) -> bool:
        """Return whether the step leads to more messages in transit than the target of the edge has."""
        return (
            self.view.abstract_state(edge.step.taken.state).extent[-1]
            > self.view.abstract_state(edge.target.state).extent[-1]
        )

    def forgets_fair_step(self, node: Node, edge: ShiftEdge) -> bool:
        """Return whether a step leaves a fair group enabled, but lets it fall below all marks.

        The target of the edge need not show that group.
        """
        after = edge.step.taken.state
        here = self.view.abstract_state(node.state)
        there = self.view.abstract_state(after)
        if here.marks == there.marks or after == edge.target.state:
            return False

        def is_below(group: Group, outline: AbstractState) -> bool:
            return not any(rank for _, rank in self.view.name(group, outline)[1])

        fallen = {g for g in self.system.enabled(node.state).groups if is_below(g, there) and not is_below(g, here)}
        try:
            return bool(fallen and fallen & self.system.enabled(after).groups)
        except EvaluationError:
            return True

    def explore_breadth_first(self) -> Iterator[None]:
        """Explore breadth first, and the states within the bounds before the others. Yields after each state."""
        for state in initial_states(self.system.interpreter, self.view.target.valuation):
            if (added := self._find_or_add_node(state, None, (0,) * len(self.bounds.limits))) is not None:
                self.initial.append(added[0])
            yield
        yield from self.explore_pending()

    def explore_pending(self) -> Iterator[None]:
        """Explore breadth first from the nodes whose steps are not known. Yields after each state."""
        self._begun = True
        while self._inside or self._outside:
            self.expand((self._inside or self._outside).popleft())
            yield

    def begin_after(self, stem: Run) -> Node:
        """Return a node for the last state of a run, from which the graph is to be explored.

        The graph itself has only the states after it.
        """
        used = (0,) * len(self.bounds.limits)
        node = Node(stem.start, self.view.key(stem.start, None), self._extent(stem.start, used), used, False, None)
        for step in stem.steps:
            used = self._counts_after(node, step) or used
            key = self.view.key(step.state, node.key)
            node = Node(step.state, key, self._extent(step.state, used), used, False, (node, FairStep(step, None)))
        return node

    def expand(self, node: Node) -> list[ShiftEdge]:
        """Return the edges from a node, after computing them and adding their targets if necessary."""
        if node.edges is None:
            node.edges = []
            try:
                for step in self.system.enabled(node.state).steps:
                    used = self._counts_after(node, step.taken)
                    if (
                        used is not None
                        and (added := self._find_or_add_node(step.taken.state, (node, step), used)) is not None
                    ):
                        node.edges.append(ShiftEdge(step, *added))
            except EvaluationError:
                node.edges, node.failed = [], True
        return node.edges

    def _counts_after(self, node: Node, step: EnabledStep) -> tuple[int, ...] | None:
        """Return the count of each limit after a step.

        None if a limit of 0 excludes it, or it chooses a spare element.
        """
        limits = self.limits[step.action]
        label = (step.action, *[(b.uid, value) for b, value in step.choices])
        if label not in self._is_spare:
            chosen = self.system.facts.fact_of_choices(step).elements
            self._is_spare[label] = any(at >= self.system.sizes[order] - SPARE for order, at in chosen)
        if self._is_spare[label] or self.bounds.forbids_action(step.action):
            return None
        return tuple(used + (name in limits) for name, used in zip(self.bounds.limits, node.used, strict=True))

    def _extent(self, state: State, used: tuple[int, ...]) -> tuple[int, ...]:
        return (*self.view.abstract_state(state).extent, *used)

    def _find_or_add_node(
        self, state: State, reached: tuple[Node, FairStep] | None, used: tuple[int, ...]
    ) -> tuple[Node, bool] | None:
        """Return the node for a state, which may be new, and whether the state has used up more than that node.

        None if the search does not go there.
        """
        parent = None if reached is None else reached[0]
        key = self.view.key(state, None if parent is None else parent.key)
        outline = self.view.abstract_state(state)
        if not key.pending and self.view.violation.premise is None:
            return None
        extent = self._extent(state, used)
        for earlier in self._alike.setdefault(key, []):
            if all(map(ge, extent, earlier.extent)):
                return earlier, extent != earlier.extent
        over = {name: count - limit for (name, limit), count in zip(self.bounds.limits.items(), used, strict=True)}
        if any(more > self.bounds.spare_faults for name, more in over.items() if name != "timeouts"):
            return None  # that would be another model of failures, in which the property need not hold
        if any(top >= size - SPARE for top, size in zip(outline.tops, self.system.sizes, strict=True)):
            return None
        inside = (
            (parent is None or parent.inside)
            and all(more <= 0 for more in over.values())
            and all(top < size for top, size in zip(outline.tops, self.bounds.counters.values(), strict=True))
            and self.bounds.allows_messages(self.system.interpreter, state)
        )
        node = Node(state, key, extent, used, inside, reached)
        self._alike[key].append(node)
        self.nodes.append(node)
        (self._inside if node.inside else self._outside).append(node)
        return node, False
