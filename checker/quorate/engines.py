"""The exploration engines, and the automatic choice between them by the size of the state space."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from math import prod
from typing import Literal

from quorate.explore.liveness.fair_steps import FairSteps
from quorate.explore.liveness.questions import FairRuns
from quorate.explore.problem import INTERPRETER, Engine, Options, Problem, Storage, reference_runs
from quorate.explore.problem import explore as interpret
from quorate.explore.search import Answer, End, Progress
from quorate.language import ir
from quorate.language.traverse import binders, children
from quorate.source import Diagnostic, SpecError

SMALL = 1_000
"""The interpreter explores state spaces of up to this many states, since it finishes before a compiler would."""

PATIENCE = 10_000_000
"""The number of operations, about one second of work, that the interpreter may spend on properties before the search
starts again in compiled code."""

MANY = 100
"""The most choices that `work` counts for a bound name. Larger domains are those of messages, few of which are sent."""


def engine(name: Literal["auto", "interpreter", "native"]) -> Engine:
    """The engine of this name. If compiled code is not available, `native` raises SpecError (Q0714), and `auto` uses
    the interpreter and adds a note to its answer."""
    match name:
        case "interpreter":
            return INTERPRETER
        case "native":
            return Engine("native", _native, _native_runs)
        case "auto":
            return Engine("auto", _auto, _auto_runs)


def disk_engine(name: Literal["auto", "native"], storage: Storage) -> Engine:
    """An engine with the same answers as `engine(name)`, which moves its states to disk if necessary."""

    def on_disk(problem: Problem, options: Options, progress: Callable[[Progress], None] | None) -> Answer:
        from quorate.native.disk.engine import explore

        def if_small() -> Answer | None:
            first = _first_states(problem, options) if name == "auto" else None
            return None if first is None or first.end in (End.STATES, End.MEMORY) else first

        return explore(problem, options, progress, storage, if_small)

    return Engine("native", on_disk, _auto_runs)


def _first_states(problem: Problem, options: Options) -> Answer:
    """The answer of the interpreter, which stops after as many states as are not worth compiling for."""
    answer = interpret(problem, options, states=max(1, min(SMALL, PATIENCE // work(problem))))
    return replace(answer, engine="interpreter")


def _native(problem: Problem, options: Options, progress: Callable[[Progress], None] | None = None) -> Answer:
    from quorate.native.engine import Unavailable, explore

    try:
        return explore(problem, options, progress)
    except Unavailable as reason:
        hint = "use `--engine auto`, which falls back to the interpreter"
        raise SpecError([Diagnostic("Q0714", f"`--engine native`: {reason}", hint=hint)]) from None


def _auto(problem: Problem, options: Options, progress: Callable[[Progress], None] | None = None) -> Answer:
    """Explore with the interpreter up to a number of states, and start again in compiled code if there are more.

    The number depends only on the problem, not on time, so the choice is reproducible.
    """
    first = _first_states(problem, options)
    if first.end is not End.STATES:
        return first
    from quorate.native.engine import Unavailable, explore

    rest = options if options.timeout is None else replace(options, timeout=max(0.01, options.timeout - first.seconds))
    try:
        answer = replace(explore(problem, rest, progress), engine="native")
    except Unavailable as reason:
        note = f"explored by the interpreter, which is about 100 times slower than compiled code: {reason}"
        answer = replace(interpret(problem, rest, progress), engine="interpreter", notes=(note,))
    return replace(answer, seconds=answer.seconds + first.seconds)


def _native_runs(
    fair_steps: FairSteps, options: Options, progress: Callable[[Progress], None] | None, answer: Answer
) -> FairRuns:
    """The fair runs in compiled code, or as the interpreter finds them if something is not supported there.

    Symmetry reduction is used if the search for the other properties has used it.
    """
    from quorate.native.engine import Unavailable
    from quorate.native.fair_runs import native_runs

    try:
        return native_runs(
            fair_steps.interpreter, replace(options, symmetry=bool(answer.symmetry)), progress, answer.states
        )
    except Unavailable as reason:
        runs = reference_runs(fair_steps, options, progress)
        runs.notes = (f"liveness was checked by the interpreter, which is slower than compiled code: {reason}",)
        return runs


def _auto_runs(
    fair_steps: FairSteps, options: Options, progress: Callable[[Progress], None] | None, answer: Answer
) -> FairRuns:
    """The fair runs in compiled code, unless the interpreter has explored the instance."""
    return (reference_runs if answer.engine == "interpreter" else _native_runs)(fair_steps, options, progress, answer)


def work(problem: Problem) -> int:
    """A rough upper bound on the operations that it takes to evaluate the properties in one state; at least 1."""
    spec = problem.interpreter.spec
    bodies = {d.name: d.body for d in spec.definitions}
    domains = problem.interpreter.instance.worlds[0].domains

    def operations(expr: ir.Expr) -> int:
        inner = sum(map(operations, children(expr)))
        if isinstance(expr, ir.Call):
            inner += operations(bodies[expr.name])
        return max(1, inner) * prod(min(domains.size(b.type), MANY) for b in binders(expr))

    return 1 + sum(operations(clause) for goal in problem.goals for clause in goal.clauses)
