"""Replaces each comparison of sizes by an equivalent formula without sizes.

A small literal bound becomes "there are so many different elements". Any other constant bound becomes "a quorum of
this threshold is inside the sets". Both are exact, so they can be anywhere in a formula. The solver knows only the
`facts` about these quorums: a missing fact can make a proof fail, but never succeed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import accumulate, combinations, count

from quorate.prove.counting.linear import ONE, Sum, as_term, combined, linear, literal, operands, replaced, surplus
from quorate.prove.counting.regions import binding_parts, finite_sort, is_finite, member, projected, size_of
from quorate.prove.counting.thresholds import MOST_SETS, Levels, Threshold, is_inside, levels, unknown_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.symbols import BuiltIn, Element, LogicVariable, Sort, Stored, Uninterpreted, Vocabulary
from quorate.prove.logic.terms import Name, Term
from quorate.support.frozen import frozen

MOST_WITNESSES = 5

_NOT_FINITE = (
    "cannot count or sum over quorums, or over an order that has no end in a proof of liveness, "
    f"except to compare a size with a literal below {MOST_WITNESSES}"
)


def first_order(formula: Term, vocabulary: Vocabulary) -> Term:
    """The formula without counts."""
    return SizeRemover(vocabulary).without_sizes(formula) if has_count(formula) else formula


def unknown_totals(formula: Term, vocabulary: Vocabulary) -> list[Term]:
    """The sums and sizes of which `first_order` keeps nothing but an unknown integer."""
    sizes = SizeRemover(vocabulary)
    sizes.without_sizes(with_axioms(formula))
    return sizes.unknowns


def has_count(f: Term) -> bool:
    """Whether the term has a count or a sum."""
    todo, seen = [f], {f}
    while todo:
        x = todo.pop()
        if x.op in t.TOTALS:
            return True
        new = [a for a in x.args if a.quantified and a not in seen]
        seen.update(new)
        todo += new
    return False


@frozen
class _Place:
    """The position of a subformula. `sign`: 1 if it is asserted, -1 if it is denied, 0 if both.

    `open`: the variables around it that a solver has to instantiate.
    """

    sign: int
    open: frozenset[Name]

    def signed(self, factor: int) -> _Place:
        return replace(self, sign=self.sign * factor)

    def below(self, variables: Sequence[Term], universal: bool) -> _Place:
        return replace(self, open=self.open | {v.name for v in variables}) if universal or self.open else self

    def either(self, first: Term, second: Term) -> Term:
        """A formula that gives a solver the use of two equivalent ones."""
        return first if self.sign == 0 else t.and_(first, second) if self.sign > 0 else t.or_(first, second)


class SizeRemover:
    """Translates formulas, and collects their thresholds.

    A denied comparison also says that the complements contain a quorum of the opposite threshold. This is not stated
    below a universal quantifier, where it would create many quorums. A sum, or a size that cannot be translated,
    becomes an unknown integer, and `obstacle` says why if no encoding supports it.
    """

    def __init__(self, vocabulary: Vocabulary) -> None:
        self.vocabulary = vocabulary
        self.thresholds: dict[Threshold, None] = {}
        self.constant_sets: dict[Term, None] = {}
        self.sorts: dict[Sort, None] = {}
        self.unknowns: list[Term] = []
        self.obstacle = ""
        self.numbers = count(1)

    def without_sizes(self, formula: Term) -> Term:
        self.numbers = count(1)
        return self.walk(t.renamed(formula, "u"), _Place(1, frozenset()))

    def fresh(self, sort: Sort) -> Term:
        return t.var(LogicVariable("a", next(self.numbers)), sort)

    def walk(self, f: Term, place: _Place) -> Term:
        if not has_count(f):
            return f
        match f.op:
            case "iff":
                a, b = f.args
                return self.walk(t.and_(t.implies(a, b), t.implies(b, a)), place)
            case "not":
                place = place.signed(-1)
            case "and" | "or":
                pass
            case "forall" | "exists":
                place = place.below(f.bound, place.sign != (1 if f.op == "exists" else -1))
            case "le" | "eq" if any(x.op == "count" or x.op == "ite" for a in f.args for x in operands(a)):
                return self.comparison(f, place)
            case "count" | "sum":
                return self.unknown(f)
            case _:
                place = place.signed(0)
        return t.rebuild(f, tuple(self.walk(a, place) for a in f.args))

    def unknown(self, size: Term) -> Term:
        if self.counts_a_sort(size) and self.is_constant(size):
            self.constant_sets[t.renamed(size)] = self.sorts[size.bound[0].sort] = None
        else:
            self.unknowns.append(size)
            if not self.counts_a_sort(size) and not is_finite(size, self.vocabulary):
                self.obstacle = _NOT_FINITE
        return unknown_size(size)

    def counts_a_sort(self, x: Term) -> bool:
        return x.op == "count" and finite_sort(x.bound, self.vocabulary) is not None

    def is_constant(self, x: Term) -> bool:
        """Whether the term has the same value in all states."""
        return not x.free and all(self.is_fixed(y) for y in t.subterms(x) if y.op == "app")

    def is_fixed(self, application: Term) -> bool:
        match application.name:
            case Uninterpreted(Stored(name)):
                return name in self.vocabulary.constants
            case symbol:
                return isinstance(symbol, BuiltIn | Element)

    # --- comparisons

    def comparison(self, f: Term, place: _Place) -> Term:
        a, b = f.args
        for x in (*operands(a), *operands(b)):
            if x.op == "ite":
                then, otherwise = (t.rebuild(f, (replaced(a, x, y), replaced(b, x, y))) for y in x.args[1:])
                return self.walk(t.ite(x.args[0], then, otherwise), place)
        if f.op == "eq":
            return self.walk(t.and_(t.le(a, b), t.le(b, a)), place)
        total = self.canonical(surplus(a, b))
        sizes = [x for x in total if x.op == "count"]
        varying = [x for x in sizes if not self.is_constant(x)]
        found = self.exactly(total, self.weighed(sizes, varying), place, hidden=bool(varying)) if sizes else None
        if found is not None and (varying or not self.counts_a_sort(sizes[0])):
            return found
        for x in (x for x in (*operands(a), *operands(b)) if x.op == "count"):
            if (fewer := projected(x, self.vocabulary)) is not x:
                return self.walk(t.le(replaced(a, x, fewer), replaced(b, x, fewer)), place)
        by_arithmetic = t.le(t.integer(0), as_term((self.walk(x, place), k) for x, k in total.items()))
        return by_arithmetic if found is None else place.either(found, by_arithmetic)

    def canonical(self, total: Sum) -> Sum:
        """The sum with one form for the size of a constant set and of its complement, and literals for enums."""
        firsts: dict[Term, Term] = {}

        def form(x: Term) -> Sum:
            if isinstance(x.name, BuiltIn) and x.name.kind == "size":
                return self.whole(x.name.sort)
            if x.op != "count" or not self.is_constant(x):
                return linear(x)
            if (sort := finite_sort(x.bound, self.vocabulary)) and x.args[0].op in ("not", "true"):
                return combined((1, self.whole(sort)), (-1, form(t.count(x.bound, t.not_(x.args[0])))))
            return {firsts.setdefault(t.renamed(x), x): 1}

        return combined(*((factor, form(x)) for x, factor in total.items()))

    def whole(self, sort: Sort) -> Sum:
        size = size_of(sort, self.vocabulary)
        return {ONE: size.number} if size.op == "int" else {size: 1}

    def weighed(self, sizes: Sequence[Term], varying: Sequence[Term]) -> Sequence[Term]:
        """The sizes that give elements a weight. The others, of constant sets, are a part of the bound."""

        def contains(large: Term, small: Term) -> bool:
            return _sorts(large) == _sorts(small) and is_inside(small.args[0], member(large, *small.bound))

        return [x for x in sizes if x in varying or not varying or any(contains(x, y) for y in varying)]

    def exactly(self, total: Sum, sizes: Sequence[Term], place: _Place, hidden: bool) -> Term | None:
        """The formula stating that the total is at least zero, if there is one. `hidden`: it may use quorums."""
        if len(sizes) > MOST_SETS or len({_sorts(x) for x in sizes}) > 1:
            return None
        bound = {x: -factor for x, factor in total.items() if x not in sizes}
        if not all(map(self.is_constant, bound)):  # only `differences` and `sums` have facts about such a comparison
            return None
        variables = tuple(self.fresh(v.sort) for v in sizes[0].bound)
        whole = self.whole(variables[0].sort) if len(variables) == 1 else {t.count(variables, t.TRUE): 1}
        claim = levels(combined(*((total[x], {member(x, *variables): 1}) for x in sizes)), bound, whole)
        sort = finite_sort(variables, self.vocabulary)
        if sort:
            self.sorts[sort] = None
        inner = place.signed(0).below(variables, True)
        claim = replace(claim, sets=tuple(self.walk(s, inner) for s in claim.sets))
        opposite = claim.negated(whole)
        few = [(k, c) for c in (claim, opposite) if (k := literal(c.bound)) is not None and k <= MOST_WITNESSES]
        if few:
            needed, smaller = min(few, key=lambda each: each[0])
            found = self.witnessed(smaller, needed, variables)
            return found if smaller is claim else t.not_(found)
        if not sort or not hidden or not all(self.counts_a_sort(x) for y in claim.bound for x in binding_parts(y)):
            return None
        if not claim.sets:
            return self.walk(t.le(as_term(claim.bound.items()), t.integer(0)), place)
        if (sum(total[x] for x in sizes), claim.bound.get(ONE, 0)) > (0, opposite.bound.get(ONE, 0)):
            return self.enough(claim, opposite, variables[0], place)
        return t.not_(self.enough(opposite, claim, variables[0], place.signed(-1)))

    def enough(self, claim: Levels, opposite: Levels, element: Term, place: _Place) -> Term:
        """The formula for a claim that sets are large. Its quorums are the same whether a spec asserts or denies it."""
        found = self.with_quorum(claim, element)
        if place.sign < 0 and all(s.free.isdisjoint(place.open) for s in claim.sets):
            return place.either(found, t.not_(self.with_quorum(opposite, element)))
        return found

    def with_quorum(self, claim: Levels, element: Term) -> Term:
        threshold = Threshold.of(element.sort, claim)
        self.thresholds[threshold] = None
        for x in (x for summand in claim.bound for x in binding_parts(summand)):
            self.unknown(x)
        quorum = self.fresh(threshold.family)
        inside = t.and_(*map(t.implies, threshold.sets(quorum, element), claim.sets))
        return t.exists((quorum,), t.and_(threshold.passes(quorum), t.forall((element,), inside)))

    def witnessed(self, claim: Levels, needed: int, variables: Sequence[Term]) -> Term:
        """The formula stating that there are different elements whose weights add up to `needed`."""
        cases = []
        for chosen in _enough(list(accumulate(claim.steps)), needed):
            rows = [[self.fresh(v.sort) for v in variables] for _ in chosen]
            values = [{v.name: x for v, x in zip(variables, row, strict=True)} for row in rows]
            inside = map(t.substitute, (claim.sets[level] for level in chosen), values)
            different = (t.not_(t.and_(*map(t.eq, a, b))) for a, b in combinations(rows, 2))
            cases.append(t.exists([x for row in rows for x in row], t.and_(*inside, *different)))
        return t.or_(*cases)


def _sorts(size: Term) -> tuple[Sort, ...]:
    return tuple(v.sort for v in size.bound)


def _enough(weights: Sequence[int], needed: int) -> Iterator[tuple[int, ...]]:
    """The ways to reach a total with these ascending weights, as descending positions. None has a weight too many."""
    if needed <= 0:
        yield ()
        return
    for i, weight in enumerate(weights):
        yield from ((i, *rest) for rest in _enough(weights[: i + 1], needed - weight))
        if weight >= needed:
            return
