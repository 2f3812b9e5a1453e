"""Verdicts: the results of all engines, with their scope, traces and statistics.

These are plain data that can be converted to JSON. Values of the language are represented as `ShownValue`, so that
reports can display and compare them without the spec.
"""

from __future__ import annotations

from dataclasses import field
from enum import Enum
from typing import Any, Literal, TypeAlias, assert_never

from quorate.frozen import frozen

# --- values ------------------------------------------------------------------------


@frozen
class RecordValue:
    """A record or message: the name of its type, and its fields in order of declaration."""

    name: str
    fields: tuple[tuple[str, ShownValue], ...]


@frozen
class SetValue:
    """A set, its elements in the order of their type."""

    items: tuple[ShownValue, ...]


@frozen
class BagValue:
    """A multiset: each distinct element with its number of copies."""

    items: tuple[tuple[ShownValue, int], ...]


@frozen
class SeqValue:
    """A sequence; `first` is the index shown for its first element."""

    items: tuple[ShownValue, ...]
    first: int = 1


@frozen
class MapValue:
    """A total map, its entries in the order of the key type."""

    entries: tuple[tuple[ShownValue, ShownValue], ...]


# Elements of sorts and enumerators are their names; elements of orders are plain integers; none is None.
ShownValue: TypeAlias = bool | int | str | RecordValue | SetValue | BagValue | SeqValue | MapValue | None


def show(value: ShownValue) -> str:
    """A value on one line, as in traces."""
    match value:
        case None:
            return "none"
        case bool():
            return "true" if value else "false"
        case int() | str():
            return str(value)
        case RecordValue(name, fields):
            return f"{name}({', '.join(show(v) for _, v in fields)})" if fields else name
        case SetValue(items):
            return "{" + ", ".join(map(show, items)) + "}"
        case BagValue(items):
            return "{" + ", ".join(show(v) + (f" x{n}" if n > 1 else "") for v, n in items) + "}"
        case SeqValue(items):
            return "[" + ", ".join(map(show, items)) + "]"
        case MapValue(entries):
            return "[" + ", ".join(f"{show(k)}: {show(v)}" for k, v in entries) + "]"
        case _:
            assert_never(value)


# --- traces -----------------------------------------------------------------------------------------


@frozen
class Place:
    """A position in a spec. Lines and columns count from 1. `text` is the text of the line."""

    file: str
    line: int
    column: int
    text: str = ""


@frozen
class Step:
    """One step of a run: the action and its arguments, the node, and the messages received and sent."""

    action: str
    kind: Literal["action", "timeout", "on", "crash", "stop", "lie", "lose", "partition", "heal"]
    arguments: tuple[tuple[str, ShownValue], ...] = ()
    node: str | None = None
    received: RecordValue | None = None
    sent: tuple[RecordValue, ...] = ()
    place: Place | None = None


@frozen
class Variable:
    """The name of a state variable, and its role if it is a field of nodes.

    With `arbitrary`, the spec declares the initial value as `any`, so a trace must show it.
    """

    name: str
    role: str | None = None
    network: bool = False
    ghost: bool = False
    arbitrary: bool = False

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
class Trace:
    """A run from an initial state: `states` has one more element than `steps`.

    Each state gives a value for each of `variables`, in their order; the value of a role's field is a map from
    the role's nodes. `constants` holds the interpretation under which the run was found.

    An infinite run has `loop_from`: the last state is equal to `states[loop_from]`, and the steps from there on repeat
    forever. If this is the last state itself, the run stops there.
    """

    variables: tuple[Variable, ...]
    states: tuple[tuple[ShownValue, ...], ...]
    steps: tuple[Step, ...]
    constants: tuple[tuple[str, ShownValue], ...] = ()
    loop_from: int | None = None

    @property
    def loop(self) -> range:
        """The steps that repeat forever, counted from 1. Empty if the run is finite or stops."""
        last = len(self.steps)
        return range((last if self.loop_from is None else self.loop_from) + 1, last + 1)


