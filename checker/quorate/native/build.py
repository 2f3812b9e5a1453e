"""Compilation of C source to a loaded library, with a cache.

The cache is in the user's cache directory. Its keys are digests of everything that a library depends on. If nothing can
be cached, a library exists only as long as this process uses it. A prebuilt library of the installation comes before
the cache, and needs no compiler.
"""

import ctypes
import importlib.util
import os
import platform
import shlex
import shutil
import tempfile
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager, nullcontext, suppress
from dataclasses import replace
from functools import cache
from pathlib import Path

from quorate.support import machine, prebuilt, processes, waiting
from quorate.support.budget import UNLIMITED, Budget, Stopped, Stopwatch
from quorate.support.cache_directory import directory
from quorate.support.digests import digest, source_digest
from quorate.support.frozen import frozen
from quorate.support.host import install_command
from quorate.support.store import Store

SOURCES = Path(__file__).parent / "runtime"
RUNTIME, BREADTH_FIRST, FAIR_RUNS, WALKER = "runtime.c", "breadth_first.c", "liveness/fair_runs.c", "walker.c"
FLAGS = ("-std=gnu11", "-fPIC", "-pthread", "-w", "-finline-functions-called-once")
NATIVE_ARCH_FLAG = "-march=native"
MIN_SECONDS = 10.0  # for the compiler, whatever the time limit is: the next run then finds the library in the cache
STACK_BYTES = 64 << 20  # as in model_thread.h
_M_ARENA_MAX = -8  # as in malloc.h
_SEARCH_OBJECT, _SEARCH_OPTIONS = "runtime.o", (*FLAGS, "-O2")
_ZIG_FLAG = "-fno-sanitize=undefined"  # for `-Og`, zig would build its sanitizer first, which takes 40 s


class BuildError(Exception):
    """The compiler is missing or reported an error. The message is one sentence."""


@frozen
class Compiler:
    """The command of a C compiler, and a text that identifies it and its version. `is_from_cc`: $CC names it."""

    command: tuple[str, ...]
    identity: str
    is_from_cc: bool = False


@cache
def find_compiler() -> Compiler | None:
    """The compiler named by $CC, else `cc`, `gcc` or `clang`, else the one in the `ziglang` package, else None."""
    if found := _working_compiler(*_cc_variable_words()):
        return replace(found, is_from_cc=True)
    found = _working_compiler("cc") or _working_compiler("gcc") or _working_compiler("clang")
    if importlib.util.find_spec("ziglang") is None or (found is not None and _has_headers(found)):
        return found
    from importlib import metadata

    return Compiler((*processes.module_command("ziglang", "cc"), _ZIG_FLAG), f"ziglang {metadata.version('ziglang')}")


def _has_headers(compiler: Compiler) -> bool:
    """Whether it finds the headers of the C library, which many systems have in a package of their own."""
    try:
        return processes.run([*compiler.command, "-E", RUNTIME], directory=SOURCES, seconds=10).returncode == 0
    except OSError:
        return False


def compiler_notes() -> tuple[str, ...]:
    """A note if $CC is set, but another compiler is used."""
    requested = os.environ.get("CC", "").strip()
    if not requested or (used := find_compiler()) is None or used.is_from_cc:
        return ()
    return (f"`CC` is `{requested}`, which is not a working compiler, so `{shlex.join(used.command)}` replaces it",)


def _cc_variable_words() -> list[str]:
    """The words of $CC, or an empty list if its quotes do not match."""
    try:
        return shlex.split(os.environ.get("CC", ""))
    except ValueError:
        return []


def _working_compiler(*words: str) -> Compiler | None:
    """The compiler with this command, or None if `--version` fails."""
    if not words or (path := shutil.which(words[0])) is None:
        return None
    command = (os.path.abspath(path), *words[1:])  # because it runs in another directory
    if any(Path(word).name.startswith("zig") for word in words):
        command += (_ZIG_FLAG,)
    try:
        ran = processes.run([*command, "--version"], seconds=10)
    except OSError:
        return None
    return Compiler(command, f"{shlex.join(command)}\n{ran.stdout}") if ran.returncode == 0 else None


