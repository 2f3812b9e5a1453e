"""Replay of infinite runs: the interpreter checks again that a run is fair and violates the property.

It does not use the state graph in which the run was found.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from quorate.explore.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.interpret.closures import Env
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.replay import NotARun
from quorate.language import ir
from quorate.support.frozen import frozen


@frozen
class Violation:
    """The runs that violate a property: `premise` is true in some state (None: in the first), and `goal` is false from
    there on. In the loop, `assumed` is true, no action in `excluded` is taken, and `again` is true in some state."""

    premise: Callable[[State], bool] | None
    goal: Callable[[State], bool]
    assumed: Callable[[State], bool]
    excluded: frozenset[int]
    again: Callable[[State], bool] = lambda _: True


@frozen
class Loop:
    """The states that a run repeats forever, the first one again at the end, with the steps enabled in each."""

    states: Sequence[State]
    enabled: Sequence[Enabled]
    excluded: frozenset[int]

    @property
    def taken(self) -> set[Group]:
        """The groups that the loop takes."""
        return {
            group
            for found, (_, after) in zip(self.enabled, pairwise(self.states), strict=False)
            for step, group in found.steps
            if step.state == after and step.action not in self.excluded and group is not None
        }


def violation_of(interpreter: Interpreter, property_: ir.Liveness, clause: ir.LeadsTo, names: Env) -> Violation:
    """The runs that violate a clause for these values of its names."""
    actions = enumerate(interpreter.spec.actions)
    found = Violation(
        None if clause.premise is None else interpreter.predicate((clause.premise,), names),
        interpreter.predicate((clause.goal,), names),
        interpreter.predicate(property_.assumed),
        frozenset(number for number, action in actions if action.qualified in property_.excluded),
    )
    if clause.form == "eventually always":
        return replace(found, goal=lambda _: False, again=lambda state: not found.goal(state))
    return found


def loop_of(
    fair_steps: FairSteps,
    states: Sequence[State],
    loop_from: int,
    violation: Violation,
    is_due: Callable[[Group], bool] = lambda _: True,
) -> Loop:
    """The loop of a run. Raises NotARun unless the run violates the property, and is fair to all groups that are due.
    `loop_from` is as in `Trace`."""
    since = len(states)
    while since > 0 and not violation.goal(states[since - 1]):
        since -= 1
    begins = since == 0 if violation.premise is None else any(map(violation.premise, states[since : loop_from + 1]))
    if since > loop_from or not begins or not any(map(violation.again, states[loop_from:])):
        raise NotARun("the reported run does not violate the property")
    loop = Loop(states[loop_from:], [fair_steps.enabled(state) for state in states[loop_from:]], violation.excluded)
    if not all(map(violation.assumed, loop.states)):
        raise NotARun("the loop does not satisfy the assumptions")
    if any(map(is_due, unserved(fair_steps, loop))):
        raise NotARun("the loop is not fair")
    return loop


def unserved(fair_steps: FairSteps, loop: Loop) -> Iterator[Group]:
    """The groups to which the loop is unfair."""
    enabled = fair_steps.with_all_groups([found.groups for found in loop.enabled])
    for group in frozenset[Group]().union(*enabled) - loop.taken:
        if fair_steps.strong(group) or all(group in groups for groups in enabled):
            yield group
