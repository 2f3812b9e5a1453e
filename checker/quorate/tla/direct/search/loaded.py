"""Loads the model, the goals and the reductions of one search for safety into the evaluator."""

from contextlib import ExitStack

from quorate.native.library import Stop
from quorate.tla.direct.evaluator.interface import Kernel, open_runtime
from quorate.tla.direct.model.graph import Code
from quorate.tla.direct.model.system import ClaimLevel, Roots
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, Replay
from quorate.tla.direct.results.stuck import StuckStates
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.search.coverage import BranchMarker
from quorate.tla.direct.search.orbits import Orbits, named_atoms
from quorate.tla.direct.search.plan import SearchPlan
from quorate.tla.direct.search.safety import FIRST_GOAL, Goal, with_goals
from quorate.tla.direct.search.symmetry import Symmetry
from quorate.tla.direct.search.task import Needs, SearchTask
from quorate.tla.direct.search.ties import Ties, list_tied_actions


def safety_goals(task: SearchTask, *, may_resume: bool = False) -> tuple[list[Goal], Stop]:
    """Return the goals for the properties, and whether a deadlock ends the search.

    The first goals are the violation of each claim of safety, and then a witness of each `_POSSIBLE`.
    `may_resume`: record all findings, because a later command can continue the search with other options.
    """
    system, g, options = task.system, task.system.graph, task.options
    has_deadlock = DEADLOCK_RESULT in task.verdict.properties
    names = [*(each.name for each in system.safety_claims), *[DEADLOCK_RESULT.name] * has_deadlock]
    ending = {*names} - options.known if options.stop_at_first else set()
    goes_on = ending or may_resume or Needs.ALL_LEVELS in task.needs

    def stop(name: str) -> Stop:
        return Stop.ALONE if name in ending else Stop.NEVER if goes_on else Stop.TOGETHER

    goals = [Goal(each.level, g.negation(each.formula), stop(each.name)) for each in system.safety_claims]
    witnesses = [
        Goal(ClaimLevel.IN_STEPS if each.is_of_steps else ClaimLevel.IN_STATES, system.witness_test(each))
        for each in system.possible
    ]
    goals += witnesses
    # A goal that is found is no longer evaluated. These are never found, so they show each undefined value.
    goals += (Goal(each.level, g.conjunction([each.test, g.false])) for each in witnesses)
    return goals, stop(DEADLOCK_RESULT.name) if has_deadlock else Stop.NEVER if may_resume else Stop.IGNORED


class LoadedSearch:
    """A task that is ready to run with a plan. Its `runtime` stays open until `resources` are closed.

    `stops` has an entry for each finding. `possible` and `premises` are keyed by their findings.
    """

    def __init__(self, task: SearchTask, plan: SearchPlan, resources: ExitStack) -> None:
        self.task, self.plan = task, plan
        system, g = task.system, task.system.graph
        is_declared = plan.symmetry == "declared"
        goals, deadlock = safety_goals(task, may_resume=plan.storage is not None)
        self.possible = dict(enumerate(system.possible, FIRST_GOAL + len(system.safety_claims)))
        self.premises = dict(enumerate(dict.fromkeys(system.premises(system.safety_claims)), FIRST_GOAL + len(goals)))
        goals += (*(Goal(ClaimLevel.IN_STATES, each.occurs) for each in self.premises.values()), *task.extra_goals)
        self.stuck = self._make_stuck_states(FIRST_GOAL + len(goals), deadlock)
        goals += self.stuck.goals
        if task.postconditions:  # the last finding is for the run to a deepest state
            goals.append(Goal(ClaimLevel.IN_STATES, g.false))
        self.stops = [deadlock, Stop.ALONE, *(each.stop for each in goals)]

        has_view = is_declared or (plan.uses_view and system.has_view)
        roots = self._make_roots(goals, has_view=has_view)
        shares_states = not (has_view or task.keep) and task.liveness and task.liveness.undecided_claims(task.verdict)
        self.liveness = task.liveness if shares_states else None
        kernel = Kernel.VIEW if has_view else Kernel.FAIR if self.liveness else Kernel.PLAIN
        opened = open_runtime(kernel, system.lowering, system.model.order, task.options.budget, task.flagged)
        self.runtime = runtime = resources.enter_context(opened)

        system.lowering.statements.finish()
        symmetric = system.root_node(roots._replace(initial=g.true, initial_goals=()))
        self.symmetry = Symmetry(system, runtime, [symmetric]) if is_declared else None
        self.branches = BranchMarker(system) if task.options.coverage else None
        self._roots = roots._replace(next=self.branches.mark_branches(roots.next)) if self.branches else roots
        self.ties = Ties(runtime, plan.ties)
        self.load()
        self.orbits = self._make_orbits() if plan.symmetry == "found" else None

    def load(self) -> None:
        """Load the model with its declared symmetry. A search on disk repeats this after it has emptied the heap."""
        system = self.task.system
        self.runtime.load_model(system.root_node(self._roots), system.variables, len(self.stops))
        self.runtime.obey_exit()
        if self.symmetry:
            self.runtime.set_permutations(*self.symmetry.group)
            self.ties.start(self.symmetry.group)

    def make_replay(self) -> Replay:
        return Replay(self.task.system, self.task.module.reference, TraceBuilder(self.task.system, self.runtime))

    def _make_stuck_states(self, first: int, deadlock: Stop) -> StuckStates:
        """Return the look for stuck states. It has no goals if they could change a checkpoint, a symmetry or a draw."""
        task, plan, options = self.task, self.plan, self.task.options
        is_wanted = plan.may_seek_stuck_states and not (
            plan.storage or plan.symmetry == "declared" or task.system.draws
        )
        claims = task.tests.claims if task.tests and is_wanted else []
        ending = [each for each in claims if options.stop_at_first and each.name not in options.known]
        return StuckStates(task.system, claims, first, ending, seeks_deadlocks=deadlock is Stop.ALONE)

    def _make_roots(self, goals: list[Goal], *, has_view: bool) -> Roots:
        system, g = self.task.system, self.task.system.graph
        roots = with_goals(system, system.roots(), goals)._replace(view=system.view if has_view else ())
        if self.plan.ties:
            roots = roots._replace(tied_actions=list_tied_actions(system))
        if self.plan.uses_view and system.model.config.view:  # as in TLC, a state that the view drops is a witness too
            tests = {
                number: system.witness_test(each) for number, each in self.possible.items() if not each.is_of_steps
            }
            after_steps = (g.node(Code.LIST, g.primed(test), detail=number) for number, test in tests.items())
            roots = roots._replace(step_goals=[*roots.step_goals, *after_steps])
        return roots

    def _make_orbits(self) -> Orbits:
        system, plan = self.task.system, self.plan
        temporal = [*system.assumed, *(each.formula for each in system.liveness_claims)] if self.liveness else []
        return Orbits(
            self.runtime,
            named_atoms(temporal),
            may_resume=plan.storage is not None,
            is_listed=self.liveness is not None,
            counts_twins=plan.counts_twins,
            ties=self.ties,
        )
