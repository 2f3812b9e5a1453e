"""Deadlocks that the bound of an unbounded type hides.

A search counts a step as cut, and so as enabled, if a guard fails for a choice at the bound, or if it stores too great
a value before a guard. A greater bound may disable it all the same. So a second search does not count these cuts. If it
finds a state without a step, the interpreter tries greater bounds in each such state.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from typing import cast, get_args

from quorate.interpret.expansion import Expansion
from quorate.interpret.instance import Instance, instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.analyses.unbounded_types import instance_type_bounds
from quorate.language.passes.unbounded import without_guessed_cuts
from quorate.search.answer import DEADLOCK, Answer, End
from quorate.search.capabilities import Preserves, Unavailable
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import CallbackModel
from quorate.search.interpreted.search import Limits, search
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.search.visited import VisitedStates
from quorate.source import SpecError
from quorate.support.budget import Cause, stop_for

_BOUND_INCREMENTS = (1, 4, 16, 128)
"""What is added to the bounds, in turn."""


def hidden_deadlock_reason(
    problem: Problem, answer: Answer, engine: Engine, options: Options, progress: OnProgress
) -> str | None:
    """Search for deadlocks that a bound hides, and return why there may be one, or None. Raises one of `STOPS`."""
    instance = problem.interpreter.instance
    limits = [bound for bound in instance_type_bounds(instance.spec, instance.decl) if answer.bounds.get(bound)]
    if not limits or (spec := without_guessed_cuts(instance.spec)) == instance.spec:
        return None
    instance = replace(instance, spec=spec)
    strict = Interpreter(instance)
    larger = cache(lambda more: _with_larger_bounds(instance, more))
    visited: list[VisitedStates] = []
    if engine.explore_variant is not None:
        keep = visited.append if answer.symmetry and options.depth is None else None  # the interpreter has no symmetry
        variant = Problem(strict, deadlock=True, stop_on=frozenset(() if keep else {DEADLOCK}))
        plain = replace(options, keep_states=keep, coverage=False, hash_compact=False)
        with suppress(Unavailable):
            if _excludes_deadlocks(engine.explore_variant(variant, plain, progress)):
                return None

    def may_stop(state: State) -> bool:
        return strict.may_stop(state) or any(
            _has_step_in_larger(instance, larger(more), state) for more in _BOUND_INCREMENTS
        )

    model = CallbackModel(problem.initial, strict.expand, may_stop)
    if (
        visited
        and visited[-1].answer.end is End.COMPLETE
        and all(finding.subject == DEADLOCK for finding in visited[-1].answer.found)
    ):
        model = CallbackModel(lambda: visited[-1], partial(_steps_as_loops, strict), may_stop)
    search_limits = Limits(options.depth, options.budget, frozenset({DEADLOCK}))
    result = search(model, len(spec.actions), (), search_limits, progress)
    if _excludes_deadlocks(replace(result, preserves=Preserves.DEADLOCKS)):
        return None
    return (
        f"there may be a deadlock: in some state, no value beyond {', '.join(map(str, limits))} is known to enable a "
        "step; write guards first, limit a choice with a guard such as `x <= …`, raise the bound, or add "
        "`allow deadlock`"
    )


def _steps_as_loops(interpreter: Interpreter, state: State) -> Expansion:
    """Return the steps of a state as loops, for a search that is given all of its states."""
    expansion = interpreter.expand(state)
    return replace(expansion, steps=[(action, state) for action, _ in expansion.steps])


def _excludes_deadlocks(answer: Answer) -> bool:
    """Return whether a search has shown that there is no deadlock. Raises one of `STOPS` if it was stopped."""
    if (cause := answer.end.value) in get_args(Cause):
        raise stop_for(cast(Cause, cause))
    return answer.end in (End.COMPLETE, End.DEPTH) and not answer.found and Preserves.DEADLOCKS in answer.preserves


def _with_larger_bounds(instance: Instance, more: int) -> Interpreter | None:
    """Return the interpreter for the instance with bounds that are greater by `more`. None if they are too large."""
    bounds = {bound.name: str(bound.most + more) for bound in instance_type_bounds(instance.spec, instance.decl)}
    with suppress(SpecError):
        return Interpreter(instantiate(instance.spec, instance.decl, bounds))
    return None


def _has_step_in_larger(instance: Instance, larger: Interpreter | None, state: State) -> bool:
    """Return whether the state has a step with the greater bounds."""
    with suppress(SpecError):
        return larger is not None and any(
            not larger.is_stuck(counterpart) for counterpart in _corresponding_states(instance, larger.instance, state)
        )
    return False


def _corresponding_states(instance: Instance, other: Instance, state: State) -> Iterator[State]:
    """Yield the counterparts of a state in another instance, in which the open constants can have more values."""
    constants = instance.valuations[state[-1]].constants
    for number, valuation in enumerate(other.valuations):
        if all(valuation.constants[name] == constants[name] for name in instance.open):
            yield (*state[:-1], number)
