"""Depth-first search for a behaviour of the spec that has the events of a trace.

An event may lead to several states, events of other nodes may come first, and some steps have no event: losses, ends of
rounds, hidden steps, and missing events. The search tries the next event alone first, and the alternatives when that
fails. It visits each point once. So a result is a behaviour, and if there is no result, there is no behaviour.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import islice, product

from quorate.conform.match.conflicts import RECENT_STEPS, Trail, cells_at_fault, contradicted_cells, shorten_trail
from quorate.conform.match.event_order import EventTape, OrderedEvent
from quorate.conform.match.inputs import InputSteps
from quorate.conform.match.messages import Hypothesis, distinct
from quorate.conform.match.partial_order_reduction import Commutativity
from quorate.conform.match.single_node import refutes_node
from quorate.conform.match.slices import CellWriters, Slicer
from quorate.conform.match.successors import MAX_TRIED, Attempt, Successors
from quorate.conform.match.trace_instance import received_kinds
from quorate.conform.read.events import Event, EventSource
from quorate.conform.stepping.cells import Cell, Cells
from quorate.conform.stepping.folding import UndecidedStep, surely_equal
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen

_POINTS_BEFORE_SLICING = 200
"""The search tries slices after this many points without progress, and then ever more rarely."""


@frozen
class SearchPoint:
    """A point of the search: the events before the position `next` and those in `ahead` are taken.

    `hidden` counts the hidden steps since the last event. `gaps` has the number of missing steps that each node can
    still take before its next event. `closed`: the point was reached by a step without an event. The search tries
    further steps without events from the previous point, so it does not try them from this one.
    """

    next: int
    ahead: frozenset[int]
    run: Hypothesis
    hidden: int = 0
    gaps: tuple[tuple[EventSource, int], ...] = ()
    closed: bool = field(default=False, compare=False)
    trail: Trail | None = field(default=None, compare=False, repr=False)

    def is_pending(self, place: int) -> bool:
        return place >= self.next and place not in self.ahead

    @property
    def accepted_count(self) -> int:
        return self.next + len(self.ahead)


@dataclass
class Rejection:
    """The event at which the longest runs ended: the first of their points, the position of the event, the runs, and
    the failed attempts."""

    point: SearchPoint
    place: int
    ordered: OrderedEvent
    runs: list[Hypothesis]
    tried: list[Attempt]
    trails: dict[int, Trail | None] = field(default_factory=dict)  # by the identity of an attempt's result
    is_refuted: bool = False  # by a slice, so other orders were not tried

    @property
    def accepted_count(self) -> int:
        return self.point.accepted_count


@frozen
class HiddenSteps:
    """The hidden actions, by number, and how many hidden steps there may be between two events.

    `is_stated`: the user has given this number, so it is not a limit of the search. The hidden steps `of_threads`
    are not counted.
    """

    hidden: tuple[int, ...]
    max_steps: int
    is_stated: bool
    of_threads: tuple[int, ...] = ()

    @property
    def actions(self) -> tuple[int, ...]:
        return *self.hidden, *self.of_threads


class BehaviourSearch:
    """One search in one instance: the order in which it tries events and their alternatives.

    It has `inputs` if the events are inputs of their nodes.
    """

    def __init__(
        self,
        steps: Successors,
        tape: EventTape,
        commuting: Commutativity,
        unseen: HiddenSteps,
        progress: Callable[[int], None],
        inputs: InputSteps | None,
    ) -> None:
        self.inputs = inputs
        self.steps, self.tape, self.commuting, self.unseen, self.progress = steps, tape, commuting, unseen, progress
        self.survey, self.spec = steps.survey, steps.driver.spec
        self.rejection: Rejection | None = None
        self.accepted_count = 0  # events of the longest run
        self.longest: Hypothesis | None = None
        self.hides_more = False  # a further hidden step would have reached a new run
        self._next_round = next((i for i, a in enumerate(self.spec.actions) if a.origin is ir.Origin.NEXT_ROUND), None)
        self._writers: CellWriters | None = None
        self._missing = {lane: gap.node for (lane, _), gap in self.survey.gaps.items()}

    @property
    def lacks_hidden_steps(self) -> bool:
        """Whether the limit of the search, and not one that the user has stated, has excluded a run."""
        return self.hides_more or (self.inputs is not None and self.inputs.needs_more)

    def first_points(self, runs: Iterable[Hypothesis]) -> list[SearchPoint]:
        gaps = tuple((lane, gap.size) for (lane, nth), gap in self.survey.gaps.items() if nth == 0)
        return [SearchPoint(0, frozenset(), run, 0, gaps) for run in runs]

    def skip_rejected_event(self) -> list[SearchPoint]:
        """The point after the rejected event, with the state that the event reports."""
        rejection, self.rejection = self.rejection, None
        assert rejection is not None
        self.steps.undecided.clear()
        self.steps.undecided_since = self.survey.events
        run = self.steps.reported.apply_unchecked(rejection.point.run, rejection.ordered.resolved)
        return self._advance_point(rejection.point, rejection.place, rejection.ordered, [run])

    def find_behaviours(self, points: Sequence[SearchPoint], unfoldable: Set[str]) -> Iterator[Hypothesis]:
        """The ends of the behaviours from these points that have all remaining events. Raises SearchAbandoned.

        The search ends early if an event fails, and it can help to unfold more of an order in `unfoldable`.
        """
        todo: list[SearchPoint | Iterator[SearchPoint]] = list(reversed(points))
        known: set[SearchPoint] = set()
        sure = points[0].accepted_count  # the number of accepted events when there were no alternatives left
        patience = min(_POINTS_BEFORE_SLICING, self.steps.max_states)
        while todo and (self.rejection is None or unfoldable.isdisjoint(self.steps.undecided)):
            point = todo.pop()
            if not isinstance(point, SearchPoint):
                following = next(point, None)
                if following is None:
                    continue
                todo.append(point)
                point = following
            elif not todo:
                known.clear()
                if point.accepted_count // RECENT_STEPS > sure // RECENT_STEPS:
                    point = replace(point, trail=shorten_trail(point.trail))
                sure, points = point.accepted_count, [point]
                if self.rejection is None or self.rejection.accepted_count < sure:
                    self.tape.forget_before(point.next)
            if todo:
                if point in known:
                    continue
                known.add(point)
                if len(known) > patience + point.accepted_count - sure:
                    if self._is_refuted(points):
                        return
                    if patience == self.steps.max_states:
                        raise self.steps.too_many_states()
                    patience = min(4 * patience + 1, self.steps.max_states)
            if self.tape.event_at(point.next) is None:
                yield point.run
                continue
            if point.accepted_count > self.accepted_count:
                self.accepted_count, self.longest = point.accepted_count, point.run
            self.progress(point.accepted_count)
            todo += self._next_points(point)
            if self.rejection is not None and self.rejection.ordered.resolved.outside:
                return  # no alternative can help

    def blame_event(self) -> Rejection:
        """The rejection after a search without a result. If its event only waits for one that fails, it is that one."""
        assert self.rejection is not None
        resolved = self.rejection.ordered.resolved
        if not (self.rejection.is_refuted or resolved.outside or self.commuting.commutes_with_all(resolved)):
            self.rejection = next((each for each, _ in self._failing_events()), self.rejection)
        return self.rejection

    # --- the event at fault ---------------------------------------------------------------------------

    def _is_refuted(self, first: Sequence[SearchPoint]) -> bool:
        """Whether a slice shows that no behaviour continues these points, which differ only in their states."""
        if self.inputs is not None:
            known, runs = self.rejection, [each.run for each in first]
            if known is None or not refutes_node(
                self.inputs, self.tape, self.commuting, runs, first[0].is_pending, known.place
            ):
                return False
            self.rejection = replace(known, is_refuted=True)
            return True
        for wide, (rejection, cells) in product((False, True), self._failing_events()):
            slicer = Slicer(self.steps, self._all_writers(), [each.run.state for each in first], first[0].is_pending)
            if first[0].is_pending(rejection.place) and slicer.refutes(rejection.place, cells, wide):
                self.rejection = replace(rejection, is_refuted=True)
                return True
        return False

    def _failing_events(self) -> list[tuple[Rejection, set[Cell]]]:
        """The events that fail after the longest run, with the cells at fault. Those that may only wait are last."""
        known = self.rejection
        if known is None or not self.survey.open_order or known.point.next < self.tape.first_kept:
            return []
        point, found = known.point, [known]
        for place in self.tape.next_positions(point.next, point.ahead):
            ordered, runs, tried, _ = self._try_event(point, place)
            if not runs and place != known.place:
                found.append(Rejection(point, place, ordered, [point.run], tried))
        found.sort(key=lambda each: bool(self.steps.guards.first_reason(result for _, result in each.tried)))
        return sorted(((each, self._cells_at_fault(each)) for each in found), key=lambda each: self._may_wait(*each))

    def _cells_at_fault(self, rejection: Rejection) -> set[Cell]:
        resolved, cells = rejection.ordered.resolved, self.steps.cells
        found = {cell for attempt in rejection.tried for cell in cells_at_fault(cells, resolved, attempt)}
        with suppress(UndecidedStep):
            found |= contradicted_cells(cells, resolved, rejection.point.run.state) if resolved.idle else set()
        return found

    def _may_wait(self, rejection: Rejection, cells: Set[Cell]) -> bool:
        """Whether the event may need a message, or a later event of another lane may change one of the cells."""
        if not cells or received_kinds(
            self.spec.actions[each.action] for each in rejection.ordered.resolved.candidates
        ):
            return True
        writers = self._all_writers()
        later = (place for cell in cells for place in writers.events_writing(cell) if rejection.point.is_pending(place))
        return any(writers.lane(place) != writers.lane(rejection.place) for place in later)

    def _all_writers(self) -> CellWriters:
        if self._writers is None:
            self._writers = self._build_writers(self.steps.cells)
        return self._writers

    def _build_writers(self, cells: Cells) -> CellWriters:
        unlogged = [
            i
            for i, action in enumerate(self.spec.actions)
            if self.survey.gaps or self.inputs or action.kind == "lose" or i in (*self.unseen.actions, self._next_round)
        ]
        return CellWriters(self.steps, cells, self.tape.read_remaining(), unlogged)

    def confirms_rejection(self, rejection: Rejection, first: Iterable[Hypothesis], cells: Cells) -> bool:
        """Whether a slice without unknown cells confirms the rejection of another search. This one must be unused."""
        writers, last = self._build_writers(cells), self.survey.events if self.survey.open_order else rejection.place
        slicer = Slicer(self.steps, writers, [run.state for run in first], lambda place: place <= last, lenient=True)
        known = {cell for cell in self._cells_at_fault(rejection) if cell[0] not in writers.unknown}
        return slicer.refutes(rejection.place, known) or slicer.refutes(rejection.place, known, wide=True)

    # --- what comes next ------------------------------------------------------------------------------

    def _next_points(self, point: SearchPoint) -> Iterator[SearchPoint | Iterator[SearchPoint]]:
        """The next points, in reverse order: the search visits the last one first."""
        place, free = self._first_event(point)
        following = self._points_after_event(point, place)
        may_hide = not point.closed and bool(self.unseen.actions or point.gaps or self._next_round is not None)
        if may_hide or not free:
            yield self._alternative_points(point, None if free else place, may_hide)
        yield from reversed(following)

    def _first_event(self, point: SearchPoint) -> tuple[int, bool]:
        """The position of the event to try first, and whether it commutes with all events of other nodes."""
        if not self.survey.open_order:
            return point.next, True
        if not self.unseen.actions:
            waiting = {lane for lane, _ in point.gaps}
            for place in self.tape.next_positions(point.next, point.ahead):
                ordered = self.tape.event_at(place)
                assert ordered is not None
                resolved = ordered.resolved
                # A lost step can handle any message, so it comes after the events that can send one.
                late = resolved.event.lane in waiting or self.steps.has_lost_steps(point.run, resolved)
                if not late and self.commuting.commutes_with_all(resolved):
                    return place, True
        return point.next, not point.gaps and not self.unseen.actions and self._is_only_head(point)

    def _is_only_head(self, point: SearchPoint) -> bool:
        return bool(self.survey.killed) and len(list(self.tape.next_positions(point.next, point.ahead))) == 1

    def _alternative_points(self, point: SearchPoint, first: int | None, may_hide: bool) -> Iterator[SearchPoint]:
        """The alternatives to the event tried `first`: events of other nodes, and steps without an event."""
        if first is not None:
            for place in self.tape.next_positions(point.next, point.ahead):
                for each in self._points_after_event(point, place) if place != first else ():
                    yield from (each,) if isinstance(each, SearchPoint) else each
        edge, reached = [point] if may_hide else [], {point}
        while edge:
            following = []
            for each in edge:
                for new in self._points_after_unlogged(each):
                    if new not in reached:
                        reached.add(new)
                        following.append(new := replace(new, trail=self._extend_trail(each, new.run)))
                        yield new
            edge = following
        if may_hide and self.unseen.hidden and not self.unseen.is_stated and not self.hides_more:
            self.hides_more = self._can_hide_more(reached)

    def _can_hide_more(self, reached: Set[SearchPoint]) -> bool:
        known = {(each.run, each.gaps) for each in reached}
        at_limit = (replace(each, hidden=0) for each in reached if each.hidden == self.unseen.max_steps)
        return any((new.run, new.gaps) not in known for each in at_limit for new in self._points_after_unlogged(each))

    def _points_after_event(self, point: SearchPoint, place: int) -> list[SearchPoint | Iterator[SearchPoint]]:
        """The points after the event at a position."""
        ordered, runs, tried, further = self._try_event(point, place)
        if not runs:
            self._record_failure(point, place, ordered, tried)
        if not self.steps.excuse and (excuse := self.steps.guards.first_reason(result for _, result in tried)):
            # A later guard is false too. Events of other nodes can still show that this is a fault.
            others = self.tape.next_positions(point.next, point.ahead) if self.survey.open_order else ()
            if runs or not any(self._try_event(point, other)[1] for other in others if other != place):
                self.steps.excuse = excuse
        points = self._advance_point(point, place, ordered, self._sort_likely_first(distinct(runs)))
        return [*points] if further is None else [*points, self._further_points(point, place, ordered, further)]

    def _further_points(
        self, point: SearchPoint, place: int, ordered: OrderedEvent, runs: Iterator[Hypothesis]
    ) -> Iterator[SearchPoint]:
        while True:
            self.steps.here = point.accepted_count
            if (run := next(runs, None)) is None:
                return
            yield from self._advance_point(point, place, ordered, [run])

    def _try_event(
        self, point: SearchPoint, place: int
    ) -> tuple[OrderedEvent, list[Hypothesis], list[Attempt], Iterator[Hypothesis] | None]:
        """The event at a position, the runs after it, and the failed attempts. An input has its further runs last."""
        ordered = self.tape.event_at(place)
        assert ordered is not None
        tried: list[Attempt] = []
        self.steps.here = point.accepted_count
        runs: list[Hypothesis] = []
        found = (self.inputs or self.steps).runs_after_event(point.run, ordered.resolved, tried)
        try:
            runs += () if ordered.order_error else islice(found, 1 if self.inputs else None)
        except UndecidedStep as reason:
            self.steps.note_undecided(reason)
        return ordered, runs, tried, found if self.inputs and runs else None

    def _sort_likely_first(self, runs: list[Hypothesis]) -> list[Hypothesis]:
        """If a guard limits a choice from an order, try the greatest first: programs send and commit all they can."""
        if len(runs) < 2 or not runs[0].past or not runs[-1].past:
            return runs
        first, last = (run.past[-1][1].taken.choices for run in (runs[0], runs[-1]))
        for (binder, least), (other, greatest) in zip(first, last, strict=False):
            if binder is other and isinstance(binder.type, ty.Order) and least < greatest:
                last_single = (
                    self.steps.matcher.domains.size(binder.type) - 1 - (binder.type.name in self.survey.names.axes)
                )
                return runs[::-1] if greatest < last_single else runs
        return runs

    def _advance_point(
        self, point: SearchPoint, place: int, ordered: OrderedEvent, runs: Iterable[Hypothesis]
    ) -> list[SearchPoint]:
        first, ahead = (point.next, point.ahead | {place}) if place != point.next else (point.next + 1, point.ahead)
        while first in ahead:
            ahead -= {first}
            first += 1
        gaps = self._gaps_after_event(point, ordered) if self.survey.gaps else ()
        event = ordered.resolved.event
        return [
            SearchPoint(
                first, ahead, run.with_event_in_path(event), 0, gaps, trail=self._extend_trail(point, run, event)
            )
            for run in runs
        ]

    def _extend_trail(self, point: SearchPoint, run: Hypothesis, event: Event | None = None) -> Trail:
        changed = self.steps.cells.changed_cells(point.run.state, run.state)
        if event is None:
            return Trail(point.trail, None, changed)
        return Trail(point.trail, event.where, changed, event.sent_ids, event.received_id)

    def _gaps_after_event(self, point: SearchPoint, ordered: OrderedEvent) -> tuple[tuple[EventSource, int], ...]:
        lane, nth = ordered.resolved.place
        gap = self.survey.gaps.get((lane, nth + 1))
        others = tuple(each for each in point.gaps if each[0] != lane)
        return others if gap is None else (*others, (lane, gap.size))

    def _record_failure(self, point: SearchPoint, place: int, ordered: OrderedEvent, tried: list[Attempt]) -> None:
        """Keep the failed attempts of the longest runs."""
        if self.rejection is None or point.accepted_count > self.rejection.accepted_count or ordered.resolved.outside:
            self.rejection = Rejection(point, place, ordered, [], [])
        if (
            point.accepted_count == self.rejection.accepted_count
            and ordered is self.rejection.ordered
            and len(self.rejection.runs) < MAX_TRIED
        ):
            self.rejection.runs.append(point.run)
            self.rejection.tried += (kept := tried[: MAX_TRIED - len(self.rejection.tried)])
            self.rejection.trails |= {id(result): point.trail for _, result in kept}

    # --- steps without an event -----------------------------------------------------------------------

    def _only_removes_request(self, number: int, before: Hypothesis, after: Hypothesis) -> bool:
        """Whether a late request has had no effect, like a lost one. Losses are tried before steps that read it."""
        if not (action := self.spec.actions[number]).is_handler:
            return False
        others = (i for i, variable in enumerate(self.spec.variables) if variable.message != action.message)
        return all(surely_equal(before.state[i], after.state[i]) for i in others)

    def _points_after_unlogged(self, point: SearchPoint) -> Iterator[SearchPoint]:
        """The points after one step without an event."""
        self.steps.here = point.accepted_count
        if self._next_round is not None:
            for run in self.steps.runs_after_round(point.run, self._next_round):
                yield replace(point, run=run, closed=True)
        for number in self.unseen.of_threads:
            for run in self.steps.runs_after_action(point.run, None, number):
                if not self._only_removes_request(number, point.run, run):
                    yield replace(point, run=run, closed=True)
        if point.hidden < self.unseen.max_steps:
            for number in self.unseen.hidden:
                for run in self.steps.runs_after_action(point.run, None, number):
                    yield replace(point, run=run, hidden=point.hidden + 1, closed=True)
        for lane, _ in point.gaps:
            gaps = tuple((each, n - (each == lane)) for each, n in point.gaps if each != lane or n > 1)
            node = self._missing[lane]
            for number, action in enumerate(self.spec.actions):
                if action.kind != "lose" and number != self._next_round and action.role in (node and node[0], None):
                    for run in self.steps.runs_after_action(point.run, node, number):
                        yield replace(point, run=run, gaps=gaps, closed=True)
