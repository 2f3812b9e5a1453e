"""The interface of the search on disk: opens the shards, and opens them again if one of them is lost."""

import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, nullcontext
from dataclasses import dataclass, field, replace

from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native import engine as native
from quorate.native.build import BuildError
from quorate.native.disk import cluster
from quorate.native.disk.checkpoint import Manifest, engine_digest
from quorate.native.disk.errors import DiskError, SearchSuspended, ShardLost, cluster_error, unusable_error
from quorate.native.disk.local.shard import Shard, ShardSettings
from quorate.native.disk.session import DiskSession
from quorate.native.disk.shards import OpenShard, Shards
from quorate.native.disk.storage import Storage
from quorate.search.answer import Answer
from quorate.search.capabilities import Unavailable
from quorate.search.engine import GOALS, empty_answer, require_supported
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import Progress
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import Stopwatch
from quorate.support.machine import cores

ALLOWED = Allowlist(
    "the search on disk",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS,
)
"""The constructs that the identity of a checkpoint covers (`resuming.search_identity`)."""

MAX_LOSSES = 5
"""How often a search continues after the loss of a shard, without getting any further."""

_LOCK_WAIT_SECONDS = 60.0  # seconds until the process of a lost shard must have ended


def explore(
    problem: Problem,
    options: Options,
    progress: Callable[[Progress], None] | None,
    storage: Storage,
    shortcut: Callable[[], Answer | None] = lambda: None,
) -> Answer:
    """Solve a problem as the native engine does, with the states on disk if necessary. Raises SpecError.

    A new search first tries `shortcut`, when the directory is known to be usable.
    """
    clock = Stopwatch()

    def attempt(shards: Shards, resumed: Manifest | None) -> Answer:
        session = DiskSession(shards, storage, resumed)
        return (None if resumed else shortcut()) or native.explore(problem, options, progress, session.search, clock)

    try:
        with disk_errors():
            if options.hash_compact:
                raise DiskError("Q0713", "`--disk` does not work with `--hash-compact`", "remove `--hash-compact`")
            require_supported(ALLOWED, problem)
            answer, notes = run_on_shards(storage, options, attempt)
    except SearchSuspended as reason:
        return empty_answer(problem, reason.end)
    return replace(answer, notes=(*notes, *answer.notes))


@contextmanager
def disk_errors() -> Iterator[None]:
    """Raises SpecError if the block cannot use the directory, the cluster or the compiler."""
    try:
        yield
    except DiskError as error:
        code, message, hint = error.args
    except (Unavailable, BuildError) as reason:
        code, message, hint = "Q0714", f"`--disk` needs compiled code: {reason}", "remove `--disk`"
    else:
        return
    raise SpecError([Diagnostic(code, message, hint=hint)])


def run_on_shards[T](
    storage: Storage, options: Options, attempt: Callable[[Shards, Manifest | None], T]
) -> tuple[T, Sequence[str]]:
    """The result of a search from a checkpoint or from the beginning, and notes.

    Raises DiskError and SearchSuspended.
    """
    with nullcontext() if storage.cluster is None else cluster.cluster_connection(storage.cluster):
        return _Attempts(options, storage).run_with_retries(attempt)


@dataclass
class _Attempts:
    """`own`: the last checkpoint that this command wrote. `losses`: the lost shards, by the states expanded before."""

    options: Options
    storage: Storage
    own: Manifest | None = None
    losses: Counter[int] = field(default_factory=Counter)

    def run_with_retries[T](self, attempt: Callable[[Shards, Manifest | None], T]) -> tuple[T, Sequence[str]]:
        while True:
            try:
                with ExitStack() as stack:
                    return self._attempt(self._open_shards(stack), attempt)
            except ShardLost as reason:
                self._count_loss(reason)

    def _open_shards(self, stack: ExitStack) -> Shards:
        options, storage = self.options, self.storage
        # A shard outlives the command of a lost machine until Ray notices the loss.
        follows_loss = self.losses or (storage.resume and storage.cluster is not None)
        threads, patience = options.threads or cores(), _LOCK_WAIT_SECONDS if follows_loss else 0.0
        settings = ShardSettings(
            storage.directory, threads, options.budget.memory, storage.space, engine_digest(), 1, patience
        )
        if storage.cluster is None:
            shards = [(Shard(), settings)]
        else:
            shards = cluster.start_shards(settings, storage.shards, options.threads, stack)
        return Shards([stack.enter_context(closing(OpenShard(*each))) for each in shards], storage.on_checkpoint)

    def _attempt[T](self, shards: Shards, attempt: Callable[[Shards, Manifest | None], T]) -> tuple[T, Sequence[str]]:
        before, resumed, notes = shards.stored, self._checkpoint_to_resume(shards.stored), list[str]()
        try:
            result = attempt(shards, resumed)
        finally:
            self.own = self.own if shards.stored is before else shards.stored
        if lost := self.losses.total():
            notes.append(f"a shard was lost {'once' if lost == 1 else f'{lost} times'}, and its work was repeated")
        if self.storage.resume and resumed is None:
            notes.append(f"`{self.storage.directory}` had no checkpoint, so the search started from the beginning")
        return result, notes

    def _checkpoint_to_resume(self, stored: Manifest | None) -> Manifest | None:
        """The checkpoint to continue from. A new search replaces a finished one, but not an unfinished one."""
        if stored is None or not stored.files:
            return None
        if self.storage.resume or self.own is not None:
            return stored
        if not stored.finished:
            hint = "add `--resume` to continue it, or choose another directory"
            raise unusable_error(self.storage.directory, "has an unfinished search", hint)
        return None

    def _count_loss(self, reason: ShardLost) -> None:
        reached = 0 if self.own is None else self.own.totals.expanded + self.own.level.totals.expanded
        self.losses[reached] += 1
        if self.losses[reached] > MAX_LOSSES:
            hint = "check that each machine has Quorate and enough memory, and continue with `--resume`"
            raise cluster_error(f"shards are lost again and again: {reason}", hint)
        time.sleep(2 ** (self.losses[reached] - 1) - 1)  # Ray needs some time to notice that a machine is gone
