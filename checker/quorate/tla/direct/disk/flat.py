"""The evaluator on a shard of a search on disk. Its states are flat, so no word of a heap leaves the process.

No table refers to the heap either. So the heap is emptied whenever it is nearly full.
"""

import threading
from array import array
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from ctypes import c_uint64

from quorate.native.build import BREADTH_FIRST
from quorate.native.disk.errors import SearchSuspended, cluster_error
from quorate.native.kernels import include_line, private_library
from quorate.native.library import Library
from quorate.search.answer import End
from quorate.support.budget import UNLIMITED, Stopped
from quorate.support.frozen import frozen
from quorate.tla.direct.encoding.image import SOURCE, Atoms, Evaluator, Image, KnownOrder
from quorate.tla.direct.evaluator.acceleration import Accelerator
from quorate.tla.direct.search.ties import TieWatch

ASYMMETRY_KEY = 0
"""The key of the remark that has the bits of `Asymmetry`."""


def list_remarks(evaluator: Evaluator, node_keys: Sequence[int]) -> tuple[int, ...]:
    """Return all that an evaluator has noticed, for `StepTotals`."""
    remarks = {node_keys[number] + flags for number, flags in evaluator.node_flags()}
    if asymmetries := evaluator.asymmetries:
        remarks.add(ASYMMETRY_KEY + asymmetries)
    return tuple(sorted(remarks))


@frozen
class FlatModel:
    """An `EvaluatedModel` that a shard can load.

    `capacity` has the bytes for a state, and as many for a view. `source` includes the evaluator. `node_keys` has a
    number for each node, to which the bits of its flags are added. If orbits are merged, `is_moved` has an entry for
    each word of a row of `permutations`.
    """

    source: str
    atoms: Atoms
    known_order: KnownOrder
    image: Image
    findings: int
    permutations: array[int]
    node_keys: Sequence[int]
    has_view: bool
    capacity: int
    is_moved: bytes = b""
    ties: TieWatch = TieWatch()

    @contextmanager
    def open_evaluator(self, memory: int) -> Iterator[FlatEvaluator]:
        if include_line(SOURCE) != self.source:
            raise cluster_error("a machine has another version of Quorate", "install the same version on all machines")
        defines = f"FLAT={self.capacity}", *[f"VIEW_AT={self.capacity // 8}"] * self.has_view
        with private_library(self.source, defines, "-O2", BREADTH_FIRST, UNLIMITED) as library:
            try:
                evaluator = Evaluator(library, self.atoms, self.known_order)
                loaded = FlatEvaluator(self, evaluator, memory)
                with Accelerator(evaluator).compile_in_background():
                    yield loaded
            finally:
                library.module_close()


class FlatEvaluator:
    """An `OpenEvaluator` whose heap has so much `memory`, or as much as it can address."""

    def __init__(self, model: FlatModel, evaluator: Evaluator, memory: int) -> None:
        self._model, self._evaluator, self._memory = model, evaluator, memory
        self._changed = threading.Condition()
        self._users = 0
        self._is_stopped = False
        evaluator.c.module_limit_heap(c_uint64(memory))  # with `ulimit -v`, the tables need the other addresses
        self._reload()
        evaluator.c.module_heap_size.restype = c_uint64
        self._memory = min(memory, evaluator.c.module_heap_size())
        self.library = Library(evaluator.c, "sized_kernel")

    def run[T](self, task: Callable[[], T]) -> T:
        with self._use_heap(), ThreadPoolExecutor(1) as thread:  # a thread of Ray has a small stack
            return thread.submit(task).result()

    def remarks(self) -> tuple[int, ...]:
        return list_remarks(self._evaluator, self._model.node_keys)

    def set_stopped(self, is_stopped: bool) -> None:
        with self._changed:
            self._is_stopped = is_stopped
            self._evaluator.set_stopped(is_stopped)

    @contextmanager
    def _use_heap(self) -> Iterator[None]:
        """Use the heap in a `with` block. If less than a quarter is free, wait for other users and empty it first."""
        with self._changed:
            self._changed.wait_for(lambda: not (self._users and self._needs_reload()))
            if self._needs_reload():
                self._reload()
            self._users += 1
        try:
            yield
        finally:
            with self._changed:
                self._users -= 1
                self._changed.notify_all()

    def _needs_reload(self) -> bool:
        return not self._is_loaded or bool(4 * self._evaluator.c.module_bytes() > 3 * self._memory)

    def _reload(self) -> None:
        model = self._model
        evaluator = self._evaluator
        self._is_loaded = False
        try:
            evaluator.open(self._memory)
            evaluator.load(model.image)
            evaluator.c.module_set_roots(model.findings)
            if model.permutations:
                evaluator.set_permutations(model.permutations, len(model.is_moved))
                model.ties.start(evaluator.c)
            if model.is_moved:
                evaluator.c.module_merge_orbits(model.is_moved)
        except Stopped:
            raise SearchSuspended(End.MEMORY) from None
        evaluator.set_stopped(self._is_stopped)
        self._is_loaded = True
