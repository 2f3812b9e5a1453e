"""Cycles of dependencies, and their names.

A node of a graph is a moment: transaction `i` reads at `2 * i`, and commits at `2 * i + 1`. Without snapshots only the
commit is used. With snapshots, the cycles are those without two adjacent rw edges, which are exactly the cycles that
snapshot isolation forbids (Cerone and Gotsman, "Analysing Snapshot Isolation", 2016).
"""

from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence

from quorate.history.transactions.dependencies import Dependency, FoundAnomaly
from quorate.history.transactions.levels import ClientOrder
from quorate.history.transactions.reading import Transaction
from quorate.support.budget import Budget
from quorate.support.graphs import strong_components

Graph = Mapping[int, dict[int, Dependency | None]]
"""The predecessors of each moment. The edge from the snapshot of a transaction to its commit is None."""

_EXAMPLES = 20
"""The number of cycles of a component from which the shortest is shown."""


def edge_moments(edge: Dependency, snapshot: bool) -> tuple[int, int]:
    """The two moments that an edge orders."""
    if edge.kind == "rw":
        return 2 * edge.source + 1 - snapshot, 2 * edge.target + 1
    return 2 * edge.source + 1, 2 * edge.target + 1 - snapshot


def graph_of(edges: Iterable[Dependency], transactions: Iterable[int], snapshot: bool) -> Graph:
    """The graph of the moments of transactions, in the given order. Of parallel edges, the first is kept."""
    graph: dict[int, dict[int, Dependency | None]] = {}
    for i in transactions:
        graph.update({2 * i: {}, 2 * i + 1: {2 * i: None}} if snapshot else {2 * i + 1: {}})
    for edge in edges:
        source, target = edge_moments(edge, snapshot)
        graph[target].setdefault(source, edge)
    return graph


def component_ranks(graph: Graph) -> dict[int, int]:
    """The number of the component of each moment. Without cycles, this is a topological order."""
    return {node: rank for rank, component in enumerate(strong_components(graph)) for node in component}


def forbidden_cycles(edges: Sequence[Dependency], snapshot: bool, budget: Budget) -> Iterator[FoundAnomaly]:
    """For each strongly connected component, a short cycle of the most severe kind. Raises Stopped."""
    rank = component_ranks(_graph(edges, False))
    inside: dict[int, list[Dependency]] = defaultdict(list)
    for edge in edges:
        if (number := rank[2 * edge.source + 1]) == rank[2 * edge.target + 1]:
            inside[number].append(edge)
    for some in inside.values():
        for name, cycles in _cycles_by_kind(some, snapshot, budget):
            if found := [_join_transitive_edges(cycle) for _, cycle in zip(range(_EXAMPLES), cycles, strict=False)]:
                yield _cycle_anomaly(name, min(found, key=len))
                break


def _graph(edges: Sequence[Dependency], snapshot: bool) -> Graph:
    return graph_of(edges, sorted({e.source for e in edges} | {e.target for e in edges}), snapshot)


def _cycles_by_kind(
    edges: Sequence[Dependency], snapshot: bool, budget: Budget
) -> Iterator[tuple[str, Iterator[list[Dependency]]]]:
    """Each name with its cycles, which are valid if there are none of the earlier names."""
    flow, missed = [e for e in edges if e.kind != "rw"], [e for e in edges if e.kind == "rw"]
    yield "G0", _close_cycles([e for e in flow if e.kind == "ww"], [e for e in flow if e.kind != "wr"], False, budget)
    yield "G1c", _close_cycles([e for e in flow if e.kind == "wr"], flow, False, budget)
    rank = component_ranks(_graph(edges, True))
    severe = [e for e in missed if rank[2 * e.source] == rank[2 * e.target + 1]]
    yield "G-single", _close_cycles(severe, flow, False, budget)
    yield "G-nonadjacent", map(_simplify_cycle, _close_cycles(severe, edges, True, budget))
    if not snapshot:
        yield "G2-item", _close_cycles(missed, edges, False, budget)


