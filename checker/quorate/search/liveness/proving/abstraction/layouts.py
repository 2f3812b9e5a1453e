"""The numbers of an abstract state: it keeps their order on each line, and their differences below a precision.

A *line* has the places whose numbers steps copy to each other or compare. They are learnt on the way, and so is whether
a line needs its distance from 0. Any choice is sound, since a zone answers all that a layout has forgotten both ways.
"""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from quorate.interpret.domains import Value
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape, with_exact_numbers
from quorate.search.liveness.proving.abstraction.zones import ZERO, AbstractionChanged, Cases, Point, Unsupported, Zone
from quorate.support.work import Meter

type OnLine = tuple[int, Point]

_AHEAD = 12  # the gap on a line with a clock, where deadlines are a few ticks ahead

VARIABLES = object()
"""The name of the shapes that have the variables of a state."""


class Region(NamedTuple):
    """The numbers from one point to another, or without an end."""

    least: Point
    greatest: Point | None


@dataclass
class Lines:
    """The line of each place, and the lines that keep their distance from 0."""

    _of: dict[Hashable, int] = field(default_factory=dict)
    from_zero: set[int] = field(default_factory=set)

    def line_of(self, place: Hashable) -> int:
        return self._of.setdefault(place, len(self._of))

    def relate(self, one: int, other: int) -> None:
        """Raise AbstractionChanged unless two lines are the same. A negative one is that of 0."""
        one, other = sorted((one, other))
        if one == other or (one < 0 and other in self.from_zero):
            return
        if one >= 0:
            self._of = {place: one if line == other else line for place, line in self._of.items()}
        if one < 0 or other in self.from_zero:
            self.from_zero.add(other if one < 0 else one)
        raise AbstractionChanged


class Precision(NamedTuple):
    """How much a layout keeps. A difference of `gap` also stands for all greater ones.

    `clocks` has the positions of variables. A number at least a `gap` below one of them is *stale*: it keeps no more.
    """

    gap: int
    clocks: frozenset[int] = frozenset()


class _OrderedUnknown(NamedTuple):
    """An unknown with its least distance from the one before it on its line, or from 0."""

    line: int
    distance: int
    is_exact: bool


class _StaleUnknown(NamedTuple):
    line: int
    greatest: Point


class Layout:
    """The zone of an abstract state. It has the numbers of each line in ascending order, then the stale ones."""

    def __init__(
        self, ordered: Sequence[_OrderedUnknown], stale: Sequence[_StaleUnknown], gap: int, from_zero: Collection[int]
    ) -> None:
        self.zone = Zone()
        self._gap = gap
        self._from_zero = from_zero
        self._points = defaultdict[int, list[Point]](list)
        self._regions: dict[int, list[Region]] = {}
        for line, distance, is_exact in ordered:
            least = (self._points[line] or [ZERO])[-1].plus(distance)
            self.zone, new = self.zone.add_unknown(line, least, least if is_exact else None)
            self._points[line].append(new)
        for line, greatest in stale:
            self.zone, _ = self.zone.add_unknown(line, ZERO, greatest)

    def regions(self, line: int) -> list[Region]:
        """Return the regions of a line: its ordered numbers, those less than a gap above one, and what lies between."""
        if line not in self._regions:
            self._regions[line] = [*self._list_regions(line)]
        return self._regions[line]

    def _list_regions(self, line: int) -> Iterator[Region]:
        least = ZERO
        for point in [ZERO] * (line in self._from_zero) + self._points[line]:
            for _ in range(self._gap - 1):
                if least != ZERO and self.zone.max_difference(least, point) < 0:
                    yield Region(least, least)
                    least = least.plus(1)
            if self.zone.max_difference(point, least) > 0:
                yield Region(least, point.plus(-1))
            if self.zone.max_difference(point, least) >= 0:
                yield Region(point, point)
            least = point.plus(1)
        yield Region(least, None)


class Move:
    """One case of the layout after a step. `points` has, for each of its unknowns, the same number in `zone`."""

    def __init__(self, zone: Zone, layout: Layout, points: Sequence[Point], holes: Sequence[Point]) -> None:
        self.zone = zone
        self.layout = layout
        self._points = points
        self._holes = tuple(holes)
        self._regions: dict[int, list[tuple[Region, Point, Point | None]]] = {}

    def rename_items(self, items: Iterable[Item]) -> Iterator[Item]:
        """Yield the items for which the move was made, with the points of its layout in their holes."""
        start = 0
        for item in items:
            end = start + len(item.points)
            yield Item(item.shape, self._holes[start:end]) if item.points else item
            start = end

    def point_before(self, point: Point) -> Point:
        """Return the point of `zone` that corresponds to a point of the layout."""
        return self._points[point.unknown].plus(point.offset) if point.offset else self._points[point.unknown]

    def regions(self, line: int, old: Region) -> list[Region]:
        """Return the regions of the layout that can have a number of a region in `zone`."""
        if line not in self._regions:
            self._regions[line] = [
                (new, self.point_before(new.least), new.greatest and self.point_before(new.greatest))
                for new in self.layout.regions(line)
            ]
        distance, (least, greatest) = self.zone.max_difference, old
        return [
            new
            for new, start, end in self._regions[line]
            if (end is None or distance(end, least) >= 0 <= distance(end, start))
            and (greatest is None or distance(greatest, start) >= 0 <= distance(greatest, least))
        ]


