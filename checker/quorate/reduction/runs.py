"""Runs of the reduced search in the interpreter: slicing, and replay on the declared network."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import count, pairwise
from typing import TypeAlias

from quorate.explore.problem import Problem
from quorate.explore.search import FAULT
from quorate.interpret.closures import Env
from quorate.interpret.evaluate import OLD, PICKS
from quorate.interpret.evaluation_errors import Fault
from quorate.interpret.execute import ends
from quorate.interpret.interpreter import Interpreter, State, Taken
from quorate.interpret.replay import NotARun
from quorate.interpret.witness import fault_at
from quorate.support.frozen import frozen

MOST_TRIES = 2_000
"""The most states that a replay on the declared network expands."""

_Shows: TypeAlias = Callable[[Sequence[State]], bool]
"""Whether a run that ends with these one or two states shows a finding."""


@frozen
class StepSequence:
    """A start state, and steps from it."""

    start: State
    steps: tuple[Taken, ...]

    @property
    def states(self) -> tuple[State, ...]:
        return (self.start, *(step.state for step in self.steps))


def run_of(interpreter: Interpreter, states: Sequence[State]) -> StepSequence:
    """The run with these states. Raises NotARun."""
    steps = []
    for number, (before, after) in enumerate(pairwise(states), start=1):
        step = next((step for step in _steps(interpreter, before) if step.state == after), None)
        if step is None:
            raise NotARun(f"no step leads from state {number - 1} to state {number}")
        steps.append(step)
    return StepSequence(states[0], tuple(steps))


def _steps(interpreter: Interpreter, state: State) -> Iterator[Taken]:
    return (step for step in interpreter.steps(state) if isinstance(step, Taken))


def _shows(problem: Problem, subject: int) -> _Shows:
    interpreter = problem.interpreter

    def is_undefined(end: Sequence[State]) -> bool:
        goals = (goal for goal in problem.goals if goal.kind != "probe" and (goal.kind != "step" or len(end) > 1))
        return fault_at(interpreter, [goal.clauses for goal in goals], end) is not None

    def is_found(end: Sequence[State]) -> bool:
        goal = problem.goals[subject]
        if goal.kind == "step" and len(end) < 2:
            return False
        try:
            return interpreter.holds(goal.clauses, end[-1], end[0]) is not goal.is_violation
        except Fault:
            return False

    return is_undefined if subject == FAULT else is_found


# --- slicing ----------------------------------------------------------------------------------------


def sliced(problem: Problem, subject: int, run: StepSequence) -> StepSequence:
    """The run without the steps that its finding does not need. Raises NotARun if it does not show the finding.

    No single step can then be left out, with those that this disables, and neither can all steps of a node.
    """
    interpreter, shows = problem.interpreter, _shows(problem, subject)

    def without(run: StepSequence, dropped: Sequence[int]) -> StepSequence:
        first = dropped[0]
        rest = (step for i, step in enumerate(run.steps) if i > first and i not in dropped)
        shorter = StepSequence(run.start, (*run.steps[:first], *_repeated(interpreter, run.states[first], rest)))
        return shorter if shows(shorter.states[-2:]) else run

    if not shows(run.states[-2:]):
        raise NotARun("the reported run does not show its finding")
    while True:
        length = len(run.steps)
        for i in reversed(range(length)):
            run = without(run, [i]) if i < len(run.steps) else run
        for node in dict.fromkeys(_node(interpreter, step) for step in run.steps):
            own = [i for i, step in enumerate(run.steps) if _node(interpreter, step) == node]
            run = without(run, own) if own else run
        states = run.states
        run = StepSequence(run.start, run.steps[: next(n for n in count() if shows(states[max(0, n - 1) : n + 1]))])
        if len(run.steps) == length:
            return run


def _node(interpreter: Interpreter, step: Taken) -> tuple[str, object] | None:
    role = interpreter.spec.actions[step.action].role
    return None if role is None else (role, step.choices[0][1])


def _repeated(interpreter: Interpreter, state: State, steps: Iterable[Taken]) -> Iterator[Taken]:
    """The steps with the same choices from another state, without those that are disabled."""
    for step in steps:
        if (after := _after(interpreter, state, step)) is not None:
            yield Taken(step.action, step.choices, state := after)


def _after(interpreter: Interpreter, state: State, step: Taken) -> State | None:
    parameters = len(interpreter.spec.actions[step.action].parameters)
    names: Env = {OLD: state}
    for binder, value in step.choices[:parameters]:
        try:
            if binder.domain is not None and value not in interpreter.choices(binder, state, names):
                return None
        except Fault:
            return None
        names[binder.uid] = value
    for end in ends(interpreter.machine(state).bodies[step.action], list(state), names):
        if isinstance(end, tuple) and end[1].get(PICKS, ()) == step.choices[parameters:]:
            return tuple(end[0])
    return None


# --- the declared network ---------------------------------------------------------------------------


def as_declared(problem: Problem, subject: int, wider: Interpreter, guide: StepSequence) -> StepSequence | None:
    """A run of the declared problem that shows the finding of a run of the widened one, or None if none is found.

    The search follows the steps of the guide. It may leave one out, or take others first: above all those that
    clear a queue to its node. It prefers the runs that have come furthest with the fewest such changes.
    """
    interpreter, shows = problem.interpreter, _shows(problem, subject)
    wanted = [_label(wider, step) for step in guide.steps]
    if (start := next(_starts(problem, wider, guide.start), None)) is None:
        return None
    order = count()
    todo: list[tuple[int, int, int, StepSequence]] = [(0, 0, 0, StepSequence(start, ()))]
    seen: set[tuple[int, tuple[State, ...]]] = set()
    while todo and len(seen) < MOST_TRIES:
        cost, _, done, run = heapq.heappop(todo)
        end = run.states[-2:]
        if (done, end) in seen:
            continue
        seen.add((done, end))
        if shows(end):
            return run
        if done == len(wanted):
            continue
        heapq.heappush(todo, (cost + 1, -next(order), done + 1, run))
        for step in _steps(interpreter, end[-1]):
            label, action = _label(interpreter, step), interpreter.spec.actions[step.action]
            follows = label == wanted[done]
            clears = action.kind == "lose" or (action.receives and label[1][:1] == wanted[done][1][:1])
            same = follows and _values(step) == _values(guide.steps[done])
            price = -3 if same else -2 if follows else 1 if clears else 3
            heapq.heappush(todo, (cost + price, -next(order), done + follows, StepSequence(start, (*run.steps, step))))
    return None


def _label(interpreter: Interpreter, step: Taken) -> tuple[str, tuple[object, ...]]:
    """What identifies a step on each network: the name and the parameters of its action."""
    action = interpreter.spec.actions[step.action]
    return action.qualified, _values(step)[: len(action.parameters)]


def _values(step: Taken) -> tuple[object, ...]:
    return tuple(value for _, value in step.choices)


def _starts(problem: Problem, wider: Interpreter, start: State) -> Iterator[State]:
    """The initial states that correspond to one of the widened problem. They differ only where it chose nothing."""
    known = {variable.name: value for variable, value in zip(wider.spec.variables, start, strict=False)}
    variables = enumerate(problem.interpreter.spec.variables)
    chosen = {i: known[v.name] for i, v in variables if v.name in known and v.initial is None}
    wanted = {**chosen, -1: start[-1]}
    return (state for state in problem.initial() if all(state[i] == value for i, value in wanted.items()))
