"""The states and steps of one instance that a validation compares: random ones, reachable ones, and neighbours."""

from collections.abc import Mapping, Sequence
from itertools import islice
from typing import Protocol

from quorate.interpret.interpreter import EnabledStep, FailedStep, State
from quorate.prove.validation.directed import SeedState
from quorate.prove.validation.reference import Choices, ReferenceInterpreter
from quorate.prove.validation.samples import Sampler
from quorate.prove.validation.situations import Situation

_STATES_PER_INSTANCE = 12  # of one random instance
_MAX_ABANDONED_TESTS = 4  # tests that may be too costly in one instance
_NEIGHBOURS = 30  # of a state from the solver
_ACTIONS_PER_STATE, _STEPS_PER_ACTION = 3, 2  # from one state, and of one action
_MAX_STEP_SEARCH_WORK = 4_000  # the most units of work to find steps from a random state


class Comparisons(Protocol):
    """What a search needs of `ValidationRules`."""

    work_per_test: int
    reference: ReferenceInterpreter
    state: State

    def enter_state(self, reference: ReferenceInterpreter, state: State) -> None: ...
    def compare_instance(self) -> None: ...
    def compare_as_initial_state(self) -> None: ...
    def compare_current_state(self) -> None: ...
    def compare_step(self, step: EnabledStep) -> object: ...
    def compare_failed_step(self, step: FailedStep) -> None: ...


class StateTester:
    """Gives states and steps to the rules. `paths` has those of each action, in which the rules count their tests."""

    def __init__(self, rules: Comparisons, sampler: Sampler, paths: Mapping[str, Sequence[Situation]]) -> None:
        self.rules, self.sampler, self.spec, self.paths = rules, sampler, sampler.spec, paths
        self.rng, self.meter = sampler.rng, sampler.meter
        self.numbers = {action.qualified: i for i, action in enumerate(self.spec.actions)}
        self.tried = dict.fromkeys(self.numbers, 0)
        self.work_per_state = 4 * rules.work_per_test

    def compare_random_states(self, reference: ReferenceInterpreter, until: int, abandoned: int) -> None:
        """Compare some states, until the meter reaches this value or has abandoned too many more tests than these."""
        rules, sampler, meter = self.rules, self.sampler, self.meter
        domains, is_loaded = reference.domains, False
        with meter.limit_work(self.work_per_state):
            rules.enter_state(reference, sampler.random_state(domains))
            is_loaded = True
            rules.compare_as_initial_state()
        reached = last = rules.state
        for done in range(_STATES_PER_INSTANCE if is_loaded else 0):
            if done > 1 and (meter.spent > until or meter.abandoned > abandoned + _MAX_ABANDONED_TESTS):
                break
            luck = self.rng.random()
            if luck < 0.35:
                state = sampler.random_state(domains)
            elif luck < 0.7:
                state = sampler.mutate_state(domains, last)
            else:
                reached = self.random_walk(reference, reached)
                state = reached if luck < 0.8 else sampler.mutate_state(domains, reached)
            rules.enter_state(reference, state)
            rules.compare_current_state()
            after = [each for action in self.pick_actions() for each in self.compare_steps(action)]
            last = self.rng.choice(after or [state])
            if not done:
                with meter.limit_work(self.work_per_state):
                    rules.compare_instance()

    def compare_around_seed(self, situation: Situation, seed: SeedState, until: int) -> None:
        """Compare a state from the solver, and others with the same choices until the meter reaches this value."""
        rules, sampler, reference = self.rules, self.sampler, ReferenceInterpreter(seed.instance, self.sampler)
        domains = reference.domains
        rules.enter_state(reference, seed.state)
        if situation.transition is None:
            rules.compare_instance()
        for _ in range(_NEIGHBOURS):
            if situation.transition is None:
                rules.compare_as_initial_state()
            else:
                self.compare_steps(situation.transition.path.action, seed.choices)
            if self.meter.spent > until:
                break
            is_near = self.rng.random() < 0.7
            rules.enter_state(
                reference, sampler.mutate_state(domains, seed.state) if is_near else sampler.random_state(domains)
            )

    def pick_actions(self) -> list[str]:
        """Some actions, above all those with a path that has few tests."""

        def need(action: str) -> float:
            fewest = min((path.tests for path in self.paths[action]), default=9)
            return (1 + fewest + self.tried[action] / 8) * self.rng.random()

        self.meter.spend(2 * len(self.numbers))
        return sorted(self.numbers, key=need)[:_ACTIONS_PER_STATE]

    def compare_steps(self, action: str, first: Choices = ()) -> list[State]:
        """Compare some steps of an action from the current state, and return the states after them."""
        rules = self.rules
        self.tried[action] += 1
        found = self.sample_steps(rules.reference, action, rules.state, first, 1 if first else 4 * _STEPS_PER_ACTION)
        for step in islice({_path_key(rules.state, step): step for step in found}.values(), _STEPS_PER_ACTION):
            with self.meter.limit_work(self.work_per_state):
                rules.compare_step(step) if isinstance(step, EnabledStep) else rules.compare_failed_step(step)
        return [step.state for step in found if isinstance(step, EnabledStep)]

    def sample_steps(
        self, reference: ReferenceInterpreter, action: str, state: State, first: Choices, max_steps: int
    ) -> list[EnabledStep | FailedStep]:
        found: list[EnabledStep | FailedStep] = []
        with self.meter.limit_work(self.work_per_state):
            steps = reference.random_steps(self.numbers[action], state, first)
            with self.meter.limit_work(
                self.work_per_state if first else min(self.rules.work_per_test, _MAX_STEP_SEARCH_WORK), is_test=False
            ):
                found += islice(steps, max_steps)
        return found

    def random_walk(self, reference: ReferenceInterpreter, state: State) -> State:
        """The state after a few random steps."""
        for action in self.rng.sample([*self.numbers], min(len(self.numbers), 8)):
            for step in self.sample_steps(reference, action, state, (), 1):
                state = step.state if isinstance(step, EnabledStep) else state
        return state


def _path_key(state: State, step: EnabledStep | FailedStep) -> object:
    """A key for a step. Steps with different keys are likely to take different paths."""
    if isinstance(step, FailedStep):
        return step.error.span.line
    return tuple(old == new for old, new in zip(state, step.state, strict=True))
