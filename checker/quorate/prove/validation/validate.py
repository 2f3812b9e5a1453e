"""The search for a state in which the formulas of a proof differ from the interpreter.

It takes random states, reachable ones, and their neighbours. Then it asks the solver for states that take the remaining
paths. It is a test, not a proof: its result says what it has covered.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from itertools import chain, count, islice
from random import Random

from quorate.interpret.interpreter import FailedStep, State, Taken
from quorate.prove.obligations import ProofPlan
from quorate.prove.validation.directed import Seed, seeds
from quorate.prove.validation.rankings import RankingRules
from quorate.prove.validation.reference import Choices, Reference
from quorate.prove.validation.rules import Rules
from quorate.prove.validation.samples import MOST_ELEMENTS, NoValue, Sampler
from quorate.prove.validation.situations import Situation
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.verdict import Validation

_MOST = 3 * PER_SECOND  # of work in a proof
_ATTEMPTS = 12  # to find constants that satisfy the assumptions
_STATES = 12  # of one random instance
_FAILURES = 4  # tests that may be too costly in one instance
_INSTANCE = 100  # units of work for an instance, even if it fails
_NEIGHBOURS = 30  # of a state from the solver
_ACTIONS, _STEPS = 3, 2  # from one state, and of one action
_ONE_SEARCH = 4_000  # the most units of work to find steps from a random state
_DIRECTED = 60_000  # the least units of work for states from the solver, if some are needed


def usual_work(plan: ProofPlan) -> int:
    """The units of work for the validation in a proof. They grow with the proof, of which they are about a tenth."""
    return min(_MOST, 25_000 + 6_000 * len(plan.transitions) + 1_700 * sum(not o.decided for o in plan.obligations))


def validate(plan: ProofPlan, seed: int = 0, work: int | None = None, *, text: bool = False) -> Validation:
    """Compare the formulas of a plan with the interpreter. Raises FalseProof at the first difference.

    With `text`, the solver's text of obligations is tested too. The result depends only on the arguments.
    """
    work = usual_work(plan) if work is None else work
    sampler = Sampler(plan.spec, Random(seed), meter := Meter(0))
    rules = RankingRules(plan, sampler, max(3_000, work // 100), text)
    search, situations = _Search(rules, sampler), [rules.situations.start, *rules.situations.steps]
    with closing(rules.formulas.solver):
        search.at_random(work // 2)
        search.directed(situations, max(work // 2, _DIRECTED))
        search.at_random(work - meter.spent)
    goals = [o for each in (*situations, rules.situations.state) for o in each.goals if not o.decided]
    goals += [o for each in rules.own.values() for o in each if not o.decided]
    return Validation(
        states=rules.situations.state.tests,
        steps=sum(path.tests for path in rules.situations.steps),
        paths=len(rules.situations.steps),
        untested=tuple(each.name for each in situations if not each.tests),
        goals=len(goals),
        refuted=sum(rules.tests[id(o)] > 0 for o in goals),
        abandoned=meter.abandoned,
    )


class _Search:
    def __init__(self, rules: Rules, sampler: Sampler) -> None:
        self.rules, self.sampler, self.spec = rules, sampler, sampler.spec
        self.chance, self.meter = sampler.chance, sampler.meter
        self.numbers = {action.qualified: i for i, action in enumerate(self.spec.actions)}
        self.tried = dict.fromkeys(self.numbers, 0)
        self.one_state = 4 * rules.one_test
        sorts, orders = [s.name for s in self.spec.sorts], [o.name for o in self.spec.orders]
        first = (dict.fromkeys(sorts, n) | dict.fromkeys(orders, m) for n, m in _FIRST_SIZES)
        self.sizes = chain(first, (sampler.sizes() for _ in count()))

    def at_random(self, work: int) -> None:
        """Compare random instances."""
        self.meter.limit = self.meter.spent + work
        with suppress(TooCostly):
            for sizes in self.sizes:
                with self.meter.at_most(self.meter.left, is_test=False), suppress(NoValue, RecursionError):
                    self.instance(sizes, work // 6)
                self.meter.spent_already(_INSTANCE)

    def directed(self, situations: Sequence[Situation], work: int) -> None:
        """Compare states from the solver, for the situations that have no tests."""
        self.meter.limit = self.meter.spent + work
        with suppress(TooCostly), closing(seeds(self.rules.plan, self.sampler, situations)) as found:
            for situation, seed in found:
                share = self.meter.left // (1 + 2 * sum(not each.tests for each in situations))
                with self.meter.at_most(self.one_state + share), suppress(NoValue, RecursionError):
                    self.around(situation, seed, self.meter.spent + share)

    def instance(self, sizes: Mapping[str, int], share: int) -> None:
        """Compare some states of a random instance, with about this much work. It ends early if it is too large."""
        rules, sampler, meter, reference = self.rules, self.sampler, self.meter, None
        until, abandoned = meter.spent + share, meter.abandoned
        with meter.at_most(rules.one_test, is_test=False):
            for instance in filter(None, (sampler.instance(sizes) for _ in range(_ATTEMPTS))):
                if (reference := Reference(instance, sampler)).assumed is not False:
                    break
        if reference is None:
            return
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
            fewest = min((path.tests for path in self.rules.situations.paths[action]), default=9)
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
                rules.step(step) if isinstance(step, Taken) else rules.failure(step)
        return [step.state for step in found if isinstance(step, Taken)]

    def some_steps(
        self, reference: Reference, action: str, state: State, first: Choices, most: int
    ) -> list[Taken | FailedStep]:
        found: list[Taken | FailedStep] = []
        with self.meter.at_most(self.one_state):
            steps = reference.steps(self.numbers[action], state, first)
            with self.meter.at_most(self.one_state if first else min(self.rules.one_test, _ONE_SEARCH), is_test=False):
                found += islice(steps, most)
        return found

    def walk(self, reference: Reference, state: State) -> State:
        """The state after a few random steps."""
        for action in self.chance.sample([*self.numbers], min(len(self.numbers), 8)):
            for step in self.some_steps(reference, action, state, (), 1):
                state = step.state if isinstance(step, Taken) else state
        return state


_FIRST_SIZES = ((3, 3), (1, 2), (2, 3), (MOST_ELEMENTS, 2), (2, 1), (2, MOST_ELEMENTS))
"""The elements of each sort, and of each order."""


def _kind(state: State, step: Taken | FailedStep) -> object:
    """Steps of different kinds are likely to take different paths."""
    if isinstance(step, FailedStep):
        return step.fault.span.line
    return tuple(old == new for old, new in zip(state, step.state, strict=True))
