"""The invariants that a spec inherits through its refinements: they are proved in the abstract specs."""

from collections.abc import Callable, Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language.load import load_abstract_spec
from quorate.language.passes.claims import without_liveness
from quorate.language.refinement.names import name_in_refinement
from quorate.prove.kernel import AcceptedProof
from quorate.prove.planning.transitions import Untranslatable
from quorate.support.frozen import frozen
from quorate.verdict import Status, Verdict


@frozen
class Inheritance:
    """The `proofs` of the abstract specs by refinement, the names here of the invariants that they have `proved`, and
    notes about the others."""

    proofs: Mapping[str, AcceptedProof]
    proved: frozenset[str]
    notes: tuple[str, ...]


def inherit_invariants(spec: ir.Spec, prove: Callable[[ir.Spec], tuple[Verdict, AcceptedProof]]) -> Inheritance:
    """Prove the abstract specs, and return the invariants that the spec inherits from them.

    An invariant that fails there needs a proof like any other.
    """
    proofs: dict[str, AcceptedProof] = {}
    proved: set[str] = set()
    notes: list[str] = []
    invariants = {p.name for p in spec.properties}
    for refinement in spec.refinements:
        wanted = [name for name in refinement.inherited if name_in_refinement(refinement.name, name) in invariants]
        if not wanted:
            continue
        abstract = load_abstract_spec(spec, refinement)
        try:
            verdict, accepted = prove(replace(without_liveness(abstract), instances=()))
            refuted = {o.kind for o in verdict.obligations if o.status is Status.VIOLATED}
        except Untranslatable:
            accepted, refuted = AcceptedProof(), set()
        proofs[refinement.name], inheritable = accepted, accepted.inheritable_properties
        proved |= {name_in_refinement(refinement.name, name) for name in wanted if name in inheritable}
        if unproved := [name for name in wanted if name not in inheritable]:
            file, what = refinement.abstract.name, ", ".join(unproved)
            if accepted.proved.intersection(unproved) or (not accepted.safe and refuted & {"range", "defined"}):
                what = "that its steps are defined and within their ranges"
            what += " without its constraints" if any(decl.constraints for decl in abstract.instances) else ""
            notes.append(f"`quorate prove {file}` does not prove {what}, so this proof cannot rely on it")
    return Inheritance(proofs, frozenset(proved), tuple(notes))
