"""Causal order: merges the events of all nodes, with each message sent before it is received."""

from bisect import bisect_left
from collections import Counter, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace

from quorate.conform.read.events import Event, EventIndex, EventSource, TraceFiles
from quorate.conform.read.line_nodes import PATH_HINT
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.map_file import NameMap
from quorate.support.frozen import frozen


class LineTranslator:
    """Translates lines into events with the names of the spec, and counts missing lines by `seq`.

    Lines that the map file excludes are not missing, nor are those without `seq` or with another name of the node.
    If it is unclear whether `seq` counts such lines, the gap stays, and the verdict names it.
    """

    def __init__(self, renaming: NameMap, trace: TraceFiles) -> None:
        self._trace, self._renaming = trace, renaming
        self._last: dict[EventSource, int] = {}  # by lane: the `seq` of the last line
        self._counted = Counter[EventSource]()  # by renamed lane: the number of the last line, even without `seq`
        self._unclear: set[EventSource] = set()  # the renamed lanes in which `seq` may not count all lines
        self._with_gap: set[EventSource] = set()
        self._missing: dict[EventSource, int] = {}  # how many lines are missing since the last event
        self._files: dict[EventSource, str] = {}

    def event(self, line: Event) -> Event | None:
        """The event of the next line; None if the map file excludes it. Raises SpecError (Q1001, Q1004)."""
        event = self._renaming.rename_event(line)
        self._count_missing(line, event)
        if event is not None and self._renaming.text is not None:
            self._check_file(event)
        if event is None or line.lane not in self._missing:
            return event
        return replace(event, missing=self._missing.pop(line.lane))

    def _check_file(self, event: Event) -> None:
        """Each node must have one text log, because the order of several is unknown."""
        if (first := self._files.setdefault(event.lane, event.where.file)) != event.where.file:
            hint = f"join rotated logs from the oldest to the newest. For different nodes, {PATH_HINT}"
            raise event.where.error("Q1004", f"the node `{event.node}` also has events in `{first}`", hint)

    def _count_missing(self, line: Event, event: Event | None) -> None:
        lane = self._renaming.rename_lane(line.lane) if event is None else event.lane
        counted = self._counted[lane]
        self._counted[lane] = counted + 1 if line.seq is None else line.seq
        if line.seq is None:
            if event is None or event.action in ("crash", "restart"):  # another program can have written it
                self._unclear.add(lane)
            return
        if line.seq <= counted:
            self._unclear.add(lane)
        anywhere = self._trace.header.start or line.base is not None
        before = self._last.get(line.lane, max(line.seq - 1, 0) if anywhere else 0)
        self._last[line.lane] = line.seq
        if line.seq <= before:
            hint = "number the lines of each node 1, 2, 3, ..."
            raise line.where.error("Q1001", f"`seq` is {line.seq}, but must be greater than {before}", hint)
        if gap := line.seq - 1 - (before if lane in self._unclear else max(before, counted)):
            self._missing[line.lane] = self._missing.get(line.lane, 0) + gap
            self._with_gap.add(lane)
        if lane in self._with_gap and (lane in self._unclear or (line.node is None and len(self._trace.files) > 1)):
            self._with_gap.remove(lane)
            what = "whether a gap in `seq` stands for missing lines, or for other lines of the trace"
            self._trace.unchecked.add(what, line.where.file, line.where.line)


def read_events(trace: TraceFiles, renaming: NameMap) -> Iterator[Event]:
    """All events with the names of the spec, file by file and line by line."""
    lines = LineTranslator(renaming, trace)
    for file in trace.files:
        yield from (event for line in trace.events(file) if (event := lines.event(line)) is not None)


