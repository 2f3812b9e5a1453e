"""Deadlocks behind a choice from an unbounded type.

If a guard fails for a choice at the bound, a search counts the step as cut, because a greater value may pass it. Here
the interpreter searches again without these cuts. In each state that then has no step, it looks for such a value.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache

from quorate.explore.answer import DEADLOCK, Answer, End
from quorate.explore.interpreted.reference import GivenModel
from quorate.explore.interpreted.search import Limits, search
from quorate.explore.problem import Options, Problem
from quorate.interpret.instance import Instance, instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.analyses.unbounded import given_bounds
from quorate.language.passes.unbounded import without_guessed_cuts
from quorate.source import SpecError

_MORE = (1, 4, 16, 128)
"""What is added to the bounds, in turn."""


def deadlock_doubt(problem: Problem, answer: Answer, options: Options) -> str | None:
    """The reason why there may be a deadlock that the search has not found, or None."""
    instance = problem.interpreter.instance
    limits = [each for each in given_bounds(instance.spec, instance.decl) if answer.bounds.get(each)]
    if not limits or (spec := without_guessed_cuts(instance.spec)) == instance.spec:
        return None
    instance = replace(instance, spec=spec)
    strict, larger = Interpreter(instance), cache(lambda more: _larger(instance, more))

    def may_stop(state: State) -> bool:
        return strict.may_stop(state) or any(_goes_on(instance, larger(more), state) for more in _MORE)

    model = GivenModel(problem.initial, strict.expand, may_stop)
    ends = Limits(options.depth, options.budget, frozenset({DEADLOCK}))
    found = search(model, len(spec.actions), (), ends)
    if found.end is End.INTERRUPTED:
        raise KeyboardInterrupt
    if found.end in (End.COMPLETE, End.DEPTH) and not found.found:
        return None
    where = f"at depth {len(found.found[0].run) - 1}" if found.found else "in some state"
    return (
        f"there may be a deadlock {where}: no value beyond {', '.join(map(str, limits))} is known to enable a step; "
        "limit the choice with a guard such as `x <= …`, raise the bound, or add `allow deadlock`"
    )


def _larger(instance: Instance, more: int) -> Interpreter | None:
    """The interpreter with greater bounds, unless these are too large."""
    bounds = {each.name: str(each.most + more) for each in given_bounds(instance.spec, instance.decl)}
    with suppress(SpecError):
        return Interpreter(instantiate(instance.spec, instance.decl, bounds))
    return None


def _goes_on(instance: Instance, larger: Interpreter | None, state: State) -> bool:
    """Whether the state has a step with the greater bounds."""
    with suppress(SpecError):
        return larger is not None and any(not larger.is_stuck(each) for each in _same(instance, larger.instance, state))
    return False


def _same(instance: Instance, other: Instance, state: State) -> Iterator[State]:
    """The state in another instance, in which the open constants can have more values."""
    constants = instance.worlds[state[-1]].constants
    for number, world in enumerate(other.worlds):
        if all(world.constants[name] == constants[name] for name in instance.open):
            yield (*state[:-1], number)
