"""The sizes and the time of the tests of an unfinished graph, for specs and for modules."""

from quorate.support.budget import Budget

FIRST_TEST_STATES = 1 << 10
GROWTH = 4
_EXTRA_TIME, _MIN_EXTRA_SECONDS = 0.1, 1.0


def budget_after_time_limit(budget: Budget) -> Budget:
    """Return the budget for the tests that follow a search which is out of time."""
    if budget.seconds is None:
        return budget
    return Budget(max(_MIN_EXTRA_SECONDS, _EXTRA_TIME * budget.seconds), budget.memory)
