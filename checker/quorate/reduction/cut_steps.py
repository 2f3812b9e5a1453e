"""The steps that a constraint cuts, for the reduced search: a second problem has them as ordinary steps.

There, a constraint is a guard of each action that can change it. So that problem has all runs of the first one, each
also with a cut step at its end, and perhaps more.
"""

from dataclasses import replace

from quorate.bounds import Constraint
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.ir import build
from quorate.language.passes.constraints import constraint_statements
from quorate.search.answer import ERROR, Answer, SearchFinding
from quorate.search.problem import Problem


def has_cut_steps(answer: Answer) -> bool:
    """Whether a complete search has met a step that leads out of a constraint."""
    return any(isinstance(bound, Constraint) for bound in answer.bounds)


def with_cut_steps(problem: Problem) -> Problem:
    """The second problem. It looks for no witnesses, since a state outside of a constraint is none."""
    instance = problem.interpreter.instance
    spec = replace(instance.spec, actions=tuple(map(_constraints_as_guards, instance.spec.actions)))
    false = (build.boolean(False, spec.span),)
    return replace(
        problem,
        interpreter=Interpreter(replace(instance, spec=spec, decl=replace(instance.decl, constraints=()))),
        goals=tuple(goal if goal.is_violation else replace(goal, clauses=false) for goal in problem.goals),
        enough=frozenset(),
    )


def _constraints_as_guards(action: ir.ActionDecl) -> ir.ActionDecl:
    tests = constraint_statements(action)
    guards = (ir.Require(test.condition, test.span) for test in tests)
    return replace(action, body=(*guards, *(statement for statement in action.body if statement not in tests)))


def is_covered(problem: Problem, found: SearchFinding) -> bool:
    """Whether a finding of the second problem is one of the first: it needs no step from outside of a constraint."""
    is_inside = all(map(problem.interpreter.is_within_constraints, found.run[:-1]))
    return is_inside and (found.subject != ERROR or problem.run_shows(ERROR, found.run))
