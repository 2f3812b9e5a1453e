"""Operations on values in generated code: access to parts, construction, conversion and comparison.

All functions take values with a shape. They do not read expressions of the spec.
"""

from collections.abc import Callable, Iterator
from collections.abc import Sequence as Several
from itertools import accumulate, groupby
from math import prod

from quorate.language import types as ty
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.support.frozen import frozen

THE_WORKER = c.Name("w", c.WORKER)
"""The first argument of the functions of model.h."""

STATE_BEFORE, ACTION, STATE_AFTER = c.Name("s", c.STATE), c.Name("action", "uint32_t"), c.Name("n", c.STATE)
"""Parameters of the functions that check steps. Those that take steps or check states have only the first one."""

OVERFLOW: c.Body = (c.CallStatement(c.operation("overflow", THE_WORKER)),)
"""The statements for a list that is full: the search ends, and starts again with longer lists."""


@frozen
class LoweredValue:
    """A term and the shape of its value. The term is a row if the shape is wide, an integer, or else a code."""

    shape: sh.Shape
    term: c.Term

    @property
    def is_wide(self) -> bool:
        return sh.is_wide(self.shape)

    @property
    def code(self) -> c.Term:
        """The code of the value."""
        if not isinstance(self.shape, sh.Integer):
            return self.term
        return c.operation(c.WORD, self.term - self.shape.low)

    @property
    def row(self) -> c.Term:
        """The value as an argument of a function on rows."""
        return self.term if self.is_wide else c.operation("row", self.code)

    def part(self, at: c.Term | int, shape: sh.Shape) -> LoweredValue:
        """The part that begins at bit `at`."""
        if sh.is_wide(shape):
            return LoweredValue(shape, c.Part(self.term, c.term(at)))
        if sh.bits(shape) == 0:
            return with_statements(evaluate_for_errors(self.term, c.term(at)), value_of_code(shape, c.ZERO))
        return value_of_code(shape, c.Bits(self.term, c.term(at), sh.bits(shape)))

    def field(self, name: str) -> LoweredValue:
        """A field of a record or message."""
        shape = self.shape
        assert isinstance(shape, sh.Tuple)
        index = shape.index(name)
        part = shape.fields[index][1]
        if self.is_wide or sh.bits(part) == 0:
            return self.part(sum(sh.bits(s) for _, s in shape.fields[:index]), part)
        above = self.term // stride(shape, index)
        return value_of_code(part, above if index == 0 else above % sh.size(part))

    @property
    def is_some(self) -> c.Term:
        """Whether an option contains a value."""
        return c.Bits(self.term, c.ZERO, 1) if self.is_wide else c.operation("!=", self.term, 0)

    @property
    def content(self) -> LoweredValue:
        """The value in an option that contains one."""
        assert isinstance(self.shape, sh.Optional)
        return self.part(1, self.shape.item) if self.is_wide else value_of_code(self.shape.item, self.term - 1)

    @property
    def length(self) -> LoweredValue:
        """The length of a sequence, or the number of items in a list, as an integer."""
        shape = self.shape
        if isinstance(shape, sh.Sequence):
            return self.part(shape.longest * sh.bits(shape.item), sh.Integer(0, shape.longest))
        assert isinstance(shape, sh.List) and shape.capacity is not None
        return self.part(0, sh.Integer(0, shape.capacity))

    def item(self, index: c.Term, item: sh.Shape) -> LoweredValue:
        """The item of a list at an index from 0."""
        assert isinstance(self.shape, sh.List)
        return self.part(index * sh.bits(item) + sh.length_bits(self.shape), item)


def truth(condition: c.Term) -> LoweredValue:
    """A condition as a value."""
    return LoweredValue(sh.BOOL, condition)


def number(value: int) -> LoweredValue:
    """An integer constant."""
    return LoweredValue(sh.Integer(value, value), c.Constant(value, c.SIGNED))


def value_of_code(shape: sh.Shape, code: c.Term) -> LoweredValue:
    """The value that has a code."""
    if not isinstance(shape, sh.Integer):
        return LoweredValue(shape, code)
    if shape.low == shape.high:
        return with_statements(evaluate_for_errors(code), number(shape.low))
    return LoweredValue(shape, c.operation(c.SIGNED, code) + shape.low)


def stride(shape: sh.Tuple, index: int) -> int:
    """The weight of a field in the code of a record."""
    return prod(sh.size(part) for _, part in shape.fields[index + 1 :])


