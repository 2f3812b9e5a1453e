"""Runs on the links of `language.passes.resending`, with their losses put back.

A message stays in transit exactly until it is last needed before it is sent again. So the loop of the result receives
each message that stays, and each of its steps changes the state. It is classified like any other run.

On links that are fair by kind, the smaller model has more runs: its duplicates need not end. If the loop that is found
is one of these, the recorded instance is searched too.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace

from quorate.interpret.connecting import steps_between
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.replay import NotARun, consumed_message
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.fair_kinds import is_link_copy
from quorate.language.passes.links import transit_variable_name
from quorate.language.traverse import assigned_variables
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.labelling import label_fair_run
from quorate.search.liveness.queries import FairRuns, FoundRun, RunQuery, RunsOf, TruncatedRun, UndefinedFormula
from quorate.search.liveness.replay import due_groups

type _Copy = tuple[str, int | None, Value]
"""A message in transit: its variable, its receiver unless the message names that, and the message."""


class ResentRuns:
    """The fair runs of the instance `recorded`, from a search of the same instance with the links of `resent`."""

    def __init__(self, recorded: FairSteps, resent: FairSteps, runs_of: RunsOf) -> None:
        self._recorded, self._resent, self._runs_of = recorded, resent, runs_of
        self._recorded_runs: FairRuns | None = None
        self._losses = _LossRestorer(resent.interpreter, recorded.interpreter)
        with self._restoring_error_runs():
            self._runs = runs_of(resent, None)
        self.notes, self.states = self._runs.notes, self._runs.states

    def find(self, query: RunQuery) -> FoundRun | None:
        with self._restoring_error_runs():
            lasso = self._runs.find(query)
        if lasso is None:
            return None
        actions = enumerate(self._resent.interpreter.spec.actions)
        excluded = {number for number, action in actions if action.qualified in query.property_.excluded}
        run = label_fair_run(self._resent, lasso.states, lasso.loop_from, excluded)
        states, start = self._losses.restore_run(run, lasso.loop_from)
        has_premise = query.clause is not None and not isinstance(query.clause.premise, ir.Const | None)
        while not has_premise and 0 < start < len(states) - 1 and states[start - 1] == states[-2]:
            states, start = states[:-1], start - 1  # the first round differs only in what was ever sent
        if self._is_fair_by_kind(states[start:]):
            return FoundRun(states, start, lasso.names)
        self._recorded_runs = self._recorded_runs or self._runs_of(self._recorded, None)
        return self._recorded_runs.find(query)

    def _is_fair_by_kind(self, loop: Sequence[State]) -> bool:
        """Whether a loop of recorded states can serve the choices of `language.passes.fair_kinds`."""
        spec = self._recorded.interpreter.spec
        if not any(network.by_kind for network in spec.networks):
            return True
        enabled = [*map(self._recorded.enabled, loop)]
        edges = zip(enabled, loop[1:], strict=False)
        taken = {group for here, after in edges for step, group in here.steps if step.state == after}
        return not any(is_link_copy(spec.actions[action]) for action, _ in due_groups(self._recorded, enabled) - taken)

    def truncated_runs(self, property_: ir.Liveness) -> Iterator[TruncatedRun]:
        def states(run: TruncatedRun) -> Iterator[State]:
            yield from self._restore_path([*run.states])

        return (replace(run, states=states(run)) for run in self._runs.truncated_runs(property_))

    def dead_end(self, query: RunQuery) -> Sequence[State] | None:
        with self._restoring_error_runs():
            path = self._runs.dead_end(query)
        return path and self._restore_path(path)

    def has_true_premise(self, clause: ir.LeadsTo) -> bool:
        with self._restoring_error_runs():
            return self._runs.has_true_premise(clause)

    def bound_disables_fair_step(self) -> bool:
        return self._runs.bound_disables_fair_step()

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        with self._restoring_error_runs():
            return self._runs.meets_bound(clause)

    def close(self) -> None:
        self._runs.close()
        if self._recorded_runs is not None:
            self._recorded_runs.close()

    def _restore_path(self, states: Sequence[State]) -> tuple[State, ...]:
        return self._losses.restore_run(Run.from_states(self._resent.interpreter, states), len(states) - 1)[0]

    @contextmanager
    def _restoring_error_runs(self) -> Iterator[None]:
        try:
            yield
        except UndefinedFormula as undefined:
            raise UndefinedFormula(self._restore_path(undefined.run), undefined.error) from None


class _LossRestorer:
    """Turns a run with the links of `resent` into one of the `recorded` instance, which has steps for losses."""

    def __init__(self, resent: Interpreter, recorded: Interpreter) -> None:
        self._spec, self._recorded = resent.spec, recorded
        self._places = {variable.name: number for number, variable in enumerate(resent.spec.variables)}
        self._links = {variable.name: variable for variable in resent.spec.link_variables}

    def restore_run(self, run: Run, loop_from: int) -> tuple[tuple[State, ...], int]:
        """Put the losses back into a run, and return its states and the number of the first one of its loop.

        Raises NotARun.
        """
        stem = zip(run.states, run.steps[:loop_from], strict=False)
        steps = [step for before, step in stem if self._without_links(before) != self._without_links(step.state)]
        start, first = len(steps), self._copies_in_transit(run.states[loop_from])
        steps += run.steps[loop_from:]
        needed = [
            *map(self._copies_received, steps[:start]),
            first,
            *(self._copies_in_transit(s.state) for s in steps[start:]),
        ]
        for _ in range(2):
            needed[-1] |= needed[start]
            for at, step in reversed([*enumerate(steps)]):
                needed[at] |= needed[at + 1] - self._copies_sent(step)
        now, in_transit = run.start, self._copies_in_transit(run.start)
        states = [self._recorded_state(now, in_transit, idle=False)]

        def lose_all_but(staying: set[_Copy]) -> None:
            for lost in sorted(in_transit - staying, key=repr):
                in_transit.remove(lost)
                states.append(self._recorded_state(now, in_transit, idle=self._is_idle(states[-1])))

        def follow(numbers: range) -> None:
            nonlocal now, in_transit
            for at in numbers:
                step = steps[at]
                staying = needed[at + 1] - self._copies_sent(steps[at])
                lose_all_but(staying | self._copies_received(step))
                if self._spec.actions[step.action].origin is not ir.Origin.RESENDING:
                    now, in_transit = step.state, staying | self._copies_sent(step)
                    states.append(self._recorded_successor(states[-1], step, in_transit))
            lose_all_but(needed[numbers.stop])

        follow(range(start))
        loop_from = len(states) - 1
        follow(loop := range(start, len(steps)))
        if states[-1] != states[loop_from]:  # only the observer of arrivals differs
            follow(loop)
        return tuple(states), loop_from

    def _without_links(self, state: State) -> State:
        """Return the state without the links. On the way to a loop, a step that changes only them is left out."""
        values = zip(self._spec.variables, state, strict=False)
        return tuple(value for v, value in values if v.name not in self._links and v.origin is not ir.Origin.ARRIVALS)

    def _recorded_successor(self, before: State, step: EnabledStep, in_transit: set[_Copy]) -> State:
        """Return the recorded state after a step, with these messages in transit. Raises NotARun."""
        name, actions = self._spec.actions[step.action].qualified, self._recorded.spec.actions
        for idle in (self._is_idle(before), not self._is_idle(before)):
            after = self._recorded_state(step.state, in_transit, idle=idle)
            steps = steps_between(self._recorded, before, after)
            if after != before and any(actions[candidate.action].qualified == name for candidate in steps):
                return after
        raise NotARun(f"a step of `{name}` is not possible with the losses put back")

    def _copies_in_transit(self, state: State) -> set[_Copy]:
        copies: set[_Copy] = set()
        for name, variable in self._links.items():
            value = state[self._places[name]]
            sets = enumerate(value) if isinstance(variable.type, ty.Map) else [(None, value)]
            copies.update((name, node, message) for node, messages in sets for message in messages)
        return copies

    def _copies_sent(self, step: EnabledStep) -> set[_Copy]:
        action = self._spec.actions[step.action]
        is_added = action.origin is ir.Origin.RESENDING or assigned_variables(self._spec, action).isdisjoint(
            self._links
        )
        return set() if is_added else self._copies_in_transit(step.state)

    def _copies_received(self, step: EnabledStep) -> set[_Copy]:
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

    def _recorded_state(self, resent: State, in_transit: set[_Copy], *, idle: bool) -> State:
        """Return the recorded state with these messages, and this value of the observer of arrivals."""

        def to(name: str, node: int | None) -> frozenset[Value]:
            return frozenset(message for *place, message in in_transit if place == [name, node])

        def value(variable: ir.VariableDecl) -> Value:
            resent_value = resent[self._places[variable.name]]
            if variable.name not in self._links:
                return idle if variable.origin is ir.Origin.ARRIVALS else resent_value
            if isinstance(variable.type, ty.Map):
                return tuple(to(variable.name, node) for node in range(len(resent_value)))
            return to(variable.name, None)

        return (*map(value, self._recorded.spec.variables), resent[-1])
