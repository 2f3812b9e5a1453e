"""The nodes of an instance, numbered in one sequence. A walk lets only some of them take part in its steps."""

from collections.abc import Mapping

from quorate.language import ir
from quorate.language import types as ty
from quorate.native.compiler.lower.encoding import Encoding
from quorate.support.frozen import frozen


@frozen
class Nodes:
    """For each type whose elements are nodes, their numbers."""

    of: Mapping[ty.Type, range]

    @property
    def count(self) -> int:
        return sum(map(len, self.of.values()))


def nodes_of(encoding: Encoding) -> Nodes:
    """The nodes of all roles. In a spec without roles, the elements that take steps and have state of their own."""
    spec = encoding.instance.spec
    numbers, first = {}, 0
    for type_ in [role.type for role in spec.roles] or _processes(spec):
        numbers[type_] = range(first, first + encoding.domains.size(type_))
        first += len(numbers[type_])
    return Nodes(numbers)


def _processes(spec: ir.Spec) -> list[ty.Type]:
    keys = {v.type.key for v in spec.variables if isinstance(v.type, ty.Map)}
    actors = (action.parameters[0].type for action in spec.actions if action.parameters)
    return list(dict.fromkeys(t for t in actors if t in keys and isinstance(t, ty.Sort | ty.Order)))
