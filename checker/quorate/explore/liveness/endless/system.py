"""The system without the bounds of an instance, as far as a search or a run needs it."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping
from functools import cached_property, lru_cache

from quorate.explore.liveness.endless.facts import Element, Facts, StatePart
from quorate.explore.liveness.endless.larger import larger
from quorate.explore.liveness.endless.outline import StateOutline, VariableFacts, outline
from quorate.explore.liveness.endless.start import Start
from quorate.explore.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.interpret.closures import Env
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.endless import counted_types, stepped_orders
from quorate.language.passes.limits import LIMITED, message_count
from quorate.support.frozen import frozen

_CACHED = 4096  # values of variables


@frozen
class Bounds:
    """The bounds that a run can reach in an instance. `spec` is the spec without its limits.

    `orders` has the sizes of the orders without an end, and `limits` the limits on steps that the spec has. `messages`
    is the limit on messages, if there is one. `counted` has the other orders without an end: the system uses their
    `size`, so it would be another one if they were longer.
    """

    instance: Instance
    spec: ir.Spec
    orders: Mapping[str, int]
    limits: Mapping[str, int]
    messages: int | None
    counted: tuple[str, ...] = ()

    @property
    def names(self) -> list[str]:
        """The names of all that can be used up. A limit of 0 excludes its steps.

        Messages count only if they are in transit. The others are finitely many for each element.
        """
        limits = [name for name, most in self.limits.items() if most]
        return [*self.orders, *limits, *(["messages"] if self.messages is not None and self.spec.has_transit else [])]

    @cached_property
    def _message_count(self) -> ir.Expr | None:
        return None if self.messages is None else message_count(self.spec, self.spec.span)

    def excess(self, interpreter: Interpreter, state: State) -> int:
        """The number of messages in a state beyond their limit."""
        if self.messages is None or self._message_count is None:
            return 0
        return max(0, int(interpreter.evaluate(self._message_count, state)) - self.messages)

    def limits_of(self, action: int) -> list[str]:
        """The limits that count the steps of an action. A crash within a timeout counts as both."""
        decl = self.spec.actions[action]
        return [name for name in self.limits if decl.kind in LIMITED[name] or decl.interrupts in LIMITED[name]]


def bounds_of(instance: Instance, spec: ir.Spec, without_end: frozenset[str]) -> Bounds:
    """The bounds of an instance. `spec` is its spec without limits, and `without_end` has its endless orders."""
    sizes, given, kinds = instance.worlds[0].domains.sizes, dict(instance.decl.limits), {a.kind for a in spec.actions}
    endless = sorted(without_end)
    types = counted_types(spec, (spec.actions, spec.variables, spec.initially))
    counted = tuple(name for name in endless if ty.Order(name) in types)
    orders = {name: sizes[name] for name in endless if name not in counted}
    limits = {name: given[name] for name, counted in LIMITED.items() if name in given and kinds.intersection(counted)}
    return Bounds(instance, spec, orders, limits, given.get("messages"), counted)


class System:
    """The steps of the spec without limits, for orders of the given sizes. It remembers all that it computes, and
    counts this as `work`. `detail` is that of its outlines."""

    def __init__(self, bounds: Bounds, sizes: Mapping[str, int], detail: int = 0) -> None:
        self.bounds, self.sizes, self.detail = bounds, tuple(sizes.values()), detail
        self.interpreter = larger(bounds.instance, bounds.spec, sizes)
        self.steps = FairSteps(self.interpreter)
        self.facts = Facts(self.interpreter.instance.worlds[0].domains, tuple(sizes))
        self.start = Start(bounds.spec, self.facts.orders)
        self.work = 0
        readers = self.facts.variables
        self._variable = lru_cache(_CACHED)(lambda number, value: VariableFacts(readers[number](value), detail))
        self._enabled: dict[State, Enabled] = {}
        self._outlines: dict[tuple[State, frozenset[Element]], StateOutline] = {}
        self._groups: dict[Group, StatePart] = {}
        self._patterns: dict[Hashable, int] = {}

    def with_sizes(self, sizes: Iterable[int]) -> System:
        """The system for orders of other sizes. Outlines of both can be compared."""
        other = System(self.bounds, dict(zip(self.bounds.orders, sizes, strict=True)), self.detail)
        other._patterns = self._patterns
        return other

    def finer(self) -> System:
        """The system with longer orders and more detail."""
        sizes = {name: 2 * size for name, size in zip(self.bounds.orders, self.sizes, strict=True)}
        return System(self.bounds, sizes, self.detail + 1)

    @cached_property
    def _stepped(self) -> list[bool]:
        stepped = stepped_orders(self.bounds.spec)
        return [name in stepped for name in self.facts.orders]

    def enabled(self, state: State) -> Enabled:
        """The steps from a state. Raises EvaluationError."""
        if state not in self._enabled:
            self._enabled[state] = self.steps.enabled(state)
            self.work += 1
        return self._enabled[state]

    def outline(self, state: State, fixed: frozenset[Element]) -> StateOutline:
        found = self._outlines.get((state, fixed))
        if found is None:
            variables = [self._variable(number, value) for number, value in enumerate(state[:-1])]
            found = outline(variables, fixed, self._stepped, self.detail)
            found = found._replace(pattern=self._patterns.setdefault(found.pattern, len(self._patterns)))
            self._outlines[state, fixed] = found
            self.work += 1
        return found

    def parameters(self, group: Group) -> StatePart:
        """The parameters of a fairness group."""
        if group not in self._groups:
            self._groups[group] = self.facts.of_values(self.bounds.spec.actions[group[0]].fair_parameters, group[1])
        return self._groups[group]

    def fixed(self, world: int, binders: Iterable[ir.Binder], names: Env) -> frozenset[Element]:
        """The elements that constants and the names of a clause denote."""
        constants, spec = self.interpreter.instance.worlds[world].constants, self.bounds.spec
        values = [(c.type, constants[c.name]) for c in spec.constants if not self.start.is_table(c.type)]
        values += [(binder.type, names[binder.uid]) for binder in binders]
        return frozenset(e for type_, value in values for f in self.facts.reader(type_)(value) for e in f.elements)
