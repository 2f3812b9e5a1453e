"""The fairness that retries give to the handlers of fair-lossy links.

A *chain* is a fair step, followed by handlers. Each link is enabled, and sends the message of the next one with every
outcome. All links are evaluated in the same state, and the handlers as if their messages were in transit. A chain
becomes one action, with the parameters of all links and the effect of the last handler.

Suppose that a chain stays enabled with the same parameters. Its first message is in transit again and again: otherwise
the first step would stay enabled and change the state, so it would be taken and send the message. In each such state,
the first handler is really enabled. It is strongly fair and each arrival counts, so it is taken again and again, and
each time puts the second message in transit. By induction, the last handler is taken, with an outcome of the chain.

So a message counts only if the same step keeps sending the same value, and only while the guards of its handler stay
true. Queues have no chains, because a message in transit need not become the first of its queue.

If the links are fair *by kind*, a handler can also join a chain with only its node and the sender as parameters. Each
outcome so far must send it some message that it accepts, by guards that read nothing which that step writes. So such a
message is acceptable in the state after that step, in which it is in transit. That happens again and again, so the
handler takes some message of this sender. It may be any that the network has, so each of these gives an outcome.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial, reduce
from typing import assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_types import can_disable
from quorate.language.control_paths import Bound, Check, Choose, Define, Guard, Item, Path, control_paths_of
from quorate.language.ir import build
from quorate.language.passes.fair_kinds import is_fair_by_kind, is_from_senders, sender_parameters
from quorate.language.traverse import assigned_variables, map_statements, with_fresh_uids

_MAX_HANDLERS = 4  # in one chain: a request is passed on, and so is its reply
_OUTPUT = "messages of the step"


def retry_chains(spec: ir.Spec) -> Iterator[ir.ActionDecl]:
    """The chains of a spec in which each action is fair by itself."""
    on_fair_links = [a for a in spec.actions if a.is_handler and spec.network_of(a.message).fair]
    handlers = [a for a in on_fair_links if spec.network_of(a.message).kind in ("set", "bag")]

    def extensions(chain: ir.ActionDecl, used: tuple[ir.ActionDecl, ...]) -> Iterator[ir.ActionDecl]:
        for handler in handlers if len(used) < _MAX_HANDLERS else ():
            for longer in _chains_to(spec, chain, handler) if handler not in used else ():
                yield longer
                yield from extensions(longer, (*used, handler))

    for first in spec.actions:
        if first not in on_fair_links:
            yield from extensions(first, ())


def _chains_to(spec: ir.Spec, chain: ir.ActionDecl, handler: ir.ActionDecl) -> Iterator[ir.ActionDecl]:
    """The chains that go on with the handler: for one message, and for any that differ in their fields."""
    kind = str(handler.message)
    if (messages := _surely_sent_messages(spec, chain, kind)) is None:
        return
    yield _append_handler(chain, handler, messages)
    if is_fair_by_kind(spec, handler) and any(decl.fields for decl in spec.messages if decl.name == kind):
        yield from _append_any_message(spec, chain, handler)


def _append_any_message(spec: ir.Spec, chain: ir.ActionDecl, handler: ir.ActionDecl) -> Iterator[ir.ActionDecl]:
    """Yield the chain that goes on with any message of one sender, unless its last step can disable the handler."""
    assert chain.fairness is not None
    (node, message), senders, span = handler.parameters, sender_parameters(spec, handler), handler.span
    body = (*is_from_senders(spec, handler, senders), *handler.body)
    accepts = _acceptance_condition(spec, replace(handler, body=body))
    if message.domain is None or Analysis(spec).variables_read(accepts) & assigned_variables(spec, chain):
        return
    nothing = build.set_of(ty.Set(message.type), (), span)
    outputs = [(path, _output_of(path, nothing)) for path in _paths_with_output(spec, chain, nothing)]
    possible = reduce(partial(build.set_operation, "union"), (_possible_messages(spec, *each) for each in outputs))

    def has_accepted(messages: ir.Expr) -> ir.Expr:
        return with_fresh_uids(build.quantified("exists", (replace(message, domain=messages),), accepts))

    guards = [has_accepted(possible), *(_for_all_outcomes(path, has_accepted(output)) for path, output in outputs)]
    has_one_outcome = not any(isinstance(item, Choose) for path, _ in outputs for item in path.items)
    known = with_fresh_uids(build.set_operation("union", message.domain, possible))
    yield ir.ActionDecl(
        f"{handler.role}.on any {handler.message} after {chain.qualified}",
        span,
        "action",
        None,
        (*chain.parameters, *(replace(each, name=f"{each.name} of {handler.qualified}") for each in (node, *senders))),
        (
            *(ir.Require(guard, span) for guard in (guards[:1] if has_one_outcome else guards)),
            ir.Pick(replace(message, domain=known), None, span),
            *body,
        ),
        fairness=ir.Fairness("weak", chain.fairness.where, span),
    )


def _acceptance_condition(spec: ir.Spec, handler: ir.ActionDecl) -> ir.Expr:
    """The condition that the handler is enabled and fair for its message, once that is in transit."""
    assert handler.fairness is not None
    body = handler.body
    while body and not can_disable(spec, body[-1:]) and not passed_orders(spec, body[-1]):
        body = body[:-1]
    message = build.use(handler.parameters[-1])
    one = build.set_of(ty.Set(message.type), (message,), handler.span)
    taken = (_possible_messages(spec, path, one) for path in control_paths_of(spec, replace(handler, body=body)))
    enabled = [build.compare(message, "in", each) for each in taken] or [build.boolean(False, handler.span)]
    return build.all_of([build.any_of(enabled), *filter(None, [handler.fairness.where])])


def _append_handler(chain: ir.ActionDecl, handler: ir.ActionDecl, messages: ir.Expr) -> ir.ActionDecl:
    """The chain that goes on with the handler, for one of these messages."""
    assert chain.fairness is not None and handler.fairness is not None and handler.fairness.strength == "strong"
    node, message = (replace(each, name=f"{each.name} of {handler.qualified}") for each in handler.parameters)
    conditions = [each for each in (chain.fairness.where, handler.fairness.where) if each is not None]
    return ir.ActionDecl(
        f"{handler.qualified} after {chain.qualified}",
        handler.span,
        "action",
        None,
        (*chain.parameters, node, replace(message, domain=messages)),
        handler.body,
        fairness=ir.Fairness("weak", build.all_of(conditions) if conditions else None, handler.fairness.span),
    )


def _surely_sent_messages(spec: ir.Spec, action: ir.ActionDecl, kind: str) -> ir.Expr | None:
    """The set of the messages of a kind that each outcome of the action sends; None if the action sends none.

    The set is empty if the action is disabled.
    """
    nothing = build.set_of(ty.Set(ty.Message(kind)), (), action.span)
    outputs = [(path, _output_of(path, nothing)) for path in _paths_with_output(spec, action, nothing)]
    possible = [_possible_messages(spec, path, output) for path, output in outputs if output != nothing]
    if not possible:
        return None
    some = reduce(partial(build.set_operation, "union"), possible)
    if not any(isinstance(item, Choose) for path, _ in outputs for item in path.items):
        return some  # there is at most one outcome
    message = ir.Binder("m", ty.Message(kind), some, action.span)
    return build.set_where(
        message,
        build.all_of([_for_all_outcomes(path, build.compare(build.use(message), "in", x)) for path, x in outputs]),
    )


def _paths_with_output(spec: ir.Spec, action: ir.ActionDecl, nothing: ir.Expr) -> tuple[Path, ...]:
    """The paths of the action, in which the variable `_OUTPUT` collects the sent messages of the type of `nothing`."""
    assert isinstance(nothing.type, ty.Set) and isinstance(nothing.type.item, ty.Message)
    type_, kind = nothing.type, nothing.type.item.name
    store_kind = "sent" if spec.network_of(kind).kind == "set" else "flying"
    store = next(v.name for v in spec.variables if v.kind == store_kind and v.message == kind)
    output = ir.VariableDecl(_OUTPUT, action.span, type_, None, "observer")

    def collect(statement: ir.Statement) -> Iterator[ir.Statement]:
        match statement:
            case ir.Send(name, ir.Binary(right=new)) | ir.Assign(name, ir.BagWithAll(_, new)) if name == store:
                yield build.send(build.read(output), with_fresh_uids(new), statement.span)
            case ir.Assign(name, ir.BagWith(_, one)) if name == store:
                new = build.set_of(type_, (with_fresh_uids(one),), statement.span)
                yield build.send(build.read(output), new, statement.span)
        yield statement

    action = replace(action, body=(ir.Assign(_OUTPUT, nothing, action.span), *action.body))
    spec = map_statements(replace(spec, variables=(*spec.variables, output), actions=(action,)), collect)
    return control_paths_of(spec, spec.actions[0])


def _output_of(path: Path, nothing: ir.Expr) -> ir.Expr:
    return next((update.value for update in path.updates if update.variable == _OUTPUT), nothing)


def _possible_messages(spec: ir.Spec, path: Path, output: ir.Expr) -> ir.Expr:
    """The set of the messages that some outcome on the path sends. It passes the end of an order if the path does."""
    assert isinstance(output.type, ty.Set)
    type_, span = output.type, path.span

    def only_if(condition: ir.Expr, messages: ir.Expr) -> ir.Expr:
        return ir.If(condition, messages, build.set_of(type_, (), span), type=type_, span=span)

    def after(value: ir.Expr, messages: ir.Expr) -> ir.Expr:
        return build.evaluate_after([with_fresh_uids(value)], messages) if passed_orders(spec, value) else messages

    def prepend(messages: ir.Expr, item: Item) -> ir.Expr:
        match item:
            case Guard(condition) | Bound(condition):
                return only_if(condition, messages)
            case Define(binder, value):
                return ir.LetIn(binder, value, messages, type=type_, span=span)
            case Check(_, value):
                return after(value, messages)
            case Choose(binder, where):
                one = ir.Binder("m", type_.item, messages if where is None else only_if(where, messages), span)
                return ir.SetOf(binders=(binder, one), where=None, item=build.use(one), type=type_, span=span)
            case _:
                assert_never(item)

    for update in path.updates:
        output = after(update.value, output)
    return with_fresh_uids(reduce(prepend, reversed(path.items), output))


def _for_all_outcomes(path: Path, formula: ir.Expr) -> ir.Expr:
    """The condition that a formula about the names of a path is true for each outcome on it."""

    def prepend(rest: ir.Expr, item: Item) -> ir.Expr:
        match item:
            case Guard(condition) | Bound(condition):
                return build.compare(condition, "=>", rest)
            case Define(binder, value):
                return ir.LetIn(binder, value, rest, type=ty.Bool(), span=item.span)
            case Check():
                return rest
            case Choose(binder, where):
                return build.quantified(
                    "forall", (binder,), rest if where is None else build.compare(where, "=>", rest)
                )
            case _:
                assert_never(item)

    return with_fresh_uids(reduce(prepend, reversed(path.items), formula))
