"""Refuses a setting `A <- B` whose `B` uses `A`. The setting replaces that use too, so no evaluation would end."""

from __future__ import annotations

from contextlib import suppress

from quorate.tla.errors import BadConfiguration, Refusal
from quorate.tla.resolve.expressions import Definition, Expr, Op
from quorate.tla.resolve.model import Model


def refuse_circular_settings(model: Model) -> None:
    """Raise BadConfiguration. A use with other arguments, or within a function, is a recursion that can end."""
    for definition, (setting, _) in model.originals.items():
        use = None
        with suppress(Refusal):  # it is reported if the model needs the definition
            use = _find_use_of_itself(definition) if setting.replacement else None
        if use and setting.replacement:
            old, new = setting.name.written, setting.replacement.written
            message = f"`{old} <- {new}` also replaces this `{old}`, so `{new}` is defined by itself"
            hint = f"copy the definition of `{old}` to another name, and use that here"
            raise BadConfiguration(message, use.span or setting.name.span, hint)


def _find_use_of_itself(setting: Definition) -> Expr | None:
    """Follow the calls that pass on all the parameters unchanged."""
    todo, seen = [(setting.body, setting)], {setting}
    for expr, owner in todo:  # the list grows
        if expr.op is not Op.FUNCTION:
            todo += ((part, owner) for part in expr.args)
        if expr.op is not Op.CALL or not isinstance(callee := expr.data, Definition) or callee.is_entry:
            continue
        if [part.data if part.op is Op.BOUND else None for part in expr.args] == [*owner.parameters]:
            if callee is setting:
                return expr
            if callee not in seen:
                seen.add(callee)
                todo.append((callee.body, callee))
    return None
