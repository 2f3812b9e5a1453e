"""Outlines of states: states with the same outline are alike, apart from a shift of orders and from old messages.

Outlines only guide the search. No verdict of a violation depends on them.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection, Hashable, Iterable, Sequence
from typing import NamedTuple

from quorate.explore.liveness.endless.facts import Element, Kept, StatePart


class StateOutline(NamedTuple):
    """The `pattern` of a state has its facts, with ranks in place of elements.

    `marks` are the elements by which the ranks are counted, for each order: those in variables, and the greatest one.
    `extent` has the distances between them, and last the number of messages in transit. `omitted` is what the
    pattern would have in addition with more detail.
    """

    pattern: Hashable
    marks: tuple[tuple[int, ...], ...]
    extent: tuple[int, ...]
    omitted: Hashable

    def ranks(self, elements: Iterable[Element]) -> tuple[int, ...]:
        """For each element, an odd number if it is a mark, and otherwise the even number of the gap that it is in."""
        return tuple(_rank(self.marks[order], position) for order, position in elements)

    def moves(self, order: int, rank: int, after: StateOutline) -> bool:
        """Whether the mark with this rank, or the greatest one below it, is another element afterwards."""
        count = (rank + 1) // 2
        return self.marks[order][:count][-1:] != after.marks[order][:count][-1:]

    def is_old(self, elements: Iterable[Element]) -> bool:
        """Whether one of the elements is below a mark, and no variable has it any more."""
        return any(p not in self.marks[order] and p < self.tops[order] for order, p in elements)

    @property
    def tops(self) -> tuple[int, ...]:
        """The greatest element of each order that the state mentions, or -1."""
        return tuple(marks[-1] if marks else -1 for marks in self.marks)


def outline(facts: Sequence[StatePart], fixed: Iterable[Element], stepped: Sequence[bool], detail: int) -> StateOutline:
    """The outline of a state. `fixed` are marks in each state. For the orders that are `stepped`, the pattern also
    records which marks are neighbours.

    If `detail` is above 0, it includes the values below all marks, and distinguishes more distances and copies.
    """
    held = {*fixed, *(element for fact in facts if fact.kept is Kept.HELD for element in fact.elements)}
    every = held.union(*(fact.elements for fact in facts))
    marks = tuple(_marks(order, held, every) for order in range(len(stepped)))
    rank = {(order, position): _rank(marks[order], position) for order, position in every}.__getitem__
    pattern, omitted, most = set(), set(), 2 + detail
    for shape, elements, kept, number in facts:
        ranks = tuple(map(rank, elements))
        if detail or kept is not Kept.STORED or any(ranks):
            pattern.add((shape, ranks, min(number, most)))
        else:
            omitted.add(shape)
    gaps = [[b - a for a, b in zip((0, *each), each, strict=False)] for each in marks]
    near = (tuple(min(gap, most if exact else 1) for gap in each) for each, exact in zip(gaps, stepped, strict=True))
    waiting = sum(fact.number for fact in facts)
    extent = (*(gap for each in gaps for gap in each), waiting)
    far = (tuple(gap > most for gap in each) for each, exact in zip(gaps, stepped, strict=True) if exact)
    copies = any(fact.number > most for fact in facts)
    return StateOutline((frozenset(pattern), tuple(near)), marks, extent, hash((frozenset(omitted), copies, *far)))


def _marks(order: int, held: Collection[Element], every: Collection[Element]) -> tuple[int, ...]:
    top = [position for of, position in every if of == order]
    return tuple(sorted({position for of, position in held if of == order}.union([max(top)] if top else [])))


def _rank(marks: Sequence[int], position: int) -> int:
    below = bisect_left(marks, position)
    return 2 * below + (below < len(marks) and marks[below] == position)
