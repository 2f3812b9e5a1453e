"""The facts about hidden quorums that follow by arithmetic from their thresholds and the assumptions of a spec.

A solver picks the true ones from a list of candidates. Each then becomes an obligation of the plan, so it is proved,
written and checked again like any other, and this search need not be trusted.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from fractions import Fraction
from itertools import accumulate, combinations, combinations_with_replacement, product, takewhile
from operator import le

from quorate.prove.counting.first_order import MOST_WITNESSES
from quorate.prove.counting.linear import ONE, added
from quorate.prove.counting.regions import atoms, binding_parts, element, finite_sort, member
from quorate.prove.counting.thresholds import Threshold, unknown_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable, Sort, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen

_MOST_CONSTANT_SETS = 4  # of one sort; each doubles the number of regions
_MOST_THRESHOLDS = 12  # of one sort


@frozen
class CountingFact:
    """The claim that any quorums of the thresholds satisfy `conclusion`, which is about the sizes of their sets.

    `stated` is the form for solvers, if the translation of the conclusion would lose what it says.
    """

    sort: Sort
    thresholds: tuple[Threshold, ...]
    conclusion: Term
    stated: Term | None = None

    @property
    def quorums(self) -> dict[Term, Threshold]:
        return _quorums(self.thresholds)

    @property
    def formula(self) -> Term:
        passing = t.and_(*(threshold.passes(q) for q, threshold in self.quorums.items()))
        return self.stated or t.forall(self.quorums, t.implies(passing, self.conclusion))

    @property
    def in_sizes(self) -> Term:
        """The formula with the meaning of `passes`, for arbitrary quorums."""
        passing = (threshold.meaning(q, element(self.sort)) for q, threshold in self.quorums.items())
        return t.implies(t.and_(*passing), self.conclusion)


def _quorums(thresholds: Sequence[Threshold]) -> dict[Term, Threshold]:
    return {t.var(LogicVariable("v", i), threshold.family): threshold for i, threshold in enumerate(thresholds)}


def premises(assumptions: Iterable[Term], counted: Iterable[Term], vocabulary: Vocabulary) -> list[Term]:
    """The parts of the assumptions about integers and about the sizes of constant sets.

    `forall` and `exists` are read as sizes if they only mention sets that are `counted`.
    """
    found: list[Term] = []
    known = _atoms(counted)
    for f in (part for whole in assumptions for part in (whole.args if whole.op == "and" else (whole,))):
        claim = _with_sizes(f)
        parts = list(binding_parts(claim))
        if not f.free and all(x.op == "count" and finite_sort(x.bound, vocabulary) for x in parts):
            sets = _atoms([*parts, *(x for other in found for x in binding_parts(other))])
            if _atoms(parts) <= known and max(Counter(s for s, _ in sets).values(), default=0) <= _MOST_CONSTANT_SETS:
                found.append(claim)
    return found


def _atoms(counts: Iterable[Term]) -> set[tuple[Sort, Term]]:
    return {(x.bound[0].sort, a) for x in counts for a in atoms([member(x, element(x.bound[0].sort))])}


def _with_sizes(f: Term) -> Term:
    if f.op == "forall":
        return t.eq(t.count(f.bound, t.not_(f.args[0])), t.integer(0))
    if f.op == "exists":
        return t.le(ONE, t.count(f.bound, f.args[0]))
    return t.rebuild(f, tuple(map(_with_sizes, f.args))) if f.quantified and not f.bound else f


@frozen
class _Meeting:
    """Quorums and constant sets that meet. `is_plain`: the claim is only that their top levels share an element."""

    parts: Counter[Threshold | Term]
    fact: CountingFact
    is_plain: bool


class FactSearch:
    """Searches for the facts about a sort. `whole` is its size, and `sets` are constant sets of its `element`."""

    def __init__(self, sort: Sort, whole: Term, sets: Sequence[Term], holds: Callable[[CountingFact], bool]) -> None:
        self.sort, self.whole, self.holds, self.element = sort, whole, holds, element(sort)
        self.sets = [side for s in sets[:_MOST_CONSTANT_SETS] for side in (t.not_(s), s)]

    def facts(self, thresholds: Sequence[Threshold]) -> list[CountingFact]:
        thresholds = thresholds[:_MOST_THRESHOLDS]
        impossible = [f for each in thresholds if self.holds(f := CountingFact(self.sort, (each,), t.FALSE))]
        possible = [each for each in thresholds if all(each not in f.thresholds for f in impossible)]
        found = [
            m for n in (1, 2) for group in combinations_with_replacement(possible, n) for m in self.meetings(group)
        ]
        meet = {m.fact.thresholds for m in found}
        for group in combinations_with_replacement([each for each in possible if _are_flat([each])], 3):
            if meet.issuperset(combinations(group, 2)):
                found += self.meetings(group)
        needed = [m.fact for m in found if not any(_implies(other, m) for other in found)]
        return [*self.ranges(), *self.limits(), *impossible, *needed]

    def size(self, members: Term) -> Term:
        return t.count((self.element,), members)

    def limits(self) -> Iterator[CountingFact]:
        """The best small literal bounds for the sort, the constant sets and their complements."""
        most = MOST_WITNESSES
        for members in (t.TRUE, *self.sets):
            lower = (self.at_least(k, members) for k in range(1 + (members is t.TRUE), MOST_WITNESSES + 1))
            upper = list(takewhile(self.holds, (self.at_most(k, members) for k in range(most, -1, -1))))
            most -= len(upper) if members is t.TRUE else 0  # a set has the limit of its sort anyway
            yield from (*list(takewhile(self.holds, lower))[-1:], *upper[-1:])

    def at_least(self, number: int, members: Term) -> CountingFact:
        elements = [t.var(LogicVariable("v", i), self.sort) for i in range(number)]
        inside = (t.substitute(members, {self.element.name: x}) for x in elements)
        stated = t.exists(elements, t.and_(*inside, *(t.not_(t.eq(a, b)) for a, b in combinations(elements, 2))))
        return CountingFact(self.sort, (), t.le(t.integer(number), self.size(members)), stated)

    def at_most(self, number: int, members: Term) -> CountingFact:
        elements = [t.var(LogicVariable("v", i), self.sort) for i in range(number)]
        named = t.forall((self.element,), t.implies(members, t.or_(*(t.eq(self.element, x) for x in elements))))
        return CountingFact(self.sort, (), t.le(self.size(members), t.integer(number)), t.exists(elements, named))

    def ranges(self) -> Iterator[CountingFact]:
        """The ranges of the integers that stand for the sizes of the constant sets."""
        for size in map(self.size, self.sets[1::2]):
            yield CountingFact(self.sort, (), t.le(t.integer(0), size), t.le(t.integer(0), unknown_size(size)))
            yield CountingFact(self.sort, (), t.le(size, self.whole), t.le(unknown_size(size), self.whole))

    def meetings(self, group: tuple[Threshold, ...], sets: tuple[Term, ...] = (), start: int = 0) -> Iterator[_Meeting]:
        """How the quorums meet within the sets, and within further ones."""
        if (found := self.meeting(group, sets)) is not None:
            yield found
            for i in range(start, len(self.sets) if len(sets) < 2 and _are_flat(group) else 0):
                if t.not_(self.sets[i]) not in sets:
                    yield from self.meetings(group, (*sets, self.sets[i]), i + 1)

    def meeting(self, group: tuple[Threshold, ...], sets: Sequence[Term]) -> _Meeting | None:
        """The best claim that an element is in the sets, and lacks less than one quorum's weight in all quorums.

        If possible, the claim is that there are two such elements or a better one. For majorities, this says that they
        meet even if their sets differ in one element.
        """
        options = [_lacks(threshold, threshold.sets(q, self.element)) for q, threshold in _quorums(group).items()]
        ways = {tuple(lack for lack, _ in way): t.and_(*(s for _, s in way), *sets) for way in product(*options)}
        better = t.FALSE
        for lack in sorted({sum(way) for way in ways if sum(way) < 1}):
            enough = [way for way in ways if sum(way) <= lack]
            good = t.or_(*(ways[a] for a in enough if not any(a != b and all(map(le, a, b)) for b in enough)))
            one = CountingFact(self.sort, group, t.le(ONE, self.size(good)))
            if self.holds(one):
                both = added([self.size(good), self.size(better)])
                two = replace(one, conclusion=t.le(t.integer(2), both))
                fact = two if self.holds(two) else one
                return _Meeting(Counter([*group, *sets]), fact, fact is one and lack == 0)
            better = good
        return None


def _lacks(threshold: Threshold, levels: Sequence[Term]) -> list[tuple[Fraction, Term]]:
    """Each level, with the share of the greatest weight that its elements may lack."""
    weights = accumulate(threshold.steps)
    return [(1 - Fraction(weight, sum(threshold.steps)), s) for weight, s in zip(weights, levels, strict=True)]


def _implies(strong: _Meeting, weak: _Meeting) -> bool:
    """Whether one fact makes another needless. One about three quorums has too many instances to replace a smaller."""
    more, fewer = strong.fact.thresholds, weak.fact.thresholds
    same_kinds = more == fewer or more == fewer * 2
    return weak.is_plain and _are_flat(more) and same_kinds and weak.parts < strong.parts


def _are_flat(thresholds: Iterable[Threshold]) -> bool:
    """Whether each quorum of these thresholds is one set."""
    return all(len(each.steps) == 1 for each in thresholds)
