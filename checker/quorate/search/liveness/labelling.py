"""The steps of a run that an engine reports as states.

Several steps can connect the same two states, and only some of them may be fair. So the steps of the loop are chosen
for their fairness, and the loop is repeated if one round does not have a place for all that must be taken.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise

from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.replay import step_between
from quorate.interpret.runs import Run
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.replay import due_groups


def label_fair_run(fair_steps: FairSteps, states: Sequence[State], loop_from: int, excluded: Collection[int]) -> Run:
    """Choose steps between these states, and return the run that is as fair as they allow.

    Its loop has no step of the actions `excluded`. Raises NotARun if no such step connects two of the states.
    """
    stem = Run.from_states(fair_steps.interpreter, states[: loop_from + 1]).steps
    return Run(states[0], (*stem, *_choose_loop_steps(fair_steps, states[loop_from:], excluded)))


def _choose_loop_steps(
    fair_steps: FairSteps, states: Sequence[State], excluded: Collection[int]
) -> Iterator[EnabledStep]:
    """Yield the steps of the loop. Each place takes the waiting group that has the fewest places."""
    enabled = [fair_steps.enabled(state) for state in states]
    places = [
        {
            group: step
            for step, group in reversed(enabled_here.steps)
            if step.state == after and step.action not in excluded
        }
        for enabled_here, after in zip(enabled, states[1:], strict=False)
    ]
    chances = Counter(group for place in places for group in place)
    waiting = {group for group in due_groups(fair_steps, enabled) if chances[group]}
    while True:
        for number, (place, pair) in enumerate(zip(places, pairwise(states), strict=True), start=1):
            wanted = [group for group in reversed(place) if group in waiting]
            if wanted:
                group = min(wanted, key=chances.__getitem__)
                waiting.difference_update([group])
                yield place[group]
            else:
                yield step_between((fair_steps.interpreter,), *pair, number, excluded)
        if not waiting:
            return
