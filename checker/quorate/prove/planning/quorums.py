"""The axioms of quorums. In a proof, a quorum is an element of a sort, and a relation gives its members."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_parts
from quorate.prove.logic import terms as t
from quorate.prove.logic.values import Signature
from quorate.prove.planning.assumptions import Assumption


def quorum_intersection_axioms(spec: ir.Spec, signature: Signature) -> Iterator[Assumption]:
    """Yield the axioms that quorums intersect as declared."""
    for family in spec.quorums:
        for other in family.meets:
            p, q = signature.fresh_variable(ty.Quorum(family.name)), signature.fresh_variable(ty.Quorum(other))
            a = signature.fresh_variable(signature.sort(family.of))
            both = t.and_(t.in_quorum(a, p), t.in_quorum(a, q))
            yield Assumption(f"{family.name} meets {other}", t.forall((p, q), t.exists((a,), both)))


def quorum_extensionality_axiom(family: ir.QuorumDecl, signature: Signature) -> Assumption:
    """Return the axiom that quorums with the same members are equal.

    It costs the solver a term for each pair of quorums.
    """
    p, q = signature.fresh_variable(ty.Quorum(family.name)), signature.fresh_variable(ty.Quorum(family.name))
    a = signature.fresh_variable(signature.sort(family.of))
    same = t.forall((a,), t.iff(t.in_quorum(a, p), t.in_quorum(a, q)))
    return Assumption(f"equal {family.name}", t.forall((p, q), t.implies(same, t.eq(p, q))))


def compared_quorums(spec: ir.Spec, root: object) -> list[ir.QuorumDecl]:
    """Return the families for which a part of the spec needs `quorum_extensionality_axiom`."""
    types = set(_compared_types(root)) if spec.quorums else ()
    components = {part for type_ in types for part in ty.types_in(type_, spec)}
    return [family for family in spec.quorums if ty.Quorum(family.name) in components]


def _compared_types(root: object) -> Iterator[ty.Type]:
    """Yield the types whose values are compared, counted, collected or used as keys."""
    for part in walk_parts(root):
        match part:
            case ir.Binary("==" | "!=", left, right) if ir.NoneValue not in (type(left), type(right)):
                yield left.type
            case ty.Set(type_) | ty.Map(type_, _):
                yield type_
            case ir.Extreme(binder=binder) | ir.Fold(binders=(binder, _)):
                yield binder.type
