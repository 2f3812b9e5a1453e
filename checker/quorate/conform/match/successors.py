"""The runs that one event, or one step without an event, leads to."""

from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import replace

from quorate.bounds import EndOf
from quorate.conform.match.coverage import Coverage
from quorate.conform.match.event_matching import SentMessages
from quorate.conform.match.kills import LostSteps
from quorate.conform.match.messages import UNKNOWN_CONTENT, Hypothesis, MessageMatcher
from quorate.conform.match.reported_state import ReportedStates
from quorate.conform.match.unnamed_choices import UnnamedChoices
from quorate.conform.read.events import EventIndex
from quorate.conform.resolve.actions import Candidate
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.stepping.action_bodies import pick_binders
from quorate.conform.stepping.cells import Cells
from quorate.conform.stepping.folding import UndecidedStep, surely_equal
from quorate.conform.stepping.single_step import BlockedStep, GuardOverride, TakenStep
from quorate.conform.stepping.trace_values import sorts_in
from quorate.conform.stepping.undecided_guards import UndecidedGuards
from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.interpreter import State
from quorate.interpret.replay import consumed_message
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import unbounded_types, unbounded_types_in
from quorate.language.passes.call_records import ended_call
from quorate.language.passes.transit_reads import replace_transit_reads_by_sent, transit_variables_read
from quorate.language.threads import as_position_test
from quorate.support.budget import Budget
from quorate.verdict.check import FAILED_ASSERTION

MAX_TRIED = 1000
"""How many failed attempts are kept for the explanation."""

type Attempt = tuple[State, TakenStep | BlockedStep]
"""A step that was tried, from a state."""

type _Ends = tuple[tuple[ty.Type, Value], ...]

type _Choice = tuple[int | str, ty.Type, Set[str], list[str]]
"""The uid of a parameter or the name of a pick, its type, and the growing and the unbounded types in that."""


