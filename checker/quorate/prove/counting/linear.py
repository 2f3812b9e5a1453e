"""Integer terms as sums with literal factors."""

from collections.abc import Iterable, Mapping, Sequence

from quorate.prove.logic import terms as t
from quorate.prove.logic.terms import Term

type LinearSum = Mapping[Term, int]
"""The factor of each summand, which is never zero. The literal part is the factor of `ONE`."""

ONE = t.integer(1)
_ARITHMETIC = ("add", "sub", "mul", "div", "mod")


def linear_combination(*parts: tuple[int, LinearSum]) -> LinearSum:
    """The sum of the parts, each multiplied by its factor."""
    found: dict[Term, int] = {}
    for factor, part in parts:
        for x, own in part.items():
            found[x] = found.get(x, 0) + factor * own
    return {x: factor for x, factor in found.items() if factor}


def to_linear_sum(x: Term) -> LinearSum:
    match x.op:
        case "int":
            return linear_combination((x.number, {ONE: 1}))
        case "add" | "sub":
            return linear_combination(
                (1, to_linear_sum(x.args[0])), (1 if x.op == "add" else -1, to_linear_sum(x.args[1]))
            )
        case "mul":
            for a, b in (x.args, reversed(x.args)):
                if (factor := literal_value(to_linear_sum(a))) is not None:
                    return linear_combination((factor, to_linear_sum(b)))
    return {x: 1}


def literal_value(total: LinearSum) -> int | None:
    """The value of a sum that has no unknown summand."""
    return total.get(ONE, 0) if total.keys() <= {ONE} else None


def inequality_slack(low: Term, high: Term) -> LinearSum:
    """A sum that is at least zero exactly if `low <= high`. A division by a literal is multiplied out if possible."""
    found = linear_combination((1, to_linear_sum(high)), (-1, to_linear_sum(low)))
    for x, factor in found.items():
        if x.op == "div" and abs(factor) == 1 and x.args[1].op == "int" and (divisor := x.args[1].number) > 0:
            rest, rounding = linear_combination((1, found), (-factor, {x: 1})), 0 if factor > 0 else divisor - 1
            return linear_combination((divisor, rest), (factor, to_linear_sum(x.args[0])), (rounding, {ONE: 1}))
    return found


def sum_to_term(summands: Iterable[tuple[Term, int]]) -> Term:
    return balanced_sum([x if factor == 1 else t.arithmetic("mul", t.integer(factor), x) for x, factor in summands])


def balanced_sum(items: Sequence[Term]) -> Term:
    """The sum as a balanced tree, because there may be hundreds of items."""
    if len(items) < 2:
        return items[0] if items else t.integer(0)
    return t.arithmetic("add", balanced_sum(items[: len(items) // 2]), balanced_sum(items[len(items) // 2 :]))


def arithmetic_operands(x: Term) -> Iterable[Term]:
    """The terms from which arithmetic operations compute `x`."""
    return (y for a in x.args for y in arithmetic_operands(a)) if x.op in _ARITHMETIC else (x,)


def replace_operand(x: Term, old: Term, new: Term) -> Term:
    """`x` with one of its `arithmetic_operands` replaced."""
    if x.op in _ARITHMETIC:
        return t.rebuild(x, tuple(replace_operand(a, old, new) for a in x.args))
    return new if x == old else x
