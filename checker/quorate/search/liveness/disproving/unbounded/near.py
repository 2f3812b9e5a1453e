"""The search for a run that begins to repeat near the initial states, or near the end of another loop.

Coarse abstract states come first, since they close a loop soonest.
"""

import sys
from collections.abc import Hashable, Iterable, Sequence
from itertools import chain, islice
from operator import add

from quorate.language import ir
from quorate.search.liveness.disproving.classification import ConfirmedRun, OpenRun
from quorate.search.liveness.disproving.longer.resizing import replay_whole_run
from quorate.search.liveness.disproving.unbounded.attempt import PropertySearch
from quorate.search.liveness.disproving.unbounded.graph import AbstractGraph
from quorate.search.liveness.disproving.unbounded.system import UnboundedSystem
from quorate.search.liveness.disproving.unbounded.trials import LoopTrials
from quorate.search.liveness.disproving.unbounded.view import ClauseChoice, ClauseView, clause_choices
from quorate.search.liveness.disproving.unbounded.walks import random_walks
from quorate.support.work import PER_SECOND, Meter

MAX_WORK = 8_000
"""The number of states and steps that the search for one property may look at."""

_WORK_BEYOND_BOUNDS = 2_000  # work that small instances also spend on states beyond their bounds
_MAX_REFINEMENTS, _REFINEMENT_WORK = 3, PER_SECOND  # the further searches, and their work together
_MAX_BREAK_OFFS = 4  # near which a search goes on
_FIRST_QUOTA = 128  # states in the first turn


def search_near_start(
    system: UnboundedSystem, property_: ir.Liveness, attempt: PropertySearch
) -> ConfirmedRun | OpenRun | list[AbstractGraph]:
    """Search near the initial states, and return a run, or else the graphs of the search."""
    return _search_in_turns(system, clause_choices(system.bounds.instance, property_), attempt, MAX_WORK)


def search_in_more_detail(graphs: Sequence[AbstractGraph], attempt: PropertySearch) -> ConfirmedRun | OpenRun | None:
    """Search for a run that these graphs are too coarse or too short for.

    An example is a run that repeats only after a backoff has its cap. A search that has ended is repeated with longer
    orders and finer abstract states, as long as this gives more states. The work is metered, since one step can have
    millions of choices with longer orders.
    """
    meter = Meter(sys.maxsize)
    with meter.limit_work(_REFINEMENT_WORK):
        for _ in range(_MAX_REFINEMENTS):
            if not (
                graphs := [graph for graph in graphs if graph.is_complete and any(n.key.assumed for n in graph.nodes)]
            ):
                break
            result = _search_in_turns(
                graphs[0].system.with_more_detail(meter),
                [graph.view.target for graph in graphs],
                attempt,
                _WORK_BEYOND_BOUNDS,
            )
            if isinstance(result, ConfirmedRun | OpenRun):
                return result
            if graphs[0].system.start.tables:  # no run can be shown to repeat with them, and they grow fast
                break
            graphs = [new for old, new in zip(graphs, result, strict=False) if len(new.nodes) > len(old.nodes)]
    return None


def search_near_break_offs(system: UnboundedSystem, attempt: PropertySearch) -> ConfirmedRun | OpenRun | None:
    """Search for a run that takes other steps where a loop has broken off.

    The first graph cannot show it, because it has merged those states with early ones.
    """
    seen, bounds = set[Hashable](), system.bounds
    while attempt.break_off_points and len(seen) < _MAX_BREAK_OFFS:
        target, run, tops = attempt.break_off_points.pop(0)
        if (place := (id(target.clause), run.states[-1], *target.names.values())) in seen:
            continue
        seen.add(place)
        longer = UnboundedSystem(bounds, map(add, tops, system.sizes), meter=attempt.meter)
        if (stem := replay_whole_run(run, longer.interpreter)) is not None:
            graph = AbstractGraph(ClauseView(longer, target))
            graph.expand(graph.begin_after(stem))
            for _ in islice(graph.explore_pending(), _FIRST_QUOTA):
                attempt.count_state()
            if classification := LoopTrials(graph, attempt).try_loops(last=True):
                return classification
    return None


def _search_in_turns(
    system: UnboundedSystem, targets: Iterable[ClauseChoice], attempt: PropertySearch, most: int
) -> ConfirmedRun | OpenRun | list[AbstractGraph]:
    """Search for all targets in turns, and return a run, or else the graphs of all searches that have begun.

    Each turn has twice as many states as the one before, and `most` limits the work of all. After some of it, they
    continue only for states within the bounds.
    """
    new = (_TargetSearch(ClauseView(system, target), attempt) for target in targets)
    begun, quota, far, end = list[_TargetSearch](), _FIRST_QUOTA, system.work + _WORK_BEYOND_BOUNDS, system.work + most
    while system.work < end:
        for search in chain(tuple(begun), new):
            if quota == _FIRST_QUOTA:
                begun.append(search)
            if system.work >= end:
                break
            if classification := search.explore_more(quota, end):
                return classification
        if all(
            search.graph.is_complete_in_bounds if system.work >= far else search.graph.is_complete for search in begun
        ):
            break
        quota *= 2
    classification = next(filter(None, (search.trials.try_loops(last=True) for search in begun)), None)
    return classification or [search.graph for search in begun]


class _TargetSearch:
    """The search for one target, which explores its graph and tries its loops."""

    def __init__(self, view: ClauseView, attempt: PropertySearch) -> None:
        self.graph, self._attempt = AbstractGraph(view), attempt
        self.trials = LoopTrials(self.graph, attempt)
        self._in_order, self._by_walks = self.graph.explore_breadth_first(), random_walks(self.graph)

    def explore_more(self, quota: int, end: int) -> ConfirmedRun | OpenRun | None:
        """Explore some more states, at most until the work reaches `end`, and then try the loops."""
        if self.graph.is_complete:
            return None
        for _ in chain(islice(self._in_order, quota), islice(self._by_walks, 0 if quota == _FIRST_QUOTA else quota)):
            self._attempt.count_state()
            if self.graph.system.work >= end:
                break
        return self.trials.try_loops(last=False)
