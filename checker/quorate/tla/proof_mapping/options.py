"""Removes the options from a formula about a translation. The module has sentinels and partial functions instead.

The result is only for the printer. Its types are those of the original, and no longer fit its operations.
"""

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
from quorate.tla.proof_mapping.expansion import expand
from quorate.tla.proof_mapping.module_terms import (
    Domain,
    Field,
    IsMember,
    Sentinel,
    conditional,
    conjunction,
    keys_of,
    map_of_key_set,
    negation,
)
from quorate.tla.proof_mapping.notations import PLAIN, Notation, Notations, set_notation
from quorate.tla.values.forms import ModelValue


class OptionRemover:
    """Rewrites formulas that `expand` has returned."""

    def __init__(self, spec: ir.Spec, notations: Notations) -> None:
        self._spec, self._notations = spec, notations
        self._domains: dict[int, ir.Expr | None] = {}

    def rewrite(self, expr: ir.Expr, wanted: Notation | None = None) -> ir.Expr:
        """Return the value in the wanted notation, or else in its own."""
        natural = self._notations.notation_of(expr)
        wanted = natural if wanted is None else wanted
        match expr:
            case ir.NoneValue():
                return self._sentinel_for(expr, wanted)
            case ir.Lift(value):
                return self.rewrite(value, wanted)
            case ir.If(test, then, otherwise):
                return conditional(self.rewrite(test), self.rewrite(then, wanted), self.rewrite(otherwise, wanted))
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
            case ir.SetOf() if map_of_key_set(expr) is None:
                return self._rewrite_comprehension(expr, wanted)
            case ir.MapOf() | ir.WithAt() if isinstance(expr.type, ty.Map):
                return self._rewrite_function(expr, wanted)
        return (
            self._rewrite_in_own_notation(expr)
            if self._notations_agree(expr.type, natural, wanted)
            else self._convert(expr, wanted)
        )

    def _rewrite_comprehension(self, expr: ir.Expr, wanted: Notation) -> ir.Expr:
        bound = self._rewrite_binders(expr)
        assert isinstance(bound, ir.SetOf)
        where = bound.where and self.rewrite(bound.where)
        return replace(bound, where=where, item=self.rewrite(bound.item, wanted.elements))

    def _rewrite_in_own_notation(self, expr: ir.Expr) -> ir.Expr:
        match expr:
            case ir.Unwrap(option):
                return self._unwrap(option)
            case ir.FieldOf(whole, field):
                return Field(self.rewrite(whole), whole.type, field, type=expr.type, span=expr.span)
            case ir.At(whole, key):
                return rebuild(expr, [self.rewrite(whole), self.rewrite(key, self._notations.notation_of(whole).keys)])
            case ir.WithAt(whole, key, value):
                item = self.rewrite(value, self._notations.notation_of(whole).values)
                return rebuild(expr, [self.rewrite(whole), self.rewrite(key), item])
            case ir.WithField(whole, field, value):
                item = self.rewrite(value, self._notations.field_notation(expr.type, field))
                return rebuild(expr, [self.rewrite(whole), item])
            case ir.Construct(values, type=ty.Record() as record):
                fields = (self._notations.field_notation(record, name) for name, _ in ty.fields(self._spec, record))
                return rebuild(expr, [*map(self.rewrite, values, fields)])
            case ir.SetOf() if (function := map_of_key_set(expr)) is not None:
                return self._key_set(function)
            case ir.Binary():
                return self._rewrite_binary(expr)
            case ir.Not(operand):
                return negation(self.rewrite(operand))
        bound = self._rewrite_binders(expr)
        count = sum(binder.domain is not None for binder in binders(expr))
        domains = [binder.domain for binder in binders(bound) if binder.domain is not None]
        return rebuild(bound, [*domains, *map(self.rewrite, children(expr)[count:])])

    # --- conversions

    def _notations_agree(self, type_: ty.Type, actual: Notation, wanted: Notation) -> bool:
        """Whether two notations write each value of a type in the same way."""
        match type_:
            case ty.Option(item):
                is_same = actual.sentinel is not None and actual.sentinel == self._notations.sentinel(type_, wanted)
                return is_same and self._notations_agree(item, actual, wanted)
            case ty.Set() | ty.Seq() | ty.Map():
                return replace(actual, sentinel=None) == replace(wanted, sentinel=None)
        return True

    def _convert(self, expr: ir.Expr, wanted: Notation) -> ir.Expr:
        """Return the value in a notation that differs from its own."""
        match expr.type:
            case ty.Option():
                value = self.rewrite(build.unwrap(expr), wanted)
                return conditional(self._has_value(expr), value, self._sentinel_for(expr, wanted))
            case ty.Set(item):
                element = ir.Binder("x", item, expr, expr.span)
                return self.rewrite(
                    ir.SetOf((element,), None, build.use(element), type=expr.type, span=expr.span), wanted
                )
        return self._rewrite_function(expr, wanted)

    def _rewrite_function(self, expr: ir.Expr, wanted: Notation) -> ir.Expr:
        """Return a map or sequence as `[x \\in S |-> e]`."""
        key_type, value_type = ty.component_types(expr.type)
        key = expr.binder if isinstance(expr, ir.MapOf) else ir.Binder("x", key_type, None, expr.span)
        lookup = ir.At(expr, build.use(key), type=value_type, span=expr.span)
        value = expand(lookup, Analysis(self._spec), lambda _: True)
        self._notations.bound[key.uid] = wanted.keys
        if isinstance(expr.type, ty.Seq):
            keys = self._key_set(expr)
        elif wanted.is_partial:
            keys, value = self._key_set(expr), build.unwrap(value)
        else:
            keys = self._all_values(key)
        self._notations.bound[key.uid] = wanted.keys
        return ir.MapOf(replace(key, domain=keys), self.rewrite(value, wanted.values), type=expr.type, span=expr.span)

    def _key_set(self, whole: ir.Expr) -> ir.Expr:
        """Return the positions of a sequence, or the keys at which a map has a value."""
        key_type, value_type = ty.component_types(whole.type)
        keys = ty.Set(key_type)
        notation = self._notations.notation_of(whole)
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
        return self._rewrite_comprehension(build.set_where(key, has_value), set_notation(notation.keys))

    # --- bound names

    def _rewrite_binders(self, expr: ir.Expr) -> ir.Expr:
        """Return the expression with the domains of its binders rewritten."""
        self._notations.choose_for_binders(expr)
        rewritten = []
        for binder in binders(expr):
            domain = binder.domain and self.rewrite(binder.domain)
            if domain is None and isinstance(binder.type, ty.Option) and not isinstance(expr, ir.Fold | ir.Recursive):
                domain = self._all_values(binder)
            self._domains[binder.uid] = domain
            rewritten.append(replace(binder, domain=domain))
        return with_binders(expr, rewritten) if rewritten else expr

    def _all_values(self, binder: ir.Binder) -> ir.Expr:
        """Return the set of all values of a bound name's type, with the sentinel for none."""
        item = binder.type.item if isinstance(binder.type, ty.Option) else binder.type
        value = ir.Binder(binder.name, item, None, binder.span)
        values = ir.SetOf((value,), None, build.use(value), type=ty.Set(binder.type), span=binder.span)
        if item == binder.type:
            return values
        none = self._sentinel_for(build.use(binder), self._notations.bound[binder.uid])
        return build.set_operation("union", values, build.set_of(ty.Set(binder.type), [none], binder.span))

    # --- options

    def _sentinel_for(self, option: ir.Expr, notation: Notation) -> ir.Expr:
        return Sentinel(self._notations.sentinel(option.type, notation), type=option.type, span=option.span)

    def _has_value(self, option: ir.Expr) -> ir.Expr:
        """Return the formula that an option is not none."""
        match option:
            case ir.Lift() | ir.NoneValue():
                return build.boolean(isinstance(option, ir.Lift), option.span)
            case ir.If(test, then, otherwise):
                return conditional(self.rewrite(test), self._has_value(then), self._has_value(otherwise))
            case ir.At(whole, key) if (notation := self._notations.notation_of(whole)).is_partial:
                return self._membership(self.rewrite(key, notation.keys), self._key_set(whole))
            case ir.FieldOf(whole, member) if union := ty.union_decl(self._spec, whole.type):
                return self._member_test(whole, [*union.members].index(member))
        return build.compare(
            self._unwrap(option), "!=", self._sentinel_for(option, self._notations.notation_of(option))
        )

    def _unwrap(self, option: ir.Expr) -> ir.Expr:
        """Return the value of an option that has one."""
        match option:
            case ir.Lift(value):
                return self.rewrite(value)
            case ir.NoneValue():
                return self._sentinel_for(option, PLAIN)
            case ir.If(_, only, ir.NoneValue()) | ir.If(_, ir.NoneValue(), only):
                return self._unwrap(only)
            case ir.If(test, then, otherwise):
                return conditional(self.rewrite(test), self._unwrap(then), self._unwrap(otherwise))
            case ir.FieldOf(whole) if ty.union_decl(self._spec, whole.type):
                return self.rewrite(whole)
        return self._rewrite_in_own_notation(option)

    # --- comparisons

    def _rewrite_binary(self, expr: ir.Binary) -> ir.Expr:
        left, right = expr.left, expr.right
        match expr.operator, left:
            case "==", _:
                return self._equality(left, right)
            case "!=", _:
                return negation(self._equality(left, right))
            case "<" | ">=" | ">" | "<=", ir.Node(type=ty.Option()):
                less = (
                    self._option_less(left, right) if expr.operator in ("<", ">=") else self._option_less(right, left)
                )
                return less if expr.operator in ("<", ">") else negation(less)
            case "in", _ if _has_narrowed_field(left):
                element = ir.Binder("m", left.type, right, expr.span)
                return self.rewrite(
                    build.quantified("exists", [element], build.compare(build.use(element), "==", left))
                )
            case "in", _ if self._has_other_sentinel(left, self._notations.notation_of(right).elements):
                if_none = replace(expr, left=ir.NoneValue(type=left.type, span=left.span))
                return self._test_optional_element(left, lambda value: replace(expr, left=value), if_none)
            case "in", _:
                elements = self._notations.notation_of(right).elements or self._notations.notation_of(left)
                return self._membership(self.rewrite(left, elements), self.rewrite(right, set_notation(elements)))
        notation = self._notations.common_notation(left, right)
        return rebuild(expr, [self.rewrite(left, notation), self.rewrite(right, notation)])

    def _membership(self, element: ir.Expr, whole: ir.Expr) -> ir.Expr:
        is_known = isinstance(element, ir.Local) and self._domains.get(element.uid) == whole
        return build.boolean(True, element.span) if is_known else build.compare(element, "in", whole)

    def _equality(self, left: ir.Expr, right: ir.Expr) -> ir.Expr:
        """Return the formula that two values are equal, without comparing values that TLC cannot compare."""
        if isinstance(left, ir.NoneValue) or isinstance(right, ir.NoneValue):
            return negation(self._has_value(right if isinstance(left, ir.NoneValue) else left))
        for one, other in ((left, right), (right, left)):
            if isinstance(one, ir.FieldOf) and one.field == ty.CASE and isinstance(other, ir.Const):
                return self._member_test(one.operand, other.value)
            if isinstance(other, ir.Construct) and _has_narrowed_field(other):
                return self._equal_by_fields(one, other)
        if self._has_other_sentinel(left, self._notations.notation_of(right)):
            if_none = build.compare(right, "==", ir.NoneValue(type=left.type, span=left.span))
            return self._test_optional_element(left, lambda value: build.compare(right, "==", value), if_none)
        notation = self._notations.common_notation(left, right)
        if isinstance(left.type, ty.Option):
            is_stored = [self._is_directly_comparable(side, notation) for side in (left, right)]
            if not all(is_stored):
                first, second = (right, left) if is_stored[0] else (left, right)
                same = self._equality(_value_in(left), _value_in(right))
                has_second = self._has_value(second)
                if_first = same if any(is_stored) else conjunction([has_second, same])
                return conditional(self._has_value(first), if_first, negation(has_second))
        same = build.compare(self.rewrite(left, notation), "==", self.rewrite(right, notation))
        for one, other in ((left, right), (right, left)) if self._has_incomparable_members(left.type) else ():
            match other:
                case ir.Construct((ir.Const(case), *members)) if not self._is_model_value(_value_in(members[case])):
                    return conjunction([self._member_test(one, case), same])
        return same

    def _has_other_sentinel(self, value: ir.Expr, other: Notation) -> bool:
        """Whether a value is an optional element of a sort, whose sentinel differs from that of a notation."""
        is_element = isinstance(value.type, ty.Option) and isinstance(value.type.item, ty.Sort)
        sentinel = self._notations.notation_of(value).sentinel
        return is_element and None not in (sentinel, other.sentinel) and sentinel != other.sentinel

    def _test_optional_element(self, option: ir.Expr, test: Callable[[ir.Expr], ir.Expr], if_none: ir.Expr) -> ir.Expr:
        """Return a test of an optional element in which its sentinel meets no other one.

        Sentinels that meet share a type in the next translation, which then has states that the proof lacks.
        """
        element = ir.Binder("x", ty.component_types(option.type)[0], None, option.span)
        value = ir.Lift(build.use(element), type=option.type, span=option.span)
        some = build.quantified("exists", [element], build.all_of([build.compare(option, "==", value), test(value)]))
        return conditional(self._has_value(option), self.rewrite(some), self.rewrite(if_none))

    def _equal_by_fields(self, value: ir.Expr, record: ir.Construct) -> ir.Expr:
        assert isinstance(record.type, ty.Record)
        pairs = zip(ty.fields(self._spec, record.type), record.fields, strict=True)
        is_union = ty.union_decl(self._spec, record.type) is not None
        tests = []
        for (name, _), field in pairs:
            actual: ir.Expr = ir.FieldOf(value, name, type=field.type, span=value.span)
            if is_union and isinstance(field, ir.Lift):
                tests.append(self._equality(build.unwrap(actual), field.operand))
            elif not (is_union and isinstance(field, ir.NoneValue)):
                tests.append(self._equality(actual, field))
        return conjunction(tests)

    def _is_directly_comparable(self, option: ir.Expr, notation: Notation) -> bool:
        """Whether the option can be compared with a value as it is, because it is a value or the sentinel."""
        assert isinstance(option.type, ty.Option)
        is_alike = isinstance(option, ir.Lift) or self._notations_agree(
            option.type, self._notations.notation_of(option), notation
        )
        return is_alike and not self._has_incomparable_members(option.type.item)

    def _is_model_value(self, value: ir.Expr) -> bool:
        if isinstance(value, ir.Const) and isinstance(value.type, ty.Enum):
            return isinstance(self._notations.atoms(value.type)[value.value], ModelValue)
        return self._notations.has_only_model_values(value.type)

    def _has_incomparable_members(self, type_: ty.Type) -> bool:
        """Whether it is a union of values that TLC refuses to compare, such as strings and records."""
        members = union.members.values() if (union := ty.union_decl(self._spec, type_)) else ()
        return len({type(member) for member in members if not self._notations.has_only_model_values(member)}) > 1

    def _member_test(self, value: ir.Expr, position: int) -> ir.Expr:
        union = ty.union_decl(self._spec, value.type)
        assert union is not None
        if isinstance(value, ir.Construct) and isinstance(case := value.fields[0], ir.Const):
            return build.boolean(case.value == position, value.span)
        members = tuple(union.members.values())
        return IsMember(self.rewrite(value), members[position], members, type=ty.Bool(), span=value.span)

    def _option_less(self, left: ir.Expr, right: ir.Expr) -> ir.Expr:
        """Return `left < right` for options, where none is the least value."""
        is_less = build.compare(self._unwrap(left), "<", self._unwrap(right))
        if_right = conditional(self._has_value(left), is_less, build.boolean(True, left.span))
        return conjunction([self._has_value(right), if_right])


def _has_narrowed_field(record: ir.Expr) -> bool:
    """Whether a record is built with the content of an option or union.

    The text of such a record would give its field the wider type in the next translation, which the proof lacks.
    """
    fields = (
        (x.operand if isinstance(x, ir.Lift) else x for x in record.fields) if isinstance(record, ir.Construct) else ()
    )
    return any(isinstance(field, ir.Unwrap) or _has_narrowed_field(field) for field in fields)


def _value_in(option: ir.Expr) -> ir.Expr:
    return option.operand if isinstance(option, ir.Lift) else build.unwrap(option)
