"""How a module writes the values that are options in its translation.

The same option type can stand for different things: `none` may be `Nobody` in one variable, `"clock"` in the keys of
another, and a key outside of the domain in a third.
"""

from dataclasses import replace
from itertools import chain, count

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import binders, subterms
from quorate.support.frozen import frozen
from quorate.tla.proof_mapping.module_terms import map_of_key_set
from quorate.tla.translate.typed.types import Indexed, Map, Record, SetOf, Tuple, Type, Types, find_member
from quorate.tla.values.forms import Atom, ModelValue
from quorate.tla.write.names import field_name
from quorate.tla.write.spec import WrittenSpec


@frozen
class Notation:
    """The value that stands for none, and the notations of the parts of a collection. A part is None if it is plain.

    A function `is_partial` if it lacks the keys whose values are none.
    """

    sentinel: Atom | None = None
    is_partial: bool = False
    of_elements: Notation | None = None
    of_keys: Notation | None = None
    of_values: Notation | None = None

    @property
    def elements(self) -> Notation:
        return self.of_elements or PLAIN

    @property
    def keys(self) -> Notation:
        return self.of_keys or PLAIN

    @property
    def values(self) -> Notation:
        return self.of_values or PLAIN

    def __bool__(self) -> bool:
        return self != PLAIN


PLAIN = Notation()


def set_notation(elements: Notation) -> Notation:
    return Notation(of_elements=elements or None)


def function_notation(keys: Notation, values: Notation, *, is_partial: bool = False) -> Notation:
    return Notation(is_partial=is_partial, of_keys=keys or None, of_values=values or None)


class Notations:
    """The notations of the expressions about one translation. `bound` has those of bound names, by uid."""

    def __init__(self, spec: ir.Spec, written: WrittenSpec, types: Types) -> None:
        self._spec, self._written, self._ty = spec, written, types
        self.bound: dict[int, Notation] = {}

    def atoms(self, enum: ty.Enum) -> list[Atom | bool]:
        """Return the values that the module has for those of an enum."""
        names = next(declared.values for declared in self._spec.enums if declared.name == enum.name)
        return [self._written.types.atoms[name] for name in names]

    def has_only_model_values(self, type_: ty.Type) -> bool:
        """Whether TLC can compare each value of the type with any other value."""
        if isinstance(type_, ty.Enum):
            return all(isinstance(atom, ModelValue) for atom in self.atoms(type_))
        return isinstance(type_, ty.Sort)

    def notation_of_name(self, name: str) -> Notation:
        """Return the notation of a variable or a constant of the spec."""
        variables = self._written.variables
        own_type = self._ty.variable_type(variables[name]) if name in variables else None
        return self._type_notation(own_type or self._written.constant_types.get(name, ()))

    def field_notation(self, record: ty.Type, field: str) -> Notation:
        product = self._written.types.products[ty.show(record)]
        key = field_key(product, field)
        if isinstance(product, Record):
            return self._type_notation(self._ty.field_type(product, str(key)))
        return self._type_notation(product.items[int(key) - 1])

    def sentinel(self, option: ty.Type, notation: Notation) -> Atom:
        """Return the value for none. If the notation has none, any value outside of the option's item type will do."""
        assert isinstance(option, ty.Option)
        if notation.sentinel is not None:
            return notation.sentinel
        sentinels = self._written.types.sentinels
        taken = self._written.types.atoms.values()
        words = (f"none{'_' * length}" for length in count())
        others = (atom for atom in chain(sentinels.values(), words) if atom not in taken)
        return sentinels.get(ty.show(option.item)) or next(others)

    def notation_of(self, expr: ir.Expr) -> Notation:
        """Return the notation in which the expression needs no conversion."""
        match expr:
            case ir.Read(name):
                return self.notation_of_name(name)
            case ir.Local(uid=uid):
                return self.bound.get(uid, PLAIN)
            case ir.Lift(part) | ir.Unwrap(part):
                return replace(self.notation_of(part), sentinel=None)
            case ir.Old(part) | ir.Prefix(part) | ir.Suffix(part) | ir.Append(part) | ir.WithAt(part):
                return self.notation_of(part)
            case ir.At(whole):
                return self.notation_of(whole).values
            case ir.FieldOf(whole) if ty.union_decl(self._spec, whole.type):
                return replace(self.notation_of(whole), sentinel=None)
            case ir.FieldOf(whole, field):
                return self.field_notation(whole.type, field)
            case (
                ir.If(_, left, right) | ir.Concat(left, right) | ir.Binary("union" | "intersect" | "minus", left, right)
            ):
                return self.common_notation(left, right)
            case ir.SetLiteral(items):
                return set_notation(self.common_notation(*items))
            case ir.SeqLiteral(items):
                return function_notation(PLAIN, self.common_notation(*items))
            case ir.SetOf() if (function := map_of_key_set(expr)) is not None:
                return set_notation(self.notation_of(function).keys)
            case ir.SetOf(item=item):
                self.choose_for_binders(expr)
                return set_notation(self.notation_of(item))
            case ir.MapOf(key, body):
                self.choose_for_binders(expr)
                is_partial = key.sparse and isinstance(body.type, ty.Option)
                return function_notation(self.bound[key.uid], self.notation_of(body), is_partial=is_partial)
            case ir.Subsets(whole):
                return set_notation(self.notation_of(whole))
            case ir.First(whole):
                return self.notation_of(whole).elements
            case ir.Extreme(binder=binder):
                self.choose_for_binders(expr)
                return self.bound[binder.uid]
        return PLAIN

    def common_notation(self, *values: ir.Expr) -> Notation:
        """Return the first notation of these values that is not plain."""
        return next(filter(None, map(self.notation_of, values)), PLAIN)

    def choose_for_binders(self, expr: ir.Expr) -> None:
        """Choose the notations of the names that the expression binds."""
        for binder in binders(expr):
            if binder.domain is not None:
                self.bound[binder.uid] = self.notation_of(binder.domain).elements
            elif isinstance(binder.type, ty.Option):
                sentinel = self.sentinel(binder.type, self._notation_of_use(binder, expr))
                self.bound[binder.uid] = Notation(sentinel)
            else:
                self.bound[binder.uid] = PLAIN

    def _notation_of_use(self, binder: ir.Binder, scope: ir.Expr) -> Notation:
        """Return the notation of the first function that the name is a key of. It spares a conversion there."""
        lookups = (part for part in subterms(scope) if isinstance(part, ir.At) and isinstance(part.key, ir.Local))
        return next((self.notation_of(x.operand).keys for x in lookups if x.key == build.use(binder)), PLAIN)

    def _type_notation(self, type_: Type) -> Notation:
        sentinel = self._ty.sentinel(type_)
        set_ = find_member(type_, SetOf)
        function = find_member(type_, Indexed)
        if isinstance(function, Tuple):  # it is a record in the translation
            function = None
        return Notation(
            sentinel.atom if sentinel else None,
            isinstance(function, Map) and not self._ty.is_total(function),
            (set_ and self._type_notation(set_.item)) or None,
            (function and self._type_notation(self._ty.key_type(function))) or None,
            (function and self._type_notation(self._ty.value_type(function))) or None,
        )


def field_key(product: Record | Tuple, field: str) -> str | int:
    """Return the name or the position that a field of the translation has in the module."""
    keys = product.fields if isinstance(product, Record) else range(1, len(product.items) + 1)
    return next(key for key in keys if field_name(key) == field)
