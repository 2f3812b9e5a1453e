"""Multi-Paxos, as in `specs/multi_paxos.spec`: a replicated log in which Paxos chooses the command of each slot.

After Lamport, "The Part-Time Parliament" (1998), section 3, and "Paxos Made Simple" (2001), section 3. Each server is
an acceptor and a learner. If it does not hear from a leader, it also becomes a proposer and tries to lead. The first
half of the class has the steps of the spec; the second half decides when to take them. A new leader proposes all slots
again, which is simple, but slow for long logs.
"""

import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar

from models.node import Envelope, Message, Node, action, handler
from models.raft import NOOP, Timing


@dataclass(frozen=True, slots=True)
class Vote:
    ballot: int
    command: str


# In the spec, each ballot has a node of its own, its leader. That node sends `Prepare` and `Accept`, and receives the
# answers.


@dataclass(frozen=True, slots=True)
class Prepare(Message):
    ballot: int

    def shown(self) -> dict[str, object]:
        return {}


@dataclass(frozen=True, slots=True)
class Promise(Message):
    ballot: int
    votes: dict[int, Vote]

    def shown(self) -> dict[str, object]:
        return {"votes": self.votes}

    def shown_to(self, to: str | None) -> int:
        return self.ballot


@dataclass(frozen=True, slots=True)
class Accept(Message):
    ballot: int
    slot: int
    command: str

    def shown(self) -> dict[str, object]:
        return {"slot": self.slot, "command": self.command}


@dataclass(frozen=True, slots=True)
class Accepted(Message):
    ballot: int
    slot: int
    command: str

    def shown(self) -> dict[str, object]:
        return {"slot": self.slot, "command": self.command}

    def shown_to(self, to: str | None) -> int:
        return self.ballot


# These messages are not in the spec. They report chosen commands and the presence of a leader.


@dataclass(frozen=True, slots=True)
class Heartbeat(Message):
    """A heartbeat of the leader, with the number of chosen slots."""

    ballot: int
    chosen: int


@dataclass(frozen=True, slots=True)
class Behind(Message):
    """A report that the sender knows only this number of chosen slots."""

    chosen: int


@dataclass(frozen=True, slots=True)
class Chosen(Message):
    """The commands chosen for the slots from `first` on."""

    first: int
    commands: tuple[str, ...]


