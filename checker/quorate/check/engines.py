"""The engines by name, and the automatic choice between them."""

import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import partial
from math import inf
from typing import TYPE_CHECKING, get_args

from quorate.interpret.interpreter import Interpreter
from quorate.interpret.metered import MeteredInterpreter
from quorate.language import ir
from quorate.search.answer import Answer, End, TooManyStates
from quorate.search.capabilities import Accepts, Preserves, Unavailable
from quorate.search.engine import Engine, empty_answer
from quorate.search.interpreted.reference import INTERPRETER, interpreter_up_to, reference_runs
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.queries import FairRuns
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.source import Diagnostic, SpecError
from quorate.support import machine
from quorate.support.budget import STOPS, Stopwatch
from quorate.support.frozen import frozen
from quorate.support.work import Meter, TooCostly

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage

SMALL_STATES = 1_000
"""The interpreter explores state spaces of up to this many states. They are counted without symmetry reduction."""

TRIAL_WORK = 200_000
"""The work of the interpreter, a few hundredths of a second, after which the search starts again in the evaluator."""

WORK_BEFORE_COMPILER = 3_000_000
"""The same if the options need generated code."""

_BY_INTERPRETER = "the interpreter, which is about 100 times slower than compiled code"
_BY_EVALUATOR = "the plain search without compiled code, which uses one thread and is slower"

type OnBoundary = Callable[[Problem], None]
"""A callback between the brief stages and the compiled one. It ends the search if it raises one of `STOPS`."""


class StageName(Enum):
    """The stages of the engine `auto`, in the order in which they are tried.

    The first two are brief: they have a limit on their work. The last two replace the `COMPILED` one.
    """

    TRIAL = auto()
    BRIEF_EVALUATOR = auto()
    COMPILED = auto()
    EVALUATOR = auto()
    INTERPRETER = auto()


class LimitReached:
    """The result of a brief stage that has reached its limit on work or states."""


@frozen
class Refusal:
    """The result of a stage whose engine cannot do the search."""

    reason: str


@frozen
class Stage:
    """An engine in a sequence, which searches if those before it have refused or have reached their limit."""

    name: StageName
    engine: Engine

    @property
    def is_brief(self) -> bool:
        return self.name in (StageName.TRIAL, StageName.BRIEF_EVALUATOR)

    def search(self, problem: Problem, options: Options, progress: OnProgress) -> Answer | LimitReached | Refusal:
        """Run the engine, and return its answer or the reason why the next stage must search."""
        try:
            answer = self.engine.answer(problem, options, progress)
        except Unavailable as reason:
            return Refusal(str(reason))
        except TooCostly:
            return LimitReached()
        is_own_limit = self.is_brief and answer.end is End.STATES and answer.states <= (options.states or inf)
        return LimitReached() if is_own_limit else answer


def engine(name: ir.EngineChoice) -> Engine:
    """Return the engine of this name. Raises SpecError (Q0714) if there is none.

    If compiled code is not available, a search with `plain` or `reduced` raises SpecError (Q0714), and one with `auto`
    uses the interpreter and adds a note to its answer.
    """
    match name:
        case "auto":
            return automatic_engine()
        case "interpreter":
            return INTERPRETER
        case "plain" | "reduced":
            compiled_engine = REDUCED if name == "reduced" else _NATIVE
            return replace(
                compiled_engine,
                name=name,
                explore=_StagedEngine(name, [Stage(StageName.COMPILED, compiled_engine)]).explore,
            )
        case "bmc":
            from quorate.prove.instance.bounded_check import ENGINE

            return ENGINE
        case _:
            hint = "use one of " + ", ".join(f"`{each}`" for each in get_args(ir.EngineChoice))
            raise SpecError([Diagnostic("Q0714", f"`{name}` is not an engine", hint=hint)])


def automatic_engine(on_boundary: OnBoundary | None = None, stages: Sequence[Stage] = ()) -> Engine:
    """Return the engine `auto`, by default with the `STAGES`. It follows the `engine` line of an instance.

    No choice depends on time, so each is reproducible. `quorate.check.portfolio` lets other engines take turns with it.
    """
    return replace(_NATIVE, name="auto", explore=_StagedEngine("auto", stages or STAGES, on_boundary).explore)


