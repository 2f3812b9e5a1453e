"""Runs the work of a search on disk with its progress and its limits, and says where its states are."""

from collections.abc import Callable
from contextlib import suppress

from quorate.native.disk.errors import ShardLost
from quorate.native.disk.levels import LevelSearch
from quorate.native.disk.progress import Estimator
from quorate.native.disk.shards import Shards
from quorate.native.disk.storage import Storage
from quorate.native.library import run_in_thread
from quorate.search.answer import End
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget, Stopwatch

POLL_SECONDS = 0.25  # seconds between two reports of progress


class DiskMonitor:
    """Follows a search from its present state on. `clock` runs since the engine started."""

    def __init__(
        self, search: LevelSearch, budget: Budget, progress: OnProgress, clock: Stopwatch, *, is_resumed: bool
    ) -> None:
        self._search, self._budget, self._progress, self._clock = search, budget, progress, clock
        self._shards: Shards = search.shards
        self._estimator = Estimator(search.shards, search.state, clock.seconds, is_resumed)

    def run_monitored[T](self, work: Callable[[], T]) -> T:
        """The result of work on the search, which stops at the time limit or at Ctrl-C."""
        return run_in_thread(work, self._poll, POLL_SECONDS, lambda why: self._shards.stop(End(why)))

    def location_note(self, storage: Storage) -> str:
        count = len(set(self._shards.owners))
        where = "" if storage.cluster is None else f" on {count} shard{'s' * (count > 1)}"
        size = f"{self._estimator.status()[1] / (1 << 20):,.1f} MiB"
        return f"the states are in `{storage.directory}`{where} ({size}); only `--resume` needs them"

    def _poll(self) -> None:
        if self._budget.is_late:
            self._shards.stop(End.TIME)
        if self._progress is not None:
            with suppress(ShardLost):  # the search notices it as well
                self._progress(self._estimator.progress(self._search.state, self._clock.seconds))
