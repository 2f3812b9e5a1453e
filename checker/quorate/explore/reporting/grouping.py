"""Reorders counterexamples so that a message arrives right after it is sent, and the steps of a node are adjacent.

No analysis decides which steps are independent. Two neighbours are exchanged only if the interpreter can take them in
the other order, with the same choices and messages, into the same state. So the result is a run within the bounds and
constraints. Each node keeps the order of its steps, and the last step of the run keeps both of its states.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from quorate.explore.answer import DEADLOCK, Found
from quorate.explore.problem import Problem
from quorate.interpret.connecting import repeated
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import Interpreter, State, Taken
from quorate.interpret.replay import TraceWriter, consumed
from quorate.interpret.runs import Run
from quorate.support.frozen import frozen

MOST_STEPS = 200
"""A longer run keeps its order."""

MOST_EXCHANGES = 2000
"""The number of exchanges that are tried in one run."""


def grouped(question: Problem, found: Sequence[Found]) -> tuple[Found, ...]:
    """The findings, with the runs to violations and deadlocks reordered. Raises NotARun.

    Equal runs stay equal, and a run that continues another one still does, so that a report can show them as one.
    """
    if all(action.role is None for action in question.interpreter.spec.actions):
        return tuple(found)
    violations = [i for i, goal in enumerate(question.goals) if goal.is_violation]
    wanted = [each for each in found if each.subject in (DEADLOCK, *violations) and len(each.run) <= MOST_STEPS + 1]
    done: dict[tuple[State, ...], tuple[State, ...]] = {}
    for run in sorted((tuple(each.run) for each in wanted), key=len):
        prefix = next((done[other] for other in reversed(done) if run[: len(other)] == other), run[:1])
        done[run] = (*prefix[:-1], *_reordered(question, violations, run[len(prefix) - 1 :]))
    return tuple(replace(each, run=done[tuple(each.run)]) if each in wanted else each for each in found)


def _reordered(question: Problem, violations: Sequence[int], states: tuple[State, ...]) -> tuple[State, ...]:
    """The run in a better order, or as it is if there is none or if that order violates something earlier."""
    if len(states) <= 3:  # the last step stays, so there is nothing to exchange
        return states
    interpreter = question.interpreter
    order = _Order(interpreter, Run.from_states(interpreter, states, may_leave=True))
    before = order.closeness()
    order.group()
    if order.closeness() <= before:
        return states
    result = (states[0], *(event.taken.state for event in order.events))
    for event, old, new in zip(order.events, pairwise(states), pairwise(result), strict=True):
        if old == new:
            continue
        shown = set(question.findings(new, violations))
        if shown and not shown <= set(question.findings(old, violations)):
            return states
        is_fault = not interpreter.spec.actions[event.taken.action].prevents_deadlock
        if is_fault and question.deadlock and question.shows(DEADLOCK, new[:1]):
            return states
    return result


@frozen
class _Event:
    """A step and its number in the original run. `causes`: the step that sent its message, and its node's last step."""

    number: int
    before: State
    taken: Taken
    sent: tuple[tuple[str, Value], ...]
    causes: tuple[int, ...]


class _Order:
    """The steps of a run in an order that changes, and that is always a run."""

    def __init__(self, interpreter: Interpreter, run: Run) -> None:
        self._interpreter, self._writer = interpreter, TraceWriter(interpreter, run.start)
        self._exchanges = 0
        self.events = list(self._events(run))

    def _events(self, run: Run) -> Iterator[_Event]:
        senders: dict[tuple[str, Value] | None, int] = {}
        latest: dict[tuple[str, Value] | None, int] = {}
        for number, (before, taken) in enumerate(zip(run.states, run.steps, strict=False)):
            action = self._interpreter.spec.actions[taken.action]
            node = None if action.role is None else (action.role, taken.choices[0][1])
            causes = (senders.get(consumed(action, taken)), latest.get(node))
            sent = tuple(self._writer.sent_by(before, taken))
            yield _Event(number, before, taken, sent, tuple(each for each in causes if each is not None))
            senders.update((message, number) for message in sent)
            if node is not None:
                latest[node] = number

    def closeness(self) -> tuple[int, int]:
        """The number of steps that directly follow a cause, and the negated sum of the distances from all causes."""
        at = {event.number: i for i, event in enumerate(self.events)}
        distances = [at[event.number] - at[cause] for event in self.events for cause in set(event.causes)]
        return distances.count(1), -sum(distances)

    def group(self) -> None:
        """From the end of the run backwards, fill each position with a cause of the nearest step after it."""
        for target in range(len(self.events) - 2, 0, -1):
            unplaced = {event.number: at for at, event in enumerate(self.events[: target + 1])}
            needed = {cause for event in self.events[: target + 1] for cause in event.causes}
            for cause in dict.fromkeys(cause for event in self.events[target + 1 :] for cause in event.causes):
                if cause in unplaced and cause not in needed and self._delay(unplaced[cause], target):
                    break

    def _delay(self, source: int, target: int) -> bool:
        """Move a step to a later position if it commutes with all steps in between. Returns whether it does."""
        moved, passed = self.events[source], []
        for other in self.events[source + 1 : target + 1]:
            self._exchanges += 1
            first = self._from(moved.before, other) if self._exchanges <= MOST_EXCHANGES else None
            second = None if first is None else self._from(first.taken.state, moved)
            if first is None or second is None or second.taken.state != other.taken.state:
                return False
            passed.append(first)
            moved = second
        self.events[source : target + 1] = [*passed, moved]
        return True

    def _from(self, state: State, event: _Event) -> _Event | None:
        """The same step from another state, if it is enabled there and sends the same messages."""
        taken = repeated(self._interpreter, state, event.taken)
        if taken is None or tuple(self._writer.sent_by(state, taken)) != event.sent:
            return None
        return _Event(event.number, state, taken, event.sent, event.causes)
