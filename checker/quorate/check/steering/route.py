"""Steering: a search from the end of a saved run through waypoints, with any engine, and its verdict."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from quorate.check.steering.saved_runs import ReplayedRun, SavedRun, replay_run
from quorate.check.steering.searches import Solve, SteeredSearch
from quorate.check.steering.waypoints import names_elements, waypoint_goals
from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import trace_of_steps
from quorate.language import ir
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.search.check import to_verdict
from quorate.search.interpreted.excluded_starts import check_excluded_starts
from quorate.search.interpreted.history_errors import unchecked_history_notes
from quorate.search.liveness.results import LivenessResults, undecided_result
from quorate.search.options import Options
from quorate.search.problem import Goal, Problem, problem
from quorate.search.progress import OnProgress
from quorate.source import Source
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import PropertyResult, Step, Verdict


@frozen
class Route:
    """A run to start with, and the waypoints to pass after it."""

    start: SavedRun | None = None
    waypoints: tuple[Source, ...] = ()


def follow_route(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    route: Route,
    attempts: Iterable[Solve],
    options: Options,
    progress: OnProgress = None,
    ask: Callable[[Interpreter, Options], Problem] = problem,
) -> Verdict:
    """Search along a route, and return a verdict that is violated or inconclusive.

    The limit of depth applies to each search. The first of the `attempts` does the searches; for the others, see
    `SteeredSearch.run_attempts`. `ask` gives the goals. Raises SpecError if the run does not fit (Q0742), or if a
    waypoint has errors or is undefined in a state.
    """
    with guard_recursion(spec):
        instantiate(spec, decl)  # waypoints need valid sizes
        waypoints = waypoint_goals(spec, decl, route.waypoints)
        written = next((instance for instance in spec.instances if instance.name == decl.name), decl)
        counts = [e.count for e in written.expected if isinstance(e, ir.ExpectStates)]
        initial_notes = [f"`expect states {states}` is not compared: the search is steered" for states in counts]
        decl = replace(decl, expected=tuple(e for e in decl.expected if not isinstance(e, ir.ExpectStates)))
        search_problem = ask(interpreter_for(spec, decl, waypoints), options)
        search_problem = replace(
            search_problem, goals=tuple(goal for goal in search_problem.goals if goal.kind != "probe")
        )
        if names_elements(waypoints):
            if options.symmetry:
                initial_notes.append("symmetry reduction is not used: a waypoint names an element")
            options = replace(options, symmetry=False)
        search = SteeredSearch(search_problem, waypoints, options, progress, initial_notes)
        saved: tuple[Step, ...] = ()
        if route.start is not None:
            replayed, run_notes = replay_saved_run(search_problem.interpreter, route.start)
            if replayed.is_cut_off:  # the search checks this state again, and must not go on from it
                replayed = replace(replayed, steps=replayed.steps[:-1])
            saved = trace_of_steps(search_problem.interpreter, replayed.start, replayed.steps).steps
            search.notes += run_notes
            search.begin_with(replayed.states)
        else:
            search.findings = {
                finding.subject: finding.run for finding in check_excluded_starts(search_problem, options).found
            }
        extent = search.run_attempts(attempts)
        wanted = checked_liveness(spec, decl)
        liveness = LivenessResults(tuple(undecided_result(p, "not checked: the search is steered") for p in wanted))
        answer = search.combined_answer()
        verdict = to_verdict(search_problem, answer, extent, liveness, keep_order=True)
    results = tuple(_with_saved_steps(saved, result) for result in verdict.properties)
    notes = (*answer.notes, *unchecked_history_notes(spec, decl, search_problem.interpreter.spec))
    return replace(verdict, properties=results, steered=True, notes=notes)


def _with_saved_steps(saved: tuple[Step, ...], result: PropertyResult) -> PropertyResult:
    """Return the result with the saved steps at the start of its trace.

    Its replay may have chosen other steps between the same states.
    """
    if (trace := result.trace) is None:
        return result
    return replace(result, trace=replace(trace, steps=(*saved, *trace.steps[len(saved) :])[: len(trace.steps)]))


def interpreter_for(spec: ir.Spec, decl: ir.InstanceDecl, goals: Sequence[Goal]) -> Interpreter:
    """Return the interpreter for a search of the instance, with the ghost state that these additional goals read."""
    readers = (ir.Property(goal.name, goal.span, "reachable", goal.clauses) for goal in goals)
    only = None if decl.only is None else (*decl.only, *(goal.name for goal in goals))
    finite = prepare_for_instance(
        replace(without_liveness(spec), properties=(*spec.properties, *readers)), replace(decl, only=only)
    )
    original_properties = tuple(p for p in finite.properties if p.name not in {goal.name for goal in goals})
    return Interpreter(instantiate(replace(finite, properties=original_properties), decl))


def replay_saved_run(interpreter: Interpreter, saved: SavedRun) -> tuple[ReplayedRun, list[str]]:
    """Replay a saved run, and return it with notes about it.

    Raises SpecError (Q0742) if it is not a run of the instance.
    """
    saved = saved.without_fair_steps(interpreter.spec)
    replayed = replay_run(interpreter, saved)
    instance = interpreter.instance
    steps = len(replayed.steps)
    if replayed.differences[0]:
        why = f"no initial state has its value of `{replayed.differences[0][0]}`"
    elif replayed.is_cut_off and not steps:
        why = "its only state is outside of a constraint"
    elif steps < len(saved.steps):
        why = f"step {steps + 1}, `{saved.steps[steps]}`, is not enabled"
    else:
        about = f" for {saved.about}" if saved.about else ""
        notes = [f"the search starts after the {count(steps, 'step')} of the saved run{about}"]
        for n, names in [(n, names) for n, names in enumerate(replayed.differences) if names][:1]:
            notes.append(f"the saved steps now lead to other states: `{names[0]}` differs after step {n}")
        return replayed, notes
    raise saved.misfit_error(instance.decl.name, instance.spec.name, dict(instance.sizes), why)
