"""Fair-lossy links that keep only the messages of the last step. This replaces a factor of 2^n states by one of n.

The worst network loses each message at once, unless it delivers that message again and again. So here each step empties
the links before it sends. When they are empty, any message that was ever sent can *reappear*, if its handler can then
take it. A handler is strongly fair, as in `fair_loss`. So a loop must receive a message if it sends it to a node that
can take it, but it may do so at any time.

Each fair run of `fair_loss` has a counterpart: let each message reappear before it is received. Only one thing differs.
There, to send a message that is still in transit is no step. Here it is one, so the counterpart takes it in these
states, which changes nothing else. `resending_preserves_verdict` lists the properties that cannot notice this.
`search.liveness.resent` turns the runs back.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.changes import state_change_condition
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.ir import build
from quorate.language.passes.constraints import step_constraints
from quorate.language.passes.links import (
    LinkVariable,
    TransitRewriter,
    has_state_dependent_fairness,
    link_variables_by_sent_set,
)
from quorate.language.traverse import assigned_variables


def resending_preserves_verdict(spec: ir.Spec, decl: ir.InstanceDecl, property_: ir.Liveness) -> bool:
    """Whether `with_resending` gives the property the verdict of `with_losses`."""
    transit = TransitRewriter(link_variables_by_sent_set(spec), ())
    handlers = [action for action in spec.actions if transit.links_into_handler(action)]
    others = [action for action in spec.actions if action not in handlers]
    senders = [action for action in others if not assigned_variables(spec, action).isdisjoint(transit.links)]
    alike = {action.qualified for action in spec.actions if action not in senders}
    unfair = {action.qualified for action in senders if action.fairness is None}
    named = {action.family_name for action in spec.actions if action.interrupts}
    return (
        bool(handlers)
        and all(action.is_fair_alone and len(action.fairness_conditions) == 1 for action in handlers)
        and all(step.action in alike for step in monitored_steps(property_))
        and {*property_.excluded} <= alike | unfair | named
        and not property_.slow
        and not step_constraints(decl.constraints)
    )


def with_resending(spec: ir.Spec) -> ir.Spec:
    """The spec with such links. It has the variables of `with_losses`, and all sets of sent messages."""
    links = link_variables_by_sent_set(spec)
    transit = TransitRewriter(links, links.keys())
    added = transit.rewrite_spec(spec)
    steps = _ResendingSteps(added, transit)
    again = (
        steps.reappearance_action(
            action, into, at_times=declared.fairness if has_state_dependent_fairness(spec, declared) else None
        )
        for declared, action in zip(spec.actions, added.actions, strict=True)
        if (into := transit.links_into_handler(action))
    )
    actions = (*map(steps.empty_links_first, added.actions), steps.lose_all_action(), *again)
    return replace(added, variables=(*added.variables, steps.repeated), actions=actions)


class _ResendingSteps:
    def __init__(self, spec: ir.Spec, transit: TransitRewriter) -> None:
        self._spec, self._all = spec, transit.all_links
        false = build.boolean(False, spec.span)
        self.repeated = ir.VariableDecl("idle sends", spec.span, t.Bool(), false, "observer", origin=ir.Origin.ARRIVALS)

    def empty_links_first(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The action that first empties the links. That alone is no step, unless a message has arrived.

        A strongly fair one counts even if it sends just what was in transit. A run passes the state without that too.
        """
        body = (*self._empty_links_statements(), *action.body)
        if action.kind == "on" and self._spec.network_of(action.message).fair:
            return replace(action, body=body)
        others = assigned_variables(self._spec, action) - {links.variable.name for links in self._all}
        counts = build.any_of(
            [state_change_condition(self._spec, others, action.span), build.not_(self._links_empty_condition())]
        )
        body = (*body, ir.Require(counts, action.span))
        if any(each.strength == "strong" for each in action.fairness_conditions):
            is_same = build.not_(
                state_change_condition(
                    self._spec, assigned_variables(self._spec, replace(action, body=body)), action.span
                )
            )
            body = (*body, ir.Choice(((is_same, (build.toggle_flag_once(self.repeated),)),), (), action.span))
        return replace(action, body=body)

    def lose_all_action(self) -> ir.ActionDecl:
        body = tuple(self._empty_links_statements())
        return ir.ActionDecl("all is lost", self._spec.span, "action", None, (), body, origin=ir.Origin.RESENDING)

    def reappearance_action(
        self, handler: ir.ActionDecl, links: LinkVariable, *, at_times: ir.Fairness | None
    ) -> ir.ActionDecl:
        """The step that puts a message in transit again. As its guard, it runs the handler and undoes that."""
        (node, message), span = handler.parameters, handler.span
        variables = {variable.name: build.read(variable) for variable in self._spec.variables}
        sent = next(v for v in self._spec.variables if v.kind == "sent" and v.message == handler.message)
        body = [ir.Require(self._links_empty_condition(), span), *handler.body]
        body += (
            ir.Assign(name, build.old(variables[name]), span)
            for name in sorted(assigned_variables(self._spec, handler))
        )
        body += [ir.Require(at_times.where, span)] if at_times and at_times.where else []
        body.append(links.assign_statement(node, build.set_of(t.Set(message.type), [build.use(message)], span)))
        name, parameters = f"{handler.message} reappears", (node, replace(message, domain=build.read(sent)))
        return ir.ActionDecl(name, span, "action", handler.role, parameters, tuple(body), origin=ir.Origin.RESENDING)

    def _empty_links_statements(self) -> Iterator[ir.Statement]:
        return (ir.Assign(links.variable.name, _empty_links_value(links), links.variable.span) for links in self._all)

    def _links_empty_condition(self) -> ir.Expr:
        return build.all_of(
            [build.compare(links.read_expression, "==", _empty_links_value(links)) for links in self._all]
        )


def _empty_links_value(links: LinkVariable) -> ir.Expr:
    return links.value_with_messages(
        build.set_of(t.Set(t.Message(str(links.variable.message))), (), links.variable.span)
    )
