"""The first states and random runs of a module, from the reference evaluator. The seed is fixed, and work counted."""

from __future__ import annotations

import random
from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from typing import TypeAlias

from quorate.source import Span
from quorate.support.waiting import on_wait
from quorate.tla.configuration import Configuration
from quorate.tla.errors import Refusal, TooLarge, Undefined
from quorate.tla.reference import Evaluator
from quorate.tla.values import Order, State, Value

Row: TypeAlias = "tuple[Value, ...]"
"""A state as the values of the variables, in their order."""

_MOST_INITIAL, _ALL_INITIAL = 10_000, 1_000_000
"""So many initial states are always listed, and so many on demand."""

_FIRST, _WALKS, _LONGEST = 12, 40, 60
_WORK_FOR_LAST = 100_000
_MOST_STATES, _EFFORT = 200, 2_000_000
"""The samples end at so many states, or at this product of their number and the evaluator's work."""
_BRIEF_WORK = 100_000
"""Brief samples also end at this work, which is about a second."""


class Samples:
    """Keeps all that it has evaluated. Its methods raise what the evaluator does."""

    def __init__(self, reference: Evaluator, config: Configuration, order: Order, *, brief: bool = False) -> None:
        self._max_work = _BRIEF_WORK if brief else _EFFORT
        self.reference, self._config, self._order = reference, config, order
        self.seen: dict[Row, None] = {}
        self._successors: dict[Row, list[Row]] = {}
        self._values: dict[tuple[str, Row], Value] = {}
        self._costs: dict[Row, int] = {}
        self._initial: list[Row] | None = None
        self.has_all_initial = False

    def state(self, row: Row) -> State:
        return dict(zip(self.reference.variables, row, strict=True))

    def _rows(self, states: Iterable[State]) -> Iterator[Row]:
        return (tuple(each.values()) for each in states)

    def initial(self) -> list[Row]:
        """The first initial states. They are all if it then `has_all_initial`."""
        return self._listed(_MOST_INITIAL) if self._initial is None else self._initial

    def all_initial(self, span: Span | None) -> list[Row]:
        """Makes `initial` complete."""
        if not self.has_all_initial:
            self._listed(_ALL_INITIAL)
        if not self.has_all_initial:
            message = f"an `Init` of this form can have at most {_ALL_INITIAL:,} initial states"
            raise TooLarge(message, span, "use smaller constants, or only conjuncts such as `x = 0` and `y \\in 1..N`")
        return self.initial()

    def _listed(self, most: int) -> list[Row]:
        found: dict[Row, None] = {}
        for row in self._rows(self.reference.initial_states()):
            on_wait.get()("listing the initial states")
            found[row] = None
            if len(found) > most:
                break
        self.seen |= found
        self._initial, self.has_all_initial = [*found], len(found) <= most
        return self._initial

    @cached_property
    def outer_initial(self) -> list[Row]:
        """Some of the first initial states, and some of the last."""
        last = self.reference.last_initial_states(_MOST_STATES, _WORK_FOR_LAST)
        return [*self.initial()[:: 1 + len(self.initial()) // _MOST_STATES], *self._rows(last)]

    def successors(self, row: Row) -> list[Row]:
        if row not in self._successors:
            on_wait.get()("evaluating the module")
            before = self.reference.work
            self._successors[row] = [*dict.fromkeys(self._rows(self.reference.successors(self.state(row))))]
            self._costs[row] = self.reference.work - before + 10 * len(self._successors[row])
            self.seen.update(dict.fromkeys(self._successors[row]))
        return self._successors[row]

    def known_successors(self, row: Row) -> list[Row]:
        """Evaluates nothing, because the steps from a state that a constraint cuts can be undefined."""
        return self._successors.get(row, [])

    def is_explored(self, row: Row, before: Row | None = None) -> bool:
        """Whether a search goes on from a state after this step."""
        state, value = self.state(row), self.reference.value
        return all(value(each.text, state) for each in self._config.constraints) and (
            before is None
            or all(value(each.text, self.state(before), state) for each in self._config.action_constraints)
        )

    def holds(self, invariant: str, row: Row) -> Value:
        if (invariant, row) not in self._values:
            self._values[invariant, row] = self.reference.value(invariant, self.state(row))
        return self._values[invariant, row]

    def explore(self, without: Container[str], start: Row | None = None) -> None:
        """Adds to the states `seen`, from this one or the initial ones. An error is left for others to report.

        As a search does, a run ends where it violates an invariant, because values can grow quickly from there.
        """
        invariants = [each.text for each in self._config.invariants if each.text not in without]
        with suppress(Refusal):
            for run in self.runs(self.initial() if start is None else [start]):
                with suppress(Undefined):
                    if all(self.holds(each, run[-1]) for each in invariants):
                        continue
                run.clear()

    def runs(self, starts: Sequence[Row]) -> Iterator[list[Row]]:
        """Runs from these states, each one state longer than an earlier one: the shortest, and then random ones.

        The consumer can end a run by emptying it. The last state of a run can be one of its earlier ones.
        """
        chance, visited, work = random.Random(0), set[Row](), 0
        ends = [[each] for each in starts[:_FIRST] if self.is_explored(each)]
        for number in range(_FIRST + _WALKS):
            is_walk = number >= _FIRST
            if not is_walk and number >= len(ends):
                continue
            run = [chance.choice(starts)] if is_walk and starts else [] if is_walk else ends[number]
            while run and self.is_explored(run[-1], run[-2] if len(run) > 1 else None):
                last, shown = run[-1], [*run]
                yield shown
                following = self.successors(last) if shown and last not in run[:-1] else []
                work += self._costs.get(last, 0) * (last not in visited)
                visited.add(last)
                if len(visited) >= _MOST_STATES or len(visited) * work > _EFFORT or work > self._max_work:
                    return
                if not is_walk:
                    ends += ([*run, each] for each in following if each not in visited)
                    break
                others = [each for each in following if each != last]
                new = [each for each in others if each not in visited] or others
                run = [*run, chance.choice(new)] if new and len(run) < _LONGEST else []
