"""The interpreter: initial states, steps and properties of a finite instance, computed on plain Python values.

It defines the meaning of a spec; all other engines are compared with it. It does not search.
"""

import itertools
import operator
import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import cached_property
from typing import Any

from quorate.bounds import Bound, Constraint, EndOf
from quorate.interpret.closures import Env, Eval
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import OLD, PICKS, TRAIL, Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.execute import CompiledBody, Executor, StraightCode, range_error, run_body
from quorate.interpret.expansion import Expansion
from quorate.interpret.initial.solutions import Solutions
from quorate.interpret.initial.states import InitialPredicate
from quorate.interpret.instance import Instance
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.passes.constraints import state_constraints, step_constraints, with_only_cut_steps
from quorate.source import SpecError
from quorate.support.frozen import frozen

# The values of `spec.variables`, in order, then the number of the valuation, which is an interpretation of the
# constants.
State = tuple[Value, ...]


@frozen
class EnabledStep:
    """A step: the number of its action, its choices (parameters, then `pick`s in order), and the new state."""

    action: int
    choices: tuple[tuple[ir.Binder, Value], ...]
    state: State


@frozen
class CutStep:
    """A step that a bound of the instance disables: the number of its action, and its parameters and picks so far."""

    action: int
    choices: tuple[tuple[ir.Binder, Value], ...]
    bound: Bound
    picks: tuple[tuple[ir.Binder, Value], ...] = field(default=(), compare=False)


@frozen
class FailedStep:
    """An undefined step: the number of its action, its parameters and picks so far, and the error."""

    action: int
    choices: tuple[tuple[ir.Binder, Value], ...]
    error: EvaluationError
    picks: tuple[tuple[ir.Binder, Value], ...] = field(default=(), compare=False)


# The outcome of a step: the new state, or the exception that stopped it.
type _Outcome = list[Value] | CutOff | EvaluationError

# Receives each outcome of an action: the number of the action, the outcome, and the bound names.
type _Emit = Callable[[int, _Outcome, Env], None]

# The most results that are cached for one clause.
_MAX_CACHED = 1 << 14

# Runs an action from a state for each choice of its parameters.
type _ActionRunner = Callable[[State, Env, _Emit], None]