def item_at(shape: sh.Mapping | sh.Sequence, key: c.Term) -> c.Term:
    """The first bit of the item with this key (of a map: its code; of a sequence: its position from 1)."""
    if isinstance(shape, sh.Mapping):
        return key * sh.bits(shape.value)
    return (c.Constant(shape.longest) - key) * sh.bits(shape.item)


def list_call(function: str, row: c.Term, shape: sh.List, *arguments: c.Term | int) -> c.Operation:
    """A call of one of the functions on lists in values.h."""
    return c.operation(function, row, sh.length_bits(shape), sh.bits(shape.item), *arguments)


def bind_name(value: LoweredValue, name_hint: str) -> tuple[tuple[c.Let, ...], LoweredValue]:
    """The declaration of a name for the value, if it needs one, and the value under this name."""
    if c.is_short(value.term):
        return (), value
    name = c.Name(name_hint, name_type(value.term))
    return (c.Let(name, value.term),), LoweredValue(value.shape, name)


def bind_names(values: Several[LoweredValue], name_hint: str) -> tuple[c.Body, list[LoweredValue]]:
    """The declarations of names for several values, and the values under these names."""
    pairs = [bind_name(value, name_hint) for value in values]
    return tuple(let for lets, _ in pairs for let in lets), [value for _, value in pairs]


def evaluate_for_errors(*terms: c.Term) -> tuple[c.Let, ...]:
    """Statements for terms whose values are not needed: they may still be undefined."""
    return tuple(c.Let(c.Name("unused", name_type(term)), term) for term in terms if c.may_leave(term))


def split_off_failures(value: LoweredValue) -> tuple[c.Body, LoweredValue]:
    """Statements with all of a value that may leave, and the value after them."""
    body: c.Body = ()
    term = value.term
    while isinstance(term, c.Block):
        body, term = (*body, *term.body), term.value
    rest = LoweredValue(value.shape, term)
    let, rest = bind_name(rest, "operand") if c.may_leave(term) else ((), rest)
    return (*body, *let), rest


def name_type(term: c.Term) -> str:
    """The C type of a name for a term."""
    return c.ROW if c.is_row(term) else c.type_of(term)


def variable(name_hint: str, shape: sh.Shape) -> c.Name:
    """A new name for values of a shape."""
    return c.Name(name_hint, c.ROW if sh.is_wide(shape) else c.SIGNED if isinstance(shape, sh.Integer) else c.WORD)


def with_statements(body: Several[c.Statement], value: LoweredValue) -> LoweredValue:
    """A value that is computed after some statements."""
    return LoweredValue(value.shape, c.Block(tuple(body), value.term)) if body else value


def constant_lookup(name_hint: str, shape: sh.Shape, values: Several[int], index: c.Term) -> LoweredValue:
    """One of several constant values, which are given as numbers."""
    if len(set(values)) == 1 and index is not c.ZERO:
        return with_statements(evaluate_for_errors(index), constant_lookup(name_hint, shape, values[:1], c.ZERO))
    if not sh.is_wide(shape):
        return value_of_code(
            shape, c.table_entry(name_hint, values, index, sh.bits(shape)) if sh.bits(shape) else c.ZERO
        )
    step = 64 * sh.words(shape)
    table = sum(number << step * i for i, number in enumerate(values))
    return LoweredValue(shape, c.Part(c.Table(name_hint, table, step * len(values)), index * step))


def count_of(whole: LoweredValue) -> LoweredValue:
    """The number of items of a set."""
    shape = whole.shape
    assert isinstance(shape, sh.Collection)
    if shape.capacity is not None:
        return whole.length
    function = "count_bits" if sh.is_wide(shape) else "__builtin_popcountll"
    width = (sh.bits(shape),) if sh.is_wide(shape) else ()
    return LoweredValue(sh.Integer(0, sh.bits(shape)), c.operation(c.SIGNED, c.operation(function, whole.term, *width)))


# --- values under construction ----------------------------------------------------------------------


def build_value(
    shape: sh.Shape, name_hint: str, fill: Callable[[c.Name], Several[c.Statement]], start: LoweredValue | None = None
) -> LoweredValue:
    """A variable of this shape, after the statements that `fill` returns.

    Its initial value is `start`, or zero in all bits.
    """
    name = c.Name(name_hint, c.ROW if sh.is_wide(shape) else c.WORD)
    begin = c.ZERO if start is None else start.term if sh.is_wide(shape) else start.code
    declaration = c.Declare(name, begin, max(1, sh.bits(shape)) if sh.is_wide(shape) else 0)
    return LoweredValue(shape, c.Block((declaration, *fill(name)), name))


