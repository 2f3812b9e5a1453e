"""Breadth-first search of any model. It counts distinct states and finds shortest runs.

It does not depend on the language: a model provides initial states and steps, and monitors define what to look for.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from quorate.bounds import Bound
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.expansion import Expansion
from quorate.search.answer import DEADLOCK, ERROR, MAX_WITNESSES, Answer, End, SearchFinding, TooManyStates
from quorate.search.progress import GROWTH_LEVELS, Growth, OnProgress, Progress
from quorate.support.budget import STOPS, UNLIMITED, Budget, Stopped, Stopwatch
from quorate.support.frozen import frozen
from quorate.support.host import thread_time
from quorate.support.machine import memory_used


class Model(Protocol):
    """The transition system that is searched. Its methods must return everything in the same order each time."""

    def initial(self) -> Iterable[Any]: ...

    def expand(self, state: Any) -> Expansion: ...

    def may_stop(self, state: Any) -> bool:
        """Return whether a state without steps is allowed, and so is not a deadlock. May raise EvaluationError."""
        ...


@frozen
class Monitor:
    """A predicate on states (`on_state`) or steps (`on_step`) to search for until it is true. It may raise
    EvaluationError.

    With `beyond`, it also applies to the steps that a constraint cuts, and to their new states. One that `is_partial`
    is evaluated to the end of the search, so that its errors do not depend on the order of states.
    """

    on_state: Callable[[Any], bool] | None = None
    on_step: Callable[[Any, Any], bool] | None = None
    beyond: bool = False
    is_partial: bool = False

    def is_triggered(self, before: Any, after: Any) -> bool:
        """Return whether the predicate is true for a step or its new state."""
        if self.on_state is not None:
            return self.on_state(after)
        return self.on_step is not None and self.on_step(before, after)


@frozen
class Limits:
    """Limits of a search: `depth` in steps, a `budget` of time and memory, `work` in seconds of CPU time of this
    thread, and an approximate number of `states`. None means no limit.

    `stop_on`: the search ends after the level in which one of these subjects (see `SearchFinding`) is found. `enough`:
    it ends when all of these are found, unless there are none. `target`: a monitor on states for which the answer has a
    run to each state of that level in which it is true, up to `MAX_WITNESSES`.

    `view`: of the states for which it has one value, only the first is visited. The value None is an error.
    """

    depth: int | None = None
    budget: Budget = UNLIMITED
    stop_on: frozenset[int] = frozenset()
    deadlock: bool = True
    states: int | None = None
    work: float | None = None
    enough: frozenset[int] = frozenset()
    target: int | None = None
    view: Callable[[Any], Hashable] | None = None


_MEMORY_EVERY = 256  # states between two checks of the memory in use
_PROGRESS_EVERY = 0.25  # seconds


@dataclass
class _Search:
    """The state of a running search. `parents` maps each state to the one from which it was first reached.

    `witnesses` has the runs to the target after the first one.
    """

    model: Model
    monitors: Sequence[Monitor]
    limits: Limits
    report: OnProgress
    taken: list[int]
    discovered: list[int]
    clock: Stopwatch = field(default_factory=Stopwatch)
    cpu_start: float = field(default_factory=thread_time)
    reported: float = 0.0
    parents: dict[Any, Any] = field(default_factory=dict)
    views: set[Hashable] = field(default_factory=set)
    found: dict[int, tuple[Any, ...]] = field(default_factory=dict)
    witnesses: list[SearchFinding] = field(default_factory=list)
    bounds: dict[Bound, int] = field(default_factory=dict)
    level: list[Any] = field(default_factory=list)
    next_level: dict[Any, int] = field(default_factory=dict)
    level_sizes: list[int] = field(default_factory=list)
    memory_before: int = field(default_factory=memory_used)
    expanded: int = 0
    transitions: int = 0
    depth: int = 0
    ticks: int = 0
    stopping: bool = False
    on_states: list[tuple[int, Callable[[Any], bool]]] = field(default_factory=list)
    on_steps: list[tuple[int, Callable[[Any, Any], bool]]] = field(default_factory=list)

    def run(self) -> Answer:
        try:
            end = self.expand_all_levels()
        except TooManyStates:
            end = End.STATES
        except STOPS as stop:
            end = End.from_exception(stop)
        return self.build_answer(End.FOUND if self.stopping and end not in (End.COMPLETE, End.INTERRUPTED) else end)

    def expand_all_levels(self) -> End:
        self.visit_initial_states()
        while self.level:
            if self.stopping:
                return End.FOUND
            if self.limits.depth is not None and self.depth >= self.limits.depth:
                return End.DEPTH
            self.expand_level()
        return End.COMPLETE

    def visit_initial_states(self) -> None:
        self.select_monitors()
        for state in self.model.initial():
            self.check_limits()
            if state not in self.parents and (self.limits.view is None or self.add_view(self.limits.view(state))):
                self.parents[state] = None
                self.level.append(state)
                self.check_state(state)

    def expand_level(self) -> None:
        """Expand all states of the current depth, and make their new successors the next level."""
        self.level_sizes.append(len(self.level))
        for state in self.level:
            self.check_limits()
            self.expand(state)
            self.expanded += 1
        for action in self.next_level.values():
            self.discovered[action] += 1
        self.level = list(self.next_level)
        self.next_level = {}
        self.depth += bool(self.level)

    def expand(self, state: Any) -> None:
        expansion = self.model.expand(state)
        parents = self.parents
        next_level = self.next_level
        view = self.limits.view
        for action, successor in expansion.steps:
            self.taken[action] += 1
            if successor not in parents and (view is None or self.add_view(view(successor))):
                parents[successor] = state
                next_level[successor] = action
                self.check_state(successor)
            elif next_level.get(successor, -1) > action and view is None:
                next_level[successor] = action
            self.check_step(state, successor)
        for successor in expansion.beyond:
            self.check_cut_step(state, successor)
        self.transitions += len(expansion.steps)
        for bound in expansion.cut:
            self.bounds[bound] = self.bounds.get(bound, 0) + 1
        if expansion.has_error:
            self.record_finding(ERROR, state)
        if expansion.stuck and self.limits.deadlock:
            self.check_deadlock(state)

    def add_view(self, view: Hashable) -> bool:
        """Record a view, and return whether no earlier state had it."""
        was_seen = view in self.views
        self.views.add(view)
        return not was_seen

    # --- monitors -----------------------------------------------------------------------------------

    def is_monitored(self, subject: int) -> bool:
        return subject not in self.found or subject == self.limits.target or self.monitors[subject].is_partial

    def select_monitors(self) -> None:
        wanted = [(i, monitor) for i, monitor in enumerate(self.monitors) if self.is_monitored(i)]
        self.on_states = [(i, monitor.on_state) for i, monitor in wanted if monitor.on_state is not None]
        self.on_steps = [(i, monitor.on_step) for i, monitor in wanted if monitor.on_step is not None]

    def check_state(self, state: Any) -> None:
        if self.limits.view is not None and None in self.views and self.limits.view(state) is None:
            self.record_finding(ERROR, state)
        for i, on_state in self.on_states:
            try:
                if on_state(state):
                    self.record_finding(i, state)
            except EvaluationError:
                self.record_finding(ERROR, state)

    def check_step(self, state: Any, successor: Any) -> None:
        for i, on_step in self.on_steps:
            try:
                if on_step(state, successor):
                    self.record_finding(i, state, successor)
            except EvaluationError:
                self.record_finding(ERROR, state, successor)

    def check_cut_step(self, state: Any, successor: Any) -> None:
        """Evaluate the monitors on a step that a constraint cuts off, and on its new state."""
        for i, monitor in enumerate(self.monitors):
            try:
                if monitor.beyond and self.is_monitored(i) and monitor.is_triggered(state, successor):
                    self.record_finding(i, state, successor)
            except EvaluationError:
                self.record_finding(ERROR, state, successor)

    def check_deadlock(self, state: Any) -> None:
        try:
            if not self.model.may_stop(state):
                self.record_finding(DEADLOCK, state)
        except EvaluationError:
            self.record_finding(ERROR, state)

    def record_finding(self, subject: int, state: Any, *successor: Any) -> None:
        """Record the shortest run to a finding of a subject. `successor` is the last state if the finding is a step.

        A shorter run is found later only for an error in a state, after one in a step of the same level.
        """
        earlier = self.found.get(subject)
        if earlier is not None and subject == self.limits.target and len(self.witnesses) + 1 < MAX_WITNESSES:
            self.witnesses.append(SearchFinding(subject, self.run_to(state)))
        if earlier is not None and (subject != ERROR or len(earlier) <= self.depth + 1):
            return
        run = self.run_to(state)
        if earlier is not None and len(earlier) <= len(run) + len(successor):
            return
        self.found[subject] = (*run, *successor)
        enough = bool(self.limits.enough) and self.limits.enough <= self.found.keys()
        self.stopping = self.stopping or enough or subject in self.limits.stop_on
        self.select_monitors()

    def run_to(self, state: Any) -> tuple[Any, ...]:
        run = [state]
        while (parent := self.parents[run[-1]]) is not None:
            run.append(parent)
        return tuple(reversed(run))

    # --- limits -------------------------------------------------------------------------------------

    def check_limits(self) -> None:
        self.ticks += 1
        if self.limits.states is not None and len(self.parents) > self.limits.states:
            raise TooManyStates(len(self.parents))
        self.limits.budget.check_time()
        if self.limits.work is not None and thread_time() - self.cpu_start > self.limits.work:
            raise Stopped("time")
        if self.ticks % _MEMORY_EVERY == 1:
            self.limits.budget.check()
        if self.report is not None and (now := self.clock.seconds) - self.reported > _PROGRESS_EVERY:
            self.reported = now
            waiting = len(self.parents) - self.expanded
            growth = Growth(tuple(self.level_sizes[-GROWTH_LEVELS:]), now, memory_used() - self.memory_before)
            self.report(Progress(len(self.parents), self.transitions, self.depth, waiting, now, growth=growth))

    def build_answer(self, end: End) -> Answer:
        order = sorted(self.found.items(), key=lambda item: (len(item[1]), item[0]))
        if self.next_level:
            # The search ended in the middle of a level.
            self.depth += 1
            for action in self.next_level.values():
                self.discovered[action] += 1
        return Answer(
            end=end,
            states=len(self.parents),
            transitions=self.transitions,
            depth=self.depth,
            frontier=len(self.parents) - self.expanded,
            taken=tuple(self.taken),
            discovered=tuple(self.discovered),
            bounds=dict(self.bounds),
            found=(*(SearchFinding(subject, run) for subject, run in order), *self.witnesses),
            seconds=self.clock.seconds,
        )


def search(
    model: Model,
    actions: int,
    monitors: Sequence[Monitor],
    limits: Limits,
    progress: OnProgress = None,
    visited: list[Any] | None = None,
) -> Answer:
    """Visit all states of the model, level by level, within the limits.

    `actions` is the number of actions of the model. A keyboard interrupt ends the search like a limit. The states
    are added to `visited`.
    """
    running = _Search(model, monitors, limits, progress, [0] * actions, [0] * actions)
    answer = running.run()
    if visited is not None:
        visited += running.parents
    return answer
