"""Compilation of C source to a loaded library, with a cache.

The cache is in the user's cache directory. Its keys are digests of everything that a library depends on. If nothing can
be cached, a library exists only as long as this process uses it.
"""

from __future__ import annotations

import ctypes
import hashlib
import importlib.util
import os
import platform
import shlex
import shutil
import sys
import tempfile
from collections.abc import Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path

from quorate.support import processes
from quorate.support.cache_directory import directory
from quorate.support.frozen import frozen

SOURCES = Path(__file__).parent / "runtime"
RUNTIME = "runtime.c"
FLAGS = ("-std=gnu11", "-fPIC", "-pthread", "-w", "-finline-functions-called-once")
TUNED = "-march=native"
MOST_KEPT = 4000
"""The maximum number of libraries in the cache. Most have about 30 kB."""


class BuildError(Exception):
    """The compiler is missing or reported an error. The message is one sentence."""


@frozen
class Compiler:
    """The command of a C compiler, and a text that identifies the compiler and its version."""

    command: tuple[str, ...]
    identity: str


@cache
def find_compiler() -> Compiler | None:
    """The compiler named by $CC, else `cc`, `gcc` or `clang`, else the one in the `ziglang` package, else None."""
    if sys.platform == "win32":
        return None
    wished = _wished()
    for command in (wished, ["cc"], ["gcc"], ["clang"]):
        path = shutil.which(command[0]) if command else None
        if path is None:
            continue
        found = (os.path.abspath(path), *command[1:])  # because it runs in another directory
        if version := _version(found):
            return Compiler(found, version)
    if importlib.util.find_spec("ziglang") is not None:
        from importlib import metadata

        return Compiler(tuple(processes.module("ziglang", "cc")), f"ziglang {metadata.version('ziglang')}")
    return None


def _wished() -> list[str]:
    """The words of $CC, or an empty list if its quotes do not match."""
    try:
        return shlex.split(os.environ.get("CC", ""))
    except ValueError:
        return []


def _version(command: tuple[str, ...]) -> str | None:
    """The command and its output for `--version`, or None if it does not work."""
    try:
        run = processes.run([*command, "--version"], seconds=10)
    except OSError:
        return None
    return " ".join(command) + "\n" + run.stdout if run.returncode == 0 else None


@frozen
class Work:
    """A program to compile: its C text, the macros to define, and the optimisation level, such as `-O2`.

    Only a model is linked with the search.
    """

    source: str
    defines: tuple[str, ...]
    level: str
    is_model: bool = True


def kept(work: Work) -> ctypes.CDLL | None:
    """The cached library of a program, or None. Raises BuildError if there is no compiler."""
    place = _found(_key_of(work), ".so")
    try:
        return None if place is None else ctypes.CDLL(str(place))
    except OSError:  # made for another system: compile it again
        return None


def build(work: Work) -> ctypes.CDLL:
    """Compile a program, unless its library is cached, and load it. Raises BuildError."""
    found = kept(work)
    if found is not None:
        return found
    with tempfile.TemporaryDirectory(prefix="quorate-") as scratch:
        for tuning in ((TUNED,), ()):
            command, made = _command(work, tuning, Path(scratch))
            failure = _run(command, Path(scratch))
            if failure is None:
                return _loaded(work, made)
    raise BuildError(f"the C compiler rejected the generated program: {failure}")


class Compilation:
    """A compilation in the background. Raises BuildError if the compiler cannot be started."""

    def __init__(self, work: Work) -> None:
        self._work = work
        self._scratch = tempfile.TemporaryDirectory(prefix="quorate-")
        command, self._made = _command(work, (TUNED,), Path(self._scratch.name))
        try:
            self._process = processes.start(command, directory=self._made.parent)
        except OSError as error:
            self._scratch.cleanup()
            raise BuildError(str(error)) from None

    @property
    def done(self) -> bool:
        return self._process.poll() is not None

    def library(self) -> ctypes.CDLL | None:
        """The library, after waiting for the compiler. None if the compiler failed."""
        if self._process.wait() == 0:
            with suppress(BuildError):
                return _loaded(self._work, self._made)
        return None

    def close(self) -> None:
        """End the compiler if it is still running, and delete its files."""
        processes.end(self._process)
        self._scratch.cleanup()


def _compiler() -> Compiler:
    found = find_compiler()
    if found is None:
        raise BuildError("there is no C compiler (`cc`, or `pip install ziglang`)")
    return found


def _key_of(work: Work) -> str:
    return _key([work.source, *_options(work)], _compiler())


def _options(work: Work) -> list[str]:
    return [*FLAGS, work.level, *(f"-D{name}" for name in work.defines)]


