"""The actions of a spec as TLA+ formulas about the state before and after a step."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Literal, assert_never

from quorate.bounds import Limit
from quorate.export.expressions import LimitValue, TlaExpressions, TlaScope
from quorate.export.terms import (
    AND,
    OR,
    Tla,
    bullets,
    call,
    equals_true,
    equation,
    indent_lines,
    prefix_lines,
    tuple_of,
)
from quorate.export.unsupported import export_error
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.control_paths import Bound, Check, Choose, Define, Guard, Item, Path, Update, control_paths_of
from quorate.language.elaborate.instances import LIMITS
from quorate.language.ir import build
from quorate.language.traverse import rewrite_bottom_up, statements
from quorate.support.frozen import frozen

type Formula = list[str]
"""The lines of a formula."""


@frozen
class PathPosition:
    """A place in the body of an action that several paths share.

    `passed` are the conditions that earlier guards have already tested.
    """

    paths: tuple[Path, ...]
    items: int
    scope: TlaScope
    passed: frozenset[ir.Expr] = frozenset()

    @property
    def item(self) -> Item | None:
        """The next item of the first path, or None at its end."""
        items = self.paths[0].items
        return items[self.items] if self.items < len(items) else None

    def branches(self) -> list[PathPosition]:
        """This place for each group of paths that have the same next item."""
        groups: dict[Item | None, list[Path]] = {}
        for path in self.paths:
            groups.setdefault(replace(self, paths=(path,)).item, []).append(path)
        return [replace(self, paths=tuple(group)) for group in groups.values()]

    def advance(self, scope: TlaScope, passed: Iterable[ir.Expr]) -> PathPosition:
        return PathPosition(self.paths, self.items + 1, scope, self.passed.union(passed))


class ActionTranslator:
    """Translates the actions of one spec."""

    def __init__(self, expressions: TlaExpressions) -> None:
        self.expressions, self.spec = expressions, expressions.spec
        self.paths = {action.qualified: self._paths(action) for action in self.spec.actions}

    def step_formula(self, action: ir.ActionDecl, scope: TlaScope) -> Formula:
        """The steps of an action, for its parameters in the scope."""
        possible = tuple(path for path in self.paths[action.qualified] if not _is_disabled(path))
        return conjunction(self._step_conjuncts(PathPosition(possible, 0, scope))) if possible else ["FALSE"]

    def cut_off_formula(self, action: ir.ActionDecl, scope: TlaScope) -> Formula | None:
        """The states in which a bound of the instance disables a step of the action. None if there is no bound."""
        found = self.paths[action.qualified]
        cases = self._cut_cases(PathPosition(found, 0, scope)) if found else []
        return disjunction(cases) if cases else None

    def stops_only_at_last_node(self, action: ir.ActionDecl) -> bool:
        """Whether only the last node of an order can stop the action. It is then disabled in each larger system too."""
        orders = passed_orders(self.spec, action.body)
        return bool(orders) and orders <= node_types(self.spec) and not self.is_limited(action)

    def is_limited(self, action: ir.ActionDecl) -> bool:
        """Whether a limit of the instance can stop the action."""
        found = self.paths[action.qualified]
        return any(path.limits or any(isinstance(item, Bound) for item in path.items) for path in found)

    def exists_step(self, action: ir.ActionDecl, kind: Literal["action", "bound"] = "action") -> Formula:
        """A step of the action for some choice of its parameters, or with `bound`, whether a bound disables one."""
        for binder in action.parameters:
            if binder.domain is not None and self.expressions.bounds.may_fail(binder.domain):
                raise export_error(
                    f"the parameter `{binder.name}`, whose values can pass the end of an order,", binder.span
                )
        name = self.expressions.names[kind, action.qualified]
        head, scope = self.expressions.quantifier_head("\\E", action.parameters, TlaScope())
        arguments = [Tla(scope.names[binder.uid]) for binder in action.parameters]
        return [f"{head} {call(name, *arguments).text}".lstrip()]

    def _paths(self, action: ir.ActionDecl) -> tuple[Path, ...]:
        """The paths of an action, with one guard for each conjunct."""
        return tuple(
            replace(path, items=tuple(part for item in path.items for part in self._split_item(item)))
            for path in control_paths_of(self.spec, action)
        )

    def _split_item(self, item: Item) -> list[Item]:
        match item:
            case Guard(condition):
                if self._is_false(condition):
                    return [replace(item, condition=build.boolean(False, item.span))]
                if isinstance(condition, ir.Not) and self._is_false(condition.operand):
                    return []
                parts = condition.items if isinstance(condition, ir.And) else (condition,)
                return [replace(item, condition=part) for part in parts]
            case Define(_, value, span, is_ghost) if ir.is_assertion(value):  # TLC does not evaluate an unused name
                return [Guard(value, span, is_ghost)]
            case Choose(_, where) if where is not None:
                return [replace(item, where=None), *self._split_item(Guard(where, item.span))]
            case _:
                return [item]

    def _is_false(self, condition: ir.Expr) -> bool:
        """Whether a conjunction contains the constant false, and no operation that may be undefined."""
        parts = condition.items if isinstance(condition, ir.And) else ()
        return any(isinstance(p, ir.Const) and not p.value for p in parts) and self.expressions.analysis.is_total(
            condition
        )

    def message_count(self) -> ir.Expr | None:
        """The number of messages that an instance limits, or None if it does not."""
        for statement in statements(each for action in self.spec.actions for each in action.body):
            match statement:
                case ir.Within(ir.Binary(left=count), Limit("messages")):
                    return count
        return None

    # --- steps --------------------------------------------------------------------------------------

    def _step_conjuncts(self, place: PathPosition) -> list[Formula]:
        """The conjuncts for the rest of the paths."""
        branches = place.branches()
        if len(branches) > 1:
            return [disjunction([conjunction(self._step_conjuncts(branch)) for branch in branches])]
        item = place.item
        if item is None:
            return self._final_conjuncts(place)
        bounds = self._item_bounds(item, place)
        before = [self.guard_lines(condition, place.scope) for condition in bounds]
        match item:
            case Guard(condition):
                test = self.guard_lines(condition, _item_scope(item, place))
                return [*before, test, *self._step_conjuncts(place.advance(place.scope, (*bounds, condition)))]
            case Bound():
                test = self.guard_lines(_limit_condition(item), place.scope)
                return [*before, test, *self._step_conjuncts(place.advance(place.scope, bounds))]
            case Check():
                return [*before, *self._step_conjuncts(place.advance(place.scope, bounds))]
            case Define():
                name, scope = self._bind_definition(item, place)
                rest = self._step_conjuncts(place.advance(scope, bounds))
                return [*before, *self._wrap_in_let(name, item, place, rest)]
            case Choose(binder):
                head, scope = self.expressions.quantifier_head("\\E", (binder,), place.scope)
                return [
                    *before,
                    [head, *indent_lines(conjunction(self._step_conjuncts(place.advance(scope, bounds))), 4)],
                ]
            case _:
                assert_never(item)

    def _final_conjuncts(self, place: PathPosition) -> list[Formula]:
        """The values after the step, and the limits of the instance, which can read them."""
        path, scope = place.paths[0], place.scope
        bounds = self._update_bounds(path, place)
        changes = [self._update(update, scope) for update in path.updates]
        same = [self._name(v.name) for v in self.spec.variables if v.name not in path.writes]
        if same:
            changes.append(unchanged(same))
        limits = [self._limit_after(bound, replace(scope, primed=True)) for bound in path.limits]
        return [*(self.guard_lines(condition, scope) for condition in bounds), *changes, *limits]

    def _limit_after(self, bound: Bound, scope: TlaScope) -> Formula:
        if isinstance(bound.bound, Limit) and bound.bound.name == "messages":
            return [f"MessageCount' <= {self.expressions.names['limit', 'messages']}"]
        return self.guard_lines(_limit_condition(bound), scope)

    def _update(self, update: Update, scope: TlaScope) -> Formula:
        value = self.expressions.term(update.value, replace(scope, guarded=not update.is_ghost))
        return equation(f"{self._name(update.variable)}'", value)

    def _name(self, variable: str) -> str:
        return self.expressions.names["value", variable]

    def _bind_definition(self, item: Define, place: PathPosition) -> tuple[str, TlaScope]:
        """A name for a value, and its scope. The new value of a variable is named after the variable."""
        binder = item.binder
        if binder.name in self.expressions.analysis.variables:
            binder = replace(binder, name=f"new_{self._name(binder.name)}")
        return self.expressions.bind(binder, place.scope)

    def _wrap_in_let(self, name: str, item: Define, place: PathPosition, rest: list[Formula]) -> list[Formula]:
        """The conjuncts with a definition before them, if they use it."""
        if not any(re.search(rf"\b{name}\b", line) for formula in rest for line in formula):
            return rest
        value = self.expressions.lines(item.value, _item_scope(item, place))
        if len(value) == 1:
            return [[f"LET {name} == {value[0]} IN", *conjunction(rest)]]
        return [[f"LET {name} ==", *indent_lines(value, 8), "IN", *conjunction(rest)]]

    def guard_lines(self, condition: ir.Expr, scope: TlaScope) -> Formula:
        return self.guard(condition, scope).lines()

    def guard(self, condition: ir.Expr, scope: TlaScope) -> Tla:
        """A condition in an action, which TLC evaluates as a whole."""
        term = self.expressions.term(condition, scope)
        return equals_true(term) if self._tlc_would_branch(condition) else term

    def _tlc_would_branch(self, condition: ir.Expr) -> bool:
        """Whether TLC would take the formula apart, with one step for each true side of `\\/` and each witness."""
        match condition:
            case ir.Or() | ir.Quantified(kind="exists") | ir.Local():
                return True
            case ir.SentMatch(fields=fields):
                return any(fields) and not all(fields)
            case ir.And(items=items):
                return any(map(self._tlc_would_branch, items))
            case ir.Quantified(body=body) | ir.Binary(operator="=>", right=body):
                return self._tlc_would_branch(body)
            case ir.If(then=then, otherwise=otherwise):
                return self._tlc_would_branch(then) or self._tlc_would_branch(otherwise)
            case ir.Call(name=name):
                return self._tlc_would_branch(self.expressions.analysis.definitions[name].body)
            case _:
                return False

    # --- bounds -------------------------------------------------------------------------------------

    def _item_bounds(self, item: Item, place: PathPosition) -> list[ir.Expr]:
        """The new conditions under which the evaluation of an item stays within the orders of the instance."""
        match item:
            case Guard(value, _, is_ghost) | Define(_, value, _, is_ghost) | Check(_, value, _, is_ghost):
                read = () if is_ghost else (value,)
            case Bound(value):
                read = (value,)
            case Choose(binder):
                read = () if binder.domain is None else (binder.domain,)
            case _:
                assert_never(item)
        return self._untested_bounds(read, place)

    def _update_bounds(self, path: Path, place: PathPosition) -> list[ir.Expr]:
        return self._untested_bounds([update.value for update in path.updates if not update.is_ghost], place)

    def _untested_bounds(self, values: Iterable[ir.Expr], place: PathPosition) -> list[ir.Expr]:
        found = dict.fromkeys(c for value in values for c in self.expressions.bounds.conditions(value))
        return [condition for condition in found if condition not in place.passed]

    def _cut_cases(self, place: PathPosition) -> list[Formula]:
        """The cases in which a bound disables the rest of the paths."""
        branches = place.branches()
        if len(branches) > 1:
            return [case for branch in branches for case in self._cut_cases(branch)]
        item = place.item
        if item is None:
            return self._cut_at_end(place)
        bounds = self._item_bounds(item, place)
        here = [self._some_false(bounds, place.scope)] if bounds else []
        passed = [self.expressions.lines(condition, place.scope) for condition in bounds]
        match item:
            case Guard(condition):
                rest = self._cut_cases(place.advance(place.scope, (*bounds, condition)))
                return [
                    *here,
                    *_guard_cases(rest, [*passed, self.expressions.lines(condition, _item_scope(item, place))]),
                ]
            case Bound():
                limit = _limit_condition(item)
                rest = self._cut_cases(place.advance(place.scope, bounds))
                over = conjunction([*passed, self._some_false([limit], place.scope)])
                return [*here, over, *_guard_cases(rest, [*passed, self.expressions.lines(limit, place.scope)])]
            case Check():
                return [*here, *_guard_cases(self._cut_cases(place.advance(place.scope, bounds)), passed)]
            case Define():
                name, scope = self._bind_definition(item, place)
                rest = self._cut_cases(place.advance(scope, bounds))
                inside = self._wrap_in_let(name, item, place, [disjunction(rest)]) if rest else []
                return [*here, *_guard_cases(inside, passed)]
            case Choose(binder):
                head, scope = self.expressions.quantifier_head("\\E", (binder,), place.scope)
                rest = self._cut_cases(place.advance(scope, bounds))
                inside = [[head, *indent_lines(disjunction(rest), 4)]] if rest else []
                return [*here, *_guard_cases(inside, passed)]
            case _:
                assert_never(item)

    def _cut_at_end(self, place: PathPosition) -> list[Formula]:
        path, scope = place.paths[0], place.scope
        bounds = self._update_bounds(path, place)
        after_step = {update.variable: update.value for update in path.updates}

        def new_value(expr: ir.Expr) -> ir.Expr:
            return after_step.get(expr.name, expr) if isinstance(expr, ir.Read) else expr

        limits = [rewrite_bottom_up(_limit_condition(bound), new_value) for bound in path.limits]
        cases = [self._some_false(bounds, scope)] if bounds else []
        if limits:
            passed = [self.expressions.lines(condition, scope) for condition in bounds]
            cases.append(conjunction([*passed, self._some_false(limits, scope)]))
        return cases

    def _some_false(self, conditions: Sequence[ir.Expr], scope: TlaScope) -> Formula:
        """Whether one of the conditions is false."""
        return self.expressions.lines(build.not_(build.all_of(conditions)), scope)


def unchanged(variables: Sequence[str]) -> Formula:
    return [f"UNCHANGED {variables[0]}"] if len(variables) == 1 else prefix_lines("UNCHANGED ", tuple_of(variables))


def conjunction(items: Sequence[Formula]) -> Formula:
    return items[0] if len(items) == 1 else bullets(AND, items)


def disjunction(items: Sequence[Formula]) -> Formula:
    return items[0] if len(items) == 1 else bullets(OR, items)


def _guard_cases(cases: list[Formula], passed: list[Formula]) -> list[Formula]:
    """The cases after some conditions, as one case."""
    return [conjunction([*passed, disjunction(cases)])] if cases else []


def _item_scope(item: Guard | Define, place: PathPosition) -> TlaScope:
    """The scope of an item. In ghost updates, no guard ensures that an operation stays within its order."""
    return replace(place.scope, guarded=not item.is_ghost)


def _is_disabled(path: Path) -> bool:
    """Whether the path has a guard that is always false."""
    conditions = (item.condition for item in path.items if isinstance(item, Guard))
    return any(isinstance(condition, ir.Const) and not condition.value for condition in conditions)


def _limit_condition(bound: Bound) -> ir.Expr:
    """The condition of a limit, with the name of the limit instead of its value in one instance."""
    assert isinstance(bound.bound, Limit)
    if bound.bound.name not in LIMITS:  # the others have no value of an instance in their conditions
        return bound.condition
    condition, name = bound.condition, bound.bound.name
    assert isinstance(condition, ir.Binary) and isinstance(condition.right, ir.Const)
    return replace(condition, right=LimitValue(name, type=ty.Int(), span=bound.span))
