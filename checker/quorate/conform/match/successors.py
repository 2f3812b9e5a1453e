"""The runs that one event, or one step without an event, leads to."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import replace
from typing import TypeAlias

from quorate.bounds import EndOf
from quorate.conform.match.coverage import Coverage
from quorate.conform.match.event_matching import SentMessages
from quorate.conform.match.kills import LostSteps
from quorate.conform.match.messages import UNKNOWN_CONTENT, Hypothesis, MessageMatcher
from quorate.conform.match.reported_state import Reported
from quorate.conform.match.unnamed_choices import UnnamedChoices
from quorate.conform.read.events import Nth
from quorate.conform.resolve.actions import Candidate
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.stepping.action_bodies import picks
from quorate.conform.stepping.cells import Cells
from quorate.conform.stepping.folding import Undecided, same
from quorate.conform.stepping.single_step import Blocked, Done, Passes
from quorate.conform.stepping.trace_values import sorts_in
from quorate.conform.stepping.undecided_guards import UndecidedGuards
from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD
from quorate.interpret.evaluation_errors import CutOff
from quorate.interpret.interpreter import State
from quorate.interpret.replay import consumed
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded import unbounded_in, unbounded_types
from quorate.language.passes.peeks import peeked, with_sent_for_flying
from quorate.support.budget import Budget

MOST_TRIED = 1000
"""How many failed attempts are kept for the explanation."""

Attempt: TypeAlias = tuple[State, Done | Blocked]
"""A step that was tried, from a state."""

_Ends: TypeAlias = tuple[tuple[ty.Type, Value], ...]

_Choice: TypeAlias = tuple[int | str, ty.Type, Set[str], list[str]]
"""The uid of a parameter or the name of a pick, its type, and the growing and the unbounded types in that."""


class GivenUp(Exception):
    """The search stopped early; the message is the reason."""


class Successors:
    """Takes steps in one instance, and notes where the instance was too small to decide.

    Afterwards `short` has the orders whose bound disabled a step, and `free` the sorts and orders from which a step
    chose an element that the trace does not give. `undecided` has the reasons why steps could not be evaluated, by the
    order that was folded too much. `assumed` has the events that were not checked, since their message is unknown.
    `at_bound` has the unbounded types of which a greater bound may allow more steps. `excuse` is the reason of one of
    the undecided `guards`, if a run has ended only because of it.
    """

    def __init__(
        self,
        messages: MessageMatcher,
        guards: UndecidedGuards,
        slack: Mapping[str, int],
        most_states: int,
        budget: Budget,
    ) -> None:
        self.messages, self.guards, self.most_states, self.budget = messages, guards, most_states, budget
        self.excuse = ""
        self.matcher, self.survey, self.driver = messages.matcher, messages.survey, messages.driver
        self.short: set[str] = set()
        self.free: set[str] = set()
        self.at_bound: set[str] = set()
        self.undecided: dict[str | None, str] = {}
        self.undecided_since = self.survey.events  # the least number of events before such a step
        self.here = 0  # the number of events before the event that is tried
        self.assumed: set[Nth] = set()
        self.unnamed = UnnamedChoices(self.matcher.domains, slack)
        self.cells = Cells(self.driver, self.matcher.domains)
        self.reported = Reported(messages)
        self.coverage = Coverage(self.reported)
        self._lost = LostSteps(messages, self._exact_attempt, self._after_losses)
        self._choices = [list(self._chosen(action, slack.keys())) for action in self.driver.spec.actions]
        spec, transit = self.driver.spec, messages.transit
        lost = {str(action.message) for action in spec.actions if action.kind == "lose"}
        self._lost_heads = {kind for kind in lost if transit.kinds[kind] == "fifo"}
        exact = (peeked(spec, action) for action in with_sent_for_flying(spec).actions)
        self._seen_losses = [{k for k in lost if spec.variables[transit.places[k]].name in read} for read in exact]

    def _chosen(self, action: ir.ActionDecl, growing: Set[str]) -> Iterator[_Choice]:
        """The choices among all values of a type that can grow."""
        chosen: list[tuple[int | str, ir.Binder]] = [(b.uid, b) for b in action.parameters]
        chosen += [(b.name, b) for b in picks(self.driver.spec, action.body)]
        for key, binder in chosen[action.role is not None :]:
            names = sorts_in(binder.type, self.driver.spec) & growing
            unbounded = unbounded_in(binder.type, self.driver.spec)
            if binder.domain is None and (names or unbounded):
                yield key, binder.type, names, unbounded

    def too_many(self) -> GivenUp:
        return GivenUp(f"the trace allows more than {self.most_states:,} alternative states")

    def after_event(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        """The runs that the event may lead to. Failed attempts are added to `tried`."""
        name = resolved.received
        if resolved.begins:
            yield self.coverage.started(run, resolved)
        elif isinstance(name, str) and (name in self.survey.before_start or run.copies(name) == UNKNOWN_CONTENT):
            self.assumed.add(resolved.place)
            yield self.reported.after(run, resolved)
        else:
            yield from self._accept(run, resolved, tried)
        if self.has_lost_steps(run, resolved):
            for number, (before, distance) in enumerate(self._lost.before(run, resolved)):
                if number > self.most_states:
                    raise self.too_many()
                if not distance:
                    yield from self._accept(before, resolved, tried)

    def has_lost_steps(self, run: Hypothesis, resolved: ResolvedEvent) -> bool:
        try:
            return resolved.killed and bool(self.survey.killed) and self._lost.distance(run.state, resolved) > 0
        except Undecided:
            return False  # the comparison with the step raises it again

    def _accept(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        if resolved.idle and self._is_unchanged(run, resolved):
            yield self._noted(run, resolved, run.state, ())
        name = resolved.received if isinstance(resolved.received, str) else None
        for before in self._after_losses(run, resolved.node, [c.action for c in resolved.candidates], name):
            for candidate, given in self.messages.candidates(before, resolved):
                accepted = None
                for result in self.attempt(before.state, candidate, given):
                    if accepted is not None and isinstance(result, Done) and self._is_alike(result, accepted):
                        continue
                    if isinstance(result, Done) and (runs := self._by_step(before, resolved, result)):
                        accepted = result
                        self._note_choices(run, result)
                        yield from [run] if self._waits(resolved) else runs
                    elif len(tried) < MOST_TRIED:
                        tried.append((before.state, result))

    def _is_unchanged(self, run: Hypothesis, resolved: ResolvedEvent) -> bool:
        try:
            return self.matcher.unchanged(resolved, run.state)
        except Undecided as reason:
            self.doubt(reason)
            return False

    def _note_choices(self, run: Hypothesis, done: Done) -> None:
        if self.free:
            self.unnamed.take(done, self.here + run.unseen)

    def _is_alike(self, one: Done, other: Done) -> bool:
        """Whether two choices for an action, such as two quorums, have the same effect."""
        return not self.messages.consumes and same((one.sent, one.taken.state), (other.sent, other.taken.state))

    def _by_step(self, run: Hypothesis, resolved: ResolvedEvent, done: Done) -> list[Hypothesis]:
        try:
            sent = self.matcher.sent(run.state, done)
            if self.matcher.fits(resolved, run.state, done, sent) and self._is_exact(done):
                run = self._noted(run, resolved, done.taken.state, sent)
                return list(self.messages.after(run, resolved, done, sent))
        except Undecided as reason:
            self.doubt(reason)
        return []

    def _noted(self, run: Hypothesis, resolved: ResolvedEvent, after: State, sent: SentMessages) -> Hypothesis:
        not_done = {*self.coverage.of_step(resolved, run.state, after, sent)}
        return run if not_done <= run.not_done else replace(run, not_done=run.not_done | not_done)

    def _is_exact(self, done: Done) -> bool:
        reason = self.driver.folded_choice(done)
        if reason is not None:
            self.doubt(reason)
        return reason is None

    def doubt(self, reason: Undecided) -> None:
        self.undecided[reason.order] = reason.message
        self.undecided_since = min(self.undecided_since, self.here)

    def _waits(self, resolved: ResolvedEvent) -> bool:
        """Whether the event is a crash whose step is taken at the restart."""
        return (
            self.matcher.resolver.late_crashes
            and resolved.event.action == "crash"
            and (resolved.event.lane, resolved.nth + 1) in self.survey.restarts
        )

    def attempt(
        self, state: State, candidate: Candidate, given: Mapping[int, Value], passes: Passes | None = None
    ) -> Iterator[Done | Blocked]:
        """Like `Driver.attempt`, and notes where the instance is too small."""
        for key, type_, names, unbounded in self._choices[candidate.action]:
            if key not in given and key not in candidate.picks:
                self.free |= names
                self.at_bound.update(unbounded)
                self.unnamed.offer(type_)
        for result in self.driver.attempt(state, candidate.action, given, passes):
            self.budget.check_time()
            if isinstance(result, Blocked) and isinstance(result.stop, CutOff):
                if isinstance(result.stop.bound, EndOf):
                    self.short.add(result.stop.bound.order)
            elif isinstance(result, Blocked) and isinstance(result.stop, Undecided):
                self.doubt(result.stop)
            elif isinstance(result, Blocked) and result.stop is not None:
                self.at_bound.update(unbounded_types(self.driver.spec))
            elif self.guards.reasons and not self.excuse and (excuse := self.guards.excuse([result])):
                others = self.driver.attempt(state, candidate.action, given, self._passes_if_undecided)
                self.excuse = excuse if any(isinstance(each, Done) or each.stop for each in others) else ""
            yield result

    def _passes_if_undecided(self, guard: ir.Expr, state: State, names: Env) -> bool:
        return bool(self.guards.reason(guard) or self.driver.evaluate(guard, state, names, names[OLD]))

    def _exact_attempt(self, state: State, candidate: Candidate, given: Mapping[int, Value]) -> Iterator[Done]:
        return (s for s in self.attempt(state, candidate, given) if isinstance(s, Done) and self._is_exact(s))

    # --- steps without an event -----------------------------------------------------------------------

    def after_action(self, run: Hypothesis, node: tuple[str, int] | None, number: int) -> Iterator[Hypothesis]:
        action = self.driver.spec.actions[number]
        given = {action.parameters[0].uid: node[1]} if node is not None and action.role is not None else {}
        for before in self._after_losses(run, node, [number]):
            for step in self._exact_attempt(before.state, Candidate(number, given), given):
                self._note_choices(run, step)
                yield from self.messages.unseen(before, step, count=True)

    def after_round(self, run: Hypothesis, number: int) -> Iterator[Hypothesis]:
        """The runs after the end of the round, in which the messages that can be lost are lost."""
        run = self._after_all_losses(run)
        for step in self.attempt(run.state, Candidate(number, {}), {}):
            if isinstance(step, Done):
                yield from self.messages.unseen(run, step, count=False)

    def _after_all_losses(self, run: Hypothesis) -> Hypothesis:
        while lost := next(self._losses(run), None):
            run, _ = lost
        return run

    def _after_losses(
        self, run: Hypothesis, node: tuple[str, int] | None, actions: Sequence[int], name: str | None = None
    ) -> Iterator[Hypothesis]:
        """The run, and the runs after losses at the head of one queue to the node (None: to any node).

        Only receipts depend on losses, so it is enough to try them before a receipt. The end of a round depends on them
        too, and follows all that are possible. An action that can see the absence of a message follows any of them.
        The receipt of the message with the id `name` needs only the losses in front of it.
        """
        ends_round = [self.driver.spec.actions[number].origin for number in actions] == [ir.Origin.NEXT_ROUND]
        yield self._after_all_losses(run) if ends_round else run
        if seen := {kind for number in actions for kind in self._seen_losses[number]}:
            yield from self._after_any_losses(run, seen)
        if not self._lost_heads or not any(self.driver.spec.actions[number].handles for number in actions):
            return
        receiver = None if node is None else (self.matcher.resolver.roles[node[0]], node[1])
        edge = [(lost, ends) for lost, ends in self._losses_before(run, name) if receiver in (ends[-1], None)]
        while edge:
            lost, queue = edge.pop()
            yield lost
            edge += [(more, ends) for more, ends in self._losses_before(lost, name) if ends == queue]

    def _losses_before(self, run: Hypothesis, name: str | None) -> Iterator[tuple[Hypothesis, _Ends]]:
        """The losses at the heads of queues; if the message with this id is known, only in its queues."""
        losses = self._losses(run, self._lost_heads)
        if name is None or any(self._seen_losses) or (copies := run.copies(name)) is None:
            yield from losses
        elif any(place > 0 for *_, place in copies):
            yield from ((lost, ends) for lost, ends in losses if lost.copies(name) != copies)

    def _after_any_losses(self, run: Hypothesis, kinds: Set[str]) -> Iterator[Hypothesis]:
        """The runs after one or more losses of these kinds of messages."""
        known, edge = {run}, [run]
        while edge:
            for lost, _ in self._losses(edge.pop(), kinds):
                if lost not in known:
                    known.add(lost)
                    edge.append(lost)
                    yield lost
            if len(known) > self.most_states:
                raise self.too_many()

    def _losses(self, run: Hypothesis, kinds: Set[str] | None = None) -> Iterator[tuple[Hypothesis, _Ends]]:
        """The runs after the loss of one message of these kinds (None: of any), with its sender and receiver."""
        for number, action in enumerate(self.driver.spec.actions):
            if action.kind == "lose" and (kinds is None or action.message in kinds):
                for step in self.attempt(run.state, Candidate(number, {}), {}):
                    if isinstance(step, Done) and (lost := consumed(action, step.taken)) is not None:
                        layout = self.matcher.resolver.reader.fields(ty.Message(lost[0]))
                        ends = tuple((type_, end) for (_, type_), end in zip(layout[-2:], lost[1][-2:], strict=True))
                        for after in self.messages.unseen(run, step, count=False):
                            yield after, ends
