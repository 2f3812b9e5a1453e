"""Whether a spec can observe the end of an order. If not, a run of an instance is also a run without that end.

The witness of a proof is finite, so only then does it show that the proof about an endless order is not vacuous. These
forms are allowed:

* *Bounded* formulas, in which only evidently finitely many elements matter (`finiteness`). More elements do not change
  them. A formula that must be true may also claim that an element exists.
* *Uniform* assumptions, which look up any element in constants, or compare it. They stay true if each later element
  gets the entries of the last one, provided that no value is this last element. So the witness must *spare* it.

Any other form *observes* the end. The proof must then also hold if the order ends, so that a step past the end is
disabled, and its witness has no step that observes.
"""

from __future__ import annotations

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import replace
from functools import cached_property

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import endless_orders, node_orders
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.ir import build
from quorate.language.traverse import binders, children, computed_names, expressions, free, reached, subterms
from quorate.prove.liveness.finiteness import Finiteness
from quorate.source import Span

_Wanted = bool | None
"""The truth value that a formula must keep if an order gets more elements. None if each value must stay the same."""

_PASSING = (
    *(ir.Lift, ir.Unwrap, ir.FieldOf, ir.Construct, ir.WithField, ir.If, ir.LetIn, ir.Old, ir.Length),
    *(ir.SetLiteral, ir.SeqLiteral, ir.Append, ir.Prefix, ir.Suffix, ir.Concat, ir.MapOf, ir.SetOf, ir.Quantified),
)
"""The operations that do not compare or count the sets and maps that they are given."""

_PRESERVED = {"<": True, ">": True, "!=": True, "<=": False, ">=": False, "==": False}
"""For each comparison, the truth value that stays if later elements take the place of the last one."""


def conditions_of(spec: ir.Spec, clause: ir.LeadsTo) -> list[ir.Expr]:
    """The formulas under which the clause demands its goal. A plain `eventually` has its `where` in the goal."""
    found = [each for each in (clause.initially, clause.premise) if each is not None]
    if clause.binders and clause.premise is None:
        options = clause.goal.items if isinstance(clause.goal, ir.Or) else (clause.goal,)
        found += (build.negated(each) for each in options if not Analysis(spec).reads(each))
    return found


def premise_of(spec: ir.Spec, clause: ir.LeadsTo, spared: AbstractSet[str] = frozenset()) -> ir.Expr:
    """The formula that is true in a state from which the clause demands its goal for some of its names.

    No name is the last element of a `spared` order.
    """
    parts = conditions_of(spec, clause)
    for name in (b for b in clause.binders if isinstance(b.type, ty.Order) and b.type.name in spared):
        later = ir.Binder("later", name.type, None, name.span)
        parts.append(build.quantified("exists", (later,), build.compare(build.use(name), "<", build.use(later))))
    formula = build.all_of(parts) if parts else build.truth(True, clause.span)
    return build.quantified("exists", clause.binders, formula) if clause.binders else formula


def ending_orders(spec: ir.Spec) -> frozenset[str]:
    """The orders whose end disables a step in proofs of liveness."""
    return node_orders(spec).union(Ends(spec).observed)


