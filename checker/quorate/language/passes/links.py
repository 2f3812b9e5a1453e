"""Variables for the messages in transit on fair-lossy links that duplicate. Each receiver has its own copy."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.ir import build
from quorate.language.passes.lies import without_new_lie_guard
from quorate.language.traverse import map_body, walk_with_callees, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


def is_fair_set(network: ir.Network) -> bool:
    """Whether the network is fair-lossy and duplicates."""
    return network.fair and network.kind == "set"


def transit_variable_name(kind: str, role: str | None = None) -> str:
    """The variable with the messages of a kind in transit. If they have no receiver, each role has one."""
    return f"flying {kind}" if role is None else f"flying {kind} to {role}"


def has_state_dependent_fairness(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler whose `fair where` depends on the state, or a crash within such a handler.

    A duplicate in transit would have to arrive at such a time. So this handler can receive each message that was ever
    sent, and is fair only to those in transit.
    """
    if not action.is_handler:
        return False
    handlers = (a for a in spec.actions if (a.kind, a.role, a.message) == ("on", action.role, action.message))
    conditions = tuple(handler.fairness.where for handler in handlers if handler.fairness is not None)
    constants = {constant.name for constant in spec.constants}
    return any(isinstance(part, ir.Read) and part.name not in constants for part in walk_with_callees(spec, conditions))


@frozen
class LinkVariable:
    """The messages of one kind in transit to the nodes of one role.

    If they name their receiver, `variable` is one set. Otherwise it has a set for each node of the `role`, and `node`
    is the parameter of a handler for such a node.
    """

    variable: ir.VariableDecl
    role: str | None = None
    node: ir.Binder | None = None

    @property
    def read_expression(self) -> ir.Read:
        return build.read(self.variable)

    def messages_to(self, node: ir.Binder | None) -> ir.Expr:
        """The set from which a node receives."""
        return (
            self.read_expression
            if self.node is None or node is None
            else build.at(self.read_expression, build.use(node))
        )

    def value_with_messages(self, messages: ir.Expr) -> ir.Expr:
        """The value of the variable if just these messages are in transit."""
        messages = with_fresh_uids(messages)
        return messages if self.node is None else build.map_of(replace(self.node, uid=ir.new_uid()), messages)

    def send_statement(self, messages: ir.Expr, span: Span) -> ir.Assign:
        messages = with_fresh_uids(messages)
        if self.node is None:
            return build.send(self.read_expression, messages, span)
        node = replace(self.node, uid=ir.new_uid())
        more = build.set_operation("union", self.messages_to(node), messages)
        return ir.Assign(self.variable.name, build.map_of(node, more), span)

    def assign_statement(self, node: ir.Binder | None, messages: ir.Expr) -> ir.Statement:
        """The statement that replaces the set from which a node receives."""
        if self.node is None or node is None:
            return ir.Assign(self.variable.name, messages, self.variable.span)
        return build.assign_at(self.read_expression, build.use(node), messages)


def link_variables_by_sent_set(spec: ir.Spec) -> dict[str, tuple[LinkVariable, ...]]:
    """For the name of each set of sent messages on such links, those to each role that handles them, if one does."""
    fair = (v for v in spec.variables if v.kind == "sent" and is_fair_set(spec.network_of(v.message)))
    return {sent.name: found for sent in fair if (found := tuple(_link_variables_for(spec, sent)))}


def _link_variables_for(spec: ir.Spec, sent: ir.VariableDecl) -> Iterator[LinkVariable]:
    kind = str(sent.message)
    has_receiver = any(decl.name == kind and decl.receiver is not None for decl in spec.messages)
    handlers = {action.role: action for action in spec.actions if action.is_handler and action.message == kind}
    for role, handler in handlers.items():
        variable = replace(sent, name=transit_variable_name(kind), kind="flying")
        if has_receiver:
            yield LinkVariable(variable)
        else:
            node = handler.parameters[0]
            variable = replace(variable, name=transit_variable_name(kind, role), type=t.Map(node.type, sent.type))
            links = LinkVariable(variable, role, node)
            initial = None if sent.initial is None else links.value_with_messages(sent.initial)
            yield replace(links, variable=replace(variable, initial=initial))


@frozen
class TransitRewriter:
    """Makes steps put their messages in transit, and handlers receive from there. Nothing leaves yet.

    `links` is the result of `link_variables_by_sent_set`. `kept` names the sets of sent messages that remain.
    """

    links: Mapping[str, tuple[LinkVariable, ...]]
    kept: Collection[str]

    @property
    def all_links(self) -> list[LinkVariable]:
        return [each for found in self.links.values() for each in found]

    def links_into_handler(self, action: ir.ActionDecl) -> LinkVariable | None:
        """The links from which a handler, or a crash within it, receives."""
        own = (each for each in self.all_links if each.variable.message == action.message)
        return next((each for each in own if each.role in (None, action.role)), None) if action.is_handler else None

    def rewrite_spec(self, spec: ir.Spec) -> ir.Spec:
        others = (v for v in spec.variables if v.name in self.kept or v.name not in self.links)
        return replace(
            spec,
            variables=(*others, *(each.variable for each in self.all_links)),
            actions=tuple(
                self._rewrite_action(action, at_times=has_state_dependent_fairness(spec, action))
                for action in spec.actions
            ),
            procedures=tuple(replace(p, body=map_body(p.body, self._rewrite_statement)) for p in spec.procedures),
            initially=tuple(new for formula in spec.initially for new in self._rewrite_initial_formula(formula)),
        )

    def _rewrite_initial_formula(self, formula: ir.Expr) -> Iterator[ir.Expr]:
        """The formulas that replace an initial one. An equation for the initial messages puts them in transit."""
        match formula:
            case ir.Binary("==", ir.Read(name), value) if name in self.links and self._has_no_initial_value(name):
                for each in self.links[name]:
                    yield replace(formula, left=each.read_expression, right=each.value_with_messages(value))
                if name in self.kept:
                    yield formula
            case _:
                yield formula

    def _has_no_initial_value(self, name: str) -> bool:
        return self.links[name][0].variable.initial is None

    def _rewrite_action(self, action: ir.ActionDecl, *, at_times: bool) -> ir.ActionDecl:
        is_fair = any(each.variable.message == action.message for each in self.all_links)
        # A lost lie can be sent again.
        action = replace(
            action, body=map_body((without_new_lie_guard(action) if is_fair else action).body, self._rewrite_statement)
        )
        if (links := self.links_into_handler(action)) is None:
            return action
        node, message = action.parameters
        if not at_times:
            return replace(action, parameters=(node, replace(message, domain=links.messages_to(node))))
        if action.interrupts:
            return action
        assert action.fairness is not None and action.fairness.where is not None
        where = build.all_of([action.fairness.where, build.compare(build.use(message), "in", links.messages_to(node))])
        return replace(action, fairness=replace(action.fairness, where=where))

    def _rewrite_statement(self, statement: ir.Statement) -> Iterator[ir.Statement]:
        if isinstance(statement, ir.Send) and statement.variable in self.links:
            yield from (
                each.send_statement(statement.messages, statement.span) for each in self.links[statement.variable]
            )
            if statement.variable not in self.kept:
                return
        yield statement  # last, because the new messages may depend on those sent before
