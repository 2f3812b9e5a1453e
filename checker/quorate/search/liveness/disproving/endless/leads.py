"""The search for a run that continues a lead."""

from __future__ import annotations

from collections.abc import Callable
from itertools import chain

from quorate.interpret.runs import Run
from quorate.search.liveness.disproving.endless.attempt import Attempt
from quorate.search.liveness.disproving.endless.graph import SPARE, OutlineGraph
from quorate.search.liveness.disproving.endless.loops import candidates
from quorate.search.liveness.disproving.endless.system import System
from quorate.search.liveness.disproving.endless.trials import Trials
from quorate.search.liveness.disproving.endless.view import ClauseChoice, ClauseView
from quorate.search.liveness.disproving.endless.walks import onwards
from quorate.search.liveness.disproving.judgement import Confirmed, Open
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.resizing import retaken

_REFUTED = 100  # work that a loop counts as if no real run follows it
_PARTS = 5  # of a lead; the run that is shown has as few of them as possible
_LONGER = 2  # times that the orders are doubled for a lead


class Follower:
    """Continues leads with orders of at least these `sizes`. `on_loop` is called before a loop is confirmed."""

    def __init__(self, bounds: Bounds, sizes: tuple[int, ...], attempt: Attempt, on_loop: Callable[[], None]) -> None:
        self._bounds, self._sizes, self._attempt, self._on_loop = bounds, sizes, attempt, on_loop
        self._systems: dict[tuple[int, ...], System] = {}
        self._spent = 0

    @property
    def work(self) -> int:
        return self._spent + sum(system.work for system in self._systems.values())

    def follow(self, target: ClauseChoice, lead: Run) -> Confirmed | Open | None:
        """Raises SpecError, EvaluationError, TooCostly and Stopped."""
        self._spent += len(lead.states)
        if whole := self._continued(target, lead):
            self._on_loop()
            stems = (Run(lead.start, lead.steps[: len(lead.steps) * n // _PARTS]) for n in range(_PARTS))
            for graph in filter(None, chain((self._continued_if_possible(target, stem) for stem in stems), [whole])):
                if found := Trials(graph, self._attempt).run(last=True):
                    return found
                self._spent += _REFUTED
        return None

    def _continued_if_possible(self, target: ClauseChoice, run: Run) -> OutlineGraph | None:
        with self._attempt.of_a_search():
            return self._continued(target, run)
        return None

    def _continued(self, target: ClauseChoice, run: Run) -> OutlineGraph | None:
        """The graph after a run, if it has a fair loop. An order grows if the walk uses it up."""
        sizes = self._sizes
        for _ in range(1 + _LONGER):
            system = self._systems[sizes] = self._systems.get(sizes) or System(self._bounds, sizes)
            if (stem := retaken(run, system.interpreter)) is None:
                return None
            graph = OutlineGraph(ClauseView(system, target))
            for node in onwards(graph, graph.begin_after(stem)):
                self._attempt.count_state()
                tops = zip(graph.view.outline(node.state).tops, system.sizes, strict=True)
                sizes = tuple(size * (1 + (top + 1 + SPARE >= size)) for top, size in tops)
            if any(candidates(graph, lambda *_: True)):
                return graph
            if sizes == system.sizes:
                break
        return None
