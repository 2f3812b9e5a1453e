"""Dependencies between properties, taken from the unsat cores of the successful queries."""

from collections.abc import Iterable, Sequence

from quorate.language import ir
from quorate.language.load import requested_invariants
from quorate.prove.planning.obligations import invariants_and_lemmas
from quorate.prove.solver.results import DischargeResult
from quorate.verdict import ProofGraph


def dependencies_by_subject(results: Iterable[DischargeResult]) -> dict[str, tuple[str, ...]]:
    """For each property or range, the others that its obligations use."""
    found: dict[str, dict[str, None]] = {}
    for r in results:
        o = r.obligation
        mine = found.setdefault(o.about, {})
        mine |= dict.fromkeys(o.rests_on)
        used = set(r.used)  # several facts may have one name
        mine |= {f.source: None for f in o.facts if f.name in used and f.source not in ("", o.about)}
    return {name: tuple(used) for name, used in found.items()}


def proof_graph(spec: ir.Spec, results: Sequence[DischargeResult]) -> ProofGraph:
    """The dependencies between the properties of the spec, and the unused lemmas.

    A lemma is unused if only the obligations of unused lemmas depend on it. This is only known when everything is
    proved. An inherited lemma is never unused, because its own spec may need it.
    """
    rests = dependencies_by_subject(results)
    names = [p.name for p in spec.provable_claims]
    edges = tuple((name, tuple(n for n in names if n in rests.get(name, ()))) for name in names)
    kept: set[str] = set()
    todo = list(rests.keys() - {p.name for p in spec.provable_claims if p.kind == "lemma"} | requested_invariants(spec))
    while todo:
        name = todo.pop()
        if name not in kept:
            kept.add(name)
            todo.extend(rests.get(name, ()))
    attempted = {r.obligation.about for r in results}
    complete = all(r.status == "proved" for r in results) and all(p.name in attempted for p in spec.liveness)
    lemmas = (
        p.name for p in invariants_and_lemmas(spec) if p.kind == "lemma" and p.span.source.name == spec.source.name
    )
    unused = tuple(name for name in lemmas if complete and name not in kept)
    return ProofGraph(edges, unused)
