"""A model that is compiled for walks, and the searches of `runtime/walks/` on it. Several can run at once."""

import ctypes
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from ctypes import POINTER, byref, c_uint8, c_uint32, c_uint64
from itertools import islice
from pathlib import Path
from typing import ClassVar, Self

from quorate.bounds import Bound
from quorate.interpret.interpreter import State
from quorate.interpret.replay import NotARun
from quorate.language import ir
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.build import SOURCES, WALKER, CompileJob
from quorate.native.compiler.program import Program, generate
from quorate.native.compiler.state_packing import TooLong
from quorate.native.kernels import (
    QUICK,
    TooManyItems,
    build_with_runtime,
    capacities_to_try,
    compile_errors_as_unavailable,
    runtime_job,
)
from quorate.native.library import SearchEnd, Stop
from quorate.native.models import packed_form, state_of
from quorate.native.walks.structures import LABEL_BYTES, CCounts, CRun, CTask
from quorate.search.answer import DEADLOCK
from quorate.search.engine import GOALS, require_supported
from quorate.search.problem import Problem
from quorate.support.budget import Cause
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the walker", groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS
)

_UNLIMITED = 1 << 60
"""Steps, walks or bytes that no search reaches. The runtime can multiply them by a small factor without overflow."""
_PAUSE = 2  # as in sample.h
_FIRST_QUEUE_CAPACITY, _FIRST_LIST_CAPACITY = 8, 32
"""Longer lists make each step slower. Shorter ones make it more likely that the model must be compiled again."""


@frozen
class WalkTask:
    """The input of one search."""

    starts: Sequence[State]
    """The states in which its runs begin."""
    seed: int
    steps: int
    """The limit on steps."""
    memory: int
    """The limit on memory, in bytes."""
    only: int | None = None
    """If given, the search looks for no other subject."""


@frozen
class LabelledRun:
    """A run as the runtime records it. Only the compiled model that made it can repeat it."""

    start: State
    labels: bytes
    """The `Label` (walker.h) of each step."""

    @property
    def length(self) -> int:
        return len(self.labels) // LABEL_BYTES

    def to_c_run(self) -> CRun:
        """A copy of the labels that C can change, as a run from the first start state."""
        return CRun(ctypes.cast(ctypes.create_string_buffer(self.labels), POINTER(c_uint8)), 0, self.length)


@frozen
class WalkResult:
    """The result of one search."""

    ending: SearchEnd
    steps: int
    states: int
    """The distinct states. A novelty search counts only those that it keeps."""
    walks: int
    depth: int
    """The length of the longest run."""
    dropped: int
    """The steps that were left out, because a list was too short."""
    taken: tuple[int, ...]
    """For each action, its steps."""
    discovered: tuple[int, ...]
    """For each action, the counted states that it led to."""
    bounds: Mapping[Bound, int]
    """For each bound that disabled a step, the number of states in which it did."""
    found: Mapping[int, LabelledRun]
    """The first run to each subject that was found."""


def first_capacity(spec: ir.Spec) -> int:
    """The capacity of lists to begin with. There is a queue for each pair of nodes, so queues are shorter."""
    has_queues = any(variable.kind == "channels" for variable in spec.variables)
    return _FIRST_QUEUE_CAPACITY if has_queues else _FIRST_LIST_CAPACITY


def _pack_in_words(program: Program, state: State) -> bytes:
    return packed_form(program, state).ljust(8 * program.layout.state_words, b"\0")


