"""Explores an instance with an engine, and turns the engine's answer into a verdict.

The interpreter replays each run that an engine reports. A verdict never claims more than the search has covered.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from quorate.interpret.evaluation_errors import guard_recursion
from quorate.interpret.ghost_start import check_ghost_start
from quorate.interpret.interpreter import State
from quorate.interpret.process_events import LATE_REQUESTS, counted_name
from quorate.interpret.replay import NotARun, trace_from_states
from quorate.interpret.slicing.results import add_key_steps
from quorate.interpret.spans import span_place, span_text
from quorate.interpret.witness import deadlock_note, explain_false, explain_true
from quorate.language import ir
from quorate.language.analyses.clocks import clock_notes
from quorate.language.analyses.expressions import Analysis, has_assertions
from quorate.language.analyses.first_elements import sorts_ordered_by_choose
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.analyses.senders import delivery_notes
from quorate.language.analyses.threads import thread_notes
from quorate.language.analyses.unbounded_types import instance_type_bounds
from quorate.language.passes.branches import with_branch_flags
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.links import is_fair_set
from quorate.language.passes.views import applied_view, hidden_variables
from quorate.search.agenda import instance_agenda
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, ReducedAnswer, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.early_results import EarlyResults
from quorate.search.engine import Engine
from quorate.search.extent import Extent, search_extent
from quorate.search.interpreted.declared import replay_declared, sample_declared
from quorate.search.interpreted.excluded_starts import (
    answer_if_decisive,
    check_excluded_starts,
    constraints_that_exclude_starts,
    with_findings,
)
from quorate.search.interpreted.hidden_deadlocks import hidden_deadlock_reason
from quorate.search.interpreted.history_errors import needed_for_sends, search_interpreter
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.proving.scope import observed_bounds
from quorate.search.liveness.queries import FairRuns
from quorate.search.liveness.results import LivenessResults, result_of_error, undecided_result
from quorate.search.options import Options
from quorate.search.problem import Goal, Problem, problem
from quorate.search.progress import OnProgress, stage_progress
from quorate.search.reporting.coverage import coverage_of
from quorate.search.reporting.expectations import compare_expectations, length_mismatch_notes, state_count_notes
from quorate.search.reporting.forecast import with_forecast
from quorate.search.reporting.grouping import reorder_findings
from quorate.search.reporting.terminal_advice import terminal_advice
from quorate.search.reporting.unchecked import with_unchecked_deadlock, with_undecided_deadlock
from quorate.search.reporting.views import with_hidden_findings, with_view_assumption
from quorate.support.budget import STOPS, cause_of
from quorate.support.frozen import frozen
from quorate.verdict import ActionCount, Assurance, Census, Clause, PropertyResult, Status, Verdict, cut_text
from quorate.verdict.agenda import Item
from quorate.verdict.notes import Note, gap_note, note_text, notes_in, prefix_fact

if TYPE_CHECKING:
    from quorate.search.liveness.unfinished import UnfinishedTests


def check(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    options: Options | None = None,
    progress: OnProgress = None,
    *,
    engine: Engine = INTERPRETER,
    recommended: str = "",
) -> Verdict:
    """Explore one instance of a spec. `recommended` is the command to offer if the search will not finish.

    Raises SpecError if the instance cannot be explored. Raises NotARun if the interpreter cannot replay a run that the
    engine reports, which is a bug in the engine.
    """
    options = options or Options()
    with guard_recursion(spec):
        task = _prepare_check(spec, decl, options, engine)
        safety_problem = task.problem
        early = EarlyResults(task.problem, progress)
        solve = partial(with_forecast, recommended, engine.answer) if recommended else engine.answer
        excluded_starts = check_excluded_starts(safety_problem, options)
        tests = _unfinished_tests(spec, decl, engine, options, progress)
        report = tests.during_search(early.safety_progress) if tests else early.safety_progress
        watched = replace(safety_problem, if_large=tests.search_with_stuck_states) if tests else safety_problem
        answer = answer_if_decisive(safety_problem, excluded_starts) or with_findings(
            solve(watched, options, report), excluded_starts
        )
        answer = tests.finish_tests(answer) if tests else answer
        answer = with_hidden_findings(safety_problem, answer)
        if Preserves.DEADLOCKS not in answer.preserves:
            task = replace(task, problem=replace(safety_problem, deadlock=False))
        sample_declared(spec, task.problem, answer, task.agenda, has_all_errors=not task.omissions)
        covered = replace(answer, end=End.FOUND) if tests and tests.ends_check else answer  # it needs no whole graph
        liveness = _liveness_results(spec, decl, engine, covered, options, early.liveness_progress(answer))
        liveness = tests.add_violations(liveness) if tests else liveness
        return _with_notes(task, answer, _confirm_verdict(task, answer, liveness, progress), liveness)


@frozen
class _InstanceCheck:
    """The check of one instance. `problem` is the part that the engine's search for safety decides."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    options: Options
    engine: Engine
    agenda: tuple[Item, ...]
    problem: Problem
    wants_deadlock: bool
    """Whether deadlocks are on the agenda. Not every engine looks for them."""
    omissions: tuple[str, ...]
    """Notes on the errors that the search cannot see, because it omits ghost state."""


