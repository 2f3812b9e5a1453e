"""Search for an order of the writes that no read orders, such that the dependencies have no cycle.

The problem is NP-complete (Papadimitriou, 1979). The search keeps a topological order of all moments, and decides the
order of two chains only if they overlap in it. If both orders give a cycle, it learns which earlier decisions
contradict each other, and reverses the latest of them (Ginsberg, "Dynamic Backtracking", 1993). It ends because no
contradiction is learned twice.

Most databases nearly respect real time. So the search begins with this order as *hints*, which keep contradictions
small. If a contradiction depends only on hints, these are dropped. Hints do not change the answer.
"""

from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Sequence
from itertools import count, pairwise
from typing import NamedTuple

from quorate.history.transactions.cycles import Graph, component_ranks, edge_moments
from quorate.history.transactions.dependencies import Chain, Dependency, overwrite_edges
from quorate.support.budget import Budget

_Decision = tuple[int, int]
"""The indices of an earlier and a later chain of the same key. A hint is `_HINT` and the target of its edges."""

_HINT = -1


class _Conflict(NamedTuple):
    """Decisions that contradict each other, and the chains that are needed to show it."""

    decisions: frozenset[_Decision]
    chains: frozenset[int] = frozenset()


class NoOrder(NamedTuple):
    """Chains of which each order gives a cycle."""

    chains: list[Chain]


def find_schedule(
    graph: Graph,
    unordered: Sequence[Sequence[Chain]],
    hints: Iterable[Dependency],
    snapshot: bool,
    budget: Budget,
) -> list[int] | NoOrder:
    """An order of the moments of an acyclic graph in which no chains of a key overlap. Raises Stopped."""
    search = _WriteOrderSearch(graph, unordered, snapshot, budget)
    if unordered:
        search.add_hints(hints)
    return search.run()


class _DynamicTopoOrder:
    """A topological order of a graph that gains and loses edges (Marchetti-Spaccamela, Nanni and Rohnert, 1996)."""

    def __init__(self, graph: Graph) -> None:
        self.graph = graph
        self.place = component_ranks(graph)
        self.nodes = list(self.place)
        self.added: dict[int, list[tuple[int, _Decision]]] = defaultdict(list)  # predecessors, with their reasons
        self.moved: set[int] = set()

    def add_edge(self, source: int, target: int, reason: _Decision) -> set[_Decision] | None:
        """Add an edge, or return the decisions on the cycle that it would close."""
        low, high = self.place[target], self.place[source]
        if low < high:
            ancestors = self._ancestors(source, target)
            if target in ancestors:
                reasons = {reason}
                while target != source:
                    target, decision = ancestors[target]
                    reasons.add(decision or reason)
                return reasons
            self.nodes[low : high + 1] = sorted(self.nodes[low : high + 1], key=ancestors.__contains__, reverse=True)
            self.place.update(zip(self.nodes[low : high + 1], count(low)))
            self.moved.update(ancestors)
        self.added[target].append((source, reason))
        return None

    def remove_edges(self, target: int, reason: _Decision) -> None:
        self.added[target] = [edge for edge in self.added[target] if edge[1] != reason]

    def _ancestors(self, start: int, first: int) -> dict[int, tuple[int, _Decision | None]]:
        """The nodes from `first` on that lead to `start`, with the next step of the path with the fewest decisions."""
        place, low = self.place, self.place[first]
        found: dict[int, tuple[int, _Decision | None]] = {}
        queue = deque[tuple[int, int, _Decision | None]]([(start, start, None)])
        while queue and first not in found:
            node, following, reason = queue.popleft()
            if node not in found:
                found[node] = following, reason
                queue.extendleft([(other, node, None) for other in self.graph[node] if place[other] >= low])
                queue.extend([(other, node, why) for other, why in self.added[node] if place[other] >= low])
        return found


