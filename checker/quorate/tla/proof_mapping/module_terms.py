"""Expressions that a module has and the typed form lacks, and constructors that keep printed formulas short."""

from collections.abc import Sequence

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import free_uids
from quorate.support.frozen import frozen
from quorate.tla.values.forms import Atom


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


def keys_of(whole: ir.Expr) -> ir.Expr:
    """Return `keys(whole)` for a map whose values are options."""
    key = ir.Binder("key", build.key_type(whole), None, whole.span, sparse=True)
    value = build.at(whole, build.use(key))
    return build.set_where(key, build.compare(value, "!=", ir.NoneValue(type=value.type, span=whole.span)))


def map_of_key_set(expr: ir.Expr) -> ir.Expr | None:
    """Return the map if the expression is the set of its keys."""
    match expr:
        case ir.SetOf((key,), ir.Binary("!=", ir.At(whole, ir.Local() as used), ir.NoneValue()), ir.Local() as item):
            is_each_key = key.domain is None and isinstance(whole.type, ty.Map) and whole.type.key == key.type
            return whole if is_each_key and used.uid == item.uid == key.uid not in free_uids(whole) else None
    return None


def _truth_of(formula: ir.Expr) -> bool | None:
    return bool(formula.value) if isinstance(formula, ir.Const) and formula.type == ty.Bool() else None


def negation(formula: ir.Expr) -> ir.Expr:
    truth = _truth_of(formula)
    return build.negate(formula) if truth is None else build.boolean(not truth, formula.span)


def conjunction(items: Sequence[ir.Expr]) -> ir.Expr:
    return build.all_of([item for item in items if _truth_of(item) is not True] or items[:1])


def conditional(test: ir.Expr, then: ir.Expr, otherwise: ir.Expr) -> ir.Expr:
    """Return `if test then … else …` in its simplest form."""
    if (truth := _truth_of(test)) is not None:
        return then if truth else otherwise
    match _truth_of(then), _truth_of(otherwise):
        case _ if then == otherwise:
            return then
        case _, False:
            return conjunction([test, then])
        case False, _:
            return conjunction([negation(test), otherwise])
        case _, True:
            return build.compare(test, "=>", then)
    return ir.If(test, then, otherwise, type=then.type, span=test.span)
