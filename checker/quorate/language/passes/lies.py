"""Lies that cannot wait.

A search sends a lie only after an equal one, or any other, has left the network: it can as well be sent later. This is
false if a formula about all steps can forbid the later one.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.language import ir
from quorate.language.passes.constraints import on_steps
from quorate.language.analyses.liveness import watched_steps


def with_observable_lies(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec in which any number of lies can be in transit, if a constraint or a liveness property needs that."""
    watched = (step for property_ in spec.liveness for step in watched_steps(property_))
    if not on_steps(decl.constraints) and all(step.action is not None for step in watched):
        return spec
    carried = {a.message for a in spec.actions if a.handles and spec.network_of(a.message).kind != "set"}
    actions = (repeatable(a) if a.kind == "lie" and a.message in carried else a for a in spec.actions)
    return replace(spec, actions=tuple(actions))


def repeatable(lie: ir.ActionDecl) -> ir.ActionDecl:
    """The action without the guard that waits for other lies."""
    kept = (each for each in lie.body if not (isinstance(each, ir.Require) and each.origin is ir.Origin.NEW_LIE))
    return replace(lie, body=tuple(kept))
