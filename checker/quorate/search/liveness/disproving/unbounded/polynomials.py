"""Integers for the interpreter that are polynomials in unknown natural numbers.

An operation has one result for all values of the unknowns, or raises DependsOnUnknowns.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator
from fractions import Fraction
from math import ceil, inf
from typing import NoReturn

from quorate.interpret.domains import Value
from quorate.support.work import Meter

type _Term = tuple[tuple[int, ...], Fraction]
"""The sorted numbers of the unknowns that are multiplied, and the coefficient."""


class DependsOnUnknowns(Exception):
    """The result of an operation may depend on the unknowns."""


class Unknowns:
    """The unknowns of one computation. Those with the numbers from 0 on grow without end; the others round quotients.

    A hash table takes a polynomial to differ from each plain integer, without comparing them. So the computation must
    pass all of its values to `record_value`, and is right only if it `keeps_apart` the two kinds.
    """

    def __init__(self, meter: Meter) -> None:
        self.meter = meter
        self.least_hashed, self._greatest_plain = inf, -inf
        self._roundings: dict[Hashable, int] = {}

    def polynomial_for(self, number: int) -> Polynomial:
        return Polynomial(self, {(number,): Fraction(1)})

    def rounding_unknown(self, division: Hashable) -> Polynomial:
        """Return the unknown for a division, which is the same each time."""
        return self.polynomial_for(self._roundings.setdefault(division, -1 - len(self._roundings)))

    def record_value(self, value: Value) -> Value:
        """Record the greatest plain integer in a value, for `keeps_apart`, and return the value."""
        self._greatest_plain = max([self._greatest_plain, *(leaf for leaf in leaves(value) if isinstance(leaf, int))])
        return value

    @property
    def keeps_apart(self) -> bool:
        return self._greatest_plain < self.least_hashed


def leaves(value: Value) -> Iterator[Value]:
    """Yield the parts of a value that are not collections."""
    if isinstance(value, tuple | frozenset):
        for part in value:
            yield from leaves(part)
    else:
        yield value


class Polynomial:
    """An integer that depends on an unknown. Its coefficients are fractions only after a division."""

    def __init__(self, unknowns: Unknowns, terms: dict[tuple[int, ...], Fraction]) -> None:
        self._unknowns, self._terms = unknowns, terms

    def _sum_of_terms(self, terms: Iterable[_Term]) -> Integer:
        sums = defaultdict[tuple[int, ...], Fraction](Fraction)
        for factors, coefficient in terms:
            self._unknowns.meter.spend(10 + len(factors))
            sums[factors] += coefficient
        nonzero = {factors: coefficient for factors, coefficient in sums.items() if coefficient}
        return Polynomial(self._unknowns, nonzero) if any(nonzero) else int(sums[()])

    @staticmethod
    def _terms_of(number: Integer) -> Iterable[_Term]:
        return number._terms.items() if isinstance(number, Polynomial) else [((), Fraction(number))]

    @staticmethod
    def _lower_bound(number: Integer) -> float:
        terms = dict(Polynomial._terms_of(number))
        return (
            ceil(terms.get((), 0))
            if all(coefficient > 0 for factors, coefficient in terms.items() if factors)
            else -inf
        )

    def __add__(self, other: Integer) -> Integer:
        return self._sum_of_terms([*self._terms.items(), *self._terms_of(other)])

    def __mul__(self, other: Integer) -> Integer:
        return self._sum_of_terms(
            (tuple(sorted(a + b)), x * y) for a, x in self._terms.items() for b, y in self._terms_of(other)
        )

    def __sub__(self, other: Integer) -> Integer:
        return self + other * -1

    def __rsub__(self, other: int) -> Integer:
        return self * -1 + other

    def __divmod__(self, divisor: Integer) -> tuple[Integer, Integer]:
        if isinstance(divisor, Polynomial):
            raise DependsOnUnknowns
        rest: Integer
        if all(coefficient % divisor == 0 for factors, coefficient in self._terms.items() if factors):
            rest = int(self._terms.get((), 0)) % divisor
        else:
            rest = divisor - 1 - self._unknowns.rounding_unknown((frozenset(self._terms.items()), divisor))
        return self._sum_of_terms(
            (factors, coefficient / divisor) for factors, coefficient in self._terms_of(self - rest)
        ), rest

    def __ge__(self, other: Integer | float) -> bool:
        if isinstance(other, float):  # the end of a type without a bound, or the key of `none`
            return other == -inf
        if self._lower_bound(self - other) >= 0:
            return True
        if self._lower_bound(other - self) > 0:
            return False
        raise DependsOnUnknowns

    def __gt__(self, other: Integer | float) -> bool:
        return self >= other + 1

    def __le__(self, other: Integer | float) -> bool:
        return not self > other

    def __lt__(self, other: Integer | float) -> bool:
        return not self >= other

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Polynomial | int) and self >= other and self <= other

    def __hash__(self) -> int:
        """Return the same hash for all polynomials, so that a table compares them. Each must grow without end."""
        if self._lower_bound(self) == -inf or not any(factors and min(factors) >= 0 for factors in self._terms):
            raise DependsOnUnknowns
        self._unknowns.least_hashed = min(self._unknowns.least_hashed, self._lower_bound(self))
        return -1 << 40

    def bit_length(self) -> int:
        """Return the bit length of the largest numerator, by which the interpreter refuses huge products."""
        return max(coefficient.numerator.bit_length() for coefficient in self._terms.values())

    def _refuse(self, *_: object) -> NoReturn:
        raise DependsOnUnknowns

    __radd__, __rmul__ = __add__, __mul__
    __index__ = __bool__ = __rdivmod__ = _refuse


type Integer = Polynomial | int
