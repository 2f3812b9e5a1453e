"""All shards of a search: runs their tasks in parallel, places files on them, and writes checkpoints.

Each part has an *owner*, which has all of its files. Before a checkpoint, the next shard gets a copy of the complete
levels. All shards store the checkpoint. So the search can continue without any one of them.
"""

from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import replace
from functools import partial

from quorate.native.build import use_large_stacks
from quorate.native.disk.checkpoint import NOT_BEGUN, Manifest, OpenLevel, StateFile, total_rows
from quorate.native.disk.errors import DamagedFile, SearchSuspended, ShardLost, damage_error
from quorate.native.disk.local.directory import file_names
from quorate.native.disk.local.evaluated import EvaluatedModel
from quorate.native.disk.local.shard import Shard, ShardSettings
from quorate.search.answer import End
from quorate.support.waiting import REPORT_SECONDS, on_wait

CHUNK = 4 << 20
"""The bytes of a file that are sent at once."""


class OpenShard:
    """An open shard, with the threads that call it and the names of the files that it has."""

    def __init__(self, shard: Shard, settings: ShardSettings) -> None:
        shard.open(settings)
        self.shard, self.settings = shard, settings
        use_large_stacks()  # the threads start before the model is loaded
        self.pool = ThreadPoolExecutor(settings.threads)
        self.names: set[int] = set()

    def register_files(self, files: Iterable[StateFile]) -> None:
        self.names.update([file.name for file in files])

    def close(self) -> None:
        with suppress(ShardLost):
            self.shard.stop()
        self.pool.shutdown(cancel_futures=True)
        with suppress(ShardLost):
            self.shard.close()


class Shards:
    """`stored`: the last checkpoint. `stopped`: why the search must end. `on_checkpoint`: see `Storage`."""

    def __init__(self, members: Sequence[OpenShard], on_checkpoint: Callable[[], None] | None) -> None:
        self.members, self._on_checkpoint = members, on_checkpoint
        self.owners = list(members)
        self.stored = self._last_checkpoint()
        self.stopped: End | None = None
        self._protected: set[int] = set()  # the files that the checkpoint of some shard may need

    def run[T](self, tasks: Iterable[tuple[OpenShard, Callable[[OpenShard], T]]], activity: str = "") -> list[T]:
        """The results of tasks. If one fails, the others are stopped, and its exception is raised after their end.

        A long wait is reported as the `activity`, if there is one.
        """
        futures = [member.pool.submit(self._run_or_stop_all, member, task) for member, task in tasks]
        while wait(futures, REPORT_SECONDS if activity else None).not_done:
            on_wait.get()(activity)
        for error in (future.exception() for future in futures):
            if error is not None and not isinstance(error, SearchSuspended):
                raise error
        return [future.result() for future in futures]

    def run_on_all[T](self, task: Callable[[OpenShard], T]) -> list[T]:
        return self.run((member, task) for member in self.members)

    def stop(self, end: End) -> None:
        """Make running tasks end soon. The first reason counts."""
        if self.stopped is None:
            self.stopped = end
            for member in self.members:
                with suppress(ShardLost):
                    member.shard.stop()

    def load(self, model: str | EvaluatedModel, parts: int) -> None:
        self.stopped = None
        self.run_on_all(lambda member: member.shard.load(model, parts))

    def restore(self, manifest: Manifest) -> Manifest:
        """Verify the files of a checkpoint, and bring each to its owner. If a spill is lost, its level begins again."""
        self.run((member, partial(_register_if_intact, file)) for member in self.members for file in manifest.all_files)
        intact = set().union(*(member.names for member in self.members))
        for file in manifest.files:
            if file.name not in intact:
                raise damage_error((self.members[0].settings.path / file_names(file.name)[0]).with_suffix(".*"))
        if any(file.name not in intact for file in manifest.level.spills):
            manifest = replace(manifest, level=NOT_BEGUN)
        self._assign_owners(manifest)
        self._protected = {file.name for file in manifest.all_files}
        self.delete_unneeded(())
        if len(self.members) > 1:
            self._store(manifest)  # a directory with files always has a checkpoint
        self.run((self.owners[file.part], partial(self.copy, file)) for file in manifest.all_files)
        return manifest

    def start(self, manifest: Manifest) -> None:
        """Replace the stored search by one without files."""
        self._assign_owners(manifest)
        self._store(manifest)
        self.delete_unneeded(())

    def commit(self, manifest: Manifest) -> None:
        """Write a checkpoint, and then delete the files that it does not need."""
        self.delete_unneeded(manifest.all_files)
        backups = dict(zip(self.members, [*self.members[1:], self.members[0]], strict=True))
        copies = ((backups[self.owners[file.part]], file) for file in manifest.files)
        self.run((backup, partial(self.copy, file)) for backup, file in copies if file.name not in backup.names)
        self.run_on_all(lambda member: member.shard.sync(member.names))
        self._store(manifest)
        self.delete_unneeded(())
        if self._on_checkpoint and not manifest.finished:
            self._on_checkpoint()

    def delete_unneeded(self, needed: Iterable[StateFile]) -> None:
        """Delete all files but these and those of the last checkpoint."""
        kept = self._protected | {file.name for file in needed}
        for member in self.members:
            member.names &= kept
        self.run_on_all(lambda member: member.shard.keep_only(member.names))

    def deliver_spills(self, maker: OpenShard, work: OpenLevel) -> OpenLevel:
        """Brings the spills of some work to their owners, and returns the work."""
        maker.register_files(work.spills)
        for file in work.spills:
            self.copy(file, self.owners[file.part])
        return work

    def copy(self, file: StateFile, target: OpenShard) -> None:
        if file.name in target.names:
            return
        source = next(member.shard for member in self.members if file.name in member.names)
        for name in file_names(file.name):
            for offset in range(0, source.size(name), CHUNK):
                target.shard.write(name, offset, source.read(name, offset, CHUNK))
        target.register_files([file])

    def _store(self, manifest: Manifest) -> None:
        names = {file.name for file in manifest.all_files}
        self.stored = stored = replace(manifest, sequence=self.stored.sequence + 1 if self.stored else 0)
        self._protected |= names
        self.run_on_all(lambda member: member.shard.write_checkpoint(stored))
        self._protected = names

    def _assign_owners(self, manifest: Manifest) -> None:
        """Spread the parts evenly, and prefer the shard that has most of their states."""
        self.owners = []
        for part in range(manifest.parts):
            files = [file for file in manifest.all_files if file.part == part]
            cost = {
                m: (self.owners.count(m), total_rows(f for f in files if f.name not in m.names)) for m in self.members
            }
            self.owners.append(min(cost, key=cost.__getitem__))

    def _last_checkpoint(self) -> Manifest | None:
        """The newest checkpoint of any shard. A damaged one is an error only if there is no other."""
        found, errors = [], []
        for member in self.members:
            try:
                found.append(member.shard.read_checkpoint())
            except DamagedFile as error:
                errors.append(error)
        if errors and not any(found):
            raise errors[0]
        return max(filter(None, found), key=lambda manifest: manifest.sequence, default=None)

    def _run_or_stop_all[T](self, member: OpenShard, task: Callable[[OpenShard], T]) -> T:
        try:
            return task(member)
        except Exception as error:
            self.stop(error.end if isinstance(error, SearchSuspended) else End.INTERRUPTED)
            raise


def _register_if_intact(file: StateFile, member: OpenShard) -> None:
    if member.shard.has_state(file):
        member.register_files([file])
