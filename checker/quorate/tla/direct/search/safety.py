"""The breadth-first search of a module, with the kernel of `native/`."""

import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from quorate.native.build import Optimiser
from quorate.native.library import OutOfMemory, Search, SearchEnd, Stop
from quorate.native.monitoring import SearchMonitor, SearchResults, settings_from_options
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.search.progress import OnProgress, Progress
from quorate.support.budget import STOPS, Stopped, Stopwatch, cause_of
from quorate.support.frozen import frozen
from quorate.tla.direct.evaluator.interface import Row, Runtime
from quorate.tla.direct.model.graph import Code, Node
from quorate.tla.direct.model.system import ClaimLevel, Roots, System
from quorate.tla.direct.search.orbits import Orbits

DEADLOCK, ERROR, FIRST_GOAL = range(3)  # as in model.h


class Goal(NamedTuple):
    """A test for which a search looks in the initial states, in all states, or in steps."""

    level: ClaimLevel
    test: Node
    stop: Stop = Stop.NEVER


class Breaks(NamedTuple):
    """A search takes a break before a level that follows more stored `states`. It ends beyond the `depth`.

    `on_break` gets the numbers of the stored and of the initial states, and returns the next breaks. Without it, the
    search ends as `FOUND`.
    """

    states: int = sys.maxsize
    depth: int | None = None
    on_break: Callable[[int, int], Breaks] | None = None

    def is_beyond_depth(self, search: Search) -> bool:
        return self.depth is not None and search.counts().depth > self.depth


NO_BREAKS = Breaks()


def with_goals(system: System, roots: Roots, goals: Sequence[Goal]) -> Roots:
    """Return the roots with these goals, which are the findings from `FIRST_GOAL` on."""

    def nodes(level: ClaimLevel) -> list[Node]:
        numbered = ((number, goal) for number, goal in enumerate(goals, FIRST_GOAL) if goal.level is level)
        return [system.graph.node(Code.LIST, goal.test, detail=number) for number, goal in numbered]

    initial, states, steps = map(nodes, (ClaimLevel.INITIALLY, ClaimLevel.IN_STATES, ClaimLevel.IN_STEPS))
    return roots._replace(initial_goals=initial, state_goals=states, step_goals=steps)


@contextmanager
def run_search(
    runtime: Runtime,
    stops: Sequence[Stop],
    options: Options,
    progress: OnProgress,
    starts: Sequence[bytes] = (),
    on_start: Callable[[Search], None] = lambda _: None,
    orbits: Orbits | None = None,
    breaks: Breaks = NO_BREAKS,
) -> Iterator[tuple[Search, End]]:
    """Search the loaded model, and yield the finished search with its end.

    `stops` has an entry for each finding. With `orbits`, it uses a symmetry that it finds. Raises Stopped and
    SymmetryBroken.
    """

    def report(now: Progress) -> None:
        if orbits:
            orbits.stop_if_useless()
        if progress is not None:
            progress(
                replace(now, growth=now.growth and replace(now.growth, bytes=now.growth.bytes + runtime.bytes_used))
            )

    memory = options.budget.memory_left
    try:
        search = runtime.library.search(replace(settings_from_options(options, stops), starts=starts))
    except OutOfMemory:
        raise Stopped("memory") from None
    with closing(search):
        on_start(search)
        if orbits:
            orbits.attach(search)
        monitor = SearchMonitor(report, Stopwatch(), Optimiser(None))
        with runtime.attached_to(search, options.depth, options.states):
            ending = _run_with_breaks(runtime, search, monitor, breaks)
        monitor.report_limit(search, ending)
        if ending.end is End.COMPLETE and not search.stopped:
            compare_generated_code(runtime, search)
        end = End(search.stopped) if search.stopped else ending.end
        if orbits:
            orbits.require_symmetry(end, memory, has_error=search.finding(ERROR) is not None)
        yield search, end


def _run_with_breaks(runtime: Runtime, search: Search, monitor: SearchMonitor, breaks: Breaks) -> SearchEnd:
    while True:
        search.set_break(breaks.states, breaks.depth)
        if (ending := monitor.run(search)) is not SearchEnd.STEPS:
            return ending
        if breaks.on_break is None or breaks.is_beyond_depth(search):
            return SearchEnd.FOUND
        initial = search.level_sizes(search.counts().depth + 1)[0]
        try:
            breaks = breaks.on_break(runtime.evaluator.count_stored(search), initial)._replace(depth=breaks.depth)
        except STOPS as stop:
            search.stopped = cause_of(stop)
            return SearchEnd.INTERRUPTED


def compare_generated_code(runtime: Runtime, search: Search) -> None:
    """Raise Difference if generated code has other steps than the evaluator in a sample of the states of a search."""
    for each in search.samples() if runtime.evaluator.has_generated_code else ():
        runtime.compare_generated_steps(runtime.variable_words(each.packed))


@frozen
class FinishedSearch:
    """A search that has ended, in memory or on disk, with the conversions of its states.

    `connect` makes a run of stored states, which a symmetry may have renamed. Its flag is for a finding in a step.
    `trace` replaces that of `results`. On disk, `rows` is the number of the stored states.
    """

    results: SearchResults
    end: End
    unpack: Callable[[bytes], Row]
    pack: Callable[[Row], bytes]
    seconds: float
    connect: Callable[[list[Row], bool], list[Row]] = lambda rows, _: rows
    trace: Callable[[int, int], list[bytes]] | None = None
    rows: int | None = None

    @staticmethod
    def from_memory(runtime: Runtime, search: Search, end: End) -> FinishedSearch:
        seconds = search.counts().seconds
        trace = partial(runtime.run_to, search)
        return FinishedSearch(search, end, runtime.unpack, runtime.pack, seconds, trace=trace)

    def run_to(self, finding: int) -> list[Row] | None:
        """Return the run to a finding, or None if it was not found. It is empty for an error before the first state."""
        if (position := self.results.finding(finding)) is None:
            return None
        depth, is_step = position
        packed = (self.trace or self.results.run_to)(finding, depth + 1 + is_step)
        return [] if finding == ERROR and not any(packed[0]) else self.connect([*map(self.unpack, packed)], is_step)
