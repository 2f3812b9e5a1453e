"""The states of a trace as values of the interpreter, with the ghost state and sent messages that it leaves out.

No step depends on these variables, so the same steps can be taken again with them.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import islice

from quorate.interpret.closures import Eval
from quorate.interpret.connecting import steps_of
from quorate.interpret.display import from_value, to_value
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.instance import Instance, Valuation, default_instance
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.replay import TraceWriter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.round_ends import FAULTS_END
from quorate.language.passes.slow_steps import SLOWING
from quorate.source import SpecError
from quorate.verdict.trace import Origin, Step, Trace
from quorate.verdict.values import stored_node

_MAX_STARTS = 10_000  # initial states that are tried, if a variable that is left out has several initial values

type Columns = Mapping[str, Sequence[Value]]
"""For some variables, the value in each state of a run."""


def instance_from_origin(spec: ir.Spec, origin: Origin) -> Instance:
    """The instance whose only valuation is that of a trace.

    Raises ValueError if the spec stores a map in another way.
    """
    constants: dict[str, Value] = {}
    types = {each.name: each.type for each in spec.constants}

    def constant(name: str) -> Value:
        if name not in constants:
            constants[name] = from_value(domains, types[name], origin.constants[name])
        return constants[name]

    def bounds(type_: ty.Range) -> tuple[int, int]:
        return evaluator.compile(type_.low)((), {}), evaluator.compile(type_.high)((), {})

    def reader(name: str) -> Eval:
        return lambda _, __: constant(name)

    families = {name: tuple(map(frozenset, members)) for name, members in origin.quorums.items()}
    domains = Domains(spec, origin.sizes, families, bounds)
    evaluator = Evaluator(domains, {name: reader(name) for name in types})
    if any(to_value(domains, type_, constant(name)) != origin.constants[name] for name, type_ in types.items()):
        raise ValueError("the constants have other types")
    return Instance(spec, default_instance(spec), (Valuation(constants, domains),), frozenset())


def trace_columns(instance: Instance, trace: Trace) -> Columns:
    """The variables that the trace has with the same type. In proofs and fair runs, a network can have another one."""
    domains, types = instance.valuations[0].domains, {each.name: each.type for each in instance.spec.variables}
    found = {}
    for variable, shown in zip(trace.variables, zip(*trace.states, strict=True), strict=True):
        if (type_ := types.get(variable.name)) is not None:
            with suppress(ValueError, SpecError):
                values = {each: from_value(domains, ty.erase_ranges(type_), each) for each in set(shown)}
                if all(to_value(domains, type_, value) == each for each, value in values.items()):
                    found[variable.name] = [values[each] for each in shown]
    return found


def partial_state(spec: ir.Spec, known: Columns, n: int) -> State:
    """State `n` of a run, with None for the variables that are not known."""
    return (*(known[v.name][n] if v.name in known else None for v in spec.variables), 0)


def overlay_known(spec: ir.Spec, known: Columns, state: State, n: int) -> State:
    """The state with the known values of state `n` of a run."""
    values = (known[v.name][n] if v.name in known else value for v, value in zip(spec.variables, state, strict=False))
    return (*values, state[-1])


def first_states(interpreter: Interpreter, known: Columns) -> Iterator[State]:
    """Some states that have the first values of a run, and initial values for the other variables."""
    spec = interpreter.spec
    if all(v.name in known or v.initial is not None for v in spec.variables):
        return iter([overlay_known(spec, known, interpreter.initial_values(0), 0)])
    return (each for each in islice(interpreter.initial(), _MAX_STARTS) if each == overlay_known(spec, known, each, 0))


def restore_states(interpreter: Interpreter, known: Columns, steps: Sequence[Step]) -> Iterator[State]:
    """The states of a run from an initial state, as far as the variables that are not known can be computed."""
    spec, candidates = interpreter.spec, first_states(interpreter, known)
    for n in range(len(steps) + 1):
        if (state := next((each for each in candidates if each == overlay_known(spec, known, each, n)), None)) is None:
            return
        yield state
        if n < len(steps):
            candidates = _states_after_step(interpreter, state, steps[n])


def _states_after_step(interpreter: Interpreter, state: State, step: Step) -> Iterator[State]:
    """The states after the steps with this action and these choices."""
    actions = [i for i, action in enumerate(interpreter.spec.actions) if action.qualified == step.action]
    if not actions and (step.kind == "lose" or step.action in (FAULTS_END, SLOWING)):  # only fair runs have it
        yield state
    writer = TraceWriter(interpreter, state)
    for taken in (taken for action in actions for taken in steps_of(interpreter, state, action)):
        found = writer.show_step(state, taken)
        has_same_node = stored_node(found.node) == stored_node(step.node)
        if has_same_node and (found.received, found.arguments) == (step.received, step.arguments):
            yield taken.state
