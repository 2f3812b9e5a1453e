"""The part of the initial states and of the steps that can be evaluated on an abstract network.

That is a set, which does not tell how many copies of a message are in transit, or whether any is.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language.ir import build
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.language.traverse import walk_with_callees


def needs_declared_network(spec: ir.Spec) -> bool:
    """Whether a safety property or a step cannot be evaluated without the declared network."""
    safety = tuple(p for p in spec.provable_claims if p.kind != "liveness")
    return counts_copies(spec, safety) or not all(is_step_known(spec, action) for action in spec.actions)


def is_start_known(spec: ir.Spec) -> bool:
    """Whether the initial states of the spec are those of the declared network."""
    return not counts_copies(spec, (spec.initially, spec.variables))


def drop_unknown_start_conditions(spec: ir.Spec) -> ir.Spec:
    """Return the spec without the formulas and initial values that need the declared network.

    A proof leaves them out.
    """
    if is_start_known(spec):
        return spec
    variables = tuple(replace(v, initial=None) if counts_copies(spec, v) else v for v in spec.variables)
    return replace(spec, variables=variables, initially=tuple(f for f in spec.initially if not counts_copies(spec, f)))


def counts_copies(spec: ir.Spec, root: object) -> bool:
    """Whether a part of the spec reads the messages in transit, although the network is abstract."""
    return spec.has_abstract_network and any(isinstance(part, ir.InTransit) for part in walk_with_callees(spec, root))


def is_step_known(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action can be evaluated without the declared network."""
    return not (spec.has_abstract_network and transit_variables_read(spec, action))


def disable_unknown_steps(spec: ir.Spec) -> ir.Spec:
    """Return the spec in which the actions that need the declared network are disabled."""
    if all(is_step_known(spec, action) for action in spec.actions):
        return spec
    never = (ir.Require(build.boolean(False, spec.span), spec.span),)
    actions = (
        a if is_step_known(spec, a) else replace(a, parameters=(), body=never, ghost_updates=(), fairness=None)
        for a in spec.actions
    )
    return replace(spec, actions=tuple(actions))
