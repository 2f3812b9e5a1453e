"""Whether a loop repeats forever although its numbers grow by more than a shift, as when a step doubles them.

This is shown by a *recurrent set*: from each of its states, a fair round avoids the goal and leads back into the set.
The set has a state of the run, and all states with wider gaps between its growing numbers.

For example, a round takes `delay` from 8 to 16. The interpreter takes the same steps from `delay = 8 + 8t`, for an
unknown t, and gets `16 + 16t`, which is in the set again. A guard `delay > 5` is true for each t. A guard `delay < 100`
is not, and then nothing is shown.

Each round must increase each unknown. So a fairness group with a growing parameter is enabled only finitely often.

Only this argument confirms the livelock of `bench/live_designs/seen/retry_circuit_breaker_broken.spec`, whose delay is
`min(retries, MaxDelay)`. Without it, the result is `may be violated`.
"""

from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import accumulate, groupby, pairwise
from math import gcd, inf
from typing import cast

from quorate.interpret.closures import Eval
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.execute import Executor
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import CompiledSpec, EnabledStep, Interpreter, State, state_readers
from quorate.interpret.metered import MeteredEvaluator
from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import counter_type_name
from quorate.search.liveness.disproving.longer.resizing import ValueResizer
from quorate.search.liveness.disproving.unbounded.polynomials import (
    DependsOnUnknowns,
    Integer,
    Polynomial,
    Unknowns,
    leaves,
)
from quorate.search.liveness.disproving.unbounded.unrolling import RepeatedRun
from quorate.search.liveness.fair_steps import FairSteps, Group
from quorate.search.liveness.replay import checked_loop, loop_from_state, unserved_groups, violation_of


class NeverFair(NotARun):
    """The steps from the state `start` on repeat forever, but are not fair."""

    def __init__(self, start: int) -> None:
        super().__init__("the loop is not fair")
        self.start = start


