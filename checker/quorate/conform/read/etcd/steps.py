"""The steps of the spec in the lines of one server.

A line shows the state at some point within a step, and a step can have several lines. The translation follows the state
that the lines imply. If a line shows another state, an event reports it.

A line counts as checked (`_mark_checked`) only if it becomes an event, or if it is one of these and agrees with the
events:

* `Ready`, or an `InitState`, `BecomeFollower` or leader's `Commit` that changes nothing;
* the receipt of a request, and the `BecomeFollower` that it causes, if the reply follows;
* a candidate's request to each member, and the receipt of a reply to a heartbeat;
* a server's own vote or acknowledgement, and its receipt;
* the second application of an entry of `Bootstrap`;
* the lines of a restart before the one that shows the loaded state.
"""

from collections.abc import Container, Iterator

from quorate.conform.read.etcd.records import EtcdState, Message, Record
from quorate.conform.read.events import Json, JsonLine

_REQUESTS = ("RequestVote", "AppendEntries", "Heartbeat")


class EtcdSteps:
    """The translation for one server, whose state after the last event is `state`.

    `posted` has the id and receiver of each request for votes and each reply to a heartbeat that any server has sent.
    """

    def __init__(self, node: str, state: EtcdState, repeats: bool, posted: Container[tuple[str, str | None]]) -> None:
        self.unchecked: dict[int, Record] = {}  # by line
        self._node, self._state, self._posted = node, state, posted
        self._handling: list[Record] = []  # the receipt of a request that has no reply yet, and its `BecomeFollower`
        self._loading: list[Record] = []  # the lines of a restart so far
        self._proposed = 0  # entries that are traced, but not in the log yet
        self._repeated = state.last * repeats  # the entries of `Bootstrap` that are applied a second time
        self._campaign: Record | None = None  # a `BecomeCandidate` whose request has not been seen yet
        self._asked: Message | None = None
        self._own: set[str] = set()  # the ids of its replies to itself that have not arrived yet

    def translate_record(self, record: Record) -> Iterator[JsonLine]:
        """The events that this line completes."""
        self.unchecked[record.where.line] = record
        if self._campaign is not None:
            if record.message and _is_self_reply(record) and record.is_send and record.state == self._campaign.state:
                self._check_self_reply(record, record.message)
                return
            yield self._election_event(self._campaign, record)
        if record.name not in ("Replicate", "ChangeConf"):
            self._proposed = 0
        if self._is_request_step_down(record):
            self._handling.append(record)
            return
        if not _is_reply(record):
            yield from self._flush_unanswered()
        if record.is_loading(bool(self._loading)):
            self._loading.append(record)
            return
        if record.name == "InitState" or self._loading:
            yield from self._restart_events(record)
        if record.message is not None and _is_reply(record):
            yield self._reply_event(record, record.message)
        elif record.name in ("InitState", "Ready", "BecomeFollower", "BecomeCandidate", "BecomeLeader", "Commit"):
            yield from self._post_state_events(record)
        else:
            yield from self._catch_up(record, record.state._replace(last=record.state.last + self._proposed))
            yield from self._pre_state_events(record)

    def flush(self) -> Iterator[JsonLine]:
        """The events that wait for a further line when the log ends."""
        yield from self._flush_unanswered()
        if self._campaign is not None:
            yield self._election_event(self._campaign, self._campaign)

    def _mark_checked(self, record: Record, agrees: bool = True) -> None:
        """Count a line as checked. Its state must be part of an event, or have been compared with one."""
        if agrees and record.is_regular:
            del self.unchecked[record.where.line]

    def _event(self, record: Record, action: str | None, state: EtcdState, **members: Json) -> JsonLine:
        self._state = state
        return record.where, {"node": self._node, "action": action, "is": state.as_json(), **members}

    def _checked_event(self, record: Record, action: str, state: EtcdState, **members: Json) -> JsonLine:
        """An event that covers the whole line."""
        self._mark_checked(record)
        return self._event(record, action, state, **members)

    def _catch_up(self, record: Record, state: EtcdState) -> Iterator[JsonLine]:
        """A change without a line of its own. The only valid one is to become a follower, as a pre-candidate does."""
        if state != self._state:
            yield self._event(record, "step_down", state, args={"t": state.term})

    def _is_request_step_down(self, record: Record) -> bool:
        """Whether the line shows how the handler of the request begins: the server follows in the request's term."""
        request = self._handling[0].message if len(self._handling) == 1 else None
        if request is None or record.name != "BecomeFollower":
            return False
        state = self._state.advance_to_term(request.fields["term"])
        if request.type != "RequestVote":
            state = state._replace(mode="follower")
        return record.state == state and (state.term, state.mode) == (request.fields["term"], "follower")

    def _flush_unanswered(self) -> Iterator[JsonLine]:
        """A request without a reply is not a step, so it stays unchecked. Its `BecomeFollower` is a step of its own."""
        handling, self._handling = self._handling, []
        for record in handling[1:]:
            yield from self._post_state_events(record)

    def _restart_events(self, loaded: Record) -> Iterator[JsonLine]:
        """The events of a restart. It opens the log, loads the snapshot's configuration, and then the rest."""
        state, opened = loaded.state, None
        for record in self._loading:
            if record.name == "InitState":
                opened, snapshot = record.state, state.commit if state.members else 0
                self._mark_checked(record, opened.last == state.last and opened.commit <= snapshot)
            else:
                self._mark_checked(record, record.state == opened and record.members == state.members)
        self._loading, self._repeated, self._own = [], 0, set()
        yield self._event(loaded, "crash", state._replace(members=()))
        if state.members:
            yield self._event(loaded, "restore_members", state)

    def _election_event(self, campaign: Record, following: Record) -> JsonLine:
        """The event of an election. The spec sends one request to all, and etcd one to each other member, if any."""
        self._campaign = None
        self._asked = following.message if following.name == "SendRequestVoteRequest" else None
        request = self._asked or Message("RequestVote", self._node, None, {"term": campaign.state.term})
        return self._checked_event(campaign, "start_election", campaign.state, sent=[request.as_json()])

    def _reply_event(self, record: Record, reply: Message) -> JsonLine:
        """The event of a request and its reply."""
        handling, self._handling = self._handling, []
        state, request = record.state, handling[0].message if handling else None
        sent = [] if reply.type == "HeartbeatReply" else [reply.as_json()]
        if request is None:
            return self._event(record, None, state, received="a request for this reply", sent=sent)
        if (
            reply.type == "Vote"
            and reply.fields["granted"]
            and state == self._state.advance_to_term(request.fields["term"])
        ):
            state = state._replace(voted_for=reply.receiver)  # the line is written before the vote is stored
        self._mark_checked(handling[0], request.type != "RequestVote" or (request.id, self._node) in self._posted)
        for each in handling[1:]:
            self._mark_checked(each)
        self._mark_checked(record, bool(sent) or (reply.receiver, reply.fields["term"]) == (request.sender, state.term))
        return self._event(record, f"on {request.type}", state, received=request.id, sent=sent)

    def _post_state_events(self, record: Record) -> Iterator[JsonLine]:
        """The events of a line that shows the state after its step, if it has one."""
        state = record.state
        if record.name == "BecomeCandidate":
            self._campaign = record
        elif record.name == "BecomeLeader":
            yield self._checked_event(record, "become_leader", state)
        elif record.name == "Commit" and (state != self._state or state.mode != "leader"):
            yield self._checked_event(record, "advance_commit", state, args={"n": state.commit})
        elif state != self._state or (record.name == "BecomeFollower" and state.mode != "follower"):
            yield self._checked_event(record, "step_down", state, args={"t": state.term})
        else:
            self._mark_checked(record)

    def _pre_state_events(self, record: Record) -> Iterator[JsonLine]:
        """The events of a line that shows the state before its step."""
        if record.name in ("Replicate", "ChangeConf"):
            yield self._proposal_event(record)
        elif record.name == "ApplyConfChange":
            if self._repeated and record.members == self._state.members:
                self._repeated -= 1
                self._mark_checked(record)
            else:
                yield self._checked_event(record, "apply_change", self._state._replace(members=record.members))
        elif record.message is not None and _is_self_reply(record):
            self._check_self_reply(record, record.message)
        elif record.message is not None:
            yield from (self._send_events if record.is_send else self._receive_events)(record, record.message)

    def _proposal_event(self, record: Record) -> JsonLine:
        self._proposed += 1
        state = self._state._replace(last=self._state.last + 1)
        if record.change is None:
            return self._checked_event(record, "client_request", state, args={"v": "command"})
        server, voter = record.change
        return self._checked_event(record, "change_membership", state, args={"s": server, "voter": voter})

    def _check_self_reply(self, record: Record, reply: Message) -> None:
        state = record.state
        if not record.is_send:
            self._mark_checked(record, reply.id in self._own)
            self._own.discard(reply.id)
            return
        allowed = {
            "candidate": ("Vote", {"term": state.term, "granted": True}),
            "leader": ("AppendReply", {"term": state.term, "success": True, "matched": state.last}),
        }
        self._mark_checked(record, (reply.type, reply.fields) == allowed.get(state.mode))
        self._own.add(reply.id)

    def _send_events(self, record: Record, message: Message) -> Iterator[JsonLine]:
        state, fields, sent = self._state, message.fields, [message.as_json()]
        if message.type == "AppendEntries":
            args = {"s": message.receiver, "from_index": fields["prev_index"], "to_index": fields["last_index"]}
            yield self._checked_event(record, "send_entries", state, args=args, sent=sent)
        elif message.type == "Heartbeat":
            args = {"s": message.receiver, "n": fields["commit"]}
            yield self._checked_event(record, "send_heartbeat", state, args=args, sent=sent)
        elif message == self._asked and (state.mode, state.term) == ("candidate", fields["term"]):
            self._mark_checked(record, record.to in state.members and record.to != self._node)
        else:
            yield self._checked_event(record, "start_election", state, sent=sent)

    def _receive_events(self, record: Record, message: Message) -> Iterator[JsonLine]:
        term = message.fields["term"]
        if message.type in _REQUESTS:
            self._handling = [record]
        elif message.type == "HeartbeatReply":
            self._mark_checked(record, (message.id, self._node) in self._posted and term <= self._state.term)
        else:
            yield self._checked_event(
                record, f"on {message.type}", self._state.advance_to_term(term), received=message.id
            )


def _is_self_reply(record: Record) -> bool:
    """Whether a server replies to itself, once its vote or entry is on disk. In the spec, that is part of the step."""
    message = record.message
    return message is not None and record.name.endswith("Response") and message.sender == message.receiver


def _is_reply(record: Record) -> bool:
    return record.is_send and record.name.endswith("Response") and not _is_self_reply(record)
