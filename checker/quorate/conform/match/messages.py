"""Message matching: which messages an event may have received, and which message has which id.

If the network duplicates messages, a message can be received many times. Otherwise each copy is received once.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import cached_property
from itertools import islice
from typing import Final, NamedTuple

from quorate.conform.match.differences import describe_message
from quorate.conform.match.event_matching import EventMatcher, SentMessages
from quorate.conform.match.partial_order_reduction import inspected_variables
from quorate.conform.match.trace_instance import Survey, received_kinds
from quorate.conform.match.transit import GONE, AwaitedMessages, Copy, Transit, mark_gone
from quorate.conform.read.events import Event
from quorate.conform.resolve.actions import Candidate, message_parameter
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.patterns import MessagePattern
from quorate.conform.stepping.folding import surely_equal
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.interpret.replay import consumed_message
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.support.frozen import frozen
from quorate.verdict import CheckNotDone

KEPT_STEPS = 8
"""The number of steps before a state that are kept for the report."""

MAX_ASSIGNMENTS = 256
"""The maximal number of assignments of an event's messages to those of a step."""

UNKNOWN_IDS = CheckNotDone("the origin of received ids that no event sends")


UNKNOWN_CONTENT: Final[tuple[Copy, ...]] = (("", (), GONE),)
"""The copies of a message that an unchecked event sent, if the trace does not give its fields."""


_NONE_AWAITED = AwaitedMessages()


class SentRecord(NamedTuple):
    """The messages that one step sent, and those with an id among them; a list from the last step to the first."""

    before: SentRecord | None
    named: AwaitedMessages
    sent: SentMessages


class RunPath(NamedTuple):
    """A whole run, as a list from its end: its first state, each step, and each event after its steps."""

    before: RunPath | None
    item: State | ChosenStep | Event


class ChosenStep(NamedTuple):
    """The number of an action, and the values of its parameters and picks."""

    action: int
    values: tuple[Value, ...]


@frozen
class Hypothesis:
    """A possible state of the run. `past` has the last steps before it, `steps` the number of steps of each action, and
    `unseen` the number of hidden and missing steps. `lost` counts the steps that a kill kept out of the trace. `posted`
    has all sent messages, if a lost step or a later piece can need them. `not_done` is from
    `Coverage.unconfirmed_claims`. It has a `path` only if the run is to be replayed.
    """

    state: State
    known: AwaitedMessages = _NONE_AWAITED
    past: tuple[tuple[State, TakenStep], ...] = field(default=(), compare=False)
    steps: Mapping[int, int] = field(default_factory=dict, compare=False)
    unseen: int = field(default=0, compare=False)
    lost: int = field(default=0, compare=False)
    posted: SentRecord | None = field(default=None, compare=False, repr=False)
    not_done: frozenset[str] = field(default=frozenset(), compare=False)
    path: RunPath | None = field(default=None, compare=False, repr=False)

    def sent_records(self) -> Iterator[SentRecord]:
        posted = self.posted
        while posted is not None:
            yield posted
            posted = posted.before

    def copies(self, name: str) -> tuple[Copy, ...] | None:
        return self.known[name][1] if name in self.known else None

    def after_step(
        self, done: TakenStep, state: State, known: AwaitedMessages, posted: SentRecord | None, unseen: int = 0
    ) -> Hypothesis:
        """The hypothesis after a step. `state` is its result, without the messages that are forgotten."""
        past = (*self.past[1 - KEPT_STEPS :], (self.state, done))
        steps = {**self.steps, done.taken.action: self.steps.get(done.taken.action, 0) + 1}
        path = self.path and RunPath(self.path, ChosenStep(done.taken.action, tuple(v for _, v in done.taken.choices)))
        return Hypothesis(state, known, past, steps, self.unseen + unseen, self.lost, posted, self.not_done, path)

    def with_event_in_path(self, event: Event) -> Hypothesis:
        return self if self.path is None else replace(self, path=RunPath(self.path, event))


