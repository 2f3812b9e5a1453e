"""The limits of an instance, such as `crashes <= 1` and `messages <= 4`, as counters and bounds of the actions."""

from collections.abc import Iterable
from dataclasses import replace
from functools import reduce

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.ir import build
from quorate.language.passes.step_tests import append_if_state_changed
from quorate.language.traverse import subterms, walk_with_callees
from quorate.source import Span

ACTION_KINDS_BY_LIMIT = {"crashes": ("crash", "stop"), "timeouts": ("timeout",), "partitions": ("partition",)}
"""For each limit of an instance on steps, the kinds of actions that it counts."""


def counts_action(limit: str, action: ir.ActionDecl) -> bool:
    """Whether a limit counts the steps of an action. A crash within a timeout counts as both."""
    return action.kind in ACTION_KINDS_BY_LIMIT[limit] or action.interrupts in ACTION_KINDS_BY_LIMIT[limit]


def with_limits(spec: ir.Spec, decl: ir.InstanceDecl, *, changes_only: bool = False) -> ir.Spec:
    """The spec with counters for limited steps, and with a bounded number of messages.

    With `changes_only`, a limit does not apply to a fair step that changes nothing, which must not count as enabled.
    Nor does it to one that only repeats messages on fair-lossy links, which may as well have stayed in transit.
    """
    limits = dict(decl.limits)
    for name in ACTION_KINDS_BY_LIMIT:
        if name in limits:
            spec = _with_step_counter(spec, name, limits[name], changes_only)
    if "messages" in limits:
        spec = _with_message_limit(spec, limits["messages"], changes_only)
    return spec


def _integer(value: int, span: Span) -> ir.Expr:
    return ir.Const(type=t.Int(), span=span, value=value)


def _with_step_counter(spec: ir.Spec, name: str, max_steps: int, changes_only: bool) -> ir.Spec:
    """The spec with a counter of the steps that a limit counts, which cannot exceed `max_steps`."""
    if not any(counts_action(name, action) for action in spec.actions):
        return spec
    span = spec.span
    type_ = t.Range(_integer(0, span), _integer(max_steps, span))
    counter = ir.VariableDecl(name, span, type_, _integer(0, span), "limit")
    on_links = {v.name for v in spec.variables if v in spec.link_variables or v.origin is ir.Origin.ARRIVALS}

    def counting(action: ir.ActionDecl) -> ir.ActionDecl:
        if not counts_action(name, action):
            return action
        now = ir.Read(type=t.Int(), span=action.span, name=name)
        few = build.compare(now, "<", _integer(max_steps, action.span))
        more = ir.Binary(type=t.Int(), span=action.span, operator="+", left=now, right=_integer(1, action.span))
        bound = ir.Within(few, Limit(name, max_steps), action.span)
        count = (bound, ir.Assign(name, more, action.span))
        if changes_only and action.fairness is not None:
            return replace(action, body=append_if_state_changed(spec, action, count, ignored=on_links))
        return replace(action, body=(*action.body, *count))

    return replace(spec, variables=(*spec.variables, counter), actions=tuple(map(counting, spec.actions)))


def with_stop_limit(spec: ir.Spec, max_stops: int) -> ir.Spec:
    """The spec in which at most so many nodes stop. It has no new variable, so its runs are runs of `spec`."""
    roles = {action.role for action in spec.actions if action.kind == "stop"}
    flags = [build.read(v) for v in spec.variables if v.role in roles and v.name == f"{v.role}.stopped"]

    def count_stopped(flag: ir.Read) -> ir.Expr:
        node = ir.Binder("n", build.key_type(flag), None, flag.span)
        return ir.Size(type=t.Int(), span=flag.span, operand=build.set_where(node, build.at(flag, build.use(node))))

    def limited(action: ir.ActionDecl) -> ir.ActionDecl:
        total = reduce(lambda a, b: ir.Binary("+", a, b, type=t.Int(), span=action.span), map(count_stopped, flags))
        few = build.compare(total, "<", _integer(max_stops, action.span))
        return replace(action, body=(ir.Require(few, action.span), *action.body))

    return replace(spec, actions=tuple(limited(a) if a.kind == "stop" else a for a in spec.actions)) if roles else spec


def _with_message_limit(spec: ir.Spec, max_messages: int, changes_only: bool) -> ir.Spec:
    """The spec without steps that lead to more than `max_messages` messages.

    Counts messages that are in transit or wait for a sync, or messages sent if the network does not distinguish them.
    Those of a restart count only after the old connections have broken, because the real restart comes after that.
    """
    counted = _counted_message_variables(spec)
    names = {v.name for v in counted}
    # Only initial messages can exceed the limit in a state from which a step changes nothing.
    may_exceed = any(may_start_with_messages(spec, v) for v in counted)

    def bounded(action: ir.ActionDecl) -> ir.ActionDecl:
        total = message_count(spec, action.span)
        adds = action.origin is ir.Origin.BREAK_CONNECTIONS or names & _variables_gaining_messages(action.body, spec)
        if total is None or not adds:
            return action
        few = build.compare(total, "<=", _integer(max_messages, action.span))
        bound = ir.Within(few, Limit("messages", max_messages), action.span)
        if changes_only and may_exceed and action.fairness is not None:
            return replace(action, body=append_if_state_changed(spec, action, (bound,)))
        return replace(action, body=(*action.body, bound))

    return replace(spec, actions=tuple(map(bounded, spec.actions)))


def may_start_with_messages(spec: ir.Spec, store: ir.VariableDecl) -> bool:
    return store.initial is None or ir.Construct in map(type, walk_with_callees(spec, store.initial))


def _counted_message_variables(spec: ir.Spec) -> list[ir.VariableDecl]:
    def is_counted(variable: ir.VariableDecl) -> bool:
        if variable.message is None:
            return variable.holds_messages
        return (variable.kind == "sent") is (spec.network_of(variable.message).kind == "set")

    def is_store(type_: t.Type) -> bool:
        """Whether its messages count. One that waits for a `fifo` network is in a bag and in a queue."""
        if isinstance(type_, t.Bag):
            return spec.network_of(t.show(type_.item)).kind != "fifo"
        return isinstance(type_, t.Queue)

    queued = (v for v in spec.variables if v.kind == "queued" and v.origin is not ir.Origin.UNSENT)
    return [*filter(is_counted, spec.variables), *(v for v in queued if any(map(is_store, t.types_in(v.type))))]


def message_count(spec: ir.Spec, span: Span) -> ir.Expr | None:
    """The number that `messages <= n` limits. None if the spec has no messages."""
    counts = [_size_expression(variable, span) for variable in _counted_message_variables(spec)]
    return reduce(lambda a, b: ir.Binary("+", a, b, type=t.Int(), span=span), counts) if counts else None


def _size_expression(variable: ir.VariableDecl, span: Span) -> ir.Expr:
    read = ir.Read(type=variable.type, span=span, name=variable.name)
    if isinstance(variable.type, t.Set):
        return ir.Size(type=t.Int(), span=span, operand=read)
    return ir.QueueLength(type=t.Int(), span=span, operand=read)


def _variables_gaining_messages(body: Iterable[ir.Statement], spec: ir.Spec) -> set[str]:
    """The network variables to which the body may add messages."""
    found: set[str] = set()
    for statement in walk_with_callees(spec, [*body]):
        match statement:
            case ir.Send(variable):
                found.add(variable)
            case ir.Assign(variable, value):
                if any(isinstance(e, ir.BagWith | ir.BagWithAll | ir.Enqueue) for e in subterms(value)):
                    found.add(variable)
    return found
