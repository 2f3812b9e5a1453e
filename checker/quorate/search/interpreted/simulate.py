"""Random simulation, for instances that are too large to explore. The same seed gives the same walks.

A violation comes with a real run, though rarely a shortest one. Simulation without a violation proves nothing.
"""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import TypeAlias

from quorate.bounds import Bound
from quorate.interpret.evaluation_errors import EvaluationError, guard_recursion
from quorate.interpret.expansion import Expansion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.check import Extent, to_verdict
from quorate.search.interpreted.excluded_starts import with_excluded_starts
from quorate.search.interpreted.history_errors import unchecked_history_notes
from quorate.search.problem import Options, Problem, problem
from quorate.search.progress import OnProgress, Progress
from quorate.search.reporting.unchecked import with_unchecked_liveness
from quorate.support.budget import STOPS, Stopwatch
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Cut, Verdict

ENGINE = "simulation"
MAX_STARTS = 10_000  # initial states from which walks start
_PROGRESS_EVERY = 0.25  # seconds
_MEMORY_EVERY = 256  # steps between two checks of the memory in use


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


Sampler: TypeAlias = Callable[[Problem, Walks, Options, OnProgress], WalkSample]


def walk_with_interpreter(problem: Problem, walks: Walks, options: Options, progress: OnProgress) -> WalkSample:
    """Take walks with the interpreter."""
    walker = _Walker(problem, walks, options, progress)
    return WalkSample(walker.run(), walker.walks_done)


def fresh_seed() -> int:
    """Return a random seed."""
    return random.SystemRandom().randrange(1 << 32)


def simulate(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    walks: Walks,
    options: Options | None = None,
    progress: OnProgress = None,
    *,
    sampler: Sampler = walk_with_interpreter,
) -> Verdict:
    """Take random walks through one instance. A walk ends at its full length, or when no step changes the state.

    The next state is chosen uniformly from the different successors. The options `budget`, `stop_at_first` and
    `deadlock` apply. The verdict contains only those expectations of the instance that a sample can decide. Raises
    SpecError if the instance cannot be made finite.
    """
    options = options or Options()
    with guard_recursion(spec):
        search_problem = problem(Interpreter(instantiate(prepare_for_instance(spec, decl), decl)), options)
        samples: list[WalkSample] = []

        def walk() -> Answer:
            samples.append(sampler(search_problem, walks, options, progress))
            return samples[0].answer

        answer = with_excluded_starts(search_problem, options, walk)
        verdict = to_verdict(
            search_problem, answer, extent_of_walks(answer, walks, sum(sample.walks for sample in samples))
        )
        verdict = with_unchecked_liveness(verdict, search_problem.interpreter.spec)
    decided = tuple(e for e in verdict.expectations if e.met is not None)
    notes = (*answer.notes, *unchecked_history_notes(spec, decl, search_problem.interpreter.spec))
    return replace(verdict, expectations=decided, notes=notes)


def extent_of_walks(answer: Answer, walks: Walks, taken: int) -> Extent:
    """Return what the walks have covered, of which `taken` were completed."""
    unseen = f"not violated in {taken:,} random walks"
    if answer.end in (End.COMPLETE, End.FOUND):
        return Extent(Assurance.SAMPLED, seed=walks.seed, open_message=unseen)
    why, cut = _REASONS[answer.end]
    reason = f"{why} after {taken:,} of {walks.number:,} walks"
    return Extent(Assurance.INCONCLUSIVE, reason, seed=walks.seed, open_message=unseen, cut=cut)


_REASONS: dict[End, tuple[str, Cut]] = {
    End.INTERRUPTED: ("interrupted", "interrupted"),
    End.TIME: ("out of time", "time"),
    End.MEMORY: ("out of memory", "memory"),
}


