"""Compiles the loaded program beside a long search, and puts the result in the place of the evaluator's functions.

The compiler needs longer for a whole industrial module than most searches take. But a tenth of its nodes have 99 % of
the calls. So the job counts calls for a moment, and compiles the nodes that repay it. It counts again as the search
goes on, and compiles more nodes, until the code is whole. The cache has the last code with its omissions, so the
next command goes on from there.

Nothing starts again, and no result depends on when that happens. If anything fails, the evaluator goes on.
"""

import ctypes
import json
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from enum import Enum, auto
from functools import cached_property, partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from quorate.native.build import BuildError, Compilation, CompileJob, build, cache_store, load_cached
from quorate.native.kernels import QUICK, include_line
from quorate.support.budget import Stopwatch
from quorate.support.digests import digest, source_digest
from quorate.tla.direct.encoding.image import NO_OMISSIONS, SOURCE, CallCounts, Evaluator, Image, Omissions, unit_macros

if TYPE_CHECKING:
    from quorate.tla.direct.compiler.profile import Profiler


class CompileMode(Enum):
    """When generated code takes over. Tests use `AT_ONCE`, with which a failure of the compiler is an error."""

    IF_IT_PAYS = auto()
    AT_ONCE = auto()
    NEVER = auto()


COMPILE_MODE = CompileMode.IF_IT_PAYS

HEADER = SOURCE.with_name("generated.h")
MIN_SECONDS, MIN_EXPECTED_SECONDS = 0.6, 3.6
"""The processor time that a search has had, and that it is expected to need in all, before anything is compiled."""

_SECONDS_TO_START, _SECONDS_PER_NODE, _SECONDS_PER_LINE = 0.1, 0.002, 0.00025  # estimates for the compiler
_SAVED_SHARE = 0.5  # of the time of a search
_WEIGHT_OF_RARE_CALLS = 5  # measured: code that omits 2 % of the calls loses a tenth of its gain
_MIN_GAIN_OF_WHOLE = 0.1  # it also serves later commands, and ends the counting
_SPARE_SHARE = 0.05  # of the time so far, for the nodes that only make the code whole
_MAX_SHARE_LEFT, _GROWING_LEVELS = 8.0, 3
_MAX_LINES = 200_000  # the compiler would need about a gigabyte
_POLL_SECONDS = 0.05
_SAMPLES, _SAMPLE_SECONDS, _PAUSE_SECONDS = 10, 0.005, 0.015  # neighbours in the queue take the same actions
_PROFILE_INTERVAL = 2  # the factor by which the time of a search grows between two profiles


class _Code(NamedTuple):
    library: ctypes.CDLL
    omissions: Omissions


_libraries: dict[str, _Code] = {}
"""Those that this process has loaded last, by the keys of their programs."""


def is_worth_compiling(compiler_seconds: float, seconds: float, share_left: float) -> bool:
    """Return whether to compile for a search that has run for some `seconds`, and needs a share of them once more."""
    seconds_left = share_left * seconds
    is_long = seconds >= MIN_SECONDS and seconds + seconds_left >= MIN_EXPECTED_SECONDS
    return is_long and _SAVED_SHARE * seconds_left >= compiler_seconds


def estimate_share_left(expanded: int, waiting: int, most_waiting: int, levels_left: int | None) -> float:
    """Return the time that a breadth-first search still needs, as a share of its time so far.

    A search is about half done when the most states wait, and ends as they become fewer. If it still grows quickly, it
    does so for some more levels. `levels_left` includes the current one, and is None without a limit on the depth.
    """
    if not most_waiting:
        return 1.0
    growth = 1 + min(waiting / max(expanded, 1), _MAX_SHARE_LEFT)
    share = waiting / most_waiting * min(max(1.0, growth**_GROWING_LEVELS - 1), _MAX_SHARE_LEFT)
    if levels_left is not None and levels_left < 100:
        share = min(share, max(0.0, growth ** (levels_left - 0.5) - 1))
    return share


