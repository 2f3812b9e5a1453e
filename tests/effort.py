"""Work measured in function calls, which does not depend on the machine or its load."""

from collections.abc import Callable
from cProfile import Profile


def counted[T](work: Callable[[], T]) -> tuple[T, int]:
    """Return the result of `work` and the number of function calls that it made."""
    profile = Profile()
    result = profile.runcall(work)
    return result, sum(entry.callcount for entry in profile.getstats())
