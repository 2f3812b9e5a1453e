"""The steps of an instance, with the fairness that they have when its orders go on."""

from __future__ import annotations

from quorate.explore.liveness.endless.facts import Facts
from quorate.explore.liveness.endless.larger import larger
from quorate.explore.liveness.endless.search import SPARE
from quorate.explore.liveness.endless.system import Bounds
from quorate.explore.liveness.fair_steps import Enabled, FairSteps
from quorate.interpret.interpreter import State


class StepsWithin(FairSteps):
    """A step that chooses an element after the last one counts as enabled and is never taken, as with `.next`."""

    def __init__(self, bounds: Bounds) -> None:
        longer = {name: 2 * size + SPARE for name, size in bounds.orders.items()}
        super().__init__(larger(bounds.instance, bounds.instance.spec, longer))
        self._facts = Facts(self.interpreter.instance.worlds[0].domains, tuple(longer))
        self._sizes = tuple(bounds.orders.values())

    def enabled(self, state: State) -> Enabled:
        found = super().enabled(state)
        steps, cut = [], set(found.cut)
        for step in found.steps:
            facts = (self._facts.of_choices(step.taken), *self._facts.of_state(step.taken.state))
            if all(at < self._sizes[order] for fact in facts for order, at in fact.elements):
                steps.append(step)
            elif step.group is not None:
                cut.add(step.group)
        return Enabled(tuple(steps), frozenset(cut), found.bounded or len(steps) < len(found.steps))