def _command(work: Work, tuning: Sequence[str], scratch: Path) -> tuple[list[str], Path]:
    """The command that compiles a program in a scratch directory, and the path of the library that it creates."""
    compiler, model, library = _compiler(), scratch / "model.c", scratch / "model.so"
    model.write_text(work.source, encoding="ascii")
    search = [str(_runtime_object(compiler, scratch).absolute())] if work.is_model else []
    files = [str(model), *search, "-shared", "-o", str(library)]
    return [*compiler.command, *_options(work), *tuning, f"-I{SOURCES}", *files], library


def _loaded(work: Work, made: Path) -> ctypes.CDLL:
    """Load a new library, from the cache if it can be stored there. Raises BuildError if it cannot be loaded."""
    try:
        return ctypes.CDLL(str(_store(made, _key_of(work)) or made))
    except OSError as error:
        raise BuildError(f"the compiled library cannot be loaded: {error}") from None


def _runtime_object(compiler: Compiler, scratch: Path) -> Path:
    """The compiled search, which is the same for all programs."""
    options = (*FLAGS, "-O2")
    key = _key(options, compiler)
    if (place := _found(key, ".o")) is not None:
        return place
    made = scratch / "runtime.o"
    failure = _run(
        [*compiler.command, *options, f"-I{SOURCES}", "-c", str(SOURCES / RUNTIME), "-o", str(made)], scratch
    )
    if failure is not None:
        raise BuildError(f"the C compiler rejected the search: {failure}")
    return _store(made, key) or made


def _run(command: Sequence[str], scratch: Path) -> str | None:
    """Run a compiler in a scratch directory. Returns its first error message, or None if it succeeds."""
    try:
        ran = processes.run(command, directory=scratch)
    except OSError as error:
        return str(error)
    if ran.returncode == 0:
        return None
    lines = [line for line in ran.stderr.splitlines() if "error" in line] or ran.stderr.splitlines()
    return lines[0].strip() if lines else f"it ended with exit code {ran.returncode}"


# --- the cache --------------------------------------------------------------------------------------


def _key(parts: Sequence[str], compiler: Compiler) -> str:
    """The cache key for the result of compiling these parts."""
    return _digest([*parts, _runtime_text(), compiler.identity, _machine()])


def _found(key: str, ending: str) -> Path | None:
    """The cached file for a key, if it is not damaged. Loading a damaged library would crash this process."""
    home = directory("native")
    for place in _files(home, f"{key}-", ending) if home is not None else ():
        with suppress(OSError):
            if place.name == _name(key, place.read_bytes(), ending):
                os.utime(place)
                return place
            place.unlink()
    return None


def _files(home: Path, beginning: str, ending: str) -> list[Path]:
    """Like `glob`, which is several times slower in a large directory."""
    try:
        return [home / name for name in os.listdir(home) if name.startswith(beginning) and name.endswith(ending)]
    except OSError:
        return []


def _store(made: Path, key: str) -> Path | None:
    """Copy a file into the cache atomically, and delete the libraries that were not used for the longest time."""
    home = directory("native")
    if home is None or not made.exists():
        return None
    draft = home / f"{key}.{os.getpid()}"
    try:
        content = made.read_bytes()
        place = home / _name(key, content, made.suffix)
        draft.write_bytes(content)
        os.replace(draft, place)
    except OSError:
        draft.unlink(missing_ok=True)
        return None
    with suppress(OSError):
        _prune(home)
    return place


def _name(key: str, content: bytes, ending: str) -> str:
    """The name of a file in the cache, which contains a digest of its content."""
    return f"{key}-{hashlib.sha256(content).hexdigest()}{ending}"


def _prune(directory: Path) -> None:
    def used(path: Path) -> float:
        try:
            return path.stat().st_mtime
        except OSError:  # another process deleted it
            return 0.0

    if len(os.listdir(directory)) > MOST_KEPT:  # delete a quarter, so that this is rarely necessary
        for path in sorted(_files(directory, "", ".so"), key=used)[: -MOST_KEPT * 3 // 4]:
            path.unlink(missing_ok=True)


def _digest(parts: Sequence[str]) -> str:
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:32]


@cache
def _runtime_text() -> str:
    """The text of all C files that are written by hand."""
    files = sorted(path for path in SOURCES.iterdir() if path.suffix in (".c", ".h"))
    return "\n".join(path.read_text(encoding="utf-8") for path in files)


@cache
def _machine() -> str:
    """The processor features that the compiler can use. Machines with other features can share the cache."""
    try:
        text = Path("/proc/cpuinfo").read_text(encoding="utf-8", errors="replace")
    except OSError:
        text = ""
    features = sorted({line for line in text.splitlines() if line.startswith(("flags", "Features", "model name"))})
    return "\n".join([platform.system(), platform.machine(), *features])
