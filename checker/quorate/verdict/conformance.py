"""The verdict about a recorded run."""

from enum import Enum
from typing import Literal

from quorate.support.frozen import frozen
from quorate.verdict.outcome import Cut, HasOutcome, Outcome
from quorate.verdict.trace import Clause, Place, Trace
from quorate.verdict.values import ShownValue


@frozen
class EarlierEvent:
    """An event before a rejected one, and its `effect` on what that one depends on, such as "changed `term`"."""

    file: str
    line: int
    text: str
    effect: str


@frozen
class Obstacle:
    """The reason why a step of the spec does not match a recorded event.

    `guard`: the `clause` of the action was false. `message`: the message was not available. `effect`: the step was
    enabled, but its result has `differences` from the recorded one. `undefined`: the step contains an undefined
    operation. `value`: the event has a value outside of its type. `invariant`: the step fits, but then the `clause` of
    the invariant named in `action` is false.

    `others` is the number of other choices of the action that failed for the same reason. `fields` has
    the names of the fields and messages that differ. `earlier` has the events that it conflicts with.
    `conditions` has those of the step that decided these fields and messages, each in the form that is true.
    """

    action: str
    kind: Literal["guard", "message", "effect", "undefined", "value", "invariant"]
    arguments: tuple[tuple[str, ShownValue], ...] = ()
    clause: Clause | None = None
    differences: tuple[str, ...] = ()
    others: int = 0
    place: Place | None = None
    fields: tuple[str, ...] = ()
    earlier: tuple[EarlierEvent, ...] = ()
    conditions: tuple[Clause, ...] = ()


@frozen
class EventAtFault:
    """A recorded event that the spec does not allow after the events before it. `code` is its place in the program."""

    file: str
    line: int
    text: str
    node: str | None
    action: str | None
    obstacles: tuple[Obstacle, ...]
    code: str | None = None


@frozen
class Deviation:
    """The `count` events of one action that were rejected for the same `cause`.

    `lines` has the files and lines of the first few, and `code` their places in the program. If there is a `doubt`, it
    is the reason why these events may be correct.
    """

    action: str
    cause: str
    first: EventAtFault
    count: int
    lines: tuple[tuple[str, int], ...]
    code: tuple[str, ...] = ()
    doubt: str = ""


@frozen
class UnreadLines:
    """Lines of a text log that resemble a pattern, but were not read in full: the first `line`, and their `count`.

    `decisive`: the map file says that such lines are events, so the log cannot conform.
    """

    pattern: str
    line: int
    count: int
    decisive: bool


@frozen
class CheckNotDone:
    """A check that was not done. `missing` has the actions that it needs, but that no line of the text logs gives."""

    check: str
    missing: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        if not self.missing:
            return self.check
        return f"{self.check} (no line for {', '.join(f'`{each}`' for each in self.missing)})"


@frozen
class TextLogCounts:
    """A text log: the `nodes` of its events, the `lines` that were read, and how often each pattern matched."""

    file: str
    nodes: tuple[str, ...]
    lines: int
    matches: tuple[tuple[str, int], ...]
    unread: tuple[UnreadLines, ...] = ()

    @property
    def events(self) -> int:
        return sum(lines for _, lines in self.matches)


class Conforms(Enum):
    """Whether a recorded run is a behaviour of a spec."""

    YES = "conforms"
    NO = "does not conform"
    UNKNOWN = "inconclusive"


@frozen
class Conformance(HasOutcome):
    """The result of a conformance check: the number of `events` accepted, and the first that was not.

    `trace` has the last accepted steps, and `earlier` the number of steps before them. `sizes` are the sizes that the
    run required. `notes` list assumptions of the answer, and `reason` explains why the check is incomplete.

    `deviations` has all rejected events that were found. `started`: the trace gives the first state. `assumed` is the
    number of events that could not be checked, because they depend on what happened before that state. `finished`: the
    whole trace was read, so that `events` is its length. `cut` is the limit or interrupt that stopped the check.
    `warnings` are signs that the trace or the map file was not read as it was meant.
    """

    spec: str
    files: tuple[str, ...]
    answer: Conforms
    events: int
    accepted: int
    steps: int
    sizes: tuple[tuple[str, str], ...] = ()
    actions: tuple[tuple[str, int], ...] = ()
    fault: EventAtFault | None = None
    trace: Trace | None = None
    earlier: int = 0
    notes: tuple[str, ...] = ()
    reason: str = ""
    seconds: float = 0.0
    deviations: tuple[Deviation, ...] = ()
    started: bool = False
    assumed: int = 0
    finished: bool = True
    cut: Cut = ""
    logs: tuple[TextLogCounts, ...] = ()
    warnings: tuple[str, ...] = ()
    not_done: tuple[CheckNotDone, ...] = ()

    @property
    def is_empty(self) -> bool:
        """Whether the trace conforms only because it has no events."""
        return self.answer is Conforms.YES and not self.events

    @property
    def outcome(self) -> Outcome:
        if self.is_empty:
            return Outcome.NOTHING
        if self.answer is Conforms.NO:
            return Outcome.VIOLATED
        if self.cut == "interrupted":
            return Outcome.INTERRUPTED
        return Outcome.PASSED if self.answer is Conforms.YES else Outcome.UNKNOWN
