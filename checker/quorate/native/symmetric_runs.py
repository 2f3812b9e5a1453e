"""Conversion of runs of canonical states, which symmetry reduction finds, to runs of the spec.

The interpreter takes the steps again. For each step, it looks for a next state with the expected canonical form.
"""

from collections.abc import Callable, Iterator, Sequence
from itertools import chain

from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.replay import NotARun
from quorate.search.problem import Problem

Canonical = Callable[[State], bytes | None]
"""The packed canonical form of a state, or None if the state does not fit into the packed form."""


def concretise_run(
    problem: Problem, subject: int, is_step: bool, run: Sequence[bytes], canonical: Canonical
) -> tuple[State, ...]:
    """A run of the spec whose states have the given canonical forms and whose end shows the finding `subject`.

    `is_step`: the finding is about the last step. Raises NotARun if there is no such run.
    """
    states = [_matching_initial_state(problem.initial(), run[0], canonical)]
    for n, form in enumerate(run[1:], start=1):
        before = states[-1]
        found = _successors_with_form(problem.interpreter.steps(before), form, canonical)
        if is_step and n == len(run) - 1:
            found = chain(
                found, _successors_with_form(problem.interpreter.constraint_cut_steps(before), form, canonical)
            )
            found = (after for after in found if problem.step_shows(subject, before, after))
        after = next(found, None)
        if after is None:
            raise NotARun(f"no step from state {n - 1} leads to the canonical form of state {n}")
        states.append(after)
    return tuple(states)


def _matching_initial_state(initial: Iterator[State], form: bytes, canonical: Canonical) -> State:
    for state in initial:
        if canonical(state) == form:
            return state
    raise NotARun("no initial state has the canonical form of the first state")


def _successors_with_form(steps: Iterator[object], form: bytes, canonical: Canonical) -> Iterator[State]:
    for taken in steps:
        if isinstance(taken, EnabledStep) and canonical(taken.state) == form:
            yield taken.state
