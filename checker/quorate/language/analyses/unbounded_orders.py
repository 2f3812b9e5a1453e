"""The orders that have no end in the real system, such as ballots and terms. Only an instance gives them one.

Liveness depends on the difference: a run can use up the ballots of an instance, but not those of the real system. All
other orders are like sorts, which are finite at any size.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import computed_binders, walk_parts, walk_with_callees

_COMPARISONS = ("<", "<=", ">", ">=")


def unbounded_orders(spec: ir.Spec) -> frozenset[str]:
    """The orders in which steps move on: by `.next` or `.prev`, or by choosing elements and comparing them."""
    if not spec.orders:
        return frozenset()
    steps = list(walk_with_callees(spec, spec.actions))
    stepped = stepped_orders(spec) - node_orders(spec)
    compared = {part.left.type for part in steps if isinstance(part, ir.Binary) and part.operator in _COMPARISONS}
    compared |= {part.key.type for part in steps if isinstance(part, ir.Extreme)}
    compared |= {part.type for part in steps if isinstance(part, ir.First)}
    moving = {part for type_ in compared for part in ty.types_in(type_, spec)} & _chosen_types(spec, steps)
    protocol = tuple(
        replace(action, ghost_updates=()) for action in spec.actions
    )  # ghost code must not make an order end
    moving -= node_types(spec) | counted_types(spec, protocol)
    return frozenset(
        order.name
        for order in spec.orders
        if order.name in stepped or (ty.Order(order.name) in moving and not _is_order_of_processes(spec, order))
    )


def stepped_orders(spec: ir.Spec) -> frozenset[str]:
    """The orders whose next or previous elements the spec uses, or that index a sequence."""
    found = set[str]()
    for part in walk_parts(spec):
        match part:
            case ir.Next(type=ty.Order(name)) | ir.Previous(type=ty.Order(name)) | ty.Seq(ty.Order(name), _):
                found.add(name)
    return frozenset(found)


def is_node_or_counted_order(spec: ir.Spec, order: str) -> bool:
    """Whether the elements are nodes, or are counted."""
    return ty.Order(order) in [*node_types(spec), *(p.of for p in walk_parts(spec) if isinstance(p, ir.SizeOf))]


def counted_types(spec: ir.Spec, root: object) -> frozenset[ty.Type]:
    """The types whose `size` a part of the spec uses."""
    return frozenset(part.of for part in walk_with_callees(spec, root) if isinstance(part, ir.SizeOf))


def node_types(spec: ir.Spec) -> frozenset[ty.Type]:
    """The types whose elements have a role, form quorums, or send or receive messages."""
    found = [role.type for role in spec.roles] + [quorum.of for quorum in spec.quorums]
    found += [end for message in spec.messages for end in (message.sender, message.receiver) if end is not None]
    return frozenset(found)


def node_orders(spec: ir.Spec) -> frozenset[str]:
    """The orders of nodes. Their end is real: a step that passes it is disabled in each larger system too."""
    return frozenset(type_.name for type_ in node_types(spec) if isinstance(type_, ty.Order))


def _stored_value_types(spec: ir.Spec, type_: ty.Type) -> Iterator[ty.Type]:
    """The type and all types in its values, except keys of maps, and elements of orders that sets contain."""
    yield type_
    inner = ty.component_types(type_, spec)
    if isinstance(type_, ty.Set) and isinstance(type_.item, ty.Order):
        inner = ()
    elif isinstance(type_, ty.Map | ty.Seq):
        inner = inner[1:]
    for each in inner:
        yield from _stored_value_types(spec, each)


def without_unused_parts(spec: ir.Spec) -> ir.Spec:
    """The spec without proofs and instances, and without the definitions and procedures that the rest does not use."""
    bare = replace(spec, proofs=(), step_proofs=(), rankings=(), refinements=(), instances=())
    found = walk_with_callees(spec, replace(bare, definitions=(), procedures=()))
    names = {part.name for part in found if isinstance(part, (ir.DefinitionDecl, ir.ProcedureDecl))}
    definitions = tuple(definition for definition in spec.definitions if definition.name in names)
    return replace(bare, definitions=definitions, procedures=tuple(p for p in spec.procedures if p.name in names))


def enumerated_types(spec: ir.Spec, root: object, but: Collection[int] = ()) -> Iterator[ty.Type]:
    """The types whose values a part of the spec counts, or tries all of, unless for a name with a uid in `but`."""
    found = list(walk_with_callees(spec, root))
    given = {id(binder) for part in found for binder in computed_binders(part)}
    for part in found:
        match part:
            case ir.Binder(domain=None) if id(part) not in given and part.uid not in but:
                yield part.type
            case ir.SizeOf(of=type_) | ir.ConstantDecl(type=type_) | ir.VariableDecl(type=type_, initial=None):
                yield type_


def _chosen_types(spec: ir.Spec, steps: list[object]) -> set[ty.Type]:
    """The types in the values that steps choose. A message that a step receives is not chosen."""
    binders = [part.binder for part in steps if isinstance(part, ir.Pick | ir.Extreme)]
    binders += [
        b for a in spec.actions for b in a.parameters[: -1 if a.takes_message or a.sends_queued_message else None]
    ]
    types = [binder.type for binder in binders] + [part.type for part in steps if isinstance(part, ir.First)]
    return {part for type_ in types for part in ty.types_in(type_, spec)}


def _is_order_of_processes(spec: ir.Spec, order: ir.OrderDecl) -> bool:
    """Whether the elements are processes without a role: each step that chooses one has one as its first parameter,
    and the state has them only as keys and in sets."""
    type_ = ty.Order(order.name)
    stored = (variable.type for variable in spec.variables if variable.kind != "observer")
    if order.from_zero or any(type_ in _stored_value_types(spec, each) for each in stored):
        return False
    for action in spec.actions:
        binders = [*action.parameters, *(p.binder for p in walk_with_callees(spec, action) if isinstance(p, ir.Pick))]
        chooses = any(type_ in ty.types_in(binder.type, spec) for binder in binders)
        if chooses and [first.type for first in action.parameters[:1]] != [type_]:
            return False
    return True
