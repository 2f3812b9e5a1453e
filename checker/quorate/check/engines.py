"""The engines by name, and the automatic choice between them."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from math import inf
from typing import TYPE_CHECKING, assert_never

from quorate.interpret.interpreter import Interpreter
from quorate.interpret.metered import MeteredInterpreter
from quorate.language import ir
from quorate.search.answer import Answer, End, TooManyStates
from quorate.search.capabilities import Accepts, Preserves
from quorate.search.engine import Engine, Unavailable
from quorate.search.interpreted.reference import INTERPRETER, reference_runs, up_to
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.questions import FairRuns
from quorate.search.problem import Options, Problem
from quorate.search.progress import OnProgress
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import Stopwatch
from quorate.support.frozen import frozen
from quorate.support.work import Meter, TooCostly

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage

SMALL = 1_000
"""The interpreter explores state spaces of up to this many states. They are counted without symmetry reduction."""

TRIAL_WORK = 200_000
"""The work of the interpreter, a few hundredths of a second, after which the search starts again in the evaluator."""

WORK_BEFORE_COMPILER = 3_000_000
"""The same if the options need generated code."""

_BY_INTERPRETER = "the interpreter, which is about 100 times slower than compiled code"
_BY_EVALUATOR = "the plain search without compiled code, which uses one thread and is slower"


@frozen
class Stage:
    """An engine in a sequence, which searches if those before it are unavailable or have reached their limit.

    A stage that `is_brief` has a limit on its work. One that `is_fallback` is slower than generated code.
    """

    engine: Engine
    is_brief: bool = False
    is_fallback: bool = False


def engine(name: ir.EngineChoice) -> Engine:
    """The engine of this name.

    If compiled code is not available, a search with `plain` or `reduced` raises SpecError (Q0714), and one with `auto`
    uses the interpreter and adds a note to its answer.
    """
    match name:
        case "auto":
            return automatic(STAGES)
        case "interpreter":
            return INTERPRETER
        case "plain" | "native":  # the second is its former name
            return first_of(name, (_NATIVE,))
        case "reduced":
            return replace(REDUCED, explore=_InTurn(name, (Stage(REDUCED),)).explore)
        case "bmc":
            from quorate.prove.instance.bounded_check import ENGINE

            return ENGINE
        case _:
            assert_never(name)


def automatic(stages: Sequence[Stage]) -> Engine:
    """The engine `auto`, with these stages. It follows the `engine` line of an instance.

    No choice depends on time, so each is reproducible. `quorate.check.portfolio` lets other engines take turns with it.
    """
    return replace(_NATIVE, name="auto", explore=_InTurn("auto", stages).explore)


@dataclass
class _InTurn:
    """The engine of this `name`, which tries its `stages` in turn. Those that suit the problem come first."""

    name: str
    stages: Sequence[Stage]
    compiled: Interpreter | None = None
    """The instance of the last search, if that has used generated code. A steered series then skips brief stages."""

    def explore(self, problem: Problem, options: Options, progress: OnProgress) -> Answer:
        """The answer of the first stage that is available. Only the last may stop at a limit of states of its own."""
        if self.name == "auto" and (named := _named_by_instance(problem, options)) != "auto":
            return engine(named).answer(problem, options, progress)
        stages = [each for each in self.stages if not (each.is_brief and problem.interpreter is self.compiled)]
        clock, obstacle = Stopwatch(), ""
        for each in sorted(stages, key=lambda each: not each.engine.suits(problem, options)):
            spent = clock.seconds
            try:
                answer = each.engine.answer(problem, options, progress)
            except Unavailable as reason:
                obstacle = obstacle if each.is_brief or each.is_fallback else str(reason)
                continue
            if answer.end is not End.STATES or answer.states > (options.states or inf) or each is stages[-1]:
                self.compiled = problem.interpreter if _is_generated(answer) else None
                how = _BY_EVALUATOR if answer.is_evaluated else _BY_INTERPRETER
                notes = (f"explored by {how}: {obstacle}", *answer.notes) if obstacle else answer.notes
                return replace(answer, seconds=spent + answer.seconds, notes=notes)
        raise _unavailable(self.name, problem.interpreter.instance.decl, obstacle)


def _named_by_instance(problem: Problem, options: Options) -> ir.EngineChoice:
    """The engine of the instance's `engine` line, unless it cannot do this search."""
    named = problem.interpreter.instance.decl.engine or "auto"
    return "auto" if named == "reduced" and (options.inspects_states or not _is_whole(problem, options)) else named


def _unavailable(name: str, decl: ir.InstanceDecl, obstacle: str) -> SpecError:
    if decl.engine == name:
        hint = "delete this line of the instance, or select another engine with `--engine`"
        return SpecError([Diagnostic("Q0714", f"`engine {name}`: {obstacle}", decl.span, hint)])
    fallback = "the plain search" if name == "reduced" else "the interpreter"
    hint = f"use `--engine auto`, which falls back to {fallback}"
    return SpecError([Diagnostic("Q0714", f"`--engine {name}`: {obstacle}", hint=hint)])


def _is_generated(answer: Answer) -> bool:
    return answer.engine == _NATIVE.name and not answer.is_evaluated


