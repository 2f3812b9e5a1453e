"""Whether the spec observes the end of an order that a loop uses up. Then the order is finite in the real system."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.interpret.interpreter import State
from quorate.interpret.runs import Run
from quorate.search.liveness.endless.unrolling import RepeatedRun
from quorate.search.liveness.endless.view import ClauseView
from quorate.search.liveness.longer.counterparts import Counterparts
from quorate.search.liveness.longer.resizing import label_of, retaken

_ROUNDS = 3  # for which the short order has room


def observed_end(run: RepeatedRun) -> str | None:
    """An order at whose end the run reaches the goal, or meets a fair step that a longer order does not have."""
    return next((name for name, short, states in _shortened(run) if _differs(run, short, states)), None)


def may_settle(run: RepeatedRun) -> bool:
    """Whether the goal of `eventually always` is true where the run stops, only because an order ends there.

    Other steps may make it false again, so this does not show that the run is harmless.
    """
    return any(
        run.view.violation.again(run.states[len(states) - 1]) and not short.violation.again(states[-1])
        for _, short, states in _shortened(run)
    )


def _shortened(run: RepeatedRun) -> Iterator[tuple[str, ClauseView, list[State]]]:
    """For each order that the run uses up: a system in which it is short, and the states of the run that it has."""
    system, tops = run.system, [run.view.outline(run.states[run.rounds[at]]).tops for at in (_ROUNDS, -1)]
    for number, name in enumerate(system.bounds.orders):
        if tops[0][number] < tops[1][number]:
            short = system.with_sizes(tops[0][number] + 1 if n == number else k for n, k in enumerate(system.sizes))
            if (start := retaken(Run(run.states[0]), short.interpreter)) is None:
                continue
            states = [start.start]
            for step in run.steps[:-1]:
                same = (
                    each.taken for each in short.enabled(states[-1]).steps if label_of(each.taken) == label_of(step)
                )
                if (taken := next(same, None)) is None:
                    break
                states.append(taken.state)
            yield name, ClauseView(short, run.view.target), states


def _differs(run: RepeatedRun, short: ClauseView, states: Sequence[State]) -> bool:
    """Whether a state of the loop has the goal in the short system, or another fair step."""
    longer = Counterparts(short.system.interpreter, run.system.steps)
    for state, counterpart in zip(states[run.rounds[0] :], run.states[run.rounds[0] :], strict=False):
        fair = [each.taken for each in short.system.enabled(state).steps if each.group is not None]
        pairs = zip(fair, longer.of_steps(fair, counterpart), strict=True)
        if short.violation.goal(state) or not all(other and longer.agree(s.state, other) for s, other in pairs):
            return True
    return False
