"""Work limits for solvers, counted in the solver's own steps, so that results do not depend on the machine's load."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import field
from typing import TYPE_CHECKING, TypeAlias

from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.interpret.instance import Instance
    from quorate.interpret.interpreter import State
    from quorate.language import ir

Suggester: TypeAlias = Callable[["ir.Spec", "Instance", "State"], tuple[str, ...]]
"""Proposes lemmas that exclude a state of an instance of a spec."""

PER_SECOND = 5_000_000
"""The steps that count as one second of work. Z3 takes five to eight million a second on an idle core."""

LITERALS_PER_SECOND = 50_000
"""The literals whose grounding counts as one second of work."""

_MOST = 4_000_000_000  # what fits into the solver's counter


@frozen
class Budget:
    """Seconds of work for shrinking one counterexample, exploring its instance, and for the `suggester`."""

    shrink: float = 2.0
    explore: float = 3.0
    suggest: float = 0.0
    suggester: Suggester | None = field(default=None, repr=False, compare=False)


def steps(seconds: float) -> int:
    """The number of steps for a number of seconds."""
    return max(1, min(_MOST, int(seconds * PER_SECOND)))


def patience(count: int) -> float:
    """The elapsed seconds after which a process with this many steps counts as hung, even on a busy machine."""
    return 30.0 + 10.0 * count / PER_SECOND
