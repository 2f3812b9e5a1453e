"""The variables and constants of a spec as tables of small numbers. The tables are the same for all instances.

A table has a cell for each choice of its keys, and each key is from a *domain*. A value of a scalar type is one cell. A
map adds a key. An option has a cell that says whether it is there. A set of scalars is a map to truth values, and a set
of other values is a map from *slots* to options. A bag has a slot for each copy, and one more table for its place. The
messages of one kind in all queues are such a bag, in which the places are those in the queues.
"""

from collections.abc import Iterable
from dataclasses import replace
from typing import assert_never

from quorate.infer.clauses.large_numbers import find_landmarks
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import transit_variables
from quorate.language.traverse import walk_with_callees
from quorate.support.frozen import frozen

MAX_KEYS = 6  # as in circuit.h
_MAX_FIELDS = 3  # of a key. With more, or with a range, a small instance has more keys than a block


class NoTableFormError(Exception):
    """A value or an operation has no form in tables."""


@frozen
class Slots:
    """The domain of the places of the items of a set, which has this table."""

    table: int


@frozen
class Cells:
    """The domain of the cells of a table, in which the first key varies fastest. For a set, the last key is a slot."""

    table: int


@frozen
class Subsets:
    """The domain of the sets of elements of a sort, each as a number with a bit for each element."""

    of: ty.Type


@frozen
class TableLayout:
    """Where a value is: its own table and the domain of its keys or slots, if it has them, and its parts."""

    type: ty.Type
    table: int = 0
    domain: int = 0
    parts: tuple[TableLayout, ...] = ()


def is_scalar(type_: ty.Type) -> bool:
    return isinstance(type_, ty.Bool | ty.Int | ty.Range | ty.Sort | ty.Order | ty.Quorum | ty.Enum)


