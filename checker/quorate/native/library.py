"""Python interface of the native search, with ctypes.

The structures and functions correspond to those in runtime.h. They pass numbers and bytes, and do not depend on a spec.
"""

import ctypes
import threading
from array import array
from collections.abc import Callable, Iterator, Sequence
from enum import IntEnum
from queue import SimpleQueue
from typing import TYPE_CHECKING

from quorate.search.answer import End
from quorate.support import machine
from quorate.support.budget import STOPS, Cause, cause_of
from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.search.problem import Problem


class SearchEnd(IntEnum):
    """Why a search in C ended; see ending.h."""

    COMPLETE = 0
    FOUND = 1
    DEPTH = 2
    TIME = 3
    MEMORY = 4
    INTERRUPTED = 5
    CAPACITY = 6
    STATES = 7
    STEPS = 8
    CAREFUL = 9

    @property
    def end(self) -> End:
        """The same for an answer. The caller deals with `CAPACITY`, `STEPS` and `CAREFUL`, which have none."""
        return End[self.name]


class Stop(IntEnum):
    """Whether a finding ends the search: never, alone, or only together with all others of this kind.

    See ending.h.
    """

    NEVER = 0
    ALONE = 1
    TOGETHER = 2
    TARGET = 3
    IGNORED = 4

    @staticmethod
    def for_subject(problem: Problem, subject: int) -> Stop:
        if subject == problem.target:
            return Stop.TARGET
        if problem.ignores(subject):
            return Stop.IGNORED
        if subject in problem.stop_on:
            return Stop.ALONE
        return Stop.TOGETHER if subject in problem.enough else Stop.NEVER


class _Options(ctypes.Structure):
    _fields_ = (
        ("threads", ctypes.c_uint32),
        ("max_depth", ctypes.c_uint32),
        ("max_bytes", ctypes.c_uint64),
        ("max_seconds", ctypes.c_double),
        ("initial_slots", ctypes.c_uint32),
        ("stop_on", ctypes.POINTER(ctypes.c_uint8)),
        ("max_states", ctypes.c_uint64),
        ("starts", ctypes.c_char_p),
        ("start_count", ctypes.c_uint32),
    )


class _Progress(ctypes.Structure):
    _fields_ = (
        ("states", ctypes.c_uint64),
        ("transitions", ctypes.c_uint64),
        ("expanded", ctypes.c_uint64),
        ("bytes", ctypes.c_uint64),
        ("depth", ctypes.c_uint32),
        ("seconds", ctypes.c_double),
    )


class _Finding(ctypes.Structure):
    _fields_ = (
        ("found", ctypes.c_uint32),
        ("depth", ctypes.c_uint32),
        ("action", ctypes.c_uint32),
        ("is_step", ctypes.c_uint32),
    )


class _Shape(ctypes.Structure):
    _fields_ = tuple(
        (name, ctypes.c_uint32) for name in ("state_bytes", "actions", "findings", "bounds", "hash_compact")
    )


@frozen
class Settings:
    """The limits of a search, see `Options` in runtime.h. By default, it may use 80 % of the memory."""

    threads: int
    stop_on: Sequence[Stop]
    depth: int | None = None
    memory: int | None = None
    seconds: float | None = None
    slots: int = 0
    states: int | None = None
    starts: Sequence[bytes] = ()


@frozen
class Counts:
    """The current counts of a search, or the final ones."""

    states: int
    transitions: int
    expanded: int
    depth: int
    seconds: float
    bytes: int


SAMPLES = 128
"""The rows in a table of samples, as in runtime.h."""


@frozen
class LevelSample:
    """The packed state with the least hash at a depth."""

    depth: int
    hash: int
    packed: bytes


