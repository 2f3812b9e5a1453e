"""The numbers of an abstract state: it keeps their order on each line, and their differences below a precision.

A *line* has the places whose numbers steps copy to each other or compare. They are learnt on the way, and so is whether
a line needs its distance from 0. Any choice is sound, since a zone answers all that a layout has forgotten both ways.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple, TypeAlias

from quorate.interpret.domains import Value
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape, exact
from quorate.search.liveness.proving.abstraction.zones import ZERO, Cases, Point, Refined, Unsupported, Zone
from quorate.support.work import Meter

OnLine: TypeAlias = tuple[int, Point]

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

    def of(self, place: Hashable) -> int:
        return self._of.setdefault(place, len(self._of))

    def relate(self, one: int, other: int) -> None:
        """Raise Refined unless two lines are the same. A negative one is that of 0."""
        one, other = sorted((one, other))
        if one == other or (one < 0 and other in self.from_zero):
            return
        if one >= 0:
            self._of = {place: one if line == other else line for place, line in self._of.items()}
        if one < 0 or other in self.from_zero:
            self.from_zero.add(other if one < 0 else one)
        raise Refined


class Precision(NamedTuple):
    """A difference of `gap` also stands for all greater ones.

    `clocks` has the positions of variables. A number at least a `gap` below one of them is *stale*: it keeps no more.
    """

    gap: int
    clocks: frozenset[int] = frozenset()


class _Ordered(NamedTuple):
    """An unknown with its least distance from the one before it on its line, or from 0."""

    line: int
    distance: int
    is_exact: bool


class _Stale(NamedTuple):
    line: int
    greatest: Point


class Layout:
    """The zone of an abstract state. It has the numbers of each line in ascending order, then the stale ones."""

    def __init__(
        self, ordered: Sequence[_Ordered], stale: Sequence[_Stale], gap: int, from_zero: Collection[int]
    ) -> None:
        self.zone, self._gap, self._from_zero = Zone(), gap, from_zero
        self._points = defaultdict[int, list[Point]](list)
        self._regions: dict[int, list[Region]] = {}
        for line, distance, is_exact in ordered:
            least = (self._points[line] or [ZERO])[-1].plus(distance)
            self.zone, new = self.zone.with_unknown(line, least, least if is_exact else None)
            self._points[line].append(new)
        for line, greatest in stale:
            self.zone, _ = self.zone.with_unknown(line, ZERO, greatest)

    def regions(self, line: int) -> list[Region]:
        """The ordered numbers of a line, those less than a gap above one, and what lies around these."""
        if line not in self._regions:
            self._regions[line] = [*self._listed(line)]
        return self._regions[line]

    def _listed(self, line: int) -> Iterator[Region]:
        least = ZERO
        for point in [ZERO] * (line in self._from_zero) + self._points[line]:
            for _ in range(self._gap - 1):
                if least != ZERO and self.zone.greatest(least, point) < 0:
                    yield Region(least, least)
                    least = least.plus(1)
            if self.zone.greatest(point, least) > 0:
                yield Region(least, point.plus(-1))
            if self.zone.greatest(point, least) >= 0:
                yield Region(point, point)
            least = point.plus(1)
        yield Region(least, None)


class Move:
    """One case of the layout after a step. `points` has, for each of its unknowns, the same number in `zone`."""

    def __init__(self, zone: Zone, layout: Layout, points: Sequence[Point], holes: Sequence[Point]) -> None:
        self.zone, self.layout, self._points, self._holes = zone, layout, points, tuple(holes)
        self._regions: dict[int, list[tuple[Region, Point, Point | None]]] = {}

    def renamed(self, items: Iterable[Item]) -> Iterator[Item]:
        """The items for which the move was made, in its layout."""
        start = 0
        for item in items:
            end = start + len(item.points)
            yield Item(item.shape, self._holes[start:end]) if item.points else item
            start = end

    def before(self, point: Point) -> Point:
        """The point of `zone` for one of the layout."""
        return self._points[point.unknown].plus(point.offset) if point.offset else self._points[point.unknown]

    def regions(self, line: int, old: Region) -> list[Region]:
        """The regions of the layout that can have a number of a region in `zone`."""
        if line not in self._regions:
            self._regions[line] = [
                (new, self.before(new.least), new.greatest and self.before(new.greatest))
                for new in self.layout.regions(line)
            ]
        distance, (least, greatest) = self.zone.greatest, old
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
        """The shape of a value with holes. The places of the `VARIABLES` have the same lines in all their shapes."""
        try:
            found = self._shapes.get((name, value))
        except Unsupported:
            found = self._shapes.get((name, value := exact(value)))
        if found is None:
            found = self._shapes[name, value] = Shape(name, value, len(self._shapes))
            owner = name if name is VARIABLES else (name, value)
            found.lines = tuple(self._lines.of((owner, each)) for each in found.places)
            if name is VARIABLES:
                found.clocks = tuple(i for i, each in enumerate(found.places) if each[0] in self._precision.clocks)
        return found

    def copied(self, zone: Zone, item: Item) -> None:
        """Learn that the holes of an item get these points."""
        for line, point in zip(item.shape.lines, item.points, strict=True):
            if point.unknown:
                self._lines.relate(line, zone.lines[point.unknown])

    def moves(self, zone: Zone, items: Sequence[Item]) -> list[Move]:
        """The cases for a state with these items, of which the first has the variables."""
        key = zone, items[0].shape.clocks, *[(each.shape.lines, each.points) for each in items if each.points]
        if (found := self._moves.get(key)) is None:
            for item in items:
                self.copied(zone, item)
            holes = [each for item in items for each in zip(item.shape.lines, item.points, strict=True)]
            cases = self.cases.of(zone, lambda: self._move(holes, [holes[i] for i in items[0].shape.clocks]))
            found = self._moves[key] = [move for _, move in cases]
        return found

    def _move(self, holes: Sequence[OnLine], clocks: Sequence[OnLine]) -> Move:
        cases, gap = self.cases, self._precision.gap
        cases.meter.spend(5 * len(holes))
        newest = dict(self._sorted(clocks))
        is_stale = [line in newest and cases.at_most(point.plus(gap), newest[line]) for line, point in holes]
        ordered, points, renamed = list[_Ordered](), [ZERO], {}
        for line, point in self._sorted(each for each, stale in zip(holes, is_stale, strict=True) if not stale):
            is_first = not ordered or ordered[-1].line != line
            distance, is_exact = 0, False
            if not is_first or line in self._lines.from_zero:
                last = ZERO if is_first else points[-1]
                most = _AHEAD if line in newest and not is_first else gap
                distance = next((i for i in range(most) if cases.at_most(point, last.plus(i))), most)
                is_exact = distance < most
                self.forgot_gaps |= not is_exact
            if distance or is_first:
                ordered.append(_Ordered(line, distance, is_exact))
                points.append(point)
            renamed[line, point] = Point(len(ordered))
        stale, new = list[_Stale](), []
        for (line, point), is_old in zip(holes, is_stale, strict=True):
            if is_old:
                stale.append(_Stale(line, renamed[line, newest[line]].plus(-gap)))
                points.append(point)
            new.append(Point(len(points) - 1) if is_old else renamed[line, point])
        self.forgot_stale |= bool(stale)
        if (key := (*ordered, *stale)) not in self._layouts:
            cases.meter.spend(len(points) ** 3 // 10)
            self._layouts[key] = Layout(ordered, stale, gap, self._lines.from_zero)
        return Move(cases.zone, self._layouts[key], points, new)

    def _sorted(self, numbers: Iterable[OnLine]) -> list[OnLine]:
        return sorted(dict.fromkeys(numbers), key=lambda each: (each[0], self.cases.number(each[1])))
