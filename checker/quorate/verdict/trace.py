"""Runs and state graphs, with the places in the spec that they refer to."""

from collections.abc import Mapping
from dataclasses import field
from typing import Literal

from quorate.source import is_option
from quorate.support.frozen import frozen
from quorate.verdict.threads import ProcessEvent, ThreadData
from quorate.verdict.values import (
    RecordValue,
    ShownValue,
)

LONG_RUN = 16
"""A run of at least this number of steps does not fit on a screen, so it has key steps."""

MOST_KEY_STEPS = 15


@frozen
class Place:
    """A position in a spec. Lines and columns count from 1. `text` is the text of the line."""

    file: str
    line: int
    column: int
    text: str = ""

    @property
    def location(self) -> str:
        """The file and the line, or the option whose value has this place."""
        return self.file if is_option(self.file) else f"{self.file}:{self.line}"


@frozen
class ActionBody:
    """The `extent` of an action's formula in a module: its first and last line and column, as TLC counts them.

    Of the arguments of a step, so many are `parameters` of the definition. The others are choices in the formula.
    """

    extent: tuple[int, int, int, int]
    parameters: int


@frozen
class Step:
    """One step of a run: the action and its arguments, the node, and the messages received and sent.

    The action of a module has a `body`, and may have the parts of the state that it `reads`. Neither is stored.
    A step that a `process` has caused has a generated action, so reports describe it by this field instead.
    """

    action: str
    kind: Literal["action", "timeout", "on", "crash", "stop", "lie", "lose", "partition", "heal"]
    arguments: tuple[tuple[str, ShownValue], ...] = ()
    node: str | None = None
    received: RecordValue | None = None
    sent: tuple[RecordValue, ...] = ()
    place: Place | None = None
    body: ActionBody | None = field(default=None, compare=False, repr=False)
    reads: tuple[ReadPart, ...] = field(default=(), compare=False, repr=False)
    process: ProcessEvent | None = None


@frozen
class Variable:
    """The name of a state variable, and its role if it is a field of nodes.

    With `arbitrary`, the spec declares the initial value as `any`, so a trace must show it.
    A variable of a process says what it holds for each `thread`.
    """

    name: str
    role: str | None = None
    network: bool = False
    ghost: bool = False
    arbitrary: bool = False
    thread: ThreadData | None = None

    @property
    def full_name(self) -> str:
        """`Role.field` for a field of a role, otherwise the name. It is unique in a trace."""
        if self.role is None or self.name.startswith(f"{self.role}."):
            return self.name
        return f"{self.role}.{self.name}"

    @property
    def short_name(self) -> str:
        """The name without the role."""
        return self.name if self.role is None else self.name.removeprefix(f"{self.role}.")


@frozen
class Repetition:
    """The steps of a run after the state `start` repeat, and each round takes what `uses` says: `a higher Ballot`.

    `forever`: they are shown to repeat without end. Otherwise they were only repeated a number of times.
    """

    start: int
    uses: str
    forever: bool


@frozen
class Watched:
    """The value of an expression in each state of a run.

    `undefined` has the numbers of the states without a value, each with the reason. Their `values` are None.
    """

    expression: str
    values: tuple[ShownValue, ...]
    undefined: tuple[tuple[int, str], ...] = ()


@frozen
class Origin:
    """All that is needed to evaluate an expression in the states of a trace. Files do not store it.

    The members of `quorums` are positions. `from_start`: the first state is known to be an initial state.
    """

    sizes: Mapping[str, int]
    quorums: Mapping[str, tuple[tuple[int, ...], ...]]
    constants: Mapping[str, ShownValue]
    from_start: bool


@frozen
class Trace:
    """A run from an initial state: `states` has one more element than `steps`.

    Each state gives a value for each of `variables`, in their order; the value of a role's field is a map from
    the role's nodes. `constants` holds the interpretation under which the run was found.

    An infinite run has `loop_from`: the last state is equal to `states[loop_from]`, and the steps from there on repeat
    forever. If this is the last state itself, the run stops there. A run that never comes back to a state has
    `repeats` instead.

    A long run can have `key_steps`: the numbers of the steps that lead to its end, with the most important one first.
    """

    variables: tuple[Variable, ...]
    states: tuple[tuple[ShownValue, ...], ...]
    steps: tuple[Step, ...]
    constants: tuple[tuple[str, ShownValue], ...] = ()
    loop_from: int | None = None
    repeats: Repetition | None = None
    watched: tuple[Watched, ...] = ()
    key_steps: tuple[int, ...] = field(default=(), compare=False)
    origin: Origin | None = field(default=None, compare=False, repr=False)

    @property
    def loop(self) -> range:
        """The steps that repeat, counted from 1. Empty if the run is finite or stops."""
        last = len(self.steps)
        start = self.loop_from if self.repeats is None else self.repeats.start
        return range((last if start is None else start) + 1, last + 1)

    @property
    def goes_on(self) -> bool:
        """Whether the trace stands for an infinite run, or one that may be."""
        return self.loop_from is not None or self.repeats is not None


@frozen
class ReadPart:
    """A variable, or its entry at `keys`. The first key of a role's field is a node; that of `sent M` is a message.

    `old`: the part is read in the state before the last step.
    """

    variable: str
    keys: tuple[ShownValue, ...] = ()
    old: bool = False


@frozen
class Clause:
    """A clause of a property that failed: its text, and the values of its quantified names.

    `because` has the subformulas that decide it, such as a definition applied to the witnesses (`chosen(v0)`), each
    with the values that make it true or false. `reads` has the parts of the state that decide an outermost clause.
    """

    text: str
    witnesses: tuple[tuple[str, ShownValue], ...] = ()
    place: Place | None = None
    because: tuple[Clause, ...] = ()
    reads: tuple[ReadPart, ...] = ()


@frozen
class Edge:
    """A step from one state of a graph to another, by number. `violates` has the step properties that it violates."""

    source: int
    target: int
    step: Step
    violates: tuple[str, ...] = ()


@frozen
class StateGraph:
    """All states of an instance in order of discovery, breadth first, and all steps between them.

    The first `initial` of the `states` are the initial states; `depths` has the distance of each state from them.
    `violated` has the properties that each state violates. Steps from the states in `unexplored` are missing.
    """

    spec: str
    instance: str
    variables: tuple[Variable, ...]
    states: tuple[tuple[ShownValue, ...], ...]
    depths: tuple[int, ...]
    initial: int
    edges: tuple[Edge, ...]
    violated: tuple[tuple[str, ...], ...]
    unexplored: frozenset[int] = frozenset()
