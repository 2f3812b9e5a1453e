"""The forecast that a search will not finish, from the growth of its levels.

The levels of a finite instance grow, reach a peak and shrink. The peak is not known in advance, so the forecast assumes
an early one, and then allows for a wide margin. It only adds advice, and never changes a search or its result.
"""

import math
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import TYPE_CHECKING

from quorate.search.answer import Answer, End
from quorate.search.options import Options
from quorate.search.progress import Growth, OnProgress, Progress
from quorate.support import machine

if TYPE_CHECKING:
    from quorate.language import ir
    from quorate.search.problem import Problem

PEAK, SLOWING, MARGIN = 10, 3, 10
"""The peak is assumed within `PEAK` levels, or earlier if the growth slows down `SLOWING` times as fast as it does now.
The resulting states are divided by `MARGIN`. This keeps the estimate too low in the gallery's largest instances."""

WARM_UP_SECONDS = 3.0
"""The seconds of a search before the first forecast. Small levels often grow much faster than later ones."""

MAX_EXPECTED_SECONDS = 3600.0
"""The seconds that a search without a time limit is expected to take at most."""


def states_ahead(levels: Sequence[int], depth: int, options: Options) -> float:
    """Return a low estimate of the number of states after these levels, which end at `depth`.

    It is 0 unless the levels grow.
    """
    rates = [math.log(after / before) for before, after in pairwise(levels)]
    if len(rates) < 2 or (rate := min(rates[-2:])) <= 0:
        return 0.0
    observed = max(rates[-2] - rates[-1], (rates[0] - rates[-1]) / (len(rates) - 1))
    slowing = max(rate / PEAK, SLOWING * observed)
    size, total = float(levels[-1]), 0.0
    for _ in range(2 * PEAK if options.depth is None else min(options.depth - depth, 2 * PEAK)):
        rate -= slowing
        size *= math.exp(rate)
        total += size
    return total / MARGIN


def limit_at_risk(now: Progress, growth: Growth, options: Options) -> str:
    """Return the limit that the search will exceed, as in `within the time limit`. Empty if that is not clear."""
    factor = states_ahead(growth.levels, now.depth, options) / max(1, now.states)
    if growth.seconds < WARM_UP_SECONDS or factor < 1:
        return ""
    if factor * growth.bytes > (options.budget.memory or machine.memory()):
        return "within the memory"
    if options.budget.seconds is None:
        return "within an hour" if factor * growth.seconds > MAX_EXPECTED_SECONDS else ""
    return "within the time limit" if factor * growth.seconds > options.budget.seconds else ""


def command_line(command: str, spec: ir.Spec, instance: str | None, arguments: Sequence[str] = ()) -> str:
    """Return the command line that runs a command on a spec. It selects the instance if the spec declares it."""
    selected = ["-i", instance] if instance and instance in [decl.name for decl in spec.instances] else []
    return shlex.join(["quorate", command, spec.source.name, *selected, *arguments])


def with_settings(command: str, settings: Mapping[str, int | str]) -> str:
    """Return the command with a `--set` for each of these values, in place of any that it has for the same name."""
    words = shlex.split(command)
    for name, value in settings.items():
        given = (n for n, word in enumerate(words) if words[n - 1] == "--set" and word.startswith(f"{name}="))
        place = next(given, len(words) + 1)
        words[place - 1 : place + 1] = "--set", f"{name}={value}"
    return shlex.join(words)


def with_forecast(
    command: str,
    solve: Callable[[Problem, Options, OnProgress], Answer],
    problem: Problem,
    options: Options,
    progress: OnProgress,
) -> Answer:
    """Run `solve` and return its answer. If it will not finish, its progress and notes recommend the `command`."""
    forecast = Forecast(options, command)

    def report(now: Progress) -> None:
        warning = forecast.warning_after(now)
        if progress is not None:
            progress(replace(now, warning=warning or now.warning))

    answer = solve(problem, options, report)
    return replace(answer, notes=(*answer.notes, *filter(None, [forecast.final_note(answer)])))


@dataclass
class Forecast:
    """Follows the progress of one search, and recommends a `command` if it will not finish."""

    options: Options
    command: str
    warning: str = ""
    levels: tuple[int, ...] = ()
    depth: int = 0

    def warning_after(self, now: Progress) -> str:
        """Return the advice for a search that has come this far. It is empty at first, and stays once it is given."""
        if now.growth is not None:
            self.levels, self.depth = now.growth.levels, now.depth
            if not self.warning and (limit := limit_at_risk(now, now.growth, self.options)):
                self.warning = self._advice(f"this search will probably not finish {limit}")
        return self.warning

    def final_note(self, answer: Answer) -> str:
        """Return the advice for a search that was stopped far from its end, or else nothing."""
        stopped = answer.end in (End.TIME, End.MEMORY) or (answer.end is End.INTERRUPTED and self.warning)
        if stopped and states_ahead(self.levels, self.depth, self.options) > answer.states / 4:
            return self._advice("the search was far from its end")
        return ""

    def _advice(self, outlook: str) -> str:
        growth = f"the last level is {self.levels[-1] / self.levels[-2]:.2g} times as large as the one before"
        return f"{outlook}: {growth}. To look for deeper violations, run: {self.command}"
