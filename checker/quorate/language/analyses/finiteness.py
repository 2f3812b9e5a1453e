"""Which sets are finite although orders have no end. This follows from the form of their conditions, without a solver.

A solver cannot tell: each of its small structures is finite, and so is each instance. Each function
lists the forms that show finiteness, and all other forms count as infinite.
"""

from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.ir import build
from quorate.language.traverse import free_uids, walk_parts

type _Part = tuple[int | str, ...]
"""A part of the value of a name: its uid, then the names of fields."""

type _Fact = tuple[ir.Expr, bool]
"""A formula with its truth value."""

_FINITE = (ty.Bool, ty.Enum, ty.Sort, ty.Order, ty.Quorum, ty.Option, ty.Record, ty.Message, ty.Set, ty.Map, ty.Seq)
"""The types that have finitely many values if their parts do. Integers may be outside of their range."""


class Finiteness:
    """Decides which sets are finite in the reachable states of one spec. False means "not evident".

    `unbounded_names` has the names of the orders and sorts with infinitely many elements. `loose` are the uids of names
    with infinitely many possible values. A bound must not depend on them.
    """

    def __init__(self, spec: ir.Spec, endless: AbstractSet[str]) -> None:
        self.spec, self.analysis, self.unbounded_names = spec, Analysis(spec), endless
        found = list(walk_parts(spec))
        self._lets = {part.binder.uid: part.value for part in found if isinstance(part, ir.Let)}
        self._assigned = [part for part in found if isinstance(part, ir.Assign)]
        fixed = (each for x in spec.initially for each in _values_fixed_by(self.analysis.inline_calls(x)))
        variables = {v.name for v in spec.variables}
        self._initial = {
            name: value for name, value in fixed if name in variables and not self.analysis.variables_read(value)
        }
        self._initial |= {v.name: v.initial for v in spec.variables if v.initial is not None}

    def unbounded_orders_in(self, type_: ty.Type) -> list[str]:
        """The orders without an end that occur in the values of a type."""
        return [
            p.name
            for p in self.contained_types(type_)
            if isinstance(p, ty.Order | ty.Sort) and p.name in self.unbounded_names
        ]

    def contained_types(self, type_: ty.Type) -> list[ty.Type]:
        """The type and all types in its values, also those of the members of quorums."""
        found = [*ty.types_in(type_, self.spec)]
        return found + [family.of for family in self.spec.quorums if ty.Quorum(family.name) in found]

    def can_be_bounded(self, type_: ty.Type) -> bool:
        """Whether there are only finitely many values whose integers and elements of orders have bounds.

        These must not be inside of a set, a map or a sequence, where no bound reaches them.
        """
        match type_:
            case ty.Bool() | ty.Enum() | ty.Sort() | ty.Order() | ty.Int() | ty.Range():
                return True
            case ty.Option() | ty.Record() | ty.Message():
                return all(map(self.can_be_bounded, ty.component_types(type_, self.spec)))
            case ty.Set() | ty.Map() | ty.Seq() | ty.Quorum() | ty.Bag() | ty.Queue():
                return all(
                    isinstance(part, _FINITE) for part in self.contained_types(type_)
                ) and not self.unbounded_orders_in(type_)
            case _:
                assert_never(type_)

    def has_finitely_many_keys(self, extreme: ir.Extreme) -> bool:
        """Whether the elements have finitely many keys. Integer keys always do: variables and maps hold only ranges."""
        return not self.unbounded_orders_in(extreme.key.type) or not self.unbounded_binders(
            (extreme.binder,), extreme.where
        )

    def has_finite_parts(self, expr: ir.Expr) -> bool:
        """Whether all sets and maps in the value of an expression without calls are finite."""
        keys = (part.key for part in ty.types_in(expr.type, self.spec) if isinstance(part, ty.Map))
        return not any(map(self.unbounded_orders_in, keys)) and self._has_finite_sets(expr, frozenset(), frozenset())

    def unbounded_binders(self, binders: Sequence[ir.Binder], where: ir.Expr | None) -> list[ir.Binder]:
        """The names that may have infinitely many values for which `where` is true."""
        binders = [b if b.domain is None else replace(b, domain=self.analysis.inline_calls(b.domain)) for b in binders]
        facts = [] if where is None else [(self.analysis.inline_calls(where), True)]
        loose = self._add_unbounded_uids(binders, facts, frozenset(), frozenset())
        return [binder for binder in binders if binder.uid in loose]

    def _add_unbounded_uids(
        self, binders: Sequence[ir.Binder], facts: list[_Fact], loose: frozenset[int], known: frozenset[str]
    ) -> frozenset[int]:
        """`loose` and those of the names that the facts do not bound."""
        facts = [*facts, *_domain_facts(binders)]
        open_ = [binder for binder in binders if self.unbounded_orders_in(binder.type)]
        while True:
            now = loose | {binder.uid for binder in open_}
            left = [
                binder
                for binder in open_
                for part in self._unbounded_parts((binder.uid,), binder.type)
                if not any(self._formula_bounds_part(*fact, part, now, known) for fact in facts)
            ]
            if {binder.uid for binder in left} | loose == now:
                return now
            open_ = [binder for binder in open_ if binder in left]

    def _unbounded_parts(self, part: _Part, type_: ty.Type) -> Iterator[_Part]:
        if isinstance(type_, ty.Option):
            yield from self._unbounded_parts(part, type_.item)
        elif isinstance(type_, ty.Record | ty.Message):
            for name, field in ty.fields(self.spec, type_):
                yield from self._unbounded_parts((*part, name), field)
        elif self.unbounded_orders_in(type_):
            yield part

    def _formula_bounds_part(
        self, formula: ir.Expr, truth: bool, part: _Part, loose: frozenset[int], known: frozenset[str]
    ) -> bool:
        """Whether the formula has this truth value only for finitely many values of the part."""

        def of(inner: ir.Expr, value: bool = truth) -> bool:
            return self._formula_bounds_part(inner, value, part, loose, known)

        match formula:
            case ir.Not():
                return of(formula.operand, not truth)
            case ir.And() | ir.Or():
                return (any if isinstance(formula, ir.And) is truth else all)(map(of, formula.items))
            case ir.Binary(operator="=>"):
                return (all if truth else any)((of(formula.left, not truth), of(formula.right)))
            case ir.If():
                condition = formula.condition
                return (of(condition, True) or of(formula.then)) and (of(condition, False) or of(formula.otherwise))
            case ir.Quantified() if (formula.kind == "exists") is truth:
                facts = [(formula.body, truth), *([] if formula.where is None else [(formula.where, True)])]
                inner = self._add_unbounded_uids(formula.binders, facts, loose, known)
                return any(self._formula_bounds_part(*fact, part, inner, known) for fact in facts)
            case ir.SentMatch() if truth:
                given = (field for field in formula.fields if field is not None)
                return any(_determines_part(field, part) for field in given) and self._has_finite_sets(
                    formula.messages, loose, known
                )
            case ir.Binary(operator="in") if truth and _determines_part(formula.left, part):
                return self._has_finite_sets(formula.right, loose, known)
            case ir.Binary(operator="in") if truth:
                members = self._value_at_almost_all_keys(formula.right, part, loose)
                return isinstance(members, ir.SetLiteral) and not members.items
            case ir.Binary(operator=operator, left=left, right=right) if operator in ir.OPPOSITES:
                relation = operator if truth else ir.OPPOSITES[operator]
                if (
                    relation in ("<", "<=", "==")
                    and _determines_part(left, part)
                    and loose.isdisjoint(free_uids(right))
                ):
                    return True
                if (
                    relation in (">", ">=", "==")
                    and _determines_part(right, part)
                    and loose.isdisjoint(free_uids(left))
                ):
                    return True
                far = replace(
                    formula,
                    left=self._value_at_almost_all_keys(left, part, loose),
                    right=self._value_at_almost_all_keys(right, part, loose),
                )
                return _is_constant(self.analysis.simplify_root(far), not truth) or _is_decided_none_comparison(
                    far, not truth
                )
            case _:
                return _is_constant(self._value_at_almost_all_keys(formula, part, loose), not truth)

    def _value_at_almost_all_keys(self, expr: ir.Expr, part: _Part, loose: frozenset[int]) -> ir.Expr:
        """For the entry of a map at the part: its initial value, if all but finitely many entries keep that."""
        keys, root = [], expr
        while isinstance(root, ir.At):
            keys.append(root.key)
            root = root.operand
        others = [key for key in keys if not _determines_part(key, part)]
        if not isinstance(root, ir.Read) or others == keys or any(loose & free_uids(key) for key in others):
            return expr
        value = _nested_map_body(self._initial.get(root.name), len(keys))
        updates = (assign.value for assign in self._assigned if assign.variable == root.name)
        if value is None or free_uids(value) or self.analysis.variables_read(value):
            return expr
        return (
            value
            if all(self._is_default_almost_everywhere(each, root.name, len(keys), value) for each in updates)
            else expr
        )

    def _is_default_almost_everywhere(self, value: ir.Expr, variable: str, depth: int, default: ir.Expr) -> bool:
        """Whether all but finitely many entries of a new value of nested maps are the default. Those of the
        `variable` are."""
        match value:
            case _ if depth == 0:
                return True
            case ir.Read(name=name):
                return name == variable
            case ir.At():
                return self._is_default_almost_everywhere(value.operand, variable, depth + 1, default)
            case ir.WithAt():
                old = self._is_default_almost_everywhere(value.operand, variable, depth, default)
                return old and self._is_default_almost_everywhere(value.value, variable, depth - 1, default)
            case ir.MapOf() if depth > 1 and not self.unbounded_orders_in(value.binder.type):
                return self._is_default_almost_everywhere(value.body, variable, depth - 1, default)
            case _:
                return _nested_map_body(value, depth) == default

    def _has_finite_sets(self, expr: ir.Expr, loose: frozenset[int], known: frozenset[str]) -> bool:
        """Whether all sets in the value are finite together, for all values of `loose`. The sets in the variables
        `known` are finite."""

        def of(inner: ir.Expr) -> bool:
            return self._has_finite_sets(inner, loose, known)

        if not self.unbounded_orders_in(expr.type):
            return True
        match expr:
            case ir.SetOf():
                facts = [] if expr.where is None else [(expr.where, True)]
                return self._has_finite_sets(
                    expr.item, self._add_unbounded_uids(expr.binders, facts, loose, known), known
                )
            case ir.Binary(operator="union"):
                return of(expr.left) and of(expr.right)
            case ir.Binary(operator="intersect"):
                return of(expr.left) or of(expr.right)
            case ir.Binary(operator="minus"):
                return of(expr.left)
            case _ if loose & free_uids(expr):
                return False
            case _ if not any(
                isinstance(p, ty.Set | ty.Quorum) and self.unbounded_orders_in(p)
                for p in ty.types_in(expr.type, self.spec)
            ):
                return True
            case ir.Read(name=name):
                return name in known or self._stays_finite(name, known | {name})
            case ir.Local(uid=uid):
                return uid in self._lets and of(self.analysis.inline_calls(self._lets[uid]))
            case ir.SetLiteral():
                return all(map(of, expr.items))
            case ir.At() | ir.FieldOf() | ir.Lift() | ir.Unwrap():
                return of(expr.operand)
            case ir.WithAt() | ir.WithField():
                return of(expr.operand) and of(expr.value)
            case ir.Construct():
                return all(map(of, expr.fields))
            case ir.MapOf():
                return of(expr.body)
            case ir.If():
                return of(expr.then) and of(expr.otherwise)
            case _:
                return isinstance(expr, ir.NoneValue)

    def _stays_finite(self, name: str, known: frozenset[str]) -> bool:
        """Whether the sets in a variable are finite at first, and no assignment makes one infinite."""
        values = [self._initial.get(name), *(assign.value for assign in self._assigned if assign.variable == name)]
        return all(
            x is not None and self._has_finite_sets(self.analysis.inline_calls(x), frozenset(), known) for x in values
        )


