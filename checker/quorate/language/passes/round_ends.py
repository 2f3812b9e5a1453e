"""The end of the faults in a synchronous round: only finitely many happen while its messages are delivered.

Fairness of the steps of a round cannot say this, because ever new lies or cuts can disable them. So a fair step ends
the faults of the round. It is added here, for the fair runs alone.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.ir import build
from quorate.language.traverse import with_fresh_uids

FAULTS_END = "faults of the round end"
"""The name of the step, which saved runs contain."""

_ENDED = "faults ended"
_REPEATABLE = ("crash", "lie", "partition")


def needs_round_ends(spec: ir.Spec) -> bool:
    """Whether the spec has rounds, and faults that can happen again and again."""
    has_rounds = any(action.origin is ir.Origin.NEXT_ROUND for action in spec.actions)
    return bool(spec.liveness) and has_rounds and any(action.kind in _REPEATABLE for action in spec.actions)


def with_round_ends(spec: ir.Spec) -> ir.Spec:
    """The spec with a step that disables these faults until the next round, once all nodes have moved.

    It needs a round to end: one in which a node has moved or a message is in transit. Otherwise it would enable a
    `next round` that has no effect in the system.
    """
    if not needs_round_ends(spec):
        return spec
    next_round = next(action for action in spec.actions if action.origin is ir.Origin.NEXT_ROUND)
    span = next_round.span
    all_moved = (
        replace(guard, condition=with_fresh_uids(guard.condition))
        for guard in next_round.body
        if isinstance(guard, ir.Require) and guard.origin is ir.Origin.ALL_MOVED
    )
    resets = (statement for statement in next_round.body if isinstance(statement, ir.Assign))
    types = {variable.name: t.erase_ranges(variable.type) for variable in spec.variables}
    differences = [
        build.compare(
            ir.Read(reset.variable, type=types[reset.variable], span=span), "!=", with_fresh_uids(reset.value)
        )
        for reset in resets
    ]
    has_begun = ir.Require(build.any_of(differences), span)
    not_ended = ir.Require(build.not_(ir.Read(_ENDED, type=t.Bool(), span=span)), span)

    def adapted(action: ir.ActionDecl) -> ir.ActionDecl:
        if action is next_round:
            return replace(action, body=(*action.body, ir.Assign(_ENDED, build.boolean(False, span), span)))
        return replace(action, body=(not_ended, *action.body)) if action.kind in _REPEATABLE else action

    body: tuple[ir.Statement, ...] = (
        not_ended,
        *all_moved,
        has_begun,
        ir.Assign(_ENDED, build.boolean(True, span), span),
    )
    fair = ir.Fairness("weak", None, span)
    end = ir.ActionDecl(FAULTS_END, span, "action", None, (), body, fairness=fair, origin=ir.Origin.FAULTS_END)
    ended = ir.VariableDecl(_ENDED, span, t.Bool(), build.boolean(False, span), "state", origin=ir.Origin.FAULTS_END)
    return replace(spec, variables=(*spec.variables, ended), actions=(*map(adapted, spec.actions), end))
