"""Random walks through a module, for `quorate simulate`. The same seed gives the same walks."""

from __future__ import annotations

from itertools import islice
from random import Random

from quorate.search.answer import Answer, End
from quorate.search.interpreted.simulate import MOST_STARTS, WalkProgress, Walks
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.support.budget import STOPS, Stopwatch
from quorate.tla.direct.runtime import Row
from quorate.tla.direct.safety import DEADLOCK, ERROR, FIRST_GOAL
from quorate.tla.direct.stepping import Stepper


class Simulation:
    """`runs` has a run for each finding, and `walks` counts the complete ones."""

    def __init__(self, stepper: Stepper, options: Options, progress: OnProgress, *, has_deadlock: bool) -> None:
        self._stepper, self._options, self._progress, self._has_deadlock = stepper, options, progress, has_deadlock
        self.runs: dict[int, list[Row]] = {}
        self.walks, self._depth, self._seen, self._clock = 0, 0, set[Row](), Stopwatch()
        labels = len(stepper.system.actions.labels)
        self._taken, self._discovered = [0] * labels, [0] * labels

    def answer(self, walks: Walks) -> Answer:
        chance = Random(walks.seed)
        try:
            starts = [*islice(self._stepper.initial(), MOST_STARTS)]
            while self.walks < walks.number and not self._has_ended():
                self._walk(chance, [chance.choice(starts)], walks.length)
                self.walks += 1
            end = End.FOUND if self._has_ended() else End.COMPLETE
        except STOPS as stop:
            end = End.by(stop)
        sizes = len(self._seen), sum(self._taken), self._depth, 0
        return Answer(end, *sizes, (*self._taken,), (*self._discovered,), {}, (), self._clock.seconds)

    def _has_ended(self) -> bool:
        names = {DEADLOCK: "Deadlock"} | {n: x.name for n, x in enumerate(self._stepper.system.safety, FIRST_GOAL)}
        is_new = any(names.get(each) not in self._options.known for each in self.runs)
        return ERROR in self.runs or (is_new and self._options.stop_at_first)

    def _walk(self, chance: Random, run: list[Row], length: int) -> None:
        stepper = self._stepper
        while True:
            self._seen.add(run[-1])
            self._depth = max(self._depth, len(run) - 1)
            for finding in stepper.findings(run):
                self.runs.setdefault(finding, [*run])
            if len(run) > length or self._has_ended():
                return
            self._options.budget.check()
            if self._progress is not None:
                self._progress(WalkProgress(len(self._seen), sum(self._taken), len(run) - 1, 0, self._clock.seconds))
            steps, has_error = stepper.expansion(run[-1])
            if has_error or (self._has_deadlock and not steps):
                self.runs.setdefault(ERROR if has_error else DEADLOCK, [*run])
                return
            moves = (each for each in chance.sample(steps, len(steps)) if each.values != run[-1])
            if (step := next((x for x in moves if not stepper.cutting_constraint(run[-1], x.values)), None)) is None:
                return
            self._taken[step.label] += 1
            self._discovered[step.label] += step.values not in self._seen
            run.append(step.values)
