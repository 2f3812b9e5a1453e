"""Moves the complete levels of a search in memory to disk. The level that it was expanding is expanded again."""

from dataclasses import replace
from functools import partial

from quorate.native.disk.checkpoint import Manifest, StateFile
from quorate.native.disk.merging import MAX_RUNS, compact_runs
from quorate.native.disk.shards import OpenShard, Shards
from quorate.native.library import Search


class MemoryLevels:
    """Observes a search that has not started yet. `shards` has one shard, which is in this process."""

    def __init__(self, search: Search, shards: Shards, empty: Manifest) -> None:
        (self._member,) = shards.members
        self._search, self._shards, self._state = search, shards, empty
        self._operations = self._member.shard.operations
        search.observe(self._record_level)

    def move_to_disk(self) -> Manifest:
        """Write the levels and a checkpoint. The search must have ended, and can only be closed afterwards."""
        depths = range(self._state.depth + 1)
        files: tuple[StateFile, ...] = ()
        if depths:
            self._operations.dismantle(self._search, depths[-1])
        for first in depths[::MAX_RUNS]:
            tasks = ((self._member, partial(self._write_level, depth)) for depth in depths[first : first + MAX_RUNS])
            files = compact_runs(self._shards, (*files, *self._shards.run(tasks)))
            self._shards.delete_unneeded(files)
        state = replace(self._state, files=files)
        self._shards.commit(state)
        return state

    def _record_level(self) -> None:
        counts, (_, discovered, _) = self._search.counts(), self._search.action_counts()
        totals = self._operations.totals(self._search, counts.expanded)
        self._state = replace(self._state, depth=counts.depth, discovered=tuple(discovered), totals=totals)

    def _write_level(self, depth: int, member: OpenShard) -> StateFile:
        file = self._operations.write_level(self._search, depth)
        member.register_files([file])
        return file
