"""Random walks through a spec, in Python. The same seed gives the same walks.

A walk chooses an action, and then one of its steps, so an action with many steps does not crowd out the others. It ends
at its full length, at an undefined step, or when no step changes the state. It tests the steps that it takes, and those
that no walk can take: the steps that change nothing, and those that a constraint cuts.

A violation comes with a real run, though rarely a shortest one. Walks without a violation prove nothing.
"""

import sys
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from random import Random, SystemRandom
from typing import TYPE_CHECKING

from quorate.bounds import Bound
from quorate.interpret.expansion import Expansion
from quorate.search.answer import ERROR, Answer, End, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.extent import Extent
from quorate.search.progress import OnProgress, Progress
from quorate.support.budget import STOPS, Budget, Stopwatch
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Cut

if TYPE_CHECKING:
    from quorate.interpret.interpreter import State
    from quorate.search.interpreted.stepping import SpecStepper

ENGINE = "simulation"
ENDLESS = sys.maxsize  # as the number of walks: only the time limit ends them
MAX_STARTS = 10_000  # initial states from which walks start
_PROGRESS_SECONDS = 0.25
_STATES_PER_MEMORY_CHECK = 256


@frozen
class Walks:
    """The number of walks, and the most steps of each. The same seed gives the same walks."""

    number: int = 100
    length: int = 100
    seed: int = 0


@frozen
class WalkProgress(Progress):
    """The progress of random walks, which have no frontier."""


@frozen
class WalkSample:
    """The results of some walks, and their number."""

    answer: Answer
    walks: int


