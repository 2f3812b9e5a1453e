"""Python interface of evaluator.h, with ctypes."""

import ctypes
from array import array
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from ctypes import c_int32, c_uint64, c_void_p
from enum import IntEnum
from pathlib import Path

from quorate.native.compiler.interchangeable_sorts import MAX_SORTS, PermutedSort
from quorate.native.evaluator.code import Op
from quorate.native.kernels import QUICK, include_line, private_library
from quorate.native.library import Library, Search
from quorate.search.capabilities import Unavailable
from quorate.support.budget import Budget
from quorate.support.frozen import frozen

SOURCE = Path(__file__).parent / "runtime" / "evaluator.h"
LEVEL = "-O2"
"""Brief searches and the prebuilt library use `QUICK`. It is a tenth slower, and compiles in a third of the time."""
BUNDLES = 6  # as in program.h


class Trouble(IntEnum):
    """Why the evaluator has given up; see heap.h."""

    NONE = 0
    SEARCH_STOPPED = 1
    TOO_MUCH_WORK = 2
    NO_MEMORY = 3
    LARGE_INTEGER = 4
    LARGE_VALUE = 5
    DEEP_CALLS = 6


_REASONS = {
    Trouble.SEARCH_STOPPED: "the search was stopped",
    Trouble.TOO_MUCH_WORK: "the search is long",
    Trouble.NO_MEMORY: "there is no memory for its values",
    Trouble.LARGE_INTEGER: "an integer needs more than 32 bits",
    Trouble.LARGE_VALUE: "a collection has too many items",
    Trouble.DEEP_CALLS: "calls are nested too deeply",
}


class GaveUp(Unavailable):
    def __init__(self, trouble: Trouble) -> None:
        super().__init__(f"the evaluator gave up: {_REASONS[trouble]}")
        self.trouble = trouble


@frozen
class Allowance:
    """The work that a search may take; see review.h. By default, there is no limit."""

    least: int = 1 << 63
    most: int = 1 << 63


class CProgram(ctypes.Structure):
    _fields_ = (
        *((name, ctypes.POINTER(c_int32)) for name in ("code", "step_registers", "goal_registers", "actions", "goals")),
        ("last_nodes", c_uint64),
        *((name, c_int32) for name in ("action_count", "goal_count", "bound_count", "has_step_goals")),
        ("bundle_starts", c_int32 * (BUNDLES + 1)),
        ("bundle_types", c_int32 * BUNDLES),
        *((name, c_int32) for name in ("initial", "terminal", "view", "view_type")),
    )


def integers(values: Iterable[int]) -> ctypes.Array[c_int32]:
    listed = array("i", values)
    return (c_int32 * len(listed)).from_buffer(listed)


def safety_macros(has_view: bool) -> tuple[str, ...]:
    return f"SORTS={MAX_SORTS}", *[f"VIEW_AT={BUNDLES // 2}"] * has_view


def liveness_macros(permuted_sorts: int) -> tuple[str, ...]:
    """The number of sorts is exact, because each step stores a renaming of each."""
    return "FAIRNESS", *([f"SORTS={permuted_sorts}"] if permuted_sorts else [])


@contextmanager
def open_runtime(kernel: str, defines: Sequence[str], budget: Budget, *, brief: bool) -> Iterator[Runtime]:
    """The evaluator with a kernel, for one problem. Raises BuildError, GaveUp and Stopped."""
    with private_library(include_line(SOURCE), defines, QUICK if brief else LEVEL, kernel, budget) as library:
        try:
            yield Runtime(library, budget.memory_left)
        finally:
            library.evaluator_close()


class Runtime:
    """The values and the program of one problem."""

    def __init__(self, library: ctypes.CDLL, memory: int) -> None:
        self._c = library
        self._kept: list[object] = []  # the library reads them
        library.evaluator_open.restype, library.evaluator_work.restype = ctypes.c_bool, c_uint64
        library.evaluator_heap.restype = ctypes.POINTER(c_int32)
        if not library.evaluator_open(c_uint64(memory)):
            raise GaveUp(Trouble.NO_MEMORY)
        self._heap = library.evaluator_heap()
        self.library = Library(library, "sized_kernel")

    def list_of(self, items: Iterable[int]) -> int:
        """The number of a list of values. Raises GaveUp."""
        listed = array("i", items)
        number: int = self._c.evaluator_list(listed.tobytes(), len(listed))
        if number < 0:
            raise GaveUp(Trouble.NO_MEMORY)
        return number

    def items_of(self, number: int) -> list[int]:
        items: list[int] = self._heap[number : number + self._heap[number - 1]]
        return items

    def load(self, program: CProgram) -> None:
        functions = (getattr(self._c, f"operation_{op.name.lower()}", None) for op in Op)  # `FAIR` needs its kernel
        table = (c_void_p * (1 + len(Op)))(None, *(each and ctypes.cast(each, c_void_p) for each in functions))
        self._kept.append(program)
        self._c.evaluator_load(ctypes.byref(program), table, len(table))

    def permute(self, sorts: Iterable[PermutedSort]) -> None:
        """Use symmetry reduction in all later searches."""
        for sort in sorts:
            self._kept.append(rows := None if sort.rows is None else b"".join(map(bytes, sort.rows)))
            self._c.evaluator_add_sort(sort.size, sort.fixed, rows, len(sort.rows or ()))

    @property
    def work(self) -> int:
        return int(self._c.evaluator_work())

    @property
    def unchecked_states(self) -> int:
        """The stored states whose properties were not all evaluated, because the search was stopped."""
        return int(self._c.evaluator_unchecked())

    @contextmanager
    def limit_work(self, search: Search, allowance: Allowance) -> Iterator[None]:
        """The block in which a search runs."""
        self._c.evaluator_review(search.handle, c_uint64(allowance.least), c_uint64(allowance.most))
        try:
            yield
        finally:
            self._c.evaluator_review(None, c_uint64(), c_uint64())

    @property
    def trouble(self) -> Trouble:
        return Trouble(self._c.evaluator_trouble())

    def confirm(self) -> None:
        """Raise GaveUp unless all results so far are valid."""
        if trouble := self.trouble:
            raise GaveUp(trouble)
