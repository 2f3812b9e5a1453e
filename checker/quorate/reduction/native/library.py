"""Python interface of the search in C, with ctypes. The structures and numbers are those of runtime/interface.h."""

import ctypes
from collections.abc import Callable, Sequence
from ctypes import POINTER, c_char_p, c_uint64, c_void_p
from enum import IntFlag
from functools import partial
from pathlib import Path

from quorate.native.build import CompileJob
from quorate.native.kernels import QUICK, build_with_runtime, include_line
from quorate.native.library import OutOfMemory, SearchEnd, run_in_thread
from quorate.native.monitoring import POLL_SECONDS
from quorate.native.runtimes import TieredRuntime
from quorate.support.budget import Cause

SOURCES = Path(__file__).parent / "runtime"
SEARCH = SOURCES / "search.c"
MAX_NODES, MAX_SAMPLES, NO_KIND = 63, 512, (1 << 32) - 1
NO_SUMMARY = (1 << 32) - 1


class FindingFlags(IntFlag):
    """Whether a finding needs a run, whether the search pauses to confirm it, and whether it evaluates it further."""

    WITH_RUN = 1
    AT_ONCE = 2
    PARTIAL = 4


def _word_fields(names: str) -> list[tuple[str, type[c_uint64]]]:
    return [(name, c_uint64) for name in names.split()]


class KindRow(ctypes.Structure):
    _fields_ = _word_fields("word words width head capacity watchers closes")


class ActionRow(ctypes.Structure):
    _fields_ = _word_fields("nodes kind shared delayable")


class PartRow(ctypes.Structure):
    _fields_ = (*_word_fields("goal is_step nodes arity centre summary choosable chosen"), ("mask", POINTER(c_uint64)))


class Task(ctypes.Structure):
    _fields_ = (
        ("model", c_void_p),
        *_word_fields("state_words variable_words acting_word handled_word"),
        *_word_fields("node_count kind_count action_count goal_count part_count renaming_count renaming_bytes"),
        ("masks", POINTER(c_uint64)),
        ("elements", POINTER(c_uint64)),
        ("counters", POINTER(c_uint64)),
        ("counter_count", c_uint64),
        ("kinds", POINTER(KindRow)),
        ("actions", POINTER(ActionRow)),
        ("parts", POINTER(PartRow)),
        ("renamings", c_char_p),
        ("sources", c_char_p),
        ("stop_on", c_char_p),
        ("findings", c_char_p),
        *_word_fields("reductions careful small_product census threads most_bytes most_states"),
    )


class ReducedCounts(ctypes.Structure):
    _fields_ = _word_fields("stored expanded waiting transitions work")


def build_libraries(runtime: TieredRuntime, text: str) -> tuple[ctypes.CDLL, ctypes.CDLL]:
    """The search, and a model that is compiled quickly, as nearly all of its results are cached. Raises BuildError."""
    model = include_line(SOURCES / "note.h") + text + include_line(SOURCES / "adaptor.c")
    return build_with_runtime(runtime.work, CompileJob(model, (), QUICK, kernel=None))


class ReducedSearch:
    """One search; call `close` when its results have been read. Raises OutOfMemory."""

    def __init__(self, library: ctypes.CDLL, model: ctypes.CDLL, task: Task) -> None:
        self._c, self._task = library, task
        task.model = ctypes.addressof(c_void_p.in_dll(model, "model"))
        library.reduced_new.restype = c_void_p
        library.reduced_finding.restype = library.reduced_census.restype = ctypes.c_int64
        self._search = c_void_p(library.reduced_new(ctypes.byref(task)))
        if not self._search:
            raise OutOfMemory

    def run(self, poll: Callable[[], None]) -> SearchEnd:
        """Run the search until it ends, and call `poll` from time to time. Each of `STOPS` stops the search."""
        return SearchEnd(run_in_thread(lambda: self._c.reduced_run(self._search), poll, POLL_SECONDS, self.stop))

    def switch_library(self, optimised: ctypes.CDLL) -> None:
        """Continue with the same search from a library that was compiled with more optimisation."""
        optimised.reduced_adopt(self._search)

    def stop(self, why: Cause) -> None:
        self._c.reduced_stop(self._search, SearchEnd[why.upper()])

    def counts(self) -> ReducedCounts:
        """The current counts. Can be called at any time."""
        counts = ReducedCounts()
        self._c.reduced_counts(self._search, ctypes.byref(counts))
        return counts

    def occurs(self, mark: int) -> bool:
        """Whether an action has a step or, for the numbers after these, whether a bound disables one."""
        return bool(self._c.reduced_occurs(self._search, mark))

    def run_to(self, finding: int) -> list[bytes] | None:
        """The packed states of the run to a finding, each with the messages of its step. None if it was not found."""
        states = c_void_p()
        count = self._c.reduced_finding(self._search, finding, ctypes.byref(states))
        return None if count < 0 else _read_states(states, count, self._task.state_words)

    def reachable_variables(self) -> list[bytes]:
        """The packed variables of all reachable states, if the task asks for them and the search is complete."""
        variables = c_void_p()
        count = self._c.reduced_census(self._search, ctypes.byref(variables))
        return _read_states(variables, count, self._task.variable_words)

    def first_uncovered(self, states: Sequence[bytes], begins: Sequence[bool]) -> tuple[SearchEnd, int | None]:
        """How the test of a complete search ended, and the position of the first state that it does not cover.

        Each packed state has the messages that are new in its run. `begins`: whether it is the first one of a run.
        """
        missed, joined = c_uint64(), b"".join(states)
        words = (c_uint64 * (len(joined) // 8)).from_buffer_copy(joined)
        cover = partial(
            self._c.reduced_cover, self._search, words, bytes(begins), c_uint64(len(states)), ctypes.byref(missed)
        )
        ending = SearchEnd(run_in_thread(cover, lambda: None, POLL_SECONDS, self.stop))
        return ending, missed.value if ending is SearchEnd.COMPLETE and missed.value < len(states) else None

    def close(self) -> None:
        self._c.reduced_free(self._search)


def _read_states(start: c_void_p, count: int, words: int) -> list[bytes]:
    return [ctypes.string_at((start.value or 0) + 8 * words * i, 8 * words) for i in range(count)]
