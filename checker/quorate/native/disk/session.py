"""One search on open shards: begins or resumes it, in memory for as long as possible, and returns its answer."""

from contextlib import closing
from dataclasses import replace
from functools import partial

from quorate.native import engine as native
from quorate.native import monitoring
from quorate.native.compiler.program import Program
from quorate.native.disk import resuming
from quorate.native.disk.checkpoint import NOT_BEGUN, Manifest, SearchIdentity, total_rows
from quorate.native.disk.errors import ListsTooShort, SearchSuspended, resume_error
from quorate.native.disk.from_memory import MemoryLevels
from quorate.native.disk.levels import LevelSearch
from quorate.native.disk.monitoring import POLL_SECONDS, DiskMonitor
from quorate.native.disk.results import DiskResults
from quorate.native.disk.shards import Shards
from quorate.native.disk.storage import Storage
from quorate.native.library import Library, OutOfMemory, SearchEnd, Settings, run_in_thread
from quorate.native.models import GeneratedModel
from quorate.search.answer import Answer, End
from quorate.search.engine import empty_answer
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.support.budget import Cause
from quorate.support.frozen import frozen
from quorate.verdict.notes import gap_note

_ASSUMED = gap_note(
    "the verdict assumes that the spec and the instance have not changed since another version of Quorate started the "
    "search; its first levels and a sample of the others were computed again, and are the same"
)
_CONFIRMED = "another version of Quorate wrote the checkpoint; all its states were computed again, and are the same"
_CHECKED = "an earlier version of Quorate, which could miss some findings, wrote the checkpoint; it has missed none"
_CORRECTED = (
    "an earlier version of Quorate wrote the checkpoint, and may have missed a finding or a state; the search "
    "started again, to find the shortest run"
)


@frozen
class _Task:
    """The arguments of a `Searcher`."""

    problem: Problem
    options: Options
    program: Program
    library: Library
    watch: monitoring.SearchMonitor

    @property
    def settings(self) -> Settings:
        return native.settings(self.problem, self.options)

    def monitor_for(self, search: LevelSearch, *, is_resumed: bool) -> DiskMonitor:
        return DiskMonitor(search, self.options.budget, self.watch.progress, self.watch.clock, is_resumed=is_resumed)

    def build_answer(self, results: monitoring.SearchResults, end: End) -> Answer:
        model = GeneratedModel(self.program, self.problem.interpreter.instance)
        return native.build_answer(self.problem, model, self.library, results, end)


