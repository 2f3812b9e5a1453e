"""The condition that an action has a step which counts for fairness, as a formula about one state.

The formula is undefined, or passes the end of an order, only in states in which a step of the action does.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import assert_never

from quorate.bounds import Limit
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.changes import system_variable_reads
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import guard_against_order_ends, passed_orders
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.analyses.unbounded_types import can_disable
from quorate.language.ir import build
from quorate.language.traverse import free_uids, walk_with_callees, with_fresh_uids


class EnabledConditions:
    """Builds these formulas. They ignore constraints.

    Beyond the bound of an unbounded type, the rest of a step is unknown. It counts only if that bound is `granted`.
    """

    def __init__(self, spec: ir.Spec, granted: Limit | None = None) -> None:
        self._spec, self._granted = spec, granted
        self._analysis, self._nodes = Analysis(spec), node_types(spec)
        self._state = system_variable_reads(spec, [v.name for v in spec.variables if v.kind != "observer"])

    def formula(self, action: ir.ActionDecl) -> ir.Expr:
        """The condition for an action with one fairness condition, which has no `outcome`."""
        found = self.formula_for_parameters(action)
        for parameter in reversed(action.parameters):
            found = self._exists(parameter, [found])
        return with_fresh_uids(found)

    def formula_for_parameters(self, action: ir.ActionDecl) -> ir.Expr:
        """The same condition for one choice of the parameters, which are free in it."""
        assert action.fairness is not None and not action.fairness.more and action.fairness.outcome is None
        body, is_change = action.body, always_consumes_message(self._spec, action)
        while is_change and body and not can_disable(self._spec, body[-1:]) and not self._may_pass_last_node(body[-1]):
            body = body[:-1]
        paths = cp.control_paths_of(self._spec, replace(action, body=body, ghost_updates=()))
        found = build.any_of(
            [self._path_condition(path, is_change) for path in paths] or [build.boolean(False, action.span)]
        )
        if (where := action.fairness.where) is not None:
            found = build.all_of([where, found] if self._analysis.is_total(where) else [found, where])
        return found

    def _path_condition(self, path: cp.Path, consumes: bool) -> ir.Expr:
        values = {update.variable: update.value for update in path.updates}
        differences = [
            _inequality_formula(values[old.name], old) for old in self._state if old.name in values and not consumes
        ]
        rest = build.any_of(differences or [build.boolean(consumes, path.span)])
        rest = build.all_of([*self._node_bound_conditions(*values.values()), rest])
        for item in reversed(path.items):
            rest = self._prepend_item(item, rest)
        return with_fresh_uids(rest)

    def _prepend_item(self, item: cp.Item, rest: ir.Expr) -> ir.Expr:
        match item:
            case cp.Guard(condition):
                return build.all_of([*self._node_bound_conditions(condition), condition, rest])
            case cp.Bound(condition, self._granted):
                return build.compare(condition, "=>", rest)
            case cp.Bound(condition, Limit()):
                return build.all_of([condition, rest])
            case cp.Bound():
                return rest
            case cp.Define(binder, value):
                if binder.uid in free_uids(rest):
                    rest = ir.LetIn(binder, value, rest, type=t.Bool(), span=item.span)
                return build.all_of([*self._node_bound_conditions(value), rest])
            case cp.Check(_, value):
                return build.all_of([*self._node_bound_conditions(value), rest])
            case cp.Choose(binder, where):
                return self._exists(binder, [*self._node_bound_conditions(where), *filter(None, [where]), rest])
            case _:
                assert_never(item)

    def _exists(self, binder: ir.Binder, conditions: list[ir.Expr]) -> ir.Expr:
        some = build.quantified("exists", (binder,), build.all_of(conditions))
        return build.all_of([*self._node_bound_conditions(binder.domain), some])

    def _may_pass_last_node(self, part: object) -> bool:
        return not self._nodes.isdisjoint(passed_orders(self._spec, part))

    def _node_bound_conditions(self, *values: ir.Expr | None) -> Iterator[ir.Expr]:
        """The conditions that the values need no node after the last one. That end is real, and not a bound."""
        for value in values:
            if value is not None and self._may_pass_last_node(value):
                yield guard_against_order_ends(
                    build.evaluate_then_true(with_fresh_uids(value)), self._analysis, self._nodes
                )


def always_consumes_message(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether each step changes the state, because it takes a message out of transit and sends no equal one."""
    if not action.is_handler or spec.network_of(action.message).kind not in ("bag", "fifo"):
        return False
    built = (part.type for part in walk_with_callees(spec, action.body) if isinstance(part, ir.Construct))
    return t.Message(str(action.message)) not in built


def _inequality_formula(new: ir.Expr, old: ir.Expr) -> ir.Expr:
    """`new != old`, which compares only the part that a common update changes."""
    match new:
        case ir.WithAt(ir.Node(type=t.Map(_, entry)) as whole, key, value) if _is_same_ignoring_type(whole, old):
            return _inequality_formula(value, ir.At(whole, key, type=t.erase_ranges(entry), span=new.span))
        case ir.Binary("union", whole, ir.SetLiteral((item,))) if _is_same_ignoring_type(whole, old):
            return build.not_(build.compare(item, "in", whole))
        case ir.Binary("union", whole, added) if _is_same_ignoring_type(whole, old):
            return build.not_(build.compare(added, "subset", whole))
        case _:
            return build.compare(new, "!=", old)


def _is_same_ignoring_type(one: ir.Expr, other: ir.Expr) -> bool:
    return replace(one, type=other.type) == other
