"""Linearizability: whether each operation can take effect at one moment between its invocation and its completion.

Linearizability is local (Herlihy and Wing, 1990), so each object is checked separately. Completed operations are sorted
by invocation. The linearized ones are then a prefix of this list and a few more, which keeps configurations small in
long histories.

Most stale reads of a register are found without a search (Gibbons and Korach, "Testing Shared Memories", 1997): if only
one operation writes a value, the register holds that value during one interval, and no other value in that interval.
"""

from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Hashable, Iterator, Sequence
from itertools import pairwise
from math import inf

from quorate.history.objects.base import KeyedValue, ObjectModel
from quorate.history.objects.register import Register, keyed_read, keyed_write
from quorate.history.operations import Operation
from quorate.history.orders.register_search import try_register_search
from quorate.history.orders.search import has_valid_order
from quorate.support.budget import UNLIMITED, Budget


def is_linearizable(operations: Sequence[Operation], of: ObjectModel, budget: Budget = UNLIMITED) -> bool:
    """Whether operations on one object are linearizable. Raises Stopped."""
    quick = try_quick_check(operations, of, budget)
    return general_search(operations, of, budget) if quick is None else quick


def try_quick_check(operations: Sequence[Operation], of: ObjectModel, budget: Budget = UNLIMITED) -> bool | None:
    """Like `is_linearizable`, but None if the answer needs more than about linear time."""
    if isinstance(of, Register):
        return try_register_search(operations, of.initial, budget)
    if of.find_fault(operations) is not None:
        return False
    return None if of.needs_search(operations) else True


def general_search(operations: Sequence[Operation], of: ObjectModel, budget: Budget = UNLIMITED) -> bool:
    """Like `is_linearizable`, without `try_quick_check`."""
    if isinstance(of, Register) and _are_in_conflict(_value_intervals(operations, of.initial)):
        return False
    return has_valid_order(_RealTimeFrontier(operations), of, budget)


# --- intervals of values --------------------------------------------------------------------------


def _value_intervals(operations: Sequence[Operation], initial: Hashable) -> Iterator[tuple[float, float]]:
    """For each value that is written once: the first end and the last begin of the operations that write or read it."""
    makers = Counter(place for o in operations if (place := keyed_write(o)) is not None)
    found: dict[KeyedValue, tuple[float, float]] = {}
    for operation in operations:
        end = inf if operation.end is None else operation.end
        seen = keyed_read(operation) if operation.is_completed else None
        for place in filter(None, {keyed_write(operation), seen}):
            if makers[place] + (place.value == initial) == 1:
                first, last = found.get(place, (-1 if place.value == initial else inf, -1))
                found[place] = min(first, end), max(last, operation.begin)
    yield from found.values()


def _are_in_conflict(intervals: Iterator[tuple[float, float]]) -> bool:
    """Whether two values must have been in the register at the same time.

    If one operation on a value ends before another begins, the register held the value between these times. No other
    value can be held at a moment of this interval, or have all its operations within it.
    """
    held, brief = list[tuple[float, float]](), list[tuple[float, float]]()
    for first, last in intervals:
        (held if first < last else brief).append((first, last))
    held.sort()
    if any(later[0] < earlier[1] for earlier, later in pairwise(held)):
        return True
    for first, last in brief:
        i = bisect_right(held, (last, inf)) - 1
        if i >= 0 and held[i][0] < last and first < held[i][1]:
            return True
    return False


# --- the search -----------------------------------------------------------------------------------


class _RealTimeFrontier:
    """A frontier in real time: an operation can be next if it began before any remaining operation ended.

    Of two equal operations, the one that ended first can be linearized first, unless some are the steps of one
    invocation.
    """

    def __init__(self, operations: Sequence[Operation]) -> None:
        ordered = sorted(operations, key=lambda o: o.begin)
        self.known = [o for o in ordered if o.is_completed]
        self.unknown = [o for o in ordered if not o.is_completed]
        self.spans = [(o.begin, o.end) for o in self.known if o.end is not None]
        self.steps = {i for i, (a, b) in enumerate(pairwise(self.known), start=1) if a.begin == b.begin}
        self.first_suffices = not self.steps
        self.first = 0  # all operations before this index are linearized
        self.others = 0  # bit mask of the linearized operations from there on

    @property
    def progress_key(self) -> Hashable:
        return self.first, self.others

    def ready_operations(self) -> list[int]:
        found, _ = self._ready_and_first_end()
        return [i for j, i in pairwise([-1, *found]) if i not in self.steps or j != i - 1] if self.steps else found

    def unknown_ready_test(self) -> Callable[[int], bool]:
        _, bound = self._ready_and_first_end()
        return lambda i: bound is None or self.unknown[i].begin < bound

    def _ready_and_first_end(self) -> tuple[list[int], int | None]:
        """The completed operations that can be next, and the first end among the remaining ones."""
        found: list[int] = []
        bound: int | None = None
        others = self.others
        for i in range(self.first, len(self.spans)):
            begin, end = self.spans[i]
            if bound is not None and begin > bound:
                break
            if not others & 1:
                found.append(i)
                if bound is None or end < bound:
                    bound = end
            others >>= 1
        return found, bound

    def take(self, i: int) -> None:
        self.others |= 1 << (i - self.first)
        while self.others & 1:
            self.others >>= 1
            self.first += 1

    def put_back(self, i: int) -> None:
        if i < self.first:
            self.others = (self.others << (self.first - i)) | ((1 << (self.first - i)) - 1)
            self.first = i
        self.others &= ~(1 << (i - self.first))