@frozen
class Clause:
    """A clause of a property that failed: its text, and the values of its quantified names.

    `because` has the subformulas that decide it, such as a definition applied to the witnesses (`chosen(v0)`), each
    with the values that make it true or false.
    """

    text: str
    witnesses: tuple[tuple[str, ShownValue], ...] = ()
    place: Place | None = None
    because: tuple[Clause, ...] = ()


# --- graphs -----------------------------------------------------------------------------------------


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


# --- results ----------------------------------------------------------------------------------------


class Status(Enum):
    """The result for one property."""

    HOLDS = "holds"
    VIOLATED = "violated"
    REACHED = "reached"  # for `reachable`: a witness was found
    UNREACHED = "unreached"  # for `reachable`: no reachable state is a witness
    UNKNOWN = "unknown"


class Assurance(Enum):
    """The scope of a verdict."""

    VIOLATED = "violated"
    SAMPLED = "sampled"
    BOUNDED = "bounded to depth"
    EXHAUSTIVE = "exhaustive for this instance"
    INDUCTIVE = "inductive for this instance"
    PROVED = "proved for every size"
    INCONCLUSIVE = "inconclusive"


class Outcome(Enum):
    """The outcome of a check, whether or not it has a verdict. Only `PASSED` is a success.

    `KNOWN`: violated, but listed as known. `WEAK`: less assurance than required. `BUDGET`: out of time or memory.
    `UNKNOWN`: the engine finished without a decision. `INVALID`: the spec has errors. `NOT_RUN`: not started, because
    another check failed. `SKIPPED`: excluded by the settings.
    """

    PASSED = "passed"
    KNOWN = "known violation"
    VIOLATED = "violated"
    WEAK = "weaker than required"
    BUDGET = "out of budget"
    UNKNOWN = "unknown"
    NOTHING = "nothing to check"
    INTERRUPTED = "interrupted"
    INVALID = "error in the spec"
    INTERNAL = "internal error"
    NOT_RUN = "not run"
    SKIPPED = "skipped"


Cut: TypeAlias = Literal["", "time", "memory", "disk", "states", "interrupted"]


@frozen
class PropertyResult:
    """The result for one property: its status, and a trace (a counterexample or a witness).

    `kind` is the kind of declaration, or `deadlock`, or `undefined` for an undefined operation, or `range` for a value
    outside its declared range. `message` is one sentence, and `code` names the page that explains it, if there is
    one.
    """

    name: str
    kind: str
    status: Status
    place: Place | None = None
    trace: Trace | None = None
    clauses: tuple[Clause, ...] = ()
    message: str = ""
    code: str = ""


@frozen
class ActionCount:
    """How often an action was taken, and how often that led to a new state."""

    name: str
    taken: int
    discovered: int
    place: Place | None = None


@frozen
class Census:
    """Statistics of a search: distinct states, steps, depth, and states not yet expanded (`frontier`).

    The depth is the greatest distance of a state from an initial state. `bounds` has, for the end of each order and
    each limit of the instance, the number of states in which it disabled a step. `vacuous` has implications whose
    premise was never true. `symmetry` has the sorts for which symmetry reduction was used: states that differ only by a
    permutation of their elements count as one.
    """

    states: int = 0
    transitions: int = 0
    depth: int = 0
    frontier: int = 0
    actions: tuple[ActionCount, ...] = ()
    bounds: tuple[tuple[str, int], ...] = ()
    vacuous: tuple[Clause, ...] = ()
    symmetry: tuple[str, ...] = ()


@frozen
class Expectation:
    """An `expect` line of an instance, and whether it was met (None if unknown).

    `about` is the property whose violation is expected. That violation is not a failure if the expectation is met.
    """

    text: str
    met: bool | None
    found: str = ""
    place: Place | None = None
    about: str | None = None