@frozen
class CompileJob:
    """A program to compile: its C text, the macros to define, and the optimisation level, such as `-O2`.

    With a `kernel`, the text is a model (model.h). It is compiled with this file, and linked with the search unless it
    is for walks. Each `copy` of a library has static variables of its own.
    """

    source: str
    defines: tuple[str, ...]
    level: str
    kernel: str | None = BREADTH_FIRST
    copy: int = 0


PROBE = CompileJob("#include <stdlib.h>\nint probe(void) { return EXIT_SUCCESS; }\n", (), "-O0", None)
"""A program that shows whether C code runs here. If it is prebuilt, the evaluators are too."""


def load_cached(work: CompileJob) -> ctypes.CDLL | None:
    """The prebuilt or cached library of a program, or None. Raises BuildError if it would need a compiler."""
    if (found := _load_prebuilt(work)) is not None:
        return found
    place = cache_store().path(library_name(work))  # loading a damaged library would crash this process
    try:
        return None if place is None else _load(place)
    except OSError:  # made for another system: compile it again
        return None


def use_large_stacks() -> None:
    """Give all threads that Python starts from now on enough stack to run a model.

    If addresses are limited, the threads share one arena of `malloc`. For each further one, glibc reserves 64 MiB.
    """
    if machine.address_limits() and platform.libc_ver()[0] == "glibc":
        ctypes.CDLL(None).mallopt(_M_ARENA_MAX, 1)
    if (before := threading.stack_size(STACK_BYTES)) > STACK_BYTES:
        threading.stack_size(before)


def _load(file: Path) -> ctypes.CDLL:
    use_large_stacks()
    return ctypes.CDLL(str(file))


def build(work: CompileJob, budget: Budget = UNLIMITED) -> ctypes.CDLL:
    """Compile a program, unless its library is cached, and load it. Raises BuildError, and Stopped."""
    if (found := load_cached(work)) is not None:
        return found
    with closing(Compilation(work)) as compilation:
        return compilation.result(budget)


def can_run_evaluators() -> bool:
    """Return whether the C code that no model changes is prebuilt or can be compiled."""
    return _load_prebuilt(PROBE) is not None or find_compiler() is not None


def find_compiler_fault(budget: Budget = UNLIMITED) -> str:
    """Return why the evaluators are neither prebuilt nor can be compiled, or an empty text. Raises Stopped."""
    try:
        build(PROBE, budget)
    except BuildError as error:
        return str(error)
    return ""


class Compilation:
    """A compilation in the background. Raises BuildError if the compiler cannot be started.

    Code that `is_tuned` is only for this processor. If the compiler fails, it runs again without `NATIVE_ARCH_FLAG`,
    which some compilers reject. If the search is neither prebuilt nor cached, it is compiled at the same time as the
    program, and linked with it afterwards.
    """

    def __init__(self, work: CompileJob, *, is_tuned: bool = True) -> None:
        self._work = work
        self._scratch = tempfile.TemporaryDirectory(prefix="quorate-")
        self._place = Path(self._scratch.name)
        self._files = ["-include", "model.c", str(SOURCES / work.kernel)] if work.kernel else ["model.c"]
        self._objects: list[str] = []
        self._is_tuned, self._must_link = is_tuned, False
        with ExitStack() as undo, _start_errors_as_build_error():
            undo.enter_context(self._scratch)
            (self._place / "model.c").write_text(work.source, encoding="ascii")
            if work.kernel not in (None, WALKER):
                cached = prebuilt.find(_prebuilt_search_name()) or cache_store().path(_search_object_name())
                self._objects, self._must_link = [str(cached or self._place / _SEARCH_OBJECT)], cached is None
            self._start()
            undo.callback(processes.end, self._process)
            if self._must_link:
                cache_store().put(_search_object_name(), _compile_search(self._place))
            undo.pop_all()

    def _start(self) -> None:
        output = ["-c", "-o", "model.o"] if self._must_link else [*self._objects, "-shared", "-o", "model.so"]
        command = [
            *_require_compiler().command,
            *_compiler_options(self._work),
            *[NATIVE_ARCH_FLAG] * self._is_tuned,
            f"-I{SOURCES}",
        ]
        with _start_errors_as_build_error():
            self._process = _start_compiler([*command, *self._files, *output], self._place / "errors")

    @property
    def done(self) -> bool:
        """Whether the last command has ended. Raises BuildError if the next one cannot be started."""
        code = self._process.poll()
        if code and self._is_tuned:
            self._is_tuned = False
        elif code == 0 and self._must_link:
            self._files, self._must_link = ["model.o"], False
        else:
            return code is not None
        self._start()
        return False

    def wait_for_file(self, budget: Budget = UNLIMITED) -> Path:
        """The file of the library, which exists until `close`. Raises BuildError, and Stopped."""
        while not self.done:
            left = budget.seconds_left
            if not _ends_within(self._process, None if left is None else max(left, MIN_SECONDS)):
                raise Stopped("time", budget)
        if code := self._process.returncode:
            failure = _first_error((self._place / "errors").read_text(errors="replace"), code)
            raise BuildError(f"the C compiler rejected the generated program: {failure}")
        return self._place / "model.so"

    def result(self, budget: Budget = UNLIMITED) -> ctypes.CDLL:
        """The library, after waiting for the compiler. Raises BuildError, and Stopped."""
        made = self.wait_for_file(budget)
        try:
            cache_store().put(library_name(self._work), made.read_bytes())
            return load_cached(self._work) or _load(made)
        except OSError as error:
            raise BuildError(f"the compiled library cannot be loaded: {error}") from None

    def suspend_compiler(self) -> AbstractContextManager[None]:
        """A block in which the compiler waits."""
        return processes.suspend(self._process)

    def close(self) -> None:
        """End the compiler if it is still running, and delete its files."""
        processes.end(self._process)
        self._scratch.cleanup()


