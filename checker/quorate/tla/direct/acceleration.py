"""Compiles the loaded program beside a long search, and puts the result in the place of the evaluator's functions.

Nothing starts again, and no result depends on when that happens. If anything fails, the evaluator goes on.
"""

from __future__ import annotations

import ctypes
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from enum import Enum, auto
from functools import partial
from pathlib import Path

from quorate.native.build import BuildError, Compilation, CompileJob, build, cache_store, load_cached
from quorate.native.engine import QUICK
from quorate.native.kernels import include_line
from quorate.support.budget import Stopwatch
from quorate.support.digests import digest, source_digest
from quorate.tla.direct.image import SOURCE, Atoms, Evaluator, Image


class Timing(Enum):
    """When generated code takes over. Tests use `AT_ONCE`, with which a failure of the compiler is an error."""

    IF_IT_PAYS = auto()
    AT_ONCE = auto()
    NEVER = auto()


TIMING = Timing.IF_IT_PAYS

HEADER = SOURCE.with_name("generated.h")
LEAST_SECONDS = 1.8
"""Of a search, before anything is compiled."""

_SECONDS_TO_START, _SECONDS_PER_NODE, _SECONDS_PER_LINE = 0.1, 0.002, 0.00025  # estimates for the compiler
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
        self._earlier_seconds = 0.0  # of all blocks: the graph of fair runs takes longer than the search before it

    @contextmanager
    def running(self, share_left: Callable[[], float] = lambda: 1.0) -> Iterator[None]:
        """A block in which a search runs. It may empty the heap, if it then loads the same model again.

        Another thread calls `share_left` for the time that the search still needs, as a share of its time so far.
        """
        evaluator, image = self._evaluator, self._evaluator.image
        if TIMING is Timing.AT_ONCE and image is not None and not evaluator.has_generated_code:
            from quorate.tla.direct.compiler.entries import write_source

            source = write_source(image, evaluator.atoms, lambda _: None)
            _libraries[_key_of(image, evaluator.atoms)] = library = build(_work_for(source))
            evaluator.install(image, library)
        if TIMING is not Timing.IF_IT_PAYS or image is None or evaluator.has_generated_code:
            yield
            return
        job = _Job(image, evaluator.atoms, share_left, self._earlier_seconds)
        thread = threading.Thread(target=job.run, args=[partial(evaluator.install, image)], daemon=True)
        try:
            with suppress(RuntimeError):  # the system allows no further thread
                thread.start()
            yield
        finally:
            job.end()
            self._earlier_seconds = job.seconds
            if thread.is_alive():
                thread.join()

    def adopt(self) -> None:
        """Install the code for the loaded model, if another evaluator of this process has used some."""
        evaluator, image = self._evaluator, self._evaluator.image
        if not _libraries or TIMING is Timing.NEVER or image is None:
            return
        if (library := _libraries.get(_key_of(image, evaluator.atoms))) is not None:
            evaluator.install(image, library)


class _Job:
    """Gets the library for a program, in a thread of its own. `earlier` has the seconds of the searches before."""

    def __init__(self, image: Image, atoms: Atoms, share_left: Callable[[], float], earlier: float) -> None:
        self._image, self._atoms, self._share_left, self._earlier = image, atoms, share_left, earlier
        self._clock, self._is_running = Stopwatch(), threading.Lock()  # an interrupt can leave an `Event` locked
        self._is_running.acquire()
        self._has_ended, self._installing = False, threading.Lock()

    def end(self) -> None:
        """Make `run` stop its compiler, and return soon. From now on it installs nothing."""
        with self._installing:
            self._has_ended = True
        self._is_running.release()

    def run(self, install: Callable[[ctypes.CDLL], None]) -> None:
        with suppress(_Abandoned, BuildError, OSError, MemoryError, RecursionError):
            self._wait()
            key = _key_of(self._image, self._atoms)
            _libraries[key] = library = _libraries.get(key) or _cached(key) or self._compile(key)
            with self._installing:
                if not self._has_ended:
                    install(library)

    @property
    def seconds(self) -> float:
        """Neither more threads nor a busy machine make a search look longer."""
        return self._earlier + min(self._clock.seconds, self._clock.processor_seconds)

    def _compile(self, key: str) -> ctypes.CDLL:
        self._wait_until_due(_SECONDS_PER_NODE * sum(bool(reads) for _, reads in self._image.nodes))
        from quorate.tla.direct.compiler.entries import write_source

        source = write_source(self._image, self._atoms, self._check_lines)
        self._wait_until_due(_SECONDS_PER_LINE * source.count("\n"))
        with closing(Compilation(_work_for(source))) as compilation:
            while not compilation.done:
                self._wait()
            library = compilation.result()
        cache_store().put(f"{key}.c", source.encode())
        return library

    def _wait_until_due(self, compiler_seconds: float) -> None:
        while not repays(_SECONDS_TO_START + compiler_seconds, self.seconds, self._share_left()):
            self._wait()

    def _wait(self) -> None:
        if self._is_running.acquire(timeout=_POLL_SECONDS):
            raise _Abandoned

    def _check_lines(self, lines: int) -> None:
        if lines > _MOST_LINES or self._has_ended:
            raise _Abandoned


def _key_of(image: Image, atoms: Atoms) -> str:
    """Return the digest of all that the source for a program depends on."""
    nodes = " ".join(f"{code.name} {reads:x}" for code, reads in image.nodes)
    registers = ascii([(code.name, number, at) for (code, number), at in image.registers.items()])
    writer = source_digest(Path(__file__).parent)
    return digest(image.code.tobytes(), ascii(image.sizes), nodes, registers, atoms.types, writer)


def _cached(key: str) -> ctypes.CDLL | None:
    """Return the library of an earlier command. Its source is cached too, since writing it takes time."""
    source = cache_store().get(f"{key}.c")
    return None if source is None else load_cached(_work_for(source.decode()))


def _work_for(source: str) -> CompileJob:
    """More optimisation takes up to three times as long, and gains nothing."""
    return CompileJob(include_line(HEADER) + source, (), QUICK, kernel=None)
