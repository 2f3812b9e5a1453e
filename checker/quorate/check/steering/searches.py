"""The searches along a route.

There is one search for each waypoint, which begins in the states in which the one before has ended, and a last one
for violations. Their runs are joined, so each run of the result begins in an initial state.

All waypoints are goals of one program, so it is compiled once. A search continues from all nearest states of a
waypoint, up to `MOST_WITNESSES`, so the result does not depend on an engine's choice between them.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from typing import TypeAlias

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, Found
from quorate.search.capabilities import Preserves
from quorate.search.check import Extent, extent
from quorate.search.problem import Goal, Options, Problem
from quorate.search.progress import OnProgress, Progress
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import Stopwatch
from quorate.support.plurals import count
from quorate.verdict import Assurance

Solve: TypeAlias = Callable[[Problem, Options, OnProgress], Answer]
_Run: TypeAlias = tuple[State, ...]

DEAD_ENDS = 16
"""The most attempts that may end with all states after a waypoint explored."""


@dataclass
class SteeredSearch:
    """The state of a steered search. `runs` lead to the states in which the next search begins, from an initial state.

    `found` has a whole run for each subject. The run of a later search replaces an earlier one, since it passes more
    waypoints. `early` has those whose run ends before the last waypoint. `passed` has the steps to each waypoint.
    """

    question: Problem
    waypoints: tuple[Goal, ...]
    options: Options
    progress: OnProgress
    notes: list[str]
    clock: Stopwatch = field(default_factory=Stopwatch)
    runs: dict[State, _Run] = field(default_factory=dict)
    found: dict[int, _Run] = field(default_factory=dict)
    early: set[int] = field(default_factory=set)
    answers: list[Answer] = field(default_factory=list)
    passed: list[int] = field(default_factory=list)
    depth: int = 0

    def begin_with(self, run: _Run) -> None:
        """Start at the end of a run, and check the properties on it."""
        self.runs, self.depth = {run[-1]: run}, len(run) - 1
        self.found = _findings(self.question, run, range(len(self.question.goals)))

    def travel(self, attempts: Iterable[Solve]) -> Extent:
        """Follow the route. If an attempt gets stuck without a violation, the next one starts from the beginning.

        A random search needs this, since it may reach a waypoint in a state that leads nowhere.
        """
        if self.question.last_level(self.found) is not None:
            self.notes += ["the saved run itself shows the violation; `--continue` searches beyond it"] * bool(
                self.runs
            )
            return Extent(Assurance.INCONCLUSIVE, "the search ended with a violation")
        start, furthest, dead_ends = self.runs, self.passed, 0
        for solve in attempts:
            self.runs, self.passed = start, []
            end = self._attempt(solve).end
            if self.question.last_level(self.found) is not None:
                break
            furthest = self.passed = max(self.passed, furthest, key=len)
            dead_ends += end is End.COMPLETE
            if end is not End.STATES and not (end is End.COMPLETE and self.passed and dead_ends < DEAD_ENDS):
                break
        return self._coverage(self.answers[-1])

    def _attempt(self, solve: Solve) -> Answer:
        """Search for each waypoint and then for violations, until a search fails. Returns the last answer."""
        question = replace(self.question, goals=(*self.question.goals, *self.waypoints))
        for target, waypoint in enumerate(self.waypoints, start=len(self.question.goals)):
            leg = replace(question, target=target, stop_on=question.stop_on & {ERROR} | {target}, enough=frozenset())
            answer = self._search(solve, leg, f"to {waypoint.name} of {len(self.waypoints)}")
            arrived = [self._whole(each.run) for each in answer.found if each.subject == target]
            if arrived:
                self.runs = {run[-1]: run for run in arrived}
                self.passed.append(len(arrived[0]) - 1)
            if not arrived or answer.end is End.INTERRUPTED or ERROR in question.stop_on & self.found.keys():
                return answer
        witnessed = {i for i in self.found if i >= 0 and not question.goals[i].is_violation}
        return self._search(solve, replace(question, enough=question.enough - witnessed), f"after {self._place()}")

    def _search(self, solve: Solve, question: Problem, stage: str) -> Answer:
        """The answer of one search from the current states. Its findings are recorded."""
        spent, before = self.clock.seconds, len(next(iter(self.runs.values()), [None])) - 1
        if names := self._early_violations():
            stage += f" (violated on the way: {names})"
        states, steps = sum(a.states for a in self.answers), sum(a.transitions for a in self.answers)

        def report(now: Progress) -> None:
            if self.progress is not None:
                sums = replace(now, states=states + now.states, transitions=steps + now.transitions)
                self.progress(replace(sums, depth=before + now.depth, seconds=spent + now.seconds, stage=stage))

        answer = solve(replace(question, starts=tuple(self.runs)), self.options, report)
        self.answers.append(answer)
        self.depth = max(self.depth, before + answer.depth)
        for each in answer.found:
            if each.subject == ERROR and question.target is not None:
                _check_defined(question.interpreter, question.goals[question.target], each.run)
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

    def _coverage(self, answer: Answer) -> Extent:
        """The coverage after the last search, with the first waypoint that is not reached."""
        missed = next(iter(self.waypoints[len(self.passed) :]), None)
        reach, place = extent(answer, self.options), self._place()
        within = f"within {count(reach.depth or 0, 'step')} " if answer.end is End.DEPTH else ""
        covered = answer.end in (End.COMPLETE, End.DEPTH)
        if missed is None:
            scope = f"the search is steered, and covers only states {within}after {place}"
            reason = scope if covered or answer.end is End.FOUND else f"{reach.reason}, in a steered search"
        else:
            why = f"{within or 'in any state '}after {place}" if covered else f"so far: {reach.reason}"
            reason = f"{missed.name}, `{missed.span.text}`, is not reached {why}"
            self.notes += [reason] * bool(self._early_violations())  # the violation replaces the reason
        if self.passed and answer.end is End.COMPLETE:
            self.notes.append(
                "the search continues only from some states of a waypoint; a more specific one selects others"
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
            seconds=self.clock.seconds,
            engine=last.engine if last else "interpreter",
            notes=tuple(dict.fromkeys((*self.notes, *route, *(note for a in answers for note in a.notes)))),
            symmetry=last.symmetry if last else (),
            preserves=Preserves.DEADLOCKS,
        )


def _findings(question: Problem, run: _Run, subjects: Iterable[int]) -> dict[int, _Run]:
    """For each of these goals that a run shows, and for an undefined one, the shortest prefix that shows it."""
    found: dict[int, _Run] = {}
    wanted = tuple(subjects)
    for end in range(1, len(run) + 1):
        for subject in question.findings(run[:end], [each for each in wanted if each not in found]):
            found.setdefault(subject, run[:end])
    return found


def _check_defined(interpreter: Interpreter, waypoint: Goal, run: _Run) -> None:
    """Raises SpecError if a waypoint is undefined at the end of a run, which is not an error of the spec."""
    try:
        if not interpreter.is_cut_off(run):
            interpreter.holds(waypoint.clauses, run[-1])
    except EvaluationError as error:
        message = f"{waypoint.name} is undefined in a state on the way: {error.message}"
        hint = "begin the waypoint with a condition that excludes this case, such as `x != none and`"
        raise SpecError([Diagnostic("Q0743", message, error.span, hint)]) from None
