"""Checks transactions for an isolation level."""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from itertools import pairwise

from quorate.history.transactions.cycles import Graph, component_ranks, forbidden_cycles, graph_of, shorten_cycle
from quorate.history.transactions.dependencies import (
    Chain,
    Dependencies,
    Dependency,
    FoundAnomaly,
    Version,
    overwrite_edges,
)
from quorate.history.transactions.dirty_reads import find_misplaced_elements, without_rollbacks
from quorate.history.transactions.fractured_reads import fractured_reads
from quorate.history.transactions.levels import IsolationLevel, Visibility
from quorate.history.transactions.reading import Transaction
from quorate.history.transactions.replay import order_explains, order_explains_weakly
from quorate.history.transactions.write_order import NoOrder, find_schedule
from quorate.history.undecided import UndecidableHistory
from quorate.support.budget import UNLIMITED, Budget, Stopped


def find_anomalies(
    transactions: Sequence[Transaction],
    lists: bool,
    level: IsolationLevel,
    budget: Budget = UNLIMITED,
    initial: Hashable = None,
) -> list[FoundAnomaly]:
    """Anomalies that the level forbids. Empty only if an execution exists. Raises UndecidableHistory and Stopped."""
    if level.reads is not Visibility.UNCOMMITTED:
        return _anomalies(transactions, lists, level, budget, initial)
    cleaned = without_rollbacks(transactions, lists)

    def qualified(found: FoundAnomaly) -> FoundAnomaly:
        differs = found.text and any(cleaned[i].accesses != transactions[i].accesses for i in found.transactions)
        return found._replace(text=f"{found.text} (counting only committed elements)") if differs else found

    findings = list(map(qualified, _anomalies(cleaned, lists, level, budget, initial)))
    return findings or (find_misplaced_elements(transactions) if lists else [])


def _anomalies(
    transactions: Sequence[Transaction], lists: bool, level: IsolationLevel, budget: Budget, initial: Hashable
) -> list[FoundAnomaly]:
    known = Dependencies(transactions, lists, level.reads, initial, budget)
    findings, edges = list(known.findings), list(known.edges)
    try:
        findings += forbidden_cycles(edges, level.snapshot, budget)
    except Stopped:
        if not findings:
            raise
    for order in level.orders:
        if findings:
            break
        if order == "realtime" and any(t.outcome == "ok" and t.begin == t.end for t in transactions):
            raise UndecidableHistory("the history has no invocations, so its order in real time is unknown")
        edges += known.client_order_edges(order)
        findings += forbidden_cycles(edges, level.snapshot, budget)
    if findings:
        return [shorten_cycle(finding, transactions) for finding in findings]
    if level.reads is not Visibility.ONE_MOMENT:
        return _weak_anomalies(known, lists)
    found = _schedule(known, edges, level.snapshot)
    if isinstance(found, NoOrder):
        return [shorten_cycle(_example_cycle(known, edges, found, level.snapshot), transactions)]
    if not order_explains(found, transactions, lists, level, initial):
        raise AssertionError("the order that was found does not explain the history")
    return []


def _weak_anomalies(known: Dependencies, lists: bool) -> list[FoundAnomaly]:
    """The remaining anomalies of read atomic and weaker levels. They need no search: any topological order will do."""
    findings, edges = fractured_reads(known, lists) if known.reads is Visibility.ATOMIC else ([], [])
    if not findings:
        order = [moment // 2 for moment in component_ranks(_completion_graph(known, [*known.edges, *edges], False))]
        if not order_explains_weakly(order, known.transactions, lists, known.reads, known.initial):
            raise AssertionError("the order that was found does not explain the history")
    return findings


def _completion_graph(known: Dependencies, edges: Sequence[Dependency], snapshot: bool) -> Graph:
    """The graph with the transactions in the order of their completions, which is a good first guess."""
    transactions = known.transactions
    likely = sorted(known.committed, key=lambda i: (transactions[i].outcome != "ok", transactions[i].end))
    return graph_of(edges, likely, snapshot)


def _schedule(known: Dependencies, edges: Sequence[Dependency], snapshot: bool) -> list[int] | NoOrder:
    hints = () if any(edge.kind == "realtime" for edge in edges) else known.client_order_edges("realtime")
    return find_schedule(_completion_graph(known, edges, snapshot), known.unordered, hints, snapshot, known.budget)


def _example_cycle(known: Dependencies, edges: Sequence[Dependency], failed: NoOrder, snapshot: bool) -> FoundAnomaly:
    """A cycle for one order of the writes, if each order gives a cycle.

    The order avoids G0 and G1c, and satisfies snapshot isolation if any order does.
    """
    weaker = failed if snapshot else _schedule(known, edges, True)
    if isinstance(weaker, NoOrder):
        assumed = _assumed_edges(weaker.chains, component_ranks(_completion_graph(known, edges, True)))
    else:
        assumed = _assumed_edges(failed.chains, {moment: at for at, moment in enumerate(weaker)})
    cycles = forbidden_cycles([*edges, *assumed], isinstance(weaker, NoOrder), known.budget)
    return min(cycles, key=lambda finding: len(finding.cycle))


def _assumed_edges(chains: Sequence[Chain], place: Mapping[int, int]) -> Iterator[Dependency]:
    """The dependencies if the versions are in the order of the commits of their writers."""
    by_key: dict[Hashable, dict[int, Version]] = defaultdict(dict)
    for version in (version for chain in chains for version in chain):
        assert version.writer is not None
        by_key[version.key][place[2 * version.writer + 1]] = version
    for versions in by_key.values():
        for old, new in pairwise(sorted(versions)):
            yield from (edge._replace(assumed=True) for edge in overwrite_edges(versions[old], versions[new]))
