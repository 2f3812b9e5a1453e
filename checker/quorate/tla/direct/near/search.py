"""The random runs from initial and from edited states, and the shrinking of the failures that they find."""

from collections.abc import Callable, Iterator, Sequence
from random import Random
from typing import NamedTuple

from quorate.tla.direct.evaluator.interface import Words, WordStep
from quorate.tla.direct.near.edits import Edit, Editor
from quorate.tla.direct.near.landmarks import Landmarks
from quorate.tla.direct.near.stepper import CountingStepper

ERROR = -1
"""In place of a conjunct: an action is undefined in the last state."""

_RUN_STEPS, _STEPS_AFTER_EDITS, _MAX_STEPS_OF_ACTION = 20, 5, 6
_STALE_RUNS = 30  # without a new state, after which the instance counts as known
_ENOUGH_FAILURES = 3
_STEP_MICROSECONDS, _EDIT_MICROSECONDS = 25, 35


class Failure(NamedTuple):
    """Steps from a reachable state with some edits, of which only the last one breaks a conjunct.

    Without edits, the `base` is an initial state. The last step of an `ERROR` has only an action.
    """

    conjunct: int
    base: Words
    edits: tuple[Edit, ...]
    steps: tuple[WordStep, ...]


class _Arrival(NamedTuple):
    depth: int
    before: Words = ()
    step: WordStep | None = None


