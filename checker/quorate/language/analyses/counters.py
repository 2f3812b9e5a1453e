"""Where the values of counters go, and what they are compared with.

A *counter* has an unbounded type, or an order that is not of nodes.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from enum import Enum, auto
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import liveness_formulas
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.language.traverse import children, expressions, statements


class MessageField(NamedTuple):
    kind: str
    name: str


class _Use(Enum):
    ANY = auto()  # the value can matter
    PRESENCE = auto()  # only whether it is `none`


type Place = str | int | MessageField | _Use | ir.Const | ir.Read
"""A variable, the uid of a name, a field of all messages of a kind, or a constant with which a value is compared."""


def unobserved_increments(spec: ir.Spec) -> dict[int, set[Place]]:
    """The increments of the counters that are only increased, copied, and compared with constants, by their identities.
    Each has the places that its result can reach."""
    flows = _DataFlow(spec)
    read = _reachable_places([_Use.ANY], flows.sources_by_target())
    return {
        each: _reachable_places(places, flows.targets) for each, places in flows.increments.items() if not read & places
    }


def increment_operand(spec: ir.Spec, expr: ir.Expr) -> ir.Expr | None:
    """The `x` of `x.next` or `x + 1`."""
    match expr:
        case ir.Next(operand) if expr.type not in node_types(spec):
            return operand
        case ir.Binary("+", operand, ir.Const(value)) | ir.Binary("+", ir.Const(value), operand) if value >= 0:
            return operand
        case _:
            return None


def _reachable_places(start: Iterable[Place], edges: Mapping[Place, set[Place]]) -> set[Place]:
    found, new = set[Place](), set(start)
    while new:
        found |= new
        new = {other for place in new for other in edges.get(place, ())} - found
    return found


class _DataFlow:
    """`targets` has the places that get the value of each place, and `increments` those for each increment."""

    def __init__(self, spec: ir.Spec) -> None:
        self._spec = spec
        self._definitions = {definition.name: definition.body for definition in spec.definitions}
        self._stores = {variable.name for variable in spec.variables if variable.holds_messages}
        self.targets = defaultdict[Place, set[Place]](set)
        self.increments = defaultdict[int, set[Place]](set)
        places: list[tuple[Place, t.Type]] = [(variable.name, variable.type) for variable in spec.variables]
        places += ((MessageField(decl.name, name), type_) for decl in spec.messages for name, type_ in decl.layout)
        for place in (place for place, type_ in places if not self._is_counter(type_)):
            self.targets[place].add(_Use.ANY)
        self._record_as_observed(
            *liveness_formulas(spec),
            *spec.initially,
            *(v.initial for v in spec.variables if not is_empty_network(v.initial)),
        )
        for action in spec.actions:
            self._record_as_observed(
                *(each.domain for each in action.parameters[: -1 if action.takes_message else None])
            )
        bodies = (*(a.body + a.ghost_updates for a in spec.actions), *(p.body for p in spec.procedures))
        for statement in (each for body in bodies for each in statements(body)):
            self._record_statement(statement)

    def sources_by_target(self) -> defaultdict[Place, set[Place]]:
        found = defaultdict[Place, set[Place]](set)
        for source, targets in self.targets.items():
            for target in targets:
                found[target].add(source)
        return found

    def _is_counter(self, type_: t.Type) -> bool:
        match type_:
            case t.Option(item) | t.Map(_, item):
                return self._is_counter(item)
            case t.Order():
                return type_ not in node_types(self._spec)
            case t.Range(_, high):
                return bool(type_bounds_read(high))
            case _:
                return False

    def _record_statement(self, statement: ir.Statement) -> None:
        match statement:
            case ir.Assign(variable, value) if variable in self._stores:
                self._record_network_update(value)
            case ir.Assign(variable, value):
                self._record_flow(value, variable)
            case ir.Let(binder, value) if binder.type == t.erase_ranges(binder.type):
                self._record_flow(value, binder.uid)
            case ir.Invoke(name, arguments):
                called = next(each for each in self._spec.procedures if each.name == name)
                for binder, value in zip(called.parameters, arguments, strict=True):
                    self._record_flow(value, binder.uid if self._is_counter(binder.type) else _Use.ANY)
            case _:
                self._record_as_observed(*expressions(statement))

    def _record_as_observed(self, *values: ir.Expr | None) -> None:
        for value in filter(None, values):
            self._record_flow(value, _Use.ANY)

    def _record_flow(self, expr: ir.Expr, target: Place) -> None:
        """Records that the value goes to a place. Other forms than these use all of their operands."""
        for kind in (part for part in t.types_in(expr.type, self._spec) if isinstance(part, t.Message)):
            for name, _ in t.fields(self._spec, kind):
                self.targets[MessageField(kind.name, name)].add(_Use.ANY)
        match expr:
            case ir.Node() if (operand := increment_operand(self._spec, expr)) is not None:
                self.increments[id(expr)].add(target)
                self._record_flow(operand, target)
            case ir.FieldOf(ir.Local(type=t.Message(name)), field):
                self.targets[MessageField(name, field)].add(target)
            case ir.Read(place) | ir.Local(uid=place):
                self.targets[place].add(target)
            case ir.Lift(operand) | ir.Unwrap(operand):
                self._record_flow(operand, target)
            case ir.Binary("==" | "!=", operand, ir.NoneValue()):
                self._record_flow(operand, _Use.PRESENCE)
            case ir.Binary("==" | "!=" | "<" | "<=" | ">" | ">=", left, right) if self._constant_operands(left, right):
                constant, *_ = self._constant_operands(left, right)
                for operand in (left, right):
                    self._record_flow(operand, constant)
            case ir.At(ir.Node(type=t.Map()) as whole, key):
                self._record_as_observed(key)
                self._record_flow(whole, target)
            case ir.WithAt(ir.Node(type=t.Map()) as first, test, second) | ir.If(test, first, second):
                self._record_as_observed(test)
                self._record_flow(first, target)
                self._record_flow(second, target)
            case ir.Call(name, arguments):
                self._record_as_observed(*arguments, self._definitions.pop(name, None))
            case _:
                self._record_as_observed(*children(expr))

    def _constant_operands(self, *operands: ir.Expr) -> list[ir.Const | ir.Read]:
        """Those of the operands that are numbers or elements, and the same in all states."""
        names = {constant.name for constant in self._spec.constants}
        values = (each.operand if isinstance(each, ir.Lift) else each for each in operands)
        fixed = (x for x in values if isinstance(x, ir.Const) or (isinstance(x, ir.Read) and x.name in names))
        return [each for each in fixed if isinstance(each.type, t.Int | t.Order)]

    def _record_network_update(self, expr: ir.Expr) -> None:
        """Records an update of the network. These forms treat equal messages like different ones."""
        match expr:
            case ir.Read() | ir.Empty():
                pass
            case ir.Construct(values, type=t.Message(kind) as message):
                for (name, _), value in zip(t.fields(self._spec, message), values, strict=True):
                    self._record_flow(value, MessageField(kind, name))
            case ir.BagWithout(whole, ir.Local()) | ir.Dequeue(whole) | ir.MapOf(_, whole) | ir.SetLiteral((whole,)):
                self._record_network_update(whole)
            case ir.BagWith() | ir.BagWithAll() | ir.Enqueue() | ir.Binary("union", ir.Read()):
                for part in children(expr):
                    self._record_network_update(part)
            case ir.SetOf((binder,), where, ir.Construct((*_, ir.Local(uid=uid))) as item) if uid == binder.uid:
                self._record_as_observed(binder.domain, where)
                self._record_network_update(item)
            case ir.At(whole, key):
                self._record_as_observed(key)
                self._record_network_update(whole)
            case ir.WithAt(first, test, second) | ir.If(test, first, second):
                self._record_as_observed(test)
                self._record_network_update(first)
                self._record_network_update(second)
            case _:
                self._record_as_observed(expr)


def is_empty_network(value: ir.Expr | None) -> bool:
    """Whether the value is that of a network without messages."""
    match value:
        case ir.MapOf(_, entry):
            return is_empty_network(entry)
        case _:
            return isinstance(value, ir.Empty) or (isinstance(value, ir.SetLiteral) and not value.items)