def read_samples(table: int, state_bytes: int) -> list[LevelSample]:
    """The samples in the table at an address; see `search_samples`."""
    row = 8 * (2 + (state_bytes + 7) // 8)
    heads = ((at, *(ctypes.c_uint64 * 2).from_address(at)) for at in range(table, table + SAMPLES * row, row))
    return [
        LevelSample(depth - 1, hash_, ctypes.string_at(at + 16, state_bytes)) for at, depth, hash_ in heads if depth
    ]


def _word_array(packed: bytes) -> ctypes.Array[ctypes.c_uint64]:
    words = (ctypes.c_uint64 * ((len(packed) + 7) // 8))()
    ctypes.memmove(words, packed, len(packed))
    return words


class OutOfMemory(MemoryError):
    """The system does not provide the memory that a search needs to start, or to give its results."""


def run_in_thread[T](
    function: Callable[[], T], poll: Callable[[], None], every: float, stop: Callable[[Cause], None]
) -> T:
    """The result of a function, which runs in its own thread. Calls `poll` every `every` seconds.

    If one of `STOPS` arrives meanwhile, `stop` must make the function end soon, and keep the cause for the caller.
    """
    result: list[T] = []
    errors: list[BaseException] = []
    # An interrupt can leave an `Event` locked forever.
    running, has_ended = threading.Lock(), False
    may_begin: SimpleQueue[None] = SimpleQueue()  # only once an interrupt would stop the function

    def run() -> None:
        nonlocal has_ended
        may_begin.get()
        try:
            result.append(function())
        except BaseException as error:
            errors.append(error)
        has_ended = True
        running.release()

    running.acquire()
    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    while not has_ended:
        try:
            may_begin.put(None)
            while not (has_ended or running.acquire(timeout=every)):
                poll()
        except STOPS as reason:
            stop(cause_of(reason))
        except BaseException as error:  # such as a test's timeout; the caller must not free what the function uses
            errors.append(error)
            stop("interrupted")
    thread.join()  # this frees its large stack, which the traceback of an error would keep
    if errors:
        raise errors[0]
    return result[0]


class Library:
    """A model that was compiled with a kernel."""

    def __init__(self, library: ctypes.CDLL, descriptor: str = "kernel") -> None:
        self._c = library
        library.search_new.restype = library.search_samples.restype = ctypes.c_void_p
        library.search_has.restype, library.search_successors.restype = ctypes.c_bool, ctypes.c_uint64
        library.search_trace.restype, library.search_state.restype = ctypes.c_int64, ctypes.c_bool
        library.search_adopt.restype = library.search_choose_witness.restype = ctypes.c_bool
        self.shape = _Shape.in_dll(library, descriptor)
        self.code = ctypes.c_void_p(ctypes.addressof(self.shape))  # the whole descriptor

    def canonical(self, packed: bytes) -> bytes:
        """The canonical form of a packed state. The program must support symmetry.

        It is the least packed state that results from renaming elements.
        """
        least = _word_array(packed)
        self._c.model_canonical(_word_array(packed), least)
        return bytes(least)[: len(packed)]

    def search(self, settings: Settings) -> Search:
        """A new search, which is not started yet. Raises OutOfMemory."""
        return Search(self._c, self.shape, settings)


class Search:
    """One search; call `close` when its results have been read. `stopped`: why it was stopped from outside."""

    stopped: Cause | None = None

    def __init__(self, library: ctypes.CDLL, shape: _Shape, settings: Settings) -> None:
        self._c, self._shape = library, shape
        stop_on = (ctypes.c_uint8 * shape.findings)(*map(int, settings.stop_on))
        self._starts = b"".join(settings.starts)  # the search reads them
        options = _Options(
            threads=settings.threads,
            max_depth=0xFFFFFFFF if settings.depth is None else min(settings.depth, 0xFFFFFFFF),
            max_bytes=settings.memory or machine.memory() // 10 * 8,
            max_seconds=settings.seconds or 0.0,
            initial_slots=settings.slots,
            stop_on=ctypes.cast(stop_on, ctypes.POINTER(ctypes.c_uint8)),
            max_states=min(settings.states or 0, 1 << 63),
            starts=self._starts,
            start_count=len(settings.starts),
        )
        self._search = ctypes.c_void_p(library.search_new(ctypes.byref(shape), ctypes.byref(options)))
        if not self._search:
            raise OutOfMemory

    def run(self, poll: Callable[[], None], every: float) -> SearchEnd:
        """Run the search until it ends, and call `poll` every `every` seconds."""
        return SearchEnd(self.call(lambda: self._c.search_run(self._search), poll, every))

    def set_break(self, states: int, depth: int | None) -> None:
        """Let `run` return `STEPS` before a level that is deeper, or that follows more stored states."""
        most_depth = 0xFFFFFFFF if depth is None else min(depth, 0xFFFFFFFF)
        self._c.search_set_break(self._search, ctypes.c_uint64(states), ctypes.c_uint32(most_depth))

    def call[T](self, function: Callable[[], T], poll: Callable[[], None] = lambda: None, every: float = 0.1) -> T:
        """The result of a function of the library, which runs in its own thread. Each of `STOPS` stops the search."""
        return run_in_thread(function, poll, every, self._stop)

    def _stop(self, why: Cause) -> None:
        self.stopped = why
        self._c.search_stop(self._search)
        self.pause(False)

    def stop(self) -> None:
        """Make the search end soon, without a cause from outside."""
        self._c.search_stop(self._search)

    def pause(self, paused: bool) -> None:
        """Make the threads of the search wait, or let them go on."""
        self._c.search_pause(self._search, ctypes.c_bool(paused))

    def found_numbers(self) -> tuple[int, ...]:
        """The numbers of the findings in the complete levels. Can be called at any time."""
        return tuple(number for number in range(self._shape.findings) if self.finding(number))

    @property
    def handle(self) -> ctypes.c_void_p:
        """The pointer to the search, for other libraries."""
        return self._search

    def counts(self) -> Counts:
        """The current counts. Can be called at any time."""
        p = _Progress()
        self._c.search_progress(self._search, ctypes.byref(p))
        return Counts(p.states, p.transitions, p.expanded, p.depth, p.seconds, p.bytes)

    def level_sizes(self, most: int) -> tuple[int, ...]:
        """The sizes of the last complete levels. Can be called at any time."""
        sizes = (ctypes.c_uint64 * most)()
        count = self._c.search_levels(self._search, sizes, most)
        return tuple(sizes[:count])

    def switch_library(self, other: Library) -> bool:
        """Continue with optimised code for the same program. Returns False if `other` is another program."""
        return bool(self._c.search_adopt(self._search, other.code))

    def action_counts(self) -> tuple[list[int], list[int], list[int]]:
        """The steps taken and states discovered by each action, and the states in which each bound disabled a step."""
        taken = (ctypes.c_uint64 * self._shape.actions)()
        discovered = (ctypes.c_uint64 * self._shape.actions)()
        bounds = (ctypes.c_uint64 * max(1, self._shape.bounds))()
        self._c.search_counts(self._search, taken, discovered, bounds)
        return list(taken), list(discovered), list(bounds)[: self._shape.bounds]

    def finding(self, number: int) -> tuple[int, bool] | None:
        """The depth of a finding, and whether it is about a step. None if it was not found."""
        finding = _Finding()
        self._c.search_finding(self._search, number, ctypes.byref(finding))
        return (finding.depth, bool(finding.is_step)) if finding.found else None

    def run_to(self, number: int, capacity: int) -> list[bytes]:
        """The packed states of the run to a finding. `capacity`: the maximum number of states."""
        size = self._shape.state_bytes
        buffer = (ctypes.c_uint8 * (capacity * size))()
        count = self._c.search_trace(self._search, number, buffer, capacity)
        if count < 0:
            raise OutOfMemory
        packed = bytes(buffer)
        return [packed[i * size : (i + 1) * size] for i in range(count)]

    def runs_to_target(self, number: int, capacity: int) -> Iterator[list[bytes]]:
        """Like `run_to`, for each witness that was kept of the finding with `Stop.TARGET`."""
        witness = 0
        while self._c.search_choose_witness(self._search, number, witness):
            yield self.run_to(number, capacity)
            witness += 1

    def samples(self) -> list[LevelSample]:
        """A state of each level that was expanded, up to `SAMPLES`. They do not depend on the threads."""
        return read_samples(self._c.search_samples(self._search), self._shape.state_bytes)

    def has_state(self, packed: bytes) -> bool:
        """Whether the search has stored a state, which must be canonical."""
        return bool(self._c.search_has(self._search, _word_array(packed)))

    def find_missing(self, states: Sequence[bytes]) -> set[bytes]:
        """Return those of the canonical states that the search has not stored."""
        return {packed for packed in states if not self.has_state(packed)}

    def state(self, number: int) -> bytes:
        """The packed state with a number, after the search. Raises IndexError if it is not stored."""
        words = (ctypes.c_uint64 * ((self._shape.state_bytes + 7) // 8))()
        if not self._c.search_state(self._search, ctypes.c_uint64(number), words):
            raise IndexError(number)
        return bytes(words)[: self._shape.state_bytes]

    def states(self, numbers: range) -> bytes:
        """The packed states with these numbers, each in whole words. Their levels must be complete."""
        words = (ctypes.c_uint64 * (len(numbers) * ((self._shape.state_bytes + 7) // 8)))()
        self._c.search_states(self._search, ctypes.c_uint64(numbers.start), ctypes.c_uint64(numbers.stop), words)
        return bytes(words)

    def witness(self, number: int) -> tuple[int, bytes, bytes]:
        """The action of a finding, the packed state that shows it, and the state after it if it is about a step."""
        finding, size = _Finding(), 8 * ((self._shape.state_bytes + 7) // 8)
        words = _word_array(bytes(2 * size))
        self._c.search_finding(self._search, number, ctypes.byref(finding))
        self._c.search_witness(self._search, number, words)
        return finding.action, bytes(words)[:size], bytes(words)[size:] if finding.is_step else b""

    def observe(self, before_level: Callable[[], None]) -> None:
        """Call a function before each level is expanded, in the thread of the search. It must not raise."""
        self._observer = ctypes.CFUNCTYPE(None)(before_level)
        self._c.search_observe(self._search, self._observer)

    def used_bits(self) -> int:
        """The bits that are set in some stored state before the last level. They do not depend on the threads."""
        used, scratch = (_word_array(bytes(self._shape.state_bytes)) for _ in range(2))
        self._c.search_used_bits(self._search, used, scratch)
        return int.from_bytes(bytes(used), "little")

    def add_to_sketches(self, numbers: range, masks: Sequence[bytes], sketches: int) -> None:
        """Add the states with these numbers to the sketches at an address, after the search; see spread.h."""
        first, end, joined = ctypes.c_uint64(numbers.start), ctypes.c_uint64(numbers.stop), _word_array(b"".join(masks))
        scratch = _word_array(masks[0])  # for one state
        self._c.search_spread(self._search, first, end, joined, len(masks) - 1, ctypes.c_void_p(sketches), scratch)

    def successors(self, packed: bytes, most: int) -> set[bytes] | None:
        """The canonical states after the steps from any state, or None if there are more than `most` steps.

        Steps to the same state may be missing. The search must be one that never runs.
        """
        state = _word_array(packed)
        out = (ctypes.c_uint64 * (len(state) * (most + 1)))()
        count = self._c.search_successors(self._search, state, out, ctypes.c_uint64(most))
        joined, size = bytes(out), 8 * len(state)
        return None if count > most else {joined[i * size : i * size + len(packed)] for i in range(count)}

    def fair_graph(
        self, observed: bytes, strong: Sequence[bool], poll: Callable[[], None] = lambda: None
    ) -> NativeFairGraph:
        """The steps of all stored states with their fairness; see stored_graph.h. `observed` are the bits of a state
        whose change counts, and `strong` has an entry for each action. Close it before the search."""
        return NativeFairGraph(self, self._c, self._shape.state_bytes, observed, strong, poll)

    def close(self) -> None:
        """Free the memory of the search."""
        self._c.search_free(self._search)
        self._search = ctypes.c_void_p()


class FairStatus(IntEnum):
    """The answer of stored_graph.h."""

    NONE = 0
    RUN = 1
    STOPPED = 2
    MEMORY = 3
    UNSUPPORTED = 4


class _CQuery(ctypes.Structure):
    _fields_ = (
        ("begin", ctypes.c_uint64),
        ("avoid", ctypes.c_uint64),
        ("lasting", ctypes.c_uint64),
        ("initial", ctypes.c_uint32),
        ("within", ctypes.c_uint32),
        ("excluded", ctypes.c_char_p),
        ("missed", ctypes.c_uint64),
        ("hidden", ctypes.c_uint32),
        ("unaided", ctypes.c_uint32),
    )


@frozen
class NativeQuery:
    """A kind of run, as `FairQuestion` in fair_graph.h. Sets of goals are given as bits."""

    begin: int
    avoid: int
    lasting: int
    initial: bool
    within: bool
    excluded: Sequence[bool]
    missed: int = 0
    hidden: bool = False


def _to_c_query(wanted: NativeQuery) -> _CQuery:
    goals = wanted.begin, wanted.avoid, wanted.lasting
    return _CQuery(*goals, wanted.initial, wanted.within, bytes(wanted.excluded), wanted.missed, wanted.hidden)


MAX_TRUNCATED_RUNS = 64  # as in leads.h


class _TruncatedRun(ctypes.Structure):
    _fields_ = tuple((name, ctypes.c_uint32) for name in ("passes", "state", "first", "end"))


class _FairNode(ctypes.Structure):
    _fields_ = (
        ("first", ctypes.c_uint64),
        ("end", ctypes.c_uint64),
        ("goals", ctypes.c_uint64),
        ("initial", ctypes.c_bool),
        ("bounded", ctypes.c_bool),
    )


@frozen
class FairNode:
    """A state of the graph. `goals` are bits. `bounded`: a bound disables a step, fair or not.

    Each step has its action, the key of its fairness group or 0, and the packed state after it. Each fair step that a
    bound disables has only its key, in `cut`.
    """

    steps: frozenset[tuple[int, int, bytes]]
    cut: frozenset[int]
    goals: int
    initial: bool
    bounded: bool


class NativeFairGraph:
    """The stored states with their fair steps. Check `status` before other methods are called."""

    def __init__(
        self,
        search: Search,
        library: ctypes.CDLL,
        state_bytes: int,
        observed: bytes,
        strong: Sequence[bool],
        watch: Callable[[], None],
    ) -> None:
        self._c, self._search, self._state_bytes = library, search, state_bytes
        library.fair_graph.restype = ctypes.c_void_p
        library.fair_occurs.restype = library.fair_limited.restype = library.fair_meets_bound.restype = ctypes.c_bool
        library.fair_node.restype = library.fair_edge.restype = ctypes.c_bool
        bits, kinds = _word_array(observed.ljust(state_bytes, b"\0")), bytes(strong)
        self._kept = (bits, kinds)  # the graph reads them
        self._graph = ctypes.c_void_p(search.call(lambda: library.fair_graph(search.handle, bits, kinds), watch))

    @property
    def status(self) -> FairStatus:
        """Why the graph cannot be used, or NONE."""
        return FairStatus(self._c.fair_status(self._graph)) if self._graph else FairStatus.MEMORY

    @property
    def outcome(self) -> SearchEnd:
        """What stopped the work, if the status is STOPPED."""
        return SearchEnd(self._c.fair_outcome(self._graph))

    def unfold(self, quotients: array[int], images: array[int], permutations: int) -> None:
        """Replace a graph of orbits by that of all states; see unfolding.h. Check `status` afterwards."""
        self._c.fair_unfold.restype = ctypes.c_void_p
        tables = quotients.tobytes(), images.tobytes(), permutations, len(images) // permutations
        orbits, self._graph = self._graph, ctypes.c_void_p()
        self._graph = ctypes.c_void_p(self._search.call(lambda: self._c.fair_unfold(orbits, *tables)))

    def permutation_at(self, place: int) -> int:
        """The number of the permutation that a state of the last run needs, if the graph is unfolded."""
        return int(self._c.fair_permutation(self._graph, place))

    def find_run(self, wanted: NativeQuery) -> tuple[list[bytes], int] | None:
        """The packed states of a run, and where its loop begins. None if there is none, or the status has changed."""
        return self._run(self._c.fair_run, wanted)

    def dead_end(self, wanted: NativeQuery, needed: Sequence[bool]) -> tuple[list[bytes], int] | None:
        """The same for a run to a dead end; see dead_ends.h."""
        return self._run(self._c.fair_dead_end, wanted, bytes(needed) if any(needed) else None)

    def _run(self, look: Callable[..., int], wanted: NativeQuery, *more: object) -> tuple[list[bytes], int] | None:
        question = _to_c_query(wanted)
        status = self._search.call(lambda: look(self._graph, ctypes.byref(question), *more))
        if FairStatus(status) is not FairStatus.RUN:
            return None
        loop_from = ctypes.c_uint32()
        length = self._c.fair_path(self._graph, ctypes.byref(loop_from))
        return [*map(self._state, range(length))], loop_from.value

    def truncated_runs(self, wanted: NativeQuery) -> list[tuple[int, list[bytes]]]:
        """The passes and the packed states of each truncated run; see leads.h. Check `status` afterwards."""
        question, leads = _to_c_query(wanted), (_TruncatedRun * MAX_TRUNCATED_RUNS)()
        self._search.call(lambda: self._c.fair_leads(self._graph, ctypes.byref(question), leads))
        found = (lead for lead in leads if lead.passes and self.status is FairStatus.NONE)
        return [(lead.passes, [*map(self._state, range(lead.first, lead.end))]) for lead in found]

    def _state(self, place: int) -> bytes:
        packed = (ctypes.c_uint8 * self._state_bytes)()
        self._c.fair_state(self._graph, place, packed)
        return bytes(packed)

    def node(self, packed: bytes) -> FairNode | None:
        """What the graph has for a canonical state, or None if it is not stored."""
        node, steps, cut = _FairNode(), set[tuple[int, int, bytes]](), set[int]()
        if not self._c.fair_node(self._graph, _word_array(packed), ctypes.byref(node)):
            return None
        action, key, after = ctypes.c_uint32(), ctypes.c_uint64(), (ctypes.c_uint8 * len(packed))()
        for number in range(node.first, node.end):
            if self._c.fair_edge(self._graph, ctypes.c_uint64(number), ctypes.byref(action), ctypes.byref(key), after):
                steps.add((action.value, key.value, bytes(after)))
            else:
                cut.add(key.value)
        return FairNode(frozenset(steps), frozenset(cut), node.goals, node.initial, node.bounded)

    def goals_occur(self, goals: int) -> bool:
        """Whether all these goals are true in some state."""
        return bool(self._c.fair_occurs(self._graph, ctypes.c_uint64(goals)))

    def meets_bound(self, wanted: NativeQuery) -> bool:
        """Whether a bound disables any step of a run of this kind after it has begun. Check `status` afterwards."""
        question = _to_c_query(wanted)
        return bool(self._search.call(lambda: self._c.fair_meets_bound(self._graph, ctypes.byref(question))))

    def bound_cuts_fair_step(self) -> bool:
        """Whether a bound disables a fair step."""
        return bool(self._c.fair_limited(self._graph))

    def close(self) -> None:
        """Free the graph."""
        self._c.fair_free(self._graph)
        self._graph = ctypes.c_void_p()