@dataclass
class _Walker:
    """Takes random walks with the interpreter, and collects their counts and findings."""

    problem: Problem
    walks: Walks
    options: Options
    report: OnProgress
    seen: set[State] = field(default_factory=set)
    found: dict[int, tuple[State, ...]] = field(default_factory=dict)
    bounds: dict[Bound, set[State]] = field(default_factory=dict)
    transitions: int = 0
    depth: int = 0
    walks_done: int = 0
    reported: float = 0.0

    def run(self) -> Answer:
        self.clock, analysis = Stopwatch(), Analysis(self.problem.interpreter.spec)
        self.partial = {i for i, goal in enumerate(self.problem.goals) if goal.is_partial(analysis)}
        actions = len(self.problem.interpreter.spec.actions)
        self.steps_by_action, self.new_by_action = [0] * actions, [0] * actions
        try:
            end = self._take_walks()
        except STOPS as stop:
            end = End.from_exception(stop)
        return self._build_answer(end)

    def _take_walks(self) -> End:
        chance = random.Random(self.walks.seed)
        starts = list(islice(self.problem.interpreter.initial(), MAX_STARTS))
        for _ in range(self.walks.number):
            self._walk(chance, chance.choice(starts))
            self.walks_done += 1
            if self.problem.last_level(self.found) is not None:
                return End.FOUND
        return End.COMPLETE

    def _walk(self, chance: random.Random, state: State) -> None:
        run = [state]
        self._check_end(run, None)
        while len(run) <= self.walks.length:
            self._check_limits(len(run) - 1)
            expansion = self.problem.interpreter.expand(run[-1])
            for bound in expansion.cut:
                self.bounds.setdefault(bound, set()).add(run[-1])
            for after in expansion.beyond:
                for subject in self.problem.cut_findings(run[-1], after):
                    self._record_finding(subject, [*run, after])
            if expansion.stuck and self.problem.deadlock:
                self._check_deadlock(run)
            if expansion.has_error:
                self._record_finding(ERROR, run)
                return
            moves = _distinct_successors(run[-1], expansion)
            if not moves or self.problem.last_level(self.found) is not None:
                return
            state, action = chance.choice(moves)
            run.append(state)
            self.steps_by_action[action] += 1
            self.transitions += 1
            self._check_end(run, action)
            if self.problem.last_level(self.found) is not None:
                return

    # --- checks -------------------------------------------------------------------------------------

    def _check_end(self, run: list[State], action: int | None) -> None:
        """Check the last state and the last step of a run."""
        self.depth = max(self.depth, len(run) - 1)
        new = run[-1] not in self.seen
        if new:
            self.seen.add(run[-1])
            if action is not None:
                self.new_by_action[action] += 1
        done = self.found.keys() - self.partial
        goals = (i for i, goal in enumerate(self.problem.goals) if i not in done and (new or goal.kind == "step"))
        for subject in self.problem.findings(run, goals):
            self._record_finding(subject, run)

    def _check_deadlock(self, run: list[State]) -> None:
        try:
            if not self.problem.interpreter.may_stop(run[-1]):
                self._record_finding(DEADLOCK, run)
        except EvaluationError:
            self._record_finding(ERROR, run)

    def _record_finding(self, subject: int, run: list[State]) -> None:
        self.found.setdefault(subject, tuple(run))

    def _check_limits(self, depth: int) -> None:
        self.options.budget.check_time()
        if self.transitions % _MEMORY_EVERY == 0:
            self.options.budget.check()
        if self.report is not None and (now := self.clock.seconds) - self.reported > _PROGRESS_EVERY:
            self.reported = now
            self.report(WalkProgress(len(self.seen), self.transitions, depth, 0, now))

    def _build_answer(self, end: End) -> Answer:
        if end is not End.COMPLETE and self.problem.last_level(self.found) is not None:
            end = End.FOUND
        order = sorted(self.found.items(), key=lambda item: (len(item[1]), item[0]))
        return Answer(
            end=end,
            states=len(self.seen),
            transitions=self.transitions,
            depth=self.depth,
            frontier=0,
            taken=tuple(self.steps_by_action),
            discovered=tuple(self.new_by_action),
            bounds={bound: len(states) for bound, states in self.bounds.items()},
            found=tuple(SearchFinding(subject, run) for subject, run in order),
            seconds=self.clock.seconds,
            engine=ENGINE,
            preserves=Preserves.COUNTS | Preserves.DEADLOCKS,
        )


def _distinct_successors(state: State, expansion: Expansion) -> list[tuple[State, int]]:
    """Return the distinct successors of a state other than itself, each with the first action that leads to it."""
    moves: dict[State, int] = {}
    for action, successor in expansion.steps:
        moves.setdefault(successor, action)
    moves.pop(state, None)
    return list(moves.items())
