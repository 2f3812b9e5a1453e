"""The states and steps that stand for those of an instance when its orders are longer."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import chain, cycle, islice

from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.search.liveness.disproving.longer.resizing import ValueResizer, initial_states, is_assumed, label_of
from quorate.search.liveness.fair_steps import FairSteps, Group
from quorate.search.liveness.labelling import label_fair_run
from quorate.search.liveness.replay import loop_from_state, unserved_groups
from quorate.source import SpecError

_MAX_STARTS = 4_096  # initial states of a valuation among which to look for a counterpart
_MAX_ROUNDS = 64  # repetitions of a loop, after which its counterpart must have closed


class Counterparts:
    """Follows runs of an `instance` with the `longer` steps, which have longer orders and no counters of limits."""

    def __init__(self, instance: Interpreter, longer: FairSteps) -> None:
        self.longer, self._spec = longer, longer.interpreter.spec
        valuations = zip(instance.instance.valuations, longer.interpreter.instance.valuations, strict=True)
        self._resizings = [ValueResizer(old.domains, new.domains) for old, new in valuations]
        self._starts: dict[int, dict[State, State]] = {}

    def initial_counterparts(self, state: State) -> list[State]:
        """Return some initial states that agree with this one on the variables that start with `any`."""
        starts: list[State] = []
        for repeat_sets in (False, True):
            with suppress(SpecError, EvaluationError):
                start = self._extend_initial_state(state, repeat_sets=repeat_sets)
                if self.longer.interpreter.is_initial(start) and is_assumed(self.longer.interpreter, start):
                    starts.append(start)
        return [*dict.fromkeys(starts)] or [
            *filter(None, [self._initial_states_by_choice(state[-1]).get(self._chosen_values(state))])
        ]

    def step_counterparts(self, steps: Sequence[EnabledStep], before: State | None) -> list[State | None]:
        """Return for each step the state to which its choices lead from the counterpart `before`, or None."""
        if before is None:
            return [None] * len(steps)
        resizing, actions = self._resizings[before[-1]], {step.action for step in steps}
        after: dict[tuple[int, tuple[Value, ...]], State] = {}
        with suppress(SpecError, EvaluationError):
            for taken in self.longer.interpreter.steps(before):
                if isinstance(taken, EnabledStep) and taken.action in actions:
                    label = taken.action, tuple(resizing.restrict_value(b.type, value) for b, value in taken.choices)
                    if label not in after or label == label_of(taken):
                        after[label] = taken.state
        return [after.get(label_of(step)) for step in steps]

    def agree(self, state: State, counterpart: State) -> bool:
        """Return whether a state and its counterpart differ only by entries and members for new elements."""
        return self._restrict_state(counterpart)[:-1] == state[: len(self._spec.variables)]

    def enabled_groups(self, counterpart: State) -> frozenset[Group]:
        """Return the enabled groups, except those with entries or members for new elements.

        The instance knows these by other values.
        """
        resizing = self._resizings[counterpart[-1]]

        def is_same(group: Group) -> bool:
            values = zip(self._spec.actions[group[0]].fair_parameters, group[1], strict=False)
            return all(resizing.restrict_value(binder.type, value) == value for binder, value in values)

        with suppress(SpecError, EvaluationError):
            return frozenset(filter(is_same, self.longer.enabled(counterpart).groups))
        return frozenset()

    def has_fair_run(self, run: Run, loop_from: int, excluded: frozenset[int], *, starts_uniform: bool) -> bool | None:
        """Return whether the steps of the run are a fair run with the longer orders.

        None if they could not be repeated. A fair repetition counts only if it has the states of the run, and spares
        the new elements: any other may be fair only because they end.
        """
        is_fair = None
        for first in self.initial_counterparts(run.start):
            with suppress(SpecError, EvaluationError):
                if (lasso := self._repeat_until_lasso(first, run.steps[:loop_from], run.steps[loop_from:])) is not None:
                    states, start = lasso
                    fairest = label_fair_run(self.longer, states, start, excluded)
                    if unserved_groups(self.longer, loop_from_state(self.longer, fairest, start)):
                        is_fair = False
                    elif self._has_states_of(run, loop_from, states) and self._spares_new_elements(
                        states, starts_uniform
                    ):
                        return True
        return is_fair

    def _has_states_of(self, run: Run, loop_from: int, states: Sequence[State]) -> bool:
        """Return whether the states agree with those of the run and its repeated loop."""
        after = [step.state for step in run.steps]
        return all(map(self.agree, chain([run.start], after[:loop_from], cycle(after[loop_from:])), states))

    def _spares_new_elements(self, states: Sequence[State], starts_uniform: bool) -> bool:
        """Return whether the steps between these states use up no new elements.

        In each variable, these must always be alike. Unless the spec `starts_uniform`, they may instead never change.
        """
        resizing = self._resizings[states[0][-1]]

        def is_spared(type_: ty.Type, values: set[Value]) -> bool:
            return all(resizing.is_uniform(type_, value) for value in values) or (
                not starts_uniform and len({resizing.new_facts(type_, value) for value in values}) == 1
            )

        return all(is_spared(v.type, {state[n] for state in states}) for n, v in enumerate(self._spec.variables))

    def _repeat_until_lasso(
        self, first: State, stem: Sequence[EnabledStep], loop: Sequence[EnabledStep]
    ) -> tuple[list[State], int] | None:
        """Follow the stem, and repeat the loop until it returns to a state.

        Return all states, and that one's number.
        """
        states, starts = [first], dict[State, int]()
        for steps in (stem, *[loop] * _MAX_ROUNDS):
            for step in steps:
                if (after := self.step_counterparts([step], states[-1])[0]) is None:
                    return None
                states.append(after)
            if states[-1] in starts:
                return states, starts[states[-1]]
            starts[states[-1]] = len(states) - 1
        return None

    def _extend_initial_state(self, state: State, *, repeat_sets: bool) -> State:
        """Return the counterpart of an initial state with the longer orders.

        Only variables that start with `any` take their values from the state. Their maps repeat their pattern on the
        new elements.
        """
        resizing = self._resizings[state[-1]]

        def extended(variable: ir.VariableDecl, value: Value) -> Value:
            stays = variable.holds_messages or (not repeat_sets and resizing.new.contains_value(variable.type, value))
            return value if stays else resizing.extend_value(variable.type, value)

        given = self.longer.interpreter.initial_values(state[-1])
        values = zip(self._values(state), given, strict=False)
        return (
            *(extended(v, value) if v.initial is None else initial_value for (v, value), initial_value in values),
            state[-1],
        )

    def _initial_states_by_choice(self, valuation: int) -> dict[State, State]:
        """Return the first initial states of a valuation, by what they choose for the old elements."""
        if valuation not in self._starts:
            self._starts[valuation] = {}
            with suppress(SpecError, EvaluationError):
                for start in islice(initial_states(self.longer.interpreter, valuation), _MAX_STARTS):
                    self._starts[valuation].setdefault(self._chosen_values(self._restrict_state(start)), start)
        return self._starts[valuation]

    def _chosen_values(self, state: State) -> State:
        return tuple(value for variable, value in self._values(state) if variable.initial is None)

    def _restrict_state(self, state: State) -> State:
        resizing = self._resizings[state[-1]]
        return (*(resizing.restrict_value(variable.type, value) for variable, value in self._values(state)), state[-1])

    def _values(self, state: Iterable[Value]) -> Iterator[tuple[ir.VariableDecl, Value]]:
        return zip(self._spec.variables, state, strict=False)
