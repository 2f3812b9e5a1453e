"""Random walks through a module, for `quorate simulate`. The same seed gives the same walks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from random import Random

from quorate.search.answer import Answer, End
from quorate.search.interpreted.simulate import WalkProgress, Walks
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.support.budget import STOPS, Stopwatch
from quorate.tla.direct.evaluator.interface import Row, Successor
from quorate.tla.direct.results.replay import no_initial_state_error
from quorate.tla.direct.search.safety import DEADLOCK, ERROR, FIRST_GOAL
from quorate.tla.direct.walks.stepping import Stepper
from quorate.tla.errors import Undefined


class Simulation:
    """Tests all initial states, and each step from a state of a walk, also one that a constraint cuts.

    `runs` has a run for each finding, and `walks` counts the complete ones.
    """

    def __init__(self, stepper: Stepper, options: Options, progress: OnProgress, *, has_deadlock: bool) -> None:
        self._stepper, self._options, self._progress, self._has_deadlock = stepper, options, progress, has_deadlock
        self.runs: dict[int, list[Row]] = {}
        self.walks = 0
        self._depth = 0
        self._seen = set[Row]()
        self._clock = Stopwatch()
        self._expanded = set[Row]()
        labels = len(stepper.system.actions.labels)
        self._taken, self._discovered = [0] * labels, [0] * labels

    def run(self, walks: Walks) -> Answer:
        chance = Random(walks.seed)
        try:
            starts = self._test_initial_states()
            while self.walks < walks.number and not self._should_stop():
                self._walk(chance, [chance.choice(starts)], walks.length)
                self.walks += 1
            end = End.FOUND if self._should_stop() else End.COMPLETE
        except STOPS as stop:
            end = End.from_exception(stop)
        sizes = len(self._seen), sum(self._taken), self._depth, 0
        return Answer(end, *sizes, (*self._taken,), (*self._discovered,), {}, (), self._clock.seconds)

    def _should_stop(self) -> bool:
        names = {DEADLOCK: "Deadlock"} | {
            n: x.name for n, x in enumerate(self._stepper.system.safety_claims, FIRST_GOAL)
        }
        is_new = any(names.get(each) not in self._options.known for each in self.runs)
        return ERROR in self.runs or (is_new and self._options.stop_at_first)

    def _test_initial_states(self) -> list[Row]:
        """Record the findings of the initial states, and return the states in which a walk can begin."""
        starts = dict[Row, None]()
        for row in self._stepper.raw_initial_states():
            if self._test_new_state([], row):
                self._seen.add(row)
                return []
            if self._stepper.replay.is_within_constraints(row, None):
                starts[row] = None
            self._report_progress(0)
        if not starts:
            raise no_initial_state_error(self._stepper.system.model)
        return [*starts]

    def _walk(self, chance: Random, run: list[Row], length: int) -> None:
        stepper = self._stepper
        self._seen.add(run[0])
        while len(run) <= length:
            self._report_progress(len(run) - 1)
            steps, has_error = stepper.expand(run[-1])
            if has_error or (self._has_deadlock and not steps):
                self.runs.setdefault(ERROR if has_error else DEADLOCK, [*run])
                return
            if run[-1] not in self._expanded:
                self._expanded.add(run[-1])
                if step := self._test_steps(run, steps):
                    self._take_step(step, run)
                    return
            moves = (each for each in _shuffle_by_action(steps, chance) if each.values != run[-1])
            if (step := next((x for x in moves if not stepper.cutting_constraint(run[-1], x.values)), None)) is None:
                return
            self._take_step(step, run)

    def _take_step(self, step: Successor, run: list[Row]) -> None:
        self._taken[step.label] += 1
        self._discovered[step.label] += step.values not in self._seen
        self._seen.add(step.values)
        run.append(step.values)
        self._depth = max(self._depth, len(run) - 1)

    def _test_steps(self, run: list[Row], steps: Sequence[Successor]) -> Successor | None:
        """Record the findings of the steps after a run. Return the step that ends the simulation, if there is one."""
        for step in steps:
            if self._test_new_state(run, step.values):
                return step
            if self._has_undefined_constraint(run[-1], step.values):
                self.runs.setdefault(ERROR, [*run])
                return step
        return None

    def _test_new_state(self, run: list[Row], last: Row) -> bool:
        """Record the findings of one more state after a run. Return whether they end the simulation."""
        findings = [*self._stepper.findings([*run[-1:], last])]
        for finding in findings:
            self.runs.setdefault(finding, [*run, last])
        return bool(findings) and self._should_stop()

    def _has_undefined_constraint(self, row: Row, after: Row) -> bool:
        if self._stepper.cutting_constraint(row, after):
            try:
                self._stepper.replay.is_within_constraints(after, row)
            except Undefined:
                return True
        return False

    def _report_progress(self, depth: int) -> None:
        """Report the progress. Raises Stopped at a limit."""
        self._options.budget.check()
        if self._progress is not None:
            self._progress(WalkProgress(len(self._seen), sum(self._taken), depth, 0, self._clock.seconds))


def _shuffle_by_action(steps: Sequence[Successor], chance: Random) -> Iterator[Successor]:
    """Yield the steps of one random action after another, so that one with many steps does not crowd out the rest."""
    by_action: dict[int, list[Successor]] = {}
    for step in steps:
        by_action.setdefault(step.label, []).append(step)
    for own in chance.sample([*by_action.values()], len(by_action)):
        yield from chance.sample(own, len(own))
