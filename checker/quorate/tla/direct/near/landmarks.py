"""The choice among reachable states. Uniform choices would rarely get past a hard step, such as an election."""

from heapq import heappush, heapreplace
from operator import ne
from random import Random

from quorate.tla.direct.evaluator.interface import Words


class Landmarks:
    """Groups of states: for a variable, one with each of its values, and for a kind of step, the states after it.

    Steps are of one kind if they have the same action and change the same variables.
    """

    def __init__(self, rng: Random) -> None:
        self._rng = rng
        self._groups: dict[object, list[Words]] = {}
        self._values = set[tuple[int, int]]()
        self._starts: list[tuple[float, Words]] = []

    def add(self, state: Words, before: Words = (), action: int = -1) -> None:
        """Add a new state, with the step to it."""
        new = [pair for pair in enumerate(state) if pair not in self._values]
        self._values.update(new)
        names = *(variable for variable, _ in new), (action, *map(ne, before, state))
        groups = [self._groups.setdefault(name, []) for name in names]
        for group in groups:
            group.append(state)
        heappush(self._starts, (min(map(len, groups)) + self._rng.random(), state))

    def draw(self) -> Words:
        return self._rng.choice(self._rng.choice([*self._groups.values()]))

    def next_start(self) -> Words:
        """Return a state that was among the first of its group, and from which few runs have started."""
        rank, state = self._starts[0]
        heapreplace(self._starts, (rank * 1.5 + 1, state))
        return state
