"""The counts and the traces of a search on disk. Traces are rebuilt backwards, and are the same as those of trace.h."""

from collections.abc import Sequence
from functools import partial

from quorate.native.disk.checkpoint import FindingRecord, Manifest, StateFile, add_counts
from quorate.native.disk.local.operations import StoredState, pack_words
from quorate.native.disk.shards import OpenShard, Shards
from quorate.native.library import SAMPLES, Counts, LevelSample, Library


class DiskResults:
    """`SearchResults` of the native engine. They have the steps and findings of an open level, but not its states."""

    def __init__(self, shards: Shards, state: Manifest, library: Library, state_bytes: int) -> None:
        self._shards, self._state, self._shape, self._state_bytes = shards, state, library.shape, state_bytes
        self._totals = state.totals + state.level.totals
        self._sightings = {each.finding: each for each in self._totals.sightings}

    def counts(self) -> Counts:
        depth = max((file.depths[-1] for file in self._state.files), default=0)
        # A level counts as the frontier until the next one is complete.
        expanded = self._state.totals.expanded + self._state.twins - self._state.frontier_twins
        return Counts(self._state.states, sum(self._totals.taken), expanded, depth, 0.0, 0)

    def action_counts(self) -> tuple[list[int], list[int], list[int]]:
        actions, bounds = [0] * self._shape.actions, [0] * self._shape.bounds
        taken, discovered = add_counts(actions, self._totals.taken), add_counts(actions, self._state.discovered)
        return list(taken), list(discovered), list(add_counts(bounds, self._totals.bounds))

    def finding(self, number: int) -> tuple[int, bool] | None:
        sighting = self._sightings.get(number)
        return None if sighting is None else (sighting.depth, sighting.is_step)

    def run_to(self, number: int, capacity: int) -> list[bytes]:
        sighting = self._sightings[number]
        run = [self._state_of_finding(sighting)]
        while run[-1].depth > 0:
            run.append(self._parent(run[-1]))
        states = [*(each.words for each in reversed(run)), sighting.after][:capacity]
        return [pack_words(words)[: self._state_bytes] for words in states if words]

    def samples(self) -> list[LevelSample]:
        def of_file(file: StateFile, owner: OpenShard) -> list[LevelSample]:
            return owner.shard.samples(file, self._state.depth)

        tasks = ((self._shards.owners[file.part], partial(of_file, file)) for file in self._state.files)
        found = self._shards.run(tasks, "sampling the states on disk")
        descending = sorted((each for some in found for each in some), key=lambda each: -each.hash)
        return [*{each.depth % SAMPLES: each for each in descending}.values()]

    def find_missing(self, states: Sequence[bytes]) -> set[bytes]:
        """Each shard gets one call, because a call to another machine takes much longer than a lookup."""

        def find_stored(owner: OpenShard) -> set[bytes]:
            files = [file for file in self._state.files if self._shards.owners[file.part] is owner]
            return owner.shard.find_stored(files, states)

        tasks = ((member, find_stored) for member in self._shards.members)
        return set(states).difference(*self._shards.run(tasks, "looking up the sampled states on disk"))

    def _state_of_finding(self, sighting: FindingRecord) -> StoredState:
        if sighting.depth == 0:  # a constraint or a view can leave it out
            return StoredState(sighting.state, 0, 0)
        files = self._state.files_at(sighting.depth)
        links = (self._shards.owners[file.part].shard.link(file, sighting.state) for file in files)
        return StoredState(sighting.state, min(filter(None, links)), sighting.depth)

    def _parent(self, state: StoredState) -> StoredState:
        def parents(file: StateFile, owner: OpenShard) -> list[StoredState]:
            return owner.shard.parents(file, state)

        files = self._state.files_at(state.depth - 1)
        tasks = ((self._shards.owners[file.part], partial(parents, file)) for file in files)
        found = self._shards.run(tasks, "reading the run from disk")
        return min(parent for some in found for parent in some)
