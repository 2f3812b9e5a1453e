"""From an input of a node and its outputs to the events of a trace: directly, or by the user's glue."""

import copy
import json
import os
import sys
import traceback
from collections.abc import Callable, Container, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.harness.system import is_client
from quorate.harness.workloads import Json
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import Stopped
from quorate.support.resource_limits import ResourceGuard

ENVELOPE = ("msg_id", "in_reply_to")
"""The members that any body can have, also if its message in the spec has no such fields."""

type Translate = Callable[[Json], Json | None]


@dataclass
class Message:
    """A message of the program. `src` can be a client, whose request a node has passed on."""

    id: str
    src: str
    dest: str
    body: Json

    @property
    def type(self) -> str:
        return str(self.body["type"])

    @property
    def line(self) -> str:
        return json.dumps({"src": self.src, "dest": self.dest, "body": self.body})


@dataclass
class Step:
    """One input of a node with its answer. A tick has `received` nothing.

    `logged` has the events that the node has printed, and `logged_after` the number of messages before each. `call`
    has `action` and `args` if the node has accepted a call. `has_handler`: the trace has the received message,
    and the role of the node has an `on` for it. Other messages are no steps, but the spec can read them with `sent`.
    `declared` has the type and the name of each member of the `ENVELOPE` that is a field in the spec.
    """

    node: str
    time: float
    received: Message | None
    has_handler: bool = False
    sent: list[Message] = field(default_factory=list)
    logged: list[Json] = field(default_factory=list)
    logged_after: list[int] = field(default_factory=list)
    call: Json = field(default_factory=dict)
    declared: Container[tuple[str, str]] = ()

    @property
    def stamp(self) -> Json:
        """The members that each of its events has."""
        return {"node": self.node, "time": round(self.time, 6)}

    def event(self, translate: Translate = lambda body: body, **members: Any) -> Json:
        """Return this step as one event, with further `members`.

        `translate` gets the body of each message to a node. It returns a body with the `type` and the fields of the
        spec, or None if the spec has no such message.
        """
        receipt = {"received": self.received.id} if self.received and self.has_handler else {}
        return {**self.call, **receipt, "sent": self._trace_messages(self.sent, translate), **members}

    def logged_events(self) -> Iterator[Json]:
        """Return the printed events. Each has sent the messages up to the next one, unless it lists its own."""
        ends = [*self.logged_after[1:], len(self.sent)]
        if first := self._trace_messages(self.sent[: self.logged_after[0]], lambda body: body):
            yield {"sent": first}
        for event, begin, end in zip(self.logged, self.logged_after, ends, strict=True):
            if event.get("received") is True and self.received is not None:
                event = event | {"received": self.received.id}
            yield {"sent": self._trace_messages(self.sent[begin:end], lambda body: body), **event}

    def _trace_messages(self, messages: Iterable[Message], translate: Translate) -> list[Json]:
        traced = []
        for message in messages:
            if not is_client(message.dest) and (body := translate(message.body)) is not None:
                dropped = ["type", *(name for name in ENVELOPE if (str(body["type"]), name) not in self.declared)]
                fields = {name: value for name, value in body.items() if name not in dropped}
                traced.append({"id": message.id, "type": body["type"], "to": message.dest, "fields": fields})
        return traced


def _events_without_glue(step: Step) -> Iterable[Json]:
    return step.logged_events() if step.logged else [step.event()]


class Translator:
    """Turns the steps of one run into events. It runs the `glue` anew, so that it can keep state. Raises SpecError."""

    def __init__(self, glue: Source | None, seconds: float) -> None:
        self._glue, self._seconds = glue, seconds
        self._events: Callable[[Step], Iterable[Json] | None] = _events_without_glue
        if glue is not None:
            names: dict[str, Any] = {"__name__": "glue", "__file__": glue.name}
            if (directory := os.path.dirname(os.path.abspath(glue.name))) not in sys.path:
                sys.path.append(directory)
            with self._blame_glue(""):
                exec(compile(glue.text, glue.name, "exec", dont_inherit=True), names)
                if not callable(names.get("events")):
                    raise NameError("the file has no function `events(step)`")
            self._events = names["events"]

    def events(self, step: Step) -> list[Json]:
        """Return the events of a step, without those that have no content."""
        what = "a tick" if step.received is None else f"`{step.received.type}`"
        if self._glue is not None and (step.received or step.sent):  # it must not change what the nodes get
            step = replace(step, received=copy.deepcopy(step.received), sent=copy.deepcopy(step.sent))
        with self._blame_glue(f", for {what} at {step.node}"):
            events = list(self._events(step) or ())
            if not all(isinstance(event, dict) for event in events):
                raise TypeError("`events` must yield dictionaries, as in `yield step.event()`")
            filled = (step.stamp | event for event in events if any(value != [] for value in event.values()))
            return [json.loads(json.dumps(event, allow_nan=False)) for event in filled]

    @contextmanager
    def _blame_glue(self, occasion: str) -> Iterator[None]:
        if self._glue is None:
            yield
            return
        try:
            with ResourceGuard(self._seconds, strict=True):
                yield
        except (Exception, Stopped, SystemExit) as error:
            is_late = isinstance(error, Stopped) and error.limit == "time"
            why = f"it needs more than {self._seconds:g} s" if is_late else f"{type(error).__name__}: {error}"
            frames = traceback.walk_tb(error.__traceback__)
            lines = [line for frame, line in frames if frame.f_code.co_filename == self._glue.name]
            place = ":".join(map(str, (self._glue.name, *lines[-1:])))
            message = f"the glue fails at {place}{occasion}: {why}"
            raise SpecError([Diagnostic("Q1402", message)]) from None
