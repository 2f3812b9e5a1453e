"""Finds a symmetry that nobody has declared, and lets a running search store one state of each orbit.

A module names model values and strings only through its constants. Take the permutations that keep each largest
constant, also those of `Init`. If no operation tells the values apart, they keep each step and each property, and each
level of the search consists of whole orbits. So the search can begin to merge orbits after any level, and the sizes of
the orbits add up to the counts of a plain search.

An operation can tell values apart in these ways, and a search that meets one of them is repeated without symmetry:

* The result depends on their order, as with a tie of `CHOOSE`, or a sum that may overflow. The evaluator notes this.
  A tie does not count if ties.py finds that the images of its state agree.
* It reads the characters of a string.
* A loop ends early, before an element for which it is undefined. So loops go on, and any error counts.
* A comparison ends early, before values of different kinds. So any such values count; see reordering.h.

A `VIEW` is one more term, so the view of an image is the image of the view. A plain search keeps the first state that
it meets for each view. Its order matters only if there are *rivals*: different states with one view, in the
first level that has this view. Without rivals, each order stores the same states, so each level again consists of whole
orbits, even if the view hides behaviour. The search watches for rivals from its start, and they end the symmetry too.
Among orbits they show in two ways: two states of one level have the same canonical view and different images with it,
or a state has more images than its view.
"""

import ctypes
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from itertools import combinations

from quorate.native.library import Search
from quorate.search.answer import End
from quorate.support.budget import Stopped, stop_for
from quorate.tla.direct.encoding.image import Asymmetry
from quorate.tla.direct.evaluator.interface import NodeFlag, NoValue, Row, Runtime, Successor
from quorate.tla.direct.evaluator.permutations import Group, Permutation, generate_group, permute_value, swap_atoms
from quorate.tla.direct.model.graph import INFINITE, REGISTERS, STATEMENTS, Code, Node, walk_nodes
from quorate.tla.direct.search.symmetry import is_safe_in_any_order
from quorate.tla.direct.search.ties import MAY_TIE, TieRule, Ties
from quorate.tla.errors import Difference
from quorate.tla.values.forms import Atom, ModelValue, atom_text, is_same

MIN_STATES = 20_000
"""A search looks for a symmetry before the first level that follows so many states."""
_MAX_ROWS = 720
"""The limit for a group that is listed. A block of atoms that can be permuted freely needs no rows."""
_SLOWDOWN, _MIN_WORK_PER_STATE, _SPARE_WORK = 10, 1000, 100_000_000
"""Loops that go on can take exponential time. So a search gives up its symmetry if it becomes so much slower."""
_MAX_BYTES_PER_STATE = 10_000
"""A search that is out of memory with fewer states may have spent it in such loops."""
_MAX_ATOMS, _MAX_ATOMS_FOR_DOUBLE_SWAPS = 64, 10

_BLIND_TO_NAMES = frozenset({
    *REGISTERS, *INFINITE, Code.LITERAL, Code.LIST, Code.UNDEFINED, Code.NOT, Code.AND, Code.OR, Code.OR_OF_ALL,
    Code.IFF, Code.CASE, Code.EQUAL, Code.SAME, Code.OF_KIND, Code.PERHAPS_OF_KIND, Code.PRIME, Code.ENABLED,
    Code.ASSIGNED, Code.PLUS, Code.MINUS, Code.TIMES, Code.QUOTIENT, Code.REMAINDER, Code.POWER, Code.LESS,
    Code.AT_MOST, Code.GREATER, Code.AT_LEAST, Code.RANGE, Code.BETWEEN, Code.SET, Code.CARDINALITY, Code.IN,
    Code.TUPLES, Code.WITH, Code.WITHOUT, Code.UNION, Code.INTERSECTION, Code.DIFFERENCE, Code.SUBSET_EQ, Code.FLATTEN,
    Code.SUBSETS, Code.PRODUCT, Code.FUNCTIONS, Code.TUPLE, Code.DOMAIN, Code.RECORD, Code.APPLY, Code.SINGLETON,
    Code.MERGE, Code.LENGTH, Code.IS_SEQUENCE, Code.HEAD, Code.TAIL, Code.SUBSEQUENCE, Code.APPEND, Code.CONCAT,
    Code.LET, Code.FORALL, Code.FORALL_VALUES, Code.EXISTS, Code.EXISTS_OF_ALL, Code.FILTER, Code.SELECT,
    Code.IMAGE, Code.FUNCTION, Code.CHOOSE, Code.EXCEPT, Code.FOLD, Code.CALL, Code.ALLOWS, Code.ALL, Code.ANY,
    Code.BRANCH, Code.GUARD, Code.PICK, Code.BIND, Code.RECUR, Code.ASSIGN, Code.ASSIGN_ANY, Code.KEEP, Code.COMPOSE,
    Code.LABEL, Code.CHOOSE_SUBSET, Code.SUBSETS_OF_SIZE, Code.IS_FUNCTION,
})  # fmt: skip
"""The operations that tell values apart only in the ways above. `EACH` can assign in the order of its elements, and
`PRINT` would show only one state of each orbit."""
_NO_ASYMMETRY = Asymmetry(0)


