"""The results of a plan for `initially`: a list if there are few candidates, and otherwise computed on demand.

Only steps that cannot fail are left for later. So an undefined formula is an error before any search starts.
"""

import itertools
import math
import random
import threading
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property

from quorate.interpret.domains import MAX_VALUES
from quorate.interpret.initial.steps import Enumerate, Filter, OutOfTries, Step, Tries, Values, run_plan, with_value
from quorate.source import Diagnostic, Span, SpecError

MAX_TRIES = 4 * MAX_VALUES
"""The search ends with an error after it has tried this many values for a list, or for the next solution."""

FEW_TRIES = 10_000
"""Solutions that need at most this many tries are listed at once."""

MAX_CANDIDATES = 10**8
"""The most candidates for which steps are left for later."""

_DRAWS = 20  # for each random solution that is wanted


class Solutions:
    """The solutions in one valuation of the constants: the results of the steps `rest` from each of the `beginnings`.

    `rest` is a suffix of the plan, of at most `deferrable` steps that are `Enumerate` or a total `Filter`. If it is
    empty, the beginnings are the solutions. The constructor raises EvaluationError, and all methods can raise SpecError
    (Q0508).
    """

    def __init__(self, plan: Sequence[Step], start: Values, span: Span, deferrable: int = 0) -> None:
        self._plan, self._start, self._span = plan, start, span
        self._deferrable = deferrable
        self.beginnings, self.rest = next(self._plan_splits())
        self._found: list[Values] = []
        self._more: Iterator[Values] | None = None
        self._lock = threading.Lock()

    def __iter__(self) -> Iterator[Values]:
        return self._iterate_lazily() if self.rest else iter(self.beginnings)

    @property
    def all_solutions(self) -> list[Values]:
        """All solutions."""
        return self._solution_list if self.rest else self.beginnings

    @cached_property
    def _solution_list(self) -> list[Values]:
        return self._run_plan(self._plan, MAX_VALUES)

    def sample(self, count: int, rng: random.Random) -> list[Values]:
        """All solutions if they are listed. Otherwise up to `count` random ones, and at least one if there is one."""
        if not self.rest:
            return self.beginnings
        drawn = (self._draw_solution(rng) for _ in range(_DRAWS * count))
        return [*itertools.islice(filter(None, drawn), count)] or [*itertools.islice(self, 1)]

    def plan_splits(self) -> Iterator[tuple[list[Values], Sequence[Step]]]:
        """The beginnings and the rest, and then others with ever fewer steps. The last one lists all solutions."""
        yield self.beginnings, self.rest
        if self.rest:
            yield from itertools.islice(self._plan_splits(), 1, None)

    def _plan_splits(self) -> Iterator[tuple[list[Values], Sequence[Step]]]:
        rest = self._plan[len(self._plan) - self._deferrable :]
        if any(isinstance(step, Enumerate) for step in rest):
            with suppress(OutOfTries):
                yield [*run_plan(self._plan, self._start, Tries(FEW_TRIES))], ()
        while rest := [*itertools.dropwhile(lambda step: isinstance(step, Filter), rest)]:
            candidates = math.prod(len(step.values()) for step in rest if isinstance(step, Enumerate))
            if candidates <= MAX_CANDIDATES:
                beginnings = self._run_plan(self._plan[: -len(rest)], MAX_TRIES)
                if 0 < candidates * len(beginnings) <= MAX_CANDIDATES:
                    yield beginnings, rest
            rest = [*itertools.dropwhile(lambda step: isinstance(step, Enumerate), rest)]  # only a test removes any
        yield self._solution_list, ()

    def _run_plan(self, plan: Sequence[Step], most: int) -> list[Values]:
        try:
            found = list(itertools.islice(run_plan(plan, self._start, Tries(MAX_TRIES)), most + 1))
        except OutOfTries:
            raise self._out_of_tries() from None
        if len(found) > most:
            raise self._too_many_error(f"more than {most:,} states satisfy `initially`")
        return found

    def _draw_solution(self, rng: random.Random) -> Values | None:
        """A random candidate, if it is a solution."""
        values = rng.choice(self.beginnings)
        for step in self.rest:
            if isinstance(step, Enumerate):
                values = with_value(values, step.place, rng.choice(step.values()))
            elif not (isinstance(step, Filter) and step.accepts(values)):
                return None
        return values

    def _iterate_lazily(self) -> Iterator[Values]:
        for position in itertools.count():
            with self._lock:
                if position == len(self._found):
                    # An exception ends a generator, which would then seem to be complete. So it is kept only without.
                    more, self._more = self._more or itertools.islice(self._search_rest(), position, None), None
                    self._found += itertools.islice(more, 1)
                    self._more = more
                if position == len(self._found):
                    return
            yield self._found[position]

    def _search_rest(self) -> Iterator[Values]:
        tries = Tries(MAX_TRIES)
        try:
            for beginning in self.beginnings:
                for solution in run_plan(self.rest, beginning, tries):
                    tries.left = MAX_TRIES
                    yield solution
        except OutOfTries:
            raise self._out_of_tries() from None

    def _out_of_tries(self) -> SpecError:
        return self._too_many_error(f"`initially` has more than {MAX_TRIES:,} candidates")

    def _too_many_error(self, what: str) -> SpecError:
        hint = "choose smaller sizes, or write equations first: `x == …`, `x in {…}`, `forall n in Node: x[n] == …`"
        return SpecError([Diagnostic("Q0508", f"{what}, too many to enumerate", self._span, hint)])
