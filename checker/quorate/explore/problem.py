"""The search problem that all engines solve: an instance, the goals to look for, and the options.

The result of an engine is a `search.Answer`.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Literal

from quorate.explore.liveness.fair_steps import FairSteps
from quorate.explore.liveness.questions import FairRuns
from quorate.explore.liveness.reference import ReferenceRuns
from quorate.explore.liveness.state_space import SearchBudget
from quorate.explore.search import DEADLOCK, FAULT, Answer, Limits, Progress, Watch, search
from quorate.explore.vacuity import probes
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen


@frozen
class Goal:
    """Something to find: a violation of an invariant, lemma or step property, a witness of a `reachable`, or a state in
    which the premise of an implication is true (`probe`).

    In a violation some of the `clauses` are false; in a witness or probe all are true.
    """

    name: str
    kind: Literal["invariant", "lemma", "step", "reachable", "probe"]
    clauses: tuple[ir.Expr, ...]
    span: Span

    @property
    def is_violation(self) -> bool:
        """Whether the goal is a violation of a property."""
        return self.kind in ("invariant", "lemma", "step")


@frozen
class Problem:
    """The input of one search. A *subject* is something to find: an index into `goals`, `DEADLOCK` or `FAULT`.

    The search ends when it finds any subject in `stop_on`. It also ends when it has found all subjects in `enough`,
    unless that set is empty. `exact`: states must be counted without symmetry reduction.
    """

    interpreter: Interpreter
    goals: tuple[Goal, ...]
    deadlock: bool
    stop_on: frozenset[int]
    enough: frozenset[int]
    exact: bool

    def last_level(self, found: Mapping[int, Sequence[object]]) -> int | None:
        """The last level of a search that has found these subjects, each with its run; None if the search continues."""
        levels = [len(found[subject]) - 1 for subject in self.stop_on & found.keys()]
        if self.enough and self.enough <= found.keys():
            levels.append(max(len(found[subject]) - 1 for subject in self.enough))
        return min(levels, default=None)


def reference_runs(
    fair_steps: FairSteps,
    options: Options,
    progress: Callable[[Progress], None] | None = None,
    _: Answer | None = None,
) -> FairRuns:
    """The fair runs as the interpreter finds them."""
    end = None if options.timeout is None else time.monotonic() + options.timeout
    return ReferenceRuns(fair_steps, SearchBudget(end, options.memory), progress)


@frozen
class Engine:
    """An exploration engine: its name, and the function that solves a problem.

    The function obeys the options that apply to it, and reports its progress from time to time. `fair_runs` does the
    same for the fair runs of an instance. Its last argument is the answer of the search.
    """

    name: str
    explore: Callable[[Problem, Options, Callable[[Progress], None] | None], Answer]
    fair_runs: Callable[[FairSteps, Options, Callable[[Progress], None] | None, Answer], FairRuns] = reference_runs


def explore(
    problem: Problem,
    options: Options,
    progress: Callable[[Progress], None] | None = None,
    states: int | None = None,
) -> Answer:
    """The reference engine: breadth-first search with the interpreter, on one core, up to a number of `states`."""
    interpreter = problem.interpreter
    limits = Limits(
        options.depth,
        options.memory,
        options.timeout,
        problem.stop_on,
        problem.deadlock,
        states,
        enough=problem.enough,
    )
    watches = [watch(interpreter, goal) for goal in problem.goals]
    return search(interpreter, len(interpreter.spec.actions), watches, limits, progress)


def watch(interpreter: Interpreter, goal: Goal) -> Watch:
    """The predicate on states or steps that detects a goal."""
    if goal.kind == "step":
        keeps = interpreter.step_predicate(goal.clauses)
        return Watch(on_step=lambda before, after: not keeps(before, after))
    holds = interpreter.predicate(goal.clauses)
    return Watch(on_state=(lambda state: not holds(state)) if goal.is_violation else holds)


INTERPRETER = Engine("interpreter", explore)
"""The reference engine. It is always available, and all others must agree with it."""


@frozen
class Options:
    """The engine and its limits: `depth` in steps, `memory` in bytes, `timeout` in seconds.

    `stop_at_first`: end after the level of the first violation that is neither expected by the instance nor in `known`;
    otherwise continue and find a violation of each property. `deadlock`: look for deadlocks. `threads` (None: all
    cores), `symmetry` and `hash_compact` (store hashes instead of states) apply to engines that support them.
    """

    engine: Engine = INTERPRETER
    depth: int | None = None
    memory: int | None = None
    timeout: float | None = None
    stop_at_first: bool = True
    known: frozenset[str] = frozenset()
    deadlock: bool = True
    threads: int | None = None
    symmetry: bool = True
    hash_compact: bool = False


@frozen
class Storage:
    """The options of a search on disk. `space`: the most bytes on each machine. `interval`: the seconds between two
    checkpoints. `cluster`: the address of a Ray cluster, with a number of `shards` (None: one on each machine)."""

    directory: Path
    space: int | None = None
    resume: bool = False
    interval: float = 600.0
    cluster: str | None = None
    shards: int | None = None


def problem(interpreter: Interpreter, options: Options, *, whole: bool = False) -> Problem:
    """The search problem for an instance and options. With `whole`, the search covers all states unless it finds an
    unexpected violation. Raises SpecError (Q0512) if there is no initial state."""
    spec, decl = interpreter.spec, interpreter.instance.decl
    first_state(interpreter)
    properties = [p for p in spec.properties if p.kind in ("invariant", "lemma", "step", "reachable")]
    goals = [_goal(p) for p in properties]
    goals += [Goal(probe.property, "probe", (probe.condition,), probe.span) for probe in probes(spec)]
    wanted = decl.only is None or "Deadlock" in decl.only
    deadlock = options.deadlock and wanted and not decl.allow_deadlock
    exact = any(isinstance(expected, ir.ExpectStates) for expected in decl.expected)
    if not options.stop_at_first:
        return Problem(interpreter, tuple(goals), deadlock, frozenset(), frozenset(), exact)
    violations = {goal.name: i for i, goal in enumerate(goals) if goal.is_violation}
    if deadlock:
        violations["Deadlock"] = DEADLOCK
    expected = options.known | {e.name for e in decl.expected if isinstance(e, ir.ExpectViolated)}
    unexpected = frozenset(subject for name, subject in violations.items() if name not in expected)
    # If every violation is expected, the search ends when all violations and all witnesses are found.
    witnesses = (i for i, goal in enumerate(goals) if goal.kind == "reachable")
    continues = unexpected or exact or whole or not violations
    enough = frozenset() if continues else frozenset((*violations.values(), *witnesses))
    return Problem(interpreter, tuple(goals), deadlock, unexpected | {FAULT}, enough, exact)


def first_state(interpreter: Interpreter) -> State:
    """The first initial state. Raises SpecError (Q0512) if there is none."""
    for state in interpreter.initial():
        return state
    spec, name = interpreter.spec, interpreter.instance.decl.name
    empty = next((v for v in spec.variables if v.initial is None), spec)
    message = f"`{spec.name}` has no initial state in `{name}`: a variable has no possible initial value"
    raise SpecError([Diagnostic("Q0512", message, empty.span, "change the type or the sizes that it depends on")])


@contextmanager
def shallow(spec: ir.Spec) -> Iterator[None]:
    """Turn a RecursionError during evaluation into a SpecError. Long chains of definitions can cause one."""
    try:
        yield
    except RecursionError:
        message = "expressions are nested too deeply, through definitions that use other definitions"
        hint = "shorten the chain of definitions"
        raise SpecError([Diagnostic("Q0508", message, spec.span, hint)]) from None


def _goal(property_: ir.Property) -> Goal:
    match property_.kind:
        case "invariant" | "lemma" | "step" | "reachable":
            return Goal(property_.name, property_.kind, property_.clauses, property_.span)
        case kind:
            raise ValueError(f"a search has no goal for `{kind}`")