class RandomWalker:
    """Takes the walks of one simulation. `is_enough` gets the run to each finding so far, and ends the simulation."""

    def __init__(
        self,
        stepper: SpecStepper,
        walks: Walks,
        budget: Budget,
        progress: OnProgress,
        *,
        has_deadlock: bool,
        is_enough: Callable[[Mapping[int, Sequence[State]]], bool],
    ) -> None:
        self._stepper, self._walks, self._budget, self._progress = stepper, walks, budget, progress
        self._has_deadlock, self._is_enough = has_deadlock, is_enough
        self._rng = Random(walks.seed)
        self._found: dict[int, tuple[State, ...]] = {}
        self._is_over = False
        self._seen: set[State] = set()
        self._expanded: set[State] = set()
        self._bounds = Counter[Bound]()
        self._taken = [0] * stepper.action_count
        self._discovered = [0] * stepper.action_count
        self._depth = 0
        self._clock = Stopwatch()
        self._pause = Budget(_PROGRESS_SECONDS)
        self._limit_checks = 0

    def take_walks(self, initial_states: Iterable[State]) -> WalkSample:
        """Test these initial states, and take the walks from those that are within the constraints."""
        done, end = 0, End.COMPLETE
        try:
            starts = self._test_starts(initial_states)
            while done < self._walks.number and not self._is_over:
                self._walk(self._rng.choice(starts))
                done += 1
        except STOPS as stop:
            end = End.from_exception(stop)
        return WalkSample(self._build_answer(End.FOUND if self._is_over else end), done)

    def _test_starts(self, initial_states: Iterable[State]) -> list[State]:
        """Record the findings of the states, and return those in which a walk can begin."""
        starts: dict[State, None] = {}
        for state in initial_states:
            self._record(self._stepper.state_findings(state, self._found, is_initial=True), [state])
            if self._is_over:
                self._seen.add(state)
                return []
            if self._stepper.is_within_constraints(state):
                starts[state] = None
            self._check_limits(0)
        return list(starts or self._stepper.initial_states())

    def _walk(self, start: State) -> None:
        run = [start]
        self._seen.add(start)
        while len(run) <= self._walks.length and not self._is_over:
            self._check_limits(len(run) - 1)
            expansion = self._stepper.successors(state := run[-1])
            if state not in self._expanded:
                self._expanded.add(state)
                self._bounds.update(expansion.cut)
                self._test_other_steps(run, expansion)
            if self._is_over:
                return
            if self._has_deadlock and expansion.stuck:
                self._record(self._stepper.stuck_findings(state), run)
            if expansion.has_error:
                self._record([ERROR], run)
            step = self._choose_step(state, expansion)
            if step is None or expansion.has_error or self._is_over:
                return
            action, after = step
            self._test_step(run, after)
            self._count_step(run, action, after)
            run.append(after)

    def _choose_step(self, state: State, expansion: Expansion) -> tuple[int, State] | None:
        """Return a random action that can change the state, and one of its successors."""
        by_action: dict[int, list[State]] = {}
        for action, after in expansion.steps:
            if after != state:
                by_action.setdefault(action, []).append(after)
        if not by_action:
            return None
        action = self._rng.choice(list(by_action))
        return action, self._rng.choice(by_action[action])

    def _count_step(self, run: Sequence[State], action: int, after: State) -> None:
        self._taken[action] += 1
        self._discovered[action] += after not in self._seen
        self._seen.add(after)
        self._depth = max(self._depth, len(run))

    # --- findings -----------------------------------------------------------------------------------

    def _test_other_steps(self, run: list[State], expansion: Expansion) -> None:
        """Record the findings of the steps after a run that are tested whichever one is chosen."""
        state = run[-1]
        for action, after in [step for step in expansion.steps if step[1] == state][:1]:
            self._test_step(run, after)
            if self._is_over:
                self._count_step(run, action, after)
                return
        for after in expansion.beyond:
            self._record(self._stepper.cut_findings(state, after), run, after)
            if self._is_over:
                return

    def _test_step(self, run: list[State], after: State) -> None:
        self._record(self._stepper.state_findings(after, self._found, is_initial=False), run, after)
        self._record(self._stepper.step_findings(run[-1], after, self._found), run, after)

    def _record(self, findings: Iterable[int], run: Sequence[State], *last: State) -> None:
        for finding in findings:
            if finding not in self._found:
                self._found[finding] = (*run, *last)
                self._is_over = self._is_enough(self._found)

    # --- limits and results -------------------------------------------------------------------------

    def _check_limits(self, depth: int) -> None:
        """Report the progress. Raises Stopped at a limit."""
        self._budget.check_time()
        if self._limit_checks % _STATES_PER_MEMORY_CHECK == 0:
            self._budget.check()
        self._limit_checks += 1
        if self._progress is not None and self._pause.is_late:
            self._pause = Budget(_PROGRESS_SECONDS)
            self._progress(WalkProgress(len(self._seen), sum(self._taken), depth, 0, self._clock.seconds))

    def _build_answer(self, end: End) -> Answer:
        shortest_first = sorted(self._found.items(), key=lambda item: (len(item[1]), item[0]))
        return Answer(
            end=end,
            states=len(self._seen),
            transitions=sum(self._taken),
            depth=self._depth,
            frontier=0,
            taken=tuple(self._taken),
            discovered=tuple(self._discovered),
            bounds=dict(self._bounds),
            found=tuple(SearchFinding(subject, run) for subject, run in shortest_first),
            seconds=self._clock.seconds,
            engine=ENGINE,
            preserves=Preserves.COUNTS | Preserves.DEADLOCKS,
        )


def extent_of_walks(answer: Answer, walks: Walks, taken: int) -> Extent:
    """Return what the walks have covered, of which `taken` were completed."""
    unseen = f"not violated in {taken:,} random walks"
    if answer.end in (End.COMPLETE, End.FOUND) or (answer.end is End.TIME and walks.number == ENDLESS and taken):
        return Extent(Assurance.SAMPLED, seed=walks.seed, open_message=unseen)
    why, cut = _REASONS[answer.end]
    reason = f"{why} after {taken:,} of {walks.number:,} walks"
    return Extent(Assurance.INCONCLUSIVE, reason, seed=walks.seed, open_message=unseen, cut=cut)


_REASONS: dict[End, tuple[str, Cut]] = {
    End.INTERRUPTED: ("interrupted", "interrupted"),
    End.TIME: ("out of time", "time"),
    End.MEMORY: ("out of memory", "memory"),
}


def fresh_seed() -> int:
    """Return a random seed."""
    return SystemRandom().randrange(1 << 32)
