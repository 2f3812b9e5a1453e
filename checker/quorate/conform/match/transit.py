"""Messages in transit: where the copies of a message are in the bags and queues of a state, and how they move."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import combinations
from typing import Final

from quorate.conform.match.event_matching import EventMatcher, SentMessages
from quorate.conform.resolve.places import Selector, replace_at
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.interpret.operations.bags_and_queues import remove_one_copy
from quorate.interpret.replay import consumed_message
from quorate.language import ir
from quorate.language import types as ty

GONE: Final = -1

type Copy = tuple[str, Value, int]
"""A sent message: its kind, its value, and its position in its queue. The position is 0 if the network has no queues,
and GONE if the message is no longer in transit."""


class AwaitedMessages(dict[str, tuple[int, tuple[Copy, ...]]]):
    """By id, the messages that later events receive: the number of remaining receipts, and the copies. Immutable."""

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(frozenset(self.items()))


class Transit:
    """The networks of one instance. For each kind of message, `kinds` has its network, and `places` its variable."""

    def __init__(self, matcher: EventMatcher) -> None:
        self.matcher, self.spec = matcher, matcher.driver.spec
        self.kinds = {m.name: self.spec.network_of(m.name).kind for m in self.spec.messages}
        self.places = {m.name: self._variable_index(m) for m in self.spec.messages}
        self.in_queues = {kind for kind in matcher.transit_kinds if self.kinds[kind] == "fifo"}
        self._in_bags = matcher.transit_kinds - self.in_queues

    def queue_positions(
        self, assigned: Sequence[SentMessages], sent: SentMessages, done: TakenStep
    ) -> dict[tuple[int, int], int]:
        """The positions of the new messages in their queues, which are in the order of sending."""
        behind = Counter(self.matcher.queue_key(*each) for each in sent)
        found = {}
        for i, copies in enumerate(assigned):
            for j, (kind, message) in enumerate(copies):
                if kind in self.in_queues:
                    route = self.matcher.queue_key(kind, message)
                    found[i, j] = len(self.queue(done.taken.state, kind, message)) - behind[route]
                    behind[route] -= 1
        return found

    def still_in_transit(
        self, known: AwaitedMessages, before: State, done: TakenStep, sent: SentMessages
    ) -> Iterator[AwaitedMessages]:
        """The known messages, without the copies that the step removed from the network."""
        if known and self.in_queues:
            known = self._left_in_queues(known, before, done, sent)
        yield from self._left_in_bag(known, done.taken.state, sent) if known and self._in_bags else (known,)

    def _left_in_queues(
        self, known: AwaitedMessages, before: State, done: TakenStep, sent: SentMessages
    ) -> AwaitedMessages:
        off = consumed_message(self.spec.actions[done.taken.action], done.taken)
        new = Counter(self.matcher.queue_key(*each) for each in sent)

        def moved(copy: Copy) -> Copy:
            kind, message, place = copy
            if place == GONE or kind not in self.in_queues:
                return copy
            old, now = (self.queue(state, kind, message) for state in (before, done.taken.state))
            if old is not now:
                place -= off is not None and off[1][-2:] == message[-2:] and old[:1] == (off,)
            return kind, message, place if 0 <= place < len(now) - new[self.matcher.queue_key(kind, message)] else GONE

        return _map_copies(known, moved)

    def _left_in_bag(self, known: AwaitedMessages, after: State, sent: SentMessages = ()) -> Iterator[AwaitedMessages]:
        """Try each of several equal messages as the one that was removed. Those that were just `sent` are others."""
        named = [(name, copy) for name, (_, copies) in known.items() for copy in copies if copy[2] != GONE]
        for copy, count in Counter(copy for _, copy in named if copy[0] in self._in_bags).items():
            there = max(0, dict(after[self.places[copy[0]]]).get(copy[1], 0) - sent.count(copy[:2]))
            if count > there:
                owners = [name for name, each in named if each == copy]
                for gone in dict.fromkeys(combinations(owners, count - there)):
                    yield from self._left_in_bag(_remove_copies(known, copy, gone), after, sent)
                return
        yield known

    def add_message(self, state: State, kind: str, message: Value) -> State:
        """The state in which this message was also sent."""
        work = list(state)
        for i, variable in enumerate(self.spec.variables):
            if variable.message == kind and isinstance(variable.type, ty.Set):
                work[i] = work[i] | {message}
            elif i == self.places[kind] and kind in self._in_bags:
                counts = Counter(dict(work[i])) + Counter([message])
                work[i] = tuple(
                    (m, counts[m]) for m in sorted(counts, key=self.matcher.domains.optional_sort_key(ty.Message(kind)))
                )
            elif i == self.places[kind] and kind in self.in_queues:
                work[i] = _with_queue(work[i], message, (*self.queue(state, kind, message), (kind, message)))
        return tuple(work)

    def clear_messages(self, state: State) -> State:
        """The state without any message in a bag or a queue."""
        work = list(state)
        for kind in self.matcher.transit_kinds:
            i = self.places[kind]
            work[i] = tuple(((),) * len(row) for row in state[i]) if kind in self.in_queues else ()
        return tuple(work)

    def has_messages(self, state: State) -> bool:
        """Whether a bag, a queue, or the set of a network without these has a message."""
        sets = (
            i for i, v in enumerate(self.spec.variables) if v.message and v.message not in self.matcher.transit_kinds
        )
        return self.clear_messages(state) != state or any(state[i] for i in sets)

    def remove_copy(self, state: State, known: AwaitedMessages, copy: Copy) -> tuple[State, AwaitedMessages]:
        """The state and the known messages after a copy has left the network."""
        kind, message, place = copy
        work, i = list(state), self.places[kind]
        if kind in self._in_bags:
            work[i] = remove_one_copy(work[i], message)
            return tuple(work), next(self._left_in_bag(known, tuple(work)))
        queue = self.queue(state, kind, message)
        work[i] = _with_queue(work[i], message, queue[:place] + queue[place + 1 :])

        def moved(other: Copy) -> Copy:
            if other[2] < place or self.places[other[0]] != i or other[1][-2:] != message[-2:]:
                return other
            return *other[:2], GONE if other[2] == place else other[2] - 1

        return tuple(work), _map_copies(known, moved)

    def queue(self, state: State, kind: str, message: Value) -> Value:
        return state[self.places[kind]][message[-2]][message[-1]]

    def _variable_index(self, message: ir.MessageDecl) -> int:
        """The variable that holds the messages of a kind in transit; -1 if there is none."""
        for i, variable in enumerate(self.spec.variables):
            match variable.type if variable.is_network_state else None:
                case ty.Bag(ty.Message(name)) if name == message.name:
                    return i
                case ty.Map(_, ty.Map(_, ty.Queue(kinds))) if message.name in kinds:
                    return i
        return -1


def _map_copies(known: AwaitedMessages, move: Callable[[Copy], Copy]) -> AwaitedMessages:
    return AwaitedMessages((name, (left, tuple(map(move, copies)))) for name, (left, copies) in known.items())


def _with_queue(channels: Value, message: Value, queue: Value) -> Value:
    """The channels with another queue from the sender of the message to its receiver."""
    return replace_at(channels, (Selector("place", message[-2]), Selector("place", message[-1])), queue)


def _remove_copies(known: AwaitedMessages, copy: Copy, owners: Iterable[str]) -> AwaitedMessages:
    """The known messages after one copy of each of these was removed from the network."""
    found = AwaitedMessages(known)
    for name in owners:
        found[name] = (found[name][0], mark_gone(found[name][1], copy))
    return found


def mark_gone(copies: tuple[Copy, ...], copy: Copy) -> tuple[Copy, ...]:
    """The copies, one of them marked as no longer in transit."""
    at = copies.index(copy)
    return (*copies[:at], (*copy[:2], GONE), *copies[at + 1 :])