class SymmetryBroken(Exception):
    """A search that has merged orbits must be repeated without symmetry."""


class TooManyTwins(SymmetryBroken):
    """The symmetry holds, but the search must be repeated without counting the states that it does not store."""


class Orbits:
    """The symmetry of the next search of the loaded model. Keep this object until the search has ended.

    No permutation moves the `fixed` atoms. Only the `terms` of the program must be symmetric, if there are any.
    A search that `may_resume` gets only a symmetry that `restore` can watch. A graph of fair runs needs a group that
    `is_listed`. Unless the search `counts_twins`, its counts are those of the stored states.
    """

    def __init__(
        self,
        runtime: Runtime,
        fixed: Collection[Atom] = (),
        terms: Sequence[Node] = (),
        *,
        may_resume: bool = False,
        is_listed: bool = False,
        counts_twins: bool = True,
        ties: Ties | None = None,
    ) -> None:
        self._ties = ties or Ties(runtime, TieRule.UNWATCHED)
        self._runtime, self._fixed, self._may_resume = runtime, fixed, may_resume
        self._is_listed, self.counts_twins = is_listed, counts_twins
        self._terms = terms or runtime.nodes[:1]
        self._operations: set[Node] = set()  # the nodes that are not within constants
        self._group = Group()  # it moves each of its atoms
        self.is_moved = b""  # for each word of a row of `Runtime.permutations`. The search reads it
        self._has_stopped = False
        self._failures: list[BaseException] = []
        self._callback = ctypes.CFUNCTYPE(None)(self._begin_merging)
        self._c, self._work_per_state = runtime.c_library, 0
        self._c.module_work.restype = ctypes.c_uint64

    @property
    def are_merged(self) -> bool:
        return bool(self._group.atoms)

    @property
    def images(self) -> list[dict[Atom, Atom]]:
        """The image of each moved atom under each permutation of a group that is listed. The identity is first."""
        assert self._group.is_listed
        return [dict(zip(self._group.atoms, each, strict=True)) for each in self._group.rows]

    @property
    def numbered_group(self) -> tuple[tuple[int, ...], ...]:
        """The moved atoms and the rows of the group, as numbers of atoms. The identity is there only once."""
        numbers = {atom: self._runtime.atoms.index(atom) for atom in self._group.atoms}
        rows = dict.fromkeys((self._group.atoms, *self._group.rows))
        return tuple(tuple(numbers[atom] for atom in each) for each in rows if each)

    @property
    def moved_sets(self) -> list[str]:
        """The text of each set of values that the group maps to each other."""
        return [f"{{{', '.join(map(_format_atom, each))}}}" for each in self._group.moved_sets]

    def attach(self, search: Search) -> None:
        """Attach to the search, before it starts."""
        self._search = search
        self._c.module_call_after_states(ctypes.c_uint64(MIN_STATES), self._callback)

    def restore(self, numbered_group: Sequence[Sequence[int]]) -> None:
        """Take the group that an earlier search of this model has found, if any, and merge its orbits."""
        rows = tuple(tuple(self._runtime.atoms[number] for number in each) for each in numbered_group)
        self._group = Group()
        if rows:
            has_blocks = len({*rows[1]}) < len(rows[0])
            self._group = Group(rows[0], rows[has_blocks:])
            self._operations = self._operations_outside_constants()
            self._merge()

    def merge_in_graph(self) -> None:
        """Merge orbits in the model that was loaded after the search. Call `require_symmetric_terms` afterwards."""
        self._operations = set()
        self._merge()

    def require_symmetric_terms(self, terms: Sequence[Node]) -> None:
        """Raise SymmetryBroken unless some terms of the loaded model have been symmetric in each evaluation so far."""
        constants = [*self._find_constants(terms).values()]
        self.require_symmetry(End.COMPLETE, 0)
        if len(self._runtime.select_symmetries(*self._group, constants)) < len(self._group.rows):
            raise SymmetryBroken

    def is_broken(self, elsewhere: Asymmetry = _NO_ASYMMETRY) -> bool:
        """Whether an operation may have told merged values apart, in this evaluator or `elsewhere`."""
        return self.are_merged and self._may_distinguish(self._group.atoms, elsewhere)

    def has_huge_counts(self, elsewhere: Asymmetry = _NO_ASYMMETRY) -> bool:
        return self.are_merged and Asymmetry.HUGE_COUNTS in self._runtime.evaluator.asymmetries | elsewhere

    def stop_if_useless(self) -> None:
        """Stop a running search that must be repeated, or that does far more work than a plain one would."""
        if self.are_merged:
            allowed = _SPARE_WORK + _SLOWDOWN * self._work_per_state * self._search.counts().states
            if (self.counts_twins and self._c.module_work() > allowed) or self.is_broken() or self.has_huge_counts():
                self._has_stopped = True
                self._search.stop()

    def require_symmetry(self, end: End, memory: int, *, has_error: bool = False) -> None:
        """Raise SymmetryBroken if the finished search must be repeated, or instead the stop that it got from outside.

        It has had so many bytes of `memory`.
        """
        if self._failures:
            raise self._failures[0]
        search = self._search
        is_starved = end is End.MEMORY and self._count_stored() * _MAX_BYTES_PER_STATE < memory
        has_failed = self._has_stopped or is_starved or has_error
        if (self.are_merged and has_failed) or self.is_broken() or self.has_huge_counts():
            is_sound = self.has_huge_counts() and not (self.is_broken() or has_error)
            raise stop_for(search.stopped) if search.stopped else TooManyTwins if is_sound else SymmetryBroken

    def describe(self, stored: int | None = None) -> str:
        """Return the note for a search that has merged orbits. One on disk gives the number of its `stored` states."""
        stored = self._count_stored() if stored is None else stored
        names = " and ".join(self.moved_sets)
        if not self.counts_twins:
            return (
                f"the model is symmetric in {names}; it has too many states to count, "
                "so the search was repeated in memory, and only the stored ones count"
            )
        return f"the model is symmetric in {names}, so only {stored:,} states were stored; `--no-symmetry` stores all"

    def connect_run(
        self, stored: Sequence[Row], ends_with_step: bool, is_allowed: Callable[[Row, Row], bool]
    ) -> list[Row]:
        """Return a run with the last of these states, and with an image of each other one.

        If the run `ends_with_step` that shows a finding, the search has not renamed its last state.
        `is_allowed` gets the states after and before a step, and says whether the constraints allow it.
        """
        run, runtime = [*stored], self._runtime
        renamed = run[: -1 - ends_with_step] if self.are_merged else []
        steps = runtime.run_queries(lambda: [*map(runtime.successors, renamed)])
        for number in reversed(range(len(renamed))):
            run[number] = self._image_leading_to(run[number], steps[number], run[number + 1], is_allowed)
        return run

    def _count_stored(self) -> int:
        return self._runtime.evaluator.count_stored(self._search)

    def _image_leading_to(
        self, state: Row, steps: Sequence[Successor], target: Row, is_allowed: Callable[[Row, Row], bool]
    ) -> Row:
        """Return an image of a state with these steps, from which a step leads to the target."""
        runtime, atoms, orbit = self._runtime, self._group.atoms, self._runtime.pack(target)
        in_target = dict(zip(runtime.canonical_names(target, atoms), atoms, strict=True))
        for successor in (each.values for each in steps):
            if runtime.pack(successor) == orbit and is_allowed(successor, state):
                names = runtime.canonical_names(successor, atoms)
                images = {atom: in_target[name] for atom, name in zip(atoms, names, strict=True)}
                if all(is_same(permute_value(x, images), y) for x, y in zip(successor, target, strict=True)):
                    return tuple(permute_value(each, images) for each in state)
        raise Difference("a run of the search with symmetry has no image in the module")

    # --- finding the group --------------------------------------------------------------------------

    def _begin_merging(self) -> None:
        """Find a group, and hand it to the search. The search calls this between two levels, and ignores exceptions."""
        try:
            if (group := self._find_group().restrict_to_moved()).atoms and self._ties.settle_first_levels(group):
                done = self._c.module_work() // self._count_stored()
                self._work_per_state = max(done, _MIN_WORK_PER_STATE)
                self._group = group
                self._merge()
        except NoValue, Stopped:
            self._group = Group()
        except BaseException as failure:
            self._failures.append(failure)

    def _merge(self) -> None:
        runtime = self._runtime
        runtime.set_permutations(*self._group, is_found=True)
        width = len(runtime.permutations) // len(self._group.rows)
        self.is_moved = bytes([False, *(each in self._group.atoms for each in runtime.atoms)])[:width]
        if not self.counts_twins:
            self._c.module_ignore_twins()
        self._ties.start(self._group)
        self._c.module_merge_orbits(self.is_moved)

    def _find_group(self) -> Group:
        """Return a group of permutations that keep all constants."""
        if any(self._runtime.evaluator.atoms.types):  # whether typed values are comparable depends on those between
            return Group()
        constants = self._find_constants(self._terms)
        unwatched = self._operations - self._operations_outside_constants() if self._may_resume else set()
        if any(n.code in MAY_TIE for n in unwatched):  # a resumed search does not know which constants had a value
            return Group()
        named = {*self._fixed, *(each.detail for each in constants if each.code is Code.LITERAL)}
        atoms = [each for each in self._atoms_in_states() if each not in named]
        atoms = [each for each in atoms if isinstance(each, ModelValue)] if self._may_distinguish(atoms) else atoms
        atoms = atoms[:_MAX_ATOMS]
        if len(atoms) < 2 or self._may_distinguish(atoms):
            return Group()
        swaps = [*_list_swaps(atoms), *_list_parallel_swaps(atoms, constants)]
        generators = self._runtime.select_symmetries(atoms, swaps, [*constants.values()]) if swaps else []
        return generate_group(atoms, generators, _MAX_ROWS, listed=self._is_listed)[0]

    def _find_constants(self, terms: Iterable[Node]) -> dict[Node, int]:
        """Return the words of the largest constants. One that the search has not needed yet counts by its parts."""
        runtime = self._runtime
        words = dict[Node, int]()
        self._operations = set()
        todo = [*terms]
        while todo:
            if (n := todo.pop()) in words or n in self._operations:
                continue
            if _is_constant(n) and (
                constant_word := runtime.word_of_constant(n, evaluates=_uniform_set_shape(n) is not None)
            ):
                words[n] = constant_word
                continue
            self._operations.add(n)
            todo += runtime.parts_of(n)
            if n.code in (Code.RECORD, Code.PRODUCT):  # their parts are in the order of the fields
                todo += n.parts[0].parts
        return words

    def _operations_outside_constants(self) -> set[Node]:
        operations = set[Node]()
        todo = [*self._terms]
        while todo:
            if (n := todo.pop()) not in operations and not _is_constant(n):
                operations.add(n)
                todo += self._runtime.parts_of(n)
        return operations

    def _atoms_in_states(self) -> list[Atom]:
        """Return the model values and strings that can get into a state, the model values first."""
        seen = dict.fromkeys(todo := [*self._runtime.parts_of(self._runtime.nodes[0])[:2]])
        for n in todo:
            todo += (new := [each for each in dict.fromkeys(self._runtime.parts_of(n)) if each not in seen])
            seen |= dict.fromkeys(new)
        literals = {n.detail for n in seen if n.code is Code.LITERAL and isinstance(n.detail, ModelValue | str)}
        return [each for each in self._runtime.atoms if each in literals]

    def _may_distinguish(self, atoms: Iterable[Atom], elsewhere: Asymmetry = _NO_ASYMMETRY) -> bool:
        """Whether an operation of the search so far may have depended on the order or the names of these values."""
        has_strings = any(isinstance(atom, str) for atom in atoms)
        asymmetries = self._runtime.evaluator.asymmetries | elsewhere
        if asymmetries & (Asymmetry.BY_ORDER | Asymmetry.BY_RIVALS | Asymmetry.BY_OPEN_TIE) or (
            has_strings and Asymmetry.BY_TEXT in asymmetries
        ):
            return True
        return any(n.code not in _BLIND_TO_NAMES for n in self._operations) or any(
            NodeFlag.INCOMPARABLE in flags
            or (n in self._operations and _depends_on_order(n, flags) and not self._ties.is_settled(n))
            for n, flags in self._runtime.node_flags()
        )


