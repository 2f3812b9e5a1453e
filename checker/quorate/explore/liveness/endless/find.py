"""The runs that violate a liveness property beyond the bounds of an instance."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from itertools import chain, islice

from quorate.explore.liveness.endless.confirm import EndlessRun, confirmed
from quorate.explore.liveness.endless.larger import retaken
from quorate.explore.liveness.endless.loops import candidates
from quorate.explore.liveness.endless.search import SPARE, ClauseChoice, ClauseView, LoopSearch, Node, ShiftEdge
from quorate.explore.liveness.endless.system import System, bounds_of
from quorate.explore.liveness.questions import FoundRun
from quorate.explore.liveness.replay import Loop, unserved, violation_of
from quorate.explore.liveness.state_space import SearchBudget
from quorate.interpret.evaluation_errors import Fault
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.source import SpecError

WORK = 8_000
"""The number of states and steps that the search for one property may look at."""

_LEAST = 5  # elements of an order
_BEYOND = 2_000  # work that small instances also spend on states beyond their bounds
_FIRST = 128  # states in the first turn
_TRIES = 12  # candidates


class EndlessRuns:
    """Finds such runs for the properties of one instance."""

    def __init__(self, instance: Interpreter, unlimited: ir.Spec, budget: SearchBudget) -> None:
        self.instance, self.bounds, self.budget = instance, bounds_of(instance.instance, unlimited), budget

    @cached_property
    def system(self) -> System:
        return System(self.bounds, {name: max(size + 1, _LEAST) + SPARE for name, size in self.bounds.orders.items()})

    def is_fair_with_more(self, source: Interpreter, property_: ir.Liveness, clause: ir.LeadsTo, run: FoundRun) -> bool:
        """False if a run is fair only because a step finds no element to choose before the end of an order."""
        with suppress(SpecError, Fault):
            states = retaken(source, run.states, self.system.interpreter) if self.bounds.orders else None
            if states is not None:
                enabled = [self.system.enabled(state) for state in states[run.loop_from :]]
                excluded = violation_of(source, property_, clause, run.names).excluded
                return not any(
                    True for _ in unserved(self.system.steps, Loop(states[run.loop_from :], enabled, excluded))
                )
        return True

    def find(self, targets: Iterator[ClauseChoice]) -> EndlessRun | bool:
        """A run for one of the targets, or else whether the search was complete. Raises OutOfBudget."""
        try:
            return self._in_turns(targets) if self.bounds.names else True
        except (SpecError, Fault):  # longer orders make a domain too large, or a constant undefined
            return False

    def _in_turns(self, targets: Iterator[ClauseChoice]) -> EndlessRun | bool:
        """The targets take turns, with twice as many states each time. Endless faults are the last resort, since they
        say least about a protocol."""
        start, quota = self.system.work, _FIRST
        new = (_Turns(LoopSearch(ClauseView(self.system, target)), self.budget) for target in targets)
        begun: list[_Turns] = []
        while self.system.work < start + WORK:
            for each in chain(tuple(begun), new):
                if quota == _FIRST:
                    begun.append(each)
                if self.system.work >= start + WORK:
                    break
                if (found := each.take(quota, start + WORK)) is not None:
                    return found
            far = self.system.work >= start + _BEYOND
            if all(each.search.covered if far else each.search.ended for each in begun):
                break
            quota *= 2
        runs = (each.run(last=True) for each in begun)
        return next(filter(None, runs), None) or all(each.is_decided for each in begun)


class _Turns:
    """The work on one target."""

    def __init__(self, search: LoopSearch, budget: SearchBudget) -> None:
        self.search, self._budget = search, budget
        self._in_order, self._by_walks = search.in_order(), search.by_walks()
        self._refuted: set[int] = set()
        self._tries = 0

    @property
    def is_decided(self) -> bool:
        """Whether the graph has shown that there is no run."""
        failed = any(node.failed and node.inside for node in self.search.nodes)
        return self.search.covered and self.search.has_start and not failed and not self._tries

    def take(self, quota: int, end: int) -> EndlessRun | None:
        """Explores some more states, until the work reaches `end`, and tries the loops."""
        if self.search.ended:
            return None
        for _ in chain(islice(self._in_order, quota), islice(self._by_walks, 0 if quota == _FIRST else quota)):
            self._budget.check()
            if self.search.system.work >= end:
                break
        return self.run(last=False)

    def run(self, *, last: bool) -> EndlessRun | None:
        """A run that follows a loop of the graph.

        Only the `last` attempt has loops with faults that the instance limits, or with steps that forget a fair one.
        """
        search, excluded = self.search, self.search.view.violation.excluded

        def usable(node: Node, edge: ShiftEdge) -> bool:
            action = edge.step.taken.action
            if action in excluded or id(edge) in self._refuted:
                return False
            return last or (search.limits[action] in (None, "timeouts") and not search.forgets(node, edge))

        while self._tries < _TRIES and (candidate := next(candidates(search, usable), None)):
            if (found := confirmed(self.search.view, candidate, self._budget)) is not None:
                return found
            self._tries += 1
            self._refuted.update(map(id, [edge for edge in candidate.loop if edge.grows][:1] or candidate.loop[:1]))
        return None
