"""Quorums that a spec does not declare, but gives as a constant set of sets with an assumption, as TLA+ modules do."""

from collections.abc import Iterable

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import walk_with_callees
from quorate.support.frozen import frozen


@frozen
class AssumedQuorums:
    """A constant whose elements are quorums, which are sets of the sort `of`."""

    constant: ir.ConstantDecl
    of: ty.Sort

    def literal(self, quorums: Iterable[Iterable[int]]) -> ir.Expr:
        """Return a value for the constant, in which each number is an element of the sort."""
        span, type_ = self.constant.span, ty.Set(self.of)
        sets = [build.set_of(type_, [ir.Const(i, type=self.of, span=span) for i in each], span) for each in quorums]
        return build.set_of(ty.Set(type_), sets, span)


def find_assumed_quorums(spec: ir.Spec) -> list[AssumedQuorums]:
    """Return the sets of sets that an assumption is about.

    A spec can say in many ways that quorums intersect, and any other assumption only adds useless candidates.
    """
    assumptions = tuple(clause for each in spec.properties if each.kind == "assume" for clause in each.clauses)
    read = {part.name for part in walk_with_callees(spec, assumptions) if isinstance(part, ir.Read)}
    found = []
    for constant in spec.constants:
        match constant.type:
            case ty.Set(ty.Set(ty.Sort() as members)) if constant.name in read:
                found.append(AssumedQuorums(constant, members))
    return found
