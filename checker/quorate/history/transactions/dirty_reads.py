"""Read uncommitted: a read can show writes that are rolled back later."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.history.transactions.reading import KeyAccess, Transaction


def without_rollbacks(transactions: Sequence[Transaction], lists: bool) -> list[Transaction]:
    """The history in which failed transactions may have written, and lists have only elements that certainly stay."""
    dirty = {(a.key, a.value) for t in transactions if t.outcome != "ok" for a in t.accesses if not a.is_read}

    def cleaned(access: KeyAccess) -> KeyAccess:
        is_read, key, value = access
        if not (lists and is_read) or len(set(value)) < len(value):  # a duplicate remains an anomaly
            return access
        return access._replace(value=tuple(element for element in value if (key, element) not in dirty))

    return [
        t._replace(accesses=tuple(map(cleaned, t.accesses))) if t.outcome == "ok" else t._replace(outcome="info")
        for t in transactions
    ]