@dataclass
class _StagedEngine:
    """The engine of this `name`, which tries its `stages` in turn. Those that suit the problem come first."""

    name: str
    stages: Sequence[Stage]
    on_boundary: OnBoundary | None = None
    compiled_instance: Interpreter | None = None
    """The instance of the last search, if that has used generated code. A steered series then skips brief stages."""

    def explore(self, problem: Problem, options: Options, progress: OnProgress) -> Answer:
        """Return the answer of the first stage that has one. Raises SpecError (Q0714) if the last one refuses."""
        if self.name == "auto" and (declared_engine := _instance_engine_name(problem, options)) != "auto":
            return engine(declared_engine).answer(problem, options, progress)
        stages = [
            stage for stage in self.stages if not (stage.is_brief and problem.interpreter is self.compiled_instance)
        ]
        clock, obstacle = Stopwatch(), ""
        for stage in sorted(stages, key=lambda stage: not stage.engine.suits(problem, options)):
            is_compiled = stage.name is StageName.COMPILED
            try:
                if is_compiled and self.on_boundary:
                    self.on_boundary(problem)
            except STOPS as stop:
                stopped = empty_answer(problem, End.from_exception(stop))
                return replace(stopped, engine=_NATIVE.name, preserves=_NATIVE.preserves, seconds=clock.seconds)
            spent = clock.seconds
            result = stage.search(problem, options, progress)
            if isinstance(result, Refusal) and is_compiled:
                obstacle = result.reason
            if isinstance(result, Answer):
                self.compiled_instance = problem.interpreter if is_compiled else None
                fallback_text = _BY_EVALUATOR if stage.name is StageName.EVALUATOR else _BY_INTERPRETER
                notes = (f"explored by {fallback_text}: {obstacle}", *result.notes) if obstacle else result.notes
                return replace(result, seconds=spent + result.seconds, notes=notes)
        raise _unavailable_error(self.name, problem.interpreter.instance.decl, obstacle)


def _instance_engine_name(problem: Problem, options: Options) -> ir.EngineChoice:
    """Return the engine of the instance's `engine` line, unless it cannot do this search."""
    declared_engine = problem.interpreter.instance.decl.engine or "auto"
    return (
        "auto"
        if declared_engine == "reduced" and (options.inspects_states or not _covers_all_states(problem, options))
        else declared_engine
    )


def _unavailable_error(name: str, decl: ir.InstanceDecl, obstacle: str) -> SpecError:
    """Return the error (Q0714) for an engine that the instance or `--engine` selects, but that cannot run."""
    if decl.engine == name:
        hint = "delete this line of the instance, or select another engine with `--engine`"
        return SpecError([Diagnostic("Q0714", f"`engine {name}`: {obstacle}", decl.span, hint)])
    fallback = "the plain search" if name == "reduced" else "the interpreter"
    hint = f"use `--engine auto`, which falls back to {fallback}"
    return SpecError([Diagnostic("Q0714", f"`--engine {name}`: {obstacle}", hint=hint)])


def with_storage(chosen: Engine, storage: Storage) -> Engine:
    """Return an engine with the same answers, which moves its states to disk if necessary. Raises SpecError (Q0713)."""
    if Accepts.DISK not in chosen.accepts:
        message = f"`--disk` does not work with `--engine {chosen.name}`"
        raise SpecError([Diagnostic("Q0713", message, hint="remove `--engine`")])
    return replace(_NATIVE, explore=partial(_explore_on_disk, storage, trial=chosen.name == "auto"), first_runs=None)


def has_compiler() -> bool:
    """Return whether there is a C compiler, which generated code needs."""
    from quorate.native.build import find_compiler

    return find_compiler() is not None


def _has_evaluator() -> bool:
    """Return whether the evaluator can run: it is prebuilt, or there is a C compiler."""
    from quorate.native.build import can_run_evaluators

    return can_run_evaluators()


def _covers_all_states(problem: Problem, options: Options) -> bool:
    """Return whether the search is meant to cover all reachable states: it has no depth, and is not steered."""
    return options.depth is None and not problem.starts and problem.target is None