def _values_fixed_by(formula: ir.Expr, names: tuple[ir.Binder, ...] = ()) -> Iterator[tuple[str, ir.Expr]]:
    """The variables to which a formula, for all values of the names, gives one value or the same entry for each key."""
    for part in conjuncts(formula):
        match part:
            case ir.Quantified("forall", inner, None, body) if all(each.domain is None for each in inner):
                yield from _values_fixed_by(body, (*names, *inner))
                continue
            case ir.Binary("==", place, value):
                pass
            case ir.Not(place):
                value = build.boolean(False, part.span)
            case _:
                place, value = part, build.boolean(True, part.span)
        keys = {each.uid: each for each in names}
        while isinstance(place, ir.At) and isinstance(place.key, ir.Local) and place.key.uid in keys:
            key, place = keys.pop(place.key.uid), place.operand
            if not isinstance(place.type, ty.Map) or key.type != place.type.key:
                break
            value = ir.MapOf(key, value, type=place.type, span=part.span)
        else:
            if isinstance(place, ir.Read) and not keys:
                yield place.name, value


def _domain_facts(binders: Sequence[ir.Binder]) -> Iterator[_Fact]:
    return ((build.compare(build.use(b), "in", b.domain), True) for b in binders if b.domain is not None)


def _determines_part(expr: ir.Expr, part: _Part) -> bool:
    """Whether only finitely many values of the part give the expression the same value."""
    names: list[str] = []
    while isinstance(expr, ir.Lift | ir.Unwrap | ir.Next | ir.Previous | ir.FieldOf):
        if isinstance(expr, ir.FieldOf):
            names.insert(0, expr.field)
        expr = expr.operand
    if isinstance(expr, ir.Construct) and not names:
        return any(_determines_part(field, part) for field in expr.fields)
    return isinstance(expr, ir.Local) and (expr.uid, *names) == part[: len(names) + 1]


def _nested_map_body(value: ir.Expr | None, depth: int) -> ir.Expr | None:
    """The expression for all entries of nested maps; None if they are not written as `[k in K -> …]`."""
    for _ in range(depth):
        value = value.body if isinstance(value, ir.MapOf) else None
    return value


def _is_constant(formula: ir.Expr, truth: bool) -> bool:
    return isinstance(formula, ir.Const) and formula.value == truth


def _is_decided_none_comparison(formula: ir.Binary, truth: bool) -> bool:
    """Whether this is a comparison of none with a value, and has this truth value."""
    kinds = {type(formula.left), type(formula.right)}
    return kinds == {ir.NoneValue, ir.Lift} and formula.operator == ("!=" if truth else "==")
