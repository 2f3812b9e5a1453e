"""The search of `until`: from one state of a run to the nearest state in which a condition is true."""

from dataclasses import replace

from quorate.check.engines import engine, has_compiler
from quorate.check.steering.route import interpreter_for
from quorate.check.steering.waypoints import names_elements
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.search.answer import Answer
from quorate.search.options import Options
from quorate.search.problem import Goal, Problem
from quorate.search.progress import OnProgress

COMPILED_STATES, INTERPRETED_STATES = 10_000_000, 100_000
"""The default limits, with and without a C compiler. Both take about a minute for a large spec."""


def search_nearest(
    spec: ir.Spec, full: Interpreter, start: State, condition: ir.Expr, most: int | None, progress: OnProgress
) -> tuple[Answer, tuple[EnabledStep, ...]]:
    """The answer of a search of about `most` states at most, and the steps of `full` to the state that it has found.

    The search has only the variables on which the steps and the condition depend, so it has fewer states.
    """
    goals = (Goal("until", "reachable", (condition,), condition.span),)
    interpreter = interpreter_for(spec, replace(full.instance.decl, only=(), expected=()), goals)
    places = {variable.name: i for i, variable in enumerate(full.spec.variables)}
    kept = [places[variable.name] for variable in interpreter.spec.variables]

    def reduced(state: State) -> State:
        return (*(state[i] for i in kept), state[-1])

    problem = Problem(interpreter, goals, stop_on=frozenset({0}), starts=(reduced(start),))
    most = most or (COMPILED_STATES if has_compiler() else INTERPRETED_STATES)
    options = Options(states=most, symmetry=False if names_elements(goals) else None)
    answer = engine("auto").answer(problem, options, progress)
    states = next((found.run[1:] for found in answer.found if found.subject == 0), ())
    run = Run.from_marks(full, start, states, lambda step: reduced(step.state))
    if run is None:
        raise NotARun("the run of the search is none with all variables")
    return answer, run.steps
