"""The engines by name, and the automatic choice between them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from math import inf, prod
from typing import TYPE_CHECKING, assert_never

from quorate.explore.answer import Answer, End, TooManyStates
from quorate.explore.capabilities import Accepts, Preserves
from quorate.explore.engine import Engine, Unavailable
from quorate.explore.interpreted.reference import INTERPRETER, reference_runs, up_to
from quorate.explore.liveness.fair_steps import FairSteps
from quorate.explore.liveness.questions import FairRuns, Undefined
from quorate.explore.liveness.state_space import state_space
from quorate.explore.problem import Options, Problem
from quorate.explore.progress import OnProgress
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.passes.fair_loss import needs_losses
from quorate.language.traverse import binders, children, computed_names
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import UNLIMITED

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage

SMALL = 1_000
"""The interpreter explores state spaces of up to this many states, since it finishes before a compiler would."""

MOST_TRIAL_OPERATIONS = 10_000_000
"""The number of operations, about one second of work, that the interpreter may spend on properties before the search
starts again in compiled code."""

MANY = 100
"""The most choices that `work` counts for a bound name. Larger domains are those of messages, few of which are sent."""


def engine(name: ir.EngineChoice) -> Engine:
    """The engine of this name.

    If compiled code is not available, a search with `native` or `reduced` raises SpecError (Q0714), and one with `auto`
    uses the interpreter and adds a note to its answer.
    """
    match name:
        case "auto":
            return replace(_NATIVE, name=name, explore=Automatic().explore)
        case "interpreter":
            return INTERPRETER
        case "native":
            return first_of(name, (_NATIVE,))
        case "reduced":
            return replace(_REDUCED, explore=partial(_in_turn, name, (_REDUCED,)))
        case "bmc":
            from quorate.prove.instance.bounded_check import ENGINE

            return ENGINE
        case _:
            assert_never(name)


@dataclass
class Automatic:
    """The policy of `auto`. It follows the `engine` line of an instance. Without one:

    1. The interpreter begins, since it finishes a small search before a compiler would. It does not if an earlier
       search of the instance, as in a steered series, has `compiled` it.
    2. The plain search in compiled code follows.
    3. If there is no compiled code, the interpreter does the whole search.

    No choice depends on time, so each is reproducible. `quorate.portfolio` lets other engines take turns with it.
    """

    compiled: Interpreter | None = None
    fallback: Engine = INTERPRETER

    def explore(self, problem: Problem, options: Options, progress: OnProgress) -> Answer:
        named = problem.interpreter.instance.decl.engine or "auto"
        if named != "auto" and (named != "reduced" or (_is_whole(problem, options) and not options.inspects_states)):
            return engine(named).answer(problem, options, progress)
        trial = () if problem.interpreter is self.compiled else (_TRIAL,)
        answer = _in_turn("auto", (*trial, _NATIVE, self.fallback), problem, options, progress)
        self.compiled = problem.interpreter if answer.engine == _NATIVE.name else None
        return answer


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
    return replace(_NATIVE, name=name, explore=partial(_in_turn, name, engines))


def _in_turn(name: str, engines: Sequence[Engine], problem: Problem, options: Options, progress: OnProgress) -> Answer:
    """The answer of the first engine that is available and does not stop at a limit of states of its own.

    Those that suit the problem come first. The last of the `engines` may stop at such a limit.
    """
    spent, obstacle = 0.0, ""
    for each in sorted(engines, key=lambda each: not each.suits(problem, options)):
        try:
            answer = each.answer(problem, options, progress)
        except Unavailable as reason:
            obstacle = str(reason)
            continue
        spent += answer.seconds
        if answer.end is not End.STATES or answer.states > (options.states or inf) or each is engines[-1]:
            slow = f"explored by the interpreter, which is about 100 times slower than compiled code: {obstacle}"
            return replace(answer, seconds=spent, notes=(slow, *answer.notes) if obstacle else answer.notes)
    decl = problem.interpreter.instance.decl
    if decl.engine == name:
        hint = "delete this line of the instance, or select another engine with `--engine`"
        raise SpecError([Diagnostic("Q0714", f"`engine {name}`: {obstacle}", decl.span, hint)])
    hint = "use `--engine auto`, which falls back to " + (
        "the plain search" if name == "reduced" else "the interpreter"
    )
    raise SpecError([Diagnostic("Q0714", f"`--engine {name}`: {obstacle}", hint=hint)])


def _is_whole(problem: Problem, options: Options) -> bool:
    """Whether the search is meant to cover all reachable states: it has no depth, and is not steered."""
    return options.depth is None and not problem.starts and problem.target is None


def _reduced(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    from quorate.reduction.engine import explore_repeatably

    return explore_repeatably(problem, replace(options, keep_states=None), progress)


def _trial(problem: Problem, options: Options, _: OnProgress) -> Answer:
    """The answer of the interpreter, which stops after as many states as are not worth compiling for."""
    return up_to(max(1, min(SMALL, MOST_TRIAL_OPERATIONS // work(problem)))).explore(problem, options, None)


def _native(problem: Problem, options: Options, progress: OnProgress) -> Answer:
    from quorate.native.engine import explore

    return explore(problem, options, progress)


def _on_disk(storage: Storage, problem: Problem, options: Options, progress: OnProgress, *, trial: bool) -> Answer:
    from quorate.native.disk.engine import explore

    def if_small() -> Answer | None:
        first = _TRIAL.answer(problem, options) if trial and _TRIAL.suits(problem, options) else None
        return None if first is None or first.end in (End.STATES, End.MEMORY) else first

    return explore(problem, options, progress, storage, if_small)


def _fair_runs(steps: FairSteps, options: Options, progress: OnProgress, answer: Answer) -> FairRuns:
    """The fair runs in compiled code, unless the interpreter did the search or something is not supported there.

    Symmetry reduction is used if the search has used it. With fair-lossy links, a small search says little, because the
    fair runs have many more states.
    """
    if answer.engine != INTERPRETER.name:
        options = replace(options, symmetry=bool(answer.symmetry))
    elif not needs_losses(steps.interpreter.spec) or _has_few_states(steps):
        return reference_runs(steps, options, progress)
    from quorate.native.fair_runs import native_runs

    try:
        return native_runs(steps.interpreter, options, progress, answer.states)
    except Unavailable as reason:
        runs = reference_runs(steps, options, progress)
        runs.notes = (f"liveness was checked by the interpreter, which is slower than compiled code: {reason}",)
        return runs


def _has_few_states(steps: FairSteps) -> bool:
    try:
        state_space(steps, UNLIMITED, most=SMALL)
    except (TooManyStates, Undefined) as end:
        return isinstance(end, Undefined)
    return True


_TRIAL = replace(INTERPRETER, explore=_trial)
_NATIVE = Engine("native", _native, Preserves.EVERYTHING, Accepts.EVERYTHING, _fair_runs)
_REDUCED = Engine("reduced", _reduced, Preserves.NOTHING, Accepts.SYMMETRY)


def work(problem: Problem) -> int:
    """A rough upper bound on the operations that it takes to evaluate the properties in one state; at least 1."""
    spec = problem.interpreter.spec
    bodies = {d.name: d.body for d in spec.definitions}
    domains = problem.interpreter.instance.worlds[0].domains

    @cache
    def of_definition(name: str) -> int:
        return operations(bodies[name])

    def operations(expr: ir.Expr) -> int:
        inner = sum(map(operations, children(expr)))
        if isinstance(expr, ir.Call):
            inner += of_definition(expr.name)
        return max(1, inner) * prod(
            min(domains.size(b.type), MANY) for b in binders(expr) if b not in computed_names(expr)
        )

    return 1 + sum(operations(clause) for goal in problem.goals for clause in goal.clauses)
