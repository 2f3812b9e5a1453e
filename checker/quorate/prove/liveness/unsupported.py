"""The liveness properties that proofs refuse, whatever their ranking."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.passes.slow_steps import slow_steps_obstacle
from quorate.prove.liveness.order_ends import ending_orders


def unsupported_reason(spec: ir.Spec, property_: ir.Liveness) -> str:
    """Why no ranking can prove the property, as a sentence without a full stop; empty if one may."""
    return next(_unsupported_reasons(spec, property_), "")


def _unsupported_reasons(spec: ir.Spec, property_: ir.Liveness) -> Iterator[str]:
    yield from filter(None, [slow_steps_obstacle(replace(spec, liveness=(property_,)))])
    if property_.slow and (observed := sorted(ending_orders(spec) - node_orders(spec))):
        yield f"proofs do not support `assuming slow` if a formula can observe the end of the order `{observed[0]}`"
    for line in property_.slow:
        if line.condition is not None and not Analysis(spec).is_total(line.condition):
            yield f"the formula after `requiring` in line {line.span.line} has an operation that can be undefined"
    if property_.recurring:
        yield "proofs do not support `assuming always eventually`; `quorate check` decides it for an instance"
    for step in monitored_steps(property_):
        construct = "`old` in liveness" if step.action is None else "`taken`"
        yield f"proofs do not support {construct}; `quorate check` decides it for an instance"
    for clause in property_.clauses:
        if clause.initially is not None and (clause.premise is not None or clause.form == "always"):
            yield "proofs support `initially` only before `eventually`; `quorate check` decides it for an instance"
    for network in spec.networks:
        if network.synchronous or network.kind not in ("set", "bag", "fifo"):
            yield "proofs of liveness do not support `synchronous`; `quorate check` decides it for an instance"
