"""The guards that a role has for all of its steps."""

from quorate.language import ir
from quorate.language.elaborate.context import Role, Scope
from quorate.language.elaborate.statements import BodyElaborator, BodyKind
from quorate.language.syntax import tree as s


def role_guards(bodies: BodyElaborator, step: str, owner: str, scope: Scope) -> tuple[ir.Statement, ...]:
    """The guards that the role of the scope has for this step. Those of a component are only for its own steps."""
    guards = (
        guard
        for guard in guard_items(scope.role)
        if step not in map(name_within_role, guard.exceptions) and owner.startswith(guard.span.source.qualifier)
    )
    return bodies.elaborate_body(tuple(s.RequireStatement(g.span, g.condition) for g in guards), scope, BodyKind())


def guard_items(role: Role | None) -> list[s.GuardItem]:
    return [member for member in role.item.members if isinstance(member, s.GuardItem)] if role is not None else []


def name_within_role(words: tuple[s.Word, ...]) -> str:
    """The name of a step within its role: `prepare`, `on Vote`."""
    return " ".join(word.text for word in words)
