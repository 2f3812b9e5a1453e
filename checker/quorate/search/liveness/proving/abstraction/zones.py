"""Unknown natural numbers with bounds on their differences, and the cases of a computation with them."""

from collections.abc import Callable, Hashable
from itertools import count
from math import inf
from typing import Any, NamedTuple, NoReturn

from quorate.source import Span
from quorate.support.work import Meter


class Unsupported(Exception):
    """The abstraction does not have a construct of the spec. An operation on values does not know which one it is."""

    def __init__(self, construct: str = "", span: Span | None = None) -> None:
        super().__init__()
        self.construct = construct if span is None else f"{construct} ({span.source.name}:{span.line})"

    def with_default(self, construct: str, span: Span) -> Unsupported:
        """Return this error if it names its construct, and otherwise one for the given construct around it."""
        return self if self.construct else Unsupported(construct, span.as_written)


class AbstractionChanged(Exception):
    """The abstraction has changed, so its graph must be built again."""


class Point(NamedTuple):
    """One of the unknowns of a zone, plus an offset. The unknown 0 is the number 0."""

    unknown: int
    offset: int = 0

    def plus(self, offset: int) -> Point:
        return Point(self.unknown, self.offset + offset)


ZERO = Point(0)


class Zone:
    """A closed difference-bound matrix: `matrix[a][b]` is the greatest value of a - b. It never changes.

    `lines` has a label for each unknown, which means nothing here.
    """

    def __init__(self, most: tuple[tuple[float, ...], ...] = ((0,),), lines: tuple[int, ...] = (-1,)) -> None:
        self.matrix, self.lines = most, lines
        self._derived: dict[object, Zone] = {}

    def max_difference(self, a: Point, b: Point) -> float:
        """Return the greatest value of a - b."""
        return self.matrix[a.unknown][b.unknown] + a.offset - b.offset

    def is_exact(self, a: Point, b: Point) -> bool:
        """Return whether a - b has only one value."""
        return self.matrix[a.unknown][b.unknown] == -self.matrix[b.unknown][a.unknown]

    def assume_at_most(self, a: Point, b: Point) -> Zone:
        """Return the part of the zone with a <= b, which must not be empty."""
        if (zone := self._derived.get((a, b))) is None:
            assert self.max_difference(b, a) >= 0
            onwards = [b.offset - a.offset + bound for bound in self.matrix[b.unknown]]
            matrix = tuple(
                tuple([min(old, row[a.unknown] + new) for old, new in zip(row, onwards, strict=True)])
                for row in self.matrix
            )
            zone = self._derived[a, b] = Zone(matrix, self.lines)
        return zone

    def add_unknown(self, line: int, least: Point = ZERO, greatest: Point | None = None) -> tuple[Zone, Point]:
        """Return the zone with one more unknown between these points, and that unknown."""
        if line not in self._derived:
            matrix = (*((*row, row[0]) for row in self.matrix), (*[inf] * len(self.matrix), 0))
            self._derived[line] = Zone(matrix, (*self.lines, line))
        new = Point(len(self.matrix))
        above = self._derived[line].assume_at_most(least, new)
        return above if greatest is None else above.assume_at_most(new, greatest), new


