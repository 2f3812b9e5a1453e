"""The system without the bounds of an instance, as far as a search or a run needs it."""

import sys
from collections.abc import Hashable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import cached_property, lru_cache

from quorate.interpret.closures import Env
from quorate.interpret.interpreter import State
from quorate.interpret.metered import MeteredInterpreter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import stepped_orders
from quorate.search.liveness.disproving.longer.bounds import Bounds
from quorate.search.liveness.disproving.longer.start import InitialFacts
from quorate.search.liveness.disproving.unbounded.abstract_states import AbstractState, VariableFacts, abstract_state
from quorate.search.liveness.disproving.unbounded.facts import Element, FactReader, StatePart
from quorate.search.liveness.fair_steps import Enabled, FairStep, FairSteps, Group
from quorate.support.work import PER_SECOND, Meter

_CACHE_SIZE = 4096  # values of variables
_PER_STEP = 30  # metered work for the facts, the abstract state and the group of a step
_PER_STATE = PER_SECOND  # the most metered work for the steps of one state


class UnboundedSystem(FairSteps):
    """The steps of the spec without limits, for orders of the given sizes. It remembers all that it computes, and
    counts this as `work`. `detail` is that of its abstract states. A `meter` limits the total work."""

    def __init__(self, bounds: Bounds, sizes: Iterable[int], detail: int = 0, meter: Meter | None = None) -> None:
        self.bounds = bounds
        self.sizes = tuple(sizes)
        self.detail = detail
        self._meter = meter or Meter(sys.maxsize)
        super().__init__(MeteredInterpreter(bounds.interpreter_without_limits(self.sizes), self._meter))
        self.facts = FactReader(self.interpreter.instance.valuations[0].domains, tuple(bounds.counters))
        self.start = InitialFacts(bounds.spec, self.facts.orders)
        self.work = 0
        readers = self.facts.variables
        self._variable = lru_cache(_CACHE_SIZE)(lambda number, value: VariableFacts(readers[number](value), detail))
        self._enabled: dict[State, Enabled] = {}
        self._of_action: dict[tuple[State, int], tuple[FairStep, ...]] = {}
        self._abstract_states: dict[tuple[State, frozenset[Element]], AbstractState] = {}
        self._groups: dict[Group, StatePart] = {}
        self._patterns: dict[Hashable, int] = {}

    def with_sizes(
        self, sizes: Iterable[int], bounds: Bounds | None = None, meter: Meter | None = None
    ) -> UnboundedSystem:
        """Return the system with other sizes of orders, or with fewer actions.

        The abstract states of both can be compared.
        """
        other = UnboundedSystem(bounds or self.bounds, sizes, self.detail, meter or self._meter)
        other._patterns, other._visible_distances, other._moduli = self._patterns, self._visible_distances, self._moduli
        return other

    def without_remainders(self) -> UnboundedSystem:
        """Return the system whose abstract states ignore the remainders of numbers."""
        other = UnboundedSystem(self.bounds, self.sizes)
        other._moduli = [1] * len(self.sizes)
        return other

    def with_more_detail(self, meter: Meter) -> UnboundedSystem:
        """Return the system with longer orders and more detail."""
        return UnboundedSystem(self.bounds, [2 * size for size in self.sizes], self.detail + 1, meter)

    @cached_property
    def _work_per_step(self) -> int:
        """The metered work for a step. Its state is hashed several times, with all entries of its maps."""

        def entries(type_: ty.Type) -> int:
            return self.facts.domains.size(type_.key) * entries(type_.value) if isinstance(type_, ty.Map) else 1

        return _PER_STEP + sum(entries(variable.type) for variable in self.bounds.spec.variables)

    @cached_property
    def _visible_distances(self) -> list[int]:
        """For each order, the least distance that the spec is unlikely to tell from greater ones."""
        stepped = stepped_orders(self.bounds.spec)
        return [1 + (name in stepped) for name in self.bounds.orders] + [self.bounds.span] * len(self.bounds.numbers)

    @cached_property
    def _moduli(self) -> list[int]:
        return [1] * len(self.bounds.orders) + [self.bounds.modulus] * len(self.bounds.numbers)

    def enabled(self, state: State) -> Enabled:
        """Return the steps from a state. Raises EvaluationError, SpecError and TooCostly."""
        if state not in self._enabled:
            with self._limit_for_a_state():
                self._enabled[state] = super().enabled(state)
            self.work += 1
            self._meter.spend(self._work_per_step * len(self._enabled[state].steps))
        return self._enabled[state]

    def steps_of_action(self, state: State, action: int) -> tuple[FairStep, ...]:
        """Return the `enabled` steps of one action, without evaluating the others."""
        if (steps := self._of_action.get((state, action))) is None:
            with self._limit_for_a_state():
                steps = self._with_groups(state, self.interpreter.machine(state).labelled_steps(state, action)).steps
            self._of_action[state, action] = steps
            self._meter.spend(self._work_per_step * len(steps))
        return steps

    def unmetered(self) -> AbstractContextManager[None]:
        """Return a context for repeating known steps, also when no work is left."""
        return self._meter.pause_counting()

    @contextmanager
    def _limit_for_a_state(self) -> Iterator[None]:
        meter, limit = self._meter, self._meter.limit
        meter.limit = min(limit, meter.spent + _PER_STATE)
        try:
            yield
        finally:
            meter.limit = limit

    def abstract_state(self, state: State, fixed: frozenset[Element]) -> AbstractState:
        abstract = self._abstract_states.get((state, fixed))
        if abstract is None:
            variables = [self._variable(number, value) for number, value in enumerate(state[:-1])]
            abstract = abstract_state(variables, fixed, self._visible_distances, self._moduli, self.detail)
            abstract = abstract._replace(pattern=self._patterns.setdefault(abstract.pattern, len(self._patterns)))
            self._abstract_states[state, fixed] = abstract
            self.work += 1
        return abstract

    def elements_in(self, state: State) -> int:
        """Return the number of elements in the variables. The work for an abstract state grows with it."""
        return sum(len(self._variable(number, value).elements) for number, value in enumerate(state[:-1]))

    def group_parameters(self, group: Group) -> StatePart:
        """Return the parameters of a fairness group, as one fact."""
        if group not in self._groups:
            self._groups[group] = self.facts.fact_of_values(
                self.bounds.spec.actions[group[0]].fair_parameters, group[1]
            )
        return self._groups[group]

    def fixed_elements(self, valuation: int, binders: Iterable[ir.Binder], names: Env) -> frozenset[Element]:
        """Return the elements that constants and the names of a clause denote."""
        constants = self.interpreter.instance.valuations[valuation].constants
        spec = self.bounds.spec
        declared = (c for c in spec.constants if c.origin is not ir.Origin.BOUND)
        values = [(c.type, constants[c.name]) for c in declared if not self.start.is_table(c.type)]
        values += [(binder.type, names[binder.uid]) for binder in binders]
        return frozenset(e for type_, value in values for f in self.facts.reader(type_)(value) for e in f.elements)