class _WriteOrderSearch:
    def __init__(self, graph: Graph, unordered: Sequence[Sequence[Chain]], snapshot: bool, budget: Budget) -> None:
        self.order = _DynamicTopoOrder(graph)
        self.snapshot = snapshot
        self.budget = budget
        self.chains = [chain for chains in unordered for chain in chains]
        numbers = count()
        self.keys = [[next(numbers) for _ in chains] for chains in unordered]
        self.commits = [2 * (chain[0].writer or 0) + 1 for chain in self.chains]
        self.written: dict[int, set[int]] = defaultdict(set)  # the keys on which each transaction begins a chain
        for key, chains in enumerate(self.keys):
            for chain in chains:
                self.written[self.commits[chain] // 2].add(key)
        self.preferred = dict(self.order.place)
        self.decided: dict[_Decision, int] = {}  # with the time of the decision
        self.clock = count()
        self.learned: dict[_Decision, list[_Conflict]] = defaultdict(list)

    def add_hints(self, hints: Iterable[Dependency]) -> None:
        """Add the hints that close no cycle."""
        for hint in hints:
            source, target = edge_moments(hint, self.snapshot)
            self.decided[_HINT, target] = -1
            self.order.add_edge(source, target, (_HINT, target))
        self.preferred = dict(self.order.place)

    def run(self) -> list[int] | NoOrder:
        keys = set(range(len(self.keys)))
        while overlaps := [
            (self.preferred[self.commits[b]], key, a, b) for key in keys for a, b in self._overlaps(key)
        ]:
            for _, _, a, b in sorted(overlaps):
                if self._is_violated((a, b)) and self._is_violated((b, a)) and (conflict := self._order_chains(a, b)):
                    return NoOrder([self.chains[i] for i in sorted(conflict.chains)])
            # Moments only move to earlier places, so a new overlap needs a moved begin of a chain.
            keys = {key for _, key, _, _ in overlaps}.union(*(self.written[node // 2] for node in self.order.moved))
            self.order.moved.clear()
        return self.order.nodes

    def _overlaps(self, key: int) -> Iterator[_Decision]:
        self.keys[key].sort(key=lambda chain: self.order.place[self.commits[chain]])
        return filter(self._is_violated, pairwise(self.keys[key]))

    def _edges(self, decision: _Decision) -> list[tuple[int, int]]:
        earlier, later = decision
        return [
            edge_moments(e, self.snapshot) for e in overwrite_edges(self.chains[earlier][-1], self.chains[later][0])
        ]

    def _is_violated(self, decision: _Decision) -> bool:
        return any(self.order.place[source] > self.order.place[target] for source, target in self._edges(decision))

    def _move_distance(self, decision: _Decision) -> int:
        """How far a decision moves a moment from the first guess. Long moves cause many new overlaps."""
        return max(self.preferred[source] - self.preferred[target] for source, target in self._edges(decision))

    def _order_chains(self, a: int, b: int) -> _Conflict | None:
        """Order two chains, or reverse a decision that prevents it. Returns a conflict if it needs no decision."""
        if self._move_distance((a, b)) > self._move_distance((b, a)):
            a, b = b, a
        self.budget.check_time()
        while (one := self._try_decision((a, b))) and (other := self._try_decision((b, a))):
            self.budget.check_time()
            decisions = (one.decisions | other.decisions) - {(a, b), (b, a)}
            conflict = _Conflict(decisions, one.chains | other.chains | {a, b})
            if not decisions:
                return conflict
            for decision in decisions:
                self.learned[decision].append(conflict)
            latest = max(decisions, key=self.decided.__getitem__)
            if latest[0] == _HINT:
                for hint in decisions:
                    self._undo(hint)
            else:
                self._undo(latest)
                a, b = latest
        return None

    def _try_decision(self, decision: _Decision) -> _Conflict | None:
        """Make a decision, or return the conflict that prevents it."""
        self.decided[decision] = next(self.clock)
        for conflict in self.learned.get(decision, ()):
            if self.decided.keys() >= conflict.decisions:
                del self.decided[decision]
                return conflict
        for source, target in self._edges(decision):
            if cycle := self.order.add_edge(source, target, decision):
                self._undo(decision)
                return _Conflict(frozenset(cycle))
        return None

    def _undo(self, decision: _Decision) -> None:
        del self.decided[decision]
        for target in {decision[1]} if decision[0] == _HINT else {target for _, target in self._edges(decision)}:
            self.order.remove_edges(target, decision)
