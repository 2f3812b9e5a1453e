"""The steps of an abstract spec that come closest to the image of a step which breaks a refinement."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import assert_never

from quorate.interpret.closures import Env
from quorate.interpret.evaluation_errors import Fault
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.support.frozen import frozen

_MOST_CHOICES = 2_000  # that are tried for one path through an action
_MOST_SHOWN = 3


@frozen
class AbstractAttempt:
    """An abstract step with values for its choices, its guards that are false, and its effects that the image lacks."""

    step: ir.AbstractStep
    names: Env
    blocked: tuple[ir.Expr, ...] = ()
    missed: tuple[ir.Expr, ...] = ()


def closest(interpreter: Interpreter, refinement: ir.Refinement, old: State, state: State) -> list[AbstractAttempt]:
    """The attempts that miss the fewest effects, and of these have the fewest false guards: one for each action."""
    trying = _Trying(interpreter, old, state)
    attempts = [a for step in refinement.steps for a in islice(trying.attempts(step), _MOST_CHOICES)]
    fewest = min((len(attempt.missed) for attempt in attempts), default=0)
    best: dict[str, AbstractAttempt] = {}
    for attempt in sorted(attempts, key=lambda attempt: len(attempt.blocked)):
        if len(attempt.missed) == fewest:
            best.setdefault(attempt.step.name, attempt)
    return [*best.values()][:_MOST_SHOWN]


@frozen
class _Trying:
    """Goes on after a false guard, to see what the step would do. What is then undefined counts as false."""

    interpreter: Interpreter
    old: State
    state: State

    def attempts(self, step: ir.AbstractStep) -> Iterator[AbstractAttempt]:
        for names, blocked in self._choices(step.body, {}, ()):
            yield AbstractAttempt(step, names, blocked, tuple(e for e in step.effects if not self._holds(e, names)))

    def _choices(
        self, body: Sequence[ir.Let | ir.Pick | ir.Require], names: Env, blocked: tuple[ir.Expr, ...]
    ) -> Iterator[tuple[Env, tuple[ir.Expr, ...]]]:
        if not body:
            yield names, blocked
            return
        line, rest = body[0], body[1:]
        with suppress(Fault):
            match line:
                case ir.Require(condition):
                    yield from self._choices(
                        rest, names, blocked if self._holds(condition, names) else (*blocked, condition)
                    )
                case ir.Let(binder, value):
                    chosen = self.interpreter.evaluate(value, self.state, dict(names), self.old)
                    yield from self._choices(rest, {**names, binder.uid: chosen}, blocked)
                case ir.Pick(binder):
                    for chosen in self.interpreter.choices(binder, self.state, dict(names), self.old):
                        yield from self._choices(rest, {**names, binder.uid: chosen}, blocked)
                case _:
                    assert_never(line)

    def _holds(self, condition: ir.Expr, names: Env) -> bool:
        with suppress(Fault):
            return bool(self.interpreter.evaluate(condition, self.state, dict(names), self.old))
        return False
