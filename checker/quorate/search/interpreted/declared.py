"""Tests of the passes: runs and answers are compared with the spec as it is declared, which has no reductions.

All engines share the passes, so comparing engines cannot show a wrong one. The work is counted, as in `sample`.
The sample shares the passes that select claims and add bounds, and tests no liveness. Maps are sparse on both sides.
Only the random comparison of the tests covers these.
"""

from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.metered import MeteredInterpreter
from quorate.interpret.replay import NotARun
from quorate.interpret.restored_runs import first_states, instance_from_origin, overlay_known, trace_columns
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_without_reductions
from quorate.search.answer import ERROR, Answer, End, ReducedAnswer
from quorate.search.interpreted.sample import MIN_WORK_UNITS, SampledSteps
from quorate.search.problem import Problem
from quorate.source import SpecError
from quorate.support.work import Meter, TooCostly
from quorate.verdict import PropertyResult, Trace
from quorate.verdict.agenda import NO_ERRORS, REPEATED_LIES, Item

_WORK = MIN_WORK_UNITS // 4


def sample_declared(
    spec: ir.Spec, problem: Problem, answer: Answer, agenda: Collection[Item], *, has_all_errors: bool
) -> None:
    """Raise EnginesDiffer if a random run of the declared spec shows something that a complete search did not.

    If the verdict leaves repeated lies open, the runs are those of the problem. They still test the reduced search.
    """
    found_subjects = {finding.subject for finding in answer.found}
    found_subjects.update(answer.unconfirmed if isinstance(answer, ReducedAnswer) else ())
    if (
        answer.end is not End.COMPLETE
        or ERROR in found_subjects
        or (answer.view is not None and answer.view.unsoundness_reason)
    ):
        return
    found_subjects.update(i for i, goal in enumerate(problem.goals) if goal.kind == "probe")
    with suppress(SpecError):  # a variable that the search leaves out can be too large
        if REPEATED_LIES not in agenda:
            decl = problem.interpreter.instance.decl
            problem = replace(
                problem, interpreter=Interpreter(instantiate(prepare_without_reductions(spec, decl), decl))
            )
            found_subjects.update(() if has_all_errors and NO_ERRORS in agenda else (ERROR,))
        sample = SampledSteps(problem, found_subjects, _WORK)
        with sample.explore_then_check():
            sample.add_random_runs([])


def replay_declared(spec: ir.Spec, results: Iterable[PropertyResult]) -> None:
    """Raise NotARun unless the declared spec, without any bounds, has the runs of these results."""
    meter = Meter(0)
    interpreters = dict[str, MeteredInterpreter]()
    for result in results:
        if result.trace is not None and (origin := result.trace.origin) is not None and origin.from_start:
            meter.limit = meter.spent + _WORK
            with suppress(TooCostly, SpecError, RecursionError):
                if (key := repr(origin)) not in interpreters:
                    interpreters[key] = MeteredInterpreter(Interpreter(instance_from_origin(spec, origin)), meter)
                _replay_trace(interpreters[key], result.trace, result.kind)


def _replay_trace(interpreter: MeteredInterpreter, trace: Trace, kind: str) -> None:
    """Raise NotARun unless the interpreter can take the steps of a trace.

    A step can leave the declared state as it is: in fair runs, it may change only what is in transit.
    """
    spec = interpreter.spec
    recorded = trace_columns(interpreter.instance, trace)
    if kind == "liveness":  # a lie that was lost is sent again, with its ghost updates
        recorded = {v.name: recorded[v.name] for v in spec.variables if v.name in recorded and v.kind != "ghost"}
    states = [*first_states(interpreter, recorded)]  # they differ only in variables that the run leaves out
    if states and not any(map(interpreter.is_initial, states)):
        raise NotARun("the reported run does not begin in an initial state of the declared spec")
    for number, step in enumerate(trace.steps, start=1):
        actions = [i for i, action in enumerate(spec.actions) if action.qualified == step.action]
        expansions = [interpreter.expand_action(action, state) for state in states for action in actions]
        if not states or any(expansion.has_error for expansion in expansions):
            return  # an error in ghost state that the run leaves out is not a part of its claim
        after = dict.fromkeys([*(state for expansion in expansions for _, state in expansion.steps), *states])
        states = [candidate for candidate in after if candidate == overlay_known(spec, recorded, candidate, number)]
        if not states:
            raise NotARun(f"the declared spec does not have step {number} of the reported run")
    if kind == "deadlock" and states and not any(map(interpreter.is_stuck, states)):
        raise NotARun("the reported state is not a deadlock of the declared spec")
