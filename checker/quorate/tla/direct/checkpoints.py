"""Checkpoints of a search in memory. They are those of a search on disk, so that this can continue it.

Only complete levels are copied, and each only once. A copy does not know its parent, whose hash is another one on disk.
"""

from __future__ import annotations

import ctypes
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from functools import partial
from random import Random
from typing import NamedTuple

from quorate.native.disk.checkpoint import FindingRecord, Manifest, OpenLevel, StateFile, StepTotals
from quorate.native.disk.errors import ListsTooShort, SearchSuspended
from quorate.native.disk.merging import compact_runs, compact_spills, merge_files
from quorate.native.disk.shards import OpenShard, Shards
from quorate.native.library import OutOfMemory, Search, Settings, Stop
from quorate.search.answer import End
from quorate.support.budget import Stopped, Stopwatch
from quorate.tla.direct.runtime import NoValue, Runtime

LEAST_ROOM, MOST_ROOM = 64, 1 << 15
MOST_LEVELS = 2_000
"""A checkpoint adds at most so many, since each needs a file. If it falls behind, the search continues on disk."""

_WALKS, _LONGEST_WALK, _MOST_STEPS, _MEMORY_OF_WALKS = 30, 100, 10_000, 1 << 20
_SECONDS_OF_WALKS = 1.0
_LEAST_BATCH, _MOST_BATCH = 1 << 18, 1 << 25  # bytes of states that a thread copies at once
_BATCHES = 128  # times the batches of all threads make the memory. Each batch also needs a table
_SHORT_LEVELS = 0.01  # seconds. To note the counts after each would slow a deep search down
_NO_ROOM = 6  # as in machine.h


class Files(NamedTuple):
    """`begin` replaces the stored search by an empty one with so much room. `remarks` gives those for `StepTotals`."""

    shards: Shards
    begin: Callable[[int], Manifest]
    remarks: Callable[[], tuple[int, ...]]


class _Levels(NamedTuple):
    """The counts of a search before it expands the level at `depth`, and its findings so far."""

    depth: int
    totals: StepTotals
    discovered: tuple[int, ...]
    found: tuple[int, ...]


