"""`taken` in `step` properties and constraints, as a formula about the states before and after a step.

The formula needs the complete actions, which depend on all other formulas. So such a file is elaborated twice.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import cast

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.changes import state_change_condition, system_variable_reads
from quorate.language.analyses.expanded_size import ExpandedSizes
from quorate.language.analyses.expressions import Analysis
from quorate.language.control_paths import Path, control_paths_of
from quorate.language.elaborate.context import ElaborationFailed, Scope
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.steps import Steps
from quorate.language.elaborate.system.step_patterns import StepPatterns
from quorate.language.ir import build
from quorate.language.passes.fair_loss import USES_LINK, with_link_flag
from quorate.language.refinement.steps import enumerated_step
from quorate.language.syntax import tree as s
from quorate.language.traverse import rewrite_bottom_up, with_fresh_uids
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
    """Elaborates `taken` as a formula. `draft` is None during the first elaboration.

    `sees_links`: the formula also applies to fair runs, whose state has the messages in transit on fair-lossy links.
    That is true of a constraint. A `step` property is only about the spec's own state.
    """

    ex: Expressions
    steps: Steps
    draft: Draft | None
    sees_links: bool = False

    def formula(self, tree: s.Taken, scope: Scope) -> ir.Expr:
        """The condition that the two states differ, and that one of the steps leads from one to the other."""
        scope.reads.record_access("state", tree.span)
        cases = [] if self.draft is None else list(self._disjuncts(self.draft, tree, scope))
        some = build.any_of(cases or [build.old(build.boolean(False, tree.span))])
        return ir.Or((some,), type=t.Bool(), span=tree.span, origin=ir.Origin.TAKEN)

    def _disjuncts(self, draft: Draft, tree: s.Taken, scope: Scope) -> Iterator[ir.Expr]:
        actions = {action.qualified: action for action in (draft.spec or draft).actions}
        matches = StepPatterns(self.ex, self.steps, actions).elaborate_taken(tree, scope, ())
        if (spec := draft.spec) is None:
            return
        if any(each.kind != "set" or each.synchronous or each.abstract for each in spec.networks):
            message = "this `taken` needs a network that is a set of messages"
            self.ex.report.error("Q0435", message, tree.span, "describe the step with `old(…)`")
        for match in matches:
            assert match.action is not None
            action = replace(actions[match.action], ghost_updates=())
            if not ExpandedSizes(spec).fits(action):
                message = f"`{action.qualified}` is too large to expand for this `taken`"
                self.ex.report.error("Q0417", message, tree.span, "describe the step with `old(…)`")
            for path in control_paths_of(spec, action):
                if system_variable_reads(spec, path.writes):
                    yield self._path_formula(spec, path, match, state_change_condition(spec, path.writes, path.span))
            if self.sees_links:
                yield from self._link_only_disjuncts(spec, action, match)

    def _link_only_disjuncts(self, spec: ir.Spec, action: ir.ActionDecl, match: ir.StepMatch) -> Iterator[ir.Expr]:
        """The cases in which a step only uses a fair-lossy link."""
        marked, flagged = with_link_flag(spec, action)
        for path in control_paths_of(marked, flagged):
            if USES_LINK in path.writes:
                path = replace(path, parameters=tuple(replace(p, origin=ir.Origin.PARAMETER) for p in path.parameters))
                case = rewrite_bottom_up(self._path_formula(marked, path, match, None), _link_flag_as_false)
                yield ir.IdleStep((case,), action.qualified, type=t.Bool(), span=case.span)

    def _path_formula(self, spec: ir.Spec, path: Path, match: ir.StepMatch, change: ir.Expr | None) -> ir.Expr:
        """The condition that the path leads from one state to the other, with this `change`. Without one, the states
        are equal, and the path uses a link."""
        step, state = enumerated_step(Analysis(spec), path, self._report_unsupported), system_variable_reads(spec)
        values = {v.name: cast(ir.Binary, effect).right for v, effect in zip(spec.variables, step.effects, strict=True)}
        rest = [build.compare(now, "==", build.old(values[now.name])) for now in state if now.name in path.writes]
        rest += filter(None, (match.where, match.condition))
        if change is None:
            rest.insert(0, build.old(values[USES_LINK]))
        for line in reversed(step.body):
            if isinstance(line, ir.Require):
                rest.insert(0, build.old(line.condition))
            else:
                domain = line.binder.domain and build.old(line.binder.domain)
                rest = [build.quantified("exists", (replace(line.binder, domain=domain),), build.all_of(rest))]
        stay = (now for now in state if change is None or now.name not in path.writes)
        same = [build.compare(now, "==", build.old(now)) for now in stay]
        return with_fresh_uids(build.all_of([*same, *filter(None, [change]), *rest]))

    def _report_unsupported(self, what: str, span: Span) -> ElaborationFailed:
        hint = "use a range of integers in place of the order"
        self.ex.report.add("Q0435", f"{what} is not supported in a step that `taken` names", span, hint)
        return ElaborationFailed()


def _link_flag_as_false(expr: ir.Expr) -> ir.Expr:
    return build.boolean(False, expr.span) if isinstance(expr, ir.Read) and expr.name == USES_LINK else expr