def put(to: c.Term, at: c.Term | int, value: LoweredValue, blank: bool = True) -> c.Put:
    """Assign a value to a part of a row."""
    term = value.term if value.is_wide else value.code
    return c.Put(to, c.term(at), sh.bits(value.shape), term, blank)


def assignment(name: c.Name, value: LoweredValue) -> c.Statement:
    """The statement that gives a variable this value."""
    return put(name, 0, value, blank=False) if value.is_wide else c.Assign(name, value.term)


def zero(shape: sh.Shape) -> LoweredValue:
    """The value whose bits are all zero: none, or an empty collection."""
    return LoweredValue(shape, c.Table("empty", 0, sh.bits(shape)) if sh.is_wide(shape) else c.ZERO)


def construct(shape: sh.Tuple, fields: Several[LoweredValue]) -> LoweredValue:
    """A record with these fields, which must have the shapes that it declares."""
    if not sh.is_wide(shape):
        code: c.Term = c.ZERO
        for i, field in enumerate(fields):
            code = code + field.code * stride(shape, i)
        return LoweredValue(shape, code)

    def fill(row: c.Name) -> c.Body:
        starts = accumulate((sh.bits(field.shape) for field in fields), initial=0)
        return tuple(put(row, at, field) for at, field in zip(starts, fields, strict=False) if not _is_none(field))

    return build_value(shape, shape.type.name, fill)


def _is_none(value: LoweredValue) -> bool:
    """Whether the value is the constant `none`, as are most fields of an enum with many cases."""
    return isinstance(value.shape, sh.Optional) and value == zero(value.shape)


def some_value(value: LoweredValue, shape: sh.Optional) -> LoweredValue:
    """An option that contains the value, which has the shape of its item."""
    if not sh.is_wide(shape):
        return LoweredValue(shape, value.code + 1)
    return build_value(shape, "some", lambda row: (put(row, 0, truth(c.TRUE)), put(row, 1, value)))


def add_item(to: c.Term, at: c.Term | int, shape: sh.List, item: LoweredValue, full: c.Body = OVERFLOW) -> c.Statement:
    """Add an item of the right shape to a set, bag or queue that starts at bit `at`."""
    if isinstance(shape, sh.Collection) and shape.capacity is None:
        return c.Put(to, item.code + at, 1, c.TRUE, blank=True)
    function = {sh.Collection: "set_put", sh.Multiset: "bag_put", sh.Queue: "queue_put"}[type(shape)]
    assert shape.capacity is not None
    row = to if at == 0 else c.Part(to, c.term(at))
    return c.IfStatement(c.negation(list_call(function, row, shape, shape.capacity, item.row)), full)


# --- loops ------------------------------------------------------------------------------------------


def for_each_item(whole: LoweredValue, body: Callable[[LoweredValue], Several[c.Statement]]) -> c.Body:
    """A loop over the items of a collection, map or sequence, one after the other."""
    let, whole = bind_name(whole, "items")
    source, name, item = item_loop_parts(whole, "item")
    return (*let, c.Loop(name, source, tuple(body(item))))


def some_item(whole: LoweredValue, test: Callable[[LoweredValue], c.Term]) -> c.Term:
    """Whether a condition holds for an item of a collection, map or sequence."""
    let, whole = bind_name(whole, "items")
    source, name, item = item_loop_parts(whole, "item")
    return c.Block(let, c.Exists(name, source, test(item)))


def every_item(whole: LoweredValue, test: Callable[[LoweredValue], c.Term]) -> c.Term:
    """Whether a condition holds for all items of a collection, map or sequence."""
    return c.negation(some_item(whole, lambda item: c.negation(test(item))))


def item_loop_parts(whole: LoweredValue, name_hint: str) -> tuple[c.Range | c.Members, c.Name, LoweredValue]:
    """The parts of a loop over a collection, map or sequence: the numbers to loop over, the variable, and the item."""
    shape = whole.shape
    index = c.Name("i", c.WORD)
    match shape:
        case sh.Collection(sh.EmptyShape()):
            return c.Range(c.ZERO, c.ZERO), index, LoweredValue(sh.EmptyShape(), c.ZERO)
        case sh.Collection(item, None):
            name = c.Name(name_hint, c.WORD)
            return c.Members(whole.term, sh.bits(shape)), name, value_of_code(item, name)
        case sh.Collection() | sh.Multiset() | sh.Queue():
            return c.Range(c.ZERO, whole.length.code), index, whole.item(index, shape.item)
        case sh.Mapping(key, value):
            return c.Range(c.ZERO, c.Constant(sh.size(key))), index, whole.part(item_at(shape, index), value)
        case sh.Sequence(_, item):
            end = whole.length.code + 1
            return c.Range(c.Constant(1), end), index, whole.part(item_at(shape, index), item)
        case _:
            raise AssertionError(f"{shape} has no items")


