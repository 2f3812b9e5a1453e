"""Late requests: those that still take effect after their caller has timed out or crashed.

They are messages of a `lossy, reordering` network of their own. A procedure with effects has one kind of them,
or one for each calling role if links to its node can fail. A generated single role receives those of global procedures.
"""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate import generated
from quorate.language.elaborate.context import LateKind, Procedure, Role, Scope
from quorate.language.elaborate.forall_statements import send_for_all_choices
from quorate.language.elaborate.formulas.binders import bind_value_parameters, binder_use, self_binder
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.processes.bodies import ControlFlow, GraphBuilder, Targets, result_binder
from quorate.language.elaborate.processes.callees import byzantine_fault, has_effects, possible_callees
from quorate.language.elaborate.processes.graph import Block, Request
from quorate.language.elaborate.processes.heads import unused_name
from quorate.language.elaborate.processes.pauses import first_pause
from quorate.language.elaborate.processes.stored_types import is_storable
from quorate.language.elaborate.role_guards import role_guards
from quorate.language.elaborate.system.connectivity import Links
from quorate.language.elaborate.system.network import Networking
from quorate.language.elaborate.system.network_lines import network_for_proofs
from quorate.language.ir import build
from quorate.language.name_uses import Entity
from quorate.language.syntax import tree as s
from quorate.language.traverse import Body, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class PendingRequest:
    """A request that a thread has sent if `condition` is true. Its expressions read the fields of the thread."""

    condition: ir.Expr
    request: Request


