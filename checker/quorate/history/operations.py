"""Operations: each invocation of a client together with its completion.

An operation that failed had no effect and is left out. An operation without a known outcome has no end.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Any

from quorate.history.events import ClientEvent, error_at
from quorate.history.values import immutable, shown


@dataclass(frozen=True, slots=True)
class Operation:
    """One operation, invoked at event `begin` of the history and completed at event `end`.

    `end` is None if the outcome is unknown: the operation may take effect at any later time, or never. `value` is the
    argument, `result` the answer. `key` is None if the history has a single object.
    """

    process: int
    f: str
    key: Hashable
    value: Hashable
    result: Hashable
    begin: int
    end: int | None

    @property
    def known(self) -> bool:
        return self.end is not None

    def precedes(self, other: Operation) -> bool:
        """Whether this operation completed before the other one was invoked."""
        return self.end is not None and self.end < other.begin


def paired(events: Sequence[ClientEvent]) -> Iterator[tuple[int, int, str]]:
    """The positions of each invocation and its completion, and the outcome: ok, fail or info. Raises SpecError.

    An invocation without a completion is paired with itself.
    """
    pending: dict[int, int] = {}
    for number, event in enumerate(events):
        members = event[0]
        process, kind = members["process"], members["type"]
        if kind == "invoke":
            if process in pending:
                raise error_at(event, f"process {process} invokes an operation before its last one has completed")
            pending[process] = number
        elif process in pending:
            begin = pending.pop(process)
            if (f := events[begin][0].get("f")) != members.get("f"):
                raise error_at(event, f"process {process} invoked `{f}`, but `{members.get('f')}` completes")
            yield begin, number, kind
        elif kind != "info":  # a message of the test harness
            raise error_at(event, f"process {process} completes an operation that it has not invoked")
    yield from ((begin, begin, "info") for begin in pending.values())


def operations_of(events: Sequence[ClientEvent], keyed: bool) -> list[Operation]:
    """The operations in the order of their invocations. `keyed`: each one names a key. Raises SpecError."""
    found = []
    for begin, end, outcome in paired(events):
        if outcome == "fail":
            continue
        members = events[begin][0]
        key, value = _key_and_value(events[begin], keyed)
        other, result = _key_and_value(events[end], keyed) if outcome == "ok" else (key, value)
        if key != other:
            hint = f"the operation was invoked with key {shown(key)}"
            raise error_at(events[end], "the result is for another key", hint)
        known_end = end if outcome == "ok" else None
        found.append(Operation(members["process"], members["f"], key, value, result, begin, known_end))
    return sorted(found, key=attrgetter("begin"))


def _key_and_value(event: ClientEvent, keyed: bool) -> tuple[Hashable, Hashable]:
    value = event[0].get("value")
    if not keyed:
        return None, value if value is None or type(value) is int else frozen_at(event, value)
    if "key" in event[0]:
        return frozen_at(event, event[0]["key"]), frozen_at(event, value)
    if not isinstance(value, list | tuple) or len(value) != 2:
        hint = "for a single object without a key, use `--model register` or `--model list`"
        raise error_at(event, "the value must be a pair `[key, value]`", hint)
    return frozen_at(event, value[0]), frozen_at(event, value[1])


def frozen_at(event: ClientEvent, value: Any) -> Hashable:
    """A value of an event in a hashable form. Raises SpecError."""
    try:
        return immutable(value)
    except ValueError as error:
        raise error_at(event, f"the value cannot be read: {error}") from None
