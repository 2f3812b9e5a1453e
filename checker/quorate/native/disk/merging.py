"""Merges of sorted files, divided into tasks for all threads of all shards."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial, reduce

from quorate.native.disk.checkpoint import StateFile, add_counts, total_rows
from quorate.native.disk.shards import OpenShard, Shards

SMALLEST_TASK = 1 << 16
"""Fewer states are not divided among threads."""

FAN_IN = 64
"""The most spills that are merged at once. Each needs a buffer."""

MAX_RUNS, JOINED_RUNS = 64, 16
"""A *run* consists of the files with the same levels. If there are too many runs, several are joined."""

_RECENT = 3  # levels that stay on their own: the frontier, and those that the estimate of progress needs

_Merged = tuple[tuple[StateFile, ...], tuple[int, ...]]


def task_count(member: OpenShard, rows: int) -> int:
    """The number of tasks for some states. Tasks differ in their cost, so there are more tasks than threads."""
    threads = member.settings.threads
    return 1 if threads == 1 else max(1, min(2 * threads, rows // SMALLEST_TASK))


def merge_files(shards: Shards, files: Sequence[StateFile], old: Sequence[StateFile] = ()) -> _Merged:
    """Files with each state of `files` that is not `old`, and the counts of `DiskOperations.merge`."""
    results = shards.run(list(_merge_tasks(shards, files, old)))
    return tuple(file for made, _ in results for file in made), reduce(
        add_counts, (counts for _, counts in results), ()
    )


def compact_spills(shards: Shards, spills: Sequence[StateFile]) -> tuple[StateFile, ...] | None:
    """The same states in fewer files. None if they can already be merged at once."""
    groups = []
    for part in range(len(shards.owners)):
        own = sorted((file for file in spills if file.part == part), key=lambda file: file.rows)
        excess = len(own) - FAN_IN
        size = min(FAN_IN, excess // shards.owners[part].settings.threads + 2)
        while excess > 0 and len(own) >= size:
            groups.append(own[:size])
            own, excess = own[size:], excess - (size - 1)
    if not groups:
        return None
    results = shards.run((shards.owners[group[0].part], partial(_merge, group, (), "", None)) for group in groups)
    replaced = {file for group in groups for file in group}
    return (*(file for file in spills if file not in replaced), *(file for made, _ in results for file in made))


def compact_runs(shards: Shards, files: tuple[StateFile, ...]) -> tuple[StateFile, ...]:
    """The same states, with the smallest neighbouring runs joined if there are too many."""
    sizes: Counter[tuple[int, ...]] = Counter()
    for file in files:
        sizes[file.depths] += file.rows
    runs = sorted(sizes)[:-_RECENT]
    if len(runs) <= MAX_RUNS:
        return files
    neighbours = (runs[first : first + JOINED_RUNS] for first in range(len(runs) - JOINED_RUNS + 1))
    chosen = min(neighbours, key=lambda some: sum(sizes[run] for run in some))
    made, _ = merge_files(shards, [file for file in files if file.depths in chosen])
    joined = (replace(file, depths=(chosen[0][0], chosen[-1][-1])) for file in made)
    return compact_runs(shards, (*(file for file in files if file.depths not in chosen), *joined))


def _merge_tasks(
    shards: Shards, files: Sequence[StateFile], old: Sequence[StateFile]
) -> Iterator[tuple[OpenShard, Callable[[OpenShard], _Merged]]]:
    for part in sorted({file.part for file in files}):
        owner = shards.owners[part]
        new, seen = ([file for file in some if file.part == part] for some in (files, old))
        count = task_count(owner, total_rows(new))
        splitters = owner.shard.splitters(new, count) if count > 1 else []
        for low, high in zip(["", *splitters], [*splitters, None], strict=True):
            yield owner, partial(_merge, new, seen, low, high)


def _merge(
    files: Sequence[StateFile], old: Sequence[StateFile], low: str, high: str | None, owner: OpenShard
) -> _Merged:
    made, discovered = owner.shard.merge(files, old, low, high)
    owner.register_files(made)
    return made, discovered
