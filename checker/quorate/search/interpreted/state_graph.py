"""The state graph of a small instance of a spec."""

from dataclasses import replace

from quorate.interpret.evaluation_errors import guard_recursion
from quorate.language import ir
from quorate.language.passes.claims import without_liveness
from quorate.search.graph import build_state_graph
from quorate.search.interpreted.history_errors import search_interpreter
from quorate.search.interpreted.stepping import SpecStepper
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.search.progress import OnProgress
from quorate.verdict import StateGraph


def state_graph(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    most: int,
    options: Options | None = None,
    progress: OnProgress = None,
) -> StateGraph:
    """Return the states in breadth-first order, with all steps between them.

    The options `depth` and `deadlock` apply. Raises TooManyStates if there are more than `most` states, and SpecError
    if the instance cannot be explored.
    """
    options = options or Options()
    with guard_recursion(spec):
        search_problem = problem(search_interpreter(without_liveness(spec), decl, options)[0], options)
        goals = tuple(goal for goal in search_problem.goals if goal.is_violation)
        stepper = SpecStepper(replace(search_problem, goals=goals))
        return build_state_graph(
            stepper, spec.name, decl.name, most, options.depth, progress, has_deadlock=search_problem.deadlock
        )
