"""The abstract states of a system, and the steps between those in which the goal of a clause is pending.

A step that changes nothing else chooses the names of the clause where its premise is true. The pool of a state is not
part of its identity: it is the union of the pools of all runs that reach the state.

A slow step is possible unless another fair step is certain. A tracked message of a set keeps it waiting too, if the
network `drains`: the counterpart of a real run first receives all these, which then changes nothing.
"""

from __future__ import annotations

from collections import Counter, OrderedDict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import NamedTuple

from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.search.liveness.proving.abstraction.layouts import Layout, Layouts, Move
from quorate.search.liveness.proving.abstraction.network import Network
from quorate.search.liveness.proving.abstraction.pools import Pooled, Pools
from quorate.search.liveness.proving.abstraction.shapes import Growth, Item, Shape
from quorate.search.liveness.proving.abstraction.steps import Effect, Stepper, Steps
from quorate.search.liveness.proving.abstraction.system import System
from quorate.search.liveness.proving.abstraction.zones import ZERO, Point, Zone


@dataclass(eq=False)
class Scene:
    """The variables that some abstract states share, with their steps. The receipts of `idle` do nothing."""

    layout: Layout
    variables: Item
    state: State
    steps: dict[Item | None, list[Steps]] = field(default_factory=dict)
    receipts: dict[Pooled, tuple[Item, list[Steps]]] = field(default_factory=dict)
    idle: int = 0


class Edge(NamedTuple):
    """A step. It gives the messages `pooled` to the pool, and may take one `from_pool`."""

    target: Node
    move: Move
    effect: Effect
    pooled: Sequence[Item]
    from_pool: Item | None


@dataclass(eq=False)
class Node:
    """An abstract state. `flows` has all its successors, each with the bits of the pool that can remain."""

    scene: Scene
    tracked: tuple[Item, ...]
    names: Item | None
    has_waited: bool  # some slow step has
    number: int
    pool: int = 0
    tried: int | None = None  # the part of the pool whose receipts were taken
    flows: dict[tuple[Node, Move, bool], None] = field(default_factory=dict)
    edges: list[Edge] = field(default_factory=list)
    due: frozenset[Item] = frozenset()  # the enabled fairness groups
    due_alone: frozenset[Item] = frozenset()  # those of slow steps that only the pool can keep waiting
    may_stop: bool = True  # false if a slow step is certain once no other is enabled
    may_last: bool = False  # the assumptions may hold, and the goal may be pending
    may_miss: bool = False  # the goal may be false

    @cached_property
    def places(self) -> dict[Hashable, Point]:
        """The numbers of the state. The place of a tracked message has its position among those of its shape."""
        found, earlier = dict[Hashable, Point](), Counter[Shape]()
        for item in filter(None, (self.scene.variables, self.names, *self.tracked)):
            owner = None if item is self.scene.variables else (item.shape, earlier[item.shape])
            found.update(((owner, place), x) for place, x in zip(item.shape.places, item.points, strict=True))
            earlier[item.shape] += 1
        return found


class _Option(NamedTuple):
    """Some steps, and the messages that stay tracked in them. If they are `busy`, slow steps wait."""

    steps: Steps
    tracked: tuple[Item, ...]
    busy: bool


