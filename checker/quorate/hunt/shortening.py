"""Makes the runs of a hunt shorter before they are reported.

Edits of a run seldom remove a whole detour, such as a further crash and the election after it. A new hunt does, if it
starts from the states of the run and may take fewer costly steps.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from random import Random
from typing import TypeAlias

from quorate.hunt.novelty import NoveltyWalker
from quorate.hunt.strategies import Strategy, usual_strategy
from quorate.interpret.interpreter import State
from quorate.native.engine import EVERY
from quorate.native.library import in_thread
from quorate.native.walks.walker import LabelledRun, WalkTask
from quorate.support.budget import Cause

SHRINK_STEPS = 1_000_000
"""The steps without success after which shrinking a counterexample ends. More give shorter runs, and a later report."""
TIDY_STEPS = 10_000
"""The same for a witness that was not asked for. A hunt can have many of these, and few are read."""

REHUNT_FACTOR = 150
"""The most steps of a new hunt, in units of the square of the length of the run: a short run has few alternatives."""

OnStop: TypeAlias = Callable[[Cause], None]
"""Called when the work is stopped. The result is then the shortest run so far."""


def tidied(walker: NoveltyWalker, subject: int, labelled: LabelledRun, seed: int, on_stop: OnStop) -> tuple[State, ...]:
    """The states of a run to the subject, without the steps that are easy to delete."""
    return _shrunk(walker, subject, labelled, TIDY_STEPS, seed, on_stop)[1]


def shortened(
    walker: NoveltyWalker,
    subject: int,
    labelled: LabelledRun,
    successful: Strategy | None,
    task: WalkTask,
    on_stop: OnStop,
) -> tuple[State, ...]:
    """The states of a short run to the subject. Without the strategy that found the run, there are no new hunts."""
    labelled, states = _shrunk(walker, subject, labelled, SHRINK_STEPS, task.seed, on_stop)
    if successful is None:
        return states
    chance = Random(task.seed)
    for each in (successful, usual_strategy(walker.facts, chance)):
        # Each new hunt saves a costly step, but shrinking may bring it back.
        beaten, most = set[LabelledRun](), labelled.length
        while labelled not in beaten and len(beaten) <= most:
            beaten.add(labelled)
            steps = min(task.steps, REHUNT_FACTOR * labelled.length**2)
            again = replace(task, seed=chance.getrandbits(64), steps=steps, only=subject)
            walking = walker.novelty(again, each, best_run=labelled)
            result = in_thread(walking.run, lambda: None, EVERY, walking.stop)
            if walking.stopped:
                on_stop(walking.stopped)
                return states
            if subject not in result.found:
                break
            labelled, others = _shrunk(walker, subject, result.found[subject], SHRINK_STEPS, task.seed, on_stop)
            states = min(states, others, key=len)
    return states


def _shrunk(
    walker: NoveltyWalker, subject: int, labelled: LabelledRun, effort: int, seed: int, on_stop: OnStop
) -> tuple[LabelledRun, tuple[State, ...]]:
    shrinking = walker.shrinking(subject, labelled, effort, seed)
    states = in_thread(shrinking.states, lambda: None, EVERY, shrinking.stop)
    if shrinking.stopped:
        on_stop(shrinking.stopped)
    return shrinking.labelled, states
