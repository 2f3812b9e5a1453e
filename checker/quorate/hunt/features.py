"""The features of states: what a hunt regards as new. They follow from the shapes of the variables, without hints.

A *view* selects some fields, and its *features* are their values on each node or each pair of nodes, together with
those of the global ones. Names of nodes are left out, so states that differ only in these have the same features:

* A node in a field counts only as "the node itself" or "another one".
* A set of nodes counts by its size, and by whether it contains the node itself.
* A map from nodes counts by the bag of its values.
* A global set of nodes, map from nodes or optional node is a field of each node.
* Messages count by their number.

With *ranks*, an element of an order counts only by its place among the elements in the same feature. So a node that has
entries of the terms 2 and 5 looks like one that has entries of the terms 1 and 2.

With *lengths*, a sequence counts only by its length, and its positions can have ranks too. Otherwise, if there are many
kinds of items, nearly every log is new, and these features crowd out all others.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from enum import IntEnum, IntFlag
from math import prod

from quorate.language import ir
from quorate.language import types as ty
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.nodes import Nodes
from quorate.native.compiler.state_packing import Layout
from quorate.support.digests import digest
from quorate.support.frozen import frozen

_LEAF_BITS = 62  # the most bits of a leaf
_FIELDS = _ELEMENTS = 64  # as in features.h


class Aspect(IntFlag):
    """Kinds of fields. `PEERS`: what a node knows about others. `VOLATILE` also has all other plain state."""

    DURABLE = 1
    VOLATILE = 2
    PEERS = 4
    GHOST = 8
    MESSAGES = 16


class LeafMode(IntEnum):
    """The contribution of a leaf: its value, whether that is the `operand`, or the number of its bits that are set.

    For a `RANK`, the `operand` is the place of the first element of its order among the elements of all orders.
    """

    VALUE = 0
    EQUALS = 1
    MEMBERS = 2
    RANK = 3


@frozen
class Digit:
    """A part of a number: `(number - skip) // weight % base`. A number below `skip` has no such part."""

    skip: int
    weight: int
    base: int


@frozen
class StateLeaf:
    """A number in a packed state: some bits, or a digit of them, or a digit of that one, and so on."""

    node: int
    """The node to which it belongs. The node after the last one has the global state."""
    field: int
    """The number of its variable, by which views select it."""
    aspect: Aspect
    path: str
    """Its name within the node. Leaves of a node with the same path are interchangeable."""
    at: int
    """The position of its first bit."""
    width: int
    """The number of its bits."""
    digits: tuple[Digit, ...] = ()
    reading: LeafMode = LeafMode.VALUE
    operand: int = 0
    """See `LeafMode`."""

    @property
    def salt(self) -> int:
        return int(digest(self.path)[:16], 16)

    def bits(self, first: int, width: int, name: object) -> StateLeaf:
        """The leaf for some of the bits of this one."""
        if self.digits:
            return self.digit(1 << first, 1 << width, name)
        return replace(self, path=f"{self.path}.{name}", at=self.at + first, width=width)

    def digit(self, weight: int, base: int, name: object, skip: int = 0) -> StateLeaf:
        """The leaf for a digit of this one."""
        return replace(self, path=f"{self.path}.{name}", digits=(*self.digits, Digit(skip, weight, base)))

    def equals(self, code: int, name: str) -> StateLeaf:
        """The leaf for whether this one has a value."""
        return replace(self, path=f"{self.path}.{name}", reading=LeafMode.EQUALS, operand=code)


def state_leaves(
    spec: ir.Spec, layout: Layout, nodes: Nodes, ranks: bool = False, lengths: bool = False
) -> list[StateLeaf]:
    """The leaves of all variables but the counters of limits."""
    variables = {variable.name: variable for variable in spec.variables}
    parts = _LeafSplitter(nodes, _ranked_orders(spec, layout, nodes, lengths) if ranks else {}, lengths)
    found: list[StateLeaf] = []
    for number, field in enumerate(layout.fields):
        variable = variables.get(field.name)
        if variable is None or variable.kind != "limit":
            whole = StateLeaf(
                nodes.count, number % _FIELDS, _aspect(variable), field.name, field.at, sh.bits(field.shape)
            )
            found += parts.split_variable(field.shape, whole)
    return [leaf for leaf in found if leaf.width]


def _ranked_orders(spec: ir.Spec, layout: Layout, nodes: Nodes, lengths: bool) -> dict[ty.Type, int]:
    """The orders that count by rank, with the places of their first elements in one word, as far as they fit.

    Roles are left out, and so are positions: the keys of a map, and those of a sequence whose items count.
    """
    ghosts = {variable.name for variable in spec.variables if variable.kind == "ghost"}
    parts = [part for field in layout.fields if field.name not in ghosts for part in sh.parts(field.shape)]
    positions = {part.key for part in parts if isinstance(part, sh.Mapping)}
    positions |= {part.index for part in parts if isinstance(part, sh.Sequence) and not lengths}
    places: dict[ty.Type, int] = {}
    used = 0
    for part in dict.fromkeys(part for part in parts if isinstance(part, sh.FiniteShape) and part not in positions):
        if isinstance(part.type, ty.Order) and part.type not in nodes.of and used + part.size <= _ELEMENTS:
            places[part.type] = used
            used += part.size
    return places


def _aspect(variable: ir.VariableDecl | None) -> Aspect:
    if variable is None or variable.kind == "durable":
        return Aspect.DURABLE
    if variable.holds_messages:
        return Aspect.MESSAGES
    return Aspect.GHOST if variable.kind == "ghost" else Aspect.VOLATILE


@frozen
class _LeafSplitter:
    """Divides values into leaves. `own`: the type and the code of the node to which they belong."""

    nodes: Nodes
    ranked: Mapping[ty.Type, int]
    lengths: bool
    own: tuple[ty.Type, int] | None = None

    def split_variable(self, shape: sh.Shape, whole: StateLeaf) -> Iterator[StateLeaf]:
        match shape:
            case sh.Mapping(sh.FiniteShape(type_), value) if type_ in self.nodes.of:
                if whole.aspect in Aspect.DURABLE | Aspect.VOLATILE and self._is_about_peers(value):
                    whole = replace(whole, aspect=Aspect.PEERS)
                for code, node in enumerate(self.nodes.of[type_]):
                    field = replace(whole, node=node).bits(
                        code * sh.bits(value), sh.bits(value), _node_label(type_, code)
                    )
                    yield from replace(self, own=(type_, code)).split_value(value, field)
            case sh.Collection(sh.FiniteShape(type_), None) if type_ in self.nodes.of:
                for code, node in enumerate(self.nodes.of[type_]):
                    yield replace(whole, node=node).bits(code, 1, _node_label(type_, code))
            case sh.Optional(sh.FiniteShape(type_)) if type_ in self.nodes.of:
                for code, node in enumerate(self.nodes.of[type_]):
                    yield replace(whole, node=node).equals(code + 1, _node_label(type_, code))
            case _:
                yield from self.split_value(shape, whole)

    def split_value(self, shape: sh.Shape, leaf: StateLeaf) -> Iterator[StateLeaf]:
        match shape:
            case sh.Multiset() | sh.Queue() | sh.Collection(_, int()):
                yield leaf.bits(0, sh.length_bits(shape), "length")
            case sh.Collection(item) if leaf.aspect is Aspect.MESSAGES or self._names_nodes(item):
                yield from (replace(piece, reading=LeafMode.MEMBERS) for piece in _raw_leaves(shape, leaf))
                if (own := self._own_code(item)) is not None:
                    yield leaf.bits(own, 1, "own")
            case sh.FiniteShape(type_) if type_ in self.ranked:
                yield replace(leaf, reading=LeafMode.RANK, operand=self.ranked[type_])
            case sh.Sequence(index, item, longest) if self.lengths:
                length = leaf.bits(longest * sh.bits(item), sh.length_bits(shape), "length")
                yield from self.split_value(index, length) if self._has_ranks(index) else [length]
            case _ if not self._names_nodes(shape) and not self._has_ranks(shape):
                yield from _raw_leaves(shape, leaf)
            case sh.FiniteShape():
                if (own := self._own_code(shape)) is not None:
                    yield leaf.equals(own, "own")
            case sh.Optional(item):
                yield from self._split_option(shape, item, leaf)
            case sh.Tuple(_, fields):
                for i, (name, part) in enumerate(fields):
                    if sh.is_wide(shape):
                        inner = leaf.bits(sum(sh.bits(s) for _, s in fields[:i]), sh.bits(part), name)
                    else:
                        inner = leaf.digit(prod(sh.size(s) for _, s in fields[i + 1 :]), sh.size(part), name)
                    yield from self.split_value(part, inner)
            case sh.Mapping(key, value):
                for code in range(sh.size(key)):
                    name = str(code == self._own_code(key) if self._names_nodes(key) else code)
                    yield from self.split_value(value, leaf.bits(code * sh.bits(value), sh.bits(value), name))
            case sh.Sequence(_, item, longest):
                yield leaf.bits(longest * sh.bits(item), sh.length_bits(shape), "length")
                for i in range(longest):
                    yield from self.split_value(item, leaf.bits(i * sh.bits(item), sh.bits(item), i))
            case _:
                yield from _raw_leaves(shape, leaf)

    def _split_option(self, shape: sh.Shape, item: sh.Shape, leaf: StateLeaf) -> Iterator[StateLeaf]:
        if sh.is_wide(shape):
            yield leaf.bits(0, 1, "some")
            yield from self.split_value(item, leaf.bits(1, sh.bits(item), "the"))
        elif isinstance(item, sh.FiniteShape) and self._names_nodes(item):
            yield leaf.equals(0, "none")
            if (own := self._own_code(item)) is not None:
                yield leaf.equals(own + 1, "own")
        else:
            yield leaf.equals(0, "none")
            yield from self.split_value(item, leaf.digit(1, sh.size(item), "the", skip=1))

    def _own_code(self, shape: sh.Shape) -> int | None:
        """The code of the node itself among the values of a shape."""
        return self.own[1] if self.own and isinstance(shape, sh.FiniteShape) and shape.type == self.own[0] else None

    def _names_nodes(self, shape: sh.Shape) -> bool:
        """Whether values of the shape can name nodes."""
        types = (part.type for part in sh.parts(shape) if isinstance(part, sh.FiniteShape))
        return any(isinstance(t, ty.Quorum) or t in self.nodes.of for t in types)

    def _has_ranks(self, shape: sh.Shape) -> bool:
        """Whether values of the shape contain elements that count by rank, other than as keys or in sets."""
        match shape:
            case sh.FiniteShape(type_):
                return type_ in self.ranked
            case sh.Optional(item) | sh.Mapping(_, item) | sh.Sequence(_, item):
                return self._has_ranks(item)
            case sh.Tuple(_, fields):
                return any(self._has_ranks(part) for _, part in fields)
            case _:
                return False

    def _is_about_peers(self, shape: sh.Shape) -> bool:
        match shape:
            case sh.Mapping(sh.FiniteShape(type_)) | sh.Collection(sh.FiniteShape(type_)):
                return type_ in self.nodes.of
            case _:
                return False


def _node_label(type_: ty.Type, code: int) -> str:
    """The name of a node in the paths of leaves. Only ordered nodes have different ones."""
    return str(code) if isinstance(type_, ty.Order) else "node"


def _raw_leaves(shape: sh.Shape, leaf: StateLeaf) -> Iterator[StateLeaf]:
    """Leaves with all bits of a value."""
    if not sh.is_wide(shape):
        yield leaf
        return
    for first in range(0, sh.bits(shape), _LEAF_BITS):
        yield leaf.bits(first, min(_LEAF_BITS, sh.bits(shape) - first), first)
