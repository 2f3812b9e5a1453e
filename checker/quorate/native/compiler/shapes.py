"""Shapes: the representation of values in generated C.

A value whose shape has at most 2^62 codes is one 64-bit word, its code. Other values are rows of bits, in which each
part has a fixed position. A shape determines the number of bits and these positions.

If a type is ordered, so are its codes. The code of an integer is its distance from the least value. In options, `none`
has code 0. Records and messages are numbers in mixed radix, and the first field is the most significant digit. Sets are
bit masks over the codes of their items. Sequences have their length in the highest bits, then the first item.
"""

from collections.abc import Iterator
from dataclasses import field, replace
from functools import cached_property
from math import prod
from typing import assert_never, cast

from quorate.interpret.domains import Domains
from quorate.language import types as ty
from quorate.native.compiler.errors import UnsupportedError
from quorate.support.frozen import frozen

MAX_BITS = 62
MAX_CODES = 1 << MAX_BITS
"""A shape with more codes than this is wide: its values are rows of bits."""

BIT_SET = 512
"""Sets over at most this many codes are bit sets. Sets over more codes are bit sets or lists, whichever is smaller."""


class SizedShape:
    """A shape with cached sizes, see the functions `codes` and `bits`."""

    @cached_property
    def codes(self) -> int | None:
        return _codes(cast(Shape, self))

    @cached_property
    def bits(self) -> int:
        return _row_bits(cast(Shape, self)) if self.codes is None else max(0, self.codes - 1).bit_length()


@frozen
class EmptyShape(SizedShape):
    """The shape without values, for the items of an empty collection and the content of `none`."""


@frozen
class FiniteShape(SizedShape):
    """Elements that are numbered from 0: booleans, sorts, orders, enumerators, members of a quorum family."""

    type: ty.Bool | ty.Sort | ty.Order | ty.Enum | ty.Quorum
    size: int


@frozen
class Integer(SizedShape):
    """Integers from `low` to `high`. A C variable contains the integer, a row or state its distance from `low`."""

    low: int
    high: int

    def __post_init__(self) -> None:
        if self.low < -MAX_CODES or self.high > MAX_CODES:
            raise UnsupportedError(f"an integer may need more than {MAX_BITS} bits")


@frozen
class Optional(SizedShape):
    item: Shape


@frozen
class Tuple(SizedShape):
    """A record or message: its fields by name, in order. For an enum with fields, `cases` are `types.case_layouts`."""

    type: ty.Record | ty.Message
    fields: tuple[tuple[str, Shape], ...]
    cases: tuple[tuple[ty.Type | None, ...], ...] = field(default=(), compare=False, repr=False)

    def index(self, name: str) -> int:
        """The position of a field."""
        return [each for each, _ in self.fields].index(name)


@frozen
class Mapping(SizedShape):
    """A total map: the values of all keys, in order of their codes."""

    key: Shape
    value: Shape


@frozen
class Collection(SizedShape):
    """A set.

    If `capacity` is None, it has one bit for each code of an item, else it is a sorted list of at most `capacity`
    items.
    """

    item: Shape
    capacity: int | None


@frozen
class Sequence(SizedShape):
    """A sequence of at most `longest` items whose positions are values of `index`."""

    index: Shape
    item: Shape
    longest: int


@frozen
class Multiset(SizedShape):
    """A bag: a sorted list in which items can be repeated."""

    item: Shape
    capacity: int


@frozen
class Queue(SizedShape):
    """A queue of messages of several kinds. The head comes first."""

    kinds: tuple[Tuple, ...]
    capacity: int

    @cached_property
    def item(self) -> TaggedMessage:
        return TaggedMessage(self.kinds)


@frozen
class TaggedMessage(SizedShape):
    """A message of one of several kinds. The low bits are the message, and the high bits the index of its kind."""

    kinds: tuple[Tuple, ...]

    @cached_property
    def payload(self) -> int:
        return max(bits(kind) for kind in self.kinds)


type Shape = (
    EmptyShape
    | FiniteShape
    | Integer
    | Optional
    | Tuple
    | Mapping
    | Collection
    | Sequence
    | Multiset
    | Queue
    | TaggedMessage
)

