"""Whether a run of an instance owes its fairness to the end of an order."""

from contextlib import suppress
from functools import cached_property

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.runs import Run
from quorate.search.liveness.assumptions import join_words
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.search.liveness.disproving.longer.headroom import headroom
from quorate.search.liveness.disproving.longer.start import InitialFacts
from quorate.search.liveness.disproving.longer.within import StepsWithin
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.progress import OnProgress, stage_progress
from quorate.source import SpecError
from quorate.support.budget import Budget

_EXTRA_ELEMENTS, _MIN_ELEMENTS = 3, 7  # elements of a longer order: beyond those of the instance, and in all


def order_end_reason(bounds: Bounds) -> str:
    """Return the reason why a run is open that is not shown to be fair with longer orders."""
    return (
        f"a run violates it, but may be fair only because of the end of {join_words([*bounds.orders, *bounds.counted])}"
    )


class LongerOrders:
    """Compares the fairness of an instance with that of longer orders."""

    def __init__(self, bounds: Bounds, budget: Budget, progress: OnProgress = None) -> None:
        self._bounds, self._budget = bounds, budget
        self.progress = stage_progress(progress, "fair runs with longer orders")

    def is_fair(self, run: Run, loop_from: int, excluded: frozenset[int]) -> bool | None:
        """Return whether a fair run of the instance stays fair if no order ends. None if that cannot be decided."""
        if not self._bounds.counted and not self._bounds.orders:
            return True
        if self._bounds.counted or self._long_enough is None:
            return None
        start = InitialFacts(self._bounds.spec, self._bounds.orders)
        return self._long_enough.has_fair_run(run, loop_from, excluded, starts_uniform=start.is_uniform)

    @cached_property
    def steps_within(self) -> FairSteps | None:
        """The steps of the instance with the fairness of longer orders, if these can be had. Raises Stopped."""
        counterparts = self._counterparts_with_more(_EXTRA_ELEMENTS)
        return (
            None
            if counterparts is None
            else StepsWithin(self._bounds.instance, counterparts, self._budget, self.progress)
        )

    @cached_property
    def _long_enough(self) -> Counterparts | None:
        """The counterparts with orders so long that longer ones would enable the same fair steps.

        This is so only in runs that keep the further elements alike.
        """
        more = None if self._bounds.obstacle else headroom(self._bounds.spec, self._bounds.orders, stays_uniform=True)
        return None if more is None else self._counterparts_with_more(max(more, _EXTRA_ELEMENTS))

    def _counterparts_with_more(self, more: int) -> Counterparts | None:
        bounds = self._bounds
        sizes = (max(size + more, _MIN_ELEMENTS) for size in bounds.orders.values())
        with suppress(SpecError, EvaluationError):  # longer orders make a domain too large, or a constant undefined
            return (
                None
                if bounds.obstacle
                else Counterparts(bounds.instance, FairSteps(bounds.interpreter_without_limits(sizes)))
            )
        return None
