"""The reason why a step is disabled, in the form that reports use."""

from __future__ import annotations

from quorate.bounds import Bound, EndOf
from quorate.conform.stepping.folding import Undecided
from quorate.conform.stepping.single_step import Blocked, Driver
from quorate.interpret.closures import Env
from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import CutOff
from quorate.interpret.interpreter import State
from quorate.interpret.replay import place
from quorate.interpret.witness import why_blocked
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import Analysis
from quorate.language.elaborate.system.old_connections import BREAK_CONNECTIONS, OLD_CONNECTIONS
from quorate.language.traverse import subterms
from quorate.verdict import Obstacle, ShownValue


def obstacle(driver: Driver, blocked: Blocked, absent: str = "") -> Obstacle:
    """The obstacle of a disabled step. `absent` describes the message that is missing, if it is known."""
    action = driver.spec.actions[blocked.action]
    given = arguments(driver, blocked.state, blocked.action, blocked.env)
    if blocked.condition is not None:
        reason = _built_in(driver.spec, action, blocked.condition)
        if reason is not None:
            return Obstacle(action.qualified, "guard", given, differences=(reason,), place=place(action.span))
        clause = why_blocked(driver, blocked.condition, blocked.state, blocked.env)
        return Obstacle(action.qualified, "guard", given, clause, place=clause.place)
    if blocked.stop is not None:
        reason = _past(blocked.stop.bound) if isinstance(blocked.stop, CutOff) else blocked.stop.message
        span = action.span if isinstance(blocked.stop, Undecided) else blocked.stop.span
        return Obstacle(action.qualified, "undefined", given, differences=(reason,), place=place(span))
    reason = absent or _without_value(blocked.binder)
    return Obstacle(action.qualified, "message", given, differences=(reason,), place=place(action.span))


def _past(bound: Bound) -> str:
    if isinstance(bound, EndOf):
        return f"it needs an element past the {bound}"
    return f"the instance allows only {bound}"


def _without_value(binder: ir.Binder | None) -> str:
    if binder is None:
        return "there is nothing to pick"
    if isinstance(binder.type, ty.Message):
        return f"there is no {binder.type.name} to receive"
    return f"there is no possible value for `{binder.name}`"


def is_for_another(action: ir.ActionDecl, condition: ir.Expr | None) -> bool:
    """Whether this is the condition of a handler that its node is the receiver of the message."""
    return (
        action.handles
        and condition is not None
        and condition.span == action.span
        and not any(isinstance(part, ir.Read) for part in subterms(condition))
    )


def _built_in(spec: ir.Spec, action: ir.ActionDecl, condition: ir.Expr) -> str | None:
    """The meaning of a false condition that a network or fault adds; None if the condition is in the source text."""
    if is_for_another(action, condition):
        return "the message is for another node"
    names, text = Analysis(spec).reads(condition), condition.span.text
    kinds = {v.kind for v in spec.variables if v.name in names}
    if "moved" in kinds and "moved" not in text:
        if action.kind in ("action", "timeout") and action.role is not None:
            return "the node has already taken its step in this round"
        return "not all nodes have taken their step in this round"
    if f"{action.role}.{OLD_CONNECTIONS}" in names:
        return "the node has no old connections" if action.name == BREAK_CONNECTIONS else "its old connections are open"
    if "fault" in kinds and "stopped" not in text:
        return "the node has stopped"
    if "synced" in kinds and "synced" not in text:
        return "these fields are already on the disk"
    if "cut" in kinds and "reaches" not in text:
        reasons = {"heal": "the link is not broken", "partition": "the link is already broken"}
        return reasons.get(action.kind, "the link from the sender to the node is broken")
    return None


def arguments(driver: Driver, state: State, number: int, names: Env) -> tuple[tuple[str, ShownValue], ...]:
    """The arguments of an action that have a value, except for the node."""
    domains = driver.domains(state)
    return tuple(
        (binder.name, to_value(domains, binder.type, names[binder.uid]))
        for binder in driver.spec.actions[number].parameters
        if binder.uid in names and binder.name != "self"
    )
