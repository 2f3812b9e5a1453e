"""The evaluator as a model for the rounds of `hunt`, and for a `simulation`.

The heap keeps each value that a walk has passed. So it is emptied between rounds when it has grown. The labels of a run
do not depend on the heap, and stay valid.
"""

import ctypes
from collections.abc import Iterable, Sequence
from functools import cached_property
from pathlib import Path
from random import Random

from quorate.bounds import Constraint
from quorate.hunt.features import StateLeaf
from quorate.hunt.novelty import SOURCE, NoveltyWalks
from quorate.hunt.rounds import MAX_STARTS, SAMPLED_STARTS, Hunt, Hunter
from quorate.hunt.strategies import ModelFacts
from quorate.native import kernels
from quorate.native.build import build
from quorate.native.kernels import compile_errors_as_unavailable
from quorate.native.library import Search, Stop
from quorate.native.walks.walker import WalkResult
from quorate.search.answer import DEADLOCK, ERROR, Answer, End
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.support.budget import Budget, Stopped
from quorate.tla.direct.evaluator.interface import Row, Runtime
from quorate.tla.direct.model.graph import Node, all_reads
from quorate.tla.direct.model.system import ClaimLevel, Roots, System
from quorate.tla.direct.search.safety import FIRST_GOAL, Goal, with_goals
from quorate.tla.direct.walks.features import MAX_KEYS, Features

HEAP_BYTES = 256 << 20
"""The growth of the heap after which it is emptied. Less would make the memos start again more often."""

_MAX_STORED_STARTS = 5 * MAX_STARTS


def sampled_states(runtime: Runtime, search: Search, seed: int) -> list[Row]:
    """Return the states of a search, or a sample if they are very many."""
    numbers = range(search.counts().states)
    chosen = numbers if len(numbers) <= _MAX_STORED_STARTS else Random(seed).sample(numbers, _MAX_STORED_STARTS)
    return [runtime.unpack(search.state(number)) for number in chosen]


def build_hunt_library(budget: Budget, source: Path = SOURCE) -> ctypes.CDLL:
    """Compile and load the C library with the searches of a hunt. Raises Unavailable and Stopped."""
    with compile_errors_as_unavailable():
        return build(kernels.runtime_job(source), budget)


