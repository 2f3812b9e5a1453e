"""The interpreter's side of a validation: values and steps in any state, with counted work.

It uses the interpreter's own evaluation and execution. But it compiles only what is used, and tries the choices of a
step in random order, so that a few steps can be had without all of them.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any

from quorate.bounds import EndOf
from quorate.interpret.closures import OTHER_KEYS, Env, Eval, StateValues
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD, Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.execute import BodyEnd, CompiledBody, Executor, range_error, run_body
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import EnabledStep, FailedStep, State, cutoff_as_error, state_readers
from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.liveness.order_ends import ending_orders
from quorate.prove.planning.known_start import drop_unknown_start_conditions, is_step_known
from quorate.prove.validation.samples import NoValue, Sampler
from quorate.support.work import TooCostly

type Choices = tuple[tuple[ir.Binder, Value], ...]

_MAX_CHOICES = 40  # for one parameter or `pick`; of more, a sample is taken
_COMPILE_COST, _ITERATION_COST, _CHOICE_COST = 8, 1, 6  # units of work


class ReferenceInterpreter:
    """An instance with one valuation. All methods raise TooCostly if the sampler's meter runs out."""

    def __init__(self, instance: Instance, sampler: Sampler) -> None:
        self.instance, self.spec, self.domains = instance, instance.spec, instance.valuations[0].domains
        self._meter = sampler.meter
        self._evaluator = _MeteredEvaluator(instance, sampler)
        self._executor = Executor(self._evaluator, self.spec)
        self._expressions: dict[int, tuple[ir.Expr, Eval]] = {}
        self._domains: dict[int, tuple[ir.Binder, Eval]] = {}
        self._actions: dict[int, tuple[Sequence[Eval], CompiledBody]] = {}
        self._variants: dict[int, ReferenceInterpreter] = {}

    def with_steps_of(self, spec: ir.Spec) -> ReferenceInterpreter:
        """The interpreter for the same states, with the actions and procedures of a derived spec."""
        if id(spec) not in self._variants:
            variant = ReferenceInterpreter(replace(self.instance, spec=spec), self._evaluator.sampler)
            variant._real_ends = self._real_ends
            self._variants[id(spec)] = variant
        return self._variants[id(spec)]

    def value(self, expr: ir.Expr, state: State, names: Env | None = None, old: State | None = None) -> Value:
        """The value of an expression outside of steps. Raises EvaluationError."""
        self._meter.spend(5)
        if id(expr) not in self._expressions:
            self._expressions[id(expr)] = expr, cutoff_as_error(self._evaluator.compile(expr))
        return self._expressions[id(expr)][1](state, {**(names or {}), OLD: old})

    def clause_truth(self, clause: ir.Expr, state: State, old: State | None = None) -> bool | None:
        """Whether a clause is true in a state, or for the step from `old` to it. None if it is undefined."""
        try:
            return bool(self.value(clause, state, old=old))
        except EvaluationError:
            return None

    @cached_property
    def satisfies_assumptions(self) -> bool | None:
        """Whether the instance satisfies the assumptions. None if the first one that is not true is undefined."""
        nothing = (*(None for _ in self.spec.variables), 0)
        clauses = (clause for p in self.spec.properties if p.kind == "assume" for clause in p.clauses)
        return next((value for clause in clauses if not (value := self.clause_truth(clause, nothing))), True)

    @cached_property
    def known_start_spec(self) -> ir.Spec:
        """The spec with the initial values and formulas that can be evaluated."""
        return drop_unknown_start_conditions(self.spec)

    def binder_values(self, binder: ir.Binder, state: State, names: Env) -> Sequence[Value]:
        """All values of a binder. Raises EvaluationError and CutOff."""
        if id(binder) not in self._domains:
            self._domains[id(binder)] = binder, self._evaluator.choices(binder)
        values: Sequence[Value] = self._domains[id(binder)][1](state, {**names, OLD: state})
        return values

    def with_initial_values(self, state: State) -> State:
        """The state with all declared initial values. Raises EvaluationError if one is undefined or out of range."""
        values = list(state)
        for i, v in enumerate(self.known_start_spec.variables):
            if v.initial is not None:
                values[i], outside = self.value(v.initial, state), self.domains.range_checker(v.type)
                if found := outside and outside(values[i]):
                    raise range_error(v.name, found, v)
        return tuple(values)

    def random_steps(self, action: int, state: State, first: Choices = ()) -> Iterator[EnabledStep | FailedStep]:
        """Steps of an action in random order, and undefined ones. Values in `first` are tried before others.

        The choices of an undefined step include those of its `pick`s.
        """
        if not is_step_known(self.spec, self.spec.actions[action]):
            return iter(())
        decl, (parameters, body) = self.spec.actions[action], self._compiled_action(action)
        trail: list[tuple[ir.Binder, Value]] = []

        def outcomes(position: int, env: Env) -> Iterator[BodyEnd]:
            if position == len(parameters):
                yield from run_body(body, list(state), env)
                return
            try:
                values = parameters[position](state, env)
            except (CutOff, EvaluationError) as stop:
                yield stop
                return
            for env[decl.parameters[position].uid] in values:
                yield from outcomes(position + 1, env)

        return (
            EnabledStep(action, tuple(trail), tuple(end[0]))
            if isinstance(end, tuple)
            else FailedStep(action, tuple(trail), end)
            for end in outcomes(0, {OLD: state, _TRAIL: trail, _FIRST: first})
            if not isinstance(end, CutOff)
        )

    def all_outcomes(self, action: int, state: State, parameters: Env) -> list[State | None]:
        """The states after all steps with these parameters; None for one past the end of an order.

        Raises EvaluationError.
        """
        self._meter.spend(2 * _CHOICE_COST)
        found: list[State | None] = []
        for end in run_body(
            self._compiled_action(action)[1], list(state), {**parameters, OLD: state, _TRAIL: [], _FIRST: None}
        ):
            if isinstance(end, EvaluationError):
                raise end
            if isinstance(end, tuple):
                found.append(tuple(end[0]))
            elif end.bound not in self._real_ends:
                found.append(None)
        return found

    def parameter_values(self, parameter: ir.Binder, state: State, names: Env) -> Sequence[Value]:
        """Like `choices`, for a parameter of a step. It has none if its domain passes a real end."""
        try:
            return self.binder_values(parameter, state, names)
        except CutOff as end:
            if end.bound in self._real_ends:
                return ()
            raise

    @cached_property
    def _real_ends(self) -> set[EndOf]:
        return {*map(EndOf, ending_orders(self.spec))}

    def _compiled_action(self, action: int) -> tuple[Sequence[Eval], CompiledBody]:
        if action not in self._actions:
            decl = self.spec.actions[action]
            self._actions[action] = (
                [*map(self._evaluator.shuffled_choices, decl.parameters)],
                self._executor.compile_action(decl),
            )
        return self._actions[action]


