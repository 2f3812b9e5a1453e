"""The law of the first and the last position: if a position satisfies a condition, then so does the first that does.

A premise such as "if no earlier position has the same item as `i`, then …" is useful only for a first position, and
first-order logic does not imply that there is one. So the premise gets the law `c(i) => c(min j where c(j))`, in which
`c(j)` is what it says of the earlier position `j`. The axiom of `min` adds that no position before it satisfies `c`.

The law is true for every condition, and for all values of its other variables, if each non-empty set of solutions has
a least one. This holds in a finite order, and for integers that `c` itself limits from below. Other conditions get no
law. The last position needs an upper limit in the same way. The form of a premise only chooses among true laws.

The law is left out if `c(i)` has a quantifier, as in "a member of the quorum has voted in ballot `i`". It would have
witnesses whose instances give further witnesses, and these crowd out the instances that a proof needs.
"""

from collections.abc import Iterable, Iterator
from functools import cache
from typing import Literal

from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.regions import finite_sort
from quorate.prove.counting.thresholds import free_variables
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import make_choice, may_be_unbounded
from quorate.prove.logic.normal_forms import negation_normal_form
from quorate.prove.logic.symbols import Vocabulary
from quorate.prove.logic.terms import Rank, Term
from quorate.prove.planning.assumptions import Assumption, LawKind


class PositionLaws:
    """Finds the laws that the formulas of one plan call for."""

    def __init__(self, vocabulary: Vocabulary) -> None:
        self._vocabulary = vocabulary
        self._laws_in = cache(self._find_laws)

    def laws_for(self, assumed: Iterable[Term]) -> tuple[Assumption, ...]:
        """The laws for a query that assumes these formulas."""
        laws = dict.fromkeys(law for f in assumed if f.quantified for law in self._laws_in(f, True, frozenset()))
        return tuple(Assumption(f"extreme position {i}", law, law=LawKind.BASIC) for i, law in enumerate(laws, 1))

    def _find_laws(self, formula: Term, holds: bool, universal: frozenset[Term]) -> tuple[Term, ...]:
        """The laws for the parts that claim a position before or after one of the `universal` variables."""
        if formula.op in ("not", "and", "or", "iff"):
            signs = (True, False) if formula.op == "iff" else (holds != (formula.op == "not"),)
            parts = (x for x in formula.args if x.quantified)
            return tuple(law for x in parts for sign in signs for law in self._laws_in(x, sign, universal))
        if formula.op not in ("forall", "exists"):
            return ()
        if (formula.op == "forall") == holds:
            return self._laws_in(formula.args[0], holds, universal.union(formula.bound))
        own = self._laws_of_claim(formula, holds, universal) if len(formula.bound) == 1 else ()
        return *own, *self._laws_in(formula.args[0], holds, universal)

    def _laws_of_claim(self, claim: Term, holds: bool, universal: frozenset[Term]) -> Iterator[Term]:
        """The law for `exists j: j < i and c(j)`, or the same with `>`."""
        (j,) = claim.bound
        positions = [i for i in universal if i.sort == j.sort and i.name in claim.free]
        if not positions or not (j.sort == t.INT or finite_sort(claim.bound, self._vocabulary)) or has_count(claim):
            return
        parts = t.conjuncts(negation_normal_form(claim.args[0], holds))
        sides = {comparison: (i, side) for i in positions for comparison, side in _strict_comparisons(j, i)}
        for comparison in (x for x in parts if x in sides):
            (i, side), condition = sides[comparison], t.and_(*(x for x in parts if x is not comparison))
            if (start := t.substitute(condition, {j.name: i})).quantified:
                continue
            extreme = make_choice((j,), condition, Rank(side, t.TRUE, j))
            if not may_be_unbounded(extreme.selection):
                law = t.implies(start, t.substitute(condition, {j.name: extreme.values[0]}))
                yield from [t.renumber_bound_variables(t.forall(free_variables(law), law))] * (law is not t.TRUE)


def _strict_comparisons(j: Term, i: Term) -> Iterator[tuple[Term, Literal["min", "max"]]]:
    """The ways to write `j < i`, each with `min`, and `j > i`, each with `max`."""
    yield t.lt(j, i), "min"
    yield t.lt(i, j), "max"
    if j.sort == t.INT:
        yield t.le(j, t.arithmetic("sub", i, t.integer(1))), "min"
        yield t.le(t.arithmetic("add", i, t.integer(1)), j), "max"
