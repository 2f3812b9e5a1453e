"""Crashes within a step: generates one action for each `sync` at which a node can crash or stop.

The action runs the statements of the step up to the `sync`, and then those of the crash. It has the ghost updates of
the crash, and not those of the step, which does not finish.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice

from quorate.language import ir
from quorate.language.elaborate.context import Role, Symbols
from quorate.language.elaborate.system.old_connections import OldConnections
from quorate.language.elaborate.system.rounds import Rounds
from quorate.language.ir import build
from quorate.language.traverse import Body, body_with_fresh_uids, statements
from quorate.source import Span
from quorate.support.frozen import frozen

MAX_SYNCS = 32  # in one step; procedures that call each other can multiply them

type CrashPoint = tuple[ir.ActionDecl, Body, ir.ActionDecl, str, Span]
"""A step with its statements before a fault, that fault, and the name and position of this point."""


@frozen
class Interruptions:
    """Generates the crashes within the steps of a role."""

    symbols: Symbols
    role: Role

    def add_crashes_within_steps(
        self, actions: Sequence[ir.ActionDecl], written: Iterable[CrashPoint]
    ) -> list[ir.ActionDecl]:
        """The actions, followed by the crashes at the syncs of the role, and at the points that are `written`."""
        connections, found = OldConnections(self.symbols, self.role), list(actions)
        for step, start, fault, where, span in (*self._crash_points(actions), *written):
            if connections.crash_breaks_queues:
                connections.check_restart(self.statements_with_callees(fault.body))
            action = self._interrupted_action(step, start, connections.with_choice_to_keep_queues(fault), where, span)
            is_whole = any(each.qualified == step.qualified for each in actions)  # not if all of its paths crash
            found.append(action if is_whole else replace(action, within=None))
        if connections.crash_breaks_queues and len(found) > len(actions):
            return [*map(connections.with_no_old_connections_guard, found), connections.break_connections_step()]
        return found

    def _crash_points(self, actions: Sequence[ir.ActionDecl]) -> Iterator[CrashPoint]:
        own = [action for action in actions if action.role == self.role.name and self.role.syncs]
        faults = [action for action in own if action.kind in ("crash", "stop")]
        for step in (action for action in own if action.kind in ("action", "timeout", "on")):
            starts = list(islice(self._prefixes_before_syncs(step.body), MAX_SYNCS + 1))
            if len(starts) > MAX_SYNCS:
                message = f"`{step.qualified}` has more than {MAX_SYNCS} syncs"
                self.symbols.report.add("Q0430", message, step.span, "split it into several steps")
                continue
            for number, (start, span) in enumerate(starts, start=1):
                has_others = len(starts) > 1 or step.process_step is not None  # that of a thread can end in `crash`
                where = f"in {step.message or step.name}" + f" at sync {number}" * has_others
                yield from ((step, start, fault, where, span) for fault in faults)

    def statements_with_callees(self, body: Iterable[ir.Statement]) -> Iterator[ir.Statement]:
        """The statements of a body, and of the procedures that it calls."""
        todo, seen = [body], set(self.role.syncs)
        while todo:
            for statement in statements(todo.pop()):
                yield statement
                if isinstance(statement, ir.Invoke) and statement.procedure not in seen:
                    seen.add(statement.procedure)
                    todo.append(self.symbols.procedure(statement.procedure).body)

    def is_sync(self, statement: ir.Statement) -> bool:
        return isinstance(statement, ir.Invoke) and statement.procedure in self.role.syncs

    def _prefixes_before_syncs(self, body: Body) -> Iterator[tuple[Body, Span]]:
        """For each `sync` of a body, the statements that lead to it, and its position."""
        for i, statement in enumerate(body):
            if self.is_sync(statement):
                yield body[:i], statement.span
            elif any(map(self.is_sync, self.statements_with_callees([statement]))):
                for entry, inner in self.nested_bodies(statement):
                    yield from (
                        ((*body[:i], *entry, *start), span) for start, span in self._prefixes_before_syncs(inner)
                    )

    def nested_bodies(self, statement: ir.Statement) -> Iterator[tuple[Body, Body]]:
        """The bodies in an `if` or a call, each with the statements that enter it."""
        if isinstance(statement, ir.Invoke):
            called = self.symbols.procedure(statement.procedure)
            pairs = zip(called.parameters, statement.arguments, strict=True)
            yield tuple(ir.Let(parameter, value, statement.span) for parameter, value in pairs), called.body
        elif isinstance(statement, ir.Choice):
            skipped: list[ir.Require] = []
            for condition, inner in statement.branches:
                yield (*skipped, ir.Require(condition, condition.span, (statement.span, len(skipped)))), inner
                skipped.append(ir.Require(build.not_(condition), condition.span))
            last = (replace(guard, enters=(statement.span, len(skipped))) for guard in skipped[-1:])
            yield (*skipped[:-1], *last), statement.otherwise

    def _interrupted_action(
        self, step: ir.ActionDecl, start: Body, fault: ir.ActionDecl, where: str, span: Span
    ) -> ir.ActionDecl:
        node = step.parameters[0]
        _, moved = Rounds(self.symbols).move_guard_and_effect(self.role, build.use(node) if step.kind != "on" else None)
        uids: dict[int, int] = {}
        choices = body_with_fresh_uids([ir.Pick(binder, None, span) for binder in step.parameters], uids)
        uids[fault.parameters[0].uid] = uids[node.uid]
        return replace(
            fault,
            name=f"{fault.name} {where}",
            span=span,
            parameters=tuple(choice.binder for choice in choices if isinstance(choice, ir.Pick)),
            body=body_with_fresh_uids((*start, *moved, *fault.body), uids),
            ghost_updates=body_with_fresh_uids(fault.ghost_updates, uids),
            message=step.message,
            interrupts=step.kind,
            within=step.qualified,
            process_step=step.process_step,
        )
