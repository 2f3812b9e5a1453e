"""The sequential specification of a counter."""

from bisect import bisect_left, insort
from collections.abc import Hashable, Sequence
from dataclasses import replace
from typing import Any, Literal

from quorate.history.objects.base import Lookahead, ObjectModel, ObjectState, first_read, is_completed_read
from quorate.history.operations import Inconsistency, Operation, timeline


class SharedCounter(ObjectModel):
    """An integer with `add`, whose amount may be negative, and `read`. A result of `null` counts as 0."""

    operations = frozenset({"add", "read"})
    initial: int = 0
    accumulates = True

    def parse_state(self, value: Hashable) -> ObjectState:
        if type(value) is not int:
            raise ValueError("the start value of a counter must be an integer")
        return value

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        first = first_read(operations)
        return (
            None if first is None or any(o.f == "add" and not first.precedes(o) for o in operations) else first.result
        )

    def parse_operation(self, operation: Operation) -> Operation:
        if operation.f == "read" and (operation.result is None or not operation.is_completed):
            return replace(operation, result=0)
        if type(number_of(operation)) is not int:
            raise ValueError(f"the value of `{operation.f}` of a counter must be an integer")
        return operation

    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        if operation.f == "add":
            return (state + number_of(operation),)
        return (state,) if not operation.is_completed or operation.result == state else None

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return _CounterLookahead(operations)

    def find_fault(self, operations: Sequence[Operation]) -> Inconsistency | None:
        return self.find_out_of_bounds(operations) or _find_decrease(operations)

    def find_out_of_bounds(self, operations: Sequence[Operation]) -> Inconsistency | None:
        """The first read that lacks adds that had completed before it, or has more than those that had begun."""
        begun, done = [0, 0], [0, 0]  # the sums of the negative and of the positive amounts
        certain: dict[int, tuple[int, ...]] = {}  # `done` at the begin of each read
        for moment, o in timeline(operations):
            if o.f == "add":
                (begun if moment == o.begin else done)[number_of(o) > 0] += number_of(o)
            elif moment == o.begin:
                certain[moment] = tuple(done)
            else:
                negative, positive = certain.pop(o.begin)
                low, high = self.initial + positive + begun[0], self.initial + negative + begun[1]
                if not low <= number_of(o) <= high:
                    possible = str(low) if low == high else f"a value from {low} to {high}"
                    return Inconsistency(f"a read gives {o.result}, but the adds give {possible}", (o,))
        return None


def number_of(operation: Operation) -> Any:
    return operation.value if operation.f == "add" else operation.result


def _only_grows(operations: Sequence[Operation]) -> bool:
    return all(number_of(o) >= 0 for o in operations if o.f == "add")


def _find_decrease(operations: Sequence[Operation]) -> Inconsistency | None:
    """A read that gives less than an earlier one, although no amount is negative."""
    largest: Operation | None = None
    for moment, read in timeline([o for o in operations if is_completed_read(o)]) if _only_grows(operations) else ():
        if moment == read.end:
            largest = max(largest or read, read, key=number_of)
        elif largest is not None and number_of(read) < number_of(largest):
            return Inconsistency("the counter decreases, although no amount is negative", (largest, read))
    return None


class _CounterLookahead(Lookahead):
    """The results of the remaining reads. A counter that only grows must not pass the smallest one."""

    def __init__(self, operations: Sequence[Operation]) -> None:
        self.only_grows = _only_grows(operations)
        self.negated = sorted(
            -number_of(o) for o in operations if is_completed_read(o)
        )  # so that changes are near the end

    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        return operation.f == "read" or not self.negated

    def blocks(self, operation: Operation, state: ObjectState) -> bool:
        if operation.f == "read" or not self.only_grows or not self.negated:
            return False
        return bool(state + number_of(operation) > -self.negated[-1])

    def is_needed(self, operation: Operation) -> bool:
        return bool(self.negated)

    def update_remaining(self, operation: Operation, by: Literal[1, -1]) -> None:
        if is_completed_read(operation) and by == 1:
            insort(self.negated, -number_of(operation))
        elif is_completed_read(operation):
            del self.negated[bisect_left(self.negated, -number_of(operation))]
