"""The group of renamings that the search uses. It has a table with a row for each, so large groups are cut down."""

import itertools
from collections.abc import Mapping, Sequence
from math import factorial, prod

from quorate.native.compiler.interchangeable_sorts import MAX_ELEMENTS, MAX_SORTS, PermutedSort

MAX_RENAMINGS = 5040
"""All renamings of seven nodes. More merge more states, but each local state and message has an image for each."""

type Row = tuple[int, ...]
type Renaming = Mapping[str, Row]
"""For each permuted sort, the new name of each element."""


def renaming_group(sorts: Sequence[PermutedSort]) -> list[Renaming]:
    """A group of allowed renamings, the identity first. The last elements of large sorts keep their names."""
    moving = {sort: sort.size for sort in sorts}

    def count(sort: PermutedSort) -> int:
        return factorial(moving[sort]) if sort.rows is None else len(_allowed_permutations(sort, moving[sort]))

    while prod(map(count, sorts)) > MAX_RENAMINGS:
        moving[max(sorts, key=count)] -= 1
    names = [sort.name for sort in sorts]
    return [
        dict(zip(names, rows, strict=True))
        for rows in itertools.product(*map(_allowed_permutations, sorts, moving.values()))
    ]


def _allowed_permutations(sort: PermutedSort, moving: int) -> list[Row]:
    """The allowed permutations that move only the first elements, in order."""
    rest = tuple(range(moving, sort.size))
    if sort.rows is None:
        return [(*row, *rest) for row in itertools.permutations(range(moving))]
    return sorted(row for row in sort.rows if row[moving:] == rest)


def pack_renaming(renaming: Renaming) -> bytes:
    """A `Renaming` of model.h."""
    return b"".join(bytes(row).ljust(MAX_ELEMENTS, b"\0") for row in renaming.values()).ljust(RENAMING_BYTES, b"\0")


RENAMING_BYTES = MAX_SORTS * MAX_ELEMENTS
