"""The lines of etcd's trace as typed records. `state_trace.go` in etcd-io/raft defines their format."""

import re
from typing import NamedTuple

from quorate.conform.read.events import Json, TraceLine
from quorate.source import SpecError
from quorate.support.frozen import frozen

_MODES = {
    "StateFollower": "follower",
    "StatePreCandidate": "follower",
    "StateCandidate": "candidate",
    "StateLeader": "leader",
}
_LOCAL = (
    *("InitState", "BecomeFollower", "BecomeCandidate", "BecomeLeader"),
    *("Replicate", "Commit", "ChangeConf", "ApplyConfChange", "Ready"),
)
_FIELDS = {
    "MsgVote": ("index", "logTerm"),
    "MsgVoteResp": ("reject",),
    "MsgApp": ("index", "logTerm", "entries", "commit"),
    "MsgAppResp": ("index", "reject"),
    "MsgHeartbeat": ("commit",),
    "MsgHeartbeatResp": (),
}
"""The fields that each type of message uses, besides its type, term and ends."""

_HINTS = ("logTerm", "rejectHint")
_MESSAGE_TYPES = {
    "AppendEntriesRequest": ("MsgApp", "MsgHeartbeat", "MsgSnap"),
    "AppendEntriesResponse": ("MsgAppResp", "MsgHeartbeatResp"),
    "RequestVoteRequest": ("MsgVote",),
    "RequestVoteResponse": ("MsgVoteResp",),
}
_WITH_MESSAGE = {verb + name: types for verb in ("Send", "Receive") for name, types in _MESSAGE_TYPES.items()}
EVENT = re.compile(rf'"nid\\?"|"tag": ?"trace"|"name": ?"(?:{"|".join((*_LOCAL, *_WITH_MESSAGE))})"'.encode())
"""Marks of an event. There are several, so that a damaged event is an error, and not skipped like other lines."""

_KINDS = {int: "a natural number", str: "a string", bool: "true or false", list: "an array", dict: "an object"}


class EtcdState(NamedTuple):
    """The fields of the spec that each line reports."""

    term: int = 0
    voted_for: str | None = None
    commit: int = 0
    last: int = 0
    mode: str = "follower"
    members: tuple[str, ...] = ()

    @property
    def on_disk(self) -> tuple[object, ...]:
        return self.term, self.voted_for, self.commit, self.last

    @property
    def is_blank(self) -> bool:
        """Whether this can be a server that has opened its log, but not yet loaded its term, vote and members."""
        return self == EtcdState(commit=self.commit, last=self.last)

    def advance_to_term(self, term: int) -> EtcdState:
        """The state after the server has seen this term."""
        return self._replace(term=term, voted_for=None, mode="follower") if term > self.term else self

    def as_json(self) -> dict[str, Json]:
        return {**self._asdict(), "members": list(self.members)}


@frozen
class Message:
    """A message with the names of the spec. A request for votes has no receiver there."""

    type: str
    sender: str
    receiver: str | None
    fields: dict[str, Json]

    @property
    def id(self) -> str:
        """The content of the message as text, because etcd's messages have no ids."""
        fields = ", ".join(f"{name}: {str(value).lower()}" for name, value in self.fields.items())
        return f"{self.type}({fields}) from {self.sender}" + (f" to {self.receiver}" if self.receiver else "")

    def as_json(self) -> dict[str, Json]:
        return {"id": self.id, "type": self.type, "from": self.sender, "to": self.receiver, "fields": self.fields}


@frozen
class Record:
    """One line. `change` is the proposal of a `ChangeConf`, and `members` the result of an `ApplyConfChange`.

    `to` is the receiver of the message, also if that is a request for votes. `is_regular`: the message belongs to this
    server, and has no values in fields that its type does not use.
    """

    where: TraceLine
    name: str
    node: str
    state: EtcdState
    message: Message | None
    change: tuple[str, bool] | None
    members: tuple[str, ...]
    to: str | None
    is_regular: bool

    @property
    def is_send(self) -> bool:
        return self.name.startswith("Send")

    def is_loading(self, restarting: bool) -> bool:
        """Whether this line is part of a restart, before the line that shows the loaded state."""
        return self.state.is_blank and (self.name == "InitState" or (restarting and self.name == "ApplyConfChange"))


def read_record(where: TraceLine, data: dict[str, Json]) -> Record:
    """Read an event, or a line of a logger with the event in `event`. Raises SpecError (Q1030, Q1031)."""
    event = _JsonObject(where, data)
    if "event" in data:
        event = event.get_object("event")
    name = event.get_choice("name", (*_LOCAL, *_WITH_MESSAGE))
    message = event.get_object("msg") if name in _WITH_MESSAGE else None
    return Record(
        where,
        name,
        event.get("nid", str),
        _read_state(event),
        _read_message(message, _WITH_MESSAGE[name]) if message else None,
        _read_conf_change(event.get_object("prop").get_object("cc")) if name == "ChangeConf" else None,
        event.check_ids("newconf", event.get_object("prop").get_object("cc").data.get("newconf"))
        if name == "ApplyConfChange"
        else (),
        message.get("to", str) if message else None,
        message is None or _is_regular(message, "from" if name.startswith("Send") else "to", event.get("nid", str)),
    )