List = Collection | Multiset | Queue
"""Shapes whose values are lists. Sets can also be bit sets."""

BOOL = FiniteShape(ty.Bool(), 2)

# --- sizes ------------------------------------------------------------------------------------------


def codes(shape: Shape) -> int | None:
    """The number of codes for values of the shape, or None if it is wide. Some codes may not represent a value."""
    return shape.codes


def _codes(shape: Shape) -> int | None:
    match shape:
        case EmptyShape():
            return 0
        case FiniteShape(_, count):
            return count
        case Integer(low, high):
            return max(0, high - low + 1)
        case Optional(item):
            inside = codes(item)
            return None if inside is None else _count_if_narrow(inside + 1)
        case Tuple(_, fields):
            is_row = any(is_wide(part) for _, part in fields)
            return None if is_row else _count_if_narrow(prod(size(part) for _, part in fields))
        case Collection(item, capacity):
            inside = codes(item)
            return None if inside is None or capacity is not None else _power_of_two(inside)
        case Mapping(_, value):
            return None if is_wide(value) else _power_of_two(_row_bits(shape))
        case Sequence(_, item, _):
            return None if is_wide(item) else _power_of_two(_row_bits(shape))
        case TaggedMessage(kinds):
            return None if any(map(is_wide, kinds)) else _power_of_two(_row_bits(shape))
        case Multiset() | Queue():
            return None
        case _:
            assert_never(shape)


def _count_if_narrow(count: int) -> int | None:
    return count if count <= MAX_CODES else None


def _power_of_two(width: int) -> int | None:
    return 1 << width if width <= 62 else None


def is_wide(shape: Shape) -> bool:
    """Whether values of the shape are rows of bits rather than codes."""
    return codes(shape) is None


def bits(shape: Shape) -> int:
    """The number of bits that a value needs as part of a state or of another value."""
    return shape.bits


