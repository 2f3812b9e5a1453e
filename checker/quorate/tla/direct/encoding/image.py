"""A program of the evaluator as plain data, which another process can load, and the calls of C that load it."""

import ctypes
import threading
from array import array
from collections.abc import Callable, Iterator, Mapping, Sequence
from ctypes import c_bool, c_size_t, c_uint32, c_uint64, c_void_p
from enum import IntFlag
from pathlib import Path
from typing import NamedTuple

from quorate.native.library import Search
from quorate.support.budget import Stopped
from quorate.tla.direct.model.graph import Code

SOURCE = Path(__file__).parents[1] / "runtime" / "evaluator.h"
FIRST_ATOM, FALSE, FIRST_NUMBER, ZERO, FIRST_STORED = 1, (1 << 22) - 2, 1 << 22, 1 << 23, 1 << 24  # as in types.h
UNIT = 2  # as in types.h
_SEQUENCE = 2


def unit_macros(unit: int) -> tuple[str, ...]:
    """Return the macros for C whose heap has units of so many words. The usual one needs none, so it is prebuilt."""
    return () if unit == UNIT else (f"UNIT={unit}",)


class Atoms(NamedTuple):
    """The type of each model value after a 0, and the strings of a module, each after its length."""

    types: bytes
    strings: bytes


class KnownOrder(NamedTuple):
    """The members of `known_order` in order.h."""

    ranks: bytes | None
    has_lazy_unions: bool
    has_k_subsets: bool


class Asymmetry(IntFlag):
    """The ways in which a program may have told values apart, without a flag at a node.

    `BY_RIVALS`: the order of the search decides which state it keeps for some view.
    `HUGE_COUNTS` tells nothing apart, but the states of all orbits may be too many to count.
    """

    BY_ORDER = 1
    BY_TEXT = 2
    BY_RIVALS = 4
    HUGE_COUNTS = 8
    BY_OPEN_TIE = 16
    BY_ADDED_STEP = 32


class Sizes(NamedTuple):
    """The numbers in `program` of machine.h."""

    nodes: int
    memos: int
    registers: int
    width: int
    variables: int
    changing: int


class Image(NamedTuple):
    """The members of a `Program`. Each of `stored` is a position in `code` with the form and the items of its value.

    The compiler also needs the code and the `reads` of all `nodes`, and the place of each of the `registers`.
    """

    code: array[int]
    sizes: Sizes
    functions: Sequence[str]
    nodes: Sequence[tuple[Code, int]]
    registers: Mapping[tuple[Code, int], int]
    stored: Sequence[tuple[int, int, Sequence[int]]] = ()


class CallCounts(NamedTuple):
    """The `calls` of each node, and those that its memo has not answered."""

    calls: array[int]
    misses: array[int]

    @staticmethod
    def for_image(image: Image) -> CallCounts:
        return CallCounts(array("I", [0]) * image.sizes.nodes, array("I", [0]) * image.sizes.nodes)


class Omissions(NamedTuple):
    """The `nodes` that generated code leaves to the evaluator, and those whose memo's `misses` it leaves."""

    nodes: frozenset[int] = frozenset()
    misses: frozenset[int] = frozenset()


NO_OMISSIONS = Omissions()


