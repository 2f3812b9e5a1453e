"""The effect of a view on an answer and its verdict.

If a view may hide behaviour, the interpreter also explores the first states without it. This can show that the view
hides something, but never that it does not. The work is counted, so the result is repeatable.
"""

from collections.abc import Hashable, Iterable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import islice

from quorate.interpret.interpreter import State
from quorate.interpret.metered import MeteredInterpreter
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, SearchFinding
from quorate.search.interpreted.sample import MIN_WORK_UNITS
from quorate.search.problem import Problem
from quorate.search.reporting.view_claims import MAX_STARTS, with_refuted_view
from quorate.source import SpecError
from quorate.support.breadth_first import BreadthFirst
from quorate.support.plurals import count
from quorate.support.work import Meter, TooCostly
from quorate.verdict import Status, Verdict

_STEP_WORK = 20  # the work to record a step


def with_hidden_findings(problem: Problem, answer: Answer) -> Answer:
    """Return the answer with notes about its view, and with the findings that the view is seen to hide."""
    if answer.view is None or answer.view.unsoundness_reason is None or answer.end not in (End.COMPLETE, End.DEPTH):
        return answer
    if ERROR in (found_subjects := {finding.subject for finding in answer.found}):
        return answer
    search, meter = _SearchWithoutView(found_subjects), Meter(MIN_WORK_UNITS)
    with suppress(TooCostly, SpecError, RecursionError):
        metered = replace(problem, interpreter=MeteredInterpreter(problem.interpreter, meter))
        search.explore(metered, meter, answer.depth if answer.end is End.DEPTH else None)
    findings, notes = [*answer.found], []
    for subject, run in search.missed.items():
        when = f"after {count(len(run) - 1, 'step')}"
        error = problem.error_after(run) if subject == ERROR else None
        findings.append(SearchFinding(subject, run))
        what = error.message if error else _finding_text(problem, subject)
        notes.append(f"the view hides behaviour: without it, {when}, {what}")
        if error is not None and error.kind == "range":
            notes.append("if the view hides a counter without a bound, give it a wide range, such as `0..1000000`")
    if search.differing_action is not None:
        action = problem.interpreter.spec.actions[search.differing_action].qualified
        notes.append(f"the view merges states that behave differently: `{action}` takes them to different views")
    assumption_note = f"the view is an assumption: {answer.view.unsoundness_reason}"
    return replace(
        answer, found=tuple(findings), notes=(*answer.notes, assumption_note, *notes), view_hides=bool(notes)
    )


def _finding_text(problem: Problem, subject: int) -> str:
    if subject == DEADLOCK:
        return "there is a deadlock"
    goal = problem.goals[subject]
    if goal.kind == "probe":
        return f"a premise in `{goal.name}` is true"
    return f"`{goal.name}` is {'violated' if goal.is_violation else 'reached'}"


@dataclass
class _SearchWithoutView:
    """A breadth-first search without the view. `missed` has a run to each subject that is not in `found_subjects`.

    `differing_action` is an action that leads from some state to a view to which the first state with its view has no
    step.
    """

    found_subjects: set[int]
    missed: dict[int, tuple[State, ...]] = field(default_factory=dict)
    differing_action: int | None = None

    def explore(self, problem: Problem, meter: Meter, depth: int | None) -> None:
        of_steps = [i for i, goal in enumerate(problem.goals) if goal.kind == "step"]
        of_states = [i for i, goal in enumerate(problem.goals) if goal.kind != "step"]
        states = BreadthFirst(islice(problem.initial(), MAX_STARTS))
        next_views: dict[Hashable, set[Hashable]] = {}
        for state, distance in states:
            run = states.path_to(state)
            self._record_missed(problem, problem.findings(run, of_states), run)
            if distance == depth:
                continue
            expansion = problem.interpreter.expand(state)
            meter.spend((1 + len(expansion.steps)) * (_STEP_WORK + len(state) + len(run) // 8))
            self._record_missed(
                problem, [ERROR] * expansion.has_error + [DEADLOCK] * (problem.deadlock and expansion.stuck), run
            )
            for after in expansion.beyond:
                self._record_missed(problem, problem.cut_findings(state, after), (*run, after))
            current_view = problem.view_of(state)
            views = {problem.view_of(after): action for action, after in expansion.steps}
            usual = next_views.setdefault(current_view, {current_view, *views})
            if self.differing_action is None:
                self.differing_action = next((action for view, action in views.items() if view not in usual), None)
            for _, after in expansion.steps:
                self._record_missed(problem, problem.findings(longer := (*run, after), of_steps), longer)
                states.add(after, state)

    def _record_missed(self, problem: Problem, subjects: Iterable[int], run: tuple[State, ...]) -> None:
        for subject in subjects:
            if subject not in self.found_subjects and subject not in self.missed and problem.run_shows(subject, run):
                self.missed[subject] = run


def with_view_assumption(verdict: Verdict, answer: Answer) -> Verdict:
    """Return the verdict with the view of its search.

    If the view is an assumption, each claim about all states names it.
    """
    if answer.view is None:
        return verdict
    verdict = replace(verdict, view=answer.view.text, assumes_view=answer.view.unsoundness_reason is not None)
    results = (
        replace(p, message=", ".join(filter(None, (p.message, verdict.assumption))))
        if p.status in (Status.HOLDS, Status.UNREACHED)
        else p
        for p in verdict.properties
    )
    verdict = replace(verdict, properties=tuple(results))
    return with_refuted_view(verdict) if answer.view_hides else verdict
