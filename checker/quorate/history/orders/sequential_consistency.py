"""Sequential consistency: whether one order of all operations agrees with the program order of every process.

The definition is from Lamport, "How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs"
(1979). Sequential consistency is not local, so all keys are searched together.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Hashable, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise

from quorate.history.objects.base import KeyedValue, Object
from quorate.history.objects.register import place_made, place_needed
from quorate.history.operations import Operation
from quorate.history.orders.search import is_explained
from quorate.support.budget import UNLIMITED, Budget


def is_sequential(operations: Sequence[Operation], of: Object, budget: Budget = UNLIMITED) -> bool:
    """Whether the operations are sequentially consistent. Raises Stopped."""
    frontier = _InProgramOrder(operations, of.initial)
    return not frontier.is_circular() and is_explained(frontier, of, budget)


class _InProgramOrder:
    """A frontier in program order: an operation can be next if all earlier operations of its process are in the order.

    The only write of a value also waits for certain reads: if a process reads this value, its previous operation on the
    same register, which read or wrote another value, comes before the write.
    """

    first_will_do = False

    def __init__(self, operations: Sequence[Operation], initial: Hashable) -> None:
        ordered = sorted(operations, key=lambda o: o.begin)
        self.known = [o for o in ordered if o.known]
        self.unknown = [o for o in ordered if not o.known]
        names: dict[Hashable, int] = {}
        self.of = [names.setdefault(o.process, len(names)) for o in self.known]  # the process of each operation
        self.sequences: list[list[int]] = [[] for _ in names]
        self.rank: list[int] = []  # the position of each operation in its process
        for i, process in enumerate(self.of):
            self.rank.append(len(self.sequences[process]))
            self.sequences[process].append(i)
        self.done = [0] * len(names)
        self.after = [self._after(o, names) for o in self.unknown]
        self.makers = self._makers(initial)
        self.waits_for = self._waits_for()

    def _after(self, operation: Operation, names: dict[Hashable, int]) -> tuple[int, int] | None:
        """The process of an operation of `unknown`, and the number of completed operations that precede it there."""
        process = names.get(operation.process)
        if process is None:
            return None
        return process, bisect_left(self.sequences[process], operation.begin, key=lambda i: self.known[i].begin)

    def _makers(self, initial: Hashable) -> Mapping[int, int]:
        """For each operation that reads a value, the operation that writes it, if it is the only one.

        The result is an index into `known`, or the complement (`~`) of an index into `unknown`.
        """
        makers: dict[KeyedValue | None, list[int]] = {}
        for i, operation in [*enumerate(self.known), *((~i, o) for i, o in enumerate(self.unknown))]:
            makers.setdefault(place_made(operation), []).append(i)
        found: dict[int, int] = {}
        for i, operation in enumerate(self.known):
            place = place_needed(operation)
            match makers.get(place, ()) if place is not None and place.value != initial else ():
                case [maker]:
                    found[i] = maker
        return found

    def _waits_for(self) -> Mapping[int, Sequence[int]]:
        found: dict[int, list[int]] = {}
        for sequence in self.sequences:
            last: dict[Hashable, int] = {}
            for i in sequence:
                previous, maker = last.get(self.known[i].key), self.makers.get(i)
                apart = previous is not None and self._leaves(previous) != place_needed(self.known[i])
                if maker is not None and previous is not None and apart:
                    found.setdefault(maker, []).append(previous)
                last[self.known[i].key] = i
        return found

    def is_circular(self) -> bool:
        """Whether operations wait for each other in a cycle. This finds most stale reads without a search."""
        before = TopologicalSorter(self.waits_for)
        for sequence in self.sequences:
            for earlier, later in pairwise(sequence):
                before.add(later, earlier)
        for i, maker in self.makers.items():
            before.add(i, maker)
        try:
            before.prepare()
        except CycleError:
            return True
        return False

    def _leaves(self, i: int) -> KeyedValue | None:
        return place_made(self.known[i]) or place_needed(self.known[i])

    @property
    def place(self) -> Hashable:
        return tuple(self.done)

    def ready(self) -> list[int]:
        found = [s[done] for s, done in zip(self.sequences, self.done, strict=True) if done < len(s)]
        return [i for i in found if i not in self.waits_for or self._waits_no_more(i)]

    def ready_unknown(self) -> Callable[[int], bool]:
        return lambda i: self._is_reached(self.after[i]) and self._waits_no_more(~i)

    def _is_reached(self, after: tuple[int, int] | None) -> bool:
        return after is None or self.done[after[0]] >= after[1]

    def _waits_no_more(self, name: int) -> bool:
        return all(self.rank[j] < self.done[self.of[j]] for j in self.waits_for.get(name, ()))

    def take(self, i: int) -> None:
        self.done[self.of[i]] += 1

    def put_back(self, i: int) -> None:
        self.done[self.of[i]] -= 1
