"""Isolation levels, with the names that Elle uses."""

from collections.abc import Mapping
from enum import Enum, auto
from typing import Literal, NamedTuple

ClientOrder = Literal["process", "realtime"]


class Visibility(Enum):
    """What the reads of a transaction must show."""

    UNCOMMITTED = auto()  # each one some written value
    COMMITTED = auto()  # each one some committed value
    ATOMIC = auto()  # all or none of the writes of each committed transaction
    ONE_MOMENT = auto()  # the state at one moment

    @property
    def is_repeatable(self) -> bool:
        return self in (Visibility.ATOMIC, Visibility.ONE_MOMENT)


class IsolationLevel(NamedTuple):
    """An isolation level. With `snapshot`, a transaction reads at one moment and commits later; otherwise at once.

    `orders` are the orders of the clients that must be respected. Each one contains those before it.
    """

    snapshot: bool
    orders: tuple[ClientOrder, ...]
    reads: Visibility = Visibility.ONE_MOMENT


ISOLATION: Mapping[str, IsolationLevel] = {
    "serializable": IsolationLevel(False, ()),
    "strong-session-serializable": IsolationLevel(False, ("process",)),
    "strict-serializable": IsolationLevel(False, ("process", "realtime")),
    "snapshot-isolation": IsolationLevel(True, ()),
    "strong-session-snapshot-isolation": IsolationLevel(True, ("process",)),
    "strong-snapshot-isolation": IsolationLevel(True, ("process", "realtime")),
    "read-atomic": IsolationLevel(False, (), Visibility.ATOMIC),
    "read-committed": IsolationLevel(False, (), Visibility.COMMITTED),
    "read-uncommitted": IsolationLevel(False, (), Visibility.UNCOMMITTED),
}
