"""Hunts for violations in an instance, and turns the answer into a verdict. A hunt never says that a property holds.

The method is a swarm of searches like Go-Explore. The docstring of the package has the references and the terms.
"""

from collections.abc import Collection
from dataclasses import replace

from quorate.hunt.rounds import Hunt, run_rounds
from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.load import requested_invariants
from quorate.language.passes.pipelines import prepare_for_instance, prepare_for_safety
from quorate.search.answer import DEADLOCK, Answer, End
from quorate.search.capabilities import Unavailable, needs_compiler_error
from quorate.search.check import to_verdict
from quorate.search.extent import Extent, search_extent
from quorate.search.interpreted.declared import replay_declared
from quorate.search.interpreted.excluded_starts import with_excluded_starts
from quorate.search.interpreted.history_errors import unchecked_history_notes
from quorate.search.liveness.results import LivenessResults, suspected_run_reason
from quorate.search.options import Options
from quorate.search.problem import Problem, problem
from quorate.search.progress import OnProgress
from quorate.search.reporting.terminal_advice import terminal_advice
from quorate.search.reporting.unchecked import with_unchecked_liveness
from quorate.support.budget import Budget
from quorate.verdict import Assurance, Status, Verdict

TIMEOUT = 60.0
"""The seconds of a hunt, unless the user sets a limit."""

EXPECTED_TIMEOUT = 600.0
"""The same for a hunt that an instance asks for."""


def hunt(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    plan: Hunt,
    options: Options | None = None,
    progress: OnProgress = None,
    witnesses: Collection[str] = (),
) -> Verdict:
    """Hunt in one instance, until there is a violation or a limit is reached; see `hunt_problem` for other ends.

    Raises SpecError if the instance cannot be made finite or cannot be compiled (Q0714).
    """
    return run_hunt(spec, decl, plan, options or Options(), progress, witnesses, liveness_names(spec, decl))[0]


def run_expected_hunt(spec: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress = None) -> Verdict:
    """The hunt for an instance with `expect violated P by hunt`. It always has the same seed.

    It looks for fair runs only if the instance expects one.
    """
    budget = options.budget if options.budget.seconds else Budget(EXPECTED_TIMEOUT, options.budget.memory)
    liveness = liveness_names(spec, decl)
    liveness = liveness if liveness & decl.expected_violations else frozenset()
    return run_hunt(spec, decl, Hunt(), replace(options, budget=budget), progress, (), liveness)[0]


def liveness_names(spec: ir.Spec, decl: ir.InstanceDecl) -> frozenset[str]:
    return frozenset(p.name for p in checked_liveness(spec, decl))


def run_hunt(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    plan: Hunt,
    options: Options,
    progress: OnProgress,
    witnesses: Collection[str],
    liveness: frozenset[str],
) -> tuple[Verdict, LivenessResults]:
    """The verdict, and its part about fair runs. `liveness` has all liveness properties of the instance, or none."""
    with guard_recursion(spec):
        problem = instance_problem(spec, decl, options, witnesses, liveness)
        try:
            if liveness:
                from quorate.hunt.alternation import hunt_with_liveness  # most specs have no liveness properties

                asked = _requested_names(problem, options, witnesses, liveness)
                answer, results = hunt_with_liveness(spec, problem, asked, plan, options, progress)
            else:
                answer = with_excluded_starts(problem, options, lambda: run_rounds(problem, plan, options, progress))
                results = LivenessResults(())
        except Unavailable as reason:
            raise needs_compiler_error("a hunt", reason) from None
        verdict = verdict_of(problem, answer, plan, options, results)
        replay_declared(spec, (*verdict.properties, *verdict.open_runs))
    notes = (*answer.notes, *results.notes, *unchecked_history_notes(spec, decl, problem.interpreter.spec))
    verdict = replace(verdict, notes=(*notes, *terminal_advice(problem.interpreter, answer, verdict)))
    if verdict.doubts and answer.end is End.FOUND and verdict.assurance is Assurance.INCONCLUSIVE:
        verdict = replace(verdict, reason=suspected_run_reason([p.name for p in verdict.doubts]))
    if liveness:
        return verdict, results
    checked = prepare_for_instance(spec, decl)
    if checked.liveness and verdict.assurance is Assurance.SAMPLED and not verdict.violations:
        verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason="this hunt does not check liveness")
    return with_unchecked_liveness(verdict, checked), results


