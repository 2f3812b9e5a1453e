"""The options of a search on disk."""

from collections.abc import Callable
from pathlib import Path

from quorate.support.frozen import frozen


@frozen
class Storage:
    """`space`: the most bytes on each machine. `interval`: the seconds between two checkpoints. `cluster`: the address
    of a Ray cluster, with a number of `shards` (None: one on each machine). `on_checkpoint` is called, in any thread,
    after each checkpoint of an unfinished search."""

    directory: Path
    space: int | None = None
    resume: bool = False
    interval: float = 600.0
    cluster: str | None = None
    shards: int | None = None
    on_checkpoint: Callable[[], None] | None = None
