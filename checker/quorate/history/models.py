"""The names of the models and of the consistency levels."""

from collections.abc import Mapping

from quorate.history.objects.bank import Bank
from quorate.history.objects.base import ObjectModel
from quorate.history.objects.counter import SharedCounter
from quorate.history.objects.lists import AppendList, AppendString
from quorate.history.objects.mutex import Mutex
from quorate.history.objects.queues import FifoQueue
from quorate.history.objects.register import REGISTER
from quorate.history.objects.sets import GrowingSet
from quorate.history.objects.unique_ids import IdGenerator
from quorate.history.orders.session_guarantees import SESSIONS
from quorate.history.transactions.levels import ISOLATION

MODELS: Mapping[str, tuple[ObjectModel, bool]] = {
    "kv": (REGISTER, True),
    "register": (REGISTER, False),
    "set": (GrowingSet(), False),
    "queue": (FifoQueue(), False),
    "mutex": (Mutex(), False),
    "list": (AppendList(), False),
    "kv-list": (AppendList(), True),
    "kv-string": (AppendString(), True),
    "counter": (SharedCounter(), False),
    "bank": (Bank(), False),
    "generator": (IdGenerator(), False),
}
"""The objects by name, and whether the history has one for each key."""

TRANSACTIONAL = ("list-append", "rw-register")

_ORDERS = ("linearizable", "sequential")
_OF_REGISTERS = (*_ORDERS, *SESSIONS, "eventual")
_LEVELS: Mapping[str, tuple[str, ...]] = {
    "kv": _OF_REGISTERS,
    "register": _OF_REGISTERS,
    "counter": (*_ORDERS, "within-bounds", "eventual"),
    "set": (*_ORDERS, "eventual"),
    "generator": ("linearizable",),
    "bank": ("constant-total", *_ORDERS),
}

LEVELS = tuple(dict.fromkeys(level for levels in _LEVELS.values() for level in levels))
"""The levels for single operations."""


def levels_of(model: str) -> tuple[str, ...]:
    """The levels that are defined for a model. The first one is the default."""
    return tuple(ISOLATION) if model in TRANSACTIONAL else _LEVELS.get(model, _ORDERS)
