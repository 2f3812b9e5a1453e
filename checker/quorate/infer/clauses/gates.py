"""Circuits over tables, and the symbolic values that are made of their gates. runtime/circuit.h evaluates them."""

from collections.abc import Callable, Iterable
from enum import IntEnum
from functools import partial, reduce
from typing import Any

from quorate.infer.clauses.large_numbers import encode_number
from quorate.infer.clauses.tables import NoTableFormError, Subsets, TableLayout, Tables, is_scalar
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import UnionDecl
from quorate.support.frozen import frozen_by_identity

MAX_HOLES, MAX_REGISTERS = 8, 64  # as in the runtime
FALSE, TRUE = 0, 1
"""The gates of the numbers 0 and 1."""


class Gate(IntEnum):
    """The operations of gates. Those with a register and a domain apply their body to each element."""

    CONSTANT = 0  # number
    CELL_KEY = 1  # register with one of the `Cells` of a table, that table, position of the key
    REGISTER = 2  # register
    ELEMENTS = 3  # domain
    LEAST = 4  # domain
    LOAD = 5  # table, first key
    KEY = 6  # gate, next key
    NOT = 7
    AND = 8
    EQUAL = 9
    LESS = 10
    ADD = 11
    SUBTRACT = 12
    MULTIPLY = 13
    QUOTIENT = 14  # rounded down; 0 unless the divisor is positive
    BIT = 15  # number, position
    SELECT = 16
    SOME = 17  # register, domain, body
    SUM = 18  # register, domain, body
    GREATEST = 19  # register, domain, body: the greatest element for which it is true, or else 0


Wires = Any
"""A symbolic value: a gate for a scalar, a tuple for a record, a function for a map, or one of the classes below."""

Test = Callable[[Wires], int]


@frozen_by_identity
class OptionWires:
    """A symbolic option. `item` is None if the option is always none."""

    present: int
    item: Wires


@frozen_by_identity
class SequenceWires:
    length: int
    at: Callable[[int], Wires]


@frozen_by_identity
class SetWires:
    """A symbolic set. `has` tests one value, and `some` whether a test is true for some item."""

    has: Test
    some: Callable[[Test], int]
    total: Callable[[Test], int] | None = None
    """The sum of a number over the items, if the set is stored."""
    bits: int | None = None
    """The set as one of the `Subsets`, if it was made from that number."""


class CopyWires(tuple[Wires, ...]):
    """A message in transit, with its place in its queue or bag."""

    place: int

    def __new__(cls, fields: Iterable[Wires], place: int) -> CopyWires:
        copy = super().__new__(cls, fields)
        copy.place = place
        return copy


class FilteredWires(tuple[Wires, ...]):
    """A record from a set comprehension, with the gates that are true because it has passed the filter."""

    known: frozenset[int]

    def __new__(cls, fields: Iterable[Wires], known: frozenset[int]) -> FilteredWires:
        record = super().__new__(cls, fields)
        record.known = known
        return record


