"""A trace as a space-time diagram: a lane for each node or thread, time downwards, and an arrow for each message.

The drawing is divided into one slice for each row of the page, so that each row can be as high as its text. Horizontal
positions are percentages of the width. Vertical positions are pixels from the top of the slice, or its full height
(`FULL_HEIGHT`). Slices are independent of one another.
"""

from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Literal

from quorate.report.processes import read_messages
from quorate.report.stored_names import role_of
from quorate.report.text.style import printable
from quorate.report.text.threads import request_text
from quorate.report.text.trace import message_text
from quorate.support.frozen import frozen
from quorate.verdict import BagValue, Clause, MapValue, RecordValue, SeqValue, SetValue, ShownValue, Step, Trace, show
from quorate.verdict.folds import without_numbers
from quorate.verdict.threads import LateRequest
from quorate.verdict.values import TlaLiteral

EVENT_OFFSET = 18
"""The distance of an event from the top of its row, in pixels."""

FULL_HEIGHT = "100%"
"""The full height of a slice."""

MAX_IDLE_LANES = 10
"""If there are more nodes than this, nodes without an event have no lane."""

COLORS = 8
"""The number of colours for kinds of messages. Further kinds reuse them."""

NOWHERE = "(no node)"
"""The lane of steps that do not belong to a node, such as those of the environment."""

LATE = "late"
"""The lane in which late requests run."""

# Horizontal distances, in lanes:
_BEND = 0.22  # the bend in the arrow of a message from a node to itself
_STUB = 0.36  # the length of the arrow of a message that never arrives

type Fate = Literal["received", "again", "lost", "next", "waiting", "open"]


@frozen
class MessagePath:
    """The path of a message from the row in which it was sent (0: before the run) to the row in which it ended.

    `fate`: received; received again, as a duplicate; lost; next, because it is received when a loop repeats; waiting,
    because it is not received in this run; or open, because no step of the spec receives messages of this kind and
    steps only test whether they were sent. `text` shows the message.
    """

    message: RecordValue
    sent: int
    source: str
    ended: int
    target: str | None
    fate: Fate
    text: str = ""


@frozen
class Lane:
    """One lane: the name of its node, the role or parameter of that name, its position, and whether it has no event."""

    name: str
    role: str
    x: float
    quiet: bool


@frozen
class Mark:
    """An event on a lane, by the kind of its step. `note` has the witnesses of the failing clause."""

    x: float
    kind: Literal["action", "timeout", "on", "crash", "stop", "lie", "lose", "partition", "heal", "witness"]
    note: str = ""


@frozen
class Strand:
    """The segment of a message's path in one slice, from one point to another."""

    x1: float
    y1: str
    x2: float
    y2: str
    color: int
    fate: Fate
    head: bool
    title: str
    journey: int


@frozen
class DiagramRow:
    """The drawing beside one row. `broken` has the positions of lanes that a crash interrupts."""

    marks: tuple[Mark, ...] = ()
    strands: tuple[Strand, ...] = ()
    broken: frozenset[float] = frozenset()


@frozen
class Diagram:
    """The complete diagram: lanes, a slice for each row, nodes without a lane, and the colour of each message kind."""

    lanes: tuple[Lane, ...]
    slices: tuple[DiagramRow, ...]
    undrawn: tuple[str, ...]
    colors: tuple[tuple[str, int], ...]
    fates: tuple[Fate, ...]
    kinds: tuple[str, ...]

    @property
    def roles(self) -> list[tuple[str, int]]:
        """The headings above the lanes: a role, and the number of adjacent lanes that have it. None repeats a name."""
        roles = ("" if lane.role == lane.name else lane.role for lane in self.lanes)
        return [(role, len(list(lanes))) for role, lanes in groupby(roles)]


def empty_diagram(trace: Trace) -> Diagram:
    return Diagram((), (DiagramRow(),) * len(trace.states), (), (), (), ())


def build_diagram(trace: Trace, clauses: Sequence[Clause] = (), handled: frozenset[str] | None = None) -> Diagram:
    """The diagram of a trace. Its last row marks the nodes that are witnesses of `clauses`.

    `handled` has the kinds of messages that steps of the spec receive, if they are known.
    """
    owners = step_lanes(trace)
    ways = message_paths(trace, owners, handled)
    witnesses = _witness_names(clauses)
    witnesses |= {
        lanes[0]: witnesses[x] for x, lanes in thread_lanes(trace).items() if x in witnesses and x not in owners
    }
    places, undrawn = _choose_lanes(trace, owners, ways, set(witnesses))
    lanes = tuple(
        Lane(
            printable(name),
            printable(role),
            _percent(i + 0.5, len(places)),
            name not in _lanes_with_events(owners, ways, trace),
        )
        for i, (name, role) in enumerate(places)
    )
    colors = {name: i % COLORS for i, name in enumerate(dict.fromkeys(way.message.name for way in ways))}
    slices = _SliceBuilder([name for name, _ in places], len(trace.states), colors)
    slices.events(trace, owners)
    for number, way in enumerate(ways):
        slices.journey(number, way)
    slices.witnesses(witnesses)
    return Diagram(
        lanes,
        slices.build(),
        undrawn,
        tuple(colors.items()),
        tuple(dict.fromkeys(way.fate for way in ways)),
        tuple(dict.fromkeys(mark.kind for marks in slices.marks for mark in marks)),
    )


