"""Footprints: the bits of a state that properties read.

Many states have the same values in these bits. The search remembers recent values, and does not evaluate the properties
for them again (footprints.h).
"""

from collections.abc import Iterable, Set

from quorate.language import types as ty
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.affected_properties import MAX_NODES, SHARED_BIT, AffectedGoals
from quorate.native.compiler.local_properties import SENDER
from quorate.native.compiler.lower.encoding import VALUATION_FIELD, Encoding
from quorate.native.compiler.lower.values import stride
from quorate.native.compiler.state_packing import Field
from quorate.search.engine import GOALS
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the analysis of footprints",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS,
)

WORDS_PER_GOAL = 4
"""To look up the footprint in a state of this many words takes about as long as to evaluate a simple property."""


@frozen
class GoalFootprint:
    """Goals, as bits, with masks of the bits that they read: for all nodes, then for each node if they are local."""

    goals: int
    masks: tuple[int, ...]


def footprints(encoding: Encoding, touch: AffectedGoals, goals: Iterable[int]) -> tuple[GoalFootprint, ...]:
    """The footprints of the goals with these numbers, which must be properties of states.

    Goals share a footprint if they read the same variables, or if they are local properties of the same sort.
    """
    alike: dict[tuple[ty.Type | None, frozenset[str]], list[int]] = {}
    for goal in goals:
        if goal < SHARED_BIT:
            sort = touch.local[goal].sort if goal in touch.local else None
            alike.setdefault((sort, touch.reads[goal] if sort is None else frozenset()), []).append(goal)
    found = (
        _footprint(encoding, touch, sort, numbers)
        for (sort, _), numbers in alike.items()
        if encoding.layout.state_words <= WORDS_PER_GOAL * len(numbers)
    )
    everything = sum(field.mask for field in encoding.layout.fields)
    return tuple(each for each in found if each.masks[-1] != everything)  # no state is checked twice


def _footprint(encoding: Encoding, touch: AffectedGoals, sort: ty.Type | None, goals: list[int]) -> GoalFootprint:
    reads = {VALUATION_FIELD}.union(*(touch.reads[goal] for goal in goals))
    fields = [field for field in encoding.layout.fields if field.name in reads]
    masks = [sum(field.mask for field in fields)]
    if sort is not None and sh.size(encoding.shapes.shape_of(sort)) <= MAX_NODES:
        nodes = encoding.shapes.shape_of(sort)
        elsewhere = {VALUATION_FIELD}.union(*(touch.local[goal].elsewhere for goal in goals))
        masks += (
            sum(_bits_read_by_node(field, nodes, node, elsewhere) for field in fields) for node in range(sh.size(nodes))
        )
    return GoalFootprint(sum(map(touch.goal_bit, goals)), tuple(masks))


def _bits_read_by_node(field: Field, nodes: sh.Shape, node: int, elsewhere: Set[str]) -> int:
    """The bits of a variable that the condition of one node can read: its entry, or the messages that it sent."""
    match field.shape:
        case _ if field.name in elsewhere:
            return field.mask
        case sh.Mapping(key, value) if key == nodes:
            return ((1 << sh.bits(value)) - 1) << field.at + node * sh.bits(value)
        case sh.Collection(sh.Tuple(_, parts) as message, None) if (SENDER, nodes) in parts:
            run = stride(message, message.index(SENDER))  # consecutive codes with the same sender
            starts = range(node * run, sh.size(message), run * sh.size(nodes))
            return sum(((1 << run) - 1) << start for start in starts) << field.at
        case _:
            return field.mask
