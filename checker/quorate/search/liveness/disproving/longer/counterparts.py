"""The states and steps that stand for those of an instance when its orders are longer."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import islice

from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.search.liveness.disproving.longer.resizing import Resizing, initial_states, is_assumed, label_of
from quorate.search.liveness.fair_steps import FairSteps, Group
from quorate.search.liveness.labelling import labelled
from quorate.search.liveness.replay import loop_from_state, unserved
from quorate.source import SpecError

_STARTS = 4_096  # initial states of a world among which to look for a counterpart
_ROUNDS = 64  # repetitions of a loop, after which its counterpart must have closed


class Counterparts:
    """Follows runs of an `instance` with the `longer` steps, which have longer orders and no counters of limits."""

    def __init__(self, instance: Interpreter, longer: FairSteps) -> None:
        self.longer, self._spec = longer, longer.interpreter.spec
        worlds = zip(instance.instance.valuations, longer.interpreter.instance.valuations, strict=True)
        self._resizings = [Resizing(old.domains, new.domains) for old, new in worlds]
        self._starts: dict[int, dict[State, State]] = {}

    def of_initial(self, state: State) -> list[State]:
        """Some initial states that agree with this one on the variables that start with `any`."""
        found: list[State] = []
        for repeat_sets in (False, True):
            with suppress(SpecError, EvaluationError):
                each = self._extended(state, repeat_sets=repeat_sets)
                if self.longer.interpreter.is_initial(each) and is_assumed(self.longer.interpreter, each):
                    found.append(each)
        return [*dict.fromkeys(found)] or [*filter(None, [self._listed(state[-1]).get(self._chosen(state))])]

    def of_steps(self, steps: Sequence[EnabledStep], before: State | None) -> list[State | None]:
        """For each step, the state to which the same choices lead from the counterpart `before`, if there is one."""
        if before is None:
            return [None] * len(steps)
        resizing, actions = self._resizings[before[-1]], {step.action for step in steps}
        after: dict[tuple[int, tuple[Value, ...]], State] = {}
        with suppress(SpecError, EvaluationError):
            for each in self.longer.interpreter.steps(before):
                if isinstance(each, EnabledStep) and each.action in actions:
                    label = each.action, tuple(resizing.restricted(b.type, value) for b, value in each.choices)
                    if label not in after or label == label_of(each):
                        after[label] = each.state
        return [after.get(label_of(step)) for step in steps]

    def agree(self, state: State, counterpart: State) -> bool:
        """Whether the two differ only by entries and members for new elements."""
        return self._restricted(counterpart)[:-1] == state[: len(self._spec.variables)]

    def groups(self, counterpart: State) -> frozenset[Group]:
        """The enabled groups, but none with entries or members for new elements: the instance knows these by other
        values."""
        resizing = self._resizings[counterpart[-1]]

        def is_same(group: Group) -> bool:
            values = zip(self._spec.actions[group[0]].fair_parameters, group[1], strict=False)
            return all(resizing.restricted(binder.type, value) == value for binder, value in values)

        with suppress(SpecError, EvaluationError):
            return frozenset(filter(is_same, self.longer.enabled(counterpart).groups))
        return frozenset()

    def has_fair_run(self, run: Run, loop_from: int, excluded: frozenset[int]) -> bool | None:
        """Whether the steps of the run are a fair run with the longer orders. None if they could not be repeated."""
        is_fair = None
        for first in self.of_initial(run.start):
            with suppress(SpecError, EvaluationError):
                if (lasso := self._lasso(first, run.steps[:loop_from], run.steps[loop_from:])) is not None:
                    states, start = lasso
                    fairest = labelled(self.longer, states, start, excluded)
                    if not unserved(self.longer, loop_from_state(self.longer, fairest, start)):
                        return True
                    is_fair = False
        return is_fair

    def _lasso(
        self, first: State, stem: Sequence[EnabledStep], loop: Sequence[EnabledStep]
    ) -> tuple[list[State], int] | None:
        """The states of the stem and of as many rounds as lead back to a state, and the number of that state."""
        states, starts = [first], dict[State, int]()
        for steps in (stem, *[loop] * _ROUNDS):
            for step in steps:
                if (after := self.of_steps([step], states[-1])[0]) is None:
                    return None
                states.append(after)
            if states[-1] in starts:
                return states, starts[states[-1]]
            starts[states[-1]] = len(states) - 1
        return None

    def _extended(self, state: State, *, repeat_sets: bool) -> State:
        """The initial values, and those of the state for `any`. Its maps repeat their pattern on the new elements."""
        resizing = self._resizings[state[-1]]

        def extended(variable: ir.VariableDecl, value: Value) -> Value:
            stays = variable.holds_messages or (not repeat_sets and resizing.new.contains_value(variable.type, value))
            return value if stays else resizing.extended(variable.type, value)

        given = self.longer.interpreter.initial_values(state[-1])
        values = zip(self._values(state), given, strict=False)
        return (*(extended(v, value) if v.initial is None else known for (v, value), known in values), state[-1])

    def _listed(self, world: int) -> dict[State, State]:
        """The first initial states of a world, by what they choose for the old elements."""
        if world not in self._starts:
            self._starts[world] = {}
            with suppress(SpecError, EvaluationError):
                for each in islice(initial_states(self.longer.interpreter, world), _STARTS):
                    self._starts[world].setdefault(self._chosen(self._restricted(each)), each)
        return self._starts[world]

    def _chosen(self, state: State) -> State:
        return tuple(value for variable, value in self._values(state) if variable.initial is None)

    def _restricted(self, state: State) -> State:
        resizing = self._resizings[state[-1]]
        return (*(resizing.restricted(variable.type, value) for variable, value in self._values(state)), state[-1])

    def _values(self, state: Iterable[Value]) -> Iterator[tuple[ir.VariableDecl, Value]]:
        return zip(self._spec.variables, state, strict=False)
