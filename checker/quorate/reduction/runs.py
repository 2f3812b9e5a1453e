"""Runs of the reduced search in the interpreter: slicing, and replay on the declared network."""

import heapq
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import count

from quorate.interpret.closures import Env
from quorate.interpret.evaluate import OLD, PICKS
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.execute import run_body
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import NotARun
from quorate.interpret.runs import Run
from quorate.search.problem import Problem
from quorate.support.budget import UNLIMITED, Budget

MIN_SLICING, SLICING_FACTOR = 20_000, 30
"""The steps that slicing may repeat even if it is late, and the further ones for each step of the run."""
MAX_TRIES = 2_000
"""The most states that a replay on the declared network expands, besides one for each step of its guide. After it, a
plain search looks for the finding."""
_SAME_COST, _FOLLOWING_COST = -3, -2
"""The costs of the next step of the guide, with the same picks or with others. They are negative to reward progress."""
_SKIPPING_COST, _CLEARING_COST, _OTHER_COST = 1, 1, 3
"""The costs of changes: to leave out a step, to lose or receive a message that may be in the way, and any other step.
"""


# --- slicing ----------------------------------------------------------------------------------------


def slice_run(problem: Problem, subject: int, run: Run, budget: Budget = UNLIMITED) -> Run:
    """The run without the steps that its finding does not need. Raises NotARun if it does not show the finding.

    No single step can then be left out, with those that this disables, and neither can all steps of a node. But the
    work is linear in the length of the run, and ends with the budget. So a long run can keep such steps.
    """
    if not problem.run_shows(subject, run.states):
        raise NotARun("the reported run does not show its finding")
    slicing = _RunSlicer(problem, subject, run, budget, MIN_SLICING + SLICING_FACTOR * len(run.steps))
    while True:
        length = len(slicing.run.steps)
        if length * length > slicing.max_repeated:  # the work would end before each single step was tried
            slicing.drop_nodes()
            for size in (length >> shift for shift in range(1, length.bit_length() - 1)):
                slicing.drop_blocks(size)
        slicing.drop_blocks(1)
        slicing.drop_nodes()
        slicing.drop_end()
        if len(slicing.run.steps) == length or not slicing.has_budget:
            return slicing.run


@dataclass
class _RunSlicer:
    """The shortest `run` so far.

    `repeated` counts the steps that were tried again, of which there may be `max_repeated`.
    """

    problem: Problem
    subject: int
    run: Run
    budget: Budget
    max_repeated: int
    repeated: int = 0

    @property
    def has_budget(self) -> bool:
        return self.repeated < MIN_SLICING or (self.repeated < self.max_repeated and not self.budget.is_late)

    def drop_blocks(self, size: int) -> None:
        for first in reversed(range(0, len(self.run.steps), size)):
            self._drop(range(first, min(first + size, len(self.run.steps))))

    def drop_nodes(self) -> None:
        node_of = partial(_acting_node, self.problem.interpreter)
        for node in dict.fromkeys(map(node_of, self.run.steps)):
            self._drop({i for i, step in enumerate(self.run.steps) if node_of(step) == node})

    def drop_end(self) -> None:
        states = self.run.states
        needed = next(n for n in count() if self.problem.run_shows(self.subject, states[max(0, n - 1) : n + 1]))
        self.run = Run(self.run.start, self.run.steps[:needed])

    def _drop(self, dropped: Collection[int]) -> None:
        """Leave out the steps at these places, if the run then still shows the finding."""
        if not dropped or not self.has_budget:
            return
        first, steps = min(dropped), self.run.steps
        self.repeated += len(steps) - first
        rest = (steps[i] for i in range(first, len(steps)) if i not in dropped)
        state = steps[first - 1].state if first else self.run.start
        shorter = Run(self.run.start, (*steps[:first], *_replay_steps(self.problem.interpreter, state, rest)))
        if self.problem.run_shows(self.subject, _last_states(shorter)):
            self.run = shorter


def _last_states(run: Run) -> tuple[State, ...]:
    """The last two states, or the only one."""
    return Run(run.start, run.steps[-2:]).states[-2:]


def _acting_node(interpreter: Interpreter, step: EnabledStep) -> tuple[str, object] | None:
    role = interpreter.spec.actions[step.action].role
    return None if role is None else (role, step.choices[0][1])


