"""Which clauses imply others, judged without a solver by the states that violate them.

The states are sampled ones with random changes. A wrong guess only drops a candidate, or keeps a needless one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

from quorate.infer.clauses.conjectures import Conjecture

EVIDENCE = 6
"""Nothing is concluded about a clause that fewer states violate."""

STRONGER = 6
"""A clause replaces a weaker one if it costs at most this much more."""

Violations = Callable[[Conjecture], int]
"""A bit for each state in which a clause is false."""


def strongest(costs: Mapping[Conjecture, int], violations: Violations) -> dict[Conjecture, int]:
    """The clauses that no other one of about their cost implies, the cheapest first, each with its cost.

    A clause takes over the cost of those that it replaces.
    """
    kept: dict[Conjecture, int] = {}
    for clause in sorted(costs, key=costs.__getitem__):
        own = violations(clause)
        if not any(_is_within(own, violations(other)) for other in kept):
            weaker = [k for k in kept if costs[clause] <= costs[k] + STRONGER and _is_within(violations(k), own)]
            kept[clause] = min((costs[clause], *map(kept.pop, weaker)))
    return dict(sorted(kept.items(), key=lambda pair: pair[1]))


def independent(clauses: Iterable[Conjecture], violations: Violations) -> list[Conjecture]:
    """The clauses that do not follow from those before them."""
    kept, covered = [], 0
    for clause in clauses:
        if not _is_within(violations(clause), covered):
            kept.append(clause)
            covered |= violations(clause)
    return kept


def is_among(clause: Conjecture, others: Iterable[Conjecture], violations: Violations) -> bool:
    """Whether the clause is equivalent to one of the others."""
    own = violations(clause)
    return any(other == clause or (own.bit_count() >= EVIDENCE and violations(other) == own) for other in others)


def _is_within(part: int, whole: int) -> bool:
    return not part & ~whole and part.bit_count() >= EVIDENCE
