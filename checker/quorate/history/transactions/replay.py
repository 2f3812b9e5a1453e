"""The definition of the isolation levels: a database that executes transactions in a given order.

Each positive answer is confirmed here. This module does not use dependencies.
"""

from collections import defaultdict
from collections.abc import Hashable, Mapping, Sequence
from typing import Any

from quorate.history.transactions.levels import IsolationLevel, Visibility
from quorate.history.transactions.reading import Transaction


def order_explains(
    order: Sequence[int], transactions: Sequence[Transaction], lists: bool, level: IsolationLevel, initial: Hashable
) -> bool:
    """Whether an order of moments (see `cycles`) is allowed, and gives each read its result."""
    if not level.snapshot:
        order = [moment for commit in order for moment in (commit - 1, commit)]
    place = {moment: at for at, moment in enumerate(order)}
    return (
        len(place) == len(order)
        and all(t.outcome == "info" or (2 * i + 1 in place) == (t.outcome == "ok") for i, t in enumerate(transactions))
        and _can_execute(order, transactions, lists, () if lists else initial)
        and all(_respects_client_order(order, transactions, by_process=each == "process") for each in level.orders)
    )


def _can_execute(order: Sequence[int], transactions: Sequence[Transaction], lists: bool, initial: Hashable) -> bool:
    data: dict[Hashable, Any] = defaultdict(lambda: initial)
    locked: set[Hashable] = set()  # the keys that running transactions write
    running: dict[int, dict[Hashable, Any]] = {}
    for moment in order:
        i, is_commit = divmod(moment, 2)
        writes = running.pop(i, None) if is_commit else _run_transaction(transactions[i], data, lists)
        if writes is None:
            return False
        if is_commit:
            data.update(writes)
            locked.difference_update(writes)
        elif locked.isdisjoint(writes):
            running[i] = writes
            locked.update(writes)
        else:
            return False
    return True


def _run_transaction(transaction: Transaction, data: Mapping[Hashable, Any], lists: bool) -> dict[Hashable, Any] | None:
    """The new values after a transaction, or None if one of its reads has another result."""
    writes: dict[Hashable, Any] = {}
    for is_read, key, value in transaction.accesses:
        present: Any = writes.get(key, data[key])
        if not is_read:
            writes[key] = (*present, value) if lists else value
        elif value != present:
            return None
    return writes


def order_explains_weakly(
    order: Sequence[int], transactions: Sequence[Transaction], lists: bool, reads: Visibility, initial: Hashable
) -> bool:
    """Like `order_explains`, for read atomic and weaker levels, and an order of transactions."""
    if not {i for i, t in enumerate(transactions) if t.outcome == "ok"} <= set(order):
        return False
    if reads is Visibility.UNCOMMITTED:
        return _reads_written_states([transactions[i] for i in order], lists, initial)
    versions: dict[Hashable, list[Any]] = defaultdict(list)  # the committed values, or the elements of the list
    commits: dict[tuple[Hashable, Any], tuple[int, int]] = {}  # for each value: its writer, and its number of versions
    counts: dict[int, dict[Hashable, int]] = {}  # for each writer, the numbers of versions of its keys after its commit
    for i in order:
        own: dict[Hashable, list[Any]] = defaultdict(list)
        seen: list[tuple[Hashable, Sequence[Any]]] = []  # for each read, the values of others that it shows
        for is_read, key, value in transactions[i].accesses:
            if not is_read:
                own[key] = [*own[key], value] if lists else [value]
            elif not own.get(key):
                seen.append((key, value if lists else () if value == initial else (value,)))
            elif value != ((*versions[key], *own[key]) if lists else own[key][-1]):
                return False
            elif lists:
                seen.append((key, tuple(versions[key])))
        if transactions[i].outcome == "fail" or any((key, v) not in commits for key, values in seen for v in values):
            return False
        visible = {commits[key, value][0] for key, values in seen for value in values}
        for key, values in seen:
            count = commits[key, values[-1]][1] if values else 0
            if lists and list(values) != versions[key][:count]:
                return False
            if reads is Visibility.ATOMIC and any(counts[writer].get(key, 0) > count for writer in visible):
                return False
        for key, values in own.items():
            versions[key] += values
            commits.update({(key, value): (i, len(versions[key])) for value in values})
        counts[i] = {key: len(versions[key]) for key in own}
    return True


def _reads_written_states(ordered: Sequence[Transaction], lists: bool, initial: Hashable) -> bool:
    """Whether each read shows a state of its key: the present one after an own write, and no later one before it."""
    written: dict[Hashable, list[Any]] = defaultdict(list if lists else lambda: [initial])

    def has_been(key: Hashable, value: Any) -> bool:
        return list(value) == written[key][: len(value)] if lists else value in written[key]

    at_any_time = []
    for transaction in ordered:
        has_written = {key: False for is_read, key, _ in transaction.accesses if not is_read}
        for is_read, key, value in transaction.accesses:
            if not is_read:
                written[key].append(value)
                has_written[key] = True
            elif key not in has_written:
                at_any_time.append((key, value))
            elif not has_written[key]:
                if not has_been(key, value):
                    return False
            elif value != (tuple(written[key]) if lists else written[key][-1]):
                return False
    return all(has_been(key, value) for key, value in at_any_time)


def _respects_client_order(order: Sequence[int], transactions: Sequence[Transaction], by_process: bool) -> bool:
    """Whether each transaction commits before the snapshots of those that were invoked after its completion."""
    latest: dict[Hashable, int] = {}
    for moment in order:
        transaction = transactions[moment // 2]
        group = transaction.process if by_process else 0
        latest[group] = max(latest.get(group, -1), transaction.begin)
        if transaction.outcome == "ok" and transaction.end < latest[group]:
            return False
    return True