class DiskSession:
    """`search` is a `Searcher` of the native engine. `resumed` is the checkpoint to continue from."""

    def __init__(self, shards: Shards, storage: Storage, resumed: Manifest | None) -> None:
        self._shards, self._storage, self._resumed = shards, storage, resumed
        self._stopped: Cause | None = None

    def search(
        self, problem: Problem, options: Options, program: Program, library: Library, watch: monitoring.SearchMonitor
    ) -> Answer | None:
        task = _Task(problem, options, program, library, watch)
        identity = resuming.search_identity(problem, options, program)
        try:
            if self._resumed is None:
                return self._begin(task, Manifest(identity, program.capacity, len(self._shards.members)))
            if program.capacity >= self._resumed.room and resuming.misses_old_connections(
                self._resumed.identity, identity, problem
            ):
                return self._begin_again(task, identity)
            if refusal := resuming.refusal_reason(self._resumed, identity, program, options.depth):
                raise resume_error(self._storage.directory, *refusal)
            return self._resume(task, self._resumed, identity) if program.capacity == self._resumed.room else None
        except ListsTooShort:
            self._resumed = None
            return None
        except SearchSuspended as reason:
            return empty_answer(problem, self._shards.stopped or reason.end)

    def _begin(self, task: _Task, empty: Manifest) -> Answer:
        self._shards.load(task.program.text, empty.parts)
        self._shards.start(empty)
        reached = empty if self._storage.cluster is not None else self._search_in_memory(task, empty)
        return reached if isinstance(reached, Answer) else self._search_on_disk(task, reached)

    def _begin_again(self, task: _Task, identity: SearchIdentity) -> Answer:
        self._resumed = None
        answer = self._begin(task, Manifest(identity, task.program.capacity, len(self._shards.members)))
        return replace(answer, notes=(_CORRECTED, *answer.notes))

    def _resume(self, task: _Task, stored: Manifest, identity: SearchIdentity) -> Answer:
        self._shards.load(task.program.text, stored.parts)
        state, was = self._shards.restore(stored), stored.identity
        notes = [f"resumed from a checkpoint with {total_rows(stored.files):,} states"]
        identified = resuming.has_same_program(was, identity)
        identity = replace(identity, assumed=was.assumed or not identified)
        corrected = resuming.needs_recheck(was, identity, task.problem)
        if was.engine != identity.engine or not identified or corrected:
            again = resuming.Recomputation(self._shards, state, task.problem, task.settings, corrected)
            outdated = corrected or (was.meaning < identity.meaning and not identified)
            if not self._verify_checkpoint(task, again, stored, identity, outdated):
                return self._begin_again(task, replace(identity, assumed=False))
            if again.is_complete:
                state, identity = again.search.state, replace(identity, assumed=False)
                notes.append(_CONFIRMED)
            elif outdated:
                state = replace(state, level=NOT_BEGUN)
                notes.append(_CHECKED)
        level = NOT_BEGUN if state.depth == task.options.depth else state.level
        state = replace(state, identity=identity, level=level, finished=False)
        self._shards.commit(state)
        answer = self._search_on_disk(task, state)
        return replace(answer, notes=(*notes, *[_ASSUMED] * identity.assumed, *answer.notes))

    def _verify_checkpoint(
        self, task: _Task, again: resuming.Recomputation, stored: Manifest, now: SearchIdentity, outdated: bool
    ) -> bool:
        """Compare a checkpoint of another version with this program. All states are checked if it is `outdated`.

        Returns False if it belongs to this search, but its findings are not right. Raises DiskError if it does not.
        """
        was = stored.identity
        identified, corrected = resuming.has_same_program(was, now), resuming.needs_recheck(was, now, task.problem)
        states = resuming.STATES_IF_IDENTIFIED if identified else resuming.STATES_IF_NOT
        watch = task.monitor_for(again.search, is_resumed=False)
        try:
            agrees = watch.run_monitored(partial(again.agrees_with_checkpoint, states))
            agrees = agrees and (again.is_complete or not resuming.may_be_edited(was, now))
            if agrees and (not outdated or watch.run_monitored(again.has_all_findings)):
                return True
        except SearchSuspended:
            self._shards.delete_unneeded(())
            raise
        self._shards.delete_unneeded(())
        if corrected and (agrees or (was.source == now.source and not identified)):
            return False
        if identified:
            reason = f"Quorate {was.version} computed other states for this spec"
            raise resume_error(self._storage.directory, reason, "use the Quorate that started it")
        raise resume_error(self._storage.directory, resuming.CHANGED)

    def _search_in_memory(self, task: _Task, empty: Manifest) -> Answer | Manifest:
        """Search until memory is full or a checkpoint is due. Returns the answer, or the state to continue from."""
        settings, interval = task.settings, self._storage.interval
        try:
            search = task.library.search(replace(settings, seconds=min(settings.seconds or interval, interval)))
        except OutOfMemory:
            return empty
        with closing(search), closing(task.watch):
            levels = MemoryLevels(search, self._shards, empty)
            outcome = search.run(lambda: task.watch.poll(search), monitoring.POLL_SECONDS)
            if outcome is SearchEnd.CAPACITY:
                raise ListsTooShort
            answer = task.build_answer(search, outcome.end)
            if answer.end in (End.COMPLETE, End.FOUND, End.DEPTH):
                return answer
            try:
                state = run_in_thread(levels.move_to_disk, lambda: None, POLL_SECONDS, self._note_stop)
            except SearchSuspended as reason:
                self._shards.delete_unneeded(())
                return replace(answer, end=reason.end)
        if why := self._stopped or search.stopped:
            return replace(answer, end=End(why))
        return replace(answer, end=End.TIME) if task.options.budget.is_late else state

    def _note_stop(self, why: Cause) -> None:
        self._stopped = why

    def _search_on_disk(self, task: _Task, state: Manifest) -> Answer:
        search = LevelSearch(self._shards, state, task.settings, self._storage.interval)
        watch = task.monitor_for(search, is_resumed=self._resumed is not None)
        end = watch.run_monitored(search.run)
        results = DiskResults(self._shards, search.state, task.library, task.library.shape.state_bytes)
        answer = task.build_answer(results, end)
        return replace(answer, notes=(*answer.notes, watch.location_note(self._storage)))
