"""Open terms: those whose value may depend on infinitely many elements of an order, and so on where it ends.

A formula without open terms keeps its value if the order gets more elements. Proofs of liveness and the search for
livelocks both rely on this. A term is open unless its form shows that it is not.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.ir import build
from quorate.language.traverse import (
    binders,
    children,
    computed_binders,
    expressions,
    free_uids,
    subterms,
    walk_with_callees,
)

Polarity = bool | None
"""The truth value that a formula must keep if an order gets more elements. None if each value must stay the same."""

_PASSING = (
    *(ir.Lift, ir.Unwrap, ir.FieldOf, ir.Construct, ir.WithField, ir.If, ir.LetIn, ir.Old, ir.Length),
    *(ir.SetLiteral, ir.SeqLiteral, ir.Append, ir.Prefix, ir.Suffix, ir.Concat, ir.MapOf, ir.SetOf, ir.Quantified),
)
"""The operations that do not compare or count the sets and maps that they are given."""


def step_formulas_with_polarity(spec: ir.Spec, action: ir.ActionDecl) -> Iterator[tuple[ir.Expr, Polarity]]:
    """The expressions that a step evaluates, each with the truth value that it must keep."""
    fair = (formula for each in action.fairness_conditions for formula in (each.where, each.outcome))
    header = (*(each.domain for each in action.parameters), *fair)
    yield from ((x, None) for x in header if x is not None)
    for part in walk_with_callees(spec, action.body):
        if isinstance(part, ir.Statement):
            yield from ((x, _polarity_in_statement(part, x)) for x in expressions(part))


def open_orders(finiteness: Finiteness, x: ir.Expr, wanted: Polarity) -> list[str]:
    """The orders of which infinitely many elements may matter at the root of an expression without calls."""
    types = [binder.type for binder in _unbounded_binders(finiteness, x, wanted)]
    types += [part.type for part in compared_operands(x) if not finiteness.has_finite_parts(part)]
    return [order for type_ in types for order in finiteness.unbounded_orders_in(type_)]


def _unbounded_binders(finiteness: Finiteness, x: ir.Expr, wanted: Polarity) -> list[ir.Binder]:
    """The names that this root binds, and of which infinitely many values can matter."""
    names = [b for b in binders(x) if b not in computed_binders(x) and finiteness.unbounded_orders_in(b.type)]
    if not names or isinstance(x, ir.MapOf):
        return []
    if needs_only_one_witness(x, wanted):
        return []
    # `t.prev <= e` bounds t, but by an element that an instance may lack. An inner name can pass this bound on.
    looks_back = any(isinstance(part, ir.Previous) and free_uids(part) - free_uids(x) for part in subterms(x))
    if looks_back and (beyond := [binder for binder in names if not _is_bounded_without_prev(finiteness, x, binder)]):
        return beyond
    match x:
        case ir.SetOf((only,), _, ir.Local(uid=uid)) if uid == only.uid:
            return []  # like a map, it has the same members among the elements of an instance
        case ir.Extreme("min", only, _, ir.Local(uid=uid)) if uid == only.uid and isinstance(only.type, ty.Order):
            return []  # an obligation shows that an instance has such an element
        case _:
            return finiteness.unbounded_binders(names, _relevance_condition(x))


def _is_bounded_without_prev(finiteness: Finiteness, x: ir.Expr, binder: ir.Binder) -> bool:
    """Whether the conditions without `.prev` bound the name."""
    parts = [] if (condition := _relevance_condition(x)) is None else conjuncts(condition)
    plain = [part for part in parts if not _has_previous(part)]
    names = [replace(b, domain=None) if b.domain and _has_previous(b.domain) else b for b in binders(x)]
    loose = finiteness.unbounded_binders(names, build.all_of(plain) if plain else None)
    return all(each.uid != binder.uid for each in loose)


def needs_only_one_witness(x: ir.Expr, wanted: Polarity) -> bool:
    """Whether this is a quantifier to which a single choice of its names gives the wanted truth value."""
    return isinstance(x, ir.Quantified) and (x.kind == "exists") is wanted


def _polarity_in_statement(statement: ir.Statement, x: ir.Expr) -> Polarity:
    is_guard = isinstance(statement, ir.Require) or (isinstance(statement, ir.Pick) and x is statement.where)
    return True if is_guard else None


def _has_previous(x: ir.Expr) -> bool:
    return any(isinstance(part, ir.Previous) for part in subterms(x))


def subterms_with_polarity(x: ir.Expr, wanted: Polarity) -> Iterator[tuple[ir.Expr, Polarity]]:
    """All subterms, each with the truth value that it must keep."""
    yield x, wanted
    opposite = None if wanted is None else not wanted
    for part in children(x):
        match x:
            case ir.And() | ir.Or():
                yield from subterms_with_polarity(part, wanted)
            case ir.Not():
                yield from subterms_with_polarity(part, opposite)
            case ir.Binary("=>", left, right) if left is not right:
                yield from subterms_with_polarity(part, opposite if part is left else wanted)
            case ir.Quantified(kind, _, where, body) if (part is where) != (part is body):
                yield from subterms_with_polarity(part, opposite if part is where and kind == "forall" else wanted)
            case _:
                yield from subterms_with_polarity(part, None)


def _relevance_condition(x: ir.Expr) -> ir.Expr | None:
    """The condition under which a choice of its names affects an expression that binds them."""
    where: ir.Expr | None = getattr(x, "where", None)
    if not isinstance(x, ir.Quantified):
        return where
    parts, body = [] if where is None else [where], x.body
    while x.kind == "forall" and isinstance(body, ir.Binary) and body.operator == "=>":
        parts, body = [*parts, body.left], body.right
    return build.all_of([*parts, body if x.kind == "exists" else build.not_(body)])


def compared_operands(x: ir.Expr) -> tuple[ir.Expr, ...]:
    """The operands that this root may compare or count as a whole."""
    match x:
        case ir.At(_, key) | ir.WithAt(_, key) | ir.Binary("in", key):
            return (key,)
        case ir.SentMatch(_, fields):
            return tuple(field for field in fields if field is not None)
        case ir.Binary("union") | ir.Binary("==" | "!=", _, ir.NoneValue()) | ir.Binary("==" | "!=", ir.NoneValue()):
            return ()
        case ir.Binary("minus" | "intersect", type=ty.Set(ty.Order())):
            return ()
        case ir.Binary("subset", left) if isinstance(left.type, ty.Set) and isinstance(left.type.item, ty.Order):
            return (left,)
        case ir.Extreme(binder=binder):
            return tuple(part for part in children(x) if part is not binder.domain)
        case _:
            return () if isinstance(x, _PASSING) else children(x)
