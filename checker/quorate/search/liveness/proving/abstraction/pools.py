"""Pools: the messages that may be in transit besides the tracked ones, as sets of bits."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Iterator
from itertools import product
from typing import NamedTuple

from quorate.search.liveness.proving.abstraction.layouts import Move, Region
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape
from quorate.search.liveness.proving.abstraction.zones import Zone
from quorate.support.work import Meter


class Pooled(NamedTuple):
    """The messages of a shape whose numbers are in these regions."""

    shape: Shape
    regions: tuple[Region, ...]

    @staticmethod
    def of(message: Item) -> Pooled:
        return Pooled(message.shape, tuple(Region(each, each) for each in message.points))

    def after(self, move: Move) -> Iterator[Pooled]:
        """The same messages in the regions of the next layout, with others."""
        return (Pooled(self.shape, each) for each in product(*map(move.regions, self.shape.lines, self.regions)))

    def any_one(self, zone: Zone) -> tuple[Zone, Item]:
        """One of these messages, with the zone that has its numbers."""
        points = []
        for line, (least, greatest) in zip(self.shape.lines, self.regions, strict=True):
            zone, point = (zone, least) if least == greatest else zone.with_unknown(line, least, greatest)
            points.append(point)
        return zone, Item(self.shape, tuple(points))


class Pools:
    """Gives out the bits. `drained` has those of some kinds."""

    def __init__(self, drained: Collection[Hashable], meter: Meter) -> None:
        self._kinds, self._meter, self.drained = drained, meter, 0
        self._bits: dict[Pooled, int] = {}
        self._messages: dict[int, Pooled] = {}
        self._after: dict[tuple[Move, int], int] = {}

    def of(self, messages: Iterable[Pooled]) -> int:
        pool = 0
        for each in messages:
            self._meter.spend(1 + len(self._bits) // 500)
            if each not in self._bits:
                bit = self._bits[each] = 1 << len(self._bits)
                self._messages[bit] = each
                self.drained |= bit * (each.shape.name in self._kinds)
            pool |= self._bits[each]
        return pool

    def parts(self, pool: int) -> Iterator[tuple[int, Pooled]]:
        """The bits of a pool, with their messages."""
        while pool:
            yield (bit := pool & -pool), self._messages[bit]
            pool ^= bit

    def after(self, move: Move, pool: int) -> int:
        """The pool in the next layout."""
        if (found := self._after.get((move, pool))) is None:
            self._meter.spend(pool.bit_count())
            found = 0
            for bit, messages in self.parts(pool):
                found |= self.of(messages.after(move)) if bit == pool else self.after(move, bit)
            self._after[move, pool] = found
        return found
