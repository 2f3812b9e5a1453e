"""Single steps of a module, for those who do not search all of its states: graphs, simulations and `explore`."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence
from typing import NamedTuple

from quorate.bounds import Bound, Constraint
from quorate.interpret.expansion import Expansion
from quorate.native.library import Stop
from quorate.search.answer import DEADLOCK as DEADLOCK_SUBJECT
from quorate.search.answer import ERROR as ERROR_SUBJECT
from quorate.search.answer import Answer, SearchFinding
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.tla.direct.evaluator.interface import Row, Runtime, Successor
from quorate.tla.direct.model.graph import Node
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.results.replay import Replay, no_initial_state_error
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.search.safety import ERROR, FIRST_GOAL, FinishedSearch, Goal, run_search, with_goals
from quorate.tla.errors import Undefined
from quorate.tla.reference import Evaluator
from quorate.tla.values import ExactKey
from quorate.verdict import ShownValue, Step, Variable


class Steps(NamedTuple):
    """The different steps from a state, also those that a constraint cuts. With an error, some are missing."""

    steps: Sequence[Successor]
    has_error: bool


class _Cuts(NamedTuple):
    """For each step from a state, the name of the constraint that cuts it, or None."""

    names: tuple[str | None, ...]
    has_error: bool


class ModuleStepper:
    """The `Stepper` of a model, which it loads into a runtime with the plain kernel.

    A finding is an index into the claims of safety. Its methods raise a Refusal, NoValue and Stopped.
    """

    def __init__(self, system: System, reference: Evaluator, runtime: Runtime) -> None:
        self.system, self._reference, self._runtime = system, reference, runtime
        self.replay = Replay(system, reference, TraceBuilder(system, runtime))
        self.goal_names = [claim.name for claim in system.safety_claims]
        self.action_count = len(system.actions.labels)
        self._last_expanded: tuple[Row, Steps] | None = None
        self._cuts: dict[ExactKey, _Cuts] = {}  # walks often come back to a state
        self._load()

    def _load(self) -> None:
        system, roots = self.system, self.system.roots()
        levels = (
            ClaimLevel.IN_STEPS if claim.level is ClaimLevel.IN_STEPS else ClaimLevel.IN_STATES
            for claim in system.safety_claims
        )
        goals = [Goal(level, each.formula) for level, each in zip(levels, system.safety_claims, strict=True)]
        goals += (Goal(ClaimLevel.IN_STEPS, each) for each in roots.step_constraints)
        self._runtime.load_model(system.root_node(with_goals(system, roots, goals)), system.variables, FIRST_GOAL)

    def raw_initial_states(self) -> Iterator[Row]:
        """Yield the initial states, also those that a constraint cuts. Some can occur twice."""
        return ((*state.values(), *[1] * self.system.has_level) for state in self._reference.initial_states())

    def initial_states(self) -> Iterator[Row]:
        """Yield the different initial states within the constraints. Raises Undefined if there is none."""
        seen = set[Row]()
        for row in self.raw_initial_states():
            if row not in seen and self.is_within_constraints(row):
                seen.add(row)
                yield row
        if not seen:
            raise no_initial_state_error(self.system.model)

    def is_within_constraints(self, state: Row) -> bool:
        return self.replay.is_within_constraints(state, None)

    def expand(self, row: Row) -> Steps:
        if self._last_expanded is None or self._last_expanded[0] is not row:
            steps = self._runtime.successors(row)
            self._last_expanded = row, Steps([*dict.fromkeys(steps)], self._runtime.has_failed)
        return self._last_expanded[1]

    def successors(self, state: Row) -> Expansion:
        steps, has_error = self.expand(state)
        cuts, has_undefined_constraint = self._find_cuts(state, steps)
        return Expansion(
            steps=[(step.label, step.values) for step, cut in zip(steps, cuts, strict=True) if cut is None],
            cut=frozenset(Constraint(cut) for cut in cuts if cut is not None),
            has_error=has_error or has_undefined_constraint,
            beyond=[step.values for step, cut in zip(steps, cuts, strict=True) if cut is not None],
        )

    def _find_cuts(self, row: Row, steps: Sequence[Successor]) -> _Cuts:
        if not self.system.constraints:
            return _Cuts((None,) * len(steps), has_error=False)
        cuts = self._cuts.get(key := ExactKey(row))
        if cuts is None:
            names = tuple(self.cutting_constraint(row, step.values) for step in steps)
            beyond = (step.values for step, name in zip(steps, names, strict=True) if name is not None)
            cuts = self._cuts[key] = _Cuts(names, any(self._has_undefined_constraint(row, after) for after in beyond))
        return cuts

    def _has_undefined_constraint(self, row: Row, after: Row) -> bool:
        try:
            self.replay.is_within_constraints(after, row)
        except Undefined:
            return True
        return False

    def cutting_constraint(self, row: Row, after: Row) -> str | None:
        """Return the name of the first constraint that is not true for a step, or None."""
        numbered = enumerate(self.system.constraints, FIRST_GOAL + len(self.system.safety_claims))
        return next(
            (each.name for number, each in numbered if not self._runtime.meets_goal(number, [row, after])), None
        )

    def satisfies(self, claim: Claim, run: Sequence[Row]) -> bool | None:
        """Return the value of a claim of safety in the last state or step of a run, or None if it is undefined."""
        return self._runtime.meets_goal(FIRST_GOAL + self.system.safety_claims.index(claim), _last_rows(run, claim))

    def state_findings(self, state: Row, known: Container[int] = (), *, is_initial: bool) -> Iterator[int]:
        for number, claim in enumerate(self.system.safety_claims):
            if claim.level is ClaimLevel.IN_STATES or (is_initial and claim.level is not ClaimLevel.IN_STEPS):
                yield from self._test_claim(number, [state])

    def step_findings(self, before: Row, after: Row, known: Container[int] = ()) -> Iterator[int]:
        for number, claim in enumerate(self.system.safety_claims):
            if claim.level is ClaimLevel.IN_STEPS:
                yield from self._test_claim(number, [before, after])

    def cut_findings(self, before: Row, after: Row) -> list[int]:
        return [*self.state_findings(after, is_initial=False), *self.step_findings(before, after)]

    def stuck_findings(self, state: Row) -> list[int]:
        return [DEADLOCK_SUBJECT]

    def _test_claim(self, number: int, rows: Sequence[Row]) -> list[int]:
        """Return the finding of a claim in a state or a step, if it is false or undefined there."""
        holds = self._runtime.meets_goal(FIRST_GOAL + number, rows)
        return [] if holds else [ERROR_SUBJECT if holds is None else number]

    def show_variables(self, state: Row) -> tuple[Variable, ...]:
        return tuple(map(Variable, self.system.model.variables))

    def show_state(self, state: Row) -> tuple[ShownValue, ...]:
        return self.replay.traces.show_state(state)

    def show_steps(self, state: Row) -> Iterator[tuple[Step, Row]]:
        steps = self.expand(state).steps
        for step, cut in zip(steps, self._find_cuts(state, steps).names, strict=True):
            if cut is None:
                yield self.replay.traces.step(step), step.values

    def shortest_run_to(
        self, start: Row, condition: Node, options: Options, progress: OnProgress
    ) -> tuple[Answer, list[Row]]:
        """Search from a state for a shortest run after which a condition is true. Return the answer and the run.

        The run has at least one step, and none that a constraint cuts.
        """
        system = self.system
        runtime = self._runtime
        g = self.system.graph
        roots = system.roots()
        goal = Goal(ClaimLevel.IN_STEPS, g.conjunction([*roots.step_constraints, g.primed(condition)]), Stop.ALONE)
        stops = [Stop.IGNORED, Stop.NEVER, goal.stop]
        try:
            runtime.load_model(system.root_node(with_goals(system, roots, [goal])), system.variables, len(stops))
            with run_search(runtime, stops, options, progress, [runtime.pack(start)]) as (search, end):
                counts, finished = search.counts(), FinishedSearch.from_memory(runtime, search, end)
                run = finished.run_to(FIRST_GOAL) or []
                subjects = {0: run, ERROR_SUBJECT: search.finding(ERROR)}
                cuts = zip(system.constraints, search.action_counts()[2], strict=False)
                bounds: dict[Bound, int] = {Constraint(each.name): count for each, count in cuts if count}
                sizes = counts.states, counts.transitions, counts.depth, 0
                return Answer(
                    end, *sizes, (), (), bounds, tuple(SearchFinding(n, ()) for n in subjects if subjects[n])
                ), run
        finally:
            self._load()


def _last_rows(run: Sequence[Row], claim: Claim) -> Sequence[Row]:
    """The last step of a run for a claim about steps, or else its last state."""
    return run[-2 if claim.level is ClaimLevel.IN_STEPS else -1 :]
