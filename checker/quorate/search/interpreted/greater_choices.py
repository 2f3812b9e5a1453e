"""Deadlocks that the bound of an unbounded type hides.

A search counts a step as cut, and so as enabled, if a guard fails for a choice at the bound, or if it stores too great
a value before a guard. A greater bound may disable it all the same. So a second search does not count these cuts. If it
finds a state without a step, the interpreter tries greater bounds in each such state.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from typing import cast, get_args

from quorate.interpret.expansion import Expansion
from quorate.interpret.instance import Instance, instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.analyses.unbounded import instance_type_bounds
from quorate.language.passes.unbounded import without_guessed_cuts
from quorate.search.answer import DEADLOCK, Answer, End
from quorate.search.capabilities import Preserves
from quorate.search.engine import Engine, Unavailable
from quorate.search.interpreted.reference import GivenModel
from quorate.search.interpreted.search import Limits, search
from quorate.search.problem import Options, Problem
from quorate.search.progress import OnProgress
from quorate.search.visited import Visited
from quorate.source import SpecError
from quorate.support.budget import Cause, stop_for

_MORE = (1, 4, 16, 128)
"""What is added to the bounds, in turn."""


def deadlock_doubt(
    problem: Problem, answer: Answer, engine: Engine, options: Options, progress: OnProgress
) -> str | None:
    """Why the search may have missed a deadlock. None if it has not. Raises one of `STOPS`."""
    instance = problem.interpreter.instance
    limits = [each for each in instance_type_bounds(instance.spec, instance.decl) if answer.bounds.get(each)]
    if not limits or (spec := without_guessed_cuts(instance.spec)) == instance.spec:
        return None
    instance = replace(instance, spec=spec)
    strict, larger = Interpreter(instance), cache(lambda more: _larger(instance, more))
    kept: list[Visited] = []
    if engine.explore_variant is not None:
        keep = kept.append if answer.symmetry and options.depth is None else None  # the interpreter has no symmetry
        variant = Problem(strict, deadlock=True, stop_on=frozenset(() if keep else {DEADLOCK}))
        plain = replace(options, keep_states=keep, coverage=False, hash_compact=False)
        with suppress(Unavailable):
            if _excludes_deadlocks(engine.explore_variant(variant, plain, progress)):
                return None

    def may_stop(state: State) -> bool:
        return strict.may_stop(state) or any(_goes_on(instance, larger(more), state) for more in _MORE)

    model = GivenModel(problem.initial, strict.expand, may_stop)
    if kept and kept[-1].answer.end is End.COMPLETE and all(each.subject == DEADLOCK for each in kept[-1].answer.found):
        model = GivenModel(lambda: kept[-1], partial(_as_loops, strict), may_stop)
    ends = Limits(options.depth, options.budget, frozenset({DEADLOCK}))
    found = search(model, len(spec.actions), (), ends, progress)
    if _excludes_deadlocks(replace(found, preserves=Preserves.DEADLOCKS)):
        return None
    return (
        f"there may be a deadlock: in some state, no value beyond {', '.join(map(str, limits))} is known to enable a "
        "step; write guards first, limit a choice with a guard such as `x <= …`, raise the bound, or add "
        "`allow deadlock`"
    )


def _as_loops(interpreter: Interpreter, state: State) -> Expansion:
    """The steps of a state as loops, for a search that is given all of its states."""
    expansion = interpreter.expand(state)
    return replace(expansion, steps=[(action, state) for action, _ in expansion.steps])


def _excludes_deadlocks(answer: Answer) -> bool:
    if (cause := answer.end.value) in get_args(Cause):
        raise stop_for(cast(Cause, cause))
    return answer.end in (End.COMPLETE, End.DEPTH) and not answer.found and Preserves.DEADLOCKS in answer.preserves


def _larger(instance: Instance, more: int) -> Interpreter | None:
    """The interpreter with greater bounds, unless these are too large."""
    bounds = {each.name: str(each.most + more) for each in instance_type_bounds(instance.spec, instance.decl)}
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
    constants = instance.valuations[state[-1]].constants
    for number, world in enumerate(other.valuations):
        if all(world.constants[name] == constants[name] for name in instance.open):
            yield (*state[:-1], number)
