"""The input of a search: an instance, and the goals to look for. Its result is an `Answer`."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Literal

from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.witness import error_in_step
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.passes.branches import SpecWithBranchFlags
from quorate.language.passes.views import AppliedView
from quorate.search.agenda import checked_claims
from quorate.search.answer import DEADLOCK, ERROR, Answer
from quorate.search.capabilities import Preserves
from quorate.search.options import Options
from quorate.search.reporting.vacuity import probes
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen
from quorate.verdict.agenda import NO_DEADLOCK


@frozen
class Goal:
    """Something to find: a violation of an invariant, lemma or step property, a witness of a `reachable`, a state in
    which the premise of an implication is true (`probe`), one that a steered search must pass (`waypoint`), or one
    for which a scenario is generated (`coverage`).

    In a violation some of the `clauses` are false; in the others all are true.
    """

    name: str
    kind: Literal["invariant", "lemma", "step", "reachable", "probe", "waypoint", "coverage"]
    clauses: tuple[ir.Expr, ...]
    span: Span

    @property
    def is_violation(self) -> bool:
        """Whether the goal is a violation of a property."""
        return self.kind in ("invariant", "lemma", "step")

    def is_partial(self, analysis: Analysis) -> bool:
        """Return whether the goal is a property that may be undefined.

        Each search goes on evaluating such a goal after it is found.
        """
        return (self.is_violation or self.kind == "reachable") and not all(map(analysis.is_total, self.clauses))


@frozen
class Problem:
    """The input of one search. A *subject* is something to find: an index into `goals`, `DEADLOCK` or `ERROR`."""

    interpreter: Interpreter
    goals: tuple[Goal, ...] = ()
    deadlock: bool = False
    """Whether the search looks for deadlocks."""
    stop_on: frozenset[int] = frozenset()
    """The search ends when it finds any of these subjects."""
    enough: frozenset[int] = frozenset()
    """The search also ends when it has found all of these subjects, unless there are none."""
    exact: bool = False
    """Whether states must be counted without symmetry reduction."""
    whole: bool = False
    """Whether liveness is checked after the search."""
    starts: tuple[State, ...] = ()
    """If there are any, they replace the initial states."""
    target: int | None = None
    """The only waypoint that is looked for. It is in `stop_on`, and the answer can have several runs to it."""
    orbits: bool = False
    """Whether states must be counted with symmetry reduction."""
    view: AppliedView | None = None
    """Only the first state that is found with each view is counted, checked and expanded."""
    marked: SpecWithBranchFlags | None = None
    """With it, a plain search in memory also reports the branches that it takes, and the spread of its states."""
    if_large: Callable[[Problem, Callable[[Problem], Answer]], Answer] | None = None
    """Takes over if brief searches have not ended. It gets the problem without this field, and the long search."""

    @property
    def evaluated_goals(self) -> tuple[Goal, ...]:
        """The goals, and the values of the view as further ones, for analyses of all that a search evaluates."""
        values = self.view.values if self.view else ()
        return (*self.goals, *(Goal("view", "probe", (value,), value.span) for value in values))

    def view_of(self, state: State) -> tuple[Value, ...] | None:
        """Return the visible variables, the values of the view, and the valuation. None if a value is undefined."""
        if self.view is None:
            return state
        try:
            values = [self.interpreter.evaluate(value, state) for value in self.view.values]
        except EvaluationError:
            return None
        return (*(state[i] for i in self.view.visible), *values, state[-1])

    @property
    def subjects(self) -> tuple[int, ...]:
        """All subjects, in the order in which compiled code numbers its findings."""
        return DEADLOCK, ERROR, *range(len(self.goals))

    def initial(self) -> Iterator[State]:
        """Yield the states in which the search begins."""
        return iter(self.starts) if self.starts else self.interpreter.initial()

    def ignores(self, subject: int) -> bool:
        """Return whether the subject is the waypoint of another search along the same route.

        All these searches have the same goals, so that they are compiled only once.
        """
        return subject >= 0 and subject != self.target and self.goals[subject].kind == "waypoint"

    def findings(self, run: Sequence[State], goals: Iterable[int]) -> Iterator[int]:
        """Yield each of these goals that the last state or step of a run shows, and `ERROR` for an undefined one."""
        for subject in goals:
            goal = self.goals[subject]
            if goal.kind == "step" and len(run) == 1:
                continue
            try:
                holds = self.interpreter.holds(goal.clauses, run[-1], run[-2] if goal.kind == "step" else None)
            except EvaluationError:
                yield ERROR
            else:
                if holds is not goal.is_violation:
                    yield subject

    def cut_findings(self, before: State, after: State) -> Iterator[int]:
        """Yield the `findings` of a step that a constraint may cut: violations and errors, but no `reachable`."""
        return self.findings((before, after), (i for i, goal in enumerate(self.goals) if goal.is_violation))

    def run_shows(self, subject: int, run: Sequence[State]) -> bool:
        """Return whether the end of a run shows a subject. An undefined goal is not shown."""
        if subject == ERROR:
            return self.error_after(run) is not None
        if subject != DEADLOCK:
            return subject in self.findings(run, (subject,))
        try:
            return self.interpreter.is_stuck(run[-1]) and not self.interpreter.may_stop(run[-1])
        except EvaluationError:
            return False

    def error_after(self, run: Sequence[State]) -> EvaluationError | None:
        """Return the undefined operation at the end of a run, in a formula or a step that a search evaluates there.

        Outside of a constraint, a search looks only for violations. It needs `terminal` only to decide a deadlock.
        """
        interpreter = self.interpreter
        last = run[-1]
        old = run[-2] if len(run) > 1 else None
        kinds = ("invariant", "lemma", *(() if old is None else ("step",)))
        is_explored = not interpreter.is_cut_off(run)
        try:
            for goal in self.goals:
                if goal.kind in kinds or (goal.kind == "reachable" and is_explored):
                    interpreter.holds(goal.clauses, last, old)
            if is_explored and self.deadlock and interpreter.is_stuck(last):
                interpreter.may_stop(last)
            for value in self.view.values if self.view and is_explored else ():
                interpreter.evaluate(value, last)
        except EvaluationError as error:
            return error
        return error_in_step(interpreter, last) if is_explored else None

    def step_shows(self, subject: int, before: State, after: State) -> bool:
        """Return whether a step that a constraint may cut shows a subject.

        Unlike `run_shows`, it looks at no `reachable`, and at no next step.
        """
        if subject == ERROR:
            return ERROR in self.cut_findings(before, after)
        return self.goals[subject].is_violation and self.run_shows(subject, (before, after))

    @property
    def must_preserve(self) -> Preserves:
        """What an engine must preserve to decide all properties and expectations."""
        expected = self.interpreter.instance.decl.expected
        needed = {
            Preserves.COUNTS: self.exact or self.orbits,
            Preserves.SHORTEST_RUNS: any(isinstance(e, ir.ExpectViolated) and e.steps is not None for e in expected),
            Preserves.DEADLOCKS: self.deadlock,
            Preserves.FAIRNESS: self.whole,
        }
        return Preserves(sum(aspect.value for aspect in needed if needed[aspect]))

    def last_level(self, runs: Mapping[int, Sequence[object]]) -> int | None:
        """Return the level at which a search with these findings ends, or None if it continues.

        `runs` has the run to each subject that is found.
        """
        levels = [len(runs[subject]) - 1 for subject in self.stop_on & runs.keys()]
        if self.enough and self.enough <= runs.keys():
            levels.append(max(len(runs[subject]) - 1 for subject in self.enough))
        return min(levels, default=None)


def problem(interpreter: Interpreter, options: Options, *, whole: bool = False) -> Problem:
    """Return the search problem for an instance and options.

    With `whole`, the search covers all states unless it finds an unexpected violation. Raises SpecError (Q0512) if
    there is no initial state.
    """
    spec, decl = interpreter.spec, interpreter.instance.decl
    first_state(interpreter)
    goals = [
        Goal(p.name, p.kind, p.clauses, p.span)
        for p in spec.properties
        if p.kind in ("invariant", "lemma", "step", "reachable")
    ]
    goals += [Goal(probe.property, "probe", (probe.condition,), probe.span) for probe in probes(spec)]
    deadlock = NO_DEADLOCK in checked_claims(spec, decl, deadlock=options.deadlock)
    counted = [expected.up_to_symmetry for expected in decl.expected if isinstance(expected, ir.ExpectStates)]
    exact, orbits = False in counted, True in counted
    exhaustive = Problem(interpreter, tuple(goals), deadlock=deadlock, exact=exact, whole=whole, orbits=orbits)
    if not options.stop_at_first:
        return exhaustive
    violations = {goal.name: i for i, goal in enumerate(goals) if goal.is_violation}
    if deadlock:
        violations["Deadlock"] = DEADLOCK
    expected = options.known | decl.expected_violations
    unexpected = frozenset(subject for name, subject in violations.items() if name not in expected)
    # If every violation is expected, the search ends when all violations and all witnesses are found.
    # Freedom from errors is then still open, and gets a follow-up search.
    witnesses = (i for i, goal in enumerate(goals) if goal.kind == "reachable")
    continues = unexpected or counted or whole or not violations
    enough = frozenset() if continues else frozenset((*violations.values(), *witnesses))
    return replace(exhaustive, stop_on=unexpected | {ERROR}, enough=enough)


def first_state(interpreter: Interpreter) -> State:
    """Return the first initial state. Raises SpecError (Q0512) if there is none."""
    for state in interpreter.initial():
        return state
    spec, name = interpreter.spec, interpreter.instance.decl.name
    domains = interpreter.instance.valuations[0].domains
    empty = next((v for v in spec.variables if v.initial is None and not domains.size(v.type)), None)
    if empty is None:
        constrained = " and the constraints" if interpreter.instance.decl.constraints else ""
        message = f"`{spec.name}` has no initial state in `{name}`: no state satisfies `initially`{constrained}"
        hint = "a variable that these formulas choose must be declared with `= any`, and its type must have the value"
        raise SpecError([Diagnostic("Q0512", message, spec.initially[0].span, hint)])
    message = f"`{spec.name}` has no initial state in `{name}`: `{empty.name}` has no possible initial value"
    raise SpecError([Diagnostic("Q0512", message, empty.span, "change the type or the sizes that it depends on")])