class Ends:
    """How the steps, the assumptions and the premises of the proved liveness properties use the endless orders."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec, self.endless = spec, endless_orders(spec) if spec.rankings else frozenset[str]()

    @cached_property
    def observed(self) -> dict[str, Span]:
        """The orders whose end can be observed, each with a place that can."""
        found = [each for action in self.spec.actions for each in self._in_step(action, self.spec)]
        for formula, wanted, tables in self._conditions():
            if (whole := [*self._unbounded(formula, wanted)]) and not self._is_uniform(formula, wanted, tables):
                found += whole
        return dict(reversed(found))

    @cached_property
    def spared(self) -> frozenset[str]:
        """The orders whose last element a witness must leave unused."""
        whole = (order for formula, wanted, _ in self._conditions() for order, _ in self._unbounded(formula, wanted))
        return frozenset((*whole, *self.observed))

    def is_observed_in(self, action: ir.ActionDecl, spec: ir.Spec) -> bool:
        """Whether an action of this or of a derived spec can observe an end."""
        return bool(self.observed) and any(self._in_step(action, spec))

    @cached_property
    def _finiteness(self) -> Finiteness:
        return Finiteness(self.spec, self.endless)

    def _in_step(self, action: ir.ActionDecl, spec: ir.Spec) -> Iterator[tuple[str, Span]]:
        if not self.endless:
            return
        formulas: list[tuple[ir.Expr | None, _Wanted]] = [(each.domain, None) for each in action.parameters]
        formulas.append((action.fairness.where if action.fairness else None, None))
        for part in reached(spec, action.body):
            if isinstance(part, ir.Statement):
                formulas += ((x, _wanted_in(part, x)) for x in expressions(part))
        for formula, wanted in formulas:
            if formula is not None:
                yield from self._unbounded(self._finiteness.analysis.inlined(formula), wanted)

    def _conditions(self) -> Iterator[tuple[ir.Expr, _Wanted, AbstractSet[str]]]:
        """The expressions outside of steps that a witness evaluates, each with the tables that it can choose."""
        spec = self.spec
        if not self.endless:
            return
        constants, inlined = {c.name for c in spec.constants}, self._finiteness.analysis.inlined
        chosen = constants | {v.name for v in spec.variables if v.initial is None}
        proved = [p for p in spec.liveness if any(p.name == ranking.name for ranking in spec.rankings)]
        groups = [
            ([clause for p in spec.properties if p.kind == "assume" for clause in p.clauses], constants),
            ([*spec.initially], chosen),
            ([each for p in proved for each in (*p.assumed, premise_of(spec, p.clauses[0]))], constants),
        ]
        for group, names in groups:
            yield from ((_by_entries(part), True, names) for x in group for part in conjuncts(inlined(x)))
        values = (v.initial for v in spec.variables if v.initial is not None and v.kind != "ghost")
        yield from ((inlined(value), None, constants) for value in values)

    # --- bounded formulas

    def _unbounded(self, expr: ir.Expr, wanted: _Wanted) -> Iterator[tuple[str, Span]]:
        """The places in the expression at which infinitely many elements of an order may matter."""
        for x, truth in _parts(expr, wanted):
            types = [binder.type for binder in self._loose(x, truth)]
            types += [part.type for part in _compared(x) if not self._finiteness.has_finite_parts(part)]
            yield from ((order, x.span) for type_ in types for order in self._finiteness.endless_in(type_))

    def _loose(self, x: ir.Expr, wanted: _Wanted) -> list[ir.Binder]:
        """The names that this root binds, and of which infinitely many values can matter."""
        names = [b for b in binders(x) if b not in computed_names(x) and self._finiteness.endless_in(b.type)]
        if not names or isinstance(x, ir.MapOf):
            return []
        if _claims_one(x, wanted):
            return []
        # `t.prev <= e` bounds t, but by an element that an instance may lack. An inner name can pass this bound on.
        looks_back = any(isinstance(part, ir.Previous) and free(part) - free(x) for part in subterms(x))
        if looks_back and (beyond := [binder for binder in names if not self._has_limit(x, binder)]):
            return beyond
        match x:
            case ir.SetOf((only,), _, ir.Local(uid=uid)) if uid == only.uid:
                return []  # like a map, it has the same members among the elements of an instance
            case ir.Extreme("min", only, _, ir.Local(uid=uid)) if uid == only.uid and isinstance(only.type, ty.Order):
                return []  # an obligation shows that an instance has such an element
            case _:
                return self._finiteness.unbounded(names, _matters(x))

    def _has_limit(self, x: ir.Expr, binder: ir.Binder) -> bool:
        """Whether the conditions without `.prev` bound the name."""
        parts = [] if (condition := _matters(x)) is None else conjuncts(condition)
        plain = [part for part in parts if not _has_previous(part)]
        names = [replace(b, domain=None) if b.domain and _has_previous(b.domain) else b for b in binders(x)]
        loose = self._finiteness.unbounded(names, build.all_of(plain) if plain else None)
        return all(each.uid != binder.uid for each in loose)

    # --- uniform assumptions

    def _is_uniform(self, formula: ir.Expr, wanted: _Wanted, tables: AbstractSet[str]) -> bool:
        """Whether the formula only compares the elements that it binds, and looks them up in the `tables`."""
        endless_in = self._finiteness.endless_in
        parts = [*_parts(formula, wanted)]
        order = [b.uid for x, _ in parts for b in binders(x) if endless_in(b.type)]
        names, claimed = {*order}, {b.uid for x, truth in parts if _claims_one(x, truth) for b in binders(x)}

        def is_table(x: ir.Expr) -> bool:
            return is_table(x.operand) if isinstance(x, ir.At | ir.FieldOf) else _is_read(x, tables)

        def is_name(x: ir.Expr) -> bool:
            return is_name(x.operand) if isinstance(x, ir.Lift) else isinstance(x, ir.Local) and x.uid in names

        def allows(x: ir.Expr, truth: _Wanted) -> bool:
            if not all(map(self._finiteness.has_finite_parts, _compared(x))):
                return False
            if own := [b for b in binders(x) if b.uid in names]:
                are_plain = all(isinstance(b.type, ty.Order) and (not b.domain or is_table(b.domain)) for b in own)
                return isinstance(x, ir.Quantified) and are_plain
            match x:
                case ir.Next() | ir.Previous() | ir.First() | ir.Extreme():
                    return False
                case ir.Append() | ir.Concat() | ir.SeqLiteral() if endless_in(x.type):
                    return False  # its length can be the last element
                case ir.Binary(">=", ir.Local(uid=high), ir.Local(uid=low)) | ir.Binary(
                    "<=", ir.Local(uid=low), ir.Local(uid=high)
                ) if truth and high in claimed and low in names and order.index(low) < order.index(high):
                    return True  # an `exists` can take a later element if the one before it is later
                case ir.At(table, key) | ir.Binary("in", key, table) if is_name(key):
                    return is_table(table) and isinstance(table.type, ty.Map | ty.Set)
                case ir.Binary(operator, left, right) if operator in _PRESERVED and (is_name(left) or is_name(right)):
                    other, upper = (right, (">=", "<")) if is_name(left) else (left, ("<=", ">"))
                    is_exact = names.isdisjoint(free(other)) or (operator in upper and not is_name(other))
                    return is_exact or _PRESERVED[operator] is truth
                case _:
                    return isinstance(x, ir.Lift) or not any(map(is_name, children(x)))

        return all(allows(*part) for part in parts)


def _by_entries(formula: ir.Expr) -> ir.Expr:
    """An equation `table == [k in K -> value]` as one for each key. Other formulas stay as they are."""
    match formula:
        case ir.Binary("==", ir.Read() | ir.At() as table, ir.MapOf(key, value)):
            entry = ir.At(table, build.use(key), type=value.type, span=formula.span)
            return build.quantified("forall", (key,), _by_entries(build.compare(entry, "==", value)))
        case _:
            return formula


def _claims_one(x: ir.Expr, wanted: _Wanted) -> bool:
    """Whether this is a quantifier to which a single choice of its names gives the wanted truth value."""
    return isinstance(x, ir.Quantified) and (x.kind == "exists") is wanted


def _wanted_in(statement: ir.Statement, x: ir.Expr) -> _Wanted:
    is_guard = isinstance(statement, ir.Require) or (isinstance(statement, ir.Pick) and x is statement.where)
    return True if is_guard else None


def _has_previous(x: ir.Expr) -> bool:
    return any(isinstance(part, ir.Previous) for part in subterms(x))


def _is_read(x: ir.Expr, names: AbstractSet[str]) -> bool:
    return isinstance(x, ir.Read) and x.name in names


def _parts(x: ir.Expr, wanted: _Wanted) -> Iterator[tuple[ir.Expr, _Wanted]]:
    """All subterms, each with the truth value that it must keep."""
    yield x, wanted
    opposite = None if wanted is None else not wanted
    for part in children(x):
        match x:
            case ir.And() | ir.Or():
                yield from _parts(part, wanted)
            case ir.Not():
                yield from _parts(part, opposite)
            case ir.Binary("=>", left, right) if left is not right:
                yield from _parts(part, opposite if part is left else wanted)
            case ir.Quantified(kind, _, where, body) if (part is where) != (part is body):
                yield from _parts(part, opposite if part is where and kind == "forall" else wanted)
            case _:
                yield from _parts(part, None)


def _matters(x: ir.Expr) -> ir.Expr | None:
    """The condition under which a choice of its names affects an expression that binds them."""
    where: ir.Expr | None = getattr(x, "where", None)
    if not isinstance(x, ir.Quantified):
        return where
    parts, body = [] if where is None else [where], x.body
    while x.kind == "forall" and isinstance(body, ir.Binary) and body.operator == "=>":
        parts, body = [*parts, body.left], body.right
    return build.all_of([*parts, body if x.kind == "exists" else build.not_(body)])


def _compared(x: ir.Expr) -> tuple[ir.Expr, ...]:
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
