"""Formulas about the translation of a module as TLA+ about the module. No verdict trusts this text."""

from __future__ import annotations

from collections.abc import Sequence
from functools import reduce

from quorate.export import terms
from quorate.export.expressions import TlaExpressions, TlaScope
from quorate.export.names import Names
from quorate.export.terms import Row, Tla, call, infix, listed, of_rows
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded import bounds_in
from quorate.language.traverse import substitute
from quorate.tla.resolve.expressions import Definition
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.types import EMPTY, Indexed, Map, Record, Tuple, Type, find
from quorate.tla.values import Value
from quorate.tla.write.names import field_name
from quorate.tla.write.spec import Written

_TOP, _TRUE = TlaScope(), Tla("TRUE")


class ModulePrinter(TlaExpressions):
    """An option is its value or the sentinel, a union is its member, and a map that is not total has a domain."""

    def __init__(self, spec: ir.Spec, written: Written, translation: Translation) -> None:
        self._written, self._ty, self._model = written, translation.ty, translation.model
        words = {**written.variables, **{name: each.word for name, each in written.constants.items()}}
        given = {("value", name): word for name, word in words.items()}
        given |= {("type", name): sort.word for name, sort in written.sorts.items()}
        given |= {("taken", word): word for word in self._model.root.names}
        super().__init__(spec, Names(self._model.modules.root.name, given))

    def text(self, formula: ir.Expr) -> str:
        return self.term(formula, _TOP).text

    def conjunction(self, formulas: Sequence[ir.Expr]) -> list[str]:
        return terms.bullets(terms.AND, (self.lines(x, _TOP) for x in formulas if self.term(x, _TOP) != _TRUE))

    # --- types --------------------------------------------------------------------------------------

    def values(self, type_: ty.Type) -> Tla:
        match type_:
            case ty.Range(low, high) if bounds_in(high):
                return Tla("Int" if bounds_in(low) else "Nat")
            case ty.Enum(name):
                own = next(each.values for each in self.spec.enums if each.name == name)
                return terms.set_of([self._literal(self._written.types.atoms[each]) for each in own])
            case ty.Option(item):
                return infix(self.values(item), "\\union", terms.set_of([self._sentinel(type_, EMPTY)]))
            case ty.Seq(_, item):
                return call("Seq", self.values(item))
            case ty.Record() if union := ty.union(self.spec, type_):
                return reduce(lambda a, b: infix(a, "\\union", b), map(self.values, union.members.values()))
            case ty.Record(name):
                sets = [self.values(each) for _, each in ty.fields(self.spec, type_)]
                if isinstance(product := self._written.types.products[name], Tuple):
                    return Tla("({})".format(" \\X ".join(each.atom.text for each in sets)))
                return of_rows(*listed("[", [(f"{x}: ", y) for x, y in zip(product.fields, sets, strict=True)], "]"))
        return super().values(type_)

    def _literal(self, value: Value) -> Tla:
        return Tla(self._model.order.text(value))

    def _sentinel(self, option: ty.Option, own: Type) -> Tla:
        if sentinel := self._ty.sentinel(own):
            return self._literal(sentinel.atom)
        known = self._written.types.sentinels
        return self._literal(known.get(ty.show(option.item)) or next(iter(known.values()), "none"))

    def _type_of(self, place: ir.Expr) -> Type:
        """The type in the module of a part of a variable, or EMPTY for another expression."""
        match place:
            case ir.Read(name) if name in self._written.variables:
                return self._ty.variable(self._written.variables[name])
            case ir.Lift(operand) | ir.Unwrap(operand) | ir.Old(operand):
                return self._type_of(operand)
            case ir.At(whole) if member := find(self._type_of(whole), Indexed):
                return self._ty.values(member)
            case ir.FieldOf(ir.Node(type=ty.Record(name)), field) if product := self._written.types.products.get(name):
                key = _key(product, field)
                return self._ty.field(product, str(key)) if isinstance(product, Record) else product.items[int(key) - 1]
        return EMPTY

    def _is_partial(self, whole: ir.Expr) -> bool:
        return bool(member := find(self._type_of(whole), Map)) and not self._ty.is_total(member)

    # --- expressions --------------------------------------------------------------------------------

    def term(self, expr: ir.Expr, scope: TlaScope) -> Tla:
        match expr:
            case ir.Const(value, type=ty.Enum(name)):
                word = next(each.values[value] for each in self.spec.enums if each.name == name)
                return self._literal(self._written.types.atoms.get(word, word))
            case ir.NoneValue(type=ty.Option() as option):
                return self._sentinel(option, EMPTY)
            case ir.Unwrap(operand):
                return self.term(operand, scope)
            case ir.And(items):  # the tests for a member of a union and for its tag look alike
                return terms.junction(terms.AND, [*dict.fromkeys(self.term(each, scope) for each in items)])
            case ir.Binary("=>", left, right) if self.term(left, scope) == self.term(right, scope):
                return _TRUE
            case ir.Quantified("forall", where=None):
                return _TRUE if (whole := super().term(expr, scope)).rows[-1].part == _TRUE else whole
            case ir.LetIn(binder, value, body):
                return self.term(substitute(body, {binder.uid: value}), scope)
            case ir.SetOf((key,), ir.Binary("!=", ir.At(whole))) if key.sparse:
                return self._domain(whole, scope)
            case ir.FieldOf(ir.Node(type=ty.Record(name)) as whole, field):
                return self._field(self.term(whole, scope), self._written.types.products.get(name), field)
            case ir.Construct(fields, type=ty.Record(name)):
                return self._product(self._written.types.products.get(name), fields, scope)
            case ir.If(_, then, otherwise) if (same := self.term(then, scope)) == self.term(otherwise, scope):
                return same
            case ir.Binary("==" | "!=" as sign, left, right) if found := self._test(left, right, sign == "==", scope):
                return found
            case ir.Binary("<" | "<=" | ">" | ">=" as sign, left, right) if not isinstance(left.type, ty.Option):
                return infix(self.term(left, scope), sign, self.term(right, scope))
            case ir.Not(ir.Binary("==" | "!=" as sign, left, right)):
                return self.term(ir.Binary(ir.OPPOSITES[sign], left, right, type=expr.type, span=expr.span), scope)
            case ir.Prefix(whole, end):
                return call("SubSeq", self.term(whole, scope), Tla("1"), self.term(end, scope))
            case ir.Call(name, arguments):
                own = self._model.root.find(name)
                if (
                    isinstance(own, Definition)
                    and own.span == self._origin(name)
                    and len(own.parameters) == len(arguments)
                ):
                    return call(name, *(self.term(each, scope) for each in arguments))
                return self.term(self.analysis.unfolded(expr), scope)
        return super().term(expr, scope)

    def _origin(self, definition: str) -> object:
        return self._written.origins[self.analysis.definitions[definition].span.line - 1]

    def _domain(self, whole: ir.Expr, scope: TlaScope) -> Tla:
        return Tla(f"DOMAIN {self.term(whole, scope).atom.text}", terms.LEVELS["SUBSET"])

    def _field(self, whole: Tla, product: Record | Tuple | None, field: str) -> Tla:
        if product is None:  # the member of a union
            return whole
        key = _key(product, field)
        return of_rows(Row("", whole.atom, f"[{key}]" if isinstance(key, int) else f".{key}"))

    def _product(self, product: Record | Tuple | None, fields: Sequence[ir.Expr], scope: TlaScope) -> Tla:
        if product is None:
            return self.term(next(each for each in fields[1:] if not isinstance(each, ir.NoneValue)), scope)
        values = [self.term(each, scope) for each in fields]
        if isinstance(product, Tuple):
            return of_rows(*listed("<<", [("", each) for each in values], ">>"))
        return of_rows(*listed("[", [(f"{x} |-> ", y) for x, y in zip(product.fields, values, strict=True)], "]"))

    def _test(self, left: ir.Expr, right: ir.Expr, is_equal: bool, scope: TlaScope) -> Tla | None:
        """An equation that asks for the member of a union, for a key of a function, or for a sentinel."""
        match left, right:
            case ir.FieldOf(whole, ty.CASE), ir.Const(position) if union := ty.union(self.spec, whole.type):
                members = [*union.members.values()]
                found = self._is_member(self.term(whole, scope), members[position], members)
                return found if is_equal else terms.negation(found)
            case ir.At(whole, key), ir.NoneValue() if self._is_partial(whole):
                return infix(self.term(key, scope), "\\notin" if is_equal else "\\in", self._domain(whole, scope))
            case _, ir.NoneValue(type=ty.Option() as option):
                return infix(
                    self.term(left, scope), "=" if is_equal else "#", self._sentinel(option, self._type_of(left))
                )
        return None

    def _is_member(self, value: Tla, member: ty.Type, members: Sequence[ty.Type]) -> Tla:
        """Among records, a field such as `type` tells the member, if all have it."""
        products = [
            self._written.types.products.get(each.name) if isinstance(each, ty.Record) else None for each in members
        ]
        if not isinstance(own := products[members.index(member)], Record):
            return infix(value, "\\in", self.values(member))
        records = tuple(each for each in products if isinstance(each, Record))
        for name in own.fields if len(records) == len(members) else ():
            tags = self._ty.tags(own, name)
            if (
                tags
                and all(name in each.fields for each in records)
                and all(self._ty.tagged(records, name, x) for x in tags)
            ):
                field, literals = self._field(value, own, field_name(name)), [*map(self._literal, tags)]
                return infix(field, "\\in", terms.set_of(literals)) if tags[1:] else infix(field, "=", literals[0])
        return infix(Tla(f"DOMAIN {value.atom.text}"), "=", terms.set_of([*map(self._literal, own.fields)]))


def _key(product: Record | Tuple, field: str) -> str | int:
    keys: Sequence[str | int] = product.fields if isinstance(product, Record) else range(1, len(product.items) + 1)
    return next(each for each in keys if field_name(each) == field)
