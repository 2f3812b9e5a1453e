"""Read atomic: a transaction that sees one write of another transaction sees all its writes, or newer ones.

See Bailis et al., "Scalable Atomic Visibility with RAMP Transactions" (2014). For registers this orders some writes,
and the level holds if these orders have no cycle (Biswas and Enea, "On the Complexity of Checking Transactional
Consistency", 2019). A read of a list sees the transactions of all its elements.
"""

from collections.abc import Hashable, Iterator
from typing import Any

from quorate.history.transactions.cycles import forbidden_cycles
from quorate.history.transactions.dependencies import Dependencies, Dependency, FoundAnomaly
from quorate.history.transactions.reading import Transaction
from quorate.history.values import show_key, show_value


def fractured_reads(known: Dependencies, lists: bool) -> tuple[list[FoundAnomaly], list[Dependency]]:
    """The fractured reads of a history without other anomalies, and the orders of writes that atomic reads require."""
    transactions = known.transactions
    writes = {i: {a.key: a.value for a in transactions[i].accesses if not a.is_read} for i in known.committed}
    writer = {(key, value): i for i, last in writes.items() for key, value in last.items()}
    findings, edges = [], []
    for reader, transaction in enumerate(transactions):
        known.budget.check_time()
        seen = dict(_external_reads(transaction, lists))
        for other in sorted({writer.get((key, v), reader) for key, values in seen.items() for v in values} - {reader}):
            for key, value in writes[other].items():
                if key not in seen or value in seen[key]:
                    continue
                if lists or known.initial in seen[key]:
                    text = f"key {show_key(key)}: T1 saw another write of T2, but missed {show_value(value)}"
                    findings.append(FoundAnomaly("fractured-read", (reader, other), text))
                else:
                    (read,) = seen[key]
                    edges.append(Dependency(other, writer[key, read], "ww", key, value, read, reader=reader))
    for cycle in forbidden_cycles([*known.edges, *edges], False, known.budget):
        readers = [edge.reader for edge in cycle.cycle if edge.reader is not None]
        findings.append(
            FoundAnomaly("fractured-read", (*dict.fromkeys((*cycle.transactions, *readers)),), "", cycle.cycle)
        )
    return findings, edges


def _external_reads(transaction: Transaction, lists: bool) -> Iterator[tuple[Hashable, set[Any]]]:
    """The keys whose reads can show other transactions, with the values that were read."""
    written = set()
    for is_read, key, value in transaction.accesses:
        if not is_read:
            written.add(key)
        elif lists or key not in written:
            yield key, set(value) if lists else {value}
