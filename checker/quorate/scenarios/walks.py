"""Random runs, which reach what shortest ones do not: steps that overwrite a value, and messages that come late."""

from collections import Counter
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from itertools import zip_longest
from random import Random
from typing import Any

from quorate.search.walks import Walks
from quorate.support.budget import Budget

type _Moves[State, Step] = Callable[[State, int], Sequence[tuple[Step, State]]]
type _Run[State, Step] = tuple[tuple[State, ...], tuple[Step, ...]]
type Counting = Callable[[int, int], None]

_FRESH_SHARE = 0.25  # the share of runs that begin in an initial state


def random_runs[State: tuple[Any, ...], Step](
    starts: Sequence[State], actions: int, moves: _Moves[State, Step], walks: Walks, budget: Budget
) -> Iterator[_Run[State, Step]]:
    """The states and steps of each run. `moves` gives the steps of an action, each with its next state. Raises Stopped.

    Each enabled action has the same chance, however many steps it has. A step that changes nothing counts too, because
    a program must also ignore what the spec ignores. Most runs first repeat the way to a rare change of a variable.
    """
    rng, counts, ways = Random(walks.seed), Counter[Hashable](), dict[Hashable, _Run[State, Step]]()
    for _ in range(walks.number if starts else 0):
        way: _Run[State, Step] = (rng.choice(starts),), ()
        if ways and rng.random() > _FRESH_SHARE:
            (rare,) = rng.choices([*ways], [counts[each] ** -2 for each in ways])
            counts[rare] += 1
            way = ways[rare]
        states, steps = [*way[0]], [*way[1]]
        while len(steps) < walks.length:
            budget.check()
            enabled = (moves(states[-1], action) for action in rng.sample(range(actions), actions))
            if not (options := next(filter(None, enabled), None)):
                break
            step, state = rng.choice(options)
            if state != states[-1] and len(way[1]) < walks.length // 2:
                way = (*way[0], state), (*way[1], step)
            for change in _changes(states[-1], state):
                counts[change] += 1
                if len(way[1]) < (len(ways[change][1]) if change in ways else walks.length // 2):
                    ways[change] = way
            steps.append(step)
            states.append(state)
        yield tuple(states), tuple(steps)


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
