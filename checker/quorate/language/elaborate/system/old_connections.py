"""Connections that outlive a crash at a `sync` in a `breaking` network: generates their state and their end.

While a node waits in a `sync`, others can receive what it has sent before, and answer. But the start of the step and
the crash are one action. So this crash can keep the queues from the node, which then does nothing until they break in a
step of its own. The other nodes see the same as if it had waited in the `sync` until then.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate import generated
from quorate.language.elaborate.context import Role, Symbols
from quorate.language.elaborate.system.network import Networking
from quorate.language.ir import build
from quorate.language.traverse import subterms
from quorate.source import Span
from quorate.support.frozen import frozen

BREAK_CONNECTIONS = "break connections"
"""The name of the step."""

KEEPS_CONNECTIONS = "keeps_connections"
"""The name of the choice in the crash."""

OLD_CONNECTIONS = "old connections"
"""The name of the field that is true between the two."""


@frozen
class OldConnections:
    """The connections of the nodes of one role. Proofs have no queues, so there the step changes nothing."""

    symbols: Symbols
    role: Role

    @property
    def _span(self) -> Span:
        return self.role.item.name.span

    def are_used(self, statements: Iterable[ir.Statement]) -> bool:
        """Whether one of the statements sends a message that a crash of its sender loses."""
        networking = Networking(self.symbols)
        if not networking.network.breaking:
            return False
        assignments = [each for each in statements if isinstance(each, ir.Assign)]
        if networking.network.abstract:
            own = (d for d in self.symbols.messages.values() if d.sender == self.role.type)
            sets = {networking.sent(decl, self._span).name for decl in own if decl.name in self.symbols.handled}
            return any(each.variable in sets for each in assignments)
        names = {queues.name for queues, _ in self._queues()}
        values = (each.value for each in assignments if each.variable in names)
        return any(isinstance(part, ir.Enqueue) for value in values for part in subterms(value))

    def variables(self, actions: Iterable[ir.ActionDecl]) -> Iterator[ir.VariableDecl]:
        """Whether each node has old connections, and what it has sent on restart, which waits for new ones."""
        if self._queues() and any((a.role, a.name) == (self.role.name, BREAK_CONNECTIONS) for a in actions):
            flag = self._has_old
            yield ir.VariableDecl(flag.name, flag.span, flag.type, self._blank(flag), "fault", self.role.name)
            for _, waiting in self._queues():
                yield ir.VariableDecl(waiting.name, waiting.span, waiting.type, self._blank(waiting), "queued")

    def kept_in(self, crash: ir.ActionDecl) -> ir.ActionDecl:
        """The crash or stop, with the choice to keep the queues from the node."""
        if not self._queues():
            return crash
        node, span = build.use(crash.parameters[0]), self._span
        saved: list[ir.Statement] = []
        filled: list[ir.Expr] = []
        restored = [build.assign_at(self._has_old, node, build.truth(True, span))]
        for queues, waiting in self._queues():
            own = build.at(queues, node)
            before = self.symbols.fresh("queues", own.type, span)
            saved.append(ir.Let(before, own, span))
            filled.append(build.compare(build.use(before), "!=", self._blank(own)))
            restored += [build.assign_at(waiting, node, own), build.assign_at(queues, node, build.use(before))]
        keeps = self.symbols.fresh(KEEPS_CONNECTIONS, t.Bool(), span)
        choice = ir.Pick(keeps, build.any_of([build.not_(build.use(keeps)), *filled]), span)
        kept = ir.Choice(((build.use(keeps), tuple(restored)),), (), span)
        return replace(crash, body=(*saved, *crash.body, choice, kept))

    def after_break(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The action with the guard that its node has no old connections, if it is a step of such a node."""
        if action.role != self.role.name or action.kind in ("lie", "partition", "heal") or not self._queues():
            return action
        guard = ir.Require(build.not_(build.at(self._has_old, build.use(action.parameters[0]))), self._span)
        return replace(action, body=(guard, *action.body))

    def step(self) -> ir.ActionDecl:
        """The step in which the old connections of a node break. It is the rest of a crash, so it is fair."""
        span = self._span
        parameter = self.symbols.fresh("self", self.role.type, span)
        node = build.use(parameter)
        body: list[ir.Statement] = []
        if self._queues():
            body.append(ir.Require(build.at(self._has_old, node), span))
            body.append(build.assign_at(self._has_old, node, build.truth(False, span)))
        body += Networking(self.symbols).crash_effects(node, span)
        for queues, waiting in self._queues():
            own = build.at(waiting, node)
            body += [build.assign_at(queues, node, own), build.assign_at(waiting, node, self._blank(own))]
        fair = ir.Fairness("weak", None, span)
        return ir.ActionDecl(
            BREAK_CONNECTIONS, span, "action", self.role.name, (parameter,), tuple(body), fairness=fair
        )

    @property
    def _has_old(self) -> ir.Read:
        name = f"{self.role.name}.{OLD_CONNECTIONS}"
        return ir.Read(type=t.Map(self.role.type, t.Bool()), span=self._span, name=name)

    def _queues(self) -> list[tuple[ir.Read, ir.Read]]:
        """For each type of receivers, the queues to them, and the messages that wait for new connections."""
        found = Networking(self.symbols).breakable_from(self.role.type, self._span).items()
        return [(queues, replace(queues, name=f"unsent {self.role.name} {t.show(to)}")) for to, queues in found]

    def _blank(self, like: ir.Expr) -> ir.Expr:
        return generated.blank(self.symbols, like.type, self._span)
