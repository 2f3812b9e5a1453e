"""The states and steps of one instance that a validation compares: random ones, reachable ones, and neighbours."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import islice
from typing import Protocol

from quorate.interpret.interpreter import EnabledStep, FailedStep, State
from quorate.prove.validation.directed import Seed
from quorate.prove.validation.reference import Choices, Reference
from quorate.prove.validation.samples import Sampler
from quorate.prove.validation.situations import Situation

_STATES = 12  # of one random instance
_FAILURES = 4  # tests that may be too costly in one instance
_NEIGHBOURS = 30  # of a state from the solver
_ACTIONS, _STEPS = 3, 2  # from one state, and of one action
_ONE_SEARCH = 4_000  # the most units of work to find steps from a random state


class Comparisons(Protocol):
    """What a search needs of `Rules`."""

    one_test: int
    reference: Reference
    state: State

    def enter(self, reference: Reference, state: State) -> None: ...
    def instance(self) -> None: ...
    def initial(self) -> None: ...
    def any_state(self) -> None: ...
    def step(self, step: EnabledStep) -> object: ...
    def failure(self, step: FailedStep) -> None: ...


class StateSampling:
    """Gives states and steps to the rules. `paths` has those of each action, in which the rules count their tests."""

    def __init__(self, rules: Comparisons, sampler: Sampler, paths: Mapping[str, Sequence[Situation]]) -> None:
        self.rules, self.sampler, self.spec, self.paths = rules, sampler, sampler.spec, paths
        self.chance, self.meter = sampler.chance, sampler.meter
        self.numbers = {action.qualified: i for i, action in enumerate(self.spec.actions)}
        self.tried = dict.fromkeys(self.numbers, 0)
        self.one_state = 4 * rules.one_test

    def states(self, reference: Reference, until: int, abandoned: int) -> None:
        """Compare some states, until the meter reaches this value or has abandoned too many more tests than these."""
        rules, sampler, meter = self.rules, self.sampler, self.meter
        domains, is_loaded = reference.domains, False
        with meter.at_most(self.one_state):
            rules.enter(reference, sampler.state(domains))
            is_loaded = True
            rules.initial()
        reached = last = rules.state
        for done in range(_STATES if is_loaded else 0):
            if done > 1 and (meter.spent > until or meter.abandoned > abandoned + _FAILURES):
                break
            luck = self.chance.random()
            if luck < 0.35:
                state = sampler.state(domains)
            elif luck < 0.7:
                state = sampler.near(domains, last)
            else:
                reached = self.walk(reference, reached)
                state = reached if luck < 0.8 else sampler.near(domains, reached)
            rules.enter(reference, state)
            rules.any_state()
            after = [each for action in self.actions() for each in self.steps(action)]
            last = self.chance.choice(after or [state])
            if not done:
                with meter.at_most(self.one_state):
                    rules.instance()

    def around(self, situation: Situation, seed: Seed, until: int) -> None:
        """Compare a state from the solver, and others with the same choices until the meter reaches this value."""
        rules, sampler, reference = self.rules, self.sampler, Reference(seed.instance, self.sampler)
        domains = reference.domains
        rules.enter(reference, seed.state)
        if situation.transition is None:
            rules.instance()
        for _ in range(_NEIGHBOURS):
            if situation.transition is None:
                rules.initial()
            else:
                self.steps(situation.transition.path.action, seed.choices)
            if self.meter.spent > until:
                break
            is_near = self.chance.random() < 0.7
            rules.enter(reference, sampler.near(domains, seed.state) if is_near else sampler.state(domains))

    def actions(self) -> list[str]:
        """Some actions, above all those with a path that has few tests."""

        def need(action: str) -> float:
            fewest = min((path.tests for path in self.paths[action]), default=9)
            return (1 + fewest + self.tried[action] / 8) * self.chance.random()

        self.meter.spend(2 * len(self.numbers))
        return sorted(self.numbers, key=need)[:_ACTIONS]

    def steps(self, action: str, first: Choices = ()) -> list[State]:
        """Compare some steps of an action from the current state, and return the states after them."""
        rules = self.rules
        self.tried[action] += 1
        found = self.some_steps(rules.reference, action, rules.state, first, 1 if first else 4 * _STEPS)
        for step in islice({_kind(rules.state, step): step for step in found}.values(), _STEPS):
            with self.meter.at_most(self.one_state):
                rules.step(step) if isinstance(step, EnabledStep) else rules.failure(step)
        return [step.state for step in found if isinstance(step, EnabledStep)]

    def some_steps(
        self, reference: Reference, action: str, state: State, first: Choices, most: int
    ) -> list[EnabledStep | FailedStep]:
        found: list[EnabledStep | FailedStep] = []
        with self.meter.at_most(self.one_state):
            steps = reference.steps(self.numbers[action], state, first)
            with self.meter.at_most(self.one_state if first else min(self.rules.one_test, _ONE_SEARCH), is_test=False):
                found += islice(steps, most)
        return found

    def walk(self, reference: Reference, state: State) -> State:
        """The state after a few random steps."""
        for action in self.chance.sample([*self.numbers], min(len(self.numbers), 8)):
            for step in self.some_steps(reference, action, state, (), 1):
                state = step.state if isinstance(step, EnabledStep) else state
        return state


def _kind(state: State, step: EnabledStep | FailedStep) -> object:
    """A key for a step. Steps with different keys are likely to take different paths."""
    if isinstance(step, FailedStep):
        return step.error.span.line
    return tuple(old == new for old, new in zip(state, step.state, strict=True))
