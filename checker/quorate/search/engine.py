"""The interface of engines. `quorate.check.engines` has the engines by name."""

from collections.abc import Callable
from dataclasses import replace

from quorate.language.constructs.allowlist import Allowlist, constructs_of
from quorate.search.answer import Answer, End
from quorate.search.capabilities import Accepts, Preserves, Unavailable
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.queries import FairRuns
from quorate.search.options import Options
from quorate.search.problem import Goal, Problem
from quorate.search.progress import OnProgress
from quorate.support.frozen import frozen

GOALS = constructs_of(Goal, "name clauses", kind="invariant lemma step reachable probe waypoint coverage")
"""The group of constructs for the goals of a problem."""


def require_supported(allowed: Allowlist, problem: Problem) -> None:
    """Raise Unavailable unless all constructs in the spec, the instance and the goals are on the list."""
    instance = problem.interpreter.instance
    if obstacle := allowed.obstacle(instance.spec, instance.decl, *problem.evaluated_goals):
        raise Unavailable(obstacle)


def empty_answer(problem: Problem, end: End) -> Answer:
    """Return the answer of a search that was stopped before it started."""
    zeros = (0,) * len(problem.interpreter.spec.actions)
    return Answer(
        end=end, states=0, transitions=0, depth=0, frontier=0, taken=zeros, discovered=zeros, bounds={}, found=()
    )


type FirstRuns = Callable[[FairSteps, Options, OnProgress, int], FairRuns]
"""Returns the fair runs in the first levels that have at most so many states together, and are within the depth.

Only the runs that they `find` have a meaning. Raises Unavailable, Stopped and UndefinedFormula.
"""


@frozen
class Engine:
    """An engine. `explore` solves a problem within the limits of the options, and reports progress from time to time.

    It always `preserves` these things, and an answer can have more. An engine that preserves fairness also has
    `fair_runs`, whose last argument is the answer of `explore`. `explore_variant` searches a changed spec afterwards,
    and leaves the stored states of the first search alone.
    """

    name: str
    explore: Callable[[Problem, Options, OnProgress], Answer]
    preserves: Preserves
    accepts: Accepts = Accepts.NOTHING
    fair_runs: Callable[[FairSteps, Options, OnProgress, Answer], FairRuns] | None = None
    explore_variant: Callable[[Problem, Options, OnProgress], Answer] | None = None
    first_runs: FirstRuns | None = None

    def suits(self, problem: Problem, options: Options) -> bool:
        """Return whether the engine gives everything that the problem and the options ask for.

        Hash compaction does not count, because no result is lost without it.
        """
        reduces = problem.orbits or (options.symmetry and not problem.exact)
        return problem.must_preserve in self.preserves and (not reduces or Accepts.SYMMETRY in self.accepts)

    def answer(self, problem: Problem, options: Options, progress: OnProgress = None) -> Answer:
        """Run `explore`, and return its answer with the name of the engine that did the search.

        This engine may have chosen another one.
        """
        if problem.view is not None and Accepts.VIEW not in self.accepts:
            answer = self.answer(replace(problem, view=None), options, progress)
            ignored = f"the view is not used: the engine `{self.name}` does not support it"
            return replace(answer, notes=(*answer.notes, ignored))
        answer = self.explore(problem, options, progress)
        if answer.engine:
            return answer
        notes = (*answer.notes, *self._unused_symmetry_notes(problem, options))
        return replace(answer, engine=self.name, preserves=self.preserves | answer.preserves, notes=notes)

    def _unused_symmetry_notes(self, problem: Problem, options: Options) -> tuple[str, ...]:
        """Return a note on why symmetry reduction is not used, if it was asked for."""
        if options.symmetry and problem.exact and Preserves.COUNTS in self.preserves:
            return ("symmetry reduction is not used: `expect states` is the number of states without it",)
        if options.symmetry and Accepts.SYMMETRY not in self.accepts:
            return (f"symmetry reduction is not used: the engine `{self.name}` does not support it",)
        return ()
