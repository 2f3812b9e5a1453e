"""Which messages an abstract state *tracks*, and which go to its pool.

A tracked message is certain to be in transit, and a receipt removes it. So its handler keeps its fairness. Tracked
messages keep their order in a queue. The pool has all others, which may arrive at any time, again and again. A real
receipt takes a tracked message if it can. A message may move to the pool at any time, so each choice here is sound.

A set of all sent messages gives each one to the pool at once. It may track it too, until its first receipt.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from enum import Enum, auto
from graphlib import CycleError, TopologicalSorter
from typing import TypeAlias

from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.endless import node_types
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.traverse import walk_with_callees
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape
from quorate.search.liveness.proving.abstraction.zones import Refined, Unsupported
from quorate.support.frozen import frozen

Link: TypeAlias = tuple[str, Value, Value]
"""A variable with queues, a sender and a receiver."""


class _Tracking(Enum):
    ALL = auto()
    LATEST = auto()  # of each shape
    NONE = auto()


@frozen
class Kind:
    """A kind of messages. It is `consumed` unless it is in a set. `queues` is its variable, if that keeps the order.

    Both of the following need fair handlers that accept each message, unless their node has stopped for good. The kind
    is `patient` if each such receipt can take the message away. It is `reliable` if its messages are finally not lost.
    """

    consumed: bool
    queues: str | None
    patient: bool
    reliable: bool


class Network:
    """The messages of a spec with one liveness property. A bag or queue is tracked until it has `most` of one shape.
    After that, and in a set, the `latest` one of each shape can be tracked.

    The `lasting` kinds are in sets that lose nothing. After a slow step, no message of a `drained` kind can arrive.
    The network `drains` if each chain of answers to a message ends.
    """

    def __init__(self, spec: ir.Spec, most: int, *, latest: bool) -> None:
        self._spec, self._most, self._latest = spec, most, latest
        self.is_flooded = self.could_track_latest = False
        stores = {name: each for each in spec.variables if each.holds_messages for name in _kinds_in(spec, each.type)}
        self._handlers = {name: [a for a in spec.actions if a.kind == "on" and a.message == name] for name in stores}
        self._answers = {name: _sent_by(spec, handlers) for name, handlers in self._handlers.items()}
        self.kinds: dict[Hashable, Kind] = {name: self._kind(name, store) for name, store in stores.items()}
        self._tracking: dict[Hashable, _Tracking] = {name: self._first_tracking(name) for name in stores}
        is_watched = any(each.kind == "observer" for each in spec.variables)  # then a loss can matter too
        self.consumed = frozenset(name for name in stores if self.kinds[name].consumed)
        self.lasting = frozenset(name for name in stores.keys() - self.consumed if not spec.network_of(name).fair)
        self.drained = {
            x for x in self.consumed if self.kinds[x].patient and not (is_watched and spec.network_of(x).lossy)
        }
        self.drains = _is_acyclic(self._answers)

    def _kind(self, name: str, store: ir.VariableDecl) -> Kind:
        spec, network, handlers = self._spec, self._spec.network_of(name), self._handlers[name]
        takes_all = bool(handlers) and all(each.fairness and _accepts_all(spec, each) for each in handlers)
        losses = {
            each.qualified
            for each in spec.actions
            if each.takes_message and each not in handlers and each.message == name
        }
        return Kind(
            consumed=store.kind != "sent",
            queues=store.name if store.kind == "channels" else None,
            patient=takes_all and (network.fair or store.kind != "sent") and name not in self._answers[name],
            reliable=takes_all and not network.fair and losses.issubset(spec.liveness[0].excluded),
        )

    def _first_tracking(self, name: str) -> _Tracking:
        kind = self.kinds[name]
        if not kind.queues and self._spec.network_of(name).fair:
            return _Tracking.NONE
        return _Tracking.ALL if kind.consumed else self._when_flooded(name)

    def _when_flooded(self, name: str) -> _Tracking:
        """The tracking for many messages. In a queue, those of the pool must not keep another one waiting forever."""
        kind = self.kinds[name]
        for other in (each for each in self._handlers if kind.queues and self.kinds[each].queues == kind.queues):
            strengths = {each.fairness and each.fairness.strength for each in self._handlers[other]}
            if not self.kinds[other].patient or strengths != {"weak"}:
                raise Unsupported
        is_lost = kind.consumed and self._spec.network_of(name).lossy and not kind.reliable
        is_useful = not is_lost and any(each.fairness for each in self._handlers[name])
        self.could_track_latest |= is_useful
        return _Tracking.LATEST if is_useful and self._latest else _Tracking.NONE

    @property
    def pooled_kinds(self) -> list[Hashable]:
        return [name for name, each in self._tracking.items() if each is not _Tracking.ALL]

    @property
    def tracks_latest(self) -> bool:
        return _Tracking.LATEST in self._tracking.values()

    def is_behind_pool(self, name: Hashable) -> bool:
        """Whether this is a kind whose queues also have messages of the pool."""
        queues = name in self.kinds and self.kinds[name].queues
        return bool(queues) and any(self.kinds[each].queues == queues for each in self.pooled_kinds)

    def kind_of(self, shape: Shape) -> Kind:
        return self.kinds[shape.name]

    def link_of(self, shape: Shape) -> Link | None:
        queues = self.kind_of(shape).queues
        return None if queues is None else (queues, shape.value[-2], shape.value[-1])

    def receivable(self, tracked: Sequence[Item]) -> Iterator[int]:
        """The positions of the tracked messages that are not behind another one."""
        seen = set[Link | Item]()
        for i, message in enumerate(tracked):
            if (key := self.link_of(message.shape) or message) not in seen:
                seen.add(key)
                yield i

    def after(
        self, tracked: Sequence[Item], sent: Sequence[Item], emptied: Collection[Link], matters: Callable[[Item], bool]
    ) -> tuple[list[Item], list[Item]]:
        """The tracked messages after a step, and those that it gives to the pool. Raises Refined and Unsupported.

        The latest message of a shape is tracked only while it `matters`.
        """
        remaining = (each for each in tracked if not emptied or self.link_of(each.shape) not in emptied)
        messages, kept = [*remaining, *sent], list[Item]()
        pooled = [each for each in sent if not self.kind_of(each.shape).consumed]
        for i, message in enumerate(messages):
            tracking = self._tracking[name := message.shape.name]
            later = sum(each.shape is message.shape for each in messages[i + 1 :])
            if tracking is _Tracking.ALL and later >= self._most:
                self.is_flooded = True
                self._tracking[name] = self._when_flooded(str(name))
                raise Refined
            if tracking is _Tracking.ALL or (tracking is _Tracking.LATEST and not later and matters(message)):
                kept.append(message)
            elif self.kinds[name].consumed:
                pooled.append(message)
        return sorted(kept, key=self._position) if sent else kept, pooled

    def _position(self, message: Item) -> tuple[object, ...]:
        """A key for a canonical order, which keeps that of each queue."""
        link = self.link_of(message.shape)
        return (0, link) if link else (1, message.shape.number)


def _kinds_in(spec: ir.Spec, type_: t.Type) -> list[str]:
    return [each.name for each in t.types_in(type_, spec) if isinstance(each, t.Message)]


def _sent_by(spec: ir.Spec, handlers: Sequence[ir.ActionDecl]) -> set[str]:
    built = (each.type for each in walk_with_callees(spec, handlers) if isinstance(each, ir.Construct))
    return {kind for each in built for kind in _kinds_in(spec, each)}


def _is_acyclic(answers: Mapping[str, Collection[str]]) -> bool:
    try:
        TopologicalSorter(answers).prepare()
    except CycleError:
        return False
    return True


def _accepts_all(spec: ir.Spec, handler: ir.ActionDecl) -> bool:
    """Whether a handler accepts each message for its node, unless the node has stopped."""
    guards = (x for x in walk_with_callees(spec, handler.body) if isinstance(x, ir.Require | ir.Pick | ir.Within))
    return node_types(spec).isdisjoint(passed_orders(spec, handler)) and all(
        isinstance(x, ir.Require) and x.origin in (ir.Origin.ADDRESSED, ir.Origin.NOT_STOPPED) for x in guards
    )