class Server(Node):
    DURABLE: ClassVar[dict[str, Any]] = {"promised": int | None, "votes": dict[int, Vote], "chosen": tuple[str, ...]}
    SHOWN = ("promised", "votes", "heard", "latest", "leads", "proposed")
    COUNTED = (Accepted,)

    def __init__(
        self,
        name: str,
        members: Iterable[str],
        rng: random.Random,
        boot: int = 0,
        recording: bool = False,
        timing: Timing | None = None,
    ) -> None:
        super().__init__(name, rng, boot, recording)
        self.members = tuple(members)
        self.timing = timing or Timing()
        # State of the acceptor.
        self.promised: int | None = None
        self.votes: dict[int, Vote] = {}
        # State of the learner.
        self.chosen: tuple[str, ...] = ()
        self.learned: dict[int, str] = {}  # later slots, while an earlier one is unknown
        self.delivered = 0
        # State of the leader or candidate of `ballot`.
        self.ballot: int | None = None
        self.heard: frozenset[str] = frozenset()  # the servers whose promises it has
        self.latest: dict[int, Vote] = {}  # the latest votes that the promises report
        self.leads = False
        self.proposed_slots: frozenset[int] = frozenset()
        self.proposals: dict[int, Envelope] = {}
        self.accepted: dict[int, frozenset[str]] = {}

    # --- the steps of the spec --------------------------------------------------------------------

    @handler
    def on_prepare(self, m: Prepare, sender: str) -> None:
        self.promised = m.ballot
        self.send(Promise(m.ballot, self.votes))

    @handler
    def on_accept(self, m: Accept, sender: str) -> None:
        self.promised = m.ballot
        self.votes = {**self.votes, m.slot: Vote(m.ballot, m.command)}
        self.send(Accepted(m.ballot, m.slot, m.command))

    @action
    def prepare(self) -> None:
        self.send(Prepare(self.own_ballot()))

    @handler
    def on_promise(self, m: Promise, sender: str) -> None:
        self.heard = self.heard | {sender}
        self.latest = self.later_votes(self.latest, m.votes)
        self.leads = self.is_quorum(self.heard)

    @action
    def propose_again(self, s: int) -> None:
        self.propose_in(s, self.latest[s].command)

    @action
    def fill_gap(self, s: int) -> None:
        self.propose_in(s, NOOP)

    @action
    def propose(self, s: int, c: str) -> None:
        self.propose_in(s, c)

    def propose_in(self, s: int, c: str) -> None:
        self.proposed_slots = self.proposed_slots | {s}
        self.proposals[s] = self.send(Accept(self.own_ballot(), s, c))

    def later_votes(self, mine: dict[int, Vote], others: dict[int, Vote]) -> dict[int, Vote]:
        """Return the later of the two votes for each slot."""
        later = {s: vote for s, vote in others.items() if s not in mine or mine[s].ballot < vote.ballot}
        return {**mine, **later}

    def actor(self, step: str) -> str | int:
        return self.name if step in ("on Prepare", "on Accept") else self.own_ballot()

    def may_promise(self, ballot: int) -> bool:
        return self.promised is None or self.promised < ballot

    def may_vote(self, ballot: int) -> bool:
        return self.promised is None or self.promised <= ballot

    # --- when to take them ------------------------------------------------------------------------

    def started(self) -> None:
        self.await_leader()
        self.deliver()

    def timed_out(self, timer: str) -> None:
        if timer == "leader":
            self.try_to_lead()
        elif timer == "heartbeat" and self.is_leader():
            self.send_heartbeats()

    def received(self, message: Message, sender: str) -> None:
        match message:
            case Prepare(ballot) if self.may_promise(ballot):
                self.step_down_for(ballot)
                self.on_prepare(message, sender)
            case Accept(ballot) if self.may_vote(ballot):
                self.step_down_for(ballot)
                self.on_accept(message, sender)
            case Promise(ballot) if ballot == self.ballot and not self.is_leader():
                self.on_promise(message, sender)
                if self.leads:
                    self.start_leading()
            case Accepted(ballot, slot, command) if ballot == self.ballot:
                self.accepted[slot] = self.accepted.get(slot, frozenset()) | {sender}
                if self.is_quorum(self.accepted[slot]):
                    self.choose(slot, command)
            case Heartbeat(ballot, chosen) if self.may_vote(ballot):
                self.step_down_for(ballot)
                self.leader = sender
                if chosen > len(self.chosen):
                    self.send(Behind(len(self.chosen)), sender)
            case Behind(chosen):
                self.send(Chosen(chosen, self.chosen[chosen : chosen + self.timing.batch]), sender)
            case Chosen(first, commands):
                self.learn(first, commands)
            case _:
                pass

    def proposed(self, value: str, change: str | None) -> None:
        if self.is_leader():
            self.propose(len(self.proposals), value)
            self.receive_own(self.proposals[len(self.proposals) - 1])

    def try_to_lead(self) -> None:
        """Try to lead: start a new ballot, above all ballots known."""
        count, mine = len(self.members), self.members.index(self.name)
        self.ballot = (max(self.promised or 0, self.ballot or 0) // count + 1) * count + mine
        self.leader = None
        self.heard, self.latest, self.leads, self.proposed_slots = frozenset(), {}, False, frozenset()
        self.proposals, self.accepted = {}, {}
        self.await_leader()
        self.prepare()
        self.receive_own(self.effects.sent[-1])

    def start_leading(self) -> None:
        self.leader = self.name
        self.set_timer("leader", None)
        for slot in range(max(self.latest, default=-1) + 1):
            if slot in self.latest:
                self.propose_again(slot)
            else:
                self.fill_gap(slot)
            self.receive_own(self.proposals[slot])
        self.send_heartbeats()

    def receive_own(self, envelope: Envelope) -> None:
        """Process a message to itself, and its own answer, at once, since a server is also an acceptor."""
        first = len(self.effects.sent)
        self.receive(envelope)
        for answer in self.effects.sent[first:]:
            if isinstance(answer.message, Promise | Accepted):
                self.receive(answer)

    def send_heartbeats(self) -> None:
        """Send a heartbeat, and repeat the proposals that are not chosen yet, as identical messages."""
        self.send(Heartbeat(self.own_ballot(), len(self.chosen)))
        for slot, envelope in self.proposals.items():
            if slot >= len(self.chosen) or not self.is_quorum(self.accepted.get(slot, ())):
                self.effects.sent.append(envelope)
        self.set_timer("heartbeat", self.timing.heartbeat)

    def choose(self, slot: int, command: str) -> None:
        known = len(self.chosen)
        self.learn(slot, (command,))
        if len(self.chosen) > known:
            self.send(Chosen(known, self.chosen[known:]))

    def learn(self, first: int, commands: tuple[str, ...]) -> None:
        for slot, command in enumerate(commands, first):
            if slot >= len(self.chosen):
                self.learned[slot] = command
        while len(self.chosen) in self.learned:
            self.chosen = (*self.chosen, self.learned.pop(len(self.chosen)))
        self.deliver()

    def deliver(self) -> None:
        for slot in range(self.delivered, len(self.chosen)):
            self.effects.delivered.append((slot, self.chosen[slot]))
        self.delivered = len(self.chosen)

    # --- helpers ----------------------------------------------------------------------------------

    def is_leader(self) -> bool:
        return self.ballot is not None and self.leads

    def own_ballot(self) -> int:
        """Return the ballot that the server leads or tries to lead."""
        assert self.ballot is not None
        return self.ballot

    def state(self) -> dict[str, object]:
        named = {name: getattr(self, name) for name in self.SHOWN if name != "proposed"}
        return {**named, "proposed": self.proposed_slots}

    def step_down_for(self, ballot: int) -> None:
        """After a message with a higher ballot, stop leading, and wait before the next attempt to lead."""
        if ballot != self.ballot:
            if self.ballot is not None and self.ballot < ballot:
                self.ballot = None
            if self.leader == self.name:
                self.leader = None
                self.set_timer("heartbeat", None)
            self.await_leader()

    def await_leader(self) -> None:
        self.set_timer("leader", self.rng.uniform(self.timing.election, 2 * self.timing.election))

    def is_quorum(self, servers: Iterable[str]) -> bool:
        return 2 * len(set(servers).intersection(self.members)) > len(self.members)

    def owner(self, ballot: int) -> str:
        return self.members[ballot % len(self.members)]

    def receivers(self, message: Message) -> Sequence[str]:
        """Answers go only to the leader of the ballot, although the spec sends them to all."""
        match message:
            case Promise(ballot) | Accepted(ballot):
                return [self.owner(ballot)]
            case _:
                return self.members
