"""Session guarantees and eventual convergence.

The guarantees are those of Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (1994). The paper
defines them by the writes that a server has and by the order of versions, and a history records neither. Here a
guarantee holds if the writes of each key have an order that respects real time and satisfies it. "The server has a
write" becomes "a client has seen the write". Each value of a key must be written only once, because otherwise it is
unknown which write a read saw.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise

from quorate.history.objects.base import KeyedValue
from quorate.history.objects.register import keyed_read, keyed_write
from quorate.history.operations import Inconsistency, Operation, unwritten_read_fault
from quorate.history.undecided import UndecidableHistory
from quorate.history.values import show_key, show_value

_Edge = tuple[Operation | None, Operation | None]
"""Two writes, where the first must not be newer than the second. None is the initial value."""


# --- reads and writes -----------------------------------------------------------------------------


def _is_write(operation: Operation) -> bool:
    return operation.f in ("write", "cas")


def _is_read(operation: Operation) -> bool:
    return operation.is_completed and operation.f in ("read", "cas")


class _KeyHistory:
    """The operations on one key, and the write of each value. Raises UndecidableHistory."""

    def __init__(self, operations: Sequence[Operation], initial: Hashable) -> None:
        self.operations = operations
        self.writer: dict[KeyedValue | None, Operation | None] = {KeyedValue(operations[0].key, initial): None}
        for operation in operations:
            if (made := keyed_write(operation)) is None:
                continue
            if made in self.writer:
                twice = "the start value and is also written" if made.value == initial else "written twice"
                twice += f" to {show_key(made.key)}" if made.key is not None else ""
                raise UndecidableHistory(
                    f"the value {show_value(made.value)} is {twice}, so it is unknown which write a read saw"
                )
            self.writer[made] = operation
        self.is_sane = all(self.was_written(o) for o in operations if _is_read(o))

    def was_written(self, read: Operation) -> bool:
        """Whether the write of the value began before the read ended."""
        if keyed_read(read) not in self.writer:
            return False
        write = self.observed_write(read)
        return write is None or not read.precedes(write)

    def observed_write(self, operation: Operation) -> Operation | None:
        """The write that a read saw; None for the initial value."""
        return self.writer[keyed_read(operation)]


def group_by_key(operations: Sequence[Operation]) -> Mapping[Hashable, list[Operation]]:
    """The operations on each key."""
    found: dict[Hashable, list[Operation]] = {}
    for operation in operations:
        found.setdefault(operation.key, []).append(operation)
    return found


def _key_histories(operations: Sequence[Operation], initial: Hashable) -> Mapping[Hashable, _KeyHistory]:
    return {name: _KeyHistory(found, initial) for name, found in group_by_key(operations).items()}


def group_by_session(operations: Sequence[Operation]) -> Mapping[int, list[Operation]]:
    """The operations of each process, in program order. The processes get new numbers."""
    found: dict[Hashable, list[Operation]] = {}
    for operation in sorted(operations, key=lambda o: o.begin):
        found.setdefault(operation.process, []).append(operation)
    return dict(enumerate(found.values()))


# --- session guarantees ---------------------------------------------------------------------------


def has_read_your_writes(operations: Sequence[Operation], initial: Hashable = None) -> bool:
    """After a client has written a key, it reads this value or a newer one."""

    def edges(key: _KeyHistory) -> Iterator[_Edge]:
        for session in group_by_session(key.operations).values():
            mine: Operation | None = None
            for operation in session:
                if _is_read(operation) and mine is not None:
                    yield mine, key.observed_write(operation)
                if _is_write(operation) and operation.is_completed:
                    mine = operation

    return all(
        key.is_sane and _has_write_order(key, edges(key)) for key in _key_histories(operations, initial).values()
    )


def has_monotonic_reads(operations: Sequence[Operation], initial: Hashable = None) -> bool:
    """A client never reads a value older than one that it has read before."""

    def edges(key: _KeyHistory) -> Iterator[_Edge]:
        for session in group_by_session(key.operations).values():
            yield from pairwise(key.observed_write(o) for o in session if _is_read(o))

    return all(
        key.is_sane and _has_write_order(key, edges(key)) for key in _key_histories(operations, initial).values()
    )


def has_monotonic_writes(operations: Sequence[Operation], initial: Hashable = None) -> bool:
    """A client that has seen a write of another client sees all earlier writes of that client: it does not read an
    older value of any key that they wrote."""

    def earlier(operation: Operation, key: _KeyHistory) -> tuple[int, Operation | None]:
        return 1, operation if _is_write(operation) and operation.is_completed else None

    return _are_seen_in_order(operations, initial, earlier)


def has_writes_follow_reads(operations: Sequence[Operation], initial: Hashable = None) -> bool:
    """A client that has seen a write also sees the writes that its writer had read before: it does not read an older
    value of their keys, nor, on the key of the write, the value that the writer had read."""

    def earlier(operation: Operation, key: _KeyHistory) -> tuple[int, Operation | None]:
        return 0, key.observed_write(operation) if _is_read(operation) else None

    return _are_seen_in_order(operations, initial, earlier)


PrecedingWrite = Callable[[Operation, _KeyHistory], tuple[int, Operation | None]]
"""Gives the write that an operation orders before the later writes of its session, and 0 if that includes the
operation's own write, else 1."""