class _CompilationAbandoned(Exception):
    """The search has ended, or the code would be too long."""


class Accelerator:
    """Gives an evaluator generated code for the model that it has loaded."""

    def __init__(self, evaluator: Evaluator) -> None:
        self._evaluator = evaluator
        self._earlier_seconds = 0.0  # of all blocks: the graph of fair runs takes longer than the search before it
        self._profiled_at: dict[str, float] = {}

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
            library = build(_build_request(source, evaluator.unit))
            _libraries[_cache_key(image, evaluator)] = _Code(library, NO_OMISSIONS)
            evaluator.install(image, library)
        if COMPILE_MODE is not CompileMode.IF_IT_PAYS or image is None:
            yield
            return
        job = _CompileJob(evaluator, image, share_left, self._earlier_seconds, self._profiled_at)
        thread = threading.Thread(target=job.run, daemon=True)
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
        if (code := _libraries.get(_cache_key(image, evaluator))) is not None:
            evaluator.install(image, code.library)


class _CompileJob:
    """Gets ever more code for a program, in a thread of its own.

    `earlier` has the seconds of the searches before, and `profiled_at` those of the last profile of each program.
    """

    def __init__(
        self,
        evaluator: Evaluator,
        image: Image,
        share_left: Callable[[], float],
        earlier: float,
        profiled_at: dict[str, float],
    ) -> None:
        self._evaluator, self._image, self._share_left = evaluator, image, share_left
        self._earlier_seconds, self._profiled_at = earlier, profiled_at
        self._clock, self._is_running = Stopwatch(), threading.Lock()  # an interrupt can leave an `Event` locked
        self._is_running.acquire()
        self._has_ended = False
        self._installing = threading.Lock()

    def cancel(self) -> None:
        """Make `run` stop its compiler, and return soon. From now on it installs nothing."""
        with self._installing:
            self._has_ended = True
        self._is_running.release()

    def run(self) -> None:
        """Install the known code and then better one, until it is whole, or the job is cancelled or fails."""
        with suppress(_CompilationAbandoned, BuildError, OSError, MemoryError, RecursionError):
            self._sleep_or_abandon()
            key = _cache_key(self._image, self._evaluator)
            if code := _libraries.get(key) or _cached_library(key):
                self._install(key, code)
            while code is None or code.omissions != NO_OMISSIONS:
                counts = self._profile_when_due(key)
                if better := self._compile_if_worthwhile(key, counts, code.omissions if code else None):
                    self._install(key, code := better)

    @property
    def search_seconds(self) -> float:
        """The processor time of all searches so far, in all threads. A busy machine does not make it longer."""
        return self._earlier_seconds + self._clock.processor_seconds

    @cached_property
    def _profiler(self) -> Profiler:
        from quorate.tla.direct.compiler.profile import Profiler

        return Profiler(self._image)

    def _install(self, key: str, code: _Code) -> None:
        _libraries[key] = code
        with self._installing:
            if not self._has_ended:
                self._evaluator.install(self._image, code.library)

    def _profile_when_due(self, key: str) -> CallCounts:
        while not self._is_profile_outdated(key) or not self._is_worth(0):
            self._sleep_or_abandon()
        self._profiled_at[key] = self.search_seconds
        counts, wait = CallCounts.for_image(self._image), partial(self._sleep_or_abandon, _SAMPLE_SECONDS)
        for _ in range(_SAMPLES):
            self._evaluator.count_calls(self._image, self._profiler.numbers, counts, wait)
            self._sleep_or_abandon(_PAUSE_SECONDS)
        return counts

    def _compile_if_worthwhile(self, key: str, counts: CallCounts, before: Omissions | None) -> _Code | None:
        """Return code for the nodes that are busy now or were compiled `before`, or None if it gains too little."""
        from quorate.tla.direct.compiler.entries import write_source

        omissions, gain = self._choose_omissions(counts, before)
        if not gain or not self._wait_until_worthwhile(
            key, _SECONDS_PER_NODE * self._profiler.count_kept(omissions), gain
        ):
            return None
        source = write_source(self._image, self._evaluator.atoms, self._check_line_limit, omissions)
        if not self._wait_until_worthwhile(key, _SECONDS_PER_LINE * source.count("\n"), gain):
            return None
        with closing(Compilation(_build_request(source, self._evaluator.unit))) as compilation:
            while not compilation.done:
                self._sleep_or_abandon()
            library = compilation.result()
        cache_store().put(f"{key}.json", json.dumps([source, self._evaluator.unit, *map(sorted, omissions)]).encode())
        return _Code(library, omissions)

    def _choose_omissions(self, counts: CallCounts, before: Omissions | None) -> tuple[Omissions, float]:
        """Return the nodes that do not repay their code, and the share of the whole gain that the others add."""
        seconds = self.search_seconds
        saved_seconds = _SAVED_SHARE * seconds * max(self._share_left(), 1)
        omissions = self._profiler.omit_rare(counts, _SECONDS_PER_NODE / (_WEIGHT_OF_RARE_CALLS * saved_seconds))
        if before:
            omissions = Omissions(omissions.nodes & before.nodes, omissions.misses & before.misses)
        if _SECONDS_PER_NODE * len(omissions.nodes) <= _SECONDS_TO_START + _SPARE_SHARE * seconds:
            omissions = NO_OMISSIONS
        if not before:
            return omissions, 1.0
        added_calls = sum(counts.calls[number] for number in before.nodes - omissions.nodes)
        gain = min(1.0, _WEIGHT_OF_RARE_CALLS * added_calls / max(sum(counts.calls), 1))
        return omissions, max(gain, _MIN_GAIN_OF_WHOLE) if omissions == NO_OMISSIONS else gain

    def _wait_until_worthwhile(self, key: str, compiler_seconds: float, gain: float) -> bool:
        """Return whether the compiler pays before the next profile is due."""
        while not self._is_worth(compiler_seconds, gain):
            if self._is_profile_outdated(key):
                return False
            self._sleep_or_abandon()
        return True

    def _is_profile_outdated(self, key: str) -> bool:
        return self.search_seconds >= _PROFILE_INTERVAL * self._profiled_at.get(key, 0)

    def _is_worth(self, compiler_seconds: float, gain: float = 1.0) -> bool:
        return is_worth_compiling(
            (_SECONDS_TO_START + compiler_seconds) / gain, self.search_seconds, self._share_left()
        )

    def _sleep_or_abandon(self, seconds: float = _POLL_SECONDS) -> None:
        if self._is_running.acquire(timeout=seconds):
            raise _CompilationAbandoned

    def _check_line_limit(self, lines: int) -> None:
        if lines > _MAX_LINES or self._has_ended:
            raise _CompilationAbandoned


def _cache_key(image: Image, evaluator: Evaluator) -> str:
    """Return the digest of all that the code for a program depends on."""
    nodes = " ".join(f"{code.name} {reads:x}" for code, reads in image.nodes)
    registers = ascii([(code.name, number, at) for (code, number), at in image.registers.items()])
    sizes = ascii((image.sizes, evaluator.unit))
    writer = source_digest(Path(__file__).parents[1])
    return digest(image.code.tobytes(), sizes, nodes, registers, evaluator.atoms.types, writer)


def _cached_library(key: str) -> _Code | None:
    """Return the code of an earlier command. Its source is cached too, since writing it takes time."""
    if (entry := cache_store().get(f"{key}.json")) is None:
        return None
    source, unit, *omitted = json.loads(entry)
    library = load_cached(_build_request(source, unit))
    return None if library is None else _Code(library, Omissions(*map(frozenset, omitted)))


def _build_request(source: str, unit: int) -> CompileJob:
    """Return what the C compiler gets. More optimisation takes up to three times as long, and gains nothing."""
    return CompileJob(include_line(HEADER) + source, unit_macros(unit), QUICK, kernel=None)
