"""Removes the options from a formula about a translation. The module has sentinels and partial functions instead.

The result is only for the printer. Its types are those of the original, and no longer fit its operations.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import binders, bottom_up, children, rebuild, substitute, subterms, with_binders
from quorate.support.frozen import frozen
from quorate.tla.proofs.notations import PLAIN, Notation, Notations, function_notation, set_notation
from quorate.tla.values import Atom, ModelValue


@frozen
class Sentinel(ir.Node):
    """The value of the module that stands for none."""

    atom: Atom


@frozen
class Domain(ir.Node):
    """The keys of a function."""

    function: ir.Expr


@frozen
class Field(ir.Node):
    """A field of a record. The operand can have the type of a union or an option instead."""

    operand: ir.Expr
    record: ty.Type
    name: str


@frozen
class IsMember(ir.Node):
    """Whether the value of a union of `members` is one of this member."""

    operand: ir.Expr
    member: ty.Type
    members: tuple[ty.Type, ...]


def expand(formula: ir.Expr, analysis: Analysis, is_kept: Callable[[str], bool]) -> ir.Expr:
    """Return the formula without `let`, without calls that are not kept, and without lookups in computed maps."""

    def reduce(part: ir.Expr) -> ir.Expr:
        match part:
            case ir.Call(name) if not is_kept(name):
                return bottom_up(analysis.unfolded(part), reduce)
            case ir.LetIn(binder, value, body):
                return bottom_up(substitute(body, {binder.uid: value}), reduce)
            case ir.At(ir.MapOf(binder, body), key):
                return bottom_up(substitute(body, {binder.uid: key}), reduce)
            case ir.At(ir.WithAt(whole, changed, value), key):
                other = reduce(replace(part, operand=whole))
                return ir.If(build.compare(key, "==", changed), value, other, type=part.type, span=part.span)
            case ir.Unwrap(ir.Lift(value)):
                return value
            case ir.FieldOf(ir.Construct(values, type=record), field):
                return values[[name for name, _ in ty.fields(analysis.spec, record)].index(field)]
            case ir.Binary("==" | "!=" as sign, ir.Const(left), ir.Const(right)):
                return build.truth((left == right) == (sign == "=="), part.span)
        return part

    return bottom_up(formula, reduce)


class OptionRemover:
    """Rewrites formulas that `expand` has returned."""

    def __init__(self, spec: ir.Spec, notations: Notations) -> None:
        self._spec, self._notations = spec, notations
        self._bound: dict[int, Notation] = {}
        self._domains: dict[int, ir.Expr | None] = {}

    def rewrite(self, expr: ir.Expr, wanted: Notation | None = None) -> ir.Expr:
        """Return the value in the wanted notation, or else in its own."""
        own = self._notation(expr)
        wanted = own if wanted is None else wanted
        match expr:
            case ir.NoneValue():
                return self._none(expr, wanted)
            case ir.Lift(value):
                return self.rewrite(value, wanted)
            case ir.If(test, then, otherwise):
                return _choice(self.rewrite(test), self.rewrite(then, wanted), self.rewrite(otherwise, wanted))
            case ir.Construct(values) if ty.union(self._spec, expr.type):
                return self.rewrite(next(x for x in values[1:] if not isinstance(x, ir.NoneValue)), wanted)
            case ir.SetLiteral(items):
                return rebuild(expr, [self.rewrite(item, wanted.elements) for item in items])
            case ir.SeqLiteral(items):
                return rebuild(expr, [self.rewrite(item, wanted.values) for item in items])
            case ir.Binary("union" | "intersect" | "minus") | ir.Concat():
                return rebuild(expr, [self.rewrite(operand, wanted) for operand in children(expr)])
            case ir.Append(whole, item):
                return rebuild(expr, [self.rewrite(whole, wanted), self.rewrite(item, wanted.values)])
            case ir.SetOf(_, where, item) if _keyed_by(expr) is None:
                bound = self._bind(expr)
                return replace(bound, where=where and self.rewrite(where), item=self.rewrite(item, wanted.elements))
            case ir.MapOf() | ir.WithAt() if isinstance(expr.type, ty.Map):
                return self._function(expr, wanted)
        return self._unconverted(expr) if self._is_alike(expr.type, own, wanted) else self._convert(expr, wanted)

    def _unconverted(self, expr: ir.Expr) -> ir.Expr:
        match expr:
            case ir.Unwrap(option):
                return self._content(option)
            case ir.FieldOf(whole, field):
                return Field(self.rewrite(whole), whole.type, field, type=expr.type, span=expr.span)
            case ir.At(whole, key):
                return rebuild(expr, [self.rewrite(whole), self.rewrite(key, self._notation(whole).keys)])
            case ir.WithAt(whole, key, value):
                item = self.rewrite(value, self._notation(whole).values)
                return rebuild(expr, [self.rewrite(whole), self.rewrite(key), item])
            case ir.WithField(whole, field, value):
                item = self.rewrite(value, self._notations.of_field(expr.type, field))
                return rebuild(expr, [self.rewrite(whole), item])
            case ir.Construct(values):
                fields = (self._notations.of_field(expr.type, name) for name, _ in ty.fields(self._spec, expr.type))
                return rebuild(expr, [*map(self.rewrite, values, fields)])
            case ir.SetOf() if (whole := _keyed_by(expr)) is not None:
                return self._keys(whole)
            case ir.Binary():
                return self._binary(expr)
            case ir.Not(operand):
                return _negation(self.rewrite(operand))
        bound = self._bind(expr)
        count = sum(binder.domain is not None for binder in binders(expr))
        domains = [binder.domain for binder in binders(bound) if binder.domain is not None]
        return rebuild(bound, [*domains, *map(self.rewrite, children(expr)[count:])])

    # --- notations

    def _notation(self, expr: ir.Expr) -> Notation:
        """Return the notation in which the expression needs no conversion."""
        match expr:
            case ir.Read(name):
                return self._notations.of_variable(name)
            case ir.Local(uid=uid):
                return self._bound.get(uid, PLAIN)
            case ir.Lift(part) | ir.Unwrap(part):
                return replace(self._notation(part), sentinel=None)
            case ir.Old(part) | ir.Prefix(part) | ir.Suffix(part) | ir.Append(part) | ir.WithAt(part):
                return self._notation(part)
            case ir.At(whole):
                return self._notation(whole).values
            case ir.FieldOf(whole) if ty.union(self._spec, whole.type):
                return replace(self._notation(whole), sentinel=None)
            case ir.FieldOf(whole, field):
                return self._notations.of_field(whole.type, field)
            case (
                ir.If(_, left, right) | ir.Concat(left, right) | ir.Binary("union" | "intersect" | "minus", left, right)
            ):
                return self._common(left, right)
            case ir.SetLiteral(items):
                return set_notation(self._common(*items))
            case ir.SeqLiteral(items):
                return function_notation(PLAIN, self._common(*items))
            case ir.SetOf() if (whole := _keyed_by(expr)) is not None:
                return set_notation(self._notation(whole).keys)
            case ir.SetOf(item=item):
                self._note_binders(expr)
                return set_notation(self._notation(item))
            case ir.MapOf(key, body):
                self._note_binders(expr)
                is_partial = key.sparse and isinstance(body.type, ty.Option)
                return function_notation(self._bound[key.uid], self._notation(body), is_partial=is_partial)
            case ir.Subsets(whole):
                return set_notation(self._notation(whole))
            case ir.First(whole):
                return self._notation(whole).elements
            case ir.Extreme(binder=binder):
                self._note_binders(expr)
                return self._bound[binder.uid]
        return PLAIN

    def _common(self, *values: ir.Expr) -> Notation:
        return next(filter(None, map(self._notation, values)), PLAIN)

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
                value = self.rewrite(build.unwrapped(expr), wanted)
                return _choice(self._has_value(expr), value, self._none(expr, wanted))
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
        self._bound[key.uid] = wanted.keys
        if isinstance(expr.type, ty.Seq):
            keys = self._keys(expr)
        elif wanted.is_partial:
            keys, value = self._keys(expr), build.unwrapped(value)
        else:
            keys = self._all_values(key)
        self._bound[key.uid] = wanted.keys
        return ir.MapOf(replace(key, domain=keys), self.rewrite(value, wanted.values), type=expr.type, span=expr.span)

    def _keys(self, whole: ir.Expr) -> ir.Expr:
        """Return the positions of a sequence, or the keys at which a map has a value."""
        key_type, value_type = ty.component_types(whole.type)
        keys, notation = ty.Set(key_type), self._notation(whole)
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
        return self.rewrite(build.where(key, has_value), set_notation(notation.keys))

    # --- bound names

    def _note_binders(self, expr: ir.Expr) -> None:
        for binder in binders(expr):
            if binder.domain is not None:
                self._bound[binder.uid] = self._notation(binder.domain).elements
            elif isinstance(binder.type, ty.Option):
                sentinel = self._notations.sentinel(binder.type, self._notation_of_use(binder, expr))
                self._bound[binder.uid] = Notation(sentinel)
            else:
                self._bound[binder.uid] = PLAIN

    def _notation_of_use(self, binder: ir.Binder, scope: ir.Expr) -> Notation:
        """Return the notation of the first function that the name is a key of. It spares a conversion there."""
        lookups = (part for part in subterms(scope) if isinstance(part, ir.At) and isinstance(part.key, ir.Local))
        return next((self._notation(x.operand).keys for x in lookups if x.key == build.use(binder)), PLAIN)

    def _bind(self, expr: ir.Expr) -> ir.Expr:
        """Return the expression with the domains of its binders rewritten."""
        self._note_binders(expr)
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
        none = self._none(build.use(binder), self._bound[binder.uid])
        return build.set_operation("union", values, build.set_of(ty.Set(binder.type), [none], binder.span))

    # --- options

    def _none(self, option: ir.Expr, notation: Notation) -> ir.Expr:
        return Sentinel(self._notations.sentinel(option.type, notation), type=option.type, span=option.span)

    def _has_value(self, option: ir.Expr) -> ir.Expr:
        match option:
            case ir.Lift() | ir.NoneValue():
                return build.truth(isinstance(option, ir.Lift), option.span)
            case ir.If(test, then, otherwise):
                return _choice(self.rewrite(test), self._has_value(then), self._has_value(otherwise))
            case ir.At(whole, key) if (notation := self._notation(whole)).is_partial:
                return self._is_in(self.rewrite(key, notation.keys), self._keys(whole))
            case ir.FieldOf(whole, member) if union := ty.union(self._spec, whole.type):
                return self._is_member(whole, [*union.members].index(member))
        return build.compare(self._content(option), "!=", self._none(option, self._notation(option)))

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
                return _choice(self.rewrite(test), self._content(then), self._content(otherwise))
            case ir.FieldOf(whole) if ty.union(self._spec, whole.type):
                return self.rewrite(whole)
        return self._unconverted(option)

    # --- comparisons

    def _binary(self, expr: ir.Binary) -> ir.Expr:
        left, right = expr.left, expr.right
        match expr.operator, left:
            case "==", _:
                return self._equal(left, right)
            case "!=", _:
                return _negation(self._equal(left, right))
            case "<" | ">=" | ">" | "<=", ir.Node(type=ty.Option()):
                less = self._less(left, right) if expr.operator in ("<", ">=") else self._less(right, left)
                return less if expr.operator in ("<", ">") else _negation(less)
            case "in", _ if _has_narrowed_field(left):
                element = ir.Binder("m", left.type, right, expr.span)
                return self.rewrite(
                    build.quantified("exists", [element], build.compare(build.use(element), "==", left))
                )
            case "in", _:
                elements = self._notation(right).elements or self._notation(left)
                return self._is_in(self.rewrite(left, elements), self.rewrite(right, set_notation(elements)))
        notation = self._common(left, right)
        return rebuild(expr, [self.rewrite(left, notation), self.rewrite(right, notation)])

    def _is_in(self, element: ir.Expr, whole: ir.Expr) -> ir.Expr:
        is_known = isinstance(element, ir.Local) and self._domains.get(element.uid) == whole
        return build.truth(True, element.span) if is_known else build.compare(element, "in", whole)

    def _equal(self, left: ir.Expr, right: ir.Expr) -> ir.Expr:
        if isinstance(left, ir.NoneValue) or isinstance(right, ir.NoneValue):
            return _negation(self._has_value(right if isinstance(left, ir.NoneValue) else left))
        for one, other in ((left, right), (right, left)):
            if isinstance(one, ir.FieldOf) and one.field == ty.CASE and isinstance(other, ir.Const):
                return self._is_member(one.operand, other.value)
            if isinstance(other, ir.Construct) and _has_narrowed_field(other):
                return self._equal_by_fields(one, other)
        notation = self._common(left, right)
        if isinstance(left.type, ty.Option):
            is_stored = [self._is_stored(each, notation) for each in (left, right)]
            if not all(is_stored):
                first, second = (right, left) if is_stored[0] else (left, right)
                same = self._equal(_value_in(left), _value_in(right))
                has_second = self._has_value(second)
                if_first = same if any(is_stored) else _conjunction([has_second, same])
                return _choice(self._has_value(first), if_first, _negation(has_second))
        same = build.compare(self.rewrite(left, notation), "==", self.rewrite(right, notation))
        for one, other in ((left, right), (right, left)) if self._may_clash(left.type) else ():
            if isinstance(other, ir.Construct) and isinstance(case := other.fields[0], ir.Const):
                if not self._is_model_value(_value_in(other.fields[1 + case.value])):
                    return _conjunction([self._is_member(one, case.value), same])
        return same

    def _equal_by_fields(self, value: ir.Expr, record: ir.Construct) -> ir.Expr:
        pairs = zip(ty.fields(self._spec, record.type), record.fields, strict=True)
        is_union = ty.union(self._spec, record.type) is not None
        tests = []
        for (name, _), field in pairs:
            own: ir.Expr = ir.FieldOf(value, name, type=field.type, span=value.span)
            if is_union and isinstance(field, ir.Lift):
                tests.append(self._equal(build.unwrapped(own), field.operand))
            elif not (is_union and isinstance(field, ir.NoneValue)):
                tests.append(self._equal(own, field))
        return _conjunction(tests)

    def _is_stored(self, option: ir.Expr, notation: Notation) -> bool:
        """Whether the option can be compared with a value as it is, because it is a value or the sentinel."""
        assert isinstance(option.type, ty.Option)
        is_alike = isinstance(option, ir.Lift) or self._is_alike(option.type, self._notation(option), notation)
        return is_alike and not self._may_clash(option.type.item)

    def _is_model_value(self, value: ir.Expr) -> bool:
        if isinstance(value, ir.Const) and isinstance(value.type, ty.Enum):
            return isinstance(self._notations.atoms(value.type)[value.value], ModelValue)
        return self._notations.has_only_model_values(value.type)

    def _may_clash(self, type_: ty.Type) -> bool:
        """Whether it is a union of values that TLC refuses to compare, such as strings and records."""
        members = union.members.values() if (union := ty.union(self._spec, type_)) else ()
        return len({type(each) for each in members if not self._notations.has_only_model_values(each)}) > 1

    def _is_member(self, value: ir.Expr, position: int) -> ir.Expr:
        union = ty.union(self._spec, value.type)
        assert union is not None
        if isinstance(value, ir.Construct) and isinstance(case := value.fields[0], ir.Const):
            return build.truth(case.value == position, value.span)
        members = tuple(union.members.values())
        return IsMember(self.rewrite(value), members[position], members, type=ty.Bool(), span=value.span)

    def _less(self, left: ir.Expr, right: ir.Expr) -> ir.Expr:
        is_less = build.compare(self._content(left), "<", self._content(right))
        if_right = _choice(self._has_value(left), is_less, build.truth(True, left.span))
        return _conjunction([self._has_value(right), if_right])


def keys_of(whole: ir.Expr) -> ir.Expr:
    """Return `keys(whole)` for a map whose values are options."""
    key = ir.Binder("key", build.key_type(whole), None, whole.span, sparse=True)
    value = build.at(whole, build.use(key))
    return build.where(key, build.compare(value, "!=", ir.NoneValue(type=value.type, span=whole.span)))


def _keyed_by(expr: ir.Expr) -> ir.Expr | None:
    """Return the map if the expression is the set of its keys."""
    match expr:
        case ir.SetOf((key,), ir.Binary("!=", ir.At(whole), ir.NoneValue())) if key.sparse:
            return whole
    return None


def _has_narrowed_field(record: ir.Expr) -> bool:
    """Whether a record is built with the content of an option or union.

    The text of such a record would give its field the wider type in the next translation, which the proof lacks.
    """
    fields = (
        (x.operand if isinstance(x, ir.Lift) else x for x in record.fields) if isinstance(record, ir.Construct) else ()
    )
    return any(isinstance(each, ir.Unwrap) or _has_narrowed_field(each) for each in fields)


def _value_in(option: ir.Expr) -> ir.Expr:
    return option.operand if isinstance(option, ir.Lift) else build.unwrapped(option)


def _truth_of(formula: ir.Expr) -> bool | None:
    return bool(formula.value) if isinstance(formula, ir.Const) and formula.type == ty.Bool() else None


def _negation(formula: ir.Expr) -> ir.Expr:
    truth = _truth_of(formula)
    return build.negated(formula) if truth is None else build.truth(not truth, formula.span)


def _conjunction(items: Sequence[ir.Expr]) -> ir.Expr:
    return build.all_of([item for item in items if _truth_of(item) is not True] or items[:1])


def _choice(test: ir.Expr, then: ir.Expr, otherwise: ir.Expr) -> ir.Expr:
    """Return `if test then … else …` in its simplest form."""
    if (truth := _truth_of(test)) is not None:
        return then if truth else otherwise
    match _truth_of(then), _truth_of(otherwise):
        case _ if then == otherwise:
            return then
        case _, False:
            return _conjunction([test, then])
        case False, _:
            return _conjunction([_negation(test), otherwise])
        case _, True:
            return build.compare(test, "=>", then)
    return ir.If(test, then, otherwise, type=then.type, span=test.span)
