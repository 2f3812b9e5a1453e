"""The common part of all nodes: each event produces effects, and steps are recorded for traces.

A node does no I/O and does not read a clock. Its host, the simulator or the TCP cluster, passes it an event and the
time. The host must then carry out the effects in this order: write the durable state if it changed, send the messages,
set the timers.
"""

import random
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from functools import wraps
from typing import Any, ClassVar, Concatenate

State = Mapping[str, object]


@dataclass(frozen=True, slots=True)
class Message:
    """Base class of all messages. Messages have the same names as in the spec."""

    def shown(self) -> dict[str, object]:
        """Return the fields as in the spec, for traces."""
        return {f.name: getattr(self, f.name) for f in fields(self)}

    def shown_to(self, to: str | None) -> str | int | None:
        """Return the receiver as in the spec."""
        return to


@dataclass(frozen=True, slots=True)
class Envelope:
    """A message in transit. `to` is None if it goes to all other nodes; all copies have the same id."""

    id: str
    sender: str
    to: str | None
    message: Message


# --- events ---------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Start:
    """The node starts, for the first time or after a crash."""


@dataclass(frozen=True, slots=True)
class Receive:
    envelope: Envelope


@dataclass(frozen=True, slots=True)
class Timeout:
    """A timer of the node has expired."""

    timer: str


@dataclass(frozen=True, slots=True)
class Propose:
    """A client's command. A node accepts it only if it leads. With `change`, the command changes the membership: it
    adds this server, or removes it if it is a member."""

    value: str
    change: str | None = None


Event = Start | Receive | Timeout | Propose


# --- effects --------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Step:
    """A step of the spec that a node took; traces consist of these.

    `before` and `after` are the fields that the node shows. All values in them are immutable.
    """

    node: str | int
    action: str
    args: Mapping[str, object]
    received: str | None
    heard: tuple[str, ...]
    before: State
    after: State
    sent: tuple[Envelope, ...]
    time: float


@dataclass(slots=True)
class Effects:
    """What the host must do after a step. Times are in milliseconds of the node's own clock."""

    write: bool = False  # the durable state has changed, and must be on disk before anything else happens
    sent: list[Envelope] = field(default_factory=list)
    timers: dict[str, float | None] = field(default_factory=dict)  # None: the timer is stopped
    delivered: list[tuple[int, str]] = field(default_factory=list)  # agreed values with their indices, in order
    restored: str | None = None  # a snapshot that replaces everything delivered so far; comes before `delivered`
    steps: list[Step] = field(default_factory=list)  # empty unless the node records


# --- nodes ----------------------------------------------------------------------------------------


def action[N: "Node", **P](method: Callable[Concatenate[N, P], None]) -> Callable[Concatenate[N, P], None]:
    """Mark a method as the step of the spec with the same name. The trace records it, with its parameters. Parameters
    that begin with `_` are not in the spec, and are left out."""
    name = method.__name__
    parameters = method.__code__.co_varnames[1 : method.__code__.co_argcount]

    @wraps(method)
    def recorded(self: N, /, *args: P.args, **kwargs: P.kwargs) -> None:
        if self.recording:
            arguments = {p: value for p, value in zip(parameters, args, strict=False) if not p.startswith("_")}
            self.record(name, arguments, None, lambda: method(self, *args, **kwargs))
        else:
            method(self, *args, **kwargs)

    return recorded


def handler[N: "Node", M: Message](method: Callable[[N, M, str], None]) -> Callable[[N, M, str], None]:
    """Mark a method `on_…(message, sender)` as the spec's handler `on …` for its message."""

    @wraps(method)
    def recorded(self: N, message: M, sender: str, /) -> None:
        if self.recording:
            self.record(f"on {type(message).__name__}", {}, self.receiving, lambda: method(self, message, sender))
        else:
            method(self, message, sender)

    return recorded


