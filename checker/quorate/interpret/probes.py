"""Short runs that estimate the size of an instance. Their seed is fixed and their work is counted."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import count
from random import Random
from typing import NamedTuple

from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.source import SpecError
from quorate.support.work import Meter, TooCostly

_SCORED = 32


class ProbeStep(NamedTuple):
    """A step of the run with the number `run`, and all new states that it could have led to."""

    run: int
    before: State
    after: State
    choices: list[State]


def probe_steps(
    interpreter: Interpreter, length: int, work: int, score: Callable[[State], int] = lambda _: 0
) -> Iterator[ProbeStep]:
    """The steps of one run after another, until the work is used up or a run has no step.

    A run has at most `length` steps, and no state twice. Each step has the highest score of some random ones.
    """
    rng = Random(1)
    with suppress(TooCostly, RecursionError, SpecError):
        metered = MeteredInterpreter(interpreter, Meter(work))
        for number in count():
            run = metered.sample_initial(1, rng)
            while 0 < len(run) <= length:
                choices = [*dict.fromkeys(each for _, each in metered.expand(run[-1]).steps if each not in run)]
                if not choices:
                    break
                run.append(max(rng.sample(choices, min(len(choices), _SCORED)), key=score))
                yield ProbeStep(number, run[-2], run[-1], choices)
            if len(run) < 2:
                return
