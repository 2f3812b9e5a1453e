"""The sequential specification of a queue, and a check of its linearizability without a search.

If each value is enqueued once, there are only four faults (Henzinger, Sezgin and Vafeiadis, "Aspect-Oriented
Linearizability Proofs", 2013): a value is dequeued before it is enqueued, or twice, or before an older one, or a
dequeue finds nothing although the queue has some item during all of it.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import accumulate, pairwise, zip_longest
from math import inf
from operator import attrgetter
from typing import Any, NamedTuple

from quorate.history.objects.base import KeyedValue, Lookahead, ObjectModel, ObjectState
from quorate.history.operations import Inconsistency, Operation, unwritten_read_fault
from quorate.history.values import untag


class FifoQueue(ObjectModel):
    """A first-in, first-out queue with `enqueue` and `dequeue`, which returns `null` if the queue is empty.

    `drain` is one dequeue for each value of its result. Without a known outcome, it is any number of dequeues.
    """

    operations = frozenset({"enqueue", "dequeue", "drain"})
    initial: tuple[Hashable, ...] = ()

    def parse_state(self, value: Hashable) -> ObjectState:
        if not isinstance(value, tuple):
            raise ValueError("the start value of a queue must be an array")
        return value

    def parse_operation(self, operation: Operation) -> Operation:
        if operation.f != "drain" or not operation.is_completed:
            return operation
        items = () if operation.result is None else untag(operation.result)
        if not isinstance(items, tuple):
            raise ValueError("the result of a `drain` must be an array, in the order of the dequeues")
        return replace(operation, result=items)

    def expand_operations(self, operations: list[Operation]) -> list[Operation]:
        def steps(operation: Operation, unknown: int) -> list[Operation]:
            if operation.f != "drain":
                return [operation]
            results: Any = operation.result if operation.is_completed else unknown * [None]
            return [replace(operation, f="dequeue", value=None, result=result) for result in results]

        left = self._remaining_values([step for o in operations for step in steps(o, 0)]).total() + self._count_nulls(
            operations
        )
        return [step for o in operations for step in steps(o, left)]

    def _count_nulls(self, operations: Sequence[Operation]) -> int:
        return self.initial.count(None) + sum(o.f == "enqueue" and o.value is None for o in operations)

    def _remaining_values(self, operations: Sequence[Operation]) -> Counter[Hashable]:
        """The values other than `null` that no completed dequeue returned."""
        entered = Counter([*self.initial, *(o.value for o in operations if o.f == "enqueue")])
        del entered[None]
        return entered - Counter(o.result for o in operations if o.f == "dequeue" and o.is_completed)

    def notes(self, operations: Sequence[Operation]) -> tuple[str, ...]:
        left = self._remaining_values([o for o in operations if o.is_completed]).total()
        values = "1 value was" if left == 1 else f"{left:,} values were"
        return (
            (f"{values} enqueued and never dequeued; the history cannot show whether that is a loss",) if left else ()
        )

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        entered = {o.value for o in operations if o.f == "enqueue"}
        results = [o.result for o in operations if o.f == "dequeue" and o.is_completed]
        foreign = tuple(result for result in results if result is not None and result not in entered)
        return foreign if foreign and foreign[0] == results[0] else None

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        assert isinstance(state, tuple)
        if operation.f == "enqueue":
            return ((*state, operation.value),)
        first = state[0] if state else None
        return (state[1:],) if not operation.is_completed or operation.result == first else None

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _QueueLookahead(operations, self.initial)

    def needs_search(self, operations: Sequence[Operation]) -> bool:
        values = [None, *self.initial, *(o.value for o in operations if o.f == "enqueue")]
        answers = [o for o in operations if o.f == "dequeue" and o.is_completed]
        drains_null = any(a.begin == b.begin and None in (a.result, b.result) for a, b in pairwise(answers))
        return len(set(values)) < len(values) or drains_null

    def find_fault(self, operations: Sequence[Operation]) -> Inconsistency | None:
        return None if self.needs_search(operations) else _QueueChecker(operations, self.initial).find_fault()

    def written_value(self, operation: Operation) -> Hashable | None:
        return KeyedValue(None, operation.value) if operation.f == "enqueue" else None

    def observed_value(self, operation: Operation) -> Hashable | None:
        is_item = operation.f == "dequeue" and operation.is_completed and operation.result not in (None, *self.initial)
        return KeyedValue(None, operation.result) if is_item else None

    def may_keep_only(self, some: Sequence[Operation], whole: Sequence[Operation]) -> bool:
        """An item must keep the dequeues that may have removed it."""
        items = {*self.initial, *(o.value for o in some if o.f == "enqueue")}
        kept, every = (
            [o for o in part if o.f == "dequeue" and (not o.is_completed or o.result in items)]
            for part in (some, whole)
        )
        return len(kept) == len(every)


class _QueueLookahead(Lookahead):
    """The lookahead of a queue, which prunes little."""

    def __init__(self, operations: Sequence[Operation], initial: Sequence[Hashable]) -> None:
        entered = Counter([*initial, *(o.value for o in operations if o.f == "enqueue")])
        left = Counter(o.result for o in operations if o.f == "dequeue" and o.is_completed and o.result is not None)
        self.is_impossible = not left <= entered
        self.has_null = None in entered

    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        """A dequeue of an empty queue changes nothing, but if nulls are enqueued, it may have to return one of them."""
        return operation.f == "dequeue" and not state and not self.has_null


class _Stay(NamedTuple):
    """An item that is certainly in the queue between two events, and the dequeue that may remove it."""

    since: int
    until: float
    enqueue: Operation
    dequeue: Operation | None


def _later_ending_stay(a: _Stay, b: _Stay) -> _Stay:
    return b if b.until > a.until else a


class _QueueChecker:
    """Finds the four faults in a history whose values are unique and not `null`.

    Items that no dequeue returned go to the dequeues without a known outcome, the oldest item to the first dequeue. No
    other choice makes their stays shorter. An enqueue without a known outcome counts only if its value was dequeued.
    """

    def __init__(self, operations: Sequence[Operation], initial: Sequence[Hashable]) -> None:
        given = [Operation(0, "enqueue", None, v, v, -2 * i - 2, -2 * i - 1) for i, v in enumerate(reversed(initial))]
        self.enqueues = {o.value: o for o in (*given, *operations) if o.f == "enqueue"}
        dequeues = sorted((o for o in operations if o.f == "dequeue"), key=attrgetter("begin"))
        self.answers = [o for o in dequeues if o.is_completed]
        self.dequeues = {o.result: o for o in reversed(self.answers) if o.result is not None}
        done = sorted((o for o in self.enqueues.values() if o.is_completed), key=attrgetter("end"))
        left = [o for o in done if o.value not in self.dequeues]
        unknown = [o for o in dequeues if not o.is_completed][: len(left)]
        self.left = {enqueue.value: dequeue for enqueue, dequeue in zip_longest(left, unknown)}
        self.stays = [self.stay_of(o) for o in done]
        self.starts = [stay.since for stay in self.stays]
        self.longest = list(accumulate(self.stays, _later_ending_stay))

    def stay_of(self, enqueue: Operation) -> _Stay:
        assert enqueue.end is not None
        dequeue = self.dequeues.get(enqueue.value) or self.left[enqueue.value]
        return _Stay(enqueue.end, inf if dequeue is None else dequeue.begin, enqueue, dequeue)

    def longest_before(self, moment: float) -> _Stay | None:
        """Of the stays that begin before a moment, the one that ends last."""
        count = bisect_left(self.starts, moment)
        return self.longest[count - 1] if count else None

    def find_fault(self) -> Inconsistency | None:
        empty_again = -inf  # the first moment at which the queue can be empty, from the last empty dequeue on
        newest: dict[int, Operation] = {}  # for the present drain, the step whose item was enqueued last
        for dequeue in self.answers:
            assert dequeue.end is not None
            if dequeue.result is None:
                start = max(empty_again, dequeue.begin)
                empty_again = max((stay.until for stay in self.covering_stays(start)), default=start)
                if empty_again > dequeue.end:
                    stays = [stay for stay in self.covering_stays(dequeue.begin) if stay.since < dequeue.end]
                    return self.inconsistency("a dequeue finds nothing although the queue is not empty", stays, dequeue)
            elif fault := self.check_dequeue(dequeue, before := newest.get(dequeue.begin)):
                return fault
            else:
                newest = {dequeue.begin: max(before or dequeue, dequeue, key=lambda o: self.enqueues[o.result].begin)}
        return None

    def covering_stays(self, moment: float) -> Iterator[_Stay]:
        """Overlapping stays, from a moment until the queue can be empty."""
        while (stay := self.longest_before(moment)) and stay.until > moment:
            yield stay
            moment = stay.until

    def check_dequeue(self, dequeue: Operation, before: Operation | None) -> Inconsistency | None:
        """The fault of a dequeue with an item. `before` is an earlier step of the same drain."""
        enqueue = self.enqueues.get(dequeue.result)
        if enqueue is None or dequeue.precedes(enqueue):
            return unwritten_read_fault(dequeue)
        if (first := self.dequeues[dequeue.result]) is not dequeue:
            return self.inconsistency("a value is dequeued twice", (), enqueue, first, dequeue)
        message = "a value is dequeued before one that was enqueued earlier"
        if before is not None and enqueue.precedes(newer := self.enqueues[before.result]):
            return self.inconsistency(message, (), enqueue, newer, before, dequeue)
        older = self.longest_before(enqueue.begin)
        if older is not None and older.until > (dequeue.end or 0):
            return self.inconsistency(message, [older], enqueue, dequeue)
        return None

    def inconsistency(self, message: str, stays: Iterable[_Stay], *others: Operation) -> Inconsistency:
        """The operations of some stays, and of the older ones that compete with them for unanswered dequeues."""
        shown = dict.fromkeys(stays)
        last = max((s.since for s in shown if s.enqueue.value in self.left), default=-inf)
        if any(self.left.values()):
            shown.update(dict.fromkeys(s for s in self.stays if s.enqueue.value in self.left and s.since < last))
        operations = [*(o for stay in shown for o in (stay.enqueue, stay.dequeue) if o is not None), *others]
        return Inconsistency(message, tuple(o for o in operations if o.begin >= 0))
