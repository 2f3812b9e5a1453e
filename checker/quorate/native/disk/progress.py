"""The progress of a search on disk, with estimates for the current level and for the whole search."""

from collections.abc import Sequence

from quorate.native.disk.checkpoint import Manifest, total_rows
from quorate.native.disk.shards import Shards
from quorate.search.progress import DiskProgress, Progress

_HORIZON = 200  # levels
_TRUSTED = 12  # an estimate of more than this many times the last level is too uncertain


def estimate_future_states(sizes: Sequence[int]) -> int | None:
    """An estimate of the states after three levels of these sizes, if the growth keeps slowing down in the same way."""
    first, second, third = sizes
    if not all(sizes):
        return None
    growth, size, total = third / second, float(third), 0.0
    slowing = min(1.0, growth / (second / first))
    for _ in range(_HORIZON):
        growth *= slowing
        size *= growth
        total += size
    return round(total) if total < _TRUSTED * third else None


class Estimator:
    """Follows a search from its `first` state on, which it has after `began` seconds."""

    def __init__(self, shards: Shards, first: Manifest, began: float, resumed: bool) -> None:
        self._shards, self._began = shards, began
        self._counted, _ = self.status()
        self._before = first.totals.expanded + first.level.totals.expanded
        self._inherited = first.states if resumed else 0

    def status(self) -> tuple[int, int]:
        """The sums of `Shard.status`."""
        expanded, stored = zip(*(member.shard.status() for member in self._shards.members), strict=True)
        return sum(expanded), sum(stored)

    def progress(self, state: Manifest, seconds: float) -> Progress:
        counted, stored = self.status()
        expanded = counted - self._counted
        waiting = max(0, total_rows(state.files) - self._before - expanded)
        sizes = [total_rows(state.files_at(state.depth - back)) for back in (2, 1, 0)]
        to_come = estimate_future_states(sizes)
        left = (waiting + (to_come or 0)) * (seconds - self._began) / expanded if expanded else None
        orbit = 1 + state.frontier_twins / max(1, sizes[-1])  # the states for each row of the frontier
        total = None if to_come is None else state.states + round(orbit * to_come)
        disk = DiskProgress(stored, self._inherited, total, left)
        steps = sum(state.totals.taken)
        return Progress(state.states, steps, max(0, state.depth), round(orbit * waiting), seconds, disk)
