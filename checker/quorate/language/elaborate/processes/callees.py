"""The procedure after `call`, with its node and arguments, and the errors for those that cannot be called."""

from collections.abc import Iterator
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, Procedure, Role, Scope, Symbols
from quorate.language.elaborate.formulas import members, name_resolution
from quorate.language.elaborate.processes.pauses import find_in_procedure, first_pause
from quorate.language.elaborate.statements import BodyElaborator
from quorate.language.elaborate.type_trees import check_storable
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import tree as s

_RECIPE = (
    "call one procedure that puts the request into a field, and one that requires its outcome; let a process serve it"
)


def resolve_callee(
    bodies: BodyElaborator, tree: s.RemoteCallStatement, scope: Scope
) -> tuple[Procedure, tuple[ir.Expr, ...]]:
    """The elaborated procedure, and a value for each of its parameters, including the node of one in a role."""
    symbols, called = bodies.symbols, tree.called
    procedure, node = _resolve_procedure(bodies, called, scope)
    if (pause := first_pause(symbols, procedure)) is not None:
        is_own = isinstance(called, s.Apply) and procedure.role is not None
        hint = "delete `call`: it then runs within this thread" if is_own else _RECIPE
        message = f"`{called.name.text}` has pauses, but a call runs its procedure in one step"
        symbols.report.error("Q0473", message, called.span, hint, ("it pauses here", pause.span))
    decl = bodies.elaborate_procedure(procedure, called.span)
    if (sync := find_in_procedure(symbols, procedure, lambda x: isinstance(x, s.SyncStatement))) is not None:
        hint, note = "split it into two procedures, or use messages and a handler", ("it syncs here", sync.span)
        symbols.report.error("Q0474", "a procedure with `sync` cannot be called", called.span, hint, note)
    if (liar := byzantine_fault(symbols)) is not None:
        note = ("Byzantine nodes are declared here", liar.span)
        message = "calls are not supported with Byzantine nodes"
        symbols.report.error("Q0474", message, called.span, "use messages and handlers", note)
    if not tree.without_faults and has_effects(symbols, procedure):
        for parameter in decl.parameters:
            check_storable(symbols.report, parameter.type, parameter.span, f"`{parameter.name}` of a late request")
    return procedure, (*node, *bodies.check_arguments(procedure, called.name, called.arguments, called.span, scope))


def _resolve_procedure(
    bodies: BodyElaborator, called: s.Apply | s.Method, scope: Scope
) -> tuple[Procedure, tuple[ir.Expr, ...]]:
    ex, symbols, word = bodies.expressions, bodies.symbols, called.name
    if isinstance(called, s.Apply):
        _reject_process(symbols, scope.role, word)
        if word.text not in scope.members and word.text not in symbols.names:
            for role in (role for role in symbols.roles.values() if word.text in role.members):
                _reject_process(symbols, role, word)
                hint = f"name the node, as in `call {role.name if role.item.single else 'n'}.{called.span.text}`"
                ex.report.error("Q0201", f"`{word.text}` belongs to the role `{role.name}`", word.span, hint)
        procedure = bodies.resolve_procedure(word, scope)
        return procedure, () if procedure.role is None else (scope.node,)
    node = name_resolution.unwrap_if_option(name_resolution.elaborate_dot_operand(ex, called.operand, word, scope))
    node = members.narrow_to_kind(symbols, node, t.Sort | t.Order)
    if (owner := symbols.role_of(node.type)) is None:
        message = f"a value of type `{t.show(node.type)}` does not have procedures"
        ex.report.error("Q0304", message, node.span, f"write `call {word.text}(…)` for a procedure outside of roles")
    _reject_process(symbols, owner, word := word.in_role(owner.name))
    member = symbols.lookup_member(word, owner)
    if isinstance(member, BrokenName) or word.text in symbols.broken:
        raise ElaborationFailed
    if not isinstance(member, Procedure):
        _fail_no_procedure(symbols, owner, word)
    return member, (node,)


def _reject_process(symbols: Symbols, role: Role | None, word: s.Word) -> None:
    if role is not None and f"{role.name}.{word.text}" in symbols.processes:
        symbols.report.error("Q0473", f"`{word.text}` is a process, which cannot be called", word.span, _RECIPE)


def _fail_no_procedure(symbols: Symbols, role: Role, word: s.Word) -> NoReturn:
    known = Alternatives([name for name, it in role.members.items() if isinstance(it, Procedure)], owner=role.name)
    message, hint = f"the role `{role.name}` has no procedure `{word.text}`", f"declare `procedure {word.text}` in it"
    symbols.fail_with_suggestion(word, known, "Q0206", message, hint)


def possible_callees(symbols: Symbols, role: Role, called: s.Apply | s.Method) -> Iterator[Procedure]:
    """The procedures that a call in a role can mean, before the type of its node is known."""
    if isinstance(called, s.Apply):
        found = [role.members.get(called.name.text) or symbols.names.get(called.name.text)]
    else:
        named = called.operand.text if isinstance(called.operand, s.Name) else ""
        only = role if named == "self" else symbols.roles.get(named)
        roles = symbols.roles.values() if only is None else [only]
        found = [each.members.get(called.name.in_role(each.name).text) for each in roles]
    return (each for each in found if isinstance(each, Procedure))


def has_effects(symbols: Symbols, procedure: Procedure) -> bool:
    """Whether a procedure assigns, sends, asserts or is observed. Otherwise nobody could notice its late requests."""
    is_observed = procedure.qualified in symbols.observed_steps
    return is_observed or find_in_procedure(symbols, procedure, _is_effect) is not None


def _is_effect(tree: s.Tree) -> bool:
    is_assertion = isinstance(tree, s.CallStatement) and tree.name.text == "assert"
    return is_assertion or isinstance(tree, s.AssignStatement | s.SendStatement | s.AssertStatement)


def byzantine_fault(symbols: Symbols) -> s.FaultItem | None:
    return next(filter(None, (role.faults.get("byzantine") for role in symbols.roles.values())), None)
