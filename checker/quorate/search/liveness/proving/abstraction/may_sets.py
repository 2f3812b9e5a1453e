"""May-sets: the messages that may be in transit besides the tracked ones, as sets of bits."""

from collections.abc import Collection, Hashable, Iterable, Iterator
from itertools import product
from typing import NamedTuple

from quorate.search.liveness.proving.abstraction.layouts import Move, Region
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape
from quorate.search.liveness.proving.abstraction.zones import Zone
from quorate.support.work import Meter


class MessageRange(NamedTuple):
    """The messages of a shape whose numbers are in these regions."""

    shape: Shape
    regions: tuple[Region, ...]

    @staticmethod
    def from_message(message: Item) -> MessageRange:
        return MessageRange(message.shape, tuple(Region(point, point) for point in message.points))

    def after_move(self, move: Move) -> Iterator[MessageRange]:
        """Yield the ranges in the next layout that cover these messages. They can contain others too."""
        return (
            MessageRange(self.shape, regions) for regions in product(*map(move.regions, self.shape.lines, self.regions))
        )

    def representative(self, zone: Zone) -> tuple[Zone, Item]:
        """Return one of these messages, with the zone that has its numbers."""
        points = []
        for line, (least, greatest) in zip(self.shape.lines, self.regions, strict=True):
            zone, point = (zone, least) if least == greatest else zone.add_unknown(line, least, greatest)
            points.append(point)
        return zone, Item(self.shape, tuple(points))


class MaySets:
    """Represents may-sets as integers, with a bit for each range of messages.

    `drained` has the bits of the kinds that the constructor is given.
    """

    def __init__(self, drained: Collection[Hashable], meter: Meter) -> None:
        self._kinds, self._meter, self.drained = drained, meter, 0
        self._bits: dict[MessageRange, int] = {}
        self._messages: dict[int, MessageRange] = {}
        self._after: dict[tuple[Move, int], int] = {}

    def bits_for(self, messages: Iterable[MessageRange]) -> int:
        bits = 0
        for message_range in messages:
            self._meter.spend(1 + len(self._bits) // 500)
            if message_range not in self._bits:
                bit = self._bits[message_range] = 1 << len(self._bits)
                self._messages[bit] = message_range
                self.drained |= bit * (message_range.shape.name in self._kinds)
            bits |= self._bits[message_range]
        return bits

    def split_bits(self, bits: int) -> Iterator[tuple[int, MessageRange]]:
        """Yield the bits of a may-set, with their messages."""
        while bits:
            yield (bit := bits & -bits), self._messages[bit]
            bits ^= bit

    def after_move(self, move: Move, bits: int) -> int:
        """Return the may-set in the next layout."""
        if (moved := self._after.get((move, bits))) is None:
            self._meter.spend(bits.bit_count())
            moved = 0
            for bit, messages in self.split_bits(bits):
                moved |= self.bits_for(messages.after_move(move)) if bit == bits else self.after_move(move, bit)
            self._after[move, bits] = moved
        return moved