class Graph:
    """It is empty until it is explored. Its methods raise the exceptions of `Stepper`."""

    def __init__(self, system: System, world: int, layouts: Layouts, network: Network, growth: Growth) -> None:
        self.system, self.network, self._layouts, self.meter = system, network, layouts, layouts.cases.meter
        self.pools = Pools(network.drained, self.meter)
        self.nodes: dict[Hashable, Node] = {}
        self._stepper = Stepper(system.instance, world, layouts, network, growth)
        self._scenes: dict[tuple[Layout, Item], Scene] = {}
        self._todo = OrderedDict[Node, None]()
        self._initial = system.initial(world)

    def explore(self) -> None:
        for state in self._initial:
            self.meter.spend(20)
            list(self._targets(Zone(), self._stepper.variables(state), (), None, has_waited=False))
        while self._todo:
            self._visit(self._todo.popitem(last=False)[0])

    def receipts(self, scene: Scene, pooled: Pooled) -> tuple[Item, list[Steps]]:
        """A message that stands for some of a pool, and the steps that take it."""
        if pooled not in scene.receipts:
            zone, message = pooled.any_one(scene.layout.zone)
            scene.receipts[pooled] = message, self._new_steps(scene, zone, message)
        return scene.receipts[pooled]

    def _steps(self, scene: Scene, message: Item | None) -> list[Steps]:
        """The steps that take a tracked message, or those that take none."""
        if message not in scene.steps:
            scene.steps[message] = self._new_steps(scene, scene.layout.zone, message)
        return scene.steps[message]

    def _new_steps(self, scene: Scene, zone: Zone, message: Item | None) -> list[Steps]:
        actions = self.system.takers(message and message.shape.name)
        return [self._stepper.steps(each, zone, scene.variables, scene.state, message) for each in actions]

    def _targets(
        self, zone: Zone, variables: Item, tracked: Sequence[Item], names: Item | None, *, has_waited: bool
    ) -> Iterator[tuple[Node, Move]]:
        """The abstract states for the cases of a state with unknown numbers."""
        items = (variables, *tracked, names) if names else (variables, *tracked)
        for move in self._layouts.moves(zone, items):
            own, *others = move.renamed(items)
            if (scene := self._scenes.get((move.layout, own))) is None:
                scene = self._scenes[move.layout, own] = Scene(move.layout, own, self._stepper.state(move.layout, own))
            chosen = others.pop() if names else None
            if (node := self.nodes.get(key := (scene, tuple(others), chosen, has_waited))) is None:
                node = self.nodes[key] = Node(*key, len(self.nodes))
                self._todo[node] = None
            yield node, move

    def _visit(self, node: Node) -> None:
        if node.tried is None:
            node.tried = 0 if self._is_needed(node) else -1
            for steps, tracked, _ in self._options(node) if node.tried == 0 else ():
                for zone, effect in steps.cases:
                    self._step(node, steps.action, zone, effect, tracked, None)
        scene, new = node.scene, node.pool & ~node.tried & ~node.scene.idle
        node.tried |= new
        for bit, pooled in self.pools.parts(new):
            message, receipts = self.receipts(scene, pooled)
            active = [(x.action, zone, effect) for x in receipts for zone, effect in x.cases if not effect.is_idle]
            scene.idle |= 0 if active else bit
            for action, zone, effect in active:
                self._step(node, action, zone, effect, node.tracked, message)
        self.meter.spend(len(node.flows))
        for target, move, waits in node.flows if node.pool else ():
            self._fill(target, self.pools.after(move, node.pool & ~self.pools.drained if waits else node.pool))

    def _is_needed(self, node: Node) -> bool:
        """Evaluate the formulas of the property, and return whether a violation can go on from the state."""
        clause, scene = self.system.clause, node.scene

        def may_be(formula: ir.Expr, *, truth: bool) -> bool:
            return truth in self._stepper.truths(formula, scene.layout.zone, scene.state, node.names)

        is_assumed = all(may_be(each, truth=True) for each in self.system.assumed)
        if node.names is None:
            for zone, names in self._stepper.beginnings(scene.layout.zone, scene.state):
                targets = self._targets(zone, scene.variables, node.tracked, names, has_waited=node.has_waited)
                node.flows.update(dict.fromkeys((*each, False) for each in targets))
            return clause.premise is not None
        node.may_miss = may_be(clause.goal, truth=False)
        is_pending = node.may_miss or clause.form == "eventually always"
        node.may_last = is_pending and is_assumed
        return is_pending

    def _options(self, node: Node) -> list[_Option]:
        """The steps that need no pool. Records what they mean for fairness."""
        system, network, tracked = self.system, self.network, node.tracked
        found = [_Option(each, tracked, each.busy) for each in self._steps(node.scene, None)]
        for i in network.receivable(tracked):
            drains = network.drains and not network.kind_of(tracked[i].shape).consumed
            for each in self._steps(node.scene, tracked[i]):
                found.append(_Option(each, tracked[:i] + tracked[i + 1 :], each.busy or (drains and bool(each.due))))
        waiting = system.slow if system.is_slow(node.scene.state) else ()
        slow, others = ([x for x in found if (x.steps.action in waiting) == each] for each in (True, False))
        awaited = [each for each in others if each.steps.action in system.awaited]
        node.due = frozenset().union(*(each.steps.due for each in others))
        node.may_stop = not any(each.busy for each in slow)
        if not any(effect.group for each in awaited for _, effect in each.steps.cases):
            node.due_alone = frozenset().union(*(each.steps.due for each in slow))
        return others if any(each.busy for each in awaited) else found

    def _step(
        self, node: Node, action: int, zone: Zone, effect: Effect, tracked: Sequence[Item], from_pool: Item | None
    ) -> None:
        self.meter.spend(10)
        waits = action in self.system.slow and self.system.is_slow(node.scene.state)
        has_waited = node.has_waited or (waits and self.network.tracks_latest)

        def matters(message: Item) -> bool:
            """A guess whether progress can depend on a message. Old ones, and answers to these, seldom help."""
            if has_waited != bool(self.system.slow) or (from_pool and not effect.changes and message not in tracked):
                return False
            known = ZERO, *effect.variables.points
            return all(any(zone.is_exact(each, other) for other in known) for each in message.points)

        kept, pooled = self.network.after(tracked, effect.sent, effect.emptied, matters)
        for each in pooled:
            self._layouts.copied(zone, each)
        for target, move in self._targets(zone, effect.variables, kept, node.names, has_waited=has_waited):
            node.flows[target, move, waits] = None
            for each in pooled:
                self._fill(target, self.pools.of(Pooled.of(each).after(move)))
            if node.may_last and action not in self.system.excluded:
                node.edges.append(Edge(target, move, effect, pooled, from_pool))

    def _fill(self, node: Node, pool: int) -> None:
        if pool & ~node.pool:
            node.pool |= pool
            self._todo[node] = None
