"""The search for a run that begins to repeat near the initial states, or near the end of another loop.

Coarse outlines come first, since they close a loop soonest.
"""

from __future__ import annotations

import sys
from collections.abc import Hashable, Iterable, Sequence
from itertools import chain, islice
from operator import add

from quorate.language import ir
from quorate.search.liveness.disproving.endless.attempt import Attempt
from quorate.search.liveness.disproving.endless.graph import OutlineGraph
from quorate.search.liveness.disproving.endless.system import System
from quorate.search.liveness.disproving.endless.trials import Trials
from quorate.search.liveness.disproving.endless.view import ClauseChoice, ClauseView, clause_choices
from quorate.search.liveness.disproving.endless.walks import random_walks
from quorate.search.liveness.disproving.judgement import Confirmed, Open
from quorate.search.liveness.disproving.longer.resizing import retaken
from quorate.support.work import PER_SECOND, Meter

MOST_WORK = 8_000
"""The number of states and steps that the search for one property may look at."""

_BEYOND = 2_000  # work that small instances also spend on states beyond their bounds
_FINER, _METERED = 3, PER_SECOND  # the further searches, and their work together
_LOOSE_ENDS = 4  # near which a search goes on
_FIRST = 128  # states in the first turn


def near_start(system: System, property_: ir.Liveness, attempt: Attempt) -> Confirmed | Open | list[OutlineGraph]:
    """A run, or else the graphs of the search."""
    return _in_turns(system, clause_choices(system.bounds.instance, property_), attempt, MOST_WORK)


def in_more_detail(graphs: Sequence[OutlineGraph], attempt: Attempt) -> Confirmed | Open | None:
    """A run that these graphs are too coarse or too short for, as when it repeats only after a backoff has its cap.

    A search that has ended is repeated with longer orders and finer outlines, as long as this gives more states.
    The work is metered, since one step can have millions of choices with longer orders.
    """
    meter = Meter(sys.maxsize)
    with meter.at_most(_METERED):
        for _ in range(_FINER):
            if not (graphs := [each for each in graphs if each.ended and any(n.key.assumed for n in each.nodes)]):
                break
            found = _in_turns(graphs[0].system.finer(meter), [each.view.target for each in graphs], attempt, _BEYOND)
            if isinstance(found, Confirmed | Open):
                return found
            if graphs[0].system.start.tables:  # no run can be shown to repeat with them, and they grow fast
                break
            graphs = [new for old, new in zip(graphs, found, strict=False) if len(new.nodes) > len(old.nodes)]
    return None


def near_loose_ends(system: System, attempt: Attempt) -> Confirmed | Open | None:
    """A run that takes other steps where a loop has ended. The first graph has merged those states with early ones."""
    seen, bounds = set[Hashable](), system.bounds
    while attempt.loose_ends and len(seen) < _LOOSE_ENDS:
        target, run, tops = attempt.loose_ends.pop(0)
        if (place := (id(target.clause), run.states[-1], *target.names.values())) in seen:
            continue
        seen.add(place)
        longer = System(bounds, map(add, tops, system.sizes), meter=attempt.meter)
        if (stem := retaken(run, longer.interpreter)) is not None:
            graph = OutlineGraph(ClauseView(longer, target))
            graph.expand(graph.begin_after(stem))
            for _ in islice(graph.explore_pending(), _FIRST):
                attempt.count_state()
            if found := Trials(graph, attempt).run(last=True):
                return found
    return None


def _in_turns(
    system: System, targets: Iterable[ClauseChoice], attempt: Attempt, most: int
) -> Confirmed | Open | list[OutlineGraph]:
    """A run for some target, or else the graphs of all searches that have begun.

    They take turns, with twice as many states each time, for at `most` so much work. After some of it, they continue
    only for states within the bounds.
    """
    new = (_Search(ClauseView(system, target), attempt) for target in targets)
    begun, quota, far, end = list[_Search](), _FIRST, system.work + _BEYOND, system.work + most
    while system.work < end:
        for each in chain(tuple(begun), new):
            if quota == _FIRST:
                begun.append(each)
            if system.work >= end:
                break
            if found := each.take(quota, end):
                return found
        if all(each.graph.has_left_bounds if system.work >= far else each.graph.ended for each in begun):
            break
        quota *= 2
    found = next(filter(None, (each.trials.run(last=True) for each in begun)), None)
    return found or [each.graph for each in begun]


class _Search:
    """The work on one target."""

    def __init__(self, view: ClauseView, attempt: Attempt) -> None:
        self.graph, self._attempt = OutlineGraph(view), attempt
        self.trials = Trials(self.graph, attempt)
        self._in_order, self._by_walks = self.graph.in_order(), random_walks(self.graph)

    def take(self, quota: int, end: int) -> Confirmed | Open | None:
        """Explores some more states, until the work reaches `end`, and tries the loops."""
        if self.graph.ended:
            return None
        for _ in chain(islice(self._in_order, quota), islice(self._by_walks, 0 if quota == _FIRST else quota)):
            self._attempt.count_state()
            if self.graph.system.work >= end:
                break
        return self.trials.run(last=False)