def events_in_causal_order(
    trace: TraceFiles,
    renaming: NameMap,
    sent: Collection[str],
    after: Mapping[EventIndex, Collection[EventIndex]],
    side_by_side: bool,
) -> Iterator[tuple[Event, str]]:
    """All events, each after those on which it depends.

    `sent` has the ids of all messages whose sending is in the trace. `after` has the other dependencies (see
    `ChannelBreaks`). Files are read in parallel (`side_by_side`), unless a node has events in several files. Events
    that wait for others are buffered. Events in a cycle of dependencies come last, each with a text that names what it
    waits for.
    """
    if trace.header.ordered:
        yield from ((event, "") for event in read_events(trace, renaming))
        return
    merge, lines = _CausalMerge(sent, after), LineTranslator(renaming, trace)
    sources = deque(_Source(trace.events(file)) for file in trace.files)
    while sources:
        # Do not read the file of a waiting node, unless all nodes wait: this limits the buffer.
        source = next((s for s in sources if not merge.is_waiting(s.lane)), sources[0]) if side_by_side else sources[0]
        sources.remove(source)
        line = next(source.events, None)
        if line is None:
            continue
        if side_by_side:
            sources.append(source)
        else:
            sources.appendleft(source)
        event = lines.event(line)
        if event is not None:
            source.lane = event.lane
            yield from ((each, "") for each in merge.add_event(event))
    yield from merge.cyclic_events()


def piece_in_causal_order(events: Iterable[Event], sent: Collection[str], ordered: bool) -> Iterator[tuple[Event, str]]:
    """Like `events_in_causal_order`, for events that are in memory."""
    merge = _CausalMerge(sent, {})
    for event in events:
        for each in (event,) if ordered else merge.add_event(event):
            yield each, ""
    yield from merge.cyclic_events()


@dataclass(eq=False)
class _Source:
    """An open file, and the lane of its last event."""

    events: Iterator[Event]
    lane: EventSource | None = None


class _CausalMerge:
    """Topological sort of a stream of events."""

    def __init__(self, sent: Collection[str], after: Mapping[EventIndex, Collection[EventIndex]]) -> None:
        self._sent, self._after = sent, after
        self._out: set[str] = set()  # the ids of messages whose sending was returned
        self._taken: dict[EventSource, int] = {}  # how many events of each lane were returned
        self._awaited = {before for each in after.values() for before in each}
        self._queues: dict[EventSource, deque[Event]] = {}
        self._waiting: dict[
            str | EventIndex, set[EventSource]
        ] = {}  # lanes, by the message or event that they wait for

    def is_waiting(self, lane: EventSource | None) -> bool:
        return lane is not None and bool(self._queues.get(lane))

    def add_event(self, event: Event) -> Iterator[Event]:
        queue = self._queues.setdefault(event.lane, deque())
        queue.append(event)
        if len(queue) == 1:
            yield from self._release_ready(event.lane)

    def cyclic_events(self) -> Iterator[tuple[Event, str]]:
        """The events in a cycle of dependencies, each with what it waits for."""
        for queue in self._queues.values():
            yield from ((event, self._describe_awaited(event)) for event in queue)

    def _describe_awaited(self, event: Event) -> str:
        missing = self._missing_dependency(event)
        if missing is None or isinstance(missing, str):
            return f"the sending of {missing}" if missing is not None else "an earlier event of its node"
        return f"event {missing[1] + 1} of {missing[0]}"

    def _missing_dependency(self, event: Event) -> str | EventIndex | None:
        """A message or event for which the event must wait; None if it is ready."""
        for message in event.needed_ids:
            if message in self._sent and message not in self._out:
                return message
        for other in self._after.get((event.lane, self._taken.get(event.lane, 0)), ()):
            if self._taken.get(other[0], 0) <= other[1]:
                return other
        return None

    def _release_ready(self, lane: EventSource) -> Iterator[Event]:
        ready = [lane]
        while ready:
            lane = ready.pop()
            queue = self._queues[lane]
            while queue:
                missing = self._missing_dependency(queue[0])
                if missing is not None:
                    self._waiting.setdefault(missing, set()).add(lane)
                    break
                event = queue.popleft()
                yield event
                nth = self._taken.get(lane, 0)
                self._taken[lane] = nth + 1
                if (lane, nth) in self._awaited:
                    ready.extend(self._waiting.pop((lane, nth), ()))
                for name in event.sent_ids:
                    if name not in self._out:
                        self._out.add(name)
                        ready.extend(self._waiting.pop(name, ()))


# --- other orders -----------------------------------------------------------------------------------


