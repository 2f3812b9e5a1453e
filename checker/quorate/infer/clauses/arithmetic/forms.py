"""Linear forms: sums of terms, each with the sign 1 or -1."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import combinations_with_replacement

from quorate.infer.clauses.derivation.terms import Term

type Form = tuple[tuple[int, Term], ...]


def forms_of(terms: Iterable[Term], *lengths: int) -> Iterator[Form]:
    signed = [(sign, term) for term in terms for sign in (1, -1)]
    found = (each for length in lengths for each in combinations_with_replacement(signed, length))
    return (each for each in found if not any((-sign, term) in each for sign, term in each))


def negate_form(form: Form) -> Form:
    return tuple((-sign, term) for sign, term in form)


def sort_form(form: Iterable[tuple[int, Term]]) -> Form:
    return tuple(sorted(form, key=lambda part: part[1].rank))


def reduce_by_basis(form: Form, basis: Sequence[dict[Term, int]]) -> dict[Term, int]:
    """The factors of a form after Gaussian elimination. There are none if it is a combination of the basis."""
    rest = {x: sum(sign for sign, y in form if y is x) for _, x in form}
    for row in basis:
        pivot = next(iter(row))
        factors = ((x, rest.get(x, 0) * row[pivot] - row.get(x, 0) * rest.get(pivot, 0)) for x in rest | row)
        rest = {x: factor for x, factor in factors if factor}
    return rest
