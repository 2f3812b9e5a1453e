"""Types as a lattice. A type is a union of members, at most one of each kind, so a join cannot fail.

In each type, a value of TLA+ has exactly one representation. So equality means the same in both languages. For this,
atoms that meet share an enum, records with the same fields share a declaration, and a type that has functions on
strings represents its records as such functions.
"""

from collections.abc import Hashable, Iterator
from dataclasses import field
from itertools import combinations, pairwise
from typing import Any

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import Unsupported
from quorate.tla.values.forms import Atom, Function, Order, Value

_MAX_TYPE_DEPTH = 10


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


type Domain = Interval | Elements | Product


@frozen
class Map:
    """Functions. If they have a `domain`, all have that one."""

    key: Type
    value: Type
    domain: Domain | None


Indexed = Tuple | Seq | Map
Member = Boolean | Integer | Sort | Enum | SetOf | Record | Indexed
type Type = tuple[Member, ...]

EMPTY: Type = ()
"""The type without values: that of an undefined expression, or of the elements of `{}`."""
BOOL: Type = (Boolean(),)
INT: Type = (Integer(),)

_RANKS = {Sort: 0, Enum: 1, Boolean: 2, Integer: 3, SetOf: 4, Tuple: 5, Seq: 5, Map: 5, Record: 6}


def kind_key(member: Member) -> tuple[Any, ...]:
    """Return the key that sorts a member in a union. A union has at most one member with each key."""
    detail = member.name if isinstance(member, Sort) else member.fields if isinstance(member, Record) else ""
    return _RANKS[type(member)], detail


def find_member(type_: Type, member_class: Any) -> Any:
    """Return the first member of a type that has this class, or None."""
    return next((member for member in type_ if isinstance(member, member_class)), None)


def components(member: Member) -> tuple[Type, ...]:
    """Return the types that a member is made of, except for the fields of a record."""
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
    return len(type_) > 1 or any(has_union(part) for member in type_ for part in components(member))


def is_inhabited(type_: Type) -> bool:
    """Whether no part of the type is EMPTY."""
    return bool(type_) and all(is_inhabited(part) for member in type_ for part in components(member))


def is_sequence(member: Member) -> bool:
    if isinstance(member, Map):
        return isinstance(member.domain, Interval) and member.domain.low == 1
    return isinstance(member, Tuple | Seq)


def has_varying_domain(member: Member) -> bool:
    return isinstance(member, Map) and member.domain is None


