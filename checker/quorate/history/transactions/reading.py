"""Transactions, from events whose value is a list of reads and writes."""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from itertools import chain
from operator import attrgetter
from typing import Any, NamedTuple

from quorate.history.operations import Exchange, freeze_event_value, pair_events
from quorate.history.read.events import ClientEvent, ClientName, error_at
from quorate.history.values import show_value, untag


class KeyAccess(NamedTuple):
    """A read of a key with its result, or a write or append with its value."""

    is_read: bool
    key: Hashable
    value: Any


class Transaction(NamedTuple):
    """A transaction, whose `outcome` is ok, fail or info. Only transactions that are ok have reads.

    `begin` and `end` are positions of events. They are equal if the invocation or the completion is missing. `place`
    is the file and line of the event that has the accesses.
    """

    process: ClientName
    outcome: str
    accesses: tuple[KeyAccess, ...]
    begin: int
    end: int
    place: str = ""


def parse_transactions(events: Iterable[ClientEvent], lists: bool) -> list[Transaction]:
    """The transactions in the order of their invocations. A history may have only completions. Raises SpecError."""
    found = []
    for begin, end, invocation, completion in _pair_if_invoked(iter(events)):
        outcome = "info" if completion.type == "invoke" else completion.type
        event = completion if outcome == "ok" else invocation
        accesses = _parse_accesses(event, lists, reads=outcome == "ok")
        found.append(Transaction(event.process, outcome, accesses, begin, end, f"{event.source.name}:{event.line}"))
    return sorted(found, key=attrgetter("begin"))


def _pair_if_invoked(events: Iterator[ClientEvent]) -> Iterator[Exchange]:
    first: list[ClientEvent] = []
    for event in events:
        first.append(event)
        if event.type == "invoke":
            return pair_events(chain(first, events))
    return (Exchange(i, i, event, event) for i, event in enumerate(first))


def _parse_accesses(event: ClientEvent, lists: bool, reads: bool) -> tuple[KeyAccess, ...]:
    items = freeze_event_value(event, event.value)
    if not isinstance(items, tuple):
        raise error_at(event, "the value of a transaction must be a list of reads and writes", code="Q1041")
    found = []
    for item in items:
        match (untag(item[0]), *item[1:]) if isinstance(item, tuple) and item else item:
            case "r" | "read", _, _ if not reads:
                pass
            case "r" | "read", key, value if not lists:
                found.append(KeyAccess(True, key, value))
            case "r" | "read", key, (None | tuple()) as value:
                found.append(KeyAccess(True, key, value or ()))
            case f, key, value if f in (("append",) if lists else ("w", "write")):
                found.append(KeyAccess(False, key, value))
            case _:
                message = f"`{show_value(item)}` is not a read or write of a {'list' if lists else 'register'}"
                raise error_at(event, message, _FORMS, "Q1041")
    return tuple(found)


_FORMS = (
    "`--model list-append` has `[:r key list]` and `[:append key value]`; "
    "`--model rw-register` has `[:r key value]` and `[:w key value]`"
)


def suggested_start(transactions: Sequence[Transaction]) -> Hashable:
    """The only value of registers that is read and was not written to them, or None."""
    accesses = [access for transaction in transactions for access in transaction.accesses]
    written = {(a.key, a.value) for a in accesses if not a.is_read}
    others: set[Hashable] = {a.value for a in accesses if a.is_read and (a.key, a.value) not in written}
    return others.pop() if len(others) == 1 else None
