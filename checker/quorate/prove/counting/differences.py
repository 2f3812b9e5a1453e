"""Sizes as integers, for counters that follow the size of a set. All facts about them are cases of one law.

For finite sets, `size(A) - size(B) == size(A minus B) - size(B minus A)`. So if A has at most i elements that B lacks,
and B has at least j that A lacks, then `size(A) + j <= size(B) + i`. A query gets this for i and j up to 1, and for
each pair of its sets, the empty set and the whole sort. Only sets of a sort or an enum get them.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import permutations, product

from quorate.language import types as ty
from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.regions import sort_size_term
from quorate.prove.counting.sums import distinct_totals
from quorate.prove.counting.thresholds import free_variables, unknown_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable, Sort, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen

_MAX_SETS = 8  # of one query; the number of facts grows with its square


def sizes_as_integers(formula: Term) -> Term:
    """The formula with an unknown integer for the size of each finite set."""
    if not has_count(formula):
        return formula
    return t.map_quantified(formula, lambda f, args: unknown_size(f) if _is_finite_set_count(f) else t.rebuild(f, args))


def finite_set_counts(formulas: Iterable[Term]) -> list[Term]:
    """The first different counts of finite sets in the formulas."""
    return [*filter(_is_finite_set_count, distinct_totals(formulas))][:_MAX_SETS]


def _is_finite_set_count(x: Term) -> bool:
    return x.op == "count" and len(x.bound) == 1 and isinstance(x.bound[0].sort, ty.Sort | ty.Enum)


@frozen
class _CountedSet:
    """A set for each value of the `parameters`. `has` says for each of two variables that it is an element."""

    size: Term
    has: tuple[Term, ...]
    parameters: tuple[Term, ...] = ()


def size_difference_laws(counts: Sequence[Term], vocabulary: Vocabulary) -> Iterator[Term]:
    """Closed formulas that are true if the `unknown_size` of each count is its value."""
    for sort in dict.fromkeys(count.bound[0].sort for count in counts):
        x, y = _variable(0, sort), _variable(1, sort)
        sets = [
            _CountedSet(t.integer(0), (t.FALSE, t.FALSE)),
            _CountedSet(sort_size_term(sort, vocabulary), (t.TRUE, t.TRUE)),
        ]
        for count in (count for count in counts if count.bound[0].sort == sort):
            sets.append(_as_counted_set(count, (x, y), 2 + sum(len(each.parameters) for each in sets)))
        yield from (_difference_law(a, b, x, y) for a, b in permutations(sets, 2))


def _variable(number: int, sort: Sort) -> Term:
    return t.var(LogicVariable("v", number), sort)


def _as_counted_set(count: Term, elements: Sequence[Term], first: int) -> _CountedSet:
    """The counted set, with new parameters that are numbered from `first`."""
    new = {p.name: _variable(i, p.sort) for i, p in enumerate(free_variables(count), first)}
    has = (t.renumber_bound_variables(count.args[0], free={**new, count.bound[0].name: x}) for x in elements)
    return _CountedSet(t.substitute(unknown_size(count), new), tuple(has), tuple(new.values()))


def _difference_law(a: _CountedSet, b: _CountedSet, x: Term, y: Term) -> Term:
    only_a = [t.and_(in_a, t.not_(in_b)) for in_a, in_b in zip(a.has, b.has, strict=True)]
    at_most = t.forall((x,), t.not_(only_a[0])), t.forall((x, y), t.implies(t.and_(*only_a), t.eq(x, y)))
    at_least = t.TRUE, t.exists((x,), t.and_(b.has[0], t.not_(a.has[0])))
    cases = (
        t.implies(t.and_(at_most[i], at_least[j]), t.le(a.size, t.arithmetic("add", b.size, t.integer(i - j))))
        for i, j in product((0, 1), repeat=2)
    )
    return t.renumber_bound_variables(t.forall((*a.parameters, *b.parameters), t.and_(*cases)))