# Keys of `Env`: the choices of the step so far, and the values to try first, or None to try all values.
_TRAIL, _FIRST = next(OTHER_KEYS), next(OTHER_KEYS)


class _MeteredEvaluator(Evaluator):
    """Counts the work of compilation and of each loop."""

    def __init__(self, instance: Instance, sampler: Sampler) -> None:
        super().__init__(instance.valuations[0].domains, state_readers(instance))
        self.sampler, self.spend = sampler, sampler.meter.spend

    def _compile(self, expr: ir.Expr) -> Eval:
        self.spend(_COMPILE_COST)
        if isinstance(expr, ir.Closure) and isinstance(expr.binder.type, ty.Sort | ty.Order | ty.Enum):
            return super()._compile(expr)  # it visits each of a few elements once
        # Proofs do not support these, and their work has no bound.
        return _raise_too_costly if isinstance(expr, ir.Closure | ir.Recursive) else super()._compile(expr)

    def _compile_call(self, name: str, arguments: list[Eval]) -> Eval:
        call, spend = super()._compile_call(name, arguments), self.spend

        def counted(s: StateValues, e: Env) -> Any:
            spend(2)
            return call(s, e)

        return counted

    def check_size(self, binders: Iterable[ir.Binder], span: object) -> None:
        """The meter limits the work instead."""

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        if binder.domain is not None:
            return self._meter_choices(super().choices(binder))
        spend, size, listed = self.spend, self.domains.size(binder.type), list[Value]()

        def values(s: StateValues, e: Env) -> Sequence[Value]:
            spend(1 + _ITERATION_COST * size)
            if not listed:
                listed.extend(self.domains.values(binder.type, binder.span))
            return listed

        return values

    def _compile_interval(self, expr: ir.Interval) -> Eval:
        numbers = super()._compile_interval(expr)

        def counted(s: StateValues, e: Env) -> range:
            found: range = numbers(s, e)
            self.spend(max(0, found.stop - found.start))
            return found

        return counted

    def _compile_subsets(self, expr: ir.Subsets) -> Eval:
        whole, subsets = self.compile_set(expr.operand), super()._compile_subsets(expr)

        def counted(s: StateValues, e: Env) -> Any:
            if (size := len(whole(s, e))) > ir.MAX_SUBSETS_OPERAND_SIZE:
                raise TooCostly  # a limit of the interpreter, which proofs do not have
            self.spend(size << size)
            return subsets(s, e)

        return counted

    def _meter_choices(self, choices: Eval) -> Eval:
        spend = self.spend

        def values(s: StateValues, e: Env) -> Any:
            found = choices(s, e)
            spend(1 + _ITERATION_COST * len(found))
            return found

        return values

    def pick_choices(self, pick: ir.Pick) -> Eval:
        return self.shuffled_choices(pick.binder, super().pick_choices(pick))

    def shuffled_choices(self, binder: ir.Binder, choices: Eval | None = None) -> Eval:
        """The closure for some values of a binder in random order. Each is on the trail while it is being tried."""
        sampler, domains, listed = self.sampler, self.domains, choices or self.choices(binder)
        is_large = binder.domain is None and domains.size(binder.type) > _MAX_CHOICES

        def sample(s: StateValues, e: Env) -> list[Value]:
            if e[_FIRST] is None:
                return [*listed(s, e)]
            first = [value for b, value in e[_FIRST] if has_same_name_and_type(b, binder)]
            if is_large:
                first = [value for value in first if domains.contains_value(binder.type, value)]
                return first + self._draw_values(binder.type)
            values = listed(s, e)
            some = sampler.rng.sample(values, min(len(values), _MAX_CHOICES))
            return [*(value for value in first if value in values), *some]

        def tried(values: Iterable[Value], trail: list[tuple[ir.Binder, Value]]) -> Iterator[Value]:
            for value in values:
                self.spend(_CHOICE_COST)
                trail.append((binder, value))
                yield value
                trail.pop()

        return lambda s, e: tried(sample(s, e), e[_TRAIL])

    def _draw_values(self, type_: ty.Type) -> list[Value]:
        try:
            return [self.sampler.random_value(self.domains, type_) for _ in range(_MAX_CHOICES // 4)]
        except NoValue:
            return []


def has_same_name_and_type(a: ir.Binder, b: ir.Binder) -> bool:
    return a.name == b.name and a.type == b.type


def _raise_too_costly(s: StateValues, e: Env) -> Value:
    raise TooCostly