class Evaluator:
    """One copy of the library. It keeps the data that C goes on reading. Its methods raise Stopped."""

    def __init__(self, library: ctypes.CDLL, atoms: Atoms, known_order: KnownOrder) -> None:
        self.c, self.atoms, self.known_order = library, atoms, known_order
        self.unit: int = library.module_unit()
        self.image: Image | None = None
        self._generated: tuple[Image, ctypes.CDLL] | None = None
        self._lock = threading.RLock()  # another thread calls `install`
        library.module_open.restype = library.module_load.restype = library.module_is_too_large.restype = c_bool
        library.module_has_exited.restype = c_bool
        library.module_header.restype, library.module_bytes.restype = ctypes.POINTER(c_uint32), c_uint64

    def open(self, memory: int) -> None:
        """Start with an empty heap of at most `memory` bytes."""
        types, strings = self.atoms
        with self._lock:
            self.image = None
        self.c.module_close()
        ranks, *flags = self.known_order
        self.c.module_set_ranks(ranks, *map(c_bool, flags))
        if not self.c.module_open(
            c_uint64(memory), len(types) - 1, types if any(types) else None, strings, len(strings) // 4
        ):
            raise Stopped("memory")

    def load(self, image: Image) -> None:
        code = array("i", image.code)
        for position, form, items in image.stored:
            code[position] = self._store(form, items)
        functions = [ctypes.cast(getattr(self.c, name), c_void_p) for name in image.functions]
        (address, words), table = code.buffer_info(), (c_void_p * len(functions))(*functions)
        with self._lock:
            self.image, self._code = None, code
            if not self.c.module_load(c_void_p(address), c_size_t(words), array("I", image.sizes).tobytes(), table):
                raise Stopped("memory")
            self.image = image
            if self._generated is not None:
                self.install(*self._generated)

    def install(self, image: Image, library: ctypes.CDLL) -> None:
        """Uses the generated code for an image whenever that is loaded. Any thread may call it at any time."""
        with self._lock:
            self._generated = image, library
            if self.has_generated_code:
                self.c.module_install(ctypes.byref(c_uint32.in_dll(library, "entries")))

    def count_calls(self, image: Image, numbers: array[int], counts: CallCounts, wait: Callable[[], None]) -> None:
        """Interpret some nodes of an image during `wait`, and add to their counts. Any thread may call it."""
        arguments = numbers.tobytes(), len(numbers)
        with self._lock:
            if self.image == image:
                self.c.module_count_calls(*arguments, c_bool(True))
        try:
            wait()
        finally:
            with self._lock:
                if self.image == image:
                    self.c.module_count_calls(*arguments, c_bool(False))
                    self.c.module_take_counts(*(c_void_p(each.buffer_info()[0]) for each in counts))
                    if self._generated is not None:
                        self.install(*self._generated)

    @property
    def has_generated_code(self) -> bool:
        return self._generated is not None and self._generated[0] == self.image

    def set_permutations(self, rows: array[int], width: int = 0, *, is_found: bool = False) -> None:
        """Sets the permutations of the loaded model. Each row has 0, and the images of the first atoms.

        Without a `width` of the rows, these are the model values. A group that `is_found` makes no view canonical.
        """
        width = width or len(self.atoms.types)
        self._rows, numbers = rows, range(len(rows) // width)
        address = c_void_p(rows.buffer_info()[0])
        if not self.c.module_set_group(address, width, self._store(_SEQUENCE, numbers), c_bool(is_found)):
            raise Stopped("memory")

    def set_stopped(self, is_stopped: bool) -> None:
        """Set the flag that makes each long evaluation fail."""
        self.c.module_stop(c_bool(is_stopped))

    def node_flags(self) -> Iterator[tuple[int, int]]:
        """Yield the number and the flags of each node that has any."""
        number = -1
        count = self.image.sizes.nodes if self.image else 0
        while number + 1 < count and (number := self.c.module_next_remark(number + 1)) < count:
            yield number, self.c.module_remarks(number)

    def clear_flags(self) -> None:
        assert self.image is not None
        self.load(self.image)

    def count_stored(self, search: Search) -> int:
        """Return the number of the states of a search, without their twins."""
        self.c.module_stored_states.restype = c_uint64
        return int(self.c.module_stored_states(search.handle))

    @property
    def asymmetries(self) -> Asymmetry:
        return Asymmetry(self.c.module_asymmetries())

    def _store(self, form: int, items: Sequence[int]) -> int:
        if not (word := self.c.module_store(form, array("I", items).tobytes(), len(items))):
            raise Stopped("memory")
        return int(word)
