"""A fast search for the usual histories of one register. If it has no answer, the general search decides.

Each step takes time in proportion to the number of operations, so a long history is searched in pieces. The search
never returns to an earlier piece, which makes a failure in a later one inconclusive. To make that rare, the pieces
overlap: the next one continues from a configuration well before the end.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Hashable, Sequence
from itertools import accumulate
from math import inf
from operator import attrgetter, or_
from typing import Literal

from quorate.history.objects.register import new_value
from quorate.history.operations import Operation
from quorate.support.budget import UNLIMITED, Budget

_PIECE_SIZE = 1000
"""The number of new operations in a piece, and the most of each kind that it takes over from the one before."""

_STEPS_PER_OPERATION = 30
"""The steps for each operation after which the search gives up."""

type _Configuration = tuple[int, Hashable]
"""The remaining operations, and the value of the register."""


def try_register_search(
    operations: Sequence[Operation], initial: Hashable = None, budget: Budget = UNLIMITED
) -> bool | None:
    """Whether the operations are linearizable. None if the search needs many steps. Raises Stopped."""
    ordered = sorted(operations, key=attrgetter("begin"))
    rest, value = list[Operation](), initial
    for start in range(0, len(ordered), _PIECE_SIZE):
        budget.check_time()
        end = start + _PIECE_SIZE
        masks = _BitmaskSearch(rest + ordered[start:end])
        found = masks.search(value, ordered[end].begin if end < len(ordered) else inf)
        if not found:
            return False if found is False and not start else None
        left, value = found
        rest = [o for i, o in enumerate(masks.ordered) if left >> i & 1]
        known = sum(o.is_completed for o in rest)
        if known > _PIECE_SIZE:
            return None
        del rest[known:-_PIECE_SIZE]  # the oldest operations without a known outcome
    return True


class _BitmaskSearch:
    """Sets of operations as bit masks: the completed ones in the order of their ends, then the others."""

    def __init__(self, operations: Sequence[Operation]) -> None:
        known = sorted([o for o in operations if o.end is not None], key=attrgetter("end"))
        ordered = known + [o for o in operations if o.end is None and o.f != "read"]
        self.ordered = ordered
        self.known = (1 << len(known)) - 1
        self.writes = 0
        self.reads: dict[Hashable, int] = defaultdict(int)  # by result
        self.swaps: dict[Hashable, int] = defaultdict(int)  # by old value
        for i, o in enumerate(ordered):
            if o.f == "read":
                self.reads[o.result] |= 1 << i
            elif o.f == "write":
                self.writes |= 1 << i
            else:
                assert isinstance(o.value, tuple)
                self.swaps[o.value[0]] |= 1 << i
        self.ends = ends = [o.end or 0 for o in known]
        new = [0] * (len(known) + 1)
        for i, o in enumerate(ordered):
            new[bisect_left(ends, o.begin)] |= 1 << i
        self.begun = [0, *accumulate(new, or_)]  # at index n: the operations that began before the n-th end

    def search(self, value: Hashable, until: float) -> _Configuration | Literal[False] | None:
        """Depth-first search with memoisation for an order of the operations that end before `until`.

        The result is a configuration on the way, False if there is no order, and None after too many steps. A read is
        taken as soon as it is possible.
        """
        known, begun = self.known, self.begun
        count = bisect_left(self.ends, until)
        goal, most = (1 << count) - 1, (1 << count - count // 8) - 1
        stack: list[tuple[_Configuration, _Configuration | None]] = [(((1 << len(self.ordered)) - 1, value), None)]
        tried: dict[_Configuration, list[int]] = defaultdict(list)
        for _ in range(_STEPS_PER_OPERATION * len(self.ordered) + 1):
            if not stack:
                return False
            (left, value), passed = stack.pop()
            reads = self.reads[value]
            while left & goal and (ready := left & begun[(left & -left).bit_length()]) & reads:
                left ^= ready & reads
            if passed is None and not left & most:
                passed = left, value
            if not left & goal:
                return passed
            before = tried[left & known, value]
            if not before or not any(more & left == left for more in before):
                before.append(left)
                stack += [(following, passed) for following in self._successors(left, ready, value)]
        return None

    def _successors(self, left: int, ready: int, value: Hashable) -> list[_Configuration]:
        """The remaining operations and the value after each write or cas that can be next, the best one last.

        An operation without a known outcome is taken only if the next one can use its value.
        """
        found: dict[Hashable, _Configuration] = {}
        choices = ready & (self.writes | self.swaps[value])
        while choices:
            bit = choices & -choices
            choices ^= bit
            o = self.ordered[bit.bit_length() - 1]
            new = new_value(o)
            if o.end is not None or (new != value and ready & (self.reads[new] | self.swaps[new])):
                found.setdefault((o.f, new), (left ^ bit, new))  # of equal operations, the one that ends first
        return [*reversed(found.values())]