def _replay_steps(interpreter: Interpreter, state: State, steps: Iterable[EnabledStep]) -> Iterator[EnabledStep]:
    """The steps with the same choices from another state, without those that are disabled."""
    for step in steps:
        if (after := _replay_step(interpreter, state, step)) is not None:
            yield EnabledStep(step.action, step.choices, state := after)


def _replay_step(interpreter: Interpreter, state: State, step: EnabledStep) -> State | None:
    parameters = len(interpreter.spec.actions[step.action].parameters)
    names: Env = {OLD: state}
    for binder, value in step.choices[:parameters]:
        try:
            if binder.domain is not None and value not in interpreter.choices(binder, state, names):
                return None
        except EvaluationError:
            return None
        names[binder.uid] = value
    for end in run_body(interpreter.machine(state).bodies[step.action], list(state), names):
        if isinstance(end, tuple) and end[1].get(PICKS, ()) == step.choices[parameters:]:
            return tuple(end[0])
    return None


# --- the declared network ---------------------------------------------------------------------------


def replay_on_declared(problem: Problem, subject: int, approximation: Interpreter, guide: Run) -> Run | None:
    """A run of the declared problem that shows the finding of a run of its over-approximation, or None if none is
    found.

    The search follows the steps of the guide. It may leave one out, or take others first: above all those that
    clear a queue to its node. It prefers the runs that have come furthest with the fewest such changes.
    """
    interpreter, shows = problem.interpreter, partial(problem.run_shows, subject)
    wanted = [_label(approximation, step) for step in guide.steps]
    if (start := next(_matching_initial_states(problem, approximation, guide.start), None)) is None:
        return None
    order = count()
    todo: list[tuple[int, int, int, Run]] = [(0, 0, 0, Run(start, ()))]
    seen: set[tuple[int, tuple[State, ...]]] = set()
    while todo and len(seen) < MAX_TRIES + len(wanted):
        cost, _, done, run = heapq.heappop(todo)
        end = _last_states(run)
        if (done, end) in seen:
            continue
        seen.add((done, end))
        if shows(end):
            return run
        if done == len(wanted):
            continue
        heapq.heappush(todo, (cost + _SKIPPING_COST, -next(order), done + 1, run))
        for step in interpreter.enabled_steps(end[-1]):
            label, action = _label(interpreter, step), interpreter.spec.actions[step.action]
            follows = label == wanted[done]
            clears = action.kind == "lose" or (action.takes_message and label[1][:1] == wanted[done][1][:1])
            same = follows and _values(step) == _values(guide.steps[done])
            step_cost = (
                _SAME_COST if same else _FOLLOWING_COST if follows else _CLEARING_COST if clears else _OTHER_COST
            )
            heapq.heappush(todo, (cost + step_cost, -next(order), done + follows, Run(start, (*run.steps, step))))
    return None


def _label(interpreter: Interpreter, step: EnabledStep) -> tuple[str, tuple[object, ...]]:
    """The identity of a step on each network: the name and the parameters of its action."""
    action = interpreter.spec.actions[step.action]
    return action.qualified, _values(step)[: len(action.parameters)]


def _values(step: EnabledStep) -> tuple[object, ...]:
    return tuple(value for _, value in step.choices)


def _matching_initial_states(problem: Problem, approximation: Interpreter, start: State) -> Iterator[State]:
    """The initial states that correspond to one of the over-approximation. They differ only where it chose nothing."""
    known = {variable.name: value for variable, value in zip(approximation.spec.variables, start, strict=False)}
    variables = enumerate(problem.interpreter.spec.variables)
    chosen = {i: known[v.name] for i, v in variables if v.name in known and v.initial is None}
    given = zip(problem.interpreter.spec.variables, problem.interpreter.initial_values(start[-1]), strict=False)
    values = [chosen.get(i, value) for i, (v, value) in enumerate(given) if i in chosen or v.initial is not None]
    if len(values) == len(problem.interpreter.spec.variables) and not problem.starts:  # there may be too many to list
        return filter(problem.interpreter.is_initial, [(*values, start[-1])])
    wanted = {**chosen, -1: start[-1]}
    return (state for state in problem.initial() if all(state[i] == value for i, value in wanted.items()))
