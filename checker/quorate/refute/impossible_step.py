"""The replay of a run of the prover's network on the declared one, up to the first step that is impossible there."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import TraceWriter
from quorate.interpret.restored_runs import first_states, instance_from_origin, trace_columns
from quorate.language import ir
from quorate.language.load import with_total_maps
from quorate.language.passes.unbounded import with_symbolic_bounds
from quorate.source import SpecError
from quorate.verdict import RecordValue, Step, Trace
from quorate.verdict.proof import ImpossibleStep


def impossible_step(spec: ir.Spec, trace: Trace, *, fails: bool = False) -> ImpossibleStep | None:
    """Return the first step that the declared spec cannot take. None if it takes all, or cannot be evaluated.

    If the run `fails`, it has one more step than its trace, which is undefined.
    """
    assert trace.origin is not None
    with suppress(SpecError):
        interpreter = Interpreter(instance_from_origin(with_symbolic_bounds(with_total_maps(spec)), trace.origin))
        runs: dict[State, tuple[Step, ...]]
        runs = dict.fromkeys(first_states(interpreter, trace_columns(interpreter.instance, trace)), ())
        for number, step in enumerate(trace.steps if runs else (), start=1):
            longer = {
                end: (*run, taken)
                for state, run in runs.items()
                for taken, end in _matching_steps(step, interpreter, state)
            }
            if not longer:
                return _explain_impossible_step(spec, next(iter(runs.values())), step.received, number)
            runs = longer
        if fails and runs and not any(interpreter.expand(state).has_error for state in runs):
            return ImpossibleStep(len(trace.steps) + 1)
    return None


def _matching_steps(step: Step, interpreter: Interpreter, state: State) -> Iterator[tuple[Step, State]]:
    """Yield the steps from a state that have the choices of `step`, each with its new state.

    Before them, a lossy queue may lose what is in the way.
    """
    spec, writer, choices = interpreter.spec, TraceWriter(interpreter, state), dict(step.arguments)
    for taken in (step for step in interpreter.steps(state) if isinstance(step, EnabledStep)):
        candidate = writer.show_step(state, taken)
        if (candidate.action, candidate.node, candidate.received) == (step.action, step.node, step.received):
            ours = dict(candidate.arguments)  # each network has some choices of its own
            if all(ours[name] == choices[name] for name in ours.keys() & choices.keys()):
                yield candidate, taken.state
        elif (
            candidate.kind == "lose"
            and candidate.received
            and step.received
            and _share_queue(spec, candidate.received, step.received)
        ):
            yield from _matching_steps(step, interpreter, taken.state)


def _share_queue(spec: ir.Spec, one: RecordValue, other: RecordValue) -> bool:
    """Return whether two messages use the same queue. Their last two fields are the sender and the receiver."""
    network = spec.network_of(one.name)
    is_queued = network.kind == "fifo" and any(a.is_handler and a.message == one.name for a in spec.actions)
    return is_queued and network is spec.network_of(other.name) and one.fields[-2:] == other.fields[-2:]


def _explain_impossible_step(
    spec: ir.Spec, run: Sequence[Step], message: RecordValue | None, number: int
) -> ImpossibleStep:
    """Return why a message cannot be received after a run of the declared spec."""
    if message is None:
        return ImpossibleStep(number)
    network, waiting, overtakers = spec.network_of(message.name), list[RecordValue](), list[RecordValue]()
    for step in run:
        if step.received is not None and step.received in waiting:
            position = waiting.index(step.received)
            overtakers += [step.received] * (message in waiting[:position])
            del waiting[position]
        waiting += (sent for sent in step.sent if sent == message or _share_queue(spec, sent, message))
    if message not in waiting:
        return ImpossibleStep(number, repeats=any(step.received == message for step in run))
    if overtakers:
        return ImpossibleStep(number, overtaken_by=overtakers[0])
    is_first = waiting[0] == message or network.lossy
    return ImpossibleStep(number, overtakes=None if is_first else waiting[0])