class Optimiser:
    """Compiles a faster library for a running search, in the background. Without `work`, there is nothing to do.

    Call `poll` from time to time, and `close` at the end.
    """

    def __init__(self, work: CompileJob | None) -> None:
        self._work = work
        self._compilation: Compilation | None = None

    def poll(self, is_due: Callable[[CompileJob], bool]) -> ctypes.CDLL | None:
        """Start the compiler when the work is due. Returns the library once, when it is ready."""
        with suppress(BuildError):  # the current code is also correct, only slower
            if self._work is not None and is_due(self._work):
                work, self._work = self._work, None
                self._compilation = Compilation(work)
            if self._compilation is not None and self._compilation.done:
                with closing(self):
                    return self._compilation.result()
        return None

    def finish(self, budget: Budget) -> None:
        """Wait for the compiler if it runs, so that later searches find its library in the cache."""
        if self._compilation is not None:
            with suppress(BuildError, Stopped), closing(self):
                self._compilation.result(budget)

    def suspend_compiler(self) -> AbstractContextManager[None]:
        """A block in which the compiler waits, if it runs."""
        return nullcontext() if self._compilation is None else self._compilation.suspend_compiler()

    def close(self) -> None:
        if self._compilation is not None:
            self._compilation.close()
            self._compilation = None


@contextmanager
def _start_errors_as_build_error() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise BuildError(f"the C compiler cannot be started: {error}") from None


def _start_compiler(command: list[str], log: Path) -> processes.Process:
    """Start the compiler in the directory of the file that gets its errors. Raises OSError."""
    variables = {"TMPDIR": str(log.parent)}  # a compiler that is killed cannot delete its files
    if _ZIG_FLAG in command and not _zig_has_cache():
        variables["ZIG_GLOBAL_CACHE_DIR"] = str(directory("zig") or log.parent)
    with open(log, "wb") as errors:
        return processes.start(command, stderr=errors.fileno(), directory=log.parent, variables=variables)


def _zig_has_cache() -> bool:
    """Whether zig can write to its own cache, without which it fails."""
    caches = os.environ.get("XDG_CACHE_HOME") or (os.environ.get("HOME") or os.devnull) + "/.cache"
    place = Path(os.environ.get("ZIG_GLOBAL_CACHE_DIR") or f"{caches}/zig")
    nearest = next((each for each in (place, *place.parents) if os.path.exists(each)), place)
    return os.path.isdir(nearest) and os.access(nearest, os.W_OK)


