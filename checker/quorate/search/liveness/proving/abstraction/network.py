"""Which messages an abstract state *tracks*, and which go to its may-set.

A tracked message is certain to be in transit, and a receipt removes it. So its handler keeps its fairness. Tracked
messages keep their order in a queue. The may-set has all others, which may arrive at any time, again and again. A real
receipt takes a tracked message if it can. A message may move to the may-set at any time, so each choice here is sound.

A set of all sent messages gives each one to the may-set at once. It may track it too, until its first receipt.
"""

from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from enum import Enum, auto
from graphlib import CycleError, TopologicalSorter

from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.traverse import walk_with_callees
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape
from quorate.search.liveness.proving.abstraction.zones import AbstractionChanged, Unsupported
from quorate.support.frozen import frozen

type Link = tuple[str, Value, Value]
"""A variable with queues, a sender and a receiver."""


class _TrackingMode(Enum):
    ALL = auto()
    LATEST = auto()  # of each shape
    NONE = auto()


@frozen
class MessageKind:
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
        self._spec, self._max_tracked, self._latest = spec, most, latest
        self.is_flooded = self.could_track_latest = False
        stores = {
            name: variable
            for variable in spec.variables
            if variable.holds_messages
            for name in _kinds_in(spec, variable.type)
        }
        self._handlers = {name: [a for a in spec.actions if a.kind == "on" and a.message == name] for name in stores}
        self._answers = {name: _kinds_sent_by(spec, handlers) for name, handlers in self._handlers.items()}
        self.kinds: dict[Hashable, MessageKind] = {name: self._kind(name, store) for name, store in stores.items()}
        self._tracking: dict[Hashable, _TrackingMode] = {name: self._first_tracking(name) for name in stores}
        is_watched = any(variable.kind == "observer" for variable in spec.variables)  # then a loss can matter too
        self.consumed = frozenset(name for name in stores if self.kinds[name].consumed)
        self.lasting = frozenset(name for name in stores.keys() - self.consumed if not spec.network_of(name).fair)
        self.drained = {
            x for x in self.consumed if self.kinds[x].patient and not (is_watched and spec.network_of(x).lossy)
        }
        self.drains = _is_acyclic(self._answers)

    def _kind(self, name: str, store: ir.VariableDecl) -> MessageKind:
        spec = self._spec
        network = self._spec.network_of(name)
        handlers = self._handlers[name]
        takes_all = bool(handlers) and all(handler.fairness and _accepts_all(spec, handler) for handler in handlers)
        losses = {
            action.qualified
            for action in spec.actions
            if action.takes_message and action not in handlers and action.message == name
        }
        return MessageKind(
            consumed=store.kind != "sent",
            queues=store.name if store.kind == "channels" else None,
            patient=takes_all and (network.fair or store.kind != "sent") and name not in self._answers[name],
            reliable=takes_all and not network.fair and losses.issubset(spec.liveness[0].excluded),
        )

    def _first_tracking(self, name: str) -> _TrackingMode:
        kind = self.kinds[name]
        if not kind.queues and self._spec.network_of(name).fair:
            return _TrackingMode.NONE
        return _TrackingMode.ALL if kind.consumed else self._tracking_for_many(name)

    def _tracking_for_many(self, name: str) -> _TrackingMode:
        """Return how to track a kind that has many messages in transit.

        In a queue, those of the may-set must not keep another one waiting forever. Otherwise it raises Unsupported.
        """
        kind = self.kinds[name]
        for other in (
            kind_name for kind_name in self._handlers if kind.queues and self.kinds[kind_name].queues == kind.queues
        ):
            strengths = {handler.fairness and handler.fairness.strength for handler in self._handlers[other]}
            if not self.kinds[other].patient or strengths != {"weak"}:
                span = next(message.span for message in self._spec.messages if message.name == other)
                raise Unsupported(f"a long queue in which `{other}` may never be received", span)
        is_lost = kind.consumed and self._spec.network_of(name).lossy and not kind.reliable
        is_useful = not is_lost and any(handler.fairness for handler in self._handlers[name])
        self.could_track_latest |= is_useful
        return _TrackingMode.LATEST if is_useful and self._latest else _TrackingMode.NONE

    @property
    def may_set_kinds(self) -> list[Hashable]:
        return [name for name, mode in self._tracking.items() if mode is not _TrackingMode.ALL]

    @property
    def tracks_latest(self) -> bool:
        return _TrackingMode.LATEST in self._tracking.values()

    def is_behind_may_set(self, name: Hashable) -> bool:
        """Return whether messages of this kind share their queues with messages of the may-set."""
        queues = name in self.kinds and self.kinds[name].queues
        return bool(queues) and any(self.kinds[kind_name].queues == queues for kind_name in self.may_set_kinds)

    def kind_of(self, shape: Shape) -> MessageKind:
        return self.kinds[shape.name]

    def link_of(self, shape: Shape) -> Link | None:
        queues = self.kind_of(shape).queues
        return None if queues is None else (queues, shape.value[-2], shape.value[-1])

    def receivable_positions(self, tracked: Sequence[Item]) -> Iterator[int]:
        """Yield the positions of the tracked messages that are not behind another one."""
        seen = set[Link | Item]()
        for i, message in enumerate(tracked):
            if (key := self.link_of(message.shape) or message) not in seen:
                seen.add(key)
                yield i

    def track_after_step(
        self, tracked: Sequence[Item], sent: Sequence[Item], emptied: Collection[Link], matters: Callable[[Item], bool]
    ) -> tuple[list[Item], list[Item]]:
        """Return the tracked messages after a step, and those that it gives to the may-set.

        Raises AbstractionChanged and Unsupported.

        The latest message of a shape is tracked only while it `matters`.
        """
        remaining = (earlier for earlier in tracked if not emptied or self.link_of(earlier.shape) not in emptied)
        messages, still_tracked = [*remaining, *sent], list[Item]()
        to_may_set = [new_message for new_message in sent if not self.kind_of(new_message.shape).consumed]
        for i, message in enumerate(messages):
            tracking = self._tracking[name := message.shape.name]
            later = sum(later_message.shape is message.shape for later_message in messages[i + 1 :])
            if tracking is _TrackingMode.ALL and later >= self._max_tracked:
                self.is_flooded = True
                self._tracking[name] = self._tracking_for_many(str(name))
                raise AbstractionChanged
            if tracking is _TrackingMode.ALL or (tracking is _TrackingMode.LATEST and not later and matters(message)):
                still_tracked.append(message)
            elif self.kinds[name].consumed:
                to_may_set.append(message)
        return sorted(still_tracked, key=self._sort_key) if sent else still_tracked, to_may_set

    def _sort_key(self, message: Item) -> tuple[object, ...]:
        """Return a key for a canonical order, which keeps that of each queue."""
        link = self.link_of(message.shape)
        return (0, link) if link else (1, message.shape.number)


def _kinds_in(spec: ir.Spec, type_: t.Type) -> list[str]:
    return [part.name for part in t.types_in(type_, spec) if isinstance(part, t.Message)]


def _kinds_sent_by(spec: ir.Spec, handlers: Sequence[ir.ActionDecl]) -> set[str]:
    built = (part.type for part in walk_with_callees(spec, handlers) if isinstance(part, ir.Construct))
    return {kind for built_type in built for kind in _kinds_in(spec, built_type)}


def _is_acyclic(answers: Mapping[str, Collection[str]]) -> bool:
    try:
        TopologicalSorter(answers).prepare()
    except CycleError:
        return False
    return True


def _accepts_all(spec: ir.Spec, handler: ir.ActionDecl) -> bool:
    """Return whether a handler accepts each message for its node, unless the node has stopped."""
    guards = (x for x in walk_with_callees(spec, handler.body) if isinstance(x, ir.Require | ir.Pick | ir.Within))
    return node_types(spec).isdisjoint(passed_orders(spec, handler)) and all(
        isinstance(x, ir.Require) and x.origin in (ir.Origin.ADDRESSED, ir.Origin.NOT_STOPPED) for x in guards
    )