# --- conversions ------------------------------------------------------------------------------------


def always_fits(value: sh.Shape, place: sh.Shape) -> bool:
    """Whether every value of the first shape fits the second one. They may differ only in ranges and capacities."""
    if isinstance(value, sh.List) and isinstance(place, sh.List):
        return always_fits(value.item, place.item)
    return sh.join(value, place) == place


def fits(value: LoweredValue, place: sh.Shape) -> c.Term:
    """The condition that all integers and lengths of a value are in the ranges of a shape."""
    shape = value.shape
    if always_fits(shape, place):
        return c.TRUE
    match shape, place:
        case sh.Integer(low, high), sh.Integer(least, greatest):
            above = () if least <= low else (c.operation(">=", value.term, c.Constant(least, c.SIGNED)),)
            below = () if high <= greatest else (c.operation("<=", value.term, c.Constant(greatest, c.SIGNED)),)
            return c.conjunction(*above, *below)
        case sh.Optional(), sh.Optional(item):
            return c.disjunction(c.negation(value.is_some), fits(value.content, item))
        case sh.Tuple(), sh.Tuple(_, fields):
            return c.conjunction(*(fits(value.field(name), part) for name, part in fields))
        case sh.Sequence(), sh.Sequence(_, item, longest):
            items = c.TRUE if always_fits(shape.item, item) else every_item(value, lambda each: fits(each, item))
            return c.conjunction(fits(value.length, sh.Integer(0, longest)), items)
        case (sh.Mapping(), sh.Mapping(_, item)) | (sh.Collection(), sh.Collection(item)):
            return every_item(value, lambda each: fits(each, item))
        case _:
            return c.TRUE  # messages in transit were checked when they were sent


def convert(value: LoweredValue, place: sh.Shape) -> LoweredValue:
    """The value, converted to a shape that it fits."""
    match value.shape, place:
        case shape, _ if shape == place:
            return value
        case (sh.EmptyShape(), _) | (sh.Optional(sh.EmptyShape()), sh.Optional()):
            return with_statements(evaluate_for_errors(value.term), zero(place))
        case sh.Integer(), sh.Integer():
            return LoweredValue(place, value.term)
        case sh.Tuple(), sh.Tuple() if value.is_wide and sh.is_wide(place):
            let, value = bind_name(value, "whole")
            return with_statements(
                let, build_value(place, place.type.name, lambda row: [*_converted_fields(row, value, place)])
            )
        case _:
            return map_parts(value, place, convert)


def _converted_fields(row: c.Name, value: LoweredValue, place: sh.Tuple) -> Iterator[c.Put]:
    """Assign the fields of a wide record. Adjacent fields that keep their shape are copied at once."""
    assert isinstance(value.shape, sh.Tuple)
    before, start, at = dict(value.shape.fields), 0, 0
    for is_same, fields in groupby(place.fields, lambda field: before[field[0]] == field[1]):
        if is_same:
            width = sum(sh.bits(part) for _, part in fields)
            yield c.Put(row, c.Constant(at), width, c.Part(value.term, c.Constant(start)), blank=True)
            start, at = start + width, at + width
            continue
        for name, part in fields:
            yield put(row, at, convert(value.field(name), part))
            start, at = start + sh.bits(before[name]), at + sh.bits(part)


def map_parts(
    value: LoweredValue,
    place: sh.Shape,
    change: Callable[[LoweredValue, sh.Shape], LoweredValue],
    full: c.Body = OVERFLOW,
) -> LoweredValue:
    """The value in another shape, after applying `change` to its immediate parts.

    `full`: statements for a full list.
    """
    let, value = bind_name(value, "whole")
    match place:
        case sh.Optional():
            result = _mapped_option(value, place, change)
        case sh.Tuple(_, fields):
            result = construct(place, [change(value.field(name), part) for name, part in fields])
        case sh.Mapping() | sh.Sequence():
            result = _mapped_row(value, place, change)
        case sh.Collection() | sh.Multiset() | sh.Queue():
            inner = place.item

            def add(row: c.Name) -> c.Body:
                return for_each_item(value, lambda item: [add_item(row, 0, place, change(item, inner), full)])

            result = build_value(place, "items", add)
        case _:
            raise AssertionError(f"{value.shape} cannot be converted to {place}")
    return with_statements(let, result)


