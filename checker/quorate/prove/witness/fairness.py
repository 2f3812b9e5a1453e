"""Whether a fair run of a small instance reaches the premise of a property and satisfies its assumptions.

A fair step that needs ever more elements of an order makes each run stop at the end of the instance, so such a run
counts. But it must begin with headroom: an assumption such as `now <= deadline` is always true if `deadline` is that
end.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace

from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.search.liveness.fair_runs import RunPattern, find_fair_run
from quorate.search.liveness.fair_steps import Enabled, FairSteps
from quorate.search.liveness.state_space import build_state_space
from quorate.support.budget import UNLIMITED

_MAX_STATES = 300  # the most in which fair runs are looked for


def has_fair_run(
    interpreter: Interpreter, property_: ir.Liveness, begun: Iterable[State], has_headroom: Callable[[State], bool]
) -> bool:
    """Whether such a run passes one of the states `begun`. Raises TooManyStates, Undefined and EvaluationError."""
    space = build_state_space(_StepsWithinBounds(interpreter), UNLIMITED, most=_MAX_STATES)
    states, starts, is_assumed = space.states, set(begun), interpreter.predicate(property_.assumed)
    excluded = frozenset(n for n, a in enumerate(interpreter.spec.actions) if a.qualified in property_.excluded)
    wanted = RunPattern(lambda n: states[n] in starts, lambda _: True, lambda n: is_assumed(states[n]), excluded)
    initial = [n for n in space.initial if has_headroom(states[n])]
    return (
        find_fair_run(space.graph, initial, space.graph.reachable_states(initial, lambda _: True), wanted) is not None
    )


class _StepsWithinBounds(FairSteps):
    """A fair step that a bound disables need not be taken."""

    def enabled(self, state: State) -> Enabled:
        return replace(super().enabled(state), cut=frozenset())
