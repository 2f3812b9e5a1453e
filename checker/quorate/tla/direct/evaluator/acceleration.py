"""Compiles the loaded program beside a long search, and puts the result in the place of the evaluator's functions.

Nothing starts again, and no result depends on when that happens. If anything fails, the evaluator goes on.
"""

import ctypes
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from enum import Enum, auto
from functools import partial
from pathlib import Path

from quorate.native.build import BuildError, Compilation, CompileJob, build, cache_store, load_cached
from quorate.native.kernels import QUICK, include_line
from quorate.support.budget import Stopwatch
from quorate.support.digests import digest, source_digest
from quorate.tla.direct.encoding.image import SOURCE, Atoms, Evaluator, Image


class CompileMode(Enum):
    """When generated code takes over. Tests use `AT_ONCE`, with which a failure of the compiler is an error."""

    IF_IT_PAYS = auto()
    AT_ONCE = auto()
    NEVER = auto()


COMPILE_MODE = CompileMode.IF_IT_PAYS

HEADER = SOURCE.with_name("generated.h")
MIN_SECONDS = 1.8
"""The time for which a search runs before anything is compiled."""

_SECONDS_TO_START, _SECONDS_PER_NODE, _SECONDS_PER_LINE = 0.1, 0.002, 0.00025  # estimates for the compiler
_SAVED_SHARE = 0.5  # of the time of a search
_MAX_LINES = 200_000  # the compiler would need about a gigabyte
_POLL_SECONDS = 0.05

_libraries: dict[str, ctypes.CDLL] = {}
"""Those that this process has loaded, by the keys of their programs."""


def is_worth_compiling(compiler_seconds: float, seconds: float, share_left: float) -> bool:
    """Return whether to compile for a search that has run for some `seconds`, and needs a share of them once more."""
    return seconds >= MIN_SECONDS and _SAVED_SHARE * share_left * seconds >= compiler_seconds


class _CompilationAbandoned(Exception):
    """The search has ended, or the code would be too long."""


class Accelerator:
    """Gives an evaluator generated code for the model that it has loaded."""

    def __init__(self, evaluator: Evaluator) -> None:
        self._evaluator = evaluator
        self._earlier_seconds = 0.0  # of all blocks: the graph of fair runs takes longer than the search before it

    @contextmanager
    def compile_in_background(self, share_left: Callable[[], float] = lambda: 1.0) -> Iterator[None]:
        """Compile the model during a `with` block in which a search runs, and install the code when it is ready.

        The block may empty the heap, if it then loads the same model again. Another thread calls `share_left` for the
        time that the search still needs, as a share of its time so far.
        """
        evaluator, image = self._evaluator, self._evaluator.image
        if COMPILE_MODE is CompileMode.AT_ONCE and image is not None and not evaluator.has_generated_code:
            from quorate.tla.direct.compiler.entries import write_source

            source = write_source(image, evaluator.atoms, lambda _: None)
            _libraries[_cache_key(image, evaluator.atoms)] = library = build(_build_request(source))
            evaluator.install(image, library)
        if COMPILE_MODE is not CompileMode.IF_IT_PAYS or image is None or evaluator.has_generated_code:
            yield
            return
        job = _CompileJob(image, evaluator.atoms, share_left, self._earlier_seconds)
        thread = threading.Thread(target=job.run, args=[partial(evaluator.install, image)], daemon=True)
        try:
            with suppress(RuntimeError):  # the system allows no further thread
                thread.start()
            yield
        finally:
            job.cancel()
            self._earlier_seconds = job.search_seconds
            if thread.is_alive():
                thread.join()

    def install_cached_code(self) -> None:
        """Install the code for the loaded model, if another evaluator of this process has used some."""
        evaluator, image = self._evaluator, self._evaluator.image
        if not _libraries or COMPILE_MODE is CompileMode.NEVER or image is None:
            return
        if (library := _libraries.get(_cache_key(image, evaluator.atoms))) is not None:
            evaluator.install(image, library)


class _CompileJob:
    """Gets the library for a program, in a thread of its own. `earlier` has the seconds of the searches before."""

    def __init__(self, image: Image, atoms: Atoms, share_left: Callable[[], float], earlier: float) -> None:
        self._image, self._atoms, self._share_left, self._earlier_seconds = image, atoms, share_left, earlier
        self._clock, self._is_running = Stopwatch(), threading.Lock()  # an interrupt can leave an `Event` locked
        self._is_running.acquire()
        self._has_ended = False
        self._installing = threading.Lock()

    def cancel(self) -> None:
        """Make `run` stop its compiler, and return soon. From now on it installs nothing."""
        with self._installing:
            self._has_ended = True
        self._is_running.release()

    def run(self, install: Callable[[ctypes.CDLL], None]) -> None:
        """Load or compile the library and pass it to `install`, unless the job is cancelled or fails."""
        with suppress(_CompilationAbandoned, BuildError, OSError, MemoryError, RecursionError):
            self._sleep_or_abandon()
            key = _cache_key(self._image, self._atoms)
            _libraries[key] = library = _libraries.get(key) or _cached_library(key) or self._compile(key)
            with self._installing:
                if not self._has_ended:
                    install(library)

    @property
    def search_seconds(self) -> float:
        """The time of all searches so far. Neither more threads nor a busy machine make it longer."""
        return self._earlier_seconds + min(self._clock.seconds, self._clock.processor_seconds)

    def _compile(self, key: str) -> ctypes.CDLL:
        self._wait_until_worthwhile(_SECONDS_PER_NODE * sum(bool(reads) for _, reads in self._image.nodes))
        from quorate.tla.direct.compiler.entries import write_source

        source = write_source(self._image, self._atoms, self._check_line_limit)
        self._wait_until_worthwhile(_SECONDS_PER_LINE * source.count("\n"))
        with closing(Compilation(_build_request(source))) as compilation:
            while not compilation.done:
                self._sleep_or_abandon()
            library = compilation.result()
        cache_store().put(f"{key}.c", source.encode())
        return library

    def _wait_until_worthwhile(self, compiler_seconds: float) -> None:
        while not is_worth_compiling(_SECONDS_TO_START + compiler_seconds, self.search_seconds, self._share_left()):
            self._sleep_or_abandon()

    def _sleep_or_abandon(self) -> None:
        if self._is_running.acquire(timeout=_POLL_SECONDS):
            raise _CompilationAbandoned

    def _check_line_limit(self, lines: int) -> None:
        if lines > _MAX_LINES or self._has_ended:
            raise _CompilationAbandoned


def _cache_key(image: Image, atoms: Atoms) -> str:
    """Return the digest of all that the source for a program depends on."""
    nodes = " ".join(f"{code.name} {reads:x}" for code, reads in image.nodes)
    registers = ascii([(code.name, number, at) for (code, number), at in image.registers.items()])
    writer = source_digest(Path(__file__).parents[1])
    return digest(image.code.tobytes(), ascii(image.sizes), nodes, registers, atoms.types, writer)


def _cached_library(key: str) -> ctypes.CDLL | None:
    """Return the library of an earlier command. Its source is cached too, since writing it takes time."""
    source = cache_store().get(f"{key}.c")
    return None if source is None else load_cached(_build_request(source.decode()))


def _build_request(source: str) -> CompileJob:
    """Return what the C compiler gets. More optimisation takes up to three times as long, and gains nothing."""
    return CompileJob(include_line(HEADER) + source, (), QUICK, kernel=None)
