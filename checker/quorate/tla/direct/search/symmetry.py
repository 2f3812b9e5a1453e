"""The permutations of a `SYMMETRY` that keep the steps and the properties of a model.

A module can name a model value only through its constants. So a permutation is a symmetry if it keeps the value of each
largest constant term, unless an operation depends on the order or the name of a model value. `Init` need not be
symmetric.
"""

from collections.abc import Iterable
from itertools import compress
from typing import cast

from quorate.tla.direct.evaluator.interface import NodeFlag, NoValue, Runtime
from quorate.tla.direct.evaluator.permutations import Permutation, extend_group, permute_value
from quorate.tla.direct.model.graph import INFINITE, STATEMENTS, Code, Node, Recursion
from quorate.tla.direct.model.system import System
from quorate.tla.errors import BadConfiguration
from quorate.tla.values.forms import Atom, Function, ModelValue, Value, is_same

_MAX_PERMUTATIONS = 50_000
_COMMUTATIVE = frozenset({Code.PLUS, Code.TIMES, Code.UNION, Code.INTERSECTION, Code.AND, Code.OR})
_NUMBERS = frozenset({Code.PLUS, Code.MINUS, Code.TIMES, Code.QUOTIENT, Code.REMAINDER, Code.LENGTH, Code.CARDINALITY})
_SET_BUILDERS = frozenset({
    Code.NAME, Code.SET, Code.TUPLE, Code.RANGE, Code.SUBSETS, Code.FUNCTIONS, Code.PRODUCT, Code.UNION,
    Code.INTERSECTION, Code.DIFFERENCE, Code.WITH, Code.WITHOUT, Code.APPLY, Code.PLUS, Code.MINUS, *INFINITE,
})  # fmt: skip


class Symmetry:
    """The declared permutations that keep all constants. `group` begins with the identity.

    With `is_reduced`, constants distinguish some of the values that the configuration calls symmetric.
    With `is_partial`, there are too many permutations, so the group is a subgroup.
    """

    def __init__(self, system: System, runtime: Runtime, roots: Iterable[Node]) -> None:
        self._system, self._runtime = system, runtime
        self._operations: set[Node] = set()  # the nodes of the roots that are not within constants
        self._names_values: dict[Node, bool] = {}
        self.is_partial = False
        declared = self.group = self._declared_group()
        for constant in self._largest_constants(roots):
            self.group = self._stabiliser(constant)
        self.is_reduced = len(self.group) < len(declared)

    @property
    def moved_atoms(self) -> set[Atom]:
        return {old for each in self.group for old, new in zip(self.group[0], each, strict=True) if old is not new}

    def asymmetric_operations(self) -> list[Node]:
        """Return the operations of the last search whose result may have depended on the order or names of values."""
        flags = dict(self._runtime.node_flags())
        return [
            n
            for n in self._operations
            if (n.code in (Code.TO_STRING, Code.TO_JSON) and n.parts[0].code not in _NUMBERS)
            or (n in flags and (NodeFlag.TIE in flags[n] or (NodeFlag.ORDER in flags[n] and not is_commutative(n))))
        ]

    def _stabiliser(self, constant: Value) -> list[Permutation]:
        """Return the permutations of the group that keep a value."""
        images = (dict(zip(self._system.lowering.model_values, each, strict=True)) for each in self.group)
        return [*compress(self.group, (is_same(permute_value(constant, to), constant) for to in images))]

    def _declared_group(self) -> list[Permutation]:
        """Return the group that the permutations of the configuration generate, or as many of them as fit."""
        word, values = self._system.model.config.symmetry, self._system.lowering.model_values
        assert word is not None and self._system.symmetry is not None
        given = self._runtime.evaluate_constant(self._system.symmetry)
        if not isinstance(given, frozenset) or not all(map(_is_permutation, given)):
            raise BadConfiguration(f"`{word.text}` is not a set of permutations", word.span, "use `Permutations(S)`")
        group: list[Permutation] = [(*values,)]
        members, generators = {*group}, list[Permutation]()
        for new in (each for each in self._system.model.order.sorted(given) if isinstance(each, Function)):
            if (images := tuple(cast(Atom, new.get(each, each)) for each in values)) in members:
                continue
            generators.append(images)
            if (larger := extend_group(group, generators, _MAX_PERMUTATIONS)) is None:
                self.is_partial = True
                break
            group, members = larger, {*larger}
        return group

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


def _inner_nodes(n: Node) -> tuple[Node, ...]:
    return (*n.parts, n.detail.body) if isinstance(n.detail, Recursion) and n.detail.body else n.parts


def is_commutative(fold: Node) -> bool:
    """Whether the form of a fold shows that each order gives the same result."""
    so_far, body = fold.parts[1], fold.parts[-1]
    return body.code in _COMMUTATIVE and [each for each in body.parts if each.reads & so_far.reads] == [so_far]


def _is_permutation(value: Value) -> bool:
    if not isinstance(value, Function):
        return value == ()
    return all(isinstance(each, ModelValue) for each in value) and value.keys() == {*value.values()}
