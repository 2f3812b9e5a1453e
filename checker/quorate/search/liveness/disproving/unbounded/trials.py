"""The order in which the loops of a graph are tried."""

from quorate.search.liveness.disproving.classification import ConfirmedRun, OpenRun
from quorate.search.liveness.disproving.unbounded.attempt import PropertySearch
from quorate.search.liveness.disproving.unbounded.confirm import classify_loop
from quorate.search.liveness.disproving.unbounded.graph import AbstractGraph, Node, ShiftEdge
from quorate.search.liveness.disproving.unbounded.loops import loop_candidates

_MAX_TRIES = 12  # candidates of one graph


class LoopTrials:
    """Tries the fair loops of a graph, which may grow between two attempts."""

    def __init__(self, graph: AbstractGraph, attempt: PropertySearch) -> None:
        self._graph, self._attempt = graph, attempt
        self._tried: set[int] = set()
        self._tries = 0

    def try_loops(self, *, last: bool) -> ConfirmedRun | OpenRun | None:
        """Try the untried loops, and return the first classification that decides the result. Raises Stopped.

        Only the `last` attempt has steps that forget a fair one, or infinitely many faults, which say least about a
        protocol. It also has the steps that pile up messages in transit, because such a run cannot be shown to repeat.
        """
        graph = self._graph

        def usable(node: Node, edge: ShiftEdge) -> bool:
            action = edge.step.taken.action
            if action in graph.view.violation.excluded or id(edge) in self._tried:
                return False
            is_plain = set(graph.limits[action]) <= {"timeouts"} and not (edge.grows and graph.adds_messages(edge))
            return last or (is_plain and not graph.forgets_fair_step(node, edge))

        while self._tries < _MAX_TRIES:
            fresh = (
                option
                for option in loop_candidates(graph, usable)
                if option.loop or id(option.start) not in self._tried
            )
            if (candidate := next(fresh, None)) is None:
                break
            if self._attempt.has_possible_run:
                self._attempt.count_state()  # with a run to show, the search ends at its budget
            if classification := self._attempt.record(classify_loop(graph.view, candidate, self._attempt)):
                return classification
            self._tries += 1
            growing = (edge for edge in candidate.loop if edge.grows)
            self._tried.add(id([*growing, *candidate.loop, candidate.start][0]))
            if self._tries == _MAX_TRIES:
                self._attempt.note_cut_short(f"it tries only {_MAX_TRIES} loops")
        return None
