"""Fairness and liveness properties as temporal formulas.

A step that a bound of the instance disables counts as enabled, so that the runs that TLC finds are also runs of larger
instances. TLA+ says the same with a step to `PastBound`, a state that no action reaches.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.export.actions import Actions, Formula, conjunction
from quorate.export.expressions import TlaScope
from quorate.export.terms import AND, OR, Row, Tla, after, bullets, call, headed, infix, is_true, junction, of_rows
from quorate.language import ir
from quorate.language.elaborate import build


class Temporal:
    """Translates what a spec says about infinite runs."""

    def __init__(self, actions: Actions) -> None:
        self.actions, self.expressions, self.spec = actions, actions.expressions, actions.spec

    @property
    def subscript(self) -> str:
        """The variables that a fair step changes. Ghost state and the counters of limits do not matter."""
        return "fair_vars" if any(v.kind in ("ghost", "limit") for v in self.spec.variables) else "vars"

    def fairness(self, action: ir.ActionDecl) -> Formula:
        """The fairness of an action, for each choice of its parameters."""
        assert action.fairness is not None
        binders, conditions = self._rigid(action.parameters)
        head, scope = self.expressions.quantifiers("\\A", binders, TlaScope()) if binders else ("", TlaScope())
        name, arguments = action.qualified, [Tla(scope.names[b.uid]) for b in binders]
        step = call(self.expressions.names["action", name], *arguments)
        if self.actions.at_bound(action, scope) is not None:
            bound = call(self.expressions.names["bound", name], *arguments)
            step = junction(OR, [step, junction(AND, [is_true(bound), Tla("PastBound")])])
        where = [] if action.fairness.where is None else [self.actions.guard(action.fairness.where, scope)]
        fair = junction(AND, [*(self.actions.guard(condition, scope) for condition in conditions), step, *where])
        kind = "WF" if action.fairness.strength == "weak" else "SF"
        return _quantified(head, of_rows(Row(f"{kind}_{self.subscript}(", fair, ")")))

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
        goal = self.expressions.term(clause.goal, scope)
        match clause.premise:
            case None:
                formula = of_rows(Row("<>(", goal, ")"))
            case ir.Const(value=True):
                formula = of_rows(Row("[]<>(", goal, ")"))
            case premise:
                formula = infix(self.expressions.term(premise, scope), "~>", goal)
        return _quantified(head, formula)

    def _taken(self, name: str) -> str:
        """Whether a step is one of the action with this qualified name."""
        action = next(a for a in self.spec.actions if a.qualified == name)
        return f"({' '.join(self.actions.some_step(action))})"


def _quantified(head: str, formula: Tla) -> Formula:
    """The formula for all choices, if there are any."""
    return (headed(head, formula) if head else formula).lines()
