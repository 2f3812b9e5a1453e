"""Sums as integers. A size is the sum of 1 over a set. All facts about them are cases of one law.

If no term of a finite sum is negative, the sum is at least each of its terms, and at least 0. A query gets this for the
difference of any two of its sums, without the terms at a few *points*, such as the keys that a step writes. It can also
get it for the difference between one sum and several. Sums of a constant take part with their known values.
A sum over all integers also takes part with its terms shifted, as the positions in a sequence are by `tail`.

The law is true for any points, constants and shifts, so their choice can only make a proof fail.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from enum import Enum, auto
from functools import lru_cache, partial, reduce
from itertools import combinations_with_replacement, count, islice, product

from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.linear import ONE, balanced_sum, sum_to_term, to_linear_sum
from quorate.prove.counting.regions import is_finite, sort_size_term
from quorate.prove.counting.thresholds import free_variables, unknown_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.symbols import Element, LogicVariable, Sort, Uninterpreted, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen

_MAX_SUMS = 10  # over one type in one query; the number of facts grows with its square or cube
_MAX_POINTS = 8
_MAX_CONSTANTS = 3
_MAX_SHIFTS = 3
_ZERO = t.integer(0)

type _Point = tuple[Term, ...]
"""A value for each variable of a sum."""


class SumComparison(Enum):
    """The sums that a query compares. Each comparison gives the solver one more element to reason about."""

    TERMWISE = auto()  # those that read a common map or set, without points
    SIMILAR = auto()  # those that read the same maps and sets
    PAIRS = auto()
    TRIPLES = auto()


def totals_as_integers(formula: Term) -> Term:
    """The formula with an unknown integer for each sum and size."""
    return t.map_quantified(formula, lambda f, args: unknown_size(f) if f.op in t.TOTALS else t.rebuild(f, args))


def distinct_totals(formulas: Iterable[Term]) -> list[Term]:
    """The different sums and sizes in the formulas."""
    return list({unknown_size(x).symbol: x for f in formulas for x in _totals_in_formula(f)}.values())


def interval_size(low: Term, high: Term) -> Term:
    return t.ite(t.le(low, high), balanced_sum([t.arithmetic("sub", high, low), ONE]), _ZERO)


@lru_cache(maxsize=256)
def _totals_in_formula(formula: Term) -> tuple[Term, ...]:
    whole = with_axioms(formula)
    return tuple(x for x in t.subterms(whole) if x.op in t.TOTALS) if has_count(whole) else ()


@frozen
class _Sum:
    """The `value` of the sum of a `term`, for all values of the `parameters`. The term singles out its points."""

    term: Term
    value: Term
    parameters: tuple[Term, ...] = ()
    points: tuple[_Point, ...] = ()

    @property
    def read_symbols(self) -> set[t.Name]:
        return _read_symbols(self.term)


def sum_laws(goal: Term, facts: Sequence[Term], vocabulary: Vocabulary, comparison: SumComparison) -> Iterator[Term]:
    """Closed formulas that are true if the `unknown_size` of each sum is its value."""
    by_sorts: dict[tuple[Sort, ...], list[Term]] = {}
    for x in distinct_totals([goal, *facts]):
        if is_finite(x, vocabulary):
            by_sorts.setdefault(tuple(v.sort for v in x.bound), []).append(x)
    parts = [x for f in (goal, *facts) for x in t.subterms(f)]
    products = [x for x in parts if x.op == "mul" and not x.free]
    about_integers = [x for x in parts if x.op == "forall" and [v.sort for v in x.bound] == [t.INT]]
    about_integers.reverse()  # the declared ranges come first, and are the widest
    for sorts, alike in by_sorts.items():
        yield from _SumLawBuilder(sorts, vocabulary, about_integers).generate_laws(
            alike[:_MAX_SUMS], goal, products, comparison
        )


class _SumLawBuilder:
    """The laws about sums whose variables have the same sorts. Each of them gets the variables of `element`.

    The formulas `about_integers` each quantify over one integer. The first that fits gives a range to a sum without
    one, as for the faulty nodes of the imported bcastByz.
    """

    def __init__(self, sorts: Sequence[Sort], vocabulary: Vocabulary, about_integers: Sequence[Term]) -> None:
        self.vocabulary, self.about_integers, self.numbers = vocabulary, about_integers, count()
        self.element = tuple(map(self.fresh_variable, sorts))

    def generate_laws(
        self, found: Sequence[Term], goal: Term, products: Sequence[Term], comparison: SumComparison
    ) -> Iterator[Term]:
        keys = [*self.keys_read_by_goal(goal)]
        # Each with parameters of its own.
        sums, seconds, thirds = (self.prepare_sums_with_shifts(found, keys) for _ in range(3))
        constants = [*dict.fromkeys(c for each in sums for c in self.constant_sums(each, products))]
        pairs = [(sums[i], seconds[j]) for i, j in combinations_with_replacement(range(len(sums)), 2)]
        pairs = [(a, b) for a, b in pairs if a != b]
        if comparison is SumComparison.TERMWISE:
            for sign, (a, b) in product((1, -1), pairs):
                if not a.read_symbols.isdisjoint(b.read_symbols):
                    yield self.nonnegative_sum_law([(sign, a), (-sign, b)], (), bounds_terms=False)
            return
        for sign in (1, -1):
            for a in sums:
                yield self.nonnegative_sum_law([(sign, a)], [*a.points, *keys], bounds_terms=True)
            for a, b in (*pairs, *product(sums, constants)):
                if comparison is not SumComparison.SIMILAR or a.read_symbols == b.read_symbols:
                    parts, points = [(sign, a), (-sign, b)], [*a.points, *b.points, *keys]
                    yield self.nonnegative_sum_law(parts, points, bounds_terms=comparison is SumComparison.PAIRS)
            for (a, b), c in product(pairs, [*thirds, *constants]):
                if c not in (a, b) and (comparison is SumComparison.TRIPLES or _are_halves(a.term, b.term, c.term)):
                    yield self.nonnegative_sum_law([(sign, a), (sign, b), (-sign, c)], (), bounds_terms=False)
            for group, c in (
                product(_group_by_read_symbols(sums), constants) if comparison is not SumComparison.SIMILAR else ()
            ):
                yield self.nonnegative_sum_law([*((sign, a) for a in group), (-sign, c)], (), bounds_terms=False)

    def nonnegative_sum_law(
        self, parts: Sequence[tuple[int, _Sum]], points: Sequence[_Point], *, bounds_terms: bool
    ) -> Term:
        """The law for the sum of the parts with their factors, without the terms at the points."""
        x, points = self.element, [*dict.fromkeys(points)][:_MAX_POINTS]
        term = sum_to_term((each.term, factor) for factor, each in parts)
        values = (t.substitute(term, {v.name: y for v, y in zip(x, p, strict=True)}) for p in points)
        apart = [t.ite(_is_among(points[i], points[:i]), _ZERO, value) for i, value in enumerate(values)]
        rest = t.arithmetic("sub", sum_to_term((each.value, factor) for factor, each in parts), balanced_sum(apart))

        def elsewhere(claim: Term) -> Term:
            return t.forall(x, t.or_(_is_among(x, points), claim))

        bounds = t.and_(t.le(_ZERO, rest), elsewhere(t.le(term, rest)) if bounds_terms else t.TRUE)
        free = dict.fromkeys(p for _, each in parts for p in each.parameters)
        return t.renumber_bound_variables(t.forall(free, t.implies(elsewhere(t.le(_ZERO, term)), bounds)))

    def fresh_variable(self, sort: Sort) -> Term:
        return t.var(LogicVariable("v", next(self.numbers)), sort)

    def prepare_sum(self, total: Term) -> _Sum:
        """A sum or size, with new parameters."""
        new = {p.name: self.fresh_variable(p.sort) for p in free_variables(total)}
        body = t.renumber_bound_variables(
            total.args[0], free=new | {v.name: x for v, x in zip(total.bound, self.element, strict=True)}
        )
        term = t.ite(body, ONE, _ZERO) if total.op == "count" else body
        known = {p.name for p in new.values()}
        points = (p for p in self.tested_points(term) if all(y.free <= known and not y.quantified for y in p))
        return _Sum(
            totals_as_integers(term), t.substitute(unknown_size(total), new), tuple(new.values()), tuple(points)
        )

    def prepare_sums_with_shifts(self, found: Sequence[Term], keys: Sequence[_Point]) -> list[_Sum]:
        """The sums, and again shifted by each distance at which another one reads the same sequence or map."""
        sums = [*map(self.prepare_sum, found)]
        distances = [[*self.read_offsets(each.term)] for each in sums]
        plain = [replace(a, points=(*a.points, *keys)) for a, own in zip(sums, distances, strict=True) if not own]
        shifts = dict.fromkeys(
            (a, by) for own in distances for name, by in own for a in plain if name in a.read_symbols
        )
        return [*sums, *(self.shift_sum(*each) for each in islice(shifts, _MAX_SHIFTS))]

    def shift_sum(self, each: _Sum, distance: Term) -> _Sum:
        """The sum of `f(i + distance)` over all integers, which equals that of `f(i)`."""
        (x,) = self.element
        assert x.sort == t.INT and not distance.free
        term = t.substitute(each.term, {x.name: t.arithmetic("add", x, distance)})
        return replace(each, term=term, points=tuple((t.arithmetic("sub", p, distance),) for (p,) in each.points))

    def constant_sums(self, like: _Sum, products: Sequence[Term]) -> Iterator[_Sum]:
        """Sums of a constant over the same sorts or ranges: of 1, of a term of this sum, or of a factor of the size."""
        inside, sizes = list[Term](), list[Term]()
        for v in self.element:
            if v.sort != t.INT:
                sizes.append(sort_size_term(v.sort, self.vocabulary))
                continue
            related = (
                _find_interval(f, *f.bound)
                for f in self.about_integers
                if not like.read_symbols.isdisjoint(_read_symbols(f))
            )
            if (interval := _find_interval(like.term, v) or next(filter(None, related), None)) is None:
                return
            low, high = interval
            inside += [t.le(low, v), t.le(v, high)]
            sizes.append(interval_size(low, high))
        size = reduce(partial(t.arithmetic, "mul"), sizes)
        parts = {x for x in t.subterms(size) if x.op == "app"}
        factors = (a for x in products for a, b in (x.args, x.args[::-1]) if not parts.isdisjoint(t.subterms(b)))
        for c in islice(dict.fromkeys([ONE, *_default_constant(like.term), *factors]), _MAX_CONSTANTS):
            yield _Sum(t.ite(t.and_(*inside), c, _ZERO), t.arithmetic("mul", c, size))

    # --- the choice of points

    def tested_points(self, term: Term) -> Iterator[_Point]:
        """The values with which one test in the term compares all variables. An enum offers all of its values."""
        for test in t.subterms(term):
            literals = test.args if test.op in ("and", "or") else (test,)
            atoms = (x.args[0] if x.op == "not" else x for x in literals)
            sides = [pair for x in atoms if x.op in ("eq", "iff", "le") for pair in (x.args, x.args[::-1])]
            flags = (v for v in self.element if v.sort == t.BOOL and (v in literals or t.not_(v) in literals))
            sides += [(v, t.truth((v in literals) != (test.op == "or"))) for v in flags]
            yield from product(
                *([b for a, b in sides if a == v] or self.small_enum_values(v.sort) for v in self.element)
            )

    def read_offsets(self, term: Term) -> Iterator[tuple[t.Name, Term]]:
        """The symbols that the term reads at a fixed distance from its only variable, each with that distance."""
        x = self.element[0]
        for read in t.subterms(term) if len(self.element) == 1 else ():
            for key in read.args if isinstance(read.name, Uninterpreted) else ():
                if (
                    key.op in ("add", "sub")
                    and key.free == x.free
                    and not key.quantified
                    and to_linear_sum(key).get(x) == 1
                ):
                    yield read.name, t.substitute(key, {x.name: _ZERO})

    def small_enum_values(self, sort: Sort) -> list[Term]:
        size = self.vocabulary.enums.get(sort, 0)
        return [
            t.app(Element(i, sort), (), sort) for i in range(size if size ** len(self.element) <= _MAX_POINTS else 0)
        ]

    def keys_read_by_goal(self, goal: Term) -> Iterator[_Point]:
        """The keys at which the goal reads the state."""
        sorts = [v.sort for v in self.element]
        for x in t.subterms(goal):
            if isinstance(x.name, Uninterpreted) and not x.free and not x.quantified:
                yield from (p for p in (x.args, *zip(x.args)) if [y.sort for y in p] == sorts)


def _read_symbols(term: Term) -> set[t.Name]:
    return {x.name for x in t.subterms(term) if x.free and isinstance(x.name, Uninterpreted)}


def _find_interval(term: Term, variable: Term) -> tuple[Term, Term] | None:
    """The first closed terms with which the term compares the variable, from below and from above."""
    sides = [x.args for x in t.subterms(term) if x.op == "le" and x.free == variable.free]
    low = next((a for a, b in sides if b == variable and not a.free), None)
    high = next((b for a, b in sides if a == variable and not b.free), None)
    return None if low is None or high is None else (low, high)


def _default_constant(term: Term) -> Iterator[Term]:
    """The constant other than 0 that a term has unless it tests for a special key."""
    if not term.free:
        yield from [term] if term != _ZERO else []
    elif term.op == "ite":
        yield from _default_constant(term.args[1 if term.args[2] == _ZERO and term.args[0].op != "eq" else 2])


def _group_by_read_symbols(sums: Sequence[_Sum]) -> list[list[_Sum]]:
    """Groups of three or more sums that read the same state, such as a size for each case of an enum."""
    groups: dict[frozenset[t.Name], list[_Sum]] = {}
    for each in (each for each in sums if not each.parameters):
        groups.setdefault(frozenset(each.read_symbols), []).append(each)
    return [group for group in groups.values() if len(group) > 2]


def _are_halves(a: Term, b: Term, whole: Term) -> bool:
    """Whether a test splits the whole term into the other two."""
    return a.op == "ite" and a.args[1:] == (whole, _ZERO) and b == t.ite(t.not_(a.args[0]), whole, _ZERO)


def _is_among(point: _Point, points: Sequence[_Point]) -> Term:
    return t.or_(*(t.and_(*map(t.eq, point, other)) for other in points))
