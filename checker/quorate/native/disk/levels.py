"""Breadth-first search with delayed duplicate detection.

Tasks expand ranges of the frontier, and write the successors as sorted *spills*. At the end of a level, the spills are
merged, and the states of earlier levels are removed. The rest is the next frontier. The result consists of sets, sums
and minima, so it does not depend on threads, shards, memory or checkpoints.
"""

import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import pairwise

from quorate.native.disk.checkpoint import NOT_BEGUN, Manifest, OpenLevel, RowRange, add_counts
from quorate.native.disk.errors import SearchSuspended
from quorate.native.disk.merging import compact_runs, compact_spills, merge_files, task_count
from quorate.native.disk.shards import OpenShard, Shards
from quorate.native.library import Settings, Stop
from quorate.search.answer import End

SHORT_LEVELS = 1.0
"""Levels share a checkpoint until they have taken this many seconds together."""

_FOREVER = 1e9  # seconds


class LevelSearch:
    """`state` is always consistent, and other threads can read it.

    `interval`: the seconds between checkpoints, or None for a search that writes none.
    """

    def __init__(self, shards: Shards, state: Manifest, settings: Settings, interval: float | None) -> None:
        self.shards, self.state, self._settings = shards, state, settings
        self._writes_checkpoints, self._interval = interval is not None, _FOREVER if interval is None else interval
        self._committed = time.monotonic()

    def run(self) -> End:
        """Search until the end or until the shards are stopped, and write a checkpoint."""
        try:
            while (end := self._end_reason() or self.shards.stopped) is None:
                self._advance()
        except SearchSuspended as reason:
            end = self.shards.stopped or reason.end
        with suppress(SearchSuspended):  # the disk is full, and the checkpoint before remains valid
            self.shards.commit(replace(self.state, finished=self._end_reason() is not None))
        return end

    def search_until(self, goal: Callable[[Manifest], bool]) -> bool:
        """Search until a state satisfies `goal`. False if the search ends before. Raises SearchSuspended."""
        while not goal(self.state):
            if self.shards.stopped is not None:
                raise SearchSuspended(self.shards.stopped)
            if self._end_reason() is not None:
                return False
            self._advance()
        return True

    def successors(self, rows: RowRange, found: Collection[int], member: OpenShard) -> OpenLevel:
        """A task that expands any stored states, and looks for all findings but those `found`."""
        return self._expand_range(rows, found, time.monotonic() + _FOREVER, True, member)

    def _end_reason(self) -> End | None:
        """The same decision as `advance` in runtime.c."""
        state, stop_on = self.state, self._settings.stop_on
        if state.depth >= 0 and not state.files_at(state.depth):
            return End.COMPLETE
        found = [stop_on[each.finding] for each in state.totals.sightings]
        if Stop.ALONE in found or 0 < found.count(Stop.TOGETHER) == stop_on.count(Stop.TOGETHER):
            return End.FOUND
        return End.DEPTH if state.depth == self._settings.depth else None

    def _advance(self) -> None:
        """Do the next piece of work, and write a checkpoint if it is due."""
        level, interval = self.state.level, self._interval
        if level == NOT_BEGUN:
            self.state = replace(self.state, level=self._open_level())
            return
        if level.waiting:
            self.state = replace(self.state, level=self._expand_level(level))
        elif (spills := compact_spills(self.shards, level.spills)) is not None:
            self.state = replace(self.state, level=replace(level, spills=spills))
        else:
            self.state, interval = self._close_level(self.state), min(interval, SHORT_LEVELS)
        if self._writes_checkpoints and time.monotonic() - self._committed >= interval:
            self.shards.commit(self.state)
            self._committed = time.monotonic()
        elif not level.waiting:
            self.shards.delete_unneeded(self.state.all_files)

    def _open_level(self) -> OpenLevel:
        if self.state.depth < 0:
            first = self.shards.members[0]
            return self.shards.deliver_spills(first, first.shard.write_initial_states())
        return OpenLevel(tuple(RowRange(file, 0, file.rows) for file in self.state.files_at(self.state.depth)))

    def _expand_level(self, level: OpenLevel) -> OpenLevel:
        """Expand waiting states until the next checkpoint is due."""
        deadline, found = self._committed + self._interval, [each.finding for each in self.state.totals.sightings]
        tasks = [
            (member, partial(self._expand_range, rows, found, deadline, number == 0))
            for member in self.shards.members
            for number, rows in enumerate(self._ranges(member, level.waiting))
        ]
        return sum(self.shards.run(tasks), replace(level, waiting=()))

    def _ranges(self, member: OpenShard, waiting: Sequence[RowRange]) -> Iterator[RowRange]:
        """The waiting states of a shard, in ranges of similar size."""
        own = [rows for rows in waiting if self.shards.owners[rows.file.part] is member]
        total = sum(rows.end - rows.start for rows in own)
        for rows in own:
            size = rows.end - rows.start
            count = max(1, round(task_count(member, total) * size / total))
            for start, end in pairwise(rows.start + size * i // count for i in range(count + 1)):
                yield RowRange(rows.file, start, end)

    def _expand_range(
        self, rows: RowRange, found: Collection[int], deadline: float, at_least_once: bool, member: OpenShard
    ) -> OpenLevel:
        """Expand a range, one table after the other. If the search must end, the complete tables are kept."""
        done = OpenLevel((rows,))
        try:
            while done.waiting and not self.shards.stopped and (at_least_once or time.monotonic() < deadline):
                more = member.shard.expand(done.waiting[0], found, deadline - time.monotonic())
                done, at_least_once = replace(done, waiting=()) + self.shards.deliver_spills(member, more), False
        except SearchSuspended as reason:
            self.shards.stop(reason.end)
        return done

    def _close_level(self, state: Manifest) -> Manifest:
        frontier, counts = merge_files(self.shards, state.level.spills, state.files)
        *discovered, twins = counts or (0,)
        return replace(
            state,
            depth=state.depth + 1,
            files=compact_runs(self.shards, state.files + frontier),
            discovered=add_counts(state.discovered, discovered),
            totals=state.totals + state.level.totals,
            level=NOT_BEGUN,
            twins=state.twins + twins,
            frontier_twins=twins,
        )
