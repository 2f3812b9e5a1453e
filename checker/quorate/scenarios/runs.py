"""Runs with the goals that they cover, of a spec or of a module."""

from collections.abc import Callable, Hashable, Iterable
from typing import NamedTuple

from quorate.support.frozen import frozen


@frozen
class CoverageGoal:
    """A goal: its kind, and a name that is unique for this kind."""

    kind: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"


class CoveringRun[State: Hashable, Step](NamedTuple):
    """A run, and the goals that it covers. `steps` has the step from each state to the next one."""

    states: tuple[State, ...]
    steps: tuple[Step, ...]
    covers: tuple[CoverageGoal, ...]


def walk_goal(number: int) -> CoverageGoal:
    return CoverageGoal("walk", str(number))


def saved_goal(about: str) -> CoverageGoal:
    """The goal of a saved run, which may be `about` a property."""
    return CoverageGoal("saved", f"run for {about}" if about else "run")


def merge_prefixes[State: Hashable, Step](
    runs: Iterable[CoveringRun[State, Step]], identify: Callable[[Step], Hashable]
) -> list[CoveringRun[State, Step]]:
    """Return the runs from the shortest to the longest. One that begins another gives its goals to that one."""
    merged = list[CoveringRun[State, Step]]()
    number_by_prefix = dict[Hashable, int]()
    for run in sorted(runs, key=lambda run: len(run.steps), reverse=True):
        key = (run.states[0], *map(identify, run.steps))
        if (number := number_by_prefix.get(key)) is None:
            for end in range(len(key)):
                number_by_prefix.setdefault(key[: end + 1], len(merged))
            merged.append(run)
        else:
            merged[number] = merged[number]._replace(covers=(*merged[number].covers, *run.covers))
    return [run._replace(covers=tuple(sorted(set(run.covers), key=str))) for run in reversed(merged)]
