"""Abstract states: states with the same one are alike, apart from a shift of orders and from old messages.

Abstract states only guide the search. No verdict of a violation depends on them.
"""

from bisect import bisect_left
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from typing import NamedTuple

from quorate.search.liveness.disproving.unbounded.facts import Element, Placement, StatePart

type Ranks = tuple[tuple[int, int], ...]


class AbstractState(NamedTuple):
    """A state up to a shift of orders. Its `pattern` has its facts, with ranks in place of elements.

    `marks` are the elements by which the ranks are counted, for each order: those in variables, and the greatest one.
    `extent` has the distances between them, and last the number of messages in transit.
    """

    pattern: Hashable
    marks: tuple[tuple[int, ...], ...]
    extent: tuple[int, ...]

    def ranks(self, elements: Iterable[Element]) -> Ranks:
        """Return the order and rank of each element: odd if it is a mark, or else the even number of its gap."""
        return tuple((order, _rank(self.marks[order], position)) for order, position in elements)

    def has_mark_moved(self, order: int, rank: int, after: AbstractState) -> bool:
        """Return whether the mark with this rank, or the greatest one below it, is another element afterwards."""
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
        self.held = {element for fact in facts if fact.placement is Placement.HELD for element in fact.elements}
        self.elements = {element for fact in facts for element in fact.elements}
        self.messages = sum(fact.number for fact in facts)
        self._ranked: dict[tuple[int, ...], Hashable] = {}

    def ranked_pattern(self, rank: Callable[[Element], int]) -> Hashable:
        """Return this variable's part of the pattern, with ranks in place of elements."""
        key = tuple(map(rank, self.elements))
        if key not in self._ranked:
            self._ranked[key] = frozenset(
                (shape, tuple(map(rank, elements)), min(number, 2 + self._detail))
                for shape, elements, placement, number in self._facts
                if self._detail or placement is not Placement.STORED or any(map(rank, elements))
            )
        return self._ranked[key]


def abstract_state(
    variables: Sequence[VariableFacts],
    fixed: frozenset[Element],
    seen: Sequence[int],
    moduli: Sequence[int],
    detail: int,
) -> AbstractState:
    """Return the abstract state for the facts of some variables. `fixed` are marks in each state.

    For each order, the pattern also records the distances between marks that are less than `seen`, and the remainders
    of the marks by the `moduli`. If `detail` is above 0, it includes the values below all marks, and distinguishes more
    distances and copies.
    """
    held = fixed.union(*[variable.held for variable in variables])
    every = held.union(*[variable.elements for variable in variables])
    marks = tuple(_order_marks(order, held, every) for order in range(len(seen)))
    rank = {(order, position): _rank(marks[order], position) for order, position in every}.__getitem__
    gaps = [[b - a for a, b in zip((0, *order_marks), order_marks, strict=False)] for order_marks in marks]
    caps = [distance + detail * (distance > 1) for distance in seen]
    near = (tuple(min(gap, cap) for gap in order_gaps) for order_gaps, cap in zip(gaps, caps, strict=True))
    extent = (*(gap for order_gaps in gaps for gap in order_gaps), sum(variable.messages for variable in variables))
    remainders = (at % by for order_marks, by in zip(marks, moduli, strict=True) if by > 1 for at in order_marks)
    return AbstractState(
        (*(variable.ranked_pattern(rank) for variable in variables), *near, *remainders), marks, extent
    )


def _order_marks(order: int, held: Collection[Element], every: Collection[Element]) -> tuple[int, ...]:
    """Return the marks of an order in ascending order: its `held` elements, and the greatest one."""
    top = [position for of, position in every if of == order]
    return tuple(sorted({position for of, position in held if of == order}.union([max(top)] if top else [])))


def _rank(marks: Sequence[int], position: int) -> int:
    below = bisect_left(marks, position)
    return 2 * below + (below < len(marks) and marks[below] == position)