def instance_problem(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    options: Options,
    witnesses: Collection[str] = (),
    liveness: Collection[str] = (),
) -> Problem:
    """The problem for a hunt in an instance, without its liveness properties."""
    interpreter = Interpreter(instantiate(prepare_for_safety(spec, decl), decl))
    return hunt_problem(interpreter, options, witnesses, liveness)


def hunt_problem(
    interpreter: Interpreter, options: Options, witnesses: Collection[str] = (), liveness: Collection[str] = ()
) -> Problem:
    """The problem for a hunt. Since it cannot cover an instance, it ends when it has found what was asked for:

    the expected violations, and the `witnesses`, which are also those that the `check` line names. If none is asked
    for, it ends when nothing is left to find. It never ends by itself while a requested invariant may be violated.
    `liveness` has the properties that are hunted beside this problem.
    """
    plain = problem(interpreter, options)
    plain = replace(plain, goals=tuple(goal for goal in plain.goals if goal.kind != "probe"))  # these are the last
    subjects = _subject_numbers(plain)
    asked = _requested_names(plain, options, witnesses, liveness) & subjects.keys()
    enough = frozenset(subjects[name] for name in asked or subjects if options.ends_early)
    return replace(plain, enough=enough, exact=False)


def _subject_numbers(problem: Problem) -> dict[str, int]:
    deadlock = {"Deadlock": DEADLOCK} if problem.deadlock else {}
    return {goal.name: i for i, goal in enumerate(problem.goals)} | deadlock


def _requested_names(
    problem: Problem, options: Options, witnesses: Collection[str], liveness: Collection[str]
) -> set[str]:
    """The names of what was asked for; see `hunt_problem`."""
    decl = problem.interpreter.instance.decl
    reachable = {goal.name for goal in problem.goals if not goal.is_violation}
    violations = (_subject_numbers(problem).keys() - reachable).union(liveness)
    asked = violations & decl.expected_violations
    if asked:
        unreachable = {e.name for e in decl.expected if isinstance(e, ir.ExpectUnreachable)}
        asked |= reachable.intersection(decl.only or ()) - unreachable
    if not options.stop_at_first:
        asked |= violations
    asked |= reachable.intersection(witnesses)
    if asked:
        asked |= violations & requested_invariants(problem.interpreter.spec)
    return asked


def verdict_of(
    problem: Problem,
    answer: Answer,
    plan: Hunt,
    options: Options | None = None,
    liveness: LivenessResults | None = None,
) -> Verdict:
    """The verdict for the answer of a hunt. Raises NotARun if the interpreter cannot replay one of its runs."""
    reach = replace(extent_of_hunt(answer, options or Options()), seed=plan.seed)
    interpreter = problem.interpreter
    return conclude_hunt(to_verdict(problem, answer, reach, liveness), interpreter.spec, interpreter.instance.decl)


def conclude_hunt(verdict: Verdict, spec: ir.Spec, decl: ir.InstanceDecl) -> Verdict:
    """The verdict without the expectations that a hunt cannot decide. It passes if it has found what was asked for."""
    expected = decl.expected_violations
    checked = {p.name for p in verdict.properties}
    wanted = tuple(e for e in verdict.expectations if e.met is not None or e.about in expected & checked)
    verdict = replace(verdict, expectations=wanted)
    if verdict.failures or requested_invariants(spec) - {p.name for p in verdict.violations}:
        return verdict
    all_met = verdict.assurance is Assurance.VIOLATED and all(e.met for e in wanted)
    if all_met or (verdict.properties and all(p.status is Status.REACHED for p in verdict.properties)):
        return replace(verdict, assurance=Assurance.SAMPLED, reason="", cut="")
    return verdict


def extent_of_hunt(answer: Answer, options: Options) -> Extent:
    match answer.end:
        case End.COMPLETE:
            return Extent(Assurance.INCONCLUSIVE, "the instance is small enough for `quorate check`, which decides it")
        case End.FOUND:
            return Extent(Assurance.INCONCLUSIVE, "the hunt ended with what it looked for")
        case End.STATES:
            return Extent(Assurance.INCONCLUSIVE, "the hunt ended after its last round", cut="states")
        case _:
            return search_extent(answer, options)
