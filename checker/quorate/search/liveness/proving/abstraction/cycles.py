"""Whether the counterpart of a fair run can stay forever among the states in which a goal is pending.

Such a run ends in a strongly connected component. A place that no step of the component changes is *fixed*: it has one
real number there. Other numbers are known by their distances from the fixed ones. Each rule names steps or states that
the run cannot repeat forever, and the components of the rest are tried again:

* A number that never rises cannot fall forever. One that never falls passes each fixed number if it rises forever.
* A bag or queue cannot deliver messages from the pool forever, unless the pool also gets such messages.
* A reliable network delivers each message. A strongly fair handler gets one that is sent again and again, and one of
  finitely many is, if all are below a fixed number.
* A group that is due in all states is taken, and so is a strongly fair one that is due in some. Its numbers must be
  fixed, or for strong fairness below a fixed one. If the pool can be ahead of a message, its queue must be reliable.
* The pool keeps slow steps waiting only while it gets new messages, if its handlers are patient.
* A real run stops if its steps only add finitely many messages to sets. Then no slow step waits.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator
from functools import cached_property
from itertools import chain
from math import inf
from typing import TypeAlias

from quorate.search.liveness.proving.abstraction.graph import Edge, Graph, Node
from quorate.search.liveness.proving.abstraction.pools import Pooled
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape
from quorate.search.liveness.proving.abstraction.zones import ZERO, Point, Zone
from quorate.support.graphs import components

_Part: TypeAlias = dict[Node, list[Edge]]
_Distances: TypeAlias = tuple[tuple[tuple[float, float], ...], ...]
"""For each of some numbers and each fixed one, the least and the greatest value of their difference."""


def may_be_violated(graph: Graph) -> bool:
    """Whether no rule excludes some component. Raises the exceptions of the graph."""
    todo = [{node: node.edges for node in graph.nodes.values() if node.may_last}]
    while todo:
        part = todo.pop()
        nodes = {node.number: node for node in part}
        targets = {node.number: [x.target.number for x in edges if x.target in part] for node, edges in part.items()}
        for numbers in components(targets):
            inside = dict.fromkeys(nodes[each] for each in numbers)
            component = {node: [edge for edge in part[node] if edge.target in inside] for node in inside}
            graph.meter.spend(5 * sum(1 + len(edges) for edges in component.values()))
            if any(node.may_miss for node in component):
                if (rest := _Component(graph, component).rest()) is component:
                    return True
                todo.append(rest)
    return False


class _Component:
    def __init__(self, graph: Graph, part: _Part) -> None:
        self._graph, self._part, self._system, self._network = graph, part, graph.system, graph.network
        self._edges = [(node, edge) for node, edges in part.items() for edge in edges]
        self._empties = any(edge.effect.emptied for _, edge in self._edges)
        self._rising, self._falling = set[Hashable](), set[Hashable]()
        for node, edge in self._edges:
            both, moves, zone = node.places.keys() ^ edge.target.places.keys(), [*_moves(node, edge)], edge.move.zone
            self._rising.update(both, (place for place, old, new in moves if zone.greatest(new, old) > 0))
            self._falling.update(both, (place for place, old, new in moves if zone.greatest(old, new) > 0))
        self._fixed = [x for x in next(iter(part)).places if x not in self._rising and x not in self._falling]
        self._taken, self._pooled = (defaultdict[Shape, set[_Distances]](set) for _ in range(2))
        for node, edge in self._edges:
            if group := edge.effect.group:
                self._taken[group.shape].add(self._distances(node, edge.move.zone, *group.points))
            for each in edge.pooled:
                self._pooled[each.shape].add(self._distances(node, edge.move.zone, *each.points))

    def rest(self) -> _Part:
        """The part without what the rules exclude. It is the same object if they exclude nothing."""
        due = {node: [*self._due(node)] for node in self._part}
        always = set.intersection(*({(group, _exact(far)) for group, far in each} for each in due.values()))
        if any(self._is_never_taken(group, far) for group, far in always):
            return {}
        rest = {
            node: [edge for edge in edges if not self._is_finite(node, edge)]
            for node, edges in self._part.items()
            if not any(
                group.name in self._system.strong and self._is_never_taken(group, far) for group, far in due[node]
            )
            and (node.may_stop or not self._stops)
        }
        return self._part if len(rest) == len(self._part) and sum(map(len, rest.values())) == len(self._edges) else rest

    def _distances(self, node: Node, zone: Zone, *points: Point) -> _Distances:
        fixed = [ZERO, *(node.places[each] for each in self._fixed)] if points else []
        return tuple(tuple((-zone.greatest(x, each), zone.greatest(each, x)) for x in fixed) for each in points)

    def _overlaps(self, far: _Distances, others: set[_Distances]) -> bool:
        """Whether some numbers can be those of one of the others."""
        if far in others:
            return True
        self._graph.meter.spend(len(others))
        ranges = [*chain(*far)]
        return any(all(a <= d and c <= b for (a, b), (c, d) in zip(ranges, chain(*x), strict=True)) for x in others)

    # --- fairness -----------------------------------------------------------------------------------------------------

    def _due(self, node: Node) -> Iterator[tuple[Shape, _Distances]]:
        for group in node.due | node.due_alone if self._is_quiet else node.due:
            kind = self._system.received_by(group.shape.name)
            if not self._network.is_behind_pool(kind) or self._is_reliable(kind):
                yield group.shape, self._distances(node, node.scene.layout.zone, *group.points)

    def _is_reliable(self, kind: Hashable) -> bool:
        return self._network.kinds[kind].reliable and not (self._empties and self._network.kinds[kind].queues)

    def _is_never_taken(self, group: Shape, far: _Distances) -> bool:
        """Whether a group has finitely many values, and the run takes none. In a set, idle receipts do not count."""
        if not _is_bounded(far) or self._overlaps(far, self._taken[group]):
            return False
        is_consumed = self._system.received_by(group.name) in self._network.consumed
        return not (is_consumed and self._overlaps(far, self._idle[group]))

    @cached_property
    def _idle(self) -> defaultdict[Shape, set[_Distances]]:
        """The receipts from the pool that change nothing, and can repeat. They are not among the steps of the graph."""
        found, graph = defaultdict[Shape, set[_Distances]](set), self._graph
        for node in {(x.scene, x.pool, *map(x.places.get, self._fixed)): x for x in self._part}.values():
            for message, receipts in (graph.receipts(node.scene, each) for _, each in graph.pools.parts(node.pool)):
                for zone, effect in (case for each in receipts for case in each.cases):
                    graph.meter.spend(3)
                    if effect.is_idle and effect.group and not self._runs_out(node, zone, message):
                        found[effect.group.shape].add(self._distances(node, zone, *effect.group.points))
        return found

    @cached_property
    def _is_quiet(self) -> bool:
        """Whether the pool cannot keep a slow step waiting forever."""
        network, system = self._network, self._system
        awaited = (each for each in network.pooled_kinds if not system.awaited.isdisjoint(system.takers(each)))
        return not any(self._pooled.values()) and all(network.kinds[each].patient for each in awaited)

    @cached_property
    def _stops(self) -> bool:
        sent = (self._distances(node, x.move.zone, *each.points) for node, x in self._edges for each in x.effect.sent)
        return all(edge.effect.only_adds for _, edge in self._edges) and all(map(_is_bounded, sent))

    # --- steps that cannot repeat -------------------------------------------------------------------------------------

    def _is_finite(self, node: Node, edge: Edge) -> bool:
        """Whether a run that stays in the component takes the step only finitely often."""
        zone = edge.move.zone
        for place, before, after in _moves(node, edge):
            if place not in self._rising and zone.greatest(after, before) < 0:
                return True
            only_rises = place not in self._falling and zone.greatest(before, after) < 0
            if only_rises and _is_bounded(self._distances(node, zone, before)):
                return True
        if edge.from_pool and self._runs_out(node, zone, edge.from_pool):
            return True
        return any(self._is_never_received(node, edge, each) for each in edge.pooled)

    def _runs_out(self, node: Node, zone: Zone, message: Item) -> bool:
        if message.shape.name not in self._network.consumed:
            return False
        return not self._overlaps(self._distances(node, zone, *message.points), self._pooled[message.shape])

    def _is_never_received(self, node: Node, edge: Edge, message: Item) -> bool:
        """Whether a message must arrive if a step gives it to the pool again and again, but no step receives it."""
        far, is_reliable = self._distances(node, edge.move.zone, *message.points), self._is_reliable(message.shape.name)
        if not is_reliable and (self._network.kind_of(message.shape).queues or not _is_bounded(far)):
            return False
        receipts = (self._graph.receipts(edge.target.scene, x)[1] for x in Pooled.of(message).after(edge.move))
        groups = set.intersection(*({group.shape for steps in each for group in steps.due} for each in receipts))
        return any(
            (is_reliable or group.name in self._system.strong)
            and not self._overlaps(far, self._taken[group])
            and not self._overlaps(far, self._idle[group])
            for group in groups
        )


def _moves(node: Node, edge: Edge) -> Iterator[tuple[Hashable, Point, Point]]:
    """Each place that a step may change, with its numbers before and after."""
    after, before = edge.target.places, edge.move.before
    for place, old in node.places.items():
        if place in after and (new := before(after[place])) != old:
            yield place, old, new


def _exact(far: _Distances) -> _Distances:
    return tuple(tuple((low, high) if low == high else (-inf, inf) for low, high in each) for each in far)


def _is_bounded(far: _Distances) -> bool:
    return all(any(high < inf for _, high in each) for each in far)
