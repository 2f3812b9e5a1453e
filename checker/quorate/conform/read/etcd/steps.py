"""The steps of the spec in the lines of one server.

A line shows the state at some point within a step, and a step can have several lines. The translation follows the state
that the lines imply. If a line shows another state, an event reports it, so that no change is left unchecked.
"""

from __future__ import annotations

from collections.abc import Iterator

from quorate.conform.read.etcd.records import EtcdState, Message, Record
from quorate.conform.read.events import Json, JsonLine

_REQUESTS = ("RequestVote", "AppendEntries", "Heartbeat")


class EtcdSteps:
    """The translation for one server, whose state after the last event is `state`."""

    def __init__(self, node: str, state: EtcdState, repeats: bool) -> None:
        self._node, self._state = node, state
        self._request: Message | None = None  # received, and not answered yet
        self._proposed = 0  # entries that are traced, but not in the log yet
        self._repeated = state.last * repeats  # the entries of `Bootstrap` that are applied a second time
        self._restarting = False
        self._campaign: Record | None = None  # a `BecomeCandidate` whose request has not been seen yet
        self._asked: Message | None = None

    def of(self, record: Record) -> Iterator[JsonLine]:
        """The events that this line completes."""
        request, self._request = self._request, None
        if self._campaign is not None:
            if _to_itself(record) and record.name.startswith("Send"):
                return
            yield self._election(self._campaign, record)
        if record.name not in ("Replicate", "ChangeConf"):
            self._proposed = 0
        if record.name == "InitState" or self._restarting:
            yield from self._restart(record)
        elif request is not None and record.name == "BecomeFollower" and self._converts(request, record.state):
            self._request = request
        elif record.message is not None and _is_reply(record):
            yield self._answer(record, request, record.message)
        elif record.name in ("BecomeFollower", "BecomeCandidate", "BecomeLeader", "Commit"):
            yield from self._after(record)
        else:
            yield from self._catch_up(record, record.state._replace(last=record.state.last + self._proposed))
            yield from self._before(record)

    def end(self) -> Iterator[JsonLine]:
        """The event that waits for a further line when the log ends."""
        if self._campaign is not None:
            yield self._election(self._campaign, self._campaign)

    def _emit(self, record: Record, action: str | None, state: EtcdState, **members: Json) -> JsonLine:
        self._state = state
        return record.where, {"node": self._node, "action": action, "is": state.as_json(), **members}

    def _catch_up(self, record: Record, state: EtcdState) -> Iterator[JsonLine]:
        """A change without a line of its own. The only valid one is to become a follower, as a pre-candidate does."""
        if state != self._state:
            yield self._emit(record, "step_down", state, args={"t": state.term})

    def _converts(self, request: Message, state: EtcdState) -> bool:
        """Whether the handler of the request has made the server a follower."""
        return bool(request.fields["term"] == state.term) and state.last == self._state.last

    def _restart(self, record: Record) -> Iterator[JsonLine]:
        """The events of a restart: it loads the snapshot's configuration, then the rest, and becomes a follower."""
        self._restarting, self._repeated = record.name in ("InitState", "ApplyConfChange"), 0
        if self._restarting:
            return
        yield self._emit(record, "crash", record.state._replace(members=()))
        if record.state.members:
            yield self._emit(record, "restore_members", record.state)
        yield from self.of(record)

    def _election(self, campaign: Record, following: Record) -> JsonLine:
        """The event of an election. The spec sends one request to all, and etcd one to each other member, if any."""
        self._campaign = None
        self._asked = following.message if following.name == "SendRequestVoteRequest" else None
        request = self._asked or Message("RequestVote", self._node, None, {"term": campaign.state.term})
        return self._emit(campaign, "start_election", campaign.state, sent=[request.as_json()])

    def _answer(self, record: Record, request: Message | None, reply: Message) -> JsonLine:
        """The event of a reply. A request without one has been ignored, which is the same as a lost message."""
        state = record.state
        if reply.type == "Vote" and reply.fields["granted"]:
            state = state._replace(voted_for=reply.receiver)  # the line is written before the vote is stored
        sent = [] if reply.type == "HeartbeatReply" else [reply.as_json()]
        if request is None:
            return self._emit(record, None, state, received="a request for this reply", sent=sent)
        return self._emit(record, f"on {request.type}", state, received=request.id, sent=sent)

    def _after(self, record: Record) -> Iterator[JsonLine]:
        """The events of a line that shows the state after its step."""
        state = record.state
        if record.name == "BecomeCandidate":
            self._campaign = record
        elif record.name == "BecomeLeader":
            yield self._emit(record, "become_leader", state)
        elif record.name == "Commit" and state.commit != self._state.commit:
            yield self._emit(record, "advance_commit", state, args={"n": state.commit})
        else:
            yield from self._catch_up(record, state)

    def _before(self, record: Record) -> Iterator[JsonLine]:
        """The events of a line that shows the state before its step."""
        if record.name in ("Replicate", "ChangeConf"):
            yield self._proposal(record)
        elif record.name == "ApplyConfChange":
            if self._repeated and record.members == self._state.members:
                self._repeated -= 1
            else:
                yield self._emit(record, "apply_change", self._state._replace(members=record.members))
        elif record.message is not None and not _to_itself(record):
            yield from (self._send if record.name.startswith("Send") else self._receive)(record, record.message)

    def _proposal(self, record: Record) -> JsonLine:
        self._proposed += 1
        state = self._state._replace(last=self._state.last + 1)
        if record.change is None:
            return self._emit(record, "client_request", state, args={"v": "command"})
        server, voter = record.change
        return self._emit(record, "change_membership", state, args={"s": server, "voter": voter})

    def _send(self, record: Record, message: Message) -> Iterator[JsonLine]:
        fields, sent = message.fields, [message.as_json()]
        if message.type == "AppendEntries":
            args = {"s": message.receiver, "from_index": fields["prev_index"], "to_index": fields["last_index"]}
            yield self._emit(record, "send_entries", self._state, args=args, sent=sent)
        elif message.type == "Heartbeat":
            args = {"s": message.receiver, "n": fields["commit"]}
            yield self._emit(record, "send_heartbeat", self._state, args=args, sent=sent)
        elif message != self._asked:
            yield self._emit(record, "start_election", self._state, sent=sent)

    def _receive(self, record: Record, message: Message) -> Iterator[JsonLine]:
        if message.type in _REQUESTS:
            self._request = message
        elif message.type != "HeartbeatReply":
            state, term = self._state, message.fields["term"]
            if term > state.term:
                state = state._replace(term=term, voted_for=None, mode="follower")
            yield self._emit(record, f"on {message.type}", state, received=message.id)


def _to_itself(record: Record) -> bool:
    """Whether a server replies to itself, once its vote or entry is on disk. In the spec, that is part of the step."""
    message = record.message
    return message is not None and record.name.endswith("Response") and message.sender == message.receiver


def _is_reply(record: Record) -> bool:
    return record.name.startswith("Send") and record.name.endswith("Response") and not _to_itself(record)