class LateRequests:
    """The late requests of one file. `store` is the generated role, if there is one."""

    def __init__(self, flow: ControlFlow) -> None:
        self._flow, self._symbols, self._ex = flow, flow.symbols, flow.bodies.expressions
        self.store: ir.RoleDecl | None = None

    # --- kinds of messages --------------------------------------------------------------------------

    def enter_kinds(self, *, for_proofs: bool) -> None:
        """Declare the messages and their network. This needs only the syntax, so any formula can use them."""
        symbols = self._symbols
        callers, procedures = self._find_callers()
        short = Counter(procedure.item.name.text for procedure in procedures)
        for procedure in procedures if byzantine_fault(symbols) is None else ():
            word = procedure.item.name
            is_unique = short[word.text] == 1 and (procedure.role is None or word.text not in symbols.names)
            with symbols.report.continue_after_failure():
                self._enter_kinds_of(procedure, word.text if is_unique else procedure.qualified, callers)
        if not (kinds := tuple(symbols.late_kinds)):
            return
        network = ir.Network("bag", lossy=True, messages=() if symbols.network is None else kinds)
        network = network_for_proofs(network) if for_proofs else network
        if symbols.network is None:
            symbols.network = network
        else:
            symbols.other_networks += (network,)
        symbols.handled |= {*kinds}

    def _find_callers(self) -> tuple[dict[str, dict[str, Role]], list[Procedure]]:
        """For each procedure whose requests can be late, the roles that call it, and the list of these procedures."""
        symbols = self._symbols
        callers, found = defaultdict[str, dict[str, Role]](dict), dict[str, Procedure]()
        for role in symbols.roles.values():
            calls = (x for x in s.walk(role.item.members) if isinstance(x, s.RemoteCallStatement))
            for call in reversed([call for call in calls if not call.without_faults]):
                for each in possible_callees(symbols, role, call.called):
                    if has_effects(symbols, each) and first_pause(symbols, each) is None:
                        callers[each.qualified][role.name], found[each.qualified] = role, each
        return callers, [*found.values()]

    def _enter_kinds_of(self, procedure: Procedure, name: str, callers: dict[str, dict[str, Role]]) -> None:
        """Declare its messages. If links can fail, each calling role has its own kind, because `from` has one type."""
        symbols, span = self._symbols, procedure.span
        parameters, _ = bind_value_parameters(self._ex, procedure.item.parameters, Scope(role=procedure.role))
        if not all(is_storable(each.type) for each in parameters):
            return  # reported at the call
        taken = {"from", "to"}
        fields = tuple((unused_name(each.name, taken), each.type) for each in parameters)
        receiver = procedure.role.type if procedure.role is not None else self._store_type(span)
        roles = callers[procedure.qualified].values()
        can_fail = [role.type for role in roles if procedure.role and Links(symbols).may_fail(role.type, receiver)]
        senders: list[t.Type | None] = [*can_fail, *[None] * (len(can_fail) < len(roles))]
        for sender in senders:
            kind = name if sender is None or len(senders) == 1 else f"{name} from {t.show(sender)}"
            symbols.messages[kind] = ir.MessageDecl(kind, span, fields, sender, receiver)
            symbols.message_defaults[kind] = {}
            symbols.late_kinds[kind] = LateKind(procedure, symbols.messages[kind])
            for (field, _), each in zip(fields, parameters, strict=True):
                symbols.uses.aliases[Entity("name", field, kind)] = Entity("local", each.name, binder=each.span)
            if any(symbols.late_kinds[kind].has_name(word) for word in symbols.words_read_as_sent):
                symbols.kinds_read_as_sent |= {kind}

    def _store_type(self, span: Span) -> t.Type:
        if self.store is None:
            name = unused_name("Store", {*self._symbols.names})
            self.store = ir.RoleDecl(name, span, t.Sort(name))
        return self.store.type

    def kinds_of(self, procedure: str) -> list[ir.MessageDecl]:
        return [each.message for each in self._symbols.late_kinds.values() if each.procedure.qualified == procedure]

    def may_be_late(self, request: Request | None) -> bool:
        return request is not None and request.has_faults and bool(self.kinds_of(request.procedure))

    # --- sending ------------------------------------------------------------------------------------

    def _send_statements(self, request: Request, caller: ir.Expr, span: Span) -> list[ir.Statement]:
        decl = next(each for each in self.kinds_of(request.procedure) if each.sender in (caller.type, None))
        assert decl.receiver is not None
        callee = request.callee or ir.Const(0, type=decl.receiver, span=span)
        fields = (*request.arguments, *[caller] * (decl.sender is not None), callee)
        message = ir.Construct(fields, type=t.Message(decl.name), span=span)
        return Networking(self._symbols).send_statements(decl, message, None, span)

    def after_timeout(self, request: Request, caller: ir.Expr, span: Span) -> Body:
        """The statements that either lose a request or leave it in transit."""
        late = ir.Binder("late", t.Bool(), None, span, origin=ir.Origin.LATE)
        sending = (build.use(late), tuple(self._send_statements(request, caller, span)))
        return ir.Pick(late, None, span), ir.Choice((sending,), (), span)

    def after_crash(
        self, name: s.Word, pending: Sequence[PendingRequest], caller: ir.Expr, threads: Sequence[ir.Binder]
    ) -> Body:
        """The same for all threads of a process of one node. `threads` are its parameters without the node."""
        span, label = name.span, f"{name.text} is late"
        is_pending = with_fresh_uids(build.any_of([each.condition for each in pending]))
        if not threads:
            late = ir.Binder(label, t.Bool(), None, span, origin=ir.Origin.LATE)
            tests = (build.all_of([build.use(late), each.condition]) for each in pending)
            sends = (tuple(self._send_statements(each.request, caller, span)) for each in pending)
            where = build.compare(build.use(late), "=>", is_pending)
            return ir.Pick(late, where, span), ir.Choice(tuple(zip(tests, sends, strict=True)), (), span)
        pick, is_late = _pick_threads(label, threads, is_pending, span)
        found: list[ir.Statement] = [pick]
        for each in pending:
            sending = self._send_statements(each.request, caller, span)
            found += send_for_all_choices(self._ex, threads, build.all_of([is_late, each.condition]), sending)
        return tuple(found)

    # --- receiving ----------------------------------------------------------------------------------

    def handler(self, kind: LateKind) -> tuple[ir.ActionDecl, tuple[ir.Expr, ...]]:
        """The step that runs a late request, and the values that it gives to the parameters of the procedure."""
        procedure, decl, span = kind.procedure, kind.message, kind.procedure.span
        assert decl.receiver is not None
        self._flow.bodies.elaborate_procedure(procedure, span)
        (node,), scope = self_binder(procedure.role, Scope(role=procedure.role)) if procedure.role else _store(decl)
        networking, myself = Networking(self._symbols), binder_use(node, span)
        binder = ir.Binder("m", t.Message(decl.name), networking.deliverable_messages(decl, myself, span), span)
        message = binder_use(binder, span)
        guards = (
            *generated.correct_node_guards(self._symbols, myself),
            ir.Require(build.compare(build.receiver(decl, message), "==", myself), span, origin=ir.Origin.ADDRESSED),
            *Links(self._symbols).handler_guards(decl, message, myself, span),
            *networking.removal_statements(decl, message, myself, span),
            *role_guards(self._flow.bodies, procedure.item.name.text, procedure.item.owner, scope),
        )
        self._flow.bodies.check_step_accesses(scope.reads, scope.role)
        fields = (ir.FieldOf(message, name, type=read_type(type_), span=span) for name, type_ in decl.fields)
        values = (*[myself] * (procedure.role is not None), *fields)
        builder = GraphBuilder(self._flow, start := Block(is_reached=True))
        builder.add_procedure(procedure, values, result_binder(procedure, span, ir.Origin.RESULT), Targets(), span)
        body = (*guards, *self._flow.unfold_atomic(start, span))
        step = ir.ProcessStep("late", procedure.qualified, procedure=procedure.qualified)
        action = ir.ActionDecl("on", span, "on", t.show(decl.receiver), (node, binder), body, decl.name)
        return replace(action, process_step=step), values


def _store(decl: ir.MessageDecl) -> tuple[tuple[ir.Binder, ...], Scope]:
    assert decl.receiver is not None
    return (ir.Binder("self", decl.receiver, None, decl.span),), Scope()


def _pick_threads(name: str, threads: Sequence[ir.Binder], test: ir.Expr, span: Span) -> tuple[ir.Pick, ir.Expr]:
    """The choice of some of the threads that pass a test, and the condition that a thread is among them."""
    *outer, last = threads
    type_: t.Type = t.Set(last.type)
    for binder in reversed(outer):
        type_ = t.Map(binder.type, type_)
    candidates = ir.SetOf((last,), test, binder_use(last, span), type=t.Set(last.type), span=span)
    domain = None if outer else ir.Subsets(with_fresh_uids(candidates), type=t.Set(type_), span=span)
    late = ir.Binder(name, type_, domain, span, origin=ir.Origin.LATE)
    chosen: ir.Expr = build.use(late)
    for binder in outer:
        chosen = build.at(chosen, binder_use(binder, span))
    is_chosen = build.compare(binder_use(last, span), "in", chosen)
    where = build.quantified("forall", threads, build.compare(is_chosen, "=>", test))
    return ir.Pick(late, with_fresh_uids(where) if outer else None, span), is_chosen