@frozen
class OrderedEvent:
    """An event on the tape. `after` has the positions of the events of other nodes that must come before it.

    `order_error`: the reason why the event cannot be in any order.
    """

    resolved: ResolvedEvent
    after: tuple[int, ...] = ()
    order_error: str = ""


class EventTape:
    """The events of a trace in one possible order, and the constraints on other orders.

    Events are read when they are needed, and kept until `forget_before` is called.
    """

    def __init__(
        self,
        events: Iterator[tuple[Event, str]],
        resolve: Callable[[Event], ResolvedEvent],
        lanes: Mapping[EventSource, int],
        after: Mapping[EventIndex, Collection[EventIndex]],
        is_sent: Callable[[str], bool],
        open_order: bool,
    ) -> None:
        """`lanes`: the number of events of each; `is_sent`: whether the trace must contain the sending of a message."""
        self._events, self._resolve, self._counts = events, resolve, lanes
        self._after, self._is_sent, self._open = after, is_sent, open_order
        self._ordered: dict[int, OrderedEvent] = {}
        self.first_kept, self._read = 0, 0  # the first position that is kept, and the first that was not read
        self._senders: dict[str, int] = {}
        self._places: dict[EventIndex, int] = {}
        self._awaited = {before for each in after.values() for before in each}
        self._lanes: dict[EventSource, list[int]] = {lane: [] for lane in lanes}
        self._ends: dict[EventSource, int] = dict.fromkeys(lanes, 0)  # how many events of each lane were read

    def event_at(self, place: int) -> OrderedEvent | None:
        """The event at a position; None after the last one."""
        while place >= self._read:
            if not self._read_next():
                return None
        return self._ordered[place]

    def read_remaining(self) -> dict[int, ResolvedEvent]:
        """All events that are not forgotten, by position."""
        while self._read_next():
            pass
        return {place: ordered.resolved for place, ordered in self._ordered.items()}

    def next_positions(self, first: int, ahead: Collection[int]) -> Iterator[int]:
        """The positions of the events that may come next.

        `first` is the position of the first event that was not taken. `ahead` has the later ones that were taken.
        """
        if self.event_at(first) is None:
            return
        yield first
        if not self._open:
            return
        for lane, places in self._lanes.items():
            place = self._lane_head(lane, places, first, ahead)
            if place is None or place == first:
                continue
            ordered = self._ordered[place]
            if not ordered.order_error and all(before < first or before in ahead for before in ordered.after):
                yield place

    def forget_before(self, first: int) -> None:
        """Drop the events before this position."""
        for place in range(self.first_kept, first):
            ordered = self._ordered.pop(place)
            if self._open:
                places = self._lanes[ordered.resolved.event.lane]
                del places[: bisect_left(places, first)]
        self.first_kept = max(self.first_kept, first)

    def _lane_head(self, lane: EventSource, places: list[int], first: int, ahead: Collection[int]) -> int | None:
        i = bisect_left(places, first)
        while True:
            while i == len(places):
                if self._ends[lane] == self._counts[lane] or not self._read_next():
                    return None
            if places[i] not in ahead:
                return places[i]
            i += 1

    def _read_next(self) -> bool:
        event, awaited = next(self._events, (None, ""))
        if event is None:
            return False
        place, self._read = self._read, self._read + 1
        order_error = f"this event depends on {awaited}, which depends on this event" if awaited else ""
        if event.heard and not order_error:
            late = (name for name in event.heard if name not in self._senders and self._is_sent(name))
            order_error = next((f"the message {name} was not sent before" for name in late), "")
        before = self._note_order(event, place) if self._open else ()
        self._ordered[place] = OrderedEvent(self._resolve(event), before, order_error)
        for name in event.sent_ids:
            self._senders.setdefault(name, place)
        return True

    def _note_order(self, event: Event, place: int) -> tuple[int, ...]:
        """The positions of the events that must come before this one, which is the next event of its lane."""
        here = (event.lane, self._ends[event.lane])
        before = [self._senders[name] for name in event.needed_ids if name in self._senders]
        before += [self._places[nth] for nth in self._after.get(here, ()) if nth in self._places]
        self._ends[event.lane] += 1
        self._lanes[event.lane].append(place)
        if here in self._awaited:
            self._places[here] = place
        return tuple(before)


