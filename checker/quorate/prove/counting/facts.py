"""The facts about hidden quorums that follow by arithmetic from their thresholds and the assumptions of a spec.

A solver picks the true ones from a list of candidates. Each then becomes an obligation of the plan, so it is proved,
written and checked again like any other, and this search need not be trusted.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from fractions import Fraction
from itertools import accumulate, combinations, combinations_with_replacement, product, takewhile
from operator import le

from quorate.prove.counting.first_order import MAX_WITNESSES
from quorate.prove.counting.linear import ONE, balanced_sum
from quorate.prove.counting.regions import (
    boolean_atoms,
    element_variable,
    finite_sort,
    membership_formula,
    outermost_binding_terms,
)
from quorate.prove.counting.thresholds import Threshold, unknown_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable, Sort, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen

_MAX_CONSTANT_SETS = 4  # of one sort; each doubles the number of regions
_MAX_THRESHOLDS = 12  # of one sort


@frozen
class CountingFact:
    """The claim that any quorums of the thresholds satisfy `conclusion`, which is about the sizes of their sets.

    `solver_form` is the form for solvers, if the translation of the conclusion would lose what it says.
    """

    sort: Sort
    thresholds: tuple[Threshold, ...]
    conclusion: Term
    solver_form: Term | None = None

    @property
    def quorums(self) -> dict[Term, Threshold]:
        return _quorum_variables(self.thresholds)

    @property
    def formula(self) -> Term:
        passing = t.and_(*(threshold.passes_formula(q) for q, threshold in self.quorums.items()))
        return self.solver_form or t.forall(self.quorums, t.implies(passing, self.conclusion))

    @property
    def formula_with_sizes(self) -> Term:
        """The formula with the meaning of `passes_formula`, for arbitrary quorums."""
        passing = (threshold.passes_in_sizes(q, element_variable(self.sort)) for q, threshold in self.quorums.items())
        return t.implies(t.and_(*passing), self.conclusion)


def _quorum_variables(thresholds: Sequence[Threshold]) -> dict[Term, Threshold]:
    return {t.var(LogicVariable("v", i), threshold.hidden_sort): threshold for i, threshold in enumerate(thresholds)}


def arithmetic_premises(assumptions: Iterable[Term], counted: Iterable[Term], vocabulary: Vocabulary) -> list[Term]:
    """The parts of the assumptions about integers and about the sizes of constant sets.

    `forall` and `exists` are read as sizes if they only mention sets that are `counted`.
    """
    found: list[Term] = []
    known = _membership_atoms(counted)
    for f in (part for whole in assumptions for part in (whole.args if whole.op == "and" else (whole,))):
        claim = _quantifiers_to_sizes(f)
        parts = list(outermost_binding_terms(claim))
        if not f.free and all(x.op == "count" and finite_sort(x.bound, vocabulary) for x in parts):
            sets = _membership_atoms([*parts, *(x for other in found for x in outermost_binding_terms(other))])
            if (
                _membership_atoms(parts) <= known
                and max(Counter(s for s, _ in sets).values(), default=0) <= _MAX_CONSTANT_SETS
            ):
                found.append(claim)
    return found


def _membership_atoms(counts: Iterable[Term]) -> set[tuple[Sort, Term]]:
    return {
        (x.bound[0].sort, a)
        for x in counts
        for a in boolean_atoms([membership_formula(x, element_variable(x.bound[0].sort))])
    }


def _quantifiers_to_sizes(f: Term) -> Term:
    if f.op == "forall":
        return t.eq(t.count(f.bound, t.not_(f.args[0])), t.integer(0))
    if f.op == "exists":
        return t.le(ONE, t.count(f.bound, f.args[0]))
    return t.rebuild(f, tuple(map(_quantifiers_to_sizes, f.args))) if f.quantified and not f.bound else f


@frozen
class _IntersectionFact:
    """Quorums and constant sets that meet. `is_plain`: the claim is only that their top levels share an element."""

    parts: Counter[Threshold | Term]
    fact: CountingFact
    is_plain: bool


class FactSearch:
    """Searches for the facts about a sort. `whole` is its size, and `sets` are constant sets of its `element`."""

    def __init__(self, sort: Sort, whole: Term, sets: Sequence[Term], holds: Callable[[CountingFact], bool]) -> None:
        self.sort, self.whole, self.holds, self.element = sort, whole, holds, element_variable(sort)
        self.sets = [side for s in sets[:_MAX_CONSTANT_SETS] for side in (t.not_(s), s)]

    def find_facts(self, thresholds: Sequence[Threshold]) -> list[CountingFact]:
        thresholds = thresholds[:_MAX_THRESHOLDS]
        impossible = [f for each in thresholds if self.holds(f := CountingFact(self.sort, (each,), t.FALSE))]
        possible = [each for each in thresholds if all(each not in f.thresholds for f in impossible)]
        found = [
            m
            for n in (1, 2)
            for group in combinations_with_replacement(possible, n)
            for m in self.find_intersection_facts(group)
        ]
        meet = {m.fact.thresholds for m in found}
        for group in combinations_with_replacement([each for each in possible if _all_have_one_level([each])], 3):
            if meet.issuperset(combinations(group, 2)):
                found += self.find_intersection_facts(group)
        needed = [m.fact for m in found if not any(_subsumes(other, m) for other in found)]
        return [*self.size_range_facts(), *self.find_literal_bounds(), *impossible, *needed]

    def size(self, members: Term) -> Term:
        return t.count((self.element,), members)

    def find_literal_bounds(self) -> Iterator[CountingFact]:
        """The best small literal bounds for the sort, the constant sets and their complements."""
        most = MAX_WITNESSES
        for members in (t.TRUE, *self.sets):
            lower = (self.lower_bound_fact(k, members) for k in range(1 + (members is t.TRUE), MAX_WITNESSES + 1))
            upper = list(takewhile(self.holds, (self.upper_bound_fact(k, members) for k in range(most, -1, -1))))
            most -= len(upper) if members is t.TRUE else 0  # a set has the limit of its sort anyway
            yield from (*list(takewhile(self.holds, lower))[-1:], *upper[-1:])

    def lower_bound_fact(self, number: int, members: Term) -> CountingFact:
        elements = [t.var(LogicVariable("v", i), self.sort) for i in range(number)]
        inside = (t.substitute(members, {self.element.name: x}) for x in elements)
        stated = t.exists(elements, t.and_(*inside, *(t.not_(t.eq(a, b)) for a, b in combinations(elements, 2))))
        return CountingFact(self.sort, (), t.le(t.integer(number), self.size(members)), stated)

    def upper_bound_fact(self, number: int, members: Term) -> CountingFact:
        elements = [t.var(LogicVariable("v", i), self.sort) for i in range(number)]
        named = t.forall((self.element,), t.implies(members, t.or_(*(t.eq(self.element, x) for x in elements))))
        return CountingFact(self.sort, (), t.le(self.size(members), t.integer(number)), t.exists(elements, named))

    def size_range_facts(self) -> Iterator[CountingFact]:
        """The ranges of the integers that stand for the sizes of the constant sets."""
        for size in map(self.size, self.sets[1::2]):
            yield CountingFact(self.sort, (), t.le(t.integer(0), size), t.le(t.integer(0), unknown_size(size)))
            yield CountingFact(self.sort, (), t.le(size, self.whole), t.le(unknown_size(size), self.whole))

    def find_intersection_facts(
        self, group: tuple[Threshold, ...], sets: tuple[Term, ...] = (), start: int = 0
    ) -> Iterator[_IntersectionFact]:
        """How the quorums meet within the sets, and within further ones."""
        if (found := self.find_best_intersection_fact(group, sets)) is not None:
            yield found
            for i in range(start, len(self.sets) if len(sets) < 2 and _all_have_one_level(group) else 0):
                if t.not_(self.sets[i]) not in sets:
                    yield from self.find_intersection_facts(group, (*sets, self.sets[i]), i + 1)

    def find_best_intersection_fact(
        self, group: tuple[Threshold, ...], sets: Sequence[Term]
    ) -> _IntersectionFact | None:
        """The best claim that an element is in the sets, and lacks less than one quorum's weight in all quorums.

        If possible, the claim is that there are two such elements or a better one. For majorities, this says that they
        meet even if their sets differ in one element.
        """
        options = [
            _weight_deficits(threshold, threshold.level_memberships(q, self.element))
            for q, threshold in _quorum_variables(group).items()
        ]
        ways = {tuple(deficit for deficit, _ in way): t.and_(*(s for _, s in way), *sets) for way in product(*options)}
        better = t.FALSE
        for deficit in sorted({sum(way) for way in ways if sum(way) < 1}):
            enough = [way for way in ways if sum(way) <= deficit]
            good = t.or_(*(ways[a] for a in enough if not any(a != b and all(map(le, a, b)) for b in enough)))
            one = CountingFact(self.sort, group, t.le(ONE, self.size(good)))
            if self.holds(one):
                both = balanced_sum([self.size(good), self.size(better)])
                two = replace(one, conclusion=t.le(t.integer(2), both))
                fact = two if self.holds(two) else one
                return _IntersectionFact(Counter([*group, *sets]), fact, fact is one and deficit == 0)
            better = good
        return None


def _weight_deficits(threshold: Threshold, levels: Sequence[Term]) -> list[tuple[Fraction, Term]]:
    """Each level, with the share of the greatest weight that its elements may lack."""
    weights = accumulate(threshold.steps)
    return [(1 - Fraction(weight, sum(threshold.steps)), s) for weight, s in zip(weights, levels, strict=True)]


def _subsumes(strong: _IntersectionFact, weak: _IntersectionFact) -> bool:
    """Whether one fact makes another needless. One about three quorums has too many instances to replace a smaller."""
    more, fewer = strong.fact.thresholds, weak.fact.thresholds
    same_kinds = more == fewer or more == fewer * 2
    return weak.is_plain and _all_have_one_level(more) and same_kinds and weak.parts < strong.parts


def _all_have_one_level(thresholds: Iterable[Threshold]) -> bool:
    """Whether each quorum of these thresholds is one set."""
    return all(len(each.steps) == 1 for each in thresholds)