def _close_cycles(
    firsts: Sequence[Dependency], others: Sequence[Dependency], snapshot: bool, budget: Budget
) -> Iterator[list[Dependency]]:
    """For each first edge, the shortest cycle that continues with the other edges, if there is one."""
    graph = _graph(others, snapshot)
    rank = component_ranks(graph)
    for first in firsts:
        budget.check_time()
        end, start = edge_moments(first, snapshot)
        if start in graph and end in graph and (path := _shortest_path(graph, rank, start, end)):
            yield [first, *path]


def _shortest_path(graph: Graph, rank: Mapping[int, int], start: int, end: int) -> list[Dependency]:
    """A shortest path, by breadth-first search from its end. Empty if there is none."""
    following, queue = {end: end}, deque([end])
    while queue and start not in following:
        node = queue.popleft()
        for other in graph[node]:
            if other not in following and rank[other] >= rank[start]:
                following[other] = node
                queue.append(other)
    path = []
    while start in following and start != end:
        path.append(graph[following[start]][start])
        start = following[start]
    return [edge for edge in path if edge is not None]


def _simplify_cycle(cycle: list[Dependency]) -> list[Dependency]:
    """A part of a cycle of moments that has each transaction once, and still no adjacent rw edges."""
    first: dict[int, int] = {}
    for j, edge in enumerate(cycle):
        if (i := first.setdefault(edge.source, j)) != j:
            adjacent = cycle[i].kind == cycle[j - 1].kind == "rw"
            return _simplify_cycle(cycle[:i] + cycle[j:] if adjacent else cycle[i:j])
    return cycle


def _join_transitive_edges(cycle: Sequence[Dependency]) -> list[Dependency]:
    """The cycle with one edge for consecutive edges of a transitive order."""
    found = [cycle[0]]
    for edge in cycle[1:]:
        last = found[-1]
        if {last.kind, edge.kind} <= {"process", "realtime"}:
            found[-1] = Dependency(last.source, edge.target, last.kind if last.kind == edge.kind else "realtime")
        elif _is_overwritten(last, edge) and last.source != edge.target:
            found[-1] = last._replace(target=edge.target, new=edge.new, assumed=last.assumed or edge.assumed)
        else:
            found.append(edge)
    return found


def shorten_cycle(finding: FoundAnomaly, transactions: Sequence[Transaction]) -> FoundAnomaly:
    """A cycle in real time, with one edge for each part whose ends are ordered in real time. It keeps its name."""
    if finding.order != "realtime":
        return finding
    kept = next(kind for kind in ("rw", "wr", "ww") if any(edge.kind == kind for edge in finding.cycle))
    start = next(i for i, edge in enumerate(finding.cycle) if edge.kind == kept)
    cycle: list[Dependency] = []
    for edge in (*finding.cycle[start:], *finding.cycle[:start]):
        cycle.append(edge)
        for i in range(len(cycle) - 2, 0, -1):
            if "rw" in (edge.kind, cycle[i].kind):
                break
            first = transactions[cycle[i].source]
            if first.outcome == "ok" and first.end < transactions[edge.target].begin:
                cycle[i:] = [Dependency(cycle[i].source, edge.target, "realtime")]
    return _cycle_anomaly(finding.kind, cycle)


def _is_overwritten(first: Dependency, second: Dependency) -> bool:
    if first.reader is not None or second.reader is not None:
        return False
    return first.kind == second.kind == "ww" and (first.key, first.new) == (second.key, second.old)


def _cycle_anomaly(kind: str, cycle: Sequence[Dependency]) -> FoundAnomaly:
    kinds = {edge.kind for edge in cycle}
    order: ClientOrder | None = "realtime" if "realtime" in kinds else "process" if "process" in kinds else None
    start = min(range(len(cycle)), key=lambda i: cycle[i].source)
    turned = (*cycle[start:], *cycle[:start])
    return FoundAnomaly(kind, tuple(edge.source for edge in turned), cycle=turned, order=order)
