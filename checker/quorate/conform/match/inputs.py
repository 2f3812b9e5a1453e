"""An event that is one input of its node: any steps of this node that together send exactly its messages.

The *core* is the step that the event names, or that handles its message. Each other step sends some of the messages,
or is *silent*. The runs with the fewest silent steps come first, and the others are computed only on demand.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from heapq import heappop, heappush
from itertools import chain, combinations, count, islice
from typing import NamedTuple

from quorate.conform.match.event_matching import SentMessages
from quorate.conform.match.messages import MAX_ASSIGNMENTS, Hypothesis
from quorate.conform.match.successors import MAX_TRIED, Attempt, Successors
from quorate.conform.resolve.actions import Candidate, is_free_step
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.members import EventForm
from quorate.conform.resolve.patterns import MessagePattern, possible_broadcasts, unchecked_end
from quorate.conform.stepping.action_bodies import always_sends, only_sends_one_message
from quorate.conform.stepping.folding import UndecidedStep, surely_equal
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.language import ir

MAX_SILENT = 4
"""The number of silent steps in a row that are tried, unless the map file has `most_hidden`."""

_SILENT_COST, _IGNORING_COST = 2, 3

type _Send = tuple[int, ...]
"""The positions in `sent` of one message, or of the copies of one broadcast."""


class _Progress(NamedTuple):
    """A run within an input, with the messages that are still to be sent."""

    run: Hypothesis
    unsent: tuple[_Send, ...]
    needs_core: bool


class InputSteps:
    """Finds the steps of inputs. `silent` has the actions that may be silent, and `max_silent` how many in a row.

    `is_stated`: the user has given this number, so it is not a limit of the search.
    `defers`: no other node can see a silent step, so those at the end of an input are left to the node's next event.
    Afterwards, `needs_more` says whether a silent step beyond the limit of the search would have reached a new run.
    """

    def __init__(
        self, steps: Successors, silent: Collection[int], max_silent: int, is_stated: bool, defers: bool
    ) -> None:
        self.steps, self._matcher, self._messages = steps, steps.matcher, steps.messages
        spec = steps.driver.spec
        self._may_be_silent = [not always_sends(action) for action in spec.actions]
        self._silent = {number for number in silent if self._may_be_silent[number]}
        self._max_silent, self._is_stated, self._defers = max_silent, is_stated, defers
        self.needs_more = False
        breaks = any(action.origin is ir.Origin.BREAK_CONNECTIONS for action in spec.actions)
        # The kinds of messages that can leave the network within an input, without being received.
        self._removable = self._matcher.transit_kinds if breaks else frozenset[str]().union(*steps.seen_losses)
        self._independent = frozenset() if is_stated and max_silent else self._independent_kinds()

    def _independent_kinds(self) -> frozenset[str]:
        """Return the kinds of messages that no step reads, and that free steps send alone and without other effects."""
        spec, sends = self.steps.driver.spec, self._matcher.sends
        changing = (i for i, a in enumerate(spec.actions) if is_free_step(a) and not only_sends_one_message(spec, a))
        read = [v for v in spec.variables if v.holds_messages and v.name in self._messages.variables_read]
        if any(v.message is None for v in read):  # queues hold several kinds
            return frozenset()
        excluded = {v.message for v in read}.union(*(sends[i] for i in changing))
        return frozenset(each.name for each in spec.messages if each.name not in excluded)

    def runs_after_event(self, run: Hypothesis, resolved: ResolvedEvent, tried: list[Attempt]) -> Iterator[Hypothesis]:
        """Like `Successors.runs_after_event`. Silent steps can also come before a fault of a node that is up.

        Their changes are those of the event, except before a crash: there they are an input that has no line.
        """
        is_down = resolved.restored and not resolved.killed
        if resolved.node is None or is_down or self.steps.is_unchecked(run, resolved):
            yield from self.steps.runs_after_event(run, resolved, tried)
        elif resolved.core is None:
            for before in self._finished_runs(_Progress(run, (), False), resolved, [], trailing=True):
                try:
                    for after in self.steps.runs_after_event(before, resolved, tried):
                        if before is run or resolved.reading is not EventForm.STEP:
                            yield after
                        else:
                            yield from self.steps.runs_with_fields(run.state, resolved, after)
                except UndecidedStep as reason:
                    self.steps.note_undecided(reason)
        else:
            trailing = not self._defers
            finished = (
                self._finished_runs(first, resolved, tried, trailing) for first in _initial_progress(run, resolved)
            )
            for after in chain.from_iterable(finished):
                yield from (runs := self.steps.runs_with_fields(run.state, resolved, after))
                if not runs and after.past is not run.past and len(tried) < MAX_TRIED:
                    tried.append((run.state, after.past[-1][1]))

    def _finished_runs(
        self, first: _Progress, resolved: ResolvedEvent, tried: list[Attempt], trailing: bool
    ) -> Iterator[Hypothesis]:
        """The runs that have taken the core and sent all messages. With `trailing`, silent steps can follow."""
        assert resolved.node is not None
        free = self._matcher.resolver.actions.free_candidates(resolved.node)
        # The cost, a number that puts the latest first, the silent steps in a row, and a source of such runs.
        todo: list[tuple[int, int, int, Iterator[_Progress]]] = [(0, 0, 0, iter([first]))]
        if resolved.received is not None and resolved.event.action is None and not resolved.event.args:
            todo.append((_IGNORING_COST, 0, 0, self._ignore_message(first, resolved)))
        numbers, beyond = count(-1, -1), list[Iterator[_Progress]]()
        seen: dict[_Progress, int] = {}
        failed: dict[int, list[Attempt]] = defaultdict(list)  # by the number of unsent messages
        while todo:
            cost, _, row, source = todo[0]
            if (here := self._next_progress(source)) is None:
                heappop(todo)
                continue
            if seen.get(here, row + 1) <= row:
                continue
            seen[here] = row
            if len(seen) > self.steps.max_states:
                raise self.steps.too_many_states()
            self._note_progress(here, resolved)
            if (sent := self._next_progress(self._send_independent(here, resolved, free))) is not None:
                heappush(todo, (cost, next(numbers), 0, iter([sent])))
                continue
            attempts = failed[sum(map(len, here.unsent))]
            if here.unsent or here.needs_core:
                heappush(todo, (cost, next(numbers), 0, self._take_visible_steps(here, resolved, free, attempts)))
            else:
                yield here.run
                # Silent steps before an independent message were left to a later input, whose row may be too short.
                if not (trailing or (self.needs_more and self._count_independent_sent(here, resolved))):
                    continue
            if row < self._max_silent * (1 + self._count_independent_sent(here, resolved)):
                heappush(
                    todo, (cost + _SILENT_COST, next(numbers), row + 1, self._take_silent_steps(here, resolved, free))
                )
            elif not self._is_stated:
                beyond.append(self._take_silent_steps(here, resolved, free))
        tried += failed[len(self.steps.left_of_input[resolved.place].sent or ())]  # if this run came furthest
        source = chain.from_iterable(beyond)
        while not self.needs_more and (here := self._next_progress(source)) is not None:
            self.needs_more = here not in seen

    def _note_progress(self, here: _Progress, resolved: ResolvedEvent) -> None:
        """Keep what the furthest run has left of an input, for the report."""
        old, unsent = self.steps.left_of_input.get(resolved.place), sum(map(len, here.unsent))
        if old is None or (unsent, here.needs_core) < (len(old.sent or ()), old.received is not None):
            received = resolved.received if here.needs_core else None
            self.steps.left_of_input[resolved.place] = resolved._replace(
                sent=_listed_messages(resolved, here.unsent), received=received
            )

    def _next_progress(self, source: Iterator[_Progress]) -> _Progress | None:
        try:
            return next(source, None)
        except UndecidedStep as reason:
            self.steps.note_undecided(reason)
            return None

    # --- single steps ---------------------------------------------------------------------------------

    def _ignore_message(self, here: _Progress, resolved: ResolvedEvent) -> Iterator[_Progress]:
        assert isinstance(resolved.received, str)
        actions = [candidate.action for candidate in resolved.core or ()]
        for before in self.steps.runs_with_losses(here.run, resolved.node, actions, resolved.received):
            for run in self._messages.runs_after_ignoring(before, resolved):
                yield _Progress(run, here.unsent, False)

    def _send_independent(
        self, here: _Progress, resolved: ResolvedEvent, free: Sequence[Candidate]
    ) -> Iterator[_Progress]:
        """Yield the progress after sending one independent message. If there is one, no other step need be tried.

        Each run that finishes the input has a step that only sends this message. Leave that step out, and send the
        message now. No other step sees a difference, and the id has the same future (see `_interchangeable_groups`).
        So the search does not visit each subset of such messages. Two rows of silent steps can become one in this way,
        so each independent message that is sent allows a longer row.
        """
        patterns = [(resolved.sent or ())[send[0]][1] for send in here.unsent]
        for i, send in enumerate(here.unsent):
            if not self._is_independent(resolved, send[0]):
                continue
            kind, sends = patterns[i].kind, self._matcher.sends
            if here.needs_core and any(kind in sends[each.action] for each in resolved.core or ()):
                continue
            alone, rest = here._replace(unsent=(send,)), (*here.unsent[:i], *here.unsent[i + 1 :])
            for candidate in free if self._keeps_queue_order({i}, patterns) else ():
                for after in self._take_action(alone, resolved, candidate, False, []):
                    yield after._replace(unsent=rest)

    def _is_independent(self, resolved: ResolvedEvent, position: int) -> bool:
        name, pattern = (resolved.sent or ())[position]
        is_whole = pattern.full is not None and pattern.copy_for is None
        return pattern.kind in self._independent and is_whole and not self._id_matters(resolved, name, pattern)

    def _count_independent_sent(self, here: _Progress, resolved: ResolvedEvent) -> int:
        sent = set(range(len(resolved.sent or ()))).difference(*here.unsent)
        return sum(self._is_independent(resolved, position) for position in sent)

    def _take_silent_steps(
        self, here: _Progress, resolved: ResolvedEvent, free: Sequence[Candidate]
    ) -> Iterator[_Progress]:
        for candidate in (each for each in free if each.action in self._silent):
            part = _single_step(resolved, (candidate,), is_core=False)
            for result in self.steps.attempt(here.run.state, candidate, candidate.given):
                if isinstance(result, TakenStep):
                    for run in self.steps.runs_after_step(here.run, part._replace(sent=()), result):
                        yield here._replace(run=run)

    def _take_visible_steps(
        self, here: _Progress, resolved: ResolvedEvent, free: Sequence[Candidate], tried: list[Attempt]
    ) -> Iterator[_Progress]:
        """The progress after the core, or after another step that sends."""
        if here.needs_core:
            core = _single_step(resolved, resolved.core or (), is_core=True)
            actions = [candidate.action for candidate in core.candidates]
            for before in self.steps.runs_with_losses(here.run, core.node, actions, core.event.received_id):
                for candidate, given in self._messages.candidates(before, core):
                    chosen = Candidate(candidate.action, given, candidate.picks)
                    after = _Progress(before, here.unsent, False)
                    yield from self._take_action(after, resolved, chosen, True, tried)
        for candidate in free:
            yield from self._take_action(here, resolved, candidate, False, tried)

    def _take_action(
        self, here: _Progress, resolved: ResolvedEvent, candidate: Candidate, is_core: bool, tried: list[Attempt]
    ) -> Iterator[_Progress]:
        part = _single_step(resolved, (candidate,), is_core)
        patterns = [(resolved.sent or ())[send[0]][1] for send in here.unsent]
        for given in self._parameter_choices(candidate, patterns, is_core):
            for result in self.steps.attempt(here.run.state, candidate, given):
                is_used = False
                if isinstance(result, TakenStep):
                    sent = self._matcher.sent_messages(here.run.state, result)
                    for chosen in self._possible_sends(here, resolved, part, sent) if sent or is_core else ():
                        own = part._replace(sent=_listed_messages(resolved, chosen))
                        unsent = tuple(send for send in here.unsent if send not in chosen)
                        for run in self.steps.runs_after_step(here.run, own, result):
                            is_used = True
                            yield _Progress(run, unsent, here.needs_core)
                if not is_used and len(tried) < MAX_TRIED:
                    tried.append((here.run.state, result))

    def _parameter_choices(
        self, candidate: Candidate, patterns: Sequence[MessagePattern], is_core: bool
    ) -> list[Mapping[int, Value]]:
        """The parameters for each message that the action may send. The core may also send none."""
        own = (each for each in patterns if each.kind in self._matcher.sends[candidate.action])
        found = [self._matcher.with_shown_parameters(candidate, each).given for each in own]
        if is_core and (self._may_be_silent[candidate.action] or not found):
            found.append(candidate.given)
        return [given for i, given in enumerate(found) if given not in found[:i]]

    def _possible_sends(
        self, here: _Progress, resolved: ResolvedEvent, part: ResolvedEvent, sent: SentMessages
    ) -> Iterator[list[_Send]]:
        """Yield the choices of unsent messages that may be those of the step `part`, the largest first."""
        patterns = [(resolved.sent or ())[send[0]][1] for send in here.unsent]
        fitting = [{i for i, p in enumerate(patterns) if p.kind == kind and p.fits(message)} for kind, message in sent]
        if not all(fitting):
            return
        forced = {i for each in fitting if len(each) == 1 for i in each}
        optional = sorted(set[int]().union(*fitting) - forced)
        most = len(sent) - len(forced)
        if optional:  # a set can merge equal messages, and several copies can be one broadcast
            merged = self._matcher.uncounted_kinds(part)
            if any(patterns[i].kind in merged or patterns[i].copy_for for i in optional):
                most = len(optional)
        groups = self._interchangeable_groups(here, resolved, optional)
        choices = (more for size in range(most, -1, -1) for more in _first_members(groups, size))
        for more in islice(choices, MAX_ASSIGNMENTS):
            if self._keeps_queue_order(chosen := forced.union(more), patterns):
                yield [here.unsent[i] for i in sorted(chosen)]
        self._messages.cut |= next(choices, None) is not None

    def _interchangeable_groups(
        self, here: _Progress, resolved: ResolvedEvent, numbers: Iterable[int]
    ) -> list[list[int]]:
        """Group these unsent messages so that it makes no difference which member of a group a step sends.

        The members have equal fields and receivers, so a step that can send one can send each. Swap two of them in a
        run: the states stay the same, and only two ids change their steps. Later events know of an id only its content,
        and whether and where it is in transit. A member either has no id that they use, or it keeps all three:

        * The trace gives its whole content, and no other message has its id.
        * It is in transit when the input ends, since no step of the input can remove it.
        * A set or bag has no positions. In a queue, the earlier of two equal messages must be sent first anyway.

        So both runs have the same future, even if the two messages are received, lost or duplicated at different times.
        Each id keeps its own receipts. It is therefore enough to send the members of a group in their order.
        """
        groups: list[tuple[object, list[int]]] = []
        for i in numbers:
            copies = ((resolved.sent or ())[position] for position in here.unsent[i])
            key = [(pattern, name if self._id_matters(resolved, name, pattern) else None) for name, pattern in copies]
            if (group := next((members for other, members in groups if surely_equal(key, other)), None)) is None:
                groups.append((key, group := []))
            group.append(i)
        return [members for _, members in groups]

    def _id_matters(self, resolved: ResolvedEvent, name: str | None, pattern: MessagePattern) -> bool:
        """Whether an event may depend on which step of the input has sent this id; see `_interchangeable_groups`."""
        survey, kind = self.steps.survey, pattern.kind
        if name is None or not (survey.is_piece or self._messages.count_receipts(name)):
            return False
        if pattern.full is None or name in survey.repeated or name == resolved.received or kind in self._removable:
            return True
        assert resolved.node is not None
        core = (self.steps.driver.spec.actions[each.action] for each in resolved.core or ())
        return kind in self._matcher.transit_kinds and any(
            action.kind not in ("action", "timeout", "on")  # a fault can break a link
            or (action.message == kind and self._messages.is_for(resolved.node, kind, pattern.full))
            for action in core
        )

    def _keeps_queue_order(self, chosen: Collection[int], patterns: Sequence[MessagePattern]) -> bool:
        """Whether no chosen message overtakes an earlier one in its queue."""
        queued = [i for i, each in enumerate(patterns) if each.kind in self._messages.transit.in_queues]
        return not any(
            self._matcher.may_share_queue(patterns[earlier], patterns[later])
            for earlier, later in combinations(queued, 2)
            if later in chosen and earlier not in chosen
        )


def _initial_progress(run: Hypothesis, resolved: ResolvedEvent) -> Iterator[_Progress]:
    """The run before an input. Copies that leave out a field are one broadcast, or else parts of different ones."""
    patterns = [pattern for _, pattern in resolved.sent or ()]
    needs_core = bool(resolved.core) or resolved.received is not None
    groups, *others = possible_broadcasts(patterns)
    for each in (groups, *others):
        yield _Progress(run, tuple(map(tuple, each)), needs_core)
    if may_differ := [group for group in groups if len(group) > 1 and patterns[group[0]].full is None]:
        sends = [*(tuple(group) for group in groups if group not in may_differ), *((i,) for i in chain(*may_differ))]
        unchecked = (unchecked_end("to", patterns[group[0]].kind).text for group in may_differ)
        yield _Progress(replace(run, not_done=run.not_done.union(unchecked)), tuple(sorted(sends)), needs_core)


def _first_members(groups: Sequence[Sequence[int]], size: int) -> Iterator[tuple[int, ...]]:
    """Yield each way to take `size` members in all, as some of the first members of each group."""
    if not size:
        yield ()
        return
    later = sum(map(len, groups))
    for i, group in enumerate(groups):
        later -= len(group)
        for taken in range(min(size, len(group)), max(0, size - later - 1), -1):
            yield from ((*group[:taken], *rest) for rest in _first_members(groups[i + 1 :], size - taken))


def _listed_messages(resolved: ResolvedEvent, sends: Iterable[_Send]) -> tuple[tuple[str | None, MessagePattern], ...]:
    """These messages of an event, in its order."""
    return tuple((resolved.sent or ())[i] for i in sorted(chain(*sends)))


def _single_step(resolved: ResolvedEvent, candidates: tuple[Candidate, ...], is_core: bool) -> ResolvedEvent:
    """An event for one step of an input. It says nothing about fields or sent messages."""
    received, content = (resolved.received, resolved.content) if is_core else (None, None)
    return ResolvedEvent(resolved.event, resolved.node, candidates, received=received, content=content)
