"""Random runs, which reach what shortest ones do not: steps that overwrite a value, and messages that come late."""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from itertools import zip_longest
from random import Random
from typing import Any, NamedTuple

from quorate.scenarios.runs import CoveringRun
from quorate.search.walks import Walks
from quorate.support.budget import Budget

type _Run[State, Step] = tuple[tuple[State, ...], tuple[Step, ...]]
type Counting = Callable[[int, int], None]

_FRESH_SHARE = 0.25  # the share of runs that begin in an initial state
_NEW_STATE_SHARE = 0.7  # the share of steps that must lead to a state that their run has not had, if one does
_WEIGHTS = (1, 4, 16)  # each run draws one for each action, as in swarm testing (Groce et al., 2012)
_FAULT_FACTOR = 1 / 16  # a fault is nearly always enabled, and undoes progress


class Moves[State, Step](NamedTuple):
    """For each action whether it is a fault, and a function that gives its steps, each with its next state."""

    are_faults: Sequence[bool]
    steps: Callable[[State, int], Iterable[tuple[Step, State]]]


def random_runs[State: tuple[Any, ...], Step](
    starts: Sequence[State],
    known: Iterable[CoveringRun[State, Step]],
    moves: Moves[State, Step],
    walks: Walks,
    budget: Budget,
) -> Iterator[_Run[State, Step]]:
    """The states and steps of each run. Raises Stopped.

    Most runs first repeat the way to a rare change of a variable, from an earlier run or a `known` one.
    """
    rng, changes = Random(walks.seed), _Changes[State, Step](walks.length // 2)
    for run in known:
        changes.record(run.states, run.steps, 0)
    for _ in range(walks.number if starts else 0):
        way = changes.draw_way(rng) if changes.ways and rng.random() > _FRESH_SHARE else ((rng.choice(starts),), ())
        weights = [rng.choice(_WEIGHTS) * (_FAULT_FACTOR if is_fault else 1) for is_fault in moves.are_faults]
        states, steps, seen = [*way[0]], [*way[1]], {*way[0]}
        while len(steps) < walks.length:
            budget.check()
            avoided = seen if rng.random() < _NEW_STATE_SHARE else set()
            if (move := _draw_move(moves, states[-1], weights, avoided, rng)) is None:
                break
            steps.append(move[0])
            states.append(move[1])
            seen.add(move[1])
        changes.record(states, steps, len(way[1]))
        yield tuple(states), tuple(steps)


def _draw_move[State, Step](
    moves: Moves[State, Step], state: State, weights: Sequence[float], avoided: set[State], rng: Random
) -> tuple[Step, State] | None:
    """A random step, if possible to a state that is not `avoided`. The number of an action's steps has no influence.

    A step that changes nothing counts too, because a program must also ignore what the spec ignores.
    """
    fallback = None
    for action in sorted(range(len(weights)), key=lambda action: rng.expovariate(weights[action])):
        options = [*moves.steps(state, action)]
        if preferred := [each for each in options if each[1] not in avoided]:
            return rng.choice(preferred)
        if options and fallback is None:
            fallback = rng.choice(options)
    return fallback


class _Changes[State: tuple[Any, ...], Step]:
    """How often each change of a variable has occurred, and the shortest `ways` to those within `most_steps`."""

    def __init__(self, most_steps: int) -> None:
        self._most_steps, self._counts = most_steps, Counter[Hashable]()
        self.ways = dict[Hashable, _Run[State, Step]]()

    def record(self, states: Sequence[State], steps: Sequence[Step], repeated: int) -> None:
        """Count the changes of a run after its `repeated` steps."""
        way: _Run[State, Step] = tuple(states[: repeated + 1]), tuple(steps[:repeated])
        for before, step, after in zip(states[repeated:], steps[repeated:], states[repeated + 1 :], strict=False):
            if after != before and len(way[1]) < self._most_steps:
                way = (*way[0], after), (*way[1], step)
            for change in _changes(before, after):
                self._counts[change] += 1
                if len(way[1]) < (len(self.ways[change][1]) if change in self.ways else self._most_steps):
                    self.ways[change] = way

    def draw_way(self, rng: Random) -> _Run[State, Step]:
        (rare,) = rng.choices([*self.ways], [self._counts[each] ** -2 for each in self.ways])
        self._counts[rare] += 1
        return self.ways[rare]


def _changes(before: tuple[Any, ...], after: tuple[Any, ...]) -> Iterator[Hashable]:
    """Each variable with the old and new value of an entry, whichever node it belongs to."""
    for variable, (old, new) in enumerate(zip(before, after, strict=True)):
        if isinstance(old, Mapping) and isinstance(new, Mapping):
            pairs = [(old.get(key), new[key]) for key in new]
        elif isinstance(old, tuple) and isinstance(new, tuple):
            pairs = [*zip_longest(old, new)]
        else:
            pairs = [(old, new)]
        yield from ((variable, *map(_summary, pair)) for pair in pairs if pair[0] != pair[1])


def _summary(value: Hashable) -> Hashable:
    return len(value) if isinstance(value, frozenset) else value
