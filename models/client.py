"""A client of the store. It sends one operation at a time, and repeats it until it gets an answer or gives up."""

import random
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from models.node import Effects, Envelope, Event, Propose, Receive, Start, Timeout
from models.store import ClientReply, ClientRequest, Command, Operation, Outcome, Value


@dataclass(frozen=True, slots=True)
class HistoryEvent:
    """An event of a history, as `docs/trace-format.md` describes it."""

    process: int
    type: str
    f: str
    key: str
    value: Value

    def shown(self, index: int, time: float) -> dict[str, object]:
        """The event as JSON. `time` is in milliseconds; histories use nanoseconds."""
        return {
            "index": index,
            "process": self.process,
            "type": self.type,
            "f": self.f,
            "value": [self.key, self.value],
            "time": round(time * 1e6),
        }


class Client:
    """Sends operations one after the other to the server that it considers the leader.

    After `patience` without an answer, the client gives up an operation: it may or may not have been executed. A
    session has only one command in progress, so the client then starts a new session, under a process number that is
    `stride` higher.
    """

    def __init__(
        self,
        process: int,
        stride: int,
        servers: Sequence[str],
        operations: Iterator[Operation],
        rng: random.Random,
        report: Callable[[HistoryEvent], None],
        retry: float = 250.0,
        patience: float = 2500.0,
        pause: float = 20.0,
    ) -> None:
        self.name = f"c{process}"  # its address; sessions are named after the process
        self.process, self.stride = process, stride
        self.servers = list(servers)
        self.operations = operations
        self.rng = rng
        self.report = report
        self.retry, self.patience, self.pause = retry, patience, pause
        self.server = rng.choice(self.servers)
        self.number = 0
        self.current: Operation | None = None
        self.done = False
        self.answers: list[tuple[Command, Outcome]] = []

    @property
    def acknowledged(self) -> list[Command]:
        """The commands that were reported to the client as done."""
        return [command for command, outcome in self.answers if outcome.done]

    def step(self, event: Event, now: float) -> Effects:
        effects = Effects()
        match event:
            case Start() | Timeout("next"):
                self.start_next(effects)
            case Timeout("retry") if self.current:
                self.server = self.rng.choice(self.servers)
                self.request(effects)
            case Timeout("patience") if self.current:
                self.finish("info", self.current.value, effects)
                self.process += self.stride
            case Receive(Envelope(message=ClientReply() as reply)) if self.current and reply.number == self.number:
                self.handle_reply(reply, effects)
            case Start() | Receive() | Timeout() | Propose():
                pass
        return effects

    def start_next(self, effects: Effects) -> None:
        self.current = next(self.operations, None)
        if self.current is None:
            self.done = True
            return
        self.number += 1
        value = None if self.current.f == "read" else self.current.value
        self.report(HistoryEvent(self.process, "invoke", self.current.f, self.current.key, value))
        effects.timers["patience"] = self.patience
        self.request(effects)

    def command(self) -> Command:
        assert self.current
        return Command(f"c{self.process}", self.number, self.current)

    def request(self, effects: Effects) -> None:
        effects.sent.append(Envelope("", self.name, self.server, ClientRequest(self.command().text())))
        effects.timers["retry"] = self.retry

    def handle_reply(self, reply: ClientReply, effects: Effects) -> None:
        if reply.outcome is not None:
            self.complete(reply.outcome, effects)
        elif reply.leader is not None and reply.leader != self.server:
            self.server = reply.leader
            self.request(effects)
        else:  # no leader is known: give the servers time to elect one
            effects.timers["retry"] = self.retry / 4

    def complete(self, outcome: Outcome, effects: Effects) -> None:
        command = self.command()
        self.answers.append((command, outcome))
        op = command.operation
        value = outcome.value if op.f == "read" else op.value
        self.finish("ok" if outcome.done else "fail", value, effects)

    def finish(self, kind: str, value: Value, effects: Effects) -> None:
        assert self.current
        self.report(HistoryEvent(self.process, kind, self.current.f, self.current.key, value))
        self.current = None
        effects.timers |= {"patience": None, "retry": None, "next": self.rng.uniform(0, 2 * self.pause)}
