"""Compares a plain search with the interpreter, in states of all levels and on random runs from these.

Each such state must be stored, and must have the same successors in compiled code.
With a view, some state with the same view must be stored. If the view may hide behaviour, that is true only of initial
states and of the successors of stored states, so a run ends there.
"""

from collections import deque
from collections.abc import Callable, Iterator
from contextlib import closing

from quorate.interpret.expansion import Expansion
from quorate.interpret.interpreter import State
from quorate.native.compiler.state_packing import TooLong
from quorate.native.library import LevelSample, Library, Search, Settings
from quorate.native.models import CALL_WORK, NativeModel
from quorate.native.monitoring import StoredStates
from quorate.search.answer import Answer, End
from quorate.search.interpreted.sample import EnginesDiffer, SampledSteps, sample_work
from quorate.search.problem import Problem

_RUNS = 4  # from the initial states
_LOOKUP = 300  # the work to look up a state, which may be on disk


def compare_with_interpreter(
    problem: Problem, model: NativeModel, library: Library, stored: StoredStates, answer: Answer
) -> None:
    """Test the answer of a search that is complete, or complete to its depth. Raises EnginesDiffer and OutOfMemory."""
    sample = SampledSteps(problem, {each.subject for each in answer.found}, sample_work(answer.transitions))
    last = answer.depth if answer.end is End.DEPTH else None
    with closing(library.search(Settings(1, (), memory=1 << 20, slots=1))) as stepper, sample.explore_then_check():
        comparison = _Comparison(sample, model, library, stepper, last)
        interleave_runs(comparison.compare_run, stored.samples(), max(answer.depth - (last is not None), 0))
    comparison.require_all_stored(stored)


def interleave_runs(
    run_from: Callable[[LevelSample | None], Iterator[bool]], samples: list[LevelSample], deepest: int
) -> None:
    """Take runs from the samples and from initial states (None), one state of each in turn. The deepest comes first."""
    levels = sorted(samples, key=lambda each: (each.depth != deepest, each.hash))
    runs = deque(map(run_from, (None, *levels, *[None] * (_RUNS - 1))))
    while runs:
        if next(run := runs.popleft(), False):
            runs.append(run)


class _Comparison:
    """`last`: the depth whose states were not expanded, if there is one."""

    def __init__(
        self, sample: SampledSteps, model: NativeModel, library: Library, stepper: Search, last: int | None
    ) -> None:
        self._sample, self._packing = sample, StatePacker(sample, model, library)
        self._stepper, self._last = stepper, last
        self._expected: dict[bytes, int] = {}  # the states that must be stored, with their depths

    def compare_run(self, start: LevelSample | None) -> Iterator[bool]:
        """Compare the states of a random run from a stored or an initial state. Pauses after each."""
        sample = self._sample
        state, depth = (sample.initial(), 0) if start is None else (self._packing.unpack(start.packed), start.depth)
        may_hide = sample.problem.view is not None and sample.problem.view.unsoundness_reason is not None
        while True:
            if may_hide and (start is None or depth > start.depth):
                self._expect_stored(state, depth)
                return
            if not sample.add_reached(state):
                return
            self._expect_stored(state, depth)
            if depth == self._last:
                return
            self._compare_steps(state, depth, expansion := sample.expand(state))
            if (after := sample.new_successor(expansion)) is None:
                return
            state, depth = after, depth + 1
            yield True

    def require_all_stored(self, stored: StoredStates) -> None:
        """Look up the states of all runs at once, since they can be on other machines."""
        if missing := stored.find_missing([*self._expected]):
            depth = min(self._expected[packed] for packed in missing)
            raise EnginesDiffer(self._sample.problem, f"it has missed a state that {depth} steps lead to")

    def _expect_stored(self, state: State, depth: int) -> None:
        self._sample.meter.spend(_LOOKUP)
        self._expected.setdefault(self._packing.stored_form(state, self._packing.pack(state)), depth)

    def _compare_steps(self, state: State, depth: int, expansion: Expansion) -> None:
        """Compiled code does not report the steps to the same state."""
        packed, problem = self._packing.pack(state), self._sample.problem
        actions = {after: action for action, after in expansion.steps if after != state}
        wanted = {
            self._packing.stored_form(after, self._packing.pack(after)): action for after, action in actions.items()
        }
        found = self._stepper.successors(packed, len(expansion.steps))
        same = {packed, self._packing.stored_form(state, packed)}
        if found is None or not found <= wanted.keys() | same:
            raise EnginesDiffer(problem, f"a state at depth {depth} has a successor too many")
        for missing in wanted.keys() - found - same:
            name = problem.interpreter.spec.actions[wanted[missing]].qualified
            raise EnginesDiffer(problem, f"a state at depth {depth} lacks a step of `{name}`")


class StatePacker:
    """Converts the states of a sample to those of a model and back, and counts this work."""

    def __init__(self, sample: SampledSteps, model: NativeModel, library: Library) -> None:
        self._sample, self._model, self._library = sample, model, library

    def canonical_form(self, packed: bytes) -> bytes:
        return self._library.canonical(packed) if self._model.sorts else packed

    def stored_form(self, state: State, packed: bytes) -> bytes:
        """A state as the search stores it: canonical, or else unchanged and with its canonical view."""
        if self._sample.problem.view is None:
            return self.canonical_form(packed)
        if (view := self._sample.problem.view_of(state)) is None:
            raise EnginesDiffer(self._sample.problem, "the view is undefined")
        encoded = int.from_bytes(self.canonical_form(self._model.pack_view(view)))
        self._sample.meter.spend(CALL_WORK * len(view) + 6 * encoded.bit_count())
        return (int.from_bytes(packed) | encoded).to_bytes(len(packed))

    def pack(self, state: State) -> bytes:
        try:
            return self._model.pack_state(state, self._sample.meter.spend)
        except TooLong as variable:
            raise EnginesDiffer(self._sample.problem, f"it has missed a long `{variable}`") from None

    def unpack(self, packed: bytes) -> State:
        self._sample.meter.spend(CALL_WORK + 6 * int.from_bytes(packed).bit_count() + 2 * len(packed))
        return self._model.unpack_state(packed)
