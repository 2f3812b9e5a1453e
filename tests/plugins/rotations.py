"""The rotations of CI: which tests a commit leaves to other commits.

A test runs for each commit if it is marked `every_commit` or is not recorded. The cases of any other function are
spread over the fewest rotations that bring its recorded cost for a commit down to `SHARE`.
"""

from collections import defaultdict
from collections.abc import Iterator

import pytest

from tests.plugins.durations import Table, row_of

ROTATIONS = 24

TURNS = 6
"""The period of the gallery's proofs, which are jobs of `quorate ci` and not tests."""

PERIODS = [period for period in range(1, ROTATIONS + 1) if ROTATIONS % period == 0]

SHARE = 0.125
"""The CPU seconds that a function may cost a commit on average. Lower it if CI takes too long."""


def rotation(number: str) -> int:
    return int(number, 16) % ROTATIONS


def schedule(items: list[pytest.Item], table: Table) -> dict[pytest.Item, range]:
    """Return the rotations of each recorded test. The longest cases are placed first, where the least work is."""
    rotations, load = {}, [0.0] * ROTATIONS
    for cases, period, mean in sorted(_groups(items, table), key=lambda group: -group[2]):
        turns = [range(first, ROTATIONS, period) for first in range(period)]
        turns.sort(key=lambda turn: sum(load[each] for each in turn))
        for number, case in enumerate(cases):
            rotations[case] = turns[number % period]
            for each in rotations[case]:
                load[each] += mean
    return rotations


def _groups(items: list[pytest.Item], table: Table) -> Iterator[tuple[list[pytest.Item], int, float]]:
    """Return the cases that take turns, with their period and the seconds of one.

    With `every_commit(per=function)`, each commit has a case for each value of `function(**parameters)`.
    """
    groups = defaultdict(list)
    for item in items:
        guard = None
        if marker := item.get_closest_marker("every_commit"):
            guard = (marker.kwargs["per"](**item.callspec.params),) if marker.kwargs else item
        groups[row_of(item), guard].append(item)
    for (row, guard), cases in groups.items():
        if row in table:
            period = next((each for each in PERIODS if table[row].seconds <= each * SHARE), ROTATIONS)
            yield cases, min(period, len(cases)) if guard else period, table[row].mean
