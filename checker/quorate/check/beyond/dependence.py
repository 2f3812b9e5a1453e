"""The ways in which a design can depend on the size of a sort or an order."""

from collections.abc import Iterable

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import counted_types, enumerated_types, node_types
from quorate.language.traverse import walk_with_callees

_COMPARISONS = ("==", "!=", "<", "<=", ">", ">=")


def has_fixed_count(spec: ir.Spec, name: str) -> bool:
    """Whether a step or a property counts elements, other than to compare them with the size of their whole type."""
    types = (ty.Sort(name), ty.Order(name))

    def counts(root: object) -> set[int]:
        return {id(part) for part in walk_with_callees(spec, root) if _counted_type(part) in types}

    root = (spec.actions, [each for each in spec.properties if each.kind != "assume"], spec.liveness)
    relative = set[int]()
    for part in walk_with_callees(spec, root):
        if isinstance(part, ir.Binary) and part.operator in _COMPARISONS and (compared := counts(part)):
            if counted_types(spec, part).isdisjoint(types):
                return True
            relative |= compared
    return counts(root) != relative


def _counted_type(part: object) -> ty.Type | None:
    match part:
        case ir.Size(operand=operand) if isinstance(operand.type, ty.Set):
            return operand.type.item
        case ir.Fold(kind="sum"):
            return part.binders[0].type
        case _:
            return None


def observed_types(spec: ir.Spec, root: object) -> set[str]:
    """Return the sorts and orders whose end a part of the spec can see, as in `forall r in Round: r <= round`.

    To choose an element or to fill a map does not show the end.
    """
    binders = [part.binder for part in walk_with_callees(spec, root) if isinstance(part, ir.Pick | ir.MapOf)]
    binders += [binder for action in spec.actions for binder in action.parameters]
    return _names(spec, enumerated_types(spec, root, but={binder.uid for binder in binders}))


def pools(spec: ir.Spec) -> set[str]:
    """Return the sorts and orders, other than those of nodes, in which a step can search in vain for an element."""
    return _names(spec, enumerated_types(spec, spec.actions)) - _names(spec, node_types(spec))


def _names(spec: ir.Spec, types: Iterable[ty.Type]) -> set[str]:
    return {part.name for each in types for part in ty.types_in(each, spec) if isinstance(part, ty.Sort | ty.Order)}
