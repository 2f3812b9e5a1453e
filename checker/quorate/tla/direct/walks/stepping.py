"""Single steps of a module, for those who do not search all of its states: graphs, scenarios and `explore`."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from quorate.bounds import Bound, Constraint
from quorate.native.library import Stop
from quorate.search.answer import ERROR as ERROR_SUBJECT
from quorate.search.answer import Answer, SearchFinding
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.tla.direct.evaluator.interface import Row, Runtime, Successor
from quorate.tla.direct.model.graph import Node
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.results.replay import Replay, no_initial_state_error
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.search.safety import ERROR, FIRST_GOAL, FinishedSearch, Goal, run_search, with_goals
from quorate.tla.reference import Evaluator


class Steps(NamedTuple):
    """The different steps from a state, also those that a constraint cuts. With an error, some are missing."""

    steps: Sequence[Successor]
    has_error: bool


class ModuleStepper:
    """Takes single steps of a model, which it loads into a `runtime` with the plain kernel.

    The goals are the claims of safety, and then the constraints. Its methods raise a Refusal, NoValue and Stopped.
    """

    def __init__(self, system: System, reference: Evaluator, runtime: Runtime) -> None:
        self.system, self._reference, self.runtime = system, reference, runtime
        self.replay = Replay(system, reference, TraceBuilder(system, runtime))
        self._last_expanded: tuple[Row, Steps] | None = None
        self._load()

    def _load(self) -> None:
        system, roots = self.system, self.system.roots()
        levels = (
            ClaimLevel.IN_STEPS if claim.level is ClaimLevel.IN_STEPS else ClaimLevel.IN_STATES
            for claim in system.safety_claims
        )
        goals = [Goal(level, each.formula) for level, each in zip(levels, system.safety_claims, strict=True)]
        goals += (Goal(ClaimLevel.IN_STEPS, each) for each in roots.step_constraints)
        self.runtime.load_model(system.root_node(with_goals(system, roots, goals)), system.variables, FIRST_GOAL)

    def initial_states(self) -> Iterator[Row]:
        """Yield the different initial states within the constraints. Raises Undefined if there is none."""
        seen = set[Row]()
        for state in self._reference.initial_states():
            row = (*state.values(), *[1] * self.system.has_level)
            if row not in seen and self.replay.is_within_constraints(row, None):
                seen.add(row)
                yield row
        if not seen:
            raise no_initial_state_error(self.system.model)

    def expand(self, row: Row) -> Steps:
        if self._last_expanded is None or self._last_expanded[0] is not row:
            steps = self.runtime.successors(row)
            self._last_expanded = row, Steps([*dict.fromkeys(steps)], self.runtime.has_failed)
        return self._last_expanded[1]

    def cutting_constraint(self, row: Row, after: Row) -> str | None:
        """Return the name of the first constraint that is not true for a step, or None."""
        numbered = enumerate(self.system.constraints, FIRST_GOAL + len(self.system.safety_claims))
        return next((each.name for number, each in numbered if not self.runtime.meets_goal(number, [row, after])), None)

    def satisfies(self, claim: Claim, run: Sequence[Row]) -> bool | None:
        """Return the value of a claim of safety in the last state or step of a run, or None if it is undefined."""
        return self.runtime.meets_goal(FIRST_GOAL + self.system.safety_claims.index(claim), _last_rows(run, claim))

    def shortest_run_to(
        self, start: Row, condition: Node, options: Options, progress: OnProgress
    ) -> tuple[Answer, list[Row]]:
        """Search from a state for a shortest run after which a condition is true. Return the answer and the run.

        The run has at least one step, and none that a constraint cuts.
        """
        system = self.system
        runtime = self.runtime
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
