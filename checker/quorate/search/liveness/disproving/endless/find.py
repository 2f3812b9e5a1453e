"""A heuristic search for runs that violate a liveness property beyond the bounds of an instance."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property

from quorate.interpret.interpreter import Interpreter
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import counted_types
from quorate.search.liveness.assumptions import listed
from quorate.search.liveness.disproving.endless.attempt import OBSTACLES, Attempt
from quorate.search.liveness.disproving.endless.graph import SPARE, OutlineGraph
from quorate.search.liveness.disproving.endless.leads import Follower
from quorate.search.liveness.disproving.endless.near import MOST_WORK, in_more_detail, near_loose_ends, near_start
from quorate.search.liveness.disproving.endless.system import System
from quorate.search.liveness.disproving.endless.view import ClauseChoice, ClauseView
from quorate.search.liveness.disproving.endless.wider_runs import judge_wider_run, targets_of, unconfirmed_run
from quorate.search.liveness.disproving.judgement import Confirmed, Judgement, Open
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.proving.scope import seen_whole
from quorate.search.liveness.questions import Lead, WiderRun
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget

_LEAST, _PER_STEP = 5, 4  # elements of an order: in a search, and for each step of a replay
_FOR_LEADS, _STATES_PER_WORK = 200, 200  # the least work on leads, and the states of their graph that add one to it


class EndlessRuns:
    """Finds such runs for the properties of one instance. Finding none does not show that a property holds."""

    def __init__(self, bounds: Bounds, budget: Budget, progress: OnProgress = None) -> None:
        self.bounds, self.budget, self._progress = bounds, budget, progress
        self._attempts: dict[str, Attempt] = {}

    @cached_property
    def _system(self) -> System:
        return System(self.bounds, self._sizes(self.bounds.orders, SPARE))

    def _sizes(self, orders: Mapping[str, int], spare: int) -> tuple[int, ...]:
        """Those of a search that goes a little beyond these sizes of orders, and beyond the bounds of the numbers."""
        bounds = self.bounds
        numbers = (max(size, bounds.span) + bounds.span * bounds.modulus for size in bounds.numbers.values())
        sizes = tuple(max(size, _LEAST) + spare for size in (*(orders[name] + 1 for name in bounds.orders), *numbers))
        return bounds.with_huge_numbers(sizes) if bounds.has_jumps else sizes

    def attempt_for(self, property_: ir.Liveness) -> Attempt:
        return self._attempts.setdefault(property_.name, Attempt(property_.name, self.budget, self._progress))

    def open_run(self, property_: ir.Liveness) -> Open | None:
        """A run that the searches for a property have neither confirmed nor refuted."""
        return self.attempt_for(property_).open

    def notes(self, property_: ir.Liveness) -> Iterator[str]:
        """Sentences about what the searches for a property have left out."""
        yield from self.attempt_for(property_).notes
        counted = counted_types(self.bounds.spec, property_)
        kept = [*self.bounds.unlifted, *(name for name in self.bounds.orders if ty.Order(name) in counted)]
        if kept and self.open_run(property_) is None and property_.clauses[0].form != "always":
            yield f"no search has looked for runs that violate {property_.name} beyond the bound of {listed(kept)}"

    def can_search(self, property_: ir.Liveness) -> bool:
        """Whether a bound can hide an endless run, and the property means the same with longer orders."""
        if not self.bounds.names or self.bounds.obstacle or property_.clauses[0].form == "always":
            return False
        return counted_types(self.bounds.spec, property_).isdisjoint(map(ty.Order, self.bounds.orders))

    def find(self, property_: ir.Liveness, leads: Iterable[Lead] = (), states: int = 0) -> Confirmed | Open | None:
        """A run that begins to repeat near the initial states, after one of the instance's `leads` (see `follow`), or
        after more rounds than the first search has room for. Raises Stopped."""
        if seen_whole(self.bounds.spec, self.bounds.instance.instance.decl) & self.bounds.numbers.keys():
            # With more numbers to choose from, the search gets less far. So they first keep their bounds.
            leads = [replace(lead, states=[*lead.states]) for lead in leads]
            narrow = EndlessRuns(replace(self.bounds, numbers={}), self.budget, self._progress)
            if found := narrow.find(property_, leads, states):
                return found
            if open_run := narrow.open_run(property_):
                self.attempt_for(property_).record(open_run)
        if not self.can_search(property_):
            return None
        attempt = self.attempt_for(property_)
        attempt.renew_budget()
        near: Confirmed | Open | list[OutlineGraph] = []
        with attempt.of_a_search():
            near = near_start(self._system, property_, attempt)
        if isinstance(near, Confirmed | Open):
            return near
        found = self._follow(property_, leads, self.bounds.instance, states, lambda: None)
        with attempt.of_a_search():
            found = found or in_more_detail(near, attempt) or near_loose_ends(self._system, attempt)
            for system in self._other_systems() if found is None and not attempt.has_possible_run else ():
                if isinstance(near := near_start(system, property_, attempt), Confirmed | Open):
                    return near
        return found

    def _other_systems(self) -> Iterator[System]:
        """Those with coarser outlines if a whole period may be too long, and with finer ones for large constants."""
        if self.bounds.modulus > 1:
            yield self._system.without_remainders()
        fine = replace(self.bounds, is_fine=True)
        if (fine.span, fine.modulus) != (self.bounds.span, self.bounds.modulus):
            yield EndlessRuns(fine, self.budget)._system

    def replay(self, property_: ir.Liveness, runs: Iterable[WiderRun]) -> Confirmed | Open | None:
        """A real run that follows one of these runs of wider systems. Raises Stopped."""
        attempt = self.attempt_for(property_)
        for wider in runs:
            attempt.renew_budget("replaying")
            for target in targets_of(wider, property_, self.bounds.instance.instance):
                attempt.loose_ends.clear()
                found = attempt.record(self._judge_wider_run(wider, target, attempt))
                with attempt.of_a_search():
                    found = found or (near_loose_ends(self._system, attempt) if attempt.loose_ends else None)
                if found:
                    return found
        return None

    def _judge_wider_run(self, wider: WiderRun, target: ClauseChoice, attempt: Attempt) -> Judgement:
        """An obstacle to the replay refutes nothing."""
        bounds = self.bounds
        if bounds.obstacle:
            return unconfirmed_run(bounds, wider, target, bounds.obstacle)
        try:
            sizes = bounds.with_huge_numbers(self._sizes(bounds.orders, SPARE + _PER_STEP * len(wider.run.steps)))
            return judge_wider_run(ClauseView(System(bounds, sizes, meter=attempt.meter), target), wider, attempt)
        except OBSTACLES as obstacle:
            return unconfirmed_run(bounds, wider, target, attempt.reason_of(obstacle))

    def follow(
        self,
        property_: ir.Liveness,
        leads: Iterable[Lead],
        source: Interpreter,
        states: int,
        on_loop: Callable[[], None] = lambda: None,
    ) -> Confirmed | Open | None:
        """A run that continues one of the best leads. Raises Stopped.

        They come from a graph with so many `states` of the `source`, which is the instance or has longer orders.
        `on_loop` is called before a loop is confirmed, which can take seconds.
        """
        if not self.can_search(property_):
            return None
        self.attempt_for(property_).renew_budget()
        return self._follow(property_, leads, source, states, on_loop)

    def _follow(
        self,
        property_: ir.Liveness,
        leads: Iterable[Lead],
        source: Interpreter,
        states: int,
        on_loop: Callable[[], None],
    ) -> Confirmed | Open | None:
        sizes = self._sizes(source.instance.valuations[0].domains.sizes, 2 * SPARE)
        follower = Follower(self.bounds, sizes, self.attempt_for(property_), on_loop)
        for lead in sorted(leads, key=lambda each: -each.passes):
            run = Run.from_states(source, [*lead.states])
            target = ClauseChoice(property_, lead.clause, source.valuation_index(run.start), lead.names)
            with self.attempt_for(property_).of_a_search():
                if found := follower.follow(target, run):
                    return found
            if follower.work >= min(_FOR_LEADS + states // _STATES_PER_WORK, MOST_WORK):
                break
        return None
