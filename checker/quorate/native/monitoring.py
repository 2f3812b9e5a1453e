"""The settings, the progress and the results of a search in C, for any model."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Protocol

from quorate.native.build import CompileJob, Optimiser
from quorate.native.library import Counts, LevelSample, Library, Search, SearchEnd, Settings, Stop
from quorate.search.options import Options
from quorate.search.progress import GROWTH_LEVELS, Growth, Progress
from quorate.support import machine
from quorate.support.budget import STOPS, Stopwatch, cause_of
from quorate.support.machine import memory_used


class StoredStates(Protocol):
    """The states of a search that has ended; see `Search`."""

    def samples(self) -> list[LevelSample]: ...

    def find_missing(self, states: Sequence[bytes]) -> set[bytes]: ...


SECONDS_PER_CHARACTER = 1.5e-5
"""How long to search before compiling optimised code, in seconds for each character of the program.

The compiler needs about the same time. So if the search ends before the compiler, the wasted time is at most that of
the search.
"""

KERNEL_CHARACTERS = 70_000
"""The kernel takes the compiler as long as this many characters of a program."""

LONG_PROGRAM = 60_000
"""A program with more characters gains less from optimisation, so its search waits up to three times as long."""

POLL_SECONDS = 0.1  # seconds between two calls of `SearchMonitor.poll`


class SearchResults(StoredStates, Protocol):
    """The results of a search that has ended; see `Search`."""

    def counts(self) -> Counts: ...

    def action_counts(self) -> tuple[list[int], list[int], list[int]]: ...

    def finding(self, number: int) -> tuple[int, bool] | None: ...

    def run_to(self, number: int, capacity: int) -> list[bytes]: ...


@dataclass
class SearchMonitor:
    """Periodic work during a search: reports progress, and replaces the code of a long search by optimised code.

    The compiler runs while the search continues, and waits with it. `clock` runs since the engine started.
    """

    progress: Callable[[Progress], None] | None
    clock: Stopwatch
    optimiser: Optimiser
    paused: float = 0.0
    """The seconds in which the search has waited for `progress`."""
    used_bits: int = 0
    """`Search.used_bits`, if a list was full. A search on disk does not set it, since a checkpoint has one capacity."""

    def _current_progress(self, search: Search) -> Progress:
        counts = search.counts()
        waiting, seconds = counts.states - counts.expanded, self.clock.seconds
        now = Progress(counts.states, counts.transitions, counts.depth, waiting, seconds, found=search.found_numbers())
        return replace(now, growth=Growth(search.level_sizes(GROWTH_LEVELS), counts.seconds, counts.bytes))

    def report(self, search: Search) -> None:
        if self.progress is not None and not search.stopped:
            pause = Stopwatch()
            try:
                search.pause(True)  # the callback may give the processors to another engine
                with self.optimiser.suspend_compiler():
                    self.progress(self._current_progress(search))
            finally:
                search.pause(False)
                self.paused += pause.seconds

    def report_limit(self, search: Search, outcome: SearchEnd) -> None:
        """Report a search that has ended at a limit. The forecast needs this, also if there was no report yet."""
        if outcome in (SearchEnd.TIME, SearchEnd.MEMORY):
            try:
                self.report(search)
            except STOPS as stop:
                search.stopped = cause_of(stop)

    def _should_optimise(self, search: Search, better: CompileJob) -> bool:
        return search.counts().seconds - self.paused > _seconds_before_optimising(len(better.source))

    def run(self, search: Search) -> SearchEnd:
        """Run a search to its end."""
        return search.run(partial(self.poll, search), POLL_SECONDS)

    def poll(self, search: Search) -> None:
        """Report progress, and switch to optimised code when it is ready."""
        self.report(search)
        if (library := self.optimiser.poll(partial(self._should_optimise, search))) is not None:
            search.switch_library(Library(library))

    def close(self) -> None:
        self.optimiser.close()


def _seconds_before_optimising(characters: int) -> float:
    return SECONDS_PER_CHARACTER * (KERNEL_CHARACTERS + characters * min(3, max(1, characters / LONG_PROGRAM)))


def settings_from_options(options: Options, stop_on: Sequence[Stop]) -> Settings:
    most, left = options.budget.memory, options.budget.seconds_left
    memory = None if most is None else max(1, most - memory_used())
    seconds = None if left is None else max(1e-3, left)
    return Settings(options.threads or machine.cores(), stop_on, options.depth, memory, seconds, states=options.states)
