"""Reorders counterexamples so that a message arrives right after it is sent, and the steps of a node are adjacent.

No analysis decides which steps are independent. Two neighbours are exchanged only if the interpreter can take them in
the other order, with the same choices and messages, into the same state. So the result is a run within the bounds and
constraints. Each honest node or thread keeps the order of its steps, and the last step of a short run stays.

A long run is also sorted by *rounds*, so that its terms or ballots rise. They are the elements of the order that most
of its steps mention. The round of a step is the highest one in its messages and choices, or in those of its causes.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations, pairwise

from quorate.interpret.connecting import repeat_step
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.process_events import process_of
from quorate.interpret.replay import TraceWriter, consumed_message
from quorate.interpret.runs import Run
from quorate.language import types as ty
from quorate.search.answer import DEADLOCK, SearchFinding
from quorate.search.problem import Problem
from quorate.support.frozen import frozen
from quorate.verdict.trace import LONG_RUN

MAX_STEPS = 200
"""A longer run keeps its order."""

MAX_EXCHANGES = 2000
"""The number of exchanges that are tried in one run."""


def reorder_findings(problem: Problem, findings: Sequence[SearchFinding]) -> tuple[SearchFinding, ...]:
    """Return the findings, with the runs to violations and deadlocks reordered. Raises NotARun.

    Equal runs stay equal, and a run that continues another one still does, so that a report can show them as one.
    """
    if all(action.role is None for action in problem.interpreter.spec.actions):
        return tuple(findings)
    violations = [i for i, goal in enumerate(problem.goals) if goal.is_violation]
    wanted = [
        finding
        for finding in findings
        if finding.subject in (DEADLOCK, *violations) and len(finding.run) <= MAX_STEPS + 1
    ]
    reordered: dict[tuple[State, ...], tuple[State, ...]] = {}
    for run in sorted((tuple(finding.run) for finding in wanted), key=len):
        prefix = next((reordered[other] for other in reversed(reordered) if run[: len(other)] == other), run[:1])
        reordered[run] = (*prefix[:-1], *_reorder_run(problem, violations, run[len(prefix) - 1 :]))
    return tuple(
        replace(finding, run=reordered[tuple(finding.run)]) if finding in wanted else finding for finding in findings
    )


def _reorder_run(problem: Problem, violations: Sequence[int], states: tuple[State, ...]) -> tuple[State, ...]:
    """Return the run in a better order, or as it is if there is none or if that order violates something earlier."""
    if len(states) <= 3:  # the last step stays, so there is nothing to exchange
        return states
    interpreter = problem.interpreter
    run = Run.from_states(interpreter, states, may_leave=True)
    attempts = [(True, 0), (True, 1)] if len(run.steps) >= LONG_RUN else []
    for by_rounds, kept in (*attempts, (False, 1)):
        order = _StepOrder(interpreter, run, by_rounds=by_rounds)
        before = order.quality()
        order.group_steps(kept)
        if order.quality() > before and _has_same_findings(problem, violations, states, order.events):
            return (states[0], *(event.taken.state for event in order.events))
    return states


def _has_same_findings(
    problem: Problem, violations: Sequence[int], states: Sequence[State], events: Sequence[_Event]
) -> bool:
    """Return whether the new order has all findings of the old one at its end, and none earlier."""
    for event, old in zip(events, pairwise(states), strict=True):
        if old == (new := (event.before, event.taken.state)):
            continue
        shown = set(problem.findings(new, violations))
        if shown and not shown <= set(problem.findings(old, violations)):
            return False
        if event is events[-1] and shown != set(problem.findings(old, violations)):
            return False
        is_fault = not problem.interpreter.spec.actions[event.taken.action].prevents_deadlock
        if is_fault and problem.deadlock and problem.run_shows(DEADLOCK, new[:1]):
            return False
    return True


@frozen
class _Event:
    """A step and its number in the original run. `causes`: the step that sent its message, and its node's last step."""

    number: int
    before: State
    taken: EnabledStep
    sent: tuple[tuple[str, Value], ...]
    causes: tuple[int, ...]


