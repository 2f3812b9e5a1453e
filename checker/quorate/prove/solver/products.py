"""Products and divisions of unknown numbers as uninterpreted functions, with linear laws.

Solvers are slow and erratic on nonlinear arithmetic. But a spec mostly multiplies or divides by one constant, such as
the length of a ring buffer, and its proof only needs to know how the multiples of that constant are spaced.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache, partial
from typing import Literal, NamedTuple

from quorate.prove.counting.sums import distinct_totals
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import is_constant, with_axioms
from quorate.prove.logic.symbols import Auxiliary, LogicVariable
from quorate.prove.logic.terms import Term

_KINDS: Mapping[t.Op, Literal["product", "quotient", "remainder"]] = {
    "mul": "product",
    "div": "quotient",
    "mod": "remainder",
}
_ZERO, _ONE = t.integer(0), t.integer(1)

_plus = partial(t.arithmetic, "add")


class ProductLaw(NamedTuple):
    """A formula that is true for all integers, and the terms for which a solver needs it."""

    variables: tuple[Term, ...]
    body: Term
    trigger: tuple[Term, ...]


def needs_product_laws(formulas: Sequence[Term], constants: frozenset[str]) -> bool:
    """Whether the formulas multiply or divide a number that varies, and have no sum, which needs other laws."""
    return any(_has_products(each, constants) for each in formulas) and all(
        x.op != "sum" for x in distinct_totals(formulas)
    )


@lru_cache(maxsize=1024)
def _has_products(formula: Term, constants: frozenset[str]) -> bool:
    return any(_is_nonlinear(x) and not is_constant(constants, x) for x in t.subterms(with_axioms(formula)))


def _is_nonlinear(x: Term) -> bool:
    return x.op in _KINDS and all(a.op != "int" for a in (x.args if x.op == "mul" else x.args[1:]))


def linearize(formula: Term) -> Term:
    """The formula with the functions in place of the operations. A constant factor comes second, like a divisor."""
    made: dict[Term, Term] = {}

    def walk(x: Term) -> Term:
        if x not in made:
            args = tuple(map(walk, x.args))
            if x.op == "mul" and _is_nonlinear(x) and args[1].args and not (args[0].args or args[0].free):
                args = args[::-1]
            made[x] = t.app(Auxiliary(_KINDS[x.op], t.INT), args, t.INT) if _is_nonlinear(x) else t.rebuild(x, args)
        return made[x]

    return walk(formula)


def product_laws() -> Iterator[ProductLaw]:
    """The laws with the real operations, for `linearize`."""
    a, b, d = (t.var(LogicVariable("a", i), t.INT) for i in range(3))
    quotient, remainder = t.arithmetic("div", a, d), t.arithmetic("mod", a, d)

    def times(factor: Term) -> Term:
        return t.arithmetic("mul", factor, d)

    def spaced(low: Term, high: Term, of_low: Term, of_high: Term) -> Term:
        following, of_following = _plus(low, _ONE), _plus(of_low, d)
        is_far = t.and_(t.le(_ZERO, d), t.lt(following, high))
        is_next = t.implies(t.eq(high, following), t.eq(of_high, of_following))
        return t.and_(is_next, t.implies(is_far, t.le(_plus(of_following, d), of_high)))

    whole = t.and_(t.eq(a, _plus(times(quotient), remainder)), t.le(_ZERO, remainder), t.lt(remainder, d))
    yield from (ProductLaw((a, d), t.implies(t.lt(_ZERO, d), whole), (each,)) for each in (quotient, remainder))
    yield ProductLaw((a, b, d), spaced(a, b, times(a), times(b)), (times(a), times(b)))
    at_zero = t.implies(t.eq(a, _ZERO), t.eq(times(a), _ZERO))
    near_zero = spaced(_ZERO, a, _ZERO, times(a)), spaced(a, _ZERO, times(a), _ZERO)
    grows = t.implies(t.and_(t.lt(_ZERO, d), t.le(_ZERO, a)), t.le(a, times(a)))
    yield ProductLaw((a, d), t.and_(at_zero, *near_zero, grows), (times(a),))
