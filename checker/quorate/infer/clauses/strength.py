"""Which clauses imply others, judged without a solver by the states that violate them.

The states are sampled ones with random changes. A wrong guess only drops a candidate, or keeps a needless one.
"""

from collections.abc import Callable, Iterable, Mapping

MIN_VIOLATIONS = 6
"""The search draws no conclusion about a clause that fewer states violate."""

STRONGER_COST = 6
"""A clause replaces a weaker one if it costs at most this much more."""


def strongest_clauses[T](
    costs: Mapping[T, int], violations: Callable[[T], int], length: Callable[[T], int]
) -> dict[T, int]:
    """The clauses that no other one of about their cost implies, the cheapest first, each with its cost.

    `violations` has a bit for each state in which a clause is false.
    Of equivalent clauses, the shortest stays. A clause takes over the cost of those that it replaces.
    """
    kept: dict[T, int] = {}
    for clause in sorted(costs, key=costs.__getitem__):
        own = violations(clause)
        stronger = [other for other in kept if _is_significant_subset(own, violations(other))]
        if all(violations(other) == own and length(clause) < length(other) for other in stronger):
            weaker = [
                k
                for k in kept
                if _is_significant_subset(violations(k), own)
                and (k in stronger or costs[clause] <= costs[k] + STRONGER_COST)
            ]
            kept[clause] = min((costs[clause], *map(kept.pop, weaker)))
    return dict(sorted(kept.items(), key=lambda pair: pair[1]))


def significant_violations(violations: Iterable[int]) -> set[int]:
    """The violations that are so many that another clause with the same ones counts as equivalent."""
    return {each for each in violations if each.bit_count() >= MIN_VIOLATIONS}


def _is_significant_subset(part: int, whole: int) -> bool:
    return not part & ~whole and part.bit_count() >= MIN_VIOLATIONS
