"""Reads long logs in one pass, and cuts their events into pieces. A message is not received before it is sent."""

import time
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import chain, islice

from quorate.conform.match.event_order import LineTranslator
from quorate.conform.match.successors import SearchAbandoned
from quorate.conform.read.events import PAUSE_SECONDS, Event, EventSource, TraceFiles
from quorate.conform.resolve.map_file import NameMap
from quorate.support.budget import Budget

_MAX_PAUSES = 150  # pauses for which an event of a followed log waits for the sending of its message
_SAMPLE = 200  # lines at the start of a file that show which nodes it has


class Pieces:
    """The pieces of one trace, of about `size` events. At most `window` events wait for others.

    `side_by_side`: no node has events in two files.
    """

    def __init__(self, trace: TraceFiles, renaming: NameMap, size: int, window: int, budget: Budget) -> None:
        self._trace, self._size, self._window, self._budget = trace, size, window, budget
        self._lines = LineTranslator(renaming, trace)
        self._groups = [[file] for file in trace.files] if trace.follow else _group_rotated_files(trace)
        self._group_of: dict[EventSource, int] = {}
        self.side_by_side = len(self._groups) == len(trace.files)

    def __iter__(self) -> Iterator[tuple[list[Event], bool]]:
        """Each piece, and whether it is known to be the last one. Raises SpecError, SearchAbandoned and Stopped."""
        logs = [self._group_events(i) for i in range(len(self._groups))]
        sent = [name for start in self._trace.header.start for name in start.sent_ids]
        piece: list[Event] = []
        size = self._size
        for event in chain(*logs) if self._trace.header.ordered else _StreamingMerge(logs, self._window, sent).events():
            if piece and (event is None or len(piece) >= size):
                yield piece, False
                piece, size = [], self._size
            if event is None:
                self._pause()
                continue
            piece.append(event)
            if event.action == "restart":  # a lost step can have handled a message that the merge finds later
                size = min(max(size, len(piece) + self._size // 4), 2 * self._size)
        yield piece, True

    def _pause(self) -> None:
        self._budget.check_time()
        time.sleep(PAUSE_SECONDS)

    def _group_events(self, group: int) -> Iterator[Event | None]:
        for line in chain.from_iterable(self._trace.stream(file) for file in self._groups[group]):
            if line is None:
                yield None
            elif (event := self._lines.event(line)) is not None:
                if len(self._groups) > 1 and self._group_of.setdefault(event.lane, group) != group:
                    raise SearchAbandoned(f"the events of {event.node} are in several files; join these files")
                yield event


def _group_rotated_files(trace: TraceFiles) -> list[list[str]]:
    """The files, in groups that continue each other because they have events of the same nodes."""
    groups: list[tuple[set[EventSource], list[str]]] = []
    for file in trace.files:
        lanes = {event.lane for event in islice(trace.events(file), _SAMPLE)}
        group = next((each for each in groups if each[0] & lanes), None)
        if group is None:
            groups.append(group := (set(), []))
        group[0].update(lanes)
        group[1].append(file)
    return [files for _, files in groups]


@dataclass(eq=False)
class _Log:
    """An open log, and the lane of its last event. `mixed`: it has events of several lanes."""

    events: Iterator[Event | None]
    lane: EventSource | None = None
    mixed: bool = False


@dataclass
class _WaitingEvents:
    """The events of a lane that wait, and the number of pauses for which the first one has waited."""

    events: deque[Event] = field(default_factory=deque)
    pauses: int = 0


class _StreamingMerge:
    """Topological sort in one pass, without knowing which messages the rest of the logs send.

    If no event is ready and nothing more can be read, one of them stops waiting. The check then finds that its message
    is missing.
    """

    def __init__(self, logs: list[Iterator[Event | None]], window: int, sent: list[str]) -> None:
        self._logs, self._window = [_Log(each) for each in logs], window
        self._sent, self._older = set(sent), set[str]()
        self._since = 0  # the number of events since `_sent` was empty
        self._lanes: dict[EventSource, _WaitingEvents] = {}
        self._buffered = 0

    def events(self) -> Iterator[Event | None]:
        """The events. None means that followed logs have no new events."""
        while self._logs or self._lanes:
            if ready := [lane for lane, waiting in self._lanes.items() if not self._unsent_ids(waiting.events[0])]:
                yield from map(self._pop_event, ready)
            full = self._buffered >= self._window
            hungry = [log for log in self._logs if log.lane not in self._lanes and not (full and log.mixed)]
            if self._read_one_each(hungry) or ready or (not full and self._read_one_each(self._logs)):
                continue
            if full or not self._logs or any(each.pauses > _MAX_PAUSES for each in self._lanes.values()):
                yield self._pop_event(self._lane_to_release())
                continue
            for waiting in self._lanes.values():
                waiting.pauses += 1
            yield None

    def _read_one_each(self, logs: list[_Log]) -> bool:
        """Read one event from each of these logs. Returns whether there was one, or a log has ended."""
        before = self._buffered, len(self._logs)
        for log in list(logs):
            event = next(log.events, False)
            if isinstance(event, Event):
                log.mixed |= log.lane not in (None, event.lane)
                log.lane = event.lane
                self._lanes.setdefault(event.lane, _WaitingEvents()).events.append(event)
                self._buffered += 1
            elif event is not None:
                self._logs.remove(log)
        return before != (self._buffered, len(self._logs))

    def _unsent_ids(self, event: Event) -> list[str]:
        return [name for name in event.needed_ids if name not in self._sent and name not in self._older]

    def _pop_event(self, lane: EventSource) -> Event:
        waiting = self._lanes[lane]
        event, waiting.pauses = waiting.events.popleft(), 0
        if not waiting.events:
            del self._lanes[lane]
        self._buffered -= 1
        self._since += 1
        if self._since > 2 * self._window:
            self._sent, self._older, self._since = set(), self._sent, 0
        self._sent.update(event.sent_ids)
        return event

    def _lane_to_release(self) -> EventSource:
        """The lane that stops waiting: if possible, one for which others wait, and that does not wait for them."""
        sender = {name: lane for lane, each in self._lanes.items() for event in each.events for name in event.sent_ids}
        waits_for = {
            lane: {sender[name] for name in self._unsent_ids(each.events[0]) if name in sender}
            for lane, each in self._lanes.items()
        }
        awaited = {lane for lanes in waits_for.values() for lane in lanes}
        return min(self._lanes, key=lambda lane: (bool(waits_for[lane]), lane not in awaited))
