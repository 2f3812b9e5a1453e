"""A heuristic search for runs that violate a liveness property beyond the bounds of an instance."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import cached_property
from itertools import chain, islice

from quorate.explore.liveness.endless.confirm import EndlessRun, confirmed
from quorate.explore.liveness.endless.loops import candidates
from quorate.explore.liveness.endless.search import SPARE, ClauseChoice, ClauseView, LoopSearch, Node, ShiftEdge
from quorate.explore.liveness.endless.system import System
from quorate.explore.liveness.longer.bounds import Bounds
from quorate.explore.liveness.longer.resizing import initial_states, retaken
from quorate.explore.liveness.questions import Lead
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.runs import Run
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import counted_types
from quorate.source import SpecError
from quorate.support.budget import Budget

MOST_STATES_AND_STEPS = 8_000
"""The number of states and steps that the search for one property may look at."""

_LEAST = 5  # elements of an order
_BEYOND = 2_000  # work that small instances also spend on states beyond their bounds
_AGAIN = 500  # work for each further search, which has more detail
_FINEST = 2  # the most detail
_FIRST = 128  # states in the first turn
_DEEP = 40  # steps of the first walk of a further search
_TRIES = 12  # candidates
_FOR_LEADS, _STATES_PER_WORK = 200, 200  # the least work on leads, and the states of their graph that add one to it
_REFUTED = 100  # work that a loop counts as if no real run follows it
_PARTS = 5  # of a lead; the run that is shown has as few of them as possible
_LONGER = 2  # times that the orders are doubled for a lead


class EndlessRuns:
    """Finds such runs for the properties of one instance."""

    def __init__(self, bounds: Bounds, budget: Budget) -> None:
        self.instance, self.bounds, self.budget = bounds.instance, bounds, budget

    @cached_property
    def system(self) -> System:
        return System(self.bounds, [max(size + 1, _LEAST) + SPARE for size in self.bounds.orders.values()])

    def can_search(self, property_: ir.Liveness) -> bool:
        """Whether a bound can hide an endless run, and the property means the same with longer orders."""
        if not self.bounds.names or self.bounds.obstacle or property_.clauses[0].form == "always":
            return False
        return counted_types(self.bounds.spec, property_).isdisjoint(map(ty.Order, self.bounds.orders))

    def find(self, property_: ir.Liveness) -> EndlessRun | None:
        """A run that begins to repeat near the initial states. None says nothing about the property. Raises Stopped.

        If a search ends early, but has dropped or merged states, another one has longer orders and finer outlines.
        """
        if not self.can_search(property_):
            return None
        spent, far, end = 0, _BEYOND, MOST_STATES_AND_STEPS
        with suppress(SpecError, EvaluationError):  # longer orders make a domain too large, or a constant undefined
            system = self.system
            while True:
                start = system.work
                found, searches = self._in_turns(system, property_, start + far, start + end)
                spent += system.work - start
                is_coarse = all(each.ended for each in searches) and any(each.has_lost_states for each in searches)
                if found or spent + _AGAIN > _BEYOND or system.detail == _FINEST or not is_coarse:
                    return found
                system, far, end = system.finer(), _AGAIN, _AGAIN
        return None

    def follow(
        self,
        property_: ir.Liveness,
        leads: Iterable[Lead],
        source: Interpreter,
        states: int,
        on_loop: Callable[[], None] = lambda: None,
    ) -> EndlessRun | None:
        """A run that continues one of the best leads. Raises Stopped.

        They come from a graph with so many `states` of the `source`, which is the instance or has longer orders.
        `on_loop` is called before a loop is confirmed, which can take seconds.
        """
        if not self.can_search(property_):
            return None
        given, systems = source.instance.worlds[0].domains.sizes, dict[tuple[int, ...], System]()
        sizes = tuple(max(given[name] + 1, _LEAST) + 2 * SPARE for name in self.bounds.orders)
        left = min(_FOR_LEADS + states // _STATES_PER_WORK, MOST_STATES_AND_STEPS)
        for lead in sorted(leads, key=lambda each: -each.passes):
            run = Run.from_states(source, [*lead.states])
            target = ClauseChoice(property_, lead.clause, source.world(run.start), lead.names)
            with suppress(SpecError, EvaluationError):
                if whole := self._continued(target, run, sizes, systems):
                    on_loop()
                    stems = (Run(run.start, run.steps[: len(run.steps) * n // _PARTS]) for n in range(_PARTS))
                    shorter = (self._continued(target, stem, sizes, systems) for stem in stems)
                    for search in filter(None, chain(shorter, [whole])):
                        if found := _Turns(search, self.budget).run(last=True):
                            return found
                        left -= _REFUTED
            left -= len(run.states)
            if left <= sum(system.work for system in systems.values()):
                break
        return None

    def _continued(
        self, target: ClauseChoice, run: Run, sizes: tuple[int, ...], systems: dict[tuple[int, ...], System]
    ) -> LoopSearch | None:
        """The search after a run, if it has a fair loop. An order grows if the search uses it up."""
        for _ in range(1 + _LONGER):
            system = systems[sizes] = systems.get(sizes) or self.system.with_sizes(sizes)
            if (stem := retaken(run, system.interpreter)) is None:
                return None
            search = LoopSearch(ClauseView(system, target), stem)
            for node in search.onwards():
                self.budget.check()
                tops = zip(search.view.outline(node.state).tops, system.sizes, strict=True)
                sizes = tuple(size * (1 + (top + 1 + SPARE >= size)) for top, size in tops)
            if any(candidates(search, lambda *_: True)):
                return search
            if sizes == system.sizes:
                break
        return None

    def _targets(self, property_: ir.Liveness) -> Iterator[ClauseChoice]:
        """Each clause for each world of the instance and each choice of its names."""
        for world in range(len(self.instance.instance.worlds)):
            for state in islice(initial_states(self.instance, world), 1):
                for clause in property_.clauses:
                    for names in bindings(self.instance, clause.binders, state, {}):
                        yield ClauseChoice(property_, clause, world, names)

    def _in_turns(
        self, system: System, property_: ir.Liveness, far: int, end: int
    ) -> tuple[EndlessRun | None, list[LoopSearch]]:
        """A run for some target, or else their searches. They take turns, with twice as many states each time, until
        the work reaches `end`. From `far` on, they continue only for states within the bounds.

        Endless faults are the last resort, since they say least about a protocol.
        """
        begun, quota = list[_Turns](), _FIRST
        new = (_Turns(LoopSearch(ClauseView(system, target)), self.budget) for target in self._targets(property_))
        while system.work < end:
            for each in chain(tuple(begun), new):
                if quota == _FIRST:
                    begun.append(each)
                if system.work >= end:
                    break
                if (found := each.take(quota, end)) is not None:
                    return found, []
            if all(each.search.has_left_bounds if system.work >= far else each.search.ended for each in begun):
                break
            quota *= 2
        return next(filter(None, (each.run(last=True) for each in begun)), None), [each.search for each in begun]


class _Turns:
    """The work on one target."""

    def __init__(self, search: LoopSearch, budget: Budget) -> None:
        self.search, self._budget = search, budget
        self._in_order, self._by_walks = search.in_order(), search.by_walks()
        self._refuted: set[int] = set()
        self._tries = 0

    def take(self, quota: int, end: int) -> EndlessRun | None:
        """Explores some more states, until the work reaches `end`, and tries the loops."""
        if self.search.ended:
            return None
        if self.search.system.detail and quota == _FIRST:  # the states near the start had no run, so go deep at once
            steps = chain(islice(self._in_order, 1), islice(self._by_walks, _DEEP), islice(self._in_order, quota))
        else:
            steps = chain(islice(self._in_order, quota), islice(self._by_walks, 0 if quota == _FIRST else quota))
        for _ in steps:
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
            return last or (set(search.limits[action]) <= {"timeouts"} and not search.forgets(node, edge))

        while self._tries < _TRIES and (candidate := next(candidates(search, usable), None)):
            if (found := confirmed(self.search.view, candidate, self._budget)) is not None:
                return found
            self._tries += 1
            self._refuted.update(map(id, [edge for edge in candidate.loop if edge.grows][:1] or candidate.loop[:1]))
        return None
