"""Sequential consistency: whether one order of all operations agrees with the program order of every process.

The definition is from Lamport, "How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs"
(1979). Sequential consistency is not local, so all keys are searched together.
"""

from bisect import bisect_left
from collections.abc import Callable, Hashable, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise

from quorate.history.objects.base import KeyedValue, ObjectModel
from quorate.history.objects.register import keyed_read, keyed_write
from quorate.history.operations import Operation
from quorate.history.orders.search import has_valid_order
from quorate.support.budget import UNLIMITED, Budget


def is_sequential(operations: Sequence[Operation], of: ObjectModel, budget: Budget = UNLIMITED) -> bool:
    """Whether the operations are sequentially consistent. Raises Stopped."""
    frontier = _ProgramOrderFrontier(operations, of.initial)
    return not frontier.is_circular() and has_valid_order(frontier, of, budget)


class _ProgramOrderFrontier:
    """A frontier in program order: an operation can be next if all earlier operations of its process are in the order.

    The only write of a value also waits for certain reads: if a process reads this value, its previous operation on the
    same register, which read or wrote another value, comes before the write.
    """

    first_suffices = False

    def __init__(self, operations: Sequence[Operation], initial: Hashable) -> None:
        ordered = sorted(operations, key=lambda o: o.begin)
        self.known = [o for o in ordered if o.is_completed]
        self.unknown = [o for o in ordered if not o.is_completed]
        names: dict[Hashable, int] = {}
        self.of = [names.setdefault(o.process, len(names)) for o in self.known]  # the process of each operation
        self.sequences: list[list[int]] = [[] for _ in names]
        self.rank: list[int] = []  # the position of each operation in its process
        for i, process in enumerate(self.of):
            self.rank.append(len(self.sequences[process]))
            self.sequences[process].append(i)
        self.done = [0] * len(names)
        self.after = [self._program_position(o, names) for o in self.unknown]
        self.makers = self._unique_writers(initial)
        self.waits_for = self._write_prerequisites()

    def _program_position(self, operation: Operation, names: dict[Hashable, int]) -> tuple[int, int] | None:
        """The process of an operation of `unknown`, and the number of completed operations that precede it there."""
        process = names.get(operation.process)
        if process is None:
            return None
        return process, bisect_left(self.sequences[process], operation.begin, key=lambda i: self.known[i].begin)

    def _unique_writers(self, initial: Hashable) -> Mapping[int, int]:
        """For each operation that reads a value, the operation that writes it, if it is the only one.

        The result is an index into `known`, or the complement (`~`) of an index into `unknown`.
        """
        makers: dict[KeyedValue | None, list[int]] = {}
        for i, operation in [*enumerate(self.known), *((~i, o) for i, o in enumerate(self.unknown))]:
            makers.setdefault(keyed_write(operation), []).append(i)
        found: dict[int, int] = {}
        for i, operation in enumerate(self.known):
            place = keyed_read(operation)
            match makers.get(place, ()) if place is not None and place.value != initial else ():
                case [maker]:
                    found[i] = maker
        return found

    def _write_prerequisites(self) -> Mapping[int, Sequence[int]]:
        found: dict[int, list[int]] = {}
        for sequence in self.sequences:
            last: dict[Hashable, int] = {}
            for i in sequence:
                previous, maker = last.get(self.known[i].key), self.makers.get(i)
                apart = previous is not None and self._value_after(previous) != keyed_read(self.known[i])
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

    def _value_after(self, i: int) -> KeyedValue | None:
        return keyed_write(self.known[i]) or keyed_read(self.known[i])

    @property
    def progress_key(self) -> Hashable:
        return tuple(self.done)

    def ready_operations(self) -> list[int]:
        found = [s[done] for s, done in zip(self.sequences, self.done, strict=True) if done < len(s)]
        return [i for i in found if i not in self.waits_for or self._has_prerequisites(i)]

    def unknown_ready_test(self) -> Callable[[int], bool]:
        return lambda i: self._is_reached(self.after[i]) and self._has_prerequisites(~i)

    def _is_reached(self, after: tuple[int, int] | None) -> bool:
        return after is None or self.done[after[0]] >= after[1]

    def _has_prerequisites(self, name: int) -> bool:
        return all(self.rank[j] < self.done[self.of[j]] for j in self.waits_for.get(name, ()))

    def take(self, i: int) -> None:
        self.done[self.of[i]] += 1

    def put_back(self, i: int) -> None:
        self.done[self.of[i]] -= 1
