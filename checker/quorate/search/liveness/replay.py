"""Replay of infinite runs: the interpreter checks again that a run is fair and violates the property.

It does not use the state graph in which the run was found.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.interpret.closures import Env
from quorate.interpret.connecting import steps_between
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import NotARun, consumed_message
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.passes.fair_loss import needs_losses
from quorate.language.passes.links import has_state_dependent_fairness, is_fair_set, transit_variable_name
from quorate.search.liveness.fair_steps import Enabled, FairSteps, Group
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
    """The steps that a run repeats forever, and their states, with the steps enabled in each.

    The first state is there again at the end.
    """

    steps: Sequence[EnabledStep]
    states: Sequence[State]
    enabled: Sequence[Enabled]

    @property
    def taken_groups(self) -> set[Group]:
        """The groups that the loop takes."""
        pairs = zip(self.steps, self.enabled, strict=False)
        return {
            group for taken, enabled in pairs for step, group in enabled.steps if step == taken and group is not None
        }


def violation_of(interpreter: Interpreter, property_: ir.Liveness, clause: ir.LeadsTo, names: Env) -> Violation:
    """Return the conditions under which a run violates a clause for these values of its names."""
    actions = enumerate(interpreter.spec.actions)
    violation = Violation(
        None if clause.premise is None else interpreter.predicate((clause.premise,), names),
        interpreter.predicate((clause.goal,), names),
        interpreter.predicate(property_.assumed),
        frozenset(number for number, action in actions if action.qualified in property_.excluded),
    )
    if clause.form == "eventually always":
        return replace(violation, goal=lambda _: False, again=lambda state: not violation.goal(state))
    return violation


def check_steps(interpreter: Interpreter, run: Run) -> None:
    """Raise NotARun unless the run begins in an initial state, and each step is enabled."""
    if not interpreter.is_initial(run.start):
        raise NotARun("the first state is not an initial state")
    for number, (before, step) in enumerate(zip(run.states, run.steps, strict=False), start=1):
        if step not in steps_between(interpreter, before, step.state):
            raise NotARun(f"step {number} is not enabled")
        if _takes_lost_message(interpreter.spec, before, step):
            raise NotARun(f"step {number} takes a message that is not in transit")


def _takes_lost_message(spec: ir.Spec, before: State, step: EnabledStep) -> bool:
    """Return whether a step takes a message that is not in transit.

    This reads the state, because the guards of fair-lossy links are generated.
    """
    action = spec.actions[step.action]
    if (
        (taken := consumed_message(action, step)) is None
        or not needs_losses(spec)
        or has_state_dependent_fairness(spec, action)
    ):
        return False
    kind, message = taken
    if not is_fair_set(spec.network_of(kind)):
        return False
    values = {v.name: value for v, value in zip(spec.variables, before, strict=False)}
    if transit_variable_name(kind) in values:
        return message not in values[transit_variable_name(kind)]
    return message not in values[transit_variable_name(kind, action.role)][step.choices[0][1]]


def checked_loop(
    fair_steps: FairSteps,
    run: Run,
    loop_from: int,
    violation: Violation,
    is_due: Callable[[Group], bool] = lambda _: True,
) -> Loop:
    """Return the loop of a run.

    Raises NotARun unless the run violates the property, and its own steps are fair to all groups that are due.
    `loop_from` is as in `Trace`.
    """
    states = run.states
    since = len(states)
    while since > 0 and not violation.goal(states[since - 1]):
        since -= 1
    begins = since == 0 if violation.premise is None else any(map(violation.premise, states[since:]))
    if since > loop_from or not begins or not any(map(violation.again, states[loop_from:])):
        raise NotARun("the reported run does not violate the property")
    loop = loop_from_state(fair_steps, run, loop_from)
    if not all(map(violation.assumed, loop.states)) or any(step.action in violation.excluded for step in loop.steps):
        raise NotARun("the loop does not satisfy the assumptions")
    if any(map(is_due, unserved_groups(fair_steps, loop))):
        raise NotARun("the loop is not fair")
    return loop


def loop_from_state(fair_steps: FairSteps, run: Run, start: int) -> Loop:
    """Return the part of a run from the state with this number on, as a loop."""
    states = run.states[start:]
    return Loop(run.steps[start:], states, [fair_steps.enabled(state) for state in states])


def unserved_groups(fair_steps: FairSteps, loop: Loop) -> set[Group]:
    """Return the groups to which the loop is unfair."""
    return due_groups(fair_steps, loop.enabled) - loop.taken_groups


def due_groups(fair_steps: FairSteps, loop: Sequence[Enabled]) -> set[Group]:
    """Return the groups that a fair loop through states with these steps must take."""
    enabled = fair_steps.with_all_groups([in_state.groups for in_state in loop])
    all_groups = frozenset[Group]().union(*enabled)
    return {group for group in all_groups if fair_steps.is_strong(group) or all(group in groups for groups in enabled)}
