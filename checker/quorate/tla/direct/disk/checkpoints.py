"""Checkpoints of a search in memory. They are those of a search on disk, so that this can continue it.

Only complete levels are copied, and each only once. A copy does not know its parent, whose hash is another one on disk.
If the search merges orbits, each copy is canonical, also in the levels before it began to do so.
"""

import ctypes
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from functools import partial
from random import Random
from typing import NamedTuple

from quorate.native.disk.checkpoint import FindingRecord, Manifest, OpenLevel, StateFile, StepTotals, total_rows
from quorate.native.disk.errors import ListsTooShort, SearchSuspended
from quorate.native.disk.merging import compact_runs, compact_spills, merge_files
from quorate.native.disk.shards import OpenShard, Shards
from quorate.native.library import OutOfMemory, Search, Settings, Stop
from quorate.search.answer import End
from quorate.support.budget import Stopped, Stopwatch
from quorate.tla.direct.evaluator.interface import NoValue, Runtime

MIN_CAPACITY, MAX_CAPACITY = 64, 1 << 15
MAX_LEVELS = 2_000
"""A checkpoint adds at most so many, since each needs a file. If it falls behind, the search continues on disk."""

_WALKS, _LONGEST_WALK, _MAX_STEPS, _MEMORY_OF_WALKS = 30, 100, 10_000, 1 << 20
_SECONDS_OF_WALKS = 1.0
_MIN_BATCH, _MAX_BATCH = 1 << 18, 1 << 25  # bytes of states that a thread copies at once
_BATCHES = 128  # times the batches of all threads make the memory. Each batch also needs a table
_SHORT_LEVELS = 0.01  # seconds. To note the counts after each would slow a deep search down
_NO_ROOM = 6  # as in types.h


class CheckpointFiles(NamedTuple):
    """The place for checkpoints.

    `begin` replaces the stored search by an empty one with so many bytes for a state. `remarks` returns the flags of
    nodes for `StepTotals`, and `group` the symmetry that the search has now.
    """

    shards: Shards
    begin: Callable[[int], Manifest]
    remarks: Callable[[], tuple[int, ...]]
    group: Callable[[], tuple[tuple[int, ...], ...]]


class _LevelSnapshot(NamedTuple):
    """The counts of a search before it expands the level at `depth`, and its findings so far."""

    depth: int
    states: int
    totals: StepTotals
    discovered: tuple[int, ...]
    found: tuple[int, ...]


