"""Folded orders: one element of the instance represents a whole range of numbers that a trace does not mention.

So the size of an instance does not depend on how large terms and indices are. A map has one value for such a range. The
parts of this value that differ within the range are `UnknownValue`. A step can copy them. If its result depends on one,
or if it needs a single number from the range, it raises `UndecidedStep`. `foldable` says for which specs this is exact.
"""

from bisect import bisect_left
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import Final, NoReturn

from quorate.interpret.display import Opaque
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import MAX_ELEMENTS
from quorate.source import Source, Span
from quorate.support.frozen import frozen
from quorate.verdict import show

UNBOUNDED_END: Final = 1 << 80
"""The end of the last range of a folded order."""

_NOWHERE = Span(Source("the trace", ""), 1, 1, 1, 1)


class UndecidedStep(EvaluationError):
    """A step depends on something that the instance does not have. `order`: unfolding more of this order can help."""

    def __init__(self, order: str | None) -> None:
        message = "a step reads an entry from before the `base` of the trace, or one that has left the `--window`"
        if order is not None:
            message = f"a step needs elements of {order} that are far from those in the trace"
        super().__init__("Q1022", message, _NOWHERE)
        self.order = order


class UnknownValue(Opaque):
    """The values of a map, or of a field of its records, at the keys of a range of `order`.

    `items` has the values at the last keys, as far as they are remembered. `whole`: it has those at all keys, of which
    the last one precedes `end`. `some`: no value is `none`.
    """

    def __init__(
        self, order: str, items: tuple[Value, ...] = (), end: int = 0, whole: bool = False, some: bool = False
    ) -> None:
        self.order, self.items, self.end, self.whole, self.some = order, items, end, whole, some

    def __eq__(self, other: object) -> bool:
        if other is None and self.some:
            return False
        if other is self:
            return True
        if isinstance(other, UnknownValue) and self.whole and other.whole and vars(self) == vars(other):
            return True
        self.raise_undecided()

    def __hash__(self) -> int:
        return id(self)

    def raise_undecided(self, *_: object) -> NoReturn:
        raise UndecidedStep(self.order if self.whole else None)

    __lt__ = __le__ = __gt__ = __ge__ = __bool__ = __index__ = __len__ = __iter__ = __contains__ = __getitem__ = (
        raise_undecided
    )
    __add__ = __radd__ = __sub__ = __rsub__ = __mul__ = __rmul__ = __or__ = __ror__ = __and__ = __rand__ = (
        raise_undecided
    )


def require_known(value: Value) -> Value:
    """The value itself. Raises UndecidedStep if a part of it is unknown."""
    if isinstance(value, UnknownValue):
        value.raise_undecided()
    if isinstance(value, tuple | frozenset):
        for part in value:
            require_known(part)
    return value


def surely_equal(one: Value, other: Value) -> bool:
    """Whether two values are known to be equal."""
    try:
        return bool(one == other)
    except UndecidedStep:
        return False


@frozen
class FoldedOrder:
    """The elements of an order: element `i` represents the numbers from `bounds[i]` up to the next bound.

    `greatest` is the greatest number that the events or the state contain.
    """

    order: str
    bounds: tuple[int, ...]
    greatest: int

    @staticmethod
    def from_numbers(order: str, numbers: Iterable[int], margin: int, single: Iterable[int]) -> FoldedOrder | None:
        """The axis with an element for each of `single`, and for each number within `margin` of zero or `numbers`.

        The result is None if it would have too many elements.
        """
        bounds, end = {UNBOUNDED_END}, 0
        for number in (named := sorted({0, *numbers})):
            bounds.update(range(max(end, number - margin), end := number + margin + 2))
            if len(bounds) > MAX_ELEMENTS:
                return None
        for number in single:
            bounds.update((number, number + 1))
        return FoldedOrder(order, tuple(sorted(bounds)), named[-1]) if len(bounds) <= MAX_ELEMENTS else None

    def __len__(self) -> int:
        return len(self.bounds) - 1

    @cached_property
    def elements(self) -> Mapping[int, int]:
        """The element of each number that is not folded."""
        return {low: i for i, low in enumerate(self.bounds[:-1]) if self.bounds[i + 1] == low + 1}

    def element_from(self, bound: int) -> int:
        """The first element that begins at this number or later."""
        return bisect_left(self.bounds, bound)

    def require_single(self, element: int) -> int:
        """The element itself. Raises UndecidedStep if it represents several numbers."""
        if self.bounds[element + 1] != self.bounds[element] + 1:
            raise UndecidedStep(self.order)
        return element

    def labels(self, number: type[int] = int) -> list[int | str]:
        """The elements as reports show them: `7`, `8..99` or `100..`."""
        return [
            number(low) if end == low + 1 else f"{show(number(low))}..{show(number(end - 1)) * (end != UNBOUNDED_END)}"
            for low, end in zip(self.bounds, self.bounds[1:], strict=False)
        ]
