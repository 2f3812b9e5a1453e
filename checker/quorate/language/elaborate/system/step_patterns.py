"""Elaboration of patterns for steps, such as `put(p, _)`, after `taken` and `fair any`."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import is_about_steps
from quorate.language.elaborate.context import RESERVED, ElaborationFailed, Scope, StateAccesses
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import bind_all, binder_use
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.steps import Steps
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids
from quorate.source import Risky
from quorate.support.frozen import frozen


@frozen
class StepPatterns:
    """The patterns of one file, which has these `actions` by qualified name."""

    ex: Expressions
    steps: Steps
    actions: Mapping[str, ir.ActionDecl]

    def elaborate_taken(self, tree: s.Taken, scope: Scope, conditions: Sequence[ir.Expr]) -> tuple[ir.StepMatch, ...]:
        """The steps of `taken`. A crash includes the crashes within steps.

        An argument is evaluated only for bound names that satisfy the `conditions`.
        """
        found, symbols = [], self.ex.symbols
        for pattern, action in (self._resolve_pattern(each, "taken") for each in tree.steps):
            family = self.steps.families.get(action.qualified)
            failing = family.failing if family else {}
            named = (a for a in self.actions.values() if a is action or a.family_name == action.qualified)
            for each in (*named, *(a for a in self.actions.values() if a.qualified in failing)):
                same = action if family else replace(action, parameters=each.parameters[: len(action.parameters)])
                where, part = self._pattern_conditions(pattern, same, scope, "`taken`")
                if part is not None and not is_about_steps(part):
                    part = build.old(part)
                guards = () if part is None and symbols.is_total(where) else map(with_fresh_uids, conditions)
                match = ir.StepMatch(each.qualified, build.all_of([*guards, where]), part)
                found.append(family.match_for(each, match) if family else match)
        return tuple(found)

    def elaborate_fair_choice(self, item: s.FairChoiceItem, number: int) -> list[tuple[str, ir.Fairness]]:
        """The names of the actions of `fair any`, each with its part of the condition."""
        ex, links = self.ex, len(self.ex.symbols.links)
        steps = [self._resolve_pattern(pattern, "fair any") for pattern in item.steps]
        actions = [action for _, action in steps]
        names = tuple(each.qualified for action in actions for each in self._fair_members(action))
        binders, scope = bind_all(ex, item.bindings, Scope())
        condition = ex.check_optional_boolean(item.condition, scope)
        self._check_constant(scope, "the choice of these names")
        if len(binders) < sum(len(binding.names) for binding in item.bindings):
            raise ElaborationFailed
        fairness = self.steps.fairness.elaborate_declaration(item, scope)
        if len(ex.symbols.links) > links:  # the steps that change the state of links are complete
            hint = "write `fair where …` as the first line of the step"
            ex.report.error("Q0423", "the condition of this declaration cannot use `reaches`", item.span, hint)

        def for_the_names(*tests: ir.Expr | None) -> ir.Expr:
            formula = build.all_of([*filter(None, (condition, *tests))])
            return with_fresh_uids(build.quantified("exists", binders, formula) if binders else formula)

        found: list[tuple[str, ir.Fairness]] = []
        for pattern, action in steps:
            self._check_may_join_fair_choice(pattern, action)
            positions = tuple(self._parameter_position(pattern, action, binder) for binder in binders)
            matches, part = self._pattern_conditions(pattern, action, scope, "fairness")
            outcome = for_the_names(matches, part) if part is not None and is_about_steps(part) else None
            where = for_the_names(matches, None if outcome else part, fairness.where)
            choice = ir.FairChoice(names, positions, number)
            own = None if isinstance(where, ir.Const) and where.value else where
            found.append((action.qualified, replace(fairness, where=own, choice=choice, outcome=outcome)))
            self._check_parameter_types(
                pattern, replace(actions[0], fairness=found[0][1]), replace(action, fairness=found[-1][1])
            )
        return [each for step, (_, part) in zip(steps, found, strict=True) for each in self._for_members(*step, part)]

    def _fair_members(self, action: ir.ActionDecl) -> list[ir.ActionDecl]:
        """The steps of a name that are not timeouts of calls."""
        family = self.steps.families.get(action.qualified)
        members = [action] if family is None else map(self.actions.__getitem__, family.members)
        return [each for each in members if not each.is_fault]

    def _for_members(
        self, pattern: s.StepPattern, action: ir.ActionDecl, fairness: ir.Fairness
    ) -> list[tuple[str, ir.Fairness]]:
        """The fairness of a name as that of each of its steps."""
        if (family := self.steps.families.get(action.qualified)) is None:
            return [(action.qualified, fairness)]
        if not (members := self._fair_members(action)):
            self.steps.fairness.check_may_be_fair(replace(action, is_fault=True), pattern.span)
        if not family.is_aligned:  # a choice stays enabled while one request follows another, so one would have to run
            message = f"`{action.qualified}` is a called procedure, which cannot be part of `fair any`"
            self.ex.report.error(
                "Q0423", message, pattern.span, f"write `fair {action.qualified}` for each of its calls"
            )
        return [(each.qualified, family.fairness_for(each, fairness)) for each in members]

    def _resolve_pattern(self, pattern: s.StepPattern, keyword: str) -> tuple[s.StepPattern, ir.ActionDecl]:
        """The pattern with its arguments in the order of the parameters, and its action."""
        action = self.steps.resolve_step(pattern.target, keyword, self.steps.heads(self.actions.values()))
        if pattern.arguments is not None and action.kind == "lose":  # its parameters differ in proofs
            message = f"`{action.qualified}` takes no arguments here"
            self.ex.report.error("Q0303", message, pattern.span, Risky("delete the parentheses"))
        if pattern.arguments is None:
            return pattern, action
        given = Arguments(self.ex, action.qualified, pattern.arguments, pattern.span, is_pattern=True)
        return replace(pattern, arguments=given.match_to_parameters(action.parameters)), action

    def _pattern_conditions(
        self, pattern: s.StepPattern, action: ir.ActionDecl, scope: Scope, subject: str
    ) -> tuple[ir.Expr, ir.Expr | None]:
        """The condition that the parameters of the action have the values of the pattern, and its `where`.

        In a pattern with `where`, a new name stands for the parameter in its place.
        """
        symbols, own, tests = self.ex.symbols, replace(scope, reads=StateAccesses()), []
        for argument, parameter in zip(pattern.arguments or (), action.parameters, strict=False):
            value = binder_use(parameter, argument.span)
            if pattern.where is not None and isinstance(argument, s.Name) and self._is_new_name(argument, own):
                own = symbols.bind(s.Word(argument.span, argument.text), value, own, parameter.type)
            elif not isinstance(argument, s.Wildcard):
                tests.append(build.compare(value, "==", self.ex.check(argument, parameter.type, own)))
        self._check_constant(own, "the arguments of a step")
        links = len(symbols.links)
        part = self.steps.fairness.elaborate_condition(pattern.where, own, subject)
        if len(symbols.links) > links:  # the steps that change the state of links are complete
            hint = "move the condition into a `define`"
            self.ex.report.error("Q0423", "the condition of this pattern cannot use `reaches`", pattern.span, hint)
        return build.all_of(tests or [build.boolean(True, pattern.span)]), part

    def _is_new_name(self, name: s.Name, scope: Scope) -> bool:
        return not (name.text in RESERVED or name.text in scope.names or self.ex.symbols.sees(name.span, name.text))

    def _check_constant(self, scope: Scope, what: str) -> None:
        if (state := scope.reads.state) is not None:
            hint = "use constants, `_`, and names from `forall`"
            self.ex.report.error("Q0409", f"{what} cannot depend on the state here", state.at, hint, *state.notes)

    def _check_may_join_fair_choice(self, pattern: s.StepPattern, action: ir.ActionDecl) -> None:
        """Report a fault, and a handler of fair-lossy links."""
        self.steps.fairness.check_may_be_fair(action, pattern.span)
        if (implied := self.steps.fairness.with_network_fairness(replace(action, fairness=None)).fairness) is not None:
            message = f"`{action.qualified}` is already fair, because the network is `fair lossy`"
            self.ex.report.error("Q0202", message, pattern.span, "delete it", ("it is declared here", implied.span))

    def _parameter_position(self, pattern: s.StepPattern, action: ir.ActionDecl, binder: ir.Binder) -> int:
        """The position of the parameter whose value is the bound name."""
        for position, argument in enumerate(pattern.arguments or ()):
            if isinstance(argument, s.Name) and argument.text == binder.name:
                return position
        message = f"`{binder.name}` is not an argument of `{action.qualified}`"
        hint = "each step of the choice must have each name from `forall` as an argument"
        self.ex.report.error("Q0423", message, pattern.span, hint)

    def _check_parameter_types(self, pattern: s.StepPattern, first: ir.ActionDecl, other: ir.ActionDecl) -> None:
        for wanted, found in zip(first.fair_parameters, other.fair_parameters, strict=True):
            if wanted.type != found.type:
                message = f"`{found.name}` of `{other.qualified}` must have the type `{t.show(wanted.type)}`"
                note = ("it stands for the same name as this parameter", wanted.span)
                self.ex.report.error("Q0423", message, pattern.span, "give both parameters the same type", note)
