"""The normal form of a comparison of sizes: nested sets whose sizes must together reach a threshold.

A sum of sizes with factors gives each element a weight. In `2 * size(g intersect m) > size(m)` it is 1 for the members
in g, -1 for the other members, and 0 for the rest. Each weight above the least has a *level*: the set of the elements
with at least this weight. So the comparison becomes `size(level 1) + size(level 2) >= size(Server) + 1`, however it
was written, and it stays true when a level grows.
"""

from collections.abc import Mapping, Sequence
from functools import cached_property, lru_cache
from itertools import pairwise, product
from math import gcd

from quorate.language import types as ty
from quorate.prove.counting.linear import ONE, LinearSum, linear_combination, sum_to_term
from quorate.prove.counting.regions import Venn, boolean_atoms
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import CountingSymbol, LogicVariable, Sort
from quorate.prove.logic.terms import Term
from quorate.prove.solver.smtlib_names import sort_name, unique_term_text
from quorate.support.digests import digest
from quorate.support.frozen import frozen

COUNTING = "counting fact"
"""The subject of the obligations that prove facts about sizes, and the source of these facts."""

MAX_SETS = 8
_MAX_ATOMS = 16


@frozen
class LevelClaim:
    """The claim that the sizes of the sets, each multiplied by its step, add up to at least `bound`.

    The sets are formulas about the same variables, and each contains the next one.
    """

    sets: tuple[Term, ...]
    steps: tuple[int, ...]
    bound: LinearSum

    def negated(self, size: LinearSum) -> LevelClaim:
        """The opposite claim, which is about the complements. `size` is the number of all elements."""
        bound = linear_combination((sum(self.steps), size), (-1, self.bound), (1, {ONE: 1}))
        return _divide_by_gcd([t.not_(s) for s in reversed(self.sets)], self.steps[::-1], bound)


def to_level_claim(factors: Mapping[Term, int], bound: LinearSum, size: LinearSum) -> LevelClaim:
    """The claim that the sizes of some sets, multiplied by their factors, add up to at least `bound`."""
    sets = list(factors)
    weights = {
        row: sum(factors[s] for s, inside in zip(sets, row, strict=True) if inside)
        for row in _possible_membership_rows(sets)
    }
    ascending = sorted(set(weights.values()))
    found = [
        _formula_for_rows(sets, {row: weight >= least for row, weight in weights.items()}) for least in ascending[1:]
    ]
    return _divide_by_gcd(
        found, [b - a for a, b in pairwise(ascending)], linear_combination((1, bound), (-ascending[0], size))
    )


def is_evident_subset(small: Term, large: Term) -> bool:
    """Whether the form of two sets shows that the first is a subset of the second."""
    return (True, False) not in _possible_membership_rows([small, large])


def _divide_by_gcd(sets: Sequence[Term], steps: Sequence[int], bound: LinearSum) -> LevelClaim:
    """The claim without a common divisor. The left side is an integer, so the literal part can be rounded up."""
    divisor = gcd(*steps, *(factor for x, factor in bound.items() if x != ONE)) or 1
    rounded = linear_combination((1, {x: -(-factor // divisor) for x, factor in bound.items()}))
    return LevelClaim(tuple(sets), tuple(step // divisor for step in steps), rounded)


def _possible_membership_rows(sets: Sequence[Term]) -> list[tuple[bool, ...]]:
    """The ways in which an element can be inside or outside of each set. It may include impossible ones."""
    rows = list(product((True, False), repeat=len(sets)))
    if len(boolean_atoms(sets)) > _MAX_ATOMS:
        return rows
    diagram = Venn(sets)
    return [row for row in rows if diagram.regions_satisfying(_region_formula(sets, dict(enumerate(row))))]


def _region_formula(sets: Sequence[Term], sides: Mapping[int, bool]) -> Term:
    return t.and_(*(sets[i] if inside else t.not_(sets[i]) for i, inside in sides.items()))


def _formula_for_rows(sets: Sequence[Term], wanted: Mapping[tuple[bool, ...], bool]) -> Term:
    """A short formula that is true for exactly the wanted rows."""
    found = []
    for row in (row for row, is_wanted in wanted.items() if is_wanted):
        sides = dict(enumerate(row))
        for i in range(len(row)):
            fewer = {k: inside for k, inside in sides.items() if k != i}
            if all(wanted[other] for other in wanted if all(other[k] == inside for k, inside in fewer.items())):
                sides = fewer
        found.append(_region_formula(sets, sides))
    return t.or_(*found)


@frozen
class Threshold:
    """The steps and the constant bound of a claim about subsets of a finite sort.

    It has a hidden sort, whose elements are all the ways to choose nested levels. Those that pass are its *quorums*.
    """

    sort: Sort
    steps: tuple[int, ...]
    bound: tuple[tuple[Term, int], ...]

    @staticmethod
    def from_claim(sort: Sort, claim: LevelClaim) -> Threshold:
        bound = [(t.renumber_bound_variables(x), factor) for x, factor in claim.bound.items()]
        return Threshold(sort, claim.steps, tuple(sorted(bound, key=lambda item: unique_term_text(item[0]))))

    @cached_property
    def key(self) -> str:
        return digest(sort_name(self.sort), str(self.steps), unique_term_text(sum_to_term(self.bound)))

    @property
    def hidden_sort(self) -> ty.Quorum:
        """The hidden sort. No name in a spec has a space."""
        return ty.Quorum(f"counted {self.key}")

    def passes_formula(self, quorum: Term) -> Term:
        return t.app(CountingSymbol("passes", self.key), (quorum,), t.BOOL)

    def level_memberships(self, quorum: Term, element: Term) -> list[Term]:
        """For each level of the quorum, the formula stating that the element is in it."""
        return [t.app(CountingSymbol("level", self.key, i), (quorum, element), t.BOOL) for i in range(len(self.steps))]

    def passes_in_sizes(self, quorum: Term, element: Term) -> Term:
        """The meaning of `passes_formula`, in terms of sizes."""
        sets = self.level_memberships(quorum, element)
        total = sum_to_term((t.count((element,), s), step) for s, step in zip(sets, self.steps, strict=True))
        strays = (t.count((element,), t.and_(inner, t.not_(outer))) for outer, inner in pairwise(sets))
        return t.and_(t.le(sum_to_term(self.bound), total), *(t.eq(count, t.integer(0)) for count in strays))


@lru_cache(maxsize=4096)
def unknown_size(count: Term) -> Term:
    """An unknown integer in place of a count, as a function of its free variables."""
    free = free_variables(count)
    form = t.renumber_bound_variables(
        count, free={x.name: t.var(LogicVariable("p", i), x.sort) for i, x in enumerate(free)}
    )
    return t.app(_size_symbol(form), free, t.INT)


@lru_cache(maxsize=256)  # the obligations of one step repeat its counts
def _size_symbol(form: Term) -> CountingSymbol:
    return CountingSymbol("size", digest(unique_term_text(form)))


def free_variables(x: Term) -> tuple[Term, ...]:
    """The free variables of a term, from left to right."""
    if x.op == "var":
        return (x,)
    return tuple(dict.fromkeys(v for a in x.args if a.free & x.free for v in free_variables(a) if v.name in x.free))
