"""`python -m models.lock_step PROTOCOL`: one node under `quorate test`, which gives it its messages and its clock.

The node prints its steps as trace events, with its state. It serves the clients of the workload `lin-kv`.
"""

import json
import os
import random
import sys
from pathlib import Path

from models import trace
from models.codec import decode_envelope, encode_envelope
from models.disk import Journal
from models.node import Envelope, Event, Receive, Start, Timeout
from models.plan import Features, Plan
from models.protocols import PROTOCOLS, Protocol
from models.store import ClientReply, ClientRequest, Command, Operation, Outcome
from models.trace import Json

UNAVAILABLE, NO_SUCH_KEY, OTHER_VALUE = 11, 20, 22  # Maelstrom's error codes


class LockStepHost:
    """Passes inputs to a machine, and prints its effects. `init` is the body of the first input."""

    def __init__(self, protocol: Protocol, init: Json, now: float) -> None:
        self.name: str = init["node_id"]
        self.now = now
        self.messages = protocol.messages
        self.timers: dict[str, float] = {}  # when each expires, in seconds
        self.requests: dict[str, str] = {}  # the type of each client's request

        plan = Plan(protocol.name, seed=0, nodes=len(init["roles"][protocol.sort]))
        if set(plan.names) != set(init["node_ids"]):
            sys.exit(f"the nodes must have the names {','.join(plan.names)}; give them with `--nodes`")
        directory = Path(os.environ["QUORATE_DATA"])
        boots = directory / "boots"
        boot = int(boots.read_text(encoding="ascii")) + 1 if boots.exists() else 0
        boots.write_text(str(boot), encoding="ascii")

        self.machine = protocol.build(self.name, plan, random.Random(os.environ["QUORATE_SEED"]), boot, True)
        self.journal = Journal(directory / "journal", self.machine.node.DURABLE, sync=False)
        self.machine.restore(self.journal.read())
        if boot:
            state = self.machine.node.state()
            restored = {name: trace.shown(state[name]) for name in protocol.complete(Features())}
            print(trace.line({"event": {"action": "restart", "is": restored}}))
        self.pass_event(Start())

    def receive(self, sender: str, body: Json) -> None:
        match body["type"]:
            case kind if kind in self.messages:
                self.pass_event(Receive(decode_envelope(body, self.messages)))
            case "disconnected":
                self.machine.node.disconnected(body["node"])
            case "read" | "write" | "cas" as f:
                self.requests[sender] = f
                value = (body["from"], body["to"]) if f == "cas" else body.get("value")
                command = Command(sender, body["msg_id"], Operation(f, str(body["key"]), value))
                self.pass_event(Receive(Envelope("", sender, self.name, ClientRequest(command.text()))))

    def advance_clock(self, now: float) -> None:
        self.now = now
        while due := [timer for timer, time in self.timers.items() if time <= now]:
            del self.timers[due[0]]
            self.pass_event(Timeout(due[0]))

    def pass_event(self, event: Event) -> None:
        effects = self.machine.step(event, 1000 * self.now)
        if effects.write:
            self.journal.write(self.machine.durable(), traced=0)
        for step in effects.steps:
            print(trace.line({"event": {"sent": [], **trace.event(step), "time": self.now}}))
        for envelope in effects.sent:
            self.post(envelope)
        for timer, delay in effects.timers.items():
            self.timers.pop(timer, None)
            if delay is not None:
                self.timers[timer] = self.now + delay / 1000

    def post(self, envelope: Envelope) -> None:
        message = envelope.message
        for to in [envelope.to] if envelope.to else self.machine.node.receivers(message):
            if isinstance(message, ClientReply):
                body = _reply(self.requests.pop(to), message.outcome) | {"in_reply_to": message.number}
            else:
                body = encode_envelope(envelope)
            if to != self.name:
                print(trace.line({"src": self.name, "dest": to, "body": body}))


def _reply(f: str, outcome: Outcome | None) -> Json:
    if outcome is None:
        return {"type": "error", "code": UNAVAILABLE}
    if outcome.value is None:
        return {"type": "error", "code": NO_SUCH_KEY}
    return {"type": f"{f}_ok", "value": outcome.value} if outcome.done else {"type": "error", "code": OTHER_VALUE}


def serve(protocol: Protocol) -> None:
    """Answer the inputs until they end."""
    host = None
    for line in map(json.loads, sys.stdin):
        print(trace.line({"event": {"sent": []}}))  # without an event, Quorate would derive one from the messages
        host = host or LockStepHost(protocol, line["body"], line["now"])
        host.advance_clock(line["now"])
        if "body" in line:
            host.receive(line["src"], line["body"])
        print(trace.line({"idle": min(host.timers.values(), default=None)}), flush=True)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["paxos" | "raft" | "zab" as name]:
            serve(PROTOCOLS[name])
        case _:
            sys.exit("usage: quorate test SPEC [options] -- python -m models.lock_step paxos|raft|zab")
