"""Bags and queues of messages as symbolic values.

A bag is a relation, and a number of copies for each message in it. A queue has a *lane* for each kind of messages, in
which they are numbered from 1. The order between lanes is given by the *age* of each message: the number of those
behind it. A step leaves the numbers and ages of stored messages as they are, so that a solver can match them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from itertools import combinations, product, zip_longest
from typing import Generic, Protocol, TypeVar

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import FieldName, Sort, Uninterpreted
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen_by_identity

T = TypeVar("T")
M = TypeVar("M")  # the symbolic value of a message

ZERO, ONE = t.integer(0), t.integer(1)


def if_so(condition: Term, number: Term = ONE) -> Term:
    return t.ite(condition, number, ZERO)


@frozen_by_identity
class BagV(Generic[M]):
    """A bag. `times` multiplies a number by the copies of a message."""

    contains: Callable[[M], Term]
    times: Callable[[M, Term], Term]

    def with_one_of_each(self, is_new: Callable[[M], Term]) -> BagV[M]:
        return BagV(
            lambda m: t.or_(self.contains(m), is_new(m)),
            lambda m, n: t.arithmetic("add", self.times(m, n), if_so(is_new(m), n)),
        )

    def without_one_of_each(self, is_taken: Callable[[M], Term]) -> BagV[M]:
        return BagV(
            lambda m: t.and_(self.contains(m), t.implies(is_taken(m), t.lt(ONE, self.times(m, ONE)))),
            lambda m, n: t.arithmetic("sub", self.times(m, n), if_so(t.and_(is_taken(m), self.contains(m)), n)),
        )


def stored_bag(contains: Callable[[M], Term], copies: Callable[[M], Term]) -> BagV[M]:
    """The bag with these symbols. Less than one copy of a member counts as one, so that no axiom is needed."""

    def times(message: M, n: Term) -> Term:
        count = copies(message)
        return if_so(
            contains(message), t.ite(t.le(count, ONE), n, count if n == ONE else t.arithmetic("mul", count, n))
        )

    return BagV(contains, times)


@frozen_by_identity
class Added(Generic[M]):
    """A message that a step has appended if `present` is true. Ages order these among themselves, too."""

    present: Term
    message: M
    age: Term


@frozen_by_identity
class Lane(Generic[M]):
    """The messages of one kind: so many `stored` ones, of which the first may be `taken`, and then the `added` ones."""

    stored: Term = ZERO
    taken: Term = t.FALSE
    added: tuple[Added[M], ...] = ()

    def length(self, added: int | None = None) -> Term:
        """The number of messages, with all added ones or the first few."""
        found = t.arithmetic("sub", self.stored, if_so(self.taken))
        for each in self.added[:added]:
            found = t.arithmetic("add", found, if_so(each.present))
        return found


@frozen_by_identity
class _Either:
    """The store of a queue that a step may have taken from another variable."""

    condition: Term
    then: Uninterpreted | _Either
    otherwise: Uninterpreted | _Either


@frozen_by_identity
class QueueV(Generic[M]):
    """A queue. The symbols for its stored messages are parts of `store`, and begin with the arguments `link`."""

    lanes: Mapping[str, Lane[M]]
    store: Uninterpreted | _Either | None = None
    link: tuple[Term, ...] = ()

    def age(self, kind: str, number: Term) -> Term:
        """The age of a stored message."""
        return self.read(lambda store: t.app(store.part(FieldName(kind), "age"), (*self.link, number), t.INT), t.ite)

    def read(self, value: Callable[[Uninterpreted], T], choose: Callable[[Term, T, T], T]) -> T:
        """A value that is made of the symbols of the store."""
        assert self.store is not None
        if isinstance(self.store, Uninterpreted):
            return value(self.store)
        a, b = (replace(self, store=each).read(value, choose) for each in (self.store.then, self.store.otherwise))
        return choose(self.store.condition, a, b)

    def appended(self, kind: str, message: M) -> QueueV[M]:
        lane, age = self.lanes[kind], t.integer(-1 - sum(len(each.added) for each in self.lanes.values()))
        return replace(
            self, lanes={**self.lanes, kind: replace(lane, added=(*lane.added, Added(t.TRUE, message, age)))}
        )


@frozen_by_identity
class Copy(Generic[M]):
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

    def present_for(self, *formulas: Term) -> Term:
        """The condition for a quantifier with these formulas. A solver finds no instance for a number that none has."""
        return self.present if any(v.name in f.free for v in self.variables for f in formulas) else self.some

    def is_ahead_of(self, other: Copy[M]) -> Term:
        if len(self.variables) != len(other.variables):
            return t.truth(bool(self.variables))
        if self.kind != other.kind:
            return is_older(self.kind, self.age, other.kind, other.age)
        return t.lt(*self.variables, *other.variables) if self.variables else t.lt(other.age, self.age)


class Symbols(Protocol[M]):
    """The part of a signature that queues need."""

    def fresh(self, sort: Sort) -> Term: ...
    def queued(self, queue: QueueV[M], kind: str, number: Term) -> M: ...
    def equal(self, type_: ty.Type, a: M, b: M, /) -> Term: ...


def copies(signature: Symbols[M], queue: QueueV[M], kind: str) -> Iterator[Copy[M]]:
    """The messages of a lane, with a new variable."""
    lane = queue.lanes[kind]
    if queue.store is not None:
        i, gone = signature.fresh(t.INT), if_so(lane.taken)
        present, some = t.and_(t.lt(gone, i), t.le(i, lane.stored)), t.lt(gone, lane.stored)
        message = signature.queued(queue, kind, i)
        yield Copy(kind, (i,), present, some, message, t.arithmetic("sub", i, gone), queue.age(kind, i))
    for count, each in enumerate(lane.added):
        position = t.arithmetic("add", lane.length(count), ONE)
        yield Copy(kind, (), each.present, each.present, each.message, position, each.age)


def equal_queues(signature: Symbols[M], a: QueueV[M], b: QueueV[M]) -> Iterator[Term]:
    """Formulas stating that two queues have equal lanes, and the same order between them."""

    def twins(kind: str) -> Iterator[tuple[Copy[M], Copy[M], Term]]:
        for x, y in product(copies(signature, a, kind), copies(signature, b, kind)):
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


def stored_queue(kinds: tuple[str, ...], store: Uninterpreted, link: tuple[Term, ...]) -> QueueV[M]:
    return QueueV(
        {kind: Lane(t.app(store.part(FieldName(kind), "queued"), link, t.INT)) for kind in kinds}, store, link
    )


def chosen_queue(condition: Term, a: QueueV[M], b: QueueV[M], choose: Callable[[Term, M, M], M]) -> QueueV[M]:
    """`a` if the condition holds, else `b`."""

    def added(x: Added[M] | None, y: Added[M] | None) -> Added[M]:
        some = x or y
        assert some is not None
        x, y = (each or replace(some, present=t.FALSE) for each in (x, y))
        return Added(pick(x.present, y.present), choose(condition, x.message, y.message), pick(x.age, y.age))

    def lane(x: Lane[M], y: Lane[M]) -> Lane[M]:
        both = tuple(added(*pair) for pair in zip_longest(x.added, y.added))
        return Lane(pick(x.stored, y.stored), pick(x.taken, y.taken), both)

    def pick(x: Term, y: Term) -> Term:
        """`ite`, which is simplified: an update of one queue of a map leaves most parts as they are."""
        if y is t.FALSE:
            return t.and_(condition, x)
        return y if condition.op == "eq" and equated(x) == equated(y) else t.ite(condition, x, y)

    @cache
    def equated(x: Term) -> Term:
        return condition.args[1] if x == condition.args[0] else x if x.bound else t.rebuild(x, (*map(equated, x.args),))

    link = tuple(map(pick, a.link or b.link, b.link or a.link))
    store = _Either(condition, a.store, b.store) if a.store and b.store and a.store != b.store else a.store or b.store
    return QueueV({kind: lane(own, b.lanes[kind]) for kind, own in a.lanes.items()}, store, link)