def _mapped_option(
    value: LoweredValue, place: sh.Optional, change: Callable[[LoweredValue, sh.Shape], LoweredValue]
) -> LoweredValue:
    found = some_value(change(value.content, place.item), place)
    if sh.is_wide(place):
        return build_value(place, "option", lambda row: [c.IfStatement(value.is_some, (put(row, 0, found),))])
    return LoweredValue(place, c.Select(value.is_some, found.term, c.ZERO))


def _mapped_row(
    value: LoweredValue, place: sh.Mapping | sh.Sequence, change: Callable[[LoweredValue, sh.Shape], LoweredValue]
) -> LoweredValue:
    source, index, item = item_loop_parts(value, "item")
    part = place.value if isinstance(place, sh.Mapping) else place.item

    def fill(row: c.Name) -> c.Body:
        copied = c.Loop(index, source, (put(row, item_at(place, index), change(item, part)),))
        return (copied,) if isinstance(place, sh.Mapping) else (copied, put_length(row, place, value.length.term))

    return build_value(place, "row", fill)


def put_length(row: c.Name, shape: sh.Sequence, length: c.Term) -> c.Put:
    """Assign the length of a sequence."""
    return put(
        row, shape.longest * sh.bits(shape.item), LoweredValue(sh.Integer(0, shape.longest), length), blank=False
    )


# --- comparisons ------------------------------------------------------------------------------------


def equal(left: LoweredValue, right: LoweredValue) -> c.Term:
    """Whether two values are equal."""
    if isinstance(left.shape, sh.Integer) and isinstance(right.shape, sh.Integer):
        return c.operation("==", left.term, right.term)
    both_ = sh.join(left.shape, right.shape)
    left, right = convert(left, both_), convert(right, both_)
    if sh.is_wide(both_):
        return c.operation("same_row", left.term, right.term, sh.bits(both_))
    return c.operation("==", left.term, right.term)


def compare_values(left: LoweredValue, operator: str, right: LoweredValue) -> c.Term:
    """A comparison of integers, elements of an order, or options of these."""
    if not isinstance(left.shape, sh.Integer):
        both_ = sh.join(left.shape, right.shape)
        left, right = convert(left, both_), convert(right, both_)
    return c.operation(operator, left.term, right.term)


# --- validity ---------------------------------------------------------------------------------------


def is_valid(value: LoweredValue) -> c.Term:
    """Whether a code below `codes` represents a value."""
    shape = value.shape
    if sh.is_dense(shape):
        return c.TRUE
    match shape:
        case sh.Optional():
            return c.disjunction(c.negation(value.is_some), is_valid(value.content))
        case sh.Tuple(_, fields):
            return c.conjunction(_has_its_fields(value, shape), *(is_valid(value.field(name)) for name, _ in fields))
        case sh.Mapping() | sh.Collection():
            return every_item(value, _valid_part)
        case sh.Sequence(_, item, longest):
            length = value.length.term
            places = [(i, value.part(item_at(shape, c.Constant(i)), item)) for i in range(1, longest + 1)]
            filled = (
                c.Select(c.operation(">=", length, i), _valid_part(each), c.operation("==", each.code, 0))
                for i, each in places
            )
            return c.conjunction(c.operation("<=", length, longest), *filled)
        case _:
            raise AssertionError(f"there are no loops over {shape}")


def _has_its_fields(value: LoweredValue, shape: sh.Tuple) -> c.Term:
    """Whether a value of an enum with fields has those of its case, and no others. True for other records."""
    if not shape.cases:
        return c.TRUE
    case, *fields = (value.field(name) for name, _ in shape.fields)

    def agrees(layout: tuple[ty.Type | None, ...]) -> c.Term:
        fixed = (
            (field, type_) for field, type_ in zip(fields, layout, strict=True) if not isinstance(type_, ty.Option)
        )
        return c.conjunction(*(c.negation(field.is_some) if type_ is None else field.is_some for field, type_ in fixed))

    return c.disjunction(
        *(c.conjunction(c.operation("==", case.term, i), agrees(each)) for i, each in enumerate(shape.cases))
    )


def _valid_part(part: LoweredValue) -> c.Term:
    count = sh.codes(part.shape)
    assert count is not None
    small = () if count == 1 << sh.bits(part.shape) else (c.operation("<", part.code, count),)
    return c.conjunction(*small, is_valid(part))
