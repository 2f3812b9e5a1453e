"""The operators of a spec: its definitions, the parts of its state, constants and messages, and literal values."""

import itertools
from collections.abc import Iterator
from dataclasses import replace

from quorate.infer.clauses.assumed_quorums import find_assumed_quorums
from quorate.infer.clauses.grammar.item_sets import ItemSet, find_record_sets
from quorate.infer.clauses.grammar.phrases import ExpressionMaker, Operator
from quorate.infer.clauses.grammar.usage import Usage, is_alias
from quorate.infer.clauses.tables import Tables, is_scalar
from quorate.infer.clauses.threads import position_atoms
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.transit import (
    count_expression,
    in_transit_copies_of,
    in_transit_on_link,
    positions_expression,
)
from quorate.language.ir import build
from quorate.language.traverse import free_uids, subterms, walk_parts

READ = 3
"""The cost of a variable or a definition. phrases.py explains the unit."""
POSITION = 1
"""The cost of a test of a thread's position. Most lemmas about a process have one."""
FIELD = 1
"""The cost of a field of a message. It is low, because the variable for the message has a cost too."""
GUARD = 1
"""The extra cost of an option that must have a value."""
ZERO = 2
"""The cost of a number, or of the least element of an order."""
SOME_ENTRY = 3
"""The extra cost of the test that some entry of a sequence has a value in one field."""
IN_TRANSIT = 4
"""The cost of an atom about the copies or the order of messages."""

MAX_GIVEN = 4
"""A pattern for messages gives at most this number of fields, or all."""
MAX_CALLS = 4
"""The most choices of variables for the maps that one definition takes."""

_UNWRITTEN = ("limit", "observer")
_WORDS = {"copies": ir.QueueLength, "ahead": ir.Ahead, "positions": ir.Positions}  # a spec can declare these names


