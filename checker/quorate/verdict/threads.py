"""What a run says about processes: their threads, their calls, and the places at which they pause."""

from typing import Literal

from quorate.support.frozen import frozen
from quorate.verdict.values import RecordValue, ShownValue, show

type NamedValues = tuple[tuple[str, ShownValue], ...]


@frozen
class Thread:
    """The thread that a node runs for a process, with the values of the parameters of that process."""

    role: str
    node: str
    process: str
    arguments: tuple[tuple[str, ShownValue], ...] = ()

    @property
    def short_name(self) -> str:
        """The name without the node, such as `handle(t0)`."""
        values = ", ".join(show(value) for _, value in self.arguments)
        return f"{self.process}({values})" if values else self.process

    @property
    def name(self) -> str:
        return f"{self.node} {self.short_name}"


@frozen
class Request:
    """A call of a procedure, which is global if it has no `role`. Once it has run, it has no callee and arguments."""

    procedure: str
    role: str | None = None
    callee: str | None = None
    arguments: tuple[tuple[str, ShownValue], ...] | None = None

    @property
    def qualified(self) -> str:
        return self.procedure if self.role is None else f"{self.role}.{self.procedure}"


@frozen
class LateRequest:
    """A request that can still run after its thread has given up. It is in transit as this `message`."""

    thread: Thread
    request: Request
    message: RecordValue


@frozen
class ProcessEvent:
    """The meaning of a step for processes. `name` is its row among the counts of actions.

    A `late` request runs, and a `lost` one is dropped; neither has a thread. A `fault` is a crash or stop between the
    steps of a node's threads. The other kinds are steps of a `thread`, which begin in a `line`.

    `result` has one value if it is known. A `timeout` says whether the procedure `has_run`, and else whether it
    `may_run` later; the latter is None if that makes no difference. `choices` are the values that the step picks.
    `late` has the requests that the step leaves in transit.
    """

    kind: Literal["start", "procedure", "reply", "resume", "timeout", "late", "lost", "fault"]
    name: str
    thread: Thread | None = None
    line: int | None = None
    request: Request | None = None
    result: tuple[ShownValue, ...] = ()
    has_run: bool = False
    may_run: bool | None = None
    choices: tuple[tuple[str, ShownValue], ...] = ()
    late: tuple[LateRequest, ...] = ()


@frozen
class Pause:
    """The meaning of one `value` of the variable that holds the positions of threads.

    A lemma writes `name` or `label` after `is`. A call is `done` once its procedure has run. `text` is the code in the
    `line`, and `live` has the variables of the locals that are set there.
    """

    value: str
    kind: Literal["idle", "wait", "call", "done"]
    name: str
    label: str | None
    line: int
    text: str
    live: tuple[str, ...] = ()


@frozen
class ThreadData:
    """What a variable holds for each thread of a process. It has `depth` levels of maps, the first for the nodes.

    That is the `position`, which has the `pauses` as its values, a `local`, or a `variable` that the process declares.
    A lemma writes the `name` of the latter two after the thread.
    """

    kind: Literal["position", "local", "variable"]
    process: str
    depth: int
    name: str = ""
    pauses: tuple[Pause, ...] = ()
