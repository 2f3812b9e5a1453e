"""The steps of an abstract spec that come closest to the image of a step which breaks a refinement."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import assert_never

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.support.frozen import frozen

_MAX_CHOICES = 2_000  # that are tried for one path through an action
_MAX_SHOWN = 3


@frozen
class AbstractAttempt:
    """An abstract step with values for its choices, its guards that are false, and its effects that the image lacks.

    `distance` has the numbers of parts of the image that only the real step changes, and that only this one changes.
    """

    step: ir.AbstractStep
    names: Env
    blocked: tuple[ir.Expr, ...]
    missed: tuple[ir.Expr, ...]
    distance: tuple[int, int]


def closest_attempts(
    interpreter: Interpreter, refinement: ir.Refinement, old: State, state: State
) -> list[AbstractAttempt]:
    """The attempts with the least distance: for each action, the one with the fewest false guards."""
    trying = _AbstractStepper(interpreter, old, state, [image for _, image in refinement.images])
    attempts = [a for step in refinement.steps for a in islice(trying.attempts(step), _MAX_CHOICES)]
    least = min((attempt.distance for attempt in attempts), default=None)
    best: dict[str, AbstractAttempt] = {}
    for attempt in sorted(attempts, key=lambda attempt: len(attempt.blocked)):
        if attempt.distance == least:
            best.setdefault(attempt.step.name, attempt)
    return [*best.values()][:_MAX_SHOWN]


@frozen
class _AbstractStepper:
    """Tries abstract steps, also past a false guard, to see their effect. A guard that is then undefined is false."""

    interpreter: Interpreter
    old: State
    state: State
    images: Sequence[ir.Expr]

    def attempts(self, step: ir.AbstractStep) -> Iterator[AbstractAttempt]:
        before, after = ([self.interpreter.evaluate(e, state) for e in self.images] for state in (self.old, self.state))
        start = _leaf_values(tuple(before))
        real = start ^ _leaf_values(tuple(after))
        for names, blocked in self._choices(step.body, {}, ()):
            with suppress(EvaluationError):
                results = [self._value(effect_value(effect), names) for effect in step.effects]
                missed = tuple(e for e, one, other in zip(step.effects, results, after, strict=True) if one != other)
                own = start ^ _leaf_values(tuple(results))
                yield AbstractAttempt(step, names, blocked, missed, (len(real - own), len(own - real)))

    def _choices(
        self, body: Sequence[ir.Let | ir.Pick | ir.Require], names: Env, blocked: tuple[ir.Expr, ...]
    ) -> Iterator[tuple[Env, tuple[ir.Expr, ...]]]:
        if not body:
            yield names, blocked
            return
        line, rest = body[0], body[1:]
        with suppress(EvaluationError):
            match line:
                case ir.Require(condition):
                    yield from self._choices(
                        rest, names, blocked if self._holds(condition, names) else (*blocked, condition)
                    )
                case ir.Let(binder, value):
                    chosen = self._value(value, names)
                    yield from self._choices(rest, {**names, binder.uid: chosen}, blocked)
                case ir.Pick(binder):
                    for chosen in self.interpreter.choices(binder, self.state, dict(names), self.old):
                        yield from self._choices(rest, {**names, binder.uid: chosen}, blocked)
                case _:
                    assert_never(line)

    def _holds(self, condition: ir.Expr, names: Env) -> bool:
        with suppress(EvaluationError):
            return bool(self._value(condition, names))
        return False

    def _value(self, expr: ir.Expr, names: Env) -> Value:
        return self.interpreter.evaluate(expr, self.state, dict(names), self.old)


def effect_value(effect: ir.Expr) -> ir.Expr:
    """The value that an effect of an abstract step gives its variable."""
    assert isinstance(effect, ir.Binary)
    return effect.right


def _leaf_values(value: Value, at: tuple[int, ...] = ()) -> frozenset[tuple[tuple[int, ...], Value]]:
    """The scalars and the elements of sets in a value, each with its position."""
    if isinstance(value, tuple):
        return frozenset(part for i, item in enumerate(value) for part in _leaf_values(item, (*at, i)))
    return frozenset((at, item) for item in (value if isinstance(value, frozenset) else (value,)))
