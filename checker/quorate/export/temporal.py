"""Fairness and liveness properties as temporal formulas.

A step that a bound of the instance disables counts as enabled, so that the runs that TLC finds are also runs of larger
instances. TLA+ says the same with a step to `PastBound`, a state that no action reaches.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.export.actions import Actions, Formula, conjunction
from quorate.export.expressions import TlaScope
from quorate.export.terms import AND, OR, Row, Tla, after, bullets, call, headed, infix, is_true, junction, of_rows
from quorate.export.unsupported import unsupported
from quorate.language import ir
from quorate.language.elaborate import build
from quorate.language.liveness import fair_leaders


class Temporal:
    """Translates what a spec says about infinite runs."""

    def __init__(self, actions: Actions) -> None:
        self.actions, self.expressions, self.spec = actions, actions.expressions, actions.spec

    @property
    def subscript(self) -> str:
        """The variables that a fair step changes. Ghost state and the counters of limits do not matter."""
        return "fair_vars" if any(v.kind in ("ghost", "limit") for v in self.spec.variables) else "vars"

    def conditions(self) -> list[Formula]:
        """All fairness conditions."""
        groups: dict[int, list[ir.ActionDecl]] = {}
        for action, leader in zip(self.spec.actions, fair_leaders(self.spec), strict=True):
            groups.setdefault(leader, []).append(action)
        return [self._fairness(first.fairness, [first, *rest]) for first, *rest in groups.values() if first.fairness]

    def _fairness(self, fairness: ir.Fairness, actions: list[ir.ActionDecl]) -> Formula:
        """The fairness of an action or of a choice between actions, for each value of their `fair_parameters`."""
        keys = actions[0].fair_parameters
        binders = self._rigid(keys)[0] if fairness.choice is None else tuple(replace(b, domain=None) for b in keys)
        head, scope = self.expressions.quantifiers("\\A", binders, TlaScope()) if binders else ("", TlaScope())
        names = [scope.names[binder.uid] for binder in binders]
        steps = junction(OR, [self._fair_step(action, names) for action in actions])
        kind = "WF" if fairness.strength == "weak" else "SF"
        return _quantified(head, of_rows(Row(f"{kind}_{self.subscript}(", steps, ")")))

    def _fair_step(self, action: ir.ActionDecl, keys: list[str]) -> Tla:
        """A step of the action that counts for fairness. `keys` are the values of its `fair_parameters`."""
        assert action.fairness is not None
        scope = TlaScope({binder.uid: key for binder, key in zip(action.fair_parameters, keys, strict=True)})
        others = [binder for binder in action.parameters if binder.uid not in scope.names]
        conditions = self._rigid(action.parameters)[1]
        if action.fairness.choice is not None:
            conditions = [build.compare(build.use(b), "in", b.domain) for b in action.fair_parameters if b.domain]
        head, scope = self.expressions.quantifiers("\\E", others, scope) if others else ("", scope)
        name, arguments = action.qualified, [Tla(scope.names[b.uid]) for b in action.parameters]
        step = call(self.expressions.names["action", name], *arguments)
        if self.actions.at_bound(action, scope) is not None:
            bound = call(self.expressions.names["bound", name], *arguments)
            step = junction(OR, [step, junction(AND, [is_true(bound), Tla("PastBound")])])
        where = [] if action.fairness.where is None else [self.actions.guard(action.fairness.where, scope)]
        fair = junction(AND, [*(self.actions.guard(condition, scope) for condition in conditions), step, *where])
        return headed(head, fair) if head else fair

    def _rigid(self, parameters: tuple[ir.Binder, ...]) -> tuple[tuple[ir.Binder, ...], list[ir.Expr]]:
        """The parameters with domains that do not depend on the state, and conditions for those that do."""
        found: list[ir.Binder] = []
        conditions: list[ir.Expr] = []
        for binder in parameters:
            if binder.domain is not None and self.expressions.analysis.reads(binder.domain):
                conditions.append(build.compare(build.use(binder), "in", binder.domain))
                binder = replace(binder, domain=None)
            found.append(binder)
        return tuple(found), conditions

    # --- liveness -----------------------------------------------------------------------------------

    def liveness(self, property_: ir.Liveness) -> Formula:
        clauses = conjunction([self._leads_to(clause) for clause in property_.clauses])
        assumptions = [f"<>[]({self.expressions.term(formula, TlaScope()).text})" for formula in property_.assumed]
        assumptions += [f"<>[][~{self._taken(name)}]_vars" for name in property_.excluded]
        if not assumptions:
            return clauses
        return [*bullets(AND, [[each] for each in assumptions]), *after("=> ", clauses)]

    def _leads_to(self, clause: ir.LeadsTo) -> Formula:
        head, scope = (
            self.expressions.quantifiers("\\A", clause.binders, TlaScope()) if clause.binders else ("", TlaScope())
        )
        formula = self._of_steps(clause, scope) if clause.taken else self._of_states(clause, scope)
        if clause.initially is not None:
            formula = infix(self.expressions.term(clause.initially, scope), "=>", formula)
        return _quantified(head, formula)

    def _of_states(self, clause: ir.LeadsTo, scope: TlaScope) -> Tla:
        goal = self.expressions.term(clause.goal, scope)
        match clause.form, clause.premise:
            case form, None:
                return of_rows(Row("[](" if form == "always" else "<>(", goal, ")"))
            case "eventually always", _:
                return self._if_premise(clause, of_rows(Row("<>[](", goal, ")")), scope)
            case _, ir.Const(value=True):
                return of_rows(Row("[]<>(", goal, ")"))
            case _, premise:
                return infix(self.expressions.term(premise, scope), "~>", goal)

    def _of_steps(self, clause: ir.LeadsTo, scope: TlaScope) -> Tla:
        if clause.premise is None or self.expressions.analysis.reads(clause.premise):
            raise unsupported("`taken` without `always eventually`, which TLC cannot check,", clause.span)
        steps = []
        for step in clause.taken:
            action = next(a for a in self.spec.actions if a.qualified == step.action)
            binders = action.parameters
            head, inner = self.expressions.quantifiers("\\E", binders, scope) if binders else ("", scope)
            taken = call(self.expressions.names["action", step.action], *(Tla(inner.names[b.uid]) for b in binders))
            if not isinstance(step.where, ir.Const):
                taken = junction(AND, [self.expressions.term(step.where, inner), taken])
            steps.append(headed(head, taken) if head else taken)
        return self._if_premise(clause, of_rows(Row("[]<><<", junction(OR, steps), f">>_{self.subscript}")), scope)

    def _if_premise(self, clause: ir.LeadsTo, formula: Tla, scope: TlaScope) -> Tla:
        """The formula under the premise of a clause, which does not depend on the state."""
        if clause.premise is None or (isinstance(clause.premise, ir.Const) and clause.premise.value):
            return formula
        return infix(self.expressions.term(clause.premise, scope), "=>", formula)

    def _taken(self, name: str) -> str:
        """Whether a step is one of the action with this qualified name."""
        action = next(a for a in self.spec.actions if a.qualified == name)
        return f"({' '.join(self.actions.some_step(action))})"


def _quantified(head: str, formula: Tla) -> Formula:
    """The formula for all choices, if there are any."""
    return (headed(head, formula) if head else formula).lines()
