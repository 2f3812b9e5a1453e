"""The bounds that a run of an instance can reach: elements of orders, numbers, limited steps, and messages."""

from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from math import inf

from quorate.bounds import Limit
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses import expanded_size
from quorate.language.analyses.unbounded_orders import counted_types, enumerated_types, without_unused_parts
from quorate.language.analyses.unbounded_types import (
    counter_type_name,
    instance_type_bounds,
    type_bounds_read,
    unbounded_types_in,
)
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes.constraints import constraint_statements, disable_action
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT, counts_action, message_count
from quorate.language.traverse import walk_parts, walk_with_callees
from quorate.search.liveness.disproving.longer.numbers import NumberMeasures
from quorate.search.liveness.disproving.longer.resizing import resized_interpreter
from quorate.search.liveness.proving.scope import observed_bounds
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the search for runs beyond the bounds",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)
_MAX_SPAN, _MAX_FINE_SPAN = 16, 256
_MAX_FIXED, _JUMP, _FAR = 2_000, 4, 10**9  # for `bounds_past_constants`: the greatest constant, its factor, and a bound

HUGE_NUMBER = 10**15
"""The bound of numbers for which a greater bound costs nothing."""


@frozen
class Bounds:
    """The bounds that a run can reach in an instance. `spec` is the spec without its limits.

    `orders` has the sizes of the orders without an end, and `limits` the limits on steps that the spec has. `messages`
    is the limit on messages, if there is one. `counted` has the other orders without an end: the system uses their
    `size`, so it would be another one if they were longer. `numbers` has the unbounded types that are treated like
    orders, each with one more than its bound.
    """

    instance: Interpreter
    spec: ir.Spec
    orders: Mapping[str, int]
    limits: Mapping[str, int]
    messages: int | None
    counted: tuple[str, ...]
    numbers: Mapping[str, int]
    is_fine: bool = False
    """Whether a search tells large numbers apart too."""
    spare_faults: int = 0
    """The steps by which a search may exceed each limit on faults before its loop."""

    @property
    def counters(self) -> Mapping[str, int]:
        """The sizes of the orders and of the numbers."""
        return {**self.orders, **self.numbers}

    @cached_property
    def still_bounded(self) -> list[str]:
        """The orders and unbounded types that steps can use up, but that keep their bounds."""
        return [
            *self.counted,
            *(bound.name for bound in _passable_bounds(self.spec, self.instance) if bound.name not in self.numbers),
        ]

    def _measure_numbers(self, names: Iterable[str]) -> NumberMeasures:
        """Measure these numbers for a search with premises, but no constraints, whose numbers would hide a loop."""
        premises = (
            replace(p, assumed=(*p.assumed, *(c.premise for c in p.clauses if c.premise))) for p in self.spec.liveness
        )
        actions = (
            replace(a, body=(*(s for s in a.body if s not in constraint_statements(a)),)) for a in self.spec.actions
        )
        spec = replace(self.spec, liveness=tuple(premises), actions=tuple(actions))
        return NumberMeasures(spec, self.instance.instance.valuations[0], names)

    @cached_property
    def _measures(self) -> NumberMeasures:
        return self._measure_numbers(self.numbers)

    @property
    def _max_span(self) -> int:
        return _MAX_FINE_SPAN if self.is_fine else _MAX_SPAN

    @cached_property
    def span(self) -> int:
        """A guess at the least distance between two numbers that is like all greater ones."""
        if not self.numbers:
            return 2
        fixed = self._measures.compared if self.is_fine else [self._measures.max_compared]
        return max(int(distance) + 1 for distance in (1, self._measures.moves, *fixed) if distance < self._max_span)

    @cached_property
    def modulus(self) -> int:
        """The period of the remainders of numbers, if it is short enough for a search. Otherwise 1."""
        return self._measures.modulus if self.numbers and self._measures.modulus < self._max_span else 1

    @property
    def has_jumps(self) -> bool:
        """Whether a step can move a number far, as by multiplying it."""
        return bool(self.numbers) and self._measures.moves >= _MAX_SPAN

    @property
    def has_distant_constant(self) -> bool:
        """Whether a step compares a number with a constant that is too large for `bounds_past_constants`."""
        return bool(self.numbers) and any(_MAX_FIXED <= each < inf for each in self._measures.compared)

    def bounds_past_constants(self) -> Iterator[dict[str, int]]:
        """Yield greater bounds for the numbers that end before a constant with which a step compares them.

        A number that jumps can pass its constant by any distance, so it gets a second, very large bound. In a
        collection, that would let the states become huge. A type whose values a step lists keeps its bound, too.
        """
        measures = {name: self._measure_numbers([name]) for name in self.numbers if name in self._never_enumerated}
        jumping = [name for name, measured in measures.items() if measured.moves >= _MAX_SPAN]
        fixed = {name: int(max(n for n in measured.compared if n < _MAX_FIXED)) for name, measured in measures.items()}
        past = {name: constant * _JUMP if name in jumping else constant for name, constant in fixed.items()}
        yield (near := {name: bound + self.span for name, bound in past.items() if bound >= self.numbers[name]})
        parts = (part for variable in self.spec.variables for part in ty.types_in(variable.type, self.spec))
        collected = {
            name for part in parts if isinstance(part, ty.Set | ty.Seq) for name in unbounded_types_in(part, self.spec)
        }
        if far := {name: _FAR for name in jumping if name not in collected and self.numbers[name] < _FAR}:
            yield near | far

    def with_huge_numbers(self, sizes: Iterable[int]) -> tuple[int, ...]:
        """Return the sizes with a huge one for each unbounded type whose values are never listed."""
        sized = zip(self.counters, sizes, strict=True)
        return tuple(max(size, HUGE_NUMBER) if name in self._never_enumerated else size for name, size in sized)

    @cached_property
    def _never_enumerated(self) -> set[str]:
        spec = self.spec
        if not self.numbers or self._measures.has_long_intervals:
            return set()
        whole = enumerated_types(spec, (spec.actions, spec.variables, spec.properties))
        return self.numbers.keys() - {name for type_ in whole for name in unbounded_types_in(type_, spec)}

    @cached_property
    def whole_orders(self) -> set[str]:
        """The unbounded orders whose ends the spec may observe, since it counts or tries all of their elements."""
        named = [
            binder.uid for property_ in self.spec.liveness for clause in property_.clauses for binder in clause.binders
        ]
        return observed_bounds(self.spec, self.instance.instance.decl, named) & {*self.orders, *self.counted}

    @property
    def doubled_orders(self) -> dict[str, int]:
        sizes = self.instance.instance.valuations[0].domains.sizes
        return {name: 2 * sizes[name] for name in (*self.orders, *self.counted)}

    @property
    def doubled_bounds(self) -> dict[str, int]:
        """The values for `--set` that double all bounds."""
        limits = {name: 2 * limit for name, limit in self.instance.instance.decl.limits if name in self.names}
        return self.doubled_orders | {name: 2 * size for name, size in self.numbers.items()} | limits

    def as_options(self, sizes: Mapping[str, int]) -> dict[str, int]:
        """Return the values with which `--set` gives some counters these sizes."""
        return {name: size - (name in self.numbers) for name, size in sizes.items()}

    def with_only_actions(self, actions: Container[int]) -> Bounds:
        """Return the bounds of the spec in which only these actions and the fair ones are ever enabled."""
        kept = (a if n in actions or a.fairness else disable_action(a) for n, a in enumerate(self.spec.actions))
        return replace(self, spec=replace(self.spec, actions=tuple(kept)))

    @property
    def names(self) -> list[str]:
        """The names of all that can be used up. A limit of 0 excludes its steps.

        Messages count only if they are in transit. The others are finitely many for each element.
        """
        limits = [name for name, limit in self.limits.items() if limit]
        return [*self.counters, *limits, *(["messages"] if self.messages is not None and self.spec.has_transit else [])]

    @cached_property
    def obstacle(self) -> str | None:
        """Why the bounds cannot be lifted."""
        if self.counters and (size := expanded_size.expansion_obstacle(self.spec)):
            return f"{ALLOWED.name} is not possible: {size}"
        return ALLOWED.obstacle(self.spec, self.instance.instance.decl) if self.names else None

    def interpreter_without_limits(self, sizes: Iterable[int]) -> Interpreter:
        """Return the interpreter for the instance without limits, and with these sizes of the first `counters`.

        Raises SpecError and EvaluationError.
        """
        return resized_interpreter(self.instance.instance, self.spec, dict(zip(self.counters, sizes, strict=False)))

    @cached_property
    def _message_count(self) -> ir.Expr | None:
        return None if self.messages is None else message_count(self.spec, self.spec.span)

    def allows_messages(self, interpreter: Interpreter, state: State) -> bool:
        """Return whether the messages of a state are within their limit."""
        return self._message_count is None or interpreter.evaluate(self._message_count, state) <= self.messages

    def limits_of(self, action: int) -> list[str]:
        """Return the limits that count the steps of an action."""
        return [name for name in self.limits if counts_action(name, self.spec.actions[action])]

    def exceeded_limits(self, steps: Iterable[EnabledStep]) -> dict[str, int]:
        """Return the limits that these steps exceed, each with the number of its steps."""
        counts = Counter(name for step in steps for name in self.limits_of(step.action))
        return {name: count for name, count in counts.items() if count > self.limits[name]}

    def exceeded_stops(self, steps: Iterable[EnabledStep]) -> dict[str, int]:
        """Return `exceeded_limits` for the steps that stop a node for good."""
        return self.exceeded_limits(step for step in steps if self.spec.actions[step.action].kind == "stop")

    def forbids_action(self, action: int) -> bool:
        """Return whether a limit of 0 forbids the steps of an action, also beyond the bounds."""
        return any(self.limits[name] == 0 for name in self.limits_of(action))