class Tables:
    """The tables of a spec. Those of the variables come first, and then those of the constants."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec = spec
        self.landmarks = find_landmarks(spec)
        self.keys: list[tuple[int, ...]] = []
        """For each table, the domains of its keys."""
        self.values: list[int] = []
        """For each table, the domain of its cells."""
        self.domains: dict[ty.Type | Slots | Cells | Subsets, int] = {ty.Bool(): 0}
        self.roots: dict[str, TableLayout] = {}
        """The variables and constants, except those in `left_out`."""
        self.left_out: list[str] = []
        """The variables and constants that have no form in tables."""
        named = (ty.Sort, spec.sorts), (ty.Order, spec.orders), (ty.Quorum, spec.quorums), (ty.Enum, spec.enums)
        for type_ in (kind(each.name) for kind, declared in named for each in declared):
            self._add_domain(type_)
        for sort in spec.sorts:
            self.domains[Subsets(ty.Sort(sort.name))] = len(self.domains)
        self.stores = transit_variables(spec)
        self.transit_bags = {
            kind: replace(v, name=f"flying {kind}", type=ty.Bag(ty.Message(kind)), kind="flying", message=kind)
            for kind, v in self.stores.items()
        }
        """For each kind of messages in transit, a variable for their bag."""
        self.variables = [*(v for v in spec.variables if v not in self.stores.values()), *self.transit_bags.values()]
        self.ends = self._add_declarations(self.variables), self._add_declarations(spec.constants)
        """The number of tables after those of the variables, and after those of the constants."""
        self.members = {q.name: self._tabulate(ty.Map(ty.Quorum(q.name), ty.Set(q.of)), ()) for q in spec.quorums}
        """For each kind of quorums, the members of each quorum."""
        claims = tuple(p for p in spec.properties if p.kind in ("invariant", "lemma", "step"))
        bound = (
            part for part in walk_with_callees(spec, claims) if isinstance(part, ir.Binder) and part.domain is None
        )
        self.quantified = [*dict.fromkeys(each.type for each in bound if isinstance(each.type, ty.Range))]
        """The ranges over which the properties quantify."""
        for numbers in self.quantified:
            self._add_domain(numbers)

    def variable_layouts(self, name: str) -> list[TableLayout]:
        """The values that a variable of the spec is unpacked to."""
        bags = [self.transit_bags[kind].name for kind, v in self.stores.items() if v.name == name]
        return [self.roots[each] for each in bags or [name] if each in self.roots]

    def domain(self, type_: ty.Type | Cells | Subsets) -> int:
        """The domain of the values of a type. Raises NoTableFormError if it has none."""
        if type_ not in self.domains or isinstance(type_, ty.Record | ty.Option):
            raise NoTableFormError
        return self.domains[type_]

    def _add_declarations(self, declared: Iterable[ir.VariableDecl | ir.ConstantDecl]) -> int:
        for each in declared:
            try:
                self.roots[each.name] = self._tabulate_compound_map(each.type) or self._tabulate(each.type, ())
            except NoTableFormError:
                self.left_out.append(each.name)
        return len(self.keys)

    def _tabulate_compound_map(self, type_: ty.Type, keys: tuple[int, ...] = ()) -> TableLayout | None:
        """Return a map whose keys are sets of a sort, or a union or a record of scalars; None for another type.

        It can also be in the entries of maps with scalar keys.
        """
        if not isinstance(type_, ty.Map):
            return None
        if is_scalar(type_.key):
            domain = self._add_domain(type_.key)
            entry = self._tabulate_compound_map(type_.value, (*keys, domain))
            return entry and TableLayout(type_, 0, domain, (entry,))
        if isinstance(type_.key, ty.Set):
            domain = self.domain(Subsets(type_.key.item))
            return TableLayout(type_, 0, domain, (self._tabulate(type_.value, (*keys, domain)),))
        key = type_.key.item if isinstance(type_.key, ty.Option) else type_.key
        if not isinstance(key, ty.Record):
            return None
        union = ty.union_decl(self.spec, key)
        parts = (union.members if union and union.untagged else dict(ty.fields(self.spec, key))).values()
        if not union and (len(parts) > _MAX_FIELDS or any(isinstance(part, ty.Range) for part in parts)):
            return None
        for part in parts:
            self._add_domain(part)
        return self._tabulate_numbered_map(type_, keys)

    def _tabulate_numbered_map(self, type_: ty.Map, keys: tuple[int, ...]) -> TableLayout:
        """Return a map whose keys are not scalars. Its domain numbers these keys in their order."""
        domain = self.domains.setdefault(type_.key, len(self.domains))
        return TableLayout(type_, 0, domain, (self._tabulate(type_.value, (*keys, domain)),))

    def _add_domain(self, domain: ty.Type | Slots) -> int:
        if not isinstance(domain, Slots) and (not is_scalar(domain) or isinstance(domain, ty.Int)):
            raise NoTableFormError
        return self.domains.setdefault(domain, len(self.domains))

    def _add_table(self, keys: tuple[int, ...], values: int = 0) -> int:
        if len(keys) > MAX_KEYS:
            raise NoTableFormError
        self.keys.append(keys)
        self.values.append(values)
        return len(self.keys) - 1

    def _tabulate(self, type_: ty.Type, keys: tuple[int, ...]) -> TableLayout:
        match type_:
            case ty.Int():
                return TableLayout(type_, self._add_table(keys))
            case ty.Bool() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return TableLayout(type_, self._add_table(keys, self._add_domain(type_)))
            case ty.Option(item):
                return TableLayout(type_, self._add_table(keys), parts=(self._tabulate(item, keys),))
            case ty.Record() | ty.Message():
                return TableLayout(
                    type_, parts=tuple(self._tabulate(part, keys) for _, part in ty.fields(self.spec, type_))
                )
            case ty.Map(ty.Option(item)):
                self._add_domain(item)
                return self._tabulate_numbered_map(type_, keys)
            case ty.Map(key, value):
                domain = self._add_domain(key)
                return TableLayout(type_, 0, domain, (self._tabulate(value, (*keys, domain)),))
            case ty.Seq(index, item):
                domain = self._add_domain(index)
                return TableLayout(
                    type_, self._add_table(keys, domain), domain, (self._tabulate(item, (*keys, domain)),)
                )
            case ty.Set(item) if is_scalar(item):
                domain = self._add_domain(item)
                return TableLayout(type_, self._add_table((*keys, domain)), domain)
            case ty.Set(item):
                domain = self._add_domain(Slots(len(self.keys)))
                table = self._add_table((*keys, domain))
                if keys:
                    self.domains[Cells(table)] = len(self.domains)
                return TableLayout(type_, table, domain, (self._tabulate(item, (*keys, domain)),))
            case ty.Bag(item) if not keys:
                slots = self._tabulate(ty.Set(item), ())
                return replace(slots, type=type_, parts=(*slots.parts, self._tabulate(ty.Int(), (slots.domain,))))
            case ty.Bag() | ty.Queue():
                raise NoTableFormError
            case _:
                assert_never(type_)
