"""The state graph of a module. Its states are words of the evaluator, so each value is converted only once."""

import gc
from collections.abc import Container, Iterator, Sequence
from contextlib import ExitStack
from functools import cache
from itertools import islice

from quorate.bounds import Constraint
from quorate.interpret.expansion import Expansion
from quorate.search.answer import DEADLOCK, ERROR
from quorate.search.graph import build_state_graph
from quorate.search.options import Options
from quorate.search.progress import OnProgress, Progress
from quorate.tla.direct.evaluator.interface import Row, Successor, Words, WordStep
from quorate.tla.direct.model.system import ClaimLevel
from quorate.tla.direct.search.safety import FIRST_GOAL
from quorate.tla.direct.walks.stepping import ModuleStepper
from quorate.tla.reporting.shown import shown_converter
from quorate.verdict import ShownValue, StateGraph, Step, Variable


def build_module_graph(
    stepper: ModuleStepper,
    instance: str,
    max_states: int,
    options: Options,
    progress: OnProgress,
    *,
    has_deadlock: bool,
    tests_claims: bool,
) -> StateGraph:
    """Return the graph, as `build_state_graph` does. One thread makes all calls of C, and this one reports."""
    words = _WordStepper(stepper, [*islice(stepper.initial_states(), max_states + 1)], tests_claims=tests_claims)
    name, reports = stepper.system.model.modules.root.name, list[Progress]()

    def build() -> StateGraph:
        return build_state_graph(
            words, name, instance, max_states, options.depth, reports.append, has_deadlock=has_deadlock
        )

    def report() -> None:
        options.budget.check_time()
        if progress is not None and reports:
            progress(reports[-1])

    with ExitStack() as restore:
        if (
            gc.isenabled()
        ):  # a graph has many objects and no cycles, so looking for these would take a third of the time
            restore.callback(gc.enable)
            gc.disable()
        return stepper.runtime.run_queries(build, report)


class _WordStepper:
    """The `Stepper` of a module. A finding is an index into the claims of safety."""

    def __init__(self, stepper: ModuleStepper, starts: Sequence[Row], *, tests_claims: bool) -> None:
        self._system, self._runtime, self._traces = stepper.system, stepper.runtime, stepper.replay.traces
        self._starts = starts
        claims = self._system.safety_claims
        self.goal_names = [claim.name for claim in claims]
        self._initial, self._of_states, self._of_steps = (
            [number for number, claim in enumerate(claims) if tests_claims and claim.level is level]
            for level in (ClaimLevel.INITIALLY, ClaimLevel.IN_STATES, ClaimLevel.IN_STEPS)
        )
        self._constraints = [*enumerate(self._system.constraints, FIRST_GOAL + len(claims))]
        self._expanded: tuple[Words, list[WordStep]] = (), []
        convert = shown_converter(self._system.model.order)
        self._show_word = cache(lambda word: convert(self._runtime.value_of(word)))
        self._show_step = cache(self._convert_step)
        self._shared_steps: dict[Step, Step] = {}

    def initial_states(self) -> Iterator[Words]:
        return map(self._runtime.words_of, self._starts)

    def successors(self, state: Words) -> Expansion:
        steps, has_error = dict.fromkeys(self._runtime.word_steps(state)), self._runtime.has_failed
        allowed, cuts = list[WordStep](), set[Constraint]()
        for step in steps:
            for finding, constraint in self._constraints:
                if not (holds := self._runtime.meets_goal_in_words(finding, state + step[2])):
                    cuts.add(Constraint(constraint.name))
                    has_error |= holds is None
                    break
            else:
                allowed.append(step)
        self._expanded = state, allowed
        return Expansion([(label, after) for label, _, after in allowed], frozenset(cuts), has_error)

    def state_findings(self, state: Words, known: Container[int] = (), *, is_initial: bool) -> list[int]:
        claims = self._initial + self._of_states if is_initial else self._of_states
        return claims and self._test_claims(claims, state)

    def stuck_findings(self, state: Words) -> list[int]:
        return [DEADLOCK]

    def _test_claims(self, claims: Sequence[int], words: Words) -> list[int]:
        """Return the findings of the claims that are false or undefined in a state or a step."""
        values = ((n, self._runtime.meets_goal_in_words(FIRST_GOAL + n, words)) for n in claims)
        return [ERROR if holds is None else n for n, holds in values if not holds]

    def show_variables(self, state: Words) -> tuple[Variable, ...]:
        return tuple(map(Variable, self._system.model.variables))

    def show_state(self, state: Words) -> tuple[ShownValue, ...]:
        return tuple(map(self._show_word, state[: len(self._system.model.variables)]))

    def show_steps(self, state: Words) -> list[tuple[Step, Words, Sequence[int]]]:
        if self._expanded[0] is not state:
            self.successors(state)
        claims = self._of_steps
        steps = {}
        for label, arguments, after in self._expanded[1]:
            step = self._show_step(label, arguments)
            steps[id(step), after] = step, after, claims and self._test_claims(claims, state + after)
        return [*steps.values()]

    def _convert_step(self, label: int, arguments: int) -> Step:
        """Return a step for reports. Equal ones are the same object, because a step is slow to hash."""
        step = self._traces.step(Successor(label, self._runtime.items_of(arguments), ()))
        return self._shared_steps.setdefault(step, step)