def _ends_within(compiler: processes.Process, seconds: float | None) -> bool:
    """Wait for the compiler, with reports of the wait, and return whether it has ended."""
    clock = Stopwatch()
    while not processes.ends_within(compiler, waiting.REPORT_SECONDS):
        waiting.on_wait.get()("compiling the model")
        if seconds is not None and clock.seconds >= seconds:
            return False
    return True


def _require_compiler() -> Compiler:
    found = find_compiler()
    if found is None:
        raise BuildError(f"there is no C compiler (`cc`, or `{install_command('ziglang')}`)")
    return found


def _compiler_options(work: CompileJob) -> list[str]:
    return [*FLAGS, work.level, *(f"-D{name}" for name in work.defines)]


def _compile_search(scratch: Path) -> bytes:
    """Return the object code of the search, which is the same for all programs. Raises BuildError or OSError."""
    command = [*_require_compiler().command, *_SEARCH_OPTIONS, f"-I{SOURCES}", "-c", str(SOURCES / RUNTIME)]
    log = scratch / "search-errors"
    process = _start_compiler([*command, "-o", _SEARCH_OBJECT], log)
    try:
        _ends_within(process, None)
    finally:
        processes.end(process)
    if code := process.returncode:
        raise BuildError(f"the C compiler rejected the search: {_first_error(log.read_text(errors='replace'), code)}")
    return (scratch / _SEARCH_OBJECT).read_bytes()


def _first_error(output: str, code: int) -> str:
    lines = [line for line in output.splitlines() if "error" in line] or output.splitlines()
    return lines[0].strip() if lines else f"it ended with exit code {code}"


# --- prebuilt files ---------------------------------------------------------------------------------


def prebuild_search() -> None:
    """Add the search to the prebuilt files. Raises BuildError."""
    with tempfile.TemporaryDirectory(prefix="quorate-") as scratch, _start_errors_as_build_error():
        (prebuilt.DIRECTORY / _prebuilt_search_name()).write_bytes(_compile_search(Path(scratch)))


def prebuild(work: CompileJob) -> None:
    """Add a library for all processors of this architecture to the prebuilt files. Raises BuildError."""
    with closing(Compilation(work, is_tuned=False)) as compilation:
        shutil.copy(compilation.wait_for_file(), prebuilt.DIRECTORY / _prebuilt_name(work))


def _load_prebuilt(work: CompileJob) -> ctypes.CDLL | None:
    file = prebuilt.find(_prebuilt_name(work))
    try:
        return None if file is None else _load_copy(file, work.copy) if work.copy else _load(file)
    except OSError:  # made for another system
        return None


@cache
def _load_copy(file: Path, _number: int) -> ctypes.CDLL:
    """Load a library once more for each number. The loader shares the variables of one file."""
    with tempfile.TemporaryDirectory(prefix="quorate-", dir=directory("native")) as scratch:
        return _load(Path(shutil.copy(file, scratch)))


def _prebuilt_name(work: CompileJob) -> str:
    """The name depends on neither the compiler nor the level, so the library replaces those of all levels."""
    return digest(work.source, work.kernel or "", *work.defines, source_digest(SOURCES)) + ".so"


def _prebuilt_search_name() -> str:
    return source_digest(SOURCES) + ".o"


# --- the cache --------------------------------------------------------------------------------------


def cache_store() -> Store:
    return Store(directory("native"))


def library_name(work: CompileJob) -> str:
    return _cache_key(work.source, work.kernel or "", *_compiler_options(work), str(work.copy)) + ".so"


def _search_object_name() -> str:
    return _cache_key(*_SEARCH_OPTIONS) + ".o"


def _cache_key(*parts: str) -> str:
    """The cache key for the result of compiling these parts."""
    return digest(*parts, source_digest(SOURCES), _require_compiler().identity, _processor_features())


@cache
def _processor_features() -> str:
    """The processor features that the compiler can use. Machines with other features can share the cache."""
    try:
        text = Path("/proc/cpuinfo").read_text(encoding="utf-8", errors="replace")
    except OSError:
        text = ""
    features = sorted({line for line in text.splitlines() if line.startswith(("flags", "Features", "model name"))})
    return "\n".join([platform.system(), platform.machine(), *features])
