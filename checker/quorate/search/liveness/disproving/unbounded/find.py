"""A heuristic search for runs that violate a liveness property beyond the bounds of an instance."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property

from quorate.interpret.interpreter import Interpreter
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import counted_types
from quorate.search.liveness.assumptions import join_words
from quorate.search.liveness.disproving.classification import Classification, ConfirmedRun, OpenRun
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.unbounded.approximate_runs import (
    classify_approximate_run,
    targets_of_run,
    unconfirmed_run,
)
from quorate.search.liveness.disproving.unbounded.attempt import OBSTACLES, PropertySearch
from quorate.search.liveness.disproving.unbounded.continuation import RunContinuer
from quorate.search.liveness.disproving.unbounded.graph import SPARE, AbstractGraph
from quorate.search.liveness.disproving.unbounded.near import (
    MAX_WORK,
    search_in_more_detail,
    search_near_break_offs,
    search_near_start,
)
from quorate.search.liveness.disproving.unbounded.system import UnboundedSystem
from quorate.search.liveness.disproving.unbounded.view import ClauseChoice, ClauseView
from quorate.search.liveness.proving.scope import observed_bounds
from quorate.search.liveness.queries import ApproximateRun, TruncatedRun
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget

_MIN_ELEMENTS, _PER_STEP = 5, 4  # elements of an order: in a search, and for each step of a replay
_SPARE_FAULTS = 3
_MIN_CONTINUATION_WORK, _STATES_PER_WORK = (
    200,
    200,
)  # the least work on truncated runs, and the states of their graph that add one to it


class UnboundedRunSearch:
    """Searches beyond the bounds of one instance for runs that violate its properties.

    Finding none does not show that a property holds.
    """

    def __init__(self, bounds: Bounds, budget: Budget, progress: OnProgress = None) -> None:
        self.bounds, self.budget, self._progress = bounds, budget, progress
        self._attempts: dict[str, PropertySearch] = {}

    @cached_property
    def _system(self) -> UnboundedSystem:
        return UnboundedSystem(self.bounds, self._search_sizes(self.bounds.orders, SPARE))

    def _search_sizes(self, orders: Mapping[str, int], spare: int) -> tuple[int, ...]:
        """Return the sizes for a search that goes a little beyond these orders and the bounds of the numbers."""
        bounds = self.bounds
        numbers = (max(size, bounds.span) + bounds.span * bounds.modulus for size in bounds.numbers.values())
        sizes = tuple(
            max(size, _MIN_ELEMENTS) + spare for size in (*(orders[name] + 1 for name in bounds.orders), *numbers)
        )
        return bounds.with_huge_numbers(sizes) if bounds.has_jumps else sizes

    def attempt_for(self, property_: ir.Liveness) -> PropertySearch:
        return self._attempts.setdefault(property_.name, PropertySearch(property_.name, self.budget, self._progress))

    def open_run(self, property_: ir.Liveness) -> OpenRun | None:
        """Return a run that the searches for a property have neither confirmed nor refuted."""
        return self.attempt_for(property_).open_run

    def notes(self, property_: ir.Liveness) -> Iterator[str]:
        """Yield sentences about what the searches for a property have left out."""
        yield from self.attempt_for(property_).notes
        counted = counted_types(self.bounds.spec, property_)
        bounded = [*self.bounds.still_bounded, *(name for name in self.bounds.orders if ty.Order(name) in counted)]
        if bounded and self.open_run(property_) is None and property_.clauses[0].form != "always":
            yield (
                f"no search has looked for runs that violate {property_.name} beyond the bound of {join_words(bounded)}"
            )

    def can_search(self, property_: ir.Liveness) -> bool:
        """Return whether a bound can hide an infinite run, and the property means the same with longer orders."""
        if not self.bounds.names or self.bounds.obstacle or property_.clauses[0].form == "always":
            return False
        return counted_types(self.bounds.spec, property_).isdisjoint(map(ty.Order, self.bounds.orders))

    def find(
        self, property_: ir.Liveness, truncated: Iterable[TruncatedRun] = (), states: int = 0
    ) -> ConfirmedRun | OpenRun | None:
        """Search for a violating run that begins to repeat. Raises Stopped.

        It does so near the initial states, after one of the instance's `truncated` runs (see
        `continue_truncated_runs`), or after more rounds than the first search has headroom for.
        """
        if observed_bounds(self.bounds.spec, self.bounds.instance.instance.decl) & self.bounds.numbers.keys():
            # With more numbers to choose from, the search gets less far. So they first keep their bounds.
            truncated = [replace(truncated_run, states=[*truncated_run.states]) for truncated_run in truncated]
            narrow = UnboundedRunSearch(replace(self.bounds, numbers={}), self.budget, self._progress)
            if classification := narrow.find(property_, truncated, states):
                return classification
            if open_run := narrow.open_run(property_):
                self.attempt_for(property_).record(open_run)
        if not self.can_search(property_):
            return None
        attempt = self.attempt_for(property_)
        attempt.renew_budget()
        near: ConfirmedRun | OpenRun | list[AbstractGraph] = []
        with attempt.noting_obstacles():
            near = search_near_start(self._system, property_, attempt)
        if isinstance(near, ConfirmedRun | OpenRun):
            return near
        classification = self._continue_best_runs(property_, truncated, self.bounds.instance, states, lambda: None)
        with attempt.noting_obstacles():
            classification = (
                classification or search_in_more_detail(near, attempt) or search_near_break_offs(self._system, attempt)
            )
            for system in self._other_systems() if classification is None and not attempt.has_possible_run else ():
                if isinstance(near := search_near_start(system, property_, attempt), ConfirmedRun | OpenRun):
                    return near
        return classification

    def find_with_more_faults(self, property_: ir.Liveness) -> ConfirmedRun | None:
        """Search for a violating run that may exceed the limits on faults before it repeats. Raises Stopped."""
        if not any(most for name, most in self.bounds.limits.items() if name != "timeouts"):
            return None
        search = UnboundedRunSearch(replace(self.bounds, spare_faults=_SPARE_FAULTS), self.budget, self._progress)
        return run if isinstance(run := search.find(property_), ConfirmedRun) else None

    def _other_systems(self) -> Iterator[UnboundedSystem]:
        """Yield further systems to search: coarser if a period may be too long, and finer for large constants."""
        if self.bounds.modulus > 1:
            yield self._system.without_remainders()
        fine = replace(self.bounds, is_fine=True)
        if (fine.span, fine.modulus) != (self.bounds.span, self.bounds.modulus):
            yield UnboundedRunSearch(fine, self.budget)._system

    def replay_approximate_runs(
        self, property_: ir.Liveness, runs: Iterable[ApproximateRun]
    ) -> ConfirmedRun | OpenRun | None:
        """Search for a real run that follows one of these runs of over-approximations. Raises Stopped."""
        attempt = self.attempt_for(property_)
        for approx_run in runs:
            attempt.renew_budget("replaying")
            for target in targets_of_run(approx_run, property_, self.bounds.instance.instance):
                attempt.break_off_points.clear()
                classification = attempt.record(self._classify_approximate_run(approx_run, target, attempt))
                with attempt.noting_obstacles():
                    classification = classification or (
                        search_near_break_offs(self._system, attempt) if attempt.break_off_points else None
                    )
                if classification:
                    return classification
        return None

    def _classify_approximate_run(
        self, approx_run: ApproximateRun, target: ClauseChoice, attempt: PropertySearch
    ) -> Classification:
        """Classify a run of an over-approximation by its replay. An obstacle to the replay refutes nothing."""
        bounds = self.bounds
        if bounds.obstacle:
            return unconfirmed_run(bounds, approx_run, target, bounds.obstacle)
        try:
            sizes = bounds.with_huge_numbers(
                self._search_sizes(bounds.orders, SPARE + _PER_STEP * len(approx_run.run.steps))
            )
            return classify_approximate_run(
                ClauseView(UnboundedSystem(bounds, sizes, meter=attempt.meter), target), approx_run, attempt
            )
        except OBSTACLES as obstacle:
            return unconfirmed_run(bounds, approx_run, target, attempt.obstacle_text(obstacle))

    def continue_truncated_runs(
        self,
        property_: ir.Liveness,
        truncated: Iterable[TruncatedRun],
        source: Interpreter,
        states: int,
        on_loop: Callable[[], None] = lambda: None,
    ) -> ConfirmedRun | OpenRun | None:
        """Search for a run that continues one of the best `truncated` runs. Raises Stopped.

        They come from a graph with so many `states` of the `source`, which is the instance or has longer orders.
        `on_loop` is called before a loop is confirmed, which can take seconds.
        """
        if not self.can_search(property_):
            return None
        self.attempt_for(property_).renew_budget()
        return self._continue_best_runs(property_, truncated, source, states, on_loop)

    def _continue_best_runs(
        self,
        property_: ir.Liveness,
        truncated: Iterable[TruncatedRun],
        source: Interpreter,
        states: int,
        on_loop: Callable[[], None],
    ) -> ConfirmedRun | OpenRun | None:
        """Continue the truncated runs with the most passes first, until one is classified or the work is used up."""
        sizes = self._search_sizes(source.instance.valuations[0].domains.sizes, 2 * SPARE)
        follower = RunContinuer(self.bounds, sizes, self.attempt_for(property_), on_loop)
        for truncated_run in sorted(truncated, key=lambda candidate: -candidate.passes):
            run = Run.from_states(source, [*truncated_run.states])
            target = ClauseChoice(
                property_, truncated_run.clause, source.valuation_index(run.start), truncated_run.names
            )
            with self.attempt_for(property_).noting_obstacles():
                if classification := follower.continue_run(target, run):
                    return classification
            if follower.work >= min(_MIN_CONTINUATION_WORK + states // _STATES_PER_WORK, MAX_WORK):
                break
        return None
