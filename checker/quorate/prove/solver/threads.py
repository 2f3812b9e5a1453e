"""A thread pool for waiting on solvers. Its threads are daemons, so an interrupt always ends the program."""

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import AbstractContextManager, contextmanager, suppress
from itertools import pairwise
from queue import Empty, SimpleQueue
from threading import Event, Lock, Thread

from quorate.support import host


def ordered_turns(count: int) -> list[AbstractContextManager[None]]:
    """Contexts that threads enter in this order: each waits until the one before it has been left."""

    @contextmanager
    def turn(before: Event, after: Event) -> Iterator[None]:
        before.wait()
        try:
            yield
        finally:
            after.set()

    events = [Event() for _ in range(count + 1)]
    events[0].set()
    return [turn(*pair) for pair in pairwise(events)]


def call_once(function: Callable[[], None]) -> Callable[[], None]:
    """A function that calls `function` the first time. Other threads wait until that call has ended."""
    lock, waiting = Lock(), [function]

    def call() -> None:
        with lock:
            if waiting:
                waiting.pop()()

    return call


class DaemonThreadPool[R]:
    """A pool of `count` threads.

    In a browser there are none, and `wait_for_finished` does the work, one item at a time.
    """

    def __init__(self, count: int) -> None:
        self.count = 0 if host.IN_BROWSER else count
        self.waiting: SimpleQueue[tuple[Future[R], Callable[[], R]] | None] = SimpleQueue()
        for _ in range(self.count):
            Thread(target=self._run_worker, daemon=True).start()

    def submit(self, work: Callable[[], R]) -> Future[R]:
        """The future result of `work`."""
        future: Future[R] = Future()
        self.waiting.put((future, work))
        return future

    def wait_for_finished(self, futures: Iterable[Future[R]]) -> set[Future[R]]:
        """The futures that are done, after a short wait for the first one."""
        if not self.count and not self.waiting.empty() and (task := self.waiting.get()) is not None:
            future, work = task
            future.set_result(work())
        return wait(futures, timeout=0.2, return_when=FIRST_COMPLETED).done

    def close(self, discard: bool = True) -> None:
        """End the threads, by default without the waiting items. Running ones continue, but are not waited for."""
        with suppress(Empty):
            while discard:
                self.waiting.get_nowait()
        for _ in range(self.count):
            self.waiting.put(None)

    def _run_worker(self) -> None:
        while (task := self.waiting.get()) is not None:
            future, work = task
            try:
                future.set_result(work())
            except BaseException as error:
                future.set_exception(error)
