"""C functions that check a step which a constraint cuts."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.native.compiler import code_tree as c
from quorate.native.compiler.affected_properties import AffectedGoals
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL
from quorate.native.compiler.lower.functions.properties import goal_function
from quorate.native.compiler.lower.functions.reports import CHECK_CUT_STEP
from quorate.native.compiler.lower.values import ACTION, STATE_AFTER, STATE_BEFORE, THE_WORKER
from quorate.search.problem import Problem

_STEP = (THE_WORKER, STATE_BEFORE, ACTION, STATE_AFTER)


def cut_step_functions(encoding: Encoding, problem: Problem, touch: AffectedGoals) -> Iterator[c.Function]:
    """The function CHECK_CUT_STEP, after those that it calls.

    The new state of a cut step is not stored, so an invariant is checked like a step property.
    """
    checks, touched = [], c.Name("touched", c.WORD)
    for number, goal in enumerate(problem.goals):
        if goal.is_violation:
            yield (function := goal_function(encoding, number, replace(goal, name=f"{goal.name} cut", kind="step")))
            wanted = c.TRUE if number in touch.partial else c.operation("wanted", THE_WORKER, FIRST_GOAL + number)
            checks.append(
                c.IfStatement(
                    c.conjunction(touched & touch.goal_bit(number), wanted),
                    (c.CallStatement(c.operation(function.name, *_STEP)),),
                )
            )
    yield c.Function(CHECK_CUT_STEP, "void", (THE_WORKER, touched, *_STEP[1:]), tuple(checks))
