"""The permutations of a `SYMMETRY` that keep the steps and the properties of a model.

A module can name a model value only through its constants. So a permutation is a symmetry if it keeps the value of each
largest constant term, unless an operation depends on the order or the name of a model value. `Init` need not be
symmetric.
"""

from collections.abc import Iterable, Iterator
from itertools import pairwise
from typing import cast

from quorate.tla.direct.evaluator.interface import NodeFlag, NoValue, Runtime
from quorate.tla.direct.evaluator.permutations import Group, Permutation, generate_group, permute_value, swap_atoms
from quorate.tla.direct.model.graph import INFINITE, STATEMENTS, Code, Node, Recursion
from quorate.tla.direct.model.system import System
from quorate.tla.errors import BadConfiguration
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Op
from quorate.tla.values.forms import Atom, Function, ModelValue, Value, is_same

_MAX_ROWS = 50_000
"""The limit for a group that is listed. A block of values that can be permuted freely needs no rows."""
_MAX_EVALUATED_BLOCK = 10  # for a larger set, `Permutations` does not fit into memory
_COMMUTATIVE = frozenset({Code.PLUS, Code.TIMES, Code.UNION, Code.INTERSECTION, Code.AND, Code.OR})
_SAFE_IN_ANY_ORDER = frozenset({Code.PLUS, Code.UNION})
"""A fold of Booleans or intersections can pass over an undefined element, and a product can overflow before a zero."""
_NUMBERS = frozenset({Code.PLUS, Code.MINUS, Code.TIMES, Code.QUOTIENT, Code.REMAINDER, Code.LENGTH, Code.CARDINALITY})
_SET_BUILDERS = frozenset({
    Code.NAME, Code.SET, Code.TUPLE, Code.RANGE, Code.SUBSETS, Code.FUNCTIONS, Code.PRODUCT, Code.UNION,
    Code.INTERSECTION, Code.DIFFERENCE, Code.WITH, Code.WITHOUT, Code.APPLY, Code.PLUS, Code.MINUS, *INFINITE,
})  # fmt: skip


