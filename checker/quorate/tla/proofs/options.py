"""Removes the options from a formula about a translation. The module has sentinels and partial functions instead.

The result is only for the printer. Its types are those of the original, and no longer fit its operations.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import (
    binders,
    children,
    rebuild,
    with_binders,
)
from quorate.tla.proofs.expansion import expand
from quorate.tla.proofs.module_terms import (
    Domain,
    Field,
    IsMember,
    Sentinel,
    choice,
    conjunction,
    keyed_by,
    keys_of,
    negation,
)
from quorate.tla.proofs.notations import PLAIN, Notation, Notations, set_notation
from quorate.tla.values import ModelValue


class OptionRemover:
    """Rewrites formulas that `expand` has returned."""

    def __init__(self, spec: ir.Spec, notations: Notations) -> None:
        self._spec, self._notations = spec, notations
        self._domains: dict[int, ir.Expr | None] = {}

    def rewrite(self, expr: ir.Expr, wanted: Notation | None = None) -> ir.Expr:
        """Return the value in the wanted notation, or else in its own."""
        own = self._notations.of(expr)
        wanted = own if wanted is None else wanted
        match expr:
            case ir.NoneValue():
                return self._none(expr, wanted)
            case ir.Lift(value):
                return self.rewrite(value, wanted)
            case ir.If(test, then, otherwise):
                return choice(self.rewrite(test), self.rewrite(then, wanted), self.rewrite(otherwise, wanted))
            case ir.Construct(values) if ty.union_decl(self._spec, expr.type):
                return self.rewrite(next(x for x in values[1:] if not isinstance(x, ir.NoneValue)), wanted)
            case ir.SetLiteral(items):
                return rebuild(expr, [self.rewrite(item, wanted.elements) for item in items])
            case ir.SeqLiteral(items):
                return rebuild(expr, [self.rewrite(item, wanted.values) for item in items])
            case ir.Binary("union" | "intersect" | "minus") | ir.Concat():
                return rebuild(expr, [self.rewrite(operand, wanted) for operand in children(expr)])
            case ir.Append(whole, item):
                return rebuild(expr, [self.rewrite(whole, wanted), self.rewrite(item, wanted.values)])
            case ir.SetOf() if keyed_by(expr) is None:
                return self._comprehension(expr, wanted)
            case ir.MapOf() | ir.WithAt() if isinstance(expr.type, ty.Map):
                return self._function(expr, wanted)
        return self._unconverted(expr) if self._is_alike(expr.type, own, wanted) else self._convert(expr, wanted)

    def _comprehension(self, expr: ir.Expr, wanted: Notation) -> ir.Expr:
        bound = self._bind(expr)
        assert isinstance(bound, ir.SetOf)
        where = bound.where and self.rewrite(bound.where)
        return replace(bound, where=where, item=self.rewrite(bound.item, wanted.elements))

    def _unconverted(self, expr: ir.Expr) -> ir.Expr:
        match expr:
            case ir.Unwrap(option):
                return self._content(option)
            case ir.FieldOf(whole, field):
                return Field(self.rewrite(whole), whole.type, field, type=expr.type, span=expr.span)
            case ir.At(whole, key):
                return rebuild(expr, [self.rewrite(whole), self.rewrite(key, self._notations.of(whole).keys)])
            case ir.WithAt(whole, key, value):
                item = self.rewrite(value, self._notations.of(whole).values)
                return rebuild(expr, [self.rewrite(whole), self.rewrite(key), item])
            case ir.WithField(whole, field, value):
                item = self.rewrite(value, self._notations.of_field(expr.type, field))
                return rebuild(expr, [self.rewrite(whole), item])
            case ir.Construct(values, type=ty.Record() as record):
                fields = (self._notations.of_field(record, name) for name, _ in ty.fields(self._spec, record))
                return rebuild(expr, [*map(self.rewrite, values, fields)])
            case ir.SetOf() if (function := keyed_by(expr)) is not None:
                return self._keys(function)
            case ir.Binary():
                return self._binary(expr)
            case ir.Not(operand):
                return negation(self.rewrite(operand))
        bound = self._bind(expr)
        count = sum(binder.domain is not None for binder in binders(expr))
        domains = [binder.domain for binder in binders(bound) if binder.domain is not None]
        return rebuild(bound, [*domains, *map(self.rewrite, children(expr)[count:])])

    # --- conversions

    def _is_alike(self, type_: ty.Type, own: Notation, wanted: Notation) -> bool:
        match type_:
            case ty.Option(item):
                is_same = own.sentinel is not None and own.sentinel == self._notations.sentinel(type_, wanted)
                return is_same and self._is_alike(item, own, wanted)
            case ty.Set() | ty.Seq() | ty.Map():
                return replace(own, sentinel=None) == replace(wanted, sentinel=None)
        return True

    def _convert(self, expr: ir.Expr, wanted: Notation) -> ir.Expr:
        match expr.type:
            case ty.Option():
                value = self.rewrite(build.unwrap(expr), wanted)
                return choice(self._has_value(expr), value, self._none(expr, wanted))
            case ty.Set(item):
                element = ir.Binder("x", item, expr, expr.span)
                return self.rewrite(
                    ir.SetOf((element,), None, build.use(element), type=expr.type, span=expr.span), wanted
                )
        return self._function(expr, wanted)

    def _function(self, expr: ir.Expr, wanted: Notation) -> ir.Expr:
        """Return a map or sequence as `[x \\in S |-> e]`."""
        key_type, value_type = ty.component_types(expr.type)
        key = expr.binder if isinstance(expr, ir.MapOf) else ir.Binder("x", key_type, None, expr.span)
        lookup = ir.At(expr, build.use(key), type=value_type, span=expr.span)
        value = expand(lookup, Analysis(self._spec), lambda _: True)
        self._notations.bound[key.uid] = wanted.keys
        if isinstance(expr.type, ty.Seq):
            keys = self._keys(expr)
        elif wanted.is_partial:
            keys, value = self._keys(expr), build.unwrap(value)
        else:
            keys = self._all_values(key)
        self._notations.bound[key.uid] = wanted.keys
        return ir.MapOf(replace(key, domain=keys), self.rewrite(value, wanted.values), type=expr.type, span=expr.span)

    def _keys(self, whole: ir.Expr) -> ir.Expr:
        """Return the positions of a sequence, or the keys at which a map has a value."""
        key_type, value_type = ty.component_types(whole.type)
        keys, notation = ty.Set(key_type), self._notations.of(whole)
        among: ir.Expr | None
        match whole:
            case ir.MapOf(key, ir.If(ir.Binary("in", ir.Local(uid=uid), among), ir.Lift(), ir.NoneValue())) if (
                uid == key.uid
            ):
                return self.rewrite(among, set_notation(notation.keys))
            case ir.MapOf():
                among = None
            case ir.WithAt(old, changed):
                among = build.set_operation("union", keys_of(old), build.set_of(keys, [changed], whole.span))
            case _ if notation.is_partial or isinstance(whole.type, ty.Seq):
                return Domain(self.rewrite(whole), type=keys, span=whole.span)
            case _:
                among = None
        key = ir.Binder("x", key_type, among, whole.span)
        value = expand(build.at(whole, build.use(key)), Analysis(self._spec), lambda _: True)
        has_value = build.compare(value, "!=", ir.NoneValue(type=value_type, span=whole.span))
        return self._comprehension(build.set_where(key, has_value), set_notation(notation.keys))

    # --- bound names

    def _bind(self, expr: ir.Expr) -> ir.Expr:
        """Return the expression with the domains of its binders rewritten."""
        self._notations.note_binders(expr)
        rewritten = []
        for binder in binders(expr):
            domain = binder.domain and self.rewrite(binder.domain)
            if domain is None and isinstance(binder.type, ty.Option) and not isinstance(expr, ir.Fold | ir.Recursive):
                domain = self._all_values(binder)
            self._domains[binder.uid] = domain
            rewritten.append(replace(binder, domain=domain))
        return with_binders(expr, rewritten) if rewritten else expr

    def _all_values(self, binder: ir.Binder) -> ir.Expr:
        item = binder.type.item if isinstance(binder.type, ty.Option) else binder.type
        value = ir.Binder(binder.name, item, None, binder.span)
        values = ir.SetOf((value,), None, build.use(value), type=ty.Set(binder.type), span=binder.span)
        if item == binder.type:
            return values
        none = self._none(build.use(binder), self._notations.bound[binder.uid])
        return build.set_operation("union", values, build.set_of(ty.Set(binder.type), [none], binder.span))

    # --- options

    def _none(self, option: ir.Expr, notation: Notation) -> ir.Expr:
        return Sentinel(self._notations.sentinel(option.type, notation), type=option.type, span=option.span)

    def _has_value(self, option: ir.Expr) -> ir.Expr:
        match option:
            case ir.Lift() | ir.NoneValue():
                return build.boolean(isinstance(option, ir.Lift), option.span)
            case ir.If(test, then, otherwise):
                return choice(self.rewrite(test), self._has_value(then), self._has_value(otherwise))
            case ir.At(whole, key) if (notation := self._notations.of(whole)).is_partial:
                return self._is_in(self.rewrite(key, notation.keys), self._keys(whole))
            case ir.FieldOf(whole, member) if union := ty.union_decl(self._spec, whole.type):
                return self._is_member(whole, [*union.members].index(member))
        return build.compare(self._content(option), "!=", self._none(option, self._notations.of(option)))

    def _content(self, option: ir.Expr) -> ir.Expr:
        """Return the value of an option that has one."""
        match option:
            case ir.Lift(value):
                return self.rewrite(value)
            case ir.NoneValue():
                return self._none(option, PLAIN)
            case ir.If(_, only, ir.NoneValue()) | ir.If(_, ir.NoneValue(), only):
                return self._content(only)
            case ir.If(test, then, otherwise):
                return choice(self.rewrite(test), self._content(then), self._content(otherwise))
            case ir.FieldOf(whole) if ty.union_decl(self._spec, whole.type):
                return self.rewrite(whole)
        return self._unconverted(option)

    # --- comparisons

    def _binary(self, expr: ir.Binary) -> ir.Expr:
        left, right = expr.left, expr.right
        match expr.operator, left:
            case "==", _:
                return self._equal(left, right)
            case "!=", _:
                return negation(self._equal(left, right))
            case "<" | ">=" | ">" | "<=", ir.Node(type=ty.Option()):
                less = self._less(left, right) if expr.operator in ("<", ">=") else self._less(right, left)
                return less if expr.operator in ("<", ">") else negation(less)
            case "in", _ if _has_narrowed_field(left):
                element = ir.Binder("m", left.type, right, expr.span)
                return self.rewrite(
                    build.quantified("exists", [element], build.compare(build.use(element), "==", left))
                )
            case "in", _ if self._has_other_sentinel(left, self._notations.of(right).elements):
                if_none = replace(expr, left=ir.NoneValue(type=left.type, span=left.span))
                return self._by_value(left, lambda value: replace(expr, left=value), if_none)
            case "in", _:
                elements = self._notations.of(right).elements or self._notations.of(left)
                return self._is_in(self.rewrite(left, elements), self.rewrite(right, set_notation(elements)))
        notation = self._notations.common(left, right)
        return rebuild(expr, [self.rewrite(left, notation), self.rewrite(right, notation)])

    def _is_in(self, element: ir.Expr, whole: ir.Expr) -> ir.Expr:
        is_known = isinstance(element, ir.Local) and self._domains.get(element.uid) == whole
        return build.boolean(True, element.span) if is_known else build.compare(element, "in", whole)

    def _equal(self, left: ir.Expr, right: ir.Expr) -> ir.Expr:
        if isinstance(left, ir.NoneValue) or isinstance(right, ir.NoneValue):
            return negation(self._has_value(right if isinstance(left, ir.NoneValue) else left))
        for one, other in ((left, right), (right, left)):
            if isinstance(one, ir.FieldOf) and one.field == ty.CASE and isinstance(other, ir.Const):
                return self._is_member(one.operand, other.value)
            if isinstance(other, ir.Construct) and _has_narrowed_field(other):
                return self._equal_by_fields(one, other)
        if self._has_other_sentinel(left, self._notations.of(right)):
            if_none = build.compare(right, "==", ir.NoneValue(type=left.type, span=left.span))
            return self._by_value(left, lambda value: build.compare(right, "==", value), if_none)
        notation = self._notations.common(left, right)
        if isinstance(left.type, ty.Option):
            is_stored = [self._is_stored(each, notation) for each in (left, right)]
            if not all(is_stored):
                first, second = (right, left) if is_stored[0] else (left, right)
                same = self._equal(_value_in(left), _value_in(right))
                has_second = self._has_value(second)
                if_first = same if any(is_stored) else conjunction([has_second, same])
                return choice(self._has_value(first), if_first, negation(has_second))
        same = build.compare(self.rewrite(left, notation), "==", self.rewrite(right, notation))
        for one, other in ((left, right), (right, left)) if self._may_clash(left.type) else ():
            match other:
                case ir.Construct((ir.Const(case), *members)) if not self._is_model_value(_value_in(members[case])):
                    return conjunction([self._is_member(one, case), same])
        return same

    def _has_other_sentinel(self, value: ir.Expr, other: Notation) -> bool:
        is_element = isinstance(value.type, ty.Option) and isinstance(value.type.item, ty.Sort)
        own = self._notations.of(value).sentinel
        return is_element and None not in (own, other.sentinel) and own != other.sentinel

    def _by_value(self, option: ir.Expr, test: Callable[[ir.Expr], ir.Expr], if_none: ir.Expr) -> ir.Expr:
        """Return a test of an optional element in which its sentinel meets no other one.

        Sentinels that meet share a type in the next translation, which then has states that the proof lacks.
        """
        element = ir.Binder("x", ty.component_types(option.type)[0], None, option.span)
        value = ir.Lift(build.use(element), type=option.type, span=option.span)
        some = build.quantified("exists", [element], build.all_of([build.compare(option, "==", value), test(value)]))
        return choice(self._has_value(option), self.rewrite(some), self.rewrite(if_none))

    def _equal_by_fields(self, value: ir.Expr, record: ir.Construct) -> ir.Expr:
        assert isinstance(record.type, ty.Record)
        pairs = zip(ty.fields(self._spec, record.type), record.fields, strict=True)
        is_union = ty.union_decl(self._spec, record.type) is not None
        tests = []
        for (name, _), field in pairs:
            own: ir.Expr = ir.FieldOf(value, name, type=field.type, span=value.span)
            if is_union and isinstance(field, ir.Lift):
                tests.append(self._equal(build.unwrap(own), field.operand))
            elif not (is_union and isinstance(field, ir.NoneValue)):
                tests.append(self._equal(own, field))
        return conjunction(tests)

    def _is_stored(self, option: ir.Expr, notation: Notation) -> bool:
        """Whether the option can be compared with a value as it is, because it is a value or the sentinel."""
        assert isinstance(option.type, ty.Option)
        is_alike = isinstance(option, ir.Lift) or self._is_alike(option.type, self._notations.of(option), notation)
        return is_alike and not self._may_clash(option.type.item)

    def _is_model_value(self, value: ir.Expr) -> bool:
        if isinstance(value, ir.Const) and isinstance(value.type, ty.Enum):
            return isinstance(self._notations.atoms(value.type)[value.value], ModelValue)
        return self._notations.has_only_model_values(value.type)

    def _may_clash(self, type_: ty.Type) -> bool:
        """Whether it is a union of values that TLC refuses to compare, such as strings and records."""
        members = union.members.values() if (union := ty.union_decl(self._spec, type_)) else ()
        return len({type(each) for each in members if not self._notations.has_only_model_values(each)}) > 1

    def _is_member(self, value: ir.Expr, position: int) -> ir.Expr:
        union = ty.union_decl(self._spec, value.type)
        assert union is not None
        if isinstance(value, ir.Construct) and isinstance(case := value.fields[0], ir.Const):
            return build.boolean(case.value == position, value.span)
        members = tuple(union.members.values())
        return IsMember(self.rewrite(value), members[position], members, type=ty.Bool(), span=value.span)

    def _less(self, left: ir.Expr, right: ir.Expr) -> ir.Expr:
        is_less = build.compare(self._content(left), "<", self._content(right))
        if_right = choice(self._has_value(left), is_less, build.boolean(True, left.span))
        return conjunction([self._has_value(right), if_right])


def _has_narrowed_field(record: ir.Expr) -> bool:
    """Whether a record is built with the content of an option or union.

    The text of such a record would give its field the wider type in the next translation, which the proof lacks.
    """
    fields = (
        (x.operand if isinstance(x, ir.Lift) else x for x in record.fields) if isinstance(record, ir.Construct) else ()
    )
    return any(isinstance(each, ir.Unwrap) or _has_narrowed_field(each) for each in fields)


def _value_in(option: ir.Expr) -> ir.Expr:
    return option.operand if isinstance(option, ir.Lift) else build.unwrap(option)