@frozen
class InductionFailure:
    """A counterexample to induction: a step from a state in which all hypotheses hold to one in which the goal fails.

    `trace` has this step, or no step if the goal fails in the state itself. `relevant` has the relevant parts of the
    state. `reachable` is True if there is a `run` to the first state, False if an exhaustive search of this size did
    not reach it, and None if it is unknown. `suggestions` are clauses that exclude the state and hold in every state of
    the finite instances. `excluded_by` is a property that the state violates, but that is missing in the `from` of the
    proof.
    """

    trace: Trace
    sizes: tuple[tuple[str, str], ...]
    relevant: tuple[str, ...] = ()
    clause: Clause | None = None
    reachable: bool | None = None
    run: Trace | None = None
    suggestions: tuple[str, ...] = ()
    excluded_by: str = ""


@frozen
class ObligationResult:
    """The result for one proof obligation.

    `status` is HOLDS if it was proved, VIOLATED with a counterexample to induction, otherwise UNKNOWN with a `message`
    and the strategies `tried`. `how` is the strategy that succeeded, or `frame` or `form` if no solver was needed.
    `used` has the premises of the proof.
    """

    name: str
    kind: str
    property: str
    action: str
    status: Status
    how: str = ""
    used: tuple[str, ...] = ()
    seconds: float = 0.0
    place: Place | None = None
    action_place: Place | None = None
    message: str = ""
    tried: tuple[str, ...] = ()
    failure: InductionFailure | None = None


@frozen
class ProofGraph:
    """The dependencies between properties in a proof, and the lemmas that no other proof uses."""

    needs: tuple[tuple[str, tuple[str, ...]], ...] = ()
    unused: tuple[str, ...] = ()


@frozen
class Verdict:
    """The result of one engine for one instance of a spec.

    `assurance` is the scope. `reason` explains an inconclusive verdict, and `depth_bound` is the depth of a bounded
    one. `sizes` are the sizes and limits of the instance, as pairs of texts in order of declaration. Proofs have
    `obligations` and a `graph`. `notes` are additional sentences. `cut` is the reason if the engine was stopped
    early.
    """

    spec: str
    instance: str
    engine: str
    assurance: Assurance
    properties: tuple[PropertyResult, ...]
    sizes: tuple[tuple[str, str], ...] = ()
    census: Census = field(default_factory=Census)
    expectations: tuple[Expectation, ...] = ()
    reason: str = ""
    depth_bound: int | None = None
    seconds: float = 0.0
    seed: int | None = None
    obligations: tuple[ObligationResult, ...] = ()
    graph: ProofGraph | None = None
    notes: tuple[str, ...] = ()
    cut: Cut = ""

    @property
    def violations(self) -> tuple[PropertyResult, ...]:
        """Violated properties, and `reachable` properties without a witness."""
        return tuple(p for p in self.properties if p.status in (Status.VIOLATED, Status.UNREACHED))

    @property
    def failures(self) -> tuple[PropertyResult, ...]:
        """The violations that the instance does not expect."""
        expected = {e.about for e in self.expectations if e.met}
        return tuple(p for p in self.violations if p.name not in expected)

    @property
    def outcome(self) -> Outcome:
        """The outcome. Bounded and sampled verdicts pass, because the user requested the bound or sample."""
        if self.failures or any(e.met is False for e in self.expectations):
            return Outcome.VIOLATED
        if self.cut == "interrupted":
            return Outcome.INTERRUPTED
        if not self.properties:
            return Outcome.NOTHING
        undecided = any(p.status is Status.UNKNOWN for p in self.properties)
        # Random walks leave properties that hold undecided.
        open_ = self.assurance is Assurance.INCONCLUSIVE or (undecided and self.assurance is not Assurance.SAMPLED)
        if open_ or any(e.met is None for e in self.expectations):
            return Outcome.BUDGET if self.cut else Outcome.UNKNOWN
        return Outcome.PASSED


# --- recorded runs ----------------------------------------------------------------------------------


