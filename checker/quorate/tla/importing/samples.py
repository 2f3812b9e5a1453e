"""Samples the states of a module with the reference evaluator: its shortest runs, and some random ones.

The samples are repeatable, because the seed is fixed and the limits count work instead of time.
"""

import random
from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import contextmanager, nullcontext, suppress
from functools import cached_property

from quorate.source import Span
from quorate.support.waiting import on_wait
from quorate.support.work import TooCostly
from quorate.tla.errors import Refusal, TooLarge, Undefined
from quorate.tla.read.configuration import Configuration
from quorate.tla.reference import Evaluator
from quorate.tla.values.forms import Order, State, Value

type Row = tuple[Value, ...]
"""A state as the values of the variables, in their order."""

_MAX_INITIAL, _MAX_INITIAL_ON_DEMAND = 10_000, 1_000_000
"""The most initial states that `initial_states` lists, and the most that `all_initial_states` does."""

_SHORTEST_RUNS, _WALKS, _MAX_WALK_LENGTH = 12, 40, 60
_WORK_FOR_SOME = 100_000
_MAX_STATES, _MAX_EFFORT = 200, 2_000_000
"""Sampling ends at this many states, or when their number times the evaluator's work exceeds this effort."""
_BRIEF_WORK = 100_000
"""Brief samples also end at this work, which is about a second."""
_MAX_BRIEF_WORK = 2 * _BRIEF_WORK
"""At this work, they end even in the middle of a state."""