# --- lanes ------------------------------------------------------------------------------------------


def node_roles(trace: Trace) -> dict[str, str]:
    """The names of all nodes, each with its role."""
    found: dict[str, str] = {}
    for i, variable in enumerate(trace.variables):
        value = trace.states[0][i]
        if variable.role is not None and isinstance(value, MapValue):
            found |= {show(key): variable.role for key, _ in value.entries}
    for step in trace.steps:
        if step.node is not None:
            found.setdefault(step.node, role_of(step))
    return found


def thread_lanes(trace: Trace) -> dict[str, list[str]]:
    """The lanes of the threads that take part in the run, by their node."""
    events = [step.process for step in trace.steps if step.process is not None]
    threads = {thread for event in events for thread in (event.thread, *(x.thread for x in event.late)) if thread}
    found: dict[str, list[str]] = {}
    for thread in sorted(threads, key=lambda each: each.name):
        found.setdefault(thread.node, []).append(thread.name)
    return found


def step_lanes(trace: Trace) -> tuple[str, ...]:
    """The lane of each step: that of its node, of the sender, or of a node or process among its arguments."""
    known = set(node_roles(trace)) or set(_guess_processes(trace)[1])
    threads = thread_lanes(trace)
    return tuple(_lane_of_step(step, known, threads) for step in trace.steps)


def _lane_of_step(step: Step, known: set[str], threads: Mapping[str, Sequence[str]]) -> str:
    if step.process is not None and step.process.kind != "fault":
        return LATE if step.process.thread is None else step.process.thread.name
    if step.kind in ("crash", "stop") and step.node is not None and step.node in threads:
        return threads[step.node][0]
    if step.node is not None:
        return step.node
    if step.kind == "lose":
        return NOWHERE
    senders = {name for sent in step.sent if (name := message_endpoint(sent, "from")) is not None}
    if len(senders) == 1:
        return senders.pop()
    return next((name for _, value in step.arguments[:1] if (name := show(value)) in known), NOWHERE)


def _guess_processes(trace: Trace) -> tuple[str, tuple[str, ...]]:
    """For a spec without roles: the parameter and the map keys that are the first argument of most steps."""
    best: tuple[int, str, tuple[str, ...]] = (0, "", ())
    for i, variable in enumerate(trace.variables):
        value = trace.states[0][i]
        if variable.network or variable.ghost or not isinstance(value, MapValue) or value.sparse:
            continue
        keys = tuple(show(key) for key, _ in value.entries)
        firsts = [step.arguments[0] for step in trace.steps if step.arguments]
        names = [name for name, argument in firsts if show(argument) in keys]
        if len(names) > best[0]:
            best = (len(names), names[0], keys)
    return best[1], best[2]


def message_endpoint(sent: RecordValue, which: Literal["from", "to"]) -> str | None:
    """The sender or receiver of a message; None if the message has no such field."""
    return next((show(value) for name, value in sent.fields if name == which), None)


def _lanes_with_events(owners: tuple[str, ...], ways: list[MessagePath], trace: Trace) -> set[str]:
    """The lanes with an event."""
    acts = {owner for owner, step in zip(owners, trace.steps, strict=True) if step.kind != "lose"}
    return acts | {name for way in ways for name in (way.source, way.target) if name is not None}


def _choose_lanes(
    trace: Trace, owners: tuple[str, ...], ways: list[MessagePath], wanted: set[str]
) -> tuple[list[tuple[str, str]], tuple[str, ...]]:
    """The names of the lanes with their roles, and the names of nodes without a lane."""
    roles = node_roles(trace)
    if not roles:
        parameter, keys = _guess_processes(trace)
        roles = dict.fromkeys(keys, parameter)
    busy = _lanes_with_events(owners, ways, trace)
    if threads := thread_lanes(trace):  # a node with threads needs a lane only for its other steps
        own = {node: [node] * (node in busy or node not in threads) + threads.get(node, []) for node in roles}
        roles = {lane: role for node, role in roles.items() for lane in own[node]}
    roles |= {name: "" for name in sorted(busy) if name not in roles and name != NOWHERE}
    names = ([NOWHERE] if NOWHERE in busy or not roles else []) + list(roles)
    kept = names if len(names) <= MAX_IDLE_LANES else [name for name in names if name in busy | wanted] or names[:1]
    return [(name, roles.get(name, "")) for name in kept], tuple(printable(n) for n in names if n not in kept)


