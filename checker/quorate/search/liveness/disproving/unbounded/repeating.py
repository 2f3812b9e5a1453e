"""Runs with many rounds of a loop, in orders that grow as needed, and within a share of the budget."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache, cached_property, partial

from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.unbounded.attempt import OBSTACLES, PropertySearch
from quorate.search.liveness.disproving.unbounded.loops import LoopCandidate
from quorate.search.liveness.disproving.unbounded.system import UnboundedSystem
from quorate.search.liveness.disproving.unbounded.unrolling import BlockedByBound, OrderTooShort, RepeatedRun
from quorate.search.liveness.disproving.unbounded.view import ClauseView

MIN_ROUNDS = 4
"""The rounds with which a run shows where it goes."""

NEEDED_SHARE, EXTRA_SHARE = 1 / 2, 1 / 32
"""Shares of the remaining work: for the rounds that a classification needs, and for others."""

NO_WORK, BLOCKED = "more rounds would exceed the budget", "a constraint or a fixed bound stops it"

_MAX_EXTRA_ROUNDS = 400  # rounds, and elements of an order, beyond those of the instance


@dataclass
class LoopRuns:
    """The runs for a candidate of the view `source`. They repeat its loop, or each round `adapts` it.

    `latest` is the last run that was begun.
    """

    source: ClauseView
    candidate: LoopCandidate
    attempt: PropertySearch
    adapts: bool
    latest: RepeatedRun | None = None

    @cached_property
    def bounds(self) -> Bounds:
        """The bounds of the spec without the steps that neither the run nor fairness needs."""
        bounds = self.source.system.bounds
        losses = (number for number, action in enumerate(bounds.spec.actions) if self.adapts and action.kind == "lose")
        return bounds.with_only_actions({*losses, *(step.action for step in self.candidate.steps)})

    @property
    def max_rounds(self) -> int:
        """The most rounds, and the size from which on an order is not made longer."""
        return _MAX_EXTRA_ROUNDS + max(self.bounds.counters.values(), default=0)

    def extend_run(self, run: RepeatedRun, rounds: int, share: float) -> RepeatedRun:
        """Return the run with this many rounds, or with as many as possible."""
        longer = self.unroll_loop(rounds, run.system.sizes, share)
        if longer.is_closed or len(longer.rounds) > len(run.rounds):
            return longer
        run.end_early(longer.obstacle)
        return run

    def unroll_loop(self, rounds: int, sizes: Sequence[int], share: float = NEEDED_SHARE) -> RepeatedRun:
        """Build the run with this many rounds, or up to its first loop or an obstacle.

        Its orders have at least these sizes. It begins no round after it has used its `share` of the remaining work.
        """
        meter = self.attempt.meter
        sizes = self.bounds.with_huge_numbers(sizes)
        end = meter.spent + share * meter.left
        while True:
            view = ClauseView(self.system_of(tuple(sizes)), self.source.target)
            run = None
            try:
                run = self.latest = RepeatedRun(view, self.candidate.start, self.source, self.attempt)
                self.add_rounds(run, rounds, end)
                return run
            except OrderTooShort as short:
                if run is not None and sizes[short.order] >= self.max_rounds:
                    name = view.system.facts.orders[short.order]
                    run.end_early(f"it needs more than {sizes[short.order]:,} values of {name}")
                    return run
                sizes = [size * (1 + (order == short.order)) for order, size in enumerate(sizes)]

    @cached_property
    def system_of(self) -> Callable[[tuple[int, ...]], UnboundedSystem]:
        return cache(partial(self.source.system.with_sizes, bounds=self.bounds, meter=self.attempt.meter))

    def add_round(self, run: RepeatedRun) -> None:
        (run.adapt_round if self.adapts else run.repeat_round)(self.candidate.loop)

    def add_rounds(self, run: RepeatedRun, rounds: int, end: float) -> None:
        """Add rounds until the run has so many, closes or meets an obstacle, or the work has passed `end`."""
        try:
            while len(run.rounds) <= rounds and not run.is_closed:
                if self.attempt.meter.spent > end and len(run.rounds) > MIN_ROUNDS:
                    return run.end_early(NO_WORK)
                self.add_round(run)
        except BlockedByBound:
            run.end_early(BLOCKED)
        except OBSTACLES as obstacle:
            run.end_early(self.attempt.obstacle_text(obstacle))
