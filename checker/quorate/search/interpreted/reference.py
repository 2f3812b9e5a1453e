"""The reference engine: breadth-first search with the interpreter. All other engines must agree with it."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial
from math import inf

from quorate.interpret.expansion import Expansion
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.analyses.expressions import Analysis
from quorate.search.answer import Answer, End
from quorate.search.capabilities import Accepts, Preserves
from quorate.search.engine import Engine
from quorate.search.interpreted.search import Limits, Monitor, search
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.queries import FairRuns
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.options import Options
from quorate.search.problem import Goal, Problem
from quorate.search.progress import OnProgress
from quorate.search.reporting.coverage import BranchRecorder
from quorate.search.reporting.spread import spread_of
from quorate.search.visited import VisitedStates
from quorate.support.frozen import frozen


def explore(problem: Problem, options: Options, progress: OnProgress = None, states: int | None = None) -> Answer:
    """Solve a problem, or stop after a number of `states`."""
    interpreter = problem.interpreter
    max_states = min((limit for limit in (states, options.states) if limit is not None), default=None)
    limits = Limits(options.depth, options.budget, problem.stop_on, problem.deadlock, max_states)
    limits = replace(
        limits, enough=problem.enough, target=problem.target, view=problem.view_of if problem.view else None
    )
    monitors = [
        Monitor() if problem.ignores(i) else goal_monitor(interpreter, goal) for i, goal in enumerate(problem.goals)
    ]
    recorder = None if problem.marked is None else BranchRecorder(interpreter, problem.marked)
    model = CallbackModel(problem.initial, (recorder or interpreter).expand, interpreter.may_stop)
    visited: list[State] = []
    actions = len(interpreter.spec.actions)
    answer = search(model, actions, monitors, limits, progress, visited if options.inspects_states else None)
    sizes = interpreter.instance.valuations[0].domains.sizes
    answer = replace(
        answer, view=problem.view, up_to_symmetry=all(sizes[sort.name] == 1 for sort in interpreter.spec.sorts)
    )
    is_trial = answer.end is End.STATES and answer.states <= (options.states or inf)
    if recorder is not None and not is_trial:
        answer = replace(answer, branches=frozenset(recorder.taken), spread=spread_of(interpreter.spec, visited))
    if options.keep_states is not None and not is_trial:
        options.keep_states(VisitedStates(interpreter, answer, visited.__getitem__))
    return answer


@frozen
class CallbackModel:
    """A model for `search` that is given by three functions."""

    initial: Callable[[], Iterable[State]]
    expand: Callable[[State], Expansion]
    may_stop: Callable[[State], bool]


def goal_monitor(interpreter: Interpreter, goal: Goal) -> Monitor:
    """Return the monitor on states or steps that detects a goal."""
    blank = Monitor(beyond=goal.is_violation, is_partial=goal.is_partial(Analysis(interpreter.spec)))
    if goal.kind == "step":
        keeps = interpreter.step_predicate(goal.clauses)
        return replace(blank, on_step=lambda before, after: not keeps(before, after))
    holds = interpreter.predicate(goal.clauses)
    return replace(blank, on_state=(lambda state: not holds(state)) if goal.is_violation else holds)


def reference_runs(
    steps: FairSteps, options: Options, progress: OnProgress = None, _: Answer | None = None
) -> FairRuns:
    """Return the fair runs as the interpreter finds them."""
    return ReferenceRuns(steps, options.budget, progress, min(options.states or inf, options.interpreted_fair_states))


INTERPRETER = Engine("interpreter", explore, Preserves.EVERYTHING, Accepts.VIEW, fair_runs=reference_runs)


def interpreter_up_to(states: int) -> Engine:
    """Return the reference engine with a limit: it stops after about this number of states."""
    return replace(INTERPRETER, explore=partial(explore, states=states))
