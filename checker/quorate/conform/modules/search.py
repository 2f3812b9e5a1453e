"""Follows the events of a trace with the runs of a module that fit them, one run for each last state."""

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice
from typing import NamedTuple

from quorate.conform.modules.events import ModuleEvent
from quorate.conform.modules.values import is_equal
from quorate.conform.read.events import PAUSE_SECONDS
from quorate.support.budget import Budget
from quorate.tla.reference.named_steps import DeadEnd, NamedSteps, PartialStep, WantedAction
from quorate.tla.values.forms import State, Value

_SHOWN_STEPS = 5


class Run(NamedTuple):
    """The end of a run: its `state`, the last steps with the states before them, and its numbers of steps."""

    state: State
    last_steps: tuple[tuple[State, PartialStep], ...] = ()
    steps: int = 0
    hidden: int = 0

    def with_step(self, way: PartialStep, *, is_hidden: bool = False) -> Run:
        last_steps = (*self.last_steps[1 - _SHOWN_STEPS :], (self.state, way))
        return Run(way.after, last_steps, self.steps + 1, self.hidden + is_hidden)


class SearchSetup(NamedTuple):
    """What all passes share. Any number of `hidden` steps, or else `most_hidden`, can come before each event."""

    steps: NamedSteps
    variables: Sequence[str]
    initial_states: Callable[[], Iterable[State]]
    hidden: Sequence[str]
    most_hidden: int | None
    most_states: int
    budget: Budget


class Pass:
    """One pass over the events, which keeps at most `width` runs, and adds as many by hidden steps.

    `runs` fit the `accepted` events. If it `is_narrowed`, it has left out some that fit. If it has an `error`, that can
    hide some, as can the first `doubt` of its events. It ends at a `rejected` event, or if it is narrowed and
    `needs_all` runs.
    """

    def __init__(self, search: SearchSetup, width: int, *, needs_all: bool = False) -> None:
        self.search, self.width, self._needs_all = search, width, needs_all
        self.runs: list[Run] = []
        self.accepted, self.actions = 0, Counter[str]()
        self.rejected: ModuleEvent | None = None
        self.error: DeadEnd | None = None
        self.doubt = ""
        self.is_narrowed = self.is_finished = False

    def follow(self, events: Iterable[ModuleEvent | None], progress: Callable[[int], None]) -> None:
        """Raises SpecError, and Stopped."""
        for event in events:
            self.search.budget.check_time()
            progress(self.accepted)
            if event is None:
                time.sleep(PAUSE_SECONDS)
                continue
            if self.is_narrowed and self._needs_all:
                return
            self.doubt = self.doubt or event.doubt
            following = (after for run in self.runs_before_event() for after in self._continuations(run, event))
            if not (runs := [*self._limit_runs(self.width, _runs_with_new_states(following, self._new_state_set()))]):
                self.rejected = event
                return
            self.runs, self.accepted = runs, self.accepted + 1
            if event.wanted.action:
                self.actions[event.wanted.action] += 1
        self.is_finished = True

    def runs_before_event(self) -> Iterator[Run]:
        """Yield the runs from which the next event can be a step. Those with fewer hidden steps come first."""
        if self.runs and not self.search.hidden:
            yield from self.runs
            return
        search, known, level = self.search, self._new_state_set(), list[Run]()
        runs = self.runs or self._limit_runs(search.most_states, map(Run, search.initial_states()))
        for run in _runs_with_new_states(runs, known):
            level.append(run)
            yield run
        yield from self._limit_runs(self.width, self._hidden_continuations(level, known))

    def _hidden_continuations(self, level: list[Run], known: _StateSet) -> Iterator[Run]:
        depth = 0
        while level and self.search.hidden and depth != self.search.most_hidden:
            ways = (
                (run, way)
                for run in level
                for name in self.search.hidden
                for way in self._matching_steps(run, WantedAction(name))
            )
            level, depth = [], depth + 1
            for each in _runs_with_new_states((run.with_step(way, is_hidden=True) for run, way in ways), known):
                level.append(each)
                yield each

    def _continuations(self, run: Run, event: ModuleEvent) -> Iterator[Run]:
        """Yield the continuations of a run that fit an event. One without an action needs no step."""
        if event.wanted.action is None and not any(event.effects.differences(run.state, run.state)):
            yield run
        for way in self._matching_steps(run, event.wanted):
            if not any(event.effects.differences(run.state, way.after)):
                yield run.with_step(way)

    def _matching_steps(self, run: Run, wanted: WantedAction) -> Iterator[PartialStep]:
        self.search.budget.check_time()
        return self.search.steps.find_steps(run.state, wanted, self._record_error)

    def _record_error(self, stop: DeadEnd) -> None:
        if not stop.is_certain:
            self.error = self.error or stop

    def _limit_runs(self, count: int, runs: Iterator[Run]) -> Iterator[Run]:
        yield from islice(runs, count)
        if next(runs, None) is not None:
            self.is_narrowed = True

    def _new_state_set(self) -> _StateSet:
        return _StateSet(self.search.variables)


class _StateSet:
    """A set of states, which tells 1 from TRUE."""

    def __init__(self, variables: Sequence[str]) -> None:
        self._variables = variables
        self._first: State | None = None  # it is hashed only if there is a second one
        self._rows: dict[tuple[Value, ...], list[tuple[Value, ...]]] = {}

    def add(self, state: State) -> bool:
        """Return whether it is new."""
        if self._first is None:
            self._first = state
            return True
        if not self._rows:
            self._add_row(self._first)
        return self._add_row(state)

    def _add_row(self, state: State) -> bool:
        row = tuple(state[name] for name in self._variables)
        similar = self._rows.setdefault(row, [])
        if is_new := not any(is_equal(row, each) for each in similar):
            similar.append(row)
        return is_new


def _runs_with_new_states(runs: Iterable[Run], known: _StateSet) -> Iterator[Run]:
    return (each for each in runs if known.add(each.state))
