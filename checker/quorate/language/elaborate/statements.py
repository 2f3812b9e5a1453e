"""Elaboration of statements.

A node can crash at a `sync`, and the start of its step has then happened. So no guard or choice can follow a `sync`.
"""

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Protocol, assert_never

from quorate.language import ir
from quorate.language.elaborate import assertions, assignment_targets, forall_statements
from quorate.language.elaborate.context import (
    Definition,
    ElaborationFailed,
    NeedsType,
    Note,
    Procedure,
    Role,
    Scope,
    StateAccesses,
    Symbols,
)
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import (
    bind_all,
    bind_as_unknown,
    bind_value_parameters,
    binder_use,
    check_unshadowed,
    self_binder,
)
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.tested_options import scope_after_statement, scope_assuming
from quorate.language.elaborate.left_out import is_left_out
from quorate.language.elaborate.role_hints import move_out_of_role_hint
from quorate.language.elaborate.system import messages
from quorate.language.elaborate.system.disks import Disks
from quorate.language.elaborate.type_trees import elaborate_type
from quorate.language.ir import build
from quorate.language.syntax import habits
from quorate.language.syntax import tree as s
from quorate.source import Span
from quorate.support.frozen import frozen


@dataclass
class BodyProgress:
    """The first guard or choice, and the first `sync`, on a path through a body."""

    guard: Span | None = None
    sync: Span | None = None

    def merge(self, ends: Sequence[BodyProgress]) -> None:
        """Continue after any of these paths. Without one, a new step begins."""
        self.guard = next((end.guard for end in ends if end.guard), None)
        self.sync = next((end.sync for end in ends if end.sync), None)


@frozen
class BodyKind:
    """The kind of a body, ghost updates (`after`) or a step, and the progress on the current path.

    `parameters` are those of the step without its node. In the lines of an `extend`, `inherited` has the statements of
    the base with their scope.
    """

    after: bool = False
    parameters: tuple[ir.Binder, ...] = ()
    inherited: tuple[tuple[s.StatementTree, ...], Scope] | None = None
    progress: BodyProgress = field(default_factory=BodyProgress)


class Flow(Protocol):
    """The elaboration of jumps, pauses and results: `processes.bodies.ControlFlow`."""

    def is_flow(self, tree: s.Tree, scope: Scope) -> bool: ...

    def elaborate_atomic(
        self, trees: Sequence[s.StatementTree], scope: Scope, kind: BodyKind
    ) -> tuple[ir.Statement, ...]: ...

    def elaborate_procedure(self, procedure: Procedure, scope: Scope, kind: BodyKind) -> tuple[ir.Statement, ...]: ...


