"""The search for a run that continues a truncated run."""

from collections.abc import Callable
from itertools import chain

from quorate.interpret.runs import Run
from quorate.search.liveness.disproving.classification import ConfirmedRun, OpenRun
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.resizing import replay_whole_run
from quorate.search.liveness.disproving.unbounded.attempt import PropertySearch
from quorate.search.liveness.disproving.unbounded.graph import SPARE, AbstractGraph
from quorate.search.liveness.disproving.unbounded.loops import loop_candidates
from quorate.search.liveness.disproving.unbounded.system import UnboundedSystem
from quorate.search.liveness.disproving.unbounded.trials import LoopTrials
from quorate.search.liveness.disproving.unbounded.view import ClauseChoice, ClauseView
from quorate.search.liveness.disproving.unbounded.walks import walk_onwards

_REFUTED_LOOP_WORK = 100  # work that a loop counts as if no real run follows it
_STEM_PARTS = 5  # of a truncated run; the run that is shown has as few of them as possible
_MAX_DOUBLINGS = 2  # times that the orders are doubled for a truncated run


class RunContinuer:
    """Continues truncated runs with orders of at least these `sizes`.

    `on_loop` is called before a loop is confirmed.
    """

    def __init__(
        self, bounds: Bounds, sizes: tuple[int, ...], attempt: PropertySearch, on_loop: Callable[[], None]
    ) -> None:
        self._bounds, self._sizes, self._attempt, self._on_loop = bounds, sizes, attempt, on_loop
        self._systems: dict[tuple[int, ...], UnboundedSystem] = {}
        self._spent = 0

    @property
    def work(self) -> int:
        return self._spent + sum(system.work for system in self._systems.values())

    def continue_run(self, target: ClauseChoice, truncated_run: Run) -> ConfirmedRun | OpenRun | None:
        """Search for a fair loop after a truncated run. Raises SpecError, EvaluationError, TooCostly and Stopped."""
        self._spent += len(truncated_run.states)
        if whole := self._graph_after(target, truncated_run):
            self._on_loop()
            stems = (
                Run(truncated_run.start, truncated_run.steps[: len(truncated_run.steps) * n // _STEM_PARTS])
                for n in range(_STEM_PARTS)
            )
            for graph in filter(None, chain((self._try_graph_after(target, stem) for stem in stems), [whole])):
                if classification := LoopTrials(graph, self._attempt).try_loops(last=True):
                    return classification
                self._spent += _REFUTED_LOOP_WORK
        return None

    def _try_graph_after(self, target: ClauseChoice, run: Run) -> AbstractGraph | None:
        with self._attempt.noting_obstacles():
            return self._graph_after(target, run)
        return None

    def _graph_after(self, target: ClauseChoice, run: Run) -> AbstractGraph | None:
        """Explore a graph from the end of a run, and return it if it has a fair loop.

        An order grows if the walk uses it up.
        """
        sizes = self._sizes
        for _ in range(1 + _MAX_DOUBLINGS):
            system = self._systems[sizes] = self._systems.get(sizes) or UnboundedSystem(self._bounds, sizes)
            if (stem := replay_whole_run(run, system.interpreter)) is None:
                return None
            graph = AbstractGraph(ClauseView(system, target))
            for node in walk_onwards(graph, graph.begin_after(stem)):
                self._attempt.count_state()
                tops = zip(graph.view.abstract_state(node.state).tops, system.sizes, strict=True)
                sizes = tuple(size * (1 + (top + 1 + SPARE >= size)) for top, size in tops)
            if any(loop_candidates(graph, lambda *_: True)):
                return graph
            if sizes == system.sizes:
                break
        return None
