"""Read uncommitted: a read can show writes that are rolled back later."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise

from quorate.history.transactions.dependencies import FoundAnomaly
from quorate.history.transactions.reading import KeyAccess, Transaction
from quorate.history.values import shown


def reordered_elements(transactions: Sequence[Transaction]) -> list[FoundAnomaly]:
    """Elements of a list that have no single order. A rollback removes elements, but does not move the others."""
    order: TopologicalSorter[tuple[Hashable, Hashable]] = TopologicalSorter()
    witnesses = {}
    for number, t in enumerate(transactions):
        lists = [(a.key, a.value) for a in t.accesses if a.is_read and t.outcome == "ok"]
        keys = dict.fromkeys(a.key for a in t.accesses)
        lists += [(key, [a.value for a in t.accesses if a.key == key and not a.is_read]) for key in keys]
        for pair in (pair for key, values in lists for pair in pairwise((key, value) for value in values)):
            if pair not in witnesses:
                witnesses[pair] = number
                order.add(pair[1], pair[0])
    try:
        order.prepare()
    except CycleError as error:
        cycle = error.args[1]
        text = f"the elements {shown(tuple(value for _, value in cycle[1:]))} have no single order"
        return [FoundAnomaly("incompatible-order", tuple(sorted({witnesses[pair] for pair in pairwise(cycle)})), text)]
    return []


def skipped_elements(transactions: Sequence[Transaction]) -> list[FoundAnomaly]:
    """Two reads with different committed elements before a dirty one. Committed elements are never removed."""
    dirty, first = _dirty(transactions), dict[tuple[Hashable, Hashable], tuple[int, int]]()
    for number, t in enumerate(transactions):
        for _, key, values in (a for a in t.accesses if a.is_read and t.outcome == "ok"):
            committed = 0
            for value in values:
                if (key, value) not in dirty:
                    committed += 1
                elif (other := first.setdefault((key, value), (committed, number)))[0] != committed:
                    text = f"the reads have different committed elements before {shown(value)}"
                    return [FoundAnomaly("incompatible-order", tuple(sorted({other[1], number})), text)]
    return []


def _dirty(transactions: Sequence[Transaction]) -> set[tuple[Hashable, Hashable]]:
    return {(a.key, a.value) for t in transactions if t.outcome != "ok" for a in t.accesses if not a.is_read}


def without_rollbacks(transactions: Sequence[Transaction], lists: bool) -> list[Transaction]:
    """The history in which failed transactions may have written, and lists have only elements that certainly stay."""
    dirty = _dirty(transactions)

    def cleaned(access: KeyAccess) -> KeyAccess:
        is_read, key, value = access
        if not (lists and is_read) or len(set(value)) < len(value):  # a duplicate remains an anomaly
            return access
        return access._replace(value=tuple(element for element in value if (key, element) not in dirty))

    return [
        t._replace(accesses=tuple(map(cleaned, t.accesses))) if t.outcome == "ok" else t._replace(outcome="info")
        for t in transactions
    ]