class BodyElaborator:
    """Elaborates the bodies of one file."""

    def __init__(self, symbols: Symbols, expressions: Expressions, make_flow: Callable[[BodyElaborator], Flow]) -> None:
        self.symbols = symbols
        self.report = symbols.report
        self.expressions = expressions
        self._flow = make_flow(self)

    def elaborate_body(
        self, trees: tuple[s.StatementTree, ...], scope: Scope, kind: BodyKind
    ) -> tuple[ir.Statement, ...]:
        """The typed statements in order. Statements with an error are reported and left out."""
        statements: list[ir.Statement] = []
        self.expressions.depth += 1
        for position, tree in enumerate(trees):
            if self._flow.is_flow(tree, scope) and not isinstance(tree, s.CallStatement):
                with self.report.continue_after_failure():  # each `return` gets a copy of the lines that use its value
                    statements += self._flow.elaborate_atomic(trees[position:], scope, kind)
                break
            try:
                added, scope = self.elaborate_statement(tree, scope, kind)
                statements.extend(added)
            except ElaborationFailed:
                scope, self.report.abandoned = scope_after_failure(tree, scope), True
            scope = scope_after_statement(scope, tree)
        self.expressions.depth -= 1
        return tuple(statements)

    def elaborate_statement(
        self, tree: s.StatementTree, scope: Scope, kind: BodyKind
    ) -> tuple[list[ir.Statement], Scope]:
        """The typed statements of one tree, and the scope after it."""
        if is_left_out(self.expressions, tree, scope):
            return [], scope
        match tree:
            case s.FairStatement(span):
                hint = "move it to the first line of an `action`, `timeout` or `on`, before any `require`"
                self.report.error("Q0423", "`fair` is not the first line of a step", span, hint)
            case s.RequireStatement(span, condition):
                self._check_and_record_guard(span, kind, "require")
                return [ir.Require(self.expressions.check_boolean(condition, scope), span)], scope
            case s.LetStatement(span, name, value):
                return self._elaborate_let(span, name, value, scope)
            case s.PickStatement():
                return self._elaborate_pick(tree, scope, kind)
            case s.AssignStatement(span, target, value):
                return [self._elaborate_assignment(span, target, value, scope, kind)], scope
            case s.SendStatement(span):
                self._check_may_send(span, kind)
                return messages.evaluate_messages_once(
                    self.symbols, messages.elaborate_send(self.expressions, tree, scope)
                ), scope
            case s.ForallStatement():
                return self._elaborate_forall(tree, scope, kind), scope
            case s.SyncStatement(span):
                if kind.after:
                    self.report.error(
                        "Q0412", "`sync` is not allowed in ghost updates", span, "move it into the action"
                    )
                kind.progress.sync = kind.progress.sync or span
                return [Disks(self.symbols).elaborate_sync(tree, scope)], scope
            case s.IfStatement():
                return [self._elaborate_if(tree, scope, kind)], scope
            case s.CallStatement(span, s.Word(_, "assert"), (condition,)) if not self.is_declared(
                "assert", span, scope
            ):
                return self.elaborate_statement(s.AssertStatement(span, None, condition), scope, kind)
            case s.CallStatement() if not self._flow.is_flow(tree, scope):
                return [self.elaborate_call(tree, scope, kind)], scope
            case (
                s.CallStatement() | s.RemoteCallStatement() | s.WaitStatement() | s.HandledStatement()
                | s.WhileStatement() | s.ForStatement() | s.ReturnStatement() | s.JumpStatement() | s.ThreadVariable()
            ):  # fmt: skip
                return [*self._flow.elaborate_atomic([tree], scope, kind)], scope
            case s.SkipStatement():
                return [], scope
            case s.AssertStatement(span, name, condition):
                test = self.expressions.check_boolean(condition, scope)
                if kind.after and name is not None:
                    return [assertions.ghost_assignment(name, test, span)], scope
                return [assertions.assertion_statement(name, test, span)], scope
            case s.ExtensionStatement():
                return [*self._elaborate_extension(tree, scope, kind)], scope
            case s.InheritedStatement(span):
                if kind.inherited is None:
                    hint = "to add lines to a step of the base, start its declaration with `extend`"
                    self.report.error("Q0219", "`inherited` is allowed only below `extend`", span, hint)
                return [*self.elaborate_body(*kind.inherited, replace(kind, inherited=None))], scope
            case _:
                assert_never(tree)

    def _elaborate_extension(
        self, tree: s.ExtensionStatement, scope: Scope, kind: BodyKind
    ) -> tuple[ir.Statement, ...]:
        own = self.extension_scope(tree, scope, kind)
        return self.elaborate_body(tree.body, own, replace(kind, inherited=(tree.inherited, scope)))

    def extension_scope(self, tree: s.ExtensionStatement, scope: Scope, kind: BodyKind) -> Scope:
        """The scope of the lines of an `extend`. They and the base do not see the names that the other binds."""
        owner = scope.role.name if scope.role is not None else ""
        if tree.kind != "on":
            self.symbols.uses.record(tree.name, "name" if tree.kind == "procedure" else "step", owner)
        else:
            self.symbols.uses.record(tree.name)
        own = scope
        if tree.names:
            own = replace(scope, names={name: bound for name, bound in scope.names.items() if name == "self"})
            if len(tree.names) != len(kind.parameters):  # this, or the error in a parameter, is already reported
                raise ElaborationFailed
            for word, binder in zip(tree.names, kind.parameters, strict=True):
                with self.report.continue_after_failure():
                    check_unshadowed(self.expressions, word, own)
                own = self.symbols.bind(word, binder_use(binder, word.span), own, binder.type)
        return own

    # --- guards and choices -------------------------------------------------------------------------

    def _check_and_record_guard(self, span: Span, kind: BodyKind, what: str, *notes: Note) -> None:
        if kind.after:
            hint = "ghost updates cannot disable a step; move it into the action, or use `if`"
            self.report.error("Q0412", f"`{what}` is not allowed in ghost updates", span, hint)
        if kind.progress.sync is not None:
            hint = "a crash at the `sync` keeps the start of the step: move this line above it"
            first = ("the step syncs here", kind.progress.sync)
            self.report.error("Q0403", f"`{what}` must come before `sync`", span, hint, first, *notes)
        kind.progress.guard = kind.progress.guard or span

    def _elaborate_let(
        self, span: Span, name: s.Word, tree: s.ExprTree, scope: Scope
    ) -> tuple[list[ir.Statement], Scope]:
        _, value = self.report.run_both(
            lambda: check_unshadowed(self.expressions, name, scope),
            lambda: self.expressions.infer_without_context(tree, scope),
        )
        binder = ir.Binder(name.text, value.type, None, name.span)
        return [ir.Let(binder, value, span)], self.symbols.bind(name, build.use(binder), scope)

    def _elaborate_pick(self, tree: s.PickStatement, scope: Scope, kind: BodyKind) -> tuple[list[ir.Statement], Scope]:
        self._check_and_record_guard(tree.span, kind, "pick")
        binders, inner = bind_all(self.expressions, (tree.binding,), scope)
        if not binders:
            raise ElaborationFailed
        test = self.expressions.check_optional_boolean(tree.where, inner)
        picks: list[ir.Statement] = [ir.Pick(b, None, tree.span) for b in binders[:-1]]
        return [*picks, ir.Pick(binders[-1], test, tree.span)], inner

    def _elaborate_if(self, tree: s.IfStatement, scope: Scope, kind: BodyKind) -> ir.Choice:
        """An `if` statement. After it, the path contains the guards and syncs of all branches."""
        branches: list[tuple[ir.Expr, tuple[ir.Statement, ...]]] = []
        before, ends = kind.progress, list[BodyProgress]()
        for condition, body in tree.branches:
            ends.append(replace(before))
            with self.report.continue_after_failure():
                branches.append(self._elaborate_branch(condition, body, scope, replace(kind, progress=ends[-1])))
            scope = scope_assuming(scope, condition, False)
        ends.append(replace(before))
        otherwise = self.elaborate_body(tree.otherwise, scope, replace(kind, progress=ends[-1]))
        before.merge(ends)
        return ir.Choice(tuple(branches), otherwise, tree.span)

    def _elaborate_branch(
        self, condition: s.ExprTree, body: tuple[s.StatementTree, ...], scope: Scope, kind: BodyKind
    ) -> tuple[ir.Expr, tuple[ir.Statement, ...]]:
        return self.report.run_both(
            lambda: self.expressions.check_boolean(condition, scope),
            lambda: self.elaborate_body(body, scope_assuming(scope, condition), kind),
        )

    # --- procedures ---------------------------------------------------------------------------------

    def is_declared(self, keyword: str, place: Span, scope: Scope) -> bool:
        """Whether `assert(e)` or `return(e)` is a call here, because the spec declares this name."""
        names = [keyword] if scope.role is None else [keyword, f"{scope.role.name}.{keyword}"]
        return any(self.symbols.sees(place, name) for name in names)

    def elaborate_call(self, tree: s.CallStatement, scope: Scope, kind: BodyKind) -> ir.Invoke:
        """The use of a procedure within a step."""
        name, span = tree.name, tree.span
        symbol = self.resolve_procedure(name, scope)
        if kind.after:
            hint = "write its assignments here, and declare common expressions with `define`"
            self.report.error("Q0412", "procedures cannot be called in ghost updates", span, hint)
        decl = self.elaborate_procedure(symbol, span)
        if symbol.guard is not None:
            self._check_and_record_guard(
                span, kind, f"{name.text}(…)", ("the procedure has a guard here", symbol.guard)
            )
        if symbol.syncs:
            kind.progress.sync = kind.progress.sync or span
        scope.reads.add_callee_accesses(symbol.reads, span)
        self.expressions.record_depth(span, symbol.depth)
        node = (scope.node,) if symbol.role is not None else ()
        return ir.Invoke(decl.name, (*node, *self.check_arguments(symbol, name, tree.arguments, span, scope)), span)

    def check_arguments(
        self, procedure: Procedure, name: s.Word, arguments: Sequence[s.ExprTree], span: Span, scope: Scope
    ) -> tuple[ir.Expr, ...]:
        """A value for each parameter of an elaborated procedure, except for its node."""
        assert procedure.decl is not None
        parameters = procedure.decl.parameters[procedure.role is not None :]
        note = (f"`{name.text}` is declared here", procedure.span)
        given = Arguments(self.expressions, name.text, arguments, span, scope, (note,)).match_to_parameters(parameters)
        return self.expressions.check_each([(a, p.type) for a, p in zip(given, parameters, strict=True)], scope, note)

    def resolve_procedure(self, name: s.Word, scope: Scope) -> Procedure:
        symbol = self.symbols.resolve(name, scope.role)
        match symbol:
            case Procedure():
                return symbol
            case None:
                procedures = [n for n, it in (self.symbols.names | scope.members).items() if isinstance(it, Procedure)]
                owner = next((r for r in self.symbols.roles.values() if name.text in r.members), None)
                hint = f"declare it: `procedure {name.text}`"
                if name.text in self.symbols.not_values:
                    hint = f"it is {self.symbols.not_values[name.text]}: move common statements into a `procedure`"
                elif name.text == "sync":
                    hint = "to sync the disk, write `sync` or `sync field`, without parentheses"
                elif owner is not None:
                    hint = f"the procedure of this name can be called only in `role {owner.name}`, or with `call`"
                foreign = () if owner or name.text in self.symbols.not_values else habits.STATEMENTS
                self.symbols.fail_unknown_name(name, "procedure", procedures, "Q0201", hint, foreign)
            case _:
                hint = "only procedures can be called as statements"
                if isinstance(symbol, Definition):
                    hint = "a `define` is an expression; declare statements with `procedure`"
                note = ("it is declared here", symbol.span)
                self.report.error("Q0304", f"`{name.text}` is not a procedure", name.span, hint, note)

    def elaborate_procedure(self, procedure: Procedure, use: Span) -> ir.ProcedureDecl:
        """The elaborated procedure. Reports recursion at the call that closes the cycle."""
        if procedure.decl is not None:
            return procedure.decl
        if procedure.failed:
            raise ElaborationFailed
        if procedure.is_in_progress:
            note = ("the procedure is here", procedure.span)
            message = f"the procedure `{procedure.item.name.text}` calls itself"
            self.report.error("Q0406", message, use, "procedures cannot be recursive", note)
        self.expressions.record_depth(use, 1)
        with self.expressions.measure_depth(procedure):
            scope = Scope(role=procedure.role, reads=procedure.reads)
            node, scope = self_binder(procedure.role, scope)
            parameters, scope = bind_value_parameters(self.expressions, procedure.item.parameters, scope)
            kind = BodyKind(parameters=parameters)
            if procedure.item.result is not None:
                procedure.result = elaborate_type(self.expressions, procedure.item.result)
            body = self._flow.elaborate_procedure(procedure, scope, kind)
            in_thread = self.symbols.has_processes(procedure.role)
            self.check_step_accesses(procedure.reads, procedure.role, in_thread=in_thread)
            procedure.guard, procedure.syncs = kind.progress.guard, kind.progress.sync is not None
            parameters = (*node, *parameters)
            procedure.decl = ir.ProcedureDecl(procedure.qualified, procedure.span, parameters, body)
        return procedure.decl

    def check_step_accesses(
        self, reads: StateAccesses, role: Role | None, action: s.ActionItem | None = None, *, in_thread: bool = False
    ) -> None:
        """Report accesses to state that steps must not read. `action` is the step, if it can leave its role."""
        self.symbols.report_internal_access(reads.internal)
        if (ghost := reads.ghost) is not None:
            hint = "use a `state` variable, or a field of a role"
            self.report.add("Q0404", "a step cannot depend on ghost state", ghost.at, hint, *ghost.notes)
        if role is None:
            return
        if (nodes := reads.nodes) is not None:
            hint = "send the information in a message, or move this action out of the role"
            if in_thread:
                hint = "let a procedure of that node return it, and write `let x = call n.get()`"
            message = "a node cannot read another node's state or act for it"
            self.report.add("Q0401", message, nodes.at, hint, *nodes.notes)
        if (outside := reads.outside) is not None:
            move = (
                move_out_of_role_hint(self.symbols, role, action)
                if action
                else "use it only in actions outside of the role"
            )
            hint = f"if the nodes share it, {move}; if each has its own, make it a field"
            message = "a node cannot use state outside of its role"
            if outside.origin.text in self.symbols.shared:
                message = "a node cannot change `shared` state"
            else:
                hint += "; if they only read it, write `shared` for `state`"
            if in_thread:
                hint = _remote_call_hint(outside.at, is_direct=outside.at == outside.origin)
            self.report.add("Q0418", message, outside.at, hint, *outside.notes)
        if (flying := reads.flying) is not None:
            hint = "store received messages in a field of the role, or move this action out of the role"
            message = "a node cannot read the messages in transit"
            self.report.add("Q0402", message, flying.at, hint, *flying.notes)
        if (links := reads.links) is not None:
            hint = "use a `timeout`, which can happen at any time, or move this action out of the role"
            self.report.add("Q0420", "a node cannot detect which nodes it reaches", links.at, hint, *links.notes)

    def check_fault_accesses(self, scope: Scope, *, is_restart: bool = False) -> None:
        """Report accesses that a fault's condition or a restart must not have. A restart can use global state."""
        outside = scope.reads.outside if is_restart else None
        self.check_step_accesses(replace(scope.reads, outside=None) if is_restart else scope.reads, scope.role)
        if (sent := scope.reads.sent) is not None:
            hint = "store what the node has sent or received in a durable field"
            self.report.add("Q0402", "a fault or a restart cannot use `sent`", sent.at, hint, *sent.notes)
        if (shared := scope.reads.shared or outside) is not None and scope.role is not None and scope.role.syncs:
            message = "a fault or a restart cannot use global state, which could change during a `sync` of this role"
            hint = "read it in an action for the recovery, or split the steps at each `sync`"
            self.report.add("Q0418", message, shared.at, hint, *shared.notes)

    # --- effects ------------------------------------------------------------------------------------

    def _check_may_send(self, span: Span, kind: BodyKind) -> None:
        if kind.after:
            hint = "send the message in the action itself"
            self.report.error("Q0412", "`send` is not allowed in ghost updates", span, hint)

    def _elaborate_forall(self, tree: s.ForallStatement, scope: Scope, kind: BodyKind) -> list[ir.Statement]:
        if isinstance(tree.statement, s.SendStatement):
            self._check_may_send(tree.span, kind)
            return messages.evaluate_messages_once(
                self.symbols, forall_statements.elaborate_send(self.expressions, tree, tree.statement, scope)
            )
        return [forall_statements.elaborate_assignment(self.expressions, tree, tree.statement, scope, kind.after)]

    def _elaborate_assignment(
        self, span: Span, target: s.ExprTree, tree: s.ExprTree, scope: Scope, kind: BodyKind
    ) -> ir.Assign:
        ex = self.expressions
        try:
            assigned = assignment_targets.resolve_target(ex, target, scope, kind.after)
        except ElaborationFailed:
            with suppress(ElaborationFailed, NeedsType):  # to report its errors as well
                ex.infer(tree, replace(scope, reads=StateAccesses()))
            raise
        value = ex.check(tree, assigned.type, scope)
        return ir.Assign(assigned.variable.name, assignment_targets.updated_variable_value(assigned, value), span)


def _remote_call_hint(use: Span, *, is_direct: bool) -> str:
    """How a thread can use global state."""
    line = use.source.line(use.line).strip()
    if is_direct and re.match(r"(\w+\s*:\s*)?wait\b", line):
        return "`call` a `procedure` outside of the role that has the condition as a `require`: the request then waits"
    if is_direct or not (line.startswith(use.text) or f"= {use.text}" in line):
        return "declare a `procedure` outside of the role that uses it, and write `call` before its name"
    return f"if it is a procedure, write `call {use.text}`: other steps can then come before and after it"


def scope_after_failure(tree: s.StatementTree, scope: Scope) -> Scope:
    """The scope after a statement with an error, with its names bound to an unknown value."""
    match tree:
        case s.HandledStatement(_, inner):
            return scope_after_failure(inner, scope)
        case s.LetStatement(_, name) | s.ThreadVariable(_, name) | s.RemoteCallStatement(variable=s.Word() as name):
            return scope if name.text in scope.names else bind_as_unknown((name,), scope)
        case s.PickStatement(_, binding, _):
            return bind_as_unknown(tuple(word for word in binding.names if word.text not in scope.names), scope)
        case _:
            return scope
