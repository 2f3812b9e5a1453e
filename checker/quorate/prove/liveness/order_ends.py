"""Whether a spec can observe the end of an order. If not, a run of an instance is also a run without that end.

The witness of a proof is finite, so only then does it show that the proof about an unbounded order is not vacuous.
These forms are allowed:

* *Bounded* formulas, in which only evidently finitely many elements matter (`open_terms`). More elements do not change
  them. A formula that must be true may also claim that an element exists.
* *Uniform* assumptions, which look up any element in constants, or compare it. They stay true if each later element
  gets the entries of the last one, provided that no value is this last element. So the witness must *spare* it.

Any other form *observes* the end. The proof must then also hold if the order ends, so that a step past the end is
disabled, and its witness has no step that observes.
"""

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from functools import cached_property, lru_cache

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.open_terms import (
    Polarity,
    compared_operands,
    needs_only_one_witness,
    open_orders,
    step_formulas_with_polarity,
    subterms_with_polarity,
)
from quorate.language.analyses.unbounded_orders import node_orders, unbounded_orders
from quorate.language.ir import build
from quorate.language.traverse import binders, children, free_uids
from quorate.source import Span

_PRESERVED = {"<": True, ">": True, "!=": True, "<=": False, ">=": False, "==": False}
"""For each comparison, the truth value that stays if later elements take the place of the last one."""


def clause_conditions(spec: ir.Spec, clause: ir.LeadsTo) -> list[ir.Expr]:
    """The formulas under which the clause demands its goal. A plain `eventually` has its `where` in the goal."""
    found = [each for each in (clause.initially, clause.premise) if each is not None]
    if clause.binders and clause.premise is None:
        options = clause.goal.items if isinstance(clause.goal, ir.Or) else (clause.goal,)
        found += (build.negate(each) for each in options if not Analysis(spec).variables_read(each))
    return found


def premise_of(spec: ir.Spec, clause: ir.LeadsTo, spared_orders: AbstractSet[str] = frozenset()) -> ir.Expr:
    """The formula that is true in a state from which the clause demands its goal for some of its names.

    No name is the last element of one of the `spared_orders`.
    """
    parts = clause_conditions(spec, clause)
    for name in (b for b in clause.binders if isinstance(b.type, ty.Order) and b.type.name in spared_orders):
        later = ir.Binder("later", name.type, None, name.span)
        parts.append(build.quantified("exists", (later,), build.compare(build.use(name), "<", build.use(later))))
    formula = build.all_of(parts) if parts else build.boolean(True, clause.span)
    return build.quantified("exists", clause.binders, formula) if clause.binders else formula


@lru_cache(maxsize=4)
def ending_orders(spec: ir.Spec) -> frozenset[str]:
    """The orders whose end disables a step in proofs of liveness."""
    return node_orders(spec).union(OrderEndAnalysis(spec).observed_orders)