class Symmetry:
    """The `group` of the declared permutations that keep all constants.

    With `is_reduced`, constants distinguish some of the values that the configuration calls symmetric.
    With `is_partial`, there are too many permutations, so the group is a subgroup.
    """

    def __init__(self, system: System, runtime: Runtime, roots: Iterable[Node]) -> None:
        self._system, self._runtime, self._roots = system, runtime, [*roots]
        self._operations: set[Node] = set()  # the nodes of the roots that are not within constants
        self._names_values: dict[Node, bool] = {}
        self._largest_block = 0  # of a `Permutations(S)` that was not evaluated
        assert system.model.config.symmetry is not None
        self._word, self._values = system.model.config.symmetry, (*system.lowering.model_values,)
        self._find_group([*self._list_generators(system.model.formula_named(self._word))], listed=False)

    def list_permutations(self) -> None:
        """List the group, in the order that the checkpoints of earlier releases need. This may replace the program."""
        assert self._system.symmetry is not None
        if self._largest_block <= _MAX_EVALUATED_BLOCK:
            self._find_group(self._evaluate_permutations(self._system.symmetry), listed=True)

    def _find_group(self, generators: list[Permutation], *, listed: bool) -> None:
        declared, is_whole = generate_group(self._values, generators, _MAX_ROWS, listed=listed)
        self.group, self.is_partial = declared, not is_whole
        for constant in self._largest_constants(self._roots):
            self.group = self._stabiliser(constant)
        self.is_reduced = self.group.size < declared.size

    @property
    def moved_atoms(self) -> set[Atom]:
        return {atom for each in self.group.moved_sets for atom in each}

    def asymmetric_operations(self) -> list[Node]:
        """Return the operations of the last search whose result may have depended on the order or names of values."""
        flags = dict(self._runtime.node_flags())
        return [
            n
            for n in self._operations
            if (n.code in (Code.TO_STRING, Code.TO_JSON) and n.parts[0].code not in _NUMBERS)
            or (n in flags and (NodeFlag.TIE in flags[n] or (NodeFlag.ORDER in flags[n] and not is_commutative(n))))
        ]

    def _stabiliser(self, constant: Value) -> Group:
        """Return the permutations of the group that keep a value. Of a huge group, it may return only some of these."""

        def keeps(permutation: Permutation) -> bool:
            return is_same(permute_value(constant, dict(zip(self._values, permutation, strict=True))), constant)

        group = self.group
        if group.is_listed:
            return group._replace(rows=(*filter(keeps, group.rows),))
        if all(map(keeps, group.list_generators())):
            return group
        candidates = group.list_all().rows if group.size <= _MAX_ROWS else group.list_generators()
        return generate_group(self._values, [*filter(keeps, candidates)], _MAX_ROWS)[0]

    def _list_generators(self, formula: Closure) -> Iterator[Permutation]:
        """Yield generators for a set of permutations. A `Permutations(S)` within its unions is not evaluated."""
        lower = self._system.lowering.lower_closure
        if formula.op is Op.CALL and (called := formula.operator()[0]).name == "Permutations" and not called.span:
            items = self._runtime.evaluate_constant(lower(formula.parts[0]))
            if isinstance(items, frozenset) and len(block := [x for x in self._values if x in items]) == len(items):
                self._largest_block = max(self._largest_block, len(block))
                yield from (swap_atoms(self._values, pair) for pair in pairwise(block))
                return
        elif (parts := _parts_of_union(formula)) is not None:
            yield from (generator for part in parts for generator in self._list_generators(part))
            return
        yield from self._evaluate_permutations(lower(formula))

    def _evaluate_permutations(self, term: Node) -> list[Permutation]:
        given, word = self._runtime.evaluate_constant(term), self._word
        if not isinstance(given, frozenset) or not all(map(_is_permutation, given)):
            raise BadConfiguration(f"`{word.text}` is not a set of permutations", word.span, "use `Permutations(S)`")
        functions = (each for each in self._system.model.order.sorted(given) if isinstance(each, Function))
        return [tuple(cast(Atom, images.get(each, each)) for each in self._values) for images in functions]

    def _largest_constants(self, roots: Iterable[Node]) -> list[Value]:
        """Return the values of the largest constant terms that name model values.

        One without a value counts by its parts.
        """
        constants = list[Value]()
        seen = set[Node]()
        todo = [*roots]
        while todo:
            if (n := todo.pop()) in seen:
                continue
            seen.add(n)
            if not n.reads and n.code not in STATEMENTS and n.code is not Code.LIST:
                if not self._has_model_value(n):
                    continue
                if (values := self._constant_values(n)) is not None:
                    constants += values
                    continue
            self._operations.add(n)
            todo += n.parts[:1] if n.code is Code.LABEL else _inner_nodes(n)
        return constants

    def _constant_values(self, n: Node) -> list[Value] | None:
        """Return the values that stand for a constant, or None.

        A set of lazy sets is listed only if the group does not keep its parts.
        """
        forms = self._system.lowering.lazy_sets.lazy_forms
        elements = n.parts if n.code is Code.SET else n.parts[2:] if n.code is Code.IMAGE else ()
        if any(map(forms, elements)) and all(map(self._only_builds_sets, n.parts)):
            parts = self._largest_constants(n.parts)
            if all(self._stabiliser(each) == self.group for each in parts):
                self._operations.add(n)
                return parts
        try:
            return None if forms(n) else [self._runtime.evaluate_constant(n)]
        except NoValue:
            return None

    def _only_builds_sets(self, n: Node) -> bool:
        """Whether a term has only operations that cannot distinguish values, and constants whose value is tested."""
        if not n.reads and not self._system.lowering.lazy_sets.lazy_forms(n):
            return True
        return n.code in _SET_BUILDERS and all(map(self._only_builds_sets, n.parts))

    def _has_model_value(self, n: Node) -> bool:
        if n not in self._names_values:
            is_own = isinstance(n.detail, ModelValue | Recursion)
            self._names_values[n] = is_own or any(map(self._has_model_value, n.parts))
        return self._names_values[n]


def _parts_of_union(formula: Closure) -> list[Closure] | None:
    """Return the sets that a formula unites, or the one for which it is a name, or else None."""
    if formula.op is Op.UNION:
        return formula.parts
    if formula.op is Op.FLATTEN and formula.parts[0].op is Op.SET:
        return formula.parts[0].parts
    meaning = None if formula.op is Op.CALL and formula.operator()[0].facts.recursions else formula.unfold_once()
    return None if meaning is None else [meaning]


def _inner_nodes(n: Node) -> tuple[Node, ...]:
    return (*n.parts, n.detail.body) if isinstance(n.detail, Recursion) and n.detail.body else n.parts


def is_commutative(fold: Node) -> bool:
    """Whether the form of a fold shows that each order gives the same result."""
    so_far, body = fold.parts[1], fold.parts[-1]
    return body.code in _COMMUTATIVE and [each for each in body.parts if each.reads & so_far.reads] == [so_far]


def is_safe_in_any_order(fold: Node) -> bool:
    """Whether each order also gives the same errors, unless a sum is large."""
    return is_commutative(fold) and fold.parts[-1].code in _SAFE_IN_ANY_ORDER


def _is_permutation(value: Value) -> bool:
    if not isinstance(value, Function):
        return value == ()
    return all(isinstance(each, ModelValue) for each in value) and value.keys() == {*value.values()}
