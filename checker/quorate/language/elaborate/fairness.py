"""Elaboration of fairness: the first line of a step, and `fair` declarations for steps without a body in the file."""

from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.liveness import is_about_steps
from quorate.language.elaborate.context import Scope, StateAccesses, Symbols
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s
from quorate.source import Risky, Span
from quorate.support.frozen import frozen


@frozen
class StepFairness:
    """The fairness of the steps of one file."""

    symbols: Symbols
    expressions: Expressions

    def split_fairness_line(
        self, body: tuple[s.StatementTree, ...], scope: Scope
    ) -> tuple[ir.Fairness | None, tuple[s.StatementTree, ...]]:
        """The fairness of a step from its first line, and the other lines.

        In a synchronous network, the steps of nodes are fair without this line, and where its condition is false: a
        round waits for them.
        """
        network = self.symbols.network
        rounds = network.span if scope.role is not None and network is not None and network.synchronous else None
        match body:
            case (s.FairStatement() as tree, *rest):
                declared = self.elaborate_declaration(tree, scope)
                return replace(declared, also_weak=rounds is not None and declared.where is not None), tuple(rest)
            case _ if rounds is not None:
                return ir.Fairness("weak", None, rounds), body
            case _:
                return None, body

    def with_network_fairness(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The step with the fairness that the network gives it: with fair-lossy links, a handler is strongly fair."""
        if action.kind != "on" or not (network := self.symbols.network_of(action.message)).fair:
            return action
        declared = action.fairness or ir.Fairness("weak", None, network.span or action.span)
        return replace(action, fairness=replace(declared, strength="strong"))

    def with_group_fairness(self, action: ir.ActionDecl, fairness: ir.Fairness) -> ir.ActionDecl:
        """The step with the fairness of a line about many steps, unless it has its own. That of rounds is not."""
        own, network = action.fairness, self.symbols.network
        if own is None or not action.is_fair_alone:
            return self.add_condition(action, fairness)
        if network is not None and own.span is network.span and fairness.strength == "strong":
            return replace(action, fairness=replace(fairness, more=own.more))
        return action

    def check_may_be_fair(self, action: ir.ActionDecl, span: Span) -> None:
        """Report a step to which a line at `span` cannot give fairness."""
        if not action.may_be_fair:
            hint = "delete the line: a fault may happen, but never has to"
            self.symbols.report.error("Q0426", f"`{action.family_name}` is a fault, which cannot be fair", span, hint)

    def add_condition(self, action: ir.ActionDecl, fairness: ir.Fairness) -> ir.ActionDecl:
        """The step with one more condition. Its own comes before those of choices."""
        first, *more = sorted((*action.fairness_conditions, fairness), key=lambda each: each.choice is not None)
        return replace(action, fairness=replace(first, more=tuple(more)))

    def check_not_already_fair(self, action: ir.ActionDecl, span: Span) -> None:
        """Report a step that has a fairness of its own already."""
        if action.fairness is not None and action.is_fair_alone:
            note = ("it is declared here", action.fairness.span)
            message = f"the fairness of `{action.qualified}` is declared twice"
            hint = Risky(f"delete one of them, or write the second as `fair any ({action.qualified} where …)`")
            self.symbols.report.error("Q0202", message, span, hint, note)

    def elaborate_declaration(self, tree: s.FairStatement | s.FairItem | s.FairChoiceItem, scope: Scope) -> ir.Fairness:
        """The fairness as it is written. `where` can read the state of all nodes."""
        where = self.elaborate_condition(tree.where, scope, "fairness")
        if where is not None and is_about_steps(where):
            hint = "for the outcomes of a step `a`, write the line `fair any (a where …)` outside of it"
            self.symbols.report.add(
                "Q0433", "this condition is about one state, so it cannot use `old`", where.span, hint
            )
        return ir.Fairness("strong" if tree.strong else "weak", where, tree.span)

    def elaborate_condition(self, tree: s.ExprTree | None, scope: Scope, subject: str) -> ir.Expr | None:
        """A formula that selects a part of a step."""
        own = replace(scope, reads=StateAccesses(), old=True)
        where: ir.Expr | None = None
        with self.symbols.report.continue_after_failure():
            where = self.expressions.check_optional_boolean(tree, own)
        self.symbols.report_internal_access(own.reads.internal)
        if (ghost := own.reads.ghost) is not None:
            hint = "use a `state` variable, or a field of a role"
            self.symbols.report.add("Q0404", f"{subject} cannot depend on ghost state", ghost.at, hint, *ghost.notes)
        return where
