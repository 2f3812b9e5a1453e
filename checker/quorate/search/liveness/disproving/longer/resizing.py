"""Instances, values and runs with other sizes of orders."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cache
from typing import assert_never

from quorate.interpret.connecting import steps_of
from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import Instance, Valuation
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded import counter_type_name, unbounded_types


def larger(instance: Instance, spec: ir.Spec, sizes: Mapping[str, int]) -> Interpreter:
    """The interpreter for `spec` with these sizes of orders, and otherwise the values of the instance. The size of an
    unbounded type is one more than its bound.

    Constant maps and sets repeat their pattern on the new elements. The result may not satisfy the `assume` lines.
    """
    most = {name: sizes[name] - 1 for name in unbounded_types(spec) if name in sizes}
    orders = {name: size for name, size in sizes.items() if name not in most}

    @cache
    def resized(old: Domains) -> Domains:
        def bounds(range_: ty.Range) -> tuple[int, int]:
            low, high = old.bounds(range_)
            return low, most.get(counter_type_name(range_) or "", high)

        return Domains(spec, {**old.sizes, **orders}, old.families, bounds, old.names)

    worlds = []
    for world in instance.valuations:
        pattern = Resizing(world.domains, resized(world.domains))
        constants = {c.name: pattern.extended(c.type, world.constants[c.name]) for c in spec.constants}
        worlds.append(Valuation(constants | most, pattern.new))
    return Interpreter(replace(instance, spec=spec, valuations=tuple(worlds)))


def initial_states(interpreter: Interpreter, world: int) -> Iterator[State]:
    """The initial states of a world. It has none if its constants do not satisfy the `assume` lines."""
    machine = interpreter.machine((*[None] * len(interpreter.spec.variables), world))
    return (state for state in machine.initial(world) if is_assumed(interpreter, state))


def is_assumed(interpreter: Interpreter, state: State) -> bool:
    """Whether the constants of a state satisfy the `assume` lines."""
    return all(interpreter.holds(p.clauses, state) for p in interpreter.spec.properties if p.kind == "assume")


def retaken(run: Run, target: Interpreter) -> Run | None:
    """The run with the same choices in an instance of other sizes. None if it has no such run."""
    found = begun(run, target)
    return found if found is not None and len(found.steps) == len(run.steps) else None


def begun(run: Run, target: Interpreter) -> Run | None:
    """As much of the run as that instance has. None if it lacks the first state."""
    free = [number for number, variable in enumerate(target.spec.variables) if variable.initial is None]
    starts = initial_states(target, run.start[-1])
    first = next((each for each in starts if all(each[number] == run.start[number] for number in free)), None)
    if first is None:
        return None
    steps: list[EnabledStep] = []
    for wanted in run.steps:
        enabled = steps_of(target, steps[-1].state if steps else first, wanted.action)
        if (step := next((each for each in enabled if label_of(each) == label_of(wanted)), None)) is None:
            break
        steps.append(step)
    return Run(first, tuple(steps))


def label_of(step: EnabledStep) -> tuple[int, tuple[Value, ...]]:
    """The action of a step, and its choices."""
    return step.action, tuple(value for _, value in step.choices)


@dataclass
class Resizing:
    """Extends values from the `old` domains to the `new` ones, which have longer orders, and restricts them again."""

    old: Domains
    new: Domains
    _differs: dict[ty.Type, bool] = field(default_factory=dict)

    def extended(self, type_: ty.Type, value: Value) -> Value:
        span = self.new.spec.span
        match type_:
            case _ if value is None or not self.differs(type_):
                return value
            case ty.Map(key, item):
                old = dict(zip(self.old.values(key, span), value, strict=True))
                return tuple(self.extended(item, old[self.wrapped(key, k)]) for k in self.new.values(key, span))
            case ty.Set(item):
                return frozenset(each for each in self.new.values(item, span) if self.wrapped(item, each) in value)
            case _:
                return self.by_parts(type_, value, self.extended)

    def restricted(self, type_: ty.Type, value: Value) -> Value:
        """The value without the entries and members for new elements. Other new elements remain."""
        match type_:
            case _ if value is None or not self.differs(type_):
                return value
            case ty.Map(key, item):
                entries = zip(self.new.values(key, self.new.spec.span), value, strict=True)
                return tuple(self.restricted(item, each) for k, each in entries if self.old.contains_value(key, k))
            case ty.Set(item):
                members = (self.restricted(item, each) for each in value)
                return frozenset(each for each in members if self.old.contains_value(item, each))
            case _:
                return self.by_parts(type_, value, self.restricted)

    def wrapped(self, type_: ty.Type, value: Value) -> Value:
        """The old key or member that a new one is like."""
        if isinstance(type_, ty.Order):
            return value % self.old.sizes[type_.name]
        return self.by_parts(type_, value, self.wrapped)

    def by_parts(self, type_: ty.Type, value: Value, f: Callable[[ty.Type, Value], Value]) -> Value:
        """The value with a function applied to each of its fields, members and entries."""
        match type_:
            case ty.Option(item):
                return None if value is None else f(item, value)
            case ty.Record() | ty.Message():
                return tuple(f(part, each) for (_, part), each in zip(self.new.fields(type_), value, strict=True))
            case ty.Map(_, item) | ty.Seq(_, item):
                return tuple(f(item, each) for each in value)
            case ty.Set(item):
                return frozenset(f(item, each) for each in value)
            case ty.Bag(item):
                return tuple((f(item, each), copies) for each, copies in value)
            case ty.Queue():
                return tuple((kind, f(ty.Message(kind), each)) for kind, each in value)
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return value
            case _:
                assert_never(type_)

    def differs(self, type_: ty.Type) -> bool:
        if type_ not in self._differs:
            orders = (part.name for part in ty.types_in(type_, self.new.spec) if isinstance(part, ty.Order))
            self._differs[type_] = any(self.old.sizes[name] != self.new.sizes[name] for name in orders)
        return self._differs[type_]
