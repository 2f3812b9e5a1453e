"""C functions for the steps that a constraint cuts: they are computed again without it, checked, and forgotten."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.explore.problem import Problem
from quorate.language.passes.constraints import constraints_of
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.affected_properties import Touch
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL, leaving_function
from quorate.native.compiler.lower.functions.properties import goal_function
from quorate.native.compiler.lower.values import ACTION, STATE_AFTER, STATE_BEFORE, THE_WORKER

_STEP = (THE_WORKER, STATE_BEFORE, ACTION, STATE_AFTER)


def beyond_functions(encoding: Encoding, problem: Problem, touch: Touch, *, needed: bool) -> Iterator[c.Function]:
    """The function `check_beyond`, after those that it calls. It does nothing unless it is `needed`.

    The new state of a cut step is not stored, so an invariant is checked like a step property.
    """
    steps: list[c.Function] = []
    if needed and (outside := problem.interpreter.beyond) is not None:
        checks = []
        for number, goal in enumerate(problem.goals):
            if goal.is_violation:
                yield (function := goal_function(encoding, number, replace(goal, name=f"{goal.name} cut", kind="step")))
                wanted = c.TRUE if number in touch.partial else c.operation("wanted", THE_WORKER, FIRST_GOAL + number)
                checks.append(c.When(wanted, (c.Do(c.operation(function.name, *_STEP)),)))
        yield (check := c.Function("check_cut_step", "void", _STEP, tuple(checks)))
        for number, action in enumerate(problem.interpreter.spec.actions):
            if constraints_of(action):
                steps.append(leaving_function(encoding, number, outside.spec.actions[number], touch, check.name))
        yield from steps
    calls = tuple(c.Do(c.operation(step.name, THE_WORKER, STATE_BEFORE)) for step in steps)
    yield c.Function("check_beyond", "void", (THE_WORKER, STATE_BEFORE), calls)
