"""The description of processes, for tools that show, match or prove their steps.

Elaboration has translated a process to ordinary variables, actions and messages, which have its whole meaning. These
tables only say which part of the source each of them stands for.
"""

from dataclasses import field
from typing import Literal

from quorate.language.ir.expressions import Binder, Expr, Type
from quorate.source import Span
from quorate.support.frozen import frozen

IDLE = 0
"""The position of a thread that has not started, or has ended."""

type FieldKind = Literal["variable", "local", "loop", "argument", "result", "attempt"]


@frozen
class ThreadField:
    """A value that each thread keeps between its steps. A lemma writes `name` after the thread and a dot.

    A `variable` is declared with `volatile`. A `loop` has the elements that a `for` has not visited yet.
    An `attempt` alternates when a timeout leads straight back to its call. Only fairness reads it: it is never `live`.
    `is_wrapped`: the type has no default, so the state `variable` holds an option of it.
    """

    name: str
    variable: str
    kind: FieldKind
    type: Type
    is_wrapped: bool
    span: Span = field(compare=False, repr=False)


@frozen
class Position:
    """A place at which a thread can be between its steps. `live` has the variables of the fields that are set there.

    A call has two positions with one name, in this order: `call` until its `procedure` runs, and then `done`. At the
    first, `callee` and `arguments` have their values, which read the state and the parameters of the process.
    """

    name: str
    kind: Literal["idle", "wait", "call", "done"]
    span: Span = field(compare=False, repr=False)
    label: str | None = None
    procedure: str | None = None
    callee: Expr | None = None
    arguments: tuple[Expr, ...] = ()
    live: tuple[str, ...] = ()


@frozen
class Process:
    """A process, with one thread for each choice of the `parameters`. The first of them is the node.

    The state `variable` and those of the `fields` have one level of maps for each parameter. The value of `variable`
    is an index of `positions`.
    """

    name: str
    role: str
    parameters: tuple[Binder, ...]
    variable: str
    positions: tuple[Position, ...]
    fields: tuple[ThreadField, ...]
    span: Span = field(compare=False, repr=False)

    @property
    def qualified(self) -> str:
        return f"{self.role}.{self.name}"


@frozen
class CalledProcedure:
    """A procedure that follows `call`, by its qualified name. `parameters` are those without the node.

    `messages` has the kinds of its late requests, whose fields are the parameters. The role `receiver` handles them.
    For a global procedure, that is a generated role with one node.
    """

    name: str
    role: str | None
    parameters: tuple[Binder, ...]
    result: Type | None
    messages: tuple[str, ...]
    receiver: str | None
    span: Span = field(compare=False, repr=False)


@frozen
class ProcessStep:
    """The part of a process that an action stands for. `name` is the one by which a spec refers to it.

    A `late` request belongs to no `process`. Any other step has the parameters of its process, begins at a `position`,
    and ends at one of the `targets`. A `reply` continues after a call, and `resume` after a `wait`.
    """

    kind: Literal["start", "procedure", "reply", "resume", "timeout", "late"]
    name: str
    process: str | None = None
    position: int = IDLE
    targets: tuple[int, ...] = ()
    procedure: str | None = None