class Interpreter:
    """An instance as a model for `search`. `spec` is the result of `pipelines.prepare_for_instance`."""

    def __init__(self, instance: Instance) -> None:
        self.instance = instance
        self.spec = instance.spec
        self._valuation_slot = len(self.spec.variables)
        self._analysis = Analysis(self.spec)
        machines: dict[int, CompiledSpec] = {}
        for valuation in instance.valuations:
            if id(valuation.domains) not in machines:
                machines[id(valuation.domains)] = self._compile_spec(valuation.domains)
        self._machines = [machines[id(valuation.domains)] for valuation in instance.valuations]

    def _compile_spec(self, domains: Domains) -> CompiledSpec:
        """The spec compiled for these domains."""
        evaluator = Evaluator(domains, state_readers(self.instance))
        return CompiledSpec(self.spec, evaluator, Executor(evaluator, self.spec))

    @cached_property
    def cut_interpreter(self) -> Interpreter | None:
        """The initial states and the steps that the constraints of the instance cut off, if it has constraints."""
        spec = with_only_cut_steps(self.spec, self.instance.decl)
        if spec is None:
            return None
        return Interpreter(replace(self.instance, spec=spec, decl=replace(self.instance.decl, constraints=())))

    # --- the model ----------------------------------------------------------------------------------

    def initial(self) -> Iterator[State]:
        """All initial states, one valuation after the other. Raises SpecError if an initial value is undefined."""
        for valuation, machine in enumerate(self._machines):
            yield from machine.initial(valuation)

    def find_first_initial(self) -> State | None:
        """The first initial state, without the work for the others. None if it finds none. Raises SpecError."""
        found = (machine.find_first_initial(valuation) for valuation, machine in enumerate(self._machines))
        return next(filter(None, found), None)

    def initial_if_few(self, most: int) -> list[State] | None:
        """All initial states, or None if there are more than `most`."""
        states = list(itertools.islice(self.initial(), most + 1))
        return states if len(states) <= most else None

    def initial_solutions(self, valuation: int) -> Solutions:
        """The initial states of a valuation, with None for the `free_variables`. Raises SpecError."""
        return self._machines[valuation].solutions(valuation)

    def sample_patterns(self, count: int, rng: random.Random) -> list[State]:
        """The `Solutions.sample` of each valuation that has initial states."""
        samples = (self.initial_solutions(valuation).sample(count, rng) for valuation in range(len(self._machines)))
        return [
            each for some in samples if some and all(self.machine(some[0]).variable_values(some[0])) for each in some
        ]

    def initial_values(self, valuation: int) -> State:
        """The declared initial values in a valuation, and None for `any`. Raises SpecError if one is undefined."""
        return self._machines[valuation].initial_values(valuation)

    def sample_initial(self, count: int, rng: random.Random) -> list[State]:
        """Random initial states, of which some can be equal. There are none if the instance has none."""
        chosen = rng.choices(patterns, k=count) if (patterns := self.sample_patterns(count, rng)) else []
        return [(*map(rng.choice, self.machine(each).variable_values(each)), each[-1]) for each in chosen]

    def expand(self, state: State) -> Expansion:
        """All steps from a state, ordered by action and then by choices."""
        found = self.machine(state).expand(state)
        if not any(isinstance(bound, Constraint) for bound in found.cut) or self.cut_interpreter is None:
            return found
        cut = self.cut_interpreter.expand(state)
        return replace(found, has_error=found.has_error or cut.has_error, beyond=[after for _, after in cut.steps])

    def is_stuck(self, state: State) -> bool:
        """Whether no step but faults is enabled, cut or undefined. This is a deadlock unless the state `may_stop`.

        A step past the last node of an order does not count: that order really ends.
        """
        return self.machine(state).expand(state).stuck

    def may_stop(self, state: State) -> bool:
        """Whether a `terminal` property holds, so that a state without steps is not a deadlock.

        Raises EvaluationError.
        """
        terminal = [p for p in self.spec.properties if p.kind == "terminal"]
        return any(self.holds(p.clauses, state) for p in terminal)

    # --- queries ------------------------------------------------------------------------------------

    def steps(self, state: State) -> Iterator[EnabledStep | CutStep | FailedStep]:
        """Like `expand`, with the choices of each step, and with the steps that were stopped."""
        return self.machine(state).labelled_steps(state)

    def enabled_steps(self, state: State) -> Iterator[EnabledStep]:
        """The `steps` that are not stopped."""
        return (step for step in self.steps(state) if isinstance(step, EnabledStep))

    def constraint_cut_steps(self, state: State) -> Iterator[EnabledStep | CutStep | FailedStep]:
        """Like `steps`, for the steps that a constraint cuts, as if it did not."""
        return iter(()) if self.cut_interpreter is None else self.cut_interpreter.steps(state)

    def evaluate(self, expr: ir.Expr, state: State, names: Env | None = None, old: State | None = None) -> Any:
        """The value of an expression in a state, for these bound names. Raises EvaluationError."""
        return self.machine(state).clause(expr)(state, {**(names or {}), OLD: old})

    def choices(self, binder: ir.Binder, state: State, names: Env, old: State | None = None) -> Sequence[Value]:
        """The values that a binder ranges over in a state. Raises EvaluationError."""
        values: Sequence[Value] = self.machine(state).choices(binder)(state, {**names, OLD: old})
        return values

    def holds(self, clauses: Sequence[ir.Expr], state: State, old: State | None = None) -> bool:
        """Whether all clauses are true in a state, or for the step from `old` to it. Raises EvaluationError."""
        machine, env = self.machine(state), {OLD: old}
        return all(machine.clause(clause)(state, env) for clause in clauses)

    def predicate(self, clauses: Sequence[ir.Expr], names: Env | None = None) -> Callable[[State], bool]:
        """The conjunction of the clauses for these bound names, as a function of the state: `holds` with a cache."""
        conjunction = self._conjunction(clauses, names or {})
        return lambda state: conjunction(None, state)

    def step_predicate(self, clauses: Sequence[ir.Expr]) -> Callable[[State, State], bool]:
        """The conjunction of the clauses of a `step` property, as a function of the states before and after."""
        return self._conjunction(clauses, {})

    def _conjunction(self, clauses: Sequence[ir.Expr], names: Env) -> Callable[[State | None, State], bool]:
        reads = [self._state_projection(clause) for clause in clauses]
        of_machine = {
            id(m): [memoize_clause(m.clause(clause), read, names) for clause, read in zip(clauses, reads, strict=True)]
            for m in self._machines
        }
        of_valuation = [of_machine[id(m)] for m in self._machines]

        def all_hold(before: State | None, after: State) -> bool:
            for clause in of_valuation[after[-1]]:  # noqa: SIM110 (half the time of `all`)
                if not clause(before, after):
                    return False
            return True

        return all_hold

    def _state_projection(self, clause: ir.Expr) -> Callable[[State], Any]:
        """A function that extracts the part of a state that the clause depends on."""
        names = self._analysis.variables_read(clause)
        places = [i for i, variable in enumerate(self.spec.variables) if variable.name in names]
        return operator.itemgetter(*places, self._valuation_slot)

    def is_initial(self, state: State) -> bool:
        """Whether the state is an initial state."""
        return self.machine(state).is_initial(state)

    def is_within_constraints(self, state: State) -> bool:
        """Whether all constraints on states are defined and true in the state."""
        try:
            return self.holds(state_constraints(self.instance.decl.constraints), state)
        except EvaluationError:
            return False

    def is_cut_off(self, run: Sequence[State]) -> bool:
        """Whether a constraint cuts off the end of a run. Another run can still reach the same state."""
        if len(run) > 1 and step_constraints(self.instance.decl.constraints):
            return run[-1] in self.expand(run[-2]).beyond
        return not self.is_within_constraints(run[-1])

    def valuation_index(self, state: State) -> int:
        """The number of the valuation that the state belongs to."""
        index: int = state[self._valuation_slot]
        return index

    def domains(self, state: State) -> Domains:
        """The domains of the state's valuation."""
        return self.machine(state).domains

    def machine(self, state: State) -> CompiledSpec:
        """The spec compiled for the state's valuation."""
        return self._machines[state[self._valuation_slot]]