class OrderEndAnalysis:
    """How the steps, the assumptions and the premises of the proved liveness properties use the unbounded orders."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec, self.unbounded = spec, unbounded_orders(spec) if spec.rankings else frozenset[str]()

    @cached_property
    def observed_orders(self) -> dict[str, Span]:
        """The orders whose end can be observed, each with a place that can."""
        found = [each for action in self.spec.actions for each in self._observations_in_step(action, self.spec)]
        for formula, wanted, tables in self._witness_conditions():
            if (whole := [*self._unbounded_uses(formula, wanted)]) and not self._is_uniform(formula, wanted, tables):
                found += whole
        return dict(reversed(found))

    @cached_property
    def spared_orders(self) -> frozenset[str]:
        """The orders whose last element a witness must leave unused."""
        whole = (
            order
            for formula, wanted, _ in self._witness_conditions()
            for order, _ in self._unbounded_uses(formula, wanted)
        )
        return frozenset((*whole, *self.observed_orders))

    def is_observed_in(self, action: ir.ActionDecl, spec: ir.Spec) -> bool:
        """Whether an action of this or of a derived spec can observe an end."""
        return bool(self.observed_orders) and any(self._observations_in_step(action, spec))

    @cached_property
    def _finiteness(self) -> Finiteness:
        return Finiteness(self.spec, self.unbounded)

    def _observations_in_step(self, action: ir.ActionDecl, spec: ir.Spec) -> Iterator[tuple[str, Span]]:
        if not self.unbounded:
            return
        for formula, wanted in step_formulas_with_polarity(spec, action):
            yield from self._unbounded_uses(self._finiteness.analysis.inline_calls(formula), wanted)

    def _witness_conditions(self) -> Iterator[tuple[ir.Expr, Polarity, AbstractSet[str]]]:
        """The expressions outside of steps that a witness evaluates, each with the tables that it can choose."""
        spec = self.spec
        if not self.unbounded:
            return
        constants, inlined = {c.name for c in spec.constants}, self._finiteness.analysis.inline_calls
        chosen = constants | {v.name for v in spec.variables if v.initial is None}
        proved = [p for p in spec.liveness if any(p.name == ranking.name for ranking in spec.rankings)]
        groups = [
            ([clause for p in spec.properties if p.kind == "assume" for clause in p.clauses], constants),
            ([*spec.initially], chosen),
            ([each for p in proved for each in (*p.assumed, *(premise_of(spec, c) for c in p.clauses))], constants),
        ]
        for group, names in groups:
            yield from ((_split_map_equation(part), True, names) for x in group for part in conjuncts(inlined(x)))
        values = (v.initial for v in spec.variables if v.initial is not None and v.kind != "ghost")
        yield from ((inlined(value), None, constants) for value in values)

    def _unbounded_uses(self, expr: ir.Expr, wanted: Polarity) -> Iterator[tuple[str, Span]]:
        """The places in the expression at which infinitely many elements of an order may matter."""
        for x, truth in subterms_with_polarity(expr, wanted):
            yield from ((order, x.span) for order in open_orders(self._finiteness, x, truth))

    # --- uniform assumptions

    def _is_uniform(self, formula: ir.Expr, wanted: Polarity, tables: AbstractSet[str]) -> bool:
        """Whether the formula only compares the elements that it binds, and looks them up in the `tables`."""
        endless_in = self._finiteness.unbounded_orders_in
        parts = [*subterms_with_polarity(formula, wanted)]
        order = [b.uid for x, _ in parts for b in binders(x) if endless_in(b.type)]
        names, claimed = {*order}, {b.uid for x, truth in parts if needs_only_one_witness(x, truth) for b in binders(x)}

        def is_table(x: ir.Expr) -> bool:
            return is_table(x.operand) if isinstance(x, ir.At | ir.FieldOf) else _is_read_of(x, tables)

        def is_name(x: ir.Expr) -> bool:
            return is_name(x.operand) if isinstance(x, ir.Lift) else isinstance(x, ir.Local) and x.uid in names

        def allows(x: ir.Expr, truth: Polarity) -> bool:
            if not all(map(self._finiteness.has_finite_parts, compared_operands(x))):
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
                    is_exact = names.isdisjoint(free_uids(other)) or (operator in upper and not is_name(other))
                    return is_exact or _PRESERVED[operator] is truth
                case _:
                    return isinstance(x, ir.Lift) or not any(map(is_name, children(x)))

        return all(allows(*part) for part in parts)


def _split_map_equation(formula: ir.Expr) -> ir.Expr:
    """An equation `table == [k in K -> value]` as one for each key. Other formulas stay as they are."""
    match formula:
        case ir.Binary("==", ir.Read() | ir.At() as table, ir.MapOf(key, value)):
            entry = ir.At(table, build.use(key), type=value.type, span=formula.span)
            return build.quantified("forall", (key,), _split_map_equation(build.compare(entry, "==", value)))
        case _:
            return formula


def _is_read_of(x: ir.Expr, names: AbstractSet[str]) -> bool:
    return isinstance(x, ir.Read) and x.name in names