def words(shape: Shape) -> int:
    """The number of 64-bit words that a value needs, at least 1."""
    return max(1, (bits(shape) + 63) // 64)


def _row_bits(shape: Shape) -> int:
    match shape:
        case Optional(item):
            return 1 + bits(item)
        case Tuple(_, fields):
            return sum(bits(part) for _, part in fields)
        case Mapping(key, value):
            return size(key) * bits(value)
        case Collection(item, None):
            return size(item)
        case Sequence(_, item, longest):
            return length_bits(shape) + longest * bits(item)
        case Collection(_, int(capacity)) | Multiset(_, capacity) | Queue(_, capacity):
            return length_bits(shape) + capacity * bits(shape.item)
        case TaggedMessage(kinds):
            return shape.payload + max(0, len(kinds) - 1).bit_length()
        case EmptyShape() | FiniteShape() | Integer():
            raise AssertionError("always a code")
        case Collection():
            raise AssertionError("capacity is None or a number")
        case _:
            assert_never(shape)


def size(shape: Shape) -> int:
    """The number of codes of a shape that must not be wide: keys of maps, items of bit sets."""
    count = codes(shape)
    if count is None:
        raise UnsupportedError(f"a domain has more than 2^{MAX_BITS} values")
    return count


def length_bits(shape: Sequence | List) -> int:
    """The number of bits for the length of a list."""
    most = shape.longest if isinstance(shape, Sequence) else shape.capacity
    assert most is not None
    return most.bit_length()


def is_dense(shape: Shape) -> bool:
    """Whether every code below `codes` represents a value."""
    match shape:
        case EmptyShape() | FiniteShape() | Integer():
            return True
        case Optional(item):
            return is_dense(item)
        case Tuple(_, fields):
            return not shape.cases and all(is_dense(part) for _, part in fields)
        case Collection(item, capacity):
            return capacity is None and is_dense(item)
        case Mapping() | Sequence() | Multiset() | Queue() | TaggedMessage():
            return False
        case _:
            assert_never(shape)


# --- from types -------------------------------------------------------------------------------------


@frozen
class Shapes:
    """The shapes of types. Lists have this `capacity`."""

    domains: Domains
    capacity: int

    def shape_of(self, type_: ty.Type) -> Shape:
        """The shape for a variable or part of this type."""
        match type_:
            case ty.Bool() | ty.Sort() | ty.Order() | ty.Enum() | ty.Quorum():
                return FiniteShape(type_, self.domains.size(type_))
            case ty.Range():
                return Integer(*self.domains.bounds(type_))
            case ty.Option(item):
                return Optional(self.shape_of(item))
            case ty.Record() | ty.Message():
                fields, union = self.domains.fields(type_), ty.union_decl(self.domains.spec, type_)
                cases = ty.case_layouts(union) if union else ()
                named = ty.Record(type_.name) if isinstance(type_, ty.Entry) else type_  # without its ranges
                return Tuple(named, tuple((name, self.shape_of(item)) for name, item in fields), cases)
            case ty.Map(key, value):
                return Mapping(self.shape_of(key), self.shape_of(value))
            case ty.Set(item):
                return self.set_of(self.shape_of(item))
            case ty.Seq(index, item):
                return Sequence(self.shape_of(index), self.shape_of(item), self.domains.max_length(type_))
            case ty.Bag(item):
                return Multiset(self.shape_of(item), self.capacity)
            case ty.Queue(kinds):
                tuples = tuple(self.shape_of(ty.Message(kind)) for kind in kinds)
                return Queue(tuple(t for t in tuples if isinstance(t, Tuple)), self.capacity)
            case ty.Int():
                raise UnsupportedError("an integer without bounds is stored")
            case _:
                assert_never(type_)

    def set_of(self, item: Shape, capacity: int | None = None) -> Collection:
        """The shape of sets of these items: a bit set or a list, see BIT_SET."""
        count, listed = codes(item), Collection(item, capacity or self.capacity)
        if count is not None and (count <= BIT_SET or count <= bits(listed)):
            return Collection(item, None)
        return listed


def with_capacity(shape: Shape, capacity: int) -> Shape:
    """The shape of a list, or of a map of lists, with another capacity."""
    if isinstance(shape, Mapping):
        return replace(shape, value=with_capacity(shape.value, capacity))
    return replace(shape, capacity=capacity) if isinstance(shape, List) and shape.capacity else shape


# --- common shapes ----------------------------------------------------------------------------------


def join(left: Shape, right: Shape) -> Shape:
    """The smallest shape for the values of both shapes, which may differ only in ranges and capacities."""
    if left == right or isinstance(right, EmptyShape):
        return left
    match left, right:
        case EmptyShape(), _:
            return right
        case Integer(), Integer():
            return Integer(min(left.low, right.low), max(left.high, right.high))
        case Optional(), Optional():
            return Optional(join(left.item, right.item))
        case Tuple(), Tuple():
            pairs = zip(left.fields, right.fields, strict=True)
            return replace(left, fields=tuple((name, join(a, b)) for (name, a), (_, b) in pairs))
        case Mapping(), Mapping():
            return Mapping(left.key, join(left.value, right.value))
        case Sequence(), Sequence():
            return replace(left, item=join(left.item, right.item), longest=max(left.longest, right.longest))
        case Collection(), Collection():
            return _joined_sets(left, right)
        case Multiset(), Multiset():
            return Multiset(join(left.item, right.item), max(left.capacity, right.capacity))
        case Queue(), Queue():
            return replace(left, capacity=max(left.capacity, right.capacity))
        case _:
            raise AssertionError(f"{left} and {right} have no values in common")


def _joined_sets(left: Collection, right: Collection) -> Collection:
    item = join(left.item, right.item)
    count, capacities = codes(item), [capacity for capacity in (left.capacity, right.capacity) if capacity is not None]
    if count is not None and (not capacities or count <= BIT_SET):
        return Collection(item, None)
    return Collection(item, max(capacities, default=BIT_SET))


def parts(shape: Shape) -> Iterator[Shape]:
    """The shape and all shapes in it."""
    yield shape
    match shape:
        case Optional(item) | Collection(item) | Sequence(_, item) | Multiset(item):
            yield from parts(item)
        case Tuple(_, fields):
            for _, part in fields:
                yield from parts(part)
        case Mapping(key, value):
            yield from parts(key)
            yield from parts(value)
        case Queue(kinds) | TaggedMessage(kinds):
            for kind in kinds:
                yield from parts(kind)
        case EmptyShape() | FiniteShape() | Integer():
            pass
        case _:
            assert_never(shape)
