"""Elaboration of patterns for steps, such as `put(p, _)`, after `taken` and `fair any`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Failed, Reads, Scope
from quorate.language.elaborate.formulas.binders import bind_all, local
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.steps import Steps, full_name
from quorate.language.elaborate.totality import total
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.support.frozen import frozen


@frozen
class StepPatterns:
    """The patterns of one file, which has these `actions` by qualified name."""

    ex: Expressions
    steps: Steps
    actions: Mapping[str, ir.ActionDecl]

    def taken(self, tree: s.Taken, scope: Scope, conditions: Sequence[ir.Expr]) -> tuple[ir.StepMatch, ...]:
        """The steps of `taken`. A crash includes the crashes within steps.

        An argument is evaluated only for bound names that satisfy the `conditions`.
        """
        found, symbols = [], self.ex.symbols
        for pattern in tree.steps:
            action = self._action(pattern, "taken")
            for each in (a for a in self.actions.values() if a is action or a.family == action.qualified):
                same = replace(action, parameters=each.parameters[: len(action.parameters)])
                where = self._matches(pattern, same, scope)
                guards = () if total(symbols, where) else map(symbols.another, conditions)
                found.append(ir.StepMatch(each.qualified, build.all_of([*guards, where])))
        return tuple(found)

    def fair_choice(self, item: s.FairChoiceItem) -> list[ir.ActionDecl]:
        """The actions of `fair any`, with their fairness."""
        ex, links = self.ex, len(self.ex.symbols.links)
        actions = [self._action(pattern, "fair any") for pattern in item.steps]
        binders, scope = bind_all(ex, item.bindings, Scope())
        condition = ex.optional(item.condition, scope)
        self._constant(scope, "the choice of these names")
        if len(binders) < sum(len(binding.names) for binding in item.bindings):
            raise Failed
        fairness = self.steps.fairness.declared(item, scope)
        if len(ex.symbols.links) > links:  # the steps that change the state of links are complete
            hint = "write `fair where …` as the first line of the step"
            ex.report.error("Q0423", "the condition of this declaration cannot use `reaches`", item.span, hint)
        found: list[ir.ActionDecl] = []
        for pattern, action in zip(item.steps, actions, strict=True):
            self._may_join(pattern, action, found)
            positions = tuple(self._position(pattern, action, binder) for binder in binders)
            tests = [each for each in (condition, self._matches(pattern, action, scope), fairness.where) if each]
            where = build.quantified("exists", binders, build.all_of(tests)) if binders else build.all_of(tests)
            choice = ir.FairChoice(tuple(each.qualified for each in actions), positions)
            own = None if isinstance(where, ir.Const) and where.value else ex.symbols.another(where)
            found.append(replace(action, fairness=replace(fairness, where=own, choice=choice)))
            self._same_types(pattern, found[0], found[-1])
        return found

    def _action(self, pattern: s.StepPattern, keyword: str) -> ir.ActionDecl:
        action = self.actions.get(full_name(pattern.target))
        if action is None:
            self.steps.unknown(pattern.target, keyword, self.actions)
        self.ex.symbols.uses.step(pattern.target)
        if pattern.arguments is not None and action.kind == "lose":  # its parameters differ in proofs
            message = f"`{action.qualified}` takes no arguments here"
            self.ex.report.error("Q0303", message, pattern.span, "delete the parentheses")
        if pattern.arguments is not None and len(pattern.arguments) != len(action.parameters):
            self.ex.arity(action.qualified, [p.name for p in action.parameters], len(pattern.arguments), pattern.span)
        return action

    def _matches(self, pattern: s.StepPattern, action: ir.ActionDecl, scope: Scope) -> ir.Expr:
        """The condition that the parameters of the action have the values of the pattern."""
        own = replace(scope, reads=Reads())
        tests = [
            build.compare(local(parameter, argument.span), "==", self.ex.check(argument, parameter.type, own))
            for argument, parameter in zip(pattern.arguments or (), action.parameters, strict=False)
            if not isinstance(argument, s.Wildcard)
        ]
        self._constant(own, "the arguments of a step")
        return build.all_of(tests) if tests else build.truth(True, pattern.span)

    def _constant(self, scope: Scope, what: str) -> None:
        if (state := scope.reads.state) is not None:
            hint = "use constants, `_`, and names from `forall`"
            self.ex.report.error("Q0409", f"{what} cannot depend on the state here", state.at, hint, *state.notes)

    def _may_join(self, pattern: s.StepPattern, action: ir.ActionDecl, earlier: Sequence[ir.ActionDecl]) -> None:
        """Report a step that is fair already."""
        self.steps.fairness.may_be_fair(
            next((a for a in earlier if a.qualified == action.qualified), action), pattern.span
        )
        if (implied := self.steps.fairness.in_network(action).fairness) is not None:
            message = f"`{action.qualified}` is already fair, because the network is `fair lossy`"
            self.ex.report.error("Q0202", message, pattern.span, "delete it", ("it is declared here", implied.span))

    def _position(self, pattern: s.StepPattern, action: ir.ActionDecl, binder: ir.Binder) -> int:
        """The position of the parameter whose value is the bound name."""
        for position, argument in enumerate(pattern.arguments or ()):
            if isinstance(argument, s.Name) and argument.text == binder.name:
                return position
        message = f"`{binder.name}` is not an argument of `{action.qualified}`"
        hint = "each step of the choice must have each name from `forall` as an argument"
        self.ex.report.error("Q0423", message, pattern.span, hint)

    def _same_types(self, pattern: s.StepPattern, first: ir.ActionDecl, other: ir.ActionDecl) -> None:
        for wanted, found in zip(first.fair_parameters, other.fair_parameters, strict=True):
            if wanted.type != found.type:
                message = f"`{found.name}` of `{other.qualified}` must have the type `{t.show(wanted.type)}`"
                note = ("it stands for the same name as this parameter", wanted.span)
                self.ex.report.error("Q0423", message, pattern.span, "give both parameters the same type", note)
