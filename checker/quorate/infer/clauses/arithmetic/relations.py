"""Equations and bounds that fit the sample. Each compares a signed sum of quantities with a signed sum of constants."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, reduce
from itertools import chain, combinations, islice, permutations, product
from operator import and_

from quorate.infer.clauses.arithmetic.columns import Columns
from quorate.infer.clauses.arithmetic.conserved import ConservedFormSearch
from quorate.infer.clauses.arithmetic.forms import Form, forms_of, negate_form, reduce_by_basis, sort_form
from quorate.infer.clauses.arithmetic.quantities import GuardedTerm, Quantities
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty

_MAX_QUANTITIES, _MAX_TESTS, _MAX_VALUATIONS = 48, 24, 16
_ROWS, _ROWS_OF_PREMISE, _MAX_EQUATIONS = 16_000, 1_000, 100
_MAX_OFFSETS, _MAX_FORMS, _MAX_BOUNDS = 1_000, 1_000, 20_000
"""The limits on the sums of constants, on the sums that get a bound, and on their pairs with premises."""
_LONGEST_BOUND = 3
_MAX_LONG = 16
"""The long forms whose parts get a bound under each premise."""
_FLAG = 2
"""A total with so few values only says whether something exists, which the grammar can say too."""

type _Case = tuple[tuple[tuple[Term, ...], ...], Form]
type _Peaks = tuple[int | None, ...]
"""The greatest value of a sum in each valuation; None if the premises are never true there."""


def _transit_kinds(term: Term) -> set[ty.Type]:
    return {x.type for x in term.subterms() if x.operation is ir.InTransit}


def _negate_peaks(peaks: _Peaks) -> _Peaks:
    return tuple(peak and -peak for peak in peaks)


def _is_lower(peaks: _Peaks, *parts: _Peaks) -> bool:
    """Whether at least half of the peaks are below the sum of the parts."""
    lower = [peak < sum(filter(None, rest)) for peak, *rest in zip(peaks, *parts, strict=True) if peak is not None]
    return 2 * sum(lower) >= len(lower) > 0


class Relations:
    """The relations of one spec. A *valuation* is the rows with equal constants and sizes. `tick` is called often."""

    def __init__(self, terms: Terms, found: Quantities, columns: Columns, tick: Callable[[], None]) -> None:
        self._terms, self._columns, self._tick, self._indices = terms, columns, tick, found.indices
        self._levels, self._offset = cache(self._sum_levels), cache(self._fit_offset)
        constants = [x for x in (*found.constants, *found.sizes) if columns.column(x)]
        self._valuations = [columns.rows_where(terms.true)]
        for rows in (columns.rows_by_value(x).values() for x in constants):
            self._valuations = [a & b for a, b in product(self._valuations, rows) if a & b][:_MAX_VALUATIONS]
        self._numbers = dict(islice(self._varying_terms(found.numbers), _MAX_QUANTITIES))
        self._entries = [x for x, _ in islice(self._varying_terms(found.entries), _MAX_QUANTITIES)]
        self._in_transit = dict(islice(self._varying_terms(found.transit_quantities()), _MAX_QUANTITIES))
        self._guards = (
            self._numbers | self._in_transit | dict(islice(self._varying_terms(found.totals(), _FLAG), _MAX_QUANTITIES))
        )
        known = {columns.column(x) for x in self._guards}
        finer = {
            columns.column(x): x
            for x, _ in self._varying_terms(found.finer_totals(), _FLAG)
            if columns.column(x) not in known
        }
        self._finer = [*finer.values()]
        self._plain = [x for x, guards in self._guards.items() if not guards]
        tests = islice(self._varying_terms((*found.tests, *found.tests_at_stored_keys())), _MAX_TESTS)
        self._literals = [(*guards, x) for test, guards in tests for x in (test, terms.negated(test))]
        products = [terms.arithmetic(a, "*", b) for a, b in product(found.constants, found.sizes) if a in constants]
        values = {x: [n or 0 for n in self._peaks(((1, x),))] for x in (*constants, *products)}
        offsets = [*forms_of(values, 0, 1, 2), *forms_of((x for x in constants if x in found.constants), 3, 4)]
        self._offsets = {
            each: [sum(sign * values[x][i] for sign, x in each) for i in range(len(self._valuations))]
            for each in offsets[:_MAX_OFFSETS]
        }
        self._constants = [columns.column(x) for x in (terms.true, *constants)]

    def _varying_terms(self, found: Iterable[GuardedTerm], too_few: int = 1) -> Iterator[GuardedTerm]:
        for each in found:
            self._tick()
            if len(set(self._columns.column(each.term))) > too_few:
                yield each

    def facts(self) -> Iterator[Fact]:
        equations = [*self._equations()]
        for premises, form in (*(((), form) for form in equations), *self._conditional_equations(equations)):
            yield from self._fact(premises, form, "==", self._peaks(form, premises))
        counted = {x for form in equations if self._without_totals(form) != form for _, x in form}

        def is_open(form: Form) -> bool:
            """Whether a bound can say more about totals than the equations do."""
            return self._without_totals(form) == form or any(x not in counted for _, x in self._without_totals(form))

        balances = [*islice(filter(is_open, dict.fromkeys(self._balances(equations))), _MAX_EQUATIONS)]
        stricter = dict.fromkeys(self._stricter_bounds(balances, equations))
        for premises, form in (*(((), form) for form in balances), *stricter):
            yield from self._fact(premises, form, "<=", self._peaks(form, premises))
        yield from self._bounds(case for case in islice(self._cases(), _MAX_BOUNDS) if is_open(case[1]))

    # --- equations

    def _equations(self) -> Iterator[Form]:
        """The conserved forms. One with totals must say something new about its counters.

        Otherwise it would only state a fact about each element, in a form that is hard to prove.
        """
        conserved = ConservedFormSearch(self._columns, self._constants, self._rows(()), _ROWS)
        basis = list[dict[Term, int]]()
        finer = conserved.forms_with_one_of(self._finer, (x for x in self._plain if x in self._numbers))
        forms = chain(conserved.minimal_forms(self._plain, 5, self._tick), finer)
        found = islice(filter(self._needs_lemma, forms), _MAX_EQUATIONS)
        for form in sorted(found, key=lambda form: len(form) + len(self._without_totals(form))):
            counters = self._without_totals(form)
            if rest := reduce_by_basis(counters, basis):
                basis.append(rest)
            if rest or counters in (form, ()):
                yield form

    def _without_totals(self, form: Form) -> Form:
        """The form without its totals."""
        return tuple((sign, x) for sign, x in form if x in self._numbers or x in self._in_transit or x in self._entries)

    def _needs_lemma(self, form: Form) -> bool:
        """Whether an equation is more than a split of one set or bag into its parts."""
        return any(x not in self._in_transit for _, x in form) and any(x.operation is not ir.Size for _, x in form)

    def _conditional_equations(self, always: Sequence[Form]) -> Iterator[tuple[tuple[Term, ...], Form]]:
        """The forms that are conserved under one premise. The bounds cover those of two counters."""
        known = [{x for _, x in form} for form in always]
        for premises in self._literals:
            terms = (x for x, guards in (self._numbers | self._in_transit).items() if {*guards} <= {*premises})
            conserved = ConservedFormSearch(self._columns, self._constants, self._rows(premises), _ROWS_OF_PREMISE)
            for form in islice(
                filter(self._needs_lemma, conserved.minimal_forms(terms, 4, self._tick)), _MAX_EQUATIONS
            ):
                own = {x for _, x in form}
                if len(own) + len(own & self._in_transit.keys()) > 2 and not any(own <= each for each in known):
                    yield premises, form

    # --- bounds

    def _balances(self, equations: Sequence[Form]) -> Iterator[Form]:
        """Forms that would be conserved if nothing were lost: each short bound, with all that fits into its slack."""
        kept = {kind for form in equations for _, x in form for kind in _transit_kinds(x)}
        amounts = [x for x in (*self._plain, *self._entries) if min(self._columns.rows_by_value(x)) >= 0]
        amounts.sort(key=lambda x: -sum(self._columns.column(x)))
        stored = [x for x in amounts if x not in self._in_transit]
        pairs = (pair for pair in permutations(stored, 2) if not {*self._numbers, *self._entries}.isdisjoint(pair))
        differences = (((1, a), (-1, b)) for a, b in pairs if {*a.variables} == {*b.variables})
        for form in islice(chain(forms_of((x for x in stored if x in self._numbers), 1), differences), _MAX_FORMS):
            self._tick()
            full = self._fill_slack(form, (x for x in amounts if {*x.variables} == {*form[0][1].variables}))
            if len(full) > _LONGEST_BOUND or any(_transit_kinds(x) - kept for _, x in full):
                yield from (
                    [sort_form(full)] if self._peaks(negate_form(full)) != _negate_peaks(self._peaks(full)) else []
                )

    def _stricter_bounds(self, *known: Sequence[Form]) -> Iterator[tuple[tuple[Term, ...], Form]]:
        """The parts of long forms whose bound is lower under a premise. Each keeps all that is subtracted."""
        long = (side for form in chain(*known) if len(form) > _LONGEST_BOUND for side in (form, negate_form(form)))
        for form, premises in product(islice(long, _MAX_LONG), self._literals):
            self._tick()
            reads = {name for sign, x in form if sign > 0 for name in self._terms.analysis.variables_read(x.expr)}
            entries = [x for x in self._entries if self._terms.analysis.variables_read(x.expr) <= reads]
            amounts = [*dict.fromkeys((*entries, *(x for sign, x in form if sign > 0)))]
            for first in (x for x in amounts if x in self._numbers or x in entries):
                start = ((1, first), *(each for each in form if each[0] < 0))
                if _is_lower(self._peaks(start, premises), self._peaks(start)):
                    full = self._fill_slack(start, amounts, premises)
                    yield from [(premises, sort_form(full))] if len(full) > 2 else []

    def _fill_slack(self, form: Form, amounts: Iterable[Term], premises: Sequence[Term] = ()) -> Form:
        """The form plus each amount that does not raise its peaks."""
        peaks = self._peaks(form, premises)
        at_peak = self._rows(premises) & sum(
            dict(self._levels(form))[n] & w for n, w in zip(peaks, self._valuations, strict=True) if n is not None
        )
        for x in amounts:
            if not at_peak & ~self._columns.rows_by_value(x).get(0, 0) and all(x is not y for _, y in form):
                form = longer if self._peaks(longer := ((1, x), *form), premises) == peaks else form
        return form

    def _bounds(self, cases: Iterable[_Case]) -> Iterator[Fact]:
        """The bounds that are lower in most valuations than those with fewer premises or quantities."""
        peaks_of = cache(self._peaks)
        for chosen, form in cases:
            guards = tuple(guard for _, x in form for guard in self._guards[x])
            peaks = peaks_of(form, premises := sum(chosen, guards))
            fewer = (peaks_of(form, sum(chosen[:i] + chosen[i + 1 :], guards)) for i in range(len(chosen)))
            splits = ((form[i : i + 1], form[:i] + form[i + 1 :]) for i in range(len(form)) if len(form) > 1)
            if all(_is_lower(peaks, each) for each in fewer) and all(
                _is_lower(peaks, peaks_of(a, premises), peaks_of(b, premises)) for a, b in splits
            ):
                self._tick()
                yield from self._fact(premises, form, "<=", peaks)

    def _cases(self) -> Iterator[_Case]:
        """Premises, each with its guards, and a form with at most one total. More premises get simpler forms."""
        every = forms_of((x for x in self._guards if x not in self._in_transit), *range(1, _LONGEST_BOUND + 1))
        wanted = (f for f in every if all(x in self._numbers for _, x in f[:-1] or f))
        wanted = (f for f in wanted if f[-1][1] in self._numbers or all(x not in self._indices for _, x in f))
        forms = list(islice((f for f in wanted if len({*f}) == len(f)), _MAX_FORMS))
        pairs = [f for f in forms if len(f) <= 2]
        differences = [f for f in pairs if sum(sign for sign, _ in f) == 0 and f[-1][1] in self._numbers]
        for count, allowed in enumerate((forms, pairs, differences)):
            yield from product(combinations(self._literals, count), allowed)

    # --- the values of forms

    def _rows(self, premises: Sequence[Term]) -> int:
        return reduce(and_, map(self._columns.rows_where, (self._terms.true, *premises)))

    def _sum_levels(self, form: Form) -> list[tuple[int, int]]:
        """The values of a sum in descending order, each with its rows."""
        (sign, term), rest, found = form[0], form[1:], defaultdict[int, int](int)
        for (a, here), (b, there) in product(
            self._columns.rows_by_value(term).items(), self._levels(rest) if rest else [(0, -1)]
        ):
            found[sign * a + b] |= here & there
        return sorted(found.items(), reverse=True)

    def _peaks(self, form: Form, premises: Sequence[Term] = ()) -> _Peaks:
        rows, levels = self._rows(premises), self._levels(form)
        parts = (rows & valuation for valuation in self._valuations)
        return tuple(next((value for value, at in levels if at & part), None) if part else None for part in parts)

    def _fit_offset(self, peaks: _Peaks) -> Form | None:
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

    def _fact(self, premises: Sequence[Term], form: Form, how: ir.BinaryOperator, peaks: _Peaks) -> Iterator[Fact]:
        if (offset := self._offset(peaks)) is not None:
            whole = (*form, *negate_form(offset))
            left, right = (self._sum_of([x for sign, x in whole if sign == side]) for side in (1, -1))
            yield Fact((), self._terms.compare(left, how, right)).with_premises(premises)

    def _sum_of(self, parts: Sequence[Term]) -> Term:
        return reduce(lambda a, b: self._terms.arithmetic(a, "+", b), parts or [self._terms.constant(ty.Int(), 0)])