def _are_seen_in_order(operations: Sequence[Operation], initial: Hashable, earlier: PrecedingWrite) -> bool:
    """Whether a client that has seen a write never misses a write that is ordered before it.

    On the key of the later write, the client must not read the earlier one either.
    """
    keys = _key_histories(operations, initial)
    if not all(key.is_sane for key in keys.values()):
        return False
    sessions = group_by_session(operations)
    place: dict[int, tuple[int, int]] = {}  # for each write, its session and its position there
    ordered: dict[int, list[tuple[int, Operation]]] = {}  # for each session, writes before its later ones
    since: dict[int, dict[int, int]] = {}  # for each write, the sessions that order it so, and from where
    for name, session in sessions.items():
        for i, operation in enumerate(session):
            place[id(operation)] = name, 2 * i + 1
            own, write = earlier(operation, keys[operation.key])
            if write is not None:
                ordered.setdefault(name, []).append((2 * i + own, write))
                since.setdefault(id(write), {}).setdefault(name, 2 * i + own)
    edges: dict[Hashable, list[_Edge]] = {}
    for session in sessions.values():
        client = _Client(ordered)
        for read in filter(_is_read, session):
            seen = keys[read.key].observed_write(read)
            edges.setdefault(read.key, []).extend((write, seen) for write in client.required.get(read.key, ()))
            if seen is None:
                continue
            if any(client.latest.get((name, read.key), -1) > at for name, at in since.get(id(seen), {}).items()):
                return False
            client.note_seen(read.key, *place[id(seen)])
    return all(_has_write_order(keys[name], found) for name, found in edges.items())


class _Client:
    """The writes that a client must see, given those that it has seen. `ordered` is as in `_are_seen_in_order`."""

    def __init__(self, ordered: Mapping[int, Sequence[tuple[int, Operation]]]) -> None:
        self.ordered = ordered
        self.latest: dict[tuple[int, Hashable], int] = {}  # by session and key: position of the latest write seen
        self.required: dict[Hashable, list[Operation]] = {}  # by key: writes that the client must see from now on
        self._next: dict[int, int] = {}  # for each session, the first item of `ordered` that is not required yet

    def note_seen(self, key: Hashable, name: int, at: int) -> None:
        """Records that the client has seen the write of session `name` at this position."""
        self.latest[name, key] = max(at, self.latest.get((name, key), -1))
        writes, i = self.ordered.get(name, ()), self._next.get(name, 0)
        while i < len(writes) and writes[i][0] < at:
            self._require(writes[i][1])
            i += 1
        self._next[name] = i

    def _require(self, write: Operation) -> None:
        """Keeps only the latest of writes that follow one another in real time."""
        others = self.required.get(write.key, [])
        if not any(other is write or write.precedes(other) for other in others):
            self.required[write.key] = [*(other for other in others if not other.precedes(write)), write]


def _has_write_order(key: _KeyHistory, edges: Iterable[_Edge]) -> bool:
    """Whether the writes of a key have an order that respects real time and contains these edges.

    The graph encodes real time by the events at which writes begin and end, in a chain: each write has an edge from its
    begin and an edge to its end. Events are numbers; the names of writes are not.
    """
    follows: dict[Hashable, set[Hashable]] = {"first": {-1}}

    def name(write: Operation | None) -> Hashable:
        return "first" if write is None else ("write", write.begin)

    moments = {-1}
    for write in filter(_is_write, key.operations):
        if write.end is not None:
            follows.setdefault(name(write), set()).add(write.end)
            moments.add(write.end)
        follows.setdefault(write.begin, set()).add(name(write))
        moments.add(write.begin)
    for earlier, later in pairwise(sorted(moments)):
        follows.setdefault(earlier, set()).add(later)
    for older, newer in edges:
        if older is not newer:
            follows.setdefault(name(older), set()).add(name(newer))
    try:
        TopologicalSorter(follows).prepare()
    except CycleError:
        return False
    return True


SESSIONS: Mapping[str, Callable[[Sequence[Operation], Hashable], bool]] = {
    "read-your-writes": has_read_your_writes,
    "monotonic-reads": has_monotonic_reads,
    "monotonic-writes": has_monotonic_writes,
    "writes-follow-reads": has_writes_follow_reads,
}
"""The check for each guarantee. They raise UndecidableHistory."""


# --- eventual convergence -------------------------------------------------------------------------


def find_convergence_fault(operations: Sequence[Operation], initial: Hashable = None) -> Inconsistency | None:
    """After all writes have completed, the last reads of all clients return the same value, that of a last write.

    Raises UndecidableHistory if no two clients read a key after its last write.
    """
    compared, unknown = False, False
    for found in group_by_key(operations).values():
        key = _KeyHistory(found, initial)
        if not key.is_sane:
            phantom = next(o for o in found if _is_read(o) and not key.was_written(o))
            return unwritten_read_fault(phantom)
        over = max((o.end for o in found if _is_write(o) and o.end is not None), default=-1)
        last: dict[Hashable, Operation] = {}
        for operation in found:
            if operation.f == "read" and operation.is_completed and operation.begin > over:
                last[operation.process] = operation
        compared = compared or len(last) > 1
        values = {keyed_read(o): o for o in last.values()}
        if len(values) > 1:
            if any(_is_write(o) and not o.is_completed for o in found):
                unknown = True
                continue  # another key may be wrong for certain
            return Inconsistency("clients read different values after the last write", tuple(values.values()))
        for read in values.values():
            write = key.observed_write(read)
            lost = next(
                (o for o in found if _is_write(o) and o.is_completed and (write is None or write.precedes(o))), None
            )
            if lost is not None:
                return Inconsistency("a client reads an older value after the last write", (lost, read))
    if unknown:
        raise UndecidableHistory("a write without a known outcome may still take effect")
    if not compared:
        raise UndecidableHistory("no two clients read the same key after its last write")
    return None
