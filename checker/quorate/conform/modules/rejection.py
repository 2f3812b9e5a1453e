"""Why no run of a module fits an event, and the run that comes closest."""

import json
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from enum import IntEnum, auto
from heapq import nsmallest
from itertools import islice
from operator import attrgetter
from typing import NamedTuple

from quorate.conform.modules.effects import Difference
from quorate.conform.modules.events import ModuleEvent
from quorate.conform.modules.search import Pass, Run
from quorate.interpret.spans import span_place
from quorate.tla.reference.named_steps import DeadEnd, PartialStep
from quorate.tla.reporting.clauses import reason_to_clause
from quorate.tla.reporting.shown import to_shown
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import State
from quorate.verdict import EventAtFault, Obstacle, ShownValue, Step, Trace
from quorate.verdict.trace import Variable

_MAX_RUNS, _MAX_WAYS = 200, 1000  # that are compared, to find the closest
_MAX_SHOWN = 4


class _Stage(IntEnum):
    """How far an attempt gets. The closest is first."""

    OTHER_EFFECT = auto()
    WITHIN_ACTION = auto()
    OTHER_PICK = auto()
    BEFORE_ACTION = auto()


class _Attempt(NamedTuple):
    run: Run
    way: PartialStep
    stop: DeadEnd | None = None
    differences: Sequence[Difference] = ()

    @property
    def stage(self) -> _Stage:
        if self.stop is None:
            return _Stage.OTHER_EFFECT
        if any(isinstance(each, str) for each in self.way.missing):
            return _Stage.BEFORE_ACTION
        return _Stage.OTHER_PICK if self.stop.others else _Stage.WITHIN_ACTION


class Rejection:
    """The event at which a pass has ended. `run` is the one that comes closest to it."""

    def __init__(self, ended: Pass, rejected: ModuleEvent, model: Model) -> None:
        self._steps, self._rejected, self._model = ended.search.steps, rejected, model
        runs = [*islice(ended.runs_before_event(), _MAX_RUNS)]
        attempts = [attempt for run in runs for attempt in self._attempts(run)]
        attempts.sort(key=lambda each: (each.stage, len(each.differences), -len(each.way.after)))
        self.run = attempts[0].run if attempts else runs[0]
        closest = [each for each in attempts if each.stage is attempts[0].stage]
        self._closest = closest + [each for each in attempts[len(closest) :] if each.stop and each.stop.error]

    def _attempts(self, run: Run) -> Iterator[_Attempt]:
        stops = list[DeadEnd]()
        ways = self._steps.find_steps(run.state, self._rejected.wanted, stops.append, details=_MAX_WAYS)
        for way in islice(ways, _MAX_WAYS):
            yield _Attempt(run, way, None, [*self._rejected.effects.differences(run.state, way.after)])
        yield from nsmallest(_MAX_WAYS, (_Attempt(run, each.way, each) for each in stops), key=attrgetter("stage"))

    @property
    def fault(self) -> EventAtFault:
        groups: dict[object, list[_Attempt]] = defaultdict(list)
        for each in self._closest:
            groups[each.stop.term if each.stop else self._steps.name(each.way)].append(each)
        event = self._rejected.event
        obstacles = [self._obstacle(each) for each in islice(groups.values(), _MAX_SHOWN)]
        obstacles = obstacles or [self._message_obstacle("the next-state relation does not lead to it in this state")]
        where = event.where
        return EventAtFault(where.file, where.line, where.text, None, event.action, (*obstacles,), event.code)

    @property
    def trace(self) -> Trace:
        names, run = self._model.variables, self.run
        states = (*(state for state, _ in run.last_steps), run.state)
        rows = tuple(tuple(to_shown(state[name], self._model.order) for name in names) for state in states)
        steps = (
            Step(
                self._steps.name(way),
                "action",
                self._arguments(state, way),
                place=span_place(self._steps.action_span(way)),
            )
            for state, way in run.last_steps
        )
        return Trace(tuple(map(Variable, names)), rows, tuple(steps))

    def _obstacle(self, similar: Sequence[_Attempt]) -> Obstacle:
        (run, way, stop, differences), order = similar[0], self._model.order
        if stop is not None and stop.others:
            return self._argument_mismatch(stop, similar)
        name = self._steps.name(way)
        arguments = self._arguments(run.state, way)
        at = span_place(self._steps.action_span(way))
        found = Obstacle(name, "effect", arguments, others=len(similar) - 1, place=at)
        if stop is None:
            texts = tuple(each.text(order) for each in differences[:_MAX_SHOWN])
            return replace(found, differences=texts, fields=(*dict.fromkeys(each.variable for each in differences),))
        if stop.error is not None:
            at = span_place(stop.error.span or stop.term.span)
            return replace(found, kind="undefined", differences=(stop.error.message,), place=at)
        clause = reason_to_clause(self._steps.why_false(run.state, stop), self._model, is_of_step=False)
        return replace(found, kind="guard", clause=clause)

    def _argument_mismatch(self, stop: DeadEnd, similar: Sequence[_Attempt]) -> Obstacle:
        def text(choice: DeadEnd) -> str:
            return ", ".join(f"{name} = {self._model.order.text(value)}" for name, value in choice.others)

        args = self._rejected.event.args
        logged = ", ".join(f"{name} = {json.dumps(args[name], ensure_ascii=False)}" for name, _ in stop.others)
        choices = [*dict.fromkeys(text(each.stop) for each in similar if each.stop and each.stop.others)]
        listed = "; ".join(choices[:_MAX_SHOWN]) + "; ..." * (len(choices) > _MAX_SHOWN)
        found = self._message_obstacle(f"the trace has {logged}", f"the module has here only {listed}")
        return replace(found, place=span_place(stop.term.span))

    def _message_obstacle(self, *reasons: str) -> Obstacle:
        return Obstacle(self._rejected.event.action or "Next", "message", differences=reasons)

    def _arguments(self, state: State, way: PartialStep) -> tuple[tuple[str, ShownValue], ...]:
        return tuple((name, to_shown(value, self._model.order)) for name, value in self._steps.arguments(state, way))
