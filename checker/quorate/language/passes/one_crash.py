"""The removal of old connections from an instance with at most one crash (`elaborate.system.old_connections`)."""

from __future__ import annotations

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.traverse import everything


def without_old_connections(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec without the old connections that need a second crash."""
    if dict(decl.limits).get("crashes") not in (0, 1):
        return spec
    breaks = [action for action in spec.actions if action.needs_two_crashes]
    roles, nodes = {action.role for action in breaks}, {action.parameters[0].type for action in breaks}
    added = (v for v in spec.variables if v.origin in (ir.Origin.OLD_CONNECTIONS, ir.Origin.UNSENT))
    unused = {v.name for v in added if isinstance(v.type, t.Map) and v.type.key in nodes}
    flags = {v.name for v in spec.variables if v.name in unused and v.origin is ir.Origin.OLD_CONNECTIONS}

    def remains(statement: ir.Statement) -> bool:
        if isinstance(statement, ir.Pick | ir.Let):
            return statement.binder.origin not in (ir.Origin.KEEPS_CONNECTIONS, ir.Origin.OLD_QUEUES)
        return not any(isinstance(part, ir.Read) and part.name in flags for part in everything(statement))

    actions = (
        replace(action, body=tuple(filter(remains, action.body))) if action.role in roles else action
        for action in spec.actions
        if not (action.needs_two_crashes and action.role in roles)
    )
    return replace(spec, variables=tuple(v for v in spec.variables if v.name not in unused), actions=tuple(actions))