class Layouts:
    """The shapes and layouts of one graph."""

    def __init__(self, lines: Lines, precision: Precision, meter: Meter) -> None:
        self._lines, self._precision = lines, precision
        self.cases = Cases(meter, lines.relate)
        self._shapes: dict[tuple[Hashable, Value], Shape] = {}
        self._layouts: dict[Hashable, Layout] = {}
        self._moves: dict[Hashable, list[Move]] = {}
        self.forgot_gaps = self.forgot_stale = False

    def shape(self, name: Hashable, value: Value) -> Shape:
        """Return the shape of a value with holes.

        The places of the `VARIABLES` have the same lines in all their shapes.
        """
        try:
            shape = self._shapes.get((name, value))
        except Unsupported:
            shape = self._shapes.get((name, value := with_exact_numbers(value)))
        if shape is None:
            shape = self._shapes[name, value] = Shape(name, value, len(self._shapes))
            owner = name if name is VARIABLES else (name, value)
            shape.lines = tuple(self._lines.line_of((owner, place)) for place in shape.places)
            if name is VARIABLES:
                shape.clocks = tuple(i for i, place in enumerate(shape.places) if place[0] in self._precision.clocks)
        return shape

    def relate_copied_lines(self, zone: Zone, item: Item) -> None:
        """Learn that the holes of an item get these points."""
        for line, point in zip(item.shape.lines, item.points, strict=True):
            if point.unknown:
                self._lines.relate(line, zone.lines[point.unknown])

    def moves(self, zone: Zone, items: Sequence[Item]) -> list[Move]:
        """Return a move for each case of a state with these items, of which the first has the variables."""
        key = zone, items[0].shape.clocks, *[(item.shape.lines, item.points) for item in items if item.points]
        if (moves := self._moves.get(key)) is None:
            for item in items:
                self.relate_copied_lines(zone, item)
            holes = [hole for item in items for hole in zip(item.shape.lines, item.points, strict=True)]
            cases = self.cases.run_all_cases(
                zone, lambda: self._build_move(holes, [holes[i] for i in items[0].shape.clocks])
            )
            moves = self._moves[key] = [move for _, move in cases]
        return moves

    def _build_move(self, holes: Sequence[OnLine], clocks: Sequence[OnLine]) -> Move:
        cases, gap = self.cases, self._precision.gap
        cases.meter.spend(5 * len(holes))
        newest = dict(self._sorted(clocks))
        is_stale = [line in newest and cases.is_at_most(point.plus(gap), newest[line]) for line, point in holes]
        ordered = list[_OrderedUnknown]()
        points = [ZERO]
        renamed = {}
        for line, point in self._sorted(hole for hole, stale in zip(holes, is_stale, strict=True) if not stale):
            is_first = not ordered or ordered[-1].line != line
            distance, is_exact = 0, False
            if not is_first or line in self._lines.from_zero:
                last = ZERO if is_first else points[-1]
                most = _AHEAD if line in newest and not is_first else gap
                distance = next((i for i in range(most) if cases.is_at_most(point, last.plus(i))), most)
                is_exact = distance < most
                self.forgot_gaps |= not is_exact
            if distance or is_first:
                ordered.append(_OrderedUnknown(line, distance, is_exact))
                points.append(point)
            renamed[line, point] = Point(len(ordered))
        stale, new = list[_StaleUnknown](), []
        for (line, point), is_old in zip(holes, is_stale, strict=True):
            if is_old:
                stale.append(_StaleUnknown(line, renamed[line, newest[line]].plus(-gap)))
                points.append(point)
            new.append(Point(len(points) - 1) if is_old else renamed[line, point])
        self.forgot_stale |= bool(stale)
        if (key := (*ordered, *stale)) not in self._layouts:
            cases.meter.spend(len(points) ** 3 // 10)
            self._layouts[key] = Layout(ordered, stale, gap, self._lines.from_zero)
        return Move(cases.zone, self._layouts[key], points, new)

    def _sorted(self, numbers: Iterable[OnLine]) -> list[OnLine]:
        return sorted(
            dict.fromkeys(numbers), key=lambda line_and_point: (line_and_point[0], self.cases.number(line_and_point[1]))
        )
