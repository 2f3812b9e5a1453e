"""The interface of a sequential specification."""

from abc import ABC, abstractmethod
from collections.abc import Container, Hashable, Sequence
from copy import copy
from typing import Literal, NamedTuple, Self

from quorate.history.operations import Inconsistency, Operation
from quorate.history.values import show_value

ObjectState = Hashable

READS = ("read", "get")

NO_ORDER = "no order of these operations explains the reads"


class KeyedValue(NamedTuple):
    """A value in the object of a key."""

    key: Hashable
    value: Hashable


class Lookahead:
    """The needs of the remaining operations. They prune the search, so every answer must be certain.

    This class prunes nothing. `is_impossible`: some result is impossible in every order.
    """

    is_impossible = False

    def is_safe_next(self, operation: Operation, state: ObjectState) -> bool:
        """Whether an operation that is possible in this state can be next without loss: if an order of the remaining
        operations exists, one that begins with this operation exists as well."""
        return False

    def blocks(self, operation: Operation, state: ObjectState) -> bool:
        """Whether another remaining operation becomes impossible if this one is next."""
        return False

    def is_needed(self, operation: Operation) -> bool:
        """Whether a remaining operation may depend on this one, whose outcome is unknown."""
        return True

    def state_key(self, states: dict[Hashable, ObjectState]) -> Hashable:
        """A value that is equal only for states of all keys that the remaining operations cannot distinguish."""
        return tuple(states.values())

    def update_remaining(self, operation: Operation, by: Literal[1, -1]) -> None:
        """Add an operation to the remaining ones (1), or remove it because it is in the order now (-1)."""


class ObjectModel(ABC):
    """The sequential specification of an object. It `accumulates` if each write affects all later reads."""

    operations: frozenset[str]
    initial: ObjectState
    accumulates = False

    def with_initial(self, value: Hashable) -> Self:
        """This kind of object with another start value. Raises ValueError, which says what the value must be."""
        other = copy(self)
        other.initial = self.parse_state(value)
        return other

    @abstractmethod
    def parse_state(self, value: Hashable) -> ObjectState:
        """The state for a start value. Raises ValueError."""

    def suggested_start(self, operations: Sequence[Operation]) -> Hashable:
        """The start value that the first read of one object suggests, or None."""
        first = first_read(operations)
        if first is None or self.step(self.initial, first) is not None:
            return None
        return first.result if all(o.f in READS or first.precedes(o) for o in operations) else None

    def parse_operation(self, operation: Operation) -> Operation:
        """The operation with its value and result in the form that `step` expects. Raises ValueError."""
        return operation

    def expand_operations(self, operations: list[Operation]) -> list[Operation]:
        """The operations, with steps in place of those that consist of several."""
        return operations

    def describe_operation(self, operation: Operation) -> str:
        """The value or result of an operation, for reports."""
        if operation.f in (*READS, "dequeue"):
            return f"gives {show_value(operation.result)}" if operation.is_completed else ""
        return show_value(operation.value)

    def why_vacuous(self, operations: Sequence[Operation]) -> str:
        """Why a history without a fault says nothing about the service; empty if it does."""
        return ""

    def notes(self, operations: Sequence[Operation]) -> tuple[str, ...]:
        """The limits of the answer "holds" for this history."""
        return ()

    def find_fault(self, operations: Sequence[Operation]) -> Inconsistency | None:
        """Operations on one object that are not linearizable, if they can be found without a search."""
        return None

    def needs_search(self, operations: Sequence[Operation]) -> bool:
        """Whether `find_fault` can miss a fault in these operations."""
        return True

    @abstractmethod
    def step(self, state: ObjectState, operation: Operation) -> tuple[ObjectState] | None:
        """The state after an operation, or None if the operation cannot have its result in this state.

        An operation without a known outcome may have any result.
        """

    def lookahead(self, operations: Sequence[Operation]) -> Lookahead:
        return Lookahead()

    def written_value(self, operation: Operation) -> Hashable | None:
        """The value that an operation writes, or None."""
        return None

    def observed_value(self, operation: Operation) -> Hashable | None:
        """The value that another operation must have written for this one to have its result, or None."""
        return None

    def may_keep_only(self, some: Sequence[Operation], whole: Sequence[Operation]) -> bool:
        """Whether a report may show only some of the operations."""
        return True

    def restrict_result(self, operation: Operation, made: Container[Hashable]) -> Operation:
        """The operation with its result restricted to these written values, if it has several."""
        return operation

    def reads_unwritten(self, operation: Operation, made: Container[Hashable]) -> bool:
        """Whether the result contains a value that is not among these written values."""
        seen = self.observed_value(operation)
        return seen is not None and seen not in made


def is_completed_read(operation: Operation) -> bool:
    """Whether an operation is a read that completed."""
    return operation.f in READS and operation.is_completed


def first_read(operations: Sequence[Operation]) -> Operation | None:
    """The read that completed first."""
    return min(filter(is_completed_read, operations), key=lambda o: o.end or 0, default=None)