def _depth(type_: Type) -> int:
    return 1 + max((_depth(part) for member in type_ for part in components(member)), default=0)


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
        self.order = order
        self.cautious = cautious
        self.for_proof = for_proof
        self.asserts_keys = False
        """Whether a step fails at an `EXCEPT` outside the domain of any function on numbers, as it does for a range."""
        self.changed = False
        self.sorts: dict[str, frozenset[Value]] = {}
        self.helpers: dict[Hashable, Any] = {}
        self.refusals: list[Unsupported] = []
        """The refusals that only count in the last pass, because wider types can remove their cause."""
        self.incomparable_at: dict[Span | None, None] = {}
        self.term_members: set[Member] = set()
        self.has_mixed_tests = False
        """Whether a membership test may compare values of different kinds."""
        self.inspected_sorts: set[str] = set()
        """The sorts with an element of which the module asks more than whether it equals another value."""
        self.sorts_beside_numbers: set[str] = set()
        """The sorts that have been joined with numbers, or with Booleans, which Python takes for numbers."""
        self.meetings: set[tuple[Member | None, Member | None]] = set()
        """The members that share a union or a test, which takes their values as different. None stands for any set,
        function or string. Atoms meet by sharing an enum."""
        self.names: dict[Record, set[str]] = {}
        self._enums: dict[Atom, list[Atom]] = {}
        self._table: dict[Hashable, Type] = {}
        self._literals: dict[tuple[Record, str], set[Atom | int | None]] = {}
        self._in_partial_maps: set[Atom] = set()
        self._in_domains: set[Atom | bool] = set()
        self._keys: set[Type] = set()

    # --- the lattice --------------------------------------------------------------------------------

    def enum_of(self, atom: Atom) -> Enum:
        return Enum(self._enums.setdefault(atom, [atom])[0])

    def atoms(self, enum: Enum) -> list[Atom]:
        return self.order.sorted(self._enums[enum.atom])

    def join(self, *types: Type) -> Type:
        """Return the least type that has the values of all these types. This merges their enums."""
        if types and all(other == types[0] for other in types[1:]):
            return types[0]
        members: dict[Any, Member] = {}
        for member in (member for type_ in types for member in type_):
            other = members.get(kind_key(member))
            members[kind_key(member)] = member if other is None else self._merge_members(other, member)
        if (map_ := find_member((*members.values(),), Map)) and self.has_strings(map_.key):
            for record in [member for member in members.values() if isinstance(member, Record)]:
                members[kind_key(map_)] = map_ = self._merge_members(map_, self.as_map(record))
                del members[kind_key(record)]
        if any(isinstance(member, Integer | Boolean) for member in members.values()):
            self.sorts_beside_numbers.update(member.name for member in members.values() if isinstance(member, Sort))
        self.meetings.update(combinations(members.values(), 2))
        return tuple(members[key] for key in sorted(members))

    def overlap(self, first: Type, second: Type) -> bool:
        """Whether a value can have both types. If so, their enums are merged."""
        return len(self.join(first, second)) < len(first) + len(second)

    def mark_inspected(self, type_: Type) -> None:
        """Add the sorts among the members of a type to the `inspected_sorts`."""
        self.inspected_sorts.update(member.name for member in type_ if isinstance(member, Sort))

    def words(self) -> set[Atom]:
        """Return all atoms and names of fields that have occurred."""
        return {*self._enums, *(name for _, name in self._literals)}

    def has_strings(self, type_: Type) -> bool:
        return bool(enum := find_member(type_, Enum)) and any(isinstance(atom, str) for atom in self._enums[enum.atom])

    def _merge_members(self, first: Any, second: Any) -> Member:
        match first, second:
            case _ if first == second:
                return first  # type: ignore[no-any-return]
            case Enum(), Enum():
                atoms, added = self._enums[first.atom], self._enums[second.atom]
                if atoms is not added:
                    atoms += added
                    self._enums.update(dict.fromkeys(added, atoms))
                    self.changed = True
                return Enum(atoms[0])
            case SetOf(), SetOf():
                return SetOf(self.join(first.item, second.item))
            case Tuple(), Tuple() if len(first.items) == len(second.items):
                return Tuple(tuple(map(self.join, first.items, second.items)))
        values = self.join(self.value_type(first), self.value_type(second))
        has_same_domain = isinstance(first, Map) and isinstance(second, Map) and first.domain == second.domain
        if not has_same_domain and is_sequence(first) and is_sequence(second):
            return Seq(values)
        return self.make_map(
            self.join(self.key_type(first), self.key_type(second)), values, first.domain if has_same_domain else None
        )

    def _with_current_enums(self, type_: Type) -> Type:
        members: list[Member] = []
        for member in type_:
            parts = [self._with_current_enums(part) for part in components(member)]
            if isinstance(member, Map):
                members.append(self.make_map(parts[0], parts[1], member.domain))
            elif isinstance(member, SetOf | Seq):
                members.append(type(member)(parts[0]))
            else:
                members.append(self.enum_of(member.atom) if isinstance(member, Enum) else member)
                members[-1] = Tuple(tuple(parts)) if parts else members[-1]
        return self.join(tuple(members), EMPTY)

    # --- functions ----------------------------------------------------------------------------------

    def make_map(self, key: Type, value: Type, domain: Domain | None) -> Map:
        """Return a map type, and record its keys and values for `is_in_keys` and `sentinel`."""
        member = Map(key, value, domain)
        self.changed |= key not in self._keys and key != INT and self.has_ranges(key)  # see `is_in_keys`
        self._keys.add(key)
        if (enum := find_member(value, Enum)) and not self.is_total(member):
            self._in_partial_maps.add(enum.atom)
        if self.for_proof and isinstance(domain, Elements) and domain.sorts:
            self._in_domains.update(domain.values)
        return member

    def as_map(self, member: Record | Indexed) -> Map:
        domain = Elements(values=frozenset(member.fields)) if isinstance(member, Record) else None
        return (
            member if isinstance(member, Map) else self.make_map(self.key_type(member), self.value_type(member), domain)
        )

    def key_type(self, member: Record | Indexed) -> Type:
        if isinstance(member, Record):
            return self.join(*((self.enum_of(name),) for name in member.fields))
        return member.key if isinstance(member, Map) else INT if self.value_type(member) else EMPTY

    def value_type(self, member: Record | Indexed) -> Type:
        if isinstance(member, Record):
            return self.join(*(self.field_type(member, name) for name in member.fields))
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

    def all_members(self, type_: Type) -> set[Member]:
        """Return all members that a type is made of, also in the fields of records."""
        members = [*members_in(type_)]
        for record in (member for member in members if isinstance(member, Record)):
            members += {member for name in record.fields for member in members_in(self.field_type(record, name))} - {
                *members
            }
        return set(members)

    def mixes_kinds(self, type_: Type) -> bool:
        """Whether some part can be a number or a Boolean."""
        inner = [part for member in self.all_members(type_) for part in components(member)]
        inner += (
            self.field_type(record, name)
            for record in self.all_members(type_)
            if isinstance(record, Record)
            for name in record.fields
        )
        return any({*BOOL, *INT} <= {*part} for part in (type_, *inner))

    def has_ranges(self, type_: Type) -> bool:
        """Whether it has numbers or lengths for which a range must be guessed."""
        return any(self._has_range(member) for member in type_)

    def _has_range(self, member: Member) -> bool:
        if isinstance(member, Record):
            return any(self.has_ranges(self.field_type(member, name)) for name in member.fields)
        if isinstance(member, Map) and isinstance(member.domain, Interval):
            return self.has_ranges(member.value)
        return isinstance(member, Integer | Seq) or any(map(self.has_ranges, components(member)))

    def is_in_keys(self, member: Member) -> bool:
        return any(member in self.all_members(key) for key in self._keys)

    def sentinel(self, type_: Type) -> Enum | None:
        """Return the member that is written as `none`, if any.

        Options cannot be nested, and `infer` takes none as a key.
        """
        enum: Enum | None = find_member(type_, Enum) if len(type_) > 1 else None
        is_alone = enum is not None and len(self._enums[enum.atom]) == 1
        return enum if enum and is_alone and enum.atom not in self._in_partial_maps | self._in_domains else None

    # --- the order of values ------------------------------------------------------------------------

    def order_bounds(self, member: Member) -> tuple[Any, Any]:
        """Return where a member's values begin and end among those of other members, as keys of the order."""
        if isinstance(member, Sort | Enum):
            keys = [
                *map(self.order.sort_key, self.sorts[member.name] if isinstance(member, Sort) else self.atoms(member))
            ]
            return min(keys), max(keys)
        if isinstance(member, Seq | Map):
            return self.order.sort_key(()), (float("inf"),) if self.value_type(member) else self.order.sort_key(())
        example: Value = frozenset() if isinstance(member, SetOf) else (0,) * len(components(member)) or 0
        key = self.order.sort_key(Function(dict.fromkeys(member.fields, 0)) if isinstance(member, Record) else example)
        return key, key

    def is_ordered(self, type_: Type) -> bool:
        """Whether `choose` of a spec follows the `order`. It tries `none` first, and compares maps entry by entry."""
        members = sorted(type_, key=lambda member: (member != self.sentinel(type_), self.order_bounds(member)))
        return all(self.order_bounds(a)[1] < self.order_bounds(b)[0] for a, b in pairwise(members)) and all(
            all(self.is_ordered(self.field_type(member, name)) for name in member.fields)
            if isinstance(member, Record)
            else not has_varying_domain(member) and all(map(self.is_ordered, components(member)))
            for member in members
        )

    # --- variables and fields -----------------------------------------------------------------------

    def variable_type(self, name: str) -> Type:
        return self._table.get(name, EMPTY)

    def field_type(self, record: Record, name: str) -> Type:
        return self._table.get((record, name), EMPTY)

    def widen_variable(self, name: str, type_: Type) -> None:
        self._widen(name, type_, f"the variable `{name}`")

    def widen_field(self, record: Record, name: str, type_: Type, literal: Atom | int | None) -> None:
        """Widen a field for a value, which may be a `literal`. Raises RecursiveRecord."""
        if type_ != self.field_type(record, name) and record in self.all_members(type_):
            raise RecursiveRecord(record, name)
        self._literals.setdefault((record, name), set()).add(literal)
        self._widen((record, name), type_, f"the field `{name}`")

    def record_with_tag(self, union: Type, name: str, tag: Atom) -> Record | None:
        """Return the only one of several records with a field in which it can be the tag.

        Call it after the last pass.
        """
        records = [member for member in union if isinstance(member, Record) and name in member.fields]
        fitting = [record for record in records if self._literals.get((record, name), {None}) & {tag, None}]
        return fitting[0] if len(fitting) == 1 < len(records) else None

    def field_literals(self, record: Record, name: str) -> list[Atom]:
        """Return the values of a field, if it only gets literals."""
        literals = self._literals.get((record, name), {None})
        return [] if None in literals else self.order.sorted(literals)

    def begin_pass(self) -> None:
        """Update the stored types to the current enums, and clear all that belongs to one pass."""
        self._table = {key: self._with_current_enums(type_) for key, type_ in self._table.items()}
        self.changed, self.helpers, self.refusals, self.incomparable_at = False, {}, [], {}
        self.has_mixed_tests, self.term_members = False, set()

    def _widen(self, key: Hashable, type_: Type, what: str) -> None:
        old = self._table.get(key, EMPTY)
        new = self.join(old, type_)
        if new != old and _depth(new) > _MAX_TYPE_DEPTH:
            hint = "give the nested values a limited depth; types cannot be recursive"
            raise Unsupported(f"the values of {what} can be nested more than {_MAX_TYPE_DEPTH} levels deep", None, hint)
        self._table[key] = new
        self.changed |= new != old