class Checkpoints:
    """`saved` is the last checkpoint. One is due after each `interval`, and waits for the end of the level.

    `memory` has the bytes that the search may use.
    """

    def __init__(self, files: Files, runtime: Runtime, stops: Sequence[Stop], interval: float, memory: int) -> None:
        self._files, self._runtime, self._stops, self._interval = files, runtime, stops, interval
        threads = sum(each.settings.threads for each in files.shards.members)
        self._batch_bytes = min(_MOST_BATCH, max(_LEAST_BATCH, memory // (_BATCHES * threads)))
        self._starts = [0]  # the number of the first state of each level
        self._levels: _Levels | None = None
        self._failure: Exception | None = None
        self._clock, self._noted, self._committed = Stopwatch(), -_SHORT_LEVELS, 0.0
        self.saved: Manifest | None = None

    def observe(self, search: Search) -> None:
        """Follows a search that has not started yet."""
        self._search = search
        search.observe(self._before_level)

    def check(self) -> None:
        """Raises the reason for which a checkpoint has stopped the search, if there is one."""
        if self._failure is not None:
            raise self._failure

    def finish(self) -> None:
        """Records that the search has its verdict. The levels after the last checkpoint are not written."""
        if self.saved is not None:
            self._files.shards.commit(replace(self.saved, finished=True))

    def save(self) -> None:
        """Writes the complete levels, in a thread with a large stack. Raises DiskError, ShardLost and Suspended."""
        levels, state = self._levels, self.saved
        if levels is None or (state is not None and state.depth == levels.depth):
            return
        state = state or self._files.begin(self._likely_room())
        while True:
            try:
                state = self._extended(state, levels)
                break
            except ListsTooShort:
                self.saved = None
                state = self._files.begin(2 * state.room)
        self._files.shards.commit(state)
        self.saved, self._committed = state, self._clock.seconds

    def _before_level(self) -> None:
        counts, now = self._search.counts(), self._clock.seconds
        levels_left = MOST_LEVELS - counts.depth + (self.saved.depth if self.saved else 0)
        is_due = now - self._committed >= self._interval
        if levels_left >= 0:
            self._starts.append(counts.states)
        if levels_left == 0 or (levels_left > 0 and (is_due or now - self._noted >= _SHORT_LEVELS)):
            taken, discovered, bounds = map(tuple, self._search.action_counts())
            found = tuple(each for each in self._search.found_numbers() if self._stops[each] is not Stop.IGNORED)
            self._levels = _Levels(counts.depth, StepTotals(counts.expanded, taken, bounds), discovered, found)
            self._noted = now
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

    def _extended(self, state: Manifest, levels: _Levels) -> Manifest:
        shards, files = self._files.shards, state.files
        for depth in range(state.depth + 1, levels.depth + 1):
            files = compact_runs(shards, files + self._copied(depth, state.room))
            shards.delete_unneeded(files)
        sightings = tuple(self._sighting(each, state.room) for each in levels.found)
        totals = replace(levels.totals, sightings=sightings, remarks=self._files.remarks())
        return replace(state, depth=levels.depth, files=files, discovered=levels.discovered, totals=totals)

    def _copied(self, depth: int, room: int) -> tuple[StateFile, ...]:
        shards, numbers = self._files.shards, range(self._starts[depth], self._starts[depth + 1])
        size = self._batch_bytes // (room * (1 + self._runtime.has_view))
        batches = enumerate(numbers[first : first + size] for first in range(0, len(numbers), size))
        tasks = ((shards.members[i % len(shards.members)], partial(self._copy, x, depth, room)) for i, x in batches)
        spills = sum(shards.run(tasks), OpenLevel()).spills
        while (fewer := compact_spills(shards, spills)) is not None:
            spills = fewer
        return spills if len(numbers) <= size else merge_files(shards, spills)[0]

    def _copy(self, numbers: range, depth: int, room: int, member: OpenShard) -> OpenLevel:
        flat = self._flattened(self._search.states(numbers), len(numbers), room, with_views=True)
        return self._files.shards.deliver_spills(member, member.shard.adopt(flat, depth))

    def _sighting(self, finding: int, room: int) -> FindingRecord:
        """A state that a constraint cuts has no view. That can be an initial one, or the one after a step."""

        def words(packed: bytes, *, with_views: bool) -> tuple[int, ...]:
            return tuple(memoryview(self._flattened(packed, 1, room, with_views=with_views)).cast("Q"))

        found, (action, state, after) = self._search.finding(finding), self._search.witness(finding)
        assert found is not None
        depth, is_step = found
        last = words(after, with_views=False) if is_step else ()
        return FindingRecord(finding, depth, is_step, words(state, with_views=depth > 0), action, last)

    def _flattened(self, states: bytes, count: int, room: int, *, with_views: bool) -> bytes:
        flat = ctypes.create_string_buffer(count * room * (1 + self._runtime.has_view))
        if failure := self._runtime.functions.module_flatten_states(
            states, count, flat, room, ctypes.c_bool(with_views)
        ):
            raise ListsTooShort if failure == _NO_ROOM else SearchSuspended(End.MEMORY)
        return flat.raw

    # --- room ---------------------------------------------------------------------------------------

    def _likely_room(self) -> int:
        """More than the states on some random walks need. With too little room, a search on disk would start again."""
        most, buffer = LEAST_ROOM // 2, ctypes.create_string_buffer(2 * MOST_ROOM)
        settings = Settings(1, self._stops, memory=_MEMORY_OF_WALKS)
        with (
            self._stopping_after(_SECONDS_OF_WALKS),
            suppress(NoValue, Stopped, OutOfMemory),
            closing(self._runtime.library.search(settings)) as walker,
        ):
            for each in self._walks(walker):  # the search meets an error itself, if it gets there
                most = max(most, self._runtime.write_flat(each, buffer) or MOST_ROOM)
        return min(MOST_ROOM, 1 << (most * 5 // 4).bit_length())

    @contextmanager
    def _stopping_after(self, seconds: float) -> Iterator[None]:
        """A block whose evaluations fail after some time. A walk may repeat the very step that a limit has cut."""
        timer = threading.Timer(seconds, self._runtime.set_stopped, [True])
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            timer.join()
            self._runtime.set_stopped(False)

    def _walks(self, walker: Search) -> Iterator[bytes]:
        chance, starts = Random(0), [each.packed for each in self._search.samples()] or [self._search.state(0)]
        for state in chance.choices(starts, k=_WALKS):
            for _ in range(_LONGEST_WALK):
                yield state
                if not (successors := walker.successors(state, _MOST_STEPS)):
                    break
                state = chance.choice(sorted(successors))
