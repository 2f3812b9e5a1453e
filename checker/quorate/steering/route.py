"""Steering: a search from the end of a saved run through waypoints, with any engine.

There is one search for each waypoint, which begins in the states in which the one before has ended, and a last one
for violations. Their runs are joined, so each run of the result begins in an initial state.
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import TypeAlias

from quorate.explore.capabilities import Preserves
from quorate.explore.check import Extent, extent, to_verdict
from quorate.explore.liveness.check import LivenessResults, unknown
from quorate.explore.problem import Goal, Options, Problem, problem
from quorate.explore.reference import watch
from quorate.explore.search import DEADLOCK, FAULT, Answer, End, Found, OnProgress, Progress
from quorate.interpret.evaluation_errors import Fault, shallow
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.replay import trace_of_steps
from quorate.language import ir
from quorate.language.liveness import without_liveness
from quorate.language.specialise import for_instance
from quorate.report.text.style import count
from quorate.source import Diagnostic, Source, SpecError
from quorate.steering.saved_runs import Repeated, SavedRun, repeat
from quorate.steering.waypoints import goals_of, names_elements
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, PropertyResult, Step, Verdict

Solve: TypeAlias = Callable[[Problem, Options, OnProgress], Answer]
_Run: TypeAlias = tuple[State, ...]


@frozen
class Route:
    """A run to start with, and the waypoints to pass after it."""

    start: SavedRun | None = None
    waypoints: tuple[Source, ...] = ()


def follow(
    spec: ir.Spec, decl: ir.InstanceDecl, route: Route, solve: Solve, options: Options, progress: OnProgress = None
) -> Verdict:
    """The verdict of a steered search, which is violated or inconclusive. The limit of depth applies to each search.

    Raises SpecError if the run does not fit (Q0742), or if a waypoint has errors or is undefined in a state.
    """
    with shallow(spec):
        instantiate(spec, decl)  # waypoints need valid sizes
        waypoints = goals_of(spec, decl, route.waypoints)
        written = next((each for each in spec.instances if each.name == decl.name), decl)
        counts = [e.count for e in written.expected if isinstance(e, ir.ExpectStates)]
        said = [f"`expect states {states}` is not compared: the search is steered" for states in counts]
        decl = replace(decl, expected=tuple(e for e in decl.expected if not isinstance(e, ir.ExpectStates)))
        question = problem(interpreter_for(spec, decl, waypoints), options)
        question = replace(question, goals=tuple(goal for goal in question.goals if goal.kind != "probe"))
        if names_elements(waypoints):
            said += ["symmetry reduction is not used: a waypoint names an element"] * bool(options.symmetry)
            options = replace(options, symmetry=False)
        journey = _Journey(question, waypoints, solve, options, progress, said)
        if route.start is not None:
            journey.begin_with(route.start)
        reach = journey.travel()
        wanted = (p for p in spec.liveness if decl.only is None or p.name in decl.only)
        liveness = LivenessResults(tuple(unknown(p, "not checked: the search is steered") for p in wanted))
        answer = journey.answer()
        verdict = to_verdict(question, answer, reach, liveness)
    results = tuple(_beginning_with(journey.saved, result) for result in verdict.properties)
    return replace(verdict, properties=results, steered=True, notes=answer.notes)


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


@dataclass
class _Journey:
    """The state of a steered search. `runs` lead to the states in which the next search begins, from an initial state.

    `found` has a whole run for each subject. That of a later search replaces an earlier one, since it passes more
    waypoints. `early` has those whose run ends before the last waypoint. `passed` has the steps to each waypoint.
    """

    question: Problem
    waypoints: tuple[Goal, ...]
    solve: Solve
    options: Options
    progress: OnProgress
    notes: list[str]
    began: float = field(default_factory=time.monotonic)
    runs: dict[State, _Run] = field(default_factory=dict)
    found: dict[int, _Run] = field(default_factory=dict)
    early: set[int] = field(default_factory=set)
    answers: list[Answer] = field(default_factory=list)
    passed: list[int] = field(default_factory=list)
    depth: int = 0
    saved: tuple[Step, ...] = ()

    def begin_with(self, saved: SavedRun) -> None:
        """Repeat a saved run, and check the properties on it."""
        done, remarks = _repeated(self.question.interpreter, saved)
        run = (done.start, *(each.state for each in done.taken))
        self.saved = trace_of_steps(self.question.interpreter, done.start, done.taken).steps
        self.runs, self.depth = {run[-1]: run}, len(run) - 1
        self.notes += remarks
        self.found = _findings(self.question, run, range(len(self.question.goals)))

    def travel(self) -> Extent:
        """Search for each waypoint and then for violations, until a search fails."""
        if self.question.last_level(self.found) is not None:
            self.notes.append("the saved run itself shows the violation; `--continue` searches beyond it")
            return Extent(Assurance.INCONCLUSIVE, "the search ended with a violation")
        question = replace(self.question, goals=(*self.question.goals, *self.waypoints))
        for target, waypoint in enumerate(self.waypoints, start=len(self.question.goals)):
            stop_on = question.stop_on & {FAULT} | {target}
            stage = f"to {waypoint.name} of {len(self.waypoints)}"
            answer = self._search(replace(question, target=target, stop_on=stop_on, enough=frozenset()), stage)
            arrived = [self._whole(each.run) for each in answer.found if each.subject == target]
            if not arrived or answer.end is End.INTERRUPTED or FAULT in question.stop_on & self.found.keys():
                return self._stopped(answer, None if arrived else waypoint)
            self.runs = {run[-1]: run for run in arrived}
            self.passed.append(len(arrived[0]) - 1)
        witnessed = {i for i in self.found if i >= 0 and not question.goals[i].is_violation}
        answer = self._search(replace(question, enough=question.enough - witnessed), f"after {self._place()}")
        return self._stopped(answer, None)

    def _search(self, question: Problem, stage: str) -> Answer:
        """The answer of one search from the current states. Its findings are recorded."""
        spent, before = time.monotonic() - self.began, len(next(iter(self.runs.values()), [None])) - 1
        if names := self._early_violations():
            stage += f" (violated on the way: {names})"
        states, steps = sum(a.states for a in self.answers), sum(a.transitions for a in self.answers)

        def report(now: Progress) -> None:
            if self.progress is not None:
                sums = replace(now, states=states + now.states, transitions=steps + now.transitions)
                self.progress(replace(sums, depth=before + now.depth, seconds=spent + now.seconds, stage=stage))

        answer = self.solve(replace(question, starts=tuple(self.runs)), self.options.after(spent), report)
        self.answers.append(answer)
        self.depth = max(self.depth, before + answer.depth)
        for each in answer.found:
            if each.subject == FAULT and question.target is not None:
                _check_defined(question.interpreter, question.goals[question.target], each.run[-1])
            if each.subject != question.target:
                self._record(each.subject, self._whole(each.run), early=question.target is not None)
        return answer

    def _whole(self, run: _Run) -> _Run:
        return (*self.runs[run[0]][:-1], *run) if self.runs else run

    def _record(self, subject: int, run: _Run, *, early: bool) -> None:
        """Keep a run for a subject. If it has been violated before, the run is cut after its first violation."""
        again = subject >= 0 and subject in self.found and self.question.goals[subject].is_violation
        self.found[subject] = _findings(self.question, run, [subject]).get(subject, run) if again else run
        self.early.discard(subject)
        if early or (self.passed and len(self.found[subject]) <= self.passed[-1]):
            self.early.add(subject)

    def _early_violations(self) -> str:
        names = {i: goal.name for i, goal in enumerate(self.question.goals) if goal.is_violation}
        return ", ".join(name for i, name in {**names, DEADLOCK: "Deadlock"}.items() if i in self.early)

    def _place(self) -> str:
        return f"waypoint {len(self.passed)}" if self.passed else "the saved run" if self.runs else "the start"

    def _stopped(self, answer: Answer, missed: Goal | None) -> Extent:
        """The coverage after the last search, which has `missed` a waypoint or not."""
        reach, place = extent(answer, self.options), self._place()
        within = f"within {count(reach.depth or 0, 'step')} " if answer.end is End.DEPTH else ""
        covered = answer.end in (End.COMPLETE, End.DEPTH)
        if missed is None:
            scope = f"the search is steered, and covers only states {within}after {place}"
            reason = scope if covered else f"{reach.reason}, in a steered search"
        else:
            why = f"{within or 'in any state '}after {place}" if covered else f"so far: {reach.reason}"
            reason = f"{missed.name}, `{missed.span.text}`, is not reached {why}"
            self.notes += [reason] * bool(self._early_violations())  # the violation replaces the reason
        if self.passed and answer.end is End.COMPLETE:
            self.notes.append(
                "the search continues only from the nearest states of a waypoint; a more specific one selects others"
            )
        return Extent(Assurance.INCONCLUSIVE, reason, cut=reach.cut)

    def answer(self) -> Answer:
        """All searches as one. A state counts once for each search that has seen it."""
        answers, none = self.answers, (0,) * len(self.question.interpreter.spec.actions)
        last = answers[-1] if answers else None
        passed = ", ".join(f"{n} after {count(steps, 'step')}" for n, steps in enumerate(self.passed, start=1))
        route = [f"waypoints reached: {passed}"] if passed else []
        if names := self._early_violations():
            route.append(f"violated on the way, so the run does not pass all waypoints: {names}")
        return Answer(
            end=last.end if last else End.FOUND,
            states=sum(a.states for a in answers),
            transitions=sum(a.transitions for a in answers),
            depth=self.depth,
            frontier=last.frontier if last else 0,
            taken=tuple(map(sum, zip(none, *(a.taken for a in answers), strict=True))),
            discovered=tuple(map(sum, zip(none, *(a.discovered for a in answers), strict=True))),
            bounds=sum((Counter(a.bounds) for a in answers), Counter()),
            found=tuple(Found(subject, run) for subject, run in self.found.items()),
            seconds=time.monotonic() - self.began,
            engine=last.engine if last else "interpreter",
            notes=tuple(dict.fromkeys((*self.notes, *route, *(note for a in answers for note in a.notes)))),
            symmetry=last.symmetry if last else (),
            preserves=Preserves.DEADLOCKS,
        )


def _findings(question: Problem, run: _Run, subjects: Iterable[int]) -> dict[int, _Run]:
    """For each of these goals that a run shows, and for an undefined one, the shortest prefix that shows it."""
    found: dict[int, _Run] = {}
    watches = {i: watch(question.interpreter, question.goals[i]) for i in subjects}
    for n, state in enumerate(run):
        for i, each in watches.items():
            try:
                if i not in found and (
                    each.on_state(state) if each.on_state else n and each.on_step and each.on_step(run[n - 1], state)
                ):
                    found[i] = run[: n + 1]
            except Fault:
                found.setdefault(FAULT, run[: n + 1])
    return found


def _check_defined(interpreter: Interpreter, waypoint: Goal, state: State) -> None:
    """Raises SpecError if a waypoint is undefined in a state. That is not a finding about the spec."""
    try:
        interpreter.holds(waypoint.clauses, state)
    except Fault as fault:
        message = f"{waypoint.name} is undefined in a state on the way: {fault.message}"
        hint = "begin the waypoint with a condition that excludes this case, such as `x != none and`"
        raise SpecError([Diagnostic("Q0743", message, fault.span, hint)]) from None


def _repeated(interpreter: Interpreter, saved: SavedRun) -> tuple[Repeated, list[str]]:
    """The steps of a saved run, and notes about it. Raises SpecError (Q0742) if it is not a run of the instance."""
    saved = saved.for_spec(interpreter.spec)
    done, instance = repeat(interpreter, saved), interpreter.instance
    steps = len(done.taken)
    if done.differences[0]:
        why = f"no initial state has its value of `{done.differences[0][0]}`"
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
