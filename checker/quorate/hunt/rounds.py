"""A hunt as a sequence of rounds: independent searches, each with its own seed, features and number of steps.

Threads run several rounds at once, but their results count in the order of the rounds. So the result of a hunt depends
on its seed, and neither on the number of threads nor on their speed. Rounds get longer, because some bugs need a large
archive, and they start afresh, because the time to a bug varies widely between seeds.
"""

import random
from abc import ABC, abstractmethod
from collections import Counter, deque
from collections.abc import Callable, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from contextlib import ExitStack, closing
from dataclasses import replace
from itertools import zip_longest
from math import inf

from quorate.bounds import Bound
from quorate.hunt.novelty import NoveltyWalker, NoveltyWalks
from quorate.hunt.shortening import shorten_run, tidy_run
from quorate.hunt.strategies import PORTFOLIO, Strategy, ViewChoice, draw_strategy
from quorate.interpret.interpreter import State
from quorate.native.build import Optimiser, compiler_notes
from quorate.native.kernels import MAX_CAPACITY
from quorate.native.library import SearchEnd
from quorate.native.monitoring import POLL_SECONDS, SECONDS_PER_CHARACTER
from quorate.native.walks.walker import LabelledRun, WalkResult, WalkSearch, WalkTask, first_capacity
from quorate.search.answer import Answer, End, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.search.walks import WalkProgress
from quorate.support import machine
from quorate.support.budget import STOPS, Budget, Cause, Stopwatch, stop_for
from quorate.support.frozen import frozen
from quorate.support.plurals import count

ENGINE = "hunt"

GROWTH_ROUNDS = 10
"""After this number of rounds, a round is longer by the steps of the first one."""

MAX_STARTS = 2_000
"""If there are more initial states, each round starts from a sample of them. The interpreter lists them slowly."""
SAMPLED_STARTS = MAX_STARTS // 4
"""The size of that sample. It is smaller, because each round draws its own."""
STEPS_PER_DROPPED = 100
"""Lists grow if more than one in so many steps is left out. Longer lists allow more runs, but slow down each step."""
WAIT_FACTOR, WAIT_ROUNDS = 3, 10
"""If lists last grew after n rounds, they do not grow for this reason before round `WAIT_FACTOR * n + WAIT_ROUNDS`."""

ROUND_MEMORY = 128 << 20
"""The bytes that a round may use, unless the options have a limit. A round ends when its archive is full.

If a round would get fewer, fewer threads are used, so that their number does not change where it ends."""

MIN_SHORTENING_SECONDS = 1.0
"""The seconds for making runs shorter, if the budget has fewer left."""

OPTIMISER_DELAY_FACTOR = 15
"""The processor time before the optimiser starts, as a multiple of its own. It saves only 10 to 25 % of a step."""
MIN_OPTIMISER_DELAY = 15.0
"""The same in seconds for a small model, for which the compiler still needs about a second."""


@frozen
class Hunt:
    """The plan of a hunt."""

    seed: int = 0
    rounds: int | None = None
    """The most rounds. None means no limit."""
    steps: int = 200_000
    """The steps of the first round."""
    portfolio: tuple[ViewChoice | None, ...] = PORTFOLIO
    """How the rounds choose their views, in turn; see `PORTFOLIO`."""
    offers: float = inf
    """No round is counted after the model has listed so many enabled steps. Time follows these more than the steps."""
    follows_leads: bool = True
    """Whether the hunt for fair runs also looks for those that the bounds hide, which is slow."""


def run_rounds(
    problem: Problem,
    plan: Hunt,
    options: Options,
    progress: OnProgress = None,
    after_round: Callable[[int], bool] = lambda _: False,
) -> Answer:
    """Hunt for the goals of a problem. The runs of the answer are shrunk.

    The options `budget` and `threads` apply. The answer has the steps of all rounds, and the greatest counts
    of states of any round. It ends as COMPLETE if it has seen every state, and as STATES after its last round. Raises
    Unavailable if the problem cannot be compiled, and SpecError if an initial value is undefined.

    `after_round` gets the number of rounds so far, and can do other work. If it returns True, the hunt ends as FOUND.
    """
    hunter = _ProblemHunter(problem, plan, options, progress, after_round)
    with hunter.compilers:
        return hunter.build_answer(hunter.run())