class CompiledSpec:
    """The spec compiled for valuations that share their domains."""

    def __init__(self, spec: ir.Spec, evaluator: Evaluator, executor: Executor) -> None:
        self.spec, self.domains, self.evaluator = spec, evaluator.domains, evaluator
        self.bodies = [executor.compile_action(decl) for decl in self.spec.actions]
        self._actions = [self._compile_action(decl, self.bodies[i], i) for i, decl in enumerate(self.spec.actions)]
        self._clauses: dict[int, tuple[ir.Expr, Eval]] = {}
        self._choices: dict[int, tuple[ir.Binder, Eval]] = {}
        self._solutions: dict[int, Solutions] = {}
        self._free = free_variables(spec)
        self._own = frozenset(i for i, decl in enumerate(spec.actions) if decl.prevents_deadlock)
        self._last_nodes = frozenset(map(EndOf, node_orders(spec)))

    def clause(self, expr: ir.Expr) -> Eval:
        """The closure for a clause of a property, compiled on first use."""
        known = self._clauses.get(id(expr))
        if known is None:
            known = self._clauses[id(expr)] = (expr, cutoff_as_error(self.evaluator.compile(expr)))
        return known[1]

    def choices(self, binder: ir.Binder) -> Eval:
        """The closure for the values that a binder ranges over, compiled on first use."""
        known = self._choices.get(id(binder))
        if known is None:
            known = self._choices[id(binder)] = (binder, cutoff_as_error(self.evaluator.choices(binder)))
        return known[1]

    def is_initial(self, state: State) -> bool:
        for variable, value, given in zip(self.spec.variables, state, self.initial_values(state[-1]), strict=False):
            if not (self.domains.contains_value(variable.type, value) if variable.initial is None else value == given):
                return False
        return all(self.clause(formula)(state, {}) for formula in self.spec.initially)

    def initial(self, valuation: int) -> Iterator[State]:
        for pattern in self.solutions(valuation):
            for values in itertools.product(*self.variable_values(pattern)):
                yield (*values, valuation)

    def find_first_initial(self, valuation: int) -> State | None:
        given = self.initial_values(valuation)
        pattern = self._solve_initially(given, InitialPredicate.find_first_solution) if self.spec.initially else given
        if pattern is None or not all(values := self.variable_values(pattern)):
            return None
        return (*(each[0] for each in values), valuation)

    def solutions(self, valuation: int) -> Solutions:
        """The initial states of a valuation, with None for the `free_variables`. Raises SpecError."""
        if valuation not in self._solutions:
            given = self.initial_values(valuation)
            self._solutions[valuation] = (
                self._solve_initially(given, InitialPredicate.solutions)
                if self.spec.initially
                else Solutions((), given, self.spec.span)
            )
        return self._solutions[valuation]

    def variable_values(self, pattern: State) -> list[Sequence[Value]]:
        """For each variable, its values in the initial states with this pattern."""
        pairs = zip(self.spec.variables, pattern, strict=False)
        return [self.domains.values(v.type, v.span) if v.name in self._free else (value,) for v, value in pairs]

    def _solve_initially[T](self, given: State, solve: Callable[[InitialPredicate], T]) -> T:
        unknown = {v.name: i for i, v in enumerate(self.spec.variables) if v.initial is None}
        unknown = {name: i for name, i in unknown.items() if name not in self._free}
        predicate = InitialPredicate(self.domains, Analysis(self.spec), self.clause, self.choices, given, unknown)
        try:
            return solve(predicate)
        except EvaluationError as error:
            raise SpecError([error.diagnostic]) from None

    def initial_values(self, valuation: int) -> State:
        """The declared initial values, and None for `any`. Raises SpecError if one is undefined."""
        empty = (*[None] * len(self.spec.variables), valuation)
        return (*(self._first_value(variable, empty) for variable in self.spec.variables), valuation)

    def _first_value(self, variable: ir.VariableDecl, empty: State) -> Value:
        if variable.initial is None:
            return None
        try:
            value = self.clause(variable.initial)(empty, {})
            outside = self.domains.range_checker(variable.type)
            if found := outside and outside(value):
                raise range_error(variable.name, found, variable)
        except EvaluationError as error:
            raise SpecError([error.diagnostic]) from None
        return value

    # --- steps --------------------------------------------------------------------------------------

    def expand(self, state: State) -> Expansion:
        steps: list[tuple[int, State]] = []
        stops: list[tuple[int, CutOff | EvaluationError]] = []

        def emit(action: int, out: _Outcome, env: Env) -> None:
            if isinstance(out, list):
                steps.append((action, tuple(out)))
            else:
                stops.append((action, out))

        for enter in self._actions:
            enter(state, {OLD: state}, emit)
        possible = (each for each in stops if not (isinstance(each[1], CutOff) and each[1].bound in self._last_nodes))
        only_faults = self._own.isdisjoint(action for action, _ in itertools.chain(steps, possible))
        if not stops:
            return Expansion(steps, only_faults=only_faults)
        cut = frozenset(stop.bound for _, stop in stops if isinstance(stop, CutOff))
        return Expansion(steps, cut, any(isinstance(stop, EvaluationError) for _, stop in stops), only_faults)

    def expand_action(self, action: int, state: State) -> Expansion:
        outcomes: list[_Outcome] = []
        self._actions[action](state, {OLD: state}, lambda _, outcome, __: outcomes.append(outcome))
        steps = [(action, tuple(each)) for each in outcomes if isinstance(each, list)]
        return Expansion(steps, has_error=any(isinstance(each, EvaluationError) for each in outcomes))

    def labelled_steps(self, state: State, only: int | None = None) -> Iterator[EnabledStep | CutStep | FailedStep]:
        """The steps of all actions, or `only` of the one with this number."""
        found: list[EnabledStep | CutStep | FailedStep] = []

        def emit(action: int, out: _Outcome, env: Env) -> None:
            bound = [binder for binder in self.spec.actions[action].parameters if binder.uid in env]
            choices = tuple((binder, env[binder.uid]) for binder in bound)
            match out:
                case list():
                    found.append(EnabledStep(action, choices + env.get(PICKS, ()), tuple(out)))
                case CutOff():
                    found.append(CutStep(action, choices, out.bound, tuple(env[TRAIL])))
                case EvaluationError():
                    found.append(FailedStep(action, choices, out, tuple(env[TRAIL])))

        for enter in self._actions if only is None else [self._actions[only]]:
            enter(state, {OLD: state, TRAIL: []}, emit)
        return iter(found)

    def _compile_action(self, decl: ir.ActionDecl, body: CompiledBody, number: int) -> _ActionRunner:
        self.evaluator.check_size(decl.parameters, decl.span)
        enter = _body_runner(body, number)
        for binder in reversed(decl.parameters):
            enter = _loop_over_parameter(binder.uid, self.evaluator.choices(binder), enter, number)
        return enter