# --- channels that a crash breaks -------------------------------------------------------------------


@dataclass
class _SentMessage:
    """A sent message, with the sender's state at that time."""

    id: str
    kind: str
    by: EventIndex
    start: int  # the number of the sender's restarts before
    to: EventSource | None = None


@dataclass
class ChannelBreaks:
    """The constraints of restarts on the order of events, if channels are queues that a crash breaks.

    A restart empties the queues to and from its node. So there are three constraints:

    * A message that the node sent before the restart is received before the restart.
    * A message that the node receives after the restart is sent after the restart.
    * If a message of the same sender is older and was never received, it was lost in the restart. So it was sent
      before the restart. This holds only if no step without an event can receive or lose messages of this kind.

    All orders that satisfy these constraints are equivalent. A crash without a restart has the same effect.
    """

    _sent: list[_SentMessage] = field(default_factory=list)  # the messages of each sender are in order
    _received: dict[str, tuple[EventIndex, int]] = field(
        default_factory=dict
    )  # by id: the event, and the receiver's restarts before it
    _restarts: dict[EventSource, list[EventIndex]] = field(default_factory=dict)
    _crashed: set[EventSource] = field(default_factory=set)  # the lanes whose last event is a crash

    def record_event(self, event: Event, nth: int, breaks: bool, receives: bool) -> None:
        """Record the next event of a node. `breaks`: it breaks channels; `receives`: it removes a message from one."""
        lane, here = event.lane, (event.lane, nth)
        restarts = self._restarts.setdefault(lane, [])
        if receives and event.received_id is not None:
            self._received[event.received_id] = (here, len(restarts))
        if breaks:
            if lane in self._crashed and event.action == "restart":
                restarts.pop()
            restarts.append(here)
        (self._crashed.add if event.action == "crash" else self._crashed.discard)(lane)
        for message in event.sent or ():
            if message.get("id") is not None:
                self._sent.append(_SentMessage(message["id"], message["type"], here, len(restarts), message.get("to")))

    def postpone_break(self, event: Event, nth: int) -> None:
        """Move the last break of a node to this event: its crash has kept the connections until now."""
        if restarts := self._restarts.get(event.lane):
            crash, restarts[-1] = restarts[-1], (event.lane, nth)
            for message in self._sent:
                message.start -= message.by == crash

    def knows_receivers(self, kinds: Collection[str]) -> bool:
        """Whether the receiver of each message of these kinds is known."""
        return all(m.to is not None or m.id in self._received for m in self._sent if m.kind in kinds)

    def order_constraints(self, followed: Collection[str]) -> dict[EventIndex, set[EventIndex]]:
        """The events that must come before each event.

        `followed`: the kinds of messages that are lost only in restarts, which are in the trace.
        """
        found: dict[EventIndex, set[EventIndex]] = {}
        channels: dict[tuple[EventSource, EventSource | None], list[_SentMessage]] = {}
        for message in self._sent:
            to = self._received[message.id][0][0] if message.id in self._received else message.to
            channels.setdefault((message.by[0], to), []).append(message)
        for (sender, to), messages in channels.items():
            restarts = [] if to is None else self._restarts.get(to, [])
            for later, earlier in self._channel_constraints(self._restarts[sender], restarts, messages, followed):
                found.setdefault(later, set()).add(earlier)
        return found

    def _channel_constraints(
        self,
        sender: list[EventIndex],
        receiver: list[EventIndex],
        messages: Iterable[_SentMessage],
        followed: Collection[str],
    ) -> Iterator[tuple[EventIndex, EventIndex]]:
        """Pairs of events; the second must come before the first. `sender` and `receiver` are their restarts."""
        start, lost = 0, None  # the receiver's restarts at its last receipt; the last message since then that was lost
        for message in messages:
            if message.id not in self._received:
                lost = message if message.kind in followed else lost
                continue
            receipt, now = self._received[message.id]
            if message.start < len(sender) and receipt[0] != message.by[0]:
                yield sender[message.start], receipt
            if now > start:
                yield message.by, receiver[now - 1]
                if lost is not None and lost.start == message.start:
                    yield receiver[now - 1], lost.by
            start, lost = now, None
