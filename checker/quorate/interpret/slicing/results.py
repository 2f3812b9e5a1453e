"""The key steps of the runs of a spec. Finding them takes a counted amount of work, however long a run is."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.interpret.replay import step_between
from quorate.interpret.runs import Run
from quorate.interpret.slicing.key_steps import Reads, with_key_steps
from quorate.interpret.slicing.losses import find_harmful_losses
from quorate.interpret.slicing.step_reads import StepReader
from quorate.language import ir
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.verdict import Clause, PropertyResult, Status, Trace

_WORK = 2 * PER_SECOND
_WORK_PER_STEP = _WORK // 20
_WORK_FOR_LOSSES = _WORK // 4

type _Replayed = Run | Sequence[State]


def add_key_steps(result: PropertyResult, interpreter: Interpreter, run: _Replayed) -> PropertyResult:
    """Return a result with the key steps in its trace, which was made from this run."""
    assert result.trace is not None
    reader = partial(SpecRunReader, result, interpreter, run)
    return replace(result, trace=with_key_steps(result.trace, reader, is_stuck=result.kind in ("deadlock", "liveness")))


def add_key_steps_to_trace(
    trace: Trace, clauses: tuple[Clause, ...], interpreter: Interpreter, run: _Replayed
) -> Trace:
    """Return a trace with its key steps for clauses about its last state or step."""
    result = PropertyResult("", "invariant", Status.VIOLATED, trace=trace, clauses=clauses)
    return add_key_steps(result, interpreter, run).trace or trace


class SpecRunReader:
    """The `RunReader` for a result of the interpreter."""

    def __init__(self, result: PropertyResult, interpreter: Interpreter, run: _Replayed) -> None:
        self._result, self._original = result, interpreter
        self._states: Sequence[State] = run.states if isinstance(run, Run) else run
        self._steps = run.steps if isinstance(run, Run) else None
        self._interpreter = MeteredInterpreter(interpreter, Meter(_WORK))
        self._parts = tuple(part for clause in result.clauses for part in clause.reads)
        ghosts = {variable.name for variable in interpreter.spec.variables if variable.kind == "ghost"}
        self._with_ghosts = not self._parts or any(part.variable in ghosts for part in self._parts)

    def read_clause(self) -> Reads:
        if self._result.is_error:
            steps = self._original.steps(self._states[-1])
            if failed := next((each for each in steps if isinstance(each, FailedStep)), None):
                return self._collect_reads(-1, [partial(StepReader.follow_step, taken=failed, with_ghosts=True)])
        return Reads(self._parts)

    def read_obstacles(self) -> Reads:
        def is_awaited(action: ir.ActionDecl) -> bool:
            return action.prevents_deadlock if self._result.kind == "deadlock" else action.fairness is not None

        awaited = {number: action for number, action in enumerate(self._original.spec.actions) if is_awaited(action)}
        reads = self._collect_reads(
            -1, [partial(StepReader.follow_obstacles, action=each) for each in awaited.values()]
        )
        trace = self._result.trace
        assert trace is not None
        watched = {part.variable for part in self._parts} or {variable.name for variable in trace.variables}
        interpreter = MeteredInterpreter(self._original, Meter(_WORK_FOR_LOSSES))
        losses = find_harmful_losses(interpreter, trace, self._states, self._step_at, awaited, watched)
        return replace(reads, losses=losses)

    def read_step(self, n: int) -> Reads:
        return self._collect_reads(
            n - 1, [lambda reader: reader.follow_step(self._step_at(n), with_ghosts=self._with_ghosts)]
        )

    def _step_at(self, n: int) -> EnabledStep:
        if self._steps is not None:
            return self._steps[n - 1]
        interpreters = [*filter(None, (self._original, self._original.cut_interpreter))]
        return step_between(interpreters, self._states[n - 1], self._states[n], n)

    def _collect_reads(self, state: int, tasks: Sequence[Callable[[StepReader], None]]) -> Reads:
        """Return what the tasks have read in a state. One that takes too much work keeps what it has found so far."""
        reader = StepReader(self._interpreter, self._states[state])
        for task in tasks:
            with suppress(TooCostly), self._interpreter.meter.limit_work(_WORK_PER_STEP):
                task(reader)
        return reader.reads
