"""The encoding of one instance: shapes of its types, positions of variables in a state, constants and quorums."""

from collections.abc import Sequence
from functools import cached_property

from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import Instance
from quorate.language import types as ty
from quorate.language.analyses.expanded_size import ExpandedSizes, UseCounts
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.guarded_definedness import GuardedDefinedness
from quorate.language.passes.sparse_maps.selection import why_not_sparse
from quorate.language.traverse import walk_parts
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.subroutines import Subroutines
from quorate.native.compiler.lower.values import LoweredValue, constant_lookup
from quorate.native.compiler.shapes import Sequence as SequenceShape
from quorate.native.compiler.state_packing import Layout, encode, lay_out
from quorate.support.frozen import frozen

VALUATION_FIELD = "the world"
"""The field for the index of the valuation of the constants. No variable has this name."""

MAX_STATE_BYTES = 512 << 10
"""Compiled code has several states on the stack of a thread, which usually has 8 MiB."""


class _LoweredSizes(ExpandedSizes):
    """Sizes in which the test of a key is one operation, since `sparse_maps` does not expand its definition."""

    def definition_use_counts(self, name: str) -> UseCounts:
        declared = self.declared[name]
        return (
            UseCounts([declared.parameters[0].uid])
            if declared.operation == "key"
            else super().definition_use_counts(name)
        )


@frozen
class Encoding:
    """An instance, and the representation of its values and states in C."""

    instance: Instance
    domains: Domains
    shapes: sh.Shapes
    layout: Layout
    analysis: Analysis
    subroutines: Subroutines | None = None  # without them, all calls and branches are expanded

    @cached_property
    def protection(self) -> GuardedDefinedness:
        return GuardedDefinedness(self.analysis)

    @cached_property
    def sizes(self) -> ExpandedSizes:
        return _LoweredSizes(self.analysis.spec)

    def shape_of(self, type_: ty.Type) -> sh.Shape | None:
        """The shape of a type, or None if it contains integers without bounds."""
        try:
            return self.shapes.shape_of(type_)
        except UnsupportedError:
            return None

    def least_shape(self, type_: ty.Type) -> sh.Shape:
        """A shape on which all operations of the type can be lowered. Integers without bounds are 0."""
        match type_:
            case ty.Int():
                return sh.Integer(0, 0)
            case ty.Option(item):
                return sh.Optional(self.least_shape(item))
            case ty.Map(key, value):
                return sh.Mapping(self.shapes.shape_of(key), self.least_shape(value))
            case ty.Entry(name):
                return sh.Tuple(ty.Record(name), tuple((part, self.least_shape(of)) for part, of in type_.fields))
            case ty.Set(item):
                return self.shapes.set_of(self.least_shape(item))
            case ty.Seq(index, item):
                return SequenceShape(
                    self.shapes.shape_of(index), self.least_shape(item), self.domains.max_length(type_)
                )
            case _:
                return self.shapes.shape_of(type_)

    # --- quorums

    def element_shape(self, quorum: str) -> sh.FiniteShape:
        """The shape of the elements of quorums."""
        of = next(q.of for q in self.instance.spec.quorums if q.name == quorum)
        shape = self.shapes.shape_of(of)
        assert isinstance(shape, sh.FiniteShape)
        return shape

    def members(self, quorum: LoweredValue) -> LoweredValue:
        """The members of a quorum as a set."""
        assert isinstance(quorum.shape, sh.FiniteShape) and isinstance(quorum.shape.type, ty.Quorum)
        name = quorum.shape.type.name
        shape = sh.Collection(self.element_shape(name), None)
        return constant_lookup(
            name, shape, [encode(shape, member) for member in self.domains.families[name]], quorum.term
        )

    def quorum_of(self, quorum: str, members: c.Term) -> c.Term:
        """The quorum with these members, which are given as a bit mask."""
        family = {sum(1 << e for e in member): i for i, member in enumerate(self.domains.families[quorum])}
        masks = 1 << self.element_shape(quorum).size
        return c.table_entry(quorum, [family.get(mask, 0) for mask in range(masks)], members, len(family).bit_length())

    # --- variables and constants

    def read(self, name: str, state: c.Name) -> LoweredValue:
        """The value of a variable or constant in a state."""
        if (found := self.layout.field_by_name.get(name)) is not None:
            return LoweredValue(found.shape, state).part(found.at, found.shape)
        world = self.read(VALUATION_FIELD, state).code if VALUATION_FIELD in self.layout.field_by_name else c.ZERO
        return constant_lookup(name, *self.constant(name), world)

    def constant(self, name: str) -> tuple[sh.Shape, list[int]]:
        """The shape of a constant, and its value in each valuation as a number."""
        type_ = next(constant.type for constant in self.instance.spec.constants if constant.name == name)
        values = [world.constants[name] for world in self.instance.valuations]
        shape = self.shape_for_values(type_, values)
        return shape, [encode(shape, value) for value in values]

    def shape_for_values(self, type_: ty.Type, values: Sequence[Value]) -> sh.Shape:
        """The shape of a type. Integers without bounds get the range of the given values."""
        match type_:
            case ty.Int():
                return sh.Integer(min(values), max(values)) if values else sh.EmptyShape()
            case ty.Option(item):
                return sh.Optional(self.shape_for_values(item, [v for v in values if v is not None]))
            case ty.Map(key, value):
                return sh.Mapping(
                    self.shapes.shape_of(key), self.shape_for_values(value, [x for v in values for x in v])
                )
            case ty.Set(item):
                inside = self.shape_for_values(item, [x for v in values for x in v])
                return self.shapes.set_of(inside, max([1, *map(len, values)]))
            case ty.Seq(index, item):
                inside = self.shape_for_values(item, [x for v in values for x in v])
                return SequenceShape(self.shapes.shape_of(index), inside, self.domains.max_length(type_))
            case _:
                return self.shapes.shape_of(type_)


def encoding_of(instance: Instance, capacity: int, shorter: Sequence[tuple[str, int]] = ()) -> Encoding:
    """The encoding of an instance. Its lists have this `capacity`, except those of the variables in `shorter`.

    Raises Unsupported if the ranges of integers depend on constants that the instance leaves open, or if a state is
    too large.
    """
    domains = instance.valuations[0].domains
    if any(world.domains is not domains for world in instance.valuations):
        raise UnsupportedError("the ranges of integers depend on a constant that the instance leaves open")
    for part in walk_parts(instance.spec):
        if type(part) is ty.Map and not ty.is_flat(part.key, instance.spec):  # not every code is a key
            why = why_not_sparse(instance.spec, part.key)
            cause = f"{why[0]} ({why[1].source.name}:{why[1].line})" if why else f"`{ty.show(part)}` is not sparse"
            raise UnsupportedError(f"{cause}, and only the interpreter stores such a map")
        if type(part) is ty.Set and (empty := domains.range_without_default(part)):
            raise UnsupportedError(f"the values of a sparse map have the empty range `{ty.show(empty)}`")
    shapes, own = sh.Shapes(domains, capacity), dict(shorter)
    placed = [
        (v.name, sh.with_capacity(shapes.shape_of(v.type), own.get(v.name, capacity))) for v in instance.spec.variables
    ]
    if len(instance.valuations) > 1:
        placed.append((VALUATION_FIELD, sh.Integer(0, len(instance.valuations) - 1)))
    if sum(sh.bits(shape) for _, shape in placed) > 8 * MAX_STATE_BYTES:
        raise UnsupportedError(f"a state needs more than {MAX_STATE_BYTES >> 10} KiB")
    return Encoding(instance, domains, shapes, lay_out(placed), Analysis(instance.spec))