def _prepare_check(spec: ir.Spec, decl: ir.InstanceDecl, options: Options, engine: Engine) -> _InstanceCheck:
    """Build the search problem of an instance for this engine, with its agenda."""
    agenda = instance_agenda(spec, decl, deadlock=options.deadlock)
    check_ghost_start(spec, decl)
    interpreter, omissions = search_interpreter(without_liveness(spec), decl, options)
    has_liveness = bool(checked_liveness(spec, decl))
    safety_problem = wanted = problem(interpreter, options, whole=has_liveness)
    if Preserves.DEADLOCKS not in engine.preserves:
        # It may still show that there is none, but does not go on for this.
        safety_problem = problem(interpreter, replace(options, deadlock=False), whole=has_liveness)
        safety_problem = replace(safety_problem, deadlock=wanted.deadlock)
    safety_problem = replace(safety_problem, view=applied_view(interpreter.spec, decl))
    safety_problem = replace(safety_problem, marked=with_branch_flags(interpreter.spec) if options.coverage else None)
    return _InstanceCheck(spec, decl, options, engine, agenda, safety_problem, wanted.deadlock, omissions)


def _confirm_verdict(task: _InstanceCheck, answer: Answer, liveness: LivenessResults, progress: OnProgress) -> Verdict:
    """Return the verdict, with its runs replayed, and without a claim that the search does not support."""
    problem, options = task.problem, task.options
    verdict = to_verdict(problem, answer, search_extent(answer, options), liveness)
    replay_declared(task.spec, (*verdict.properties, *verdict.open_runs))
    if any(p.kind == "deadlock" and p.status is Status.HOLDS for p in verdict.properties):
        try:
            reason = hidden_deadlock_reason(
                problem, answer, task.engine, options, stage_progress(progress, "deadlocks that a bound hides")
            )
        except STOPS as stop:
            verdict = replace(verdict, cut=cause_of(stop))
            reason = f"{cut_text(verdict.cut)} in the search for deadlocks that a bound hides"
        verdict = verdict if reason is None else with_undecided_deadlock(verdict, reason)
    lacks_deadlock = task.wants_deadlock and not problem.deadlock
    if lacks_deadlock and task.decl.names_deadlock:
        verdict = with_unchecked_deadlock(verdict)
    if _omits_errors_of_sends(task, answer) or (lacks_deadlock and _has_partial_terminal(task.spec)):
        verdict = replace(verdict, error_free=None, error_free_but_liveness=False)
    return replace(verdict, agenda=task.agenda)


def _omits_errors_of_sends(task: _InstanceCheck, answer: Answer) -> bool:
    """Return whether a complete search may have missed a message with a field out of range."""
    stored = {variable.name for variable in task.problem.interpreter.spec.variables}
    return bool(_omission_notes(task, answer)) and not needed_for_sends(task.spec, task.decl) <= stored


def _omission_notes(task: _InstanceCheck, answer: Answer) -> tuple[str, ...]:
    """Return the notes on omitted ghost state if the search was complete, since they only qualify a "holds"."""
    return task.omissions if answer.end in (End.COMPLETE, End.DEPTH) else ()


def _with_notes(task: _InstanceCheck, answer: Answer, verdict: Verdict, liveness: LivenessResults) -> Verdict:
    """Return the verdict with its notes, and with its coverage of branches."""
    spec, decl, problem = task.spec, task.decl, task.problem
    all_notes = (
        *state_count_notes(spec, decl),
        *length_mismatch_notes(decl, verdict),
        *map(gap_note, (*delivery_notes(spec), *thread_notes(spec))),
        *answer.notes,
        *bound_notes(spec, decl, verdict),
        *_omission_notes(task, answer),
        *_symmetry_notes(spec, problem),
        *terminal_advice(problem.interpreter, answer, verdict),
        *map(gap_note, clock_notes(spec) if answer.end is End.COMPLETE else ()),
        *liveness.notes,
    )
    coverage = None if problem.marked is None else coverage_of(spec, problem.marked, answer)
    return replace(verdict, notes=all_notes, coverage=coverage)