@frozen
class Round:
    """A round that has been given to a thread."""

    walker: NoveltyWalks
    walking: WalkSearch
    strategy: Strategy | None
    future: Future[WalkResult]


class Hunter(ABC):
    """The state of a hunt. `starts` has all initial states, or none if they are too many."""

    walker: NoveltyWalks
    starts: Sequence[State] | None

    def __init__(
        self, plan: Hunt, options: Options, report: OnProgress, after_round: Callable[[int], bool] = lambda _: False
    ) -> None:
        self.plan, self.options, self.report, self.after_round = plan, options, report, after_round
        self.clock, self.threads = Stopwatch(), options.threads or machine.cores()
        self.number = 0
        """The number of rounds whose results are counted."""
        self.pending: deque[Round] = deque()
        """The rounds after these that have started, in order."""
        self.found: dict[int, tuple[NoveltyWalks, Strategy | None, LabelledRun]] = {}
        """The first run to each subject, with the walker and the strategy that found it."""
        self.states = self.steps = self.depth = self.dropped = self.offers = 0
        self.taken = self.discovered = tuple[int, ...]()
        self.bounds: Counter[Bound] = Counter()

    @abstractmethod
    def prepare(self) -> None:
        """Make the `walker`, and `share_memory`."""

    @abstractmethod
    def sample_starts(self, rng: random.Random) -> Sequence[State]:
        """`SAMPLED_STARTS` of many initial states."""

    @abstractmethod
    def has_enough(self) -> bool: ...

    @abstractmethod
    def adapt_walker(self, result: WalkResult) -> End | None:
        """Called after each round that does not end the hunt. The result is why it ends after all."""

    @abstractmethod
    def maintain_walker(self) -> None:
        """Called often."""

    def may_begin_round(self) -> bool:
        return True

    def stop_rounds(self) -> None:
        for each in self.pending:
            each.walking.stop()

    def witnessed_names(self) -> frozenset[str]:
        """The `reachable` properties that are found."""
        return frozenset()

    def is_worth_shortening(self, subject: int) -> bool:
        return True

    def seed_for(self, subject: int) -> int:
        """The seed with which the run to a subject is made shorter."""
        return 0

    def share_memory(self, free: int) -> None:
        self.threads = max(1, min(self.threads, free // ROUND_MEMORY))
        self.memory = min(free // self.threads, self.options.budget.memory or ROUND_MEMORY)

    def run(self) -> End:
        with ThreadPoolExecutor(self.threads) as self.pool:
            try:
                self.prepare()
                while (end := self._advance()) is None:
                    pass
            except STOPS as stop:
                end = End.from_exception(stop)
            finally:
                self.stop_rounds()
        if end in (End.TIME, End.INTERRUPTED):
            for each in self.pending:
                self.record_round(each)
        return End.FOUND if self.has_enough() and end is not End.INTERRUPTED else end

    def _advance(self) -> End | None:
        """Count the next round, or else start rounds and wait a little. The result is why the hunt ends, if it does."""
        if self.pending and self.pending[0].future.done():
            end = self.end_after_round(self.record_round(self.pending.popleft()))
            return End.FOUND if end is None and self.after_round(self.number) else end
        if self.number == self.plan.rounds or self.offers >= self.plan.offers:
            return End.STATES
        if self.options.budget.is_late:
            return End.TIME
        wait(self._start_rounds(), POLL_SECONDS, FIRST_COMPLETED)
        self.maintain_walker()
        if self.report is not None:
            counts = [each.walking.counts for each in self.pending]
            states = max([self.states, *(each.states for each in counts)])
            depth = max([self.depth, *(each.depth for each in counts)])
            steps = self.steps + sum(each.steps for each in counts)
            self.report(WalkProgress(states, steps, depth, 0, self.clock.seconds, witnessed=self.witnessed_names()))
        return None

    def _start_rounds(self) -> list[Future[WalkResult]]:
        """Give each idle thread a round, unless an earlier round will end the hunt."""
        running = [each.future for each in self.pending if not each.future.done()]
        decided = any(each.future.done() and each.future.result().ending is SearchEnd.FOUND for each in self.pending)
        may_begin = not decided and self.may_begin_round()
        while len(running) < self.threads and may_begin and self.number + len(self.pending) != self.plan.rounds:
            walking, used = self.make_round(self.number + len(self.pending))
            try:
                self.pending.append(Round(self.walker, walking, used, self.pool.submit(walking.run)))
            except BaseException:
                walking.stop()
                raise
            running.append(self.pending[-1].future)
        return running

    def make_round(self, number: int) -> tuple[WalkSearch, Strategy | None]:
        rng = random.Random(f"{self.plan.seed} {number}")
        seed = rng.getrandbits(64)
        task = WalkTask(
            self._starts(seed), seed, self.plan.steps * (GROWTH_ROUNDS + number) // GROWTH_ROUNDS, self.memory
        )
        choose_views = self.plan.portfolio[number % len(self.plan.portfolio)]
        if choose_views is None:
            return self.walker.prepare_sweep(task), None
        drawn = draw_strategy(choose_views, self.walker.facts, rng)
        return self.walker.novelty_search(task, drawn), drawn

    def _starts(self, seed: int) -> Sequence[State]:
        return self.starts or self.sample_starts(random.Random(seed))

    def record_round(self, done: Round) -> WalkResult:
        result = done.future.result()
        self.number += 1
        self.steps += result.steps
        self.dropped += result.dropped
        self.offers += done.walking.counts.offers
        self.depth = max(self.depth, result.depth)
        self.taken = tuple(map(sum, zip_longest(self.taken, result.taken, fillvalue=0)))
        self.bounds |= Counter(result.bounds)
        self.states = max(self.states, result.states)
        self.discovered = tuple(map(max, zip_longest(self.discovered, result.discovered, fillvalue=0)))
        for subject, labelled in result.found.items():
            self.found.setdefault(subject, (done.walker, done.strategy, labelled))
        return result

    def end_after_round(self, result: WalkResult) -> End | None:
        if self.has_enough():
            return End.FOUND
        if result.ending is SearchEnd.COMPLETE and self.starts:
            return End.COMPLETE
        if result.ending is SearchEnd.MEMORY and not result.steps:
            return End.MEMORY
        return self.adapt_walker(result)

    def build_answer(self, end: End) -> Answer:
        stops: list[Cause] = []
        left = self.options.budget.seconds_left
        budget = Budget(None if left is None else max(left, MIN_SHORTENING_SECONDS))
        found = [SearchFinding(subject, self._shorten_run(subject, budget, stops)) for subject in self.found]
        end = End.INTERRUPTED if "interrupted" in stops else end
        notes = ["the time ran out while the run was made shorter"] * ("time" in stops and end is End.FOUND)
        return Answer(
            end=end,
            states=self.states,
            transitions=self.steps,
            depth=self.depth,
            frontier=0,
            taken=self.taken,
            discovered=self.discovered,
            bounds=self.bounds,
            found=tuple(sorted(found, key=lambda each: (len(each.run), each.subject))),
            seconds=self.clock.seconds,
            engine=ENGINE,
            notes=(*notes, *compiler_notes()),
            preserves=Preserves.DEADLOCKS,
        )

    def _shorten_run(self, subject: int, budget: Budget, stops: list[Cause]) -> tuple[State, ...]:
        """The run to a subject. After one of the `stops`, it is made no shorter."""

        def on_progress(length: int) -> None:
            if stops:
                raise stop_for(stops[0])
            budget.check_time()
            self.maintain_walker()
            if self.report is not None:
                stage = f"shortening a run of {count(length, 'step')}"
                now = WalkProgress(self.states, self.steps, self.depth, 0, self.clock.seconds, stage=stage)
                self.report(replace(now, found=tuple(map(self.walker.subjects.index, self.found))))

        walker, used, labelled = self.found[subject]
        seed = self.seed_for(subject)
        if not self.is_worth_shortening(subject):
            return tidy_run(walker, subject, labelled, seed, stops.append, on_progress)
        task = WalkTask((labelled.start,), seed, self.plan.steps, self.memory)
        return shorten_run(walker, subject, labelled, used, task, stops.append, on_progress)


class _ProblemHunter(Hunter):
    """For a problem, whose model is compiled again with longer lists or with the optimiser."""

    walker: NoveltyWalker

    def __init__(
        self, question: Problem, plan: Hunt, options: Options, report: OnProgress, after_round: Callable[[int], bool]
    ) -> None:
        super().__init__(plan, options, report, after_round)
        self.problem, self.compilers = question, ExitStack()
        self.starts = question.starts or question.interpreter.initial_if_few(MAX_STARTS)
        self.taken = self.discovered = (0,) * len(question.interpreter.spec.actions)

    def prepare(self) -> None:
        self._compile(first_capacity(self.problem.interpreter.spec))

    def sample_starts(self, rng: random.Random) -> Sequence[State]:
        return self.problem.interpreter.sample_initial(SAMPLED_STARTS, rng)

    def has_enough(self) -> bool:
        return self.problem.last_level(dict.fromkeys(self.found, ())) is not None

    def adapt_walker(self, result: WalkResult) -> None:
        capacity = self.walker.program.capacity
        if (result.ending is SearchEnd.CAPACITY or self._needs_longer_lists()) and capacity < MAX_CAPACITY:
            self._compile(2 * capacity)

    def maintain_walker(self) -> None:
        """Give later walks the optimised model when it is ready. A seed takes the same steps with both models."""
        model = self.optimiser.poll(lambda _: self.clock.processor_seconds >= self.optimise_at)
        self.walker.model = model or self.walker.model

    def witnessed_names(self) -> frozenset[str]:
        goals = (goal for i, goal in enumerate(self.problem.goals) if i in self.found)
        return frozenset(goal.name for goal in goals if goal.kind == "reachable")

    def is_worth_shortening(self, subject: int) -> bool:
        return subject < 0 or self.problem.goals[subject].is_violation or bool(self.walker.stop_on(subject))

    def seed_for(self, subject: int) -> int:
        return self.plan.seed if subject == self.problem.target else 0  # each hunt ends in another state of a waypoint

    def build_answer(self, end: End) -> Answer:
        found = super().build_answer(end)
        if not self.dropped or found.end in (End.FOUND, End.COMPLETE):
            return found
        dropped = f"{self.dropped:,} steps were left out, because a collection or a queue was too large"
        dropped += f": their capacity grows as needed, up to {MAX_CAPACITY:,} items"
        return replace(found, notes=(dropped, *found.notes))

    def _compile(self, capacity: int) -> None:
        """Go on with lists of this capacity. Rounds that are not counted yet start again."""
        self.stop_rounds()
        self.pending.clear()
        self.walker = NoveltyWalker.compile_problem(self.problem, capacity, self._starts(0))
        self.compilers.close()
        self.optimiser = self.compilers.enter_context(closing(Optimiser(self.walker.optimised_job)))
        patience = max(
            MIN_OPTIMISER_DELAY, OPTIMISER_DELAY_FACTOR * SECONDS_PER_CHARACTER * len(self.walker.program.text)
        )
        self.optimise_at = self.clock.processor_seconds + patience
        self.unchanged_since = self.number, self.steps, self.dropped
        self.share_memory(self.options.budget.memory_left)

    def _needs_longer_lists(self) -> bool:
        """Whether full lists have often been in the way. Longer ones make all steps slower, so they grow ever later."""
        number, steps, dropped = self.unchanged_since
        has_waited = self.number >= WAIT_FACTOR * number + WAIT_ROUNDS
        return has_waited and STEPS_PER_DROPPED * (self.dropped - dropped) > self.steps - steps
