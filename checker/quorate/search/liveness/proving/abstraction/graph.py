"""The abstract states of a system, and the steps between those in which the goal of a clause is pending.

A step that changes nothing else chooses the names of the clause where its premise is true. The may-set of a state is
not part of its identity: it is the union of the may-sets of all runs that reach the state.

A slow step is possible unless another fair step is certain. A tracked message of a set keeps it waiting too, if the
network `drains`: the counterpart of a real run first receives all these, which then changes nothing.
"""

from collections import Counter, OrderedDict
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import NamedTuple

from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.search.liveness.proving.abstraction.layouts import Layout, Layouts, Move
from quorate.search.liveness.proving.abstraction.may_sets import MaySets, MessageRange
from quorate.search.liveness.proving.abstraction.network import Network
from quorate.search.liveness.proving.abstraction.shapes import Growth, Item, Shape
from quorate.search.liveness.proving.abstraction.steps import Effect, Stepper, Steps
from quorate.search.liveness.proving.abstraction.system import ClauseSystem
from quorate.search.liveness.proving.abstraction.zones import ZERO, Point, Zone


@dataclass(eq=False)
class SharedVariables:
    """The variables that some abstract states share, with their steps. The receipts of `idle` do nothing."""

    layout: Layout
    variables: Item
    state: State
    steps: dict[Item | None, list[Steps]] = field(default_factory=dict)
    receipts: dict[MessageRange, tuple[Item, list[Steps]]] = field(default_factory=dict)
    idle: int = 0


class Edge(NamedTuple):
    """A step. It gives the messages `to_may_set` to the may-set, and may take the message `from_may_set`."""

    target: Node
    move: Move
    effect: Effect
    to_may_set: Sequence[Item]
    from_may_set: Item | None


@dataclass(eq=False)
class Node:
    """An abstract state. `flows` has all its successors, each with the bits of the may-set that can remain."""

    scene: SharedVariables
    tracked: tuple[Item, ...]
    names: Item | None
    has_waited: bool  # some slow step has
    number: int
    may_set: int = 0
    tried: int | None = None  # the part of the may-set whose receipts were taken
    flows: dict[tuple[Node, Move, bool], None] = field(default_factory=dict)
    edges: list[Edge] = field(default_factory=list)
    due: frozenset[Item] = frozenset()  # the enabled fairness groups
    due_alone: frozenset[Item] = frozenset()  # those of slow steps that only the may-set can keep waiting
    may_stop: bool = True  # false if a slow step is certain once no other is enabled
    may_last: bool = False  # the assumptions may hold, and the goal may be pending
    may_miss: bool = False  # the goal may be false

    @cached_property
    def places(self) -> dict[Hashable, Point]:
        """The numbers of the state. The place of a tracked message has its position among those of its shape."""
        places = dict[Hashable, Point]()
        earlier = Counter[Shape]()
        for item in filter(None, (self.scene.variables, self.names, *self.tracked)):
            owner = None if item is self.scene.variables else (item.shape, earlier[item.shape])
            places.update(((owner, place), x) for place, x in zip(item.shape.places, item.points, strict=True))
            earlier[item.shape] += 1
        return places


class _Option(NamedTuple):
    """Some steps, and the messages that stay tracked in them. If they are `busy`, slow steps wait."""

    steps: Steps
    tracked: tuple[Item, ...]
    busy: bool


