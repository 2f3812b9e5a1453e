"""The head start of the members in an instance that is too large for the plain search, before this is compiled.

The growth of the first levels does not show such an instance, but its messages do. If a run can send them in very many
orders, a network that is a set has very many states. The reduced search merges these, and a hunt does not store them.
"""

from __future__ import annotations

from dataclasses import replace
from math import log2

from quorate.check import engines
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.probes import probe_steps
from quorate.search.answer import Answer, End
from quorate.search.engine import Engine, Unavailable, nothing
from quorate.search.problem import Options, Problem
from quorate.search.progress import OnProgress, Progress
from quorate.support.budget import STOPS
from quorate.support.frozen import frozen

RUNS, STEPS, WORK = 4, 40, 600_000
MANY_BITS = 32
"""A random run of a large instance can send its messages in at least 2 to the power of this many orders."""


@frozen
class Uncompiled(Progress):
    """The report of a plain search that will be compiled next."""


@frozen
class HeadStart(Uncompiled):
    """The same if its instance is large."""


def plain_engine() -> Engine:
    """The engine `auto`, which reports that it is `Uncompiled` after its brief stages."""
    brief = [each for each in engines.STAGES if each.is_brief]
    pause = engines.Stage(replace(engines.EVALUATOR, explore=_pause), is_brief=True)
    return engines.automatic((*brief, pause, *engines.STAGES[len(brief) :]))


def _pause(problem: Problem, _: Options, progress: OnProgress) -> Answer:
    """Raises Unavailable, so that the next stage begins, unless the search is stopped meanwhile."""
    try:
        if progress is not None:
            report = HeadStart if has_many_messages(problem.interpreter) else Uncompiled
            progress(report(0, 0, 0, 0, 0.0, is_brief=True))
    except STOPS as stop:
        return nothing(problem, End.by(stop))
    raise Unavailable("it does not search")


def has_many_messages(interpreter: Interpreter) -> bool:
    """Whether the orders of messages reach `MANY_BITS`, on average over a few random runs."""
    sets = [i for i, variable in enumerate(interpreter.spec.variables) if variable.kind == "sent"]

    def sends(before: State, after: State) -> bool:
        return any(len(after[i]) > len(before[i]) for i in sets)

    bits, runs = 0.0, 1
    for step in probe_steps(interpreter, STEPS, WORK) if sets else ():
        if step.run == RUNS or bits < step.run * MANY_BITS / RUNS:  # the other runs will hardly make up for this
            break
        runs = step.run + 1
        if sends(step.before, step.after):
            bits += log2(sum(sends(step.before, each) for each in step.choices))
        if bits >= RUNS * MANY_BITS:
            break
    return bits >= runs * MANY_BITS
