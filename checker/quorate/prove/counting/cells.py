"""Sizes as sums of one integer for each control state, such as the number of processes at each label.

The values of some enums and tests split a sort or an interval into *cells*. If a set has all elements of a cell or
none, except for a few *points* such as the process that takes a step, its size is linear in those of the cells.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from enum import Enum, auto
from functools import cache, lru_cache, partial
from itertools import product, starmap
from math import prod

from quorate.language import types as ty
from quorate.prove.counting.first_order import SizeRemover
from quorate.prove.counting.linear import ONE, balanced_sum
from quorate.prove.counting.regions import finite_sort, sort_size_term
from quorate.prove.counting.sums import distinct_totals, interval_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Element, LogicVariable, Sort, SpecVariable, Uninterpreted, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.prove.solver.smtlib_names import unique_term_text
from quorate.support.frozen import frozen, frozen_by_identity

_MAX_CELLS = 64  # of one sort in one query
_MAX_POINTS = 4
_ZERO = t.integer(0)


class CellLawDetail(Enum):
    """The detail of the laws: only the points in each cell, which is linear, or also whether it has others."""

    POINTS = auto()
    ELEMENTS = auto()


def counts_control_states(formulas: Iterable[Term], vocabulary: Vocabulary) -> bool:
    """Whether the formulas have the size of a set whose elements are selected by an enum."""
    counts = _counts_with_universe(formulas, vocabulary)
    return any(f.sort != t.BOOL for x in counts for f in _deciding_features(x.args[0], x.bound[0]))


def cell_laws(goal: Term, facts: Iterable[Term], vocabulary: Vocabulary, detail: CellLawDetail) -> Iterator[Term]:
    """Closed formulas about the sizes in these formulas, which are true in each finite structure."""
    counts = _counts_with_universe([goal, *facts], vocabulary)
    for whole in dict.fromkeys(counts.values()):
        features, sets, sort = dict[Term, int](), list[_CountedSet](), whole.sort
        for each in (_as_counted_set(x) for x in counts if counts[x] == whole):
            own = (f for f in _deciding_features(each.usual, _element_variable(sort)) if f not in whole.limits)
            more = features | {f: vocabulary.enums.get(f.sort, 2) for f in own}
            if prod(more.values()) <= _MAX_CELLS:
                features, sets = more, [*sets, each]
        cells = _split_into_cells(whole, frozenset(features.items()))
        yield t.eq(balanced_sum([cell.size for cell in cells]), whole.size)
        yield from (_size_as_cell_sum_law(each, cells) for each in sets)
        named = (x for x in t.subterms(goal) if x.sort == sort and _names_an_element(x))
        points = dict.fromkeys((*(point for each in sets for point in each.points), *named))
        yield _point_count_laws(cells, tuple(points)[:_MAX_POINTS], detail)


@frozen
class _Universe:
    """The values of a sort for which the `_element_variable` is within the `limits`. Their number is finite."""

    sort: Sort
    size: Term
    limits: tuple[Term, ...] = ()


def _counts_with_universe(formulas: Iterable[Term], vocabulary: Vocabulary) -> dict[Term, _Universe]:
    """The sizes of sets that are within a universe."""
    closed = (x for x in distinct_totals(formulas) if x.op == "count" and not x.free)
    return {x: whole for x in closed if (whole := _find_universe(x, vocabulary))}


def _find_universe(count: Term, vocabulary: Vocabulary) -> _Universe | None:
    x = _element_variable(count.bound[0].sort)
    if finite_sort(count.bound, vocabulary):
        return _Universe(x.sort, sort_size_term(x.sort, vocabulary))
    if [v.sort for v in count.bound] != [t.INT] or (member := _as_counted_set(count).member).op != "and":
        return None
    is_constant = SizeRemover(vocabulary).is_constant
    sides = [part.args for part in member.args if part.op == "le" and not part.quantified]
    low = next((a for a, b in sides if b == x and is_constant(a)), None)
    high = next((b for a, b in sides if a == x and is_constant(b)), None)
    if low is None or high is None:
        return None
    return _Universe(t.INT, interval_size(low, high), (t.le(low, x), t.le(x, high)))


def _names_an_element(x: Term) -> bool:
    """Whether it is a symbol without arguments. A stored integer is left out, because most are counters."""
    is_stored = isinstance(x.name, Uninterpreted) and isinstance(x.name.owner, SpecVariable)
    return x.op == "app" and not x.args and not (is_stored and x.sort == t.INT)


def _element_variable(sort: Sort) -> Term:
    return t.var(LogicVariable("v", 0), sort)


def _substitute_element(formula: Term, value: Term) -> Term:
    return t.substitute(formula, {_element_variable(value.sort).name: value})


@frozen
class _CountedSet:
    """A counted set.

    It has the `_element_variable` if `member` is true. Except at the `points`, `usual` says the same.
    """

    size: Term
    member: Term
    usual: Term
    points: tuple[Term, ...]


@lru_cache(maxsize=1024)
def _as_counted_set(count: Term) -> _CountedSet:
    x = _element_variable(count.bound[0].sort)
    member = t.renumber_bound_variables(count.args[0], free={count.bound[0].name: x})
    sides = ((test, *pair) for test in t.subterms(member) if test.op == "eq" for pair in (test.args, test.args[::-1]))
    tests = {test: point for test, v, point in sides if v == x and not point.free and not point.quantified}
    return _CountedSet(
        count, member, _replace_subterms(member, dict.fromkeys(tests, t.FALSE)), (*dict.fromkeys(tests.values()),)
    )


@frozen_by_identity
class _Cell:
    """The elements of a universe for which the features have these `values`. It `has` the `_element_variable`."""

    sort: Sort
    values: Mapping[Term, Term]
    has: Term
    size: Term


@lru_cache(maxsize=64)
def _split_into_cells(whole: _Universe, features: frozenset[tuple[Term, int]]) -> tuple[_Cell, ...]:
    """The cells for these features, each of which has its number of values."""

    def cases(feature: Term, number: int) -> list[tuple[Term, Term]]:
        values = (t.app(Element(i, feature.sort), (), feature.sort) for i in range(number))
        return [(feature, value) for value in ((t.TRUE, t.FALSE) if feature.sort == t.BOOL else values)]

    sort, inside = whole.sort, ([(limit, t.TRUE)] for limit in whole.limits)
    rows = product(*inside, *starmap(cases, sorted(features, key=lambda each: unique_term_text(each[0]))))
    tests = ((dict(row), t.and_(*starmap(t.eq, row))) for row in rows)
    return tuple(_Cell(sort, values, has, t.count((_element_variable(sort),), has)) for values, has in tests)


@lru_cache(maxsize=1024)
def _size_as_cell_sum_law(whole: _CountedSet, cells: Sequence[_Cell]) -> Term:
    """The size of a set as that of its cells, corrected at each point."""
    parts = [t.ite(_replace_subterms(whole.usual, cell.values), cell.size, _ZERO) for cell in cells]
    parts += _terms_for_distinct_points(
        whole.points, lambda p: t.arithmetic("sub", _membership_bit(whole.member, p), _membership_bit(whole.usual, p))
    )
    return t.eq(whole.size, balanced_sum([part for part in parts if part != _ZERO]))


@lru_cache(maxsize=256)
def _point_count_laws(cells: Sequence[_Cell], points: Sequence[Term], detail: CellLawDetail) -> Term:
    """The laws that a cell counts its points. With `ELEMENTS`, it counts more exactly if it has another element."""
    laws = []
    for cell in cells:
        x, known = (
            _element_variable(cell.sort),
            balanced_sum(_terms_for_distinct_points(points, partial(_membership_bit, cell.has))),
        )
        other = t.exists((x,), t.and_(cell.has, *(t.not_(t.eq(x, point)) for point in points)))
        laws += [
            t.le(known, cell.size),
            t.iff(other, t.lt(known, cell.size)) if detail is CellLawDetail.ELEMENTS else t.TRUE,
        ]
    return t.and_(*laws)


def _membership_bit(member: Term, point: Term) -> Term:
    return t.ite(_substitute_element(member, point), ONE, _ZERO)


def _terms_for_distinct_points(points: Sequence[Term], term: Callable[[Term], Term]) -> list[Term]:
    """The term for each point, or 0 if it equals an earlier one."""
    return [t.ite(t.or_(*(t.eq(p, q) for q in points[:i])), _ZERO, term(p)) for i, p in enumerate(points)]


def _deciding_features(f: Term, element: Term) -> Iterator[Term]:
    """The tests and the values of enums that decide whether a formula is true of the element."""
    if element.name not in f.free:
        return
    if f.op in ("not", "and", "or", "iff", "ite") or (f.op == "eq" and isinstance(f.args[0].sort, ty.Enum)):
        for part in f.args:
            yield from _deciding_features(part, element)
    else:
        yield f


def _replace_subterms(formula: Term, values: Mapping[Term, Term]) -> Term:
    @cache
    def walk(x: Term) -> Term:
        return values.get(x) or (t.rebuild(x, tuple(map(walk, x.args))) if x.free else x)

    return walk(formula)
