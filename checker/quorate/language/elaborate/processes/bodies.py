"""Elaboration of statements with control flow into a graph. All other statements are left to `BodyElaborator`.

A procedure with pauses or a result is elaborated once by itself, for its errors, and again at each use.
So no typed code has to be copied, and each use has its own pauses and names.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import ElaborationFailed, Procedure, Scope
from quorate.language.elaborate.formulas.binders import binder_use, check_unshadowed
from quorate.language.elaborate.formulas.tested_options import scope_after_statement, scope_assuming
from quorate.language.elaborate.processes.callees import resolve_callee
from quorate.language.elaborate.processes.graph import Block, Failure, Fork, Place, Request, Unfolding
from quorate.language.elaborate.processes.heads import PauseKey
from quorate.language.elaborate.processes.loops import elaborate_elements
from quorate.language.elaborate.processes.pauses import first_pause, used_procedure
from quorate.language.elaborate.statements import BodyElaborator, BodyKind, BodyProgress, scope_after_failure
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import Body, body_with_fresh_uids
from quorate.source import Risky, Span
from quorate.support.frozen import frozen

MAX_INLINED = 5_000  # uses of procedures in one file; procedures that use each other can multiply them

_FLOW = (
    s.RemoteCallStatement | s.WaitStatement | s.HandledStatement | s.WhileStatement | s.ForStatement
    | s.ReturnStatement | s.JumpStatement | s.ThreadVariable
)  # fmt: skip


@dataclass
class Catch:
    """The block at which timeouts continue, whether any does, and a `wait` that does not."""

    block: Block
    is_used: bool = False
    endless_wait: Span | None = None


@frozen
class Targets:
    """Where the statements of a body can jump. Without a `catch`, the body is atomic.

    `return` binds `result`, if the procedure has one. `uses` are those of the procedures that lead to this body.
    """

    catch: Catch | None = None
    returning: Block | None = None
    result: ir.Binder | None = None
    breaking: Block | None = None
    continuing: Block | None = None
    retrying: Block | None = None
    uses: PauseKey = ()


class ControlFlow:
    """Elaborates the atomic bodies of one file that have `return`, or use the result of a procedure."""

    def __init__(self, bodies: BodyElaborator) -> None:
        self.bodies, self.symbols = bodies, bodies.symbols
        self._inlined = 0

    def is_flow(self, tree: s.Tree, scope: Scope) -> bool:
        """Whether a statement itself needs a graph."""
        if (used := used_procedure(self.symbols, tree, scope.role)) is not None:
            return used.item.result is not None or first_pause(self.symbols, used) is not None
        return isinstance(tree, _FLOW) or self.is_return(tree, scope)

    def is_return(self, tree: s.Tree, scope: Scope) -> bool:
        """Whether this is `return (…)`, and no procedure has this name."""
        is_named = isinstance(tree, s.CallStatement) and tree.name.text == "return"
        return is_named and not self.bodies.is_declared("return", tree.span, scope)

    def elaborate_atomic(self, trees: Sequence[s.StatementTree], scope: Scope, kind: BodyKind) -> Body:
        """The statements of a part of an action."""
        builder = GraphBuilder(self, start := Block(is_reached=True))
        builder.add_lines(trees, scope, kind, Targets())
        return self.unfold_atomic(start, trees[0].span)

    def elaborate_procedure(self, procedure: Procedure, scope: Scope, kind: BodyKind) -> Body:
        """The statements of a procedure without its result. One with pauses has none, because it is always inlined."""
        item = procedure.item
        if procedure.result is None and not any(self.is_flow(tree, scope) for tree in s.walk(item.body)):
            return self.bodies.elaborate_body(item.body, scope, kind)
        builder = GraphBuilder(self, start := Block(is_reached=True))
        has_pauses = procedure.role is not None and first_pause(self.symbols, procedure) is not None
        result = result_binder(procedure, item.name.span)
        builder.add_procedure_body(procedure, scope, kind, Targets(Catch(Block()) if has_pauses else None), result)
        return () if has_pauses else self.unfold_atomic(start, item.name.span)

    def unfold_atomic(self, start: Block, span: Span) -> Body:
        body = Unfolding(self.symbols.report, span, lambda _end, _bound: ()).unfold(start)
        return body_with_fresh_uids(body or (), {})

    def count_inlined(self, procedure: Procedure, span: Span) -> None:
        procedure.is_inlined = True
        self._inlined += 1
        if self._inlined == MAX_INLINED:
            message = f"procedures with results or pauses are used more than {MAX_INLINED:,} times"
            self.symbols.report.add("Q0417", message, span, "shorten the chain of procedures that use each other")
        if self._inlined >= MAX_INLINED:
            raise ElaborationFailed


class GraphBuilder:
    """Adds statements to the `block` at the end of a graph.

    `declared` has the uids of the names whose type is declared. `parts` has those that belong to a call or a loop.
    """

    def __init__(self, flow: ControlFlow, block: Block) -> None:
        self.flow, self.block = flow, block
        self.bodies, self.symbols = flow.bodies, flow.symbols
        self.ex, self.report = flow.bodies.expressions, flow.symbols.report
        self.declared: set[int] = set()
        self.parts: dict[int, tuple[ir.FieldKind, PauseKey]] = {}

    def jump(self, target: Block | Place | Failure, then: Block | None = None) -> None:
        """End the block, and continue in another one."""
        self.block.exit = target
        if isinstance(target, Block):
            target.is_reached |= self.block.is_reached
        self.block = then or Block()

    def _fork(self, tests: Sequence[ir.Expr], span: Span) -> list[Block]:
        """End the block, and return a new one for each condition and for none of them."""
        blocks = [Block(is_reached=self.block.is_reached) for _ in range(len(tests) + 1)]
        self.block.exit = Fork(tuple(zip(tests, blocks, strict=False)), blocks[-1], span)
        return blocks

    def _leave_if(self, test: ir.Expr, target: Block, span: Span) -> None:
        self.block, then = self._fork([test], span)
        self.jump(target, then)

    def _bind(self, binder: ir.Binder, value: ir.Expr) -> ir.Expr:
        """Give a value to a name with a declared type."""
        self.declared.add(binder.uid)
        self.block.statements.append(ir.Let(binder, value, value.span))
        return binder_use(binder, value.span)

    def _evaluate(self, parameter: ir.Binder, value: ir.Expr) -> ir.Expr:
        """An expression that keeps the present value of an argument."""
        return value if is_fixed(value) else self._bind(replace(parameter, uid=ir.new_uid(), span=value.span), value)

    # --- statements ---------------------------------------------------------------------------------

    def add_lines(self, trees: Sequence[s.StatementTree], scope: Scope, kind: BodyKind, to: Targets) -> None:
        """Add the statements. Those with an error are reported and left out."""
        self.ex.depth += 1
        for tree in trees:
            before = self.block.is_reached
            try:
                scope = self._add_line(tree, scope, kind, to)
            except ElaborationFailed:
                scope, self.report.abandoned = scope_after_failure(tree, scope), True
                self.block = Block(is_reached=before and not isinstance(tree, s.ReturnStatement | s.JumpStatement))
            scope = scope_after_statement(scope, tree)
        self.ex.depth -= 1

    def _add_line(self, tree: s.StatementTree, scope: Scope, kind: BodyKind, to: Targets) -> Scope:
        if isinstance(tree, s.InheritedStatement) and kind.inherited is not None and to.returning is not None:
            self._add_inherited(tree, kind, to)
            return scope
        is_extended = kind.inherited is not None and to.returning is not None
        parts = s.walk(tree)
        if not any(self.flow.is_flow(x, scope) or (is_extended and isinstance(x, s.InheritedStatement)) for x in parts):
            added, scope = self.bodies.elaborate_statement(tree, scope, kind)
            self.block.statements += added
            return scope
        match tree:
            case s.IfStatement():
                return self._add_if(tree, scope, kind, to)
            case s.WhileStatement() | s.ForStatement():
                self._add_loop(tree, scope, kind, to)
            case s.ReturnStatement(span, value):
                self._add_return(span, value, scope, to)
            case s.CallStatement(span, _, arguments) if self.flow.is_return(tree, scope):
                if len(arguments) > 1:
                    self.report.error("Q0475", "`return` has only one value", span, "declare a `record` for them")
                self._add_return(span, next(iter(arguments), None), scope, to)
            case s.JumpStatement():
                self._add_jump(tree, scope, to)
            case s.ExtensionStatement():
                self._add_extension(tree, scope, kind, to)
            case s.HandledStatement(_, inner):
                return self._add_operation(inner, tree, scope, kind, to)
            case s.RemoteCallStatement() | s.WaitStatement() | s.CallStatement() | s.LetStatement():
                return self._add_operation(tree, None, scope, kind, to)
            case _:
                hint = "move it to the first lines of a `process`, or into the role; name a value with `let`"
                self.report.error("Q0475", "`volatile` is not allowed here", tree.span, hint)
        return scope

    def _add_if(self, tree: s.IfStatement, scope: Scope, kind: BodyKind, to: Targets) -> Scope:
        """Add the branches. The lines after them can rely on the conditions of the only one that leads there."""
        tests, scopes, rest = [], [], scope
        for condition, _ in tree.branches:
            tests.append(self._condition(condition, rest))
            scopes.append(scope_assuming(rest, condition))
            rest = scope_assuming(rest, condition, False)
        after, ends, continued = Block(), list[BodyProgress](), list[Scope]()
        bodies = [*(body for _, body in tree.branches), tree.otherwise]
        for block, body, inner in zip(self._fork(tests, tree.span), bodies, [*scopes, rest], strict=True):
            self.block = block
            ends.append(replace(kind.progress))
            self.add_lines(body, inner, replace(kind, progress=ends[-1]), to)
            continued += [inner] * self.block.is_reached
            self.jump(after, after)
        kind.progress.merge(ends)
        return continued[0] if len(continued) == 1 else scope

    def _condition(self, tree: s.ExprTree, scope: Scope) -> ir.Expr:
        """The condition, or any one after an error, so that the block is checked too."""
        with self.report.continue_after_failure():
            return self.ex.check_boolean(tree, scope)
        return build.boolean(True, tree.span)

    def _add_loop(self, tree: s.WhileStatement | s.ForStatement, scope: Scope, kind: BodyKind, to: Targets) -> None:
        line = tree.condition.span if isinstance(tree, s.WhileStatement) else tree.binding.span
        if to.catch is None:
            self._fail_atomic(line, "a loop", scope, to)
        head, after = Block(loop=line), Block()
        if isinstance(tree, s.WhileStatement):
            scope = scope_after_statement(scope, tree)
            test = self._condition(tree.condition, scope)
            self.jump(head, head)
            if not (isinstance(test, ir.Const) and test.value):
                then, self.block = self._fork([test], line)
                self.jump(after, then)
            inside = replace(to, breaking=after, continuing=head)
            self.add_lines(tree.body, scope_assuming(scope, tree.condition), kind, inside)
            self.jump(head, after)
            return
        elements, last = elaborate_elements(self.ex, tree.binding, scope), Block()
        self.parts[elements.rest.uid] = "loop", ()
        self.block.statements.append(elements.start)
        if elements.may_be_empty:
            self._leave_if(elements.is_exhausted, after, line)
        self.jump(head, head)
        head.statements += elements.take
        self.add_lines(tree.body, elements.scope, kind, replace(to, breaking=after, continuing=last))
        self.jump(last, last)
        self._leave_if(elements.is_exhausted, after, line)
        self.jump(head, after)

    def _add_return(self, span: Span, value: s.ExprTree | None, scope: Scope, to: Targets) -> None:
        if to.returning is None:
            hint = "use `if` and `else`, or `require` to disable the whole step"
            if self.bodies.is_declared("return", span, scope):
                hint = "call a procedure with parentheses: `return()`"
            self.report.error("Q0475", "`return` is allowed only in a procedure or a process", span, hint)
        if value is not None and to.result is None:
            hint = "a process has no result; give that of a procedure a type, as in `procedure p(): Bool`"
            self.report.error("Q0475", "this `return` cannot have a value", value.span, hint)
        if to.result is not None:
            if value is None:
                hint = f"write a value of the type `{t.show(to.result.type)}` after it"
                self.report.error("Q0475", "this `return` needs a value", span, hint)
            self._bind(to.result, self.ex.check(value, to.result.type, scope))
        self.jump(to.returning)

    def _add_jump(self, tree: s.JumpStatement, scope: Scope, to: Targets) -> None:
        word, span = tree.word, tree.span
        if word in ("break", "continue"):
            if (target := to.breaking if word == "break" else to.continuing) is None:
                hint = "to leave a procedure or a process, write `return`"
                self.report.error("Q0475", f"`{word}` is allowed only in a `while` or `for`", span, hint)
            return self.jump(target)
        if to.retrying is None or scope.role is None:
            hint = "write a `while` loop" if word == "retry" else f"with `fault {word}`, a node can {word} at any time"
            self.report.error("Q0475", f"`{word}` is allowed only after `on timeout`", span, hint)
        if word == "retry":
            return self.jump(to.retrying)
        faults = scope.role.faults
        if word not in faults and (word == "stop" or "stop" in faults):
            message = f"a `{scope.role.name}` cannot {word}"
            self.report.error("Q0475", message, span, f"add `fault {word}` to the role")
        return self.jump(Failure("stop" if word == "stop" else "crash", span))

    def _fail_atomic(self, span: Span, what: str, scope: Scope, to: Targets, *notes: tuple[str, Span]) -> NoReturn:
        if to.returning is None:
            message, hint = f"an action is atomic, so it cannot have {what}", "write a `process` in a role"
        elif scope.role is None:
            message = f"a procedure outside of roles is atomic, so it cannot have {what}"
            hint = "move it into the role whose `process` uses it"
        else:
            message, hint = "this loop has no `call` or `wait`", "add `wait` to each round"
        if what == "a loop":
            hint += "; within one step, compute with `sum` or `fold`, or assign with `forall n in Node: m[n] := …`"
        self.report.error("Q0470", message, span, hint, *notes)

    # --- procedures ---------------------------------------------------------------------------------

    def add_procedure_body(
        self, procedure: Procedure, scope: Scope, kind: BodyKind, to: Targets, result: ir.Binder | None
    ) -> None:
        """Add the statements of a procedure, whose parameters are in the scope."""
        after = Block()
        self.add_lines(procedure.item.body, scope, kind, Targets(to.catch, after, result, uses=to.uses))
        if result is not None:
            self._check_has_returned(procedure.span, result)
        self.jump(after, after)

    def _check_has_returned(self, span: Span, result: ir.Binder) -> None:
        if self.block.is_reached:
            hint = f"end each path with `return` and a value of the type `{t.show(result.type)}`"
            self.report.error("Q0475", "this procedure can end without a result", span, hint)

    def _add_extension(self, tree: s.ExtensionStatement, scope: Scope, kind: BodyKind, to: Targets) -> None:
        own = self.bodies.extension_scope(tree, scope, kind)
        self.add_lines(tree.body, own, replace(kind, inherited=(tree.inherited, scope)), to)
        has_result = to.result is not None and any(isinstance(line, s.InheritedStatement) for line in tree.body)
        if has_result and to.returning is not None:
            self.jump(to.returning)

    def _add_inherited(self, tree: s.InheritedStatement, kind: BodyKind, to: Targets) -> None:
        """Add the statements of the base. After a `return` in them, the added lines still run."""
        assert kind.inherited is not None
        after = Block()
        self.add_lines(*kind.inherited, replace(kind, inherited=None), replace(to, returning=after))
        if to.result is not None:
            self._check_has_returned(tree.span, to.result)
        self.jump(after, after)

    def add_procedure(
        self, procedure: Procedure, values: Sequence[ir.Expr], result: ir.Binder | None, to: Targets, span: Span
    ) -> None:
        """Add a use of an elaborated procedure, with values that are fixed. They begin with its node, if it has one."""
        assert procedure.decl is not None
        if procedure.result is None and first_pause(self.symbols, procedure) is None:
            self.block.statements.append(ir.Invoke(procedure.qualified, tuple(values), span))
            return
        self.flow.count_inlined(procedure, span)
        is_extended = any(isinstance(line, s.ExtensionStatement) for line in procedure.item.body)
        scope, binders = Scope(role=procedure.role), []
        for parameter, given in zip(procedure.decl.parameters, values, strict=True):
            binders.append(replace(parameter, uid=ir.new_uid()))
            is_node = parameter.name == "self"
            needs_name = not (isinstance(given, ir.Local) and given.name == "self") if is_node else is_extended
            scope = scope.bind(parameter.name, self._bind(binders[-1], given) if needs_name else given, parameter.span)
        kind = BodyKind(parameters=tuple(binders[procedure.role is not None :]))
        self.add_procedure_body(procedure, scope, kind, to, result)

    # --- pauses, and their timeouts -----------------------------------------------------------------

    def _add_operation(
        self,
        tree: s.RemoteCallStatement | s.WaitStatement | s.CallStatement | s.LetStatement,
        handler: s.HandledStatement | None,
        scope: Scope,
        kind: BodyKind,
        to: Targets,
    ) -> Scope:
        """Add a pause or the use of a procedure, with the lines after its `on timeout`."""
        catch = to.catch if handler is None else Catch(Block())
        inside, again = replace(to, catch=catch, uses=(*to.uses, tree.span)), Block()
        if isinstance(tree, s.CallStatement | s.LetStatement):
            result = self._add_use(tree, handler, scope, kind, inside, again, is_atomic=to.catch is None)
        elif to.catch is None or catch is None:
            self._fail_atomic(tree.span, "a `wait`" if isinstance(tree, s.WaitStatement) else "a `call`", scope, to)
        elif isinstance(tree, s.WaitStatement):
            result = self._add_wait(tree, scope, catch, inside.uses, again, has_timeout=handler is not None)
        else:
            result = self._add_remote_call(tree, handler, scope, catch, inside.uses, again)
        if isinstance(tree, s.RemoteCallStatement | s.WaitStatement):
            kind.progress.merge([])
        word = tree.name if isinstance(tree, s.LetStatement) else None
        word = tree.variable if isinstance(tree, s.RemoteCallStatement) else word
        variable = None if word is None else self._bind_result(word, result, handler, scope)
        if handler is not None and catch is not None:
            self.jump(after := Block(), catch.block)
            catch.block.is_reached = again.is_reached
            self._add_handler(handler, variable, scope, kind, replace(to, retrying=again))
            self.jump(after, after)
        if word is None or variable is None:
            return scope
        return self.symbols.bind(word, binder_use(variable, word.span), scope, variable.type)

    def _bind_result(
        self, word: s.Word, result: ir.Binder | None, handler: s.HandledStatement | None, scope: Scope
    ) -> ir.Binder:
        """The name after `let`. With `on timeout none`, it is an option."""
        if result is None:
            hint = "delete the `let`, or give the procedure a result, as in `procedure p(): Bool`"
            self.report.error("Q0304", f"the procedure has no result for `{word.text}`", word.span, hint)
        check_unshadowed(self.ex, word, scope)
        type_ = result.type
        if handler is not None and handler.value == s.Name(word.span, "none") and not isinstance(type_, t.Option):
            type_ = t.Option(type_)
        variable = ir.Binder(word.text, type_, None, word.span)
        self._bind(variable, self.ex.convert_to_type(binder_use(result, word.span), type_))
        return variable

    def _add_handler(
        self, tree: s.HandledStatement, variable: ir.Binder | None, scope: Scope, kind: BodyKind, to: Targets
    ) -> None:
        if tree.value is not None and variable is not None:
            self._bind(variable, self.ex.check(tree.value, variable.type, scope))
            return
        self.add_lines(tree.body, scope, replace(kind, progress=BodyProgress()), to)
        if variable is not None and self.block.is_reached:
            hint = "write a value after `on timeout`, or leave by `retry`, `return`, `break`, `continue` or `crash`"
            self.report.error("Q0475", f"`{variable.name}` has no value after a timeout", variable.span, hint)

    def _add_use(
        self,
        tree: s.CallStatement | s.LetStatement,
        handler: s.HandledStatement | None,
        scope: Scope,
        kind: BodyKind,
        to: Targets,
        again: Block,
        *,
        is_atomic: bool,
    ) -> ir.Binder | None:
        """Add the use of a procedure within the thread or step, and return the name of its result.

        `on timeout` is refused if the procedure only has a `wait` that never times out: it would silently do nothing.
        """
        procedure = used_procedure(self.symbols, tree, scope.role)
        pause = None if procedure is None else first_pause(self.symbols, procedure)
        called = tree.value if isinstance(tree, s.LetStatement) else tree
        if not isinstance(called, s.Apply | s.CallStatement) or (procedure is None and called is not tree):
            self._fail_no_timeout(called)
        invoke = self.bodies.elaborate_call(s.CallStatement(called.span, called.name, called.arguments), scope, kind)
        assert procedure is not None and procedure.decl is not None
        if pause is not None and procedure.role is None:
            raise ElaborationFailed  # reported in the procedure
        if pause is not None and is_atomic:
            self._fail_atomic(tree.span, "a pause", scope, to, (f"`{called.name.text}` pauses here", pause.span))
        if pause is None and handler is not None:
            self._fail_no_timeout(called)
        values = [self._evaluate(*pair) for pair in zip(procedure.decl.parameters, invoke.arguments, strict=True)]
        result = result_binder(procedure, called.span)
        self.jump(again, again)
        self.add_procedure(procedure, values, result, to if pause else Targets(), called.span)
        if handler is not None and to.catch is not None and not to.catch.is_used and to.catch.endless_wait is not None:
            message, note = f"`{called.name.text}` never times out", ("this waits for ever", to.catch.endless_wait)
            self.report.add("Q0475", message, called.span, "write `on timeout` after the `wait` itself", note)
        return result

    def _fail_no_timeout(self, tree: s.Tree) -> NoReturn:
        hint = f"write `call {tree.span.text}` for a remote call, or delete `on timeout`"
        self.report.error("Q0475", f"`{tree.span.text}` has no `call` or `wait` that could time out", tree.span, hint)

    def _add_wait(
        self, tree: s.WaitStatement, scope: Scope, catch: Catch, key: PauseKey, again: Block, *, has_timeout: bool
    ) -> ir.Binder | None:
        until = self.ex.check_optional_boolean(tree.until, scope)
        self.jump(again, again)
        resumed = Block(is_reached=again.is_reached)
        self.jump(Place("wait", resumed, key, catch.block if has_timeout else None, until=until), resumed)
        if not has_timeout:
            catch.endless_wait = catch.endless_wait or tree.span
        return None

    def _add_remote_call(
        self,
        tree: s.RemoteCallStatement,
        handler: s.HandledStatement | None,
        scope: Scope,
        catch: Catch,
        key: PauseKey,
        again: Block,
    ) -> ir.Binder | None:
        """Add the three moments of a call, and return the name of its result."""
        if handler is not None and tree.without_faults:
            hint = Risky("delete one of them")
            self.report.error("Q0475", "a call `without faults` cannot have `on timeout`", tree.span, hint)
        procedure, given = resolve_callee(self.bodies, tree, scope)
        assert procedure.decl is not None
        values = [self._evaluate(*pair) for pair in zip(procedure.decl.parameters, given, strict=True)]
        new = (value for value, old in zip(values, given, strict=True) if value is not old)
        self.parts |= {value.uid: ("argument", key) for value in new if isinstance(value, ir.Local)}
        if (result := result_binder(procedure, tree.span, ir.Origin.RESULT)) is not None:
            self.parts[result.uid] = "result", key
        callee = None if procedure.role is None else values[0]
        request = Request(procedure.qualified, callee, tuple(values[callee is not None :]), not tree.without_faults)
        timeout = catch.block if request.has_faults else None
        catch.is_used |= request.has_faults
        self.jump(again, again)
        served, replied = Block(is_reached=again.is_reached), Block(is_reached=again.is_reached)
        self.jump(Place("call", served, key, timeout, request), served)
        self.add_procedure(procedure, values, result, Targets(), tree.span)
        self.jump(Place("done", replied, key, timeout, request), replied)
        return result


def result_binder(procedure: Procedure, span: Span, origin: ir.Origin | None = None) -> ir.Binder | None:
    """A new name for the result of one use of a procedure, if it has one."""
    return None if procedure.result is None else ir.Binder("result", procedure.result, None, span, origin=origin)


def is_fixed(value: ir.Expr) -> bool:
    """Whether an expression is a literal or a bound name, so that it has the same value in a later step."""
    return (
        is_fixed(value.operand) if isinstance(value, ir.Lift) else isinstance(value, ir.Const | ir.NoneValue | ir.Local)
    )
