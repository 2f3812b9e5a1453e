"""The sequential specification of a set that only grows, and a check of its linearizability without a search."""

from collections import Counter, defaultdict
from collections.abc import Container, Hashable, Iterable, Sequence
from dataclasses import replace
from itertools import groupby
from math import inf
from operator import attrgetter
from typing import Any, Literal

from quorate.history.objects.base import (
    NO_ORDER,
    KeyedValue,
    Lookahead,
    ObjectModel,
    ObjectState,
    first_read,
    is_completed_read,
)
from quorate.history.operations import Inconsistency, Operation, unwritten_read_fault
from quorate.history.values import untag


class GrowingSet(ObjectModel):
    """A grow-only set with `add` and `read`, which returns all elements. Maelstrom's `broadcast` is an `add`."""

    operations = frozenset({"add", "broadcast", "read"})
    initial: frozenset[Hashable] = frozenset()

    def parse_state(self, value: Hashable) -> ObjectState:
        if not isinstance(value, tuple | frozenset):
            raise ValueError("the start value of a set must be an array")
        return frozenset(value)

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        first = first_read(operations)
        added = {o.value for o in operations if o.f == "add"}
        return None if first is None else tuple(e for e in _read_items(first) if e not in added) or None

    def parse_operation(self, operation: Operation) -> Operation:
        if is_completed_read(operation) and operation.result is None:  # Go writes an empty slice as `null`
            return replace(operation, result=())
        if is_completed_read(operation) and not isinstance(_read_items(operation), tuple | frozenset):
            raise ValueError("the result of a `read` of a set must be an array")
        return replace(operation, f="add") if operation.f == "broadcast" else operation

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        assert isinstance(state, frozenset)
        if operation.f == "add":
            return (state | {operation.value},)
        return (state,) if not operation.is_completed or elements_of(operation) == state else None

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _SetLookahead(operations, self.initial)

    def find_fault(self, operations: Sequence[Operation]) -> Inconsistency | None:
        return _SetChecker(operations, self.initial).find_fault()

    def needs_search(self, operations: Sequence[Operation]) -> bool:
        return False

    def written_value(self, operation: Operation) -> Hashable | None:
        return KeyedValue(None, operation.value) if operation.f == "add" else None

    def restrict_result(self, operation: Operation, made: Container[Hashable]) -> Operation:
        if not is_completed_read(operation):
            return operation
        kept = frozenset(e for e in _read_items(operation) if (None, e) in made or e in self.initial)
        return replace(operation, result=kept)

    def reads_unwritten(self, operation: Operation, made: Container[Hashable]) -> bool:
        return is_completed_read(operation) and any(
            (None, e) not in made for e in elements_of(operation) - self.initial
        )


def _read_items(read: Operation) -> Any:
    return untag(read.result)


def elements_of(read: Operation) -> frozenset[Hashable]:
    return frozenset(_read_items(read))


class _SetChecker:
    """Linearizes the operations in the time that it takes to read them.

    The results of the reads must contain each other, so their sizes give their order. All adds of an element come after
    the reads without it, and one comes before the reads with it. Each operation is placed as early as possible. This
    fails only if it ends before the begin of `latest`, an operation that must come before it.
    """

    def __init__(self, operations: Sequence[Operation], initial: frozenset[Hashable]) -> None:
        self.initial = initial
        self.reads = sorted(
            ((len(elements_of(o)), o) for o in operations if is_completed_read(o)), key=lambda each: each[0]
        )
        self.adds: dict[Hashable, list[Operation]] = defaultdict(list)
        for operation in operations:
            if operation.f == "add":
                self.adds[operation.value].append(operation)
        self.latest: list[Operation] = []  # it is the first item; an add is followed by a read that shows it

    def find_fault(self) -> Inconsistency | None:
        present, before = self.initial, list[Operation]()  # the last result, and one read that has it
        for _, group in groupby(self.reads, key=lambda each: each[0]):
            reads = [read for _, read in group]
            first = min(reads, key=_end_time)
            new = elements_of(first) - present
            for read in reads:
                elements = elements_of(read)
                if invented := [e for e in elements - present if e not in self.adds]:
                    return unwritten_read_fault(replace(read, result=frozenset(invented)))
                if not self.initial <= elements:
                    return Inconsistency("a read lacks an element of the start value", (read,))
                if not present <= elements:
                    return self.inconsistency(
                        [*before, read], *_pick_one(present - elements), *_pick_one(elements - present)
                    )
                if not new <= elements:
                    return self.inconsistency(
                        [first, read], *_pick_one(new - elements), *_pick_one(elements - present - new)
                    )
            if missed := self.find_missed_add(new):
                return missed
            for element in new:
                self.update_latest(min(self.adds[element], key=attrgetter("begin")), first)
            if self.latest and first.precedes(self.latest[0]):
                shown = [self.latest[0].value] if self.latest[0].f == "add" else _pick_one(new)
                return self.inconsistency([self.latest[-1], first], *shown)
            self.update_latest(max(reads, key=attrgetter("begin")))
            present, before = present | new, [first]
        return self.find_missed_add(self.adds.keys() - present)

    def update_latest(self, operation: Operation, *shown_by: Operation) -> None:
        if not self.latest or self.latest[0].begin < operation.begin:
            self.latest = [operation, *shown_by]

    def find_missed_add(self, elements: Iterable[Hashable]) -> Inconsistency | None:
        """The fault if an add of an element that all reads so far lack is too early to follow these reads."""
        first = min((add for element in elements for add in self.adds[element]), key=_end_time, default=None)
        if first is None or not self.latest or not first.precedes(self.latest[0]):
            return None
        return self.inconsistency(self.latest[-1:], first.value, *(o.value for o in self.latest if o.f == "add"))

    def inconsistency(self, reads: Sequence[Operation], *elements: Hashable) -> Inconsistency:
        """Some reads with only these elements, and the adds of the elements."""
        kept = self.initial.union(elements)
        adds = [add for element in elements for add in self.adds[element]]
        limited = {replace(read, result=elements_of(read) & kept) for read in reads}
        return Inconsistency(NO_ORDER, (*adds, *sorted(limited, key=_end_time)))


def _pick_one(elements: frozenset[Hashable]) -> list[Hashable]:
    """One of the elements, if there are any. It is the same one in each run."""
    return [min(elements, key=str)] if elements else []


def _end_time(operation: Operation) -> float:
    return inf if operation.end is None else operation.end


class _SetLookahead(Lookahead):
    """How many reads remain, and how many of them contain each element."""

    def __init__(self, operations: Sequence[Operation], initial: frozenset[Hashable]) -> None:
        self.reads = 0
        self.seen: Counter[Hashable] = Counter()  # the number of remaining reads that contain each element
        for operation in operations:
            self.update_remaining(operation, 1)
        self.is_impossible = not self.seen.keys() <= initial.union(o.value for o in operations if o.f == "add")

    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        return operation.f == "read" or not self.blocks(operation, state)

    def blocks(self, operation: Operation, state: ObjectState) -> bool:
        return operation.f == "add" and self.seen[operation.value] < self.reads

    def is_needed(self, operation: Operation) -> bool:
        return operation.f == "add" and self.seen[operation.value] > 0

    def update_remaining(self, operation: Operation, by: Literal[1, -1]) -> None:
        if is_completed_read(operation):
            self.reads += by
            for element in elements_of(operation):
                self.seen[element] += by
