"""A module within a module sees the names of the module around it. Only that module can have an `INSTANCE` of it."""

import re

from tree_sitter import Node

from quorate.tla.errors import Unsupported
from quorate.tla.read.modules import Module, text_of
from quorate.tla.resolve.scopes import Scope, child


def find_enclosing_scope(module: Module, instance: Node, scope: Scope) -> Scope | None:
    """Return the outer scope of a module with an `instance` in this scope. None if it is not nested."""
    if not module.is_nested:
        return None
    unit = instance
    while unit.parent and unit.parent.type in ("module_definition", "local_definition"):
        unit = unit.parent
    if unit.parent != module.node.parent or unit.start_byte < module.node.end_byte:  # SANY misses it within a `LET`
        raise unsupported_use_error(module)
    code = text_of(module.node)
    # Its `ENABLED` would have to choose values for the variables of two modules.
    if re.search(r"\bVARIABLES?\b", code) and re.search(r"\bENABLED\b|\b[WS]F_", code):
        raise _refusal(module, "a module within a module cannot have variables and also `ENABLED`, `WF` or `SF`")
    while scope.parent and scope.parent.module is scope.module:
        scope = scope.parent
    return scope


def unsupported_use_error(module: Module) -> Unsupported:
    return _refusal(
        module, "a module within a module needs a later `INSTANCE` in the module around it, outside of `LET`"
    )


def _refusal(module: Module, message: str) -> Unsupported:
    hint = f"move it to `{module.name}.tla`, and declare there what it uses"
    return Unsupported(message, module.span(child(module.node, "name")), hint)
