"""Equations and bounds that fit the sample. Each compares a signed sum of quantities with a signed sum of constants."""

from __future__ import annotations

import random
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, cached_property, reduce
from itertools import combinations, combinations_with_replacement, islice, product
from operator import and_, mul
from typing import TypeAlias

from quorate.infer.clauses.arithmetic.columns import Columns
from quorate.infer.clauses.arithmetic.quantities import Guarded, Quantities
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty

_MOST_QUANTITIES, _MOST_TESTS, _MOST_WORLDS = 48, 24, 16
_MOST_HALVES, _MOST_EQUATIONS = 30_000, 100
_MOST_OFFSETS, _MOST_FORMS, _MOST_BOUNDS = 1_000, 1_000, 20_000
"""The limits on the sums of constants, on the sums that get a bound, and on their pairs with premises."""
_MOST_BALANCES = 3_000
_FLAG = 2
"""A total with so few values only says whether something exists, which the grammar can say too."""

_Sum: TypeAlias = tuple[tuple[int, Term], ...]
"""Terms, each with the sign 1 or -1."""
_Peaks: TypeAlias = tuple[int | None, ...]
"""The greatest value of a sum in each world; None if the premises are never true there."""


def _sums(terms: Iterable[Term], *lengths: int) -> Iterator[_Sum]:
    signed = [(sign, term) for term in terms for sign in (1, -1)]
    found = (each for length in lengths for each in combinations_with_replacement(signed, length))
    return (each for each in found if not any((-sign, term) in each for sign, term in each))


def _opposite(form: _Sum) -> _Sum:
    return tuple((-sign, term) for sign, term in form)


def _reduced(form: _Sum, basis: Sequence[dict[Term, int]]) -> dict[Term, int]:
    """The factors of a sum after Gaussian elimination. There are none if it is a combination of the basis."""
    rest = {x: sum(sign for sign, y in form if y is x) for _, x in form}
    for row in basis:
        pivot = next(iter(row))
        factors = ((x, rest.get(x, 0) * row[pivot] - row.get(x, 0) * rest.get(pivot, 0)) for x in rest | row)
        rest = {x: factor for x, factor in factors if factor}
    return rest


def _kinds(term: Term) -> set[ty.Type]:
    return {x.type for x in term.subterms() if x.operation is ir.InTransit}


def _is_lower(peaks: _Peaks, *parts: _Peaks) -> bool:
    """Whether at least half of the peaks are below the sum of the parts."""
    lower = [peak < sum(filter(None, rest)) for peak, *rest in zip(peaks, *parts, strict=True) if peak is not None]
    return 2 * sum(lower) >= len(lower) > 0


