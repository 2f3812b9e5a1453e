"""The circuits for messages in transit. A bag is a set of copies, and a queue has such a set for each kind.

A variable for a message stands for one copy. That makes no difference to a premise of a clause, and makes a conclusion
stronger. Like all circuits, these only select candidates.
"""

from collections.abc import Callable, Container
from functools import partial
from typing import assert_never

from quorate.infer.clauses.gates import FALSE, TRUE, CopyWires, Gate, GateList, SetWires, Test, Wires
from quorate.infer.clauses.tables import NoTableFormError
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import message_kinds_in, message_of_pattern
from quorate.language.traverse import subterms

_NEW = 100  # a place behind all stored messages
_Loop = Callable[[Test], int]


class TransitWiring:
    """Its methods raise NoTableFormError."""

    def __init__(self, gates: GateList, operand: Callable[[ir.Expr], Wires], written: Container[str]) -> None:
        self._gates, self._operand, self._written = gates, operand, written

    def channels(self, type_: ty.Type) -> Wires:
        """The stored queues, as a map of maps."""
        stored = {kind: self._stored_bag(kind) for kind in message_kinds_in(type_)}
        return lambda a: (
            lambda b: tuple(self._filter_bag(*x, partial(self._is_on_same_link, (a, b))) for x in stored.items())
        )

    def wire(self, expr: ir.OfTransit) -> Wires:
        gates, of = self._gates, self._operand
        if gates.spec.has_abstract_network:
            raise NoTableFormError
        match expr:
            case ir.InTransit():
                given = [(i, each.type, of(each)) for i, each in enumerate(expr.fields) if each is not None]
                whole = self._messages_of_kind(expr.store, expr.kind)
                return self._filter_bag(
                    expr.kind, whole, lambda m: gates.and_all(gates.equal(t, m[i], v) for i, t, v in given)
                )
            case ir.BagItems(bag):
                return of(bag)
            case ir.QueueLength(bag):
                return _sum_over_bag(of(bag), lambda _: TRUE)
            case ir.Ahead(first, second):
                return self._loop_over_matches(first)(
                    lambda a: self._loop_over_matches(second)(partial(self._is_ahead, a))
                )
            case ir.Positions(pattern):
                return self._positions(pattern)
            case ir.Heads(channels, kind, receiver):
                is_own = partial(gates.equal, receiver.type, of(receiver))
                return self._filter_bag(
                    kind,
                    self._messages_of_kind(channels, kind),
                    lambda m: gates.and_gate(self._is_queue_head(m), is_own(m[-1])),
                )
            case ir.BagWith(bag, message):
                return self._add_message(of(bag), message, _NEW)
            case ir.BagWithAll(bag, messages):
                old, new = of(bag), of(messages)
                return self._bag(
                    ty.show(*ty.component_types(bag.type)), lambda t: gates.or_gate(old.some(t), new.some(t))
                )
            case ir.BagWithout(bag, message):
                is_it = partial(gates.equal, ty.Int(), _queue_place(of(message)))
                return self._filter_bag(
                    ty.show(message.type), of(bag), lambda m: gates.not_gate(is_it(_queue_place(m)))
                )
            case ir.Enqueue(queue, message):
                place = _NEW + len({x.span for x in subterms(queue) if isinstance(x, ir.Enqueue)})
                lanes = zip(ty.component_types(queue.type), of(queue), strict=True)
                return tuple(
                    self._add_message(lane, message, place) if kind == message.type else lane for kind, lane in lanes
                )
            case ir.Dequeue(queue):
                named = zip(message_kinds_in(queue.type), of(queue), strict=True)
                return tuple(
                    self._filter_bag(*lane, lambda m: gates.not_gate(self._is_queue_head(m))) for lane in named
                )
            case ir.Empty():
                empty = tuple(self._bag(kind, lambda _: FALSE, lambda _: FALSE) for kind in message_kinds_in(expr.type))
                return empty if isinstance(expr.type, ty.Queue) else empty[0]
            case _:
                assert_never(expr)

    # --- sets of copies

    def _stored_bag(self, kind: str) -> Wires:
        tables = self._gates.tables
        if (stored := tables.roots.get(tables.transit_bags[kind].name)) is None:
            raise NoTableFormError
        return self._gates.read(stored)

    def _messages_of_kind(self, store: ir.Expr, kind: str) -> Wires:
        """The messages of a kind in a bag or in channels."""
        gates, whole = self._gates, self._operand(store)
        if not isinstance(store.type, ty.Map) or not isinstance(store.type.value, ty.Map):
            return whole
        if isinstance(store, ir.Read) and store.name not in self._written:
            return self._stored_bag(kind)
        senders, receivers = map(gates.tables.domain, (store.type.key, store.type.value.key))
        lane = message_kinds_in(store.type).index(kind)

        def each(how: Gate, loop: Callable[[SetWires, Test], int], test: Test) -> int:
            return gates.loop_gate(
                how, senders, lambda a: gates.loop_gate(how, receivers, lambda b: loop(whole(a)(b)[lane], test))
            )

        return self._bag(
            kind, partial(each, Gate.SOME, lambda x, test: x.some(test)), partial(each, Gate.SUM, _sum_over_bag)
        )

    def _bag(self, kind: str, some: _Loop, total: _Loop | None = None) -> SetWires:
        return SetWires(lambda m: some(partial(self._gates.equal, ty.Message(kind), m)), some, total)

    def _filter_bag(self, kind: str, bag: SetWires, is_kept: Test) -> SetWires:
        gates = self._gates
        return self._bag(
            kind,
            lambda test: bag.some(lambda m: gates.and_gate(is_kept(m), test(m))),
            lambda number: _sum_over_bag(bag, lambda m: gates.select(is_kept(m), number(m), FALSE)),
        )

    def _add_message(self, bag: SetWires, message: ir.Expr, place: int) -> SetWires:
        gates = self._gates
        new = CopyWires(self._operand(message), gates.constant(place))
        return self._bag(
            ty.show(message.type),
            lambda test: gates.or_gate(bag.some(test), test(new)),
            lambda number: gates.gate(Gate.ADD, _sum_over_bag(bag, number), number(new)),
        )

    # --- order

    def _loop_over_matches(self, pattern: ir.InTransit) -> _Loop:
        one = message_of_pattern(self._gates.spec, pattern)
        if one is not None and isinstance(copy := self._operand(one), CopyWires):
            return lambda test: test(copy)
        found: SetWires = self.wire(pattern)
        return found.some

    def _is_on_same_link(self, link: Wires, message: Wires) -> int:
        return self._gates.and_all(self._gates.equal(ty.Int(), link[end], message[end]) for end in (-2, -1))

    def _is_ahead(self, a: Wires, b: Wires) -> int:
        return self._gates.and_gate(
            self._is_on_same_link(a, b), self._gates.less_than(_queue_place(a), _queue_place(b))
        )

    def _is_queue_head(self, message: Wires) -> int:
        return self._gates.equal(ty.Int(), _queue_place(message), FALSE)

    def _positions(self, pattern: ir.InTransit) -> SetWires:
        gates, lane = self._gates, self._messages_of_kind(pattern.store, pattern.kind)

        def some(test: Test) -> int:
            return self._loop_over_matches(pattern)(
                lambda m: test(gates.gate(Gate.ADD, _sum_over_bag(lane, partial(self._is_ahead, b=m)), TRUE))
            )

        return SetWires(lambda i: some(partial(gates.equal, ty.Int(), i)), some)


def _sum_over_bag(bag: SetWires, number: Test) -> int:
    if bag.total is None:
        raise NoTableFormError
    return bag.total(number)


def _queue_place(message: Wires) -> int:
    if not isinstance(message, CopyWires):
        raise NoTableFormError
    return message.place