class Walks(ABC):
    """A `model` with the kernel for walks. Its methods prepare `searches`, which the caller runs.

    `subjects` has the subject of each finding, `roles` the number of nodes of each role, and `actions` their number.
    """

    DESCRIPTOR: ClassVar[str] = "walker"

    model: ctypes.CDLL
    searches: ctypes.CDLL
    subjects: Sequence[int]
    roles: Sequence[int]
    actions: int
    bounds: Sequence[Bound]

    @abstractmethod
    def pack_state(self, state: State) -> bytes:
        """All words of a state."""

    @abstractmethod
    def unpack_run(self, subject: int, packed: Iterable[bytes]) -> tuple[State, ...]:
        """The states of a walk, and then the step that a constraint cuts, if only that one shows the subject."""

    @abstractmethod
    def stop_on(self, subject: int) -> Stop:
        """Whether finding a subject ends a search."""

    def prepare_sweep(self, task: WalkTask) -> WalkSearch:
        """A breadth-first search."""
        return WalkSearch(self, task, self.searches.sweep)

    def prepare_sample(self, task: WalkTask, walks: int) -> WalkSearch:
        """Walks without memory. The limit on steps is that of each walk."""
        return WalkSearch(self, task, self.searches.sample, c_uint64(min(walks, _UNLIMITED)))

    def prepare_simulation(self, task: WalkTask, numbers: range, max_states: int, words: int) -> WalkSearch:
        """The walks with these numbers, which test the steps of a random action.

        They count at most `max_states`, which differ in their first `words`.
        """
        arguments = numbers.start, min(numbers.stop - numbers.start, _UNLIMITED), max_states, words
        return WalkSearch(self, task, self.searches.simulate, *map(c_uint64, arguments))

    def prepare_shrink(
        self, subject: int, labelled: LabelledRun, effort: int, seed: int = 0, offers: int = _UNLIMITED
    ) -> ShrinkSearch:
        """The search for a shorter run to a subject. It ends after `effort` steps without success; 0 keeps the run.

        It also ends when the model has made so many `offers` of steps.
        """
        return ShrinkSearch(self, subject, labelled, effort, seed, offers)


class Walker(Walks):
    """A problem in compiled code."""

    RUNTIME: ClassVar[Path] = SOURCES / "walks" / "walks.c"
    ALLOWED: ClassVar[Allowlist] = ALLOWED
    FAIRNESS: ClassVar[bool] = False
    """Whether the model gives the fairness group of each step."""

    @classmethod
    def compile_problem(cls, problem: Problem, capacity: int, starts: Sequence[State]) -> Self:
        """The walker for a problem. The `capacity` of its lists is doubled until the start states fit.

        Raises Unavailable and SpecError.
        """
        require_supported(cls.ALLOWED, problem)
        for each in capacities_to_try(capacity):
            with compile_errors_as_unavailable(), suppress(TooLong):
                program = generate(problem, each, symmetric=False, fairness=cls.FAIRNESS, walks=True)
                for state in starts:
                    _pack_in_words(program, state)
                searches, model = build_with_runtime(
                    runtime_job(cls.RUNTIME), CompileJob(program.text, (), QUICK, WALKER)
                )
                return cls(problem, program, model, searches)
        raise TooManyItems

    def __init__(self, problem: Problem, program: Program, model: ctypes.CDLL, searches: ctypes.CDLL) -> None:
        assert program.nodes is not None
        self.problem, self.program, self.nodes = problem, program, program.nodes
        self.model, self.searches = model, searches
        self.subjects = problem.subjects
        self.actions = len(problem.interpreter.spec.actions)
        self.bounds = program.bounds
        self.roles = [len(numbers) for numbers in self.nodes.of.values()]

    @property
    def optimised_job(self) -> CompileJob:
        """The work for a `model` that takes longer to compile, and takes the same steps in less time."""
        return CompileJob(self.program.text, (), "-O2", WALKER)

    def pack_state(self, state: State) -> bytes:
        return _pack_in_words(self.program, state)

    def unpack_run(self, subject: int, packed: Iterable[bytes]) -> tuple[State, ...]:
        problem, run = self.problem, tuple(state_of(self.program, each) for each in packed)
        if problem.interpreter.cut_interpreter is None or problem.run_shows(subject, run):
            return run
        cut = problem.interpreter.expand(run[-1]).beyond
        return (*run, *islice((after for after in cut if problem.step_shows(subject, run[-1], after)), 1))

    def stop_on(self, subject: int) -> Stop:
        if self.problem.ignores(subject) or (subject == DEADLOCK and not self.problem.deadlock):
            return Stop.IGNORED
        if subject in self.problem.stop_on:
            return Stop.ALONE
        together = subject in self.problem.enough and self.problem.enough.isdisjoint(self.problem.stop_on)
        return Stop.TOGETHER if together else Stop.NEVER