def _has_partial_terminal(spec: ir.Spec) -> bool:
    """Return whether a `terminal` may be undefined. Only a search for deadlocks evaluates it."""
    analysis = Analysis(spec)
    return not all(analysis.is_total(clause) for p in spec.properties if p.kind == "terminal" for clause in p.clauses)


def bound_notes(spec: ir.Spec, decl: ir.InstanceDecl, verdict: Verdict) -> Iterator[str]:
    """Yield a note for each bound of an unbounded type that the statistics do not name.

    Such a bound can also limit choices and initial states.
    """
    is_counted = verdict.assurance is Assurance.EXHAUSTIVE and not verdict.census.reduced
    for limit in instance_type_bounds(spec, decl) if verdict.assurance is not Assurance.VIOLATED else ():
        if not dict(verdict.census.bounds).get(str(limit)) and (
            not is_counted or limit.name in observed_bounds(spec, decl)
        ):
            yield gap_note(f"only within the limit {limit}; runs with more are not covered")


def _symmetry_notes(spec: ir.Spec, problem: Problem) -> Iterator[str]:
    """Yield a note for each sort whose elements `choose` distinguishes."""
    instance = problem.interpreter.instance
    in_search = sorts_ordered_by_choose(instance.spec, instance.decl)
    in_liveness = sorts_ordered_by_choose(spec) if checked_liveness(spec, instance.decl) else {}
    for name, span in (in_liveness | in_search).items():
        if instance.valuations[0].domains.sizes[name] > 1:
            where = "" if name in in_search else " in the check of liveness"
            why = f"`choose` ({span.source.name}:{span.line}) depends on the order of its elements"
            remedy = "if any candidate will do, write `pick x in … where …` in the step instead"
            fact = f"symmetry reduction is not used for `{name}`{where}: {why}"
            yield note_text(Note(fact, remedy))


# --- liveness ---------------------------------------------------------------------------------------

_INTERPRETER_SLOWDOWN = 20  # the interpreter gets this fraction of the states of a search beyond the instance


def _unfinished_tests(
    spec: ir.Spec, decl: ir.InstanceDecl, engine: Engine, options: Options, progress: OnProgress
) -> UnfinishedTests | None:
    if engine.first_runs is None or not checked_liveness(spec, decl):
        return None
    from quorate.search.liveness.unfinished import UnfinishedTests

    return UnfinishedTests(spec, decl, engine.first_runs, options, progress)