class Samples:
    """Sampled states and runs of a module, with a cache of all evaluations. Raises what the evaluator does."""

    def __init__(self, reference: Evaluator, config: Configuration, order: Order, *, brief: bool = False) -> None:
        self._is_brief, self._max_work = brief, _BRIEF_WORK if brief else _MAX_EFFORT
        self.reference, self._config, self._order = reference, config, order
        self.seen: dict[Row, None] = {}
        self._successors: dict[Row, list[Row]] = {}
        self._values: dict[tuple[str, Row], Value] = {}
        self._costs: dict[Row, int] = {}
        self._initial: list[Row] | None = None
        self.has_all_initial = False
        self.has_costly_state = False
        """Whether `explore` has ended in the middle of a state."""

    @contextmanager
    def limit_work(self) -> Iterator[None]:
        """Make a block raise TooCostly if the evaluator works much longer than brief samples may take."""
        limit = self.reference.work + _MAX_BRIEF_WORK
        try:
            with self.reference.work_limit(_MAX_BRIEF_WORK):
                yield
        except TooLarge:
            if self.reference.work > limit:
                raise TooCostly from None
            raise

    def named_state(self, row: Row) -> State:
        return dict(zip(self.reference.variables, row, strict=True))

    def _rows(self, states: Iterable[State]) -> Iterator[Row]:
        return (tuple(state.values()) for state in states)

    def initial_states(self) -> list[Row]:
        """Return the first initial states. Afterwards, `has_all_initial` says whether there are no others."""
        return self._list_initial(_MAX_INITIAL, is_brief=self._is_brief) if self._initial is None else self._initial

    def all_initial_states(self, span: Span | None) -> list[Row]:
        """Return all initial states, as `initial_states` does from now on. Raises TooLarge."""
        if not self.has_all_initial:
            self._list_initial(_MAX_INITIAL_ON_DEMAND)
        if not self.has_all_initial:
            message = f"an `Init` of this form can have at most {_MAX_INITIAL_ON_DEMAND:,} initial states"
            raise TooLarge(message, span, "use smaller constants, or only conjuncts such as `x = 0` and `y \\in 1..N`")
        return self.initial_states()

    def _list_initial(self, limit: int, *, is_brief: bool = False) -> list[Row]:
        rows: dict[Row, None] = {}
        with suppress(TooCostly), self.limit_work() if is_brief else nullcontext():
            for row in self._rows(self.reference.initial_states()):
                on_wait.get()("listing the initial states")
                rows[row] = None
                if len(rows) > limit:
                    break
            self.has_all_initial = len(rows) <= limit
        self.seen |= rows
        self._initial = [*rows]
        return self._initial

    @cached_property
    def some_initial(self) -> list[Row]:
        """Some of the first initial states, some of the last, and some random ones."""
        last = self.reference.last_initial_states(_MAX_STATES, _WORK_FOR_SOME)
        drawn = self.reference.random_initial_states(_MAX_STATES, _WORK_FOR_SOME, random.Random(0))
        return [*self.initial_states()[:: 1 + len(self.initial_states()) // _MAX_STATES], *self._rows([*last, *drawn])]

    def successors(self, row: Row) -> list[Row]:
        if row not in self._successors:
            on_wait.get()("evaluating the module")
            before = self.reference.work
            self._successors[row] = [*dict.fromkeys(self._rows(self.reference.successors(self.named_state(row))))]
            self._costs[row] = self.reference.work - before + 10 * len(self._successors[row])
            self.seen.update(dict.fromkeys(self._successors[row]))
        return self._successors[row]

    def cached_successors(self, row: Row) -> list[Row]:
        """Return the successors that are already evaluated.

        It evaluates nothing, because the steps from a state that a constraint cuts can be undefined.
        """
        return self._successors.get(row, [])

    def satisfies_constraints(self, row: Row, before: Row | None = None) -> bool:
        """Whether a search goes on from a state after this step."""
        state, value = self.named_state(row), self.reference.value
        return all(value(word.text, state) for word in self._config.constraints) and (
            before is None
            or all(value(word.text, self.named_state(before), state) for word in self._config.action_constraints)
        )

    def holds(self, invariant: str, row: Row) -> Value:
        if (invariant, row) not in self._values:
            self._values[invariant, row] = self.reference.value(invariant, self.named_state(row))
        return self._values[invariant, row]

    def explore(self, without: Container[str], start: Row | None = None) -> None:
        """Add to the states `seen`, from this one or the initial ones. An error is left for others to report.

        As a search does, a run ends where it violates an invariant, because values can grow quickly from there.
        """
        invariants = [word.text for word in self._config.invariants if word.text not in without]
        try:
            starts = self.initial_states() if start is None else [start]
            with self.limit_work() if self._is_brief else nullcontext():
                for run in self.sample_runs(starts):
                    with suppress(Undefined):
                        if all(self.holds(name, run[-1]) for name in invariants):
                            continue
                    run.clear()
        except Refusal:
            pass
        except TooCostly:
            self.has_costly_state = True

    def sample_runs(self, starts: Sequence[Row]) -> Iterator[list[Row]]:
        """Yield runs from these states: the shortest ones, then random walks. Each prefix is yielded before its run.

        The consumer can stop a run from growing by emptying the yielded list. The last state of a run can repeat an
        earlier one.
        """
        rng, visited, work = random.Random(0), set[Row](), 0
        ends = [[row] for row in starts[:_SHORTEST_RUNS] if self.satisfies_constraints(row)]
        for number in range(_SHORTEST_RUNS + _WALKS):
            is_walk = number >= _SHORTEST_RUNS
            if not is_walk and number >= len(ends):
                continue
            run = [rng.choice(starts)] if is_walk and starts else [] if is_walk else ends[number]
            while run and self.satisfies_constraints(run[-1], run[-2] if len(run) > 1 else None):
                last, yielded = run[-1], [*run]
                yield yielded
                following = self.successors(last) if yielded and last not in run[:-1] else []
                work += self._costs.get(last, 0) * (last not in visited)
                visited.add(last)
                if len(visited) >= _MAX_STATES or len(visited) * work > _MAX_EFFORT or work > self._max_work:
                    return
                if not is_walk:
                    ends += ([*run, row] for row in following if row not in visited)
                    break
                others = [row for row in following if row != last]
                new = [row for row in others if row not in visited] or others
                run = [*run, rng.choice(new)] if new and len(run) < _MAX_WALK_LENGTH else []
