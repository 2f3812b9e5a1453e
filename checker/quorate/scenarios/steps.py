"""The steps of scenarios as the interpreter takes them, and the steps that follow a goal.

A program can be in a wrong state that its driver does not compare, or that only a restart shows. So the node that has
reached a goal takes some further steps, like the distinguishing sequences in tests of state machines (Chow, 1978).
"""

from collections.abc import Hashable, Iterator, Sequence

from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.scenarios.runs import CoveringRun

type Scenario = CoveringRun[State, TakenStep]


def enabled_steps(driver: Driver, state: State, action: int, arguments: Sequence[Value] = ()) -> Iterator[TakenStep]:
    """Yield the steps of an action whose first parameters have these values."""
    given = {each.uid: value for each, value in zip(driver.spec.actions[action].parameters, arguments, strict=False)}
    return (each for each in driver.try_action(state, action, given) if isinstance(each, TakenStep))


def crash_action(spec: ir.Spec, role: str | None) -> int | None:
    """The number of the action with which a node of the role crashes between its steps, if it can."""
    numbers = (i for i, each in enumerate(spec.actions) if each.kind == "crash" and not each.interrupts)
    return next((i for i in numbers if spec.actions[i].role == role), None)


def choices_of(step: TakenStep) -> Hashable:
    """What distinguishes the steps from one state."""
    return step.taken.action, *_arguments(step)


def scenario_of(driver: Driver, run: Run) -> Scenario:
    """Repeat a run, and record the branches and messages of its steps. Raises NotARun."""
    if not driver.is_initial(run.start):
        raise NotARun("the first state is not an initial state")
    scenario: Scenario = CoveringRun((run.start,), (), ())
    for number, step in enumerate(run.steps, 1):
        steps = enabled_steps(driver, scenario.states[-1], step.action, [value for _, value in step.choices])
        if (same := next((each for each in steps if each.taken == step), None)) is None:
            raise NotARun(f"step {number} is not enabled")
        scenario = with_step(scenario, same)
    return scenario


def with_step(run: Scenario, step: TakenStep) -> Scenario:
    return CoveringRun((*run.states, step.taken.state), (*run.steps, step), run.covers)


def with_crash(driver: Driver, run: Scenario) -> Scenario | None:
    """The run after which the node of its last step crashes, if it can."""
    last = run.steps[-1]
    crash = crash_action(driver.spec, driver.spec.actions[last.taken.action].role)
    longer = _with_steps(driver, run, [(crash, _arguments(last)[:1])])
    return None if longer is run else longer


def with_follow_up(driver: Driver, run: Scenario) -> Scenario:
    """The run after which the node of its last step gets the same message again, takes each of its actions, crashes,
    and gets the message once more. Disabled steps are left out.
    """
    last = run.steps[-1]
    action, node = driver.spec.actions[last.taken.action], _arguments(last)[:1]
    if action.role is None:
        return run
    again = [(last.taken.action, _arguments(last))] if action.kind == "on" else []
    own = [
        (number, node)
        for number, each in enumerate(driver.spec.actions)
        if each.role == action.role and each.kind in ("action", "timeout")
    ]
    crash = [] if action.kind == "crash" else [(crash_action(driver.spec, action.role), node)]
    return _with_steps(driver, run, [*again, *own, *crash, *again])


def _with_steps(driver: Driver, run: Scenario, wanted: Sequence[tuple[int | None, Sequence[Value]]]) -> Scenario:
    for action, arguments in wanted:
        if action is not None and (step := next(enabled_steps(driver, run.states[-1], action, arguments), None)):
            run = with_step(run, step)
    return run


def _arguments(step: TakenStep) -> list[Value]:
    return [value for _, value in step.taken.choices]