class MessageMatcher:
    """Matches the messages of one trace. It removes them from the states if no later step can receive them.

    `all_sent`: the kinds of messages for which the trace gives every sent message, with its id. `unseen`: the kinds
    that steps without an event can receive. `open_ids` collects the ids whose content differs between hypotheses.
    """

    def __init__(
        self, matcher: EventMatcher, survey: Survey, all_sent: frozenset[str], unseen: Collection[str]
    ) -> None:
        self.matcher, self.survey, self.all_sent = matcher, survey, all_sent
        self.driver, self.resolver = matcher.driver, matcher.resolver
        self.transit = Transit(matcher)
        self.consumes = self.driver.spec.has_transit
        kinds, unread = self.transit.kinds, self._removable_kinds()
        # Only compared.
        self._outputs = unread.keys() - matcher.handled_kinds - received_kinds(self.driver.spec.actions)
        self.forgettable = {
            k: i for k, i in unread.items() if (kinds[k] == "set" and k not in unseen) or k in self._outputs
        }
        self._peeking = {i for i, action in enumerate(self.driver.spec.actions) if self._peeks_at_message(action)}
        self.cut = False
        self.open_ids: set[str] = set()
        self._contents: dict[str, tuple[Copy, ...]] = {}
        self._patterns: dict[tuple[tuple[str, int] | None, int], MessagePattern] = {}
        self._posts = survey.is_piece or bool(survey.killed)

    def count_receipts(self, name: str) -> int:
        """How many events receive a message. The next piece counts as one if the message can still be in transit."""
        survey = self.survey
        return survey.receipts.get(name, 0) + (survey.is_piece and self.consumes and name not in survey.consumed)

    def why_not_receivable(self, here: Iterable[Hypothesis], resolved: ResolvedEvent) -> str:
        """Why the message that the event receives by id cannot be received."""
        name = resolved.received
        if not isinstance(name, str):
            return ""
        if name not in self.survey.sent and name not in self.survey.sent_before:
            return f"no {'recent ' * self.survey.is_piece}event sends the message {name}"
        known = [(run.state, copies) for run in here if (copies := run.copies(name)) is not None]
        if not known:
            return f"the message {name} was not sent before"
        there = [(state, *copy) for state, copies in known for copy in copies]
        if all(place == GONE for *_, place in there):
            return f"the message {name} was already received or lost"
        kind, actions = there[0][1], self.driver.spec.actions
        ours = [
            self._receivable_pattern(resolved, c, kind)
            for c in resolved.candidates
            if kind in received_kinds([actions[c.action]])
        ]
        if resolved.content and not any(
            k == resolved.content.kind and resolved.content.fits(m) for _, k, m, _ in there
        ):
            return f"the message {name} was not sent as {describe_message(self.matcher, resolved.content)}"
        if not ours:
            return f"{name} is a {kind}, which this step does not receive"
        there = [each for each in there if any(pattern.fits(each[2]) for pattern in ours)]
        for state, _, message, place in there:
            if place > 0:
                first, fields = self.transit.queue(state, kind, message)[0]
                head = describe_message(self.matcher, MessagePattern(first, tuple(enumerate(fields))))
                return f"{name} waits in its queue behind {head}"
        return f"the message {name} {'was already received or lost' if there else 'is for another node'}"

    # --- receiving ----------------------------------------------------------------------------------

    def candidates(
        self, hypothesis: Hypothesis, resolved: ResolvedEvent
    ) -> Iterator[tuple[Candidate, Mapping[int, Value]]]:
        """The candidate actions of the event, each with the message that it receives if the event gives one."""
        for candidate in self.matcher.possible_candidates(resolved, hypothesis.state):
            binder = message_parameter(self.driver.spec.actions[candidate.action])
            if binder is None or resolved.received is None:
                yield candidate, candidate.given
                continue
            for message in self._receivable_messages(hypothesis, resolved, candidate, binder):
                yield candidate, {**candidate.given, binder.uid: message}

    def _receivable_messages(
        self, hypothesis: Hypothesis, resolved: ResolvedEvent, candidate: Candidate, binder: ir.Binder
    ) -> Iterable[Value]:
        assert isinstance(binder.type, ty.Message) and binder.domain is not None
        kind, pattern = binder.type.name, resolved.content or MessagePattern(binder.type.name, ())
        if pattern.kind != kind:
            return ()
        if isinstance(resolved.received, str):
            copies = hypothesis.copies(resolved.received)
            if copies is not None:
                fits = self._receivable_pattern(resolved, candidate, kind)
                takes = self._consumes_message(candidate.action)
                if candidate.action in self._peeking:
                    copies = tuple(copy for copy in copies if copy[2] != GONE)
                there = [m for k, m, place in copies if k == kind and (place == 0 or not takes)]
                return distinct(m for m in there if fits.fits(m) and pattern.fits(m))
            if resolved.received in self.survey.sent or kind in self.all_sent:
                return ()
            if self.survey.all_logged:
                self.resolver.not_done[UNKNOWN_IDS] = None
        pattern = self._address_to_node(resolved, candidate, pattern)
        if pattern.full is not None:
            return (pattern.full,)
        try:
            there = self.driver.evaluate(binder.domain, hypothesis.state, dict(candidate.given))
        except KeyError:  # the domain depends on a choice that is not made yet, so the driver enumerates it
            return ()
        return [message for message in there if pattern.fits(message)]

    def _consumes_message(self, action: int) -> bool:
        """Whether the action removes the message that it receives from the network."""
        step = self.driver.spec.actions[action]
        return step.message in self.matcher.transit_kinds and step.is_handler

    def _peeks_at_message(self, action: ir.ActionDecl) -> bool:
        """Whether the action chooses its message among those in transit, and leaves it there."""
        match None if action.takes_message else message_parameter(action):
            case ir.Binder(type=ty.Message(kind), domain=domain) if domain and kind in self.matcher.transit_kinds:
                spec = self.driver.spec
                read = Analysis(spec).variables_read(domain)
                return spec.variables[self.transit.places[kind]].name in read and f"sent {kind}" not in read
            case _:
                return False

    def _receivable_pattern(self, resolved: ResolvedEvent, candidate: Candidate, kind: str) -> MessagePattern:
        """The pattern of all messages that the node can receive with this action."""
        key = resolved.node, candidate.action
        if key not in self._patterns:
            self._patterns[key] = self._address_to_node(resolved, candidate, MessagePattern(kind, ()))
        return self._patterns[key]

    def _address_to_node(
        self, resolved: ResolvedEvent, candidate: Candidate, pattern: MessagePattern
    ) -> MessagePattern:
        if resolved.node is None or not self.driver.spec.actions[candidate.action].is_handler:
            return pattern
        return self.resolver.patterns.with_receiver(pattern, resolved.node)

    # --- after a step -------------------------------------------------------------------------------

    def runs_after_event(
        self, hypothesis: Hypothesis, resolved: ResolvedEvent, done: TakenStep, sent: SentMessages
    ) -> Iterator[Hypothesis]:
        """The hypotheses after the event, if this step explains it."""
        known, name = hypothesis.known, resolved.received if isinstance(resolved.received, str) else None
        if name is not None:
            known = self._count_off_receipt(known, name, done)
        awaited = [
            i
            for i, (each, pattern) in enumerate(resolved.sent or ())
            if each is not None
            and (pattern.kind not in self._outputs or self.resolver.trace.header.inputs)  # an input can ignore it
            and (self.survey.is_piece or self.count_receipts(each))
        ]
        named: Iterable[AwaitedMessages] = (_NONE_AWAITED,)
        if awaited:
            found = list(islice(self.matcher.assignments(resolved, sent), MAX_ASSIGNMENTS + 1))
            self.cut |= len(found) > MAX_ASSIGNMENTS
            named = distinct(
                self._awaited_by_id(resolved, each, awaited, sent, done) for each in found[:MAX_ASSIGNMENTS]
            )
        past = () if name is None else hypothesis.copies(name) or ()
        for left in self.transit.still_in_transit(known, hypothesis.state, done, sent):
            for new in named:
                awaiting = _merge_awaited(left, new, self.matcher.transit_kinds)
                state = self._forget_messages(done.taken.state, awaiting, past, sent)
                yield hypothesis.after_step(done, state, awaiting, self._record_sent(hypothesis, new, sent))

    def _record_sent(self, hypothesis: Hypothesis, named: AwaitedMessages, sent: SentMessages) -> SentRecord | None:
        if not self._posts or not (sent or named):
            return hypothesis.posted
        for name, (_, copies) in named.items():
            first = self._contents.setdefault(name, copies)
            if first is not copies and not surely_equal(first, copies):
                self.open_ids.add(name)
        return SentRecord(hypothesis.posted, named, sent)

    def runs_after_unlogged(self, hypothesis: Hypothesis, done: TakenStep, count: bool) -> Iterator[Hypothesis]:
        """The hypotheses after a step without an event; `count`: the report counts it as added."""
        sent = self.matcher.sent_messages(hypothesis.state, done)
        state = self._forget_messages(
            done.taken.state, _NONE_AWAITED, (), tuple(m for m in sent if m[0] in self._outputs)
        )
        for left in self.transit.still_in_transit(hypothesis.known, hypothesis.state, done, sent):
            yield hypothesis.after_step(done, state, left, hypothesis.posted, count)

    def runs_after_lost_step(self, hypothesis: Hypothesis, done: TakenStep) -> Iterator[Hypothesis]:
        """The hypotheses after a step that a kill kept out of the trace."""
        for after in self.runs_after_unlogged(hypothesis, done, count=False):
            work = list(after.state)
            for i in self.forgettable.values():
                work[i] = hypothesis.state[i]
            yield replace(after, state=tuple(work), lost=after.lost + 1)

    def _count_off_receipt(self, known: AwaitedMessages, name: str, done: TakenStep) -> AwaitedMessages:
        """The known messages after the step has received the one with this id."""
        binder = message_parameter(self.driver.spec.actions[done.taken.action])
        assert binder is not None and isinstance(binder.type, ty.Message)
        copy = (binder.type.name, next(value for chosen, value in done.taken.choices if chosen is binder), 0)
        left, copies = known.get(name, (self.count_receipts(name), (copy,)))
        if self._consumes_message(done.taken.action) and copy in copies:
            copies = mark_gone(copies, copy)
        return _with_receipts_left(known, name, left - 1, copies)

    def runs_after_ignoring(self, run: Hypothesis, resolved: ResolvedEvent) -> Iterator[Hypothesis]:
        """The hypotheses after a message has arrived in an input, and no step has handled it.

        For the spec it is still in transit, until it is lost. But its id has been used as by a receipt.
        """
        name, node, content = resolved.received, resolved.node, resolved.content
        assert isinstance(name, str) and node is not None
        if name not in run.known:
            if name not in self.survey.sent and len(self.all_sent) < len(self.driver.spec.messages):
                self.resolver.not_done[UNKNOWN_IDS] = None
                yield run
            return
        left, copies = run.known[name]
        for copy in distinct(each for each in copies if each[2] == 0):
            kind, message, _ = copy
            if self.is_for(node, kind, message) and (not content or (content.kind == kind and content.fits(message))):
                rest = mark_gone(copies, copy) if kind in self.matcher.transit_kinds else copies
                known = _with_receipts_left(run.known, name, left - 1, rest)
                yield replace(run, state=self._forget_messages(run.state, known, copies, ()), known=known)

    def is_for(self, node: tuple[str, int], kind: str, message: Value) -> bool:
        """Whether the message is addressed to this node, or to none."""
        receiver = next(each.receiver for each in self.driver.spec.messages if each.name == kind)
        return receiver is None or (receiver == self.resolver.roles[node[0]] and message[-1] == node[1])

    def _awaited_by_id(
        self,
        resolved: ResolvedEvent,
        assigned: Sequence[SentMessages],
        awaited: Iterable[int],
        sent: SentMessages,
        done: TakenStep,
    ) -> AwaitedMessages:
        """The messages of the event that later events receive, for one assignment to those that the step sent."""
        places = self.transit.queue_positions(assigned, sent, done) if self.transit.in_queues else {}
        found = AwaitedMessages()
        for i in awaited:
            name = (resolved.sent or ())[i][0]
            assert name is not None
            copies = tuple((kind, message, places.get((i, j), 0)) for j, (kind, message) in enumerate(assigned[i]))
            found[name] = (self.count_receipts(name), (*found.get(name, (0, ()))[1], *copies))
        return found

    # --- changes without a step ---------------------------------------------------------------------

    def add_sent(self, run: Hypothesis, name: str | None, sent: SentMessages) -> Hypothesis:
        """The run with these copies of a message. An id without copies belongs to a message of unknown content."""
        state, copies = run.state, []
        for kind, message in sent:
            queued = kind in self.transit.in_queues
            copies.append((kind, message, len(self.transit.queue(state, kind, message)) if queued else 0))
            state = self.transit.add_message(state, kind, message)
        named = AwaitedMessages(
            {} if name is None else {name: (self.count_receipts(name), tuple(copies) or UNKNOWN_CONTENT)}
        )
        known = _merge_awaited(run.known, named, ())  # several headers can list one message
        state = self._forget_messages(state, known, (), sent)
        return replace(run, state=state, known=known, posted=self._record_sent(run, named, sent))

    def remove_received(self, run: Hypothesis, resolved: ResolvedEvent, done: TakenStep | None) -> Hypothesis:
        """The run after the message of an event has left the network, even if it was not at the head of its queue."""
        name = resolved.received if isinstance(resolved.received, str) else ""
        if name not in run.known:
            taken = done and consumed_message(self.driver.spec.actions[done.taken.action], done.taken)
            return self._remove_copy(run, (*taken, 0)) if taken and taken[0] in self.matcher.transit_kinds else run
        left, copies = run.known[name]
        own = None
        if resolved.node is not None and any(self._consumes_message(c.action) for c in resolved.candidates):
            there = (c for c in copies if c[2] != GONE and c[0] in self.matcher.transit_kinds)
            own = next(
                (
                    c
                    for c in there
                    if self.resolver.patterns.with_receiver(MessagePattern(c[0], ()), resolved.node).fits(c[1])
                ),
                None,
            )
        known = _with_receipts_left(run.known, name, left - 1, copies if own is None else mark_gone(copies, own))
        run = replace(run, state=self._forget_messages(run.state, known, copies, ()), known=known)
        return run if own is None else self._remove_copy(run, own)

    def _remove_copy(self, run: Hypothesis, copy: Copy) -> Hypothesis:
        state, known = self.transit.remove_copy(run.state, run.known, copy)
        return replace(run, state=state, known=known)

    # --- forgetting ---------------------------------------------------------------------------------

    def _forget_messages(self, state: State, known: AwaitedMessages, past: Iterable[Copy], sent: SentMessages) -> State:
        """Remove the messages just received or sent that no later event can receive."""
        old = (*[(kind, message) for kind, message, _ in past], *sent)
        gone = [each for each in old if each[0] in self.forgettable and not _is_awaited(known, *each)]
        if not gone:
            return state
        work = list(state)
        for kind, message in gone:
            i = self.forgettable[kind]
            work[i] = work[i] - {message}
        return tuple(work)

    def forgotten_messages(self, run: Hypothesis, node: tuple[str, int]) -> dict[str, list[Value]]:
        """By kind, the messages to a node that can have been removed from the state."""
        patterns = {
            kind: self.resolver.patterns.with_receiver(MessagePattern(kind, ()), node) for kind in self.forgettable
        }
        found: dict[str, list[Value]] = {}
        for kind, message in (each for posted in run.sent_records() for each in posted.sent):
            if kind in patterns and patterns[kind].fits(message):
                found.setdefault(kind, []).append(message)
        return found

    @cached_property
    def variables_read(self) -> frozenset[str]:
        """The variables that some step reads, except to receive or send a message."""
        spec, analysis = self.driver.spec, Analysis(self.driver.spec)
        return frozenset(name for a in spec.actions for name in inspected_variables(spec, analysis, a, a.takes_message))

    def _removable_kinds(self) -> dict[str, int]:
        """The kinds of messages that can be removed after their last receipt, with their variables: no step reads them
        except to receive them, and every receipt gives the id."""
        return {
            v.message: i
            for i, v in enumerate(self.driver.spec.variables)
            if v.message is not None and v.message not in self.survey.unnamed and v.name not in self.variables_read
        }


def distinct[T](items: Iterable[T]) -> list[T]:
    """The items without repetitions. A single item is not hashed, because states are large."""
    found = list(items)
    return found if len(found) < 2 else list(dict.fromkeys(found))


def _with_receipts_left(known: AwaitedMessages, name: str, left: int, copies: tuple[Copy, ...]) -> AwaitedMessages:
    found = AwaitedMessages(known)
    found[name] = (left, copies)
    if not left:
        del found[name]
    return found


def _merge_awaited(known: AwaitedMessages, new: AwaitedMessages, carried: Collection[str]) -> AwaitedMessages:
    """If an id is sent again, its earlier copies stay in their bags and queues."""
    awaited = {name: each for name, each in new.items() if each[0]}
    for name in awaited.keys() & known.keys():
        earlier = (copy for copy in known[name][1] if copy[0] in carried and copy[2] != GONE)
        awaited[name] = awaited[name][0], (*earlier, *awaited[name][1])
    return AwaitedMessages(known | awaited) if awaited else known


def _is_awaited(known: AwaitedMessages, kind: str, message: Value) -> bool:
    for _, copies in known.values():
        for copy in copies:
            if copy[0] == kind and (copy[1] is message or surely_equal(copy[1], message)):
                return True
    return False
