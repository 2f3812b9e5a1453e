"""The search for fair loops up to a shift of orders.

A state is merged into a known one that has the same outline and has used up no more than it. So a run that uses ever
higher ballots becomes a loop, while one that counts down to some element does not. As in the coverability graph of Karp
and Miller (1969), the graph is finite.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field
from math import inf
from operator import ge
from random import Random
from typing import NamedTuple

from quorate.explore.liveness.endless.outline import StateOutline
from quorate.explore.liveness.endless.system import System
from quorate.explore.liveness.fair_steps import FairStep, Group
from quorate.explore.liveness.longer.resizing import initial_states
from quorate.explore.liveness.replay import Violation, violation_of
from quorate.interpret.closures import Env
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State, Taken
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.support.frozen import frozen

SPARE = 2
"""The number of elements of each order that the search never uses, so that no step sees the end."""

_MORE = 2  # timeouts and messages beyond the limit, for each level of detail
_WALK, _LONG_WALK = 80, 240  # steps from an initial state, and after a stem
_PATIENCE = 8  # steps after a stem that pass over the same oldest fair step
_VISITS = 4  # of one node after a stem


@frozen
class ClauseChoice:
    """A clause of a property for one world and one choice of its names."""

    property_: ir.Liveness
    clause: ir.LeadsTo
    world: int
    names: Env


class Key(NamedTuple):
    """States with equal keys are merged. `pending`: the premise was true, and the goal was false since.

    `again`: a loop can begin here; see `Violation`.
    """

    pattern: Hashable
    pending: bool
    assumed: bool
    again: bool


class ClauseView:
    """The states of a system as they matter for a target."""

    def __init__(self, system: System, target: ClauseChoice) -> None:
        self.system, self.target = system, target
        self.fixed = system.fixed(target.world, target.clause.binders, target.names)
        self.violation: Violation = violation_of(system.interpreter, target.property_, target.clause, target.names)

    def outline(self, state: State) -> StateOutline:
        return self.system.outline(state, self.fixed)

    def key(self, state: State, before: Key | None) -> Key:
        """The key of a state that follows one with the key `before`, or is initial. Raises EvaluationError."""
        premise = self.violation.premise
        begun = before is None if premise is None else premise(state)
        pending = (begun or (before is not None and before.pending)) and not self.violation.goal(state)
        assumed = pending and self.violation.assumed(state)
        return Key(self.outline(state).pattern, pending, assumed, assumed and self.violation.again(state))

    def name(self, group: Group, outline: StateOutline) -> Hashable:
        """A fairness group with ranks in place of elements."""
        parameters = self.system.parameters(group)
        return group[0], parameters.shape, outline.ranks(parameters.elements)


class ShiftEdge(NamedTuple):
    """A step. It `grows` if its state has used up more than the one into which it is merged."""

    step: FairStep
    target: Node
    grows: bool


@dataclass(eq=False)
class Node:
    """A reachable state, with the steps that each limit has counted. `inside`: it is within the bounds.

    `edges` is None until its steps are known. `failed`: one of them is undefined.
    """

    state: State
    key: Key
    extent: tuple[int, ...]
    used: tuple[int, ...]
    inside: bool
    parent: Node | None
    edges: list[ShiftEdge] | None = field(default=None, repr=False)
    failed: bool = False


class LoopSearch:
    """The graph for one target. `has_lost_states`: a search with more detail could find others.

    It begins in the initial states, or at the end of a `stem`.
    """

    def __init__(self, view: ClauseView, stem: Run | None = None) -> None:
        self.view, self.system, self.bounds = view, view.system, view.system.bounds
        self.nodes: list[Node] = []
        self.has_lost_states = False
        self._alike: dict[Key, list[Node]] = {}
        self._inside: deque[Node] = deque()
        self._outside: deque[Node] = deque()
        self._is_spare: dict[Hashable, bool] = {}
        self._random = Random(0)
        self.limits = [self.bounds.limits_of(action) for action in range(len(self.bounds.spec.actions))]
        self.initial: list[Node] = []
        self._begun = False
        self._stem, self._extra = stem, inf if stem else _MORE * (1 + self.system.detail)

    @property
    def has_left_bounds(self) -> bool:
        """Whether all states within the bounds are explored."""
        return self._begun and all(node.edges is not None for node in self._inside)

    @property
    def ended(self) -> bool:
        return self.has_left_bounds and all(node.edges is not None for node in self._outside)

    def forgets(self, node: Node, edge: ShiftEdge) -> bool:
        """Whether a fair step stays enabled, but falls below all marks. The target of the edge need not show it."""
        after = edge.step.taken.state
        here, there = self.view.outline(node.state), self.view.outline(after)
        if here.marks == there.marks or after == edge.target.state:
            return False
        about = ((group, self.system.parameters(group).elements) for group in self.system.enabled(node.state).groups)
        fallen = {group for group, elements in about if any(here.ranks(elements)) and not any(there.ranks(elements))}
        try:
            return bool(fallen and fallen & self.system.enabled(after).groups)
        except EvaluationError:
            return True

    def in_order(self) -> Iterator[None]:
        """Explores breadth first, and the states within the bounds before the others. Yields after each state."""
        for state in initial_states(self.system.interpreter, self.view.target.world):
            if (found := self._add(state, None, (0,) * len(self.bounds.limits))) is not None:
                self.initial.append(found[0])
            yield
        self._begun = True
        while self._inside or self._outside:
            self._expand((self._inside or self._outside).popleft())
            yield

    def by_walks(self) -> Iterator[object]:
        """Explores along random runs that try to be fair and to avoid the goal. Yields after each state."""
        while self.initial:
            yield from self._walk(self._random.choice(self.initial), _WALK, 0.7)

    def onwards(self) -> Iterator[Node]:
        """Explores along one run after the stem, until it meets the goal, is unfair or goes in circles.

        It always takes the step that has waited longest, so it soon repeats itself.
        """
        assert self._stem is not None
        node, used = None, (0,) * len(self.bounds.limits)
        for state, step in zip(self._stem.states, (*self._stem.steps, None), strict=True):
            key = self.view.key(state, None if node is None else node.key)
            node = Node(state, key, (*self.view.outline(state).extent, *used), used, False, node)
            used = used if step is None else self._counted(node, step) or used
        assert node is not None
        if not node.key.assumed:
            return
        self.initial.append(node)
        visits, oldest = Counter[Node](), deque[Group | None](maxlen=_PATIENCE)
        for at, group in self._walk(node, _LONG_WALK, 1):
            visits[at] += 1
            oldest.append(group)
            if not at.key.assumed or visits[at] > _VISITS or (group and oldest.count(group) == _PATIENCE):
                return
            yield at

    def _walk(self, node: Node, steps: int, strictness: float) -> Iterator[tuple[Node, Group | None]]:
        """The nodes of a run, each with the enabled group that has waited longest, if one has waited."""
        waiting: list[Group] = []
        for _ in range(steps):
            edges = self._expand(node)
            groups = dict.fromkeys(edge.step.group for edge in edges if edge.step.group is not None)
            yield node, next((group for group in waiting if group in groups), None)
            if not edges:
                return
            kept = (group for group in waiting if group in groups or (self._stem and self.system.steps.strong(group)))
            waiting = [*dict.fromkeys([*kept, *groups])]
            edge = self._choice(node, edges, waiting, strictness)
            node, waiting = edge.target, [group for group in waiting if group != edge.step.group]

    def _choice(self, node: Node, edges: Sequence[ShiftEdge], waiting: Sequence[Group], strictness: float) -> ShiftEdge:
        """With this probability the step that has waited longest, of those after which the goal is still pending."""
        excluded = self.view.violation.excluded
        good = [edge for edge in edges if edge.target.key.assumed and edge.step.taken.action not in excluded]
        if node.key.assumed and self._random.random() < strictness:
            oldest = next((edge for group in waiting for edge in good if edge.step.group == group), None)
            if oldest is not None:
                return oldest
        among = good if good and (node.key.assumed or self._random.random() < 0.5) else edges
        action = self._random.choice([*dict.fromkeys(edge.step.taken.action for edge in among)])
        of_action = [edge for edge in among if edge.step.taken.action == action]
        return min(self._random.choices(of_action, k=3), key=lambda edge: sum(edge.target.extent))

    def _expand(self, node: Node) -> list[ShiftEdge]:
        if node.edges is None:
            node.edges = []
            try:
                for step in self.system.enabled(node.state).steps:
                    used = self._counted(node, step.taken)
                    if used is not None and (found := self._add(step.taken.state, node, used)) is not None:
                        node.edges.append(ShiftEdge(step, *found))
            except EvaluationError:
                node.edges, node.failed = [], True
        return node.edges

    def _counted(self, node: Node, step: Taken) -> tuple[int, ...] | None:
        """The counts after a step. None if a limit of 0 excludes it, or if it chooses a spare element."""
        limits, label = self.limits[step.action], (step.action, *[(b.uid, value) for b, value in step.choices])
        if label not in self._is_spare:
            chosen = self.system.facts.of_choices(step).elements
            self._is_spare[label] = any(at >= self.system.sizes[order] - SPARE for order, at in chosen)
        if self._is_spare[label]:
            return None
        if not limits:
            return node.used
        counts = zip(self.bounds.limits, node.used, strict=True)
        return (
            tuple(used + (name in limits) for name, used in counts)
            if all(map(self.bounds.limits.get, limits))
            else None
        )

    def _add(self, state: State, parent: Node | None, used: tuple[int, ...]) -> tuple[Node, bool] | None:
        """The node for a state, and whether the state has used up more. None if the search does not go there."""
        key, outline = self.view.key(state, None if parent is None else parent.key), self.view.outline(state)
        if not key.pending and self.view.violation.premise is None:
            return None
        extent = (*outline.extent, *used)
        for known in self._alike.setdefault(key, []):
            if all(map(ge, extent, known.extent)):
                self.has_lost_states |= outline.omitted != self.view.outline(known.state).omitted
                return known, extent != known.extent
        counts = [*zip(self.bounds.limits.items(), used, strict=True)]
        # More faults than the limit would be another model of failures, in which the property need not hold.
        if any(count > most for (name, most), count in counts if name != "timeouts"):
            return None
        more, extra = self.bounds.excess(self.system.interpreter, state), self._extra
        if (
            any(count > most + extra for (_, most), count in counts)
            or any(top >= size - SPARE for top, size in zip(outline.tops, self.system.sizes, strict=True))
            or (more > extra and self.bounds.spec.has_transit)
        ):
            self.has_lost_states = True
            return None
        inside = not more and all(count <= most for (_, most), count in counts)
        inside &= all(top < size for top, size in zip(outline.tops, self.bounds.orders.values(), strict=True))
        node = Node(state, key, extent, used, inside and (parent is None or parent.inside), parent)
        self._alike[key].append(node)
        self.nodes.append(node)
        (self._inside if node.inside else self._outside).append(node)
        return node, False
