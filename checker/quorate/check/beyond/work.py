"""The costs of the parts of a short look, in the units of `support.work`. `python -m bench.look` measures their sum."""

from dataclasses import replace

from quorate.interpret.metered import MeteredInterpreter
from quorate.language import ir
from quorate.language.traverse import walk_with_callees
from quorate.search.answer import Answer
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import BETWEEN_REPORTS, OnProgress, Progress, WorkProgress
from quorate.support.budget import Stopped, Stopwatch
from quorate.support.work import PER_SECOND, Meter

LOOK_WORK = 1_200_000
"""All work of a short look at one file."""

WALK_WORK = PER_SECOND // 5
"""The work for the walks of one hunt."""

INTERPRETER_WORK = PER_SECOND // 5
"""The work for the steps of the interpreter, and again for its search for endless runs."""

_MAX_SECONDS = 0.9
_WORK_PER_MODEL, _WORK_PER_PART = 60_000, 70  # to generate and compile a model
_PARTS_PER_OFFER, _PARTS_PER_STEP = 1_500, 5  # the size of a model for which these cost one unit


def model_size(spec: ir.Spec) -> int:
    """The number of parts in the steps and properties of a spec."""
    return sum(1 for _ in walk_with_callees(spec, (spec.actions, spec.properties, spec.liveness)))


def compile_work(size: int) -> int:
    return _WORK_PER_MODEL + _WORK_PER_PART * size


def affordable_offers(size: int) -> int:
    """The enabled steps that a compiled model can list with the work for `WALK_WORK`."""
    return WALK_WORK * _PARTS_PER_OFFER // (size + 500)


def affordable_steps(size: int, work: int) -> int:
    """The steps that the interpreter can take with this work."""
    return work * _PARTS_PER_STEP // size


def metered_interpreter(work: int) -> Engine:
    """Return an interpreter whose search raises TooCostly after this work, since one state can have countless steps."""

    def explore(problem: Problem, options: Options, progress: OnProgress) -> Answer:
        metered = MeteredInterpreter(problem.interpreter, Meter(work))
        return INTERPRETER.explore(replace(problem, interpreter=metered), options, progress)

    return replace(INTERPRETER, explore=explore)


def limit_slow_steps(progress: OnProgress) -> OnProgress:
    """Return a callback that raises Stopped if a hunt without a finding takes far longer than its counted work.

    No count sees a step that tries millions of choices in vain. Processor time does not depend on other processes.
    """
    clock = Stopwatch()

    def report(now: Progress) -> None:
        if progress is not None:
            progress(now)
        if not now.found and clock.processor_seconds > _MAX_SECONDS:
            raise Stopped("superseded")

    return report


def limit_stages(work: int, progress: OnProgress) -> OnProgress:
    """Return a callback that raises Stopped once the stages with a meter have together done this work."""
    left = work

    def report(now: Progress) -> None:
        nonlocal left
        if progress is not None:
            progress(now)
        left -= BETWEEN_REPORTS if isinstance(now, WorkProgress) else 0
        if left < 0:
            raise Stopped("superseded")

    return report
