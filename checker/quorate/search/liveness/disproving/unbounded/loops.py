"""The fair loops in a graph of abstract states. They are candidates: only a real run can confirm one."""

from collections.abc import Callable, Iterator, Sequence

from quorate.interpret.interpreter import EnabledStep
from quorate.search.liveness.disproving.unbounded.graph import AbstractGraph, Node, ShiftEdge
from quorate.search.liveness.fair_graph import FairGraph, GraphStep, fair_components
from quorate.search.liveness.fair_runs import fair_loop
from quorate.support.frozen import frozen
from quorate.support.graphs import strong_components

_GROWTH = 0  # the number of a weakly fair group that is always enabled, and that the steps which grow take


@frozen
class LoopCandidate:
    """A loop from a node. Without steps in the loop, the run stops there."""

    start: Node
    loop: Sequence[ShiftEdge]

    @property
    def steps(self) -> list[EnabledStep]:
        """The steps of the stem and of one round."""
        return [edge.step.taken for edge in (*self.start.stem()[1], *self.loop)]


def loop_candidates(graph: AbstractGraph, usable: Callable[[Node, ShiftEdge], bool]) -> Iterator[LoopCandidate]:
    """Yield the candidates: runs that stop or loop within the bounds, then growing ones, then those beyond them.

    Loops have only `usable` edges.
    """
    waiting = [node for node in graph.nodes if node.key.assumed and node.edges is not None]
    inside, outside = ([node for node in waiting if node.inside is is_inside] for is_inside in (True, False))
    for stops, nodes, growing in ((inside, inside, False), ([], waiting, True), (outside, outside and waiting, False)):
        for node in stops:
            if node.key.again and not node.failed and not graph.system.enabled(node.state).groups:
                yield LoopCandidate(node, ())
        for component in _components(nodes, usable, growing):
            yield from _fair_loops(graph, component, growing)


def _components(
    nodes: list[Node], usable: Callable[[Node, ShiftEdge], bool], growing: bool
) -> Iterator[dict[Node, list[ShiftEdge]]]:
    """Yield the strongly connected components, with their edges. With `growing`, those in which a step grows."""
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
    for component in sorted(map(set, strong_components(targets)), key=min):
        inner = {nodes[n]: [edge for edge in edges[n] if number[edge.target] in component] for n in sorted(component)}
        if any(edge.grows or not growing for out in inner.values() for edge in out):
            yield inner


def _fair_loops(graph: AbstractGraph, component: dict[Node, list[ShiftEdge]], growing: bool) -> Iterator[LoopCandidate]:
    """Yield a fair loop in each fair part of a component.

    Each edge becomes a state of a `FairGraph`, since steps between the same nodes can lead to different real states.
    """
    view, nodes = graph.view, list(component)
    place = {node: n for n, node in enumerate(nodes)}
    edges = list[ShiftEdge]()
    names = [
        {g: view.name(g, view.abstract_state(n.state)) for g in graph.system.enabled(n.state).groups} for n in nodes
    ]
    number = {name: n for n, name in enumerate({name for node_names in names for name in node_names.values()}, start=1)}
    strong = {
        number[name] for node_names in names for group, name in node_names.items() if graph.system.is_strong(group)
    }
    enabled = [frozenset([*map(number.__getitem__, node_names.values()), *[_GROWTH] * growing]) for node_names in names]
    steps: list[list[GraphStep]] = [[] for _ in nodes]
    for at, (node, out) in enumerate(component.items()):
        for edge in out:
            here, there = view.abstract_state(node.state), view.abstract_state(edge.step.taken.state)
            served = {number[names[at][edge.step.group]] if edge.step.group else None, _GROWTH if edge.grows else None}
            if there.marks != here.marks:  # a name may stand for another group afterwards
                served.update(
                    n for (_, ranks), n in number.items() if any(here.has_mark_moved(*r, there) for r in ranks)
                )
            steps[at].append(GraphStep(len(steps), 0, None))
            steps.append([GraphStep(place[edge.target], 0, group) for group in served])
            enabled.append(enabled[at])
            edges.append(edge)
    numbered = FairGraph(steps, enabled, frozenset(strong))
    for fair in sorted((part for part in fair_components(numbered, range(len(steps))) if len(part) > 1), key=min):
        if starts := [nodes[n] for n in sorted(fair) if n < len(nodes) and nodes[n].key.again]:
            start = min(starts, key=lambda node: len(node.stem()[1]))
            loop = fair_loop(numbered, place[start], fair)
            yield LoopCandidate(start, [edges[n - len(nodes)] for n in loop if n >= len(nodes)])