class NearSearch:
    """Finds the `runs` to false conjuncts, and the `near` failures of each other conjunct and action.

    `effort` is its budget; see `CountingStepper.effort`. It looks for an `ERROR` only if the model `has_assertions`.
    """

    def __init__(self, stepper: CountingStepper, effort: int, rng: Random, *, has_assertions: bool) -> None:
        self._stepper, self._effort, self._rng, self._has_assertions = stepper, effort, rng, has_assertions
        self._arrivals: dict[Words, _Arrival] = {}
        self._landmarks = Landmarks(rng)
        self._editor: Editor | None = None
        self._last_find = 0
        self._taken = [0 for _ in stepper.actions]
        self.runs: dict[int, Failure] = {}
        self.undefined: dict[int, Words] = {}
        """For some conjuncts, a reachable state in which they have no value."""
        self.near: dict[tuple[int, int], Failure] = {}

    def size(self, failure: Failure) -> tuple[int, int, int]:
        return len(failure.edits), len(failure.steps), self._arrivals[failure.base].depth

    def is_clear(self, failure: Failure) -> bool:
        """Whether it is not an `ERROR` of several actions. The reference would not say whose assertion is false."""
        if failure.conjunct != ERROR:
            return True
        action, _, state = failure.steps[-1]
        return not any(self._fails(state, other) for other in self._stepper.actions if other != action)

    def _fails(self, state: Words, action: int) -> bool:
        self._stepper.steps(state, action)
        return self._has_error()

    def first_state(self, failure: Failure) -> Words | None:
        return self._editor.apply(failure.base, failure.edits) if self._editor else failure.base

    # --- real runs ----------------------------------------------------------------------------------

    def walk_from(self, starts: Sequence[Words]) -> list[Words]:
        """Take random runs for a third of the budget, and return the states within the constraints."""
        stepper, stale = self._stepper, 0
        for start in starts:
            self._arrivals[start] = _Arrival(0)
            self._landmarks.add(start)
            false = [*stepper.false_initial_claims(start)]
            while broken := stepper.find_broken_in_state(start):
                stepper.stop_testing(broken.conjunct)
                if broken.is_undefined:
                    self.undefined[broken.conjunct] = start
                else:
                    false.append(broken.conjunct)
            self.runs = {conjunct: Failure(conjunct, start, (), ()) for conjunct in false} | self.runs
        while stepper.effort < self._effort // 3 and stale < _STALE_RUNS:
            known = len(self._arrivals)
            self._walk(self._landmarks.next_start() if self._rng.random() < 0.8 else self._rng.choice(starts))
            stale = stale + 1 if len(self._arrivals) == known else 0
        return [*self._arrivals]

    def _walk(self, state: Words) -> None:
        weights = self._draw_weights()
        for _ in range(_RUN_STEPS):
            after = next((after for step in self._offers(state, weights) if (after := self._take(state, step))), None)
            if after is None or self._stepper.effort > self._effort // 2:
                return
            state = after

    def _draw_weights(self) -> list[float]:
        """Return a weight for each action. Rare ones come first, and each run avoids some others, such as a crash."""
        return [self._rng.choice((1.0, 1.0, 0.02, 1e-6)) / (1 + taken) for taken in self._taken]

    def _order_actions(self, weights: Sequence[float]) -> list[int]:
        self._stepper.charge(_STEP_MICROSECONDS)
        return sorted(self._stepper.actions, key=lambda action: self._rng.expovariate(weights[action]))

    def _offers(self, state: Words, weights: Sequence[float]) -> Iterator[WordStep]:
        """Yield a random step of each action that changes a reachable state."""
        for action in self._order_actions(weights):
            steps = self._stepper.steps(state, action)
            if self._has_error() and ERROR not in self.runs:
                self._record_run(ERROR, state, [(action, 0, state)])
            if changing := [step for step in steps if step[2] != state]:
                yield self._rng.choice(changing)

    def _has_error(self) -> bool:
        return self._has_assertions and self._stepper.runtime.has_failed

    def _take(self, state: Words, step: WordStep) -> Words | None:
        """Test a real step, and return the state after it if that is within the constraints. A proof has none."""
        stepper, after = self._stepper, step[2]
        while broken := stepper.find_broken_by_step(state, after):
            stepper.stop_testing(broken.conjunct)
            if broken.is_undefined:
                self.undefined[broken.conjunct] = after
            else:
                self._record_run(broken.conjunct, state, [step])
        if not stepper.is_within_constraints(state, after):
            return None
        depth = self._arrivals[state].depth + 1
        if after not in self._arrivals:
            self._landmarks.add(after, state, step[0])
            self._taken[step[0]] += 1
        if after not in self._arrivals or depth < self._arrivals[after].depth:
            self._arrivals[after] = _Arrival(depth, state, step)
        return after

    def _record_run(self, conjunct: int, state: Words, later: Sequence[WordStep]) -> None:
        steps = [*later]
        while (arrival := self._arrivals[state]).step:
            steps.insert(0, arrival.step)
            state = arrival.before
        self.runs[conjunct] = self._without_needless_steps(Failure(conjunct, state, (), (*steps,)))

    # --- edited states ------------------------------------------------------------------------------

    def try_edits(self, editor: Editor) -> None:
        """Use the rest of the budget, or less if new failures have become rare."""
        self._editor, stepper = editor, self._stepper
        while (effort := stepper.effort) < self._effort:
            if self.near and effort > self._last_find + self._effort // (8 if self._has_enough() else 3):
                return
            base = min((self._landmarks.draw() for _ in range(self._rng.choice((1, 3)))), key=self._depth_of)
            state, edits = self._draw_edits(editor, base)
            if state not in self._arrivals:
                self._walk_near(state, base, edits)

    def _depth_of(self, state: Words) -> int:
        return self._arrivals[state].depth

    def _has_enough(self) -> bool:
        return len(self.near) >= _ENOUGH_FAILURES

    def _draw_edits(self, editor: Editor, state: Words) -> tuple[Words, tuple[Edit, ...]]:
        """Return a state in which all conjuncts are true, with the edits that lead to it."""
        edits, pending, draft = list[Edit](), list[Edit](), state
        for _ in range(self._rng.choice((2, 4, 8, 16))):
            self._stepper.charge(_EDIT_MICROSECONDS)
            if not (edit := editor.draw(draft)) or not (changed := editor.apply(draft, [edit])) or changed == draft:
                continue
            if self._stepper.find_broken_in_state(changed) is None:
                edits += (*pending, edit)
                state, draft, pending = changed, changed, []
            elif not pending and self._rng.random() < 0.2:  # a second edit can make a lemma true again
                draft, pending = changed, [edit]
            elif self._rng.random() < 0.5:
                draft, pending = state, []
        return state, (*edits,)

    def _walk_near(self, state: Words, base: Words, edits: tuple[Edit, ...]) -> None:
        stepper, weights, taken = self._stepper, self._draw_weights(), list[WordStep]()
        for _ in range(_STEPS_AFTER_EDITS):
            onward = None
            for action in self._order_actions(weights):
                steps = stepper.steps(state, action)
                if self._has_error():
                    self._record(Failure(ERROR, base, edits, (*taken, (action, 0, state))))
                for step in self._rng.sample(steps, min(len(steps), _MAX_STEPS_OF_ACTION)) if steps else ():
                    if broken := stepper.find_broken_by_step(state, step[2]):
                        if not broken.is_undefined:
                            self._record(Failure(broken.conjunct, base, edits, (*taken, step)))
                    elif onward is None and step[2] != state:
                        onward = step
            if onward is None or onward[2] in self._arrivals or stepper.effort > self._effort:
                return
            taken.append(onward)
            state = onward[2]

    def _record(self, failure: Failure) -> None:
        """Keep the smallest failure of each conjunct and action. One that needs no edit is a real run."""
        known = self.near.get((failure.conjunct, failure.steps[-1][0]))
        if known and (self.size(known)[:2] == (1, 1) or self._rng.random() < 0.8):
            return
        failure = self._shrink(failure)
        if not failure.edits:
            if failure.conjunct != ERROR:
                self._stepper.stop_testing(failure.conjunct)
            self._record_run(failure.conjunct, failure.base, failure.steps)
        elif (key := (failure.conjunct, failure.steps[-1][0])) not in self.near:
            self._last_find = self._last_find if self._has_enough() else self._stepper.effort
            self.near[key] = failure
        else:
            self.near[key] = min(self.near[key], failure, key=self.size)

    # --- shrinking ----------------------------------------------------------------------------------

    def _shrink(self, failure: Failure) -> Failure:
        failure = self._without_needless_edits(self._without_needless_steps(failure))
        earlier, state = list[Words](), failure.base
        while state := self._arrivals[state].before:
            earlier.insert(0, state)
        moved = filter(None, (self._replay(failure._replace(base=base)) for base in earlier))
        return self._without_needless_edits(self._without_needless_steps(next(moved, failure)))

    def _without_needless_steps(self, failure: Failure) -> Failure:
        return self._drop_each(
            failure, len(failure.steps) - 1, lambda x, at: x._replace(steps=_remove_item(x.steps, at))
        )

    def _without_needless_edits(self, failure: Failure) -> Failure:
        return self._drop_each(failure, len(failure.edits), lambda x, at: x._replace(edits=_remove_item(x.edits, at)))

    def _drop_each(self, failure: Failure, count: int, drop: Callable[[Failure, int], Failure]) -> Failure:
        for position in reversed(range(count)):
            if self._stepper.effort > 2 * self._effort:
                break
            failure = self._replay(drop(failure, position)) or failure
        return failure

    def _replay(self, failure: Failure) -> Failure | None:
        """Take the actions of a failure that are enabled, and return the new failure if its conjunct breaks again."""
        stepper, taken = self._stepper, list[WordStep]()
        stepper.charge(_EDIT_MICROSECONDS * len(failure.edits))
        if (state := self.first_state(failure)) is None or (failure.edits and stepper.find_broken_in_state(state)):
            return None
        for action, arguments, _ in failure.steps:
            same = [step for step in stepper.steps(state, action) if step[1] == arguments]
            if failure.conjunct == ERROR:
                last = [(action, 0, state)] * (not arguments and self._has_error())
            else:
                last = [step for step in same if stepper.breaks(failure.conjunct, state, step[2])]
            if last:
                return failure._replace(steps=(*taken, last[0]))
            if onward := next(
                (x for x in same if not (failure.edits and stepper.find_broken_by_step(state, x[2]))), None
            ):
                taken.append(onward)
                state = onward[2]
        return None


def _remove_item[T](items: tuple[T, ...], position: int) -> tuple[T, ...]:
    return items[:position] + items[position + 1 :]
