"""Outlines of states: states with the same outline are alike, apart from a shift of orders and from old messages.

Outlines only guide the search. No verdict of a violation depends on them.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from typing import NamedTuple, TypeAlias

from quorate.search.liveness.disproving.endless.facts import Element, Kept, StatePart

Ranks: TypeAlias = tuple[tuple[int, int], ...]


class StateOutline(NamedTuple):
    """The `pattern` of a state has its facts, with ranks in place of elements.

    `marks` are the elements by which the ranks are counted, for each order: those in variables, and the greatest one.
    `extent` has the distances between them, and last the number of messages in transit.
    """

    pattern: Hashable
    marks: tuple[tuple[int, ...], ...]
    extent: tuple[int, ...]

    def ranks(self, elements: Iterable[Element]) -> Ranks:
        """For each element its order, and an odd number if it is a mark, or else the even number of its gap."""
        return tuple((order, _rank(self.marks[order], position)) for order, position in elements)

    def moves(self, order: int, rank: int, after: StateOutline) -> bool:
        """Whether the mark with this rank, or the greatest one below it, is another element afterwards."""
        count = (rank + 1) // 2
        return self.marks[order][:count][-1:] != after.marks[order][:count][-1:]

    @property
    def tops(self) -> tuple[int, ...]:
        """The greatest element of each order that the state mentions, or -1."""
        return tuple(marks[-1] if marks else -1 for marks in self.marks)


class VariableFacts:
    """The facts of one value of a variable. A step changes few variables, so many states share them."""

    def __init__(self, facts: Sequence[StatePart], detail: int) -> None:
        self._facts, self._detail = facts, detail
        self.held = {element for fact in facts if fact.kept is Kept.HELD for element in fact.elements}
        self.elements = {element for fact in facts for element in fact.elements}
        self.messages = sum(fact.number for fact in facts)
        self._ranked: dict[tuple[int, ...], Hashable] = {}

    def ranked(self, rank: Callable[[Element], int]) -> Hashable:
        """Its part of the pattern."""
        key = tuple(map(rank, self.elements))
        if key not in self._ranked:
            self._ranked[key] = frozenset(
                (shape, tuple(map(rank, elements)), min(number, 2 + self._detail))
                for shape, elements, kept, number in self._facts
                if self._detail or kept is not Kept.STORED or any(map(rank, elements))
            )
        return self._ranked[key]


def outline(
    variables: Sequence[VariableFacts],
    fixed: frozenset[Element],
    seen: Sequence[int],
    moduli: Sequence[int],
    detail: int,
) -> StateOutline:
    """The outline of a state. `fixed` are marks in each state. For each order, the pattern also records the
    distances between marks that are less than `seen`, and the remainders of the marks by the `moduli`.

    If `detail` is above 0, it includes the values below all marks, and distinguishes more distances and copies.
    """
    held = fixed.union(*[each.held for each in variables])
    every = held.union(*[each.elements for each in variables])
    marks = tuple(_marks(order, held, every) for order in range(len(seen)))
    rank = {(order, position): _rank(marks[order], position) for order, position in every}.__getitem__
    gaps = [[b - a for a, b in zip((0, *each), each, strict=False)] for each in marks]
    caps = [distance + detail * (distance > 1) for distance in seen]
    near = (tuple(min(gap, cap) for gap in each) for each, cap in zip(gaps, caps, strict=True))
    extent = (*(gap for each in gaps for gap in each), sum(each.messages for each in variables))
    remainders = (at % by for each, by in zip(marks, moduli, strict=True) if by > 1 for at in each)
    return StateOutline((*(each.ranked(rank) for each in variables), *near, *remainders), marks, extent)


def _marks(order: int, held: Collection[Element], every: Collection[Element]) -> tuple[int, ...]:
    top = [position for of, position in every if of == order]
    return tuple(sorted({position for of, position in held if of == order}.union([max(top)] if top else [])))


def _rank(marks: Sequence[int], position: int) -> int:
    below = bisect_left(marks, position)
    return 2 * below + (below < len(marks) and marks[below] == position)
