"""The selection of the properties that a search checks."""

from dataclasses import replace

from quorate.language import ir
from quorate.language.passes.history import without_assertions


def select_claims(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec with only the properties that the instance checks. Without liveness properties, it has no fairness."""
    if decl.only is not None:
        wanted = {*decl.only}
        spec = without_assertions(spec, but=wanted)
        kept = tuple(p for p in spec.properties if p.name in wanted or p.kind in ("assume", "terminal"))
        liveness = tuple(p for p in spec.liveness if p.name in wanted)
        rankings = tuple(r for r in spec.rankings if r.name in wanted)
        spec = replace(spec, properties=kept, liveness=liveness, rankings=rankings)
    return spec if spec.liveness else without_liveness(spec)


def without_safety(spec: ir.Spec) -> ir.Spec:
    """The spec with only its liveness properties and its assumptions."""
    return replace(spec, properties=tuple(p for p in spec.properties if p.kind == "assume"))


def without_liveness(spec: ir.Spec) -> ir.Spec:
    """The spec without liveness properties, their proofs, and fairness. All other properties keep their meaning."""
    return replace(
        spec, liveness=(), rankings=(), actions=tuple(replace(action, fairness=None) for action in spec.actions)
    )