class Graph:
    """The abstract graph of one clause, which is empty until it is explored.

    Its methods raise the exceptions of `Stepper`.
    """

    def __init__(self, system: ClauseSystem, world: int, layouts: Layouts, network: Network, growth: Growth) -> None:
        self.system = system
        self.network = network
        self._layouts = layouts
        self.meter = layouts.cases.meter
        self.may_sets = MaySets(network.drained, self.meter)
        self.nodes: dict[Hashable, Node] = {}
        self._stepper = Stepper(system.instance, world, layouts, network, growth)
        self._scenes: dict[tuple[Layout, Item], SharedVariables] = {}
        self._todo = OrderedDict[Node, None]()
        self._initial = system.initial(world)

    def explore(self, on_visit: Callable[[int, int], None]) -> None:
        """Build the graph. Before each new state, `on_visit` gets the numbers of visited and of waiting ones."""
        for state in self._initial:
            self.meter.spend(20)
            list(self._target_nodes(Zone(), self._stepper.variables(state), (), None, has_waited=False))
        visited = 0
        while self._todo:
            node, _ = self._todo.popitem(last=False)
            if node.tried is None:
                on_visit(visited, len(self.nodes) - visited)
                visited += 1
            self._visit(node)

    def receipts(self, scene: SharedVariables, pooled: MessageRange) -> tuple[Item, list[Steps]]:
        """Return a message that represents a range of messages of the may-set, and the steps that take it."""
        if pooled not in scene.receipts:
            zone, message = pooled.representative(scene.layout.zone)
            scene.receipts[pooled] = message, self._new_steps(scene, zone, message)
        return scene.receipts[pooled]

    def _steps(self, scene: SharedVariables, message: Item | None) -> list[Steps]:
        """Return the steps that take a tracked message, or those that take none."""
        if message not in scene.steps:
            scene.steps[message] = self._new_steps(scene, scene.layout.zone, message)
        return scene.steps[message]

    def _new_steps(self, scene: SharedVariables, zone: Zone, message: Item | None) -> list[Steps]:
        actions = self.system.receiving_actions(message and message.shape.name)
        return [self._stepper.steps(action, zone, scene.variables, scene.state, message) for action in actions]

    def _target_nodes(
        self, zone: Zone, variables: Item, tracked: Sequence[Item], names: Item | None, *, has_waited: bool
    ) -> Iterator[tuple[Node, Move]]:
        """Yield the abstract states for the cases of a state with unknown numbers."""
        items = (variables, *tracked, names) if names else (variables, *tracked)
        for move in self._layouts.moves(zone, items):
            new_variables, *others = move.rename_items(items)
            if (scene := self._scenes.get((move.layout, new_variables))) is None:
                scene = self._scenes[move.layout, new_variables] = SharedVariables(
                    move.layout, new_variables, self._stepper.state(move.layout, new_variables)
                )
            chosen = others.pop() if names else None
            if (node := self.nodes.get(key := (scene, tuple(others), chosen, has_waited))) is None:
                node = self.nodes[key] = Node(*key, len(self.nodes))
                self._todo[node] = None
            yield node, move

    def _visit(self, node: Node) -> None:
        """Take the steps from a node that were not tried yet, and pass its may-set on to its successors."""
        if node.tried is None:
            node.tried = 0 if self._evaluate_property(node) else -1
            for steps, tracked, _ in self._tracked_step_options(node) if node.tried == 0 else ():
                for zone, effect in steps.cases:
                    self._add_step(node, steps.action, zone, effect, tracked, None)
        scene = node.scene
        new = node.may_set & ~node.tried & ~node.scene.idle
        node.tried |= new
        for bit, pooled in self.may_sets.split_bits(new):
            message, receipts = self.receipts(scene, pooled)
            active = [(x.action, zone, effect) for x in receipts for zone, effect in x.cases if not effect.is_idle]
            scene.idle |= 0 if active else bit
            for action, zone, effect in active:
                self._add_step(node, action, zone, effect, node.tracked, message)
        self.meter.spend(len(node.flows))
        for target, move, waits in node.flows if node.may_set else ():
            self._extend_may_set(
                target, self.may_sets.after_move(move, node.may_set & ~self.may_sets.drained if waits else node.may_set)
            )

    def _evaluate_property(self, node: Node) -> bool:
        """Evaluate the formulas of the property, and return whether a violation can go on from the state."""
        clause, scene = self.system.clause, node.scene

        def may_be(formula: ir.Expr, *, truth: bool) -> bool:
            return truth in self._stepper.truth_values(formula, scene.layout.zone, scene.state, node.names)

        is_assumed = all(may_be(formula, truth=True) for formula in self.system.assumed)
        if node.names is None:
            for zone, names in self._stepper.premise_cases(scene.layout.zone, scene.state):
                targets = self._target_nodes(zone, scene.variables, node.tracked, names, has_waited=node.has_waited)
                node.flows.update(dict.fromkeys((*target_and_move, False) for target_and_move in targets))
            return clause.premise is not None
        node.may_miss = may_be(clause.goal, truth=False)
        is_pending = node.may_miss or clause.form == "eventually always"
        node.may_last = is_pending and is_assumed
        return is_pending

    def _tracked_step_options(self, node: Node) -> list[_Option]:
        """Return the steps that take no message from the may-set, and record in the node which groups are due."""
        system, network, tracked = self.system, self.network, node.tracked
        options = [_Option(steps, tracked, steps.busy) for steps in self._steps(node.scene, None)]
        for i in network.receivable_positions(tracked):
            drains = network.drains and not network.kind_of(tracked[i].shape).consumed
            for steps in self._steps(node.scene, tracked[i]):
                options.append(
                    _Option(steps, tracked[:i] + tracked[i + 1 :], steps.busy or (drains and bool(steps.due)))
                )
        waiting = system.slow if system.is_slow(node.scene.state) else ()
        slow, others = (
            [x for x in options if (x.steps.action in waiting) == is_waiting] for is_waiting in (True, False)
        )
        awaited = [option for option in others if option.steps.action in system.awaited]
        node.due = frozenset().union(*(option.steps.due for option in others))
        node.may_stop = not any(option.busy for option in slow)
        if not any(effect.group for option in awaited for _, effect in option.steps.cases):
            node.due_alone = frozenset().union(*(option.steps.due for option in slow))
        return others if any(option.busy for option in awaited) else options

    def _add_step(
        self, node: Node, action: int, zone: Zone, effect: Effect, tracked: Sequence[Item], from_may_set: Item | None
    ) -> None:
        """Add the targets of a step to the graph, with its edges and the messages that it gives to their may-sets."""
        self.meter.spend(10)
        waits = action in self.system.slow and self.system.is_slow(node.scene.state)
        has_waited = node.has_waited or (waits and self.network.tracks_latest)

        def matters(message: Item) -> bool:
            """Guess whether progress can depend on a message. Old ones, and answers to these, seldom help."""
            if has_waited != bool(self.system.slow) or (from_may_set and not effect.changes and message not in tracked):
                return False
            reference_points = ZERO, *effect.variables.points
            return all(any(zone.is_exact(point, other) for other in reference_points) for point in message.points)

        still_tracked, to_may_set = self.network.track_after_step(tracked, effect.sent, effect.emptied, matters)
        for message in to_may_set:
            self._layouts.relate_copied_lines(zone, message)
        for target, move in self._target_nodes(
            zone, effect.variables, still_tracked, node.names, has_waited=has_waited
        ):
            node.flows[target, move, waits] = None
            for message in to_may_set:
                self._extend_may_set(
                    target, self.may_sets.bits_for(MessageRange.from_message(message).after_move(move))
                )
            if node.may_last and action not in self.system.excluded:
                node.edges.append(Edge(target, move, effect, to_may_set, from_may_set))

    def _extend_may_set(self, node: Node, bits: int) -> None:
        if bits & ~node.may_set:
            node.may_set |= bits
            self._todo[node] = None