class Node(ABC):
    """A protocol's state machine.

    Attributes have immutable values, so references are enough to save a state. Methods marked `action` and `handler`
    are the steps of the spec, with the same names. The methods `started`, `received` and `timed_out` decide which of
    them to take, and when.

    `boot` counts the starts of the node, which makes the ids of its messages unique.
    """

    DURABLE: ClassVar[dict[str, Any]] = {}  # attributes that survive a crash, with their types
    RENAMED: ClassVar[Mapping[str, str]] = {}  # the fields of the trace that show a durable attribute by another name
    SHOWN: ClassVar[tuple[str, ...]] = ()  # attributes that the trace shows
    OF_FEATURES: ClassVar[Mapping[str, frozenset[str]]] = {}  # fields that the spec has only with these features
    COUNTED: ClassVar[tuple[type[Message], ...]] = ()  # messages of the spec for which it has no handler

    def __init__(self, name: str, rng: random.Random, boot: int = 0, recording: bool = False) -> None:
        self.name = name
        self.rng = rng
        self.boot = boot
        self.recording = recording
        self.now = 0.0
        self.leader: str | None = None
        self.effects = Effects()
        self.receiving: str | None = None
        self._heard: list[str] = []
        self._sent = 0
        self._deep = False

    @property
    def primary(self) -> str | None:
        """Return the node that accepts proposals, as far as this one knows. It may be this node itself."""
        return self.leader

    @property
    def node(self) -> Node:
        """Return the protocol's node; a node can run alone or with a store on top."""
        return self

    # Methods that a protocol defines.

    @abstractmethod
    def started(self) -> None: ...

    @abstractmethod
    def received(self, message: Message, sender: str) -> None: ...

    @abstractmethod
    def timed_out(self, timer: str) -> None: ...

    def proposed(self, value: str, change: str | None) -> None:
        raise NotImplementedError(f"{type(self).__name__} does not accept proposals")

    def disconnected(self, peer: str) -> None:
        """Called when a crash of the peer has broken the connection. It matters only to protocols that need ordered
        channels."""
        return

    def receivers(self, message: Message) -> Sequence[str]:
        """Return the receivers of a message that goes to all."""
        raise NotImplementedError(f"{type(self).__name__} does not send messages to all")

    # Methods that the host calls.

    def step(self, event: Event, now: float) -> Effects:
        """Process an event at time `now` of the node's clock. The host must carry out the effects before the next
        event."""
        self.now = now
        self.effects = effects = Effects()
        held = [getattr(self, name) for name in self.DURABLE]
        match event:
            case Start():
                self.started()
            case Receive(envelope):
                self.receive(envelope)
            case Timeout(timer):
                self.timed_out(timer)
            case Propose(value, change):
                self.proposed(value, change)
        effects.write = any(getattr(self, name) is not old for name, old in zip(self.DURABLE, held, strict=True))
        return effects

    def receive(self, envelope: Envelope) -> None:
        self.receiving = envelope.id
        if self.recording and isinstance(envelope.message, self.COUNTED):
            self._heard.append(envelope.id)
        self.received(envelope.message, envelope.sender)
        self.receiving = None

    def durable(self) -> dict[str, Any]:
        """Return the state that must be on disk."""
        return {name: getattr(self, name) for name in self.DURABLE}

    def restore(self, durable: Mapping[str, Any]) -> None:
        """Restore the state from disk, before `Start`."""
        for name, value in durable.items():
            setattr(self, name, value)

    def state(self) -> dict[str, object]:
        """Return the fields for the trace, with the spec's names."""
        return {name: getattr(self, name) for name in self.SHOWN}

    def actor(self, step: str) -> str | int:
        """Return the node that takes the step, with the spec's name."""
        return self.name

    # Methods that protocols use.

    def send(self, message: Message, to: str | None = None) -> Envelope:
        self._sent += 1
        envelope = Envelope(f"{self.name}.{self.boot}.{self._sent}", self.name, to, message)
        self.effects.sent.append(envelope)
        return envelope

    def set_timer(self, timer: str, delay: float | None) -> None:
        """Make `timer` expire after `delay` milliseconds; None stops it. This replaces a timer of the same name."""
        self.effects.timers[timer] = delay

    def record(self, name: str, args: Mapping[str, object], received: str | None, take: Callable[[], None]) -> None:
        if self._deep:  # a step that is part of another one is not recorded separately
            take()
            return
        before, first = self.state(), len(self.effects.sent)
        self._deep = True
        try:
            take()
        finally:
            self._deep = False
        sent, heard = tuple(self.effects.sent[first:]), tuple(self._heard)
        self._heard.clear()
        self.effects.steps.append(
            Step(self.actor(name), name, args, received, heard, before, self.state(), sent, self.now)
        )
