"""Elaboration of `sent M(…)` in formulas and `send M(…)` in steps.

The module `network` translates them to operations on the state of the network.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Literal, NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, Procedure, Scope, Symbols, TypeName
from quorate.language.elaborate.formulas import binders
from quorate.language.elaborate.formulas.arguments import Arguments, LeftOut
from quorate.language.elaborate.formulas.coercions import lift_to_type, read_type
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.tested_options import scope_assuming
from quorate.language.elaborate.system.network import BroadcastReceivers, Networking
from quorate.language.elaborate.system.outboxes import Outbox
from quorate.language.elaborate.system.rounds import Rounds
from quorate.language.ir import build
from quorate.language.passes.transit_reads import reads_noticing_repeated_lies
from quorate.language.syntax import tree as s
from quorate.language.syntax.idioms import unused_names
from quorate.language.traverse import walk_with_callees, with_fresh_uids
from quorate.source import Risky, Span, replacing

_USES = {
    "copies": ("counts", "write `copies(flying M)`, `copies(flying M(x, _) to n)`, or `copies(m)` for a message `m`"),
    "ahead": ("compares two", "write `ahead(flying M to n, flying N)`, or `ahead(a, b)` for messages `a` and `b`"),
    "positions": ("finds", "write `positions(flying M(x, _) to n)`, or `positions(m)` for a message `m`"),
}


def resolve_message(ex: Expressions, word: s.Word) -> ir.MessageDecl:
    """The declaration of the messages of this name."""
    symbol = ex.symbols.resolve(word)
    match symbol:
        case ir.MessageDecl():
            return symbol
        case None:
            hint = f"declare it: `message {word.text}(…)`"
            if word.text in ("crash", "recover", "recovery", "reboot"):
                hint += ", or write `on restart` for what a node does after a crash"
            elif word.text in ("disconnect", "disconnected", "close", "closed", "connection_lost"):
                hint += (
                    ". To react to a broken connection, give the sender `fault link`, and write an action outside of "
                    "the roles with `require not sender.reaches(receiver)`"
                )
            ex.symbols.fail_unknown_name(word, "message", ex.symbols.messages, "Q0208", hint)
        case _:
            note = ("it is declared here", symbol.span)
            ex.report.error("Q0208", f"`{word.text}` is not a message", word.span, None, note)


def _resolve_in_formula(ex: Expressions, word: s.Word) -> ir.MessageDecl:
    """Like `resolve_message`, but the name of a called procedure stands for its late requests."""
    symbols = ex.symbols
    if isinstance(symbols.names.get(word.text), ir.MessageDecl | BrokenName):
        return resolve_message(ex, word)
    kinds = [kind for kind in symbols.late_kinds.values() if kind.has_name(word)]
    kinds = [kind for kind in kinds if kind.procedure.span.source.qualifier == word.span.source.qualifier] or kinds
    if len(kinds) == 1:
        role = kinds[0].procedure.role
        symbols.uses.record(s.Word(word.span, word.text.rpartition(".")[2]), owner=role.name if role else "")
        return kinds[0].message
    if kinds:
        names = [*dict.fromkeys(f"`{kind.procedure.qualified}`" for kind in kinds)]
        hint = f"write {' or '.join(names)}" if len(names) > 1 else "give each calling role a procedure of its own"
        ex.report.error("Q0422", f"`{word.text}` has several kinds of late requests", word.span, hint)
    known = (symbols.names.get(word.text), *(role.members.get(word.text) for role in symbols.roles.values()))
    if any(isinstance(each, Procedure) for each in known) and not symbols.broken:
        hint = "only a procedure that assigns, sends or asserts has them, and only if a `call` of it can time out"
        ex.report.error("Q0422", f"`{word.text}` has no late requests", word.span, hint)
    return resolve_message(ex, word)


# --- in formulas ------------------------------------------------------------------------------------


def message_set(ex: Expressions, span: Span, word: s.Word, scope: Scope, flying: bool) -> ir.Expr:
    """The set of all messages of a kind sent so far, or of those in transit."""
    decl, networking = _resolve_in_formula(ex, word), Networking(ex.symbols)
    _record_message_access(ex, decl, span, scope, flying)
    if not flying:
        return replace(networking.sent_variable(decl, span), origin=ir.Origin.SENT)
    if Rounds(ex.symbols).is_synchronous:
        return networking.in_transit_set(decl, span)
    bag = networking.in_transit_with_fields(decl, (None,) * len(decl.layout), span)
    return ir.BagItems(bag, type=t.Set(t.Message(decl.name)), span=span)


def _record_message_access(ex: Expressions, decl: ir.MessageDecl, span: Span, scope: Scope, flying: bool) -> None:
    """Record that a formula reads the messages of a kind. Reports if it needs those in transit, which are not known."""
    scope.reads.record_access("flying" if flying else "sent", span)
    scope.reads.record_access("state", span)
    if not flying and decl.name in ex.symbols.late_kinds:
        scope.reads.record_access("internal", span)
    network = ex.symbols.network_of(decl.name)
    if flying and network.kind == "set" and not network.abstract:
        if network.span is None:  # the `network` line is wrong or missing, which has its own error
            raise ElaborationFailed
        message = "a `duplicating` network does not know which messages are in transit"
        hint = f"write `sent {decl.name}`: each message that was sent can still arrive"
        ex.report.error("Q0422", message, span, hint)
    if flying and decl.name not in ex.symbols.handled:
        hint = f"handle it in a role: `on {decl.name}`"
        ex.report.error("Q0422", f"`{decl.name}` is never in transit, because no role handles it", span, hint)


def elaborate_copies(ex: Expressions, tree: s.Apply, scope: Scope) -> ir.Expr:
    """`copies(flying M(a, _) to n)` and `copies(m)`: the number of such messages in transit."""
    return ir.QueueLength(_elaborate_transit_argument(ex, tree, tree.arguments, scope), type=t.Int(), span=tree.span)


def elaborate_ahead(ex: Expressions, tree: s.Apply, scope: Scope) -> ir.Expr:
    """`ahead(m, n)`, also with patterns: whether a queue has the first message before the second."""
    first, second = (
        _elaborate_queue_argument(ex, tree, each, scope) for each in (tree.arguments[:1], tree.arguments[1:])
    )
    if first.store != second.store and not ex.symbols.network_of(first.kind).abstract:
        message = f"`{first.kind}` and `{second.kind}` are never in the same queue"
        ex.report.error("Q0422", message, tree.span, "compare messages with the same `from`, `to` and `network`")
    return ir.Ahead(first, second, type=t.Bool(), span=tree.span)


def elaborate_positions(ex: Expressions, tree: s.Apply, scope: Scope) -> ir.Expr:
    """`positions(m)`, also with a pattern: the positions among the messages of this kind in a queue."""
    return ir.Positions(_elaborate_queue_argument(ex, tree, tree.arguments, scope), type=t.Set(t.Int()), span=tree.span)


def _elaborate_queue_argument(
    ex: Expressions, call: s.Apply, given: Sequence[s.ExprTree], scope: Scope
) -> ir.InTransit:
    found = _elaborate_transit_argument(ex, call, given, scope)
    if (network := ex.symbols.network_of(found.kind)).kind != "fifo" and not network.abstract:
        message = f"`{call.name.text}` needs queues, but the network can reorder `{found.kind}`"
        ex.report.error("Q0422", message, call.span, "declare `network fifo`, or use `flying` and `copies`")
    return found


def _elaborate_transit_argument(
    ex: Expressions, call: s.Apply, given: Sequence[s.ExprTree], scope: Scope
) -> ir.InTransit:
    """The messages in transit that one argument of a call stands for."""
    fields: tuple[ir.Expr | None, ...]
    match given:
        case (s.Sent(flying=True) as pattern,):
            decl = _resolve_in_formula(ex, pattern.message)
            fields = _elaborate_pattern(ex, decl, pattern, scope)
        case (s.SentDomain(_, word, True),):
            decl = _resolve_in_formula(ex, word)
            fields = (None,) * len(decl.layout)
        case (argument,) if isinstance((one := ex.infer_without_context(argument, scope)).type, t.Message):
            decl = ex.symbols.messages[one.type.name]
            fields = tuple(
                ir.FieldOf(with_fresh_uids(one), f, type=read_type(of), span=one.span) for f, of in decl.layout
            )
        case _:
            purpose, hint = _USES[call.name.text]
            ex.report.error("Q0422", f"`{call.name.text}` {purpose} messages in transit", call.span, hint)
    _record_message_access(ex, decl, call.span, scope, flying=True)
    return Networking(ex.symbols).in_transit_with_fields(decl, fields, call.span)


def report_misplaced_transit_reads(symbols: Symbols, spec: ir.Spec) -> None:
    """Report faults and ghost updates that read a bag or the queues, and steps for which a search has too few lies."""
    faults = [action.body for action in spec.actions if action.kind in ("crash", "stop", "partition")]
    for what, parts in (("a fault", faults), ("a ghost update", [action.ghost_updates for action in spec.actions])):
        for span in dict.fromkeys(
            part.span for part in walk_with_callees(spec, parts) if isinstance(part, ir.InTransit)
        ):
            hint = "use it in a property, or in an action outside of roles"
            symbols.report.add("Q0422", f"{what} cannot depend on the messages in transit", span, hint)
    for kind, fault in {a.message: a.span for a in spec.actions if a.kind == "lie" and a.message}.items():
        for span in dict.fromkeys(peek.span for peek in reads_noticing_repeated_lies(spec, kind)):
            message = f"this step may depend on a second equal lie `{kind}` in transit, which is never explored"
            hint = f"use `sent {kind}`; in a `reordering` network, a step can also require that one is `flying`"
            symbols.report.add("Q0422", message, span, hint, ("Byzantine nodes are declared here", fault))


def elaborate_sent(ex: Expressions, tree: s.Sent, scope: Scope) -> ir.Expr:
    """The condition that a message that matches the pattern was sent."""
    decl = _resolve_in_formula(ex, tree.message)
    messages = message_set(ex, tree.message.span, tree.message, scope, tree.flying)
    fields = _elaborate_pattern(ex, decl, tree, scope)
    if isinstance(messages, ir.BagItems):
        return _some_message_matches_formula(ex, decl, messages, fields, tree.span)
    return ir.SentMatch(type=t.Bool(), span=tree.span, messages=messages, fields=fields)


def _elaborate_pattern(ex: Expressions, decl: ir.MessageDecl, tree: s.Sent, scope: Scope) -> tuple[ir.Expr | None, ...]:
    """The value that a pattern requires for each field of the message, or None."""
    fields = None
    if tree.arguments is not None:
        fields = _field_arguments(ex, decl, tree.arguments, scope, tree.span, is_pattern=True)
    ends: tuple[tuple[s.ExprTree | None, t.Type | None, Side], ...] = (
        (tree.sender, decl.sender, "from"),
        (tree.receiver, decl.receiver, "to"),
    )
    for end_tree, type_, end in ends:
        if end_tree is not None and type_ is None:
            _fail_undeclared_endpoint(ex, decl, end, end_tree.span)
    given: list[s.ExprTree | None] = [*(fields or (None,) * len(decl.fields))]
    given += [end_tree for end_tree, type_, _ in ends if type_ is not None]
    constrained = [(a, type_) for a, (_, type_) in zip(given, decl.layout, strict=True) if a and _requires_value(a)]
    values = iter(ex.check_each(constrained, scope))
    return tuple(next(values) if _requires_value(a) else None for a in given)


def elaborate_queued(ex: Expressions, span: Span, node: ir.Expr, arguments: tuple[s.ExprTree, ...]) -> ir.Expr:
    """`n.queued(M)`: the set of the messages of a kind that wait for a sync in a node."""
    role = ex.symbols.role_of(node.type)
    assert role is not None
    match arguments:
        case (s.Name(place, text),):
            decl = resolve_message(ex, s.Word(place, text))
        case _:
            ex.report.error("Q0431", "`queued` takes one kind of message", span, "write its name: `n.queued(Ack)`")
    if decl.name not in role.queued:
        hint = f"add `after sync` to a `send {decl.name}` of this role, or write `sent {decl.name}`"
        ex.report.error("Q0431", f"`{decl.name}` never waits for a sync in a `{role.name}`", span, hint)
    return replace(Outbox(ex.symbols, role).waiting_messages(decl, node), span=span)


def _some_message_matches_formula(
    ex: Expressions, decl: ir.MessageDecl, messages: ir.Expr, fields: tuple[ir.Expr | None, ...], span: Span
) -> ir.Expr:
    """The condition that one of the messages has these fields. They are evaluated even if there is no message."""
    partial = [
        build.evaluate_then_true(with_fresh_uids(value)) for value in fields if value and not ex.symbols.is_total(value)
    ]
    one = ir.Binder("message", t.Message(decl.name), messages, span)
    tests = [
        build.compare(ir.FieldOf(type=read_type(type_), span=span, operand=build.use(one), field=name), "==", value)
        for (name, type_), value in zip(decl.layout, fields, strict=True)
        if value is not None
    ]
    found = build.quantified("exists", [one], build.all_of(tests) if tests else build.boolean(True, span))
    return build.all_of([*partial, found])


def _requires_value(pattern: s.ExprTree | None) -> bool:
    """Whether a part of the pattern requires a value."""
    return pattern is not None and not isinstance(pattern, s.Wildcard)


# --- in steps ---------------------------------------------------------------------------------------


def elaborate_send(ex: Expressions, tree: s.SendStatement, scope: Scope) -> list[ir.Statement]:
    """The statements that send a message, or one to each receiver."""
    decl = resolve_message(ex, tree.message)
    inner, each = scope, None
    if tree.each is not None:
        what = "`to each` binds only one name, the receiver"
        binder, inner = binders.bind_one(ex, tree.each, scope, what)
        each = BroadcastReceivers(binder, ex.check_optional_boolean(tree.where, inner))
        inner = scope_assuming(inner, tree.where)
    given = _field_arguments(ex, decl, tree.arguments, inner, tree.span)

    def field_value(position: int) -> ir.Expr:
        (name, type_), argument = decl.fields[position], given[position]
        if not isinstance(argument, LeftOut):
            return ex.check(argument, type_, inner)
        return default_value(ex, decl, name)

    values, ends = ex.report.run_both(
        lambda: ex.report.run_for_each(field_value, range(len(given))),
        lambda: _elaborate_endpoints(ex, tree, decl, scope, inner, each),
    )
    message = ir.Construct(type=t.Message(decl.name), span=tree.span, fields=(*values, *ends))
    role = scope.role
    if role is None and tree.after_sync:
        hint = "move this step into the role of the node that has the disk"
        ex.report.error("Q0431", "`after sync` is not allowed outside of roles", tree.span, hint)
    networking = Networking(ex.symbols)
    if role is None or decl.name not in role.queued or not (tree.after_sync or decl.name in role.waits):
        return networking.send_statements(decl, message, each, tree.span)
    later = Outbox(ex.symbols, role).queue_statements(decl, scope.node, message, each, tree.span)
    if tree.after_sync or (where := role.waits[decl.name].where) is None:
        return later
    waits = ex.check_boolean(where, replace(scope, names={"self": scope.names["self"]}))
    now = networking.send_statements(decl, *networking.copy_with_fresh_names(message, each), tree.span)
    return [ir.Choice(((waits, tuple(later)),), tuple(now), tree.span)]


def default_value(ex: Expressions, decl: ir.MessageDecl, field: str) -> ir.Expr:
    """The value that a field gets if a `send` leaves it out."""
    scope = Scope()
    value = ex.check(ex.symbols.message_defaults[decl.name][field], dict(decl.fields)[field], scope)
    if (state := scope.reads.state) is not None:
        hint = f"use a constant value, or delete the default and give `{field}` in each `send`"
        ex.report.error("Q0409", "a default cannot depend on the state", state.at, hint, *state.notes)
    return value


def evaluate_messages_once(symbols: Symbols, statements: list[ir.Statement]) -> list[ir.Statement]:
    """The statements of one `send`, changed so that `sent` gets the same messages as the network.

    They differ if the messages depend on those in transit, which the first statement changes.
    """
    match statements:
        case [ir.Assign(transit) as put, ir.Send(_, ir.Binary(left=ir.Read() as sent), span, messages=new)]:
            if transit in symbols.names_read(new):
                name = ir.Binder("messages", new.type, None, span)
                return [ir.Let(name, new, span), put, build.send(sent, build.use(name), span)]
        case _:
            pass
    return statements


def _elaborate_endpoints(
    ex: Expressions,
    tree: s.SendStatement,
    decl: ir.MessageDecl,
    scope: Scope,
    inner: Scope,
    each: BroadcastReceivers | None,
) -> list[ir.Expr]:
    ends: list[ir.Expr] = []
    if decl.sender is not None:
        ends.append(_elaborate_sender(ex, tree, decl, decl.sender, scope))
    elif tree.sender is not None:
        _fail_undeclared_endpoint(ex, decl, "from", tree.sender.span)
    if decl.receiver is not None:
        ends.append(_elaborate_receiver(ex, tree, decl, decl.receiver, inner, each))
    elif tree.receiver is not None or tree.each is not None:
        _fail_undeclared_endpoint(ex, decl, "to", (tree.receiver or tree.each or tree).span)
    return ends


def _elaborate_receiver(
    ex: Expressions,
    tree: s.SendStatement,
    decl: ir.MessageDecl,
    type_: t.Type,
    scope: Scope,
    each: BroadcastReceivers | None,
) -> ir.Expr:
    if each is not None:
        binder = binders.binder_use(each.binder, each.binder.span)
        receiver = lift_to_type(binder, type_)
        return (
            receiver
            if receiver is not None
            else ex.fail_type_mismatch(binder, t.show(type_), None, _declared_here_note(decl))
        )
    if tree.receiver is not None:
        if _is_type(ex, tree.receiver, scope):
            span = tree.receiver.span
            text = f"each {next(unused_names(span.source))} in {t.show(type_)}"
            message = f"`{span.text}` is a type, not a receiver"
            ex.report.add("Q0209", message, span, f"write `to {text}`", fixes=replacing(span, text, safe=False))
            raise ElaborationFailed
        return ex.check(tree.receiver, type_, scope)
    hint = f"add `to …`, or `to each p in {t.show(type_)}`"
    ex.report.error("Q0410", f"`{decl.name}` needs a receiver", tree.span, hint, _declared_here_note(decl))


def _is_type(ex: Expressions, tree: s.ExprTree, scope: Scope) -> bool:
    if not isinstance(tree, s.Name) or not isinstance(named := ex.symbols.names.get(tree.text), TypeName):
        return False
    if named.single:
        return False
    return tree.text not in scope.names and (scope.role is None or ex.symbols.lookup_member(tree, scope.role) is None)


def _elaborate_sender(
    ex: Expressions, tree: s.SendStatement, decl: ir.MessageDecl, type_: t.Type, scope: Scope
) -> ir.Expr:
    if scope.role is None:
        if tree.sender is not None:
            scope.reads.record_access("nodes", tree.sender.span)  # roles must not call such a procedure
            return ex.check(tree.sender, type_, scope)
        ex.report.error(
            "Q0410",
            f"`{decl.name}` needs a sender",
            tree.span,
            "add `from …`: this step is not in a role",
            _declared_here_note(decl),
        )
    if scope.role.type != type_:
        message = f"`{scope.role.name}` cannot send `{decl.name}`: the sender must be a `{t.show(type_)}`"
        ex.report.error("Q0410", message, tree.span, f"send it in `role {t.show(type_)}`", _declared_here_note(decl))
    if tree.sender is not None:
        sender = ex.check(tree.sender, type_, scope)
        if not (isinstance(sender, ir.Local) and sender.name == "self"):
            ex.report.error(
                "Q0410", "a node cannot send messages for another node", tree.sender.span, Risky("delete `from …`")
            )
    return replace(scope.node, span=tree.span)


Side = Literal["from", "to"]


def _fail_undeclared_endpoint(ex: Expressions, decl: ir.MessageDecl, end: Side, span: Span) -> NoReturn:
    """Report a sender or receiver in a message that is declared without one."""
    who = "sender" if end == "from" else "receiver"
    hint = f"declare one: `message {decl.name} {end} R`, where `R` is a sort"
    ex.report.error("Q0410", f"`{decl.name}` has no {who}", span, hint, _declared_here_note(decl))


def _field_arguments(
    ex: Expressions,
    decl: ir.MessageDecl,
    given: Sequence[s.ExprTree],
    scope: Scope,
    span: Span,
    *,
    is_pattern: bool = False,
) -> tuple[s.ExprTree, ...]:
    """The argument for each field of a message."""
    for end in (each for each in given if isinstance(each, s.Labelled) and each.label.text in ("from", "to")):
        message = f"`{decl.name}` gets `{end.label.text}` twice"  # the parser has moved the first one
        ex.report.error("Q0303", message, end.span, Risky("delete one of the two"))
    notes, optional = (_declared_here_note(decl),), ex.symbols.message_defaults[decl.name]
    return Arguments(ex, decl.name, given, span, scope, notes, optional, is_pattern).match_to_fields(decl.fields)


def _declared_here_note(decl: ir.MessageDecl) -> tuple[str, Span]:
    return (f"`{decl.name}` is declared here", decl.span)
