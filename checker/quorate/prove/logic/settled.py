"""Which clauses may be assumed to show that a clause is defined, without a circular argument."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BuiltIn
from quorate.prove.logic.terms import Choice, Term


def usable_from(clauses: Sequence[tuple[str, Term]], premises: Mapping[str, Sequence[str]]) -> Iterator[int]:
    """For each clause, given with its property: the position of the first clause whose definedness may rest on it.

    A formula that is not settled assumes that its clause is defined, so only later clauses can use it. A derived
    property has `premises`, and assumes all that they do.
    """
    own = [0 if _is_settled(formula) else position + 1 for position, (_, formula) in enumerate(clauses)]
    last: dict[str, int] = {}
    for (name, _), position in zip(clauses, own, strict=True):
        last[name] = max(position, last.get(name, 0))

    @cache
    def inherited(name: str) -> int:
        return max((max(last.get(each, 0), inherited(each)) for each in premises.get(name, ())), default=0)

    return (max(position, inherited(name)) for (name, _), position in zip(clauses, own, strict=True))


def _is_settled(formula: Term) -> bool:
    """Whether the formula has a fixed meaning even where its clause is undefined.

    A formula with a greatest or least element implies that the element exists. The elements beyond the ends of an order
    depend on how the solver represents orders. Other undefined values, such as the value in `none`, are arbitrary but
    fixed.
    """
    return not any(
        isinstance(x.name, Choice) or (isinstance(x.name, BuiltIn) and x.name.kind in ("next", "previous"))
        for x in t.subterms(formula)
    )
