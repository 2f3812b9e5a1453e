"""The sorts whose elements are nodes, and different names in a trace that may mean the same element."""

from collections.abc import Callable, Iterable, Iterator

from quorate.conform.resolve.map_file import NameMap
from quorate.conform.stepping.trace_values import ElementNames
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import Diagnostic, SpecError, did_you_mean


def node_sorts(spec: ir.Spec, renaming: NameMap) -> frozenset[str]:
    """The sorts and orders to which `nodes` of a map file applies. Raises SpecError (Q1004)."""
    names = [*(each.name for each in spec.sorts), *(each.name for each in spec.orders)]
    for name in renaming.node_sorts or ():
        if name not in names:
            message = f"`node_sorts` names `{name}`, which is not a sort or order of the spec"
            raise SpecError([Diagnostic("Q1004", message, hint=did_you_mean(name, names))])
    ends = {ty.show(end) for message in spec.messages for end in (message.sender, message.receiver) if end is not None}
    return declared_node_sorts(spec, renaming) | ends


def declared_node_sorts(spec: ir.Spec, renaming: NameMap) -> frozenset[str]:
    """The sorts and orders of roles, quorums and `node_sorts`. They have only the elements that the trace shows."""
    roles, quorums = (role.name for role in spec.roles), (ty.show(quorum.of) for quorum in spec.quorums)
    return frozenset((*roles, *quorums, *(renaming.node_sorts or ())))


def node_ambiguity(names: ElementNames, renaming: NameMap) -> str:
    """A text if a sort has two names of one node, and the sort of this node is not known."""
    if renaming.nodes and renaming.node_sorts is None:
        known: dict[str, Iterable[str | int]] = {**names.elements, **names.numbers}
        placed = {str(node) for sort in names.of_nodes for node in known.get(sort, ())}
        nodes = {name: str(node) for name, node in renaming.nodes.items() if str(node) not in placed}
        for sort in sorted(names.elements.keys() - names.of_nodes):
            for one, other in _pairs_with_same_key(names.elements[sort], lambda name: nodes.get(name, name)):
                if str(one) == str(other) and str(one) not in nodes:
                    continue
                return (
                    f"`{one}` and `{other}` are one node in the map file, but two elements of {sort}; "
                    f'add `node_sorts = ["{sort}"]` there if these are nodes, or `node_sorts = []` if they are data'
                )
    return ""


def spelling_warnings(names: ElementNames, lanes: Iterable[object]) -> Iterator[tuple[str, str]]:
    """For each sort with names that differ only in case, spaces or quotes: its name, and a warning."""
    elements = {sort: list(known) for sort, known in names.elements.items() if sort not in names.closed}
    named = {str(name) for known in names.elements.values() for name in known}
    nodes: list[str | int] = [lane for lane in lanes if isinstance(lane, str)]
    for sort, known in (elements if named.issuperset(nodes) else {**elements, "the nodes": nodes}).items():
        for one, other in _pairs_with_same_key(known, lambda name: "".join(name.casefold().split())):
            fix = "use one spelling, or list both in `nodes` of the header if they differ"
            yield sort, f"{one!r} and {other!r} count as two elements of {sort}; {fix}"
            break


def _pairs_with_same_key(
    names: Iterable[str | int], key: Callable[[str], str]
) -> Iterator[tuple[str | int, str | int]]:
    first: dict[str, str | int] = {}
    for name in names:
        if (other := first.setdefault(key(str(name)), name)) != name:
            yield other, name
