"""Steering: a search from the end of a saved run through waypoints, with any engine, and its verdict."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from quorate.check.steering.saved_runs import Repeated, SavedRun, repeat
from quorate.check.steering.searches import Solve, SteeredSearch
from quorate.check.steering.waypoints import goals_of, names_elements
from quorate.interpret.evaluation_errors import shallow
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import trace_of_steps
from quorate.language import ir
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import for_instance
from quorate.search.check import to_verdict
from quorate.search.interpreted.history_errors import unchecked_history
from quorate.search.interpreted.left_out import left_out
from quorate.search.liveness.results import LivenessResults, unknown
from quorate.search.problem import Goal, Options, Problem, problem
from quorate.search.progress import OnProgress
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import PropertyResult, Step, Verdict


@frozen
class Route:
    """A run to start with, and the waypoints to pass after it."""

    start: SavedRun | None = None
    waypoints: tuple[Source, ...] = ()


def follow(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    route: Route,
    attempts: Iterable[Solve],
    options: Options,
    progress: OnProgress = None,
    ask: Callable[[Interpreter, Options], Problem] = problem,
) -> Verdict:
    """The verdict of a steered search, which is violated or inconclusive. The limit of depth applies to each search.

    The first of the `attempts` does the searches; for the others, see `SteeredSearch.travel`. `ask` gives the goals.
    Raises SpecError if the run does not fit (Q0742), or if a waypoint has errors or is undefined in a state.
    """
    with shallow(spec):
        instantiate(spec, decl)  # waypoints need valid sizes
        waypoints = goals_of(spec, decl, route.waypoints)
        written = next((each for each in spec.instances if each.name == decl.name), decl)
        counts = [e.count for e in written.expected if isinstance(e, ir.ExpectStates)]
        said = [f"`expect states {states}` is not compared: the search is steered" for states in counts]
        decl = replace(decl, expected=tuple(e for e in decl.expected if not isinstance(e, ir.ExpectStates)))
        question = ask(interpreter_for(spec, decl, waypoints), options)
        question = replace(question, goals=tuple(goal for goal in question.goals if goal.kind != "probe"))
        if names_elements(waypoints):
            said += ["symmetry reduction is not used: a waypoint names an element"] * bool(options.symmetry)
            options = replace(options, symmetry=False)
        search = SteeredSearch(question, waypoints, options, progress, said)
        saved: tuple[Step, ...] = ()
        if route.start is not None:
            done, remarks = _repeated(question.interpreter, route.start)
            if done.leaves:  # the search checks this state again, and must not go on from it
                done = replace(done, steps=done.steps[:-1])
            saved = trace_of_steps(question.interpreter, done.start, done.steps).steps
            search.notes += remarks
            search.begin_with(done.states)
        else:
            search.found = {each.subject: each.run for each in left_out(question, options).found}
        reach = search.travel(attempts)
        wanted = checked_liveness(spec, decl)
        liveness = LivenessResults(tuple(unknown(p, "not checked: the search is steered") for p in wanted))
        answer = search.answer()
        verdict = to_verdict(question, answer, reach, liveness, keep_order=True)
    results = tuple(_beginning_with(saved, result) for result in verdict.properties)
    notes = (*answer.notes, *unchecked_history(spec, decl, question.interpreter.spec))
    return replace(verdict, properties=results, steered=True, notes=notes)


def _beginning_with(saved: tuple[Step, ...], result: PropertyResult) -> PropertyResult:
    """The result with the saved steps, where the replay has chosen others between the same states."""
    if (trace := result.trace) is None:
        return result
    return replace(result, trace=replace(trace, steps=(*saved, *trace.steps[len(saved) :])[: len(trace.steps)]))


def interpreter_for(spec: ir.Spec, decl: ir.InstanceDecl, goals: Sequence[Goal]) -> Interpreter:
    """The interpreter for a search of the instance, with the ghost state that these additional goals read."""
    readers = (ir.Property(goal.name, goal.span, "reachable", goal.clauses) for goal in goals)
    only = None if decl.only is None else (*decl.only, *(goal.name for goal in goals))
    finite = for_instance(
        replace(without_liveness(spec), properties=(*spec.properties, *readers)), replace(decl, only=only)
    )
    own = tuple(p for p in finite.properties if p.name not in {goal.name for goal in goals})
    return Interpreter(instantiate(replace(finite, properties=own), decl))


def _repeated(interpreter: Interpreter, saved: SavedRun) -> tuple[Repeated, list[str]]:
    """The steps of a saved run, and notes about it. Raises SpecError (Q0742) if it is not a run of the instance."""
    saved = saved.for_spec(interpreter.spec)
    done, instance = repeat(interpreter, saved), interpreter.instance
    steps = len(done.steps)
    if done.differences[0]:
        why = f"no initial state has its value of `{done.differences[0][0]}`"
    elif done.leaves and not steps:
        why = "its only state is outside of a constraint"
    elif steps < len(saved.steps):
        why = f"step {steps + 1}, `{saved.steps[steps]}`, is not enabled"
    else:
        about = f" for {saved.about}" if saved.about else ""
        remarks = [f"the search starts after the {count(steps, 'step')} of the saved run{about}"]
        for n, names in [(n, names) for n, names in enumerate(done.differences) if names][:1]:
            remarks.append(f"the saved steps now lead to other states: `{names[0]}` differs after step {n}")
        return done, remarks
    sizes = dict(instance.sizes)
    other = ", ".join(f"{name} = {size}" for name, size in saved.sizes if sizes.get(name, size) != size)
    hint = f"the run was saved with {other}" if other else "`quorate explore SPEC --from FILE` shows how far it fits"
    message = f"the saved run does not fit the instance `{instance.decl.name}` of `{instance.spec.name}`: {why}"
    raise SpecError([Diagnostic("Q0742", message, hint=hint)])
