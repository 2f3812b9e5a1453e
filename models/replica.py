"""A server of the replicated store: a node that agrees on commands, and the store that executes them."""

from collections.abc import Mapping
from typing import Any

from models.node import Effects, Envelope, Event, Node, Propose, Receive
from models.raft_extended import ExtendedServer
from models.store import ClientReply, ClientRequest, Command, Outcome, Store


class Replica:
    """Serves clients.

    With `local_reads`, a server answers reads at once from its own state. It then answers even during a partition, but
    the answer may be outdated: it is the available variant of the CAP theorem. Otherwise reads go through the log, like
    writes.
    """

    def __init__(self, node: Node, local_reads: bool = False) -> None:
        self.node = node
        self.local_reads = local_reads
        self.store = Store()
        self.waiting: dict[tuple[str, int], str] = {}  # the clients that wait for the result of a command
        if isinstance(node, ExtendedServer):
            node.capture = lambda: self.store.snapshot()

    @property
    def name(self) -> str:
        return self.node.name

    def durable(self) -> dict[str, Any]:
        return self.node.durable()

    def restore(self, durable: Mapping[str, Any]) -> None:
        self.node.restore(durable)

    def step(self, event: Event, now: float) -> Effects:
        """Process an event, as in `Node`, and answer clients."""
        match event:
            case Receive(Envelope(sender=client, message=ClientRequest(text))):
                effects = self.serve(client, Command.parse(text), now)
            case _:
                effects = self.node.step(event, now)
        self.apply(effects)
        return effects

    def serve(self, client: str, command: Command, now: float) -> Effects:
        if self.local_reads and command.operation.f == "read":
            return self.answer(client, command, Outcome(True, self.store.data.get(command.operation.key)))
        if self.node.primary != self.name or not self.takes(command):
            return self.answer(client, command, None)
        key = (command.client, command.number)
        if key in self.waiting:
            return Effects()  # already in progress
        self.waiting[key] = client
        return self.node.step(Propose(command.text(), self.change(command)), now)

    def takes(self, command: Command) -> bool:
        """Whether the command can start. Only one membership change is possible at a time, if the protocol supports
        changes."""
        if command.operation.f not in ("join", "leave"):
            return True
        if not isinstance(self.node, ExtendedServer):
            return False
        change = self.change(command)
        return change is None or (self.node.may_change() and self.node.members != (change,))

    def change(self, command: Command) -> str | None:
        """Return the server that the command adds or removes, or None if the command has no effect or is not a
        change."""
        member = isinstance(self.node, ExtendedServer) and command.operation.key in self.node.members
        match command.operation.f:
            case "join" if not member:
                return command.operation.key
            case "leave" if member:
                return command.operation.key
            case _:
                return None

    def answer(self, client: str, command: Command, outcome: Outcome | None) -> Effects:
        effects = Effects()
        effects.sent.append(self.reply(client, command.number, outcome))
        return effects

    def reply(self, client: str, number: int, outcome: Outcome | None) -> Envelope:
        leader = None if self.node.primary == self.name else self.node.primary
        return Envelope("", self.name, client, ClientReply(number, outcome, leader))

    def apply(self, effects: Effects) -> None:
        """Apply the delivered commands, and answer the clients that wait for them."""
        if effects.restored is not None:
            self.store = Store.of(effects.restored)
        for _, value in effects.delivered:
            if not value:
                continue  # the empty first entry of a leader
            command = Command.parse(value)
            outcome = self.store.apply(command)
            client = self.waiting.pop((command.client, command.number), None)
            if client is not None and outcome is not None:
                effects.sent.append(self.reply(client, command.number, outcome))
        if self.node.primary != self.name:
            self.waiting.clear()  # clients will repeat their requests