class GateList:
    """A growing circuit. A gate is its position in `listed`, and equal gates are made only once."""

    def __init__(self, tables: Tables) -> None:
        self.tables, self.spec, self.analysis = tables, tables.spec, Analysis(tables.spec)
        self._numbers: dict[tuple[int, int, int, int], int] = {}
        self.listed: list[tuple[int, int, int, int]] = []
        self._free = MAX_HOLES
        self._inputs: list[int] = []
        self.constant(FALSE)
        self.constant(TRUE)

    def gate(self, operation: Gate, a: int, b: int = 0, c: int = 0) -> int:
        key = (operation, a, b, c)
        if (number := self._numbers.get(key)) is None:
            number = self._numbers[key] = len(self.listed)
            self.listed.append(key)
        return number

    def constant(self, number: int) -> int:
        if (cell := encode_number(int(number), self.tables.landmarks)) is None:
            raise NoTableFormError
        return self.gate(Gate.CONSTANT, cell)

    # --- truth values

    def not_gate(self, a: int) -> int:
        if a <= TRUE:
            return TRUE - a
        return self.listed[a][1] if self.listed[a][0] is Gate.NOT else self.gate(Gate.NOT, a)

    def and_gate(self, a: int, b: int) -> int:
        return b if a in (TRUE, b) or b == FALSE else a if b == TRUE or a == FALSE else self.gate(Gate.AND, a, b)

    def or_gate(self, a: int, b: int) -> int:
        return self.not_gate(self.and_gate(self.not_gate(a), self.not_gate(b)))

    def and_all(self, gates: Iterable[int]) -> int:
        return reduce(self.and_gate, gates, TRUE)

    def conjuncts(self, a: int) -> frozenset[int]:
        operation, left, right, _ = self.listed[a]
        return self.conjuncts(left) | self.conjuncts(right) if operation is Gate.AND else frozenset((a,))

    def loop_gate(self, operation: Gate, domain: int, body: Callable[[int], int]) -> int:
        """A gate that applies a body to each element of a domain."""
        register = self._free
        if register == MAX_REGISTERS:
            raise NoTableFormError
        self._free += 1
        try:
            inner = body(self.gate(Gate.REGISTER, register))
        finally:
            self._free = register
        if operation is not Gate.SOME or inner == FALSE:
            return inner and self.gate(operation, register, domain, inner)
        parts = sorted(self.conjuncts(inner))  # those that do not depend on the element are tested once
        inside = [part for part in parts if self.inputs(part) >> register & 1]
        loop = self.gate(operation, register, domain, self.and_all(inside))
        return self.and_gate(self.and_all(part for part in parts if part not in inside), loop)

    def inputs(self, gate: int) -> int:
        """A bit for each free register that a gate depends on, and from `MAX_REGISTERS` on for each table."""
        known = self._inputs
        for operation, a, b, c in self.listed[len(known) : gate + 1]:
            if operation is Gate.LOAD:
                known.append(known[b] | 1 << MAX_REGISTERS + a)
            elif operation >= Gate.SOME:
                known.append(known[c] & ~(1 << a))
            elif operation > Gate.LOAD:
                known.append(known[a] | known[b] | known[c])
            else:
                known.append(1 << a if operation in (Gate.REGISTER, Gate.CELL_KEY) else 0)
        return known[gate]

    def only_item(self, type_: ty.Type, some: Callable[[Test], int]) -> Wires:
        """The item of a set that has exactly one. It must be a scalar, or a record of these."""
        if isinstance(type_, ty.Record | ty.Message):
            fields = enumerate(ty.fields(self.spec, type_))
            return tuple(self.only_item(part, partial(_some_field, some, i)) for i, (_, part) in fields)

        def if_chosen(value: int) -> int:
            return self.gate(Gate.SELECT, some(lambda item: self.equal(type_, item, value)), value, FALSE)

        return self.loop_gate(Gate.SUM, self.tables.domain(type_), if_chosen)

    def exists_value(self, type_: ty.Type, test: Test) -> int:
        """Whether the test is true for some value of a type."""
        if isinstance(type_, ty.Option):
            inside = self.exists_value(type_.item, lambda item: test(OptionWires(TRUE, item)))
            return self.or_gate(test(OptionWires(FALSE, None)), inside)
        if (union := ty.union_decl(self.spec, type_)) and union.untagged:
            members = enumerate(union.members.values())
            return reduce(
                self.or_gate,
                (self.exists_value(each, partial(self._test_union_member, union, i, test)) for i, each in members),
            )
        if isinstance(type_, ty.Record | ty.Message) and not union:
            fields = ty.fields(self.spec, type_)

            def chosen(values: tuple[Wires, ...]) -> int:
                if len(values) == len(fields):
                    return test(values)
                return self.exists_value(fields[len(values)][1], lambda value: chosen((*values, value)))

            return chosen(())
        if isinstance(type_, ty.Set):
            subsets = self.tables.domain(Subsets(type_.item))
            return self.loop_gate(Gate.SOME, subsets, lambda bits: test(self.bit_set(type_.item, bits)))
        return self.loop_gate(Gate.SOME, self.tables.domain(type_), test)

    def _test_union_member(self, union: UnionDecl, case: int, test: Test, value: Wires) -> int:
        """The test of the value of a union that has this value as one of its members."""
        fields = (OptionWires(TRUE, value) if i == case else OptionWires(FALSE, None) for i in range(len(union.cases)))
        return test((self.constant(case), *fields))

    # --- values

    def read(self, stored: TableLayout, keys: tuple[int, ...] = ()) -> Wires:
        """The value that tables have at these keys."""
        type_ = stored.type
        if is_scalar(type_):
            return self._load(stored, keys)
        if isinstance(type_, ty.Option):
            return OptionWires(self._load(stored, keys), self.read(stored.parts[0], keys))
        if isinstance(type_, ty.Record | ty.Message):
            return tuple(self.read(part, keys) for part in stored.parts)
        if isinstance(type_, ty.Set | ty.Bag):
            return self._read_set(stored, type_.item, keys)

        def at(key: Wires) -> Wires:
            if isinstance(type_, ty.Map) and not is_scalar(type_.key):
                key = self._position(type_.key, key)
            return self.read(stored.parts[0], (*keys, key))

        return SequenceWires(self._load(stored, keys), at) if isinstance(type_, ty.Seq) else at

    def _position(self, type_: ty.Type, value: Wires) -> int:
        """The number of values of a type that come before this one."""
        if isinstance(type_, ty.Option):
            if value.item is None:
                return FALSE
            return int(
                self.select(value.present, self.gate(Gate.ADD, TRUE, self._position(type_.item, value.item)), FALSE)
            )
        if isinstance(type_, ty.Record):
            union = ty.union_decl(self.spec, type_)
            return self._union_position(union, value) if union else self._record_position(type_, value)
        if isinstance(type_, ty.Set):
            return self._set_position(type_, value)
        return self.gate(Gate.SUBTRACT, value, self.gate(Gate.LEAST, self.tables.domain(type_)))

    def _set_position(self, type_: ty.Set, value: SetWires) -> int:
        """The number that has a bit for each member of a set of a sort."""
        if value.bits is not None:
            return value.bits
        subsets = self.tables.domain(Subsets(type_.item))
        return self.loop_gate(Gate.GREATEST, subsets, lambda bits: self.subset(self.bit_set(type_.item, bits), value))

    def _record_position(self, record: ty.Record, value: Wires) -> int:
        """The number of values of a record of scalars that come before this one."""
        found = FALSE
        for (_, part), item in zip(ty.fields(self.spec, record), value, strict=True):
            count = self.gate(Gate.ELEMENTS, self.tables.domain(part))
            found = self.gate(Gate.ADD, self.gate(Gate.MULTIPLY, found, count), self._position(part, item))
        return found

    def _union_position(self, union: UnionDecl, value: Wires) -> int:
        """The number of values of a union of scalars that come before this one."""
        found: Wires = None
        before = FALSE
        for member, part in zip(union.members.values(), value[1:], strict=True):
            domain = self.tables.domain(member)
            if part.item is not None:
                own = self._position(member, part.item)
                found = self.select(part.present, self.gate(Gate.ADD, before, own), found)
            before = self.gate(Gate.ADD, before, self.gate(Gate.ELEMENTS, domain))
        return int(found)

    def slot(self, stored: TableLayout, keys: tuple[int, ...]) -> OptionWires:
        """The item of a set in the slot that is the last of the keys."""
        return OptionWires(self._load(stored, keys), self._item(stored, keys))

    def _item(self, stored: TableLayout, keys: tuple[int, ...]) -> Wires:
        item, *place = (self.read(part, keys) for part in stored.parts)
        return CopyWires(item, *place) if place else item

    def _read_set(self, stored: TableLayout, item: ty.Type, keys: tuple[int, ...]) -> SetWires:
        def has(value: Wires) -> int:
            if is_scalar(item):
                return self._load(stored, (*keys, value))
            return some(lambda each: self.equal(item, each, value))

        def at(key: int, test: Test) -> tuple[int, int]:
            value = key if is_scalar(item) else self._item(stored, (*keys, key))
            return self._load(stored, (*keys, key)), test(value)

        def some(test: Test) -> int:
            return self.loop_gate(Gate.SOME, stored.domain, lambda key: self.and_gate(*at(key, test)))

        def total(number: Test) -> int:
            return self.loop_gate(Gate.SUM, stored.domain, lambda key: self.select(*at(key, number), FALSE))

        return SetWires(has, some, total)

    def bit_set(self, item: ty.Type, bits: int) -> SetWires:
        """The set of scalars whose bits are set in a number."""
        domain, has = self.tables.domain(item), partial(self.gate, Gate.BIT, bits)

        def some(test: Test) -> int:
            return self.loop_gate(Gate.SOME, domain, lambda each: self.and_gate(has(each), test(each)))

        return SetWires(has, some, bits=bits)

    def _load(self, stored: TableLayout, keys: tuple[int, ...]) -> int:
        link = FALSE
        for key in reversed(keys):
            link = self.gate(Gate.KEY, key, link)
        return self.gate(Gate.LOAD, stored.table, link)

    def as_set(self, type_: ty.Type, value: Wires) -> SetWires:
        """A set, or the members of a quorum."""
        found: SetWires = self.read(self.tables.members[type_.name])(value) if isinstance(type_, ty.Quorum) else value
        return found

    def subset(self, part: SetWires, whole: SetWires) -> int:
        return self.not_gate(part.some(lambda item: self.not_gate(whole.has(item))))

    def equal(self, type_: ty.Type, a: Wires, b: Wires) -> int:
        if is_scalar(type_):
            return TRUE if a == b else self.gate(Gate.EQUAL, min(a, b), max(a, b))
        if isinstance(type_, ty.Option):
            absent = self.and_gate(self.not_gate(a.present), self.not_gate(b.present))
            if a.item is None or b.item is None:
                return absent
            return self.or_gate(absent, self.and_all((a.present, b.present, self.equal(type_.item, a.item, b.item))))
        if isinstance(type_, ty.Record | ty.Message):
            fields = zip(ty.fields(self.spec, type_), a, b, strict=True)
            return self.and_all(self.equal(part, x, y) for (_, part), x, y in fields)
        if isinstance(type_, ty.Set):
            return self.and_gate(self.subset(a, b), self.subset(b, a))
        if isinstance(type_, ty.Map):
            return self.not_gate(
                self.exists_value(type_.key, lambda k: self.not_gate(self.equal(type_.value, a(k), b(k))))
            )
        if not isinstance(type_, ty.Seq):
            raise NoTableFormError
        if FALSE in (a.length, b.length):
            return self.equal(ty.Int(), a.length, b.length)

        def differ(k: int) -> int:
            return self.and_gate(self.is_position(k, a), self.not_gate(self.equal(type_.item, a.at(k), b.at(k))))

        return self.and_gate(
            self.equal(ty.Int(), a.length, b.length), self.not_gate(self.exists_value(type_.index, differ))
        )

    def is_position(self, key: int, sequence: SequenceWires) -> int:
        return self.and_gate(self.less_than(FALSE, key), self.not_gate(self.less_than(sequence.length, key)))

    def less_than(self, a: Wires, b: Wires) -> int:
        """The order of scalars, and of options of these."""
        if isinstance(a, int):
            return self.gate(Gate.LESS, a, b)
        inside = FALSE if a.item is None or b.item is None else self.less_than(a.item, b.item)
        return self.and_gate(b.present, self.or_gate(self.not_gate(a.present), inside))

    def select(self, test: int, a: Wires, b: Wires) -> Wires:
        """The value `if test then a else b`."""
        if a is None or b is None:
            return b if a is None else a
        if isinstance(a, int):
            return a if a == b else self.gate(Gate.SELECT, test, a, b)
        if isinstance(a, tuple):
            return tuple(self.select(test, x, y) for x, y in zip(a, b, strict=True))
        if isinstance(a, OptionWires):
            return OptionWires(self.select(test, a.present, b.present), self.select(test, a.item, b.item))
        if isinstance(a, SequenceWires):
            return SequenceWires(self.select(test, a.length, b.length), self.select(test, a.at, b.at))
        if isinstance(a, SetWires):
            total = a.total and b.total and self.select(test, a.total, b.total)
            return SetWires(self.select(test, a.has, b.has), self.select(test, a.some, b.some), total)
        return lambda argument: self.select(test, a(argument), b(argument))


def _some_field(some: Callable[[Test], int], place: int, test: Test) -> int:
    return some(lambda record: test(record[place]))
