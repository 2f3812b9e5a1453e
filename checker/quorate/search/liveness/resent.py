"""Runs on the links of `language.passes.resending`, with their losses put back.

A message stays in transit exactly until it is last needed before it is sent again. So the loop of the result receives
each message that stays, and each of its steps changes the state. It is judged like any other run.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import TypeAlias

from quorate.interpret.connecting import steps_between
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import NotARun, consumed_message
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.links import transit_variable_name
from quorate.language.traverse import assigned_variables
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.labelling import labelled
from quorate.search.liveness.questions import FoundRun, Lead, Question, RunsOf, Undefined

_Copy: TypeAlias = tuple[str, int | None, Value]
"""A message in transit: its variable, its receiver unless the message names that, and the message."""


class ResentRuns:
    """The fair runs of the instance `recorded`, from a search of the same instance with the links of `resent`."""

    def __init__(self, recorded: Interpreter, resent: FairSteps, runs_of: RunsOf) -> None:
        self._resent, self._losses = resent, _Losses(resent.interpreter, recorded)
        with self._restoring():
            self._runs = runs_of(resent, None)
        self.notes, self.states = self._runs.notes, self._runs.states

    def find(self, question: Question) -> FoundRun | None:
        with self._restoring():
            found = self._runs.find(question)
        if found is None:
            return None
        actions = enumerate(self._resent.interpreter.spec.actions)
        excluded = {number for number, action in actions if action.qualified in question.property_.excluded}
        run = labelled(self._resent, found.states, found.loop_from, excluded)
        states, start = self._losses.restored(run, found.loop_from)
        has_premise = question.clause is not None and not isinstance(question.clause.premise, ir.Const | None)
        while not has_premise and 0 < start < len(states) - 1 and states[start - 1] == states[-2]:
            states, start = states[:-1], start - 1  # the first round differs only in what was ever sent
        return FoundRun(states, start, found.names)

    def leads(self, property_: ir.Liveness) -> Iterator[Lead]:
        def states(lead: Lead) -> Iterator[State]:
            yield from self._path([*lead.states])

        return (replace(lead, states=states(lead)) for lead in self._runs.leads(property_))

    def dead_end(self, question: Question) -> Sequence[State] | None:
        with self._restoring():
            found = self._runs.dead_end(question)
        return found and self._path(found)

    def begins(self, clause: ir.LeadsTo) -> bool:
        with self._restoring():
            return self._runs.begins(clause)

    def limited(self) -> bool:
        return self._runs.limited()

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        with self._restoring():
            return self._runs.meets_bound(clause)

    def close(self) -> None:
        self._runs.close()

    def _path(self, states: Sequence[State]) -> tuple[State, ...]:
        return self._losses.restored(Run.from_states(self._resent.interpreter, states), len(states) - 1)[0]

    @contextmanager
    def _restoring(self) -> Iterator[None]:
        try:
            yield
        except Undefined as undefined:
            raise Undefined(self._path(undefined.run), undefined.error) from None


class _Losses:
    def __init__(self, resent: Interpreter, recorded: Interpreter) -> None:
        self._spec, self._recorded = resent.spec, recorded
        self._places = {variable.name: number for number, variable in enumerate(resent.spec.variables)}
        self._links = {variable.name: variable for variable in resent.spec.link_variables}

    def restored(self, run: Run, loop_from: int) -> tuple[tuple[State, ...], int]:
        """The states of the recorded run, and the number of the first one of its loop. Raises NotARun."""
        stem = zip(run.states, run.steps[:loop_from], strict=False)
        steps = [step for before, step in stem if self._bare(before) != self._bare(step.state)]
        start, first = len(steps), self._in_transit(run.states[loop_from])
        steps += run.steps[loop_from:]
        needed = [*map(self._received, steps[:start]), first, *(self._in_transit(s.state) for s in steps[start:])]
        for _ in range(2):
            needed[-1] |= needed[start]
            for at, step in reversed([*enumerate(steps)]):
                needed[at] |= needed[at + 1] - self._sent(step)
        now, in_transit = run.start, self._in_transit(run.start)
        states = [self._state(now, in_transit, idle=False)]

        def lose_all_but(kept: set[_Copy]) -> None:
            for lost in sorted(in_transit - kept, key=repr):
                in_transit.remove(lost)
                states.append(self._state(now, in_transit, idle=self._is_idle(states[-1])))

        def follow(numbers: range) -> None:
            nonlocal now, in_transit
            for at in numbers:
                step, kept = steps[at], needed[at + 1] - self._sent(steps[at])
                lose_all_but(kept | self._received(step))
                if self._spec.actions[step.action].origin is not ir.Origin.RESENDING:
                    now, in_transit = step.state, kept | self._sent(step)
                    states.append(self._after(states[-1], step, in_transit))
            lose_all_but(needed[numbers.stop])

        follow(range(start))
        loop_from = len(states) - 1
        follow(loop := range(start, len(steps)))
        if states[-1] != states[loop_from]:  # only the observer of arrivals differs
            follow(loop)
        return tuple(states), loop_from

    def _bare(self, state: State) -> State:
        """The state without the links. On the way to a loop, a step that changes only them is left out."""
        values = zip(self._spec.variables, state, strict=False)
        return tuple(value for v, value in values if v.name not in self._links and v.origin is not ir.Origin.ARRIVALS)

    def _after(self, before: State, step: EnabledStep, in_transit: set[_Copy]) -> State:
        name, actions = self._spec.actions[step.action].qualified, self._recorded.spec.actions
        for idle in (self._is_idle(before), not self._is_idle(before)):
            after = self._state(step.state, in_transit, idle=idle)
            steps = steps_between(self._recorded, before, after)
            if after != before and any(actions[each.action].qualified == name for each in steps):
                return after
        raise NotARun(f"a step of `{name}` is not possible with the losses put back")

    def _in_transit(self, state: State) -> set[_Copy]:
        found: set[_Copy] = set()
        for name, variable in self._links.items():
            value = state[self._places[name]]
            sets = enumerate(value) if isinstance(variable.type, ty.Map) else [(None, value)]
            found.update((name, node, message) for node, messages in sets for message in messages)
        return found

    def _sent(self, step: EnabledStep) -> set[_Copy]:
        action = self._spec.actions[step.action]
        is_added = action.origin is ir.Origin.RESENDING or assigned_variables(self._spec, action).isdisjoint(
            self._links
        )
        return set() if is_added else self._in_transit(step.state)

    def _received(self, step: EnabledStep) -> set[_Copy]:
        action = self._spec.actions[step.action]
        if not action.is_handler or (received := consumed_message(action, step)) is None:
            return set()
        kind, message = received
        if transit_variable_name(kind) in self._links:
            return {(transit_variable_name(kind), None, message)}
        name = transit_variable_name(kind, action.role)
        return {(name, step.choices[0][1], message)} if name in self._links else set()

    def _is_idle(self, recorded: State) -> bool:
        values = zip(self._recorded.spec.variables, recorded, strict=False)
        return any(value for variable, value in values if variable.origin is ir.Origin.ARRIVALS)

    def _state(self, resent: State, in_transit: set[_Copy], *, idle: bool) -> State:
        """The recorded state with these messages, and this value of the observer of arrivals."""

        def to(name: str, node: int | None) -> frozenset[Value]:
            return frozenset(message for *place, message in in_transit if place == [name, node])

        def value(variable: ir.VariableDecl) -> Value:
            known = resent[self._places[variable.name]]
            if variable.name not in self._links:
                return idle if variable.origin is ir.Origin.ARRIVALS else known
            if isinstance(variable.type, ty.Map):
                return tuple(to(variable.name, node) for node in range(len(known)))
            return to(variable.name, None)

        return (*map(value, self._recorded.spec.variables), resent[-1])
