"""The operators of a spec: the parts of its state, constants and messages, its definitions, and some of its text."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from dataclasses import replace

from quorate.infer.clauses.grammar.phrases import ExpressionMaker, Operator
from quorate.infer.clauses.grammar.usage import Usage, is_alias
from quorate.infer.clauses.tables import Tables, is_scalar
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import children, everything, free, subterms
from quorate.support.frozen import frozen

READ, FIELD, GUARD, ZERO, QUOTED = 3, 1, 1, 2, 5
"""The prices of a variable or definition, a field of a message, an option that must have a value, the least element of
an order, and a formula or number from the text."""

MOST_GIVEN = 4
"""A pattern for messages gives at most this number of fields, or all."""

_UNWRITTEN = ("limit", "observer", "channels")


@frozen
class _Path:
    """A part of a value, with the parameters and guards on the way to it."""

    expr: ir.Expr
    type: ty.Type
    price: int
    parameters: tuple[ir.Binder, ...] = ()
    guards: tuple[ir.Expr, ...] = ()


class Operators:
    """`variables` has the types over which clauses quantify. `messages` has the set that a message is from."""

    def __init__(self, tables: Tables, make: ExpressionMaker, usage: Usage) -> None:
        self.spec, self._tables, self._make, self._usage = tables.spec, tables, make, usage
        self._stored = [v for v in self.spec.variables if v.name in tables.roots and v.kind not in _UNWRITTEN]
        sets = [(v, v.type.item) for v in self._stored if v.holds_messages and isinstance(v.type, ty.Set)]
        self._networks = [(v, kind) for v, kind in sets if isinstance(kind, ty.Message)]
        self.messages: dict[ty.Type, ir.VariableDecl] = {
            kind: v for v, kind in self._networks if v.kind == "sent" and len(ty.fields(self.spec, kind)) > 2
        }
        keys = {domain for keys in tables.keys for domain in keys}
        self.variables: list[ty.Type] = [
            each
            for each, domain in tables.domains.items()
            if isinstance(each, ty.Sort | ty.Order | ty.Quorum) or (isinstance(each, ty.Range) and domain in keys)
        ]
        self.variables += self.messages

    def all(self) -> Iterator[Operator]:
        make = self._make
        yield from self._constants()
        for path in self._definitions():
            yield from self._parts(path)
        for each in (*(v for v in self._stored if not v.holds_messages), *self.spec.constants):
            if each.name in self._tables.roots and not any(isinstance(t, ty.Message) for t in ty.types_in(each.type)):
                yield from self._parts(_Path(make.read(each), each.type, READ))
        for kind in self.messages:
            message = make.binder(kind)
            yield from self._fields(_Path(make.local(message), kind, FIELD, (message,)))
        for quorum in self.spec.quorums:
            item, whole = make.binder(quorum.of), make.binder(ty.Quorum(quorum.name))
            inside = make.test("in", make.local(item), make.local(whole))
            yield self._operator(_Path(inside, ty.Bool(), 1, (item, whole)))
        for record in self.spec.records:
            if not isinstance(record, ir.UnionDecl) and all(is_scalar(part) for _, part in record.fields):
                fields, type_ = tuple(make.binder(part) for _, part in record.fields), ty.Record(record.name)
                built = ir.Construct(tuple(map(make.local, fields)), type=type_, span=make.span)
                yield self._operator(_Path(built, type_, 1, fields))
        for variable, kind in self._networks:
            yield from self._patterns(variable, kind)
        yield from map(self._operator, self._quoted())

    def _operator(self, path: _Path) -> Operator:
        uses = [use for part in subterms(path.expr) for use in self._usage.places(part)]
        places = {key.uid: place for place, key in reversed(uses) if isinstance(key, ir.Local)}
        head = "" if isinstance(path.expr, ir.Const | ir.Construct) else next(iter(self._usage.heads(path.expr)), "?")
        ordered = tuple(places.get(binder.uid, "?") for binder in path.parameters)
        return Operator(path.parameters, path.expr, path.type, path.price, path.guards, head, ordered)

    def _constants(self) -> Iterator[Operator]:
        spec = self.spec
        values: list[tuple[ty.Type, int, int]] = [(ty.Bool(), value, 0) for value in (True, False)]
        values += [(ty.Order(order.name), 0, ZERO) for order in spec.orders if order.from_zero]
        values += [(ty.Enum(enum.name), i, 0) for enum in spec.enums for i in range(len(enum.values))]
        written = everything((spec.actions, spec.procedures, spec.definitions, spec.variables))
        numbers = {0, *(int(e.value) for e in written if isinstance(e, ir.Const) and isinstance(e.type, ty.Int))}
        values += [(ty.Int(), number, ZERO) for number in sorted(numbers) if abs(number) < 100]
        return (Operator((), self._make.constant(type_, value), type_, price) for type_, value, price in values)

    def _definitions(self) -> Iterator[_Path]:
        roles = {"", *(role.name for role in self.spec.roles)}
        for each in self.spec.definitions:
            if each.name.rpartition(".")[0] in roles and not is_alias(each):
                parameters = tuple(self._make.binder(binder.type) for binder in each.parameters)
                arguments, span = tuple(map(self._make.local, parameters)), self._make.span
                yield _Path(
                    ir.Call(each.name, arguments, type=ty.erased(each.type), span=span), each.type, READ, parameters
                )

    # --- the parts of values

    def _parts(self, path: _Path) -> Iterator[Operator]:
        if not isinstance(path.type, ty.Map | ty.Seq):
            yield self._operator(path)
        yield from self._inside(path)

    def _inside(self, path: _Path) -> Iterator[Operator]:
        make, type_, span = self._make, path.type, self._make.span
        if isinstance(type_, ty.Option):
            item, present = make.unwrapped(path.expr)
            yield from self._inside(
                _Path(item, type_.item, path.price + GUARD, path.parameters, (*path.guards, present))
            )
        elif isinstance(type_, ty.Record):
            yield from self._fields(path)
        elif isinstance(type_, ty.Map | ty.Seq):
            key_type, item_type = ty.component_types(type_)
            key, guards = make.binder(key_type), path.guards
            if isinstance(type_, ty.Seq):
                length = ir.Length(path.expr, type=ty.erased(key_type), span=span)
                yield self._operator(replace(path, expr=length, type=key_type))
                guards += (
                    make.test("<", make.constant(key_type, 0), make.local(key)),
                    make.test("<=", make.local(key), length),
                )
            entry = ir.At(path.expr, make.local(key), type=ty.erased(item_type), span=span)
            yield from self._parts(_Path(entry, item_type, path.price, (*path.parameters, key), guards))
        elif isinstance(type_, ty.Set):
            quorums = [ty.Quorum(each.name) for each in self.spec.quorums if each.of == type_.item]
            for part in map(make.binder, (type_.item, *quorums)):
                test = make.test("in" if part.type == type_.item else "subset", make.local(part), path.expr)
                yield self._operator(_Path(test, ty.Bool(), path.price, (*path.parameters, part), path.guards))

    def _fields(self, path: _Path) -> Iterator[Operator]:
        assert isinstance(path.type, ty.Record | ty.Message)
        make, union, fields = self._make, ty.union(self.spec, path.type), ty.fields(self.spec, path.type)
        parts = {name: ir.FieldOf(path.expr, name, type=ty.erased(part), span=make.span) for name, part in fields}
        if union is None:
            for name, part in fields:
                yield from self._parts(replace(path, expr=parts[name], type=part))
            return
        for number, case in enumerate(union.cases):
            test = make.test("==", parts[ty.CASE], make.constant(fields[0][1], number))
            yield self._operator(replace(path, expr=test, type=ty.Bool()))
            for name, part in case:
                value = parts[name] if isinstance(part, ty.Option) else make.unwrapped(parts[name])[0]
                yield from self._parts(_Path(value, part, path.price + GUARD, path.parameters, (*path.guards, test)))

    def _patterns(self, variable: ir.VariableDecl, kind: ty.Message) -> Iterator[Operator]:
        """`sent M(x, _) from y` and its like. Long ones cost more, unless the spec has them."""
        make, fields = self._make, ty.fields(self.spec, kind)
        plain = [i for i, (_, part) in enumerate(fields) if not isinstance(part, ty.Map | ty.Seq | ty.Set)]
        for count in range(len(plain) + 1):
            for given in itertools.combinations(plain, count) if count <= MOST_GIVEN or count == len(plain) else ():
                parameters = {i: make.binder(fields[i][1]) for i in given}
                values = tuple(make.local(parameters[i]) if i in given else None for i in range(len(fields)))
                test = ir.SentMatch(make.read(variable), values, type=ty.Bool(), span=make.span)
                price = READ + (min(2, len(fields) - count) + max(0, len(fields) - 4) if count < len(fields) else 0)
                price += 2 * (count == 0 < len(fields))
                yield self._operator(_Path(test, ty.Bool(), price, tuple(parameters.values())))

    # --- the text

    def _quoted(self) -> Iterator[_Path]:
        """The quantified formulas and the arithmetic of the spec, with their free names as parameters."""
        spec = self.spec
        claims = [
            c
            for p in spec.properties
            if p.kind in ("invariant", "lemma")
            for clause in p.clauses
            for c in children(clause)
        ]
        bodies = [part for each in spec.definitions if "." not in each.name for part in children(each.body)]
        declared = {part.uid: part for part in everything(spec) if isinstance(part, ir.Binder)}
        for part in everything((spec.actions, spec.procedures, tuple(claims), tuple(bodies))):
            number = isinstance(part, ir.Size | ir.Binary) and isinstance(part.type, ty.Int)
            if isinstance(part, ir.Quantified | ir.Size | ir.Binary) and (number or isinstance(part, ir.Quantified)):
                parameters = tuple(replace(declared[uid], domain=None) for uid in sorted(free(part)))
                if all(is_scalar(each.type) or each.type in self.messages for each in parameters):
                    yield _Path(part, part.type, QUOTED, parameters)
