"""Shared code for compiling and loading the engines in C."""

import ctypes
import itertools
import os
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path

from quorate.native.build import SOURCES, BuildError, Compilation, CompileJob, build, load_cached
from quorate.native.compiler.errors import UnsupportedError
from quorate.search.capabilities import Unavailable
from quorate.support.budget import Budget
from quorate.support.digests import source_digest
from quorate.support.nesting import stack_limit

FIRST_CAPACITY, MAX_CAPACITY = 16, 4096
"""The capacity of lists in the first program, and the maximum capacity."""


class TooManyItems(Unavailable):
    """Even the greatest capacity of lists is too small."""

    def __init__(self) -> None:
        super().__init__(f"a collection may have more than {MAX_CAPACITY} items")


def capacities_to_try(capacity: int = FIRST_CAPACITY) -> Iterator[int]:
    """The capacities of lists to try, from this one on."""
    while capacity <= MAX_CAPACITY:
        yield capacity
        capacity *= 2


@contextmanager
def compile_errors_as_unavailable() -> Iterator[None]:
    """Raises Unavailable if the block cannot generate or compile a model."""
    try:
        yield
    except (UnsupportedError, BuildError) as reason:
        raise Unavailable(str(reason)) from None
    except RecursionError:
        raise Unavailable(f"a step or expression is nested too deeply to be compiled: {stack_limit()}") from None


def include_line(file: Path) -> str:
    """The line that includes a C file of this program. It has a digest of that folder, for the cache."""
    return f'#include "{os.path.relpath(file, SOURCES)}" /* {source_digest(file.parent)} */\n'


_IN_USE: dict[CompileJob, object] = {}


@contextmanager
def private_library(
    source: str, defines: Sequence[str], level: str, kernel: str, budget: Budget
) -> Iterator[ctypes.CDLL]:
    """The library of a model with static variables. Users at the same time get different copies. Raises as `build`."""
    # The key has no level, because one prebuilt file serves all levels.
    copies = (CompileJob(source, tuple(defines), "", kernel, n) for n in itertools.count())
    work = next(each for each in copies if _IN_USE.setdefault(each, copies) is copies)
    try:
        yield build(replace(work, level=level), budget)
    finally:
        del _IN_USE[work]


def runtime_job(file: Path) -> CompileJob:
    """The compilation of a C file that is the same for all models."""
    return CompileJob(include_line(file), (), "-O2", kernel=None)


def build_with_runtime(shared: CompileJob, model: CompileJob) -> tuple[ctypes.CDLL, ctypes.CDLL]:
    """The libraries of a runtime and of a model, which are compiled at the same time. Raises BuildError."""
    if (found := load_cached(shared)) is not None:
        return found, build(model)
    with closing(Compilation(shared)) as compilation:
        made = build(model)
        return compilation.result(), made


QUICK, THOROUGH = "-Og", "-O3"
"""Optimisation levels of the compiler before a search starts, and while it runs.

With `-Og`, the compiler needs two thirds of the time that it needs with `-O1`, and the code is 25 % slower.
"""
