"""Which clauses imply others, judged without a solver by the states that violate them.

The states are sampled ones with random changes. A wrong guess only drops a candidate, or keeps a needless one.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping

from quorate.infer.clauses.conjectures import Conjecture
from quorate.language.traverse import subterms

LEAST_VIOLATIONS = 6
"""The search draws no conclusion about a clause that fewer states violate."""

STRONGER_COST = 6
"""A clause replaces a weaker one if it costs at most this much more."""

Violations = Callable[[Conjecture], int]
"""A bit for each state in which a clause is false."""


def strongest(costs: Mapping[Conjecture, int], violations: Violations) -> dict[Conjecture, int]:
    """The clauses that no other one of about their cost implies, the cheapest first, each with its cost.

    Of equivalent clauses, the shortest stays. A clause takes over the cost of those that it replaces.
    """
    kept: dict[Conjecture, int] = {}
    for clause in sorted(costs, key=costs.__getitem__):
        own = violations(clause)
        stronger = [other for other in kept if _is_within(own, violations(other))]
        if all(violations(other) == own and _length(clause) < _length(other) for other in stronger):
            weaker = [
                k
                for k in kept
                if _is_within(violations(k), own) and (k in stronger or costs[clause] <= costs[k] + STRONGER_COST)
            ]
            kept[clause] = min((costs[clause], *map(kept.pop, weaker)))
    return dict(sorted(kept.items(), key=lambda pair: pair[1]))


def is_among(clause: Conjecture, others: Collection[Conjecture], violations: Violations) -> bool:
    """Whether the clause is equivalent to one of the others."""
    own = violations(clause)
    return clause in others or (own.bit_count() >= LEAST_VIOLATIONS and own in map(violations, others))


def _length(clause: Conjecture) -> int:
    return sum(1 for _ in subterms(clause.formula))


def _is_within(part: int, whole: int) -> bool:
    return not part & ~whole and part.bit_count() >= LEAST_VIOLATIONS
