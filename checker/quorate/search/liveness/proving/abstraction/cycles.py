"""Whether the counterpart of a fair run can stay forever among the states in which a goal is pending.

Such a run ends in a strongly connected component. A place that no step of the component changes is *fixed*: it has one
real number there. Other numbers are known by their distances from the fixed ones. Each rule names steps or states that
the run cannot repeat forever, and the components of the rest are tried again:

* A number that never rises cannot fall forever. One that never falls passes each fixed number if it rises forever.
* A bag or queue cannot deliver messages from the may-set forever, unless the may-set also gets such messages.
* A reliable network delivers each message. A strongly fair handler gets one that is sent again and again, and one of
  finitely many is, if all are below a fixed number.
* A group that is due in all states is taken, and so is a strongly fair one that is due in some. Its numbers must be
  fixed, or for strong fairness below a fixed one. If the may-set can be ahead of a message, its queue must be reliable.
* The may-set keeps slow steps waiting only while it gets new messages, if its handlers are patient.
* A real run stops if its steps only add finitely many messages to sets. Then no slow step waits.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator
from functools import cached_property
from itertools import chain
from math import inf

from quorate.search.liveness.proving.abstraction.graph import Edge, Graph, Node
from quorate.search.liveness.proving.abstraction.may_sets import MessageRange
from quorate.search.liveness.proving.abstraction.shapes import Item, Shape
from quorate.search.liveness.proving.abstraction.zones import ZERO, Point, Zone
from quorate.support.graphs import strong_components

type _Part = dict[Node, list[Edge]]
type _Distances = tuple[tuple[tuple[float, float], ...], ...]
"""For each of some numbers and each fixed one, the least and the greatest value of their difference."""


def may_be_violated(graph: Graph) -> bool:
    """Return whether the graph has a component that no rule excludes. Raises the exceptions of the graph."""
    todo = [{node: node.edges for node in graph.nodes.values() if node.may_last}]
    while todo:
        part = todo.pop()
        nodes = {node.number: node for node in part}
        targets = {node.number: [x.target.number for x in edges if x.target in part] for node, edges in part.items()}
        for numbers in strong_components(targets):
            inside = dict.fromkeys(nodes[number] for number in numbers)
            component = {node: [edge for edge in part[node] if edge.target in inside] for node in inside}
            graph.meter.spend(5 * sum(1 + len(edges) for edges in component.values()))
            if any(node.may_miss for node in component):
                if (rest := _Component(graph, component).remaining_part()) is component:
                    return True
                todo.append(rest)
    return False


class _Component:
    """A strongly connected component, to which the rules of this module are applied."""

    def __init__(self, graph: Graph, part: _Part) -> None:
        self._graph = graph
        self._part = part
        self._system = graph.system
        self._network = graph.network
        self._edges = [(node, edge) for node, edges in part.items() for edge in edges]
        self._empties = any(edge.effect.emptied for _, edge in self._edges)
        self._rising, self._falling = set[Hashable](), set[Hashable]()
        for node, edge in self._edges:
            both, moves, zone = (
                node.places.keys() ^ edge.target.places.keys(),
                [*_changed_places(node, edge)],
                edge.move.zone,
            )
            self._rising.update(both, (place for place, old, new in moves if zone.max_difference(new, old) > 0))
            self._falling.update(both, (place for place, old, new in moves if zone.max_difference(old, new) > 0))
        self._fixed = [x for x in next(iter(part)).places if x not in self._rising and x not in self._falling]
        self._taken, self._to_may_set = (defaultdict[Shape, set[_Distances]](set) for _ in range(2))
        for node, edge in self._edges:
            if group := edge.effect.group:
                self._taken[group.shape].add(self._distances(node, edge.move.zone, *group.points))
            for message in edge.to_may_set:
                self._to_may_set[message.shape].add(self._distances(node, edge.move.zone, *message.points))

    def remaining_part(self) -> _Part:
        """Return the part without what the rules exclude. It is the same object if they exclude nothing."""
        due = {node: [*self._due_groups(node)] for node in self._part}
        always = set.intersection(
            *({(group, _only_exact_distances(far)) for group, far in groups} for groups in due.values())
        )
        if any(self._is_never_taken(group, far) for group, far in always):
            return {}
        rest = {
            node: [edge for edge in edges if not self._is_taken_finitely(node, edge)]
            for node, edges in self._part.items()
            if not any(
                group.name in self._system.strong and self._is_never_taken(group, far) for group, far in due[node]
            )
            and (node.may_stop or not self._real_run_stops)
        }
        return self._part if len(rest) == len(self._part) and sum(map(len, rest.values())) == len(self._edges) else rest

    def _distances(self, node: Node, zone: Zone, *points: Point) -> _Distances:
        """Return the least and the greatest distance of each point from 0 and from each fixed number."""
        fixed = [ZERO, *(node.places[place] for place in self._fixed)] if points else []
        return tuple(
            tuple((-zone.max_difference(x, point), zone.max_difference(point, x)) for x in fixed) for point in points
        )

    def _overlaps(self, far: _Distances, others: set[_Distances]) -> bool:
        """Return whether numbers with the distances `far` can be the same as those of one of the `others`."""
        if far in others:
            return True
        self._graph.meter.spend(len(others))
        ranges = [*chain(*far)]
        return any(all(a <= d and c <= b for (a, b), (c, d) in zip(ranges, chain(*x), strict=True)) for x in others)

    # --- fairness -----------------------------------------------------------------------------------------------------

    def _due_groups(self, node: Node) -> Iterator[tuple[Shape, _Distances]]:
        for group in node.due | node.due_alone if self._is_quiet else node.due:
            kind = self._system.kind_received_by(group.shape.name)
            if not self._network.is_behind_may_set(kind) or self._is_reliable(kind):
                yield group.shape, self._distances(node, node.scene.layout.zone, *group.points)

    def _is_reliable(self, kind: Hashable) -> bool:
        return self._network.kinds[kind].reliable and not (self._empties and self._network.kinds[kind].queues)

    def _is_never_taken(self, group: Shape, far: _Distances) -> bool:
        """Return whether a group has finitely many values, and the run takes none.

        In a set, idle receipts do not count.
        """
        if not _is_bounded(far) or self._overlaps(far, self._taken[group]):
            return False
        is_consumed = self._system.kind_received_by(group.name) in self._network.consumed
        return not (is_consumed and self._overlaps(far, self._idle_receipts[group]))

    @cached_property
    def _idle_receipts(self) -> defaultdict[Shape, set[_Distances]]:
        """The receipts from the may-set that change nothing, and can repeat.

        They are not among the steps of the graph.
        """
        idle = defaultdict[Shape, set[_Distances]](set)
        graph = self._graph
        for node in {(x.scene, x.may_set, *map(x.places.get, self._fixed)): x for x in self._part}.values():
            for message, receipts in (
                graph.receipts(node.scene, messages) for _, messages in graph.may_sets.split_bits(node.may_set)
            ):
                for zone, effect in (case for receipt in receipts for case in receipt.cases):
                    graph.meter.spend(3)
                    if effect.is_idle and effect.group and not self._runs_out(node, zone, message):
                        idle[effect.group.shape].add(self._distances(node, zone, *effect.group.points))
        return idle

    @cached_property
    def _is_quiet(self) -> bool:
        """Whether the may-set cannot keep a slow step waiting forever."""
        network, system = self._network, self._system
        awaited = (
            kind for kind in network.may_set_kinds if not system.awaited.isdisjoint(system.receiving_actions(kind))
        )
        return not any(self._to_may_set.values()) and all(network.kinds[kind].patient for kind in awaited)

    @cached_property
    def _real_run_stops(self) -> bool:
        sent = (
            self._distances(node, x.move.zone, *message.points) for node, x in self._edges for message in x.effect.sent
        )
        return all(edge.effect.only_adds for _, edge in self._edges) and all(map(_is_bounded, sent))

    # --- steps that cannot repeat -------------------------------------------------------------------------------------

    def _is_taken_finitely(self, node: Node, edge: Edge) -> bool:
        """Return whether a run that stays in the component takes the step only finitely often."""
        zone = edge.move.zone
        for place, before, after in _changed_places(node, edge):
            if place not in self._rising and zone.max_difference(after, before) < 0:
                return True
            only_rises = place not in self._falling and zone.max_difference(before, after) < 0
            if only_rises and _is_bounded(self._distances(node, zone, before)):
                return True
        if edge.from_may_set and self._runs_out(node, zone, edge.from_may_set):
            return True
        return any(self._is_never_received(node, edge, message) for message in edge.to_may_set)

    def _runs_out(self, node: Node, zone: Zone, message: Item) -> bool:
        """Return whether a message is consumed, and the component gives the may-set none like it."""
        if message.shape.name not in self._network.consumed:
            return False
        return not self._overlaps(self._distances(node, zone, *message.points), self._to_may_set[message.shape])

    def _is_never_received(self, node: Node, edge: Edge, message: Item) -> bool:
        """Return whether a message must arrive if it enters the may-set again and again, but is never received."""
        far = self._distances(node, edge.move.zone, *message.points)
        is_reliable = self._is_reliable(message.shape.name)
        if not is_reliable and (self._network.kind_of(message.shape).queues or not _is_bounded(far)):
            return False
        receipts = (
            self._graph.receipts(edge.target.scene, x)[1]
            for x in MessageRange.from_message(message).after_move(edge.move)
        )
        groups = set.intersection(
            *({group.shape for steps in kind_receipts for group in steps.due} for kind_receipts in receipts)
        )
        return any(
            (is_reliable or group.name in self._system.strong)
            and not self._overlaps(far, self._taken[group])
            and not self._overlaps(far, self._idle_receipts[group])
            for group in groups
        )


def _changed_places(node: Node, edge: Edge) -> Iterator[tuple[Hashable, Point, Point]]:
    """Yield each place that a step may change, with its numbers before and after."""
    after, before = edge.target.places, edge.move.point_before
    for place, old in node.places.items():
        if place in after and (new := before(after[place])) != old:
            yield place, old, new


def _only_exact_distances(far: _Distances) -> _Distances:
    return tuple(tuple((low, high) if low == high else (-inf, inf) for low, high in ranges) for ranges in far)


def _is_bounded(far: _Distances) -> bool:
    """Return whether each number is at most a finite distance above some fixed one."""
    return all(any(high < inf for _, high in ranges) for ranges in far)
