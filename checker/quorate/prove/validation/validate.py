"""The search for a state in which the formulas of a proof differ from the interpreter.

It takes random states, reachable ones, and their neighbours. Then it asks the solver for states that take the remaining
paths. It is a test, not a proof: its result says what it has covered.
"""

from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from itertools import chain, count
from random import Random

from quorate.language.analyses.transit import transit_variables
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.validation.directed import find_seed_states
from quorate.prove.validation.rankings import RankingRules
from quorate.prove.validation.reference import ReferenceInterpreter
from quorate.prove.validation.rules import ValidationRules
from quorate.prove.validation.samples import MAX_ELEMENTS, NoValue, Sampler
from quorate.prove.validation.search import StateTester
from quorate.prove.validation.situations import Situation
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.verdict import Validation

_MAX_WORK = 3 * PER_SECOND  # of work in a proof
_IN_TRANSIT_WORK_FACTOR = 5  # times the work, since formulas about bags and queues are large, and no simulation runs
_MAX_INSTANCE_ATTEMPTS = 12  # to find constants that satisfy the assumptions
_INSTANCE_COST = 100  # units of work for an instance, even if it fails
_MIN_DIRECTED_WORK = 60_000  # the least units of work for states from the solver, if some are needed


def default_work_units(plan: ProofPlan) -> int:
    """The units of work for the validation in a proof. They grow with the proof, of which they are about a tenth."""
    work = 25_000 + 6_000 * len(plan.transitions) + 1_700 * sum(not o.decided for o in plan.obligations)
    return min(_MAX_WORK, work * (_IN_TRANSIT_WORK_FACTOR if transit_variables(plan.spec) else 1))


def validate_plan(plan: ProofPlan, seed: int = 0, work: int | None = None, *, text: bool = False) -> Validation:
    """Compare the formulas of a plan with the interpreter. Raises FalseProof at the first difference.

    With `text`, the solver's text of obligations is tested too. The result depends only on the arguments.
    """
    work = default_work_units(plan) if work is None else work
    sampler = Sampler(plan.spec, Random(seed), meter := Meter(0))
    rules = RankingRules(plan, sampler, max(3_000, work // 100), text)
    search, situations = _MultiInstanceTester(rules, sampler), [rules.situations.start, *rules.situations.steps]
    with closing(rules.formulas.solver):
        search.compare_random_instances(work // 2)
        search.compare_solver_states(situations, max(work // 2, _MIN_DIRECTED_WORK))
        search.compare_random_instances(work - meter.spent)
    goals = [o for each in (*situations, rules.situations.state) for o in each.goals if not o.decided]
    goals += [o for each in rules.liveness_obligations.values() for o in each if not o.decided]
    return Validation(
        states=rules.situations.state.tests,
        steps=sum(path.tests for path in rules.situations.steps),
        paths=len(rules.situations.steps),
        untested=tuple(each.name for each in situations if not each.tests),
        goals=len(goals),
        refuted=sum(rules.tests[id(o)] > 0 for o in goals),
        abandoned=meter.abandoned,
    )


class _MultiInstanceTester(StateTester):
    """A search in many instances."""

    def __init__(self, rules: ValidationRules, sampler: Sampler) -> None:
        super().__init__(rules, sampler, rules.situations.paths)
        self.plan = rules.plan
        sorts, orders = [s.name for s in self.spec.sorts], [o.name for o in self.spec.orders]
        first = (dict.fromkeys(sorts, n) | dict.fromkeys(orders, m) | self.spec.fixed_sizes for n, m in _FIRST_SIZES)
        self.sizes = chain(first, (sampler.random_sizes() for _ in count()))

    def compare_random_instances(self, work: int) -> None:
        """Compare random instances."""
        self.meter.limit = self.meter.spent + work
        with suppress(TooCostly):
            for sizes in self.sizes:
                with self.meter.limit_work(self.meter.left, is_test=False), suppress(NoValue, RecursionError):
                    self.compare_one_instance(sizes, work // 6)
                self.meter.record_spent(_INSTANCE_COST)

    def compare_solver_states(self, situations: Sequence[Situation], work: int) -> None:
        """Compare states from the solver, for the situations that have no tests."""
        self.meter.limit = self.meter.spent + work
        with suppress(TooCostly), closing(find_seed_states(self.plan, self.sampler, situations)) as found:
            for situation, seed in found:
                share = self.meter.left // (1 + 2 * sum(not each.tests for each in situations))
                with self.meter.limit_work(self.work_per_state + share), suppress(NoValue, RecursionError):
                    self.compare_around_seed(situation, seed, self.meter.spent + share)

    def compare_one_instance(self, sizes: Mapping[str, int], share: int) -> None:
        """Compare some states of a random instance, with about this much work. It ends early if it is too large."""
        rules, sampler, meter, reference = self.rules, self.sampler, self.meter, None
        until, abandoned = meter.spent + share, meter.abandoned
        with meter.limit_work(rules.work_per_test, is_test=False):
            for instance in filter(None, (sampler.random_instance(sizes) for _ in range(_MAX_INSTANCE_ATTEMPTS))):
                if (reference := ReferenceInterpreter(instance, sampler)).satisfies_assumptions is not False:
                    break
        if reference is not None:
            self.compare_random_states(reference, until, abandoned)


_FIRST_SIZES = ((3, 3), (1, 2), (2, 3), (MAX_ELEMENTS, 2), (2, 1), (2, MAX_ELEMENTS))
"""The elements of each sort, and of each order."""
