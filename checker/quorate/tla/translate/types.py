"""Types as a lattice. A type is a union of members, at most one of each kind, so a join cannot fail.

In each type, a value of TLA+ has exactly one representation. So equality means the same in both languages. For this,
atoms that meet share an enum, records with the same fields share a declaration, and a type that has functions on
strings represents its records as such functions.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from dataclasses import field
from itertools import pairwise
from typing import Any, TypeAlias

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import Unsupported
from quorate.tla.values import Atom, Function, Order, Value

_DEEPEST = 10


@frozen
class Boolean:
    pass


@frozen
class Integer:
    pass


@frozen
class Sort:
    name: str


@frozen
class Enum:
    """The strings and model values that share an enum with this one."""

    atom: Atom


@frozen
class SetOf:
    item: Type


@frozen
class Record:
    fields: tuple[str, ...]


@frozen
class Tuple:
    items: tuple[Type, ...]


@frozen
class Seq:
    item: Type


@frozen
class Interval:
    """A range of integers whose bounds are the same formulas, and so are equal in every instance."""

    low: Hashable
    high: Hashable
    term: Any = field(compare=False)


@frozen
class Elements:
    """All elements of some sorts, and some single values."""

    sorts: frozenset[str] = frozenset()
    values: frozenset[Atom | bool] = frozenset()


@frozen
class Product:
    """All tuples with an element of each of these sorts."""

    sorts: tuple[str, ...]


Domain: TypeAlias = Interval | Elements | Product


@frozen
class Map:
    """Functions. If they have a `domain`, all have that one."""

    key: Type
    value: Type
    domain: Domain | None


Indexed: TypeAlias = Tuple | Seq | Map
Member: TypeAlias = Boolean | Integer | Sort | Enum | SetOf | Record | Indexed
Type: TypeAlias = "tuple[Member, ...]"

EMPTY: Type = ()
"""The type without values: that of an undefined expression, or of the elements of `{}`."""
BOOL: Type = (Boolean(),)
INT: Type = (Integer(),)

_RANKS = {Sort: 0, Enum: 1, Boolean: 2, Integer: 3, SetOf: 4, Tuple: 5, Seq: 5, Map: 5, Record: 6}


def kind(member: Member) -> tuple[Any, ...]:
    detail = member.name if isinstance(member, Sort) else member.fields if isinstance(member, Record) else ""
    return _RANKS[type(member)], detail


def find(type_: Type, of: Any) -> Any:
    """The first member of this class."""
    return next((member for member in type_ if isinstance(member, of)), None)


def components(member: Member) -> tuple[Type, ...]:
    """The types that a member is made of, except for the fields of a record."""
    if isinstance(member, SetOf | Seq):
        return (member.item,)
    if isinstance(member, Map):
        return member.key, member.value
    return member.items if isinstance(member, Tuple) else ()


def members_in(type_: Type) -> Iterator[Member]:
    for member in type_:
        yield member
        for component in components(member):
            yield from members_in(component)


def has_union(type_: Type) -> bool:
    """Whether some part outside of records has several members."""
    return len(type_) > 1 or any(has_union(each) for member in type_ for each in components(member))


def is_inhabited(type_: Type) -> bool:
    """Whether no part of the type is EMPTY."""
    return bool(type_) and all(is_inhabited(each) for member in type_ for each in components(member))


def is_sequence(member: Member) -> bool:
    if isinstance(member, Map):
        return isinstance(member.domain, Interval) and member.domain.low == 1
    return isinstance(member, Tuple | Seq)


def has_many_domains(member: Member) -> bool:
    return isinstance(member, Map) and member.domain is None


def _depth(type_: Type) -> int:
    return 1 + max((_depth(each) for member in type_ for each in components(member)), default=0)


class RecursiveRecord(Unsupported):
    """A field of the `record` would contain a record with the same fields."""

    def __init__(self, record: Record, name: str) -> None:
        message = f"the field `{name}` can contain a record with the same fields as that around it"
        super().__init__(message, None, "rename a field of the inner record, or store only the fields that are needed")
        self.record = record


class Types:
    """The tables that only grow from pass to pass: enums, and the types of variables and fields.

    Formulas are folded by types, so a type never leaves out a value. One that would be recursive is refused.
    """

    def __init__(self, order: Order, *, cautious: bool, for_proof: bool) -> None:
        self.order, self.cautious, self.for_proof, self.changed = order, cautious, for_proof, False
        self.sorts: dict[str, frozenset[Value]] = {}
        self.helpers: dict[Hashable, Any] = {}
        self.refusals: list[Unsupported] = []
        """Those that only count in the last pass, because wider types can remove their cause."""
        self.clashes: dict[Span | None, None] = {}
        self.of_terms: set[Member] = set()
        self.has_mixed_tests = False
        """The comparisons whose operands may be of different kinds."""
        self.inspected_sorts: set[str] = set()
        """Those with an element of which the module asks more than whether it equals another value."""
        self.sorts_beside_numbers: set[str] = set()
        """Those that have been joined with numbers, or with Booleans, which Python takes for numbers."""
        self.names: dict[Record, set[str]] = {}
        self._enums: dict[Atom, list[Atom]] = {}
        self._table: dict[Hashable, Type] = {}
        self._literals: dict[tuple[Record, str], set[Atom | int | None]] = {}
        self._in_partial_maps: set[Atom] = set()
        self._in_domains: set[Atom | bool] = set()
        self._keys: set[Type] = set()

    # --- the lattice --------------------------------------------------------------------------------

    def enum(self, atom: Atom) -> Enum:
        return Enum(self._enums.setdefault(atom, [atom])[0])

    def atoms(self, enum: Enum) -> list[Atom]:
        return self.order.sorted(self._enums[enum.atom])

    def join(self, *types: Type) -> Type:
        if types and all(each == types[0] for each in types[1:]):
            return types[0]
        members: dict[Any, Member] = {}
        for member in (member for each in types for member in each):
            other = members.get(kind(member))
            members[kind(member)] = member if other is None else self._merged(other, member)
        if (map_ := find((*members.values(),), Map)) and self.has_strings(map_.key):
            for record in [each for each in members.values() if isinstance(each, Record)]:
                members[kind(map_)] = map_ = self._merged(map_, self.as_map(record))
                del members[kind(record)]
        if any(isinstance(each, Integer | Boolean) for each in members.values()):
            self.sorts_beside_numbers.update(each.name for each in members.values() if isinstance(each, Sort))
        return tuple(members[key] for key in sorted(members))

    def overlap(self, first: Type, second: Type) -> bool:
        """Whether a value can have both types. If so, their enums are merged."""
        return len(self.join(first, second)) < len(first) + len(second)

    def inspect(self, type_: Type) -> None:
        """Adds the sorts among its members to the `inspected_sorts`."""
        self.inspected_sorts.update(each.name for each in type_ if isinstance(each, Sort))

    def words(self) -> set[Atom]:
        """All atoms and names of fields that have occurred."""
        return {*self._enums, *(name for _, name in self._literals)}

    def has_strings(self, type_: Type) -> bool:
        return bool(enum := find(type_, Enum)) and any(isinstance(atom, str) for atom in self._enums[enum.atom])

    def _merged(self, first: Any, second: Any) -> Member:
        match first, second:
            case _ if first == second:
                return first  # type: ignore[no-any-return]
            case Enum(), Enum():
                kept, added = self._enums[first.atom], self._enums[second.atom]
                if kept is not added:
                    kept += added
                    self._enums.update(dict.fromkeys(added, kept))
                    self.changed = True
                return Enum(kept[0])
            case SetOf(), SetOf():
                return SetOf(self.join(first.item, second.item))
            case Tuple(), Tuple() if len(first.items) == len(second.items):
                return Tuple(tuple(map(self.join, first.items, second.items)))
        values = self.join(self.values(first), self.values(second))
        same = isinstance(first, Map) and isinstance(second, Map) and first.domain == second.domain
        if not same and is_sequence(first) and is_sequence(second):
            return Seq(values)
        return self.map(self.join(self.keys(first), self.keys(second)), values, first.domain if same else None)

    def _current(self, type_: Type) -> Type:
        """The type with the enums as they are now."""
        members: list[Member] = []
        for member in type_:
            parts = [self._current(each) for each in components(member)]
            if isinstance(member, Map):
                members.append(self.map(parts[0], parts[1], member.domain))
            elif isinstance(member, SetOf | Seq):
                members.append(type(member)(parts[0]))
            else:
                members.append(self.enum(member.atom) if isinstance(member, Enum) else member)
                members[-1] = Tuple(tuple(parts)) if parts else members[-1]
        return self.join(tuple(members), EMPTY)

    # --- functions ----------------------------------------------------------------------------------

    def map(self, key: Type, value: Type, domain: Domain | None) -> Map:
        found = Map(key, value, domain)
        self.changed |= key not in self._keys and key != INT and self.has_ranges(key)  # see `is_in_keys`
        self._keys.add(key)
        if (enum := find(value, Enum)) and not self.is_total(found):
            self._in_partial_maps.add(enum.atom)
        if self.for_proof and isinstance(domain, Elements) and domain.sorts:
            self._in_domains.update(domain.values)
        return found

    def as_map(self, member: Record | Indexed) -> Map:
        domain = Elements(values=frozenset(member.fields)) if isinstance(member, Record) else None
        return member if isinstance(member, Map) else self.map(self.keys(member), self.values(member), domain)

    def keys(self, member: Record | Indexed) -> Type:
        if isinstance(member, Record):
            return self.join(*((self.enum(name),) for name in member.fields))
        return member.key if isinstance(member, Map) else INT if self.values(member) else EMPTY

    def values(self, member: Record | Indexed) -> Type:
        if isinstance(member, Record):
            return self.join(*(self.field(member, name) for name in member.fields))
        return self.join(*member.items) if isinstance(member, Tuple) else components(member)[-1]

    def covers(self, domain: Domain | None, type_: Type) -> bool:
        """Whether all values of the type are in the domain."""
        if isinstance(domain, Product):
            return type_ == (Tuple(tuple((Sort(name),) for name in domain.sorts)),)
        return isinstance(domain, Elements) and all(
            (isinstance(member, Sort) and member.name in domain.sorts)
            or (isinstance(member, Enum) and domain.values.issuperset(self._enums[member.atom]))
            or (isinstance(member, Boolean) and domain.values >= {False, True})
            for member in type_
        )

    def is_total(self, member: Map) -> bool:
        """Whether it is written with a value for each key of its type. Otherwise its values are options."""
        return isinstance(member.domain, Interval) or self.covers(member.domain, member.key)

    def parts(self, type_: Type) -> set[Member]:
        """All members that a type is made of, also in the fields of records."""
        found = [*members_in(type_)]
        for record in (each for each in found if isinstance(each, Record)):
            found += {member for name in record.fields for member in members_in(self.field(record, name))} - {*found}
        return set(found)

    def mixes_kinds(self, type_: Type) -> bool:
        """Whether some part can be a number or a Boolean."""
        inner = [each for member in self.parts(type_) for each in components(member)]
        inner += (
            self.field(each, name) for each in self.parts(type_) if isinstance(each, Record) for name in each.fields
        )
        return any({*BOOL, *INT} <= {*each} for each in (type_, *inner))

    def has_ranges(self, type_: Type) -> bool:
        """Whether it has numbers or lengths for which a range must be guessed."""
        return any(self._has_range(each) for each in type_)

    def _has_range(self, member: Member) -> bool:
        if isinstance(member, Record):
            return any(self.has_ranges(self.field(member, name)) for name in member.fields)
        if isinstance(member, Map) and isinstance(member.domain, Interval):
            return self.has_ranges(member.value)
        return isinstance(member, Integer | Seq) or any(map(self.has_ranges, components(member)))

    def is_in_keys(self, member: Member) -> bool:
        return any(member in self.parts(key) for key in self._keys)

    def sentinel(self, type_: Type) -> Enum | None:
        """The member that is written as `none`. Options cannot be nested, and `infer` takes none as a key."""
        enum: Enum | None = find(type_, Enum) if len(type_) > 1 else None
        is_alone = enum is not None and len(self._enums[enum.atom]) == 1
        return enum if enum and is_alone and enum.atom not in self._in_partial_maps | self._in_domains else None

    # --- the order of values ------------------------------------------------------------------------

    def ends(self, member: Member) -> tuple[Any, Any]:
        """Where its values begin and end among those of other members, as keys of the order."""
        if isinstance(member, Sort | Enum):
            keys = [*map(self.order.key, self.sorts[member.name] if isinstance(member, Sort) else self.atoms(member))]
            return min(keys), max(keys)
        if isinstance(member, Seq | Map):
            return self.order.key(()), (float("inf"),) if self.values(member) else self.order.key(())
        example: Value = frozenset() if isinstance(member, SetOf) else (0,) * len(components(member)) or 0
        key = self.order.key(Function(dict.fromkeys(member.fields, 0)) if isinstance(member, Record) else example)
        return key, key

    def has_known_order(self) -> bool:
        """Whether all strings and names of fields are known to have the order that they have in TLC."""
        fields = (key[1] for key in self._table if isinstance(key, tuple))
        words = self.order.sorted({*self._enums, *fields})
        return not self.order.has_k_subsets and self.order.is_known_ascending(words)

    def is_ordered(self, type_: Type) -> bool:
        """Whether `choose` of a spec follows the `order`. It tries `none` first, and compares maps entry by entry."""
        members = sorted(type_, key=lambda each: (each != self.sentinel(type_), self.ends(each)))
        return all(self.ends(a)[1] < self.ends(b)[0] for a, b in pairwise(members)) and all(
            all(self.is_ordered(self.field(each, name)) for name in each.fields)
            if isinstance(each, Record)
            else not has_many_domains(each) and all(map(self.is_ordered, components(each)))
            for each in members
        )

    # --- variables and fields -----------------------------------------------------------------------

    def variable(self, name: str) -> Type:
        return self._table.get(name, EMPTY)

    def field(self, record: Record, name: str) -> Type:
        return self._table.get((record, name), EMPTY)

    def assign(self, name: str, type_: Type) -> None:
        """Widens a variable."""
        self._widen(name, type_, f"the variable `{name}`")

    def store(self, record: Record, name: str, type_: Type, literal: Atom | int | None) -> None:
        """Widens a field for a value, which may be a `literal`."""
        if type_ != self.field(record, name) and record in self.parts(type_):
            raise RecursiveRecord(record, name)
        self._literals.setdefault((record, name), set()).add(literal)
        self._widen((record, name), type_, f"the field `{name}`")

    def tagged(self, union: Type, name: str, tag: Atom) -> Record | None:
        """Of several records with a field, the only one in which it can be the tag. Call it after the last pass."""
        records = [each for each in union if isinstance(each, Record) and name in each.fields]
        fitting = [each for each in records if self._literals.get((each, name), {None}) & {tag, None}]
        return fitting[0] if len(fitting) == 1 < len(records) else None

    def tags(self, record: Record, name: str) -> list[Atom]:
        """The values of a field, if it only gets literals."""
        literals = self._literals.get((record, name), {None})
        return [] if None in literals else self.order.sorted(literals)

    def refresh(self) -> None:
        """Begins a pass."""
        self._table = {key: self._current(type_) for key, type_ in self._table.items()}
        self.changed, self.helpers, self.refusals, self.clashes = False, {}, [], {}
        self.has_mixed_tests, self.of_terms = False, set()

    def _widen(self, key: Hashable, type_: Type, what: str) -> None:
        old = self._table.get(key, EMPTY)
        new = self.join(old, type_)
        if new != old and _depth(new) > _DEEPEST:
            hint = "give the nested values a limited depth; types cannot be recursive"
            raise Unsupported(f"the values of {what} can be nested more than {_DEEPEST} levels deep", None, hint)
        self._table[key] = new
        self.changed |= new != old