class Relations:
    """The relations of one spec. A *world* is the rows with equal constants and sizes. `tick` is called often."""

    def __init__(self, terms: Terms, found: Quantities, columns: Columns, tick: Callable[[], None]) -> None:
        self._terms, self._columns, self._tick = terms, columns, tick
        self._levels, self._offset = cache(self._sum_levels), cache(self._fit)
        constants = [x for x in (*found.constants, *found.sizes) if columns.of(x)]
        self._worlds = [columns.where(terms.true)]
        for rows in (columns.levels(x).values() for x in constants):
            self._worlds = [a & b for a, b in product(self._worlds, rows) if a & b][:_MOST_WORLDS]
        self._numbers = dict(islice(self._varying(found.numbers), _MOST_QUANTITIES))
        self._flying = dict(islice(self._varying(found.in_transit()), _MOST_QUANTITIES))
        self._guards = (
            self._numbers | self._flying | dict(islice(self._varying(found.totals(), _FLAG), _MOST_QUANTITIES))
        )
        known = {columns.of(x) for x in self._guards}
        finer = {columns.of(x): x for x, _ in self._varying(found.finer_totals(), _FLAG) if columns.of(x) not in known}
        self._finer = [*finer.values()]
        self._tests = list(islice(self._varying(found.tests), _MOST_TESTS))
        products = [terms.computed(a, "*", b) for a, b in product(found.constants, found.sizes) if a in constants]
        values = {x: [n or 0 for n in self._peaks(((1, x),))] for x in (*constants, *products)}
        offsets = [*_sums(values, 0, 1, 2), *_sums((x for x in constants if x in found.constants), 3, 4)]
        self._offsets = {
            each: [sum(sign * values[x][i] for sign, x in each) for i in range(len(self._worlds))]
            for each in offsets[:_MOST_OFFSETS]
        }
        self._constants = [columns.of(x) for x in (terms.true, *constants)]

    def _varying(self, found: Iterable[Guarded], too_few: int = 1) -> Iterator[Guarded]:
        for each in found:
            self._tick()
            if len(set(self._columns.of(each.term))) > too_few:
                yield each

    def facts(self) -> Iterator[Fact]:
        for form in self._equations:
            yield from self._fact((), form, "==", self._peaks(form))
        yield from self._bounds()

    @cached_property
    def _equations(self) -> list[_Sum]:
        """The conserved sums. One with totals must say something new about its counters.

        Otherwise it would only state a fact about each element, in a form that is hard to prove.
        """
        found, basis = list[_Sum](), list[dict[Term, int]]()
        for form in islice(filter(self._needs_lemma, self._conserved()), _MOST_EQUATIONS):
            counters = tuple((sign, x) for sign, x in form if x in self._numbers or x in self._flying)
            if rest := _reduced(counters, basis):
                basis.append(rest)
            if rest or counters in (form, ()):
                found.append(form)
        return found

    def _needs_lemma(self, form: _Sum) -> bool:
        """Whether an equation is more than a split of one set or bag into its parts."""
        if all(x in self._flying for _, x in form):
            return False
        return any(x.operation is not ir.Size for _, x in form)

    def _conserved(self) -> Iterator[_Sum]:
        """The minimal sums of up to five quantities that are constant in each world. Their halves meet in a table.

        There are many finer totals, so each is compared only with one or two counters.
        """
        chance, firsts = random.Random(0), dict[tuple[int, ...], int]()
        weights = [chance.getrandbits(48) for _ in self._constants[0]]
        for row, world in enumerate(zip(*self._constants, strict=True)):
            weights[firsts.setdefault(world, row)] -= weights[row]  # so a constant column has the hash 0
        plain = (x for x, guards in self._guards.items() if not guards)
        hashes = {x: sum(map(mul, weights, memoryview(self._columns.of(x)).cast("b"))) for x in (*plain, *self._finer)}
        finer = {hashes.pop(x): x for x in self._finer}
        halves, found = defaultdict[int, list[_Sum]](list), list[set[Term]]()
        for half in islice(_sums(hashes, 0, 1, 2, 3), _MOST_HALVES):
            self._tick()
            alike = halves[sum(sign * hashes[x] for sign, x in half)]
            if not any(each <= {x for _, x in half} for each in found):
                for other in alike:
                    used = {x for _, x in (*half, *other)}
                    if not any(each <= used for each in found):
                        found.append(used)
                        yield tuple(sorted((*other, *_opposite(half)), key=lambda part: part[1].rank))
                alike += [half] if len(half) < 3 else []
        for form in _sums((x for x in self._numbers if x in hashes), 1, 2):
            if total := finer.pop(sum(sign * hashes[x] for sign, x in form), None):
                yield *form, (-1, total)

    def _bounds(self) -> Iterator[Fact]:
        """The bounds that are lower in most worlds than those with fewer premises or quantities."""
        peaks_of = cache(self._peaks)
        for chosen, form in islice(self._cases(), _MOST_BOUNDS):
            guards = tuple(guard for _, x in form for guard in self._guards[x])
            peaks = peaks_of(form, premises := sum(chosen, guards))
            fewer = (peaks_of(form, sum(chosen[:i] + chosen[i + 1 :], guards)) for i in range(len(chosen)))
            splits = ((form[i : i + 1], form[:i] + form[i + 1 :]) for i in range(len(form)) if len(form) > 1)
            if all(_is_lower(peaks, each) for each in fewer) and all(
                _is_lower(peaks, peaks_of(a, premises), peaks_of(b, premises)) for a, b in splits
            ):
                self._tick()
                yield from self._fact(premises, form, "<=", peaks)

    def _cases(self) -> Iterator[tuple[tuple[tuple[Term, ...], ...], _Sum]]:
        """Premises, each with its guards, and a sum with at most one total. More premises get simpler sums."""
        literals = [(*guards, x) for test, guards in self._tests for x in (test, self._terms.negated(test))]
        wanted = (f for f in _sums(self._guards, 1, 2, 3) if all(x in self._numbers for _, x in f[:-1] or f))
        forms = list(islice((f for f in wanted if len({*f}) == len(f) and f[-1][1] not in self._flying), _MOST_FORMS))
        balances = list(islice(self._balances(), _MOST_BALANCES))
        pairs = [f for f in (*forms, *balances, *map(_opposite, balances)) if len(f) <= 2 and f[0][1] in self._numbers]
        differences = [f for f in pairs if sum(sign for sign, _ in f) == 0 and f[-1][1] in self._numbers]
        for count, allowed in enumerate(([*forms, *balances], pairs, differences)):
            yield from product(combinations(literals, count), allowed)

    def _balances(self) -> Iterator[_Sum]:
        """Messages in transit plus stored quantities. Such a sum would be constant if no message were lost."""
        stored = [x for x, guards in self._guards.items() if not guards and x not in self._flying]
        conserved = {kind for form in self._equations for _, x in form for kind in _kinds(x)}
        for others, count in ((1, 1), (1, 2), (2, 1), (2, 2), (3, 1)):
            for flying in combinations(self._flying, count):
                keys = {*flying[0].variables}
                if keys == {*flying[-1].variables} and not all(_kinds(x) <= conserved for x in flying):
                    rests = _sums((x for x in stored if keys == {*x.variables}), others)
                    rests = (rest for rest in rests if sum(x not in self._numbers for _, x in rest) <= 1)
                    yield from ((*rest, *((1, x) for x in flying)) for rest in rests if len({*rest}) == others)

    def _sum_levels(self, form: _Sum) -> list[tuple[int, int]]:
        """The values of a sum in descending order, each with its rows."""
        (sign, term), rest, found = form[0], form[1:], defaultdict[int, int](int)
        for (a, here), (b, there) in product(
            self._columns.levels(term).items(), self._levels(rest) if rest else [(0, -1)]
        ):
            found[sign * a + b] |= here & there
        return sorted(found.items(), reverse=True)

    def _peaks(self, form: _Sum, premises: Sequence[Term] = ()) -> _Peaks:
        rows, levels = reduce(and_, map(self._columns.where, premises), -1), self._levels(form)
        parts = (rows & world for world in self._worlds)
        return tuple(next((value for value, at in levels if at & part), None) if part else None for part in parts)

    def _fit(self, peaks: _Peaks) -> _Sum | None:
        """The sum of constants that bounds the peaks best. It must equal most of them."""
        found = {}
        for offset, values in self._offsets.items():
            if gaps := [peak - value for peak, value in zip(peaks, values, strict=True) if peak is not None]:
                gap = max(gaps)
                misses = len(gaps) - gaps.count(gap)
                if misses == 0 or (2 * misses < len(gaps) and abs(gap) <= 1):
                    found[offset, gap] = 2 * misses + len(offset) + min(2, abs(gap))
        if not found:
            return None
        offset, gap = min(found, key=found.__getitem__)
        return (*offset, (gap // abs(gap), self._terms.constant(ty.Int(), abs(gap)))) if gap else offset

    def _fact(self, premises: Sequence[Term], form: _Sum, how: ir.BinaryOperator, peaks: _Peaks) -> Iterator[Fact]:
        if (offset := self._offset(peaks)) is not None:
            whole = (*form, *_opposite(offset))
            left, right = (self._added([x for sign, x in whole if sign == side]) for side in (1, -1))
            yield Fact((), self._terms.compare(left, how, right)).given(premises)

    def _added(self, parts: Sequence[Term]) -> Term:
        return reduce(lambda a, b: self._terms.computed(a, "+", b), parts or [self._terms.constant(ty.Int(), 0)])
