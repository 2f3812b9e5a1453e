"""The order in which the loops of a graph are tried."""

from __future__ import annotations

from quorate.search.liveness.disproving.endless.attempt import Attempt
from quorate.search.liveness.disproving.endless.confirm import judge_loop
from quorate.search.liveness.disproving.endless.graph import Node, OutlineGraph, ShiftEdge
from quorate.search.liveness.disproving.endless.loops import candidates
from quorate.search.liveness.disproving.judgement import Confirmed, Open

_TRIES = 12  # candidates of one graph


class Trials:
    """Tries the fair loops of a graph, which may grow between two attempts."""

    def __init__(self, graph: OutlineGraph, attempt: Attempt) -> None:
        self._graph, self._attempt = graph, attempt
        self._tried: set[int] = set()
        self._tries = 0

    def run(self, *, last: bool) -> Confirmed | Open | None:
        """The first judgement that decides the result. Raises Stopped.

        Only the `last` attempt has steps that forget a fair one, or endless faults, which say least about a protocol.
        It also has the steps that pile up messages in transit, because such a run cannot be shown to repeat.
        """
        graph = self._graph

        def usable(node: Node, edge: ShiftEdge) -> bool:
            action = edge.step.taken.action
            if action in graph.view.violation.excluded or id(edge) in self._tried:
                return False
            is_plain = set(graph.limits[action]) <= {"timeouts"} and not (edge.grows and graph.piles_up(edge))
            return last or (is_plain and not graph.forgets(node, edge))

        while self._tries < _TRIES:
            fresh = (each for each in candidates(graph, usable) if each.loop or id(each.start) not in self._tried)
            if (candidate := next(fresh, None)) is None:
                break
            if self._attempt.has_possible_run:
                self._attempt.count_state()  # with a run to show, the search ends at its budget
            if found := self._attempt.record(judge_loop(graph.view, candidate, self._attempt)):
                return found
            self._tries += 1
            growing = (edge for edge in candidate.loop if edge.grows)
            self._tried.add(id([*growing, *candidate.loop, candidate.start][0]))
            if self._tries == _TRIES:
                self._attempt.note_cut(f"it tries only {_TRIES} loops")
        return None
