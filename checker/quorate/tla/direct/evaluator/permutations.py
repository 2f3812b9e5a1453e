"""Groups of permutations of model values and strings."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import combinations
from math import factorial, prod
from typing import Any, NamedTuple

from quorate.tla.values.forms import Atom, Function, ModelValue, Value

type Permutation = tuple[Atom, ...]
"""The image of each atom of some list. That list is the identity."""

MAX_LISTED = 48
"""A search tries each permutation of a group that has no more, because refining colours would be slower."""
_MAX_MOVED = 255  # as in permutations.h


class Group(NamedTuple):
    """A group of permutations of some `atoms`, in the form of permutations.h.

    It has all permutations within each of its *blocks*. Each of its `rows` stands for those permutations that take each
    atom into the block whose first atom the row names. The first row includes the identity. If each block has only one
    atom, the group `is_listed`, and its rows are its permutations.
    """

    atoms: Permutation = ()
    rows: tuple[Permutation, ...] = ((),)

    @property
    def is_listed(self) -> bool:
        return self.rows[0] == self.atoms

    @property
    def blocks(self) -> list[list[Atom]]:
        blocks = dict[Atom, list[Atom]]()
        for atom, first in zip(self.atoms, self.rows[0], strict=True):
            blocks.setdefault(first, []).append(atom)
        return [*blocks.values()]

    @property
    def size(self) -> int:
        return len(self.rows) * prod(factorial(len(block)) for block in self.blocks)

    @property
    def moved_sets(self) -> list[list[Atom]]:
        """The sets of atoms that the group maps to each other. Each has at least two."""
        sets = dict[frozenset[Atom], list[Atom]]()
        for atom, images in zip(self.atoms, zip(*self.rows, strict=True), strict=True):
            sets.setdefault(frozenset(images), []).append(atom)
        return [each for each in sets.values() if len(each) > 1]

    def list_generators(self) -> Iterator[Permutation]:
        """Yield each swap within a block, and one permutation of each row."""
        for block in self.blocks:
            yield from (swap_atoms(self.atoms, pair) for pair in combinations(block, 2))
        yield from map(self._permutation_in, self.rows)

    def list_few_generators(self) -> Iterator[Permutation]:
        """Yield a swap and a cycle of each block, and a permutation of each row that the earlier rows do not give."""
        for block in (each for each in self.blocks if len(each) > 1):
            for cycle in dict.fromkeys([(*block[:2],), (*block,)]):
                images = dict(zip(cycle, (*cycle[1:], cycle[0]), strict=True))
                yield tuple(images.get(each, each) for each in self.atoms)
        mappings, reached = list[dict[Atom, Atom]](), {self.rows[0]: None}
        for row in self.rows:
            if row not in reached:
                mappings.append(dict(zip(self.atoms, row, strict=True)))
                reached = _close_rows(reached, mappings, len(self.rows)) or reached
                yield self._permutation_in(row)

    def _permutation_in(self, row: Permutation) -> Permutation:
        unused = {block[0]: iter(block) for block in self.blocks}
        return tuple(next(unused[first]) for first in row)

    def list_all(self) -> Group:
        """Return the same group with a row for each permutation."""
        return (
            self if self.is_listed else generate_group(self.atoms, [*self.list_generators()], self.size, listed=True)[0]
        )

    def restrict_to_moved(self) -> Group:
        moved = {atom for each in self.moved_sets for atom in each}
        numbers = [number for number, atom in enumerate(self.atoms) if atom in moved]
        atoms, *rows = (tuple(row[number] for number in numbers) for row in (self.atoms, *self.rows))
        return Group(atoms, (*rows,))


def swap_atoms(atoms: Sequence[Atom], *pairs: tuple[Atom, Atom]) -> Permutation:
    images = {old: new for a, b in pairs for old, new in ((a, b), (b, a))}
    return tuple(images.get(each, each) for each in atoms)


def generate_group(
    atoms: Sequence[Atom], generators: Sequence[Permutation], max_rows: int, *, listed: bool = False
) -> tuple[Group, bool]:
    """Return the group of some permutations, and whether it has all of them. It ends before one that needs more rows.

    The group is `listed` on request, or if it is small.
    """
    moved = {old for each in generators for old, new in zip(atoms, each, strict=True) if old != new}
    first_of = {atom: atom for atom in atoms} if listed or len(moved) > _MAX_MOVED else _find_blocks(atoms, generators)
    rows = {tuple(first_of[atom] for atom in atoms): None}
    mappings, is_whole = list[dict[Atom, Atom]](), True
    for generator in generators:
        if (row := tuple(first_of[atom] for atom in generator)) not in rows:
            mappings.append(dict(zip(atoms, row, strict=True)))
            if (larger := _close_rows(rows, mappings, max_rows)) is None:
                is_whole = False
                break
            rows = larger
    group = Group((*atoms,), (*rows,))
    return group.list_all() if group.size <= MAX_LISTED else group, is_whole


def _find_blocks(atoms: Sequence[Atom], generators: Sequence[Permutation]) -> dict[Atom, Atom]:
    """Return the first atom of each atom's block. Each generator maps blocks to blocks.

    The swaps among the generators join atoms. If a group swaps a and b, then it also swaps their images.
    """
    numbers = {atom: number for number, atom in enumerate(atoms)}
    first_of = {atom: atom for atom in atoms}
    changes = [{old: new for old, new in zip(atoms, each, strict=True) if old != new} for each in generators]
    swaps = [(*each,) for each in changes if len(each) == 2]
    for a, b in swaps:  # the list grows
        kept, dropped = sorted((first_of[a], first_of[b]), key=numbers.__getitem__)
        if kept != dropped:
            first_of = {atom: kept if first == dropped else first for atom, first in first_of.items()}
            swaps += {(each.get(a, a), each.get(b, b)) for each in changes}
    return first_of


def _close_rows(
    rows: Iterable[Permutation], mappings: Sequence[Mapping[Atom, Atom]], max_rows: int
) -> dict[Permutation, None] | None:
    """Return some rows and then all their images, or None if these are too many."""
    closed = dict.fromkeys(todo := [*rows])
    for row in todo:
        for product in (tuple(images[atom] for atom in row) for images in mappings):
            if product not in closed:
                todo.append(product)
            closed[product] = None
        if len(closed) > max_rows:
            return None
    return closed


def permute_value(value: Value, images: Mapping[Any, Atom]) -> Value:
    """Return a value with each atom replaced by its image, if it has one."""
    match value:
        case ModelValue() | str():
            return images.get(value, value)
        case frozenset() | tuple():
            return type(value)(permute_value(each, images) for each in value)
        case Function():
            return Function({permute_value(key, images): permute_value(each, images) for key, each in value.items()})
    return value
