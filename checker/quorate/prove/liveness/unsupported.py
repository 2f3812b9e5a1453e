"""The liveness properties that proofs refuse, whatever their ranking."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.language import ir
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.analyses.unbounded_types import unbounded_types


def unsupported_reason(spec: ir.Spec, property_: ir.Liveness) -> str:
    """Why no ranking can prove the property, as a sentence without a full stop; empty if one may.

    The spec can have its declared network, or that of a proof.
    """
    return next(_unsupported_reasons(spec, property_), "")


def _unsupported_reasons(spec: ir.Spec, property_: ir.Liveness) -> Iterator[str]:
    for name in unbounded_types(spec):  # an infinite run can exceed each bound
        yield f"proofs of liveness do not support the unbounded type `{name}`; use an order, or `quorate check`"
    if property_.slow:
        yield "proofs do not support `assuming slow`; `quorate check` decides it for an instance"
    if property_.recurring:
        yield "proofs do not support `assuming always eventually`; `quorate check` decides it for an instance"
    for step in monitored_steps(property_):
        construct = "`old` in liveness" if step.action is None else "`taken`"
        yield f"proofs do not support {construct}; `quorate check` decides it for an instance"
    for clause in property_.clauses:
        if clause.initially is not None and (clause.premise is not None or clause.form == "always"):
            yield "proofs support `initially` only before `eventually`; `quorate check` decides it for an instance"
    if any(network.fair for network in spec.networks):
        # In the monotonic message set, a fair handler would also receive a message that was sent once and lost.
        yield (
            "proofs of liveness do not support a `fair lossy` network; `quorate check` decides it for an instance. "
            "A proof needs `network lossy, duplicating, reordering` with `fair handlers`, which does not test retries. "
            "To have both, see `Requests and replies` in `quorate explain language/liveness`"
        )
    if spec.has_transit or spec.has_abstract_network:
        # A fair run of the declared network need not be a fair run of the monotonic message set.
        yield "proofs of liveness need `network lossy, duplicating, reordering`"
    if len(property_.clauses) > 1:
        yield "a proof is about one clause; declare a liveness property for each"
