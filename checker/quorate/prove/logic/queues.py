"""Bags and queues of messages as symbolic values.

A bag is a relation, and a number of copies for each message in it. A queue has a *lane* for each kind of messages, in
which they are numbered from 1. The order between lanes is given by the *age* of each message: the number of those
behind it. A step leaves the numbers and ages of stored messages as they are, so that a solver can match them.

The type parameter `M` is the symbolic value of a message.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import cache, partial, reduce
from itertools import combinations, product, zip_longest
from typing import Protocol

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import FieldName, Sort, Uninterpreted
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen_by_identity

ZERO, ONE = t.integer(0), t.integer(1)


def number_if(condition: Term, number: Term = ONE) -> Term:
    return t.ite(condition, number, ZERO)


@frozen_by_identity
class BagV[M]:
    """A bag. `times` multiplies a number by the copies of a message. `added`: the sets that a step may have sent."""

    contains: Callable[[M], Term]
    times: Callable[[M, Term], Term]
    added: tuple[M, ...] = ()

    def with_one_of_each(self, messages: M, is_new: Callable[[M], Term]) -> BagV[M]:
        return BagV(
            lambda m: t.or_(self.contains(m), is_new(m)),
            lambda m, n: t.arithmetic("add", self.times(m, n), number_if(is_new(m), n)),
            (*self.added, messages),
        )

    def without_one_of_each(self, is_taken: Callable[[M], Term]) -> BagV[M]:
        return BagV(
            lambda m: t.and_(self.contains(m), t.implies(is_taken(m), t.lt(ONE, self.times(m, ONE)))),
            lambda m, n: t.arithmetic("sub", self.times(m, n), number_if(t.and_(is_taken(m), self.contains(m)), n)),
            self.added,
        )


def stored_bag[M](contains: Callable[[M], Term], copies: Callable[[M], Term]) -> BagV[M]:
    """The bag with these symbols. Less than one copy of a member counts as one, so that no axiom is needed."""

    def times(message: M, n: Term) -> Term:
        count = copies(message)
        return number_if(
            contains(message), t.ite(t.le(count, ONE), n, count if n == ONE else t.arithmetic("mul", count, n))
        )

    return BagV(contains, times)


@frozen_by_identity
class AddedMessage[M]:
    """A message that a step has appended if `present` is true. Ages order these among themselves, too."""

    present: Term
    message: M
    age: Term


@frozen_by_identity
class Lane[M]:
    """The messages of one kind: so many `stored` ones, and then the `added` ones.

    `taken` has the conditions that the first stored message is gone, that the second is gone too, and so on.
    """

    stored: Term = ZERO
    taken: tuple[Term, ...] = ()
    added: tuple[AddedMessage[M], ...] = ()

    @property
    def gone(self) -> Term:
        """The number of stored messages that are taken."""
        return reduce(partial(t.arithmetic, "add"), map(number_if, self.taken)) if self.taken else ZERO

    @property
    def first_number(self) -> Term:
        """The number of the first stored message that is not taken."""
        return reduce(lambda number, each: t.ite(each[1], t.integer(each[0]), number), enumerate(self.taken, 2), ONE)

    def is_first_added(self, index: int) -> Term:
        """Whether this added message is the first of the lane."""
        earlier = (each.present for each in self.added[:index])
        return t.and_(self.added[index].present, t.lt(self.stored, self.first_number), t.not_(t.or_(*earlier)))

    def without_first(self, condition: Term) -> Lane[M]:
        """The lane without its first message if the condition is true, which implies that it has one."""
        is_stored = t.and_(condition, t.le(self.first_number, self.stored)) if self.added else condition
        pairs = zip((*self.taken, t.FALSE), (t.TRUE, *self.taken), strict=True)
        taken = (t.or_(own, t.and_(previous, is_stored)) for own, previous in pairs)
        added = (
            replace(each, present=t.and_(each.present, t.not_(t.and_(condition, self.is_first_added(i)))))
            for i, each in enumerate(self.added)
        )
        return Lane(self.stored, tuple(taken), tuple(added))

    def length(self, added: int | None = None) -> Term:
        """The number of messages, with all added ones or the first few."""
        found = t.arithmetic("sub", self.stored, self.gone)
        for each in self.added[:added]:
            found = t.arithmetic("add", found, number_if(each.present))
        return found


@frozen_by_identity
class _ConditionalStore:
    """The store of a queue that a step may have taken from another variable."""

    condition: Term
    then: Uninterpreted | _ConditionalStore
    otherwise: Uninterpreted | _ConditionalStore


@frozen_by_identity
class QueueV[M]:
    """A queue. The symbols for its stored messages are parts of `store`, and begin with the arguments `link`."""

    lanes: Mapping[str, Lane[M]]
    store: Uninterpreted | _ConditionalStore | None = None
    link: tuple[Term, ...] = ()

    def age(self, kind: str, number: Term) -> Term:
        """The age of a stored message."""
        return self.read_store(
            lambda store: t.app(store.extend_path(FieldName(kind), "age"), (*self.link, number), t.INT), t.ite
        )

    def read_store[T](self, value: Callable[[Uninterpreted], T], choose: Callable[[Term, T, T], T]) -> T:
        """A value that is made of the symbols of the store."""
        assert self.store is not None
        if isinstance(self.store, Uninterpreted):
            return value(self.store)
        a, b = (replace(self, store=each).read_store(value, choose) for each in (self.store.then, self.store.otherwise))
        return choose(self.store.condition, a, b)

    def with_message_appended(self, kind: str, message: M) -> QueueV[M]:
        lane, age = self.lanes[kind], t.integer(-1 - sum(len(each.added) for each in self.lanes.values()))
        return replace(
            self, lanes={**self.lanes, kind: replace(lane, added=(*lane.added, AddedMessage(t.TRUE, message, age)))}
        )


@frozen_by_identity
class QueuedCopy[M]:
    """One added message of a lane, or each stored one: then its number is a variable.

    `some`: it is `present` for some number. Its `position` counts the messages of its lane, from 1.
    """

    kind: str
    variables: tuple[Term, ...]
    present: Term
    some: Term
    message: M
    position: Term
    age: Term

    def presence_condition(self, *formulas: Term) -> Term:
        """The condition for a quantifier with these formulas. A solver finds no instance for a number that none has."""
        return self.present if any(v.name in f.free for v in self.variables for f in formulas) else self.some

    def is_ahead_of(self, other: QueuedCopy[M]) -> Term:
        if len(self.variables) != len(other.variables):
            return t.truth(bool(self.variables))
        if self.kind != other.kind:
            return is_older(self.kind, self.age, other.kind, other.age)
        return t.lt(*self.variables, *other.variables) if self.variables else t.lt(other.age, self.age)


class QueueSignature[M](Protocol):
    """The part of a signature that queues need."""

    def fresh_variable(self, sort: Sort) -> Term: ...
    def queued_message(self, queue: QueueV[M], kind: str, number: Term) -> M: ...
    def equal(self, type_: ty.Type, a: M, b: M, /) -> Term: ...


def copies_in_lane[M](signature: QueueSignature[M], queue: QueueV[M], kind: str) -> Iterator[QueuedCopy[M]]:
    """The messages of a lane, with a new variable."""
    lane = queue.lanes[kind]
    if queue.store is not None:
        i, gone = signature.fresh_variable(t.INT), lane.gone
        present, some = t.and_(t.lt(gone, i), t.le(i, lane.stored)), t.lt(gone, lane.stored)
        message = signature.queued_message(queue, kind, i)
        yield QueuedCopy(kind, (i,), present, some, message, t.arithmetic("sub", i, gone), queue.age(kind, i))
    for count, each in enumerate(lane.added):
        position = t.arithmetic("add", lane.length(count), ONE)
        yield QueuedCopy(kind, (), each.present, each.present, each.message, position, each.age)


def queue_equality_formulas[M](signature: QueueSignature[M], a: QueueV[M], b: QueueV[M]) -> Iterator[Term]:
    """Formulas stating that two queues have equal lanes, and the same order between them."""

    def twins(kind: str) -> Iterator[tuple[QueuedCopy[M], QueuedCopy[M], Term]]:
        for x, y in product(copies_in_lane(signature, a, kind), copies_in_lane(signature, b, kind)):
            yield x, y, t.and_(x.present, y.present, t.eq(x.position, y.position))

    for kind, lane in a.lanes.items():
        yield t.eq(lane.length(), b.lanes[kind].length())
        for x, y, both in twins(kind):
            same = signature.equal(ty.Message(kind), x.message, y.message)
            yield t.forall(x.variables + y.variables, t.implies(both, same))
    for kinds in combinations(a.lanes, 2):
        for (x, y, first), (u, v, second) in product(*map(twins, kinds)):
            same = t.iff(x.is_ahead_of(u), y.is_ahead_of(v))
            yield t.forall((i for c in (x, y, u, v) for i in c.variables), t.implies(t.and_(first, second), same))


def is_older(kind: str, age: Term, other_kind: str, other_age: Term) -> Term:
    """Whether a message is ahead of one in another lane. The kinds break a tie, so that no axiom is needed."""
    return t.le(other_age, age) if kind < other_kind else t.lt(other_age, age)


def stored_queue[M](kinds: tuple[str, ...], store: Uninterpreted, link: tuple[Term, ...]) -> QueueV[M]:
    return QueueV(
        {kind: Lane(t.app(store.extend_path(FieldName(kind), "queued"), link, t.INT)) for kind in kinds}, store, link
    )


def ite_queue[M](condition: Term, a: QueueV[M], b: QueueV[M], choose: Callable[[Term, M, M], M]) -> QueueV[M]:
    """`a` if the condition holds, else `b`."""

    def added(x: AddedMessage[M] | None, y: AddedMessage[M] | None) -> AddedMessage[M]:
        some = x or y
        assert some is not None
        x, y = (each or replace(some, present=t.FALSE) for each in (x, y))
        return AddedMessage(pick(x.present, y.present), choose(condition, x.message, y.message), pick(x.age, y.age))

    def lane(x: Lane[M], y: Lane[M]) -> Lane[M]:
        both = tuple(added(*pair) for pair in zip_longest(x.added, y.added))
        taken = tuple(pick(*pair) for pair in zip_longest(x.taken, y.taken, fillvalue=t.FALSE))
        return Lane(pick(x.stored, y.stored), taken, both)

    def pick(x: Term, y: Term) -> Term:
        """`ite`, which is simplified: an update of one queue of a map leaves most parts as they are."""
        if y is t.FALSE:
            return t.and_(condition, x)
        return y if condition.op == "eq" and equated(x) == equated(y) else t.ite(condition, x, y)

    @cache
    def equated(x: Term) -> Term:
        return condition.args[1] if x == condition.args[0] else x if x.bound else t.rebuild(x, (*map(equated, x.args),))

    link = tuple(map(pick, a.link or b.link, b.link or a.link))
    store = (
        _ConditionalStore(condition, a.store, b.store)
        if a.store and b.store and a.store != b.store
        else a.store or b.store
    )
    return QueueV(_LazyLanes(tuple(a.lanes), cache(lambda kind: lane(a.lanes[kind], b.lanes[kind]))), store, link)


class _LazyLanes[M](Mapping[str, Lane[M]]):
    """Lanes that are computed when they are read. Most formulas about a queue read only one."""

    def __init__(self, kinds: tuple[str, ...], lane: Callable[[str], Lane[M]]) -> None:
        self._kinds, self._lane = kinds, lane

    def __getitem__(self, kind: str) -> Lane[M]:
        return self._lane(kind)

    def __iter__(self) -> Iterator[str]:
        return iter(self._kinds)

    def __len__(self) -> int:
        return len(self._kinds)
