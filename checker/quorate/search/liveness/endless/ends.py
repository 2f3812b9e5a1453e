"""Whether the spec observes the end of an order that a loop uses up. Then the order is finite in the real system."""

from __future__ import annotations

from quorate.interpret.runs import Run
from quorate.search.liveness.endless.unrolling import RepeatedRun
from quorate.search.liveness.endless.view import ClauseView
from quorate.search.liveness.longer.counterparts import Counterparts
from quorate.search.liveness.longer.resizing import label_of, retaken

_ROUNDS = 3  # for which the short order has room


def observed_end(run: RepeatedRun) -> str | None:
    """An order at whose end the run reaches the goal, or meets a fair step that a longer order does not have."""
    system, tops = run.system, [run.view.outline(run.states[run.rounds[at]]).tops for at in (_ROUNDS, -1)]
    for number, name in enumerate(system.bounds.orders):
        if tops[0][number] < tops[1][number]:
            short = system.with_sizes(tops[0][number] + 1 if n == number else k for n, k in enumerate(system.sizes))
            if _differs(run, ClauseView(short, run.view.target)):
                return name
    return None


def _differs(run: RepeatedRun, short: ClauseView) -> bool:
    """Whether it is so in the short system, as far as that can follow the run."""
    if (start := retaken(Run(run.states[0]), short.system.interpreter)) is None:
        return False
    state, longer = start.start, Counterparts(short.system.interpreter, run.system.steps)
    for number, step in enumerate(run.steps):
        enabled = short.system.enabled(state).steps
        if number >= run.rounds[0]:
            fair = [each.taken for each in enabled if each.group is not None]
            pairs = zip(fair, longer.of_steps(fair, run.states[number]), strict=True)
            settles = run.view.violation.again(run.states[number]) and not short.violation.again(state)
            is_reached = settles or short.violation.goal(state)
            if is_reached or not all(other and longer.agree(s.state, other) for s, other in pairs):
                return True
        if (same := next((each.taken for each in enabled if label_of(each.taken) == label_of(step)), None)) is None:
            return False
        state = same.state
    return False
