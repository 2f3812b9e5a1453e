"""Compiles the loaded program beside a long search, and puts the result in the place of the evaluator's functions.

Nothing starts again, and no result depends on when that happens. If anything fails, the evaluator goes on.
"""

from __future__ import annotations

import ctypes
import threading
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from enum import Enum, auto
from pathlib import Path

from quorate.native.build import BuildError, Compilation, Work, build, cache_store, kept
from quorate.native.kernels import including
from quorate.support.budget import Stopwatch
from quorate.support.digests import digest, source_digest
from quorate.tla.direct.image import SOURCE, Atoms, Evaluator, Image


class Timing(Enum):
    """When generated code takes over. Tests use `AT_ONCE`, with which a failure of the compiler is an error."""

    IF_IT_PAYS = auto()
    AT_ONCE = auto()
    NEVER = auto()


TIMING = Timing.IF_IT_PAYS
LEVEL = "-O1"
"""More optimisation takes twice as long, and gains nothing."""

HEADER = SOURCE.with_name("generated.h")
LEAST_SECONDS = 1.8
"""Of a search, before anything is compiled."""

_SECONDS_TO_START, _SECONDS_PER_NODE, _SECONDS_PER_LINE = 0.1, 0.001, 0.0002  # estimates for the compiler
_SAVED_SHARE = 0.5  # of the time of a search
_MOST_LINES = 200_000  # the compiler would need about a gigabyte
_POLL_SECONDS = 0.05

_libraries: dict[str, ctypes.CDLL] = {}
"""Those that this process has loaded, by the keys of their programs."""


def repays(compiler_seconds: float, seconds: float, share_left: float) -> bool:
    """Return whether to compile for a search that has run for some `seconds`, and needs a share of them once more."""
    return seconds >= LEAST_SECONDS and _SAVED_SHARE * share_left * seconds >= compiler_seconds


class _Abandoned(Exception):
    """The search has ended, or the code would be too long."""


class Accelerator:
    """Gives an evaluator generated code for the model that it has loaded."""

    def __init__(self, evaluator: Evaluator) -> None:
        self._evaluator = evaluator
        self._seconds = defaultdict[str, float](float)  # that each program has run in earlier blocks

    @contextmanager
    def running(self, share_left: Callable[[], float] = lambda: 1.0) -> Iterator[None]:
        """A block in which a search runs. It may empty the heap, if it then loads the same model again.

        Another thread calls `share_left` for the time that the search still needs, as a share of its time so far.
        """
        evaluator, image = self._evaluator, self._evaluator.image
        if TIMING is Timing.AT_ONCE and image is not None and not evaluator.has_generated_code:
            from quorate.tla.direct.compiler.entries import write_source

            source = write_source(image, evaluator.atoms, lambda _: None)
            self._install(image, _libraries.setdefault(_key_of(image, evaluator.atoms), build(_work_for(source))))
        if TIMING is not Timing.IF_IT_PAYS or image is None or evaluator.has_generated_code:
            yield
            return
        job = _Job(image, evaluator.atoms, share_left, self._seconds)
        thread = threading.Thread(target=lambda: self._install(image, job.run()), daemon=True)
        try:
            with suppress(RuntimeError):  # the system allows no further thread
                thread.start()
            yield
        finally:
            job.end()
            if thread.is_alive():
                thread.join()

    def adopt(self) -> None:
        """Install the code for the loaded model, if another evaluator of this process has used some."""
        if _libraries and TIMING is not Timing.NEVER and (image := self._evaluator.image) is not None:
            self._install(image, _libraries.get(_key_of(image, self._evaluator.atoms)))

    def _install(self, image: Image, library: ctypes.CDLL | None) -> None:
        if library is not None:
            self._evaluator.install(image, library)


class _Job:
    """Gets the library for a program, in a thread of its own. `seconds` has the time that each program has run."""

    def __init__(self, image: Image, atoms: Atoms, share_left: Callable[[], float], seconds: dict[str, float]) -> None:
        self._image, self._atoms, self._share_left, self._earlier = image, atoms, share_left, seconds
        self._clock, self._is_running = Stopwatch(), threading.Lock()  # an interrupt can leave an `Event` locked
        self._is_running.acquire()

    def end(self) -> None:
        """Make `run` return soon, and stop its compiler."""
        self._is_running.release()

    def run(self) -> ctypes.CDLL | None:
        with suppress(_Abandoned, BuildError, OSError, MemoryError, RecursionError):
            self._wait()
            key = _key_of(self._image, self._atoms)
            try:
                return _libraries.get(key) or _libraries.setdefault(key, _cached(key) or self._compile(key))
            finally:
                self._earlier[key] += self._seconds
        return None

    @property
    def _seconds(self) -> float:
        """Neither more threads nor a busy machine make a search look longer."""
        return min(self._clock.seconds, self._clock.processor_seconds)

    def _compile(self, key: str) -> ctypes.CDLL:
        self._wait_until_due(key, _SECONDS_PER_NODE * sum(bool(reads) for _, reads in self._image.nodes))
        from quorate.tla.direct.compiler.entries import write_source

        source = write_source(self._image, self._atoms, self._check_lines)
        self._wait_until_due(key, _SECONDS_PER_LINE * source.count("\n"))
        with closing(Compilation(_work_for(source))) as compilation:
            while not compilation.done:
                self._wait()
            library = compilation.result()
        cache_store().put(f"{key}.c", source.encode())
        return library

    def _wait_until_due(self, key: str, compiler_seconds: float) -> None:
        while not repays(_SECONDS_TO_START + compiler_seconds, self._earlier[key] + self._seconds, self._share_left()):
            self._wait()

    def _wait(self) -> None:
        if self._is_running.acquire(timeout=_POLL_SECONDS):
            raise _Abandoned

    def _check_lines(self, lines: int) -> None:
        if lines > _MOST_LINES or not self._is_running.locked():
            raise _Abandoned


def _key_of(image: Image, atoms: Atoms) -> str:
    """Return the digest of all that the source for a program depends on."""
    nodes = " ".join(f"{code.name} {reads:x}" for code, reads in image.nodes)
    registers = ascii([(code.name, number, at) for (code, number), at in image.registers.items()])
    writer = source_digest(Path(__file__).parent)
    return digest(image.code.tobytes(), ascii(image.sizes), nodes, registers, atoms.types, LEVEL, writer)


def _cached(key: str) -> ctypes.CDLL | None:
    """Return the library of an earlier command. Its source is cached too, since writing it takes time."""
    source = cache_store().get(f"{key}.c")
    return None if source is None else kept(_work_for(source.decode()))


def _work_for(source: str) -> Work:
    return Work(including(HEADER) + source, (), LEVEL, kernel=None)