class WalkSearch:
    """One search. Other threads can `stop` it and read its `counts` while it runs."""

    def __init__(self, walker: Walks, task: WalkTask, function: Callable[..., int], *arguments: object) -> None:
        self.walker, self._task, self._function, self._arguments = walker, task, function, arguments
        self._stop = c_uint8()
        self.stopped: Cause | None = None
        roles, alone = walker.roles, {task.only: Stop.ALONE}
        stops = (walker.stop_on(x) if task.only is None else alone.get(x, Stop.IGNORED) for x in walker.subjects)
        self._c_task = CTask(
            model=ctypes.addressof(c_uint32.in_dll(walker.model, walker.DESCRIPTOR)),
            starts=b"".join(map(walker.pack_state, task.starts)),
            roles=(c_uint32 * len(roles))(*roles),
            stop_on=bytes(stops),
            stop=ctypes.pointer(self._stop),
            seed=task.seed,
            steps=min(task.steps, _UNLIMITED),
            bytes=min(task.memory, _UNLIMITED),
            start_count=len(task.starts),
            nodes=sum(roles),
            role_count=len(roles),
        )
        self._actions = walker.actions
        self.counts = CCounts(
            taken=(c_uint64 * (self._actions + 1))(),
            discovered=(c_uint64 * (self._actions + 1))(),
            bounds=(c_uint64 * (len(walker.bounds) + 1))(),
            runs=(CRun * len(walker.subjects))(),
        )

    def stop(self, why: Cause | None = None) -> None:
        """Make the search end soon. Without a cause, it is only no longer needed."""
        self.stopped = self.stopped or why
        self._stop.value = 1

    def pause(self) -> None:
        """Make a sample end after its current walk."""
        self._stop.value = self._stop.value or _PAUSE

    def run(self) -> WalkResult:
        """Run the search in this thread, without the lock of the interpreter."""
        counts, found = self.counts, {}
        ending = SearchEnd(self._function(byref(self._c_task), byref(counts), *self._arguments))
        for number, subject in enumerate(self.walker.subjects):
            if (run := counts.runs[number]).found:
                labels = ctypes.string_at(run.labels, run.length * LABEL_BYTES)
                found[subject] = LabelledRun(self._task.starts[run.start], labels)
                self.walker.searches.forget(byref(run))
        return WalkResult(
            ending,
            *(counts.steps, counts.states, counts.walks, counts.depth, counts.dropped),
            taken=tuple(counts.taken[: self._actions]),
            discovered=tuple(counts.discovered[: self._actions]),
            bounds={bound: counts.bounds[i] for i, bound in enumerate(self.walker.bounds) if counts.bounds[i]},
            found=found,
        )


class ShrinkSearch(WalkSearch):
    """The search for a shorter run. If it is stopped, the result is the shortest one so far."""

    def __init__(self, walker: Walks, subject: int, labelled: LabelledRun, effort: int, seed: int, offers: int) -> None:
        start = walker.pack_state(labelled.start)
        self._start, self._size, self._run = labelled.start, len(start), labelled.to_c_run()
        self._subject = subject
        self._states = ctypes.create_string_buffer(start, self._size * (self._run.length + 1))
        arguments = walker.subjects.index(subject), c_uint64(offers), byref(self._run), self._states
        super().__init__(
            walker, WalkTask((labelled.start,), seed, effort, _UNLIMITED), walker.searches.shrink, *arguments
        )

    @property
    def shortest_run(self) -> LabelledRun:
        """The shortest run so far."""
        return LabelledRun(self._start, ctypes.string_at(self._run.labels, self._run.length * LABEL_BYTES))

    def run_to_states(self) -> tuple[State, ...]:
        """Run the search, and return the states of the run. Raises NotARun if its steps do not show the subject."""
        ending = self.run().ending
        if ending is SearchEnd.MEMORY:
            raise MemoryError
        if ending is not SearchEnd.FOUND:
            raise NotARun("the steps of a walk cannot be repeated")
        packed, size = self._states.raw, self._size
        run = (packed[i * size : (i + 1) * size] for i in range(self._run.length + 1))
        return self.walker.unpack_run(self._subject, run)
