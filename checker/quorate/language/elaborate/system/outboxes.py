"""Messages that wait for a sync: generates the state and steps of `send … after sync`.

Such a message is queued in the memory of its node, in the field `queued M`. A step of its own syncs the disk and sends
it, and a crash drops it. In a `fifo` network, queues also keep the order of the messages that wait.
"""

from collections.abc import Iterator, Sequence

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate import generated
from quorate.language.elaborate.context import Role, Symbols
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.system.disks import Disks
from quorate.language.elaborate.system.network import BroadcastReceivers, Networking, messages_of
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.source import Risky, Span


class Outbox(Networking):
    """The messages that wait in the nodes of a role. Its queues are a network between the nodes and the real one."""

    def __init__(self, symbols: Symbols, role: Role) -> None:
        super().__init__(symbols)
        self.role = role

    # --- declarations -------------------------------------------------------------------------------

    def enter_waiting_kinds(self, items: Sequence[s.Declaration]) -> None:
        """Find the kinds of messages that can wait in this role. A component comes first, so that it owns the step."""
        for tree in sorted(s.walk(self.role.item), key=lambda tree: -len(tree.span.source.qualifier)):
            if isinstance(tree, s.WaitItem) or (isinstance(tree, s.SendStatement) and tree.after_sync):
                with self.symbols.report.continue_after_failure():
                    self._enter_waiting_kind(tree, items)

    def _enter_waiting_kind(self, tree: s.WaitItem | s.SendStatement, items: Sequence[s.Declaration]) -> None:
        report, role, name = self.symbols.report, self.role, tree.message.text
        if isinstance(tree, s.WaitItem):
            self._check_wait_line(tree, items)
        if name not in self.symbols.messages:
            return  # reported at the `send`
        role.queued.setdefault(name, tree.span)
        if self.symbols.network_of(name).synchronous:
            hint = "write `sync` before the `send`: a message must arrive in its round"
            report.error("Q0431", "a message cannot wait for a sync in a `synchronous` network", tree.span, hint)
        if not any(isinstance(member, s.BufferedItem) for member in role.item.members):
            hint = Risky("list the fields that need a sync in a line such as `buffered log`, or delete `after sync`")
            report.error(
                "Q0431", f"`{name}` waits for a sync, but `{role.name}` has no buffered fields", tree.span, hint
            )

    def _check_wait_line(self, line: s.WaitItem, items: Sequence[s.Declaration]) -> None:
        """Check the line `send M after sync` of a role. It must apply to all that the role sends of this kind."""
        report, word = self.symbols.report, line.message
        if self.symbols.lookup(word) is None:
            self.symbols.fail_unknown_name(word, "message", self.symbols.messages, "Q0208")
        if (first := self.role.waits.setdefault(word.text, line)) is not line:
            self.symbols.report_duplicate(word, first.message.span)
        decl = self.symbols.messages.get(word.text)
        shared = tuple(item for item in items if isinstance(item, s.ActionItem) and item.kind == "procedure")
        if decl is not None and decl.sender is None and (outside := _first_send(shared, word.text)):
            message = f"`{word.text}` is sent by a procedure outside of the role, where it cannot wait for a sync"
            report.error("Q0431", message, line.span, "move the procedure into the role", ("it is sent here", outside))
        if not _first_send(self.role.item, word.text) and word.text not in self.symbols.broken:
            message = f"`{self.role.name}` does not send `{word.text}`"
            report.error("Q0431", message, word.span, "move this line to the role that sends the message")

    def variables(self) -> list[ir.VariableDecl]:
        return [
            ir.VariableDecl(r.name, r.span, r.type, generated.empty_value(r.type, r.span), "queued", self.role.name)
            for r in self._variable_reads()
        ]

    def _waiting_kinds(self) -> list[ir.MessageDecl]:
        return [decl for decl in self.symbols.messages.values() if decl.name in self.role.queued]

    def _variable_reads(self) -> list[ir.Read]:
        reads = [self._queued_variable(decl) for decl in self._waiting_kinds()]
        reads += [
            self._channels_variable(decl, self.role.queued[decl.name])
            for decl in self._waiting_kinds()
            if self._preserves_order(decl)
        ]
        return list({read.name: read for read in reads}.values())

    def _queued_variable(self, decl: ir.MessageDecl) -> ir.Read:
        """For each node, its messages of this kind that wait: a bag if the number of copies matters, else a set."""
        message = t.Message(decl.name)
        type_ = t.Map(self.role.type, t.Bag(message) if self._stores_messages_in_transit(decl) else t.Set(message))
        return ir.Read(type=type_, span=self.role.queued[decl.name], name=f"{self.role.name}.queued {decl.name}")

    def _preserves_order(self, decl: ir.MessageDecl) -> bool:
        return (
            self.network_of(decl).kind == "fifo"
            and self._stores_messages_in_transit(decl)
            and decl.sender == self.role.type
        )

    def _channels_variable(self, decl: ir.MessageDecl, span: Span) -> ir.Read:
        assert decl.receiver is not None
        kinds = tuple(
            m.name
            for m in self._waiting_kinds()
            if self._preserves_order(m) and self._channel_name_suffix(m) == self._channel_name_suffix(decl)
        )
        type_ = t.Map(self.role.type, t.Map(decl.receiver, t.Queue(kinds)))
        return ir.Read(type=type_, span=span, name=f"{self.role.name}.outbox {self._channel_name_suffix(decl)}")

    # --- statements and formulas --------------------------------------------------------------------

    def waiting_messages(self, decl: ir.MessageDecl, node: ir.Expr) -> ir.Expr:
        """The set of the messages of this kind that wait in a node."""
        own = build.at(self._queued_variable(decl), node)
        if isinstance(own.type, t.Set):
            return own
        return ir.BagItems(type=t.Set(t.Message(decl.name)), span=own.span, bag=own)

    def queue_statements(
        self, decl: ir.MessageDecl, node: ir.Expr, message: ir.Construct, each: BroadcastReceivers | None, span: Span
    ) -> list[ir.Statement]:
        """The statements of `send … after sync`."""
        statements: list[ir.Statement] = []
        if self._preserves_order(decl):
            statements.append(self._enqueue(decl, message, each, span))
            message, each = self.copy_with_fresh_names(message, each)
        queued = self._queued_variable(decl)
        own, new = build.at(queued, node), messages_of(message, each, span)
        more = (
            build.set_operation("union", own, new)
            if isinstance(own.type, t.Set)
            else ir.BagWithAll(type=own.type, span=span, bag=own, messages=new)
        )
        return [*statements, ir.Assign(queued.name, build.with_at(queued, node, more), span)]

    def crash_effects(self, node: ir.Expr, span: Span) -> list[ir.Statement]:
        """The statements that drop all messages that wait in a node."""
        return [
            build.assign_at(r, node, generated.empty_value(build.at(r, node).type, span))
            for r in self._variable_reads()
        ]

    # --- steps --------------------------------------------------------------------------------------

    def steps(self) -> Iterator[ir.ActionDecl]:
        """For each kind of messages, the step that syncs the disk and sends one that waits."""
        for decl in self._waiting_kinds():
            span = self.role.queued[decl.name]
            parameters = [ir.Binder("self", self.role.type, None, span)]
            node = build.use(parameters[0])
            body = generated.correct_node_guards(self.symbols, node)
            if self._preserves_order(decl):
                assert decl.receiver is not None
                parameters.append(ir.Binder("to", decl.receiver, None, span))
                domain = self.deliverable_messages(decl, build.use(parameters[1]), span)
            else:
                domain = self.waiting_messages(decl, node)
            parameters.append(ir.Binder("m", t.Message(decl.name), domain, span))
            message = build.use(parameters[-1])
            if self._preserves_order(decl):
                body.append(ir.Require(build.compare(build.sender(decl, message), "==", node), span))
                body += self.removal_statements(decl, message, build.use(parameters[1]), span)
            body += self._remove_waiting_message(decl, node, message, span)
            body += Disks(self.symbols).flush_statements(self.role.files, node)
            fields = (ir.FieldOf(type=read_type(each), span=span, operand=message, field=f) for f, each in decl.layout)
            whole = ir.Construct(type=message.type, span=span, fields=tuple(fields))
            body += Networking(self.symbols).send_statements(decl, whole, None, span)
            name = f"send {decl.name}"
            yield ir.ActionDecl(name, span, "action", self.role.name, tuple(parameters), tuple(body), decl.name)

    def _remove_waiting_message(
        self, decl: ir.MessageDecl, node: ir.Expr, message: ir.Expr, span: Span
    ) -> list[ir.Statement]:
        """Removes one copy of a message. If a set abstracts a bag, another copy may remain."""
        queued = self._queued_variable(decl)
        own = build.at(queued, node)
        if isinstance(own.type, t.Bag):
            return [build.assign_at(queued, node, ir.BagWithout(type=own.type, span=span, bag=own, message=message))]
        less = build.set_operation("minus", own, messages_of(message, None, span))
        if not self.network_of(decl).abstract:
            return [build.assign_at(queued, node, less)]
        another = ir.Binder("another", t.Bool(), None, span)
        left = ir.If(type=own.type, span=span, condition=build.use(another), then=own, otherwise=less)
        return [ir.Pick(another, None, span), build.assign_at(queued, node, left)]


def _first_send(part: s.Tree | tuple[s.Tree, ...], kind: str) -> Span | None:
    return next((x.span for x in s.walk(part) if isinstance(x, s.SendStatement) and x.message.text == kind), None)