def free_variables(spec: ir.Spec) -> frozenset[str]:
    """The variables that start with any value of their type, whatever the values of the others are."""
    read = frozenset[str]().union(*map(Analysis(spec).variables_read, spec.initially))
    return frozenset(v.name for v in spec.variables if v.initial is None) - read


def _loop_over_parameter(uid: int, choices: Eval, inner: _ActionRunner, number: int) -> _ActionRunner:
    def enter(state: State, env: Env, emit: _Emit) -> None:
        try:
            values = choices(state, env)
        except (CutOff, EvaluationError) as stop:
            emit(number, stop, env)
            return
        for value in values:
            env[uid] = value
            inner(state, env, emit)
        env.pop(uid, None)

    return enter


def _body_runner(body: CompiledBody, number: int) -> _ActionRunner:
    """Run the body for one choice of the parameters and emit its outcomes."""
    if isinstance(body, StraightCode):
        straight = body.run

        def once(state: State, env: Env, emit: _Emit) -> None:
            work = list(state)
            try:
                if straight(work, env):
                    emit(number, work, env)
            except (CutOff, EvaluationError) as stop:
                emit(number, stop, env)

        return once

    def each(state: State, env: Env, emit: _Emit) -> None:
        for end in run_body(body, list(state), env):
            if isinstance(end, tuple):
                emit(number, *end)
            else:
                emit(number, end, env)

    return each