def _explore_reduced(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    from quorate.reduction.engine import explore

    return explore(problem, replace(options, keep_states=None), progress)


def _explore_trial(problem: Problem, options: Options, _: OnProgress, *, on_disk: bool = False) -> Answer:
    """Search at most `SMALL_STATES` states with the interpreter. Raises TooCostly if they take much work."""
    is_last = on_disk or options.hash_compact or options.inspects_states
    meter = Meter(WORK_BEFORE_COMPILER if is_last else TRIAL_WORK)
    try:
        metered = MeteredInterpreter(problem.interpreter, meter)
        return interpreter_up_to(SMALL_STATES).explore(replace(problem, interpreter=metered), options, None)
    except TooCostly, RecursionError:
        if has_compiler() if is_last else _has_evaluator():
            raise TooCostly from None
        return interpreter_up_to(SMALL_STATES).explore(problem, options, None)
    finally:
        meter.limit = sys.maxsize  # states that are kept refer to this interpreter


def _explore_in_evaluator(problem: Problem, options: Options, progress: OnProgress, *, brief: bool = False) -> Answer:
    """Search with the evaluator. If `brief`, raise TooCostly when it gives up, so that compiled code takes over."""
    from quorate.native.evaluator.engine import explore
    from quorate.native.evaluator.hand_over import is_worth_compiling
    from quorate.native.evaluator.library import GaveUp

    unreduced = SMALL_STATES if brief and _TRIAL.suits(problem, options) else 0
    hands_over = brief and is_worth_compiling(problem.interpreter.instance, options.threads or machine.cores())
    try:
        return explore(problem, options, progress, brief=hands_over, unreduced=unreduced)
    except GaveUp as reason:
        raise (TooCostly() if brief else reason) from None


def _explore_compiled(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    from quorate.native.engine import explore

    return explore(problem, options, progress)


def _explore_large(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    search, plain = partial(_explore_compiled, options=options, progress=progress), replace(problem, if_large=None)
    return problem.if_large(plain, search) if problem.if_large else search(plain)


def _explore_automatic(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    return automatic_engine().explore(problem, options, progress)


def _explore_on_disk(
    storage: Storage, problem: Problem, options: Options, progress: OnProgress, *, trial: bool
) -> Answer:
    """Search with the states on disk. With `trial`, the interpreter first tries whether the instance is small."""
    from quorate.native.disk.engine import explore

    def if_small() -> Answer | None:
        stage = Stage(StageName.TRIAL, replace(_TRIAL, explore=partial(_explore_trial, on_disk=True)))
        first = stage.search(problem, options, None) if trial and _TRIAL.suits(problem, options) else None
        return first if isinstance(first, Answer) and first.end not in (End.STATES, End.MEMORY) else None

    return explore(problem, options, progress, storage, if_small)


def _find_fair_runs(steps: FairSteps, options: Options, progress: OnProgress, answer: Answer) -> FairRuns:
    """Search for the fair runs with the interpreter, the evaluator or compiled code, whichever suits their size.

    Compiled code is used unless a brief try with one of the others is enough, or something is not supported there.
    Symmetry reduction is used if the search has used it. A small search says little, because the fair runs can have
    many more states.
    """
    if answer.engine != INTERPRETER.name:
        if not answer.is_evaluated or answer.states > SMALL_STATES:
            options = replace(options, symmetry=bool(answer.symmetry))
    else:
        with suppress(TooManyStates):
            return reference_runs(
                steps, replace(options, states=min(options.states or SMALL_STATES, SMALL_STATES)), progress
            )
    from quorate.native.evaluator.engine import fair_runs
    from quorate.native.fair_runs import native_runs

    if answer.engine != _NATIVE.name or answer.is_evaluated:
        with suppress(Unavailable):
            return fair_runs(steps.interpreter, options, progress, brief=True)
    try:
        return native_runs(steps.interpreter, options, progress, answer.states)
    except Unavailable as reason:
        return _evaluator_fair_runs(steps, options, progress, answer, str(reason))


def _evaluator_fair_runs(
    steps: FairSteps, options: Options, progress: OnProgress, _: Answer, why: str = ""
) -> FairRuns:
    """Return the fair runs in the evaluator, or else in the interpreter. `why` says what prevents generated code."""
    from quorate.native.evaluator.engine import fair_runs

    try:
        return fair_runs(steps.interpreter, options, progress)
    except Unavailable as reason:
        runs = reference_runs(steps, options, progress)
        runs.notes = (f"liveness was checked by the interpreter, which is slower than compiled code: {why or reason}",)
        return runs


def _find_first_runs(steps: FairSteps, options: Options, progress: OnProgress, states: int) -> FairRuns:
    from quorate.native.evaluator.engine import fair_runs

    return fair_runs(steps.interpreter, options, progress, first_states=states)


_TRIAL = replace(INTERPRETER, explore=_explore_trial)
_NATIVE = Engine(
    "native",
    _explore_compiled,
    Preserves.EVERYTHING,
    Accepts.EVERYTHING,
    _find_fair_runs,
    _explore_automatic,
    _find_first_runs,
)

REDUCED = Engine("reduced", _explore_reduced, Preserves.NOTHING, Accepts.SYMMETRY, explore_variant=_explore_reduced)
"""Unlike `engine("reduced")`, it raises Unavailable."""

EVALUATOR: Engine = replace(_NATIVE, explore=_explore_in_evaluator, fair_runs=_evaluator_fair_runs)
"""The evaluator without a limit on its work. It runs the same search as generated code, and has the same name."""

STAGES = (
    Stage(StageName.TRIAL, _TRIAL),  # up to `SMALL_STATES` states and `TRIAL_WORK`; it needs no compiler
    Stage(
        StageName.BRIEF_EVALUATOR, replace(_NATIVE, explore=partial(_explore_in_evaluator, brief=True))
    ),  # as long as compiling
    Stage(StageName.COMPILED, replace(_NATIVE, explore=_explore_large)),
    Stage(StageName.EVALUATOR, EVALUATOR),
    Stage(StageName.INTERPRETER, INTERPRETER),
)