def _percent(x: float, lanes: int) -> float:
    """Convert a horizontal position, measured in lanes, to a percentage of the width."""
    return round(100 * x / lanes, 2)


def _witness_names(clauses: Sequence[Clause]) -> dict[str, list[str]]:
    """The values of the outermost variables of the clauses, each with the names of these variables."""
    found: dict[str, list[str]] = {}
    for clause in clauses:
        for name, value in clause.witnesses:
            is_name = isinstance(value, str | int | TlaLiteral) and not isinstance(value, bool)
            if is_name and name not in found.get(show(value), ()):
                found.setdefault(show(value), []).append(name)
    return found


# --- paths of messages ------------------------------------------------------------------------------


@dataclass
class _SentMessage:
    """A message that was sent, and its receivers so far."""

    message: RecordValue
    row: int
    source: str
    receivers: list[str] = field(default_factory=list)
    lost: bool = False
    late: LateRequest | None = None

    @property
    def target(self) -> str | None:
        return LATE if self.late else message_endpoint(self.message, "to")

    def path(self, ended: int, target: str | None, fate: Fate) -> MessagePath:
        text = request_text(self.late.request) if self.late else message_text(self.message)
        return MessagePath(self.message, self.row, self.source, ended, target, fate, text)


def _sent_messages(step: Step, row: int, owner: str) -> Iterator[_SentMessage]:
    """The messages of a step. Those of a thread, and its late requests, begin in its lane."""
    late = [*step.process.late] if step.process else []
    is_of_thread = step.process is not None and step.process.kind != "fault"
    for message in step.sent:
        if request := next((each for each in late if each.message == message), None):
            late.remove(request)
            yield _SentMessage(message, row, request.thread.name, late=request)
        else:
            yield _SentMessage(message, row, owner if is_of_thread else message_endpoint(message, "from") or owner)


def message_paths(trace: Trace, owners: tuple[str, ...], handled: frozenset[str] | None = None) -> list[MessagePath]:
    """The paths of all messages in the order of their ends, then those of messages that were not received.

    A receipt belongs to the first equal message that its node has not received yet, otherwise to the last one.
    """
    sent = [_SentMessage(m, 0, message_endpoint(m, "from") or NOWHERE) for m in _initial_messages(trace)]
    ways: list[MessagePath] = []
    for row, (step, owner) in enumerate(zip(trace.steps, owners, strict=True), start=1):
        for message in filter(None, (step.received, *read_messages(step))):
            ways.append(_record_arrival(message, step, owner, row, sent))
        sent += _sent_messages(step, row, owner)
    waiting = [each for each in sent if not each.receivers and not each.lost and each.row]
    looped = {step.received for step in trace.steps[trace.loop.start - 1 :] if step.kind != "lose"}
    carried = {_shape_in_rounds(way.message) for way in ways if _enters_rounds(way, trace)}

    def fate(each: _SentMessage) -> Fate:
        if handled is not None and each.message.name not in handled and not each.late:
            return "open"
        is_carried = each.row in trace.loop and _shape_in_rounds(each.message) in carried
        return "next" if is_carried or each.message in looped else "waiting"

    return ways + [each.path(each.row, each.target, fate(each)) for each in waiting]


def _enters_rounds(way: MessagePath, trace: Trace) -> bool:
    """Whether the first round of a run with ever new numbers receives a message from before it."""
    return trace.repeats is not None and way.fate != "lost" and way.sent < trace.loop.start <= way.ended


def _shape_in_rounds(message: RecordValue) -> Hashable:
    return without_numbers(message), message_endpoint(message, "from"), message_endpoint(message, "to")


def _record_arrival(received: RecordValue, step: Step, owner: str, row: int, sent: list[_SentMessage]) -> MessagePath:
    alike = [each for each in sent if each.message == received and not each.lost]
    addressed = message_endpoint(received, "to") is not None
    fresh = [e for e in alike if not (e.receivers if addressed else owner in e.receivers)]
    if not alike:  # the trace does not show who sent it
        alike = [_SentMessage(received, 0, message_endpoint(received, "from") or NOWHERE)]
        sent += alike
        fresh = alike
    origin = fresh[0] if fresh else alike[-1]
    if step.kind == "lose":
        origin.lost = not origin.receivers and step.node is None  # other nodes can still receive their copies
        return origin.path(row, LATE if step.process else step.node or origin.target, "lost")
    origin.receivers.append(owner)
    return origin.path(row, owner, "received" if fresh else "again")


def _initial_messages(trace: Trace) -> Iterator[RecordValue]:
    """The messages in the network of the first state, which need not be an initial state."""
    for variable, value in zip(trace.variables, trace.states[0], strict=True):
        if variable.network:
            yield from messages_in(value)