def cutoff_as_error(expr: Eval) -> Eval:
    """The closure for an expression outside of steps, where going past the end of an order is an error."""

    def value(state: Any, env: Env) -> Any:
        try:
            return expr(state, env)
        except CutOff as cut:
            raise cut.error from None

    return value


def memoize_clause(clause: Eval, read: Callable[[State], Any], names: Env) -> Callable[[State | None, State], bool]:
    """The value of a clause in a state, or for a step, with a bounded cache.

    `read` extracts the variables that the clause depends on. They are the key of the cache, since most steps change few
    of them.
    """
    known: dict[Any, bool] = {}

    def value(before: State | None, after: State) -> bool:
        what = read(after) if before is None else (read(before), read(after))
        answer = known.get(what)
        if answer is None:
            if len(known) >= _MAX_CACHED:
                known.clear()
            answer = known[what] = clause(after, {**names, OLD: before})
        return answer

    return value


def state_readers(instance: Instance) -> Mapping[str, Eval]:
    """The closures that read each variable and constant from a state."""
    slot, constants = len(instance.spec.variables), [w.constants for w in instance.valuations]
    found: dict[str, Eval] = {}
    for i, variable in enumerate(instance.spec.variables):
        found[variable.name] = lambda s, e, i=i: s[i]  # type: ignore[misc]
    for constant in instance.spec.constants:
        found[constant.name] = lambda s, e, name=constant.name: constants[s[slot]][name]  # type: ignore[misc]
    return found