class Checkpoints:
    """Writes the complete levels of a search in memory to disk.

    `saved` is the last checkpoint. One is due after each `interval`, and waits for the end of the level. `memory` has
    the bytes that the search may use.
    """

    def __init__(
        self, files: CheckpointFiles, runtime: Runtime, stops: Sequence[Stop], interval: float, memory: int
    ) -> None:
        self._files, self._runtime, self._stops, self._interval = files, runtime, stops, interval
        threads = sum(each.settings.threads for each in files.shards.members)
        self._batch_bytes = min(_MAX_BATCH, max(_MIN_BATCH, memory // (_BATCHES * threads)))
        self._level_starts = [0]  # the number of the first state of each level
        self._snapshot: _LevelSnapshot | None = None
        self._failure: Exception | None = None
        self._clock = Stopwatch()
        self._snapshot_time = -_SHORT_LEVELS
        self._commit_time = 0.0
        self.saved: Manifest | None = None

    def observe(self, search: Search) -> None:
        """Attach to a search that has not started yet."""
        self._search = search
        search.observe(self._on_level_start)

    def raise_if_failed(self) -> None:
        """Raise the reason for which a checkpoint has stopped the search, if there is one."""
        if self._failure is not None:
            raise self._failure

    def mark_finished(self) -> None:
        """Records that the search has its verdict. The levels after the last checkpoint are not written."""
        if self.saved is not None:
            self._files.shards.commit(replace(self.saved, finished=True))

    def save(self) -> None:
        """Writes the complete levels, in a thread with a large stack.

        Raises DiskError, ShardLost and SearchSuspended.
        """
        if self.saved and self.saved.identity.group != self._files.group():
            self.saved = None  # it has whole orbits
        levels, state = self._snapshot, self.saved
        if levels is None or (state is not None and state.depth == levels.depth):
            return
        state = state or self._files.begin(self._estimate_capacity())
        while True:
            try:
                state = self._append_levels(state, levels)
                break
            except ListsTooShort:
                self.saved = None
                state = self._files.begin(2 * state.room)
        self._files.shards.commit(state)
        self.saved, self._commit_time = state, self._clock.seconds

    def _on_level_start(self) -> None:
        """Record the counts before a level, and save a checkpoint if one is due. Stop the search if that fails."""
        counts, now = self._search.counts(), self._clock.seconds
        levels_left = MAX_LEVELS - counts.depth + (self.saved.depth if self.saved else 0)
        is_due = now - self._commit_time >= self._interval
        if levels_left >= 0:
            self._level_starts.append(self._runtime.evaluator.count_stored(self._search))
        if levels_left == 0 or (levels_left > 0 and (is_due or now - self._snapshot_time >= _SHORT_LEVELS)):
            taken, discovered, bounds = map(tuple, self._search.action_counts())
            findings = tuple(
                finding for finding in self._search.found_numbers() if self._stops[finding] is not Stop.IGNORED
            )
            self._snapshot = _LevelSnapshot(
                counts.depth, counts.states, StepTotals(counts.expanded, taken, bounds), discovered, findings
            )
            self._snapshot_time = now
        if is_due:
            try:
                self.save()
            except Exception as error:  # C has called this function
                self._failure = error
            if self._failure is None and levels_left < 0:
                self._failure = SearchSuspended(End.MEMORY)
            if self._failure is not None:
                self._search.stop()

    # --- copies -------------------------------------------------------------------------------------

    def _append_levels(self, state: Manifest, levels: _LevelSnapshot) -> Manifest:
        """Write the levels that a checkpoint lacks, and return its new manifest."""
        shards, files = self._files.shards, state.files
        for depth in range(state.depth + 1, levels.depth + 1):
            files = compact_runs(shards, files + self._write_level(depth, state.room))
            shards.delete_unneeded(files)
        sightings = tuple(self._finding_record(each, state.room) for each in levels.found)
        state = replace(state, depth=levels.depth, files=files, discovered=levels.discovered)
        rows, frontier = total_rows(files), total_rows(state.files_at(levels.depth))
        totals = replace(levels.totals, expanded=rows - frontier, sightings=sightings, remarks=self._files.remarks())
        frontier_twins = levels.states - levels.totals.expanded - frontier
        return replace(state, totals=totals, twins=levels.states - rows, frontier_twins=frontier_twins)

    def _write_level(self, depth: int, capacity: int) -> tuple[StateFile, ...]:
        shards, numbers = self._files.shards, range(self._level_starts[depth], self._level_starts[depth + 1])
        size = self._batch_bytes // (capacity * (1 + self._runtime.has_view))
        batches = enumerate(numbers[first : first + size] for first in range(0, len(numbers), size))
        tasks = (
            (shards.members[i % len(shards.members)], partial(self._write_batch, batch, depth, capacity))
            for i, batch in batches
        )
        spills = sum(shards.run(tasks), OpenLevel()).spills
        while (fewer := compact_spills(shards, spills)) is not None:
            spills = fewer
        return spills if len(numbers) <= size else merge_files(shards, spills)[0]

    def _write_batch(self, numbers: range, depth: int, capacity: int, member: OpenShard) -> OpenLevel:
        flat = self._flatten_states(self._search.states(numbers), len(numbers), capacity)
        return self._files.shards.deliver_spills(member, member.shard.adopt(flat, depth))

    def _finding_record(self, finding: int, capacity: int) -> FindingRecord:
        """Return a finding with its states in flat form.

        A state that a constraint cuts has no view. That can be an initial one, or the one after a step.
        """

        def words(packed: bytes, leader: bytes | None) -> tuple[int, ...]:
            return tuple(memoryview(self._flatten_states(packed, 1, capacity, leader)).cast("Q"))

        position, (action, state, after) = self._search.finding(finding), self._search.witness(finding)
        assert position is not None
        depth, is_step = position
        last = words(after, state) if is_step else ()
        return FindingRecord(finding, depth, is_step, words(state, None if depth else state), action, last)

    def _flatten_states(self, states: bytes, count: int, capacity: int, leader: bytes | None = None) -> bytes:
        flat = ctypes.create_string_buffer(count * capacity * (1 + self._runtime.has_view))
        if failure := self._runtime.c_library.module_flatten_states(states, count, flat, capacity, leader):
            raise ListsTooShort if failure == _NO_ROOM else SearchSuspended(End.MEMORY)
        return flat.raw

    # --- capacity-----------------------------------------------------------------------------------

    def _estimate_capacity(self) -> int:
        """Return a number of bytes for a flat state that exceeds what some random walks need.

        With too few, a search on disk would start again.
        """
        largest = MIN_CAPACITY // 2
        buffer = ctypes.create_string_buffer(2 * MAX_CAPACITY)
        settings = Settings(1, self._stops, memory=_MEMORY_OF_WALKS)
        with (
            self._time_limit(_SECONDS_OF_WALKS),
            suppress(NoValue, Stopped, OutOfMemory),
            closing(self._runtime.library.search(settings)) as walker,
        ):
            for state in self._random_walk_states(walker):  # the search meets an error itself, if it gets there
                largest = max(largest, self._runtime.write_flat(state, buffer) or MAX_CAPACITY)
        return min(MAX_CAPACITY, 1 << (largest * 5 // 4).bit_length())

    @contextmanager
    def _time_limit(self, seconds: float) -> Iterator[None]:
        """Make the evaluations in a `with` block fail after some time.

        A walk may repeat the very step that a limit has cut.
        """
        timer = threading.Timer(seconds, self._runtime.set_stopped, [True])
        timer.daemon = True  # an interrupt can come before the `try`
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            timer.join()
            self._runtime.set_stopped(False)

    def _random_walk_states(self, walker: Search) -> Iterator[bytes]:
        rng = Random(0)
        starts = [each.packed for each in self._search.samples()] or [self._search.state(0)]
        for state in rng.choices(starts, k=_WALKS):
            for _ in range(_LONGEST_WALK):
                yield state
                if not (successors := walker.successors(state, _MAX_STEPS)):
                    break
                state = rng.choice(sorted(successors))
