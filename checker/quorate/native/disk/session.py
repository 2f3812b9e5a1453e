"""One search on open shards: begins or resumes it, in memory for as long as possible, and returns its answer."""

from __future__ import annotations

import time
from contextlib import closing, suppress
from dataclasses import replace

from quorate.explore.problem import Options, Problem
from quorate.explore.search import Answer, End
from quorate.native import engine as native
from quorate.native.compiler.program import Program
from quorate.native.disk.checkpoint import NOT_BEGUN, Manifest, SearchIdentity, digest, engine_digest, rows_of
from quorate.native.disk.errors import ListsTooShort, ShardLost, Suspended, not_resumable
from quorate.native.disk.from_memory import MemoryLevels
from quorate.native.disk.levels import LevelSearch
from quorate.native.disk.progress import Estimator
from quorate.native.disk.results import DiskResults
from quorate.native.disk.shards import Shards
from quorate.native.disk.storage import Storage
from quorate.native.library import Library, OutOfMemory, SearchEnd, in_thread
from quorate.support.frozen import frozen

_EVERY = 0.25  # seconds between two reports of progress


@frozen
class _Task:
    """The arguments of a `Searcher`."""

    problem: Problem
    options: Options
    program: Program
    library: Library
    watch: native.SearchWatch

    @property
    def seconds(self) -> float:
        return time.monotonic() - self.watch.start

    @property
    def out_of_time(self) -> bool:
        return self.options.timeout is not None and self.seconds >= self.options.timeout

    def answer(self, results: native.SearchResults, end: End) -> Answer:
        return native.answer_of(self.problem, self.program, self.library, results, end)


class DiskSession:
    """`search` is a `Searcher` of the native engine. `resumed` is the checkpoint to continue from."""

    def __init__(self, shards: Shards, storage: Storage, resumed: Manifest | None) -> None:
        self._shards, self._storage, self._resumed = shards, storage, resumed
        self._identity: SearchIdentity | None = None  # with the program that has the shortest lists
        self._interrupted = False

    def search(
        self, problem: Problem, options: Options, program: Program, library: Library, watch: native.SearchWatch
    ) -> Answer | None:
        task = _Task(problem, options, program, library, watch)
        self._identity = self._identity or _identity(task)
        try:
            if self._resumed is None:
                return self._begin(task, Manifest(self._identity, program.room, len(self._shards.members)))
            if (reason := _difference(self._resumed, self._identity, options)) is not None:
                raise not_resumable(self._storage.directory, reason)
            return self._resume(task, self._resumed) if program.room == self._resumed.room else None
        except ListsTooShort:
            self._resumed = None
            return None
        except Suspended as reason:
            return native.nothing(problem, self._shards.stopped or reason.end)

    def _begin(self, task: _Task, empty: Manifest) -> Answer:
        self._shards.load(task.program.text, empty.parts)
        self._shards.start(empty)
        reached = empty if self._storage.cluster is not None else self._in_memory(task, empty)
        return reached if isinstance(reached, Answer) else self._on_disk(task, reached)

    def _resume(self, task: _Task, stored: Manifest) -> Answer:
        self._shards.load(task.program.text, stored.parts)
        level = NOT_BEGUN if stored.depth == task.options.depth else stored.level
        answer = self._on_disk(task, self._shards.restore(replace(stored, level=level, finished=False)))
        note = f"resumed from a checkpoint with {rows_of(stored.files):,} states"
        return replace(answer, notes=(note, *answer.notes))

    def _in_memory(self, task: _Task, empty: Manifest) -> Answer | Manifest:
        """Search until memory is full or a checkpoint is due. Returns the answer, or the state to continue from."""
        settings, interval = native.settings(task.problem, task.options, task.watch.start), self._storage.interval
        try:
            search = task.library.search(replace(settings, seconds=min(settings.seconds or interval, interval)))
        except OutOfMemory:
            return empty
        with closing(search), closing(task.watch):
            levels = MemoryLevels(search, self._shards, empty)
            outcome = search.run(lambda: task.watch.look(search), native.EVERY)
            if outcome is SearchEnd.CAPACITY:
                raise ListsTooShort
            answer = task.answer(search, native.ENDS[outcome])
            if answer.end in (End.COMPLETE, End.FOUND, End.DEPTH):
                return answer
            try:
                state = in_thread(levels.move, lambda: None, _EVERY, self._note_interrupt)
            except Suspended as reason:
                self._shards.tidy(())
                return replace(answer, end=reason.end)
        if self._interrupted or answer.end is End.INTERRUPTED:
            return replace(answer, end=End.INTERRUPTED)
        return replace(answer, end=End.TIME) if task.out_of_time else state

    def _note_interrupt(self) -> None:
        self._interrupted = True

    def _on_disk(self, task: _Task, state: Manifest) -> Answer:
        shards, settings = self._shards, native.settings(task.problem, task.options, task.watch.start)
        search = LevelSearch(shards, state, settings, self._storage.interval)
        estimator = Estimator(shards, state, task.seconds, self._resumed is not None)

        def look() -> None:
            if task.out_of_time:
                shards.stop(End.TIME)
            if task.watch.progress is not None:
                with suppress(ShardLost):  # the search notices it as well
                    task.watch.progress(estimator.progress(search.state, task.seconds))

        end = in_thread(search.run, look, _EVERY, lambda: shards.stop(End.INTERRUPTED))
        answer = task.answer(DiskResults(shards, search.state, task.library), end)
        return replace(answer, notes=(*answer.notes, self._note(estimator.status()[1])))

    def _note(self, stored: int) -> str:
        count = len(set(self._shards.owners))
        where = "" if self._storage.cluster is None else f" on {count} shard{'s' * (count > 1)}"
        size = f"{stored / (1 << 20):,.1f} MiB"
        return f"the states are in `{self._storage.directory}`{where} ({size}); only `--resume` needs them"


def _identity(task: _Task) -> SearchIdentity:
    problem, options = task.problem, task.options
    flags = {
        "--no-symmetry": options.symmetry is False,
        "--no-deadlock": not options.deadlock,
        "--continue": not options.stop_at_first,
    }
    program = f"{sorted(problem.stop_on)} {sorted(problem.enough)} {task.program.text}"
    return SearchIdentity(engine_digest(), tuple(flag for flag in flags if flags[flag]), digest(program.encode()))


def _difference(stored: Manifest, identity: SearchIdentity, options: Options) -> str | None:
    """The reason why a checkpoint does not belong to this search."""
    if stored.identity.engine != identity.engine:
        return "another version of Quorate started it"
    for flag in sorted(set(stored.identity.options) ^ set(identity.options)):
        return f"it was started {'without' if flag in identity.options else 'with'} `{flag}`"
    if stored.identity.program != identity.program:
        return "the spec, the instance or a value of `--set` has changed"
    if options.depth is not None and options.depth < stored.depth:
        return f"it is already deeper than `--depth {options.depth}`"
    return None
