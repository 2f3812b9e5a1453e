"""The bounds that a run of an instance can reach: elements of orders, numbers, limited steps, and messages."""

from __future__ import annotations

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
from quorate.language.analyses.endless import counted_types, enumerated_types, without_unused_parts
from quorate.language.analyses.unbounded import (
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
from quorate.search.liveness.disproving.longer.numbers import Numbers
from quorate.search.liveness.disproving.longer.resizing import larger
from quorate.search.liveness.proving.scope import seen_whole
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the search for runs beyond the bounds",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)
_MOST_SPAN, _MOST_FINE_SPAN = 16, 256
_MOST_FIXED, _JUMP, _FAR = 2_000, 4, 10**9  # for `past_constants`: the greatest constant, its factor, and a bound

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

    @property
    def counters(self) -> Mapping[str, int]:
        """The sizes of the orders and of the numbers."""
        return {**self.orders, **self.numbers}

    @cached_property
    def unlifted(self) -> list[str]:
        """The orders and unbounded types that steps can use up, but that keep their bounds."""
        return [
            *self.counted,
            *(each.name for each in _passed(self.spec, self.instance) if each.name not in self.numbers),
        ]

    def _measured(self, names: Iterable[str]) -> Numbers:
        """The measures for a search: with premises, and without constraints, whose numbers would hide a loop."""
        premises = (
            replace(p, assumed=(*p.assumed, *(c.premise for c in p.clauses if c.premise))) for p in self.spec.liveness
        )
        actions = (
            replace(a, body=(*(s for s in a.body if s not in constraint_statements(a)),)) for a in self.spec.actions
        )
        spec = replace(self.spec, liveness=tuple(premises), actions=tuple(actions))
        return Numbers(spec, self.instance.instance.valuations[0], names)

    @cached_property
    def _measures(self) -> Numbers:
        return self._measured(self.numbers)

    @property
    def _most_span(self) -> int:
        return _MOST_FINE_SPAN if self.is_fine else _MOST_SPAN

    @cached_property
    def span(self) -> int:
        """A guess at the least distance between two numbers that is like all greater ones."""
        if not self.numbers:
            return 2
        fixed = self._measures.compared if self.is_fine else [self._measures.fixed]
        return max(int(each) + 1 for each in (1, self._measures.moves, *fixed) if each < self._most_span)

    @cached_property
    def modulus(self) -> int:
        """The period of the remainders of numbers, if it is short enough for a search. Otherwise 1."""
        return self._measures.modulus if self.numbers and self._measures.modulus < self._most_span else 1

    @property
    def has_jumps(self) -> bool:
        """Whether a step can move a number far, as by multiplying it."""
        return bool(self.numbers) and self._measures.moves >= _MOST_SPAN

    @property
    def has_distant_constant(self) -> bool:
        """Whether a step compares a number with a constant that is too large for `past_constants`."""
        return bool(self.numbers) and any(_MOST_FIXED <= each < inf for each in self._measures.compared)

    def past_constants(self) -> Iterator[dict[str, int]]:
        """Yield greater bounds for the numbers that end before a constant with which a step compares them.

        A number that jumps can pass its constant by any distance, so it gets a second, very large bound. In a
        collection, that would let the states become huge. A type whose values a step lists keeps its bound, too.
        """
        measures = {name: self._measured([name]) for name in self.numbers if name in self._unlisted}
        jumping = [name for name, each in measures.items() if each.moves >= _MOST_SPAN]
        fixed = {name: int(max(n for n in each.compared if n < _MOST_FIXED)) for name, each in measures.items()}
        past = {name: most * _JUMP if name in jumping else most for name, most in fixed.items()}
        yield (near := {name: most + self.span for name, most in past.items() if most >= self.numbers[name]})
        parts = (part for variable in self.spec.variables for part in ty.types_in(variable.type, self.spec))
        collected = {
            name for part in parts if isinstance(part, ty.Set | ty.Seq) for name in unbounded_types_in(part, self.spec)
        }
        if far := {name: _FAR for name in jumping if name not in collected and self.numbers[name] < _FAR}:
            yield near | far

    def with_huge_numbers(self, sizes: Iterable[int]) -> tuple[int, ...]:
        """Return the sizes with a huge one for each unbounded type whose values are never listed."""
        sized = zip(self.counters, sizes, strict=True)
        return tuple(max(size, HUGE_NUMBER) if name in self._unlisted else size for name, size in sized)

    @cached_property
    def _unlisted(self) -> set[str]:
        spec = self.spec
        if not self.numbers or self._measures.has_long_intervals:
            return set()
        whole = enumerated_types(spec, (spec.actions, spec.variables, spec.properties))
        return self.numbers.keys() - {name for type_ in whole for name in unbounded_types_in(type_, spec)}

    @cached_property
    def whole_orders(self) -> set[str]:
        """The endless orders whose ends the spec may observe, since it counts or tries all of their elements."""
        named = [binder.uid for each in self.spec.liveness for clause in each.clauses for binder in clause.binders]
        return seen_whole(self.spec, self.instance.instance.decl, named) & {*self.orders, *self.counted}

    @property
    def doubled_orders(self) -> dict[str, int]:
        sizes = self.instance.instance.valuations[0].domains.sizes
        return {name: 2 * sizes[name] for name in (*self.orders, *self.counted)}

    @property
    def doubled(self) -> dict[str, int]:
        """The values for `--set` that double all bounds."""
        limits = {name: 2 * most for name, most in self.instance.instance.decl.limits if name in self.names}
        return self.doubled_orders | {name: 2 * size for name, size in self.numbers.items()} | limits

    def as_options(self, sizes: Mapping[str, int]) -> dict[str, int]:
        """Return the values with which `--set` gives some counters these sizes."""
        return {name: size - (name in self.numbers) for name, size in sizes.items()}

    def only(self, actions: Container[int]) -> Bounds:
        """The bounds of the spec in which only these actions and the fair ones are ever enabled."""
        kept = (a if n in actions or a.fairness else disable_action(a) for n, a in enumerate(self.spec.actions))
        return replace(self, spec=replace(self.spec, actions=tuple(kept)))

    @property
    def names(self) -> list[str]:
        """The names of all that can be used up. A limit of 0 excludes its steps.

        Messages count only if they are in transit. The others are finitely many for each element.
        """
        limits = [name for name, most in self.limits.items() if most]
        return [*self.counters, *limits, *(["messages"] if self.messages is not None and self.spec.has_transit else [])]

    @cached_property
    def obstacle(self) -> str | None:
        """Why the bounds cannot be lifted."""
        if self.counters and (size := expanded_size.expansion_obstacle(self.spec)):
            return f"{ALLOWED.name} is not possible: {size}"
        return ALLOWED.obstacle(self.spec, self.instance.instance.decl) if self.names else None

    def lifted(self, sizes: Iterable[int]) -> Interpreter:
        """The instance without limits, and with these sizes of the first `counters`. Raises SpecError and
        EvaluationError."""
        return larger(self.instance.instance, self.spec, dict(zip(self.counters, sizes, strict=False)))

    @cached_property
    def _message_count(self) -> ir.Expr | None:
        return None if self.messages is None else message_count(self.spec, self.spec.span)

    def allows_messages(self, interpreter: Interpreter, state: State) -> bool:
        """Whether the messages of a state are within their limit."""
        return self._message_count is None or interpreter.evaluate(self._message_count, state) <= self.messages

    def limits_of(self, action: int) -> list[str]:
        """The limits that count the steps of an action."""
        return [name for name in self.limits if counts_action(name, self.spec.actions[action])]

    def exceeded(self, steps: Iterable[EnabledStep]) -> dict[str, int]:
        """Return the limits that these steps exceed, each with the number of its steps."""
        counts = Counter(name for step in steps for name in self.limits_of(step.action))
        return {name: count for name, count in counts.items() if count > self.limits[name]}

    def exceeded_stops(self, steps: Iterable[EnabledStep]) -> dict[str, int]:
        """Return `exceeded` for the steps that stop a node for good."""
        return self.exceeded(step for step in steps if self.spec.actions[step.action].kind == "stop")

    def excludes(self, action: int) -> bool:
        """Whether a limit of 0 forbids the steps of an action, also beyond the bounds."""
        return any(self.limits[name] == 0 for name in self.limits_of(action))


def bounds_of(interpreter: Interpreter, spec: ir.Spec, without_end: frozenset[str]) -> Bounds:
    """The bounds of an instance. `spec` is its spec without limits, and `without_end` has its endless orders."""
    instance = interpreter.instance
    sizes, given, kinds = (
        instance.valuations[0].domains.sizes,
        dict(instance.decl.limits),
        {a.kind for a in spec.actions},
    )
    endless = sorted(without_end)
    types = counted_types(spec, (spec.actions, spec.variables, spec.initially))
    counted = tuple(name for name in endless if ty.Order(name) in types)
    orders = {name: sizes[name] for name in endless if name not in counted}
    limits = {
        name: given[name]
        for name, counted in ACTION_KINDS_BY_LIMIT.items()
        if name in given and kinds.intersection(counted)
    }
    ranges = [part for part in walk_parts(without_unused_parts(spec)) if isinstance(part, ty.Range)]
    odd = {name for part in ranges if counter_type_name(part) is None for name in type_bounds_read(part.high)}
    numbers = {each.name: each.most + 1 for each in _passed(spec, interpreter) if each.name not in odd}
    return Bounds(interpreter, spec, orders, limits, given.get("messages"), counted, numbers)


def _passed(spec: ir.Spec, interpreter: Interpreter) -> list[Limit]:
    """The bounds of unbounded types that a step may pass, or among whose values it chooses."""
    cuts = {part.bound for part in walk_with_callees(spec, spec.actions) if isinstance(part, ir.Within)}
    chosen = {name for type_ in enumerated_types(spec, spec.actions) for name in unbounded_types_in(type_, spec)}
    return [
        each for each in instance_type_bounds(spec, interpreter.instance.decl) if each in cuts or each.name in chosen
    ]
