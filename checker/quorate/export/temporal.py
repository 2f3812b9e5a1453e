"""Fairness and liveness properties as temporal formulas.

A step that a bound of the instance disables counts as enabled, so that the runs that TLC finds are also runs of larger
instances. TLA+ says the same with a step to `PastBound`, a state that no action reaches.

TLA+ does not record which action has caused a step. That does not matter for fairness: if a step repeats forever, all
actions that allow it can take turns. But a run can avoid an action in `taken` or `assuming no` as long as other actions
allow its steps. It must then be fair without that action.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from quorate.export.actions import ActionTranslator, Formula, conjunction
from quorate.export.expressions import TlaScope
from quorate.export.rigid import make_domains_constant, membership, widen_domain
from quorate.export.terms import (
    AND,
    OPEN,
    OR,
    Row,
    Tla,
    bullets,
    call,
    equals_true,
    head_and_body,
    infix,
    join_rows,
    junction,
    negation,
    prefix_lines,
)
from quorate.export.unsupported import export_error
from quorate.language import ir
from quorate.language.analyses.liveness import fairness_representatives, is_about_steps
from quorate.language.ir import build
from quorate.language.passes.fair_copies import with_fair_copies

type Avoided = Mapping[str, ir.Expr | None]
"""Some steps: for the qualified name of an action, a condition on its parameters and the step, or None for all."""


class TemporalTranslator:
    """Translates what a spec says about infinite runs."""

    def __init__(self, actions: ActionTranslator) -> None:
        self.actions, self.expressions, self.spec = actions, actions.expressions, actions.spec

    @property
    def subscript(self) -> str:
        """The variables that a fair step changes. Ghost state and the counters of limits do not matter."""
        return "fair_vars" if any(v.kind in ("ghost", "limit") for v in self.spec.variables) else "vars"

    @property
    def _step_subscript(self) -> str:
        """The subscript for formulas about steps, without the flags that only the fair runs have."""
        counted = [v for v in self.spec.variables if v.is_system_state]
        if len(counted) == len(self.spec.variables):
            return "vars"
        return f"<<{', '.join(self.expressions.names['value', v.name] for v in counted)}>>"

    # --- fairness -----------------------------------------------------------------------------------

    def fairness_conditions(self) -> list[Formula]:
        """All fairness conditions."""
        found = []
        for fairness, group in self._fair_groups():
            head, keys, scope = self._quantify_keys(fairness, group, TlaScope())
            steps = [self._fair_step(action, keys, scope) for action in group]
            found.append(_under_quantifier(head, self._fairness_formula(fairness, steps)).lines())
        return found

    def _fairness_formula(self, fairness: ir.Fairness, steps: list[Tla]) -> Tla:
        kind = "WF" if fairness.strength == "weak" else "SF"
        return join_rows(Row(f"{kind}_{self.subscript}(", junction(OR, steps), ")"))

    def _fair_groups(self) -> list[tuple[ir.Fairness, list[ir.ActionDecl]]]:
        """Each fair action, and each fair choice between actions."""
        groups: dict[int, list[ir.ActionDecl]] = {}
        spec = with_fair_copies(self.spec)
        for action, leader in zip(spec.actions, fairness_representatives(spec), strict=True):
            groups.setdefault(leader, []).append(action)
        return [(first.fairness, [first, *rest]) for first, *rest in groups.values() if first.fairness]

    def _quantify_keys(
        self, fairness: ir.Fairness, group: list[ir.ActionDecl], scope: TlaScope
    ) -> tuple[str, list[str], TlaScope]:
        """The quantifier over the `fair_parameters` of a group, their names, and the scope after it."""
        keys = group[0].fair_parameters
        if fairness.choice is None:
            binders = make_domains_constant(keys, self.expressions)[0]
        else:
            binders = [widen_domain(binder, self.expressions) for binder in keys]
        head, scope = self.expressions.quantifier_head("\\A", binders, scope)
        return head, [scope.names[binder.uid] for binder in binders], scope

    def _fair_step(self, action: ir.ActionDecl, keys: list[str], outer: TlaScope, unless: ir.Expr | None = None) -> Tla:
        """A step of the action that counts for fairness. `keys` are the values of its `fair_parameters`."""
        assert action.fairness is not None
        fixed = {binder.uid: key for binder, key in zip(action.fair_parameters, keys, strict=True)}
        others = [binder for binder in action.parameters if binder.uid not in fixed]
        if action.fairness.choice is None:
            conditions = make_domains_constant(action.parameters, self.expressions)[1]
        else:
            conditions = [membership(b) for b in action.fair_parameters if b.domain or self.expressions.domain_reads(b)]
        outcomes = [*filter(None, [action.fairness.outcome])]
        if outcomes and self.actions.is_limited(action):  # the module has no outcomes beyond the limit
            raise export_error("fairness with `old` for a step that the instance limits", action.fairness.span)
        if unless is not None:
            (outcomes if is_about_steps(unless) else conditions).append(build.not_(unless))
        head, scope = self.expressions.quantifier_head("\\E", others, replace(outer, names={**outer.names, **fixed}))
        name, arguments = action.qualified, [Tla(scope.names[b.uid]) for b in action.parameters]
        step = call(self.expressions.names["action", name], *arguments)
        step = junction(AND, [step, *(self._change_formula(each, scope) for each in outcomes)])
        if self.actions.cut_off_formula(action, scope) is not None and not self.actions.stops_only_at_last_node(action):
            bound = call(self.expressions.names["bound", name], *arguments)
            step = junction(OR, [step, junction(AND, [equals_true(bound), Tla("PastBound")])])
        where = [] if action.fairness.where is None else [self.actions.guard(action.fairness.where, scope)]
        fair = junction(AND, [*(self.actions.guard(condition, scope) for condition in conditions), step, *where])
        return _under_quantifier(head, fair)

    def _change_formula(self, formula: ir.Expr, scope: TlaScope) -> Tla:
        """A formula with `old`. It may be undefined for a step that changes nothing."""
        term = self.actions.guard(formula, replace(scope, primed=True))
        if self.expressions.analysis.is_total(formula):
            return term
        return junction(AND, [negation(Tla(f"(UNCHANGED {self._step_subscript})")), term])

    # --- steps that a run avoids --------------------------------------------------------------------

    def _substitute_actions(self, avoided: Avoided) -> list[ir.ActionDecl]:
        """The actions with other steps that may have the same effect as an avoided one."""
        written = frozenset[str]().union(*map(self._written_variables, avoided))
        others = (a for a in self.spec.actions if a.qualified not in avoided or avoided[a.qualified] is not None)
        return [action for action in others if self._written_variables(action.qualified) & written]

    def _written_variables(self, action: str) -> frozenset[str]:
        return frozenset(u.variable for path in self.actions.paths[action] for u in path.updates if not u.is_ghost)

    def _only_avoided_step(self, avoided: Avoided, scope: TlaScope) -> Tla:
        """Whether a step is an avoided one, and no other step has the same effect."""
        own = [self._step(a, avoided[a.qualified], scope) for a in self.spec.actions if a.qualified in avoided]
        others = []
        for action in self._substitute_actions(avoided):
            where = avoided.get(action.qualified)
            others.append(self._step(action, where and build.not_(where), scope))
        return junction(AND, [junction(OR, own), *([negation(junction(OR, others))] if others else [])])

    def _step(self, action: ir.ActionDecl, where: ir.Expr | None, outer: TlaScope) -> Tla:
        head, scope = self.expressions.quantifier_head("\\E", action.parameters, outer)
        arguments = (Tla(scope.names[binder.uid]) for binder in action.parameters)
        step = call(self.expressions.names["action", action.qualified], *arguments)
        if where is not None and is_about_steps(where):
            return _under_quantifier(head, junction(AND, [step, self._change_formula(where, scope)]))
        return _under_quantifier(
            head, step if where is None else junction(AND, [self.expressions.term(where, scope), step])
        )

    def _fairness_avoiding(self, avoided: Avoided, outer: TlaScope) -> Iterator[Tla]:
        """The fairness conditions that have avoided steps, for a run that never takes these.

        Each `SF` doubles the work of TLC. So a condition with only avoided steps just says that they are disabled.
        """
        for fairness, group in self._fair_groups() if self._substitute_actions(avoided) else ():
            if not any(action.qualified in avoided for action in group):
                continue
            head, keys, scope = self._quantify_keys(fairness, group, outer)
            steps = junction(OR, [self._fair_step(action, keys, scope) for action in group])
            enabled = join_rows(Row("ENABLED <<", steps, f">>_{self.subscript}"), level=OPEN)
            left = [a for a in group if a.qualified not in avoided or avoided[a.qualified] is not None]
            where = avoided.get(group[0].qualified)
            if left and (fairness.choice is not None or (where is not None and is_about_steps(where))):
                rest = [self._fair_step(action, keys, scope, avoided.get(action.qualified)) for action in left]
                formula = self._fairness_formula(
                    fairness, [*rest, junction(AND, [equals_true(enabled), Tla("PastBound")])]
                )
            else:
                waits = enabled if where is None else junction(AND, [self.expressions.term(where, scope), enabled])
                formula = join_rows(Row("[]<>" if fairness.strength == "weak" else "<>[]", negation(waits).atom))
            yield _under_quantifier(head, formula)

    # --- liveness -----------------------------------------------------------------------------------

    @property
    def fairness_is_premise(self) -> bool:
        """Whether `Fairness` is part of the properties, and not of `Spec`.

        A clause `always` is about all runs. With a bound, even its shortest violation may be part of no fair run.
        """
        is_fair = any(action.fairness for action in self.spec.actions)
        return is_fair and any(clause.form == "always" for each in self.spec.liveness for clause in each.clauses)

    def liveness(self, property_: ir.Liveness) -> Formula:
        excluded: Avoided = dict.fromkeys(property_.excluded)
        safe = [self._leads_to(clause, property_) for clause in property_.clauses if clause.form == "always"]
        live = [self._leads_to(clause, property_) for clause in property_.clauses if clause.form != "always"]
        assumptions = [Tla("Fairness")] if self.fairness_is_premise else []
        assumptions += [join_rows(Row("<>[](", self.expressions.term(f, TlaScope()), ")")) for f in property_.assumed]
        assumptions += [self._eventually_always(each, TlaScope()) for each in property_.assumed_of_steps]
        assumptions += [self._recurrence(each, excluded, TlaScope()) for each in property_.recurring]
        if excluded:
            avoids = negation(self._only_avoided_step(excluded, TlaScope()))
            assumptions += [join_rows(Row("<>[][", avoids, f"]_{self.subscript}"))]
            assumptions += self._fairness_avoiding(excluded, TlaScope())
        if assumptions and live:  # a list delimits its items, which can be implications too
            live = [[*bullets(AND, [each.lines() for each in assumptions]), *prefix_lines("=> ", bullets(AND, live))]]
        return conjunction([*safe, *live])

    def _eventually_always(self, formula: ir.Expr, scope: TlaScope) -> Tla:
        return join_rows(Row("<>[][", self._change_formula(formula, scope).bracket_safe, f"]_{self._step_subscript}"))

    def _infinitely_often(self, step: Tla) -> Tla:
        return join_rows(Row("[]<><<", step.atom, f">>_{self._step_subscript}"))

    def _recurrence(self, recurrence: ir.Recurrence, avoided: Avoided, outer: TlaScope) -> Tla:
        """The assumption for a run that takes no avoided step."""
        binders, conditions = make_domains_constant(recurrence.binders, self.expressions)
        head, scope = self.expressions.quantifier_head("\\A", binders, outer)
        goal = build.any_of([*map(build.not_, conditions), recurrence.goal])
        cases = []
        if not recurrence.taken or not isinstance(goal, ir.Const):
            cases.append(join_rows(Row("[]<>(", self.expressions.term(goal, scope), ")")))
        if recurrence.taken:
            steps = [self._unavoided_step(step, conditions, avoided, scope) for step in recurrence.taken]
            cases.append(self._infinitely_often(junction(OR, steps)))
        return _under_quantifier(head, junction(OR, cases))

    def _unavoided_step(self, step: ir.StepMatch, conditions: list[ir.Expr], avoided: Avoided, scope: TlaScope) -> Tla:
        tests = [*conditions, _match_condition(step)]
        if step.action is None:
            return self._change_formula(build.all_of(tests), scope)
        if step.action in avoided:
            tests.append(build.not_(avoided[step.action] or build.boolean(True, step.where.span)))
        return self._step(next(filter(step.applies_to, self.spec.actions)), build.all_of(tests), scope)

    def _leads_to(self, clause: ir.LeadsTo, property_: ir.Liveness) -> Formula:
        if clause.trigger:
            raise export_error("`old` before `leads to`, which TLC cannot check,", clause.span)
        binders, conditions = make_domains_constant(clause.binders, self.expressions)
        head, scope = self.expressions.quantifier_head("\\A", binders, TlaScope())
        if clause.taken and clause.taken[0].action is None:
            formula = self._change_clause(clause, scope, conditions)
        elif clause.taken:
            formula = self._taken_clause(clause, scope, property_)
        else:
            formula = self._state_clause(clause, scope, conditions)
        if first := [*conditions, *filter(None, [clause.initially])]:
            formula = infix(self.expressions.term(build.all_of(first), scope), "=>", formula)
        return _under_quantifier(head, formula).lines()

    def _state_clause(self, clause: ir.LeadsTo, scope: TlaScope, conditions: list[ir.Expr]) -> Tla:
        """A clause about states. TLC evaluates it for all values, so a partial formula needs the conditions."""

        def term(formula: ir.Expr) -> Tla:
            parts = [formula] if self.expressions.analysis.is_total(formula) else [*conditions, formula]
            return self.expressions.term(build.all_of(parts), scope)

        goal = term(clause.goal)
        match clause.form, clause.premise:
            case form, None:
                return join_rows(Row("[](" if form == "always" else "<>(", goal, ")"))
            case "eventually always", _:
                return self._under_premise(clause, join_rows(Row("<>[](", goal, ")")), scope)
            case _, ir.Const(value=True):
                return join_rows(Row("[]<>(", goal, ")"))
            case _, premise:
                return infix(term(premise), "~>", goal)

    def _change_clause(self, clause: ir.LeadsTo, scope: TlaScope, conditions: list[ir.Expr]) -> Tla:
        if clause.premise is None or self.expressions.analysis.variables_read(clause.premise):
            what = "`old` without `always eventually` or `eventually always`, which TLC cannot check,"
            raise export_error(what, clause.span)
        step = build.all_of([*conditions, *map(_match_condition, clause.taken)])
        if clause.form == "eventually always":
            return self._under_premise(clause, self._eventually_always(build.negate(step), scope), scope)
        return self._under_premise(clause, self._infinitely_often(self._change_formula(step, scope)), scope)

    def _taken_clause(self, clause: ir.LeadsTo, scope: TlaScope, property_: ir.Liveness) -> Tla:
        if clause.premise is None or self.expressions.analysis.variables_read(clause.premise):
            raise export_error("`taken` without `always eventually`, which TLC cannot check,", clause.span)
        wanted: dict[str, ir.Expr | None] = {}
        for name in dict.fromkeys(step.action for step in clause.taken if step.action):
            cases = [_match_condition(step) for step in clause.taken if step.action == name]
            wanted[name] = None if any(isinstance(case, ir.Const) for case in cases) else build.any_of(cases)
        avoided = {**wanted, **dict.fromkeys(property_.excluded)}
        formula = join_rows(Row("[]<><<", self._only_avoided_step(avoided, scope), f">>_{self.subscript}"))
        affected = (each for each in property_.recurring if any(step.action in wanted for step in each.taken))
        if fair := [*self._fairness_avoiding(avoided, scope), *(self._recurrence(e, avoided, scope) for e in affected)]:
            formula = infix(junction(AND, fair), "=>", formula)
        return self._under_premise(clause, formula, scope)

    def _under_premise(self, clause: ir.LeadsTo, formula: Tla, scope: TlaScope) -> Tla:
        """The formula under the premise of a clause, which does not depend on the state."""
        if clause.premise is None or (isinstance(clause.premise, ir.Const) and clause.premise.value):
            return formula
        return infix(self.expressions.term(clause.premise, scope), "=>", formula)


def _match_condition(step: ir.StepMatch) -> ir.Expr:
    if step.condition is None:
        return step.where
    return step.condition if isinstance(step.where, ir.Const) else build.all_of([step.where, step.condition])


def _under_quantifier(head: str, formula: Tla) -> Tla:
    """The formula after a quantifier, if there is one."""
    return head_and_body(head, formula) if head else formula
