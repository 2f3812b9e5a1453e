"""Read uncommitted: a read can show writes that are rolled back later."""

from collections import Counter, defaultdict
from collections.abc import Hashable, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import accumulate, pairwise

from quorate.history.transactions.dependencies import FoundAnomaly
from quorate.history.transactions.reading import KeyAccess, Transaction
from quorate.history.values import show_value

_Element = tuple[Hashable, Hashable]  # a key, and a value in its list


def find_misplaced_elements(transactions: Sequence[Transaction]) -> list[FoundAnomaly]:
    """Elements of a list without a single order. A rollback moves no element, and removes no committed one."""
    reads = [(i, a) for i, t in enumerate(transactions) if t.outcome == "ok" for a in t.accesses if a.is_read]
    lists = [(i, a.key, a.value) for i, a in reads]
    for i, t in enumerate(transactions):
        keys = dict.fromkeys(a.key for a in t.accesses)
        lists += [(i, key, [a.value for a in t.accesses if a.key == key and not a.is_read]) for key in keys]
    before: defaultdict[_Element, dict[_Element, int]] = defaultdict(dict)  # with a transaction that shows this
    for i, key, values in lists:
        for first, second in pairwise(values):
            before[key, second].setdefault((key, first), i)
    try:
        order = list(TopologicalSorter(before).static_order())
    except CycleError as error:
        cycle = error.args[1]
        text = f"the elements {show_value(tuple(value for _, value in cycle[1:]))} have no single order"
        return [FoundAnomaly("incompatible-order", tuple(sorted({before[b][a] for a, b in pairwise(cycle)})), text)]
    dirty, committed = (
        _uncommitted_writes(transactions),
        Counter[_Element](),
    )  # the most committed elements before each one
    for element in order:
        committed[element] = max((committed[each] + (each not in dirty) for each in before[element]), default=0)
    for i, (_, key, values) in reads:
        counts = accumulate(((key, value) not in dirty for value in values), initial=0)
        for value, count in zip(values, counts, strict=False):
            if count < committed[key, value]:
                text = f"T1 read {show_value(value)} without a committed element that comes before it"
                return [FoundAnomaly("incompatible-order", (i, *sorted({*before[key, value].values()} - {i})), text)]
    return []


def _uncommitted_writes(transactions: Sequence[Transaction]) -> set[_Element]:
    return {(a.key, a.value) for t in transactions if t.outcome != "ok" for a in t.accesses if not a.is_read}


def without_rollbacks(transactions: Sequence[Transaction], lists: bool) -> list[Transaction]:
    """The history in which failed transactions may have written, and lists have only elements that certainly stay."""
    dirty = _uncommitted_writes(transactions)

    def cleaned(access: KeyAccess) -> KeyAccess:
        is_read, key, value = access
        if not (lists and is_read) or len(set(value)) < len(value):  # a duplicate remains an anomaly
            return access
        return access._replace(value=tuple(element for element in value if (key, element) not in dirty))

    return [
        t._replace(accesses=tuple(map(cleaned, t.accesses))) if t.outcome == "ok" else t._replace(outcome="info")
        for t in transactions
    ]
