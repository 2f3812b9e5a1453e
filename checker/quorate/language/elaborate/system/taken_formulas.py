"""`taken` in `step` properties and constraints, as a formula about the states before and after a step.

The formula needs the complete actions, which depend on all other formulas. So such a file is elaborated twice.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.control_paths import paths
from quorate.language.elaborate.context import Failed, Scope
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.steps import Steps
from quorate.language.elaborate.system.step_patterns import StepPatterns
from quorate.language.ir import build
from quorate.language.refinement.steps import enumerated_step
from quorate.language.syntax import tree as s
from quorate.language.traverse import freshened, substitute
from quorate.source import Span
from quorate.support.frozen import frozen


def has_taken_formulas(file: s.File) -> bool:
    steps = (item for item in file.items if isinstance(item, s.PropertyItem) and item.kind == "step")
    instances = (item for item in file.items if isinstance(item, s.InstanceItem))
    return any(isinstance(tree, s.Taken) for tree in s.walk((*steps, *instances)))


@frozen
class Draft:
    """The result of the first elaboration, in which each `taken` is false. With errors, it has only actions."""

    spec: ir.Spec | None
    actions: tuple[ir.ActionDecl, ...]


@frozen
class TakenFormulas:
    """`draft` is None during the first elaboration."""

    ex: Expressions
    steps: Steps
    draft: Draft | None

    def formula(self, tree: s.Taken, scope: Scope) -> ir.Expr:
        """The condition that the two states differ, and that one of the steps leads from one to the other."""
        scope.reads.mark("state", tree.span)
        cases = [] if self.draft is None else list(self._cases(self.draft, tree, scope))
        some = build.any_of(cases or [_old(build.truth(False, tree.span))])
        return ir.Or((some,), type=t.Bool(), span=tree.span, origin=ir.Origin.TAKEN)

    def _cases(self, draft: Draft, tree: s.Taken, scope: Scope) -> Iterator[ir.Expr]:
        actions = {action.qualified: action for action in (draft.spec or draft).actions}
        matches = StepPatterns(self.ex, self.steps, actions).taken(tree, scope, ())
        if (spec := draft.spec) is None:
            return
        if any(each.kind != "set" or each.synchronous or each.abstract for each in spec.networks):
            message = "this `taken` needs a network that is a set of messages"
            self.ex.report.error("Q0435", message, tree.span, "describe the step with `old(…)`")
        for match in matches:
            assert match.action is not None
            yield from self._of_action(spec, replace(actions[match.action], ghost_updates=()), match)

    def _of_action(self, spec: ir.Spec, action: ir.ActionDecl, match: ir.StepMatch) -> Iterator[ir.Expr]:
        analysis = Analysis(spec)
        now = {v.name: ir.Read(v.name, type=t.erased(v.type), span=v.span) for v in spec.variables if v.is_of_system}
        for path in paths(spec, action):
            if not (assigned := now.keys() & {update.variable for update in path.updates}):
                continue
            step = enumerated_step(analysis, path, self._refusal)
            names = {a.uid: build.use(b) for a, b in zip(action.parameters, path.parameters, strict=True)}
            rest: list[ir.Expr] = []
            for variable, effect in zip(spec.variables, step.effects, strict=True):
                if variable.name in assigned:
                    assert isinstance(effect, ir.Binary)
                    rest.append(replace(effect, left=now[variable.name], right=_old(effect.right)))
            rest += [substitute(test, names) for test in (match.where, match.condition) if test is not None]
            for line in reversed(step.body):
                if isinstance(line, ir.Require):
                    rest.insert(0, _old(line.condition))
                else:
                    domain = None if line.binder.domain is None else _old(line.binder.domain)
                    rest = [build.quantified("exists", (replace(line.binder, domain=domain),), build.all_of(rest))]
            stay = [build.compare(read, "==", _old(read)) for name, read in now.items() if name not in assigned]
            change = [build.compare(read, "!=", _old(read)) for name, read in now.items() if name in assigned]
            yield freshened(build.all_of([*stay, build.any_of(change), *rest]))

    def _refusal(self, what: str, span: Span) -> Failed:
        hint = "use a range of integers in place of the order"
        self.ex.report.add("Q0435", f"{what} is not supported in a step that `taken` names", span, hint)
        return Failed()


def _old(expr: ir.Expr) -> ir.Expr:
    return ir.Old(expr, type=expr.type, span=expr.span)
