"""Worker processes that try jobs side by side."""

import shutil
import signal
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Self

from quorate.harness.trials import Job, Subject, Trial
from quorate.source import SpecError
from quorate.support import processes
from quorate.support.budget import Budget
from quorate.support.children import Crash, Finished, ModuleChild
from quorate.support.forks import wait_for_messages

_POLL_SECONDS = 0.25
_EXIT_SECONDS = 5.0


class WorkerLost(Exception):
    """A worker has ended without an answer."""


class WorkerKilled(Exception):
    """The system or a user has ended a worker, which is no bug."""


class Pool:
    """At most `size` workers, which end with the `with` block. `tick` is called while the pool waits."""

    def __init__(self, subject: Subject, size: int, budget: Budget, tick: Callable[[], None]) -> None:
        self._subject, self._size, self._budget, self._tick = subject, size, budget, tick
        self._workers: list[ModuleChild] = []
        self._directories: list[str] = []  # a worker deletes its own, unless it is killed
        self._busy: set[ModuleChild] = set()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for worker in self._workers:
            worker.close_input()
        for worker in self._workers:
            processes.ends_within(worker.process, _EXIT_SECONDS)
            worker.kill()
            worker.pipe.close()
        for directory in self._directories:
            shutil.rmtree(directory, ignore_errors=True)

    def try_jobs(self, jobs: Iterable[Job]) -> Iterator[Trial | SpecError]:
        """Return the answers in the order of the jobs. Raises WorkerLost, WorkerKilled, Stopped and OSError.

        A later call discards the jobs that this one has not returned.
        """
        todo = enumerate(jobs)
        running: dict[ModuleChild, int] = {}
        done: dict[int, object] = {}
        returned, has_more = 0, True
        while has_more or running or done:
            while returned in done:
                yield _unpack(done.pop(returned))
                returned += 1
            while has_more and len(self._busy) < self._size and len(done) < 4 * self._size:
                if has_more := (numbered := next(todo, None)) is not None:
                    running[self._assign(numbered[1])] = numbered[0]
            if running or has_more:
                for worker in self._wait():
                    message = worker.receive()
                    self._busy.remove(worker)
                    if worker in running and worker.process.returncode in (-signal.SIGKILL, -signal.SIGTERM):
                        done[running.pop(worker)] = Finished(WorkerKilled())
                    elif worker in running:
                        done[running.pop(worker)] = message

    def _assign(self, job: Job) -> ModuleChild:
        idle = [each for each in self._workers if each not in self._busy and not each.is_lost]
        if not idle:
            self._directories.append(tempfile.mkdtemp(prefix="quorate-"))
            self._workers.append(ModuleChild("quorate.harness.worker"))
        worker = idle[0] if idle else self._workers[-1]
        with suppress(BrokenPipeError):  # `receive` gives the reason
            for request in [job] if idle else [self._directories[-1], self._subject, job]:
                worker.send(request)
        self._busy.add(worker)
        return worker

    def _wait(self) -> list[ModuleChild]:
        self._budget.check_time()
        self._tick()
        ready = wait_for_messages(list(self._busy), _POLL_SECONDS)
        return [worker for worker in self._workers if worker in ready]


def _unpack(message: object) -> Trial | SpecError:
    assert isinstance(message, Finished)
    if isinstance(message.answer, Crash):
        raise WorkerLost(message.answer.message)
    if isinstance(message.answer, WorkerKilled | OSError):
        raise message.answer
    assert isinstance(message.answer, Trial | SpecError)
    return message.answer
