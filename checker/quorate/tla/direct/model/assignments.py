"""Guesses the part of a state that has the most values. The guess changes only how much memory a state needs."""

from collections import Counter
from collections.abc import Sequence
from functools import cache

from quorate.tla.direct.model.graph import STATEMENTS, Code, Node, registers_in


def count_assignments(step: Node) -> Counter[int]:
    """Return how often a statement assigns each variable, by its number. Calls of recursions do not count."""

    @cache
    def count(n: Node) -> Counter[int]:
        if n.code in (Code.ASSIGN, Code.ASSIGN_ANY):
            return Counter([n.parts[0].detail])
        total = Counter[int]()
        for part in n.parts:
            total.update(count(part) if part.code in STATEMENTS else ())
        return total

    return count(step)


def find_busiest(parts: Sequence[Node], assignments: Counter[int]) -> int:
    """Return the position of the first part that reads the variable with the most assignments, or 0."""

    def most_assignments(position: int) -> int:
        return max((assignments[number] for _, number in registers_in(parts[position].reads)), default=0)

    return max(range(len(parts)), key=most_assignments, default=0)
