"""The searches along a route.

There is one search for each waypoint, which begins in the states in which the one before has ended, and a last one
for violations. Their runs are joined, so each run of the result begins in an initial state.

All waypoints are goals of one program, so it is compiled once. A search continues from all nearest states of a
waypoint, up to `MAX_WITNESSES`, so the result does not depend on an engine's choice between them.
"""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.extent import Extent, search_extent
from quorate.search.options import Options
from quorate.search.problem import Goal, Problem
from quorate.search.progress import OnProgress, Progress
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import Stopwatch
from quorate.support.plurals import count
from quorate.verdict import Assurance

type Solve = Callable[[Problem, Options, OnProgress], Answer]
type _Run = tuple[State, ...]

MAX_DEAD_ENDS = 16
"""The most attempts that may end with all states after a waypoint explored."""


@dataclass
class SteeredSearch:
    """The state of a steered search. `runs` lead to the states in which the next search begins, from an initial state.

    `findings` has a whole run for each subject. The run of a later search replaces an earlier one, since it passes more
    waypoints. `early_subjects` has those whose run ends before the last waypoint. `passed` has the steps to each
    waypoint.
    """

    problem: Problem
    waypoints: tuple[Goal, ...]
    options: Options
    progress: OnProgress
    notes: list[str]
    clock: Stopwatch = field(default_factory=Stopwatch)
    runs: dict[State, _Run] = field(default_factory=dict)
    findings: dict[int, _Run] = field(default_factory=dict)
    early_subjects: set[int] = field(default_factory=set)
    answers: list[Answer] = field(default_factory=list)
    passed: list[int] = field(default_factory=list)
    depth: int = 0

    def begin_with(self, run: _Run) -> None:
        """Start at the end of a run, and check the properties on it."""
        self.runs, self.depth = {run[-1]: run}, len(run) - 1
        self.findings = _shortest_prefixes(self.problem, run, range(len(self.problem.goals)))

    def run_attempts(self, attempts: Iterable[Solve]) -> Extent:
        """Follow the route. If an attempt gets stuck without a violation, the next one starts from the beginning.

        A random search needs this, since it may reach a waypoint in a state that leads nowhere.
        """
        if self.problem.last_level(self.findings) is not None:
            if self.runs:
                self.notes.append("the saved run itself shows the violation; `--continue` searches beyond it")
            return Extent(Assurance.INCONCLUSIVE, "the search ended with a violation")
        start, furthest, dead_ends = self.runs, self.passed, 0
        for solve in attempts:
            self.runs, self.passed = start, []
            end = self._run_attempt(solve).end
            if self.problem.last_level(self.findings) is not None:
                break
            furthest = self.passed = max(self.passed, furthest, key=len)
            dead_ends += end is End.COMPLETE
            if end is not End.STATES and not (end is End.COMPLETE and self.passed and dead_ends < MAX_DEAD_ENDS):
                break
        return self._final_extent(self.answers[-1])

    def _run_attempt(self, solve: Solve) -> Answer:
        """Search for each waypoint and then for violations, until a search fails. Returns the last answer."""
        problem = replace(self.problem, goals=(*self.problem.goals, *self.waypoints))
        for target, waypoint in enumerate(self.waypoints, start=len(self.problem.goals)):
            leg = replace(problem, target=target, stop_on=problem.stop_on & {ERROR} | {target}, enough=frozenset())
            answer = self._run_search(solve, leg, f"to {waypoint.name} of {len(self.waypoints)}")
            arrived = [self._run_from_start(finding.run) for finding in answer.found if finding.subject == target]
            if arrived:
                self.runs = {run[-1]: run for run in arrived}
                self.passed.append(len(arrived[0]) - 1)
            if not arrived or answer.end is End.INTERRUPTED or ERROR in problem.stop_on & self.findings.keys():
                return answer
        witnessed = {i for i in self.findings if i >= 0 and not problem.goals[i].is_violation}
        return self._run_search(
            solve, replace(problem, enough=problem.enough - witnessed), f"after {self._position_text()}"
        )

    def _run_search(self, solve: Solve, problem: Problem, stage: str) -> Answer:
        """Run one search from the current states, record its findings, and return its answer."""
        spent, before = self.clock.seconds, len(next(iter(self.runs.values()), [None])) - 1
        if names := self._early_violations():
            stage += f" (violated on the way: {names})"
        states, steps = sum(a.states for a in self.answers), sum(a.transitions for a in self.answers)

        def report(now: Progress) -> None:
            if self.progress is not None:
                sums = replace(now, states=states + now.states, transitions=steps + now.transitions)
                self.progress(replace(sums, depth=before + now.depth, seconds=spent + now.seconds, stage=stage))

        answer = solve(replace(problem, starts=tuple(self.runs)), self.options, report)
        self.answers.append(answer)
        self.depth = max(self.depth, before + answer.depth)
        for finding in answer.found:
            if finding.subject == ERROR and problem.target is not None:
                _check_defined(problem.interpreter, problem.goals[problem.target], finding.run)
            if finding.subject != problem.target:
                self._record_finding(
                    finding.subject, self._run_from_start(finding.run), early=problem.target is not None
                )
        return answer

    def _run_from_start(self, run: _Run) -> _Run:
        """Return a run of the current search, preceded by the run that leads to its first state."""
        return (*self.runs[run[0]][:-1], *run) if self.runs else run

    def _record_finding(self, subject: int, run: _Run, *, early: bool) -> None:
        """Keep a run for a subject. If it has been violated before, the run is cut after its first violation."""
        again = subject >= 0 and subject in self.findings and self.problem.goals[subject].is_violation
        self.findings[subject] = _shortest_prefixes(self.problem, run, [subject]).get(subject, run) if again else run
        self.early_subjects.discard(subject)
        if early or (self.passed and len(self.findings[subject]) <= self.passed[-1]):
            self.early_subjects.add(subject)

    def _early_violations(self) -> str:
        """Return the names of the properties that are violated before the last waypoint, as one text."""
        names = {i: goal.name for i, goal in enumerate(self.problem.goals) if goal.is_violation}
        return ", ".join(name for i, name in {**names, DEADLOCK: "Deadlock"}.items() if i in self.early_subjects)

    def _position_text(self) -> str:
        return f"waypoint {len(self.passed)}" if self.passed else "the saved run" if self.runs else "the start"

    def _final_extent(self, answer: Answer) -> Extent:
        """Return the extent of the whole steered search. Its reason names the first waypoint that is not reached."""
        missed = next(iter(self.waypoints[len(self.passed) :]), None)
        reach = search_extent(answer, self.options)
        place = self._position_text()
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

    def combined_answer(self) -> Answer:
        """Return the answers of all searches as one. A state counts once for each search that has seen it."""
        answers = self.answers
        zeros = (0,) * len(self.problem.interpreter.spec.actions)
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
            taken=tuple(map(sum, zip(zeros, *(a.taken for a in answers), strict=True))),
            discovered=tuple(map(sum, zip(zeros, *(a.discovered for a in answers), strict=True))),
            bounds=sum((Counter(a.bounds) for a in answers), Counter()),
            found=tuple(SearchFinding(subject, run) for subject, run in self.findings.items()),
            seconds=self.clock.seconds,
            engine=last.engine if last else "interpreter",
            notes=tuple(dict.fromkeys((*self.notes, *route, *(note for a in answers for note in a.notes)))),
            symmetry=last.symmetry if last else (),
            preserves=Preserves.DEADLOCKS,
        )


def _shortest_prefixes(problem: Problem, run: _Run, subjects: Iterable[int]) -> dict[int, _Run]:
    """Return, for each of these subjects, the shortest prefix of a run that shows it.

    An undefined goal gives `ERROR`.
    """
    prefixes: dict[int, _Run] = {}
    wanted = tuple(subjects)
    for end in range(1, len(run) + 1):
        for subject in problem.findings(run[:end], [candidate for candidate in wanted if candidate not in prefixes]):
            prefixes.setdefault(subject, run[:end])
    return prefixes


def _check_defined(interpreter: Interpreter, waypoint: Goal, run: _Run) -> None:
    """Raise SpecError if a waypoint is undefined at the end of a run. That is a mistake in it, not in the spec."""
    try:
        if not interpreter.is_cut_off(run):
            interpreter.holds(waypoint.clauses, run[-1])
    except EvaluationError as error:
        message = f"{waypoint.name} is undefined in a state on the way: {error.message}"
        hint = "begin the waypoint with a condition that excludes this case, such as `x != none and`"
        raise SpecError([Diagnostic("Q0743", message, error.span, hint)]) from None
