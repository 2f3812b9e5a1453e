"""The trace of a run, and what it leaves out."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import takewhile

from quorate.conform.stepping.action_bodies import sent_kinds
from quorate.harness.steps import Step
from quorate.harness.system import OTHER, Groups, is_client
from quorate.harness.workloads import Json
from quorate.language import ir

_LATE = (
    "its node may handle a message later than it gets it; then give `received` in the glue: `quorate explain testing`"
)
_GUESSED_RESTART = (
    "both `on restart` and another step can send a message of an earlier restart; yield the `restart` with its own "
    "messages in the glue: `quorate explain testing`"
)


@dataclass
class Recording:
    """The `lines` of a trace, each with its time. `message_names` has the names that a map file translates.

    `kinds` has the kind in the spec of each message, by its id, and `given_fields` the fields that all messages of
    a kind have had. `untraced` counts the messages between nodes that have no line, by their type. `first_guess` is
    the first line of a restart whose messages another step may have sent. `arrived` has the role and the kind of each
    message that has reached a node with a handler for it.
    """

    message_names: Mapping[str, str]
    lines: list[Json]
    times: list[float]
    kinds: dict[str, str] = field(default_factory=dict)
    given_fields: dict[str, set[str]] = field(default_factory=dict)
    untraced: Counter[str] = field(default_factory=Counter)
    first_guess: int | None = None
    arrived: set[tuple[str, str]] = field(default_factory=set)

    def kind_of(self, message: Json) -> str:
        name = str(message.get("type"))
        return self.message_names.get(name, name)

    def add(self, step: Step, events: list[Json]) -> None:
        self.lines += events
        self.times += [step.time] * len(events)
        messages = [each for event in events for each in _sent_messages(event)]
        for each in messages:
            self.kinds[str(each.get("id"))] = kind = self.kind_of(each)
            fields = {*each["fields"]} if isinstance(each.get("fields"), dict) else set()
            self.given_fields[kind] = self.given_fields.get(kind, fields) & fields
        self.untraced.update(each.type for each in step.sent if not (is_client(each.dest) or each.id in self.kinds))

    def describe_doubt(self, spec: ir.Spec, line: int) -> str:
        """Return why a deviation in this line may be a fault of the recording; empty if it is one of the program."""
        if self.first_guess is not None and self.first_guess <= line:
            return _GUESSED_RESTART
        return _LATE if self._may_answer_late(spec, line) else ""

    def _may_answer_late(self, spec: ir.Spec, line: int) -> bool:
        """Whether the event in this line is a tick that may handle a message which its node has only put aside."""
        *earlier, tick = (each for each in self.lines[:line] if each.get("node") == self.lines[line - 1].get("node"))
        silent = takewhile(lambda event: not (_sent_messages(event) or "action" in event), reversed(earlier))
        waiting = {self.kinds.get(str(event.get("received"))) for event in silent}
        handlers = (action for action in spec.actions if action.kind == "on" and action.message in waiting)
        replies = {kind for handler in handlers for kind in sent_kinds(spec, handler)}
        return not tick.keys() & {"action", "received"} and any(
            self.kind_of(x) in replies for x in _sent_messages(tick)
        )

    def with_restart(self, step: Step, events: list[Json], kinds: Mapping[str, bool]) -> list[Json]:
        """Return the events of a restart. It takes the messages of the `kinds` from `restart_messages`.

        If a next step can send a kind too, the restart takes only the first such message with its copies, as a guess.
        """
        if any(event.get("action") == "restart" for event in events):
            return events
        sent: list[Json] = []
        for each in (message for event in events for message in _sent_messages(event)):
            earlier = (x for x in sent if self.kind_of(x) == self.kind_of(each))
            is_first = all(x.get("fields") == each.get("fields") and x.get("to") != each.get("to") for x in earlier)
            if self.kind_of(each) in kinds and (is_first or not kinds[self.kind_of(each)]):
                sent.append(each)
        if self.first_guess is None and any(kinds[self.kind_of(each)] for each in sent):
            self.first_guess = len(self.lines) + 1
        for event in events:
            if _sent_messages(event):
                event["sent"] = [each for each in event["sent"] if each not in sent]
        return [{**step.stamp, "action": "restart", "sent": sent}, *events]


def begin_recording(groups: Groups, message_names: Mapping[str, str]) -> Recording:
    nodes = {sort: list(names) for sort, names in groups.items() if sort != OTHER}
    return Recording(message_names, [{"trace": 1, "inputs": True, "ordered": True, "nodes": nodes}], [0.0])


def _sent_messages(event: Json) -> list[Json]:
    """Return the messages of an event. One that is malformed is left to the check of the trace."""
    return [each for each in event["sent"] if isinstance(each, dict)] if isinstance(event.get("sent"), list) else []