def named_atoms(formulas: Iterable[Node]) -> set[Atom]:
    """Return the atoms that some formulas have outside of larger constants. No symmetry of the formulas moves one."""
    parts = (part for n in walk_nodes(formulas) if not _is_constant(n) for part in n.parts)
    return {n.detail for n in parts if n.code is Code.LITERAL and isinstance(n.detail, ModelValue | str)}


def _is_constant(n: Node) -> bool:
    return not n.reads and n.code not in STATEMENTS and n.code is not Code.LIST


def _depends_on_order(n: Node, flags: NodeFlag) -> bool:
    """Whether a result or an error may depend on the order of a set."""
    if NodeFlag.ORDER in flags and not is_safe_in_any_order(n):
        return True
    return NodeFlag.TIE in flags


def _uniform_set_shape(n: Node) -> tuple[int, type] | None:
    """Return the depth and the kind of atoms of a set that lists similar elements, as in a configuration, or None."""
    if n.code is Code.LITERAL and isinstance(n.detail, ModelValue | str):
        return 0, type(n.detail)
    shapes = {*map(_uniform_set_shape, n.parts)} if n.code is Code.SET else set()
    return (shape[0] + 1, shape[1]) if len(shapes) == 1 and (shape := shapes.pop()) else None


def _list_swaps(atoms: Sequence[Atom]) -> Iterator[Permutation]:
    """Yield the permutations that swap two atoms of one kind, and then those with two such swaps, as for a grid."""
    pairs = [(a, b) for b in atoms for a in atoms[: atoms.index(b)] if type(a) is type(b)]
    doubles = combinations(pairs, 2) if len(atoms) <= _MAX_ATOMS_FOR_DOUBLE_SWAPS else ()
    for swapped in (*zip(pairs), *doubles):
        if len({atom for pair in swapped for atom in pair}) == 2 * len(swapped):
            yield swap_atoms(atoms, *swapped)


def _list_parallel_swaps(atoms: Sequence[Atom], constants: Iterable[Node]) -> Iterator[Permutation]:
    """Yield the permutations that swap the same two positions in all sets of one size, as for nodes with processes."""
    elements = ({part.detail for part in n.parts} for n in constants if n.code is Code.SET)
    rows = sorted({tuple(x for x in atoms if x in each) for each in elements}, key=lambda row: [*map(atoms.index, row)])
    for size in sorted({*map(len, rows)}):
        for i, j in combinations(range(size), 2):
            images = {row[a]: row[b] for row in rows if len(row) == size for a, b in ((i, j), (j, i))}
            if all(images[new] == old and type(new) is type(old) for old, new in images.items()):
                yield tuple(images.get(each, each) for each in atoms)


def _format_atom(atom: Atom) -> str:
    return f'"{atom}"' if isinstance(atom, str) else atom_text(atom)
