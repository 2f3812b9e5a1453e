"""Instances, values and runs with other sizes of orders."""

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
from quorate.language.analyses.unbounded_types import counter_type_name, unbounded_types


def resized_interpreter(instance: Instance, spec: ir.Spec, sizes: Mapping[str, int]) -> Interpreter:
    """Return the interpreter for `spec` with these sizes of orders, and otherwise the values of the instance.

    The size of an unbounded type is one more than its bound.

    Constant maps and sets repeat their pattern on the new elements. The result may not satisfy the `assume` lines.
    """
    upper_bounds = {name: sizes[name] - 1 for name in unbounded_types(spec) if name in sizes}
    orders = {name: size for name, size in sizes.items() if name not in upper_bounds}

    @cache
    def resized(old: Domains) -> Domains:
        def bounds(range_: ty.Range) -> tuple[int, int]:
            low, high = old.bounds(range_)
            return low, upper_bounds.get(counter_type_name(range_) or "", high)

        return Domains(spec, {**old.sizes, **orders}, old.families, bounds, old.names)

    valuations = []
    for valuation in instance.valuations:
        pattern = ValueResizer(valuation.domains, resized(valuation.domains))
        constants = {c.name: pattern.extend_value(c.type, valuation.constants[c.name]) for c in spec.constants}
        valuations.append(Valuation(constants | upper_bounds, pattern.new))
    return Interpreter(replace(instance, spec=spec, valuations=tuple(valuations)))


def initial_states(interpreter: Interpreter, valuation: int) -> Iterator[State]:
    """Yield the initial states of a valuation. It has none if its constants do not satisfy the `assume` lines."""
    machine = interpreter.machine((*[None] * len(interpreter.spec.variables), valuation))
    return (state for state in machine.initial(valuation) if is_assumed(interpreter, state))


def is_assumed(interpreter: Interpreter, state: State) -> bool:
    """Return whether the constants of a state satisfy the `assume` lines."""
    return all(interpreter.holds(p.clauses, state) for p in interpreter.spec.properties if p.kind == "assume")


def replay_whole_run(run: Run, target: Interpreter) -> Run | None:
    """Replay a run with the same choices in an instance of other sizes. None if that has no such run."""
    prefix = replay_prefix(run, target)
    return prefix if prefix is not None and len(prefix.steps) == len(run.steps) else None


def replay_prefix(run: Run, target: Interpreter) -> Run | None:
    """Replay a run in the `target` instance, and return as much as that has. None if it lacks the first state."""
    free = [number for number, variable in enumerate(target.spec.variables) if variable.initial is None]
    starts = initial_states(target, run.start[-1])
    first = next((state for state in starts if all(state[number] == run.start[number] for number in free)), None)
    if first is None:
        return None
    steps: list[EnabledStep] = []
    for wanted in run.steps:
        enabled = steps_of(target, steps[-1].state if steps else first, wanted.action)
        if (step := next((taken for taken in enabled if label_of(taken) == label_of(wanted)), None)) is None:
            break
        steps.append(step)
    return Run(first, tuple(steps))


def label_of(step: EnabledStep) -> tuple[int, tuple[Value, ...]]:
    """Return the action of a step, and its choices."""
    return step.action, tuple(value for _, value in step.choices)


