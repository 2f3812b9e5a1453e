"""Depth-first search for a behaviour of the spec that has the events of a trace.

An event may lead to several states, events of other nodes may come first, and some steps have no event: losses, ends of
rounds, hidden steps, and missing events. The search tries the next event alone first, and the alternatives when that
fails. It visits each point once. So a result is a behaviour, and if there is no result, there is no behaviour.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from dataclasses import dataclass, field, replace

from quorate.conform.match.event_order import OrderedEvent, Tape
from quorate.conform.match.messages import Hypothesis, distinct
from quorate.conform.match.partial_order_reduction import Commuting
from quorate.conform.match.successors import MOST_TRIED, Attempt, Successors
from quorate.conform.read.events import EventSource
from quorate.conform.stepping.folding import Undecided
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen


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

    @property
    def accepted(self) -> int:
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

    @property
    def accepted(self) -> int:
        return self.point.accepted


@frozen
class Unseen:
    """The hidden actions, by number, and how many hidden steps there may be between two events."""

    hidden: tuple[int, ...]
    most: int


class BehaviourSearch:
    """One search in one instance: the order in which it tries events and their alternatives."""

    def __init__(
        self, steps: Successors, tape: Tape, commuting: Commuting, unseen: Unseen, progress: Callable[[int], None]
    ) -> None:
        self.steps, self.tape, self.commuting, self.unseen, self.progress = steps, tape, commuting, unseen, progress
        self.survey, self.spec = steps.survey, steps.driver.spec
        self.rejection: Rejection | None = None
        self.accepted = 0  # events of the longest run
        self.longest: Hypothesis | None = None
        self._next_round = next((i for i, a in enumerate(self.spec.actions) if a.origin is ir.Origin.NEXT_ROUND), None)
        self._missing = {lane: gap.node for (lane, _), gap in self.survey.gaps.items()}

    def first_points(self, runs: Iterable[Hypothesis]) -> list[SearchPoint]:
        gaps = tuple((lane, gap.size) for (lane, nth), gap in self.survey.gaps.items() if nth == 0)
        return [SearchPoint(0, frozenset(), run, 0, gaps) for run in runs]

    def past_rejection(self) -> list[SearchPoint]:
        """The point after the rejected event, with the state that the event reports."""
        rejection, self.rejection = self.rejection, None
        assert rejection is not None
        self.steps.undecided.clear()
        self.steps.undecided_since = self.survey.events
        run = self.steps.reported.after(rejection.point.run, rejection.ordered.resolved)
        return self._points(rejection.point, rejection.place, rejection.ordered, [run])

    def behaviours(self, points: Sequence[SearchPoint], unfoldable: Set[str]) -> Iterator[Hypothesis]:
        """The ends of the behaviours from these points that have all remaining events. Raises GivenUp.

        The search ends early if an event fails, and it can help to unfold more of an order in `unfoldable`.
        """
        todo: list[SearchPoint | Iterator[SearchPoint]] = list(reversed(points))
        known: set[SearchPoint] = set()
        sure = points[0].accepted  # the number of accepted events when there were no alternatives left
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
                sure = point.accepted
                if self.rejection is None or self.rejection.accepted < sure:
                    self.tape.forget(point.next)
            if todo:
                if point in known:
                    continue
                known.add(point)
                if len(known) > self.steps.most_states + point.accepted - sure:
                    raise self.steps.too_many()
            if self.tape.at(point.next) is None:
                yield point.run
                continue
            if point.accepted > self.accepted:
                self.accepted, self.longest = point.accepted, point.run
            self.progress(point.accepted)
            todo += self._after(point)

    # --- what comes next ------------------------------------------------------------------------------

    def _after(self, point: SearchPoint) -> Iterator[SearchPoint | Iterator[SearchPoint]]:
        """The next points, in reverse order: the search visits the last one first."""
        place, free = self._first(point)
        following = self._by_event(point, place)
        may_hide = not point.closed and bool(self.unseen.hidden or point.gaps or self._next_round is not None)
        if may_hide or not free:
            yield self._alternatives(point, None if free else place, may_hide)
        yield from reversed(following)

    def _first(self, point: SearchPoint) -> tuple[int, bool]:
        """The position of the event to try first, and whether it commutes with all events of other nodes."""
        if not self.survey.open_order:
            return point.next, True
        if not self.unseen.hidden:
            waiting = {lane for lane, _ in point.gaps}
            for place in self.tape.heads(point.next, point.ahead):
                ordered = self.tape.at(place)
                assert ordered is not None
                resolved = ordered.resolved
                # A lost step can handle any message, so it comes after the events that can send one.
                late = resolved.event.lane in waiting or self.steps.has_lost_steps(point.run, resolved)
                if not late and self.commuting.is_free(resolved):
                    return place, True
        return point.next, not point.gaps and not self.unseen.hidden and self._is_only_head(point)

    def _is_only_head(self, point: SearchPoint) -> bool:
        return bool(self.survey.killed) and len(list(self.tape.heads(point.next, point.ahead))) == 1

    def _alternatives(self, point: SearchPoint, first: int | None, may_hide: bool) -> Iterator[SearchPoint]:
        """The alternatives to the event tried `first`: events of other nodes, and steps without an event."""
        if first is not None:
            for place in self.tape.heads(point.next, point.ahead):
                if place != first:
                    yield from self._by_event(point, place)
        edge, reached = [point] if may_hide else [], {point}
        while edge:
            following = []
            for each in edge:
                for new in self._by_unseen(each):
                    if new not in reached:
                        reached.add(new)
                        following.append(new)
                        yield new
            edge = following

    def _by_event(self, point: SearchPoint, place: int) -> list[SearchPoint]:
        """The points after the event at a position."""
        ordered = self.tape.at(place)
        assert ordered is not None
        tried: list[Attempt] = []
        self.steps.here = point.accepted
        runs: list[Hypothesis] = []
        try:
            runs += () if ordered.order_error else self.steps.after_event(point.run, ordered.resolved, tried)
        except Undecided as reason:
            self.steps.doubt(reason)
        if not runs:
            self._note(point, place, ordered, tried)
        return self._points(point, place, ordered, self._likely_first(distinct(runs)))

    def _likely_first(self, runs: list[Hypothesis]) -> list[Hypothesis]:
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

    def _points(
        self, point: SearchPoint, place: int, ordered: OrderedEvent, runs: Iterable[Hypothesis]
    ) -> list[SearchPoint]:
        first, ahead = (point.next, point.ahead | {place}) if place != point.next else (point.next + 1, point.ahead)
        while first in ahead:
            ahead -= {first}
            first += 1
        gaps = self._gaps(point, ordered) if self.survey.gaps else ()
        return [SearchPoint(first, ahead, run, 0, gaps) for run in runs]

    def _gaps(self, point: SearchPoint, ordered: OrderedEvent) -> tuple[tuple[EventSource, int], ...]:
        lane, nth = ordered.resolved.place
        gap = self.survey.gaps.get((lane, nth + 1))
        others = tuple(each for each in point.gaps if each[0] != lane)
        return others if gap is None else (*others, (lane, gap.size))

    def _note(self, point: SearchPoint, place: int, ordered: OrderedEvent, tried: list[Attempt]) -> None:
        """Keep the failed attempts of the longest runs."""
        if self.rejection is None or point.accepted > self.rejection.accepted:
            self.rejection = Rejection(point, place, ordered, [], [])
        if (
            point.accepted == self.rejection.accepted
            and ordered is self.rejection.ordered
            and len(self.rejection.runs) < MOST_TRIED
        ):
            self.rejection.runs.append(point.run)
            self.rejection.tried += tried[: MOST_TRIED - len(self.rejection.tried)]

    # --- steps without an event -----------------------------------------------------------------------

    def _by_unseen(self, point: SearchPoint) -> Iterator[SearchPoint]:
        """The points after one step without an event."""
        self.steps.here = point.accepted
        if self._next_round is not None:
            for run in self.steps.after_round(point.run, self._next_round):
                yield replace(point, run=run, closed=True)
        if point.hidden < self.unseen.most:
            for number in self.unseen.hidden:
                for run in self.steps.after_action(point.run, None, number):
                    yield replace(point, run=run, hidden=point.hidden + 1, closed=True)
        for lane, _ in point.gaps:
            gaps = tuple((each, n - (each == lane)) for each, n in point.gaps if each != lane or n > 1)
            node = self._missing[lane]
            for number, action in enumerate(self.spec.actions):
                if action.kind != "lose" and number != self._next_round and action.role in (node and node[0], None):
                    for run in self.steps.after_action(point.run, node, number):
                        yield replace(point, run=run, gaps=gaps, closed=True)