def unsupported_error(where: TraceLine, what: str, hint: str) -> SpecError:
    return where.error("Q1031", f"`--format etcd-raft` does not support {what}", hint)


def _joint_consensus_error(where: TraceLine) -> SpecError:
    return unsupported_error(
        where, "joint consensus", "change one server at a time, or check the lines before this one"
    )


def _read_state(event: _JsonObject) -> EtcdState:
    hard, halves = event.get_object("state"), event.get("conf", list)
    if len(halves) != 2:
        raise event.error("conf", "two arrays")
    if halves[1]:
        raise _joint_consensus_error(event.where)
    vote = hard.get("vote", str)
    return EtcdState(
        hard.get("term", int),
        None if vote == "0" else vote,
        hard.get("commit", int),
        event.get("log", int),
        _MODES[event.get_choice("role", tuple(_MODES))],
        event.check_ids("conf", halves[0]),
    )


def _read_message(message: _JsonObject, types: tuple[str, ...]) -> Message:
    kind, sender, receiver = message.get_choice("type", types), message.get("from", str), message.get("to", str)
    term, index, log_term, commit = (message.get(name, int) for name in ("term", "index", "logTerm", "commit"))
    yes = not message.get("reject", bool)
    match kind:
        case "MsgVote":
            return Message("RequestVote", sender, None, {"term": term, "last_index": index, "last_term": log_term})
        case "MsgVoteResp":
            return Message("Vote", sender, receiver, {"term": term, "granted": yes})
        case "MsgApp":
            span = {"prev_index": index, "prev_term": log_term, "last_index": index + message.get("entries", int)}
            return Message("AppendEntries", sender, receiver, {"term": term, **span, "leader_commit": commit})
        case "MsgAppResp":
            matched = index if yes else 0
            return Message("AppendReply", sender, receiver, {"term": term, "success": yes, "matched": matched})
        case "MsgHeartbeat":
            return Message("Heartbeat", sender, receiver, {"term": term, "commit": commit})
        case "MsgHeartbeatResp":
            return Message("HeartbeatReply", sender, receiver, {"term": term})
        case _:
            hint = "record a run without log compaction, or check the lines before this one"
            raise unsupported_error(message.where, "snapshots that are sent to other servers", hint)


def _is_regular(message: _JsonObject, own_end: str, node: str) -> bool:
    data = message.data
    hints = _HINTS if data["type"] == "MsgAppResp" and data["reject"] else ()
    unused = data.keys() - {"type", "term", "from", "to", *_FIELDS[data["type"]], *hints}
    return data[own_end] == node and all(data[name] in (0, "0") for name in unused)


def _read_conf_change(proposal: _JsonObject) -> tuple[str, bool]:
    """The server, and whether it becomes a voter."""
    changes = proposal.get("changes", list)
    if len(changes) > 1:
        raise _joint_consensus_error(proposal.where)
    if not changes or not isinstance(changes[0], dict):
        raise proposal.error("changes", "an array with one object")
    change = _JsonObject(proposal.where, changes[0])
    action = change.get_choice("action", ("AddNewServer", "RemoveServer", "AddLearner"))
    return change.get("nid", str), action == "AddNewServer"


@frozen
class _JsonObject:
    """A JSON object whose members are checked when they are read."""

    where: TraceLine
    data: dict[str, Json]

    def get(self, name: str, kind: type) -> Json:
        value: Json = self.data.get(name)
        if type(value) is not kind or (isinstance(value, int) and value < 0):
            raise self.error(name, _KINDS[kind])
        return value

    def get_object(self, name: str) -> _JsonObject:
        return _JsonObject(self.where, self.get(name, dict))

    def get_choice(self, name: str, values: tuple[str, ...]) -> str:
        value: str = self.get(name, str)
        if value not in values:
            raise self.error(name, f"one of {', '.join(values)}")
        return value

    def check_ids(self, name: str, value: Json) -> tuple[str, ...]:
        if not isinstance(value, list | None) or not all(isinstance(each, str) for each in value or ()):
            raise self.error(name, "an array of strings")
        return tuple(value or ())

    def error(self, name: str, expected: str) -> SpecError:
        hint = "write each `TracingEvent` as one line of JSON"
        return self.where.error(
            "Q1030", f"this line is not an event of etcd's trace: `{name}` must be {expected}", hint
        )
