"""Copies of actions, so that the searches for fair runs see one fairness condition for each action."""

from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.liveness import match_any_step
from quorate.language.passes.constraints import constraint_statements
from quorate.language.passes.step_tests import StepTests


def with_fair_copies(spec: ir.Spec) -> ir.Spec:
    """The spec with copies of actions, so that each has one fairness condition. Only copies have an `outcome`.

    The fair runs are the same: a run that takes a step again and again can alternate between its copies.
    """
    actions, copies = list[ir.ActionDecl](), list[ir.ActionDecl]()
    for action in spec.actions:
        conditions = [*action.fairness_conditions]
        conditions += [ir.Fairness("weak", None, each.span) for each in conditions if each.also_weak]
        own = conditions.pop(0) if conditions and conditions[0].outcome is None else None
        actions.append(replace(action, fairness=own) if conditions else action)
        copies += (replace(action, fairness=each) for each in conditions)
    return replace(spec, actions=(*actions, *copies))


def without_outcomes(spec: ir.Spec) -> ir.Spec:
    """The spec from `with_fair_copies`, in which each copy that is fair for some outcomes has only these.

    A step that is cut counts as enabled, so the constraints come after this test. The spec has no limits yet.
    """

    def restricted(action: ir.ActionDecl) -> ir.ActionDecl:
        if action.fairness is None or action.fairness.outcome is None:
            return action
        part = StepTests(spec, [match_any_step(action.fairness.outcome)]).restrict_action(action)
        cuts = constraint_statements(action)
        body = (*(statement for statement in part.body if statement not in cuts), *cuts)
        return replace(part, body=body, fairness=replace(action.fairness, outcome=None))

    return replace(spec, actions=tuple(map(restricted, spec.actions)))