def messages_in(network: ShownValue) -> Iterator[RecordValue]:
    """The messages in the value of a network variable."""
    match network:
        case RecordValue():
            yield network
        case SetValue(items) | SeqValue(items):
            for item in items:
                yield from messages_in(item)
        case BagValue(counts):
            for item, count in counts:
                for _ in range(count):
                    yield from messages_in(item)
        case MapValue(entries):
            for _, value in entries:
                yield from messages_in(value)
        case _:
            pass


# --- drawing ----------------------------------------------------------------------------------------


class _SliceBuilder:
    """Builds the slices. Positions are in lanes here, and in percent in the result."""

    def __init__(self, lanes: list[str], rows: int, colors: dict[str, int]) -> None:
        self.at, self.colors = {name: i + 0.5 for i, name in enumerate(lanes)}, colors
        self.marks: list[list[Mark]] = [[] for _ in range(rows)]
        self.strands: list[list[Strand]] = [[] for _ in range(rows)]
        self.broken: list[set[float]] = [set() for _ in range(rows)]

    def build(self) -> tuple[DiagramRow, ...]:
        parts = zip(self.marks, self.strands, self.broken, strict=True)
        return tuple(DiagramRow(tuple(m), tuple(s), frozenset(b)) for m, s, b in parts)

    def events(self, trace: Trace, owners: tuple[str, ...]) -> None:
        threads = thread_lanes(trace)
        for row, (step, owner) in enumerate(zip(trace.steps, owners, strict=True), start=1):
            if step.kind == "lose":  # shown by the arrow, which ends in a cross
                continue
            is_failure = step.kind in ("crash", "stop")
            lanes = (step.node, *threads[step.node]) if is_failure and step.node in threads else (owner,)
            for x in (self._percent(self.at[lane]) for lane in lanes if lane in self.at):
                self.marks[row].append(Mark(x, step.kind))
                if is_failure:
                    self.broken[row].add(x)

    def witnesses(self, names: dict[str, list[str]]) -> None:
        for node, called in names.items():
            if node in self.at:
                self.marks[-1].append(Mark(self._percent(self.at[node]), "witness", printable(", ".join(called))))

    def journey(self, number: int, way: MessagePath) -> None:
        x = self.at.get(way.source)
        if x is None:
            return
        if way.fate in ("next", "waiting", "open"):
            self._add_strand(
                number,
                way,
                way.sent,
                (x, f"{EVENT_OFFSET}", x + self._stub_length(x, way.target), f"{EVENT_OFFSET + 14}"),
                True,
            )
            return
        to = x + self._stub_length(x, way.target) if way.fate == "lost" else self.at[way.target or NOWHERE]
        rows = way.ended - way.sent
        if rows == 0:
            return
        bend = _BEND if to == x else 0.0
        for k in range(rows + 1):
            enters = x + (to - x) * (k - 0.4) / rows + bend if k else x
            leaves = x + (to - x) * (k + 0.6) / rows + bend if k < rows else to
            top, bottom = f"{EVENT_OFFSET}" if k == 0 else "0", f"{EVENT_OFFSET}" if k == rows else FULL_HEIGHT
            self._add_strand(number, way, way.sent + k, (enters, top, leaves, bottom), k == rows)

    def _percent(self, x: float) -> float:
        return _percent(x, len(self.at))

    def _stub_length(self, x: float, target: str | None) -> float:
        """The signed length of the arrow of a message that does not arrive."""
        to = self.at.get(target) if target is not None else None
        if to is None or to == x:
            return _STUB if x < len(self.at) - 0.5 else -_STUB
        return _STUB if to > x else -_STUB

    def _add_strand(
        self, number: int, way: MessagePath, row: int, line: tuple[float, str, float, str], head: bool
    ) -> None:
        x1, y1, x2, y2 = line
        strand = Strand(
            x1=self._percent(x1),
            y1=y1,
            x2=self._percent(x2),
            y2=y2,
            color=self.colors[way.message.name],
            fate=way.fate,
            head=head,
            title=_path_description(way),
            journey=number,
        )
        self.strands[row].append(strand)


def _path_description(way: MessagePath) -> str:
    """The description of a message's path."""
    begun = f"sent in step {way.sent}" if way.sent else "sent before this run"
    ended: dict[Fate, str] = {
        "received": f"received by {way.target} in step {way.ended}",
        "again": f"received again by {way.target} in step {way.ended}",
        "lost": f"lost in step {way.ended}",
        "open": "not received by any step of the spec",
        "next": "received when the steps repeat",
        "waiting": "not received in this run",
    }
    if way.target == LATE:
        begun, ended["received"] = f"given up in step {way.sent}", f"run in step {way.ended}"
    return printable(f"{way.text}: {begun}, {ended[way.fate]}")