@frozen
class Obstacle:
    """The reason why a step of the spec does not match a recorded event.

    `guard`: the `clause` of the action was false. `message`: the message was not available. `effect`: the step was
    enabled, but its result has `differences` from the recorded one. `undefined`: the step contains an undefined
    operation. `others` is the number of other choices of the action that failed for the same reason. `fields` has
    the names of the fields and messages that differ.
    """

    action: str
    kind: Literal["guard", "message", "effect", "undefined"]
    arguments: tuple[tuple[str, ShownValue], ...] = ()
    clause: Clause | None = None
    differences: tuple[str, ...] = ()
    others: int = 0
    place: Place | None = None
    fields: tuple[str, ...] = ()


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


class Conforms(Enum):
    """Whether a recorded run is a behaviour of a spec."""

    YES = "conforms"
    NO = "does not conform"
    UNKNOWN = "inconclusive"


@frozen
class Conformance:
    """The result of a conformance check: the number of `events` accepted, and the first that was not.

    `trace` has the last accepted steps, and `earlier` the number of steps before them. `sizes` are the sizes that the
    run required. `notes` list assumptions of the answer, and `reason` explains why the check is incomplete.

    `deviations` has all rejected events that were found. `started`: the trace gives the first state. `assumed` is the
    number of events that could not be checked, because they depend on what happened before that state. `finished`: the
    whole trace was read, so that `events` is its length.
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


# --- histories -----------------------------------------------------------------------------


@frozen
class Answered:
    """One operation of a client. `begin` and `end` are numbers of events; `end` is None if there was no response."""

    process: int
    text: str
    begin: int
    end: int | None
    at_fault: bool = False


@frozen
class Anomaly:
    """An example of an anomaly that was found `count` times. The `reasons` call the `transactions` T1, T2 and so on."""

    name: str
    meaning: str
    count: int
    transactions: tuple[str, ...]
    reasons: tuple[str, ...]


@frozen
class Consistency:
    """The result of checking a history for the consistency level `level`.

    If it is inconsistent, `part` is a small inconsistent subset of its operations, one of them marked as at fault, and
    `message` describes the error. Transactions have `anomalies` instead of a part. `reason` explains an inconclusive
    answer, and `notes` say what was skipped or assumed.
    """

    file: str
    model: str
    level: str
    answer: Literal["consistent", "inconsistent", "inconclusive"]
    operations: int
    keys: int
    part: tuple[Answered, ...] = ()
    key: str | None = None
    message: str = ""
    reason: str = ""
    seconds: float = 0.0
    anomalies: tuple[Anomaly, ...] = ()
    notes: tuple[str, ...] = ()


# --- JSON -------------------------------------------------------------------------------------------


def value_to_json(value: ShownValue) -> Any:
    """A value as JSON. Scalars are unchanged; other values become objects with a member that names their type."""
    match value:
        case None | bool() | int() | str():
            return value
        case RecordValue(name, fields):
            return {"record": name, "fields": {k: value_to_json(v) for k, v in fields}}
        case SetValue(items):
            return {"set": [value_to_json(v) for v in items]}
        case BagValue(items):
            return {"bag": [[value_to_json(v), n] for v, n in items]}
        case SeqValue(items, first):
            return {"seq": [value_to_json(v) for v in items], "first": first}
        case MapValue(entries):
            return {"map": [[value_to_json(k), value_to_json(v)] for k, v in entries]}
        case _:
            assert_never(value)


def value_from_json(data: Any) -> ShownValue:
    """The inverse of `value_to_json`. Raises ValueError for other JSON."""
    match data:
        case None | bool() | int() | str():
            return data
        case {"record": str(name), "fields": dict(fields)}:
            return RecordValue(name, tuple((str(k), value_from_json(v)) for k, v in fields.items()))
        case {"set": list(items)}:
            return SetValue(tuple(map(value_from_json, items)))
        case {"bag": list(items)}:
            return BagValue(tuple((value_from_json(v), int(n)) for v, n in items))
        case {"seq": list(items), "first": int(first)}:
            return SeqValue(tuple(map(value_from_json, items)), first)
        case {"map": list(entries)}:
            return MapValue(tuple((value_from_json(k), value_from_json(v)) for k, v in entries))
        case _:
            raise ValueError(f"not a value: {data!r}")