def bounds_of(interpreter: Interpreter, spec: ir.Spec, without_end: frozenset[str]) -> Bounds:
    """Return the bounds of an instance.

    `spec` is its spec without limits, and `without_end` has its unbounded orders.
    """
    instance = interpreter.instance
    sizes = instance.valuations[0].domains.sizes
    given = dict(instance.decl.limits)
    unbounded = sorted(without_end)
    types = counted_types(spec, (spec.actions, spec.variables, spec.initially))
    counted = tuple(name for name in unbounded if ty.Order(name) in types)
    orders = {name: sizes[name] for name in unbounded if name not in counted}
    limits = {
        name: given[name]
        for name in ACTION_KINDS_BY_LIMIT
        if name in given and any(counts_action(name, action) for action in spec.actions)
    }
    ranges = [part for part in walk_parts(without_unused_parts(spec)) if isinstance(part, ty.Range)]
    odd = {name for part in ranges if counter_type_name(part) is None for name in type_bounds_read(part.high)}
    numbers = {bound.name: bound.most + 1 for bound in _passable_bounds(spec, interpreter) if bound.name not in odd}
    return Bounds(interpreter, spec, orders, limits, given.get("messages"), counted, numbers)


def _passable_bounds(spec: ir.Spec, interpreter: Interpreter) -> list[Limit]:
    """Return the bounds of unbounded types that a step may pass, or among whose values it chooses."""
    cuts = {part.bound for part in walk_with_callees(spec, spec.actions) if isinstance(part, ir.Within)}
    chosen = {name for type_ in enumerated_types(spec, spec.actions) for name in unbounded_types_in(type_, spec)}
    return [
        bound
        for bound in instance_type_bounds(spec, interpreter.instance.decl)
        if bound in cuts or bound.name in chosen
    ]
