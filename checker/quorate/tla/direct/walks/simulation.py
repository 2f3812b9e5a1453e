"""The random walks of a module, as TLC takes them, with the kernel of a hunt.

The walks run in rounds, between which the heap is emptied. Each walk has its own seed, so the end of a round changes
no walk.
"""

from collections import Counter
from dataclasses import replace
from functools import partial
from operator import add

from quorate.bounds import Bound
from quorate.native.library import SearchEnd, Stop, run_in_thread
from quorate.native.monitoring import POLL_SECONDS
from quorate.native.walks.sampling import build_answer
from quorate.native.walks.walker import WalkResult, WalkSearch, WalkTask
from quorate.search.answer import End
from quorate.search.progress import OnProgress
from quorate.search.walks import WalkProgress, Walks, WalkSample
from quorate.support.budget import Budget, Cause, Stopwatch
from quorate.tla.direct.walks.hunting import ModuleWalks

MAX_COUNTED_STATES = 1 << 20
"""The distinct states that are counted. Without a limit, an endless simulation would fill the memory."""

_BYTES_PER_STATE = 512  # of the free memory, so that their table leaves most of it
_WORDS_OF_VARIABLES = 4  # before the features, as in sizes.h
_UNCOUNTED = "the walks may have passed more distinct states than were counted"


class Simulation:
    """Takes the walks of one simulation."""

    def __init__(self, walker: ModuleWalks, walks: Walks, budget: Budget, progress: OnProgress) -> None:
        self._walker, self._walks, self._budget, self._progress = walker, walks, budget, progress
        self._clock = Stopwatch()
        self._total = WalkResult(SearchEnd.STEPS, 0, 0, 0, 0, 0, (0,) * walker.actions, (0,) * walker.actions, {}, {})
        self._rounds = 0
        self._free_bytes = budget.memory_left
        self._max_states = min(MAX_COUNTED_STATES, self._free_bytes // _BYTES_PER_STATE)

    def take_walks(self) -> WalkSample:
        """Return the results of all walks, or of those before a limit. Raises Stopped while a run is repeated."""
        walker = self._walker
        with walker.runtime.accelerator.compile_in_background():
            while (end := self._run_round()) is None:
                walker.empty_heap()
        total = self._total
        if total.found and self._rounds > 1:
            walker.empty_heap()
        build = partial(build_answer, walker, total, end)
        answer = walker.runtime.run_queries(build) if total.found else build()
        notes = (_UNCOUNTED,) * (self._rounds > 1 or total.states >= self._max_states)
        return WalkSample(replace(answer, seconds=self._clock.seconds, notes=notes), total.walks + (end is End.FOUND))

    def _run_round(self) -> End | None:
        """Take walks until the heap has grown. Return why the simulation ends, or None."""
        walker, runtime, before = self._walker, self._walker.runtime, self._total
        task = WalkTask(walker.starts, self._walks.seed, self._walks.length, self._free_bytes // 2)
        counted = 0 if self._rounds else self._max_states  # another heap has other words for the same states
        walking = walker.prepare_simulation(task, range(before.walks, self._walks.number), counted, _WORDS_OF_VARIABLES)

        def stop(why: Cause) -> None:
            walking.stop(why)
            runtime.set_stopped(True)

        def poll() -> None:
            self._report_progress(walking)
            self._budget.check_time()
            if walker.is_heap_full(self._free_bytes):
                walking.pause()

        result = run_in_thread(walking.run, poll, POLL_SECONDS, stop)
        runtime.set_stopped(False)
        self._add_round(result)
        if result.ending is SearchEnd.FOUND:
            return End.FOUND
        if walking.stopped:
            return End(walking.stopped)
        if result.ending is not SearchEnd.STEPS:
            return End.MEMORY
        return End.COMPLETE if self._total.walks >= self._walks.number else None

    def _report_progress(self, walking: WalkSearch) -> None:
        if self._progress is not None:
            total, counts = self._total, walking.counts
            sizes = total.states + counts.states, total.steps + counts.steps, max(total.depth, counts.depth)
            self._progress(WalkProgress(*sizes, 0, self._clock.seconds))

    def _add_round(self, result: WalkResult) -> None:
        total = self._total
        self._rounds += 1
        self._total = replace(
            result,
            steps=total.steps + result.steps,
            states=total.states + result.states,
            walks=total.walks + result.walks,
            depth=max(total.depth, result.depth),
            taken=tuple(map(add, total.taken, result.taken)),
            discovered=tuple(map(add, total.discovered, result.discovered)),
            bounds=Counter[Bound](total.bounds) + Counter(result.bounds),
            found={**total.found, **result.found},
        )
        self._walker.stops |= dict.fromkeys(result.found, Stop.IGNORED)