def recurrent_start(run: RepeatedRun) -> int | None:
    """Return the number of a state from which the rest of a run can repeat forever, fairly and without the goal.

    The spec must not depend on the end of an order in which the run moves on. Raises SpecError, TooCostly and
    NeverFair.
    """
    system, moving = run.system, run.moving_orders
    sizes = (cast(int, inf) if name in moving else n for name, n in zip(system.facts.orders, system.sizes, strict=True))
    unbounded_instance = system.bounds.interpreter_without_limits(sizes).instance
    counters = _Counters(system.facts.domains, moving)
    actions = [step.action for step in run.steps]
    for start in reversed(run.rounds[(len(run.rounds) - 1) // 2 : -1]):
        if actions[max(0, 2 * start - len(actions)) : start] != actions[start:] and start != run.rounds[-2]:
            continue
        run.attempt.count_state()
        growth = counters.growth(run.states[start], run.states[-1])
        if growth is None or not any(growth) or min(growth) < 0:
            continue
        for stride in dict.fromkeys((gcd(*growth), 1)):  # the first keeps the remainders, but a quotient does not
            with suppress(DependsOnUnknowns, EvaluationError):
                if _is_recurrent(
                    run, start, unbounded_instance, counters, [stride if gap_growth else 0 for gap_growth in growth]
                ):
                    return start
    return None


def _is_recurrent(
    run: RepeatedRun, start: int, unbounded_instance: Instance, counters: _Counters, strides: Sequence[int]
) -> bool:
    """Return whether the set of states around the state `start` is shown to be recurrent.

    The set has that state with each gap wider by any multiple of its stride.
    """
    unknowns, target = Unknowns(run.attempt.meter), run.view.target
    gaps = zip(_value_gaps(counters.values(run.states[start])), strides, strict=True)
    widened_gaps = (gap + unknowns.polynomial_for(number) * stride for number, (gap, stride) in enumerate(gaps))
    first = state = unknowns.record_value(counters.with_values(run.states[start], [*accumulate(widened_gaps)]))
    symbolic = FairSteps(_RecordingInterpreter(unbounded_instance, unknowns))
    steps = list[EnabledStep]()
    for before, step in zip(run.states[start:], run.steps[start:], strict=False):
        place = [fair_step.taken for fair_step in run.system.steps_of_action(before, step.action)].index(step)
        choices = [
            fair_step.taken for fair_step in symbolic.enabled(state).steps if fair_step.taken.action == step.action
        ]
        if place >= len(choices):
            return False
        steps.append(choices[place])
        state = steps[-1].state
    if (growth := counters.growth(first, state)) is None:
        return False
    if not all(
        by > 0 and _divides(stride, by) if stride else by == 0 for by, stride in zip(growth, strides, strict=True)
    ):
        return False
    violation = violation_of(symbolic.interpreter, target.property_, target.clause, target.names)
    try:
        checked_loop(symbolic, Run(first, tuple(steps)), 0, replace(violation, premise=None), _is_constant)
    except NotARun:
        neglected = unserved_groups(symbolic, loop_from_state(symbolic, Run(first, tuple(steps)), 0))
        if unknowns.keeps_apart and any(map(_is_constant, neglected)):
            raise NeverFair(start) from None
        return False
    return unknowns.keeps_apart


def _divides(stride: int, number: Integer) -> bool:
    return stride == 1 or divmod(number, stride)[1] == 0


def _is_constant(group: Group) -> bool:
    return not any(isinstance(leaf, Polynomial) for leaf in leaves(group))


def _value_gaps(values: Sequence[Value]) -> list[Value]:
    return [b - a for a, b in pairwise([0, *values])]


class _Counters:
    """Reads and replaces the values of some orders and unbounded types in states."""

    def __init__(self, domains: Domains, names: Collection[str]) -> None:
        self._variables = domains.spec.variables
        self._names = names
        self._by_parts = ValueResizer(domains, domains).map_parts

    def values(self, state: State) -> list[Value]:
        """Return the distinct values, in ascending order."""
        numbers: list[Value] = []
        self._map_counters(state, numbers.append)
        return [value for value, _ in groupby(sorted(numbers))]

    def with_values(self, state: State, new: Sequence[Value]) -> State:
        """Return the state with others in place of its `values`."""
        old = self.values(state)
        return self._map_counters(state, lambda value: new[old.index(value)])

    def growth(self, before: State, after: State) -> list[Value] | None:
        """Return how much wider the gap below each value is. None if the states differ in anything else."""
        old, new = self.values(before), self.values(after)
        if len(old) != len(new) or self.with_values(before, new) != after:
            return None
        return [b - a for a, b in zip(_value_gaps(old), _value_gaps(new), strict=True)]

    def _map_counters(self, state: State, change: Callable[[Value], Value]) -> State:
        def changed(type_: ty.Type, value: Value) -> Value:
            if value is None:
                return None
            return change(value) if counter_type_name(type_) in self._names else self._by_parts(type_, value, changed)

        return (*(changed(v.type, value) for v, value in zip(self._variables, state, strict=False)), state[-1])


class _RecordingInterpreter(Interpreter):
    """An interpreter that shows the value of each expression to the `unknowns`."""

    def __init__(self, instance: Instance, unknowns: Unknowns) -> None:
        self.unknowns = unknowns
        super().__init__(instance)

    def _compile_spec(self, domains: Domains) -> CompiledSpec:
        evaluator = _RecordingEvaluator(domains, self)
        return CompiledSpec(self.spec, evaluator, Executor(evaluator, self.spec, evaluator.compile_lazily))


class _RecordingEvaluator(MeteredEvaluator):
    def __init__(self, domains: Domains, interpreter: _RecordingInterpreter) -> None:
        super().__init__(domains, state_readers(interpreter.instance), interpreter.unknowns.meter)
        self._note = interpreter.unknowns.record_value

    def _compile(self, expr: ir.Expr) -> Eval:
        value = super()._compile(expr)
        is_bound = isinstance(expr, ir.Read) and expr.origin is ir.Origin.BOUND  # it is only compared
        return value if is_bound else lambda s, e: self._note(value(s, e))
