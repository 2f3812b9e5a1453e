"""Depth-first search for a behaviour of the spec that has the events of a trace.

An event may lead to several states, events of other nodes may come first, and some steps have no event: losses, ends of
rounds, hidden steps, and missing events. The search tries the next event alone first, and the alternatives when that
fails. It visits each point once. So a result is a behaviour, and if there is no result, there is no behaviour.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from typing import TypeAlias

from quorate.bounds import EndOf
from quorate.conform.match.candidate_steps import Candidate, ResolvedEvent
from quorate.conform.match.event_order import OrderedEvent, Tape
from quorate.conform.match.kills import LostSteps
from quorate.conform.match.messages import UNKNOWN_CONTENT, Hypothesis, MessageMatcher, distinct
from quorate.conform.match.partial_order_reduction import Commuting
from quorate.conform.match.reported_state import Reported
from quorate.conform.read.events import EventSource, Nth
from quorate.conform.stepping.action_bodies import picks
from quorate.conform.stepping.folding import Undecided, same
from quorate.conform.stepping.single_step import Blocked, Done
from quorate.conform.stepping.trace_values import sorts_in
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import CutOff
from quorate.interpret.interpreter import State
from quorate.interpret.replay import consumed
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.elaborate.system.rounds import NEXT_ROUND
from quorate.support.frozen import frozen

_MOST_TRIED = 1000
"""How many failed attempts are kept for the explanation."""

Attempt: TypeAlias = tuple[State, Done | Blocked]
"""A step that was tried, from a state."""

_Ends: TypeAlias = tuple[tuple[ty.Type, Value], ...]


class GivenUp(Exception):
    """The search stopped early; the message is the reason."""


class TimeIsUp(GivenUp):
    def __init__(self) -> None:
        super().__init__("out of time")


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
    """One search in one instance.

    Afterwards `short` has the orders whose bound disabled a step, and `free` the sorts and orders from which a step
    chose an element that the trace does not give. `undecided` has the reasons why steps could not be evaluated, by the
    order that was folded too much. `assumed` has the events that were not checked, since their message is unknown.
    """

    def __init__(
        self,
        messages: MessageMatcher,
        tape: Tape,
        commuting: Commuting,
        unseen: Unseen,
        growing: Set[str],
        most_states: int,
        deadline: float | None,
        progress: Callable[[int], None],
    ) -> None:
        self.messages, self.tape, self.commuting = messages, tape, commuting
        self.unseen, self.most_states, self.deadline, self.progress = unseen, most_states, deadline, progress
        self.matcher, self.survey, self.driver = messages.matcher, messages.survey, messages.driver
        self.fault: Rejection | None = None
        self.accepted = 0  # events of the longest run
        self.short: set[str] = set()
        self.free: set[str] = set()
        self.undecided: dict[str | None, str] = {}
        self.undecided_since = self.survey.events  # the least number of events before such a step
        self._here = 0  # the number of events before the event that is tried
        self.longest: Hypothesis | None = None
        self.assumed: set[Nth] = set()
        self.reported = Reported(messages)
        self._lost = LostSteps(messages, self._exact_attempt, self._after_losses)
        self._next_round = next((i for i, a in enumerate(self.driver.spec.actions) if a.qualified == NEXT_ROUND), None)
        self._choices = [list(self._chosen(action, growing)) for action in self.driver.spec.actions]
        self._missing = {lane: gap.node for (lane, _), gap in self.survey.gaps.items()}
        network = self.driver.spec.network
        self._loses_heads = network is not None and network.kind == "fifo" and network.lossy

    def _chosen(self, action: ir.ActionDecl, growing: Set[str]) -> Iterator[tuple[int | str, frozenset[str]]]:
        """The choices among all elements of a sort or order that can grow: parameters by uid, picks by name."""
        chosen: list[tuple[int | str, ir.Binder]] = [(b.uid, b) for b in action.parameters]
        chosen += [(b.name, b) for b in picks(self.driver.spec, action.body)]
        for key, binder in chosen[action.role is not None :]:
            names = sorts_in(binder.type) & growing
            if binder.domain is None and names:
                yield key, names

    def first_points(self, runs: Iterable[Hypothesis]) -> list[SearchPoint]:
        gaps = tuple((lane, gap.size) for (lane, nth), gap in self.survey.gaps.items() if nth == 0)
        return [SearchPoint(0, frozenset(), run, 0, gaps) for run in runs]

    def past_fault(self) -> list[SearchPoint]:
        """The point after the rejected event, with the state that the event reports."""
        fault, self.fault = self.fault, None
        assert fault is not None
        self.undecided.clear()
        self.undecided_since = self.survey.events
        run = self.reported.after(fault.point.run, fault.ordered.resolved)
        return self._points(fault.point, fault.place, fault.ordered, [run])

    def behaviours(self, points: Sequence[SearchPoint], unfoldable: Set[str]) -> Iterator[Hypothesis]:
        """The ends of the behaviours from these points that have all remaining events. Raises GivenUp.

        The search ends early if an event fails, and it can help to unfold more of an order in `unfoldable`.
        """
        todo: list[SearchPoint | Iterator[SearchPoint]] = list(reversed(points))
        known: set[SearchPoint] = set()
        sure = points[0].accepted  # the number of accepted events when there were no alternatives left
        while todo and (self.fault is None or unfoldable.isdisjoint(self.undecided)):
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
                if self.fault is None or self.fault.accepted < sure:
                    self.tape.forget(point.next)
            if todo:
                if point in known:
                    continue
                known.add(point)
                if len(known) > self.most_states + point.accepted - sure:
                    raise self._too_many()
            if self.tape.at(point.next) is None:
                yield point.run
                continue
            if point.accepted > self.accepted:
                self.accepted, self.longest = point.accepted, point.run
            self.progress(point.accepted)
            todo += self._after(point)

    def _too_many(self) -> GivenUp:
        return GivenUp(f"the trace allows more than {self.most_states:,} alternative states")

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
                late = resolved.event.lane in waiting or self._has_lost_steps(point.run, resolved)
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
        self._here = point.accepted
        runs: list[Hypothesis] = []
        try:
            runs += () if ordered.order_error else self._runs(point.run, ordered.resolved, tried)
        except Undecided as reason:
            self._doubt(reason)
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
                last_single = self.matcher.domains.size(binder.type) - 1 - (binder.type.name in self.survey.names.axes)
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
        if self.fault is None or point.accepted > self.fault.accepted:
            self.fault = Rejection(point, place, ordered, [], [])
        if (
            point.accepted == self.fault.accepted
            and ordered is self.fault.ordered
            and len(self.fault.runs) < _MOST_TRIED
        ):
            self.fault.runs.append(point.run)
            self.fault.tried += tried[: _MOST_TRIED - len(self.fault.tried)]

    # --- events -------------------------------------------------------------------------------------

    def _runs(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        """The runs that the event may lead to. Failed attempts are added to `tried`."""
        name = resolved.received
        if resolved.begins:
            yield self.reported.started(run, resolved)
        elif isinstance(name, str) and (name in self.survey.before_start or run.copies(name) == UNKNOWN_CONTENT):
            self.assumed.add(resolved.place)
            yield self.reported.after(run, resolved)
        else:
            yield from self._accept(run, resolved, tried)
        if self._has_lost_steps(run, resolved):
            for number, (before, distance) in enumerate(self._lost.before(run, resolved)):
                if number > self.most_states:
                    raise self._too_many()
                if not distance:
                    yield from self._accept(before, resolved, tried)

    def _has_lost_steps(self, run: Hypothesis, resolved: ResolvedEvent) -> bool:
        try:
            return resolved.killed and bool(self.survey.killed) and self._lost.distance(run.state, resolved) > 0
        except Undecided:
            return False  # the comparison with the step raises it again

    def _accept(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        if resolved.idle and self.matcher.unchanged(resolved, run.state):
            yield run
        for before in self._after_losses(run, resolved.node, [c.action for c in resolved.candidates]):
            for candidate, given in self.messages.candidates(before, resolved):
                accepted = None
                for result in self._attempt(before.state, candidate, given):
                    if accepted is not None and isinstance(result, Done) and self._is_alike(result, accepted):
                        continue
                    if isinstance(result, Done) and (runs := self._by_step(before, resolved, result)):
                        accepted = result
                        yield from [run] if self._waits(resolved) else runs
                    elif len(tried) < _MOST_TRIED:
                        tried.append((before.state, result))

    def _is_alike(self, one: Done, other: Done) -> bool:
        """Whether two choices for an action, such as two quorums, have the same effect."""
        return not self.messages.consumes and same((one.sent, one.taken.state), (other.sent, other.taken.state))

    def _by_step(self, run: Hypothesis, resolved: ResolvedEvent, done: Done) -> list[Hypothesis]:
        try:
            sent = self.matcher.sent(run.state, done)
            if self.matcher.fits(resolved, run.state, done, sent) and self._is_exact(done):
                return list(self.messages.after(run, resolved, done, sent))
        except Undecided as reason:
            self._doubt(reason)
        return []

    def _is_exact(self, done: Done) -> bool:
        reason = self.driver.folded_choice(done)
        if reason is not None:
            self._doubt(reason)
        return reason is None

    def _doubt(self, reason: Undecided) -> None:
        self.undecided[reason.order] = reason.message
        self.undecided_since = min(self.undecided_since, self._here)

    def _waits(self, resolved: ResolvedEvent) -> bool:
        """Whether the event is a crash whose step is taken at the restart."""
        return (
            self.matcher.resolver.late_crashes
            and resolved.event.action == "crash"
            and (resolved.event.lane, resolved.nth + 1) in self.survey.restarts
        )

    def _attempt(self, state: State, candidate: Candidate, given: Mapping[int, Value]) -> Iterator[Done | Blocked]:
        for key, names in self._choices[candidate.action]:
            if key not in given and key not in candidate.picks:
                self.free |= names
        for result in self.driver.attempt(state, candidate.action, given):
            if self.deadline is not None and time.monotonic() > self.deadline:
                raise TimeIsUp
            if isinstance(result, Blocked) and isinstance(result.stop, CutOff):
                if isinstance(result.stop.bound, EndOf):
                    self.short.add(result.stop.bound.order)
            elif isinstance(result, Blocked) and isinstance(result.stop, Undecided):
                self._doubt(result.stop)
            yield result

    def _exact_attempt(self, state: State, candidate: Candidate, given: Mapping[int, Value]) -> Iterator[Done]:
        return (s for s in self._attempt(state, candidate, given) if isinstance(s, Done) and self._is_exact(s))

    # --- steps without an event -----------------------------------------------------------------------

    def _by_unseen(self, point: SearchPoint) -> Iterator[SearchPoint]:
        """The points after one step without an event."""
        self._here = point.accepted
        if self._next_round is not None:
            for run in self._after_round(point.run, self._next_round):
                yield replace(point, run=run, closed=True)
        if point.hidden < self.unseen.most:
            for number in self.unseen.hidden:
                for run in self._by_action(point.run, None, number):
                    yield replace(point, run=run, hidden=point.hidden + 1, closed=True)
        for lane, _ in point.gaps:
            gaps = tuple((each, n - (each == lane)) for each, n in point.gaps if each != lane or n > 1)
            node = self._missing[lane]
            for number, action in enumerate(self.driver.spec.actions):
                if action.kind != "lose" and number != self._next_round and action.role in (node and node[0], None):
                    for run in self._by_action(point.run, node, number):
                        yield replace(point, run=run, gaps=gaps, closed=True)

    def _by_action(self, run: Hypothesis, node: tuple[str, int] | None, number: int) -> Iterator[Hypothesis]:
        action = self.driver.spec.actions[number]
        given = {action.parameters[0].uid: node[1]} if node is not None and action.role is not None else {}
        for before in self._after_losses(run, node, [number]):
            for step in self._exact_attempt(before.state, Candidate(number, given), given):
                yield from self.messages.unseen(before, step, count=True)

    def _after_round(self, run: Hypothesis, number: int) -> Iterator[Hypothesis]:
        """The runs after the end of the round, in which the messages that can be lost are lost."""
        while lost := next(self._losses(run), None):
            run, _ = lost
        for step in self._attempt(run.state, Candidate(number, {}), {}):
            if isinstance(step, Done):
                yield from self.messages.unseen(run, step, count=False)

    def _after_losses(
        self, run: Hypothesis, node: tuple[str, int] | None, actions: Sequence[int]
    ) -> Iterator[Hypothesis]:
        """The run, and the runs after losses at the head of one queue to the node (None: to any node).

        Only receipts depend on losses, so it is enough to try them before a receipt.
        """
        yield run
        if not self._loses_heads or not any(self.driver.spec.actions[number].handles for number in actions):
            return
        receiver = None if node is None else (self.matcher.resolver.roles[node[0]], node[1])
        edge = [(lost, ends) for lost, ends in self._losses(run) if receiver in (ends[-1], None)]
        while edge:
            lost, queue = edge.pop()
            yield lost
            edge += [(more, ends) for more, ends in self._losses(lost) if ends == queue]

    def _losses(self, run: Hypothesis) -> Iterator[tuple[Hypothesis, _Ends]]:
        """The runs after the loss of one message, with its sender and receiver."""
        for number, action in enumerate(self.driver.spec.actions):
            if action.kind == "lose":
                for step in self._attempt(run.state, Candidate(number, {}), {}):
                    if isinstance(step, Done) and (lost := consumed(action, step.taken)) is not None:
                        layout = self.matcher.resolver.reader.fields(ty.Message(lost[0]))
                        ends = tuple((type_, end) for (_, type_), end in zip(layout[-2:], lost[1][-2:], strict=True))
                        for after in self.messages.unseen(run, step, count=False):
                            yield after, ends