def _liveness_results(
    spec: ir.Spec, decl: ir.InstanceDecl, engine: Engine, answer: Answer, options: Options, progress: OnProgress
) -> LivenessResults:
    """Return the results for liveness properties. They can only be decided if the search covered all states."""
    wanted = checked_liveness(spec, decl)
    if not wanted:
        return LivenessResults(())
    if (runs := engine.fair_runs) is None or Preserves.FAIRNESS not in answer.preserves:
        why = f"the engine `{answer.engine}` does not check liveness"
    elif answer.end is not End.COMPLETE or any(finding.subject == ERROR for finding in answer.found):
        why = "the search did not cover all states"
    elif answer.view is not None and answer.view.unsoundness_reason is not None:
        why = note_text(Note("the view may hide runs", "check it in an instance without `view`"))
    else:
        from quorate.search.liveness.check import check_liveness  # fifty modules, which safety does not need

        def runs_of(steps: FairSteps, max_states: int | None) -> FairRuns:
            if max_states is None:
                return runs(steps, options, stage_progress(progress, "fair runs"), answer)
            interpreted = min(options.interpreted_fair_states, max_states // _INTERPRETER_SLOWDOWN)
            fewer = replace(
                options, states=min(options.states or max_states, max_states), interpreted_fair_states=interpreted
            )
            stage = f"fair runs beyond the bounds (at most {fewer.states:,} states)"
            return runs(steps, fewer, stage_progress(progress, stage, is_brief=True), answer)

        try:
            return check_liveness(spec, decl, runs_of, options, answer.bounds.keys(), progress)
        except STOPS as stop:  # outside of its searches. The results for safety remain
            cut = cause_of(stop)
            return LivenessResults(tuple(undecided_result(p, cut_text(cut)) for p in wanted), cut=cut)
    return LivenessResults(tuple(undecided_result(p, prefix_fact("not checked: ", why)) for p in wanted))


# --- coverage ---------------------------------------------------------------------------------------


# --- verdicts ---------------------------------------------------------------------------------------


def to_verdict(
    problem: Problem,
    answer: Answer,
    covered: Extent,
    liveness: LivenessResults | None = None,
    *,
    keep_order: bool = False,
) -> Verdict:
    """Return the verdict that follows from an engine's answer.

    Raises NotARun if a reported run is not a run of the spec.

    Unless `keep_order` is set, related steps of a counterexample are moved together before it is replayed.
    """
    if not keep_order:
        answer = replace(answer, found=reorder_findings(problem, answer.found))
    liveness = liveness or LivenessResults(())
    instance = problem.interpreter.instance
    if any(finding.subject == ERROR for finding in answer.found) and covered.assurance is not Assurance.SAMPLED:
        # The states after an undefined step are not explored.
        covered = replace(covered, assurance=Assurance.INCONCLUSIVE, reason="an operation is undefined")
    unconfirmed = answer.unconfirmed if isinstance(answer, ReducedAnswer) else frozenset()
    if unconfirmed and (ERROR in unconfirmed or answer.end is End.FOUND):
        covered = replace(covered, assurance=Assurance.INCONCLUSIVE, reason=_unconfirmed_reason(problem, unconfirmed))
    results = (*_property_results(problem, answer, covered, unconfirmed), *liveness.properties)
    census = _search_statistics(problem, answer, covered.assurance is Assurance.EXHAUSTIVE)
    preserves = answer.preserves
    if answer.view is None and hidden_variables(instance.spec, instance.decl.view):
        preserves &= ~Preserves.COUNTS
    elif answer.view is not None and answer.view.unsoundness_reason is not None:
        preserves &= ~Preserves.SHORTEST_RUNS
    is_covered = covered.assurance in (Assurance.EXHAUSTIVE, Assurance.BOUNDED)
    verdict = Verdict(
        spec=instance.spec.name,
        instance=instance.decl.name,
        engine=answer.engine,
        assurance=covered.assurance,
        properties=results,
        sizes=instance.sizes,
        census=replace(census, vacuous=(*census.vacuous, *liveness.vacuous)),
        expectations=compare_expectations(
            instance.decl,
            results,
            answer.states,
            covered.assurance is Assurance.EXHAUSTIVE,
            preserves,
            up_to_symmetry=answer.up_to_symmetry,
            shortest_stops=not any(map(is_fair_set, instance.spec.networks)),
        ),
        reason=covered.reason,
        depth_bound=covered.depth,
        seconds=answer.seconds + liveness.seconds,
        seed=covered.seed,
        cut=covered.cut or liveness.cut,
        checks_assertions=has_assertions(instance.spec),
        error_free=covered.assurance if is_covered and liveness.is_fully_evaluated else None,
        error_free_but_liveness=covered.assurance is Assurance.EXHAUSTIVE and not liveness.is_fully_evaluated,
    )
    undecided = [result for result in liveness.properties if result.status is Status.UNKNOWN]
    if undecided and verdict.assurance is Assurance.EXHAUSTIVE:
        reason = "; ".join(dict.fromkeys(f"{p.name} is not decided: {notes_in(p.message)[0].fact}" for p in undecided))
        verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason)
    if unconfirmed and verdict.assurance is Assurance.EXHAUSTIVE:
        verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=_unconfirmed_reason(problem, unconfirmed))
    if verdict.failures or (verdict.violations and answer.end is End.FOUND and not unconfirmed):
        verdict = replace(verdict, assurance=Assurance.VIOLATED, reason="")
    return with_view_assumption(verdict, answer)


_UNCONFIRMED = "not decided: the run that was found does not fit the declared network and limits"


def _unconfirmed_reason(problem: Problem, subjects: frozenset[int]) -> str:
    """Return why these subjects are undecided: their runs do not fit the declared network and limits."""
    names = ("an undefined operation" if s == ERROR else problem.goals[s].name for s in sorted(subjects))
    return f"the run for {', '.join(names)} does not fit the declared network and limits (try `--engine plain`)"


def _action_counts(spec: ir.Spec, answer: Answer) -> tuple[ActionCount, ...]:
    """Return the counts of the actions. Those of a process are added up under the names of its lines."""
    counts: dict[str | int, ActionCount] = {}
    for number, (action, taken, new) in enumerate(zip(spec.actions, answer.taken, answer.discovered, strict=True)):
        name = counted_name(spec, action)
        key = name if spec.processes else number
        old = counts.get(key, ActionCount(name, 0, 0, span_place(action.span)))
        counts[key] = replace(old, taken=old.taken + taken, discovered=old.discovered + new)
    # No line of the spec is dead if no request is ever late.
    return tuple(each for each in counts.values() if each.taken or each.name != LATE_REQUESTS)


