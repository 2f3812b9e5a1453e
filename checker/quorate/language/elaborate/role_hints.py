"""Hints for steps that share state, which are written outside of their role with the node as a parameter."""

import re
from collections.abc import Iterable
from itertools import chain, count

from quorate.language import ir
from quorate.language.elaborate.context import Role, Scope, Symbols
from quorate.language.syntax import tree as s


def move_out_of_role_hint(symbols: Symbols, role: Role, item: s.ActionItem) -> str:
    """How to write a step of a role at top level: its new head, and the names that need the node."""
    code = " ".join(
        line.partition("#")[0]
        for part in (*item.parameters, *item.body)
        for line in part.span.source.lines[part.span.line - 1 : part.span.end_line]
    )
    words = dict.fromkeys(re.findall(r"(?<![\w.])\w+", code.replace("..", " ")))
    node = _unused_node_name(symbols, role, words)
    parameters = ", ".join([f"{node} in {role.name}", *(binding.span.text for binding in item.parameters)])
    uses = [f"`{node}.{word}`" for word in words if word in role.members]
    uses += [f"`{node}` for `self`"] * ("self" in words)
    hint = f"move this {item.kind} out of the role as `{item.kind} {item.name.text}({parameters})`"
    if any(isinstance(member, s.GuardItem) for member in role.item.members):
        hint += ", repeat the role's guards that apply to it"
    if role.stopped_variable is not None:
        hint += f", add `require not {node}.stopped`"
    return hint + (f", and write {', '.join(uses)}" if uses else "")


def member_outside_role_hint(symbols: Symbols, role: Role, name: str, scope: Scope) -> str:
    """How to name a member of a role outside of it: through a node in scope, or else through a new one."""
    opening = f"it is a member of the role `{role.name}`: write "
    nodes = [n for n, bound in scope.names.items() if isinstance(bound.expr, ir.Local) and bound.expr.type == role.type]
    if nodes:
        return opening + " or ".join(f"`{node}.{name}`" for node in nodes)
    node = _unused_node_name(symbols, role, scope.names)
    return f"{opening}`{node}.{name}`, with a parameter or quantifier `{node} in {role.name}`"


def _unused_node_name(symbols: Symbols, role: Role, used: Iterable[str]) -> str:
    taken = {*symbols.names, *used, "_"}
    names = chain([role.name[0].lower(), "n", "node"], (f"node{number}" for number in count(2)))
    return next(name for name in names if name not in taken)
