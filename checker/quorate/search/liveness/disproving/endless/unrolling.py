"""Real runs that follow a candidate: its stem once, and then its loop for a number of rounds."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from operator import ge

from quorate.interpret.interpreter import State, Taken
from quorate.language import ir
from quorate.search.liveness.disproving.endless.graph import SPARE, Node, ShiftEdge
from quorate.search.liveness.disproving.endless.view import ClauseView, Key
from quorate.search.liveness.disproving.longer.resizing import initial_states
from quorate.support.budget import Budget


class Stuck(Exception):
    """The real run cannot follow the candidate."""


class NoRoom(Exception):
    """The run needs more elements of the order with this number."""

    def __init__(self, order: int) -> None:
        self.order = order


class RepeatedRun:
    """A run of the system of a view. `rounds` has the number of the state at which each round begins or ends."""

    def __init__(self, view: ClauseView, start: Node, source: ClauseView, budget: Budget) -> None:
        """Follows the stem of a node, which belongs to the view `source`. Raises Stuck, NoRoom and EvaluationError."""
        self.view, self.system, self._source, self.budget = view, view.system, source, budget
        self.steps: list[Taken] = []
        self._node, stem = start.stem()
        starts = initial_states(self.system.interpreter, view.target.world)
        first = next((state for state in starts if self._is_like(state, None, self._node)), None)
        if first is None:
            raise Stuck
        self.states: list[State] = [first]
        for edge in stem:
            self._follow(edge)
        self.rounds = [len(self.steps)]

    def repeat(self, loop: Sequence[ShiftEdge]) -> None:
        """Takes one more round."""
        for edge in loop:
            self._follow(edge)
        self.rounds.append(len(self.steps))

    @property
    def is_closed(self) -> bool:
        """Whether it has come back to the state at which a round began."""
        return self.states[-1] in (self.states[number] for number in self.rounds[:-1])

    @property
    def moving(self) -> list[str]:
        """The orders in which the second half of the rounds moves on."""
        first, last = (self.view.outline(self.states[self.rounds[at]]).tops for at in (len(self.rounds) // 2, -1))
        return [name for name, a, b in zip(self.system.facts.orders, first, last, strict=True) if a < b]

    @property
    def spec(self) -> ir.Spec:
        """The spec with only the fair actions and those that the run takes."""
        spec, taken = self.system.bounds.spec, {step.action for step in self.steps}
        return replace(spec, actions=tuple(a for number, a in enumerate(spec.actions) if a.fairness or number in taken))

    def _is_like(self, state: State, before: Key | None, node: Node) -> bool:
        return self.view.key(state, before) == node.key and all(map(ge, self.view.outline(state).extent, node.extent))

    def _follow(self, edge: ShiftEdge) -> None:
        """Takes the action of an edge to a state like its target, if possible in the same fairness group."""
        self.budget.check()
        wanted, here = edge.step.group, self.view.outline(self.states[-1])
        name = wanted and self._source.name(wanted, self._source.outline(self._node.state))
        same = [s for s in self.system.enabled(self.states[-1]).steps if s.taken.action == edge.step.taken.action]
        same.sort(key=lambda step: (step.group and self.view.name(step.group, here)) != name)
        step = next((s.taken for s in same if self._is_like(s.taken.state, self._node.key, edge.target)), None)
        tops = (here if step is None else self.view.outline(step.state)).tops
        # A step may skip elements, as far as the search has gone.
        spare = [SPARE] * len(tops) if step is not None else self._source.system.sizes
        for order, size in enumerate(self.system.sizes):
            if tops[order] + spare[order] >= size:
                raise NoRoom(order)
        if step is None:
            raise Stuck
        self.steps.append(step)
        self.states.append(step.state)
        self._node = edge.target