def _search_statistics(problem: Problem, answer: Answer, exhaustive: bool) -> Census:
    subjects = {finding.subject for finding in answer.found}
    bounds = Counter(answer.bounds)
    bounds.update(constraints_that_exclude_starts(problem) if answer.end is End.COMPLETE else ())
    return Census(
        states=answer.states,
        transitions=answer.transitions,
        depth=answer.depth,
        frontier=answer.frontier,
        actions=_action_counts(problem.interpreter.spec, answer),
        bounds=tuple(sorted((str(bound), states) for bound, states in bounds.items())),
        vacuous=tuple(
            Clause(span_text(goal.span), (), span_place(goal.span))
            for i, goal in enumerate(problem.goals)
            if goal.kind == "probe" and i not in subjects and exhaustive
        ),
        symmetry=answer.symmetry,
        reduced=isinstance(answer, ReducedAnswer),
    )


def _property_results(
    problem: Problem, answer: Answer, covered: Extent, unconfirmed: frozenset[int]
) -> tuple[PropertyResult, ...]:
    by_subject = {finding.subject: finding for finding in answer.found}
    results = [
        PropertyResult(goal.name, goal.kind, Status.UNKNOWN, span_place(goal.span), message=_UNCONFIRMED)
        if i in unconfirmed
        else _goal_result(problem, goal, by_subject.get(i), covered)
        for i, goal in enumerate(problem.goals)
        if goal.kind != "probe"
    ]
    if problem.deadlock:
        results.append(_deadlock_result(problem, by_subject.get(DEADLOCK), covered))
    if (error := by_subject.get(ERROR)) is not None:
        results.append(error_result(problem, error.run))
    return tuple(results)


def _goal_result(problem: Problem, goal: Goal, finding: SearchFinding | None, covered: Extent) -> PropertyResult:
    """Return the result for a goal, after replaying the run of its finding. Raises NotARun."""
    result = PropertyResult(goal.name, goal.kind, Status.UNKNOWN, span_place(goal.span))
    if finding is None:
        return _result_without_finding(result, covered)
    interpreter, run = problem.interpreter, finding.run
    trace = trace_from_states(interpreter, run, goal.clauses, may_leave=goal.is_violation)
    last = run[-1]
    old = run[-2] if goal.kind == "step" else None
    if not problem.run_shows(finding.subject, run):
        raise NotARun(f"the run reported for `{goal.name}` does not show it")
    if goal.is_violation:
        clauses = explain_false(interpreter, goal.clauses, last, old)
        return add_key_steps(replace(result, status=Status.VIOLATED, trace=trace, clauses=clauses), interpreter, run)
    clauses = explain_true(interpreter, goal.clauses, last)
    return add_key_steps(replace(result, status=Status.REACHED, trace=trace, clauses=clauses), interpreter, run)


def _result_without_finding(result: PropertyResult, covered: Extent) -> PropertyResult:
    """Return the result for a property without a known violation, or for a `reachable` without a known witness."""
    if result.kind == "reachable":
        if covered.assurance is Assurance.EXHAUSTIVE:
            return replace(result, status=Status.UNREACHED)
        return replace(result, message="not reached so far")
    if covered.assurance is Assurance.BOUNDED and result.kind == "deadlock":
        return replace(result, status=Status.HOLDS, message=f"checked in states below depth {covered.depth}")
    if covered.assurance in (Assurance.EXHAUSTIVE, Assurance.BOUNDED):
        return replace(result, status=Status.HOLDS)
    return replace(result, message=covered.open_message)


def _deadlock_result(problem: Problem, finding: SearchFinding | None, covered: Extent) -> PropertyResult:
    result = PropertyResult("Deadlock", "deadlock", Status.UNKNOWN)
    if finding is None:
        return _result_without_finding(result, covered)
    interpreter, last = problem.interpreter, finding.run[-1]
    if not problem.run_shows(DEADLOCK, finding.run):
        raise NotARun("the state reported as a deadlock is not one")
    trace = trace_from_states(interpreter, finding.run)
    stuck = replace(result, status=Status.VIOLATED, trace=trace, message=deadlock_note(interpreter, last))
    return add_key_steps(stuck, interpreter, finding.run)


def error_result(problem: Problem, run: tuple[State, ...]) -> PropertyResult:
    """Return the result for a run that ends with an undefined operation or a value outside its range."""
    interpreter = problem.interpreter
    error = problem.error_after(run)
    if error is None:
        raise NotARun("the reported run does not end in an undefined operation")
    return result_of_error(interpreter, run, error)