@dataclass
class ValueResizer:
    """Extends values from the `old` domains to the `new` ones, which have longer orders, and restricts them again."""

    old: Domains
    new: Domains
    _differs: dict[ty.Type, bool] = field(default_factory=dict)

    def extend_value(self, type_: ty.Type, value: Value) -> Value:
        """Return the value for the longer orders. Its maps and sets repeat their pattern on the new elements."""
        span = self.new.spec.span
        match type_:
            case _ if value is None or not self.is_resized(type_):
                return value
            case ty.Map(key, item):
                old = dict(zip(self.old.values(key, span), value, strict=True))
                return tuple(self.extend_value(item, old[self.wrap_to_old(key, k)]) for k in self.new.values(key, span))
            case ty.Set(item):
                return frozenset(
                    member for member in self.new.values(item, span) if self.wrap_to_old(item, member) in value
                )
            case _:
                return self.map_parts(type_, value, self.extend_value)

    def restrict_value(self, type_: ty.Type, value: Value) -> Value:
        """Return the value without the entries and members for new elements. Other new elements remain."""
        match type_:
            case _ if value is None or not self.is_resized(type_):
                return value
            case ty.Map(key, item):
                entries = zip(self.new.values(key, self.new.spec.span), value, strict=True)
                return tuple(
                    self.restrict_value(item, entry) for k, entry in entries if self.old.contains_value(key, k)
                )
            case ty.Set(item):
                members = (self.restrict_value(item, member) for member in value)
                return frozenset(member for member in members if self.old.contains_value(item, member))
            case _:
                return self.map_parts(type_, value, self.restrict_value)

    def is_uniform(self, type_: ty.Type, value: Value) -> bool:
        """Return whether a value of the longer orders says the same about all new elements.

        They can only be keys with equal entries, or all be members of a set of elements.
        """
        span = self.new.spec.span
        match type_:
            case _ if value is None or not self.is_resized(type_):
                return True
            case ty.Order():
                return self.old.contains_value(type_, value)
            case ty.Set(ty.Order(name)):
                further = range(self.old.sizes[name], self.new.sizes[name])
                return len({element in value for element in further}) == 1
            case ty.Map(key, item):
                entries = zip(self.new.values(key, span), value, strict=True)
                of_new_keys = {entry for k, entry in entries if not self.old.contains_value(key, k)}
                return len(of_new_keys) <= 1 and all(self.is_uniform(item, entry) for entry in value)
            case ty.Seq(ty.Order(name), _) if len(value) >= self.old.sizes[name]:
                return False
            case _:
                return all(self.is_uniform(*part) for part in self._parts(type_, value))

    def new_facts(self, type_: ty.Type, value: Value) -> frozenset[Value]:
        """Return all that a value of the longer orders says about new elements, each with its place in the value."""
        entries: list[Value] = []
        match type_:
            case _ if value is None or not self.is_resized(type_):
                return frozenset()
            case ty.Order() if not self.old.contains_value(type_, value):
                return frozenset([value])
            case ty.Set(item):
                return frozenset(member for member in value if self.new_facts(item, member))
            case ty.Map(key, _):
                keyed = zip(self.new.values(key, self.new.spec.span), value, strict=True)
                entries = [("entry", k, entry) for k, entry in keyed if not self.old.contains_value(key, k)]
        parts = enumerate(self._parts(type_, value))
        return frozenset([*entries, *((number, fact) for number, part in parts for fact in self.new_facts(*part))])

    def _parts(self, type_: ty.Type, value: Value) -> list[tuple[ty.Type, Value]]:
        """Return the fields, members and entries of a value, with their types."""
        parts: list[tuple[ty.Type, Value]] = []

        def record(part_type: ty.Type, part: Value) -> Value:
            parts.append((part_type, part))
            return part

        self.map_parts(type_, value, record)
        return parts

    def wrap_to_old(self, type_: ty.Type, value: Value) -> Value:
        """Return the old key or member that stands for a new one: its elements wrap around the old sizes."""
        if isinstance(type_, ty.Order):
            return value % self.old.sizes[type_.name]
        return self.map_parts(type_, value, self.wrap_to_old)

    def map_parts(self, type_: ty.Type, value: Value, f: Callable[[ty.Type, Value], Value]) -> Value:
        """Return the value with a function applied to each of its fields, members and entries."""
        match type_:
            case ty.Option(item):
                return None if value is None else f(item, value)
            case ty.Record() | ty.Message():
                return tuple(
                    f(part, field_value) for (_, part), field_value in zip(self.new.fields(type_), value, strict=True)
                )
            case ty.Map(_, item) | ty.Seq(_, item):
                return tuple(f(item, entry) for entry in value)
            case ty.Set(item):
                return frozenset(f(item, member) for member in value)
            case ty.Bag(item):
                return tuple((f(item, message), copies) for message, copies in value)
            case ty.Queue():
                return tuple((kind, f(ty.Message(kind), message)) for kind, message in value)
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return value
            case _:
                assert_never(type_)

    def is_resized(self, type_: ty.Type) -> bool:
        if type_ not in self._differs:
            orders = (part.name for part in ty.types_in(type_, self.new.spec) if isinstance(part, ty.Order))
            self._differs[type_] = any(self.old.sizes[name] != self.new.sizes[name] for name in orders)
        return self._differs[type_]
