"""The fair loops in a graph of outlines. They are candidates: only a real run can confirm one."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Hashable, Iterator, Sequence

from quorate.search.liveness.endless.graph import Node, OutlineGraph, ShiftEdge
from quorate.search.liveness.fair_graph import FairGraph, GraphStep, fair_components
from quorate.search.liveness.fair_runs import fair_loop
from quorate.support.frozen import frozen
from quorate.support.graphs import components

_GROWTH = 0  # the number of a weakly fair group that is always enabled, and that the steps which grow take


@frozen
class LoopCandidate:
    """A loop from the last node of each stem. Without steps in the loop, the run stops there."""

    stems: Sequence[Sequence[Node]]
    loop: Sequence[ShiftEdge]


def candidates(graph: OutlineGraph, usable: Callable[[Node, ShiftEdge], bool]) -> Iterator[LoopCandidate]:
    """Runs that stop or loop within the bounds, then those that grow. Loops have only `usable` edges."""
    waiting = [node for node in graph.nodes if node.key.assumed and node.edges is not None]
    for node in waiting:
        if node.inside and node.key.again and not node.failed and not graph.system.enabled(node.state).groups:
            yield LoopCandidate([_ancestors(node)], ())
    for growing in (False, True):
        nodes = [node for node in waiting if growing or node.inside]
        for component in _components(nodes, usable, growing):
            yield from _loops(graph, component, growing)


def _components(
    nodes: list[Node], usable: Callable[[Node, ShiftEdge], bool], growing: bool
) -> Iterator[dict[Node, list[ShiftEdge]]]:
    """The strongly connected components, with their edges. With `growing`, those in which a step grows."""
    number = {node: n for n, node in enumerate(nodes)}
    edges = [
        [
            edge
            for edge in node.edges or ()
            if edge.target in number and (growing or not edge.grows) and usable(node, edge)
        ]
        for node in nodes
    ]
    targets = {n: [number[edge.target] for edge in out] for n, out in enumerate(edges)}
    for component in sorted(map(set, components(targets)), key=min):
        inner = {nodes[n]: [edge for edge in edges[n] if number[edge.target] in component] for n in sorted(component)}
        if any(edge.grows or not growing for out in inner.values() for edge in out):
            yield inner


def _loops(graph: OutlineGraph, component: dict[Node, list[ShiftEdge]], growing: bool) -> Iterator[LoopCandidate]:
    """A fair loop in each fair part of a component.

    Each edge becomes a state of a `FairGraph`, since steps between the same nodes can lead to different real states.
    """
    view, nodes = graph.view, list(component)
    place, edges = {node: n for n, node in enumerate(nodes)}, list[ShiftEdge]()
    groups: dict[Hashable, int] = {None: _GROWTH}
    strong: set[int] = set()
    steps: list[list[GraphStep]] = [[] for _ in nodes]
    enabled = [frozenset[int]()] * len(nodes)
    about = _strong_groups(graph, nodes)
    for node, out in component.items():
        here, found = view.outline(node.state), graph.system.enabled(node.state)
        real = dict.fromkeys([*(step.group for step in found.steps if step.group is not None), *found.cut])
        named = {group: groups.setdefault(view.name(group, here), len(groups)) for group in real}
        strong.update(number for group, number in named.items() if graph.system.steps.strong(group))
        enabled[place[node]] = frozenset([*named.values(), *([_GROWTH] if growing else [])])
        for edge in out:
            there = view.outline(edge.step.taken.state)
            served = {named.get(edge.step.group) if edge.step.group else None, _GROWTH if edge.grows else None}
            if there.marks != here.marks:  # a name may stand for another group afterwards
                served.update(n for group, n in named.items() if view.name(group, there) != view.name(group, here))
                moved = (name for name, ranks in about.items() if any(here.moves(*rank, there) for rank in ranks))
                served.update(groups.setdefault(name, len(groups)) for name in moved)
            steps[place[node]].append(GraphStep(len(steps), 0, None))
            steps.append([GraphStep(place[edge.target], 0, group) for group in served])
            enabled.append(enabled[place[node]])
            edges.append(edge)
    numbered = FairGraph(steps, enabled, frozenset(strong))
    for fair in sorted((each for each in fair_components(numbered, range(len(steps))) if len(each) > 1), key=min):
        starts = {nodes[n] for n in fair if n < len(nodes) and nodes[n].key.again}
        if not starts:
            continue
        stem = _shortest(graph, starts)
        loop = fair_loop(numbered, place[stem[-1]], fair)
        yield LoopCandidate([stem, _ancestors(stem[-1])], [edges[n - len(nodes)] for n in loop if n >= len(nodes)])


def _strong_groups(graph: OutlineGraph, nodes: Sequence[Node]) -> dict[Hashable, list[tuple[int, int]]]:
    """The names of the strongly fair groups that these nodes enable, with the order and the rank of each element.

    Such a name can stand for another group in each round, even if it is disabled while the marks move.
    """
    system, found = graph.system, {}
    for node in nodes:
        outline = graph.view.outline(node.state)
        for group in filter(system.steps.strong, system.enabled(node.state).groups):
            elements = system.parameters(group).elements
            ranks = zip((order for order, _ in elements), outline.ranks(elements), strict=True)
            found[graph.view.name(group, outline)] = list(ranks)
    return found


def _ancestors(node: Node) -> list[Node]:
    found = [node]
    while (parent := found[-1].parent) is not None:
        found.append(parent)
    return found[::-1]


def _shortest(graph: OutlineGraph, goals: set[Node]) -> list[Node]:
    """A shortest path to one of the goals, on which no step grows."""
    paths = {node: _ancestors(node) for node in graph.initial}
    todo = deque(paths)
    while (node := todo.popleft()) not in goals:
        for edge in node.edges or ():
            if not edge.grows and edge.target not in paths:
                paths[edge.target] = [*paths[node], edge.target]
                todo.append(edge.target)
    return paths[node]
