"""Operations: each invocation of a client together with its completion.

An operation that failed had no effect and is left out. An operation without a known outcome has no end.
"""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from quorate.history.read.events import ClientEvent, ClientName, error_at
from quorate.history.values import to_hashable
from quorate.support.frozen import frozen
from quorate.verdict import Cut


@dataclass(frozen=True, slots=True)
class Operation:
    """One operation, invoked at event `begin` of the history and completed at event `end`.

    `end` is None if the outcome is unknown: the operation may take effect at any later time, or never. `value` is the
    argument, `result` the answer. `key` is None if the history has a single object. Operations with the same `begin`
    are the steps of one invocation, and take effect in the order in which they are listed.
    """

    process: ClientName
    f: str
    key: Hashable
    value: Hashable
    result: Hashable
    begin: int
    end: int | None

    @property
    def is_completed(self) -> bool:
        return self.end is not None

    def precedes(self, other: Operation) -> bool:
        """Whether this operation completed before the other one was invoked."""
        return self.end is not None and self.end < other.begin


@frozen
class Inconsistency:
    """Operations that are inconsistent together. The last one is reported as the fault.

    `preposition` joins the message and a key. `cut` says why the operations were not reduced to a few.
    """

    message: str
    operations: tuple[Operation, ...]
    preposition: str = "of"
    cut: Cut = ""


def unwritten_read_fault(read: Operation) -> Inconsistency:
    """The fault of a read whose result no operation had written."""
    return Inconsistency("the value that was read had not been written", (read,), "to")


def timeline(operations: Sequence[Operation]) -> list[tuple[int, Operation]]:
    """Each operation at its begin and, if that is known, at its end, in the order of time."""
    found = [(o.begin, o) for o in operations] + [(o.end, o) for o in operations if o.end is not None]
    return sorted(found, key=lambda each: each[0])


class Exchange(NamedTuple):
    """An invocation and its completion, with their positions. Without a completion, both are the invocation."""

    begin: int
    end: int
    invocation: ClientEvent
    completion: ClientEvent


def pair_events(events: Iterable[ClientEvent]) -> Iterator[Exchange]:
    """Each invocation with its completion. Raises SpecError."""
    pending: dict[ClientName, tuple[int, ClientEvent]] = {}
    for number, event in enumerate(events):
        process = event.process
        if event.type == "invoke":
            if process in pending:
                raise error_at(event, f"process {process} invokes an operation before its last one has completed")
            pending[process] = number, event
        elif process in pending:
            begin, invocation = pending.pop(process)
            if invocation.f != event.f:
                raise error_at(event, f"process {process} invoked `{invocation.f}`, but `{event.f}` completes")
            yield Exchange(begin, number, invocation, event)
        elif event.type != "info":  # a message of the test harness
            raise error_at(event, f"process {process} completes an operation that it has not invoked")
    yield from (Exchange(begin, begin, event, event) for begin, event in pending.values())


def freeze_event_value(event: ClientEvent, value: Any) -> Hashable:
    """A value of an event in a hashable form. Raises SpecError."""
    try:
        return to_hashable(value)
    except ValueError as error:
        raise error_at(event, f"the value cannot be read: {error}") from None
