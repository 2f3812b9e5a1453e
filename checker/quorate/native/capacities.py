"""The capacities of lists for the first program, and for the next one after a list was full.

They are a guess from a probe, or from the states so far. A wrong guess costs only another start, because a full list
ends any search. Stored states cannot move to the next program: their hashes and canonical forms depend on the layout.
"""

from collections.abc import Iterator, Mapping
from dataclasses import field

from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.probes import probe_steps
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.compiler.state_packing import Layout, TooLong, encode
from quorate.native.kernels import FIRST_CAPACITY, MAX_CAPACITY, TooManyItems
from quorate.support.frozen import frozen

_RESERVE = 4  # a list gets a capacity of this many times its items
_PROBE_STEPS, _PROBE_WORK = 24, 150_000  # a search that ends with a violation seldom gets deeper


@frozen
class Capacities:
    """The lists of the variables in `shorter` have their own capacity. All others, also computed ones, have `most`."""

    most: int = FIRST_CAPACITY
    shorter: Mapping[str, int] = field(default_factory=dict)

    def grow_after_overflow(self, layout: Layout, used: int) -> Capacities:
        """The next capacities. `used` has each bit that is set in some packed state. Raises TooManyItems.

        If no list was more than half full, the cause is unknown, and all lists get the same capacity.
        """
        lengths = {f.name: found for f in layout.fields if (found := [*_list_lengths(f.shape, used >> f.at)])}
        now = {name: self.shorter.get(name, self.most) for name in lengths}
        crowded = {now[name] for name in lengths if 2 * max(lengths[name]) > now[name]}
        wanted = {name: _capacity_with_reserve(each) for name, each in lengths.items()}
        if self.most < MAX_CAPACITY and (self.most in crowded or not self.shorter):
            most = 2 * self.most
        elif self.shorter:
            most, wanted = self.most, {name: max(now[name], wanted[name]) for name in lengths}
        else:
            raise TooManyItems
        is_explained = any(capacity < most for capacity in crowded)
        return Capacities(most, {name: own for name, own in wanted.items() if is_explained and own < most})


def probe_capacities(interpreter: Interpreter) -> Capacities:
    """The first capacities. A breadth-first search fills a list only late, so a greedy run tries this beforehand."""
    fields = encoding_of(interpreter.instance, FIRST_CAPACITY).layout.fields
    lists = {i: f for i, f in enumerate(fields) if sh.with_capacity(f.shape, MAX_CAPACITY) != f.shape}
    full: set[str] = set()

    def score(state: State) -> int:
        items = 0
        for i, each in lists.items():
            try:
                items += max(_list_lengths(each.shape, encode(each.shape, state[i])), default=0)
            except TooLong:
                full.add(each.name)
        return items

    for step in probe_steps(interpreter, _PROBE_STEPS, _PROBE_WORK, score) if lists else ():
        if full or step.run:
            break
    others = {each.name: FIRST_CAPACITY for each in lists.values() if each.name not in full}
    return Capacities(2 * FIRST_CAPACITY, others) if full else Capacities()


def _capacity_with_reserve(lengths: list[int]) -> int:
    """A power of two for the lists of one variable. Together they can hold at least `FIRST_CAPACITY` items."""
    items = max(_RESERVE * max(1, *lengths), FIRST_CAPACITY // len(lengths))
    return 1 << (items - 1).bit_length()


def _list_lengths(shape: sh.Shape, used: int) -> Iterator[int]:
    """About the greatest length of each list that `shapes.with_capacity` changes."""
    match shape:
        case sh.Mapping(key, value) if sh.is_wide(value):
            for i in range(sh.size(key)):
                yield from _list_lengths(value, used >> i * sh.bits(value))
        case sh.Collection(_, int()) | sh.Multiset() | sh.Queue():
            items, length = divmod(used & (1 << sh.bits(shape)) - 1, 1 << sh.length_bits(shape))
            last = -(-items.bit_length() // max(1, sh.bits(shape.item)))
            yield max(last, 1 << length.bit_length() >> 1)  # the code of an item can be zero
        case _:
            pass