class _StepOrder:
    """The steps of a run in an order that changes, and that is always a run."""

    def __init__(self, interpreter: Interpreter, run: Run, *, by_rounds: bool) -> None:
        self._interpreter = interpreter
        self._writer = TraceWriter(interpreter, run.start)
        self._exchanges = 0
        self.events = list(self._events_of_run(run, by_rounds))
        self._rounds = self._rounds_of_events() if by_rounds else [0] * len(self.events)

    def _events_of_run(self, run: Run, by_rounds: bool) -> Iterator[_Event]:
        senders: dict[tuple[str, Value] | None, int] = {}
        latest: dict[tuple[str, Value] | None, int] = {}
        for number, (before, taken) in enumerate(zip(run.states, run.steps, strict=False)):
            action = self._interpreter.spec.actions[taken.action]
            is_free = by_rounds and action.kind == "lie"  # a Byzantine node can send its messages in any order
            node = None if action.role is None or is_free else (action.role, taken.choices[0][1])
            if (process := process_of(self._interpreter.spec, action)) is not None:
                node = process.qualified, tuple(value for _, value in taken.choices[: len(process.parameters)])
            causes = (senders.get(consumed_message(action, taken)), latest.get(node))
            sent = tuple(self._writer.messages_sent_by(before, taken))
            yield _Event(number, before, taken, sent, tuple(cause for cause in causes if cause is not None))
            senders.update((message, number) for message in sent)
            if node is not None:
                latest[node] = number

    def _rounds_of_events(self) -> list[int]:
        """Return the round of each event: the highest that it or its causes mention, in the most mentioned order."""
        mentioned = []
        for event in self.events:
            values = [(binder.type, value) for binder, value in event.taken.choices]
            values += [(ty.Message(kind), message) for kind, message in event.sent]
            mentioned.append(dict(sorted(element for pair in values for element in self._order_elements(*pair))))
        steps = Counter(name for highest in mentioned for name in highest)
        roles = {role.name for role in self._interpreter.spec.roles}
        rising = {name for highest in mentioned for name, element in highest.items() if element} - roles
        orders = (order.name for order in self._interpreter.spec.orders if order.name in rising)
        order = max(orders, key=steps.__getitem__, default="")
        rounds: list[int] = []
        for event, highest in zip(self.events, mentioned, strict=True):
            rounds.append(max([highest.get(order, 0), *(rounds[cause] for cause in event.causes)]))
        return rounds

    def _order_elements(self, type_: ty.Type, value: Value) -> Iterator[tuple[str, int]]:
        """Yield the elements of orders in a value and its fields, each with the name of its order."""
        match None if value is None else type_:
            case ty.Order(name):
                yield name, value
            case ty.Option(item):
                yield from self._order_elements(item, value)
            case (ty.Record() | ty.Message()) as record:
                for (_, of), field in zip(self._writer.domains.fields(record), value, strict=True):
                    yield from self._order_elements(of, field)
            case _:
                pass

    def quality(self) -> tuple[int, int, int]:
        """Return a score for the order, which is higher if it is better.

        What counts is, in turn: fewer steps before lower rounds, more steps right after a cause, and nearer causes.
        """
        at = {event.number: i for i, event in enumerate(self.events)}
        distances = [at[event.number] - at[cause] for event in self.events for cause in set(event.causes)]
        inversions = sum(self._rounds[first] > self._rounds[second] for first, second in combinations(at, 2))
        return -inversions, distances.count(1), -sum(distances)

    def group_steps(self, kept: int) -> None:
        """Reorder the steps so that related ones are adjacent. The last `kept` steps stay.

        From the end backwards, each position is filled from the highest round, with a cause of the nearest later step.
        """
        for target in range(len(self.events) - 1 - kept, 0, -1):
            unplaced = {event.number: at for at, event in enumerate(self.events[: target + 1])}
            needed = {cause for event in self.events[: target + 1] for cause in event.causes}
            causes = (cause for event in self.events[target + 1 :] for cause in event.causes if cause in unplaced)
            for number in sorted(dict.fromkeys((*causes, *reversed(unplaced))), key=lambda n: -self._rounds[n]):
                if number not in needed and self._try_delay(unplaced[number], target):
                    break

    def _try_delay(self, source: int, target: int) -> bool:
        """Move a step to a later position if it commutes with all steps in between. Returns whether it does."""
        moved, passed = self.events[source], []
        for other in self.events[source + 1 : target + 1]:
            self._exchanges += 1
            first = self._repeat_in_state(moved.before, other) if self._exchanges <= MAX_EXCHANGES else None
            second = None if first is None else self._repeat_in_state(first.taken.state, moved)
            if first is None or second is None or second.taken.state != other.taken.state:
                return False
            passed.append(first)
            moved = second
        self.events[source : target + 1] = [*passed, moved]
        return True

    def _repeat_in_state(self, state: State, event: _Event) -> _Event | None:
        """Return the same step from another state, if it is enabled there and sends the same messages."""
        taken = repeat_step(self._interpreter, state, event.taken)
        if taken is None or tuple(self._writer.messages_sent_by(state, taken)) != event.sent:
            return None
        return _Event(event.number, state, taken, event.sent, event.causes)