def with_storage(chosen: Engine, storage: Storage) -> Engine:
    """An engine with the same answers, which moves its states to disk if necessary. Raises SpecError (Q0713)."""
    if Accepts.DISK not in chosen.accepts:
        message = f"`--disk` does not work with `--engine {chosen.name}`"
        raise SpecError([Diagnostic("Q0713", message, hint="remove `--engine`")])
    return replace(_NATIVE, explore=partial(_on_disk, storage, trial=chosen.name == "auto"))


def has_compiler() -> bool:
    """Whether native code is available."""
    from quorate.native.build import find_compiler

    return find_compiler() is not None


def first_of(name: str, engines: Sequence[Engine]) -> Engine:
    """An engine that tries others in turn. Its answer says what the one that did the search preserves."""
    return replace(_NATIVE, name=name, explore=_InTurn(name, [*map(Stage, engines)]).explore)


def _is_whole(problem: Problem, options: Options) -> bool:
    """Whether the search is meant to cover all reachable states: it has no depth, and is not steered."""
    return options.depth is None and not problem.starts and problem.target is None


def _reduced(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    from quorate.reduction.engine import explore

    return explore(problem, replace(options, keep_states=None), progress)


def _trial(problem: Problem, options: Options, _: OnProgress, *, on_disk: bool = False) -> Answer:
    """The answer of the interpreter for at most `SMALL` states. Raises Unavailable if they take much work."""
    is_last = on_disk or options.hash_compact or options.inspects_states
    meter = Meter(WORK_BEFORE_COMPILER if is_last else TRIAL_WORK)
    try:
        metered = MeteredInterpreter(problem.interpreter, meter)
        return up_to(SMALL).explore(replace(problem, interpreter=metered), options, None)
    except (TooCostly, RecursionError):
        if has_compiler():
            raise Unavailable("the search is not small") from None
        return up_to(SMALL).explore(problem, options, None)
    finally:
        meter.limit = sys.maxsize  # states that are kept refer to this interpreter


def _evaluated(problem: Problem, options: Options, progress: OnProgress, *, brief: bool = False) -> Answer:
    from quorate.native.evaluator.engine import explore

    unreduced = SMALL if brief and _TRIAL.suits(problem, options) else 0
    return explore(problem, options, progress, brief=brief, unreduced=unreduced)


def _native(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    from quorate.native.engine import explore

    return explore(problem, options, progress)


def _automatic(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    return _InTurn("auto", STAGES).explore(problem, options, progress)


def _on_disk(storage: Storage, problem: Problem, options: Options, progress: OnProgress, *, trial: bool) -> Answer:
    from quorate.native.disk.engine import explore

    def if_small() -> Answer | None:
        with suppress(Unavailable):
            if trial and _TRIAL.suits(problem, options):
                first = replace(_TRIAL, explore=partial(_trial, on_disk=True)).answer(problem, options)
                return None if first.end in (End.STATES, End.MEMORY) else first
        return None

    return explore(problem, options, progress, storage, if_small)


def _fair_runs(steps: FairSteps, options: Options, progress: OnProgress, answer: Answer) -> FairRuns:
    """The fair runs in compiled code, unless the interpreter did the search or something is not supported there.

    Symmetry reduction is used if the search has used it. A small search says little, because the fair runs can have
    many more states.
    """
    if answer.engine != INTERPRETER.name:
        if not answer.is_evaluated or answer.states > SMALL:
            options = replace(options, symmetry=bool(answer.symmetry))
    else:
        with suppress(TooManyStates):
            return reference_runs(steps, replace(options, states=min(options.states or SMALL, SMALL)), progress)
    from quorate.native.evaluator.engine import fair_runs
    from quorate.native.fair_runs import native_runs

    if not _is_generated(answer):
        with suppress(Unavailable):
            return fair_runs(steps.interpreter, options, progress, brief=True)
    try:
        return native_runs(steps.interpreter, options, progress, answer.states)
    except Unavailable as reason:
        return _evaluated_runs(steps, options, progress, answer, str(reason))


def _evaluated_runs(steps: FairSteps, options: Options, progress: OnProgress, _: Answer, why: str = "") -> FairRuns:
    """The fair runs in the evaluator, or else in the interpreter. `why` says what prevents generated code."""
    from quorate.native.evaluator.engine import fair_runs

    try:
        return fair_runs(steps.interpreter, options, progress)
    except Unavailable as reason:
        runs = reference_runs(steps, options, progress)
        runs.notes = (f"liveness was checked by the interpreter, which is slower than compiled code: {why or reason}",)
        return runs


_TRIAL = replace(INTERPRETER, explore=_trial)
_NATIVE = Engine("native", _native, Preserves.EVERYTHING, Accepts.EVERYTHING, _fair_runs, _automatic)

REDUCED = Engine("reduced", _reduced, Preserves.NOTHING, Accepts.SYMMETRY, explore_variant=_reduced)
"""Unlike `engine("reduced")`, it raises Unavailable."""

EVALUATOR: Engine = replace(_NATIVE, explore=_evaluated, fair_runs=_evaluated_runs)
"""The evaluator without a limit on its work. It runs the same search as generated code, and has the same name."""

STAGES = (
    Stage(_TRIAL, is_brief=True),  # up to `SMALL` states and `TRIAL_WORK`; it needs no compiler
    Stage(replace(_NATIVE, explore=partial(_evaluated, brief=True)), is_brief=True),  # about as long as compiling takes
    Stage(_NATIVE),
    Stage(EVALUATOR, is_fallback=True),
    Stage(INTERPRETER, is_fallback=True),
)
"""The stages of `auto`."""
