"""The goals of scenarios, as formulas about one state, so that each engine can search for them in the unchanged spec.

Most goals are steps. The formula of such a goal is true in each state from which such a step is possible. It may be
true in others too, so the interpreter must confirm what a search finds. A search finds only one state for each goal, so
the formula also excludes the steps that are undefined or out of range, as far as there are conditions for that.
"""

from collections.abc import Hashable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain, takewhile, zip_longest
from typing import assert_never

from quorate.bounds import EndOf, Limit
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.failures import RangeAnalysis
from quorate.language.analyses.order_bounds import guard_against_order_ends, passed_orders
from quorate.language.analyses.ranges import in_range_conditions
from quorate.language.ir import build
from quorate.language.traverse import Body, free_uids, with_fresh_uids
from quorate.scenarios.conditions import Conditions, text_of
from quorate.scenarios.path_labels import PathLabels
from quorate.scenarios.runs import CoverageGoal
from quorate.scenarios.steps import crash_action, enabled_steps
from quorate.search.problem import Goal
from quorate.support.frozen import frozen

OPTIONAL_KINDS = ("border", "case")
"""The kinds of goals of which many are impossible. They get a run if there is one, and are never reported as missed."""


MAX_CASES = 200
"""The most goals of the kind `case` in an instance. Each is compiled, and their number grows with that of the paths."""

type _Items = tuple[cp.Item | _Guarded, ...]


@frozen
class _Guarded:
    """A condition that is already guarded against the ends of orders. Each further guard would multiply its size."""

    condition: ir.Expr


@frozen
class Way:
    """The steps of the action with this number that pass the `items` of a control path."""

    action: int
    items: _Items


