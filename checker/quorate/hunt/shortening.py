"""Makes the runs of a hunt shorter before they are reported.

Edits of a run seldom remove a whole detour, such as a further crash and the election after it. A new hunt does, if it
starts from the states of the run and may take fewer costly steps.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from random import Random

from quorate.hunt.novelty import NoveltyWalks
from quorate.hunt.strategies import Strategy, usual_strategy
from quorate.interpret.interpreter import State
from quorate.native.library import run_in_thread
from quorate.native.monitoring import POLL_SECONDS
from quorate.native.walks.walker import LabelledRun, WalkSearch, WalkTask
from quorate.support.budget import STOPS, Cause, cause_of

SHRINK_STEPS = 1_000_000
"""The steps without success after which shrinking a counterexample ends. More give shorter runs, and a later report."""
TIDY_STEPS = 10_000
"""The same for a witness that was not asked for. A hunt can have many of these, and few are read."""

REHUNT_FACTOR = 150
"""The most steps of a new hunt, in units of the square of the length of the run: a short run has few alternatives."""

MAX_OFFERS = 20_000_000
"""The limit on the work for one run, in enabled steps that the model lists. Its time follows these more than the steps
that are taken, and unlike time, they are the same whenever a seed is repeated."""

type OnStop = Callable[[Cause], None]
"""Called when the work is stopped. The result is then the shortest run so far."""

type OnLength = Callable[[int], None]
"""Called from time to time with the steps of the shortest run so far. It can end the work with one of `STOPS`."""


def tidy_run(
    walker: NoveltyWalks,
    subject: int,
    labelled: LabelledRun,
    seed: int,
    on_stop: OnStop,
    on_length: OnLength = lambda _: None,
) -> tuple[State, ...]:
    """The states of a run to the subject, without the steps that are easy to delete."""
    work = _ShorteningWork(on_stop, on_length, labelled.length, MAX_OFFERS // 4)
    return _shrink_run(walker, subject, labelled, TIDY_STEPS, seed, work)[1]


def shorten_run(
    walker: NoveltyWalks,
    subject: int,
    labelled: LabelledRun,
    successful: Strategy | None,
    task: WalkTask,
    on_stop: OnStop,
    on_length: OnLength = lambda _: None,
) -> tuple[State, ...]:
    """The states of a short run to the subject. Without the strategy that found the run, there are no new hunts."""
    work = _ShorteningWork(on_stop, on_length, labelled.length, MAX_OFFERS)
    labelled, states = _shrink_run(walker, subject, labelled, SHRINK_STEPS, task.seed, work)
    if successful is None:
        return states
    rng = Random(task.seed)
    try:
        for each in (successful, usual_strategy(walker.facts, rng)):
            # Each new hunt saves a costly step, but shrinking may bring it back.
            beaten, most = set[LabelledRun](), labelled.length
            while labelled not in beaten and len(beaten) <= most and work.offers_left:
                beaten.add(labelled)
                steps = min(task.steps, REHUNT_FACTOR * labelled.length**2)
                again = replace(task, seed=rng.getrandbits(64), steps=steps, only=subject)
                walking = walker.novelty_search(again, each, best_run=labelled)
                found = work.run_search(walking, walking.run).found
                if subject not in found:
                    break
                labelled, others = _shrink_run(walker, subject, found[subject], SHRINK_STEPS, task.seed, work)
                states = min(states, others, key=len)
    except STOPS as stop:
        on_stop(cause_of(stop))
    return states


@dataclass
class _ShorteningWork:
    """The work on one run, whose shortest form so far has `length` steps. A stop leaves no offers."""

    on_stop: OnStop
    on_length: OnLength
    length: int
    offers_left: int

    def run_search[T](self, walking: WalkSearch, function: Callable[[], T]) -> T:
        """The result of the function that runs this search."""
        try:
            self.on_length(self.length)
        except STOPS as stop:
            walking.stop(cause_of(stop))
        result = run_in_thread(function, lambda: self.on_length(self.length), POLL_SECONDS, walking.stop)
        self.offers_left = 0 if walking.stopped else max(0, self.offers_left - walking.counts.offers)
        if walking.stopped:
            self.on_stop(walking.stopped)
        return result


def _shrink_run(
    walker: NoveltyWalks, subject: int, labelled: LabelledRun, effort: int, seed: int, work: _ShorteningWork
) -> tuple[LabelledRun, tuple[State, ...]]:
    shrinking = walker.prepare_shrink(subject, labelled, effort, seed, work.offers_left)
    states = work.run_search(shrinking, shrinking.run_to_states)
    work.length = min(work.length, len(states) - 1)
    return shrinking.shortest_run, states
