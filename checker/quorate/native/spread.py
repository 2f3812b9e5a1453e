"""`search.reporting.spread` for the packed states of a compiled search, which spread.h counts."""

import ctypes
from collections.abc import Iterable

from quorate.language import ir
from quorate.native.compiler.shapes import bits
from quorate.native.compiler.state_packing import Field, Layout
from quorate.native.library import Search
from quorate.search.reporting.spread import sorted_spread, variable_groups
from quorate.support.budget import Stopwatch
from quorate.verdict.coverage import Spread, VariableSpread

MAX_SECONDS = 3.0
_AT_ONCE = 1 << 16  # states
_NOISE = 0.02  # three standard deviations of an estimate


class _Sketch(ctypes.Structure):
    _fields_ = (("count", ctypes.c_uint64), ("level", ctypes.c_uint64), ("slots", ctypes.c_uint64 * (1 << 16)))


def measure_spread(spec: ir.Spec, layout: Layout, search: Search) -> Spread | None:
    """The spread of as many states of a search that has ended as can be read in `MAX_SECONDS`."""
    parts = variable_groups(spec)
    groups = [layout.fields, *(tuple(layout.fields[i] for i in part) for part in parts.values())]
    masks = [mask_of(group).to_bytes(8 * layout.state_words, "little") for group in groups]
    try:
        sketches = (_Sketch * (1 + 2 * len(parts)))()
    except MemoryError:
        return None
    clock, stored, done = Stopwatch(), search.counts().states, 0
    while done < stored and (not done or clock.seconds < MAX_SECONDS):
        first, done = done, min(stored, done + _AT_ONCE)
        search.add_to_sketches(range(first, done), masks, ctypes.addressof(sketches))

    def distinct(sketch: _Sketch) -> int:
        """An estimate that is near the number of all states is that number, so that chance does not decide a rank."""
        count: int = sketch.count << sketch.level
        return done if sketch.level and count > done * (1 - _NOISE) else count

    variables = map(VariableSpread, parts, map(distinct, sketches[1::2]), map(distinct, sketches[2::2]))
    return sorted_spread(done, variables, estimated=any(each.level for each in sketches)) if done else None


def mask_of(fields: Iterable[Field]) -> int:
    """The bits of these fields in a packed state."""
    return sum(((1 << bits(field.shape)) - 1) << field.at for field in fields)