class Cases:
    """Runs a function once for each sequence of answers to the questions that a zone leaves open.

    `doubted` gets the lines of two unknowns before their comparison splits a case.
    """

    def __init__(self, meter: Meter, doubted: Callable[[int, int], None]) -> None:
        self.zone = Zone()
        self.meter = meter
        self._on_split = doubted
        self._given: list[bool] = []
        self._answers: list[bool] = []
        self.guesses: dict[Hashable, Any] = {}  # what the current case has chosen for other unknown values

    def run_all_cases[T](self, zone: Zone, function: Callable[[], T]) -> list[tuple[Zone, T]]:
        """Run a function in each case, and return each result with its part of the zone.

        The function must not call this method.
        """
        results = []
        todo = list[tuple[list[bool], int]]([([], -1)])
        while todo:
            self.meter.spend(10)
            answers, changed = todo.pop()
            self._given = [*answers[:changed], False] if answers else []
            self.zone, self._answers, self.guesses = zone, [], {}
            result = function()
            results.append((self.zone, result))
            todo += ((self._answers, i) for i in range(len(self._given), len(self._answers)))
        return results

    def split_case(self) -> bool:
        """Split the current case in two: return True in one of them, and False in the other."""
        self.meter.spend(5)
        asked = len(self._answers)
        self._answers.append(answer := asked >= len(self._given) or self._given[asked])
        return answer

    def is_at_most(self, a: Point, b: Point) -> bool:
        """Return whether a <= b in the current case, which is split if its zone leaves that open."""
        zone = self.zone
        self.meter.spend(1)
        if zone.max_difference(a, b) <= 0:
            return True
        if zone.max_difference(b, a) < 0:
            return False
        self._on_split(zone.lines[a.unknown], zone.lines[b.unknown])
        answer = self.split_case()
        self.zone = zone.assume_at_most(a, b) if answer else zone.assume_at_most(b.plus(1), a)
        return answer

    def number(self, point: Point) -> Number | int:
        """Return the value of a point for the interpreter."""
        return self.sum([point.unknown], [0], point.offset)

    def sum(self, added: list[int], subtracted: list[int], offset: int) -> Number | int:
        """Return the sum of unknowns and an offset.

        At most one of each sign may be left after known differences cancel.
        """
        matrix, left = self.zone.matrix, []
        for a in added:
            if (
                b := next(
                    (candidate for candidate in subtracted if matrix[a][candidate] == -matrix[candidate][a]), None
                )
            ) is None:
                left.append(a)
            else:
                offset += int(matrix[a][b])
                subtracted.remove(b)
        if len(left) > 1:
            raise Unsupported
        return Number(self, Point(left[0], offset), subtracted[0]) if left else offset


def refuse(*_: object) -> NoReturn:
    raise Unsupported


class Opaque:
    """A value for the interpreter that raises Unsupported for each operator which its class does not define."""

    __slots__ = ()

    def __init_subclass__(cls) -> None:
        binary = "add", "sub", "mul", "divmod", "and", "or", "xor"
        others = "lt le gt ge neg hash bool index iter len contains getitem"
        for name in (*binary, *(f"r{operator}" for operator in binary), *others.split()):
            if vars(cls).get(f"__{name}__") is None:
                setattr(cls, f"__{name}__", refuse)


class Number(Opaque):
    """The value `point - minus` in the current case."""

    __slots__ = ("_cases", "minus", "point")

    def __init__(self, cases: Cases, point: Point, minus: int) -> None:
        self._cases, self.point, self.minus = cases, point, minus

    def __add__(self, other: Number | int) -> Number | int:
        if not isinstance(other, Number):
            return Number(self._cases, self.point.plus(other), self.minus)
        offset = self.point.offset + other.point.offset
        return self._cases.sum([self.point.unknown, other.point.unknown], [self.minus, other.minus], offset)

    def __neg__(self) -> Number:
        return Number(self._cases, Point(self.minus, -self.point.offset), self.point.unknown)

    def __sub__(self, other: Number | int) -> Number | int:
        return self + -other

    def __rsub__(self, other: int) -> Number | int:
        return -self + other

    def __le__(self, other: Number | float) -> bool:
        if isinstance(other, Number):
            if self.minus == other.minus:
                return self._cases.is_at_most(self.point, other.point)
            return self - other <= 0
        return other == inf or (other != -inf and self._cases.is_at_most(self.point, Point(self.minus, int(other))))

    def __lt__(self, other: Number | float) -> bool:
        return self + 1 <= other

    def __gt__(self, other: Number | float) -> bool:
        return not self <= other

    def __ge__(self, other: Number | float) -> bool:
        return not self < other

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Number | int | float) and self <= other and self >= other

    def __index__(self) -> int:
        """Return the exact value, if there are finitely many cases."""
        zone, minus = self._cases.zone, Point(self.minus)
        least = -zone.max_difference(minus, self.point)
        greatest = zone.max_difference(self.point, minus)
        return refuse() if greatest - least == inf else next(i for i in count(int(least)) if self <= i)

    __radd__ = __add__


def point_of(value: Number | int) -> Point:
    """Return the point for the value of a counter, which must not be negative."""
    if value < 0 or (isinstance(value, Number) and value.minus):
        raise Unsupported
    return value.point if isinstance(value, Number) else Point(0, value)