class SearchAbandoned(Exception):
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
        self.messages, self.guards, self.max_states, self.budget = messages, guards, most_states, budget
        self.excuse = ""
        self.matcher, self.survey, self.driver = messages.matcher, messages.survey, messages.driver
        self.short: set[str] = set()
        self.free: set[str] = set()
        self.at_bound: set[str] = set()
        self.undecided: dict[str | None, str] = {}
        self.undecided_since = self.survey.events  # the least number of events before such a step
        self.here = 0  # the number of events before the event that is tried
        self.assumed: set[EventIndex] = set()
        self.has_undefined_step = False  # for another reason than a false assertion
        self.left_of_input: dict[EventIndex, ResolvedEvent] = {}  # the part that no run has explained
        self.unnamed = UnnamedChoices(self.matcher.domains, slack)
        self.cells = Cells(self.driver, self.matcher.domains)
        self.reported = ReportedStates(messages)
        self.coverage = Coverage(self.reported)
        self._lost = LostSteps(messages, self._exact_steps, self.runs_with_losses)
        self._choices = [list(self._growing_choices(action, slack.keys())) for action in self.driver.spec.actions]
        spec, transit = self.driver.spec, messages.transit
        lost = {str(action.message) for action in spec.actions if action.kind == "lose"}
        self._lost_heads = {kind for kind in lost if transit.kinds[kind] == "fifo"}
        exact = (transit_variables_read(spec, action) for action in replace_transit_reads_by_sent(spec).actions)
        self.seen_losses = [{k for k in lost if spec.variables[transit.places[k]].name in read} for read in exact]

    def _growing_choices(self, action: ir.ActionDecl, growing: Set[str]) -> Iterator[_Choice]:
        """The choices among all values of a type that can grow."""
        chosen: list[tuple[int | str, ir.Binder]] = [(b.uid, b) for b in action.parameters]
        chosen += [(b.name, b) for b in pick_binders(self.driver.spec, action.body)]
        for key, binder in chosen[action.role is not None :]:
            names = sorts_in(binder.type, self.driver.spec) & growing
            unbounded = unbounded_types_in(binder.type, self.driver.spec)
            if binder.domain is None and (names or unbounded):
                yield key, binder.type, names, unbounded

    def too_many_states(self) -> SearchAbandoned:
        return SearchAbandoned(f"the trace allows more than {self.max_states:,} alternative states")

    def runs_after_event(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        """The runs that the event may lead to. Failed attempts are added to `tried`."""
        if resolved.is_first_state:
            yield self.coverage.apply_start(run, resolved)
        elif self.is_unchecked(run, resolved):
            self.assumed.add(resolved.place)
            yield self.reported.apply_unchecked(run, resolved)
        else:
            yield from self._match_event(run, resolved, tried)
        if self.has_lost_steps(run, resolved):
            for number, (before, distance) in enumerate(self._lost.runs_before_restart(run, resolved)):
                if number > self.max_states:
                    raise self.too_many_states()
                if not distance:
                    yield from self._match_event(before, resolved, tried)

    def is_unchecked(self, run: Hypothesis, resolved: ResolvedEvent) -> bool:
        """Whether the event receives a message whose content is unknown."""
        name = resolved.received
        return isinstance(name, str) and (name in self.survey.before_start or run.copies(name) == UNKNOWN_CONTENT)

    def runs_after_step(self, run: Hypothesis, resolved: ResolvedEvent, done: TakenStep) -> list[Hypothesis]:
        """The runs after one step of an input, if it fits its part of the event."""
        if (runs := self._match_step(run, resolved, done)) and self.free:
            self.unnamed.note_step(done, sum(run.steps.values()))
        return runs

    def runs_with_fields(self, before: State, resolved: ResolvedEvent, run: Hypothesis) -> list[Hypothesis]:
        """The run at the end of an input, if its state has changed as the event says."""
        try:
            if next(self.matcher.differing_fields(resolved, before, run.state), None) is not None:
                return []
            claims = self.coverage.unconfirmed_claims(resolved._replace(sent=()), before, run.state, ())
            return [replace(run, not_done=run.not_done.union(claims))]
        except UndecidedStep as reason:
            self.note_undecided(reason)
            return []

    def has_lost_steps(self, run: Hypothesis, resolved: ResolvedEvent) -> bool:
        try:
            return (
                resolved.killed and bool(self.survey.killed) and self._lost.distance_from_disk(run.state, resolved) > 0
            )
        except UndecidedStep:
            return False  # the comparison with the step raises it again

    def _match_event(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        if resolved.idle and self._is_unchanged(run, resolved):
            yield self._note_unconfirmed(run, resolved, run.state, ())
        name = resolved.received if isinstance(resolved.received, str) else None
        for before in self.runs_with_losses(run, resolved.node, [c.action for c in resolved.candidates], name):
            for candidate, given in self.messages.candidates(before, resolved):
                accepted = None
                for result in self.attempt(before.state, candidate, given):
                    if (
                        accepted is not None
                        and isinstance(result, TakenStep)
                        and self._have_same_effect(result, accepted)
                    ):
                        continue
                    if isinstance(result, TakenStep) and (runs := self._match_step(before, resolved, result)):
                        accepted = result
                        self._note_choices(run, result)
                        yield from [run] if self._is_deferred_crash(resolved) else runs
                    elif len(tried) < MAX_TRIED and not self._is_elsewhere(result):
                        tried.append((before.state, result))

    def _is_elsewhere(self, result: TakenStep | BlockedStep) -> bool:
        """Whether the step belongs to another position than that of its thread, which explains no rejection."""
        if not isinstance(result, BlockedStep) or result.condition is None:
            return False
        action = self.driver.spec.actions[result.action]
        return ended_call(action) is not None and as_position_test(self.driver.spec, result.condition) is not None

    def _is_unchanged(self, run: Hypothesis, resolved: ResolvedEvent) -> bool:
        try:
            return self.matcher.state_matches(resolved, run.state)
        except UndecidedStep as reason:
            self.note_undecided(reason)
            return False

    def _note_choices(self, run: Hypothesis, done: TakenStep) -> None:
        if self.free:
            self.unnamed.note_step(done, self.here + run.unseen)

    def _have_same_effect(self, one: TakenStep, other: TakenStep) -> bool:
        """Whether two choices for an action, such as two quorums, have the same effect."""
        return not self.messages.consumes and surely_equal((one.sent, one.taken.state), (other.sent, other.taken.state))

    def _match_step(self, run: Hypothesis, resolved: ResolvedEvent, done: TakenStep) -> list[Hypothesis]:
        try:
            sent = self.matcher.sent_messages(run.state, done)
            if self.matcher.fits(resolved, run.state, done, sent) and self._is_exact(done):
                run = self._note_unconfirmed(run, resolved, done.taken.state, sent)
                return list(self.messages.runs_after_event(run, resolved, done, sent))
        except UndecidedStep as reason:
            self.note_undecided(reason)
        return []

    def _note_unconfirmed(
        self, run: Hypothesis, resolved: ResolvedEvent, after: State, sent: SentMessages
    ) -> Hypothesis:
        not_done = {*self.coverage.unconfirmed_claims(resolved, run.state, after, sent)}
        return run if not_done <= run.not_done else replace(run, not_done=run.not_done | not_done)

    def _is_exact(self, done: TakenStep) -> bool:
        reason = self.driver.folded_choice(done)
        if reason is not None:
            self.note_undecided(reason)
        return reason is None

    def note_undecided(self, reason: UndecidedStep) -> None:
        self.undecided[reason.order] = reason.message
        self.undecided_since = min(self.undecided_since, self.here)

    def _is_deferred_crash(self, resolved: ResolvedEvent) -> bool:
        """Whether the event is a crash whose step is taken at the restart."""
        return (
            self.matcher.resolver.late_crashes
            and resolved.event.action == "crash"
            and (resolved.event.lane, resolved.nth + 1) in self.survey.restarts
        )

    def attempt(
        self, state: State, candidate: Candidate, given: Mapping[int, Value], passes: GuardOverride | None = None
    ) -> Iterator[TakenStep | BlockedStep]:
        """Like `Driver.try_action`, and notes where the instance is too small."""
        for key, type_, names, unbounded in self._choices[candidate.action]:
            if key not in given and key not in candidate.picks:
                self.free |= names
                self.at_bound.update(unbounded)
                self.unnamed.note_enumerated(type_)
        for result in self.driver.try_action(state, candidate.action, given, passes):
            self.budget.check_time()
            if isinstance(result, BlockedStep) and isinstance(result.stop, CutOff):
                if isinstance(result.stop.bound, EndOf):
                    self.short.add(result.stop.bound.order)
            elif isinstance(result, BlockedStep) and isinstance(result.stop, UndecidedStep):
                self.note_undecided(result.stop)
            elif isinstance(result, BlockedStep) and isinstance(result.stop, EvaluationError):
                self.at_bound.update(unbounded_types(self.driver.spec))
                self.has_undefined_step |= result.stop.code != FAILED_ASSERTION
            elif self.guards.reasons and not self.excuse and (excuse := self.guards.first_reason([result])):
                others = self.driver.try_action(state, candidate.action, given, self._passes_if_undecided)
                self.excuse = excuse if any(isinstance(each, TakenStep) or each.stop for each in others) else ""
            yield result

    def _passes_if_undecided(self, guard: ir.Expr, state: State, names: Env) -> bool:
        return bool(self.guards.reason(guard) or self.driver.evaluate(guard, state, names, names[OLD]))

    def _exact_steps(self, state: State, candidate: Candidate, given: Mapping[int, Value]) -> Iterator[TakenStep]:
        return (s for s in self.attempt(state, candidate, given) if isinstance(s, TakenStep) and self._is_exact(s))

    # --- steps without an event -----------------------------------------------------------------------

    def runs_after_action(self, run: Hypothesis, node: tuple[str, int] | None, number: int) -> Iterator[Hypothesis]:
        action = self.driver.spec.actions[number]
        given = {action.parameters[0].uid: node[1]} if node is not None and action.role is not None else {}
        for before in self.runs_with_losses(run, node, [number]):
            for step in self._exact_steps(before.state, Candidate(number, given), given):
                self._note_choices(run, step)
                yield from self.messages.runs_after_unlogged(before, step, count=True)

    def runs_after_round(self, run: Hypothesis, number: int) -> Iterator[Hypothesis]:
        """The runs after the end of the round, in which the messages that can be lost are lost."""
        run = self._lose_all(run)
        for step in self.attempt(run.state, Candidate(number, {}), {}):
            if isinstance(step, TakenStep):
                yield from self.messages.runs_after_unlogged(run, step, count=False)

    def _lose_all(self, run: Hypothesis) -> Hypothesis:
        while lost := next(self._single_losses(run), None):
            run, _ = lost
        return run

    def runs_with_losses(
        self, run: Hypothesis, node: tuple[str, int] | None, actions: Sequence[int], name: str | None = None
    ) -> Iterator[Hypothesis]:
        """The run, and the runs after losses at the head of one queue to the node (None: to any node).

        Only receipts depend on losses, so it is enough to try them before a receipt. The end of a round depends on them
        too, and follows all that are possible. An action that can see the absence of a message follows any of them.
        The receipt of the message with the id `name` needs only the losses in front of it.
        """
        ends_round = [self.driver.spec.actions[number].origin for number in actions] == [ir.Origin.NEXT_ROUND]
        yield self._lose_all(run) if ends_round else run
        if seen := {kind for number in actions for kind in self.seen_losses[number]}:
            yield from self._runs_with_any_losses(run, seen)
        if not self._lost_heads or not any(self.driver.spec.actions[number].is_handler for number in actions):
            return
        receiver = None if node is None else (self.matcher.resolver.roles[node[0]], node[1])
        edge = [(lost, ends) for lost, ends in self._head_losses(run, name) if receiver in (ends[-1], None)]
        while edge:
            lost, queue = edge.pop()
            yield lost
            edge += [(more, ends) for more, ends in self._head_losses(lost, name) if ends == queue]

    def _head_losses(self, run: Hypothesis, name: str | None) -> Iterator[tuple[Hypothesis, _Ends]]:
        """The losses at the heads of queues; if the message with this id is known, only in its queues."""
        losses = self._single_losses(run, self._lost_heads)
        if name is None or any(self.seen_losses) or (copies := run.copies(name)) is None:
            yield from losses
        elif any(place > 0 for *_, place in copies):
            yield from ((lost, ends) for lost, ends in losses if lost.copies(name) != copies)

    def _runs_with_any_losses(self, run: Hypothesis, kinds: Set[str]) -> Iterator[Hypothesis]:
        """The runs after one or more losses of these kinds of messages."""
        known, edge = {run}, [run]
        while edge:
            for lost, _ in self._single_losses(edge.pop(), kinds):
                if lost not in known:
                    known.add(lost)
                    edge.append(lost)
                    yield lost
            if len(known) > self.max_states:
                raise self.too_many_states()

    def _single_losses(self, run: Hypothesis, kinds: Set[str] | None = None) -> Iterator[tuple[Hypothesis, _Ends]]:
        """The runs after the loss of one message of these kinds (None: of any), with its sender and receiver."""
        for number, action in enumerate(self.driver.spec.actions):
            if action.kind == "lose" and (kinds is None or action.message in kinds):
                for step in self.attempt(run.state, Candidate(number, {}), {}):
                    if isinstance(step, TakenStep) and (lost := consumed_message(action, step.taken)) is not None:
                        layout = self.matcher.resolver.reader.fields(ty.Message(lost[0]))
                        ends = tuple((type_, end) for (_, type_), end in zip(layout[-2:], lost[1][-2:], strict=True))
                        for after in self.messages.runs_after_unlogged(run, step, count=False):
                            yield after, ends