class ModuleWalks(NoveltyWalks):
    """Walks from the `starts`. The `goals` are the subjects from 0 on, and `deadlock` says whether that is one too.

    `stops` has the effect of each subject. The states of a simulation have no features.
    """

    DESCRIPTOR = "sized_walker"

    def __init__(
        self,
        system: System,
        runtime: Runtime,
        searches: ctypes.CDLL,
        starts: Sequence[Row],
        goals: Sequence[Goal],
        deadlock: Stop,
        *,
        is_simulation: bool = False,
    ) -> None:
        self.runtime = runtime
        self.model = runtime.c_library
        self.searches = searches
        self.starts = starts
        self._system, self._goals, self._is_simulation = system, goals, is_simulation
        self.stops = {DEADLOCK: deadlock, ERROR: Stop.ALONE} | {n: each.stop for n, each in enumerate(goals)}
        self._features = Features(() if is_simulation else starts[0][: len(system.model.variables)], system.model.order)
        self.subjects = [*self.stops]
        self.actions = len(system.actions.labels)
        self.roles = [*map(len, self._features.roles)]
        self.bounds = [Constraint(each.name) for each in system.constraints]
        self.load()

    def load(self) -> None:
        """Load the model into an empty runtime."""
        system, features = self._system, self._features
        actions = system.steps_by_label(is_simulation=self._is_simulation)
        roots = with_goals(system, system.roots(), self._goals)._replace(actions=actions)
        roots, variables = self.extend_model(roots)
        self.runtime.load_model(system.root_node(roots), variables, len(self.subjects))
        parts = (
            (
                (part.variable, field, type(part.initial) is int),
                (part.owner, *part.keys, *[None] * (MAX_KEYS - len(part.keys))),
            )
            for part, field in zip(features.parts, features.fields, strict=True)
        )
        self.runtime.set_feature_parts(features.nodes, parts)
        self._packed: dict[int, bytes] = {}
        self._bytes_after_load = self.runtime.bytes_used

    def extend_model(self, roots: Roots) -> tuple[Roots, Sequence[Node]]:
        """Return the roots and the variables to load."""
        return roots, self._system.variables

    def is_heap_full(self, free_bytes: int) -> bool:
        """Whether it is time to empty the heap, if so many bytes were free at the start."""
        return self.runtime.bytes_used > self._bytes_after_load + min(HEAP_BYTES, free_bytes // 8)

    def empty_heap(self) -> None:
        self.runtime.reset()
        self.load()

    def pack_state(self, state: Row) -> bytes:
        if id(state) not in self._packed:  # it is one of the starts
            self._packed[id(state)] = self.runtime.pack(state)
        return self._packed[id(state)]

    def unpack_run(self, subject: int, packed: Iterable[bytes]) -> tuple[Row, ...]:
        run = (*map(self.runtime.unpack, packed),)
        if subject == DEADLOCK or self._ends_in_finding(subject, run):
            return run
        longer = ((*run, step.values) for step in self.runtime.successors(run[-1]))
        return next((each for each in longer if self._ends_in_finding(subject, each)), run)

    def _ends_in_finding(self, subject: int, run: Sequence[Row]) -> bool:
        """Whether the end of a run meets the goal of a subject, or leaves some goal undefined for an `ERROR`."""
        numbers = range(len(self._goals)) if subject == ERROR else [subject]
        ends = ((number, run[-2 if self._goals[number].level is ClaimLevel.IN_STEPS else -1 :]) for number in numbers)
        results = [self.runtime.meets_goal(FIRST_GOAL + number, end) for number, end in ends]
        return None in results if subject == ERROR else any(results)

    def stop_on(self, subject: int) -> Stop:
        return self.stops[subject]

    @cached_property
    def facts(self) -> ModelFacts:
        read = all_reads(each.test for each in self._goals)
        variables = self._system.variables
        pairs = zip(self._features.parts, self._features.fields, strict=True)
        watched = frozenset(field for part, field in pairs if variables[part.variable].reads & read)
        return ModelFacts({leaf.field: leaf.aspect for leaf in self.leaves()}, watched, [False] * self.actions)

    def leaves(self, ranks: bool = False, lengths: bool = False) -> list[StateLeaf]:
        return [*self._features.leaves(ranks, lengths)]


class ModuleHunter(Hunter):
    """The rounds of a hunt in a module. Give it a walker to `use` before it runs."""

    walker: ModuleWalks

    def __init__(self, system: System, plan: Hunt, options: Options, progress: OnProgress) -> None:
        super().__init__(plan, options, progress)
        self.taken = self.discovered = (0,) * len(system.actions.labels)

    def use(self, walker: ModuleWalks) -> None:
        self.walker = walker
        self.starts = walker.starts if len(walker.starts) <= MAX_STARTS else None

    def run(self) -> End:
        self._has_ended = False
        with self.walker.runtime.accelerator.compile_in_background():
            return super().run()

    def prepare(self) -> None:
        self._free_bytes = self.options.budget.memory_left
        self.share_memory(self._free_bytes // 2)

    def sample_starts(self, rng: Random) -> Sequence[Row]:
        return rng.sample(self.walker.starts, SAMPLED_STARTS)

    def has_enough(self) -> bool:
        stop_on = self.walker.stop_on
        together = [each in self.found for each in self.walker.subjects if stop_on(each) is Stop.TOGETHER]
        return Stop.ALONE in map(stop_on, self.found) or bool(together and all(together))

    def adapt_walker(self, result: WalkResult) -> End | None:
        return End.MEMORY if result.dropped else None

    def may_begin_round(self) -> bool:
        return not self.walker.is_heap_full(self._free_bytes)

    def maintain_walker(self) -> None:
        """Empty the heap between rounds if it has grown.

        While a run is shortened, the heap cannot be emptied, so this raises Stopped instead.
        """
        if self._has_ended and not self.may_begin_round():
            raise Stopped("memory")
        if not self.pending and not self.may_begin_round():
            self.walker.empty_heap()

    def stop_rounds(self) -> None:
        super().stop_rounds()
        self._has_ended = True
        self.walker.runtime.set_stopped(True)

    def build_answer(self, end: End) -> Answer:
        self.walker.runtime.set_stopped(False)
        if self.found:
            self.walker.empty_heap()
        return super().build_answer(end)