class Operators:
    """The operators of one spec. `variables` has the types over which clauses quantify.

    `messages` has the set over which a variable for a message or a record ranges. For a record, it is the first one
    with the fewest keys. `quorums` has the constant for each type of assumed quorums, and `sets` has the sets of both.
    """

    def __init__(self, tables: Tables, make: ExpressionMaker, usage: Usage) -> None:
        self.spec, self._tables, self._make, self.usage = tables.spec, tables, make, usage
        self._analysis = Analysis(self.spec)
        named = tables.roots.keys() - {p.asserted for p in self.spec.properties}
        self._stored = [v for v in tables.variables if v.name in named and v.kind not in _UNWRITTEN]
        sets = [(v, v.type.item) for v in self._stored if v.holds_messages and isinstance(v.type, ty.Set | ty.Bag)]
        self._networks = [(v, kind) for v, kind in sets if isinstance(kind, ty.Message)]
        sent = {kind: v for v, kind in self._networks if v.kind == "sent" and self._has_many_fields(kind)}
        self.in_transit = {kind: v for v, kind in self._networks if isinstance(v.type, ty.Bag)}
        self.messages: dict[ty.Type, ItemSet] = {
            kind: ItemSet(make.read(v), tables.roots[v.name]) for kind, v in (sent | self.in_transit).items()
        }
        records = (each for v in self._stored for each in find_record_sets(make, make.read(v), tables.roots[v.name]))
        for record, items in sorted(records, key=lambda pair: len(pair[1].keys)):
            if self._has_many_fields(record, len(items.keys)):
                self.messages.setdefault(record, items)
        roles = {"", *(role.name for role in self.spec.roles)}
        self._names = {each.name for each in self.spec.definitions if each.name.rpartition(".")[0] in roles}
        self._given = [each for each in self.spec.constants if each.origin is not ir.Origin.BOUND]
        self._names |= {each.name for each in (*self._stored, *tables.stores.values(), *self._given)}
        own = self._names | {case for enum in self.spec.enums for case in enum.values}
        self._hidden = tuple(operation for word, operation in _WORDS.items() if word in own)
        keys = {domain for keys in tables.keys for domain in keys}
        ranges = [each for each, domain in tables.domains.items() if isinstance(each, ty.Range) and domain in keys]
        numbers = ranges or tables.quantified
        self.variables: list[ty.Type] = [
            each
            for each in tables.domains
            if isinstance(each, ty.Sort | ty.Order | ty.Quorum) or (isinstance(each, ty.Range) and each in numbers)
        ]
        generated = {ty.Sort(each.receiver) for each in self.spec.called_procedures if each.receiver and not each.role}
        self.variables = [each for each in self.variables if each not in generated]
        self.quorums: dict[ty.Type, ir.ConstantDecl] = {}
        for each in find_assumed_quorums(self.spec):
            self.quorums.setdefault(ty.Set(each.of), each.constant)
        families = {type_: ItemSet(make.read(each), tables.roots[each.name]) for type_, each in self.quorums.items()}
        self.sets = self.messages | families
        self.variables += self.sets

    def all_operators(self) -> Iterator[Operator]:
        make = self._make
        yield from self._constants()
        for path in self._definitions():
            yield from self._path_operators(path)
        declared: list[ir.VariableDecl | ir.ConstantDecl] = [v for v in self._stored if not v.holds_messages]
        declared += (each for each in self._given if each not in self.quorums.values())
        for each in declared:
            if each.name in self._tables.roots and not any(isinstance(t, ty.Message) for t in ty.types_in(each.type)):
                yield from self._path_operators(Operator((), make.read(each), each.type, READ))
        for keys, test in position_atoms(make):
            yield self._with_heads(Operator(keys, test.formula, ty.Bool(), POSITION))
        for kind in self.messages:
            message = make.binder(kind)
            yield from self._field_operators(Operator((message,), make.reference(message), kind, FIELD))
        for quorum in self.spec.quorums:
            item, whole = make.binder(quorum.of), make.binder(ty.Quorum(quorum.name))
            inside = build.compare(make.reference(item), "in", make.reference(whole))
            yield self._with_heads(Operator((item, whole), inside, ty.Bool(), 1))
        for type_ in self.quorums:
            item, whole = make.binder(ty.component_types(type_)[0]), make.binder(type_)
            inside = build.compare(make.reference(item), "in", make.reference(whole))
            yield self._with_heads(Operator((item, whole), inside, ty.Bool(), 1))
        for record in self.spec.records:
            if not isinstance(record, ir.UnionDecl) and all(is_scalar(part) for _, part in record.fields):
                fields, type_ = tuple(make.binder(part) for _, part in record.fields), ty.Record(record.name)
                built = ir.Construct(tuple(map(make.reference, fields)), type=type_, span=make.span)
                yield self._with_heads(Operator(fields, built, type_, 1))
        for variable, kind in self._networks:
            yield from self._sent_patterns(variable, kind)

    def key_operators(self) -> Iterator[Operator]:
        """For an item of one of several sets, the keys of its set. Like a variable, such a key is usual anywhere."""
        for kind, items in self.messages.items():
            item = self._make.binder(kind)
            for position, key in enumerate(items.keys):
                value = items.key_of(self._make.reference(item), position)
                yield Operator((item,), value, key.type, FIELD, places=("?",))

    def transit_atoms(self) -> Iterator[Operator]:
        """The atoms `copies(m) <= 1` and `ahead(m, n)`, and that `m` is the last of its kind in its queue."""
        make, stores = self._make, self._tables.stores
        for first, second in itertools.product(self.in_transit, repeat=2):
            binders = make.binder(first), make.binder(second)
            m, n = (in_transit_copies_of(self.spec, make.reference(each)) for each in binders)
            if m.store == n.store and stores[m.kind].kind == "channels":
                yield Operator(binders, ir.Ahead(m, n, type=ty.Bool(), span=make.span), ty.Bool(), IN_TRANSIT)
            if first == second and stores[m.kind].kind == "flying":
                is_single = build.compare(count_expression(m), "<=", make.constant(ty.Int(), 1))
                yield Operator(binders[:1], is_single, ty.Bool(), IN_TRANSIT)
            elif first == second and len(m.fields) > 2:
                is_last = build.compare(
                    count_expression(in_transit_on_link(self.spec, m.kind, *m.fields[-2:])),
                    "in",
                    positions_expression(m),
                )
                yield Operator(binders[:1], is_last, ty.Bool(), 2 * IN_TRANSIT)

    def can_quote(self, expr: ir.Expr) -> bool:
        """Whether the text of a lemma can name all variables, constants and definitions in the expression."""
        parts = [*subterms(expr)]
        if any(isinstance(part, self._hidden) for part in parts):
            return False
        return all(part.name in self._names for part in parts if isinstance(part, ir.Read | ir.Call))

    def argument_types(self, operator: Operator) -> list[ty.Type]:
        """A number must have the range of its parameter, unless a definition computes all its keys from it."""
        types = [each.type for each in operator.parameters]
        if not isinstance(operator.expr, ir.Call):
            return types
        parts = subterms(self._analysis.inline_calls(operator.expr, self._analysis.is_arithmetic))
        keys = [each.key for each in parts if isinstance(each, ir.At) and isinstance(each.key.type, ty.Int)]
        is_computed = bool(keys) and all(isinstance(each, ir.Divide | ir.Call) for each in keys)
        return [ty.Int() if is_computed and isinstance(each, ty.Range) else each for each in types]

    def is_message(self, type_: ty.Type) -> bool:
        """Whether it is a kind of messages, or the union of records that a module of TLA+ has in their place."""
        union = ty.union_decl(self.spec, type_)
        return isinstance(type_, ty.Message) or (type_ in self.messages and union is not None and union.untagged)

    def _has_many_fields(self, kind: ty.Message | ty.Record, keys: int = 0) -> bool:
        """Whether one variable for an item is better than one for each field, and for each key of its set."""
        if union := ty.union_decl(self.spec, kind):
            return any(isinstance(x, ty.Record) and self._has_many_fields(x, keys) for x in union.members.values())
        return keys + len(ty.fields(self.spec, kind)) > 2

    def _with_heads(self, path: Operator) -> Operator:
        uses = [use for part in subterms(path.expr) for use in self.usage.places(part)]
        places = {key.uid: place for place, key in reversed(uses) if isinstance(key, ir.Local)}
        head = "" if isinstance(path.expr, ir.Const | ir.Construct) else next(iter(self.usage.heads(path.expr)), "?")
        ordered = tuple(places.get(binder.uid, "?") for binder in path.parameters)
        return replace(path, head=head, places=ordered)

    def _constants(self) -> Iterator[Operator]:
        spec = self.spec
        values: list[tuple[ty.Type, int, int]] = [(ty.Bool(), value, 0) for value in (True, False)]
        values += [(ty.Order(order.name), 0, ZERO) for order in spec.orders if order.from_zero]
        values += [(ty.Enum(enum.name), i, 0) for enum in spec.enums for i in range(len(enum.values))]
        values += [(ty.Sort(name), 0, 0) for name in spec.fixed_sizes]
        written = walk_parts((spec.actions, spec.procedures, spec.definitions, spec.variables))
        numbers = {
            0,
            *self._tables.landmarks,
            *(int(e.value) for e in written if isinstance(e, ir.Const) and isinstance(e.type, ty.Int)),
        }
        values += [(ty.Int(), number, ZERO) for number in sorted(numbers)]
        return (Operator((), self._make.constant(type_, value), type_, cost) for type_, value, cost in values)

    def _definitions(self) -> Iterator[Operator]:
        for each in self.spec.definitions:
            if each.name in self._names and not is_alias(each):
                names = [self._make.binder(binder.type) for binder in each.parameters]
                for arguments in itertools.islice(itertools.product(*map(self._arguments, names)), MAX_CALLS):
                    call = ir.Call(each.name, arguments, type=ty.erase_ranges(each.type), span=self._make.span)
                    yield Operator(tuple(name for name in names if name.uid in free_uids(call)), call, each.type, READ)

    def _arguments(self, parameter: ir.Binder) -> list[ir.Expr]:
        """The parameter itself, or for a map the variables of its type, because no other term is a whole map."""
        maps = (v for v in self._stored if isinstance(v.type, ty.Map) and v.role is None)
        fitting = [self._make.read(v) for v in maps if ty.erase_ranges(v.type) == ty.erase_ranges(parameter.type)]
        return fitting or [self._make.reference(parameter)]

    # --- the parts of values

    def _path_operators(self, path: Operator) -> Iterator[Operator]:
        if not isinstance(path.type, ty.Map | ty.Seq):
            yield self._with_heads(path)
        yield from self._inner_operators(path)

    def _inner_operators(self, path: Operator) -> Iterator[Operator]:
        make, type_, span = self._make, path.type, self._make.span
        if isinstance(type_, ty.Option):
            item = build.unwrap(path.expr)
            guards = (*path.guards, *make.guards(item))
            yield from self._inner_operators(Operator(path.parameters, item, type_.item, path.cost + GUARD, guards))
        elif isinstance(type_, ty.Record):
            yield from self._field_operators(path)
        elif isinstance(type_, ty.Map | ty.Seq):
            key_type, item_type = ty.component_types(type_)
            key = make.binder(key_type)
            if isinstance(type_, ty.Seq):
                length = ir.Length(path.expr, type=ty.erase_ranges(key_type), span=span)
                yield self._with_heads(replace(path, expr=length, type=key_type))
                yield from (
                    self._sequence_member_tests(path, length, item_type) if isinstance(key_type, ty.Range) else ()
                )
            entry = ir.At(path.expr, make.reference(key), type=ty.erase_ranges(item_type), span=span)
            guards = (*path.guards, *make.guards(entry))
            yield from self._path_operators(Operator((*path.parameters, key), entry, item_type, path.cost, guards))
        elif isinstance(type_, ty.Set):
            quorums = [ty.Quorum(each.name) for each in self.spec.quorums if each.of == type_.item]
            for part in map(make.binder, (type_.item, *quorums)):
                test = build.compare(make.reference(part), "in" if part.type == type_.item else "subset", path.expr)
                yield self._with_heads(Operator((*path.parameters, part), test, ty.Bool(), path.cost, path.guards))
            yield from self._some_item_tests(path, type_.item)
        elif isinstance(type_, ty.Quorum):
            member = make.binder(next(each.of for each in self.spec.quorums if each.name == type_.name))
            test = build.compare(make.reference(member), "in", path.expr)
            yield self._with_heads(Operator((*path.parameters, member), test, ty.Bool(), path.cost, path.guards))

    def _some_item_tests(self, path: Operator, type_: ty.Type) -> Iterator[Operator]:
        """The tests of a set or a sequence, for some item of a set: `exists a in sets: x in a`."""
        if not isinstance(type_, ty.Set | ty.Seq):
            return
        item = self._make.binder(type_, path.expr)
        for inner in self._inner_operators(
            Operator(path.parameters, self._make.reference(item), type_, path.cost + GUARD)
        ):
            tests = [inner]
            if inner.type != ty.Bool() and is_scalar(inner.type):
                value = self._make.binder(inner.type)
                is_value = build.compare(
                    self._make.reference(value), "<=" if isinstance(inner.expr, ir.Length) else "==", inner.expr
                )
                tests = [replace(inner, parameters=(*inner.parameters, value), expr=is_value, type=ty.Bool())]
            for each in (each for each in tests if each.type == ty.Bool()):
                for test in (each.expr, build.negate(each.expr))[: 1 + isinstance(type_, ty.Set)]:
                    some = build.quantified("exists", (item,), build.all_of((*each.guards, test)))
                    yield self._with_heads(Operator(each.parameters, some, ty.Bool(), each.cost, path.guards))

    def _sequence_member_tests(self, path: Operator, length: ir.Expr, type_: ty.Type) -> Iterator[Operator]:
        """Yield `x in s` for a sequence, in the form that the elaborator gives it, and the same for each field."""
        make, span = self._make, self._make.span
        place = make.binder(ty.Int(), ir.Interval(make.constant(ty.Int(), 1), length, type=ty.Set(ty.Int()), span=span))
        entry = ir.At(path.expr, make.reference(place), type=ty.erase_ranges(type_), span=span)
        parts: list[tuple[ir.Expr, ty.Type, int]] = [(entry, type_, path.cost)]
        if isinstance(type_, ty.Record) and not ty.union_decl(self.spec, type_):
            for name, part in ty.fields(self.spec, type_):
                parts.append(
                    (ir.FieldOf(entry, name, type=ty.erase_ranges(part), span=span), part, path.cost + SOME_ENTRY)
                )
        for stored, part, cost in parts:
            value = make.binder(part)
            test = build.quantified("exists", (place,), build.compare(stored, "==", make.reference(value)))
            yield self._with_heads(Operator((*path.parameters, value), test, ty.Bool(), cost, path.guards))

    def _field_operators(self, path: Operator) -> Iterator[Operator]:
        assert isinstance(path.type, ty.Record | ty.Message)
        make, union, fields = self._make, ty.union_decl(self.spec, path.type), ty.fields(self.spec, path.type)
        parts = {name: ir.FieldOf(path.expr, name, type=ty.erase_ranges(part), span=make.span) for name, part in fields}
        if union is None:
            for name, part in fields:
                yield from self._path_operators(replace(path, expr=parts[name], type=part))
            return
        is_message = self.is_message(path.type) and isinstance(path.expr, ir.Local)
        cost = path.cost + (0 if is_message else GUARD)
        for number, case in enumerate(union.cases):
            test = build.compare(parts[ty.CASE], "==", make.constant(fields[0][1], number))
            yield self._with_heads(replace(path, expr=test, type=ty.Bool()))
            for name, part in case:
                value = parts[name] if isinstance(part, ty.Option) else build.unwrap(parts[name])
                inner = Operator(path.parameters, value, part, cost, (*path.guards, test))
                yield from (
                    self._field_operators(inner)
                    if is_message and isinstance(part, ty.Record)
                    else self._path_operators(inner)
                )

    def _sent_patterns(self, variable: ir.VariableDecl, kind: ty.Message) -> Iterator[Operator]:
        """`sent M(x, _) from y` and its like. Those that leave out fields of long messages cost more."""
        make, fields = self._make, ty.fields(self.spec, kind)
        if any(isinstance(part, ty.Map | ty.Seq | ty.Set) for part in ty.types_in(kind, self.spec)):
            return  # the prover can seldom show that a message with some unknown collection exists
        for count in (n for n in range(len(fields) + 1) if n <= MAX_GIVEN or n == len(fields)):
            for given in itertools.combinations(range(len(fields)), count):
                parameters = {i: make.binder(fields[i][1]) for i in given}
                values = tuple(make.reference(parameters[i]) if i in given else None for i in range(len(fields)))
                test = ir.SentMatch(make.read(variable), values, type=ty.Bool(), span=make.span)
                cost = READ + (min(2, len(fields) - count) + max(0, len(fields) - 3) if count < len(fields) else 0)
                cost += 2 * (count == 0 < len(fields))
                yield self._with_heads(Operator(tuple(parameters.values()), test, ty.Bool(), cost))