class Goals:
    """The goals in a spec that is prepared for an instance. `ways` has the steps that reach each one."""

    def __init__(self, spec: ir.Spec, labels: PathLabels) -> None:
        self._spec, self._labels = spec, labels
        self._analysis = Analysis(spec)
        self._conditions = Conditions(self._analysis)
        self._ranges = RangeAnalysis(spec)
        self._types = {variable.name: variable.type for variable in spec.variables}
        self._reachables = {CoverageGoal("reachable", p.name): p for p in spec.properties if p.kind == "reachable"}
        self.ways: dict[CoverageGoal, list[Way]] = {CoverageGoal("path", name): [] for name in labels.all_paths()}
        self.ways |= {goal: [] for goal in self._reachables}
        self._cases = dict[Hashable, list[CoverageGoal]]()  # for each case of a condition, its goal on each path
        for number, action in enumerate(spec.actions):
            for goal, items in self._goals_of_action(action) if action.qualified in labels.actions else ():
                self.ways.setdefault(goal, []).append(Way(number, items))
        in_turn = filter(None, chain.from_iterable(zip_longest(*self._cases.values())))
        for goal in [*dict.fromkeys(in_turn)][MAX_CASES:]:
            del self.ways[goal]

    def for_search(self, goal: CoverageGoal) -> Goal:
        span = self._spec.span
        if goal in self._reachables:
            return Goal(str(goal), "coverage", self._reachables[goal].clauses, span)
        formulas = [build.boolean(False, span)] if not self.ways[goal] else []
        for way in self.ways[goal]:
            parameters = (cp.Choose(each, None, span) for each in self._spec.actions[way.action].parameters)
            formulas.append(with_fresh_uids(self._formula((*parameters, *way.items))))
        return Goal(str(goal), "coverage", (build.any_of(formulas),), span)

    def first_step(self, way: Way, driver: Driver, state: State) -> TakenStep | None:
        """The first step of this way that the interpreter can take from a state."""
        count = len(self._spec.actions[way.action].parameters)
        formulas = dict[int, ir.Expr]()  # by the number of choices that the step shares with the way
        for step in enabled_steps(driver, state, way.action):
            names = {binder.uid: value for binder, value in step.taken.choices[:count]}
            picks, items = list(step.taken.choices[count:]), list[cp.Item | _Guarded]()
            for item in way.items:
                if isinstance(item, cp.Choose) and picks and picks[0][0].span == item.binder.span:
                    names[item.binder.uid] = picks.pop(0)[1]
                else:
                    items.append(item)
            if len(names) not in formulas:
                formulas[len(names)] = self._formula(items)
            with suppress(EvaluationError):
                if driver.evaluate(formulas[len(names)], state, names):
                    return step
        return None

    # --- the kinds of goals -------------------------------------------------------------------------

    def _paths(self, action: ir.ActionDecl, then: Body = ()) -> Iterator[tuple[cp.Path, _Items]]:
        """The paths through an action and `then` through further statements, with all that their steps must pass."""
        last = ir.Require(build.boolean(True, action.span), action.span)  # makes each bound an item of the path
        longer = replace(action, body=(*action.body, *then, last), ghost_updates=())
        for path in cp.control_paths_of(self._spec, longer):
            yield path, (*path.items, *(cp.Check(each.variable, each.value, each.span) for each in path.updates))

    def _goals_of_action(self, action: ir.ActionDecl) -> Iterator[tuple[CoverageGoal, _Items]]:
        yield from self._crash_goals(action)
        for path, items in self._paths(action):
            name = self._labels.path(action.qualified, path.branches)
            yield CoverageGoal("path", name), items
            yield from self._border_goals(items)
            branches = {span for _, span in path.branches if self._labels.is_branch(action.qualified, span)}
            effect = [*self._field_changes(path).values()]
            for i, item in enumerate(items):
                if isinstance(item, cp.Guard) and item.span in branches:
                    for text, formula in self._only_false_conjuncts(item.condition):
                        goal = CoverageGoal(
                            "condition", f"{self._labels.title(action.qualified)}: only `{text}` is false"
                        )
                        yield goal, (*items[:i], replace(item, condition=formula), *items[i + 1 :])
                    yield from self._case_goals(name, items[:i], item, items[i + 1 :], effect)

    def _only_false_conjuncts(self, guard: ir.Expr) -> Iterator[tuple[str, ir.Expr]]:
        parts = [*conjuncts(guard.operand)] if isinstance(guard, ir.Not) else []
        for i, part in enumerate(parts if len(parts) > 1 else ()):
            yield text_of(part), self._conditions.replace_conjunct(parts, i, build.not_(part))

    def _case_goals(
        self, path: str, before: _Items, guard: cp.Guard, after: _Items, effect: Sequence[ir.Expr]
    ) -> Iterator[tuple[CoverageGoal, _Items]]:
        """The cases in which a step passes a guard, and those in which only this guard keeps it out of a branch.

        In the second kind, a program that tests the wrong thing would take the rest of the path with its `effect`.
        """
        names = {item.binder.uid: item.value for item in before if isinstance(item, cp.Define)}
        for case in self._conditions.cases(guard.condition, True, names):
            if case.is_one_of_several:
                items = (*before, replace(guard, condition=case.formula), *after)
                yield self._add_case(path, guard, f"where {case.text}"), items
        if not _is_skipped_branch(guard):
            supposed = [item for item in after if not isinstance(item, cp.Check)]
            if effect:
                supposed.append(replace(guard, condition=build.any_of(effect)))
            rest = self._formula(supposed, is_supposed=True)
            for case in self._conditions.cases(guard.condition, False, names):
                items = (*before, replace(guard, condition=case.formula), _Guarded(rest))
                yield self._add_case(path, guard, f"except that {case.text}"), items

    def _add_case(self, path: str, guard: cp.Guard, text: str) -> CoverageGoal:
        goal = CoverageGoal("case", f"{path}; {text}")
        self._cases.setdefault((guard.span, text), []).append(goal)
        return goal

    def _crash_goals(self, action: ir.ActionDecl) -> Iterator[tuple[CoverageGoal, _Items]]:
        """The steps that change a durable field, and after which the spec and the instance allow a crash."""
        number = crash_action(self._spec, action.role)
        if number is None or action.kind not in ("action", "timeout", "on"):
            return
        crash = self._spec.actions[number]
        bounds = [each for each in crash.body if isinstance(each, ir.Within)]
        limits = [each for each in bounds if isinstance(each.bound, Limit) and each.bound.name == "crashes"]
        if any(each.bound == Limit("crashes", 0) for each in limits):
            return
        nodes = zip(crash.parameters, action.parameters, strict=False)
        same_node = (ir.Let(crashing, build.use(acting), crash.span) for crashing, acting in nodes)
        guards = takewhile(lambda each: isinstance(each, ir.Require), crash.body)
        allowed = (ir.Require(each.condition, each.span) for each in limits)
        for path, items in self._paths(action, (*same_node, *guards, *allowed)):
            for variable, change in self._field_changes(path).items():
                if variable.kind == "durable" and variable.role == action.role:
                    goal = CoverageGoal(
                        "crash", f"after {self._labels.title(action.qualified)} changes {variable.short_name}"
                    )
                    yield goal, (*items, cp.Guard(change, action.span))

    def _field_changes(self, path: cp.Path) -> dict[ir.VariableDecl, ir.Expr]:
        """For each field or variable of the program that a path assigns, the condition that its value changes."""
        values = {update.variable: update.value for update in path.updates}
        fields = (v for v in self._spec.variables if v.kind in ("state", "durable", "volatile") and v.name in values)
        return {variable: build.compare(values[variable.name], "!=", build.read(variable)) for variable in fields}

    def _border_goals(self, items: _Items) -> Iterator[tuple[CoverageGoal, _Items]]:
        """The steps that a bound of the instance disables."""
        for i, item in enumerate(items):
            if (value := _evaluated_part(item)) is None:
                continue
            for order in sorted(self._passed_orders(value), key=str):
                passes_end = _Guarded(build.not_(self._within_orders(value, {order})))
                yield CoverageGoal("border", str(EndOf(order.name))), (*items[:i], passes_end)
            if isinstance(item, cp.Bound):
                yield CoverageGoal("border", str(item.bound)), (*items[:i], cp.Guard(build.not_(value), item.span))

    # --- formulas -----------------------------------------------------------------------------------

    def _formula(self, items: Sequence[cp.Item | _Guarded], *, is_supposed: bool = False) -> ir.Expr:
        """The condition that a step passes the items. If the step `is_supposed`, an undefined item passes too."""
        rest = build.boolean(True, self._spec.span)
        for item in reversed(items):
            match item:
                case cp.Guard(condition) | cp.Bound(condition) | _Guarded(condition):
                    rest = build.all_of([condition, *conjuncts(rest)])
                case cp.Define(binder, value) if binder.uid in free_uids(rest):
                    rest = ir.LetIn(binder, value, rest, type=ty.Bool(), span=item.span)
                case cp.Choose(binder, where):
                    guards = () if where is None else [cp.Guard(where, item.span)]
                    inner = self._formula([*guards, _Guarded(rest)], is_supposed=is_supposed)
                    rest = build.quantified("exists", (binder,), inner)
                case cp.Check(variable, value):
                    rest = build.all_of([*self._range_conditions(variable, value), *conjuncts(rest)])
                case cp.Define():
                    pass
                case _:
                    assert_never(item)
            if (part := _evaluated_part(item)) is not None:
                if not is_supposed:
                    rest = build.all_of([*self._conditions.conditions(part), *conjuncts(rest)])
                if self._passed_orders(part):
                    rest = build.all_of([self._within_orders(part), rest])
                if is_supposed:
                    rest = self._conditions.true_if_undefined(part, rest)
        return rest

    def _range_conditions(self, variable: str, value: ir.Expr) -> tuple[ir.Expr, ...]:
        """The conditions that a variable can have a value. For a queue, `Conditions` has those of each new message."""
        type_ = self._types[variable]
        has_queue = any(isinstance(part, ty.Queue) for part in ty.types_in(type_))
        if has_queue or self._ranges.is_in_range(value, type_):
            return ()
        return in_range_conditions(value, type_, self._spec)

    def _passed_orders(self, value: ir.Expr) -> frozenset[ty.Order]:
        return frozenset() if self._analysis.is_total(value) else passed_orders(self._spec, value)

    def _within_orders(self, value: ir.Expr, orders: set[ty.Order] | None = None) -> ir.Expr:
        """The condition that the value needs no element past the end of an order."""
        guarded = guard_against_order_ends(evaluation := build.evaluate_then_true(value), self._analysis, orders)
        guards = guarded.items[:-1] if guarded is not evaluation and isinstance(guarded, ir.And) else ()
        return build.all_of(guards or [build.boolean(True, value.span)])


def _is_skipped_branch(guard: cp.Guard) -> bool:
    """Whether the guard negates the condition of an `if`. A written `not` begins before its operand."""
    return isinstance(guard.condition, ir.Not) and guard.condition.span == guard.condition.operand.span


def _evaluated_part(item: cp.Item | _Guarded) -> ir.Expr | None:
    match item:
        case cp.Guard(condition) | cp.Bound(condition):
            return condition
        case cp.Define(_, value) | cp.Check(_, value):
            return value
        case cp.Choose(binder):
            return binder.domain
        case _Guarded():
            return None
        case _:
            assert_never(item)
