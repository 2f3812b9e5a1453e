"""The steps to mark in a run in which most steps matter: its faults, and the steps that act on something stale.

A timeout that changes the state counts as a fault. A step acts on something stale if it is the first to use a value or
a message that a node has produced before one of its faults.
"""

from collections.abc import Callable, Collection, Iterable

from quorate.verdict import Step, Trace, show
from quorate.verdict.folds import changed_variables

_FAULTS = ("crash", "stop", "partition", "lie")  # kinds of steps


def find_disruptions(
    trace: Trace, steps: Collection[int], losses: Collection[int], causes: Callable[[int], Iterable[int]]
) -> tuple[int, ...]:
    """Return the harmful `losses`, and then the faults and stale uses among the `steps`, the latest first."""
    faults = [n for n in steps if _is_fault(trace, n)]
    first_uses = {cause: n for n in sorted(steps, reverse=True) for cause in causes(n)}
    stale = (
        n
        for cause, n in first_uses.items()
        if any(cause < f < n and _actor(trace.steps[f - 1]) == _actor(trace.steps[cause - 1]) for f in faults)
    )
    return tuple(dict.fromkeys((*losses, *sorted({*faults, *stale}, reverse=True))))


def _is_fault(trace: Trace, n: int) -> bool:
    kind = trace.steps[n - 1].kind
    return kind in _FAULTS or (kind == "timeout" and bool(changed_variables(trace, n)))


def _actor(step: Step) -> str:
    """The node of a step, or outside of roles its first argument."""
    return step.node or "".join(show(value) for _, value in step.arguments[:1])
