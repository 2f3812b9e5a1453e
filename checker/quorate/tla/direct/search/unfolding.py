r"""The graph of fair runs for a search that has stored one state of each orbit.

The graph of the orbits alone would be unsound. With `\A p \in Proc : WF_v(Step(p))`, a process has another name in each
stored state. So a loop among orbits does not show whether it neglects one process for good, or each in turn.

The graph is therefore *unfolded*. Only the stored states are evaluated, and each step notes the permutation that has
made its target canonical. unfolding.h then lists each image of each state once, with the images of its steps. The
result is the graph of a plain search, up to the numbers of its states, so each query has the same answer.

That needs the *tests* of a graph in each image: its goals, its tests of steps, and its fairness conditions. A
quantifier around a temporal formula makes a test `T(v)` for each element v. If T itself is symmetric, then `T(v)` has
the same value in a state s as `T(g(v))` has in g(s). So only this is allowed, and anything else gets a plain search:

* Apart from these *bindings*, each permutation keeps each constant of a test, and no operation tells the values apart.
  The rules are those of orbits.py.
* A binding is only within other bindings and `_CONNECTIVES`.
* The image of each test is a test of the same graph, with its parts in the same order. So it has no error either.

The properties need not be symmetric, because the queries see all states. Each permutation maps the graph and
its fairness onto themselves. So if a case has no run, then none of its images has one.
"""

from array import array
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache

from quorate.native.library import NativeFairGraph
from quorate.tla.direct.evaluator.interface import Runtime
from quorate.tla.direct.evaluator.permutations import permute_value
from quorate.tla.direct.model.graph import Code, Graph, Node
from quorate.tla.direct.model.temporal import Fairness
from quorate.tla.direct.search.orbits import SymmetryBroken
from quorate.tla.direct.search.safety import FIRST_GOAL
from quorate.tla.values.forms import Atom, Value

_CONNECTIVES = frozenset({Code.NOT, Code.AND, Code.OR, Code.CASE, Code.PLUS, Code.LIST})
"""The operations with which tests are joined in a model. A program has each with the same parts."""
_FINDINGS, _ACTION_BITS = 64, 12  # as in unfolding.h

SMALL_TABLE, _ENTRIES_PER_STATE = 1 << 22, 8  # an entry has four bytes


def require_small_table(stored: int, permutations: int, states: int) -> None:
    """Raise SymmetryBroken if the orbits are so small that unfolding needs more memory than a plain search.

    Its table has an entry for each stored state and each permutation.
    """
    if stored * permutations > max(SMALL_TABLE, _ENTRIES_PER_STATE * states):
        raise SymmetryBroken


def unbound_terms(runtime: Runtime, bindings: Mapping[Node, Value], tests: Sequence[Node]) -> Iterator[Node]:
    """Yield the nodes of the loaded program that must be symmetric, for some of its lists of tests."""
    todo = [*tests]
    seen = {*todo}
    while todo:
        n = todo.pop()
        for part, loaded in [*zip(n.parts, runtime.parts_of(n), strict=True)][2 * (n in bindings) :]:
            if part not in bindings and part.code not in _CONNECTIVES:
                yield loaded
            elif part not in seen:
                seen.add(part)
                todo.append(part)


class Unfolding:
    """The images of the tests of a graph under a `group`, which begins with the identity. Raises SymmetryBroken.

    `bindings` has the value of each `LET` that stands for an element of a quantifier. `renamers` has a function for
    each permutation, which returns the image of a test.
    """

    def __init__(
        self,
        graph: Graph,
        bindings: Mapping[Node, Value],
        group: Sequence[Mapping[Atom, Atom]],
        goals: Sequence[Node],
        step_tests: Sequence[Node],
        fairness: Sequence[Fairness],
    ) -> None:
        self._graph, self._bindings, self._group = graph, bindings, group
        self.renamers = [*map(self._make_renamer, group)]
        self._images = array("I")
        for rename in self.renamers:
            conditions = [replace(x, is_enabled=rename(x.is_enabled), is_taken=rename(x.is_taken)) for x in fairness]
            findings = [*range(FIRST_GOAL), *_numbers_of([*map(rename, goals)], goals, FIRST_GOAL)]
            self._images.extend([*findings, *range(len(findings), _FINDINGS)])
            self._images.extend(_numbers_of([*map(rename, step_tests)], step_tests, 0))
            self._images.extend(range(len(step_tests), _ACTION_BITS))
            self._images.extend(_numbers_of(conditions, fairness, 1))

    def unfold(self, orbits: NativeFairGraph) -> None:
        """Turn a graph of orbits into that of all states."""
        orbits.unfold(_list_quotients(self._group), self._images, len(self._group))

    def _make_renamer(self, images: Mapping[Atom, Atom]) -> Callable[[Node], Node]:
        """Return a function that replaces the value of each binding in a test by its image."""
        g = self._graph

        @cache
        def rename(n: Node) -> Node:
            if n in self._bindings:
                image = g.literal(permute_value(self._bindings[n], images))
                return g.node(Code.LET, n.parts[0], image, rename(n.parts[2]))
            return g.node(n.code, *map(rename, n.parts), detail=n.detail) if n.code in _CONNECTIVES else n

        return rename


def _numbers_of[T](images: Sequence[T], tests: Sequence[T], first: int) -> list[int]:
    """Return the number of each image among some tests. Raises SymmetryBroken if one is missing."""
    numbers = {each: number for number, each in enumerate(tests, first)}
    if not numbers.keys() >= {*images}:
        raise SymmetryBroken
    return [numbers[each] for each in images]


def _list_quotients(group: Sequence[Mapping[Atom, Atom]]) -> array[int]:
    """Return the number of "g after the inverse of h", for each g and each h."""
    atoms = [*group[0]]
    rows = [bytes(atoms.index(images[atom]) for atom in atoms) for images in group]
    numbers = {row: number for number, row in enumerate(rows)}
    inverses = [bytes(map(row.index, rows[0])) for row in rows]
    tables = (row.ljust(256) for row in rows)
    return array("H", [numbers[inverse.translate(table)] for table in tables for inverse in inverses])
